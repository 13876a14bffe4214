// Asks the staff when the server refuses to sell one object twice.

import { isRefusal } from '../../connection/requests.js';
import { confirm } from '../../parts/confirmation.js';
import { texts } from '../../texts/staff_texts.js';

/**
 * Sends a request, and repeats it with `sell_twice` if the user insists. Otherwise it resolves with
 * null.
 * @template Result
 * @param {(decided: {sell_twice?: boolean}) => Promise<Result | null>} send
 * @returns {Promise<Result | null>}
 */
export async function withTwiceDecided(send) {
  try {
    return await send({});
  } catch (error) {
    if (!isRefusal(error, 'sold_twice')) throw error;
    const insists = await confirm({
      title: texts.selling.twiceTitle, action: texts.selling.sellTwice, danger: true,
      body: `${texts.selling.twice} ${texts.selling.twiceHint}`,
    });
    return insists ? send({ sell_twice: true }) : null;
  }
}
