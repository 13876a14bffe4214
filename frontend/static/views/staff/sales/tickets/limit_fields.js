// The one limit of a sale, and who gets it without the desk. The API has a second amount for guests
// with a saved card. The form keeps both equal, unless the sale already has different ones.

import { formatForField } from '../../../../format/amounts.js';
import { decimalsOf, formatMoneyBriefly } from '../../../../format/locale.js';
import { AmountField } from '../../../../parts/amount_field.js';
import { check } from '../../../../parts/controls.js';
import { element, setText } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { readOptional } from '../../lots/form/catalogue_fields.js';

/** @typedef {Pick<Api.SaleChange, 'guest_limit' | 'card_limit' | 'tickets_approve'>} Limits */

const PROPOSED_LIMIT = 1_000;

export class LimitFields {
  /** @type {Limits} as the server has them */
  #saved = {};
  #isNew = false;
  #amount = new AmountField(texts.ticketing.limit, { name: 'guest_limit' })
    .sentAs('guest_limit', 'card_limit');
  #tickets = check('tickets_approve', texts.ticketing.byTicket);
  #cards = check('cards_approve', texts.ticketing.byCard);
  #keep = check('keep_card_limit', '');
  #keepWords = this.#keep.root.appendChild(element('span'));
  root = element('div', { className: 'limit-fields' }, this.#amount.root,
    element('fieldset', { className: 'question' }, element('legend', {}, texts.ticketing.whoBids),
      this.#tickets.root, this.#cards.root, this.#keep.root));

  constructor() {
    this.root.addEventListener('input', () => this.#draw());
  }

  /**
   * @param {Api.Sale | null} sale
   * @param {boolean} takesCards
   */
  show(sale, takesCards) {
    this.#saved = sale ?? {};
    this.#isNew = sale === null;
    const { guest_limit: ofGuests, card_limit: ofCards } = this.#saved;
    const amount = ofGuests === undefined ? ofCards : ofGuests;
    const currency = sale?.currency ?? null;
    this.#amount.control.value = typeof amount === 'number' ? formatForField(amount, currency) : '';
    this.#amount.setHint(ofGuests === undefined && !this.#isNew
      ? texts.ticketing.undecidedHint : texts.ticketing.limitHint);
    this.#tickets.control.checked = sale?.tickets_approve === true;
    this.#cards.control.checked = Boolean(ofCards);
    this.#cards.root.hidden = !takesCards && !ofCards;
    this.#keep.control.checked = this.#hasTwoAmounts;
    setText(this.#keepWords,
      texts.ticketing.keepCardLimit({ amount: formatMoneyBriefly(ofCards ?? 0, currency) }));
    this.#draw();
  }

  /**
   * For a new sale, so that guests need not wait for the desk.
   * @param {boolean} hasTickets otherwise a saved card lets a guest bid, if the house takes cards
   */
  proposeBidders(hasTickets) {
    this.#tickets.control.checked = hasTickets;
    this.#cards.control.checked = !hasTickets && !this.#cards.root.hidden;
  }

  /**
   * Leaves an amount alone that the user has entered.
   * @param {string} currency as far as it is typed
   */
  proposeAmount(currency) {
    const proposals = [String(PROPOSED_LIMIT), String(PROPOSED_LIMIT * 100)];
    if (this.#amount.value !== '' && !proposals.includes(this.#amount.value)) return;
    this.#amount.control.value = proposals[decimalsOf(currency) === 0 ? 1 : 0];
  }

  /**
   * Returns the changed fields, or undefined after showing a problem.
   * @param {string | null} currency
   * @returns {Limits | undefined}
   */
  read(currency) {
    const amount = readOptional(this.#amount, currency, true);
    if (amount === undefined) return undefined;
    const [byTicket, byCard] = [this.#tickets.control.checked, this.#cards.control.checked];
    const ofCards = this.#keep.control.checked ? this.#saved.card_limit : amount;
    const lacksAmount = (byTicket && !amount) || (byCard && !ofCards);
    if (!this.#amount.showProblem(lacksAmount ? texts.desk.limitWanted : null)) return undefined;
    /** @type {Limits} */
    const changes = {};
    const cardLimit = byCard ? ofCards : null;
    // An undecided limit stays so while the field is empty, since null would mean any amount.
    if (this.#isNew || amount !== (this.#saved.guest_limit ?? null)) changes.guest_limit = amount;
    if (cardLimit !== (this.#saved.card_limit ?? null)) changes.card_limit = cardLimit;
    if (byTicket !== Boolean(this.#saved.tickets_approve)) changes.tickets_approve = byTicket;
    return changes;
  }

  #draw() {
    this.#amount.clear();
    this.#keep.root.hidden = !this.#hasTwoAmounts || !this.#cards.control.checked;
  }

  get #hasTwoAmounts() {
    const { guest_limit: ofGuests, card_limit: ofCards } = this.#saved;
    return Boolean(ofCards) && ofGuests !== undefined && ofGuests !== ofCards;
  }
}
