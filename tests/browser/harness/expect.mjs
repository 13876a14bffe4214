// Polls until an expectation holds; after the limit it throws the last error.

import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';

// GAVEL_TEST_SLOW=4 makes every limit four times as long.
export const SLOWNESS = Number(process.env.GAVEL_TEST_SLOW ?? 1);
export const WITHIN_MS = 10_000 * SLOWNESS;
const POLL_MS = [30, 200]; // longer the longer the check fails

export async function eventually(check, withinMs = WITHIN_MS) {
  const begin = Date.now();
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() >= begin + withinMs) throw error;
    }
    await pause(Math.min(Math.max(POLL_MS[0], (Date.now() - begin) / 5), POLL_MS[1]));
  }
}

export function expectText(locator, text, withinMs = WITHIN_MS) {
  return eventually(async () => {
    const shown = (await locator.allInnerTexts()).join('\n').trim();
    if (text instanceof RegExp) assert.match(shown, text);
    else assert.equal(shown, text);
  }, withinMs);
}

export function expectCount(locator, count, withinMs = WITHIN_MS) {
  return eventually(async () => assert.equal(await locator.count(), count), withinMs);
}

/**
 * @param {import('playwright-core').Locator} field
 * @param {string} value
 * @param {[string] | []} message assert refuses an undefined one
 */
export function expectValue(field, value, ...message) {
  return eventually(async () => assert.equal(await field.inputValue(), value, ...message));
}

/**
 * @param {import('playwright-core').Locator} locator
 * @param {string} name
 * @param {string} value
 */
export function expectAttribute(locator, name, value) {
  return eventually(async () => assert.equal(await locator.getAttribute(name), value));
}

/**
 * For facts of the page that the other functions do not read, such as its address or the focus.
 * @template T
 * @param {() => T | Promise<T>} read
 * @param {T} expected is compared deeply
 */
export function expectEqual(read, expected) {
  return eventually(async () => assert.deepEqual(await read(), expected));
}
