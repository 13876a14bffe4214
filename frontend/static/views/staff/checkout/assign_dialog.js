// The dialog in which the desk puts a found payment on a guest's bill, or decides about its orders
// that could not return.

import { orNull, read } from '../../../connection/requests.js';
import { write } from '../../../connection/writes.js';
import { check, select } from '../../../parts/controls.js';
import { element, setText } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { askAndSend } from '../../../parts/form_dialog.js';
import { texts } from '../../../texts/staff_texts.js';
import { GuestField } from '../guests/fields/guest_field.js';
import { moneyOf } from '../../common/bill/bill_tables.js';

const LINE_STATES = {
  reserved: texts.found.reserved, no_item: texts.found.noItem, sold_out: texts.found.soldOut,
  duplicate: texts.found.duplicate, refused: texts.found.refused, given_up: texts.found.givenUp,
  restored: '',
};

/**
 * The sale, each line with the reason why it is on no bill, and the refunded part.
 * @param {Api.FoundMoney} found
 */
export function purchaseWords({ title, id, lines, refunded, currency }) {
  return [
    title || id,
    ...lines.map(({ kind, name, quantity, amount, state }) => [
      kind === 'item' ? `${quantity} × ${name}`
        : `${name || texts.found.donation}, ${moneyOf(amount, currency)}`,
      LINE_STATES[state],
    ].filter(Boolean).join(': ')),
    ...(refunded ? [texts.found.refunded({ amount: moneyOf(refunded, currency) })] : []),
  ];
}

/**
 * Resolves with the new list, or with null if the user cancels.
 * @param {Api.FoundMoney} found
 * @param {Api.Sale[]} sales
 * @returns {Promise<Api.FoundAtStripe | null>}
 */
export function askToAssignPayment(found, sales) {
  const path = `api/cards/found/${encodeURIComponent(found.id)}`;
  const fitting = sales.filter((one) => one.currency === found.currency && !one.rehearsal);
  const sale = new Field(texts.invoice.sale,
    select('sale', Object.fromEntries(fitting.map(({ id, name }) => [id, name]))));
  const saleId = () => found.sale_id ?? (sale.value || null);
  const guest = new GuestField(saleId);
  sale.control.addEventListener('change', () => guest.draw());
  const withoutLines = check('without_lines', texts.found.withoutLines);
  return askAndSend({
    title: texts.found.assignTitle({ amount: moneyOf(found.amount, found.currency) }),
    action: texts.work.assign,
    content: [
      ...purchaseWords(found),
      ...(found.sale_id === null ? [texts.found.saleLost, sale.root] : []),
      ...(found.bidder === null ? [payerLine(path, found.id), guest.root, texts.found.guestHint]
        : [texts.found.againHint]),
      ...(found.lines.length > 0 ? [withoutLines.root] : []),
    ],
    send: async (_, onRetry) => {
      if (!sale.showProblem(saleId() === null ? texts.found.saleLost : null)) return null;
      const bidder = found.bidder ?? await guest.check().then((one) => one && `#${one.number}`);
      if (bidder === null) return null;
      /** @type {{answer: Api.FoundAtStripe}} */
      const { answer } = await write('POST', `${path}/assign`,
        { sale_id: saleId(), bidder, without_lines: withoutLines.control.checked }, onRetry);
      return answer;
    },
  });
}

/**
 * @param {string} path of the payment
 * @param {string} id
 */
function payerLine(path, id) {
  const line = element('p', { className: 'data', role: 'status' }, texts.found.askingStripe);
  readPayer(path).then((payer) => (
    setText(line, payer === '' ? texts.found.noPayer({ id }) : texts.found.payer({ payer }))));
  return line;
}

/**
 * Resolves with '' if Stripe does not tell.
 * @param {string} path of the payment
 */
async function readPayer(path) {
  /** @type {Api.Payer | null} */
  const payer = await orNull(read(`${path}/payer`));
  return [payer?.name, payer?.email].filter(Boolean).join(', ');
}
