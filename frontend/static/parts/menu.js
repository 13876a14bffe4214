// A button that shows rare actions. It closes after a choice, on Escape, and when it loses the
// focus.

import { element } from './element.js';

export class Menu {
  #summary;
  #entries;

  /**
   * @param {string} words
   * @param {HTMLElement[]} entries buttons and links
   */
  constructor(words, entries) {
    this.#entries = entries;
    this.#summary = element('summary', { className: 'button', textContent: words });
    const list = element('div', {}, ...entries);
    const root = element('details', { className: 'menu' }, this.#summary, list);
    this.root = root;
    // Close before the entry's own listener runs, so that a dialog that it opens returns the focus
    // to the menu's button and not to the hidden entry.
    list.addEventListener('click', () => this.#close(), { capture: true });
    root.addEventListener('keydown', (/** @type {KeyboardEvent} */ { key }) => {
      if (key === 'Escape') this.#close();
    });
    for (const type of ['pointerdown', 'focusin']) {
      document.addEventListener(type, ({ target }) => {
        // When a button is clicked, Safari focuses one of its ancestors instead of the button.
        const isAround = type === 'focusin' && target instanceof Node && target.contains(root);
        if (target instanceof Node && !root.contains(target) && !isAround) root.open = false;
      });
    }
  }

  /** Call it after hiding or showing entries. */
  draw() {
    this.root.hidden = this.#entries.every(({ hidden }) => hidden);
  }

  #close() {
    this.root.open = false;
    this.#summary.focus();
  }
}
