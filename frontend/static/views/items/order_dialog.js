// Asks a guest to confirm a gift or an order, and sends it. The button names the total with tax.

import { itemsPath } from '../../connection/items.js';
import { RequestError } from '../../connection/requests.js';
import { askForCardPage } from '../../connection/saved_card.js';
import { updateIdentity } from '../../connection/session.js';
import { write } from '../../connection/writes.js';
import { formatForField } from '../../format/amounts.js';
import { formatMoneyBriefly, formatPercent, formatWhole } from '../../format/locale.js';
import { HELD_UNITS, ITEM_UNITS } from '../../limits.js';
import { AmountField } from '../../parts/amount_field.js';
import { element, setText } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { hashOf } from '../../parts/router.js';
import { texts } from '../../texts/texts.js';
import { identifyBidder } from '../auction/ask_name.js';
import { costOf, isAppeal, totalWords } from './item_progress.js';

/**
 * @typedef {object} Choice
 * @property {HTMLElement[]} nodes
 * @property {() => number} amount without tax; 0 while the entry is not valid
 * @property {(paysNow: boolean) => Api.NewOrder | null} read returns null after showing a problem
 */

/** @extends {Field<HTMLInputElement>} */
export class QuantityField extends Field {
  constructor() {
    super(texts.items.quantity, element('input', {
      name: 'quantity', inputMode: 'numeric', autocomplete: 'off', value: '1',
    }));
  }

  /** Returns 0 for text that is no whole number. */
  peek() { return /^\d{1,9}$/.test(this.value.trim()) ? Number(this.value) : 0; }

  /**
   * Returns null after showing a problem.
   * @param {Api.Item} item
   */
  read(item, limit = ITEM_UNITS) {
    const most = Math.min(limit, item.left ?? limit, item.max_per_buyer ?? limit);
    const quantity = this.peek();
    const problem = most === 0 ? texts.items.soldOut
      : texts.items.quantityWanted({ most: formatWhole(most) });
    return this.showProblem(quantity >= 1 && quantity <= most ? null : problem)
      ? { quantity, amount: costOf(item, quantity) } : null;
  }
}

/**
 * Resolves with null if the guest cancels.
 * @param {Model['identity']} identity
 * @param {Api.Sale} sale
 * @param {Api.Item} item
 * @param {number} [level]
 * @returns {Promise<{answer: Api.PlacedOrder} | null>}
 */
export async function askToOrder(identity, { id, currency, takes_cards: takesCards }, item,
  level) {
  const bidder = await identifyBidder(identity);
  if (bidder === null) return null;
  const choice = isAppeal(item) ? giftChoice(currency, level) : unitsChoice(item);
  const mayPayNow = Boolean(takesCards) && identity.account !== null;
  const mustPayNow = mayPayNow && identity.awaitsApproval(id);
  const paysNow = element('input', { type: 'checkbox', name: 'pay_now', checked: mustPayNow });
  const note = element('p', { className: 'data' });
  const action = () => actionWords(item, choice.amount(), currency);
  const draw = () => {
    const tax = item.tax_percent && choice.amount() && texts.items.plusTax({
      price: formatMoneyBriefly(choice.amount(), currency), rate: formatPercent(item.tax_percent),
      total: totalWords(item, choice.amount(), currency),
    });
    setText(note, [tax, paysNow.checked ? texts.card.payNowHint : texts.items.onBill]
      .filter(Boolean).join(' '));
    const submit = note.closest('form')?.querySelector('[type="submit"]');
    if (submit) setText(submit, action());
  };
  choice.nodes[0].addEventListener('input', draw);
  paysNow.addEventListener('change', draw);
  draw();
  const option = mayPayNow && !mustPayNow
    ? [element('label', { className: 'check' }, paysNow, texts.card.payNow)] : [];
  return askAndSend({
    title: item.name, action: action(), read: () => choice.read(paysNow.checked),
    content: [...choice.nodes, ...option, note],
    send: async (order, onRetry) => {
      const path = itemsPath(id, item.id, 'orders');
      const fields = identity.account === null ? { ...order, bidder } : order;
      try {
        if (!paysNow.checked) return await write('POST', path, fields, onRetry);
        const answer = await askForCardPage(path, { ...fields, pay_now: true },
          hashOf(['sales', id, 'give']), onRetry).finally(() => updateIdentity(identity));
        return { answer: /** @type {Api.PlacedOrder} */ (answer) };
      } catch (error) {
        if (error instanceof RequestError) error.message = refusalOf(error, item, mayPayNow);
        throw error;
      }
    },
  });
}

/**
 * @param {Api.Item} item
 * @param {number} amount without tax, or 0
 * @param {string} currency
 */
function actionWords(item, amount, currency) {
  if (amount === 0) return isAppeal(item) ? texts.items.give : texts.items.buy;
  const words = isAppeal(item) ? texts.items.giveSum : texts.items.buyFor;
  return words({ amount: totalWords(item, amount, currency) });
}

/**
 * @param {RequestError} error
 * @param {Api.Item} item
 * @param {boolean} mayPayNow
 */
function refusalOf({ code, message }, { max_per_buyer: most }, mayPayNow) {
  if (code === 'sale_state') return texts.items.notOpen;
  if (code !== 'over_limit') return message;
  if (most !== undefined) return texts.items.overMost({ count: formatWhole(most) });
  return mayPayNow ? texts.card.overLimit : texts.items.overLimit;
}

/**
 * @param {string} currency
 * @param {number | undefined} level
 * @returns {Choice}
 */
function giftChoice(currency, level) {
  const field = new AmountField(texts.invoice.amount,
    { name: 'amount', value: level === undefined ? '' : formatForField(level, currency) });
  // If a level fills in the amount, focus the checkbox instead, so that a phone's keyboard stays
  // closed.
  const consent = element('input',
    { type: 'checkbox', name: 'show_name', autofocus: level !== undefined });
  return {
    nodes: [field.root, element('label', { className: 'check' }, consent, texts.items.showName)],
    amount: () => field.peek({ currency }),
    read: () => {
      const amount = field.read({ currency });
      return amount === undefined ? null : { amount, show_name: consent.checked };
    },
  };
}

/**
 * @param {Api.Item} item
 * @returns {Choice}
 */
function unitsChoice(item) {
  const field = new QuantityField();
  field.control.addEventListener('focus', () => field.control.select());
  return {
    nodes: [field.root],
    amount: () => costOf(item, field.peek()),
    read: (paysNow) => field.read(item, paysNow ? HELD_UNITS : ITEM_UNITS),
  };
}
