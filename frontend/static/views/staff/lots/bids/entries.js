// Sends what the desk enters, after asking about anything unlikely or final, and takes it back.

import { readSamePerson } from '../../../../connection/paddles.js';
import { readTaggedAuction } from '../../../../connection/reads.js';
import { isRefusal, RequestError } from '../../../../connection/requests.js';
import { correct, enterBid, isOutdated } from '../../../../connection/staff_requests.js';
import { formatFullTime, formatMoney } from '../../../../format/locale.js';
import { FAR_ABOVE } from '../../../../limits.js';
import { confirm } from '../../../../parts/confirmation.js';
import { element } from '../../../../parts/element.js';
import { withReserve } from '../../../../parts/standing_strip.js';
import { displayName } from '../../../../state/account_names.js';
import { isOpen, isSold, lotNumberOf, readAuction } from '../../../../state/auction.js';
import { isSealed } from '../../../../state/rules.js';
import { texts } from '../../../../texts/staff_texts.js';
import { offStepWords } from '../../../common/lots/send_bid.js';
import { award } from '../corrections/award.js';
import { lotWords, standingWords } from '../corrections/lot_words.js';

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
  if (entry.kind === 'bid') {
    return await isMeant(entry) ? entered(entry, await bid(entry, onRetry)) : null;
  }
  // The confirmation names the leader whom the award displaces, so it is asked again if a new bid
  // arrives meanwhile.
  for (let hasChanged = false; ; hasChanged = true) {
    const { auction, tag } = await readTaggedAuction(entry.lot.id);
    const present = { ...entry, lot: readAuction(auction, undefined) };
    if (!await isMeant(present, hasChanged)) return null;
    try {
      const made = await award(entry.lot.id, {
        bidder: entry.bidder, price: entry.amount,
        reason: entry.kind === 'paper' ? 'paper_bid' : 'other',
      }, onRetry, tag);
      return made && entered(present, made);
    } catch (error) {
      if (!isOutdated(error)) throw error;
    }
  }
}

/**
 * @param {Entry} entry
 * @param {import('../../../../connection/staff_requests.js').Tagged} made
 * @returns {Promise<Entered>}
 */
async function entered(entry, made) {
  const { lot } = entry;
  const after = readAuction(made.auction, lot);
  // The server lets a clerk undo only the clerk's own entry, but lets an operator void anything. So
  // an operator's undo sends the ETag, which keeps it from voiding a later change.
  const tag = entry.isByOperator ? made.tag : null;
  const isFinal = (isOpen(after) && isSealed(after)) || (entry.isByOperator && tag === null);
  const isSame = await readSamePerson([entry.bidder, after.highest_bidder]);
  const bidder = isSame(entry.bidder, after.highest_bidder) ? after.highest_bidder : entry.bidder;
  const onLot = { ...entry, bidder };
  return {
    words: `${texts.lot.number({ id: lotNumberOf(lot) })}: ${outcomeOf(onLot, after)}`,
    undo: isFinal ? null : (again) => undo(onLot, after, tag, again).catch((error) => {
      throw isOutdated(error) ? new RequestError(texts.desk.changed, error.status) : error;
    }),
  };
}

/** @param {Entry} entry */
async function isMeant(entry, hasChanged = false) {
  const { kind, lot, name, amount } = entry;
  const least = lot.rules?.min_next_bid ?? lot.current_bid;
  const doubts = [...(hasChanged ? [texts.desk.changedMeanwhile] : []), ...finalEffects(entry)];
  if (least > 0 && amount >= FAR_ABOVE * least) {
    doubts.push(texts.desk.farAbove({ price: formatMoney(lot.current_bid, lot.currency) }));
  }
  if (kind !== 'bid' && isSold(lot)) {
    doubts.push(texts.desk.replaces);
    if (lot.isSettled) doubts.push(texts.correcting.marksGo);
  }
  return doubts.length === 0 || confirm({
    title: texts.desk.sure({ amount: formatMoney(amount, lot.currency), name }),
    action: texts.desk.yes,
    body: element('div', { className: 'question' },
      element('strong', { className: 'data', textContent: lotWords(lot) }),
      element('p', { textContent: doubts.join(' ') })),
  });
}

/**
 * The effects that Undo cannot take back, in words.
 * @param {Entry} entry
 */
function finalEffects({ kind, lot, amount }) {
  const { rules, closing_time: end } = lot;
  if (!isOpen(lot)) return [];
  if (isSealed(lot)) return kind === 'bid' ? [texts.desk.sealedStays] : []; // no award is accepted
  const buys = rules?.format === 'dutch' || (rules?.can_buy_now === true
    && rules.buy_now_policy === 'always' && amount >= (rules.buy_now_price ?? Infinity));
  if (kind === 'bid' && !buys) return [];
  const until = end > 0 ? [texts.desk.openUntil({ time: formatFullTime(end) })] : [];
  const competes = kind === 'paper' && lot.highest_bidder !== '' && amount >= lot.current_bid;
  return [...until, ...(competes ? [texts.importing.competes] : []), texts.correcting.awardEnds];
}

/**
 * @param {Entry} entry
 * @param {() => void} onRetry
 */
async function bid({ lot, bidder, amount }, onRetry) {
  try {
    return await enterBid(lot.id, lot.live ? { bidder, max_amount: amount } : { bidder, amount },
      onRetry);
  } catch (error) {
    const least = lot.rules?.min_next_bid ?? 0;
    if (isRefusal(error, 'too_low') && least > amount) {
      error.message = texts.bid.tooLow(
        { least: texts.bid.atLeast({ amount: formatMoney(least, lot.currency) }) });
    }
    if (isRefusal(error, 'off_step')) error.message = offStepWords(error, lot.currency);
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
  if (!isOpen(after) && after.highest_bidder.toLowerCase() !== bidder.toLowerCase()) {
    return `${texts.bid.beatenFor({ name, amount: entered })} ${standingWords(after)}`;
  }
  if (!isOpen(after)) return texts.bid.soldTo({ name, price });
  if (isSealed(after)) return texts.bid.sealedInFor({ name, amount: entered });
  if (after.highest_bidder === bidder) return withReserve(texts.bid.leads({ name, price }), after);
  return `${texts.bid.beatenFor({ name, amount: entered })} ${
    texts.desk.leader({ name: displayName(after.highest_bidder, after.sale_id), price })}`;
}

/**
 * Takes an entry back. A lot that has ended never opens again, so its earlier result is restored,
 * or the result is voided if there was none.
 * @param {Entry} entry
 * @param {Lot} after
 * @param {string | null} tag of `after`, if the lot must not have changed since
 * @param {() => void} onRetry
 */
async function undo({ lot, bidder }, after, tag, onRetry) {
  const reason = 'typing_error';
  const number = texts.lot.number({ id: lotNumberOf(lot) });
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
  return `${number}: ${standingWords(lot)}`;
}
