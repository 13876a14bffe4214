// After the hammer, a letter can be a command key or the beginning of the winner's name. So letters
// are held for a moment, in case they turn out to be a name: the N of "Nadia" must not confirm the
// lot.

import { LIVE_WORD_MS } from '../../../../limits.js';
import { kindOf } from './keys.js';

// This many different letters are taken for a name, since no usual key sequence has as many.
const LETTERS_OF_WORD = 3;

export class Letters {
  #onKeys;
  #onWord;
  #text = '';
  #timer = 0;

  /**
   * @param {(keys: string) => void} onKeys
   * @param {(word: string) => void} onWord is called with the first letters of a name
   */
  constructor(onKeys, onWord) {
    this.#onKeys = onKeys;
    this.#onWord = onWord;
  }

  get isWaiting() { return this.#text !== ''; }

  /** @param {string} letter */
  add(letter) {
    const text = this.drop() + letter;
    if (kindOf(letter) === undefined || new Set(text.toUpperCase()).size >= LETTERS_OF_WORD) {
      this.#onWord(text);
      return;
    }
    this.#text = text;
    this.#timer = window.setTimeout(() => this.finish(), LIVE_WORD_MS);
  }

  /** Treats the waiting letters as keys. */
  finish() {
    if (this.isWaiting) this.#onKeys(this.drop());
  }

  /** @returns {string} the letters that were waiting */
  drop() {
    const text = this.#text;
    this.#text = '';
    window.clearTimeout(this.#timer);
    return text;
  }
}
