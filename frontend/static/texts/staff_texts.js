// The texts of texts.js, and those that only the pages of sellers, the staff and the projector
// need. A guest's browser does not load them.

import { language, texts } from './texts.js';

/** @typedef {Record<string, Record<string, string | ((...values: any[]) => string)>>} Sections */

/** @type {{default: Sections}} */
const { default: sections } = await import(`./staff/${language}.js`);
for (const [name, section] of Object.entries(sections)) {
  texts[name] = { ...texts[name], ...section };
}

export { texts };
