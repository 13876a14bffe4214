// The treasurer's report of a sale: on the screen, on paper and as CSV, all from the same sections.
// The CSV file also lists each sold lot. Two more files list the payments and the givers.

import { readList } from '../../../../connection/lists.js';
import { salePath } from '../../../../connection/writes.js';
import { formatPercent, formatWhole } from '../../../../format/locale.js';
import { REQUEST_TIMEOUT_MS } from '../../../../limits.js';
import { button } from '../../../../parts/controls.js';
import { element, replaceKeepingFocus } from '../../../../parts/element.js';
import { fold } from '../../../../parts/fold.js';
import { FormStatus, statusLine } from '../../../../parts/form_status.js';
import { Menu } from '../../../../parts/menu.js';
import { saleNameOf } from '../../../../parts/sale_words.js';
import { isForCharity } from '../../../../state/sales.js';
import { dataText } from '../../../../parts/table.js';
import { texts } from '../../../../texts/staff_texts.js';
import { OpenWorkList } from '../../frame/open_work.js';
import { saleHash } from '../../frame/page_sale.js';
import { billTable, FREE_LINES, moneyOf, partyWords } from '../../../common/bill/bill_tables.js';
import { letter, printPapers } from '../../../common/bill/papers.js';
import { CheckoutFrame } from '../checkout_frame.js';
import { saveLines } from '../csv_files.js';
import { itemWords, readWholeReport, ReportLots } from './report_lots.js';
import {
  namedWords, paymentSections, readPaymentLines, receiptsOf, ReportPayments,
} from './report_payments.js';
import { calculation, figuresOf, sourcesOf } from '../report_result.js';

/** @typedef {Api.Report} Report */
/** @typedef {[words: string, ...amounts: number[]]} Row */
/** @typedef {{heads: string[], rows: Row[], sums?: Row[]}} Section */

export class ReportPage {
  title = texts.checkout.report;
  #model;
  #work;
  #workPanel;
  /** @type {CheckoutFrame<Report>} */
  #frame;
  /** @type {Report | null} */
  #report = null;
  #content = element('div', { hidden: true });
  #figures = element('div', { className: 'figures report-figures' });
  #sources = element('div', { className: 'report-sources' });
  #receipts = element('div', { className: 'report-receipts' });
  #payments = new ReportPayments();
  #lots;
  #summary = element('p', { className: 'report-summary' });
  #tables = element('div', { className: 'report' });
  #paymentFold = this.#fold(texts.report.all, texts.report.allNote, this.#payments.root);
  #lotFold;
  #messages = element('div', {}, statusLine());
  #status = new FormStatus(this.#messages);
  #givers = this.#download(texts.report.givers, texts.checkout.giversFile, readGiverLines);

  actions = element('div', { className: 'page-actions' },
    new Menu(texts.report.download, [
      this.#download(texts.report.file, texts.checkout.reportFile, (sale) => this.#readLines(sale)),
      this.#download(texts.report.payments, texts.report.paymentsFile,
        ({ id }) => readPaymentLines(id)),
      this.#givers,
    ]).root,
    button(texts.operators.print, () => this.#print(), 'button button-primary'));

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#frame = new CheckoutFrame(model, {
      member: 'report', lists: ['report.open_balances'], show: (report) => this.#show(report),
    });
    this.#work = new OpenWorkList(model);
    this.#workPanel = element('section', { className: 'report-work', hidden: true },
      element('h3', { textContent: texts.work.title }), this.#work.root);
    this.#lots = new ReportLots(model);
    this.#lotFold = this.#fold(texts.report.each, texts.report.eachNote, this.#lots.root);
    const folds = element('div', { className: 'report-folds' }, this.#paymentFold, this.#lotFold,
      this.#fold(texts.report.balances, texts.report.balancesNote, this.#summary, this.#tables));
    this.#content.append(this.#figures,
      element('div', { className: 'report-columns' }, this.#sources, this.#receipts), folds);
    this.#frame.body.append(this.#messages, this.#content, this.#workPanel);
    this.root = this.#frame.root;
  }

  /** @param {import('../../frame/page_sale.js').Address} address */
  open(address) {
    this.#frame.open(address);
  }

  close() {
    this.#frame.close();
  }

  draw() {
    const [{ sale }, { openWork }] = [this.#frame, this.#model];
    if (sale === null || openWork === undefined) return;
    this.#workPanel.hidden = openWork.entries.length === 0;
    this.#work.draw(sale, openWork);
  }

  /** @param {Report | null} report */
  #show(report) {
    const { sale } = this.#frame;
    const { identity, house } = this.#model;
    this.#report = report;
    this.actions.hidden = report === null;
    this.#content.hidden = report === null || sale === null;
    this.#showFolded();
    if (report === null || sale === null) return;
    this.#givers.hidden = !identity.isAtDesk || !(report.donation || isForCharity(sale, house));
    const checkout = identity.isAtDesk ? saleHash(sale.id, 'checkout') : null;
    replaceKeepingFocus(this.#figures, ...figuresOf(report, this.#nameOfSum(sale), checkout));
    const [sources, receipts] = this.#calculations(report, sale, (count) => Object.assign(
      button(texts.report.cashBoxes({ count }), () => this.#unfoldPayments(), 'link-button'),
      { name: 'cash' }));
    this.#sources.replaceChildren(sources);
    replaceKeepingFocus(this.#receipts, receipts);
    this.#summary.textContent = summaryOf(report);
    this.#tables.replaceChildren(...tablesOf(report, [...billsOf(report), ...debtsOf(report)]));
  }

  /** The lists are read only while they are unfolded. */
  #showFolded() {
    this.#payments.show(this.#paymentFold.open ? this.#report : null);
    this.#lots.show(this.#lotFold.open ? this.#report : null);
  }

  #unfoldPayments() {
    this.#paymentFold.open = true;
    this.#paymentFold.querySelector('summary')?.focus();
  }

  /**
   * @param {string} title
   * @param {string} note
   * @param {HTMLElement[]} content
   * @returns {HTMLDetailsElement}
   */
  #fold(title, note, ...content) {
    const line = element('span', {}, title, ' ',
      element('span', { className: 'fold-values' }, note));
    return Object.assign(fold(line, ...content), { ontoggle: () => this.#showFolded() });
  }

  /**
   * The overview uses the same word.
   * @param {Api.Sale} sale
   */
  #nameOfSum(sale) {
    return isForCharity(sale, this.#model.house) ? texts.overview.raised : texts.overview.sold;
  }

  /**
   * @param {Report} report
   * @param {Api.Sale} sale
   * @param {(count: number) => HTMLElement} [cashNote]
   */
  #calculations(report, sale, cashNote) {
    const { currency } = report;
    return [
      calculation(texts.report.sources, sourcesOf(report, sale, this.#nameOfSum(sale)), currency),
      calculation(texts.report.receipts, receiptsOf(report, cashNote), currency),
    ];
  }

  /**
   * @param {Api.Sale} sale
   * @returns {Promise<unknown[][]>}
   */
  async #readLines(sale) {
    const report = await readWholeReport(sale.id);
    /** @type {(title: string, steps: import('../report_result.js').Step[]) => Section} */
    const sectionOf = (title, steps) => ({
      heads: [title, texts.invoice.amount], rows: steps.map(({ words, amount }) => [words, amount]),
    });
    return [
      [texts.invoice.sale, saleNameOf(sale)], [texts.staff.currency, report.currency],
      ...[
        sectionOf(texts.report.sources, sourcesOf(report, sale, this.#nameOfSum(sale))),
        sectionOf(texts.report.receipts, receiptsOf(report)), ...allSectionsOf(report),
      ].flatMap(({ heads, rows, sums = [] }) => [[], heads, ...rows, ...sums]),
      [], ...soldLotsOf(report),
    ];
  }

  /**
   * @param {string} words
   * @param {string} name of the file
   * @param {(sale: Api.Sale) => Promise<unknown[][]>} readLines
   * @returns {HTMLButtonElement}
   */
  #download(words, name, readLines) {
    return button(words, () => this.#status.follow(async () => {
      const { sale } = this.#frame;
      if (sale !== null) saveLines(await readLines(sale), name);
    }, () => ''));
  }

  #print() {
    const [report, { sale }] = [this.#report, this.#frame];
    if (report === null || sale === null) return;
    const paper = { sale_id: sale.id, sale_name: sale.name, rehearsal: sale.rehearsal };
    const page = letter(this.#model, { title: this.title, paper },
      ...this.#calculations(report, sale),
      element('p', { textContent: summaryOf(report) }),
      ...tablesOf(report, allSectionsOf(report)));
    page.classList.add('report-paper');
    printPapers([page]);
  }
}

/** @param {Api.Sale} sale */
async function readGiverLines(sale) {
  /** @type {Api.Givers} */
  const { givers } = await readList(`${salePath(sale.id)}/givers`, ['givers'],
    { timeoutMs: REQUEST_TIMEOUT_MS });
  return [[
    texts.checkout.giverName, texts.invoice.paddle, texts.invoice.account, texts.invoice.address,
    texts.checkout.giverEmail, texts.invoice.gift, texts.checkout.withoutGoods,
    texts.checkout.certified, texts.invoice.balance, texts.staff.currency,
  ], ...givers.map((one) => [
    one.name ?? one.bidder, one.paddle, one.account, one.address, one.email, one.gift,
    one.without_goods, one.certified, one.balance, sale.currency,
  ])];
}

/** @param {Report} report */
function soldLotsOf({ lots = [] }) {
  return [[
    texts.staff.number, texts.selling.name, texts.checkout.buyer, texts.checkout.consignor,
    texts.invoice.hammer, texts.checkout.premium, texts.invoice.commission, texts.invoice.paddle,
    texts.report.reduction,
  ], ...lots.map((lot) => [
    lot.lot_number, lot.name, namedWords(lot.buyer, lot.buyer_name),
    namedWords(lot.consignor ?? '', lot.consignor_name), lot.hammer, lot.premium, lot.commission,
    lot.buyer_paddle ?? '', lot.reduction ?? '',
  ])];
}

/**
 * Counts the open balances in the words of the open work.
 * @param {Report} report
 */
function summaryOf({ open_balances: balances, unissued }) {
  /** @type {[role: string, sign: number, words: (values: {count: number}) => string][]} */
  const kinds = [
    ['buyer', 1, texts.work.unpaid], ['buyer', -1, texts.work.credits],
    ['consignor', 1, texts.work.unpaidConsignors],
    ['consignor', -1, texts.checkout.overpaidConsignors],
  ];
  const open = kinds.flatMap(([role, sign, words]) => {
    const count = balances.filter(({ as, balance }) => as === role && balance * sign > 0).length;
    return count === 0 ? [] : [`${words({ count })}.`];
  }).join(' ') || texts.checkout.noneOpen;
  return unissued === 0 ? open
    : `${open} ${texts.checkout.unissued({ count: formatWhole(unissued) })}`;
}

/**
 * @param {Report} report
 * @param {Section[]} sections
 */
function tablesOf({ currency }, sections) {
  const cellsOf = (/** @type {Row} */ [words, ...amounts]) => (
    [dataText(words), ...amounts.map((amount) => moneyOf(amount, currency))]);
  return sections.filter(({ rows }) => rows.length > 0).map(({ heads, rows, sums = [] }) => (
    element('div', {}, billTable(heads[0], heads, rows.map(cellsOf), sums.map(cellsOf)))));
}

/**
 * Fees that the sale does not have are left out.
 * @param {Report} report
 * @returns {Section[]}
 */
function billsOf(report) {
  const { consignors, taxes } = report;
  const { amount, hammer, total, balance } = texts.invoice;
  const unlessZero = (/** @type {Row[]} */ ...rows) => (
    rows.filter(([, ...amounts]) => amounts.some((one) => one !== 0)));
  const names = { ...FREE_LINES, charge: texts.report.buyerCharges };
  const kinds = /** @type {(keyof typeof FREE_LINES)[]} */ (Object.keys(FREE_LINES));
  /** @type {Row[]} */
  const freeLines = kinds.map((kind) => [names[kind], report[kind]]);
  return [{
    heads: [texts.checkout.buyers, amount],
    rows: [[hammer, report.hammer], ...unlessZero([texts.checkout.premium, report.premium],
      [texts.orders.itemSum, report.item ?? 0], [texts.orders.giftSum, report.gift ?? 0],
      ...freeLines, [texts.checkout.tax, report.tax])],
    sums: [
      [texts.report.billed, report.total], [texts.checkout.received, report.paid],
      [balance, report.balance],
    ],
  }, {
    heads: [texts.checkout.consignors, amount],
    rows: unlessZero([hammer, consignors.hammer],
      [texts.invoice.commission, -consignors.commission],
      [texts.report.sellerCharges, -consignors.charges], [texts.checkout.tax, -consignors.tax]),
    sums: [
      [total, consignors.total], [texts.checkout.paidOutSum, consignors.paid],
      [balance, consignors.balance],
    ],
  }, {
    heads: [texts.checkout.byRate, texts.checkout.net, texts.checkout.tax],
    rows: taxes.every(({ percent }) => percent === 0) ? []
      : taxes.map(({ percent, net, tax }) => [formatPercent(percent), net, tax]),
  }];
}

/**
 * @param {Report} report
 * @returns {Section[]}
 */
function debtsOf({ open_balances: balances }) {
  /** @type {(role: 'buyer' | 'consignor') => Row[]} */
  const openOf = (role) => balances
    .filter(({ as }) => as === role).map((open) => [partyWords(open), open.balance]);
  return [
    { heads: [texts.checkout.openOfBuyers, texts.invoice.amount], rows: openOf('buyer') },
    { heads: [texts.checkout.openOfConsignors, texts.invoice.amount], rows: openOf('consignor') },
  ];
}

/**
 * For paper and for the file.
 * @param {Report} report
 */
function allSectionsOf(report) {
  /** @type {Section} */
  const items = {
    heads: [texts.orders.items, texts.invoice.amount],
    rows: (report.items ?? []).map((item) => [itemWords(item), item.total ?? 0]),
  };
  return [...billsOf(report), items, ...paymentSections(report), ...debtsOf(report)]
    .filter(({ rows }) => rows.length > 0);
}
