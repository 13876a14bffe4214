// The questions that can come before a check-in. Clerks work with Enter, so a question that admits
// somebody or records money never opens with the focus on its action.

import { nameAccount } from '../../../connection/guests.js';
import { readTagged } from '../../../connection/requests.js';
import { paperPath } from '../../../connection/writes.js';
import { BIDDER_BYTES } from '../../../limits.js';
import { confirm } from '../../../parts/confirmation.js';
import { button, select, textInput } from '../../../parts/controls.js';
import { element } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { askAndSend } from '../../../parts/form_dialog.js';
import { nameProblem } from '../../../state/identity.js';
import { texts } from '../../../texts/staff_texts.js';
import { DESK_METHODS } from '../checkout/bill/method_choice.js';
import { pay } from '../checkout/bill/settling.js';
import { offerRestorePage } from '../frame/restore_notice.js';
import { partyName } from '../guests/fields/parties.js';
import { SaleLimitField } from '../guests/fields/sale_limit_field.js';
import { moneyOf } from '../../common/bill/bill_tables.js';

/**
 * @param {string} title
 * @param {string} body
 */
export function askAnyway(title, body, action = texts.door.anyway) {
  return confirm({ title, action, danger: true, body });
}

/**
 * Offers to take the balance of the party's bill. The payment carries the bill's ETag, so two doors
 * cannot both record it. Resolves with true if the check-in goes on, with or without a payment.
 * @param {Model} model
 * @param {Api.Sale} sale
 * @param {Api.DoorParty} party
 */
export async function askForPayment(model, sale, party) {
  const name = partyName(party);
  const path = paperPath(sale.id, 'invoices', party.account ?? name);
  /** @type {{answer: {invoice: Invoice}, tag: string | null}} */
  const { answer: { invoice: paper }, tag } = await readTagged(path);
  if (paper.balance <= 0) return askAnyway(texts.door.unpaid, texts.door.owesNothing({ name }));
  const amount = moneyOf(paper.balance, paper.currency);
  const method = new Field(texts.checkout.method, select('method', DESK_METHODS));
  method.control.value = 'cash';
  let paysLater = false;
  const later = button(texts.door.payLater, () => {
    paysLater = true;
    later.closest('dialog')?.close();
  });
  const paid = await askAndSend({
    title: texts.door.unpaid, action: texts.door.takeAndCheckIn({ amount }),
    content: [element('p', { className: 'data', tabIndex: -1, autofocus: true },
      texts.door.owes({ name, amount })), method.root, later],
    send: async (_, onRetry) => {
      if (model.restore?.mustOfferPage && !await offerRestorePage(model)) return null;
      return pay({ path, paper, tag }, { amount: paper.balance, method: method.control.value },
        onRetry);
    },
  });
  return paid !== null || paysLater;
}

/**
 * The limit for a guest who waits: the sale's, or else one that the user enters. An entry of 0
 * leaves her waiting. Resolves with null if the user cancels.
 * @param {Model} model
 * @param {Api.Sale} known
 * @param {string} name
 * @returns {Promise<{limit?: number | null} | null>}
 */
export async function chooseLimit(model, known, name) {
  await model.sales.refresh(); // no event tells an open door that the limit has changed
  const sale = model.sales.find(known.id) ?? known;
  const { guest_limit: usual = 0 } = sale;
  if (usual !== 0) return { limit: usual };
  const field = new SaleLimitField(model);
  field.follow(sale);
  return askAndSend({
    title: name, action: texts.guests.checkIn, content: [texts.guests.whichLimit, field.root],
    read: () => {
      const limit = field.read();
      return limit === undefined ? null : { limit };
    },
    send: async ({ limit }, onRetry) => {
      if (limit === 0) return {};
      await field.keep(limit, onRetry);
      return { limit };
    },
  });
}

/**
 * Asks who takes a blank sign-in slip. The field may stay empty, since the guest is asked too when
 * she signs in. Resolves with null if the user cancels.
 * @param {number} account
 */
export function askForName(account) {
  const field = new Field(texts.operators.name, textInput('name', { maxLength: BIDDER_BYTES }));
  return askAndSend({
    title: texts.door.noName, action: texts.guests.checkIn, content: [field.root],
    read: () => {
      const name = field.value.trim();
      return field.showProblem(name === '' ? null : nameProblem(name)) ? name : null;
    },
    send: async (name, onRetry) => {
      if (name !== '') await nameAccount(account, name, onRetry);
      return name;
    },
  });
}
