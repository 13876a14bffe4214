// Loads the code that the page needs after its first view, also over a connection that fails.

import { requestTexts } from '../texts/language.js';
import { pathOfFile, reloadIfGone, reloadUnlessTyping } from '../texts/page_files.js';
import { addTexts, language, LANGUAGES } from '../texts/texts.js';
import { onReconnect } from './stream.js';

const RETRY_MS = 2_000;
const FAILURES_BEFORE_RELOAD = 2;

/** @typedef {'guests' | 'staff' | 'workbook'} Entry The name of a file in entries/. */

/** @type {Map<Entry, Promise<unknown>>} Those that are loaded or on their way. */
const imports = new Map();
let hasStaffTexts = false;
let failures = 0;
/** @type {Map<string, number>} By file: imports that failed although the server had it. */
const failuresWhileServed = new Map();
let hasReconnected = false;
onReconnect(() => { hasReconnected = true; });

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
  } catch {
    failures += 1;
    reloadIfGone(path);
    reloadIfStuck(href);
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
 * A retry changes only the entry's URL, not the URLs of the modules that it imports. If the browser
 * remembers that one of those failed, only a reload helps. A page that never lost its connection is
 * not reloaded, so that a broken module cannot cause a reload loop.
 * @param {string} href
 */
async function reloadIfStuck(href) {
  if (!hasReconnected) return;
  const isServed = await fetch(href, { cache: 'no-store' }).then(({ ok }) => ok, () => false);
  const count = isServed ? (failuresWhileServed.get(href) ?? 0) + 1 : 0;
  failuresWhileServed.set(href, count);
  if (count >= FAILURES_BEFORE_RELOAD) reloadUnlessTyping();
}
