// A panel with a title, a summary and a table.

import { element, setData, setText } from '../../../parts/element.js';
import { texts } from '../../../texts/staff_texts.js';

// summary: nodes. table: a Table.
export function panelWithTable({ id, title, summary, table }) {
  const heading = element('h3', { id: `${id}-title`, textContent: title });
  const panel = element('section', { className: 'panel', id, hidden: true },
    element('div', { className: 'panel-head' }, heading, ...summary), table.root);
  panel.setAttribute('aria-labelledby', heading.id);
  return panel;
}

// Marks the panel as outdated after a request without an answer.
export function showNoAnswer(panel, summary) {
  setData(panel, 'state', 'stale');
  setText(summary, texts.operators.noAnswer);
}
