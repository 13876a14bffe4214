// The rules of a lot in sentences.

import { formatFullTime, formatPrice, formatSpan } from '../../../format/locale.js';
import { shortened } from '../../../format/text.js';
import { SOFT_CLOSE_MAX_TIMES, TEXT_SHOWN } from '../../../limits.js';
import { element, setText } from '../../../parts/element.js';
import { feeSentences } from '../../../parts/fee_words.js';
import { fold } from '../../../parts/fold.js';
import { displayName } from '../../../state/account_names.js';
import { hasBids, isOpen } from '../../../state/auction.js';
import {
  EBAY_INCREMENTS, isAtItsLastEnd, isScheduled, isSealed, isSeller,
} from '../../../state/rules.js';
import { texts } from '../../../texts/texts.js';

// The result, the opening, the reserve and the fees stay visible.
export class RulesPanel {
  #visible = element('ul', { className: 'rules-list' });
  #folded = element('ul', { className: 'rules-list' });
  #fold = fold(texts.rules.title, this.#folded);
  #drawn = '';
  root = element('div', { className: 'rules' }, this.#visible, this.#fold);

  draw(auction, fees = {}) {
    const lists = auction.rules === null ? [[], []]
      : [[...newsOf(auction), ...feeSentences(fees, auction.currency)], sentencesOf(auction)];
    const drawn = JSON.stringify(lists);
    if (drawn === this.#drawn) return;
    this.#drawn = drawn;
    [this.#visible.hidden, this.#fold.hidden] = lists.map(({ length }) => length === 0);
    [this.#visible, this.#folded].forEach((list, i) => list.replaceChildren(
      ...lists[i].map((textContent) => element('li', { className: 'data', textContent }))));
  }
}

function newsOf(auction) {
  const { rules, currency, sale_id: saleId } = auction;
  if (rules.outcome) return [outcomeOf(rules, (amount) => formatPrice(amount, currency), saleId)];
  if (!isOpen(auction)) return [];
  const opens = isScheduled(auction) && rules.opens_at > 0;
  return [opens && texts.rules.opens({ time: formatFullTime(rules.opens_at) }),
    rules.reserve_met === false && texts.rules.reserveNotMet,
    rules.reserve_met === true && texts.rules.reserveMet].filter(Boolean);
}

function sentencesOf(auction) {
  const { rules } = auction;
  const open = isOpen(auction);
  const money = (amount) => formatPrice(amount, auction.currency);
  const sentences = [];
  const add = (condition, make) => { if (condition) sentences.push(make()); };

  add(rules.format === 'sealed_first_price', () => texts.rules.sealed);
  add(rules.format === 'vickrey', () => texts.rules.vickrey);
  add(rules.dutch, () => texts.rules.dutch(
    { step: money(rules.dutch.step), interval: formatSpan(rules.dutch.interval_seconds),
      floor: money(rules.dutch.floor) }));
  add(auction.live, () => texts.live.rule);
  add(rules.proxy, () => texts.rules.proxy);
  add(hasIncrements(rules), () => incrementsRule(rules.increments, money));
  add(rules.bids_on_steps, () => texts.rules.onSteps);
  add(open && rules.can_buy_now, () => (rules.buy_now_policy === 'always'
    ? texts.rules.buyNowAlways : texts.rules.buyNow)({ price: money(rules.buy_now_price) }));
  add(rules.soft_close, () => (open && isAtItsLastEnd(auction)
    ? texts.rules.lastEnd({ time: formatFullTime(auction.closing_time) })
    : softCloseRule(rules.soft_close)));
  add(rules.retractions, () => texts.rules.retractions);
  add(rules.seller, () => texts.rules.seller({ seller: nameOf(rules.seller) }));
  return sentences;
}

function nameOf(bidder, saleId) {
  return shortened(displayName(bidder, saleId), TEXT_SHOWN);
}

function outcomeOf({ outcome, winner, price, reserve_met: met }, money, saleId) {
  if (outcome === 'SOLD') return texts.rules.sold({
    winner: nameOf(winner, saleId), price: money(price),
  });
  if (outcome === 'CANCELLED') return texts.rules.cancelled;
  return met === false ? texts.rules.unsoldReserve : texts.rules.unsold;
}

function hasIncrements({ increments }) {
  return increments === 'ebay' || Number.isFinite(increments) || Array.isArray(increments);
}

function incrementsRule(increments, money) {
  if (increments === 'ebay') {
    const steps = EBAY_INCREMENTS.map(({ step }) => money(step));
    return texts.rules.stepsByPrice({ low: steps[0], high: steps.at(-1) });
  }
  if (Number.isFinite(increments)) return texts.rules.step({ step: money(increments) });
  return texts.rules.steps({ steps: increments.map(({ below, step }) => (Number.isFinite(below)
    ? texts.rules.stepBelow({ step: money(step), price: money(below) })
    : texts.rules.stepAbove({ step: money(step) })))
    .join(', ') });
}

function softCloseRule({
  window_seconds: lastSeconds, extension_seconds: extension, max_times: most, hard_end: hardEnd,
}) {
  const sentences = [texts.rules.softClose({
    last: formatSpan(lastSeconds), extension: formatSpan(extension),
  })];
  // Otherwise the seller has set no limit.
  if (most < SOFT_CLOSE_MAX_TIMES) sentences.push(texts.rules.softCloseTimes({ count: most }));
  if (Number.isFinite(hardEnd)) {
    sentences.push(texts.rules.softCloseEnd({ time: formatFullTime(hardEnd) }));
  }
  return sentences.join(' ');
}

// Shows sellers the current result of their lot.
export class SellerPanel {
  #words = element('p', { className: 'data' });

  constructor() {
    this.root = element('div', { className: 'seller-panel' },
      element('h3', { textContent: texts.seller.title }), this.#words);
  }

  // Once the lot is over, the price says everything.
  draw(auction, identity) {
    this.root.hidden = !isSeller(auction, identity) || !isOpen(auction);
    if (!this.root.hidden) setText(this.#words, resultSoFar(auction));
  }
}

function resultSoFar(auction) {
  const { rules } = auction;
  if (isScheduled(auction)) return texts.seller.notOpen;
  if (isSealed(auction)) return texts.seller.sealed;
  if (rules.dutch) return texts.seller.dutch;
  if (!hasBids(auction)) return texts.seller.noBids;
  const leader = nameOf(auction.highest_bidder, auction.sale_id);
  const price = formatPrice(auction.current_bid, auction.currency);
  return (rules.reserve_met === false ? texts.seller.reserve : texts.seller.leads)({
    leader, price,
  });
}
