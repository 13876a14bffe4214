// Asks the staff when the server refuses to sell one object twice.

import { isRefusal } from '../../../../connection/requests.js';
import { confirm } from '../../../../parts/confirmation.js';
import { texts } from '../../../../texts/staff_texts.js';

/**
 * Sends a request, and repeats it with `sell_twice` if the user insists. Otherwise it resolves with
 * null.
 * @template Result
 * @param {(decided: {sell_twice?: boolean}) => Promise<Result | null>} send
 * @param {import('../../../../parts/form_status.js').FormStatus} [status]
 *   is blank during the question
 * @returns {Promise<Result | null>}
 */
export async function withTwiceDecided(send, status) {
  try {
    return await send({});
  } catch (error) {
    if (!isRefusal(error, 'sold_twice')) throw error;
    status?.show('');
    const insists = await confirm({
      title: texts.selling.twiceTitle, action: texts.selling.sellTwice, danger: true,
      body: `${texts.selling.twice} ${texts.selling.twiceHint}`,
    });
    if (!insists) return null;
    status?.show(texts.shell.sending, 'waiting');
    return send({ sell_twice: true });
  }
}
