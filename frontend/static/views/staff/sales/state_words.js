// The state of a sale in words.

import { formatMinute, formatRelative, formatTime } from '../../../format/locale.js';
import { texts } from '../../../texts/staff_texts.js';

/** @type {Record<string, string>} */
const STATES = {
  PREVIEW: texts.staff.preview, OPEN: texts.staff.isOpen, PAUSED: texts.staff.paused,
  CLOSED: texts.staff.closed,
};

const JUST_NOW_SECONDS = 10;

/** @param {Api.Sale} sale */
export function stateWords(sale) {
  return [stateWord(sale), ...timeWords(sale)].join(' · ');
}

/** @param {Api.Sale} sale */
export function stateWord({ state }) {
  return STATES[state] ?? state;
}

/**
 * True while lots that are not live are open, or still to open.
 * @param {Api.Sale} sale
 */
export function hasTimedLots({ open_lots: open, live_lots: live = 0 }) {
  return open > live;
}

/**
 * When the sale opens and when it ends, as far as that is set and still to come.
 * @param {Api.Sale} sale
 * @param {number} [now] adds the time that remains until the end
 */
export function timeWords(sale, now = Infinity) {
  const { state, opens_at: opens, closes_at: closes } = sale;
  const words = [];
  if (state === 'PREVIEW' && opens) words.push(texts.staff.opensAt({ time: minuteWords(opens) }));
  if (closes && (state === 'PREVIEW' || (state === 'OPEN' && hasTimedLots(sale)))) {
    const left = closes > now ? `, ${formatRelative(closes - now)}` : '';
    words.push(texts.staff.endsFrom({ time: minuteWords(closes) }) + left);
  }
  return words;
}

/**
 * "3 minutes ago". Within the first minute it changes only every ten seconds.
 * @param {number} time
 * @param {number} now
 */
export function agoWords(time, now) {
  const seconds = Math.floor((now - time) / JUST_NOW_SECONDS) * JUST_NOW_SECONDS;
  return seconds <= 0 ? texts.overview.justNow : formatRelative(-seconds);
}

/**
 * With the date, unless that is today.
 * @param {number} time
 */
export function minuteWords(time) {
  const isToday = new Date(time * 1000).toDateString() === new Date().toDateString();
  return isToday ? formatMinute(time) : formatTime(time);
}
