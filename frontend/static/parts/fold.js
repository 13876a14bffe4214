// A part of a page that shows one line until the user opens it. Its styles are in folds.css.

import { element } from './element.js';

/**
 * @param {string | HTMLElement} line
 * @param {HTMLElement[]} content
 */
export function fold(line, ...content) {
  return element('details', { className: 'fold' }, element('summary', {}, line),
    element('div', { className: 'fold-content' }, ...content));
}
