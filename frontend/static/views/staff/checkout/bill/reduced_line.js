// Asks which line of an invoice a refund or a discount reduces, and how many units come back.

import { formatForField } from '../../../../format/amounts.js';
import { decimalsOf, formatWhole } from '../../../../format/locale.js';
import { textInput } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { texts } from '../../../../texts/staff_texts.js';
import { lineWords, moneyOf } from '../../../common/bill/bill_tables.js';
import { ReturnedSeats } from '../../sales/tickets/returned_seats.js';

/**
 * @typedef {Pick<Api.NewPayment, 'line' | 'quantity' | 'seats' | 'auction_id' | 'premium'>}
 *   ReducedLine
 */

/** @param {Api.InvoiceLine} [line] */
export function isFree(line) {
  return line?.unit_price === 0;
}

/**
 * What these units still cost. Earlier discounts are shared among the units that are left.
 * @param {Pick<Paper, 'lines' | 'currency'>} paper
 * @param {Api.InvoiceLine} line
 * @param {number} count of its units
 * @param {boolean} withTax
 */
function priceOf({ lines, currency }, line, count, withTax) {
  const rest = lines.filter((one) => one === line || one.reduces?.line === line.id)
    .reduce((sum, one) => sum + (one.amount_with_tax ?? one.amount), 0);
  const unit = Math.min(line.unit_price ?? 0, rest / Math.max(1, unitsLeft(lines, line)));
  const factor = withTax && line.amount_with_tax === undefined ? 1 + line.tax_percent / 100 : 1;
  return Number((unit * count * factor).toFixed(decimalsOf(currency)));
}

/**
 * @param {Api.InvoiceLine[]} lines of the whole bill
 * @param {Api.InvoiceLine} line
 */
export function unitsLeft(lines, line) {
  return lines.filter(({ reduces }) => reduces?.line === line.id)
    .reduce((count, { reduces }) => count - (reduces?.quantity ?? 0), line.quantity ?? 0);
}

export class ReducedLineFields {
  #all;
  #amount;
  #currency;
  #lines;
  #choice;
  #proposed = ''; // the last amount that the user has not typed
  #seats = new ReturnedSeats();
  #stayValid = element('p', { className: 'field-warning', hidden: true },
    texts.ticketing.stayValid);
  #quantity = new Field(texts.checkout.returned, textInput('quantity', { inputMode: 'numeric' }),
    texts.checkout.returnedHint);

  /**
   * Fills in the amount of the returned units: with tax for a refund, and for a discount only if
   * the line's price includes tax. For the refund of any other line, it proposes the whole cost.
   * @param {Paper} paper
   * @param {import('../../../../parts/amount_field.js').AmountField} amount
   * @param {boolean} withTax
   */
  constructor(paper, amount, withTax) {
    const { lines, currency } = paper;
    this.#all = lines;
    this.#amount = amount;
    this.#currency = currency;
    // A free ticket has nothing to refund.
    this.#lines = lines.filter((line) => line.kind !== 'discount' && !(withTax && isFree(line)));
    this.#choice = new Field(texts.checkout.reducedLine, element('select', { name: 'reduced' },
      new Option(texts.checkout.wholeBill, ''),
      ...this.#lines.map((line, i) => new Option(lineWords(line), String(i)))));
    this.root = element('div', { className: 'reduced-line' }, this.#choice.root,
      this.#quantity.root, this.#seats.root, this.#stayValid);
    const warn = () => {
      this.#stayValid.hidden = !withTax || !this.#seats.hasSeats
        || (this.namesLine && Number(this.#quantity.value) > 0);
    };
    const proposeUnits = () => {
      const line = this.#line;
      this.#seats.show(line);
      this.#quantity.control.value = line && withTax && this.#seats.hasSeats
        ? this.#unitsFor(line, amount.peek({ currency }), currency) : '';
    };
    this.#choice.control.addEventListener('input', () => {
      if (withTax) this.#proposeCost(paper.paid);
      proposeUnits();
    });
    this.#seats.root.addEventListener('input', () => {
      if (this.#seats.units > 0) this.#quantity.control.value = String(this.#seats.units);
      this.#quantity.clear();
    });
    this.#quantity.root.hidden = true;
    const followUnits = () => {
      const line = this.#line;
      this.#quantity.root.hidden = line?.kind !== 'item';
      warn();
      const count = Number(this.#quantity.value);
      if (line?.unit_price === undefined || !Number.isInteger(count) || count < 1) return;
      amount.control.value = formatForField(priceOf(paper, line, count, withTax), currency);
      amount.clear();
    };
    this.root.addEventListener('input', followUnits);
    this.#seats.load(paper).then(() => {
      warn();
      // The desk may have chosen a line before the seats arrived. What it has typed stays.
      if (amount.value !== '' || this.#quantity.value !== '') return;
      proposeUnits();
      followUnits();
    });
  }

  /** @param {Api.InvoiceLine} line */
  choose(line) {
    this.#choice.control.value = String(this.#lines.indexOf(line));
    this.#quantity.root.hidden = line.kind !== 'item';
    this.#seats.show(line);
  }

  /**
   * An amount that the user has typed stays.
   * @param {number} paid
   */
  #proposeCost(paid) {
    const { cost, kind } = this.#line ?? {};
    const amount = this.#amount;
    const most = cost === undefined || kind === 'item' ? 0 : Math.min(cost, paid);
    if (amount.value === '' || amount.value === this.#proposed) {
      this.#proposed = most > 0 ? formatForField(most, this.#currency) : '';
      amount.control.value = this.#proposed;
    }
    amount.clear();
    amount.setHint(cost === undefined ? '' : this.#costWords(cost));
  }

  /** @param {number} cost of the chosen line */
  #costWords(cost) {
    const { kind, auction_id: lot } = this.#line ?? {};
    const hasPremium = kind === 'hammer'
      && this.#all.some((one) => one.kind === 'premium' && one.auction_id === lot);
    return (hasPremium ? texts.checkout.costWithPremium : texts.checkout.costOfLine)(
      { amount: moneyOf(cost, this.#currency) });
  }

  /**
   * Returns false after showing that a refund exceeds the cost of its line.
   * @param {number} refund
   */
  fits(refund) {
    const { cost = Infinity } = this.#line ?? {};
    return this.#amount.showProblem(refund > cost
      ? texts.checkout.refundAtMost({ amount: moneyOf(cost, this.#currency) }) : null);
  }

  /**
   * Says whether the amount of a discount includes tax. It is empty if that makes no difference.
   * @param {boolean} hasRate the user has entered a tax rate
   */
  taxHint(hasRate) {
    const line = this.#line;
    if (line?.amount_with_tax !== undefined) return texts.checkout.grossHint;
    if (line ? line.tax_percent > 0 : hasRate) return texts.checkout.netHint;
    return !line && this.#lines.some((one) => one.tax_percent > 0) ? texts.checkout.totalHint : '';
  }

  get namesLine() { return this.#line !== undefined; }

  get namesFreeTicket() { return isFree(this.#line); }

  /** @returns {Api.InvoiceLine | undefined} */
  get #line() {
    return this.#choice.value === '' ? undefined : this.#lines[Number(this.#choice.value)];
  }

  /**
   * The tickets that a refund proposes to return: those that its amount pays for exactly, or all if
   * it has no amount yet. Returns '' for any other amount.
   * @param {Api.InvoiceLine} line
   * @param {number} amount
   * @param {string} currency
   */
  #unitsFor(line, amount, currency) {
    const left = unitsLeft(this.#all, line);
    if (amount === 0) return String(left);
    const paper = { lines: this.#all, currency };
    const count = Math.min(left, Math.round(amount / priceOf(paper, line, 1, true)));
    return priceOf(paper, line, count, true) === amount ? String(count) : '';
  }

  /**
   * Returns null after showing a problem.
   * @returns {ReducedLine | null}
   */
  read() {
    const line = this.#line;
    if (line === undefined) return {};
    if (line.id === undefined) {
      return { auction_id: line.auction_id, premium: line.kind === 'premium' || undefined };
    }
    const text = line.kind === 'item' ? this.#quantity.value.trim() : '';
    const left = unitsLeft(this.#all, line);
    const fits = /^\d*$/.test(text) && Number(text) <= left && (Number(text) > 0 || !isFree(line));
    const problem = fits ? null : texts.checkout.returnedWanted({ left: formatWhole(left) });
    if (!this.#quantity.showProblem(problem)) return null;
    const seats = this.#seats.read(Number(text));
    return seats && { line: line.id, quantity: Number(text) || undefined, ...seats };
  }
}
