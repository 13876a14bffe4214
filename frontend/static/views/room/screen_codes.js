// The QR codes of the projector: to join the sale, to give, and to pay.

import { readCodes } from '../../connection/reads.js';
import { RequestError } from '../../connection/requests.js';
import { onceReconnected } from '../../connection/stream.js';
import { element } from '../../parts/element.js';
import { qrCode } from '../../parts/qr_code.js';
import { isOfThisComputer } from '../printing/print_panel.js';

/** @typedef {'join' | 'give' | 'pay'} Purpose */

export class ScreenCodes {
  /** @type {string | null | undefined} undefined until the first request */
  #saleId;
  /** @type {Partial<Record<Purpose, Api.QrCode>>} empty if no phone could open the links */
  #codes = {};

  /** @param {string | null} saleId */
  follow(saleId) {
    if (saleId === this.#saleId) return;
    this.#saleId = saleId;
    this.#codes = {};
    this.#read(saleId);
  }

  /** @param {Purpose} purpose */
  find(purpose) {
    return this.#codes[purpose];
  }

  /** @param {string | null} saleId */
  async #read(saleId) {
    const list = saleId === null ? '/' : `/#/sales/${saleId}`;
    try {
      const [join, give, pay] = await readCodes([list, `${list}/give`, '/#/mine']);
      if (saleId !== this.#saleId || isOfThisComputer(join.link)) return;
      this.#codes = { join: join.qr, give: give.qr, pay: pay.qr };
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      if (error.isTemporary) onceReconnected(() => this.#read(saleId));
    }
  }
}

/** A code with its caption. */
export class CodeFigure {
  /** @type {Api.QrCode | undefined} */
  #code;
  #words = '';
  root = element('div', { className: 'screen-code', hidden: true });

  /**
   * @param {Api.QrCode | undefined} code
   * @param {string} words
   */
  draw(code, words) {
    if (code === this.#code && words === this.#words) return;
    [this.#code, this.#words] = [code, words];
    this.root.hidden = code === undefined;
    if (code === undefined) return;
    this.root.replaceChildren(qrCode(code, words), element('p', { textContent: words }));
  }
}
