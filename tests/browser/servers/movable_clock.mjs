// Lets a test advance the time of a server from outside, with libfaketime. The wall clock and the
// monotonic clock move together. Lots end by the monotonic clock, and the server would take a step
// of only one clock for a wrong setting of the time.

import { existsSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** @returns {string} */
function findLibrary() {
  const library = readdirSync('/usr/lib')
    .map((folder) => join('/usr/lib', folder, 'faketime/libfaketimeMT.so.1')).find(existsSync);
  if (library === undefined) throw new Error('this test needs the package libfaketime');
  return library;
}

export class MovableClock {
  #library = findLibrary();
  #folder = '';
  #aheadSeconds = 0;

  /** @returns {Promise<MovableClock>} */
  static async create() {
    const clock = new MovableClock();
    clock.#folder = await mkdtemp(join(tmpdir(), 'gavel-browser-clock-'));
    clock.advance(0);
    return clock;
  }

  /** @returns {Record<string, string>} the variables of a program that uses this clock */
  get environment() {
    return {
      LD_PRELOAD: this.#library,
      FAKETIME_TIMESTAMP_FILE: join(this.#folder, 'offset'),
      FAKETIME_NO_CACHE: '1',
      FAKETIME_DONT_FAKE_MONOTONIC: '0',
      FAKETIME_FORCE_MONOTONIC_FIX: '0',
      NO_FAKE_STAT: '1',
    };
  }

  /** @returns {number} Unix seconds */
  now() {
    return Date.now() / 1_000 + this.#aheadSeconds;
  }

  /** @param {number} seconds is rounded up to a whole number */
  advance(seconds) {
    if (!(seconds >= 0)) throw new Error(`a clock cannot advance by ${seconds} seconds`);
    this.#aheadSeconds += Math.ceil(seconds);
    // The server reads the file at any moment, so it must never be half written.
    const draft = join(this.#folder, 'draft');
    writeFileSync(draft, `+${this.#aheadSeconds}\n`);
    renameSync(draft, this.environment.FAKETIME_TIMESTAMP_FILE);
  }

  dispose() {
    return rm(this.#folder, { recursive: true, force: true });
  }
}

/**
 * libfaketime leaves two files behind for a process that was killed or has executed itself again.
 * @param {number} pid
 */
export function removeSharedMemory(pid) {
  for (const name of [`faketime_shm_${pid}`, `sem.faketime_sem_${pid}`]) {
    rmSync(join('/dev/shm', name), { force: true });
  }
}
