// The fields of a sale's public page, and the preview of that page.

import { formatForField } from '../../../format/amounts.js';
import { bytesOf } from '../../../format/text.js';
import { DESCRIPTION_BYTES } from '../../../limits.js';
import { AmountField } from '../../../parts/amount_field.js';
import { check } from '../../../parts/controls.js';
import { element, setText } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { texts } from '../../../texts/staff_texts.js';
import { EventIntro, SponsorList } from '../../common/event_parts.js';
import { readOptional } from '../lots/form/catalogue_fields.js';
import { PictureField } from '../lots/pictures/picture_field.js';
import { SponsorFields } from './sponsor_fields.js';

export class PageFields {
  cover = new PictureField(texts.announcing.cover, 'photograph');
  #story = new Field(texts.announcing.story, element('textarea', { name: 'description', rows: 8 }),
    texts.announcing.storyHint);
  #goal = new AmountField(texts.orders.goal, { name: 'goal' }, texts.announcing.goalHint);
  #showsTotal = check('show_total', texts.announcing.showTotal);
  #sponsors = new SponsorFields();
  #intro;
  #sponsorList = new SponsorList();
  #address = element('a', { className: 'data' });
  #reach = element('span');
  nodes = [this.cover.root, this.#story.root, this.#goal.root, this.#showsTotal.root,
    this.#sponsors.root];

  /** @param {Model['house']} house */
  constructor(house) {
    this.#intro = new EventIntro(house, 'h3');
    this.preview = element('section', { ariaLabel: texts.selling.preview },
      element('p', { className: 'note' }, texts.announcing.share, ' ', this.#address, ' ',
        this.#reach),
      element('div', { className: 'event' }, this.#intro.root, this.#sponsorList.root));
  }

  /** @param {Api.Sale} sale */
  show(sale) {
    this.cover.hash = sale.cover ?? null;
    this.#story.control.value = sale.description ?? '';
    this.#goal.control.value = sale.goal ? formatForField(sale.goal, sale.currency) : '';
    this.#showsTotal.control.checked = sale.show_total === true;
    for (const field of [this.#story, this.#goal]) field.clear();
    this.#sponsors.sponsors = sale.sponsors ?? [];
    this.#address.href = new URL(`sales/${sale.id}`, document.baseURI).href;
    setText(this.#address, this.#address.href);
  }

  /**
   * A goal that cannot be parsed counts as empty.
   * @param {string} currency
   */
  valuesIn(currency) {
    return {
      cover: this.cover.hash, goal: this.#goal.peek({ currency }) || null,
      description: this.#story.value.trim(), sponsors: this.#sponsors.sponsors,
      show_total: this.#showsTotal.control.checked,
    };
  }

  /** @param {Api.Sale} saved with the other entries of the form */
  drawPreview(saved) {
    const values = this.valuesIn(saved.currency);
    this.#intro.draw({ ...saved, ...values, has_description: values.description !== '' });
    this.#sponsorList.draw(values.sponsors);
    setText(this.#reach, saved.listed && !saved.rehearsal ? '' : texts.announcing.notIndexed);
  }

  /**
   * Returns false after showing the problems.
   * @param {string | null} currency
   */
  check(currency) {
    const isLong = bytesOf(this.#story.value.trim()).length > DESCRIPTION_BYTES;
    return [
      this.cover.check(), this.#story.showProblem(isLong ? texts.selling.tooLong : null),
      readOptional(this.#goal, currency) !== undefined, this.#sponsors.check(),
    ].every(Boolean);
  }
}
