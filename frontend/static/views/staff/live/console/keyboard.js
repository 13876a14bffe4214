// The console's field and keys. The meaning of typed text follows from the keys before it, never
// from an answer of the server: a paddle after a refused hammer must not become a bid.

import { BIDDER_BYTES } from '../../../../limits.js';
import { button, textInput } from '../../../../parts/controls.js';
import { element, setData, setText } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { titleOf } from '../../../../parts/live_words.js';
import { finderByNumber } from '../../../../parts/lot_entries.js';
import { isSoldInRoom, isUnnamed } from '../../../../state/live.js';
import { texts } from '../../../../texts/staff_texts.js';
import { KEYS, kindOf, KINDS, YES } from './keys.js';
import { Letters } from './letters.js';

/** The label and the hint of the field. */
const PROMPTS = {
  floor: [texts.clerk.floorPrompt, texts.clerk.floorHint],
  ask: [texts.clerk.askPrompt, texts.clerk.promptHint],
  name: [texts.clerk.namePrompt, texts.clerk.nameHint],
  pass_out: [texts.clerk.passOutPrompt, texts.clerk.promptHint],
  go: [texts.clerk.goPrompt, texts.clerk.promptHint],
};

export class Keyboard {
  #queue;
  #block;
  #paddles;
  #field = new Field('', textInput('entry', { maxLength: BIDDER_BYTES, spellcheck: false }));
  /**
   * The open prompt, or null while letters are commands. `halt` is the halt that was shown before
   * the clerk began to type. `isUnasked` is set if typing opened the prompt, rather than a command
   * key.
   * @type {{kind: keyof typeof PROMPTS, lot?: Lot, halt: Error | null, isUnasked?: true} | null}
   */
  #prompt = null;
  #onChange;
  #letters = new Letters((keys) => this.#pressAll(keys), (word) => this.#beginName(word));
  field = this.#field.root;
  keys = element('div', { className: 'live-keys' }, ...KINDS.map((kind) => this.buttonFor(kind)));

  /**
   * @param {import('./command_queue.js').CommandQueue} queue
   * @param {import('../../../common/live/block.js').Block} block
   * @param {import('./paddles.js').Paddles} paddles
   * @param {() => void} onChange
   */
  constructor(queue, block, paddles, onChange) {
    this.#onChange = onChange;
    this.#queue = queue;
    this.#block = block;
    this.#paddles = paddles;
    this.#field.control.addEventListener('input', () => {
      this.#prompt ??= { kind: this.#kind, halt: queue.halt, isUnasked: true };
      if (this.#prompt.kind === 'floor' && this.#field.value === '') this.#prompt = null;
      this.draw();
    });
  }

  get isTyping() { return this.#prompt !== null; }

  get isWaiting() { return this.#letters.isWaiting; }

  get #kind() {
    const { seen, running, held } = this.#queue;
    const isSold = seen?.live.stage === 'KNOCKED_DOWN' && running.length === 0;
    const isSelling = [...running, ...held].at(-1)?.kind === 'sell';
    return this.#prompt?.kind ?? (isSold || isSelling ? 'name' : 'floor');
  }

  /** @param {keyof typeof KEYS} kind */
  buttonFor(kind) {
    const [key, words] = KEYS[kind];
    return keyButton(key === ' ' ? texts.clerk.space : key, words, () => {
      this.#letters.finish();
      if (this.#field.value === '') this.prompt(null);
      this.#press(kind);
    });
  }

  /**
   * @param {keyof typeof PROMPTS | null} kind
   * @param {Lot} [lot] an earlier one
   */
  prompt(kind, lot) {
    this.#letters.drop();
    this.#prompt = kind && { kind, lot, halt: this.#queue.halt };
    this.#field.control.value = '';
    this.#field.clear();
    if (kind !== null) this.#paddles.forget();
    // A tablet shows its keyboard only while there is something to type.
    if (kind !== null || !matchMedia('(pointer: coarse)').matches) this.#focus();
    this.draw();
  }

  draw() {
    const kind = this.#kind;
    const [label, hint] = PROMPTS[kind];
    const { lot } = this.#prompt ?? {};
    const text = this.#field.value.trim();
    setText(this.field.children[0], lot === undefined ? label : `${label} (${titleOf(lot)})`);
    const isPaddle = text !== '' && (kind === 'name' || kind === 'pass_out');
    const { current } = this.#block;
    const isNamed = !this.isTyping && kind === 'name' && current?.live.source !== 'room';
    const isKept = !this.isTyping && current !== null && isSoldInRoom(current)
      && !isUnnamed(current);
    if (isNamed) this.#field.setHint(texts.clerk.otherWinner);
    else if (isKept) this.#field.setHint(texts.clerk.correctHint);
    else this.#field.setHint(isPaddle
      ? this.#paddles.hintFor((lot ?? current)?.sale_id ?? null, text) : hint);
    setData(this.field, 'paddle', String(isPaddle));
    setData(this.keys, 'typing', String(this.isTyping));
  }

  /** @param {KeyboardEvent} event of the whole page */
  handleEvent(event) {
    const { key, target } = event;
    if (event.ctrlKey || event.metaKey || event.altKey || event.isComposing) return;
    const own = key === ' ' || key === 'Enter' ? 'select, dialog, a, button' : 'dialog';
    if (target instanceof Element && target.closest(own) !== null) return;
    if (key.length > 1 && key !== 'Enter' && key !== 'Escape') return;
    if (this.#mayBeName(key)) {
      event.preventDefault();
      if (!event.repeat) this.#letters.add(key);
      this.#onChange();
      return;
    }
    if (key === 'Escape' && this.isWaiting) {
      this.#letters.drop();
      this.#onChange();
      return;
    }
    this.#letters.finish();
    const takesLetters = this.isTyping && this.#kind !== 'floor' && this.#kind !== 'ask';
    if (key.length === 1 && (takesLetters || /[\d.,#]/.test(key))) {
      this.#focus();
      return;
    }
    event.preventDefault();
    if (event.repeat) return;
    const kind = kindOf(key);
    if (key === 'Enter') this.#enter();
    else if (key === 'Escape' && this.isTyping) this.prompt(null);
    else if (key === 'Escape') this.#queue.drop();
    else if (key.toUpperCase() === YES) this.#queue.resume(true);
    else if (kind !== undefined) this.#press(kind);
  }

  /** @param {string} key */
  #mayBeName(key) {
    if (!/^\p{L}$/u.test(key)) return false;
    if (this.isWaiting) return true;
    const { seen, isReady, halt } = this.#queue;
    const opensField = ['sell', 'pass_out', 'go'].includes(kindOf(key) ?? '');
    return !this.isTyping && !opensField && isReady && !halt?.needsYes && seen !== null
      && isSoldInRoom(seen);
  }

  /** @param {string} keys */
  #pressAll(keys) {
    for (const kind of [...keys].flatMap((key) => kindOf(key) ?? [])) this.#press(kind);
    this.#onChange();
  }

  /** @param {string} text */
  #beginName(text) {
    this.prompt('name');
    this.#prompt = { kind: 'name', halt: this.#queue.halt, isUnasked: true };
    this.#field.control.value = text;
    this.draw();
  }

  #focus() {
    this.#field.control.focus({ preventScroll: true });
  }

  /** @param {keyof typeof KEYS} kind */
  #press(kind) {
    const { seen, running, held } = this.#queue;
    if (this.isTyping) {
      this.#field.showProblem(texts.clerk.finishField);
      this.#focus();
    } else if (kind === 'ask' || kind === 'pass_out' || kind === 'go') {
      this.prompt(kind);
    } else if (kind === 'sell' && seen !== null && isSoldInRoom(seen) && running.length === 0) {
      this.prompt('name');
    } else {
      const isInRoom = seen?.live.source === 'room'
        || [...running, ...held].some((one) => one.kind === 'floor' || one.kind === 'overrule');
      this.#queue.add({ kind });
      this.prompt(kind === 'sell' && isInRoom ? 'name' : null);
    }
  }

  #enter() {
    if (this.#prompt === null) {
      this.#queue.resume(false);
      return;
    }
    const { kind, lot, halt, isUnasked } = this.#prompt;
    const text = this.#field.value.trim();
    const unnamed = kind === 'go' ? finderByNumber(this.#block.unnamed)(text) : undefined;
    this.prompt(unnamed === undefined ? null : 'name', unnamed);
    if (text === '' || unnamed !== undefined) return;
    const isBlind = (this.#queue.halt !== null && this.#queue.halt !== halt)
      || (kind === 'name' && this.#queue.held.at(-1)?.kind === 'sell');
    this.#queue.add({ kind, text, lotId: lot?.id, isUnasked }, isBlind);
  }
}

/**
 * @param {string} key
 * @param {string} words
 * @param {() => void} onClick
 */
export function keyButton(key, words, onClick) {
  const node = button('', onClick, 'button live-key');
  node.append(element('kbd', { textContent: key }), ' ', words);
  return node;
}
