// Asks an operator before an account is deleted, and lists what would remain unsettled.

import { read } from '../../../../connection/requests.js';
import { formatMoney } from '../../../../format/locale.js';
import { confirm } from '../../../../parts/confirmation.js';
import { element } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';

/**
 * Resolves with the fields of the deletion, or with null if the user declines. Throws a
 * RequestError.
 * @param {string} path of the account
 * @param {string} name
 */
export async function confirmDeletion(path, name) {
  /** @type {Api.Unsettled} */
  const unsettled = await read(`${path}/unsettled`);
  const facts = unsettled.sales.flatMap(factsOf);
  const count = unsettled.unpaid_lots;
  if (count > 0) facts.push(texts.operators.hasUnpaidLots({ count }));
  const body = document.createDocumentFragment();
  body.append(...facts.map((textContent) => (
    element('p', { className: 'data' }, element('strong', { textContent })))),
  element('p', { textContent: texts.operators.removeWarning }));
  const isConfirmed = await confirm({
    title: texts.operators.removeQuestion({ name }), body, danger: true,
    action: facts.length === 0 ? texts.operators.remove : texts.operators.removeAnyway,
  });
  return isConfirmed ? { force: facts.length > 0 } : null;
}

/** @param {Api.Unsettled['sales'][number]} row */
function factsOf(row) {
  const sale = row.sale_name;
  const debts = [row.invoice_balance, -row.statement_balance].filter((debt) => debt !== 0);
  const facts = debts.map((debt) => {
    const amount = formatMoney(Math.abs(debt), row.currency);
    return debt > 0 ? texts.operators.owesIn({ sale, amount })
      : texts.operators.isOwedIn({ sale, amount });
  });
  if (row.tickets > 0) facts.push(texts.operators.holdsTickets({ sale, count: row.tickets }));
  if (row.waiting_receipts > 0) facts.push(texts.operators.losesReceipt({ sale }));
  if (row.open_lots) facts.push(texts.operators.sellsLots({ sale, count: row.open_lots }));
  if (row.unsent_parcels) facts.push(texts.parcels.awaited({ sale }));
  return facts;
}
