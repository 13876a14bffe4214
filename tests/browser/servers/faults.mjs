// Fails a test whose servers had a fault that it has not declared. The patterns for the lines of
// each kind of fault are those of the system tests.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

const KINDS = Object.entries(JSON.parse(
  readFileSync(new URL('../../system/harness/faults.json', import.meta.url), 'utf8'),
)).map(([kind, pattern]) => ({ kind, pattern: new RegExp(pattern) }));
const FAULTS_SHOWN = 20;

/** @type {string[]} */
const unreported = [];

// The faults of one installation, or of one mail server.
export class Faults {
  /** @type {RegExp[]} */
  #allowed = [];
  #isWatching = true;

  /**
   * Holds from now on, as long as the server exists. The fault need not occur.
   * @param {RegExp} pattern is searched in "KIND: LINE"
   * @param {string} reason
   */
  allow(pattern, reason) {
    assert.ok(pattern instanceof RegExp && reason, 'an allowed fault needs a pattern and a reason');
    this.#allowed.push(pattern);
  }

  /** @param {string} line */
  read(line) {
    if (!this.#isWatching) return;
    const faults = KINDS.filter(({ pattern }) => pattern.test(line))
      .map(({ kind }) => `${kind}: ${line}`);
    unreported.push(...faults.filter((fault) => !this.#allowed.some((one) => one.test(fault))));
  }

  // For the end of a test, which stops servers that others still call.
  stopWatching() {
    this.#isWatching = false;
  }
}

// Throws an error with the faults of all servers since the last call.
export function checkFaults() {
  const found = unreported.splice(0);
  if (found.length === 0) return;
  throw new Error([`${found.length} faults that allowFault() has not declared:`,
    ...found.slice(0, FAULTS_SHOWN)].join('\n  '));
}

// A scenario checks at its end. For all other tests, the file fails.
process.on('exit', () => {
  try {
    checkFaults();
  } catch (error) {
    console.error(error.message);
    process.exitCode = 1;
  }
});
