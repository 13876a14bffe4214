// The console's keys, and the commands that they make.

import { texts } from '../../../../texts/staff_texts.js';

/**
 * @typedef {object} Command
 * @property {keyof typeof KEYS | 'name'} kind
 * @property {string} [text] an amount, a paddle or the number of a lot
 * @property {string} [lotId] of an earlier lot that gets its winner
 * @property {boolean} [isUnasked] a paddle that was typed without S before it
 * @property {string[]} [confirmed] the questions that the clerk has answered with yes
 * @property {LiveLot | null} [meantFor] its state, after a question or a lost answer
 */

/** The value of KeyboardEvent.key, and the words. */
export const KEYS = {
  floor: [' ', texts.clerk.floor],
  overrule: ['R', texts.clerk.overrule],
  call: ['W', texts.clerk.call],
  sell: ['S', texts.clerk.sell],
  next: ['N', texts.clerk.nextLot],
  undo: ['U', texts.clerk.undo],
  ask: ['A', texts.clerk.ask],
  up: ['+', texts.clerk.up],
  down: ['-', texts.clerk.down],
  half: ['H', texts.clerk.half],
  pass: ['P', texts.clerk.pass],
  pass_out: ['O', texts.clerk.passOut],
  park: ['L', texts.clerk.park],
  go: ['G', texts.clerk.go],
};
export const KINDS = /** @type {(keyof typeof KEYS)[]} */ (Object.keys(KEYS));
/** The key that confirms a question. It is in no usual key sequence, so habit cannot press it. */
export const YES = 'Y';

/** @param {string} key the value of KeyboardEvent.key */
export function kindOf(key) {
  return KINDS.find((kind) => KEYS[kind][0] === key.toUpperCase());
}

/** @param {Command} command */
export function commandWords({ kind, text = '' }) {
  return `${kind === 'name' ? texts.clerk.paddle : KEYS[kind][1]} ${text}`.trim();
}

/** A command has had no effect. The message says why. */
export class Halt extends Error {
  /**
   * @param {string} message
   * @param {{offer?: keyof typeof KEYS, again?: Command, needsYes?: boolean}} next offer: the
   *   likely next key. again: the command that Enter sends. needsYes: YES sends it instead, and
   *   all other commands but the offered one wait for that
   */
  constructor(message, { offer, again, needsYes = false } = {}) {
    super(message);
    this.offer = offer;
    this.again = again;
    this.needsYes = needsYes;
  }
}
