// The texts of texts.js, and those that only the pages of sellers, the staff and the projector
// need. A guest's browser does not load them.

import { language, texts as guestTexts } from './texts.js';

/** @typedef {string | ((...values: (string | number)[]) => string)} Text */
/** @typedef {Record<string, Record<string, Text>>} Sections */

/** @type {{default: Sections}} */
const { default: sections } = await import(`./staff/${language}.js`);
/** @type {Sections} */
const all = guestTexts;
for (const [name, section] of Object.entries(sections)) {
  all[name] = { ...all[name], ...section };
}

export const texts = /** @type {StaffTexts} */ (all);
