// The fields of an item's form that present it to guests.

import { formatMoneyBriefly } from '../../format/locale.js';
import { ITEM_DESCRIPTION_BYTES, ITEM_LEVELS, LEVEL_TEXT_BYTES } from '../../limits.js';
import { check, checkLength, textInput } from '../../parts/controls.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { texts } from '../../texts/staff_texts.js';
import { levelTextOf } from '../items/item_progress.js';
import { PictureField } from '../selling/picture_field.js';

export class ItemPresentation {
  #item;
  #currency;
  /** @type {Map<number, Field>} by amount; a field keeps its text while the levels are retyped */
  #levelFields = new Map();
  /** @type {Field[]} */
  #shown = [];
  #story;
  #picture = new PictureField(texts.announcing.picture, 'photograph');
  #early;
  #late;
  levelTexts = element('div', { className: 'question', hidden: true });

  /**
   * @param {Api.Item | undefined} item
   * @param {boolean} isAppeal
   * @param {string} currency
   */
  constructor(item, isAppeal, currency) {
    this.#item = item;
    this.#currency = currency;
    this.#story = new Field(texts.announcing.story,
      element('textarea', { name: 'description', rows: 3, value: item?.description ?? '' }));
    this.#picture.hash = item?.image ?? null;
    this.#early = check('available_in_preview', texts.announcing.early,
      item?.available_in_preview === true);
    this.#late = check('available_after_close', texts.announcing.late,
      item?.available_after_close === true);
    const boxes = isAppeal ? [this.#early, this.#late] : [this.#early];
    this.nodes = [...boxes.map(({ root }) => root), this.#story.root, this.#picture.root];
    this.showLevels(item?.levels ?? []);
  }

  /** @param {boolean} isEarly whether guests can order before the sale opens */
  proposeEarly(isEarly) {
    this.#early.control.checked = isEarly;
  }

  /** @param {number[]} levels */
  showLevels(levels) {
    this.#shown = levels.slice(0, ITEM_LEVELS).map((level) => {
      const field = this.#levelFields.get(level) ?? new Field(
        texts.announcing.levelText({ amount: formatMoneyBriefly(level, this.#currency) }),
        textInput('level_text', { value: this.#item ? levelTextOf(this.#item, level) : '' }));
      this.#levelFields.set(level, field);
      return field;
    });
    this.levelTexts.replaceChildren(...new Set(this.#shown.map(({ root }) => root)));
    this.levelTexts.hidden = levels.length === 0;
  }

  /** Returns false after showing the problems. */
  check() {
    return [
      checkLength(this.#story, ITEM_DESCRIPTION_BYTES), this.#picture.check(),
      ...this.#shown.map((field) => checkLength(field, LEVEL_TEXT_BYTES)),
    ].every(Boolean);
  }

  /**
   * Resolves with null if the picture could not be uploaded.
   * @returns {Promise<Api.ItemFields | null>}
   */
  async read() {
    await this.#picture.ready();
    if (!this.#picture.check()) return null;
    const words = this.#shown.map(({ value }) => value.trim());
    return {
      description: this.#story.value.trim() || null, image: this.#picture.hash,
      level_texts: words.some(Boolean) ? words : null,
      available_in_preview: this.#early.control.checked || null,
      available_after_close: this.#late.control.checked || null,
    };
  }
}
