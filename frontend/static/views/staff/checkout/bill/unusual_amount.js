// Asks about an amount that is not the balance. It may be the next guest's paddle, typed into the
// wrong field, or more money than the bill.

import { AMOUNT_DECIMALS } from '../../../../limits.js';
import { confirmationForm, dialogOf, opened } from '../../../../parts/confirmation.js';
import { element } from '../../../../parts/element.js';
import { labelOf } from '../../../../state/people.js';
import { texts } from '../../../../texts/staff_texts.js';
import { moneyOf, partyWords } from '../../../common/bill/bill_tables.js';
import { balanceWords } from './party_notes.js';

/** @typedef {import('../../../../state/people.js').Person} Person */
/** @typedef {'part' | 'donation' | 'second' | 'open'} Choice */
/**
 * @typedef {object} UnusualAmount
 * @property {Paper} paper
 * @property {string} typed
 * @property {number} amount
 * @property {string} action the words of the button that records this amount
 * @property {Person | null} holder the guest whose paddle is the typed text, if any
 * @property {('donation' | 'second')[]} uses of money above the balance
 */

/**
 * Subtracts and rounds, since the server would refuse an amount with a floating-point error.
 * @param {number} amount
 * @param {number} part
 */
export function amountLess(amount, part) {
  return Number((amount - part).toFixed(AMOUNT_DECIMALS));
}

/**
 * Resolves with '' if the user cancels. Cancel has the focus, so an Enter that was typed ahead
 * records nothing.
 * @param {UnusualAmount} entry
 */
export function askAboutAmount({ paper, typed, amount, action, holder, uses }) {
  const balance = balanceWords(paper.payouts ? -paper.balance : paper.balance, paper.currency);
  const excess = amountLess(amount, Math.abs(paper.balance));
  const difference = moneyOf(Math.abs(excess), paper.currency);
  const name = holder && (holder.number === null ? holder.name : labelOf(holder));
  const words = {
    part: action, donation: texts.checkout.donateRest({ amount: difference }),
    second: texts.checkout.secondBill, open: texts.checkout.openInstead({ name: name ?? '' }),
  };
  /** @type {Choice[]} */
  const choices = excess < 0 ? ['part'] : [...uses];
  if (holder) choices.unshift('open');
  const { form, cancel } = confirmationForm({
    title: texts.checkout.unusualAmount({ amount: moneyOf(amount, paper.currency) }), action,
    body: element('div', { className: 'question data' }, ...[
      `${partyWords(paper)}: ${balance}`,
      (excess < 0 ? texts.checkout.staysOpen : texts.checkout.tooMuch)({ amount: difference }),
      ...(name ? [texts.checkout.alsoPaddle({ typed, name })] : []),
    ].map((line) => element('p', {}, line))),
  });
  // The choices take the place of the form's single action. None of them is the usual one.
  form.lastElementChild?.replaceWith(element('div', { className: 'question' }, cancel,
    ...choices.map((value) => (
      element('button', { className: 'button data', type: 'submit', value }, words[value])))));
  return /** @type {Promise<Choice | ''>} */ (opened(dialogOf(form)));
}
