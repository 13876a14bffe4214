// The order that a guest pays at once: it is held while she is on the provider's page, and she
// learns its result after her return.

import { readList } from '../../../connection/lists.js';
import { orNull } from '../../../connection/requests.js';
import { checkOwnPages, releaseOrder } from '../../../connection/saved_card.js';
import { updateIdentity } from '../../../connection/session.js';
import { formatMoneyBriefly, formatMinute } from '../../../format/locale.js';
import { APPROVAL_POLL_MS } from '../../../limits.js';
import { button } from '../../../parts/button.js';
import { element, setText } from '../../../parts/element.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { guarded } from '../../../parts/press_guard.js';
import { replaceHash } from '../../../parts/router.js';
import { loadText, saveText } from '../../../state/storage.js';
import { texts } from '../../../texts/texts.js';

// Storage key of the sale's and the orders' ids, kept until the page has shown the result.
const AWAITED = 'gavel.awaited_order';

/**
 * Leaves the dashboard for the provider's payment page.
 * @param {string} saleId
 * @param {string[]} orderIds
 * @param {string} url
 * @param {string} backHash the page to which the browser's Back button leads from there
 */
export function goToPayOrder(saleId, orderIds, url, backHash) {
  saveText(AWAITED, [saleId, ...orderIds].join(' '));
  replaceHash(backHash);
  location.assign(url);
}

export class HeldOrder {
  #model;
  #onChange;
  #isChecking = false;
  #words = element('p', { className: 'data' });
  #pay = guarded(element('a', { className: 'button button-primary' }));
  #held = element('section', { className: 'panel held-order', hidden: true }, this.#words,
    element('div', { className: 'item-levels' }, this.#pay,
      button(texts.card.cancelOrder, () => this.#release())));
  root = element('div', {}, this.#held, statusLine());
  #status = new FormStatus(this.root);
  #accountReadAt = 0;

  /**
   * @param {Model} model
   * @param {() => unknown} onChange the items may have changed
   */
  constructor(model, onChange) {
    this.#model = model;
    this.#onChange = onChange;
  }

  get isPending() { return this.#isChecking || !this.#held.hidden; }

  /**
   * Polls the account while an order is held, since no event announces a payment or an approval.
   * @param {boolean} awaitsApproval it then polls without an order, too
   */
  tick(awaitsApproval = false) {
    const { identity } = this.#model;
    if (identity.account === null || !(awaitsApproval || identity.account.held_order)
      || performance.now() - this.#accountReadAt < APPROVAL_POLL_MS) return;
    this.#accountReadAt = performance.now();
    updateIdentity(identity);
  }

  async open() {
    const { identity } = this.#model;
    this.#status.show('');
    if (!loadText(AWAITED) || identity.account === null) return;
    this.#isChecking = true;
    this.#status.show(texts.card.checking, 'waiting');
    const isKnown = await checkOwnPages(identity,
      () => this.#status.show(texts.card.paymentUnknown, 'waiting'));
    this.#isChecking = false;
    if (isKnown) this.#status.show('');
    this.#onChange();
    this.draw();
  }

  draw() {
    const { identity, sales } = this.#model;
    const held = identity.account?.held_order ?? null;
    this.#held.hidden = held === null || this.#isChecking;
    if (held === null && !this.#isChecking && identity.account !== null) this.#showResult();
    if (held === null) return;
    const amount = formatMoneyBriefly(held.amount, sales.find(held.sale_id)?.currency ?? null);
    setText(this.#words, texts.card.held({ amount, time: formatMinute(held.lapses_at) }));
    setText(this.#pay, texts.paying.byCard({ amount }));
    this.#pay.hidden = held.url === null;
    this.#pay.href = held.url ?? '';
  }

  async #showResult() {
    const [saleId, ...orderIds] = (loadText(AWAITED) ?? '').split(' ');
    if (orderIds.length === 0) return;
    saveText(AWAITED, '');
    /** @type {{invoices: Invoice[]} | null} */
    const own = await orNull(readList('api/me/invoices', ['invoices', 'statements']));
    if (own === null) return; // the mail has the result, too
    const bill = own.invoices.find(({ sale_id: id }) => id === saleId);
    const lines = bill?.lines.filter(({ order_id: id = '' }) => orderIds.includes(id)) ?? [];
    if (lines.length === 0) {
      const isCredit = bill !== undefined && bill.balance < 0;
      this.#status.show(isCredit ? texts.card.paidLate : texts.card.lapsed, 'refused');
      return;
    }
    const what = lines.map(({ text }) => text).join(', ');
    this.#status.show(texts.card.orderPaid({ what }), 'done');
  }

  #release() {
    const { identity } = this.#model;
    const held = identity.account?.held_order;
    if (!held) return;
    saveText(AWAITED, '');
    this.#status.follow((/** @type {OnRetry} */ onRetry) => releaseOrder(identity, held, onRetry),
      () => {
        this.#onChange();
        return texts.card.cancelled;
      });
  }
}
