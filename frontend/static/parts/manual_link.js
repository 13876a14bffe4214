// Links to the manual, which the server serves under manual/.

import { texts } from '../texts/staff_texts.js';
import { element } from './element.js';

/**
 * The link opens another tab, so that nothing typed into this page is lost.
 * @param {string} path
 * @param {string} textContent
 */
export function manualLink(path, textContent) {
  return element('a', { href: `manual/${path}`, target: '_blank', hreflang: 'en', textContent });
}

/** @param {string} path */
export function helpLink(path) {
  const link = manualLink(path, texts.setup.help);
  link.className = 'help-link';
  return link;
}
