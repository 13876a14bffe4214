// The report's list of each sold lot and each item.

import { readList } from '../../../../connection/lists.js';
import { Loader } from '../../../../connection/loader.js';
import { salePath } from '../../../../connection/writes.js';
import { formatWhole } from '../../../../format/locale.js';
import { REQUEST_TIMEOUT_MS, SHORT_ENTRIES_PAGE } from '../../../../limits.js';
import { notesOf } from '../../../../parts/lot_notes.js';
import { dataText, Table } from '../../../../parts/table.js';
import { numberKey } from '../../../../state/auction.js';
import { texts } from '../../../../texts/staff_texts.js';
import { lineWords, moneyOf } from '../../../common/bill/bill_tables.js';
import { sumOf } from '../report_result.js';

/**
 * Reads the report with its sold lots, in the order of the catalogue.
 * @param {string} saleId
 */
export async function readWholeReport(saleId) {
  /** @type {{report: Api.Report}} */
  const { report } = await readList(`${salePath(saleId)}/report?lots=1`,
    ['report.lots', 'report.open_balances'],
    { limit: SHORT_ENTRIES_PAGE, timeoutMs: REQUEST_TIMEOUT_MS });
  // Pages list the lots by their ids.
  report.lots?.sort((a, b) => (numberKey(a.lot_number) < numberKey(b.lot_number) ? -1 : 1));
  return report;
}

/**
 * "5 × Dinner"
 * @param {Api.Item} item
 */
export function itemWords({ count, name }) {
  return `${formatWhole(count)} × ${name}`;
}

export class ReportLots {
  #store;
  #shown = '';
  #table = new Table(texts.report.each, [
    { name: texts.invoice.item, isHeader: true }, { name: texts.charging.remark },
    { name: texts.items.value, isNumber: true }, { name: texts.invoice.amount, isNumber: true },
  ], 'report-lots');
  /** @type {Loader<Api.Report>} */
  #loader = new Loader(readWholeReport, { onData: (report) => this.#draw(report) });
  root = this.#table.root;

  /** @param {Model} model */
  constructor({ store }) {
    this.#store = store;
  }

  /**
   * A long catalogue takes many requests, so it is read again only when its sums change.
   * @param {Api.Report | null} report null while the list is not visible
   */
  show(report) {
    const sums = JSON.stringify([report?.hammer, report?.total, report?.items]);
    if (report === null) this.#table.show([]);
    else if (sums !== this.#shown) this.#loader.refresh();
    this.#shown = sums;
    this.#loader.follow(report?.sale_id ?? null);
  }

  /** @param {Api.Report} report */
  #draw({ lots = [], items = [], currency }) {
    const money = (/** @type {number | null | undefined} */ amount) => (
      typeof amount === 'number' ? moneyOf(amount, currency) : '');
    this.#table.show([
      ...lots.map((sold) => {
        const lot = this.#store.auctions.get(sold.auction_id);
        const { hammer, reduction = 0 } = sold;
        const notes = [...lot ? notesOf(lot) : [], ...reduction === 0 ? []
          : [texts.report.reduced({ hammer: money(hammer), reduction: money(reduction) })]];
        return this.#table.row(`lot ${sold.auction_id}`, [dataText(lineWords(sold)),
          dataText(notes.join(' · ')), money(lot?.value), money(sumOf([hammer, -reduction]))]);
      }),
      ...items.map((item) => this.#table.row(`item ${item.id}`,
        [dataText(itemWords(item)), '', money(item.value && item.value * item.count),
          money(item.total)])),
    ]);
  }
}
