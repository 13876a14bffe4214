// Asks which line of an invoice a refund or a discount reduces, and how many units come back.

import { formatForField } from '../../format/amounts.js';
import { decimalsOf, formatWhole } from '../../format/locale.js';
import { textInput } from '../../parts/controls.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { texts } from '../../texts/staff_texts.js';
import { lineWords } from '../settlement/bill_tables.js';
import { ReturnedSeats } from '../ticketing/returned_seats.js';

/**
 * @typedef {Pick<Api.NewPayment, 'line' | 'quantity' | 'seats' | 'auction_id' | 'premium'>}
 *   ReducedLine
 */

/** @param {Api.InvoiceLine} [line] */
export function isFree(line) {
  return line?.unit_price === 0;
}

export class ReducedLineFields {
  #all;
  #lines;
  #choice;
  #seats;
  #quantity = new Field(texts.checkout.returned, textInput('quantity', { inputMode: 'numeric' }),
    texts.checkout.returnedHint);

  /**
   * Fills in the amount of the returned units: with tax for a refund, and without for a discount.
   * @param {Paper} paper
   * @param {Field<HTMLInputElement>} amount
   * @param {boolean} withTax
   */
  constructor(paper, amount, withTax) {
    const { lines, currency } = paper;
    this.#seats = new ReturnedSeats(paper);
    this.#all = lines;
    // A free ticket has nothing to refund.
    this.#lines = lines.filter((line) => line.kind !== 'discount' && !(withTax && isFree(line)));
    this.#choice = new Field(texts.checkout.reducedLine, element('select', { name: 'reduced' },
      new Option(texts.checkout.wholeBill, ''),
      ...this.#lines.map((line, i) => new Option(lineWords(line), String(i)))));
    this.root = element('div', { className: 'reduced-line' }, this.#choice.root,
      this.#quantity.root, this.#seats.root);
    this.#seats.root.addEventListener('input', () => {
      if (this.#seats.units > 0) this.#quantity.control.value = String(this.#seats.units);
      this.#quantity.clear();
    });
    this.#quantity.root.hidden = true;
    this.root.addEventListener('input', () => {
      const line = this.#line;
      this.#quantity.root.hidden = line?.kind !== 'item';
      this.#seats.show(line);
      const count = Number(this.#quantity.value);
      if (line?.unit_price === undefined || !Number.isInteger(count) || count < 1) return;
      const sum = line.unit_price * count * (withTax ? 1 + line.tax_percent / 100 : 1);
      amount.control.value = formatForField(Number(sum.toFixed(decimalsOf(currency))), currency);
      amount.clear();
    });
  }

  /** @param {Api.InvoiceLine} line */
  choose(line) {
    this.#choice.control.value = String(this.#lines.indexOf(line));
    this.#quantity.root.hidden = line.kind !== 'item';
    this.#seats.show(line);
  }

  get namesLine() { return this.#line !== undefined; }

  get namesFreeTicket() { return isFree(this.#line); }

  /** @returns {Api.InvoiceLine | undefined} */
  get #line() {
    return this.#choice.value === '' ? undefined : this.#lines[Number(this.#choice.value)];
  }

  /**
   * Returns null after showing a problem.
   * @returns {ReducedLine | null}
   */
  read() {
    const line = this.#line;
    if (line === undefined) return {};
    if (line.id === undefined) {
      return { auction_id: line.auction_id, premium: line.kind === 'premium' };
    }
    const text = line.kind === 'item' ? this.#quantity.value.trim() : '';
    const left = this.#all.filter(({ reduces }) => reduces?.line === line.id)
      .reduce((count, { reduces }) => count - (reduces?.quantity ?? 0), line.quantity ?? 0);
    const fits = /^\d*$/.test(text) && Number(text) <= left && (Number(text) > 0 || !isFree(line));
    const problem = fits ? null : texts.checkout.returnedWanted({ left: formatWhole(left) });
    if (!this.#quantity.showProblem(problem)) return null;
    const seats = this.#seats.read(Number(text));
    return seats && { line: line.id, quantity: Number(text) || undefined, ...seats };
  }
}
