// Describes an event in a sentence of the user's language.

import { formatMoneyBriefly, formatPrice, formatTime } from '../../../format/locale.js';
import { shortened } from '../../../format/text.js';
import { TEXT_SHOWN } from '../../../limits.js';
import { correctionInWords } from '../../../parts/correction_words.js';
import { element } from '../../../parts/element.js';
import { actWords } from '../../../parts/live_words.js';
import { displayName } from '../../../state/account_names.js';
import { correctionAt, winnerOf } from '../../../state/auction.js';
import { texts } from '../../../texts/texts.js';

const NAME_SHOWN = 40;
const SENTENCE_SHOWN = 120;

export const EVENT_TYPES = {
  created: texts.history.created, edited: texts.history.edited, opened: texts.history.opened,
  bid: texts.history.bid, extended: texts.history.extended, retracted: texts.history.retracted,
  closed: texts.history.closed, ended: texts.history.ended, settled: texts.history.settled,
  paused: texts.history.paused, corrected: texts.history.corrected, live: texts.live.title,
};

// Returns nodes and strings for append(). auction: undefined if it is not in the store.
export function sentenceOf(event, auction) {
  return [wordsOf(event, auction, (value) => element('strong', {
    className: 'data', textContent: shortened(value, TEXT_SHOWN),
  }))].flat();
}

export function plainSentenceOf(event, auction) {
  return wordsOf(event, auction, (value) => value);
}

// For a short list without a column for the lot. Returns nodes and strings for append().
export function sentenceWithLot(event, auction) {
  const { event_type: type, bid, payload } = event;
  const lot = element('span', { className: 'data' },
    shortened(auction?.name ?? `#${event.auction_id}`, NAME_SHOWN));
  const person = (name) => (
    element('strong', { className: 'data' }, shortened(displayName(name), NAME_SHOWN)));
  const money = (amount) => formatMoneyBriefly(amount, auction?.currency);
  if (bid !== null) {
    return texts.plain.eventBid({ bidder: person(bid.bidder), amount: money(bid.amount), lot });
  }
  if (type === 'created' && auction !== undefined && !auction.rules?.opens_at) {
    return texts.plain.eventOpened({ lot, amount: money(auction.starting_bid) });
  }
  // After a correction, the lot's price is no longer that of the event's winner.
  const isWon = ['closed', 'ended'].includes(type) && payload !== '';
  if (isWon && auction !== undefined && winnerOf(auction) === payload) {
    const amount = money(auction.rules?.price ?? auction.current_bid);
    return texts.plain.eventSold({ lot, winner: person(payload), amount });
  }
  return texts.plain.eventOther({ lot, event: element('span', { className: 'data' },
    shortened(plainSentenceOf(event, auction), SENTENCE_SHOWN)) });
}

// marked(value) returns the node or string that stands for a name, an amount or a time.
function wordsOf(event, auction, marked) {
  const { event_type: type, payload, bid, retraction, act } = event;
  const money = (amount) => marked(formatPrice(amount, auction?.currency));
  const name = (bidder) => marked(displayName(bidder, auction?.sale_id));
  const end = (won, unsold) => {
    if (payload !== '') return won({ winner: name(payload) });
    return auction?.cancelled ? texts.history.eventCancelled : unsold;
  };
  switch (type) {
    case 'created': return texts.history.eventCreated;
    case 'opened': return texts.history.eventOpened;
    case 'edited': return texts.history.eventEdited;
    case 'bid': return bid === null ? marked(payload)
      : texts.history.eventBid({ bidder: name(bid.bidder), amount: money(bid.amount) });
    case 'extended':
      return texts.history.eventExtended({ time: marked(formatTime(Number(payload))) });
    case 'retracted': return retraction === null ? marked(payload) : texts.history.eventRetracted(
      { bidder: name(retraction.bidder), amount: money(retraction.amount) });
    case 'closed': return end(texts.history.eventClosedWon, texts.history.eventClosedUnsold);
    case 'ended': return end(texts.history.eventEndedWon, texts.history.eventEndedUnsold);
    case 'settled': return texts.history.eventSettled;
    case 'paused': return texts.history.eventPaused;
    case 'corrected': return wordsOfCorrection(event.timestamp, auction, marked);
    case 'live': return marked(act === null ? payload : actWords(act, auction?.currency ?? null));
    default: return marked(`${type} ${payload}`);
  }
}

// The payload is English, so the words come from the lot's list of corrections.
function wordsOfCorrection(timestamp, auction, marked) {
  const correction = auction && correctionAt(auction, timestamp);
  return correction === undefined ? texts.corrections.corrected
    : marked(correctionInWords(correction, auction.currency, auction.sale_id));
}
