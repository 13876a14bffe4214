// A button that shows rare actions. It closes after a choice, on Escape, and when it loses the
// focus.

import { element } from './element.js';

for (const type of ['pointerdown', 'focusin']) {
  document.addEventListener(type, ({ target }) => {
    if (!(target instanceof Node)) return;
    for (const menu of document.querySelectorAll('.menu[open]')) {
      // When a button is clicked, Safari focuses one of its ancestors instead of the button.
      const isAround = type === 'focusin' && target.contains(menu);
      if (!menu.contains(target) && !isAround) menu.removeAttribute('open');
    }
  });
}

export class Menu {
  #summary;
  #entries;

  /**
   * @param {string} words
   * @param {HTMLElement[]} entries buttons and links
   * @param {string} [label] names the small menu of a line, whose words are only a sign
   */
  constructor(words, entries, label) {
    this.#entries = entries;
    this.#summary = element('summary', { className: 'button', ariaLabel: label }, words);
    const list = element('div', {}, ...entries);
    const root = element('details', { className: label ? 'menu line-menu' : 'menu' },
      this.#summary, list);
    this.root = root;
    // Close before the entry's own listener runs, so that a dialog that it opens returns the focus
    // to the menu's button and not to the hidden entry.
    list.addEventListener('click', () => this.#close(), { capture: true });
    root.addEventListener('keydown', (/** @type {KeyboardEvent} */ { key }) => {
      if (key === 'Escape') this.#close();
    });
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
