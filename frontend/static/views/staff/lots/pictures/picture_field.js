// A field for one picture that is stored as one file: a cover, an item's picture or a logo.

import { ImageField } from './image_field.js';

export class PictureField {
  #field;
  /** @type {'small' | 'large'} */
  #size;

  /**
   * A logo is small, and a JPEG, because it goes into mails and not every mail program shows WebP.
   * @param {string} title
   * @param {'photograph' | 'logo'} kind
   */
  constructor(title, kind) {
    const types = kind === 'logo' ? ['image/jpeg'] : undefined;
    this.#field = new ImageField({ title, most: 1, types, name: kind });
    this.#size = kind === 'logo' ? 'small' : 'large';
    this.root = this.#field.root;
  }

  /** @returns {string | null} null also while the picture is being uploaded */
  get hash() { return this.#field.images.at(0)?.[this.#size] ?? null; }

  set hash(hash) {
    this.#field.images = hash === null ? [] : [{ large: hash, small: hash }];
  }

  /** Resolves when the upload has ended. */
  ready() { return this.#field.ready(); }

  /** Returns false after showing that the upload has failed. */
  check() { return this.#field.check(); }
}
