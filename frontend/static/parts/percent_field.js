// Form fields for a percentage, and for the tiers of a premium or a commission.

import { formatForField } from '../format/amounts.js';
import { formatWhole } from '../format/locale.js';
import { FEE_TIERS } from '../limits.js';
import { texts } from '../texts/staff_texts.js';
import { AmountField } from './amount_field.js';
import { button, textInput } from './controls.js';
import { element } from './element.js';
import { Field } from './field.js';
import { registerEntry } from './form_entries.js';

/** @typedef {import('../state/fees.js').Tier} Tier */

/**
 * Returns null for empty text, and undefined for text that is not a percentage.
 * @param {string} written
 */
export function readPercent(written) {
  const text = written.replace(/%\s*$/, '').trim().replace(',', '.');
  if (text === '') return null;
  return /^\d*\.?\d{0,3}$/.test(text) && Number(text) <= 100 ? Number(text) : undefined;
}

/** @extends {Field<HTMLInputElement>} */
export class PercentField extends Field {
  /**
   * @param {string} label
   * @param {string} name
   */
  constructor(label, name, hint = '') {
    super(label, textInput(name, { inputMode: 'decimal', maxLength: 12 }), hint);
  }

  /** @param {number | null | undefined} percent */
  show(percent) {
    this.control.value = typeof percent === 'number' ? formatWhole(percent) : '';
    this.clear();
  }

  /**
   * Returns null for an empty field, and undefined after showing a problem.
   * @returns {number | null | undefined}
   */
  read() {
    const percent = readPercent(this.value);
    this.showProblem(percent === undefined ? texts.fees.percentWanted : null);
    return percent;
  }
}

/** One percentage, and further ones for the parts of a price above some amounts. */
export class TiersField {
  #name;
  #path;
  #first;
  /** @type {{above: AmountField, rate: PercentField, root: HTMLElement}[]} */
  #further = [];
  #rows = element('div', { className: 'tier-rows' });
  #add = button(texts.fees.addTier, () => this.#addTier().above.control.focus(),
    'button button-quiet');
  #remove = button(texts.fees.removeTier, () => {
    this.#keep(this.#further.length - 1);
    this.root.dispatchEvent(new Event('input', { bubbles: true }));
    this.#add.focus();
  }, 'button button-quiet');

  /**
   * @param {string} label
   * @param {string} name
   */
  constructor(label, name, hint = '') {
    this.#name = name;
    this.#path = name;
    this.#first = new PercentField(label, name, hint);
    this.root = element('fieldset', { className: 'tiers', name: `${name}_tiers` }, this.#first.root,
      this.#rows, element('div', { className: 'row tier-buttons' }, this.#add, this.#remove));
    this.#keep(0);
    registerEntry({
      name, node: this.root, read: () => this.#inputs.map(({ value }) => value),
      write: (values) => {
        this.#keep(0);
        while (this.#inputs.length < values.length) this.#addTier();
        this.#inputs.forEach((input, i) => { input.value = values[i]; });
      },
      describe: (values) => values.join(' · '),
    });
  }

  get #inputs() { return [...this.root.querySelectorAll('input')]; }

  /** @param {string} path of the list in requests */
  sentAs(path) {
    this.#path = path;
    this.#first.sentAs(path);
    return this;
  }

  /**
   * @param {Tier[]} tiers
   * @param {string | null} currency
   */
  show(tiers, currency) {
    this.#keep(0);
    this.#first.show(tiers[0]?.percent);
    for (const [i, { percent }] of tiers.slice(1).entries()) {
      const { above, rate } = this.#addTier();
      above.control.value = formatForField(tiers[i].below ?? 0, currency);
      rate.show(percent);
    }
  }

  /**
   * Returns no tiers for an empty field, and undefined after showing the problems.
   * @param {string | null} currency
   * @returns {Tier[] | undefined}
   */
  read(currency) {
    const rates = [this.#first, ...this.#further.map(({ rate }) => rate)].map((one) => one.read());
    let before = 0;
    const ends = this.#further.map(({ above }) => {
      const end = above.read({ currency });
      if (end === undefined) return undefined;
      const rises = above.showProblem(end > before ? null : texts.fees.risingWanted);
      before = end;
      return rises ? end : undefined;
    });
    if ([...rates, ...ends].includes(undefined)) return undefined;
    if (rates.length === 1 && rates[0] === null) return [];
    return rates.map((percent, i) => ({ below: ends[i], percent: percent ?? 0 }));
  }

  #addTier() {
    const name = `${this.#name}_${this.#further.length + 1}`;
    const above = new AmountField(texts.fees.above, { name: `${name}_above` });
    const rate = new PercentField(texts.fees.tierRate, name);
    above.sentAs(`${this.#path}[${this.#further.length}].below`);
    rate.sentAs(`${this.#path}[${this.#further.length + 1}].percent`);
    const root = element('div', { className: 'tier-row' }, above.root, rate.root);
    this.#further.push({ above, rate, root });
    this.#rows.append(root);
    this.#keep(this.#further.length);
    return { above, rate };
  }

  /** @param {number} count of further tiers */
  #keep(count) {
    for (const { root } of this.#further.splice(count)) root.remove();
    this.#add.hidden = count + 1 >= FEE_TIERS;
    this.#remove.hidden = count === 0;
    this.#rows.hidden = count === 0;
  }
}
