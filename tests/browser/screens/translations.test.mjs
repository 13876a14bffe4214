// Each language that comes with Gavel has all texts that a guest reads. No browser is needed.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import IntlMessageFormat from '../../../frontend/static/vendor/messageformat.js';
import { schemas } from '../harness/api_document.mjs';
import { textsOf } from '../harness/texts.mjs';
import {
  GUEST_TEXTS, INCLUDED_LANGUAGES, MAIL_TEXTS, messagesOf, readSource, STAFF_TEXTS,
} from './translations.mjs';

const TRANSLATIONS = INCLUDED_LANGUAGES.filter((language) => language !== 'en');

// The staff opens the projector and prints the papers, so their texts are in the staff's file.
// Guests read everything that these modules write.
const MODULES_FOR_GUESTS = [
  'live/projector/screen_page', 'live/projector/appeal_board', 'live/projector/message_board',
  'print/lot_papers',
];
// The modules that print sign-in slips and posters also have the staff's forms.
const ON_SLIPS_AND_POSTERS = [
  'cardText', 'namedCardText', 'cardUntil', 'codeOf', 'spendUpTo', 'posterTitle', 'posterText',
  'posterCode',
].map((key) => `operators.${key}`);

const SELECT = 5; // the type of a choice in a parsed message

/**
 * @typedef {{type: number, value?: string, options?: Record<string, {value: Part[]}>}} Part
 * @param {Part[]} parts of a parsed message; those of type 0 are plain text
 * @returns {string[]} the names of the arguments, and the cases of each choice
 */
function namesIn(parts) {
  return parts.filter(({ type }) => type !== 0).flatMap(({ type, value, options = {} }) => [
    ...value === undefined ? [] : [value],
    ...type === SELECT ? Object.keys(options).map((option) => `${value}=${option}`) : [],
    ...Object.values(options).flatMap((option) => namesIn(option.value)),
  ]);
}

/**
 * @param {string} folder
 * @param {string} language
 * @param {string[]} keys
 */
function assertTranslated(folder, language, keys) {
  const [english, own] = [messagesOf(folder, 'en'), messagesOf(folder, language)];
  assert.deepEqual(keys.filter((key) => !own.has(key)), [], `missing in ${folder}`);
  const namesOf = (/** @type {string} */ message) => new Set(
    namesIn(new IntlMessageFormat(message, 'en', {}, { ignoreTag: true }).getAst()));
  for (const key of keys) assert.deepEqual(namesOf(own.get(key)), namesOf(english.get(key)), key);
}

test("each language has all texts of the guests' pages and of mails, with their arguments", () => {
  assert.ok(TRANSLATIONS.length >= 5);
  for (const folder of [GUEST_TEXTS, MAIL_TEXTS]) {
    const keys = [...messagesOf(folder, 'en').keys()];
    for (const language of TRANSLATIONS) assertTranslated(folder, language, keys);
  }
});

test('each language has the texts of the projector and of printed papers', () => {
  const ofStaff = messagesOf(STAFF_TEXTS, 'en');
  const used = MODULES_FOR_GUESTS
    .flatMap((name) => readSource(`frontend/static/views/staff/${name}.js`).match(/texts\.\w+\.\w+/g))
    .map((path) => path.slice('texts.'.length)).filter((key) => ofStaff.has(key));
  assert.ok(used.includes('room.scan') && used.includes('projector.thankYou'));
  for (const language of TRANSLATIONS) {
    assertTranslated(STAFF_TEXTS, language, [...used, ...ON_SLIPS_AND_POSTERS]);
  }
});

test('French counts 0 as a singular, and a million has a plural in each language', () => {
  assert.equal(textsOf('fr').items.gifts({ count: 0 }), '0 don');
  assert.equal(textsOf('es').items.gifts({ count: 0 }), '0 donativos');
  assert.equal(textsOf('fr').event.allLots({ count: 0 }), '0 lot');
  // French, Spanish and Italian put a million in the category "many", which their texts leave out.
  for (const language of TRANSLATIONS) {
    const { bids } = textsOf(language).lot;
    const noun = (/** @type {number} */ count) => bids({ count }).split(' ').at(-1);
    assert.equal(noun(1_000_000), noun(2), language);
    assert.notEqual(noun(1), noun(2), language);
  }
});

test('the API describes the same languages for a house as for a person', () => {
  assert.deepEqual(schemas.House.properties.language.anyOf[0].enum, [...INCLUDED_LANGUAGES, null]);
});
