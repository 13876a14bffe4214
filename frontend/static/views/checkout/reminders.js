// Mails reminders to people who owe the house money.

import { readAccounts } from '../../connection/reads.js';
import { isRefusal, RequestError } from '../../connection/requests.js';
import { write } from '../../connection/writes.js';
import { REMINDERS_AT_ONCE } from '../../limits.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { texts } from '../../texts/staff_texts.js';
import { guestWords } from '../guest_fields/guest_field.js';

/**
 * Removes the accounts from the list as their reminders are queued.
 * @param {number[]} accounts
 * @param {OnRetry} onRetry
 */
export async function remind(accounts, onRetry) {
  for (; accounts.length > 0; accounts.splice(0, REMINDERS_AT_ONCE)) {
    await send({ accounts: accounts.slice(0, REMINDERS_AT_ONCE) }, onRetry);
  }
}

/** Resolves with the result in words, or with null if the user cancels. */
export function askToRemindEverybody() {
  return askAndSend({
    title: texts.settlement.remindTitle, action: texts.settlement.remind,
    content: [texts.settlement.remindHint],
    send: async (_, onRetry) => {
      // If the names were read afterwards and that failed, the user would send the mails again.
      const accounts = await readAccounts();
      const names = new Map(accounts.map((one) => [`#${one.number}`, guestWords(one)]));
      const { reminded: count, unreachable } = await send({}, onRetry);
      const words = texts.settlement.reminded({ count });
      const list = unreachable?.map((bidder) => names.get(bidder) ?? bidder).join(', ');
      return list ? `${words} ${texts.settlement.unreachable({ names: list })}` : words;
    },
  });
}

/**
 * @param {Api.Reminders} fields
 * @param {OnRetry} onRetry
 * @returns {Promise<Api.Reminded>}
 */
async function send(fields, onRetry) {
  try {
    return (await write('POST', 'api/settlement/reminders', fields, onRetry)).answer;
  } catch (error) {
    throw isRefusal(error, 404) ? new RequestError(texts.mails.noServer, 404) : error;
  }
}
