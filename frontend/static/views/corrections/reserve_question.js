// Asks the desk before it sells or offers an ended lot, or a copy of it, below the reserve.

import { read } from '../../connection/requests.js';
import { auctionPath } from '../../connection/writes.js';
import { formatMoney } from '../../format/locale.js';
import { confirm } from '../../parts/confirmation.js';
import { texts } from '../../texts/staff_texts.js';

/**
 * Resolves with true if the price is high enough, or the user insists. Throws a RequestError.
 * @param {string} id of the lot
 * @param {number} price
 * @param {string | null} currency
 * @param {import('../../parts/form_status.js').FormStatus} status is blank during the question
 */
export async function confirmPrice(id, price, currency, status) {
  /** @type {Api.ReserveWarning} */
  const answer = await read(`${auctionPath(id)}/reserve_warning?price=${price}`);
  if (!answer.warning) return true;
  const shown = formatMoney(price, currency);
  const body = answer.reserve === undefined
    ? texts.copies.mayBeBelowReserve({ price: shown })
    : texts.copies.belowReserve({ price: shown, reserve: formatMoney(answer.reserve, currency) });
  status.show('');
  const insists = await confirm({
    title: texts.copies.reserveTitle, action: texts.copies.usePrice, danger: true, body,
  });
  if (insists) status.show(texts.shell.sending, 'waiting');
  return insists;
}
