// A picture of a sale, a sponsor or an item. It takes no space if there is none, or if an operator
// has removed it.

import { element } from './element.js';
import { pathOf } from './lot_image.js';

export class Picture {
  /** @type {string | null} */
  #hash = null;

  constructor(className = '') {
    this.root = element('img', { className, alt: '', decoding: 'async', hidden: true });
    this.root.addEventListener('error', () => { this.root.hidden = true; });
  }

  /** @param {string | null} [hash] */
  draw(hash = null) {
    if (hash === this.#hash) return;
    this.#hash = hash;
    this.root.hidden = hash === null;
    if (hash !== null) this.root.src = pathOf(hash);
  }
}

/** @param {string | null | undefined} hash */
export function pictureOf(hash, className = '') {
  const picture = new Picture(className);
  picture.draw(hash);
  return picture.root;
}
