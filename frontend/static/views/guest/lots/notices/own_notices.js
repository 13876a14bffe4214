// Decides which notices the user gets. Changes of their standings cover the auctions in the store,
// also changes since the last visit. The server's notices cover extensions and auctions that are
// not in the store.

import { updateIdentity } from '../../../../connection/session.js';
import { formatPrice, formatTime } from '../../../../format/locale.js';
import { shortened } from '../../../../format/text.js';
import { NOTICES_REMEMBERED } from '../../../../limits.js';
import { dueWords } from '../../../../parts/fee_words.js';
import { hashOf } from '../../../../parts/router.js';
import { displayName, NAME_PENDING } from '../../../../state/account_names.js';
import { hasBids, isOpen, isSold, winnerOf } from '../../../../state/auction.js';
import { texts } from '../../../../texts/texts.js';

const NAME_SHOWN = 80;
const KINDS = ['outbid', 'extended', 'won', 'lost', 'unsold', 'offered', 'corrected'];
const CORRECTED_WORDS = new Map([
  ['bid_voided', texts.lot.ownVoided], ['maximum_shown', texts.notices.maximumShown],
  ['result_changed', texts.notices.resultChanged], ['amended', texts.notices.amended],
  ['bid_undone', texts.live.bidUndone], ['bid_restored', texts.live.bidRestored],
  ['hammer_undone', texts.live.hammerUndone],
]);

export class OwnNotices {
  #model;
  #notices;
  #openId;
  #seen = new Set(); // notices from the server; a resumed stream may repeat them

  // model.backlog must be set before the first notice. openId() returns the auction whose page is
  // open.
  constructor(model, notices, openId) {
    this.#model = model;
    this.#notices = notices;
    this.#openId = openId;
    model.standings.listen((...change) => this.#handleStanding(...change));
  }

  // text: a notice as JSON. Most are for other users.
  async handle(text) {
    const { identity, standings, watchList, stream } = this.#model;
    const notice = readNotice(text);
    if (notice === null) return;
    const isOthers = () => notice.recipient !== '' && !identity.is(notice.recipient);
    // A narrow stream has only the user's notices, so another number is that of a merged account.
    if (stream.isNarrow && identity.account !== null && isOthers()) await updateIdentity(identity);
    if (isOthers() || this.#isRepeated(notice)) return;
    const known = standings.has(notice.id);
    const follows = notice.kind === 'corrected' ? watchList.has(notice.id) : known;
    if (notice.recipient === '' && !follows) return;
    if (notice.kind === 'corrected') {
      this.#showCorrection(notice);
    } else if (notice.kind === 'extended') {
      this.#showExtension(notice);
    } else if (notice.kind === 'offered') {
      this.#showOffer(notice);
    } else if (notice.reason === 'overruled') {
      this.#showOverruled(notice);
    } else if (!known) {
      this.#showUnknown(notice);
    } // otherwise the change of the standing shows a notice
  }

  // The user has bid on this auction with another browser.
  async #showUnknown({ id, kind }) {
    const { standings, backlog, store } = this.#model;
    standings.join(id);
    await backlog.readMine();
    const auction = store.auction(id);
    const standing = auction === undefined ? null : standings.of(auction);
    if (kind === 'outbid' && standing === 'outbid') this.#showOutbid(auction);
    if (standing !== null && !isOpen(auction)) this.#showEnd(auction, standing);
  }

  #handleStanding(auction, before, after) {
    // Without an earlier standing the user has just bought the auction, and the form shows the
    // result; or the house has awarded it for a bid on paper.
    const isNews = before !== undefined || auction.corrections.at(-1)?.kind === 'award';
    const isOver = after === 'won' || after === 'lost';
    // The lot's own page shows where the user stands.
    const isSeen = this.#openId() === auction.id && !document.hidden;
    if (before === 'leading' && after === 'outbid' && hasBids(auction) && !isSeen) {
      this.#showOutbid(auction);
    } else if (after === 'voided') {
      this.#notices.show('corrected', auction, texts.lot.ownVoided);
    } else if (isOver && isNews && this.#openId() !== auction.id) {
      this.#showEnd(auction, after);
    } else {
      this.#notices.withdraw(auction);
    }
  }

  #showOutbid(auction) {
    const leader = nameOf(auction.highest_bidder, auction);
    const price = priceOf(auction);
    this.#notices.show('outbid', auction, leader === NAME_PENDING
      ? texts.notices.outbidPrice({ price }) : texts.notices.outbidWords({ price, leader }));
  }

  #showOverruled({ id, amount }) {
    const auction = this.#model.store.auction(id);
    if (auction === undefined) return;
    this.#notices.show('outbid', { ...auction, href: hashOf(['sales', auction.sale_id, 'live']) },
      texts.live.overruledWords({ amount: formatPrice(amount, auction.currency) }));
  }

  #showEnd(auction, after) {
    const { rules } = auction;
    if (after === 'won') {
      this.#notices.show('won', auction, texts.notices.wonWords({ price: priceOf(auction) }));
    } else if (!isSold(auction)) {
      this.#notices.show('unsold', auction, rules?.reserve_met === false
        ? texts.notices.reserveWords : texts.notices.unsoldWords);
    } else {
      const winner = winnerOf(auction);
      this.#notices.show('lost', auction,
        texts.notices.lostWords({ price: priceOf(auction), winner: nameOf(winner, auction) }));
    }
  }

  // A visible auction shows its new end, and an extension must not replace a more important notice.
  #showExtension(notice) {
    const { id } = notice;
    if (this.#openId() === id || isInView(id) || this.#notices.has(id)) return;
    const auction = this.#model.store.auction(id);
    if (auction === undefined) return;
    this.#notices.show('extended', auction,
      texts.notices.extendedWords({ time: formatTime(notice.closingTime) }));
  }

  // A notice for all followers of a lot must not replace one about the user's own bid.
  async #showCorrection({ id, recipient, reason, time, amount }) {
    const { store, standings, backlog } = this.#model;
    if (recipient === '' && (this.#openId() === id || this.#notices.has(id))) return;
    if (recipient !== '' && store.auction(id) === undefined) {
      standings.join(id);
      await backlog.readMine();
    }
    const auction = store.auction(id);
    if (auction === undefined) return;
    if (reason === 'bid_undone') standings.noteTakenBack(id, time, amount);
    if (reason === 'result_changed' && standings.of(auction) === 'won' && this.#notices.has(id)) {
      return;
    }
    this.#notices.show('corrected', auction,
      CORRECTED_WORDS.get(reason) ?? texts.corrections.corrected);
  }

  // The user can answer under "My lots".
  #showOffer({ id, amount }) {
    const auction = this.#model.store.auction(id);
    if (auction === undefined) return;
    this.#notices.show('offered', auction,
      texts.notices.offeredWords({ price: dueWords(auction, amount) }));
  }

  #isRepeated({ eventId, kind, recipient }) {
    const key = JSON.stringify([eventId, kind, recipient]);
    if (this.#seen.has(key)) return true;
    this.#seen.add(key);
    if (this.#seen.size > NOTICES_REMEMBERED) this.#seen.delete(this.#seen.values().next().value);
    return false;
  }
}

// Returns null if a field is missing.
function readNotice(text) {
  let raw;
  try {
    raw = JSON.parse(text);
  } catch {
    return null;
  }
  const valid = KINDS.includes(raw?.kind) && typeof raw.auction_id === 'string'
    && typeof raw.recipient === 'string';
  return valid ? {
    eventId: raw.event_id, kind: raw.kind, id: raw.auction_id, recipient: raw.recipient,
    closingTime: raw.closing_time, amount: raw.amount, reason: raw.reason, time: raw.time,
  } : null;
}

function priceOf(auction) {
  return dueWords(auction, auction.rules?.price ?? auction.current_bid);
}

function nameOf(bidder, auction) {
  return shortened(displayName(bidder, auction.sale_id), NAME_SHOWN);
}

function isInView(id) {
  const card = document.querySelector(`.card[data-auction-id="${CSS.escape(id)}"]`);
  if (card === null || document.hidden) return false;
  const { top, bottom } = card.getBoundingClientRect(); // both are 0 for a hidden card
  return bottom > 0 && top < innerHeight;
}
