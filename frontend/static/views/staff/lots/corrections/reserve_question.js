// Asks the desk when the server refuses to sell or offer a lot, or a copy of it, below the reserve.

import { isRefusal, read } from '../../../../connection/requests.js';
import { auctionPath } from '../../../../connection/writes.js';
import { formatMoney } from '../../../../format/locale.js';
import { confirm } from '../../../../parts/confirmation.js';
import { texts } from '../../../../texts/staff_texts.js';

/**
 * Sends a request, and repeats it with `force` if the user insists. Resolves with null if not.
 * Since `force` overrides both the reserve and the buyer's limit, the question names both.
 * @template Result
 * @param {{id: string, price: number, currency: string | null}} sold
 * @param {import('../../../../parts/form_status.js').FormStatus} status
 *   is blank during the question
 * @param {(decided: {force?: boolean}) => Promise<Result | null>} send
 * @returns {Promise<Result | null>}
 */
export async function withPriceDecided({ id, price, currency }, status, send) {
  try {
    return await send({});
  } catch (error) {
    if (!isRefusal(error, 'reserve_not_met', 'over_limit')) throw error;
    const isOverLimit = error.code === 'over_limit';
    const ofReserve = await reserveWords(id, price, currency);
    const reasons = [isOverLimit && texts.copies.overLimit, ofReserve];
    status.show('');
    const insists = await confirm({
      title: isOverLimit ? texts.correcting.forceTitle : texts.copies.reserveTitle,
      action: isOverLimit ? texts.copies.sell : texts.copies.usePrice,
      body: reasons.filter(Boolean).join(' '), danger: true,
    });
    if (!insists) return null;
    status.show(texts.shell.sending, 'waiting');
    return send({ force: true });
  }
}

/**
 * '' if the price is high enough.
 * @param {string} id
 * @param {number} price
 * @param {string | null} currency
 */
async function reserveWords(id, price, currency) {
  /** @type {Api.ReserveWarning} */
  const { warning, reserve } = await read(`${auctionPath(id)}/reserve_warning?price=${price}`);
  if (!warning) return '';
  const shown = formatMoney(price, currency);
  return reserve === undefined ? texts.copies.mayBeBelowReserve({ price: shown })
    : texts.copies.belowReserve({ price: shown, reserve: formatMoney(reserve, currency) });
}
