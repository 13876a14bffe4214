// A choice among a few values, as a row of buttons. Its styles are in frame.css.

import { element, newId, setText } from './element.js';

/** @template {string} Value */
export class ButtonChoice {
  /** @type {Map<Value, {label: HTMLElement, radio: HTMLInputElement, words: HTMLElement}>} */
  #choices = new Map();

  /**
   * @param {string} title for screen readers
   * @param {Record<Value, string>} choices their words; the first one is chosen
   * @param {() => void} onChange is called after the user has chosen
   */
  constructor(title, choices, onChange, className = '') {
    const name = newId('choice');
    for (const value of /** @type {Value[]} */ (Object.keys(choices))) {
      const radio = element('input',
        { type: 'radio', name, value, defaultChecked: this.#choices.size === 0 });
      const words = element('span', {}, choices[value]);
      this.#choices.set(value, { label: element('label', {}, radio, words), radio, words });
    }
    this.root = element('div',
      { className: `button-choice ${className}`, role: 'radiogroup', ariaLabel: title },
      ...[...this.#choices.values()].map(({ label }) => label));
    this.root.addEventListener('input', onChange);
  }

  get value() {
    const choices = [...this.#choices];
    return (choices.find(([, { radio }]) => radio.checked) ?? choices[0])[0];
  }

  set value(wanted) {
    for (const [value, { radio }] of this.#choices) radio.checked = value === wanted;
  }

  /** @param {(value: Value) => string | null} wordsOf null hides a value */
  draw(wordsOf) {
    for (const [value, { label, words }] of this.#choices) {
      const text = wordsOf(value);
      label.hidden = text === null;
      if (text !== null) setText(words, text);
    }
  }
}
