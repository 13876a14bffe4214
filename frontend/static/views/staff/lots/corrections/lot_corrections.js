// The corrections that operators make on a lot's page. Each dialog starts from the lot as the
// server has it now. If the lot changes while a dialog about its bids or result is open, the
// correction is refused and the dialog opens again.

import { describeBidder, findBidder } from '../../../../connection/paddles.js';
import { readTaggedAuction } from '../../../../connection/reads.js';
import { assertRequestError, RequestError } from '../../../../connection/requests.js';
import { correct, isOutdated } from '../../../../connection/staff_requests.js';
import { formatForField } from '../../../../format/amounts.js';
import { formatMoney } from '../../../../format/locale.js';
import { shortened } from '../../../../format/text.js';
import { BIDDER_BYTES, TEXT_SHOWN } from '../../../../limits.js';
import { AmountField } from '../../../../parts/amount_field.js';
import { button, check, textInput } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { showError, showStatus, statusLine } from '../../../../parts/form_status.js';
import { displayName } from '../../../../state/account_names.js';
import { hasBids, isOpen, isSold, readAuction, winnerOf } from '../../../../state/auction.js';
import { isScheduled, isSealed } from '../../../../state/rules.js';
import { isCollected, isPaid } from '../../../../state/settlement.js';
import { texts } from '../../../../texts/staff_texts.js';
import { isEditable } from '../../../common/lots/lot_actions.js';
import { askToAmend } from './amend.js';
import { award, nextBid } from './award.js';
import { CopiesDialog } from './copies.js';
import { lotWords } from './lot_words.js';
import { reasonField } from './reason_field.js';

/** @typedef {Omit<Api.NewCorrection, 'kind'>} Entries */
/** @typedef {{auction?: Api.Auction, outdated?: Entries}} Result */

/**
 * @typedef {object} Shown
 * @property {Lot} lot
 * @property {AuctionWithBids} raw the lot as the server sent it
 * @property {string | null} tag its ETag
 * @property {Entries | null} earlier the entries that were refused because the lot had changed
 */

/**
 * Resolves with null if the user cancels, and with { outdated: entries } if the lot has changed.
 * @typedef {(shown: Shown, model: Model) => Promise<Result | null>} Ask
 */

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
  #buttons = KINDS.map(([words, ask, isPossible]) => (
    button(words, () => this.#ask(ask, isPossible), 'button button-quiet')));
  #copy = button(texts.copies.title, () => this.#showCopies(), 'button button-quiet');
  /** @type {CopiesDialog | null} */
  #copies = null;
  nodes = [this.#copy, ...this.#buttons, this.#status];

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
  }

  /** @param {Lot} lot */
  draw(lot) {
    this.#id = lot.id;
    this.#copy.hidden = !this.#model.identity.isAtDesk || !lot.sale_id || !isSold(lot);
    this.#copies?.draw();
    KINDS.forEach(([, , isPossible], i) => {
      this.#buttons[i].hidden = !this.#model.identity.isOperator || !isPossible(lot);
    });
  }

  async #showCopies() {
    const lot = this.#model.store.auction(this.#id);
    if (this.#copies !== null || lot === undefined) return;
    this.#copies = new CopiesDialog(this.#model, lot);
    try {
      await this.#copies.show();
    } catch (error) {
      assertRequestError(error);
      showError(this.#status, error);
    } finally {
      this.#copies = null;
    }
  }

  /**
   * @param {Ask} ask
   * @param {(lot: Lot) => boolean} isPossible
   */
  async #ask(ask, isPossible) {
    if (this.#isAsking) return;
    this.#isAsking = true;
    showStatus(this.#status, '', 'none');
    try {
      const id = this.#id;
      /** @type {Result | null} */
      let result = null;
      do {
        const { auction: raw, tag } = await readTaggedAuction(id);
        const lot = readAuction(raw, undefined);
        if (!isPossible(lot)) throw new RequestError(texts.correcting.impossible, 409);
        result = await ask({ lot, raw, tag, earlier: result?.outdated ?? null }, this.#model);
      } while (result?.outdated);
      if (result !== null) showStatus(this.#status, texts.correcting.done, 'done');
    } catch (error) {
      assertRequestError(error);
      showError(this.#status, error);
    } finally {
      this.#isAsking = false;
    }
  }
}

/**
 * @param {Lot} lot
 * @param {AuctionWithBids} raw
 * @returns {string[]} the lot, and what a new result replaces
 */
function replaced(lot, raw) {
  if (isPaid(raw) || isCollected(raw)) return [lotWords(lot), texts.correcting.marksGo];
  const mayHavePrivateMarks = !lot.sale_id && winnerOf(lot).startsWith('#');
  return mayHavePrivateMarks ? [lotWords(lot), texts.correcting.privateMarksGo] : [lotWords(lot)];
}

/**
 * @template {Entries} Given
 * @param {Entries | null} earlier see Shown
 * @param {import('../../../../parts/form_dialog.js').Question<Given, Result>} question
 */
function askAboutState(earlier, question) {
  const warning = element('p', {
    className: 'field-problem', role: 'alert', textContent: texts.correcting.changed,
  });
  return askAndSend({
    ...question,
    content: earlier === null ? question.content : [warning, ...question.content],
    send: (entries, onRetry, status) => question.send(entries, onRetry, status).catch((error) => {
      if (!isOutdated(error)) throw error;
      return { outdated: entries };
    }),
  });
}

/** @type {Ask} */
function askToVoidBid({ lot, raw, tag, earlier }) {
  /** @type {Map<string, number>} the latest amount of each bidder, the leader first */
  const latest = new Map([[lot.highest_bidder, lot.current_bid]]);
  for (const { bidder, amount } of [...raw.bids].reverse()) {
    if (!latest.has(bidder)) latest.set(bidder, amount);
  }
  latest.delete('');
  const bidder = new Field(texts.staff.bidder, element('select', { name: 'bidder' },
    ...[...latest].map(([name, amount]) => new Option(
      `${shortened(displayName(name, lot.sale_id), TEXT_SHOWN)}: ${formatMoney(amount,
        lot.currency)}`, name))));
  const all = check('all', texts.correcting.allBids);
  if (typeof earlier?.bidder === 'string' && latest.has(earlier.bidder)) {
    bidder.control.value = earlier.bidder;
    all.control.checked = earlier.all === true;
  }
  const reason = reasonField(earlier?.reason ?? 'typing_error');
  return askAboutState(earlier, {
    title: texts.correcting.voidBid, action: texts.correcting.voidIt, danger: true,
    content: [lotWords(lot), texts.correcting.voidBidHint, bidder.root, all.root, reason.root],
    read: () => ({ reason: reason.value, bidder: bidder.value, all: all.control.checked }),
    send: (fields, onRetry) => correct(lot.id, { kind: 'void_bid', ...fields }, onRetry, tag),
  });
}

/** @type {Ask} */
async function askToAward({ lot, raw, tag, earlier }, { identity }) {
  const { currency } = lot;
  // After a voided result the last bid is that of the earlier winner.
  const passedOver = lot.isVoided ? raw.bids.at(-1)?.bidder ?? '' : lot.highest_bidder;
  const proposed = earlier !== null ? { bidder: earlier.bidder, amount: earlier.price }
    : await nextBid(raw, isSold(lot) || lot.isVoided ? passedOver : '');
  const bidder = new Field(texts.staff.bidder, textInput('bidder', {
    maxLength: BIDDER_BYTES, value: String(proposed?.bidder ?? ''),
  }));
  const showName = async () => {
    const name = identity.readBidder(bidder.value);
    const words = name === null ? texts.actions.bidderHint
      : await describeBidder(identity, name, lot.sale_id);
    if (name === identity.readBidder(bidder.value)) bidder.setHint(words);
  };
  bidder.control.addEventListener('input', showName);
  showName();
  const price = new AmountField(texts.settlement.price, {
    name: 'price', value: proposed?.amount ? formatForField(proposed.amount, currency) : '',
  });
  const reason = reasonField(earlier?.reason ?? (isOpen(lot) ? 'other' : 'typing_error'));
  const hint = isOpen(lot) ? texts.correcting.awardEnds : texts.correcting.awardProposed;
  const hasHint = isOpen(lot) || (proposed !== null && earlier === null);
  return askAboutState(earlier, {
    title: texts.correcting.award, action: texts.correcting.awardIt,
    content: [...replaced(lot, raw), ...(hasHint ? [hint] : []),
      bidder.root, price.root, reason.root],
    read: () => {
      const name = identity.readBidder(bidder.value);
      const amount = price.read({ currency });
      bidder.showProblem(name === null ? texts.actions.bidderWanted : null);
      return name !== null && amount !== undefined
        ? { bidder: name, price: amount, reason: reason.value } : null;
    },
    send: async (fields, onRetry) => award(lot.id,
      { ...fields, bidder: await findBidder(identity, fields.bidder, lot.sale_id) }, onRetry, tag),
  });
}

/** @type {Ask} */
function askToVoidResult({ lot, raw, tag, earlier }) {
  const reason = reasonField(earlier?.reason ?? 'typing_error');
  return askAboutState(earlier, {
    title: texts.correcting.voidResult, action: texts.correcting.voidIt, danger: true,
    content: [...replaced(lot, raw), texts.correcting.voidResultHint, reason.root],
    read: () => ({ reason: reason.value }),
    send: (fields, onRetry) => correct(lot.id, { kind: 'void_result', ...fields }, onRetry, tag),
  });
}
