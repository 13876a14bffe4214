// The treasurer's report of a sale: on the screen, on paper and as CSV, all from the same sections.
// The CSV file also lists each sold lot. Two more files list the payments and the givers.

import { readList } from '../../connection/lists.js';
import { salePath } from '../../connection/writes.js';
import { CSV_BEGIN, csvLine } from '../../format/csv.js';
import { formatPercent, formatWhole } from '../../format/locale.js';
import { REQUEST_TIMEOUT_MS, SHORT_ENTRIES_PAGE } from '../../limits.js';
import { button } from '../../parts/controls.js';
import { element } from '../../parts/element.js';
import { FormStatus, statusLine } from '../../parts/form_status.js';
import { Menu } from '../../parts/menu.js';
import { saleNameOf } from '../../parts/sale_words.js';
import { numberKey } from '../../state/auction.js';
import { isForCharity } from '../../state/sales.js';
import { saveFile } from '../../parts/save_file.js';
import { dataText } from '../../parts/table.js';
import { texts } from '../../texts/staff_texts.js';
import { OpenWorkList } from '../frame/open_work.js';
import { billTable, FREE_LINES, moneyOf, partyWords } from '../settlement/bill_tables.js';
import { letter, printPapers } from '../settlement/papers.js';
import { CheckoutFrame } from './checkout_frame.js';
import {
  namedWords, paymentSections, readPaymentLines, ReportPayments,
} from './report_payments.js';
import { partsOf, resultOf } from './report_result.js';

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
  #top = element('div', { className: 'report-top' });
  #payments = new ReportPayments();
  #tables = element('div', { className: 'report' });
  #debts = element('div', { className: 'report-debts' });
  #messages = element('div', {}, statusLine());
  #status = new FormStatus(this.#messages);
  #givers = this.#download(texts.report.givers, texts.checkout.giversFile, readGiverLines);

  actions = element('div', { className: 'page-actions' },
    new Menu(texts.report.download, [
      this.#download(texts.report.file, texts.checkout.reportFile, readReportLines),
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
    this.#frame.body.append(this.#messages, this.#top, this.#workPanel, this.#tables,
      this.#payments.root, this.#debts);
    this.root = this.#frame.root;
  }

  /** @param {import('../frame/page_sale.js').Address} address */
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
    this.#report = report;
    this.actions.hidden = report === null;
    const { identity, sales, house } = this.#model;
    this.#givers.hidden = !identity.isAtDesk
      || !(report?.donation || isForCharity(sales.find(report?.sale_id ?? null), house));
    this.#top.replaceChildren(...(report === null ? [] : [resultOf(report), balanceOf(report)]));
    this.#payments.show(report);
    this.#tables.replaceChildren(...(report === null ? [] : tablesOf(report, sectionsOf(report))));
    this.#debts.replaceChildren(...(report === null ? [] : tablesOf(report, debtsOf(report))));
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
    const page = letter(this.#model, { title: this.title, paper }, resultOf(report),
      element('p', { textContent: summaryOf(report) }),
      ...tablesOf(report, allSectionsOf(report)));
    page.classList.add('report-paper');
    printPapers([page]);
  }
}

/**
 * @param {unknown[][]} lines
 * @param {string} name
 */
function saveLines(lines, name) {
  // Pad all lines to the same number of cells, so that a spreadsheet recognises the separator.
  const width = lines.reduce((most, { length }) => Math.max(most, length), 0);
  const text = lines.map((cells) => csvLine(Array.from({ length: width }, (_, i) => cells[i])));
  saveFile(new Blob([CSV_BEGIN, ...text], { type: 'text/csv' }), name);
}

/** @param {Api.Sale} sale */
async function readReportLines(sale) {
  /** @type {{report: Report}} */
  const { report } = await readList(`${salePath(sale.id)}/report?lots=1`,
    ['report.lots', 'report.open_balances'],
    { limit: SHORT_ENTRIES_PAGE, timeoutMs: REQUEST_TIMEOUT_MS });
  /** @type {Section} */
  const result = {
    heads: [texts.report.parts, texts.invoice.amount], rows: partsOf(report),
    sums: [[texts.orders.wholeIncome, report.whole_income]],
  };
  return [
    [texts.invoice.sale, saleNameOf(sale)], [texts.staff.currency, report.currency],
    ...[result, ...allSectionsOf(report)]
      .flatMap(({ heads, rows, sums = [] }) => [[], heads, ...rows, ...sums]),
    [], ...soldLotsOf(report),
  ];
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
  // Pages list the lots by their ids.
  lots.sort((a, b) => (numberKey(a.lot_number) < numberKey(b.lot_number) ? -1 : 1));
  return [[
    texts.staff.number, texts.selling.name, texts.checkout.buyer, texts.checkout.consignor,
    texts.invoice.hammer, texts.checkout.premium, texts.invoice.commission, texts.invoice.paddle,
  ], ...lots.map((lot) => [
    lot.lot_number, lot.name, namedWords(lot.buyer, lot.buyer_name),
    namedWords(lot.consignor ?? '', lot.consignor_name), lot.hammer, lot.premium, lot.commission,
    lot.buyer_paddle ?? '',
  ])];
}

/**
 * Counts the open balances in the words of the open work, which the page shows below it.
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
 * How much of the buyers' money has arrived.
 * @param {Report} report
 */
function balanceOf(report) {
  const [table] = tablesOf(report, [{
    heads: [texts.invoice.payments, texts.invoice.amount],
    rows: [[texts.report.billed, report.total], [texts.settlement.paid, report.paid]],
    sums: [[texts.invoice.stillOpen, report.balance]],
  }]);
  return element('section', { className: 'report-balance' }, table,
    element('p', { textContent: summaryOf(report) }));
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
function sectionsOf(report) {
  const { consignors, taxes } = report;
  const { amount, hammer, total, balance } = texts.invoice;
  const unlessZero = (/** @type {Row[]} */ ...rows) => (
    rows.filter(([, ...amounts]) => amounts.some((one) => one !== 0)));
  const kinds = /** @type {(keyof FREE_LINES)[]} */ (Object.keys(FREE_LINES));
  /** @type {Row[]} */
  const freeLines = kinds.map((kind) => [FREE_LINES[kind], report[kind]]);
  return [{
    heads: [texts.checkout.buyers, amount],
    rows: [[hammer, report.hammer], ...unlessZero([texts.checkout.premium, report.premium],
      [texts.orders.itemSum, report.item ?? 0], [texts.orders.giftSum, report.gift ?? 0],
      ...freeLines, [texts.checkout.tax, report.tax])],
    sums: [[total, report.total], [texts.settlement.paid, report.paid], [balance, report.balance]],
  }, {
    heads: [texts.orders.items, amount],
    rows: (report.items ?? []).map((item) => (
      [`${formatWhole(item.count)} × ${item.name}`, item.total])),
  }, {
    heads: [texts.checkout.consignors, amount],
    rows: unlessZero([hammer, consignors.hammer],
      [texts.invoice.commission, -consignors.commission],
      [FREE_LINES.charge, -consignors.charges], [texts.checkout.tax, -consignors.tax]),
    sums: [
      [total, consignors.total], [texts.checkout.paidOutSum, consignors.paid],
      [balance, consignors.balance],
    ],
  }, {
    heads: [texts.room.house, amount],
    rows: [
      [texts.checkout.income, report.income], [texts.checkout.netIncome, report.net_income],
      [texts.checkout.cashBox, report.cash],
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
  return [...sectionsOf(report), ...paymentSections(report), ...debtsOf(report)]
    .filter(({ rows }) => rows.length > 0);
}
