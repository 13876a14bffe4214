// When the bidding of a sale opens and ends. These times follow the event's, unless the user has
// entered others.

import { localTimeOf, readLocalTime } from '../../../format/dates.js';
import { formatEventTime } from '../../../format/locale.js';
import { TimeField } from '../../../parts/controls.js';
import { element, setText } from '../../../parts/element.js';
import { texts } from '../../../texts/staff_texts.js';
import { hasTimedLots } from './state_words.js';

const CHECKOUT_SECONDS = 3_600; // between the end of the first lot and that of the event

/** @typedef {import('./event_fields.js').Event} Event */

export class BiddingTimes {
  opens = new TimeField(texts.selling.opens, 'sale_opens_at', texts.staff.opensHint)
    .sentAs('opens_at');
  closes = new TimeField(texts.staff.closes, 'closes_at', texts.staff.closesHint);
  /** Says what has followed. It belongs beside the event's times. */
  note = element('p', { className: 'bidding-times', ariaLive: 'polite' });
  /** @type {Api.Sale | null} */
  #sale = null;
  /** @type {Set<TimeField>} */
  #entered = new Set();

  constructor() {
    for (const field of [this.opens, this.closes]) {
      field.control.addEventListener('input', () => {
        this.#entered.add(field);
        setText(this.note, '');
      });
    }
  }

  /** @param {Api.Sale | null} sale null for a new one */
  show(sale) {
    this.#sale = sale;
    this.#entered.clear();
    setText(this.note, '');
    write(this.opens, sale?.opens_at);
    write(this.closes, sale?.closes_at);
    this.opens.control.disabled = sale !== null && sale.state !== 'PREVIEW';
  }

  /**
   * Returns true if a saved sale gets other times by this.
   * @param {Event} event as it is in the form
   * @param {number} now
   */
  follow(event, now) {
    const sale = this.#sale;
    const { opens_at: opens, closes_at: closes } = timesFor(event, sale, now);
    /** @type {[TimeField, number | null | undefined, typeof texts.announcing.opensNow][]} */
    const rows = [[this.opens, opens, texts.announcing.opensNow],
      [this.closes, closes, texts.announcing.closesNow]];
    const saved = [sale?.opens_at, sale?.closes_at];
    const sentences = rows.flatMap(([field, time, words], i) => {
      if (this.#entered.has(field)) return [];
      write(field, time);
      const isNews = sale !== null && time && time !== saved[i];
      return isNews ? [words({ time: formatEventTime(time, undefined) })] : [];
    });
    setText(this.note, sentences.join(' '));
    return sentences.length > 0;
  }
}

/**
 * @param {TimeField} field
 * @param {number | null | undefined} time
 */
function write(field, time) {
  field.clear();
  field.control.value = time ? localTimeOf(time) : '';
}

/**
 * @param {Event} event
 * @param {Api.Sale | null} sale
 * @param {number} now
 * @returns {Partial<Pick<Api.Sale, 'opens_at' | 'closes_at'>>}
 */
function timesFor({ starts_at: start, ends_at: end }, sale, now) {
  const proposed = end && end - CHECKOUT_SECONDS > now ? end - CHECKOUT_SECONDS : null;
  if (sale === null) return { closes_at: proposed };
  const { starts_at: former, opens_at: opens, closes_at: closes, state } = sale;
  if (!start || state === 'CLOSED') return sale;
  const isPreview = state === 'PREVIEW';
  if (!former) {
    // An unlisted sale, such as a copy, may have an end that was guessed before the date was known.
    const isGuess = !sale.listed && closes && (closes <= start || closes > (end ?? Infinity));
    const takesProposal = isPreview && proposed !== null && (!closes || isGuess);
    return { opens_at: opens, closes_at: takesProposal ? proposed : closes };
  }
  if (localTimeOf(former) === localTimeOf(start)) return sale;
  const isEndToCome = closes && (isPreview || closes > now || hasTimedLots(sale));
  return {
    opens_at: opens && isPreview ? movedAlong(opens, former, start) : opens,
    closes_at: isEndToCome ? movedAlong(closes, former, start) : closes,
  };
}

/**
 * Counts by the wall clock, so that 22:00 stays 22:00 if the clocks change in between.
 * @param {number} time
 * @param {number} from
 * @param {number} to
 */
function movedAlong(time, from, to) {
  const onWall = (/** @type {number} */ one) => Date.parse(`${localTimeOf(one)}Z`);
  const moved = new Date(onWall(time) + onWall(to) - onWall(from)).toISOString().slice(0, 16);
  return readLocalTime(moved).at ?? time;
}
