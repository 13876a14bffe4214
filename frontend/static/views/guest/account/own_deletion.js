// A guest deletes her own account, or learns why she cannot yet.

import { isRefusal, read, RequestError } from '../../../connection/requests.js';
import { updateIdentity } from '../../../connection/session.js';
import { write } from '../../../connection/writes.js';
import { formatMoney } from '../../../format/locale.js';
import { submitButton } from '../../../parts/button.js';
import { confirm } from '../../../parts/confirmation.js';
import { element } from '../../../parts/element.js';
import { RequestForm } from '../../../parts/form.js';
import { hashOf } from '../../../parts/router.js';
import { texts } from '../../../texts/texts.js';

const UNAUTHORIZED = 401;
const CONFLICT = 409;

/** @typedef {Api.Unsettled['sales'][number]} UnsettledSale */

export class OwnDeletion {
  #identity;
  #bill = element('a', { href: '#/mine/purchases', textContent: texts.mine.seeBill, hidden: true });
  #form = new RequestForm('stacked-form', [
    element('p', { className: 'note', textContent: texts.deletion.effect }),
    submitButton(texts.deletion.action, 'button'),
  ], (status) => status.follow((/** @type {OnRetry} */ onRetry) => this.#delete(onRetry),
    () => ''));
  root = element('section', { className: 'panel own-deletion' },
    element('h3', { textContent: texts.deletion.action }), this.#form.root);

  /** @param {Model['identity']} identity */
  constructor(identity) {
    this.#identity = identity;
    this.#form.root.append(this.#bill);
  }

  clear() {
    this.#form.status.show('');
    this.#bill.hidden = true;
  }

  /** @param {OnRetry} onRetry */
  async #delete(onRetry) {
    const path = `api/accounts/${this.#identity.account?.number}`;
    /** @type {Api.Unsettled} */
    const { sales, unpaid_lots: count } = await read(`${path}/unsettled`);
    const obstacles = sales.flatMap(obstaclesIn);
    if (count > 0) obstacles.push(texts.deletion.unpaidLots({ count }));
    this.#bill.hidden = count === 0 && sales.every((sale) => sale.invoice_balance === 0);
    if (obstacles.length > 0) throw notYet(obstacles);

    const losses = sales.flatMap(lossesIn);
    this.#form.status.show('');
    if (!await confirmDeletion(losses)) return;
    let result = 'done';
    try {
      await write('DELETE', path, { force: losses.length > 0 }, onRetry);
    } catch (error) {
      if (isRefusal(error, 'account_bound')) throw notYet([texts.deletion.bound]);
      // A deletion ends the session, so the server refuses to repeat one whose response was lost.
      if (!isRefusal(error, UNAUTHORIZED)) throw error;
      result = 'unconfirmed';
    }
    await updateIdentity(this.#identity);
    location.replace(hashOf(['in'], { deleted: result }));
  }
}

/** @param {string[]} reasons */
function notYet(reasons) {
  return new RequestError([texts.deletion.notYet, ...reasons].join(' '), CONFLICT);
}

/**
 * What must be settled before the deletion.
 * @param {UnsettledSale} row
 */
function obstaclesIn(row) {
  const sale = row.sale_name;
  const debts = [row.invoice_balance, -row.statement_balance].filter((debt) => debt !== 0);
  const obstacles = debts.map((debt) => (debt > 0 ? texts.deletion.owes : texts.deletion.isOwed)(
    { sale, amount: formatMoney(Math.abs(debt), row.currency) }));
  if (row.open_lots) obstacles.push(texts.deletion.sells({ sale }));
  return obstacles;
}

/**
 * What the guest may give up.
 * @param {UnsettledSale} row
 */
function lossesIn(row) {
  const sale = row.sale_name;
  const losses = [];
  if (row.tickets > 0) losses.push(texts.deletion.tickets({ sale }));
  if (row.waiting_receipts > 0) losses.push(texts.deletion.receipt({ sale }));
  if (row.unsent_parcels) losses.push(texts.deletion.parcel({ sale }));
  return losses;
}

/** @param {string[]} losses */
function confirmDeletion(losses) {
  const body = document.createDocumentFragment();
  body.append(...losses.map((textContent) => (
    element('p', { className: 'data' }, element('strong', { textContent })))),
  element('p', { textContent: texts.deletion.effect }));
  return confirm(
    { title: texts.deletion.question, body, action: texts.deletion.action, danger: true });
}
