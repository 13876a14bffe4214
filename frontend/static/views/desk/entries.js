// Sends what the desk enters, after asking about anything unlikely, and takes it back.

import { RequestError } from '../../connection/requests.js';
import { correct, enterBid, isOutdated } from '../../connection/staff_requests.js';
import { formatMoney } from '../../format/locale.js';
import { FAR_ABOVE } from '../../limits.js';
import { confirm } from '../../parts/confirmation.js';
import { element } from '../../parts/element.js';
import { displayName } from '../../state/account_names.js';
import { isOpen, isSold, lotNumberOf, readAuction } from '../../state/auction.js';
import { isSealed } from '../../state/rules.js';
import { texts } from '../../texts/staff_texts.js';
import { award } from '../corrections/award.js';
import { resultWords } from '../corrections/lot_corrections.js';

/**
 * @typedef {object} Entry
 * @property {string} kind bid, paper or hammer
 * @property {Lot} lot as it was before
 * @property {string} bidder as in "#42"
 * @property {string} name of the bidder, with the number
 * @property {number} amount
 * @property {boolean} isByOperator
 */

/**
 * @typedef {object} Entered
 * @property {string} words
 * @property {((onRetry: () => void) => Promise<string>) | null} undo resolves with its result
 */

/**
 * Resolves with null if the user changes their mind.
 * @param {Entry} entry
 * @param {() => void} onRetry
 * @returns {Promise<Entered | null>}
 */
export async function enter(entry, onRetry) {
  if (!await isMeant(entry)) return null;
  const { kind, lot, bidder, amount } = entry;
  const made = kind === 'bid' ? await bid(entry, onRetry) : await award(lot.id, {
    bidder, price: amount, reason: kind === 'paper' ? 'paper_bid' : 'other',
  }, onRetry);
  if (made === null) return null;
  const after = readAuction(made.auction, lot);
  // The server lets a clerk undo only the own entry, but an operator may void anything.
  const tag = entry.isByOperator ? made.tag : null;
  const isFinal = (isOpen(after) && isSealed(after)) || (entry.isByOperator && tag === null);
  return {
    words: `${texts.lot.number(lotNumberOf(lot))}: ${outcomeOf(entry, after)}`,
    undo: isFinal ? null : (again) => undo(entry, after, tag, again).catch((error) => {
      throw isOutdated(error) ? new RequestError(texts.desk.changed, error.status) : error;
    }),
  };
}

/** @param {Entry} entry */
async function isMeant({ kind, lot, name, amount }) {
  const least = lot.rules?.min_next_bid ?? lot.current_bid;
  const doubts = [];
  if (least > 0 && amount >= FAR_ABOVE * least) {
    doubts.push(texts.desk.farAbove(formatMoney(lot.current_bid, lot.currency)));
  }
  if (kind !== 'bid' && isSold(lot)) {
    doubts.push(resultWords(lot), texts.desk.replaces);
    if (lot.isSettled) doubts.push(texts.correcting.marksGo);
  }
  return doubts.length === 0 || confirm({
    title: texts.desk.sure(formatMoney(amount, lot.currency), name), action: texts.desk.yes,
    body: element('p', { className: 'data', textContent: doubts.join(' ') }),
  });
}

/**
 * @param {Entry} entry
 * @param {() => void} onRetry
 */
async function bid({ lot, bidder, amount }, onRetry) {
  try {
    return await enterBid(lot.id, { bidder, amount }, onRetry);
  } catch (error) {
    const least = lot.rules?.min_next_bid ?? 0;
    if (error instanceof RequestError && error.code === 'too_low' && least > amount) {
      error.message = texts.bid.tooLow(texts.bid.atLeast(formatMoney(least, lot.currency)));
    }
    throw error;
  }
}

/**
 * @param {Entry} entry
 * @param {Lot} after
 */
function outcomeOf({ bidder, name, amount }, after) {
  const price = formatMoney(after.rules?.price ?? after.current_bid, after.currency);
  const entered = formatMoney(amount, after.currency);
  if (!isOpen(after)) return texts.bid.soldTo(name, price);
  if (isSealed(after)) return texts.bid.sealedInFor(name, entered);
  if (after.highest_bidder === bidder) return texts.bid.leads(name, price);
  return `${texts.bid.beatenFor(name, entered)} ${
    texts.desk.leader(displayName(after.highest_bidder), price)}`;
}

/**
 * A lot that has ended never opens again. It gets its earlier result back, or none.
 * @param {Entry} entry
 * @param {Lot} after
 * @param {string | null} tag of `after`, if the lot must not have changed since
 * @param {() => void} onRetry
 */
async function undo({ lot, bidder }, after, tag, onRetry) {
  const reason = 'typing_error';
  const number = texts.lot.number(lotNumberOf(lot));
  if (isOpen(after)) {
    await correct(lot.id, { kind: 'void_bid', reason, bidder }, onRetry, tag);
    return `${number}: ${texts.desk.bidUndone}`;
  }
  if (!isSold(lot)) {
    await correct(lot.id, { kind: 'void_result', reason }, onRetry, tag);
    return `${number}: ${texts.desk.awardUndone}`;
  }
  await correct(lot.id, {
    kind: 'award', reason, force: true, bidder: lot.highest_bidder,
    price: lot.rules?.price ?? lot.current_bid,
  }, onRetry, tag);
  return `${number}: ${resultWords(lot)}`;
}
