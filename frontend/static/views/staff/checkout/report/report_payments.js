// The report's payments: their sums by method and clerk, the list of them, and its CSV file.

import { readList } from '../../../../connection/lists.js';
import { Loader } from '../../../../connection/loader.js';
import { read } from '../../../../connection/requests.js';
import { salePath } from '../../../../connection/writes.js';
import { formatFullTime } from '../../../../format/locale.js';
import {
  LIST_PAGE, PAYMENTS_SHOWN, REQUEST_TIMEOUT_MS, SHORT_ENTRIES_PAGE,
} from '../../../../limits.js';
import { button } from '../../../../parts/button.js';
import { element, setText, timeElement } from '../../../../parts/element.js';
import { dataText, Table } from '../../../../parts/table.js';
import { texts } from '../../../../texts/staff_texts.js';
import { METHODS, moneyOf, partyWords } from '../../../common/bill/bill_tables.js';
import { sumOf } from '../report_result.js';

/** @typedef {Omit<Api.Report['methods'][number], 'method'>} Sums */
/** @typedef {Pick<Api.ClerkSum, 'method' | 'channel'>} Way */
/** @typedef {Pick<Api.ClerkSum, 'method' | 'channel' | 'by' | 'by_name'>} Group */

const CHANNELS = { stripe: texts.paying.byStripe, terminal: texts.paying.byTerminal };
const KINDS = {
  payment: texts.report.payment, refund: texts.report.refund, payout: texts.report.payout,
};
const SUM_HEADS = [
  texts.report.paidIn, texts.checkout.refunded, texts.checkout.paidOutSum,
  texts.checkout.remains,
];

export class ReportPayments {
  /** @type {Api.Report | null} */
  #report = null;
  /** @type {Group | null} the list has only its payments */
  #chosen = null;
  #wanted = PAYMENTS_SHOWN;
  #sums = new Table(texts.report.byClerk, [
    { name: texts.checkout.method, isHeader: true },
    ...SUM_HEADS.map((name) => ({ name, isNumber: true })),
  ], 'payment-sums');
  #list = new Table(texts.invoice.payments, [
    { name: texts.report.party, isHeader: true }, { name: texts.operators.time },
    { name: texts.checkout.lineKind }, { name: texts.checkout.method },
    { name: texts.report.clerk }, { name: texts.invoice.amount, isNumber: true },
  ], 'payment-list');
  #heading = element('h3', { className: 'data', tabIndex: -1 });
  #all = button(texts.report.showAll, () => this.#choose(null), 'link-button');
  #more = button(texts.report.more, () => {
    this.#wanted += PAYMENTS_SHOWN;
    this.#loader.refresh();
  });
  #entries = element('div', {},
    element('div', { className: 'panel-head' }, this.#heading, this.#all),
    this.#list.root, this.#more);
  /** @type {Loader<Api.PaymentList>} */
  #loader = new Loader((saleId) => this.#read(saleId), { onData: (list) => this.#showList(list) });

  root = element('div', { className: 'report-payments' },
    element('h3', { textContent: texts.report.byClerk }), this.#sums.root, this.#entries);

  /** @param {Api.Report | null} report null while the payments are not visible */
  show(report) {
    const hasChanged = JSON.stringify(report?.clerks) !== JSON.stringify(this.#report?.clerks);
    const ways = report === null ? [] : waysOf(report);
    this.#report = report;
    this.#entries.hidden = report === null;
    if (report === null) {
      this.#reset(null);
      this.#loader.stop();
      return;
    }
    const money = (/** @type {Sums} */ sums) => (
      amountsOf(sums).map((amount) => moneyOf(amount, report.currency)));
    this.#sums.show(ways.flatMap((way) => [
      this.#sums.row(wayWords(way), [wayWords(way), ...money(way)], 'sum'),
      ...report.clerks.filter((one) => isOfWay(one, way)).map((one) => (
        this.#sums.row(queryOf(one), [this.#choiceOf(one), ...money(one)]))),
    ]));
    if (hasChanged) this.#loader.refresh();
    this.#loader.follow(report.clerks.length ? report.sale_id : null);
  }

  /** @param {Group} group */
  #choiceOf(group) {
    const choice = button(clerkWords(group), () => this.#choose(group), 'link-button data');
    choice.setAttribute('aria-label', groupWords(group));
    return choice;
  }

  /** @param {Group | null} group */
  #reset(group) {
    this.#chosen = group;
    this.#wanted = PAYMENTS_SHOWN;
    setText(this.#heading, group === null ? texts.report.all : groupWords(group));
    this.#all.hidden = group === null;
    this.#more.hidden = true;
    this.#list.show([]);
  }

  /** @param {Group | null} group */
  #choose(group) {
    this.#reset(group);
    this.#heading.focus();
    this.#loader.refresh();
  }

  /** @param {string} saleId */
  async #read(saleId) {
    const path = `${salePath(saleId)}/payments?${this.#chosen ? `${queryOf(this.#chosen)}&` : ''}`;
    /** @type {Api.ListedPayment[]} */
    const payments = [];
    for (let after = ''; ;) {
      const limit = Math.min(this.#wanted - payments.length, LIST_PAGE);
      /** @type {Api.PaymentList} */
      const page = await read(`${path}limit=${limit}${after}`);
      payments.push(...page.payments);
      if (!page.next || payments.length >= this.#wanted) return { ...page, payments };
      after = `&after=${encodeURIComponent(page.next)}`;
    }
  }

  /** @param {Api.PaymentList} list */
  #showList({ payments, next, currency }) {
    this.#more.hidden = !next;
    this.#list.show(payments.map((one, i) => this.#list.row(i, [
      dataText(partyWords(one)), timeElement(one.time), kindWords(one), methodWords(one),
      dataText(clerkWords(one)), moneyOf(one.amount, currency),
    ])));
  }
}

/**
 * The methods that the sale has used. Cards are divided between Stripe and the desk's terminal if
 * Stripe is among them.
 * @param {Api.Report} report
 * @returns {(Way & Sums)[]}
 */
function waysOf({ methods, card_channels: channels = [], clerks = [] }) {
  const hasStripe = channels.some((one) => one.channel === 'stripe' && hasAmounts(one));
  return methods
    .flatMap((one) => (one.method === 'card' && hasStripe
      ? channels.map((part) => ({ ...part, method: one.method })) : [one]))
    .filter((way) => hasAmounts(way) || clerks.some((one) => isOfWay(one, way)));
}

/**
 * What the buyers have paid by each method, less their refunds.
 * @param {Api.Report} report
 * @param {(count: number) => string | HTMLElement} cashNote from the number of clerks with cash
 * @returns {import('../report_result.js').Step[]}
 */
export function receiptsOf(report, cashNote = () => '') {
  const boxes = report.clerks?.filter(({ method }) => method === 'cash').length ?? 0;
  return [
    ...waysOf(report).filter(({ received, refunded }) => received || refunded).map((way) => ({
      words: wayWords(way), amount: sumOf([way.received, -way.refunded]),
      note: way.method === 'cash' && boxes > 0 ? cashNote(boxes) : '',
    })),
    { words: texts.checkout.received, amount: report.paid, isSum: true },
  ];
}

/**
 * @param {Way} one
 * @param {Way} way
 */
function isOfWay(one, { method, channel = one.channel }) {
  return one.method === method && one.channel === channel;
}

/** @param {Sums} sums */
function amountsOf({ received, refunded, paid_out: paidOut, net }) {
  return [received, refunded, paidOut, net];
}

/** @param {Sums} sums */
function hasAmounts(sums) {
  return amountsOf(sums).some((amount) => amount !== 0);
}

/** @param {Group} group */
function queryOf({ method, channel, by }) {
  return `method=${method}&by=${by?.slice(1) ?? 'none'}${channel ? `&channel=${channel}` : ''}`;
}

/** @param {Way} way */
function wayWords({ method, channel }) {
  return channel ? CHANNELS[channel] : METHODS[method];
}

/** @param {Api.ListedPayment} payment */
function methodWords(payment) {
  return payment.test ? texts.paying.test({ method: wayWords(payment) }) : wayWords(payment);
}

/** @param {Group} group */
function clerkWords({ by, by_name: name }) {
  return by === null ? texts.report.online : namedWords(by, name);
}

/** @param {Group} group */
function groupWords(group) {
  return `${wayWords(group)} · ${clerkWords(group)}`;
}

/**
 * "Ann (#7)"
 * @param {string} bidder
 * @param {string | null | undefined} name
 */
export function namedWords(bidder, name) {
  return name ? `${name} (${bidder})` : bidder;
}

/**
 * The sums by method, and those by method and clerk, for paper and for the report's file.
 * @param {Api.Report} report
 * @returns {import('./report_page.js').Section[]}
 */
export function paymentSections(report) {
  return [{
    heads: [texts.checkout.byMethod, ...SUM_HEADS],
    rows: waysOf(report).map((way) => [wayWords(way), ...amountsOf(way)]),
  }, {
    heads: [texts.report.byClerk, ...SUM_HEADS],
    rows: report.clerks.map((one) => [groupWords(one), ...amountsOf(one)]),
  }];
}

/**
 * The lines of the file: the payments by method and clerk, and then their sums. No sum is in the
 * column of the amounts, so a spreadsheet can add that column up. Stripe's exports are in UTC.
 * @param {string} saleId
 * @returns {Promise<unknown[][]>}
 */
export async function readPaymentLines(saleId) {
  /** @type {Api.PaymentList} */
  const { currency, payments } = await readList(`${salePath(saleId)}/payments`, ['payments'],
    { limit: SHORT_ENTRIES_PAGE, timeoutMs: REQUEST_TIMEOUT_MS });
  /** @type {Map<string, Api.ListedPayment[]>} */
  const byWords = new Map();
  for (const one of payments) {
    const words = groupWords(one);
    if (!byWords.has(words)) byWords.set(words, []);
    byWords.get(words)?.push(one);
  }
  const groups = [...byWords].sort(([a], [b]) => a.localeCompare(b)).map(([, group]) => group);
  return [[
    texts.checkout.method, texts.report.clerk, texts.operators.time, texts.paying.timeUtc,
    texts.checkout.receivedOn, texts.report.party, texts.checkout.lineKind, texts.invoice.amount,
    texts.staff.currency, texts.paying.providerId, texts.paying.payment,
  ], ...groups.flat().map((one) => [
    methodWords(one), clerkWords(one), formatFullTime(one.time),
    new Date(one.time * 1000).toISOString().replace('T', ' ').replace(/\..*/, ''), one.received_on,
    partyWords(one), kindWords(one), one.amount, currency, one.provider_id,
    one.payment ?? one.provider_id,
  ]), [], [texts.checkout.method, texts.report.clerk, texts.report.count, ...SUM_HEADS],
  ...groups.map((group) => [wayWords(group[0]), clerkWords(group[0]), ...sumCells(group)]),
  [texts.invoice.total, '', ...sumCells(payments)]];
}

/** @param {Api.ListedPayment} payment */
function kindWords({ kind, undo, undone }) {
  if (undo) return texts.report.undo;
  return undone ? texts.report.undone({ kind: KINDS[kind] }) : KINDS[kind];
}

/** @param {Api.ListedPayment[]} payments */
function sumCells(payments) {
  const sum = (/** @type {string | null} */ kind, sign = 1) => sumOf(payments
    .filter((one) => kind === null || one.kind === kind).map(({ amount }) => sign * amount));
  return [payments.length, sum('payment'), sum('refund', -1), sum('payout', -1), sum(null)];
}
