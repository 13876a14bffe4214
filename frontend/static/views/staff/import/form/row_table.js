// The preview of an import: what would happen to each line, and afterwards what has happened.

import { formatWhole } from '../../../../format/locale.js';
import { shortened } from '../../../../format/text.js';
import { IMPORT_ROWS_SHOWN, TEXT_SHOWN } from '../../../../limits.js';
import { button } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';

/** @typedef {import('./import_form.js').Row} Row */
/** @typedef {import('./import_form.js').Result} Result */

/** @type {Record<string, string>} */
const STATES = {
  wrong: texts.importing.wrong, new: texts.importing.new, changed: texts.importing.changed,
  unchanged: texts.importing.unchanged, skipped: texts.importing.skipped,
  missing: texts.importing.missing,
};

export class RowTable {
  #columns;
  /** @type {Row[]} */
  #rows = [];
  /** @type {Map<number | null, Result>} by line */
  #results = new Map();
  #filter = '';
  #shown = IMPORT_ROWS_SHOWN;
  #counts = element('div', { className: 'row' });
  #table = element('div', { className: 'table-scroll import-table', tabIndex: 0 });
  #more = button(texts.importing.more, () => {
    this.#shown += IMPORT_ROWS_SHOWN;
    this.#draw();
  });
  root = element(
    'div',
    { className: 'stack import-rows', hidden: true },
    this.#counts,
    this.#table,
    this.#more,
  );

  /** @param {() => {name: string, isNumber?: boolean}[]} columns the first one names the row */
  constructor(columns) {
    this.#columns = columns;
    this.#table.setAttribute('role', 'region');
    this.#table.setAttribute('aria-label', texts.importing.preview);
  }

  /**
   * @param {Row[]} rows
   * @param {Map<number | null, Result>} results
   */
  show(rows, results) {
    this.#rows = rows;
    this.#results = results;
    this.#shown = IMPORT_ROWS_SHOWN;
    this.#draw();
  }

  /** @param {Row} row */
  #stateOf(row) {
    return this.#results.get(row.line)?.isRefused ? 'wrong' : row.state;
  }

  #draw() {
    const groups = Object.keys(STATES).map((state) => (
      { state, rows: this.#rows.filter((row) => this.#stateOf(row) === state) }
    )).filter(({ rows }) => rows.length > 0);
    const chosen = groups.find(({ state }) => state === this.#filter);
    // In a long file, group the rows by state, so that those that need attention come first.
    const all =
      this.#rows.length > IMPORT_ROWS_SHOWN ? groups.flatMap(({ rows }) => rows) : this.#rows;
    const rows = chosen?.rows ?? all;
    this.root.hidden = this.#rows.length === 0;
    this.#more.hidden = rows.length <= this.#shown;
    this.#counts.replaceChildren(...groups.map(({ state, rows: { length } }) => (
      button(`${STATES[state]}: ${formatWhole(length)}`, () => {
        this.#filter = state === this.#filter ? '' : state;
        this.#draw();
        [...this.#counts.querySelectorAll('button')].find(({ name }) => name === state)?.focus();
      }, 'button', { name: state, ariaPressed: String(state === chosen?.state) }))));
    const head = [
      { name: texts.importing.line },
      ...this.#columns(),
      { name: texts.importing.result },
    ].map(({ name, isNumber }) =>
      element('th', { scope: 'col', textContent: name, className: isNumber ? 'number' : '' }),
    );
    this.#table.replaceChildren(element('table', { className: 'table' },
      element('thead', {}, element('tr', {}, ...head)),
      element('tbody', {}, ...rows.slice(0, this.#shown).map((row) => this.#rowOf(row)))));
  }

  /** @param {Row} row */
  #rowOf(row) {
    const [title, ...others] = row.cells();
    const done = this.#results.get(row.line);
    const ready = row.needsConsent ? texts.importing.warning : texts.selling.ready;
    const state = row.state === 'new' ? ready : STATES[row.state];
    const lines = done ? [done.words] : [...(row.state === 'wrong' ? [] : [state]), ...row.words()];
    const result = element(
      'td',
      { className: 'import-result data' },
      ...lines.map((textContent) =>
        done?.href
          ? element('a', { href: done.href, textContent })
          : element('div', { textContent }),
      ),
    );
    result.dataset.outcome = this.#stateOf(row) === 'wrong' ? 'refused' : 'none';
    return element(
      'tr',
      {},
      element('td', {
        className: 'line-number',
        textContent: row.line === null ? '' : formatWhole(row.line),
      }),
      element('th', { scope: 'row', className: 'data', textContent: shortened(title, TEXT_SHOWN) }),
      ...this.#columns().slice(1).map(({ isNumber }, i) =>
        element('td', {
          textContent: others[i] ?? '',
          className: isNumber ? 'number' : 'data',
        }),
      ),
      result,
    );
  }
}
