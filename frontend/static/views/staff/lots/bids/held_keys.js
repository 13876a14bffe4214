// Holds the keys that a clerk types without looking, so that they never complete another entry.
//
// Keys that are typed while an entry is being sent are replayed once it is accepted. If it is not,
// the desk halts: it holds all keys until Escape or a click, which blind typing never produces.

import { DESK_KEYS_AHEAD } from '../../../../limits.js';

/** @type {Partial<Record<string, string>>} */
const SEPARATORS = { Enter: '\n', Tab: '\t' };
const CARET_KEYS = /^(Arrow|Home|End|Delete|Backspace)/;

/**
 * @typedef {object} Desk
 * @property {(text: string) => boolean} mayBeLot
 * @property {() => void} onChange
 * @property {(isByKey: boolean) => void} onResume the clerk has noticed the halt
 */

export class HeldKeys {
  #desk;
  /** @type {'typing' | 'sending' | 'halted'} */
  state = 'typing';
  #keys = '';
  /** False if a key could not be recorded. The others must then not be replayed. */
  isComplete = true;
  #hasLooked = false;

  /** @param {Desk} desk */
  constructor(desk) {
    this.#desk = desk;
  }

  /** The held entries, each as its lot, bidder and amount. The last one may be unfinished. */
  get entries() {
    const all = this.#keys.replaceAll('\t\n', '\n').match(/([^\t\n]*([\t\n]|$)){3}/g) ?? [];
    return all.filter((one) => one.trim() !== '').map((one) => one.split(/[\t\n]/, 3));
  }

  /** True if the clerk's last input was Escape or a click in a question, and no key is held. */
  get isAttended() { return this.#hasLooked && this.#keys === ''; }

  open() {
    for (const type of ['keydown', 'pointerdown']) document.addEventListener(type, this, true);
  }

  close() {
    for (const type of ['keydown', 'pointerdown']) document.removeEventListener(type, this, true);
  }

  clear() {
    this.state = 'typing';
    this.#keys = '';
    this.isComplete = true;
  }

  /** @param {(key: string) => void} press the replay pauses when it sends an entry */
  replay(press) {
    this.state = 'typing';
    while (this.state === 'typing' && this.#keys !== '') {
      const [key] = this.#keys;
      this.#keys = this.#keys.slice(key.length);
      press(key);
    }
  }

  /** @param {Event} event */
  handleEvent(event) {
    const question = event.target instanceof Element ? event.target.closest('dialog') : null;
    this.#hasLooked = false;
    if (this.state === 'typing') return;
    if (!(event instanceof KeyboardEvent) || event.key === 'Escape') {
      this.#hasLooked = question !== null;
      if (this.state === 'halted') this.#desk.onResume(event instanceof KeyboardEvent);
      return;
    }
    const { key, target } = event;
    if ((event.ctrlKey || event.metaKey) && !event.getModifierState('AltGraph')) return;
    const typed = SEPARATORS[key] ?? ([...key].length === 1 ? key : '');
    if (typed === '' && !CARET_KEYS.test(key)) return;
    if (question !== null && question.querySelector('[aria-busy="true"]') === null) {
      if (this.state === 'halted' || this.#isAnswer(typed, target)) return;
      if (target instanceof HTMLInputElement) this.#keys += target.value;
      question.close('');
    }
    event.preventDefault();
    event.stopPropagation();
    this.#hold(event, typed);
    this.#desk.onChange();
  }

  /**
   * True if the key is meant for the open question, and does not belong to the next entry.
   * @param {string} typed
   * @param {EventTarget | null} target
   */
  #isAnswer(typed, target) {
    if (this.#keys !== '') return false;
    if (!(target instanceof HTMLInputElement)) return typed.trim() === '';
    return !/[\t\n]/.test(typed) || !this.#desk.mayBeLot(target.value.trim());
  }

  /**
   * @param {KeyboardEvent} event
   * @param {string} typed
   */
  #hold({ key, repeat, shiftKey }, typed) {
    if (repeat && key === 'Enter') return;
    if (key === 'Backspace' && /[^\t\n]$/.test(this.#keys)) this.#keys = this.#keys.slice(0, -1);
    else if (typed === '' || (key === 'Tab' && shiftKey) || this.#keys.length >= DESK_KEYS_AHEAD) {
      this.isComplete = false;
    } else this.#keys += typed;
  }
}
