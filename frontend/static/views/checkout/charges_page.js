// Charges all saved cards of a sale: a preview with its sum, one confirmation, and the progress.

import { chargeCards, chargesPath } from '../../connection/charges.js';
import { answerAt, Loader } from '../../connection/loader.js';
import { CHARGE_POLL_MS, CHARGES_SHOWN, INVOICES_POLL_MS } from '../../limits.js';
import { cardWords } from '../../parts/card_words.js';
import { button, check } from '../../parts/controls.js';
import { element, setText } from '../../parts/element.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { dataText, Table } from '../../parts/table.js';
import { texts } from '../../texts/staff_texts.js';
import { askToGiveUpCharges, inWords, reasonWords, resultWords } from '../bill/card_charge.js';
import { OpenWorkList } from '../frame/open_work.js';
import { PageSale, partyHash } from '../frame/page_sale.js';
import { moneyOf, partyWords } from '../settlement/bill_tables.js';
import { sumOf } from './report_result.js';

/** @type {Api.Work['kind'][]} */
const CHANGES_BILLS = [
  'knocked_down', 'unknown_paddle', 'card_case', 'found_payment', 'postage',
];
/** @type {Api.Charge['status'][]} those that need attention first */
const RESULT_ORDER = ['given_up', 'failed', 'pending', 'skipped', 'succeeded'];

const BUYER = { name: texts.checkout.buyer, isHeader: true };
const AMOUNT = { name: texts.invoice.amount, isNumber: true };

export class ChargesPage {
  #model;
  #sale;
  #work;
  /** @type {Loader<Api.ChargePreview>} */
  #preview = new Loader(answerAt((id) => `${chargesPath(id)}/preview`, 'due', ['due']),
    { pauseMs: INVOICES_POLL_MS, onChange: () => this.#drawPreview() });
  /** @type {Loader<Api.ChargeList>} */
  #charges = new Loader(answerAt(chargesPath, 'charges', ['charges']),
    { pauseMs: CHARGE_POLL_MS, onData: (list) => this.#drawResults(list) });
  /** @type {Loader<Api.CardStatus>} */
  #cards = new Loader(answerAt('api/cards', 'problems'), {
    isQuiet: true, pauseMs: INVOICES_POLL_MS,
    onData: ({ failing }) => { this.#failure.hidden = !failing; },
  });
  /** @type {string | null} changes whenever a charge is added or decided */
  #lastProgress = null;
  #failure = element('section', { className: 'panel', role: 'alert', hidden: true },
    element('h3', { textContent: texts.charging.failingTitle }),
    element('p', { textContent: texts.charging.failing }));
  #sum = element('p', { className: 'bill-balance', role: 'status' });
  #notes = element('ul', { className: 'party-notes data' });
  #agreed = check('agreed', texts.charging.chargeAgreedParts);
  #charge = button('', () => this.#askToCharge(), 'button button-primary');
  #due = new Table(texts.charging.preview,
    [BUYER, { name: texts.charging.card }, { name: texts.charging.remark }, AMOUNT]);
  #bar = element('progress', { ariaLabel: texts.charging.results });
  #progress = element('p', { role: 'status' });
  #giveUp = button(texts.charging.giveUpAll, () => this.#askToGiveUp());
  #results = new Table(texts.charging.results, [BUYER, AMOUNT, { name: texts.operators.state }]);
  #resultPanel = element('section', { className: 'panel', hidden: true },
    element('h3', { textContent: texts.charging.results }), this.#bar, this.#progress,
    this.#results.root, element('div', { className: 'bill-actions' }, this.#giveUp));

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#sale = new PageSale(model, () => this.#forget());
    this.#work = new OpenWorkList(model);
    this.#agreed.control.addEventListener('change', () => this.#drawPreview());
    this.root = element('div', { className: 'view sheet checkout charges' },
      this.#failure,
      element('section', { className: 'panel' },
        element('h3', { textContent: texts.charging.preview }), this.#sum, this.#notes,
        this.#work.root, this.#agreed.root,
        element('div', { className: 'bill-actions' }, this.#charge), this.#due.root),
      this.#resultPanel);
  }

  /** @param {{saleId: string | null}} address */
  open(address) {
    this.#sale.open(address);
    this.#agreed.control.checked = false;
    for (const loader of [this.#preview, this.#charges, this.#cards]) loader.start(this.#sale.id);
  }

  draw() {
    const { sale } = this.#sale;
    const entries = (this.#model.openWork?.entries ?? [])
      .filter(({ kind }) => CHANGES_BILLS.includes(kind));
    this.#work.root.hidden = entries.length === 0;
    if (sale) this.#work.draw(sale, { entries });
    this.#drawPreview();
  }

  #forget() {
    this.#lastProgress = null;
    this.#resultPanel.hidden = true;
  }

  #readAgain() {
    for (const loader of [this.#preview, this.#charges, this.#cards]) loader.refresh();
  }

  /** @param {Api.DueCharge | Api.ListedCharge} row */
  #buyerOf(row) {
    const href = partyHash(this.#sale.id, row.bidder);
    return element('a', { className: 'data', href, name: row.bidder }, partyWords(row));
  }

  /**
   * The amount that is charged to this card; 0 if it is not charged.
   * @param {Api.DueCharge} row
   */
  #amountOf(row) {
    if (row.obstacle === null) return row.amount;
    const takesPart = row.obstacle === 'refunded'
      || (hasAgreedPart(row) && this.#agreed.control.checked);
    return takesPart ? row.part ?? 0 : 0;
  }

  /**
   * A bill that exceeds the guest's consent is sent too, so that the guest receives a link to pay.
   * @returns {import('../../connection/charges.js').Wanted[]}
   */
  get #wanted() {
    return (this.#preview.data?.due ?? []).flatMap((row) => {
      const amount = this.#amountOf(row);
      const whole = { account: row.account ?? 0, amount: row.amount };
      if (amount > 0 && amount < row.amount) return { ...whole, amount, balance: row.amount };
      return amount > 0 || row.obstacle === 'above_consent' ? whole : [];
    });
  }

  /** What the operator should know before she confirms. */
  #warnings() {
    const { sale } = this.#sale;
    const { due = [], without_card: without = 0, restore } = this.#preview.data ?? {};
    const above = due
      .filter((row) => row.obstacle === 'above_consent' && this.#amountOf(row) === 0).length;
    return [
      restore?.searching ? texts.charging.searching : '',
      restore?.confirmed === false ? texts.charging.afterRestore : '',
      sale && !sale.takes_cards ? texts.charging.cardsOff : '',
      sale?.open_lots ? texts.charging.openLots({ count: sale.open_lots }) : '',
      sale && sale.state !== 'CLOSED' && !sale.open_lots ? texts.charging.saleOpen : '',
      above > 0 ? texts.charging.getLinks({ count: above }) : '',
      without > 0 ? texts.charging.withoutCard({ count: without }) : '',
    ].filter(Boolean);
  }

  #drawPreview() {
    const preview = this.#preview.data;
    const { isOperator } = this.#model.identity;
    const warnings = [...this.#warnings(), ...isOperator ? [] : [texts.charging.onlyOperators]];
    const { due = [], currency = '', restore } = preview ?? {};
    const waiting = due.filter(({ obstacle }) => obstacle !== 'charge_pending');
    const amounts = due.map((row) => this.#amountOf(row)).filter((one) => one > 0);
    const [count, amount] = [amounts.length, moneyOf(sumOf(amounts), currency)];
    setText(this.#sum, preview === null ? '' : texts.charging.ready({ count, amount }));
    this.#notes.replaceChildren(...warnings.map((words) => element('li', {}, words)));
    setText(this.#charge, texts.charging.chargeAll({ count, amount }));
    this.#charge.hidden = !isOperator || restore !== undefined || this.#wanted.length === 0
      || this.#preview.state !== 'current';
    this.#agreed.root.hidden = !isOperator || !due.some(hasAgreedPart);
    this.#due.root.hidden = waiting.length === 0;
    this.#due.show(waiting.map((row) => this.#due.row(row.bidder, [
      this.#buyerOf(row), cardWords(row.card),
      dataText(remarkOn(row, this.#amountOf(row), currency)),
      moneyOf(this.#amountOf(row) || row.amount, currency),
    ], this.#amountOf(row) > 0 ? '' : 'bad')));
  }

  /** @param {Api.ChargeList} list */
  #drawResults({ charges, progress, total, currency }) {
    const before = this.#lastProgress ?? JSON.stringify(progress);
    this.#lastProgress = JSON.stringify(progress);
    this.#resultPanel.hidden = charges.length === 0;
    this.#bar.max = charges.length;
    this.#bar.value = charges.length - progress.pending;
    this.#bar.hidden = progress.pending === 0;
    this.#giveUp.hidden = progress.pending === 0 || !this.#model.identity.isOperator;
    const summary = progress.skipped > 0 ? texts.charging.progressSkipped : texts.charging.progress;
    setText(this.#progress, summary({
      succeeded: progress.succeeded, amount: moneyOf(total, currency), failed: progress.failed,
      pending: progress.pending + progress.given_up, skipped: progress.skipped,
    }) + (charges.length > CHARGES_SHOWN ? ` ${texts.charging.someShown}` : ''));
    const rank = (/** @type {Api.Charge} */ { status }) => RESULT_ORDER.indexOf(status);
    this.#results.show(charges.sort((a, b) => rank(a) - rank(b)).slice(0, CHARGES_SHOWN)
      .map((row) => this.#results.row(`${row.bidder} ${row.batch}`,
        [this.#buyerOf(row), moneyOf(row.amount, currency), dataText(resultWords(row))],
        row.status === 'failed' || row.status === 'given_up' ? 'bad' : '')));
    if (before === this.#lastProgress || progress.pending > 0) return;
    this.#model.openWork?.refresh();
    this.#readAgain();
  }

  /** Sends the amounts that the operator saw in the preview, even if bills have changed since. */
  async #askToCharge() {
    const { id } = this.#sale;
    if (id === null || this.#preview.data === null) return;
    const wanted = this.#wanted;
    const action = this.#charge.textContent ?? '';
    const work = this.#work.root.hidden ? []
      : [...this.#work.root.querySelectorAll('li > p')].map((row) => row.textContent ?? '');
    await askAndSend({
      title: `${action}?`, action, danger: true,
      content: [...this.#warnings(), ...work, texts.charging.finalWarning],
      send: (_, onRetry) => chargeCards(id, wanted, onRetry)
        .catch((/** @type {unknown} */ error) => { throw inWords(error); }),
    });
    this.#readAgain();
  }

  async #askToGiveUp() {
    if (this.#sale.id !== null) await askToGiveUpCharges(this.#sale.id, undefined);
  }
}

/** @param {Api.DueCharge} row */
function hasAgreedPart({ obstacle, part }) {
  return part !== undefined && (obstacle === 'above_consent' || obstacle === 'link_sent');
}

/**
 * @param {Api.DueCharge} row
 * @param {number} charged
 * @param {string} currency
 */
function remarkOn(row, charged, currency) {
  const { obstacle, amount } = row;
  if (obstacle !== null && charged === 0) return reasonWords(obstacle, row.decline_code);
  const partWords = obstacle === 'refunded' ? texts.charging.refundedPart
    : texts.charging.agreedPart;
  return [
    obstacle !== null && partWords({ rest: moneyOf(sumOf([amount, -charged]), currency) }),
    row.has_desk_lines && texts.charging.deskLines,
  ].filter(Boolean).join(' ');
}
