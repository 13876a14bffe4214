// Records a payment together with the use of its excess: a donation, or another guest's bill.

import { assertRequestError, RequestError } from '../../connection/requests.js';
import { changePaper } from '../../connection/staff_requests.js';
import { texts } from '../../texts/staff_texts.js';
import { moneyOf, partyWords } from '../settlement/bill_tables.js';
import { paymentWords } from './payment_dialogs.js';

/** @typedef {import('./party_panel.js').State<Paper>} State */
/**
 * @typedef {object} Excess
 * @property {Partial<Api.NewPayment>} fields add it to the payment's request
 * @property {() => Promise<unknown>} sendAlone records it in a request of its own
 * @property {string} words say that it was recorded
 */

/**
 * Resolves with words.
 * @param {State} state
 * @param {Api.NewPayment} payment its amount includes the donation
 * @param {number} amount of the donation
 * @param {OnRetry} onRetry
 */
export function payWithDonation(state, payment, amount, onRetry) {
  const line = { kind: 'donation', amount };
  // A separate donation changes the ETag, so that only its own request can use it.
  return payJointly(state.isExtended ? state : { ...state, tag: null }, payment, {
    fields: { donation: amount },
    sendAlone: () => changePaper('POST', `${state.path}/lines`, line, onRetry, state.tag),
    words: texts.checkout.donationAdded({ amount: moneyOf(amount, state.paper.currency) }),
  }, onRetry);
}

/**
 * Resolves with words.
 * @param {State} state
 * @param {Api.NewPayment} payment
 * @param {State & {amount: number}} second the other bill, and what is paid of it
 * @param {OnRetry} onRetry
 */
export function payWithSecondBill(state, payment, { path, paper, tag, amount }, onRetry) {
  const part = { ...payment, amount };
  return payJointly(state, payment, {
    fields: { other_invoices: [{ bidder: paper.bidder, amount, balance: paper.balance }] },
    sendAlone: () => changePaper('POST', `${path}/payments`, part, onRetry, tag),
    words: paymentWords(paper, part),
  }, onRetry);
}

/**
 * A cluster with a node of release 0.5 needs two requests. The excess is then recorded first, so
 * that after a failure only the ordinary payment of the bill on the screen remains to be made.
 * @param {State} state
 * @param {Api.NewPayment} payment
 * @param {Excess} excess
 * @param {OnRetry} onRetry
 */
async function payJointly({ path, paper, tag, isExtended }, payment, excess, onRetry) {
  if (isExtended) {
    await changePaper('POST', `${path}/payments`, { ...payment, ...excess.fields }, onRetry, tag);
  } else {
    await excess.sendAlone();
    await changePaper('POST', `${path}/payments`, payment, onRetry, tag).catch((error) => {
      assertRequestError(error);
      const trouble = texts.checkout.paymentTrouble(
        { name: partyWords(paper), reason: error.message });
      throw new RequestError(`${excess.words} ${trouble}`, 409);
    });
  }
  return `${paymentWords(paper, payment)} ${excess.words}`;
}
