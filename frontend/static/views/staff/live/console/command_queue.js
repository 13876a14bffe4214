// Runs the clerk's commands one at a time, each on a state that the clerk has seen or caused.
//
// A state counts as seen LIVE_SEEN_MS after it was drawn, or at once if it is the expected result
// of the clerk's own command. If a command fails or has an unexpected result, the queue halts, and
// holds the remaining commands until the clerk sends or drops them.

import { LIVE_KEYS_AHEAD, LIVE_SEEN_MS } from '../../../../limits.js';
import { texts } from '../../../../texts/staff_texts.js';
import { Halt } from './keys.js';

/** @typedef {import('./keys.js').Command} Command */
/** @typedef {{lot: LiveLot | null, surprise?: string}} Done surprise: what else has happened */

/**
 * @param {LiveLot | null} a
 * @param {LiveLot | null | undefined} b
 */
function isSame(a, b) {
  return a?.id === b?.id && a?.live.sequence === b?.live.sequence;
}

export class CommandQueue {
  #perform;
  #onChange;
  /** @type {{lot: LiveLot | null, at: number}[]} the seen state, then those drawn since */
  #states = [];
  #deafUntil = -Infinity;
  /** @type {Command[]} the first is being sent, and the others wait for it */
  running = [];
  /** @type {Command[]} */
  held = [];
  /** @type {Halt | null} */
  halt = null;
  /** @type {Command[]} they were held, and the clerk's last command has replaced them */
  dropped = [];

  /**
   * @param {(command: Command, lot: LiveLot | null) => Promise<Done>} perform may throw a Halt
   * @param {() => void} onChange
   */
  constructor(perform, onChange) {
    this.#perform = perform;
    this.#onChange = onChange;
  }

  get seen() {
    while (this.#states[1]?.at <= performance.now() - LIVE_SEEN_MS) this.#states.shift();
    return this.#states[0]?.lot ?? null;
  }

  /** True if the next key acts on the state that the page shows. */
  get isReady() {
    return this.running.length === 0 && !this.#isDeaf
      && isSame(this.seen, this.#states.at(-1)?.lot);
  }

  /** True just after a halt, when the clerk cannot have read its message yet. */
  get #isDeaf() { return performance.now() < this.#deafUntil; }

  /** @param {LiveLot | null} lot */
  noteDrawn(lot) {
    if (lot !== this.#states.at(-1)?.lot) this.#states.push({ lot, at: performance.now() });
  }

  /**
   * @param {Command} command
   * @param {boolean} isBlind the clerk began to type it before the halt
   */
  add(command, isBlind = false) {
    if (this.running.length + this.held.length >= LIVE_KEYS_AHEAD) {
      const halt = this.halt?.needsYes ? this.halt : new Halt(texts.clerk.tooManyKeys);
      this.#stop(halt, this.running.splice(1));
    } else if (isBlind || this.#isDeaf) {
      this.held.push(command);
      this.#deafUntil = performance.now() + LIVE_SEEN_MS;
    } else if (this.halt?.needsYes && command.kind !== this.halt.offer) {
      this.held.push(command);
    } else {
      // The held commands may still apply after the key that the halt offered, but not after any
      // other key.
      const areKept = command.kind === this.halt?.offer && !this.halt.needsYes;
      const dropped = areKept ? [] : this.held.splice(0);
      // Keys that are typed ahead must not clear the list of dropped commands before the clerk has
      // read it.
      this.dropped = this.running.length > 0 ? [...this.dropped, ...dropped] : dropped;
      this.halt = null;
      this.#run([command]);
    }
    this.#onChange();
  }

  /** @param {boolean} isYes the clerk has pressed YES, not Enter */
  resume(isYes) {
    if (this.held.length === 0 || this.#isDeaf || isYes !== Boolean(this.halt?.needsYes)) return;
    this.halt = null;
    this.#run(this.held.splice(0));
    this.#onChange();
  }

  /** Drops all commands except the one that is being sent. */
  drop() {
    this.running.splice(1);
    this.held = [];
    this.dropped = [];
    this.halt = null;
    this.#deafUntil = -Infinity;
    this.#onChange();
  }

  /** Forgets all states and commands. Call it when the sale changes. */
  reset() {
    this.#states = [];
    this.drop();
  }

  /** @param {Command[]} commands */
  async #run(commands) {
    if (this.running.push(...commands) > commands.length) return;
    let lot = this.seen;
    try {
      while (this.running.length > 0) {
        const done = await this.#perform(this.running[0], lot);
        lot = done.lot;
        if (done.surprise === undefined) this.#states = [{ lot, at: -Infinity }];
        else if (this.running.length > 1) throw new Halt(done.surprise);
        this.running.shift();
        this.#onChange();
      }
    } catch (error) {
      const rest = this.running.splice(0).slice(1);
      if (!(error instanceof Halt)) throw error;
      this.#stop(error, error.again === undefined ? rest : [error.again, ...rest]);
      this.#onChange();
    }
  }

  /**
   * @param {Halt} halt
   * @param {Command[]} commands
   */
  #stop(halt, commands) {
    this.halt = halt;
    this.held.unshift(...commands);
    this.#deafUntil = performance.now() + LIVE_SEEN_MS;
  }
}
