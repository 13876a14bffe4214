// A paragraph that names bidders in a dialog. Names and paddles are read only once they are shown,
// and a dialog is not drawn again with the page.

import { element, setText } from './element.js';

/** @type {WeakMap<Element, () => string>} */
const wordsOf = new WeakMap();

/**
 * @param {() => string} words is called again when names or paddles have arrived
 * @returns {HTMLParagraphElement}
 */
export function nameParagraph(words) {
  const paragraph = element('p', { className: 'data', textContent: words() });
  wordsOf.set(paragraph, words);
  return paragraph;
}

export function redrawNameParagraphs() {
  for (const paragraph of document.querySelectorAll('dialog p')) {
    const words = wordsOf.get(paragraph);
    if (words !== undefined) setText(paragraph, words());
  }
}
