// A table. On phones each row becomes a block, in which the cells have the names of their columns.

import { element, replaceKeepingFocus } from './element.js';

export class Table {
  #columns;
  #body = element('tbody');

  // columns: { name, isNumber, isHeader }; a cell of the header column names its row.
  constructor(label, columns, className = '') {
    this.#columns = columns;
    this.root = element('table', { className: `table ${className}` },
      element('thead', {}, element('tr', {}, ...columns.map(({ name, isNumber = false }) => (
        element('th', {
          scope: 'col', className: isNumber ? 'number' : '', textContent: name,
        }))))), this.#body);
    this.root.setAttribute('aria-label', label);
  }

  // Each cell is a string, a node or an array of both. state: for the style, see tables.css.
  row(cells, state = '') {
    const row = element('tr', {}, ...cells.map((content, i) => {
      const { name, isNumber = false, isHeader = false } = this.#columns[i];
      const cell = element(isHeader ? 'th' : 'td', { className: isNumber ? 'number' : '' },
        ...[content].flat());
      if (isHeader) cell.scope = 'row';
      else cell.dataset.column = name;
      return cell;
    }));
    if (state !== '') row.dataset.state = state;
    return row;
  }

  // rows: from row(). The focus stays on a control with the same name.
  show(rows) {
    replaceKeepingFocus(this.#body, ...rows);
  }

  focus(name) {
    this.#body.querySelector(`[name="${CSS.escape(name)}"]`)?.focus();
  }
}

// Text of users or of the server.
export function dataText(textContent) {
  return element('span', { className: 'data', textContent });
}
