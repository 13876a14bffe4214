// Releases the seats that guests who are not approved have taken without paying.

import { salePath, write } from '../../../../connection/writes.js';
import { check } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { texts } from '../../../../texts/staff_texts.js';

/**
 * Asks twice: for the kinds of tickets, and then with the number of their seats. Resolves with
 * words, or with null if the user cancels.
 * @param {Api.Sale} sale
 * @returns {Promise<string | null>}
 */
export function askToReleaseTickets({ id }) {
  const boxes = [
    check('unpaid', texts.ticketing.unpaidKind, true), check('held', texts.ticketing.heldKind),
    check('free', texts.ticketing.freeKind),
  ];
  const none = element('p', { className: 'field-warning', role: 'status' });
  return askAndSend({
    title: texts.ticketing.release, action: texts.ticketing.countSeats,
    content: [texts.ticketing.releaseHint, ...boxes.map(({ root }) => root), none],
    read: () => boxes.filter(({ control }) => control.checked).map(({ control }) => control.name),
    send: async (kinds, onRetry, status) => {
      const count = kinds.length === 0 ? 0 : await release(id, { kinds, preview: true }, onRetry);
      status.show('');
      none.textContent = count === 0 ? texts.ticketing.noneToRelease : '';
      return count === 0 ? null : confirmRelease(id, kinds, count);
    },
  });
}

/**
 * @param {string} saleId
 * @param {string[]} kinds
 * @param {number} count
 */
function confirmRelease(saleId, kinds, count) {
  const action = texts.ticketing.releaseSeats({ count });
  return askAndSend({
    title: `${action}?`, action, danger: true, content: [texts.ticketing.releaseWarning],
    send: async (_, onRetry) => texts.ticketing.released(
      { count: await release(saleId, { kinds }, onRetry) }),
  });
}

/**
 * Resolves with the number of seats.
 * @param {string} saleId
 * @param {{kinds: string[], preview?: true}} fields
 * @param {OnRetry} onRetry
 */
async function release(saleId, fields, onRetry) {
  /** @type {{answer: {seats: number}}} */
  const { answer } = await write('POST', `${salePath(saleId)}/tickets/release`, fields, onRetry);
  return answer.seats;
}
