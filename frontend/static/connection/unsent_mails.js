// Tells whether the mail server has accepted an invitation or a request to pay. A guest list and a
// list of bills say only that the mail was requested, so read this after them.

import { read } from './requests.js';
import { salePath } from './writes.js';

/**
 * `off`: the house sends no mails now, so it cannot tell.
 * @typedef {'sent' | 'pending' | 'failed' | 'off'} MailState
 */

/**
 * @param {string} saleId
 * @param {AbortSignal} [signal]
 * @returns {Promise<Api.UnsentMails>}
 */
export function readUnsentMails(saleId, signal) {
  return read(`${salePath(saleId)}/unsent_mails`, { signal });
}

/**
 * Returns a function that gives the state of an account's newest mail.
 * @param {Api.UnsentMails} unsent
 * @param {'invitation' | 'bill'} wanted
 * @returns {(account: number | null) => MailState}
 */
export function mailStates({ status, mails }, wanted) {
  /** @type {Map<number | null, MailState>} */
  const states = new Map(
    mails.filter(({ about }) => about === wanted).map((mail) => [mail.account, mail.status]));
  return (account) => states.get(account) ?? (status === 'on' ? 'sent' : 'off');
}
