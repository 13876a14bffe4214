// When and where the event of a sale takes place.

import { localTimeOf, readLocalTime } from '../../../format/dates.js';
import { bytesOf } from '../../../format/text.js';
import { PLACE_BYTES, USUAL_EVENT_SECONDS } from '../../../limits.js';
import { textInput, TimeField } from '../../../parts/controls.js';
import { element } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { texts } from '../../../texts/staff_texts.js';

/** @typedef {Pick<Api.Sale, 'starts_at' | 'ends_at' | 'place'>} Event */

export class EventFields {
  #start = new TimeField(texts.announcing.start, 'starts_at', texts.announcing.startHint);
  #end = new TimeField(texts.announcing.end, 'ends_at', texts.announcing.endHint);
  #seconds = USUAL_EVENT_SECONDS; // the end follows a change of the start at this distance
  #place = new Field(texts.announcing.place, textInput('place'));
  nodes = [element('div', { className: 'field-row' }, this.#start.root, this.#end.root),
    this.#place.root];

  constructor() {
    this.#start.control.addEventListener('input', () => {
      const { at } = readLocalTime(this.#start.value);
      this.#end.control.value = at ? localTimeOf(at + this.#seconds) : '';
    });
    this.#end.control.addEventListener('input', () => this.#noteLength());
  }

  /** @param {Event} event */
  show({ starts_at: start, ends_at: end, place }) {
    for (const field of [this.#start, this.#end, this.#place]) field.clear();
    this.#start.control.value = start ? localTimeOf(start) : '';
    this.#end.control.value = end ? localTimeOf(end) : '';
    this.#place.control.value = place ?? '';
    this.#noteLength();
  }

  /**
   * A time that cannot be parsed counts as empty.
   * @returns {Event}
   */
  get values() {
    return {
      starts_at: readLocalTime(this.#start.value).at ?? null,
      ends_at: readLocalTime(this.#end.value).at ?? null, place: this.#place.value.trim() || null,
    };
  }

  /** Returns false after showing the problems. */
  check() {
    const isLong = bytesOf(this.#place.value.trim()).length > PLACE_BYTES;
    return [
      this.#start.read(0) !== undefined,
      this.#end.read(0) !== undefined
        && this.#end.showProblem(this.#length <= 0 ? texts.announcing.endWanted : null),
      this.#place.showProblem(isLong ? texts.selling.tooLong : null),
    ].every(Boolean);
  }

  /** The seconds from the start to the end; NaN if the form lacks one of them. */
  get #length() {
    return Number(readLocalTime(this.#end.value).at) - Number(readLocalTime(this.#start.value).at);
  }

  #noteLength() { this.#seconds = this.#length > 0 ? this.#length : USUAL_EVENT_SECONDS; }
}
