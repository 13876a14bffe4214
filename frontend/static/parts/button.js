// A button that is not part of a form.

import { element } from './element.js';

/**
 * @param {string} textContent
 * @param {() => unknown} onClick
 * @returns {HTMLButtonElement}
 */
export function button(textContent, onClick, className = 'button') {
  const node = element('button', { className, type: 'button', textContent });
  node.addEventListener('click', onClick);
  return node;
}
