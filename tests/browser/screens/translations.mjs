// The languages that come with Gavel, and their files of texts.

import { readFileSync } from 'node:fs';

import { schemas } from '../harness/api_document.mjs';

export const GUEST_TEXTS = 'frontend/static/texts';
export const STAFF_TEXTS = 'frontend/static/texts/staff';
export const MAIL_TEXTS = 'services/contract/texts';

/** @param {string} path from the root of the tree */
export function readSource(path) {
  return readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
}

/**
 * The API's description lists them. A language that a house adds may be incomplete, so the tests
 * do not take the list from the folders.
 * @type {string[]}
 */
export const INCLUDED_LANGUAGES = schemas.Language.anyOf[0].enum;

/**
 * @param {string} folder
 * @param {string} language
 * @returns {Map<string, string>} the messages that are not empty, by "section.key"
 */
export function messagesOf(folder, language) {
  /** @type {Record<string, Record<string, string>>} */
  const sections = JSON.parse(readSource(`${folder}/${language}.json`));
  return new Map(Object.entries(sections).flatMap(([section, messages]) => Object.entries(messages)
    .filter(([, message]) => message !== '')
    .map(([key, message]) => [`${section}.${key}`, message])));
}
