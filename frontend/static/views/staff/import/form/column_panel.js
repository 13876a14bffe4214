// Shows which field each column of a sheet has, and lets the user choose another one.

import { isLeftOut } from '../../../../format/sheets/columns.js';
import { shortened } from '../../../../format/text.js';
import { select } from '../../../../parts/controls.js';
import { element, replaceKeepingFocus } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { texts } from '../../../../texts/staff_texts.js';
import { nameOf } from '../cells/cell_reader.js';

const SAMPLES = 3;
const SAMPLE_SHOWN = 24;

/** @param {import('../../../../format/sheets/columns.js').Column} column */
export function samplesOf({ values }) {
  return values
    .slice(0, SAMPLES)
    .map((value) => shortened(String(value), SAMPLE_SHOWN))
    .join(' · ');
}

export class ColumnPanel {
  #onChoice;
  #list = element('div', { className: 'import-columns' });
  #unused = element('p', { className: 'note data' });
  root = element('fieldset', { hidden: true },
    element('legend', { textContent: texts.importing.columns }), this.#list, this.#unused);

  /** @param {(index: number, field: string | null) => void} onChoice */
  constructor(onChoice) {
    this.#onChoice = onChoice;
  }

  /**
   * @param {import('../../../../format/sheets/columns.js').Column[]} columns
   * @param {import('../../../../format/sheets/columns.js').Fields} fields
   * @param {string} note
   */
  show(columns, fields, note) {
    const labels = Object.fromEntries(
      Object.entries(fields).map(([key, { label }]) => [key, label]),
    );
    /** @type {Record<string, string>} */
    const choices = { '': texts.importing.notUsed, ...labels };
    this.root.hidden = columns.length === 0;
    // The export of an address book has dozens of empty columns.
    const shown = columns.filter(({ field, values }) => field !== null || values.length > 0);
    replaceKeepingFocus(this.#list, ...shown.map((column) => {
      const control = select(`column_${column.index}`, choices);
      control.value = column.field ?? '';
      control.addEventListener('input', (/** @type {Event} */ event) => {
        event.stopPropagation();
        this.#onChoice(column.index, control.value || null);
      });
      const { root } = new Field(nameOf(column), control, samplesOf(column));
      root.classList.add('data');
      return root;
    }));
    const unused = columns.filter(isLeftOut).map(nameOf).join(', ');
    this.#unused.textContent =
      `${unused && texts.importing.unused({ names: unused })} ${note}`.trim();
  }
}
