// A table. On phones each row becomes a block, in which the cells have the names of their columns.

import { element } from './element.js';
import { keyed, KeyedList } from './keyed_list.js';

export class Table {
  #columns;
  #body = element('tbody');
  #rows = new KeyedList(this.#body);

  // columns: { name, isNumber, isHeader }; a cell of the header column names its row.
  constructor(label, columns, className = '') {
    this.#columns = columns;
    this.root = element('table', { className: `table ${className}`, ariaLabel: label },
      element('thead', {}, element('tr', {}, ...columns.map(({ name, isNumber = false }) => (
        element('th', {
          scope: 'col', className: isNumber ? 'number' : '', textContent: name,
        }))))), this.#body);
  }

  // key: identifies the row from one show() to the next.
  // Each cell is a string, a node or an array of both. state: for the style, see tables.css.
  row(key, cells, state = '') {
    const row = element('tr', {}, ...cells.map((content, i) => {
      const { name, isNumber = false, isHeader = false } = this.#columns[i];
      const cell = element(isHeader ? 'th' : 'td', { className: isNumber ? 'number' : '' },
        ...[content].flat());
      if (isHeader) cell.scope = 'row';
      else cell.dataset.column = name;
      return cell;
    }));
    if (state !== '') row.dataset.state = state;
    return keyed(key, row);
  }

  // rows: from row(). Only what differs is changed; keyed_list.js has the rules for handlers.
  show(rows) {
    this.#rows.show(rows);
  }

  focus(name) {
    this.#body.querySelector(`[name="${CSS.escape(name)}"]`)?.focus();
  }
}

// Text of users or of the server.
export function dataText(textContent) {
  return element('span', { className: 'data', textContent });
}
