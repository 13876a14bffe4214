// The open work that concerns the guest at the checkout, above her bill.

import { readOpenWork } from '../../../../connection/open_work.js';
import { confirm } from '../../../../parts/confirmation.js';
import { element } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { OpenWorkList } from '../../frame/open_work.js';
import { partyWords } from '../../../common/bill/bill_tables.js';

/** @type {Api.Work['kind'][]} money that the guest owes, and that her bill lacks */
const UNBILLED = ['knocked_down', 'unknown_paddle'];
/** @type {Api.Work['kind'][]} the bill itself shows the other kinds */
const SHOWN = [...UNBILLED, 'failed_mail'];

/**
 * Throws a RequestError.
 * @param {Paper} paper
 * @returns {Promise<Api.Work[]>}
 */
export async function readGuestWork({ sale_id: saleId, account, bidder }) {
  const { open_work: all } = await readOpenWork(saleId, account);
  if (account !== null) return all.filter(({ kind }) => SHOWN.includes(kind));
  // The server cannot filter open work by a bidder who has no account, so it is filtered here.
  const lots = all.flatMap((work) => work.lots ?? []).filter((lot) => lot.bidder === bidder);
  return lots.length === 0 ? [] : [{ kind: 'knocked_down', count: lots.length, lots }];
}

export class GuestWork {
  #sales;
  #list;
  /** @type {Api.Work[]} */
  #entries = [];

  /**
   * @param {Model} model
   * @param {(lot: import('../../frame/open_work.js').KnockedDown) => void} finish
   */
  constructor(model, finish) {
    this.#sales = model.sales;
    this.#list = new OpenWorkList(model, { finish, isOfGuest: true });
    this.root = this.#list.root;
  }

  get isUnbilled() { return this.#entries.some(({ kind }) => UNBILLED.includes(kind)); }

  /**
   * The bill's notes need not repeat a lot that has a row here.
   * @template {Paper} Whole
   * @param {Whole} paper
   * @returns {Whole}
   */
  withoutShownLots(paper) {
    if (!('leading_lots' in paper)) return paper;
    const shown = new Set(
      this.#entries.flatMap(({ lots = [] }) => lots.map((lot) => lot.auction_id)));
    return { ...paper,
      leading_lots: paper.leading_lots?.filter((lot) => !shown.has(lot.auction_id)) };
  }

  /**
   * @param {Paper} paper
   * @param {Api.Work[]} entries
   */
  show({ sale_id: saleId }, entries) {
    const sale = this.#sales.find(saleId);
    this.#entries = entries;
    this.root.hidden = entries.length === 0;
    if (sale !== undefined) this.#list.draw(sale, { entries });
  }

  /**
   * Asks whether the bill is to be settled although it lacks something.
   * @param {Paper} paper
   * @param {string} action the words of the button that was pressed
   * @returns {Promise<boolean>}
   */
  confirm(paper, action) {
    const rows = [...this.root.querySelectorAll('li > p')].map((row) => row.textContent ?? '');
    return confirm({
      title: texts.work.incompleteBill, action,
      body: element('div', { className: 'question data' },
        ...[partyWords(paper), ...rows].map((words) => element('p', {}, words))),
    });
  }
}
