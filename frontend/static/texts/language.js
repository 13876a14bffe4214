// Chooses the user's language and requests its texts. index.html starts this module early. It must
// have no top-level await: Safari does not wait for such a module if two scripts import it at the
// same time (WebKit bug 242740).

const KEY = 'gavel.language'; // one choice for all servers of this host

/** @typedef {{name: string, guests: string, staff: string}} Language */

/**
 * The name of each language and the paths of its texts, by language tag. The server writes this
 * list into the page. Unit tests run without a page, and add the texts themselves.
 * @type {Record<string, Language>}
 */
const LISTED = JSON.parse(
  globalThis.document?.getElementById('language-files')?.textContent ?? '{}');
/** @type {Record<string, Language>} English is first, as the default of a choice. */
export const LANGUAGES = 'en' in LISTED ? { en: LISTED.en, ...LISTED } : LISTED;

// A key of LANGUAGES: the user's choice, or else the server's for the browser's languages.
export const language = [chosenLanguage(), globalThis.document?.documentElement.lang ?? '']
  .find((tag) => Object.hasOwn(LANGUAGES, tag)) ?? 'en';

/**
 * Messages by section and key, grouped by the language that they are written in. A file can hold
 * several languages, since the server fills the gaps of a translation from another language.
 * @typedef {Record<string, Record<string, Record<string, string>>>} TextFile
 */

/**
 * @param {'guests' | 'staff'} readers
 * @returns {Promise<TextFile | null>} null if the request fails
 */
export async function requestTexts(readers) {
  try {
    const response = await fetch(LANGUAGES[language][readers]);
    return response.ok ? await response.json() : null;
  } catch {
    return null;
  }
}

export const earlyTexts = language in LANGUAGES ? requestTexts('guests') : Promise.resolve({});

/**
 * Loads the page again, since dates and numbers change, too.
 * @param {string} chosen a key of LANGUAGES
 */
export function chooseLanguage(chosen) {
  try {
    localStorage.setItem(KEY, chosen);
  } catch {
    return; // without storage the browser's language stays
  }
  location.reload();
}

/** @returns {string} '' if the user has not chosen one */
export function chosenLanguage() {
  try {
    return localStorage.getItem(KEY) ?? '';
  } catch {
    return '';
  }
}
