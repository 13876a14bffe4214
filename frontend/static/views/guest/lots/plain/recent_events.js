// The newest events of the house, beside the list of lots.

import { formatDay, formatDuration, formatMinute } from '../../../../format/locale.js';
import { RECENT_EVENTS_SHOWN } from '../../../../limits.js';
import { element, newId } from '../../../../parts/element.js';
import { keyed, KeyedList } from '../../../../parts/keyed_list.js';
import { texts } from '../../../../texts/texts.js';
import { sentenceWithLot } from '../../../common/lots/event_words.js';

const MINUTE_SECONDS = 60;
const DAY_SECONDS = 86_400;

export class RecentEvents {
  #model;
  #rows = element('ol');
  #list = new KeyedList(this.#rows);
  #title = element('h3', { id: newId('recent'), textContent: texts.plain.justNow });
  root = element('section', { className: 'recent box' },
    element('div', { className: 'recent-head' },
      this.#title, element('a', { href: '#/history', textContent: texts.shell.history })),
    this.#rows);

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.root.setAttribute('aria-labelledby', this.#title.id);
  }

  draw() {
    const { store, clock } = this.#model;
    this.#list.show(store.events.slice(-RECENT_EVENTS_SHOWN).reverse().map(({ serial, event }) => (
      keyed(serial, element('li', {},
        element('p', {}, ...sentenceWithLot(event, store.auction(event.auction_id))),
        element('time', { className: 'label' }, ageOf(event.timestamp, clock.now())))))));
  }
}

/**
 * @param {number} time
 * @param {number} now
 */
function ageOf(time, now) {
  const seconds = Math.max(0, Math.floor(now - time));
  if (seconds < MINUTE_SECONDS) return formatDuration(seconds);
  return seconds < DAY_SECONDS ? formatMinute(time) : formatDay(time, undefined);
}
