// The dashboard reads a long list in pages. The server is a mock of fetch().

import assert from 'node:assert/strict';
import { test } from 'node:test';

import '../harness/texts.mjs'; // before the page's modules
import { readList } from '../../../frontend/static/connection/lists.js';

/**
 * @param {import('node:test').TestContext} t
 * @param {object[]} answers
 * @returns {string[]} the paths that are requested
 */
function serve(t, answers) {
  /** @type {string[]} */
  const asked = [];
  t.mock.method(globalThis, 'fetch', async (/** @type {string} */ path) => (
    new Response(JSON.stringify(answers[asked.push(path) - 1]))));
  return asked;
}

test('it follows next, joins the lists, and keeps the last sums', async (t) => {
  const asked = serve(t, [
    { report: { lots: [1, 2], total: 5 }, reserves: { 1: 10 }, next: 'a' },
    { report: { lots: [3], total: 6 }, reserves: { 3: 30 }, next: null },
  ]);
  assert.deepEqual(await readList('report?lots=1', ['report.lots', 'reserves'], { limit: 2 }),
    { report: { lots: [1, 2, 3], total: 6 }, reserves: { 1: 10, 3: 30 }, next: null });
  assert.deepEqual(asked, ['report?lots=1&limit=2', 'report?lots=1&limit=2&after=a']);
});
