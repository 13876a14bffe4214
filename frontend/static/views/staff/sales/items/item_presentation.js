// The fields of an item's form that present it to guests.

import { formatMoneyBriefly } from '../../../../format/locale.js';
import { ITEM_DESCRIPTION_BYTES, ITEM_LEVELS, LEVEL_TEXT_BYTES } from '../../../../limits.js';
import { check, checkLength, textInput } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { registerEntry } from '../../../../parts/form_entries.js';
import { texts } from '../../../../texts/staff_texts.js';
import { levelTextOf } from '../../../common/item_progress.js';
import { PictureField } from '../../lots/pictures/picture_field.js';

export class ItemPresentation {
  /** @type {Api.Item | undefined} */
  #item;
  #currency;
  /** @type {Map<number, Field>} by amount; a field keeps its text while the levels are retyped */
  #levelFields = new Map();
  /** @type {Field[]} */
  #shown = [];
  #story = new Field(texts.announcing.story, element('textarea', { name: 'description', rows: 3 }));
  #early = check('available_in_preview', texts.announcing.early);
  #late = check('available_after_close', texts.announcing.late);
  picture = new PictureField(texts.announcing.picture, 'photograph');
  levelTexts = element('div', { className: 'question', hidden: true });

  /**
   * @param {boolean} isAppeal
   * @param {string} currency
   */
  constructor(isAppeal, currency) {
    this.#currency = currency;
    const boxes = isAppeal ? [this.#early, this.#late] : [this.#early];
    this.nodes = [...boxes.map(({ root }) => root), this.#story.root, this.picture.root];
    registerEntry({
      name: 'level_texts', node: this.levelTexts,
      read: () => Object.fromEntries([...this.#levelFields].filter(([, { value }]) => value !== '')
        .map(([level, { value }]) => [level, value])),
      write: (words) => {
        for (const [level, { control }] of this.#levelFields) control.value = words[level] ?? '';
      },
      describe: (words) => Object.values(words).join(' · '),
    });
  }

  /** @param {Api.Item | undefined} item */
  show(item) {
    this.#item = item;
    this.#story.control.value = item?.description ?? '';
    this.picture.hash = item?.image ?? null;
    this.#early.control.checked = item?.available_in_preview === true;
    this.#late.control.checked = item?.available_after_close === true;
    this.#levelFields.clear();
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
      checkLength(this.#story, ITEM_DESCRIPTION_BYTES), this.picture.check(),
      ...this.#shown.map((field) => checkLength(field, LEVEL_TEXT_BYTES)),
    ].every(Boolean);
  }

  /** @returns {Api.ItemFields} */
  read() {
    const words = this.#shown.map(({ value }) => value.trim());
    return {
      description: this.#story.value.trim() || null, image: this.picture.hash,
      level_texts: words.some(Boolean) ? words : null,
      available_in_preview: this.#early.control.checked || null,
      available_after_close: this.#late.control.checked || null,
    };
  }
}
