// A button that is not part of a form.

import { element } from './element.js';

/**
 * @param {string} textContent
 * @param {() => unknown} onClick
 * @returns {HTMLButtonElement}
 */
export function button(textContent, onClick, className = 'button') {
  return element('button', { className, type: 'button', textContent, onclick: onClick });
}
