// The state of a sale in words.

import { formatTime } from '../../format/locale.js';
import { texts } from '../../texts/staff_texts.js';

/** @type {Record<string, string>} */
const STATES = {
  PREVIEW: texts.staff.preview, OPEN: texts.staff.isOpen, PAUSED: texts.staff.paused,
  CLOSED: texts.staff.closed,
};

/** @param {Api.Sale} sale */
export function stateWords(sale) {
  return [stateWord(sale), ...timeWords(sale)].join(' · ');
}

/** @param {Api.Sale} sale */
export function stateWord({ state }) {
  return STATES[state] ?? state;
}

/**
 * When the sale opens and when it ends, as far as that is set and still to come.
 * @param {Api.Sale} sale
 */
export function timeWords({ state, opens_at: opens, closes_at: closes }) {
  const words = [];
  if (state === 'PREVIEW' && opens) words.push(texts.staff.opensAt({ time: formatTime(opens) }));
  if (['PREVIEW', 'OPEN'].includes(state) && closes) {
    words.push(texts.staff.endsFrom({ time: formatTime(closes) }));
  }
  return words;
}
