// Looks up the account of the consignor that the desk has typed, and creates it if none exists.

import { createAccount, nameAccount } from '../../../../connection/guests.js';
import { findBidder } from '../../../../connection/paddles.js';
import { readAccounts } from '../../../../connection/reads.js';
import { RequestError } from '../../../../connection/requests.js';
import { confirm } from '../../../../parts/confirmation.js';
import { element } from '../../../../parts/element.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { nameProblem } from '../../../../state/identity.js';
import { holderOf, wordsOf } from '../../../../state/people.js';
import { texts } from '../../../../texts/staff_texts.js';

/**
 * Returns a paddle, an account or a name for withFoundSeller(), and null for other text.
 * @param {Model['identity']} identity
 * @param {string} text
 */
export function readSeller(identity, text) {
  return identity.readBidder(text) ?? (nameProblem(text) === null ? text.trim() : null);
}

/**
 * Returns the fields of a lot, with a paddle or a name in `seller` replaced by its account. In
 * `open` mode a name stays a name. Throws a RequestError.
 * @template {{seller?: string | null}} Fields
 * @param {Model['identity']} identity
 * @param {Fields} fields
 * @param {string | null} saleId
 * @returns {Promise<Fields>}
 */
export async function withFoundSeller(identity, fields, saleId) {
  const { seller } = fields;
  if (!seller) return fields;
  const isName = identity.readBidder(seller) === null;
  const found = isName ? accountNamed(seller) : findBidder(identity, seller, saleId);
  return { ...fields, seller: await found };
}

/**
 * Only the whole name counts, since the account will be paid. A guest of that name may be another
 * person, so the desk is asked.
 * @param {string} name
 */
async function accountNamed(name) {
  const accounts = await readAccounts();
  const keyOf = (/** @type {string} */ text) => wordsOf(text).join(' ') || text;
  const found = [...new Set(accounts
    .filter((one) => one.state !== 'deleted' && keyOf(one.name ?? '') === keyOf(name))
    .map((one) => holderOf(accounts, one)))];
  const numbers = found.map(({ number }) => `#${number}`);
  if (found.length > 1) {
    throw new RequestError(texts.selling.severalConsignors({ accounts: numbers.join(', ') }));
  }
  const isKnown = found.length === 1 && (found[0].role === 'seller' || await confirm({
    title: texts.guests.knownTitle, action: texts.guests.samePerson, danger: true,
    body: element('p', { className: 'data' }, texts.selling.namesake(
      { account: [name, numbers[0], found[0].email].filter(Boolean).join(', ') })),
  }));
  const [account] = isKnown ? numbers : await askToAddConsignors([name]) ?? [];
  if (account === undefined) throw new RequestError(texts.selling.noConsignor({ name }));
  return account;
}

/**
 * Resolves with the new accounts, like "#42", or with null if the user cancels. They have the role
 * of a seller, since a bidder without a limit would wait for approval in every sale.
 * @param {string[]} names
 */
export function askToAddConsignors(names) {
  const action = texts.selling.addConsignors({ count: names.length });
  /** @type {number[]} after a failure, the next attempt continues with them */
  const numbers = [];
  return askAndSend({
    title: `${action}?`, action,
    content: [names.join(', '), texts.selling.newConsignors({ count: names.length })],
    send: async (_, onRetry) => {
      for (const [i, name] of names.entries()) {
        numbers[i] ??= (await createAccount({ role: 'seller', limit: 0 }, onRetry)).number;
        await nameAccount(numbers[i], name, onRetry);
      }
      return numbers.map((number) => `#${number}`);
    },
  });
}
