// The user's invoices and statements. They are private and have no events, so they are polled.

import { answerAt, Loader } from '../../../connection/loader.js';
import { orNull } from '../../../connection/requests.js';
import { paperPath, write } from '../../../connection/writes.js';
import { formatMoneyBriefly } from '../../../format/locale.js';
import { INVOICES_POLL_MS } from '../../../limits.js';
import { AmountField } from '../../../parts/amount_field.js';
import { button } from '../../../parts/button.js';
import { element } from '../../../parts/element.js';
import { askAndSend } from '../../../parts/form_dialog.js';
import { isForCharity } from '../../../state/sales.js';
import { texts } from '../../../texts/texts.js';
import { askForAddress } from '../../common/bill/address_dialog.js';
import { BillBoxes } from './bill_box.js';
import {
  chargesTable, documentWords, moneyOf, paymentsTable, proceedsTable,
} from '../../common/bill/bill_tables.js';
import { CardButton, chargeWords, checkCardPage, pendingRefundWords } from './card_payment.js';
import { handedOverWords, isIncomplete, ownDelivery } from '../../common/bill/delivery.js';
import { giftReceiptsOf, showGiftReceipts } from '../../common/bill/gift_receipt.js';
import {
  bankFacts, factList, invoicePages, printPapers, saleWords, statementPage, textBlock,
} from '../../common/bill/papers.js';
import { codeFigure, readPaymentCodes } from '../../common/bill/payment_codes.js';

/** @typedef {import('./bill_box.js').Bill} Bill */
/** @typedef {import('../../common/bill/payment_codes.js').Code} Code */
/** @typedef {{invoices: Invoice[], statements: Statement[]}} Answer */

/** @type {Answer} */
const NO_PAPERS = { invoices: [], statements: [] };
/** @type {import('../../../connection/loader.js').Source<Answer>} */
const readPapers = answerAt('api/me/invoices',
  ({ invoices, statements }) => Array.isArray(invoices) && Array.isArray(statements),
  ['invoices', 'statements']);

export class OwnPapers {
  #model;
  #onChange;
  #boxes = new BillBoxes();
  #current = element('div', { className: 'own-papers' });
  #answer = NO_PAPERS;
  /** @type {Map<Invoice, Code[]>} of the invoices in #answer */
  #codes = new Map();
  /** @type {Map<string, CardButton>} by the keys of their bills */
  #cardButtons = new Map();
  #hasChecked = false; // a return from the card page loads the dashboard anew
  /** @type {Loader<Answer>} */
  #loader = new Loader(
    async (key, signal) => (this.#model.identity.account ? readPapers(key, signal) : NO_PAPERS), {
      ifAbsent: NO_PAPERS, pauseMs: INVOICES_POLL_MS,
      onData: (answer) => this.#take(answer), onChange: () => this.#onChange(),
    });

  /** The bills with a balance, and that of the newest sale. */
  root = element('div', { className: 'purchases' }, this.#current);
  /** The settled bills of earlier sales, and the consignor's statements. */
  others = element('div', { className: 'own-papers' });

  /**
   * @param {Model} model
   * @param {() => void} onChange
   */
  constructor(model, onChange) {
    this.#model = model;
    this.#onChange = onChange;
    let number = model.identity.account?.number;
    model.identity.listen(() => {
      if (number === model.identity.account?.number) return;
      number = model.identity.account?.number;
      this.#take(NO_PAPERS);
      this.refresh();
    });
    model.house.listen(() => this.#draw());
    let closed = '';
    model.sales.listen(() => {
      const before = closed;
      closed = model.sales.all.filter(({ state }) => state === 'CLOSED').map(({ id }) => id).join();
      if (closed !== before) this.#draw();
    });
  }

  get invoices() { return this.#answer.invoices; }

  /** False until the papers are read. */
  get isEmpty() {
    const { data } = this.#loader;
    return data !== null && data.invoices.length + data.statements.length === 0;
  }

  /** @param {boolean} areUnfolded */
  open(areUnfolded) {
    this.#boxes.unfold(areUnfolded);
    this.#loader.start();
  }

  refresh() {
    this.#loader.refresh();
  }

  /** @param {Answer} answer */
  #take(answer) {
    if (JSON.stringify(answer) !== JSON.stringify(this.#answer)) {
      this.#answer = answer;
      this.#codes = new Map();
      this.#draw();
      this.#onChange();
    }
    this.#readCodes();
    this.#checkCardPages();
  }

  async #checkCardPages() {
    const waiting = this.#answer.invoices.filter((one) => one.card_page_open);
    if (this.#hasChecked || waiting.length === 0) return;
    this.#hasChecked = true;
    await Promise.all(waiting.map(checkCardPage));
    this.refresh();
  }

  async #readCodes() {
    const codes = this.#codes;
    const open = this.#answer.invoices.filter((one) => one.balance > 0 && !codes.has(one));
    for (const invoice of open) {
      const read = await orNull(readPaymentCodes(invoice));
      if (read === null) return; // the next poll tries again
      codes.set(invoice, read);
      if (read.length > 0) this.#draw();
    }
  }

  #draw() {
    const { invoices, statements } = this.#answer;
    const isNewest = (/** @type {Invoice} */ { sale_id: id }) => (
      invoices.every((other) => BigInt(other.sale_id) <= BigInt(id)));
    const current = invoices.filter((one) => (
      one.balance !== 0 || isNewest(one) || isIncomplete(one)));
    this.#boxes.draw(this.#current, current.map((one) => this.#invoice(one)));
    this.#boxes.draw(this.others, [
      ...invoices.filter((one) => !current.includes(one)).map((one) => this.#invoice(one)),
      ...statements.map((one) => this.#statement(one)),
    ]);
  }

  /**
   * @param {Invoice} invoice
   * @returns {Bill}
   */
  #invoice(invoice) {
    const { currency, balance, documents } = invoice;
    const model = this.#model;
    const titles = documents.map(documentWords);
    if (invoice.merged_into) {
      titles.unshift(texts.account.formerAccount({ account: invoice.bidder }));
    }
    /** @type {[string, () => Promise<unknown>]} */
    const donation = [texts.invoice.donate, () => askForDonation(invoice)];
    const { payment, opening_hours: hours } = model.house.profile;
    if (invoice.needs_issue) titles.push(texts.invoice.preliminary);
    const sale = model.sales.find(invoice.sale_id);
    const isChecked = invoice.undecided_refund !== undefined;
    const isDue = balance > 0 && !isChecked;
    const mayPay = isDue && !isIncomplete(invoice);
    const toPay = mayPay && sale?.state === 'CLOSED' ? texts.mine.toPay : texts.mine.toPaySoFar;
    const notDue = isChecked ? '' : balanceWords(balance, currency, texts.settlement.allPaid);
    const paysUnfolded = mayPay && !invoice.pay_by_card;
    const key = `invoice-${invoice.sale_id}-${invoice.bidder}`;
    const card = this.#cardButtons.get(key) ?? new CardButton();
    this.#cardButtons.set(key, card);
    const mayHavePaid = isDue && invoice.card_page_open && !card.isPageUnseen;
    const paysByCard = mayPay && invoice.pay_by_card;
    return {
      key,
      heading: isDue ? `${toPay} · ${saleWords(invoice)}` : saleWords(invoice),
      balance: isDue ? formatMoneyBriefly(balance, currency) : notDue,
      isDue,
      shown: [
        ...textBlock(pendingRefundWords(invoice)),
        ...textBlock(isChecked ? texts.paying.refundChecked : ''),
        ...textBlock(mayPay ? chargeWords(invoice) : ''),
        ...textBlock(mayHavePaid ? texts.card.paymentUnknown : ''),
        ...ownDelivery(invoice, () => this.refresh()),
        ...(paysByCard ? [card.draw(invoice)] : []),
        ...textBlock(paysByCard && invoice.card_test_mode ? texts.paying.testMode : ''),
        ...textBlock(invoice.waiting_gift === undefined ? '' : texts.items.needsName),
      ],
      summary: paysUnfolded ? texts.mine.seeAndPay : texts.mine.seeBill,
      isSummaryPrimary: paysUnfolded,
      folded: [
        titles.length === 0 ? '' : element('p', { className: 'label' }, titles.join(' · ')),
        ...(mayPay ? this.#waysToPay(invoice) : []),
        giftReceiptsOf(invoice).length === 0 ? '' : Object.assign(
          button(texts.items.receipt, () => showGiftReceipts(invoice, model)),
          { name: `gift-${invoice.sale_id}` }),
        chargesTable(invoice, currency, (line) => (line.collected_at === undefined ? []
          : [' ', element('span', { className: 'badge' }, handedOverWords(invoice, line))])),
        invoice.payments.length + documents.length === 0 ? '' : paymentsTable(invoice, model),
        ...textBlock(mayPay && !invoice.will_be_charged ? payment : ''), ...textBlock(hours),
        this.#actions(invoice, 'invoice', () => invoicePages(invoice, model),
          ...isForCharity(sale, model.house) ? [donation] : []),
      ],
    };
  }

  /** @param {Invoice} invoice */
  #waysToPay(invoice) {
    const codes = this.#codes.get(invoice) ?? [];
    const href = codes.find(({ kind, text }) => kind === 'link' && /^https:/.test(text))?.text;
    const sum = moneyOf(invoice.balance, invoice.currency);
    const { house } = this.#model;
    return [
      ...textBlock(invoice.pay_by_card || invoice.will_be_charged || house.tellsHowToPay ? ''
        : texts.mine.askHowToPay),
      href === undefined ? '' : element('a', {
        className: 'button button-primary', href, target: '_blank', rel: 'noopener noreferrer',
        textContent: texts.invoice.payOnline({ amount: sum }),
      }),
      ...codes.filter(({ kind }) => kind === 'epc').map(codeFigure),
      factList([
        ...bankFacts(invoice.rehearsal ? null : house.profile),
        [texts.invoice.reference, invoice.reference],
      ]),
    ];
  }

  /**
   * @param {Statement} statement
   * @returns {Bill}
   */
  #statement(statement) {
    return {
      key: `statement-${statement.sale_id}-${statement.bidder}`,
      heading: `${saleWords(statement)} · ${texts.invoice.statement}`,
      balance: balanceWords(-statement.balance, statement.currency, texts.invoice.settled),
      summary: texts.mine.seeStatement,
      folded: [
        proceedsTable(statement),
        statement.payouts.length === 0 ? '' : paymentsTable(statement, this.#model),
        this.#actions(statement, 'statement', () => [statementPage(statement, this.#model)]),
      ],
    };
  }

  /**
   * @param {Paper} paper
   * @param {string} kind
   * @param {() => HTMLElement[]} pages
   * @param {[string, () => Promise<unknown>][]} more
   */
  #actions(paper, kind, pages, ...more) {
    /** @type {typeof more} */
    const all = [
      ...more, [texts.invoice.address, () => askForAddress(paper, true)],
      [texts.operators.print, () => printPapers(pages())],
    ];
    return element('div', { className: 'bill-actions' }, ...all.map(([words, act], i) => (
      Object.assign(button(words, () => act().then(() => this.refresh())),
        { name: `${kind}-${paper.sale_id}-${i}` }))));
  }
}

/**
 * @param {number} debt of the user
 * @param {string} currency
 * @param {string} none
 */
function balanceWords(debt, currency, none) {
  const words = debt > 0 ? texts.settlement.toPay : texts.invoice.owedToYou;
  return debt === 0 ? none : words({ amount: moneyOf(Math.abs(debt), currency) });
}

/** @param {Invoice} invoice */
function askForDonation({ sale_id: saleId, account, bidder, currency }) {
  const path = `${paperPath(saleId, 'invoices', account ?? bidder)}/lines`;
  const field = new AmountField(texts.invoice.amount, { name: 'amount' }, texts.invoice.donateHint);
  return askAndSend({
    title: texts.invoice.donation, action: texts.invoice.donate, content: [field.root],
    read: () => field.read({ currency }) ?? null,
    send: (amount, onRetry) => write('POST', path, { kind: 'donation', amount }, onRetry),
  });
}
