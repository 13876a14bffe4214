// The name, the state and the address of a sale, as guests see them.

import { serverClock } from '../connection/server_clock.js';
import { formatEventTime, formatFullTime } from '../format/locale.js';
import { LONGEST_EVENT_SECONDS } from '../limits.js';
import { texts } from '../texts/texts.js';
import { hashOf } from './router.js';

/** @typedef {import('../state/sales.js').Sale} Sale */

/** @param {string | null} chosen see Sales.chosen */
export function listHashOf(chosen) {
  return hashOf(chosen === null ? ['auctions'] : ['sales', chosen]);
}

/**
 * @param {Sale} sale
 * @param {'event' | 'give' | 'tickets' | 'ticket'} page
 */
export function saleHashOf({ id }, page) {
  return hashOf(['sales', id, page]);
}

/**
 * The name of the tab with a sale's items.
 * @param {Sale} sale
 */
export function itemsTabOf({ appeal_count: appeals, ticket_count: tickets }) {
  if (appeals) return texts.items.give;
  return tickets ? texts.items.tickets : texts.items.buy;
}

/**
 * "Saturday 6 February at 19:00 · The Great Hall"; '' if the sale has neither.
 * @param {Sale} sale
 * @param {Model['house']} house
 */
export function whenAndWhere({ starts_at: start, place, time_zone: zone }, { profile }) {
  return [start && formatEventTime(start, zone ?? profile.time_zone ?? undefined), place]
    .filter(Boolean).join(' · ');
}

/**
 * Whether the event is over for a ticket with this end of its offer. The server knows the time
 * only if the organiser has entered one.
 * @param {Sale} sale
 * @param {number | null | undefined} until
 */
export function isEventOver({ starts_at: start, ends_at: end }, until) {
  const guessed = start && !until ? start + LONGEST_EVENT_SECONDS : Infinity;
  return serverClock.now() >= (end ?? guessed);
}

/** @param {Sale} sale */
export function offersTickets(sale) {
  return sale.sells_tickets === true && !isEventOver(sale, sale.tickets_until);
}

/** @param {{name: string, rehearsal?: boolean}} sale */
export function saleNameOf({ name, rehearsal }) {
  return rehearsal ? texts.sales.rehearsal({ name }) : name;
}

/**
 * A sentence about a sale that takes no bids; '' for an open one.
 * @param {Sale} sale
 */
export function saleStateOf({ state, opens_at: opensAt }) {
  if (state === 'PREVIEW') {
    return opensAt ? texts.sales.opens({ time: formatFullTime(opensAt) }) : texts.sales.preview;
  }
  if (state === 'PAUSED') return texts.sales.paused;
  return state === 'CLOSED' ? texts.sales.closed : '';
}
