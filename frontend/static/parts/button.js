// Buttons that run a function, and buttons that submit their form.

import { element } from './element.js';

/**
 * @param {string} textContent
 * @param {(event: MouseEvent) => unknown} onclick
 * @param {Partial<HTMLButtonElement>} properties
 * @returns {HTMLButtonElement}
 */
export function button(textContent, onclick, className = 'button', properties = {}) {
  return element('button', { className, type: 'button', textContent, onclick, ...properties });
}

/** @param {string} textContent */
export function submitButton(textContent, className = 'button button-primary') {
  return element('button', { className, textContent });
}
