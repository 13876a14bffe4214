// The corrections that operators make on a lot's page. Each dialog begins with the lot as the
// server has it now.

import { readWholeAuction } from '../../connection/reads.js';
import { RequestError } from '../../connection/requests.js';
import { correct } from '../../connection/staff_requests.js';
import { formatForField } from '../../format/amounts.js';
import { formatMoney } from '../../format/locale.js';
import { shortened } from '../../format/text.js';
import { BIDDER_BYTES, TEXT_SHOWN } from '../../limits.js';
import { AmountField } from '../../parts/amount_field.js';
import { button, check, textInput } from '../../parts/controls.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { showError, showStatus, statusLine } from '../../parts/form_status.js';
import { displayName } from '../../state/account_names.js';
import { hasBids, isOpen, readAuction } from '../../state/auction.js';
import { isScheduled, isSealed } from '../../state/rules.js';
import { isCollected, isPaid } from '../../state/settlement.js';
import { texts } from '../../texts/staff_texts.js';
import { isEditable } from '../selling/lot_actions.js';
import { askToAmend } from './amend.js';
import { award, nextBid } from './award.js';
import { reasonField } from './reason_field.js';

/** @typedef {import('../sales/sale_field.js').Lot} Lot */
/** @typedef {import('../sales/sale_field.js').Model} Model */
/** @typedef {(lot: Lot, raw: any, model: Model) => Promise<any>} Ask resolves with the auction */

/** @type {[string, Ask, (lot: Lot) => boolean][]} */
const KINDS = [
  [texts.correcting.voidBid, askToVoidBid, (lot) => isOpen(lot) && hasBids(lot) && !isSealed(lot)],
  [texts.correcting.award, askToAward,
    (lot) => !lot.cancelled && !isScheduled(lot) && !(isOpen(lot) && isSealed(lot))],
  [texts.correcting.voidResult, askToVoidResult, isSold],
  [texts.correcting.amend, askToAmend, (lot) => !isEditable(lot)],
];

export class LotCorrections {
  #model;
  #id = '';
  #isAsking = false;
  #status = statusLine();
  #buttons = KINDS.map(([words, ask]) => (
    button(words, () => this.#ask(ask), 'button button-quiet')));
  nodes = [...this.#buttons, this.#status];

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
  }

  /** @param {Lot} lot */
  draw(lot) {
    this.#id = lot.id;
    KINDS.forEach(([, , isPossible], i) => {
      this.#buttons[i].hidden = !this.#model.identity.isOperator || !isPossible(lot);
    });
  }

  /** @param {Ask} ask */
  async #ask(ask) {
    if (this.#isAsking) return;
    this.#isAsking = true;
    showStatus(this.#status, '', 'none');
    try {
      const raw = await readWholeAuction(this.#id);
      const corrected = await ask(readAuction(raw, undefined), raw, this.#model);
      if (corrected !== null) showStatus(this.#status, texts.correcting.done, 'done');
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      showError(this.#status, error);
    } finally {
      this.#isAsking = false;
    }
  }
}

/** @param {Lot} lot */
export function isSold(lot) {
  return !isOpen(lot) && hasBids(lot) && !lot.cancelled && lot.rules?.outcome !== 'UNSOLD';
}

/** @param {Lot} lot a sold one */
export function resultWords(lot) {
  return texts.bid.soldTo(shortened(displayName(lot.highest_bidder), TEXT_SHOWN),
    formatMoney(lot.rules?.price ?? lot.current_bid, lot.currency));
}

/**
 * @param {Lot} lot
 * @param {any} raw
 * @returns {string[]} what a new result replaces
 */
function replaced(lot, raw) {
  if (!isSold(lot)) return [];
  const isMarked = isPaid(raw) || isCollected(raw);
  return isMarked ? [resultWords(lot), texts.correcting.marksGo] : [resultWords(lot)];
}

/** @type {Ask} */
function askToVoidBid(lot, raw) {
  /** @type {Map<string, number>} the latest amount of each bidder, the leader first */
  const latest = new Map([[lot.highest_bidder, lot.current_bid]]);
  for (const { bidder, amount } of [...raw.bids].reverse()) {
    if (!latest.has(bidder)) latest.set(bidder, amount);
  }
  latest.delete('');
  const bidder = new Field(texts.staff.bidder, element('select', { name: 'bidder' },
    ...[...latest].map(([name, amount]) => new Option(
      `${shortened(displayName(name), TEXT_SHOWN)}: ${formatMoney(amount, lot.currency)}`, name))));
  const all = check('all', texts.correcting.allBids);
  const reason = reasonField('typing_error');
  return askAndSend({
    title: texts.correcting.voidBid, action: texts.correcting.voidIt, danger: true,
    content: [texts.correcting.voidBidHint, bidder.root, all.root, reason.root],
    send: (_, onRetry) => correct(lot.id, {
      kind: 'void_bid', reason: reason.value, bidder: bidder.value, all: all.control.checked,
    }, onRetry),
  });
}

/** @type {Ask} */
function askToAward(lot, raw, { identity }) {
  const { currency } = lot;
  // After a voided result the last bid is that of the earlier winner.
  const passedOver = lot.isVoided ? raw.bids.at(-1)?.bidder : lot.highest_bidder;
  const proposed = nextBid(raw, isSold(lot) || lot.isVoided ? passedOver : '');
  const bidder = new Field(texts.staff.bidder, textInput('bidder', {
    maxLength: BIDDER_BYTES, value: proposed?.bidder ?? '',
  }));
  const showName = () => {
    const name = identity.readBidder(bidder.value);
    bidder.setHint(name === null ? texts.actions.bidderHint : displayName(name));
  };
  bidder.control.addEventListener('input', showName);
  showName();
  const price = new AmountField(texts.settlement.price, {
    name: 'price', value: proposed === null ? '' : formatForField(proposed.amount, currency),
  });
  const reason = reasonField(isOpen(lot) ? 'other' : 'typing_error');
  const hint = isOpen(lot) ? texts.correcting.awardEnds : texts.correcting.awardProposed;
  return askAndSend({
    title: texts.correcting.award, action: texts.correcting.awardIt,
    content: [...replaced(lot, raw), ...(isOpen(lot) || proposed !== null ? [hint] : []),
      bidder.root, price.root, reason.root],
    read: () => {
      const name = identity.readBidder(bidder.value);
      const amount = price.read({ currency });
      const isName = bidder.showProblem(name === null ? texts.actions.bidderWanted : null);
      return isName && amount !== undefined
        ? { bidder: name, price: amount, reason: reason.value } : null;
    },
    send: (fields, onRetry) => award(lot.id, fields, onRetry),
  });
}

/** @type {Ask} */
function askToVoidResult(lot, raw) {
  const reason = reasonField('typing_error');
  return askAndSend({
    title: texts.correcting.voidResult, action: texts.correcting.voidIt, danger: true,
    content: [...replaced(lot, raw), texts.correcting.voidResultHint, reason.root],
    send: (_, onRetry) => correct(lot.id, { kind: 'void_result', reason: reason.value }, onRetry),
  });
}
