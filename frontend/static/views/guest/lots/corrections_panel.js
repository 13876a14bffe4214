// The house's corrections of a lot, oldest first, with the text that each amendment has replaced.

import { element, timeElement } from '../../../parts/element.js';
import { correctionInWords, FIELD_WORDS } from '../../../parts/correction_words.js';
import { pathOf } from '../../../parts/lot_image.js';
import { displayName } from '../../../state/account_names.js';
import { fieldsOfKind } from '../../../state/lot_fields.js';
import { texts } from '../../../texts/texts.js';

export class CorrectionsPanel {
  #list = element('ol');
  #drawn = 0;
  root = element('section', { className: 'panel corrections', hidden: true },
    element('h3', { textContent: texts.corrections.title }), this.#list);

  /**
   * @param {Lot} auction
   * @param {boolean} hasNewNames
   */
  draw({ corrections, currency, sale_id: saleId }, hasNewNames) {
    this.root.hidden = corrections.length === 0;
    if (corrections.length === this.#drawn && !hasNewNames) return;
    this.#drawn = corrections.length;
    this.#list.replaceChildren(...corrections.map((correction) => element('li', {},
      element('p',
        { className: 'data', textContent: correctionInWords(correction, currency, saleId) }),
      element('p', { className: 'label data' }, timeElement(correction.time),
        correction.by === '' ? ''
          : ` · ${texts.corrections.by({ operator: displayName(correction.by) })}`),
      ...earlierOf(correction))));
  }
}

/** @param {LotCorrection} correction */
function earlierOf({ changed, earlier }) {
  /** @type {(field: string, ...content: (Node | string)[]) => HTMLElement} */
  const line = (field, ...content) => element(
    'p', { className: 'correction-earlier data' },
    element('span', { className: 'label' },
      texts.corrections.earlier({ field: FIELD_WORDS[field] })), ' ',
    ...content);
  const lines = fieldsOfKind('text').filter((field) => changed.includes(field))
    .map((field) => line(field, earlier[field] || '–'));
  const images = earlier.images;
  if (images.length === 0) return lines;
  return [...lines, line('images', ...images.flatMap(({ large }, i) => [
    element('a', { href: pathOf(large),
      textContent: texts.lot.image({ number: i + 1, count: images.length }) }), ' ',
  ]))];
}
