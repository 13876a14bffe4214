// The list of what the staff must still do in a sale, with the remedy for each entry. The overview,
// the question before closing, the report and the checkout all show it.

import { formatMoneyBriefly } from '../../../format/locale.js';
import { button } from '../../../parts/button.js';
import { element, setText } from '../../../parts/element.js';
import { keyed, KeyedList } from '../../../parts/keyed_list.js';
import { hashOf } from '../../../parts/router.js';
import { displayName } from '../../../state/account_names.js';
import { texts } from '../../../texts/staff_texts.js';
import { saleHash } from './page_sale.js';

/** @typedef {NonNullable<Api.Work['lots']>[number]} KnockedDown */
/**
 * @typedef {object} Row
 * @property {string} words
 * @property {string} detail
 * @property {string} action the words of the remedy
 * @property {string | null} href null if the user cannot remedy it
 * @property {string} [lotId] if the row is about one lot
 * @property {KnockedDown} [lot] it has a winner, and can be finished at once
 * @property {boolean} [isNormal] see isNormal()
 */

const OFFERS_NAMED = 3;

/** @type {Api.Work['kind'][]} */
const SETTLED_AT_THE_END = ['unpaid', 'uncollected', 'unpaid_consignor', 'delivery_unchosen'];

/** @type {Partial<Record<import('../../../connection/loader.js').LoadState, string>>} */
const NOTES = { loading: texts.shell.loading, failed: texts.errors.unreachable };

/**
 * Until a sale has closed, it is normal that bills are open and lots are not collected.
 * @param {Api.Work} work
 * @param {Api.Sale} sale
 */
function isNormal({ kind }, { state }) {
  return state !== 'CLOSED' && SETTLED_AT_THE_END.includes(kind);
}

/**
 * The number of rows that need attention.
 * @param {Api.Work[]} entries
 * @param {Api.Sale} sale
 */
export function countOfWork(entries, sale) {
  return entries.filter((work) => !isNormal(work, sale))
    .reduce((sum, { kind, count }) => sum + (kind === 'knocked_down' ? count : 1), 0);
}

/**
 * "Lot 3: Vase · £40" for one offer, and the first lots' numbers for several.
 * @param {NonNullable<Api.Work['offers']>} offers
 * @param {number} count
 * @param {string} sum
 */
function offerWords(offers, count, sum) {
  const numbers = offers.map(({ lot_number: id }) => texts.lot.number({ id }));
  const lots = count === 1 ? `${numbers[0]}: ${offers[0].name}`
    : [...numbers.slice(0, OFFERS_NAMED), ...(count > OFFERS_NAMED ? ['…'] : [])].join(', ');
  return `${lots} · ${sum}`;
}

export class OpenWorkList {
  #identity;
  #options;
  #list = element('ul', { className: 'work-list' });
  #note = element('p', { className: 'empty' });
  #rows = new KeyedList(this.#list);

  root = element('div', { className: 'open-work' }, this.#list, this.#note);

  /**
   * @param {Model} model
   * @param {{finish?: (lot: KnockedDown) => void, isOfGuest?: boolean}} options finish: without it
   *   a lot's row links to the console. isOfGuest: the list is on one guest's bill
   */
  constructor({ identity }, options = {}) {
    this.#identity = identity;
    this.#options = options;
  }

  /**
   * @param {Api.Sale} sale
   * @param {{entries: Api.Work[], state?: keyof typeof NOTES, isIncomplete?: boolean}} work
   */
  draw(sale, { entries, state = 'current', isIncomplete = false }) {
    const rows = entries
      .flatMap((work) => this.#rowsOf(work, sale)
        .map((row) => ({
          ...row, key: `${work.kind} ${row.lotId ?? ''}`, isNormal: isNormal(work, sale),
        })))
      .sort((a, b) => Number(a.isNormal) - Number(b.isNormal));
    const isDone = rows.length === 0 && state === 'current' && !this.#options.isOfGuest;
    const note = isDone ? texts.work.none : NOTES[state] ?? '';
    setText(this.#note, isIncomplete ? texts.work.incomplete : note);
    this.#list.hidden = rows.length === 0;
    this.#rows.show(rows.map((row) => keyed(row.key, this.#itemOf(row))));
  }

  /** @param {Row} row */
  #itemOf({ words, detail, action, href, lot, isNormal: isUsual }) {
    const { finish } = this.#options;
    /** @type {HTMLElement | string} */
    let remedy = href === null ? ''
      : element('a', { className: 'button', href, name: href, textContent: action });
    if (href !== null && lot !== undefined && finish !== undefined) {
      remedy = Object.assign(button(action, () => finish(lot)),
        { name: `finish-${lot.auction_id}` });
    }
    return element('li', { className: isUsual ? 'is-normal' : '' },
      element('p', { className: 'data' }, element('b', {}, words), ' ',
        element('span', {}, detail)),
      remedy);
  }

  /**
   * @param {Api.Work} work
   * @param {Api.Sale} sale
   * @returns {Row[]}
   */
  #rowsOf(work, sale) {
    const { kind, count, amount = 0, lots = [], orders = [], givers = [], offers = [] } = work;
    const { isAtDesk, isOperator } = this.#identity;
    const sum = amount === 0 ? '' : formatMoneyBriefly(amount, sale.currency);
    /** @type {(page: string, parameters?: Record<string, string | null>) => string | null} */
    const inSale = (page, parameters) => (isAtDesk ? saleHash(sale.id, page, parameters) : null);
    const bills = (/** @type {string} */ show) => inSale('checkout', { show });
    const firstBill = inSale('checkout', { party: work.first_buyer ?? null });
    const credits = isAtDesk ? hashOf(['operators', 'credits']) : null;
    /** @type {(words: string, action: string, href: string | null, detail?: string) => Row[]} */
    const row = (words, action, href, detail = sum) => [{ words, action, href, detail }];
    switch (kind) {
      case 'knocked_down': {
        const more = count - lots.length;
        return [
          ...lots.map((lot) => (
            { ...this.#rowOfLot(lot, sale, inSale('live')), lotId: lot.auction_id })),
          ...(more === 0 ? [] : row(texts.work.moreLots({ count: more }),
            texts.overview.openConsole, inSale('live'), '')),
        ];
      }
      case 'unknown_paddle': {
        const href = inSale('orders', { item: orders[0] ? String(orders[0].item_id) : null });
        return this.#options.isOfGuest
          ? row(texts.work.guestPledges({ count, amount: sum }), texts.work.assign, href,
            texts.work.pledgesNotBilled({ count }))
          : row(texts.work.unknownPaddles({ count }), texts.work.assign, href,
            texts.work.notCounted({ amount: sum }));
      }
      case 'waiting_guest':
        return row(texts.work.waiting({ count }), texts.work.approve, inSale('guests'));
      case 'open_offer':
        return row(texts.work.openOffers({ count }), texts.work.see, bills('offers'),
          offerWords(offers, count, sum));
      case 'below_reserve':
        return row(texts.work.belowReserve({ count }), texts.work.makeOffer,
          isOperator ? bills('offers') : null, offerWords(offers, count, sum));
      case 'delivery_unchosen':
        return row(texts.parcels.unchosenCount({ count }), texts.work.check, bills('unchosen'));
      case 'postage':
        return row(texts.parcels.postageCount({ count }), texts.parcels.setPostage, bills('send'));
      case 'address_changed':
        return row(texts.parcels.movedCount({ count }), texts.work.check, bills('send'));
      case 'unsent_parcel':
        return row(texts.parcels.unsentCount({ count }), texts.parcels.sendAll, bills('send'));
      case 'pending_charge':
        return row(texts.work.pendingCharges({ count }), texts.work.check, inSale('checkout'));
      case 'failed_charge':
        return row(texts.work.failedCharges({ count }), texts.work.correct, inSale('checkout'));
      case 'test_payment':
        return row(texts.work.testPayments({ count }), texts.work.correct, firstBill);
      case 'undecided_refund':
        return row(texts.work.undecidedRefunds({ count }), texts.work.decide, firstBill);
      case 'unpaid':
        return row(texts.work.unpaid({ count }), texts.staff.takePayments, inSale('checkout'));
      case 'uncollected':
        return row(texts.work.uncollected({ count }), texts.work.handOver, bills('collect'));
      case 'unpaid_consignor':
        return row(texts.work.unpaidConsignors({ count }), texts.work.payOut, inSale('consignors'));
      case 'owing_consignor':
        return row(texts.work.owingConsignors({ count, amount: sum }), texts.work.check,
          inSale('consignors'), '');
      case 'credit':
        return row(texts.work.credits({ count }), texts.work.refund, credits);
      case 'card_case':
        return row(texts.work.cardCases({ count }), texts.work.check, credits);
      case 'found_payment':
        return row(texts.work.foundPayments({ count }), texts.work.assign, credits);
      case 'unnamed_giver':
        return row(texts.work.unnamedGivers({ count }), texts.work.enterName,
          inSale('checkout', { party: givers[0] ? `#${givers[0].account}` : null }));
      case 'failed_mail':
        return row(texts.work.failedMails({ count }), texts.work.correct,
          isOperator ? hashOf(['operators', 'mails']) : null);
      default: // a kind of a newer server
        return [];
    }
  }

  /**
   * @param {KnockedDown} lot
   * @param {Api.Sale} sale
   * @param {string | null} href of the console
   * @returns {Row}
   */
  #rowOfLot(lot, { id, currency }, href) {
    const { lot_number: number, name, bidder, paddle } = lot;
    const amount = formatMoneyBriefly(lot.amount, currency);
    if (bidder === null) {
      return {
        words: texts.work.unnamed({ number }), detail: `${name} · ${amount}`,
        action: texts.work.nameWinner, href,
      };
    }
    const remedy = { action: texts.work.finish, href, lot };
    if (this.#options.isOfGuest) {
      return {
        words: texts.work.guestLot({ number, amount }), detail: texts.work.notBilled, ...remedy,
      };
    }
    const winner = paddle === null ? displayName(bidder, id) : texts.work.paddle({ paddle });
    return {
      words: texts.work.unfinished({ number }), detail: `${name} · ${amount} · ${winner}`,
      ...remedy,
    };
  }
}
