// Some files repeat a flow in several languages. By default they run it in the first language only.
// With GAVEL_TEST_LANGUAGES=further they run it in the other languages, and run nothing else.

import assert from 'node:assert/strict';
import { test } from 'node:test';

const CHOICE = process.env.GAVEL_TEST_LANGUAGES ?? '';
assert.ok(['', 'further'].includes(CHOICE), 'GAVEL_TEST_LANGUAGES must be "further" or empty');

export const IS_DEFAULT_RUN = CHOICE === '';

/**
 * @template Language
 * @param {Language[]} languages
 * @returns {Language[]} those in which this run tests the flow
 */
export function chosenLanguages([first, ...further]) {
  return IS_DEFAULT_RUN ? [first] : further;
}

/**
 * Registers a test of such a file that is not repeated in further languages.
 * @param {Parameters<typeof test>} definition
 */
export function testOnce(...definition) {
  if (IS_DEFAULT_RUN) test(...definition);
}
