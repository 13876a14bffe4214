// Announces new prices to screen readers: of the auction whose page is open, and of those on which
// the user bids.

import { formatPrice, formatTime } from '../../../../format/locale.js';
import { shortened } from '../../../../format/text.js';
import { ANNOUNCE_MS } from '../../../../limits.js';
import { displayName } from '../../../../state/account_names.js';
import { hasBids, isOpen } from '../../../../state/auction.js';
import { texts } from '../../../../texts/texts.js';

const NAME_SHOWN = 60;

export class PriceAnnouncements {
  constructor({ store, standings }, openId) {
    const announcer = new Announcer();
    store.listen({
      auction: (before, after) => {
        if (before === undefined) return;
        if (after.id !== openId() && standings.of(after) === null) return;
        announcer.announce(after.id, () => sentenceFor(store.auction(after.id) ?? after));
      },
    });
  }
}

function sentenceFor(auction) {
  const name = shortened(auction.name, NAME_SHOWN);
  if (!isOpen(auction)) return texts.notices.announceOver({ lot: name });
  const price = formatPrice(auction.current_bid, auction.currency);
  if (!hasBids(auction)) return texts.notices.announceOpen({ lot: name, price });
  const leader = shortened(displayName(auction.highest_bidder, auction.sale_id), NAME_SHOWN);
  const announcement = texts.notices.announcePrice({ lot: name, price, leader });
  if (!(auction.rules?.extensions > 0)) return announcement;
  return `${announcement} ${texts.notices.announceExtended(
    { time: formatTime(auction.closing_time) })}`;
}

class Announcer {
  #region = document.getElementById('announcer');
  #waiting = new Map(); // by auction, oldest first
  #timer = null;

  // sentence() is called when the announcement is made.
  announce(id, sentence) {
    this.#waiting.delete(id);
    this.#waiting.set(id, sentence);
    this.#timer ??= setTimeout(() => this.#speak(), ANNOUNCE_MS / 3);
  }

  #speak() {
    this.#timer = null;
    const [[, sentence]] = this.#waiting;
    const more = this.#waiting.size - 1;
    // The other changes are counted, not queued: they would be outdated before their turn.
    this.#waiting.clear();
    const others = more > 0 ? ` ${texts.notices.announceOthers({ count: more })}` : '';
    this.#region.textContent = sentence() + others;
    this.#timer = setTimeout(() => {
      this.#timer = null;
      if (this.#waiting.size > 0) this.#speak();
    }, ANNOUNCE_MS);
  }
}
