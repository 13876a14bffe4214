// Mails invoices and reminders to people who owe the house money.

import { readList } from '../../../connection/lists.js';
import { readAccounts } from '../../../connection/reads.js';
import { isRefusal, RequestError } from '../../../connection/requests.js';
import { changePaper, patiently } from '../../../connection/staff_requests.js';
import { paperPath, salePath, write } from '../../../connection/writes.js';
import { formatWhole } from '../../../format/locale.js';
import { REMINDERS_AT_ONCE } from '../../../limits.js';
import { askAndSend } from '../../../parts/form_dialog.js';
import { texts } from '../../../texts/staff_texts.js';
import { guestWords } from '../guests/fields/guest_field.js';
import { isIncomplete } from '../../common/bill/delivery.js';

const PROGRESS_EVERY = 10; // bills; each new text is drawn, and read out by a screen reader

/**
 * False if the buyer gets a reminder instead of a new invoice.
 * @param {Api.Invoice} invoice
 */
export function getsInvoice(invoice) {
  return invoice.needs_issue && !isIncomplete(invoice);
}

/**
 * Mails those of the bills that nobody has changed or mailed since the user has seen them. Resolves
 * with the result in words.
 * @param {string} saleId
 * @param {Api.Invoice[]} seen without their lines
 * @param {OnRetry} onRetry also shows the progress
 */
export async function mailBills(saleId, seen, onRetry) {
  if (seen.length === 0) return '';
  const stateOf = (/** @type {Api.Invoice} */ { bidder, total, balance, overview }) => (
    JSON.stringify([bidder, total, balance, overview?.asked_at]));
  /** @type {Api.Invoices} */
  const { invoices } = await readList(`${salePath(saleId)}/invoices?lines=0`, ['invoices']);
  const present = new Set(invoices.map(stateOf));
  const bills = seen.filter((bill) => present.has(stateOf(bill)));
  // Each invoice takes a request, so those of a gala exceed the rate limit.
  for (const [done, { bidder }] of bills.filter(getsInvoice).entries()) {
    if (done % PROGRESS_EVERY === 0) {
      const all = formatWhole(bills.length);
      onRetry(texts.importing.progress({ done: formatWhole(done), all }));
    }
    await patiently(() => (
      changePaper('POST', `${paperPath(saleId, 'invoices', bidder)}/issue`, {}, onRetry)));
  }
  const accounts = bills.flatMap((bill) => (getsInvoice(bill) ? [] : bill.account ?? []));
  while (accounts.length > 0) {
    const some = accounts.splice(0, REMINDERS_AT_ONCE);
    await patiently(() => send({ accounts: some }, onRetry));
  }
  const left = seen.length - bills.length;
  return [bills.length > 0 && texts.charging.mailed({ count: bills.length }),
    left > 0 && texts.charging.changedBills({ count: left })].filter(Boolean).join(' ');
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
 */
async function send(fields, onRetry) {
  try {
    /** @type {{answer: Api.Reminded}} */
    const { answer } = await write('POST', 'api/settlement/reminders', fields, onRetry);
    return answer;
  } catch (error) {
    throw isRefusal(error, 404) ? new RequestError(texts.mails.noServer, 404) : error;
  }
}
