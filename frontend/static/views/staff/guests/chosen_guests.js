// What the desk can do with many guests at once.

import {
  changeGuests, lacksLimit, marksComing, readGuests, removeGuest,
} from '../../../connection/guests.js';
import { formatWhole } from '../../../format/locale.js';
import { TABLE_BYTES } from '../../../limits.js';
import { checkLength, select, textInput } from '../../../parts/controls.js';
import { element } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { askAndSend } from '../../../parts/form_dialog.js';
import { texts } from '../../../texts/staff_texts.js';
import { SaleLimitField } from './fields/sale_limit_field.js';
import { tableField } from './guest_dialog.js';

/** @typedef {import('../../../connection/guests.js').Guest} Guest */
/** @typedef {import('../../../state/sales.js').Sale} Sale */
/**
 * Resolves with a sentence about the result, or with null if the user cancels.
 * @typedef {(model: Model, sale: Sale, guests: Guest[]) => Promise<string | null>} Job
 */

/** @type {Job} */
export function askToChange(model, sale, guests) {
  /** @type {Record<string, string>} */
  const choices = {
    limit: texts.account.limit, table: texts.guests.table, paddle: texts.guests.numberPaddles,
    here: texts.guests.checkIn, away: texts.guests.checkOut,
    ...marksComing(sale) && { coming: texts.guests.coming, invited: texts.guests.onlyInvited },
  };
  const what = new Field(texts.staff.what, select('what', choices));
  const limit = new SaleLimitField(model);
  limit.follow(sale);
  const table = tableField('');
  const first = new Field(texts.operators.firstPaddle,
    textInput('paddle', { inputMode: 'numeric' }),
    texts.guests.numberHint);
  const waiting = guests.filter(lacksLimit).length;
  const question = element('p', { textContent: texts.guests.limitOfWaiting({ count: waiting }) });
  const show = () => {
    for (const [name, { root }] of Object.entries({ limit, table, paddle: first })) {
      root.hidden = what.value !== name;
    }
    question.hidden = what.value !== 'here' || waiting === 0;
    limit.root.hidden &&= question.hidden;
  };
  what.control.addEventListener('change', show);
  show();
  /** @type {Record<string, () => Omit<Api.GuestChange, 'account'> | null>} */
  const readers = {
    limit: () => {
      const amount = limit.read();
      return amount === undefined ? null : { limit: amount };
    },
    table: () => (checkLength(table, TABLE_BYTES) ? { table: table.value.trim() || null } : null),
    paddle: () => (first.showProblem(/^\d{1,9}$/.test(first.value.trim()) ? null
      : texts.operators.firstPaddleWanted) ? { paddle: first.value.trim() } : null),
    here: () => {
      const amount = waiting === 0 ? 0 : limit.read();
      if (amount === undefined) return null;
      return { checked_in: true, ...amount !== 0 && { limit: amount } };
    },
    away: () => ({ checked_in: false }),
    coming: () => ({ coming: true }),
    invited: () => ({ coming: false }),
  };
  return askAndSend({
    title: texts.guests.changeTitle({ count: guests.length }), action: texts.account.save,
    content: [what.root, question, limit.root, table.root, first.root],
    read: () => readers[what.value](),
    send: async (fields, onRetry) => {
      const changes = typeof fields.paddle === 'string'
        ? await numbered(sale, guests, fields.paddle)
        : guests.map((guest) => ({
          account: guest.number,
          ...fields.checked_in && !lacksLimit(guest) ? { checked_in: true } : fields,
        }));
      await changeGuests(sale.id, changes, onRetry);
      if (typeof fields.limit !== 'string' && fields.limit !== undefined) {
        await limit.keep(fields.limit, onRetry);
      }
      return texts.guests.changed({ count: changes.length });
    },
  });
}

/**
 * Assigns free paddles, counting from `first`. Guests who have a paddle keep it, so that no printed
 * paddle changes its owner.
 * @param {Sale} sale
 * @param {Guest[]} guests
 * @param {string} first
 */
async function numbered(sale, guests, first) {
  const all = sale.has_paddles ? await readGuests(sale.id) : [];
  const taken = new Set(all.flatMap((one) => [one.paddle, ...one.other_paddles ?? []]).map(Number));
  const served = new Set(all.filter(({ paddle }) => paddle).map(({ number }) => number));
  let next = Number(first) - 1;
  return guests.filter(({ number }) => !served.has(number)).map(({ number }) => {
    do next += 1; while (taken.has(next));
    return { account: number, paddle: String(next).padStart(first.length, '0') };
  });
}

/** @type {Job} */
export function askToInvite(_, sale, guests) {
  const addressed = guests.filter(({ email }) => email);
  const reachable = addressed.filter(({ unsubscribed }) => !unsubscribed);
  const refusing = addressed.length - reachable.length;
  const again = reachable.filter(({ invited }) => invited).length;
  const without = guests.length - addressed.length;
  return askAndSend({
    title: texts.guests.inviteTitle({ count: reachable.length }), action: texts.guests.invite,
    content: [texts.guests.inviteHint,
      ...without > 0 ? [texts.guests.withoutEmail({ count: without })] : [],
      ...refusing > 0 ? [texts.ticketing.unsubscribed({ count: refusing })] : [],
      ...again > 0 ? [texts.guests.invitedBefore({ count: again })] : []],
    send: async (_entries, onRetry) => {
      await changeGuests(sale.id,
        reachable.map(({ number }) => ({ account: number, invite: true })), onRetry);
      return texts.guests.invitations({ count: reachable.length });
    },
  });
}

/** @type {Job} */
export function askToSendTickets(_, sale, guests) {
  const holders = guests.filter(({ email, tickets }) => email && tickets);
  const others = guests.length - holders.length;
  const words = texts.guests.getTickets({ count: holders.length });
  return askAndSend({
    title: texts.guests.sendTickets, action: texts.guests.sendTickets,
    content: [words, ...others > 0 ? [texts.guests.getNoTickets({ count: others })] : []],
    send: async (_entries, onRetry) => {
      await changeGuests(sale.id,
        holders.map(({ number }) => ({ account: number, send_ticket: true })), onRetry);
      return words;
    },
  });
}

/** @type {Job} */
export function askToRemove(_, sale, guests) {
  const listed = guests.filter((guest) => guest.listed);
  const active = listed.filter((guest) => guest.has_bid).length;
  let done = 0; // a second attempt goes on from here
  return askAndSend({
    title: texts.guests.removeTitle({ count: listed.length }), action: texts.guests.remove,
    danger: true,
    content: [texts.guests.removeHint, ...active > 0 ? [texts.guests.haveBids({ count: active })]
      : []],
    send: async (_entries, onRetry, status) => {
      for (; done < listed.length; done += 1) {
        status.show(`${formatWhole(done)} / ${formatWhole(listed.length)}`, 'waiting');
        await removeGuest(sale.id, listed[done].number, onRetry);
      }
      return texts.guests.wereRemoved({ count: listed.length });
    },
  });
}
