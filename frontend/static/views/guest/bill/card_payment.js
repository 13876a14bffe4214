// Sends a buyer to the provider's card page, and asks for the result after the return.

import { orNull } from '../../../connection/requests.js';
import { askForCardPage } from '../../../connection/saved_card.js';
import { paperPath, write } from '../../../connection/writes.js';
import { button } from '../../../parts/button.js';
import { cardWords } from '../../../parts/card_words.js';
import { element, setText } from '../../../parts/element.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { guarded } from '../../../parts/press_guard.js';
import { texts } from '../../../texts/texts.js';
import { moneyOf } from '../../common/bill/bill_tables.js';

/** @param {Invoice} invoice */
function checkoutPath({ sale_id: saleId, account, bidder }) {
  return `${paperPath(saleId, 'invoices', account ?? bidder)}/checkout`;
}

/** The button that leads to the provider's card page. Its status outlasts redraws of the bill. */
export class CardButton {
  /** @type {Invoice | null} */
  #invoice = null;
  #pay = button('', () => this.#press(), 'button button-primary');
  root = element('div', { className: 'bill-actions bill-request' },
    guarded(this.#pay), statusLine());
  #status = new FormStatus(this.root);
  /** This browser has asked for a card page and has not gone there, so she has not paid on it. */
  isPageUnseen = false;

  /** @param {Invoice} invoice */
  draw(invoice) {
    this.#invoice = invoice;
    this.#pay.name = `card-${invoice.sale_id}`;
    setText(this.#pay, texts.paying.byCard({ amount: moneyOf(invoice.balance, invoice.currency) }));
    return this.root;
  }

  #press() {
    const invoice = this.#invoice;
    if (invoice === null) return;
    this.#status.follow(async (/** @type {OnRetry} */ onRetry) => {
      this.isPageUnseen ||= !invoice.card_page_open;
      /** @type {Api.Checkout} */
      const { url } = await askForCardPage(checkoutPath(invoice), {}, '#/mine/purchases', onRetry);
      this.isPageUnseen = false;
      location.assign(url);
    }, () => '');
  }
}

/**
 * Asks the server to check the payment. A failed request is ignored, since the server also asks the
 * provider by itself.
 * @param {Invoice} invoice
 */
export async function checkCardPage(invoice) {
  await orNull(write('POST', `${checkoutPath(invoice)}/check`, {}));
}

/**
 * Describes the pending refunds, since a refund is listed among the payments only once it has
 * succeeded.
 * @param {Invoice} invoice
 */
export function pendingRefundWords({ card_cases: cases = [], currency }) {
  return cases.filter(({ status }) => status === 'pending')
    .map(({ amount }) => texts.paying.refundPending({ amount: moneyOf(amount, currency) })).join(
      '\n');
}

/**
 * What has become of the charge of her saved card, or that it is still to come.
 * @param {Invoice} invoice with an open balance
 */
export function chargeWords({ charges = [], will_be_charged: card }) {
  const last = charges.filter(({ status }) => status !== 'skipped').at(-1);
  if (last?.status === 'pending') return texts.card.pending;
  if (last?.status === 'failed') return texts.card.failed({ reason: last.reason ?? '' });
  return card ? texts.card.willCharge({ card: cardWords(card) }) : '';
}
