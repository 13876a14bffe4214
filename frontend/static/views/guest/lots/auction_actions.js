// The actions on a lot's page apart from bidding: buy, close and, for operators, retract bids and
// cancel.

import { findBidder } from '../../../connection/paddles.js';
import { RequestError } from '../../../connection/requests.js';
import { buyNow, changeAuction } from '../../../connection/writes.js';
import { formatMoneyBriefly, formatPrice } from '../../../format/locale.js';
import { shortened } from '../../../format/text.js';
import { TEXT_SHOWN } from '../../../limits.js';
import { ConfirmedAction } from '../../../parts/confirmed_action.js';
import { element } from '../../../parts/element.js';
import { costWords } from '../../../parts/fee_words.js';
import { Field } from '../../../parts/field.js';
import { displayName } from '../../../state/account_names.js';
import { hasBids, isOpen } from '../../../state/auction.js';
import { feesOf } from '../../../state/fees.js';
import { isPaused, isScheduled, isSealed, isSeller } from '../../../state/rules.js';
import { texts } from '../../../texts/texts.js';
import { identifyBidder } from './ask_name.js';
import { withTerms } from '../../common/lots/ask_terms.js';
import { requireFees } from './seen_fees.js';

export class AuctionActions {
  #identity;
  #sales;
  #buy;
  #retract;
  #retracted = new Field(texts.actions.bidder, element('input', {
    name: 'retracted', autocomplete: 'off', maxLength: 255,
  }), texts.actions.bidderHint);
  #close;
  #cancel;

  constructor(id, model) {
    const { identity, store, sales } = model;
    this.#sales = sales;
    this.#identity = identity;
    this.#buy = new ConfirmedAction({
      action: texts.actions.buy, title: texts.actions.buyTitle, busyWords: texts.actions.buying,
      warning: texts.actions.buyWarning,
      perform: async (onRetry, { price, fees }) => {
        const bidder = await identifyBidder(identity);
        if (bidder === null) return;
        await requireFees(fees, store.auction(id), model);
        await withTerms(store.auction(id), identity, () => buyNow(id, bidder, price, onRetry));
      },
    });
    this.#retract = new ConfirmedAction({
      action: texts.actions.retract, title: texts.actions.retractTitle,
      busyWords: texts.actions.retracting, warning: texts.actions.retractWarning, danger: true,
      fields: [this.#retracted.root],
      perform: async (onRetry) => {
        const bidder = identity.readBidder(this.#retracted.value);
        if (bidder === null) throw new RequestError(texts.actions.bidderWanted);
        return changeAuction(id, 'retract', {
          bidder: await findBidder(identity, bidder, store.auction(id)?.sale_id ?? null),
        },
          onRetry);
      },
    });
    this.#close = new CloseAction(id, identity, texts.actions.close);
    this.#cancel = new ConfirmedAction({
      action: texts.actions.cancel, title: texts.actions.cancelTitle,
      busyWords: texts.actions.cancelling, warning: texts.actions.cancelWarning, danger: true,
      perform: (onRetry) => changeAuction(id, 'cancel', {}, onRetry),
    });
    this.root = element('div', { className: 'auction-actions' },
      this.#retract.root, this.#close.root, this.#cancel.root);
  }

  // A separate node, since it belongs below the bid form.
  get buy() { return this.#buy.root; }

  draw(auction) {
    const { rules, currency } = auction;
    const identity = this.#identity;
    const name = shortened(auction.name, TEXT_SHOWN);
    const open = isOpen(auction) && !isScheduled(auction);
    const price = formatMoneyBriefly(rules?.buy_now_price, currency);
    const fees = feesOf(auction, this.#sales);
    const cost = costWords(rules?.buy_now_price, fees, currency);
    this.#buy.draw({
      possible: open && rules?.can_buy_now === true && identity.mayBid
        && !isPaused(auction) && !isSeller(auction, identity),
      name, action: texts.actions.buyFor({ price }), terms: { price: rules?.buy_now_price, fees },
      outcome: texts.actions.youPay({ price: cost ?? price }),
    });
    const { control } = this.#retracted;
    if (!control.isConnected) control.value = auction.highest_bidder; // the dialog is closed
    this.#retract.draw({
      possible: open && rules?.retractions === true && hasBids(auction) && identity.isOperator,
      name, outcome: texts.actions.retractOutcome,
    });
    this.#close.draw(auction);
    this.#cancel.draw({
      possible: isOpen(auction) && identity.isOperator, name, outcome: withdrawalResult(auction),
    });
  }
}

// The button that closes a lot, also on its card.
export class CloseAction {
  #identity;
  #action;

  // action: the text of the button.
  constructor(id, identity, action) {
    this.#identity = identity;
    this.#action = new ConfirmedAction({
      action, title: texts.actions.closeTitle,
      busyWords: texts.actions.closing, warning: texts.actions.closeWarning, danger: true,
      perform: (onRetry) => changeAuction(id, 'close', {}, onRetry),
    });
    this.root = this.#action.root;
  }

  draw(auction) {
    this.#action.draw({
      possible: isOpen(auction) && this.#identity.mayClose(auction),
      name: shortened(auction.name, TEXT_SHOWN), outcome: closingResult(auction),
    });
  }
}

function withdrawalResult(auction) {
  if (!hasBids(auction)) return texts.actions.cancelOutcome;
  return texts.actions.cancelLed(
    { leader: shortened(displayName(auction.highest_bidder, auction.sale_id), TEXT_SHOWN) });
}

function closingResult(auction) {
  if (!isOpen(auction)) return texts.actions.closeOver;
  if (isSealed(auction)) return texts.actions.closeSealed;
  if (auction.live && auction.live.stage !== 'KNOCKED_DOWN') return texts.live.closeUnsold;
  if (!hasBids(auction)) return texts.actions.closeEmpty;
  const leader = shortened(displayName(auction.highest_bidder, auction.sale_id), TEXT_SHOWN);
  return auction.rules?.reserve_met === false ? texts.actions.closeReserve({ leader })
    : texts.actions.closeSold(
      { leader, price: formatPrice(auction.current_bid, auction.currency) });
}
