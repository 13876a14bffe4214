// Shows the terms of a sale before a guest's first bid or purchase in it. The server knows whether
// the guest has accepted them, on whichever device, so the page asks only after a refusal.

import { readSale } from '../../../connection/reads.js';
import { isRefusal, RequestError } from '../../../connection/requests.js';
import { salePath, tryWrite } from '../../../connection/writes.js';
import { confirm } from '../../../parts/confirmation.js';
import { element } from '../../../parts/element.js';
import { texts } from '../../../texts/texts.js';

const CHANGED_MEANWHILE = 412;

/**
 * Calls send(). If the server requires the sale's terms and the user accepts them, calls it again.
 * @template T
 * @param {{sale_id: string | null}} auction
 * @param {import('../../../state/identity.js').Identity} identity
 * @param {() => Promise<T>} send
 */
export async function withTerms({ sale_id: saleId }, identity, send) {
  try {
    return await send();
  } catch (error) {
    const needsTerms = isRefusal(error, 'terms_not_accepted');
    if (!needsTerms || saleId === null || !await acceptTerms(saleId, identity)) throw error;
    return send();
  }
}

/**
 * @param {string} saleId
 * @param {import('../../../state/identity.js').Identity} identity
 * @returns {Promise<boolean>} false if the user declines
 */
async function acceptTerms(saleId, identity) {
  const { name, terms } = await readSale(saleId);
  const body = element('p', { className: 'sale-terms data', textContent: terms, tabIndex: 0 });
  if (!await confirm({ title: texts.sales.terms({ name }), body, action: texts.sales.accept })) {
    return false;
  }
  const bidder = identity.account === null ? { bidder: identity.name } : {};
  try {
    await tryWrite('POST', `${salePath(saleId)}/terms/accept`, { ...bidder, terms });
    return true;
  } catch (error) {
    // Whatever has become of this write, her bid or purchase is not sent later.
    if (isRefusal(error, 'result_unknown')) {
      throw new RequestError(texts.errors.notDone, 0, 'not_done');
    }
    if (!isRefusal(error, CHANGED_MEANWHILE)) throw error;
    return acceptTerms(saleId, identity);
  }
}
