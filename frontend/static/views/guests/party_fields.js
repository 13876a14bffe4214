// The form fields for the attendance and the party size of a guest without a seat.

import { marksComing } from '../../connection/guests.js';
import { formatWhole } from '../../format/locale.js';
import { countIn } from '../../format/typed_count.js';
import { PARTY_SIZE } from '../../limits.js';
import { check, textInput } from '../../parts/controls.js';
import { Field } from '../../parts/field.js';
import { texts } from '../../texts/staff_texts.js';

export class PartyFields {
  #size;
  #coming;

  /**
   * @param {Api.Sale} sale
   * @param {import('../../connection/guests.js').Guest | null} guest
   */
  constructor(sale, guest) {
    const defaultValue = String(guest?.party_size ?? 1);
    this.#size = new Field(texts.guests.partySize,
      textInput('party_size', { inputMode: 'numeric', defaultValue }), texts.guests.partySizeHint);
    this.#coming = check('coming', texts.guests.coming, guest?.coming === true);
    this.#size.root.hidden = Boolean(guest?.tickets);
    this.#coming.root.hidden = !marksComing(sale) || Boolean(guest?.tickets);
    this.nodes = [this.#size.root, this.#coming.root];
  }

  /**
   * Only what the user has changed. Returns null after showing a problem.
   * @returns {Pick<Api.GuestChange, 'coming' | 'party_size'> | null}
   */
  read() {
    const size = countIn(this.#size.value) ?? 1;
    const { checked, defaultChecked } = this.#coming.control;
    const isRight = this.#size.showProblem(size >= 1 && size <= PARTY_SIZE ? null
      : texts.items.quantityWanted({ most: formatWhole(PARTY_SIZE) }));
    return !isRight ? null : {
      ...String(size) !== this.#size.control.defaultValue && { party_size: size },
      ...checked !== defaultChecked && { coming: checked },
    };
  }
}
