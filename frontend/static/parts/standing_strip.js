// The user's standing in a lot, in a sentence. Hidden without a bid of the user.

import { formatMoneyBriefly } from '../format/locale.js';
import { shortened } from '../format/text.js';
import { displayName } from '../state/account_names.js';
import { isOpen, isSold, winnerOf } from '../state/auction.js';
import { amountDue } from '../state/fees.js';
import { isAfterHammer } from '../state/live.js';
import { texts } from '../texts/texts.js';
import { element, setData, setText } from './element.js';
import { costWords } from './fee_words.js';

const NAME_SHOWN = 40;

export class StandingStrip {
  #standings;
  #words = element('span', { className: 'data' });
  #bill = element('a', { href: '#/mine/purchases', textContent: texts.mine.seeBill });

  constructor(standings) {
    this.#standings = standings;
    this.root = element('p', { className: 'standing' }, this.#words);
  }

  // offer: see ownOffer(). paysOnline: she can pay by card, or her saved card is charged, so a
  // winner is led to her bill and not to the desk.
  draw(auction, offer = null, fees = {}, paysOnline = false) {
    const standing = this.#standings.of(auction);
    this.root.hidden = standing === null || isAfterHammer(auction);
    if (standing === null) return;
    setData(this.root, 'standing', standing);
    const sentence = sentenceFor(standing, auction, offer, fees, paysOnline);
    const leadsToBill = paysOnline && standing === 'won';
    setText(this.#words, leadsToBill ? `${sentence} ` : sentence);
    if (!leadsToBill) this.#bill.remove();
    else if (this.#bill.parentNode === null) this.root.append(this.#bill);
  }
}

// sentence: says that somebody leads this lot.
export function withReserve(sentence, { rules }) {
  return rules?.reserve_met === false ? `${sentence} ${texts.lot.belowReserve}` : sentence;
}

function leadingSentence(price, offer, money) {
  if (offer?.amount === null) return texts.lot.leadingSecretWords({ price: money(price) });
  return offer?.amount > price
    ? texts.lot.leadingMostWords({ price: money(price), most: money(offer.amount) })
    : texts.lot.leadingWords({ price: money(price) });
}

function sentenceFor(standing, auction, offer, fees, paysOnline) {
  const { rules, current_bid: price, highest_bidder: leader, currency } = auction;
  if (!isOpen(auction) && !isSold(auction)) {
    const isBelow = rules?.reserve_met === false && !auction.cancelled && !auction.isVoided;
    return isBelow ? texts.rules.unsoldReserve : texts.lot.unsoldWords;
  }
  const money = (amount) => formatMoneyBriefly(amount, currency);
  const other = shortened(displayName(winnerOf(auction) || leader, auction.sale_id), NAME_SHOWN);
  const paid = money(rules?.price ?? price);
  const most = offer?.amount ?? null;
  switch (standing) {
    case 'leading': return withReserve(leadingSentence(price, offer, money), auction);
    // Nobody leads after a retraction of all bids.
    case 'outbid': return other === ''
      ? texts.lot.noBids : texts.lot.outbidWords({ price: money(price), leader: other });
    case 'voided': return texts.lot.ownVoided;
    case 'waiting': return most === null
      ? texts.lot.waitingWords : texts.lot.waitingMostWords({ amount: money(most) });
    case 'won': {
      const cost = costWords(amountDue(auction, rules?.price ?? price), fees, currency);
      return cost === null && !paysOnline ? texts.lot.wonWords({ price: paid })
        : texts.invoice.won({ cost: cost ?? paid });
    }
    default: return texts.lot.lostWords({ price: paid, winner: other });
  }
}
