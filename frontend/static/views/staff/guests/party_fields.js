// The form fields for the attendance and the party size of a guest without a seat.

import { marksComing } from '../../../connection/guests.js';
import { formatWhole } from '../../../format/locale.js';
import { countIn } from '../../../format/typed_count.js';
import { PARTY_SIZE } from '../../../limits.js';
import { check, textInput } from '../../../parts/controls.js';
import { Field } from '../../../parts/field.js';
import { texts } from '../../../texts/staff_texts.js';

export class PartyFields {
  #size = new Field(texts.guests.partySize, textInput('party_size', { inputMode: 'numeric' }),
    texts.guests.partySizeHint);
  #coming = check('coming', texts.guests.coming);
  nodes = [this.#size.root, this.#coming.root];

  /**
   * @param {Api.Sale} sale
   * @param {import('../../../connection/guests.js').Guest | null} guest
   */
  show(sale, guest) {
    this.#size.control.value = String(guest?.party_size ?? 1);
    this.#coming.control.checked = guest?.coming === true;
    this.#size.root.hidden = Boolean(guest?.tickets);
    this.#coming.root.hidden = !marksComing(sale) || Boolean(guest?.tickets);
  }

  /**
   * Returns null after showing a problem.
   * @returns {Pick<Api.GuestChange, 'coming' | 'party_size'> | null}
   */
  read() {
    const size = countIn(this.#size.value) ?? 1;
    const isRight = this.#size.showProblem(size >= 1 && size <= PARTY_SIZE ? null
      : texts.items.quantityWanted({ most: formatWhole(PARTY_SIZE) }));
    return isRight ? { party_size: size, coming: this.#coming.control.checked } : null;
  }
}
