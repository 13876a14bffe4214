// Badges with the status of a lot and the standing of the user.

import { shortened } from '../format/text.js';
import { isPaused, isScheduled } from '../state/rules.js';
import { texts } from '../texts/texts.js';
import { element, setData, setText } from './element.js';

const STATUS_WORDS = {
  SCHEDULED: texts.lot.scheduled, OPEN: texts.lot.open, CLOSED: texts.lot.closed,
  ENDED: texts.lot.ended, SOLD: texts.lot.sold, UNSOLD: texts.lot.unsold,
  CANCELLED: texts.lot.cancelled, PAUSED: texts.lot.paused,
};
const STANDING_WORDS = {
  leading: texts.lot.leading, outbid: texts.lot.outbid, waiting: texts.lot.waiting,
  voided: texts.lot.bidVoided, won: texts.lot.won, lost: texts.lot.lost,
};

// A lead below the reserve wins nothing, and nobody has lost a lot whose result was voided.
export function standingWordOf(standing, { rules, isVoided }) {
  if (standing === 'lost' && isVoided) return texts.corrections.voidResult;
  const isBelow = standing === 'leading' && rules?.reserve_met === false;
  return isBelow ? texts.lot.leadingBelow : STANDING_WORDS[standing] ?? '';
}

// The maximum length of a status that this page does not know.
const STATUS_SHOWN = 16;

export class Badge {
  #standings;
  #status = element('span', { className: 'badge' });
  #standing = element('span', { className: 'badge badge-standing' });

  constructor(standings) {
    this.#standings = standings;
    this.root = element('div', { className: 'badges' }, this.#standing, this.#status);
  }

  draw(auction) {
    let status = auction.rules?.outcome || auction.status;
    if (isScheduled(auction)) status = 'SCHEDULED';
    if (isPaused(auction)) status = 'PAUSED';
    if (auction.cancelled) status = 'CANCELLED';
    setText(this.#status, STATUS_WORDS[status] ?? shortened(status, STATUS_SHOWN));
    setData(this.#status, 'status', status);
    const standing = this.#standings.of(auction);
    this.#standing.hidden = standing === null;
    if (standing === null) return;
    setText(this.#standing, standingWordOf(standing, auction));
    setData(this.#standing, 'standing', standing);
  }
}
