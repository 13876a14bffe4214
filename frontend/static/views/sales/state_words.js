// The state of a sale in words.

import { formatTime } from '../../format/locale.js';
import { texts } from '../../texts/staff_texts.js';

/** @type {Record<string, string>} */
const STATES = {
  PREVIEW: texts.staff.preview, OPEN: texts.staff.isOpen, PAUSED: texts.staff.paused,
  CLOSED: texts.staff.closed,
};

/** @param {import('../frame/sale_field.js').Sale} sale */
export function stateWords({ state, opens_at: opens, closes_at: closes }) {
  const words = [STATES[state] ?? state];
  if (state === 'PREVIEW' && opens) words.push(texts.staff.opensAt({ time: formatTime(opens) }));
  if (['PREVIEW', 'OPEN'].includes(state) && closes) {
    words.push(texts.staff.endsFrom({ time: formatTime(closes) }));
  }
  return words.join(' · ');
}
