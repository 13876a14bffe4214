// The QR codes with which a buyer pays: the house's payment link, and a transfer in euros (EPC).

import { read } from '../../../connection/requests.js';
import { paperPath } from '../../../connection/writes.js';
import { element } from '../../../parts/element.js';
import { qrCode } from '../../../parts/qr_code.js';
import { texts } from '../../../texts/texts.js';

/** @typedef {Api.PaymentCodes['codes'][number]} Code */

/**
 * Throws a RequestError.
 * @param {Api.Invoice} invoice
 * @returns {Promise<Code[]>}
 */
export async function readPaymentCodes({ sale_id: saleId, account, bidder }) {
  /** @type {Api.PaymentCodes} */
  const { codes } = await read(`${paperPath(saleId, 'invoices', account ?? bidder)}/payment_codes`);
  return codes;
}

/**
 * @param {Code} code
 * @returns {HTMLElement}
 */
export function codeFigure({ kind, qr, text }) {
  if (qr.length === 0) { // the link is too long for a code
    return element('a', {
      href: text, target: '_blank', rel: 'noopener noreferrer', textContent: text.split('/')[2],
    });
  }
  const textContent = kind === 'epc' ? texts.invoice.transferCode : texts.invoice.linkCode;
  return element('figure', { className: 'payment-code' },
    qrCode(qr, textContent), element('figcaption', { textContent }));
}
