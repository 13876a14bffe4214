// Loads the code that the page needs after its first view, also over a connection that fails.

import { requestTexts } from '../texts/language.js';
import { pathOfFile, reloadIfGone, reloadUnlessTyping } from '../texts/page_files.js';
import { addTexts, language, LANGUAGES } from '../texts/texts.js';
import { onReconnect } from './reconnects.js';

const RETRY_MS = 2_000;
const MOST_FAILURES_WHILE_SERVED = 2;

/** @typedef {'csv_writer' | 'guests' | 'staff' | 'workbook'} Entry A file in entries/. */

/** @type {Map<Entry, Promise<unknown>>} Those that are loaded or on their way. */
const imports = new Map();
let hasStaffTexts = false;
let failures = 0;
/** @type {Map<Entry, number>} Imports that failed although the server had the file. */
const failuresWhileServed = new Map();
let counting = Promise.resolve(); // the latest call of countIfServed()
let hasReconnected = false;
onReconnect(() => {
  hasReconnected = true;
  allowImportsAgain();
});

/** Lets importEntry() request the files again that it has given up on. */
export function allowImportsAgain() {
  failuresWhileServed.clear();
}

/**
 * @template [Module=unknown]
 * @param {Entry} entry
 * @returns {Promise<Module | null>} its exports, or null if it cannot be loaded now
 */
export async function importEntry(entry) {
  const loading = imports.get(entry) ?? load(entry);
  imports.set(entry, loading);
  const module = /** @type {Module | null} */ (await loading);
  if (module === null && imports.get(entry) === loading) imports.delete(entry);
  return module;
}

/**
 * @param {Entry} entry
 * @returns {Promise<unknown>}
 */
async function load(entry) {
  await counting;
  if ((failuresWhileServed.get(entry) ?? 0) >= MOST_FAILURES_WHILE_SERVED) return null;
  // Modules read texts while they load.
  if (entry === 'staff' && !hasStaffTexts) {
    const file = await requestTexts('staff');
    if (file === null) {
      reloadIfGone(LANGUAGES[language].staff);
      return null;
    }
    addTexts(file);
    hasStaffTexts = true;
  }
  const path = pathOfFile(`entries/${entry}.js`);
  const { href } = new URL(path, document.baseURI);
  try {
    // Some browsers remember a failed import and only try again with a new URL.
    return await import(failures === 0 ? href : `${href}?again=${failures}`);
  } catch (error) {
    failures += 1;
    reloadIfGone(path);
    counting = countIfServed(entry, href, error);
    return null;
  }
}

/**
 * Calls `retry` once: at the next reconnect, or after a pause, since a request can fail while the
 * stream stays connected.
 * @param {() => void} retry
 */
export function retryLater(retry) {
  const timer = setTimeout(run, RETRY_MS);
  const stop = onReconnect(run);
  function run() {
    clearTimeout(timer);
    stop();
    retry();
  }
}

/**
 * If the import of a file that the server has fails repeatedly, further attempts are useless.
 * Either the module throws, or the browser remembers that one of its imports has failed, since a
 * retry changes only the entry's URL. A reload helps in the second case. A page that never lost its
 * connection is not reloaded, so that a module that throws cannot cause a reload loop.
 * @param {Entry} entry
 * @param {string} href
 * @param {unknown} error of the import
 */
async function countIfServed(entry, href, error) {
  const isServed = await fetch(href, { cache: 'no-store' }).then(({ ok }) => ok, () => false);
  const count = isServed ? (failuresWhileServed.get(entry) ?? 0) + 1 : 0;
  failuresWhileServed.set(entry, count);
  if (count < MOST_FAILURES_WHILE_SERVED) return;
  console.error(error);
  if (hasReconnected) reloadUnlessTyping();
}
