// Reads the server's long lists in pages.

import { LIST_PAGE } from '../limits.js';
import { read } from './requests.js';

/** @typedef {Record<string, unknown> & {next?: string | null}} Page */

/**
 * Reads all pages, and returns what the path answers without pages. Members beside the lists, such
 * as sums, are those of the last page. Throws a RequestError.
 * @template [Answer=unknown]
 * @param {string} path may have a query
 * @param {string[]} lists the members that pages divide, such as 'invoices' or 'report.lots'
 * @param {{limit?: number, first?: Page, timeoutMs?: number, signal?: AbortSignal}} [options]
 *   first: the first page, if the caller has it already. The timeout applies to each page.
 * @returns {Promise<Answer>}
 */
export async function readList(path, lists, { limit = LIST_PAGE, first, ...options } = {}) {
  const start = `${path}${path.includes('?') ? '&' : '?'}limit=${limit}`;
  /** @type {Page} */
  let whole = first ?? await read(start, options);
  while (whole.next) {
    /** @type {Page} */
    const page = await read(`${start}&after=${encodeURIComponent(whole.next)}`, options);
    for (const list of lists) prepend(page, whole, list.split('.'));
    whole = page;
  }
  return /** @type {Answer} */ (whole);
}

/**
 * Puts the entries of `earlier` before those of `page`. A list is an array, or an object by ids.
 * @param {Page} page
 * @param {Page} earlier
 * @param {string[]} names the way to the list
 */
function prepend(page, earlier, [name, ...inner]) {
  const [before, after] = /** @type {Page[]} */ ([earlier[name], page[name]]);
  if (inner.length > 0) prepend(after, before, inner);
  else page[name] = Array.isArray(before) ? before.concat(after) : { ...before, ...after };
}
