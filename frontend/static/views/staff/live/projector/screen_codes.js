// The QR codes of the projector: to join the sale, to give, and to pay.

import { Loader } from '../../../../connection/loader.js';
import { readCodes } from '../../../../connection/reads.js';
import { element } from '../../../../parts/element.js';
import { qrCode } from '../../../../parts/qr_code.js';
import { isOfThisComputer } from '../../print/print_panel.js';

/** @typedef {'join' | 'give' | 'pay'} Purpose */

export class ScreenCodes {
  #loader = new Loader(readScreenCodes, { isQuiet: true });

  /** @param {string | null} saleId */
  follow(saleId) {
    this.#loader.follow(saleId === null ? '/' : `/#/sales/${saleId}`);
  }

  /** @param {Purpose} purpose */
  find(purpose) {
    return this.#loader.data?.[purpose];
  }
}

/**
 * @param {string} list the address of the list of lots
 * @returns {Promise<Partial<Record<Purpose, Api.QrCode>>>} empty if no phone could open the links
 */
async function readScreenCodes(list) {
  const [join, give, pay] = await readCodes([list, `${list}/give`, '/#/mine']);
  return isOfThisComputer(join.link) ? {} : { join: join.qr, give: give.qr, pay: pay.qr };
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
