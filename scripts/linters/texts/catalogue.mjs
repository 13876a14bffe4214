// Reads the JSON files of texts. Paths begin at the root of the tree.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { parse, TYPE } from '@formatjs/icu-messageformat-parser';

export const GUEST_TEXTS = 'frontend/static/texts';
export const STAFF_TEXTS = 'frontend/static/texts/staff';
export const MAIL_TEXTS = 'services/contract/texts';
const PLURAL_CATEGORY = /^(zero|one|two|few|many|other|=\d+)$/;

/** @typedef {import('@formatjs/icu-messageformat-parser').MessageFormatElement} Part */
/** @typedef {Map<string, 'text' | 'count'>} Arguments By name; a count chooses a plural form. */

/** @param {string} folder */
export function filesIn(folder) {
  return existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith('.json')) : [];
}

/**
 * @param {string} path
 * @returns {Record<string, Record<string, string>>}
 */
function sectionsIn(path) {
  let text = null;
  try {
    text = new TextDecoder('utf-8', { fatal: true }).decode(readFileSync(path));
    return /** @type {Record<string, Record<string, string>>} */ (JSON.parse(text));
  } catch (error) {
    if (text === null) throw new Error('the file must be saved as UTF-8', { cause: error });
    const message = error instanceof Error ? error.message : '';
    const position = Number(/position (\d+)/.exec(message)?.[1] ?? text.length);
    const line = text.slice(0, position).split('\n').length;
    throw new Error(`invalid JSON near line ${line}: ${message}`, { cause: error });
  }
}

/**
 * The messages by "section.key". Throws an error if the file has another form.
 * @param {string} path
 */
export function messagesIn(path) {
  const sections = sectionsIn(path);
  return new Map(Object.entries(sections).flatMap(([section, messages]) => {
    if (typeof messages !== 'object') throw new Error(`${section} must be an object of texts`);
    return Object.entries(messages).map(([key, message]) => {
      if (typeof message !== 'string') throw new Error(`${section}.${key} must be a text`);
      return [`${section}.${key}`, message];
    });
  }));
}

/**
 * Throws an error for a message that is invalid, or that the page and the server could format
 * differently.
 * @param {string} message
 * @returns {Arguments}
 */
export function argumentsOf(message) {
  /** @type {Arguments} */
  const found = new Map();
  const visit = (/** @type {Part} */ part) => {
    if (part.type === TYPE.literal) {
      if (!/[{}]/.test(part.value)) return;
      throw new Error('a brace is not part of an argument; write an apostrophe before it as ’');
    } else if (part.type === TYPE.argument || part.type === TYPE.select) {
      found.set(part.value, found.get(part.value) ?? 'text');
    } else if (part.type === TYPE.plural && part.pluralType === 'cardinal') {
      found.set(part.value, 'count');
      const unknown = Object.keys(part.options).find((name) => !PLURAL_CATEGORY.test(name));
      if (unknown) throw new Error(`${unknown} is not a plural category; their names stay English`);
    } else if (part.type !== TYPE.pound) {
      throw new Error('only plain arguments, plural and select are allowed');
    }
    if ('options' in part) Object.values(part.options).forEach(({ value }) => value.forEach(visit));
  };
  parse(message, { ignoreTag: true }).forEach(visit);
  return found;
}

/**
 * The keys of the folder's English messages, with their arguments.
 * @param {string} folder
 * @returns {Map<string, Arguments>}
 */
export function sourceTexts(folder) {
  const path = `${folder}/en.json`;
  return new Map([...existsSync(path) ? messagesIn(path) : []].map(([key, message]) => {
    try {
      return [key, argumentsOf(message)];
    } catch {
      return [key, new Map()]; // check.mjs reports it
    }
  }));
}
