// Sends a bid and describes the result. The description follows the lot, for example after a higher
// bid.

import { assertRequestError } from '../../../connection/requests.js';
import { updateIdentitySoon, updateSecretBids } from '../../../connection/session.js';
import { placeBid } from '../../../connection/writes.js';
import { formatMoneyBriefly, formatPrice } from '../../../format/locale.js';
import { withReserve } from '../../../parts/standing_strip.js';
import { displayName } from '../../../state/account_names.js';
import { isOpen, voidedAt, winnerOf } from '../../../state/auction.js';
import { ownOffer } from '../../../state/own_offers.js';
import { isSealed } from '../../../state/rules.js';
import { texts } from '../../../texts/texts.js';
import { withTerms } from './ask_terms.js';

// Refusals with status 409 that have nothing to do with the price.
const NOT_OF_PRICE = [
  'over_limit', 'sale_paused', 'terms_not_accepted', 'after_hammer', 'maximums_only',
  'restore_waiting',
];

// bid: { bidder, amount } or { bidder, max_amount }. current() returns the lot's latest state.
// Returns { accepted, resultFor(auction) }; resultFor() returns { words, outcome }. A refusal can
// also have isTooLow.
// check() runs first, and may throw a RequestError.
export async function sendBid(auctionId, bid, identity, current, onRetry, check = async () => {}) {
  const lastVoid = voidedAt(current(), identity);
  let hasReadIdentity = false;
  try {
    await check();
    await withTerms(current(), identity, () => placeBid(auctionId, bid, onRetry));
    const isListed = isSealed(current()) ? !identity.hasFreeName : bid.max_amount !== undefined;
    if (isListed && identity.is(bid.bidder)) {
      hasReadIdentity = await updateSecretBids(identity);
      if (!hasReadIdentity) identity.doubtSecretBid(auctionId);
    }
    const standing = ownOffer(current(), identity);
    const describe = identity.is(bid.bidder) ? ownResult : guestResult;
    return {
      accepted: true,
      // A bid that the house has voided since was not beaten.
      resultFor: (auction) => (voidedAt(auction, identity) > lastVoid
        ? { words: '', outcome: 'none' } : describe(auction, bid, standing)),
    };
  } catch (error) {
    assertRequestError(error);
    if (error.code === 'not_done') {
      const amount = formatMoneyBriefly(bid.amount ?? bid.max_amount, current().currency);
      return { accepted: false, resultFor: refused(texts.bid.notPlaced({ amount })) };
    }
    if (error.code === 'off_step') {
      return { accepted: false, resultFor: refused(offStepWords(error, current().currency)) };
    }
    if (NOT_OF_PRICE.includes(error.code)) {
      const resultFor = error.code === 'over_limit' ? overLimit(error, bid, identity, current())
        : refused(error.message);
      return { accepted: false, resultFor };
    }
    const refusal = refusalFor(error, bid.amount ?? bid.max_amount, current());
    return {
      accepted: false, isTooLow: error.code === 'too_low',
      // The leader lacks nothing, for example after pressing twice.
      resultFor: (auction) => (error.status === 409 && isOpen(auction)
        && identity.is(bid.bidder) && identity.is(auction.highest_bidder)
        ? leadsAlready(auction) : refusal(auction)),
    };
  } finally {
    if (identity.account !== null && !hasReadIdentity) updateIdentitySoon(identity);
  }
}

// Outcome `spoken`: only for screen readers, since the page shows the user's standing.
function ownResult(auction, { bidder, amount, max_amount: most }, standing) {
  const money = (value) => formatMoneyBriefly(value, auction.currency);
  const offer = most ?? amount;
  const { current_bid: price, rules } = auction;
  if (!isOpen(auction)) {
    const words = isWinner(auction, bidder)
      ? texts.bid.yours({ price: money(rules?.price ?? price) }) : '';
    return { words, outcome: 'spoken' };
  }
  const higher = standing === null ? null : higherOfferWords(auction, offer, standing.amount);
  if (isSealed(auction)) {
    return higher !== null ? { words: higher, outcome: 'done' }
      : { words: texts.bid.sealedIn({ amount: money(offer) }), outcome: 'spoken' };
  }
  if (!isSame(bidder, auction.highest_bidder)) {
    return { words: texts.bid.beaten({ amount: money(offer) }), outcome: 'beaten' };
  }
  return most !== undefined && higher !== null
    ? { words: withReserve(higher, auction), outcome: 'done' }
    : { words: withReserve(texts.bid.youLead({ price: money(price) }), auction),
      outcome: 'spoken' };
}

// Null if the offer is the one in force. inForce: null if this browser does not know that amount.
function higherOfferWords(auction, offer, inForce) {
  const amount = formatMoneyBriefly(inForce ?? offer, auction.currency);
  if (inForce === null) {
    return (isSealed(auction) ? texts.bid.higherOfBids : texts.bid.higherOfMaximums)({ amount });
  }
  if (inForce <= offer) return null;
  return (isSealed(auction) ? texts.bid.higherStands : texts.bid.stands)({ amount });
}

function guestResult(auction, { bidder, amount, max_amount: most }) {
  const money = (value) => formatMoneyBriefly(value, auction.currency);
  const name = displayName(bidder, auction.sale_id);
  const offer = money(most ?? amount);
  const done = (words) => ({ words, outcome: 'done' });
  const price = money(auction.rules?.price ?? auction.current_bid);
  if (!isOpen(auction)) {
    return done(isWinner(auction, bidder) ? texts.bid.soldTo({ name, price }) : texts.bid.over);
  }
  if (isSealed(auction)) return done(texts.bid.sealedInFor({ name, amount: offer }));
  if (isSame(bidder, auction.highest_bidder)) {
    return done(withReserve(texts.bid.leads({ name, price }), auction));
  }
  return { words: texts.bid.beatenFor({ name, amount: offer }), outcome: 'refused' };
}

function isWinner(auction, bidder) {
  return isSame(bidder, winnerOf(auction));
}

// A lot keeps the spelling of a person's first bid.
function isSame(bidder, other) {
  return bidder.toLowerCase() === other.toLowerCase();
}

function leadsAlready(auction) {
  const price = formatMoneyBriefly(auction.current_bid, auction.currency);
  return { words: withReserve(texts.bid.leadAlready({ price }), auction), outcome: 'done' };
}

export function refused(words) {
  return () => ({ words, outcome: 'refused' });
}

function overLimit(error, { bidder }, identity, auction) {
  if (!identity.is(bidder)) return refused(
    texts.bid.overLimit({ name: displayName(bidder, auction.sale_id) }));
  const left = error.answer?.left ?? 0;
  return refused(left > 0 ? texts.bid.overOwnLimit({ left: formatPrice(left, auction.currency) })
    : texts.errors.overLimit);
}

// The server's answer says that the bid was too low; the lot's state says how high it must be.
function refusalFor(error, amount, auction) {
  if (error.status !== 409) return refused(error.message);
  if (!isOpen(auction)) return refused(texts.bid.over);
  if (auction.rules !== null) return refusalByRules(error, auction.rules);
  return auction.current_bid >= amount ? tooLow : refused(error.message);
}

function tooLow({ current_bid: price, currency }) {
  const least = texts.bid.moreThan({ amount: formatMoneyBriefly(price, currency) });
  return { words: texts.bid.tooLow({ least }), outcome: 'refused' };
}

// For lots with rules the answer contains the lowest valid bid.
function refusalByRules(error, { dutch }) {
  if (error.answer?.ok !== false) return refused(error.message);
  if (dutch) return refused(texts.bid.notFallen);
  const least = Number(error.answer.min_next_bid) || 0;
  return (auction) => ({
    words: texts.bid.tooLow({ least: leastBidInWords(auction, least) }), outcome: 'refused',
  });
}

// error: a refusal with the code `off_step`.
export function offStepWords({ answer }, currency) {
  return stepsInWords([answer?.step_below, answer?.step_above].filter(Boolean), currency);
}

// steps: the valid amounts next to a bid that lies between two steps.
export function stepsInWords(steps, currency) {
  const [below, above] = steps.map((step) => formatMoneyBriefly(step, currency));
  if (below === undefined) return texts.errors.offStep;
  return above === undefined ? texts.bid.nearestStep({ amount: below })
    : texts.bid.betweenSteps({ below, above });
}

// For lots with rules: 'at least $5' or 'more than $5'.
export function leastBidInWords({ current_bid: price, currency, rules }, atLeast = 0) {
  const least = Math.max(atLeast, rules.min_next_bid);
  const isStepless = rules.increments === null && least > price;
  return isStepless ? texts.bid.moreThan({ amount: formatMoneyBriefly(price, currency) })
    : texts.bid.atLeast({ amount: formatMoneyBriefly(least, currency) });
}
