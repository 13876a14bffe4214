// Shows the questions that the user answers with ticks, such as which texts of a column mean yes.

import { formatWhole } from '../../../../format/locale.js';
import { shortened } from '../../../../format/text.js';
import { TEXT_SHOWN } from '../../../../limits.js';
import { check } from '../../../../parts/controls.js';
import { element, replaceKeepingFocus } from '../../../../parts/element.js';

/** @typedef {import('../cells/cell_reader.js').Ticking} Ticking */

export class TickingPanel {
  #onChange;
  root = element('div', { className: 'import-tickings', hidden: true });

  /** @param {(ticking: Ticking, ticked: string[]) => void} onChange */
  constructor(onChange) {
    this.#onChange = onChange;
  }

  /** @param {Ticking[]} tickings */
  show(tickings) {
    this.root.hidden = tickings.length === 0;
    replaceKeepingFocus(this.root, ...tickings.map((ticking) => {
      const { key, words, choices } = ticking;
      const boxes = choices.map(({ text, count, isTicked }, i) => check(`${key} ${i}`,
        shortened(text, TEXT_SHOWN) + (count ? ` (${formatWhole(count)})` : ''), isTicked));
      const group = element('fieldset', { className: 'data' },
        element('legend', { textContent: words }), ...boxes.map(({ root }) => root));
      group.addEventListener('input', (/** @type {Event} */ event) => {
        event.stopPropagation();
        const ticked = choices.filter((_, i) => boxes[i].control.checked);
        this.#onChange(ticking, ticked.map(({ text }) => text));
      });
      return group;
    }));
  }
}
