// Offers an unpaid or unsold lot to its next bidder.

import { Loader } from '../../../connection/loader.js';
import { readSettlement } from '../../../connection/reads.js';
import { changeAuction } from '../../../connection/writes.js';
import { formatForField } from '../../../format/amounts.js';
import { formatMoney, formatWhole } from '../../../format/locale.js';
import { INVOICES_POLL_MS } from '../../../limits.js';
import { AmountField } from '../../../parts/amount_field.js';
import { button } from '../../../parts/button.js';
import { element } from '../../../parts/element.js';
import { dueWords } from '../../../parts/fee_words.js';
import { fold } from '../../../parts/fold.js';
import { askAndSend } from '../../../parts/form_dialog.js';
import { dataText, Table } from '../../../parts/table.js';
import { displayName, NAME_PENDING } from '../../../state/account_names.js';
import { isCollected, isPaid } from '../../../state/settlement.js';
import { texts } from '../../../texts/staff_texts.js';
import { openOffer, unmailedWarning } from '../lots/corrections/open_offer.js';
import { withPriceDecided } from '../lots/corrections/reserve_question.js';
import { withTwiceDecided } from '../lots/form/twice_question.js';
import { titleOf } from '../../common/bill/statement.js';

/** @typedef {{bidder: string, lots: Api.SettledLot[]}} Winner bidder '': the unsold lots */

/** The lots of a sale that are on offer, or can be offered. It reads them while it is unfolded. */
export class OfferList {
  #model;
  /** @type {string | null} */
  #saleId = null;
  #table = new Table(texts.settlement.offers,
    [{ name: texts.settlement.lot, isHeader: true }, { name: texts.settlement.next }],
    'offer-table');
  #none = element('p', { className: 'empty' }, texts.settlement.noOffers);
  /** @type {Loader<Winner[]>} */
  #loader = new Loader(readSettlement, { pauseMs: INVOICES_POLL_MS, onData: () => this.#draw() });
  root = fold(texts.settlement.offers, this.#table.root, this.#none);

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.root.addEventListener('toggle', () => this.open(this.#saleId, this.root.open));
  }

  /**
   * @param {string | null} saleId
   * @param {boolean} isUnfolded
   */
  open(saleId, isUnfolded) {
    this.#saleId = saleId;
    this.root.open = isUnfolded;
    this.#loader.follow(isUnfolded ? saleId : null);
    this.#draw();
  }

  /** Call it when names may have arrived. */
  drawNames() {
    if (this.#table.root.textContent?.includes(NAME_PENDING)) this.#draw();
  }

  #draw() {
    const rows = (this.#loader.data ?? []).flatMap(({ bidder, lots }) => lots.flatMap((lot) => {
      const offer = offerOf(lot, bidder, this.#model, () => this.#loader.refresh());
      return offer === '' ? [] : this.#table.row(lot.auction_id,
        [dataText(`${titleOf(lot, this.#model.store)} · ${resultOf(lot, bidder)}`), offer]);
    }));
    this.#table.show(rows);
    this.#table.root.hidden = rows.length === 0;
    this.#none.hidden = rows.length > 0 || this.#loader.data === null;
  }
}

/**
 * @param {Api.SettledLot} lot
 * @param {string} winner
 */
function resultOf(lot, winner) {
  return lot.price === undefined || winner === '' ? texts.settlement.unsold
    : texts.bid.soldTo({ name: displayName(winner, lot.sale_id), price: dueWords(lot, lot.price) });
}

/**
 * The lot's open offer to another bidder, a button that makes one, or ''.
 * @param {Api.SettledLot} lot
 * @param {string} winner
 * @param {Model} model
 * @param {() => void} onChange
 */
export function offerOf(lot, winner, model, onChange) {
  const { identity, store, clock } = model;
  const { settlement, next_offer: next, currency = null } = lot;
  const offer = settlement?.offer;
  const nameOf = (/** @type {string} */ bidder) => displayName(bidder, lot.sale_id);
  // Once the winner has paid for the lot or collected it, its offer cannot be answered.
  if (offer && !offer.answer && offer.ends_at > clock.now() && !isPaid(lot) && !isCollected(lot)) {
    return openOffer(lot, offer, model, onChange);
  }
  if (next === undefined || isPaid(lot) || !identity.isOperator) return '';
  const name = nameOf(next.bidder);
  return button(texts.settlement.offerTo({ name, price: dueWords(lot, next.price) }), async () => {
    const { units = 1 } = lot;
    const field = new AmountField(texts.settlement.price, {
      name: 'price', value: formatForField(next.price, currency),
    }, units > 1 ? texts.settlement.perUnit({ units: formatWhole(units) }) : '');
    const paid = lot.part_paid === undefined ? [] : [texts.settlement.partPaid(
      { name: nameOf(winner), amount: formatMoney(lot.part_paid, currency) })];
    const warning = await unmailedWarning(model, next.bidder, lot.sale_id);
    return askAndSend({
      title: texts.settlement.offerTitle({ name }), action: texts.settlement.offer,
      content: [titleOf(lot, store), resultOf(lot, winner), ...paid, texts.settlement.offerHint,
        ...warning.map((words) => element('p', { className: 'field-warning data' }, words)),
        field.root],
      read: () => field.read({ currency }) ?? null,
      /** @returns {Promise<unknown>} */
      send: (price, onRetry, status) => {
        const { auction_id: id } = lot;
        const fields = { bidder: next.bidder, price: price === next.price ? undefined : price };
        return withTwiceDecided((twice) => withPriceDecided({ id, price, currency }, status,
          (forced) => changeAuction(id, 'offer', { ...fields, ...twice, ...forced }, onRetry)),
        status);
      },
    }).then(onChange);
  }, 'link-button');
}
