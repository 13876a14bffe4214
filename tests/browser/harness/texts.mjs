// The page's texts for tests. Importing this file first gives English texts to the page's modules
// that a test runs without a browser.

import { readFileSync } from 'node:fs';

import './no_browser.mjs';
import { addTexts, texts } from '../../../frontend/static/texts/texts.js';

// The sections of the guests' file and of the staff's.
export function textFilesOf(language) {
  return ['', 'staff/'].map((folder) => JSON.parse(readFileSync(
    new URL(`../../../frontend/static/texts/${folder}${language}.json`, import.meta.url), 'utf8')));
}

function use(language) {
  for (const sections of textFilesOf(language)) addTexts({ [language]: sections });
}

// As `texts` of a page in this language.
export function textsOf(language) {
  use(language);
  const copy = Object.fromEntries(Object.entries(texts).map(([name, all]) => [name, { ...all }]));
  use('en');
  return copy;
}

use('en');
