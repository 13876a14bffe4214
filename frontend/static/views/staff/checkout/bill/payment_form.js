// The form beside a bill: the method, and one button that names it with the amount.

import { formatForField } from '../../../../format/amounts.js';
import { AmountField } from '../../../../parts/amount_field.js';
import { button, textInput } from '../../../../parts/controls.js';
import { element, setText } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { texts } from '../../../../texts/staff_texts.js';
import { MethodChoice, methodOfReturn } from './method_choice.js';
import { actionWords, paysOut } from './payment_dialogs.js';

/** @typedef {{method: import('./method_choice.js').Method, received_on?: string}} Way */
/** @typedef {Way & {amount: number, action: string}} Entry action: the words of the button */

/** @template {Paper} Whole */
export class PaymentForm {
  #kind;
  #method;
  /** @type {import('./party_panel.js').State<Whole> | null} from which the form was filled */
  state = null;
  /** The bill has changed since the form was filled. */
  isOutdated = false;
  amount = new AmountField(texts.invoice.amount, { name: 'amount' });
  received = new Field(texts.checkout.receivedOn, textInput('received_on', { type: 'date' }),
    texts.checkout.receivedHint);
  submit = element('button', { className: 'button button-primary' });
  #note = element('p', { className: 'note' });
  #another = button(texts.checkout.anotherAmount, () => this.#openAmount(), 'link-button');
  #joint;

  /**
   * @param {import('./party_panel.js').Kind<Whole>} kind
   * @param {(isJoint: boolean) => void} settle
   */
  constructor(kind, settle) {
    this.#kind = kind;
    this.#method = new MethodChoice(kind.methods);
    this.#joint = button(texts.checkout.withAnother, () => this.#leaveCard() || settle(true),
      'link-button');
    this.root = element('form', { className: 'payment-form', noValidate: true },
      this.#method.root, this.#method.problem, this.amount.root, this.received.root, this.submit,
      this.#note, element('div', { className: 'payment-links' }, this.#another, this.#joint));
    this.root.addEventListener('input', () => this.draw());
    this.root.addEventListener('keydown', (event) => this.#onKey(event));
    this.root.addEventListener('submit', (/** @type {Event} */ event) => {
      event.preventDefault();
      settle(false);
    });
  }

  /** @param {KeyboardEvent} event */
  #onKey(event) {
    const { key, target, repeat } = event;
    if (key !== 'Enter' || event.isComposing) return;
    event.preventDefault();
    if (repeat) return; // the Enter that opened the bill may still be held down
    const pressed = target instanceof HTMLButtonElement ? target : this.submit;
    const refusal = pressed === this.submit ? this.#refusalOfEnter : '';
    if (refusal === '') return pressed.click();
    setText(this.#method.problem, refusal);
    this.submit.focus();
  }

  /**
   * Clerks settle bills with Enter, and pressing it once too often must neither charge a card nor
   * pay out money. Whoever has opened the field for the amount has decided already.
   */
  get #refusalOfEnter() {
    if (this.#way.method === 'saved_card') return texts.charging.notByEnter;
    const isProposed = this.amount.root.hidden && !this.isOutdated;
    return isProposed && this.state && paysOut(this.state.paper)
      ? texts.checkout.noPayoutByEnter : '';
  }

  /** The next bill inherits nothing. */
  reset() {
    this.#method.value = '';
    this.received.control.value = '';
    this.received.clear();
  }

  /** @param {import('./party_panel.js').State<Whole>} state */
  fill(state) {
    const { paper } = state;
    if (this.amount.root.contains(document.activeElement)) this.submit.focus();
    this.state = state;
    this.isOutdated = false;
    this.amount.root.hidden = true;
    this.#method.root.hidden = paper.balance === 0;
    const card = this.#kind.charge?.(paper) ? 'chargeable' : 'blocked';
    this.#method.offer('saved_card' in paper && paper.balance > 0 ? card : 'none',
      paper.balance < 0 ? methodOfReturn(paper) : undefined);
    this.draw();
  }

  /** Until the next fill(), the form has only its button, which names no amount. */
  markOutdated() {
    if (this.root.contains(document.activeElement)) this.submit.focus();
    this.isOutdated = true;
    const parts = [this.#method.root, this.amount.root, this.received.root, this.#another,
      this.#joint];
    for (const part of parts) part.hidden = true;
    for (const line of [this.#method.problem, this.#note]) setText(line, '');
    setText(this.submit, texts.checkout.continueChanged);
  }

  /** @returns {Way} */
  get #way() {
    const day = this.received.root.hidden ? '' : this.received.value;
    return { method: this.#method.root.hidden ? '' : this.#method.value,
      received_on: day || undefined };
  }

  draw() {
    if (this.state === null || this.isOutdated) return;
    const { paper, paper: { balance, currency } } = this.state;
    const { method } = this.#way;
    const charge = method === 'saved_card' ? this.#kind.charge?.(paper) : null;
    if (charge) this.amount.root.hidden = true;
    if (this.amount.root.hidden) {
      this.amount.control.value = formatForField(Math.abs(balance), currency);
      this.amount.clear();
    }
    this.received.root.hidden = balance <= 0 || !['cheque', 'transfer', 'other'].includes(method);
    this.#another.hidden = balance === 0 || !this.amount.root.hidden;
    this.#joint.hidden = !this.#kind.usesOfExcess(paper).includes('second');
    setText(this.submit, charge?.action ?? (balance === 0 ? texts.checkout.finish
      : actionWords(paper, this.amount.peek({ currency }), method)));
    setText(this.#note, [method === 'card' ? texts.checkout.terminalHint : '',
      this.#kind.outlook?.(paper, this.#way) ?? ''].join(' ').trim());
  }

  /** Returns true if the saved card was chosen, which can pay only the whole of its own bill. */
  #leaveCard() {
    if (this.#method.value !== 'saved_card') return false;
    this.#method.value = '';
    setText(this.#method.problem, texts.checkout.wholeBillOnly);
    this.draw();
    return true;
  }

  #openAmount() {
    this.#leaveCard();
    this.amount.root.hidden = false;
    this.amount.control.focus();
    this.amount.control.select();
    this.draw();
  }

  /**
   * Returns null after showing a problem. The amount has no sign.
   * @param {Whole} paper
   * @returns {Entry | null}
   */
  read({ balance, currency }) {
    const amount = this.amount.root.hidden ? Math.abs(balance) : this.amount.read({ currency });
    const { received } = this;
    const lacksDay = !received.root.hidden && received.control.validity.badInput;
    const lacksMethod = balance !== 0 && this.#method.value === '';
    received.showProblem(lacksDay ? texts.checkout.receivedWanted : null);
    setText(this.#method.problem, lacksMethod ? texts.checkout.methodWanted : '');
    if (amount === undefined || lacksDay) (lacksDay ? received : this.amount).control.focus();
    return amount === undefined || lacksDay || lacksMethod ? null
      : { ...this.#way, amount, action: this.submit.textContent ?? '' };
  }
}
