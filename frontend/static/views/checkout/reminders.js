// The button that mails a reminder to everybody who owes the house money.

import { readAccounts } from '../../connection/reads.js';
import { isRefusal, RequestError } from '../../connection/requests.js';
import { write } from '../../connection/writes.js';
import { button } from '../../parts/controls.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { texts } from '../../texts/staff_texts.js';
import { guestWords } from '../guest_fields/guest_field.js';

/** @param {(words: string) => void} show is called with the result */
export function reminderButton(show) {
  return button(texts.settlement.remind, async () => {
    const words = await askAndSend({
      title: texts.settlement.remindTitle, action: texts.settlement.remind,
      content: [texts.settlement.remindHint], send: (_, onRetry) => remind(onRetry),
    });
    if (words !== null) show(words);
  });
}

/** @param {OnRetry} onRetry */
async function remind(onRetry) {
  // Read the names first: if that failed after the mails were sent, the user would send them again.
  const names = new Map((await readAccounts()).map((one) => [`#${one.number}`, guestWords(one)]));
  try {
    /** @type {{answer: {reminded: number, unreachable?: string[]}}} */
    const { answer } = await write('POST', 'api/settlement/reminders', {}, onRetry);
    const words = texts.settlement.reminded({ count: answer.reminded });
    const list = answer.unreachable?.map((bidder) => names.get(bidder) ?? bidder).join(', ');
    return list ? `${words} ${texts.settlement.unreachable({ names: list })}` : words;
  } catch (error) {
    const hasNoServer = isRefusal(error, 404);
    throw hasNoServer ? new RequestError(texts.mails.noServer, 404) : error;
  }
}
