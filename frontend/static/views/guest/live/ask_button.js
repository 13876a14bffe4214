// The phone's button. It sends exactly the amount that it shows, and never bids again by itself.

import { LIVE_TAP_MS } from '../../../limits.js';
import { button } from '../../../parts/button.js';
import { element, setText } from '../../../parts/element.js';
import { costWords } from '../../../parts/fee_words.js';
import { showingRetries, showStatus, statusLine } from '../../../parts/form_status.js';
import { askWords } from '../../../parts/live_words.js';
import { PressGuard } from '../../../parts/press_guard.js';
import { hashOf } from '../../../parts/router.js';
import { amountDue, feesOf } from '../../../state/fees.js';
import { isPaused } from '../../../state/rules.js';
import { texts } from '../../../texts/texts.js';
import { identifyBidder } from '../lots/ask_name.js';
import { requireFees } from '../lots/seen_fees.js';
import { sendBid } from '../../common/lots/send_bid.js';

export class AskButton {
  #model;
  #button = button('', () => this.#press(), 'button button-primary live-bid');
  #signIn = element('a',
    { className: 'button button-primary live-bid', textContent: texts.bid.signIn });
  #cost = element('p', { className: 'label' });
  #status = statusLine();
  /** @type {LiveLot | null} */
  #lot = null;
  #offer = ''; // the lot and the amount on the button; '' if it takes no bid
  #guard = new PressGuard(this.#button,
    { onChanged: () => this.#showChanged(), offerMs: LIVE_TAP_MS });
  #isSending = false;
  root = element('div', { className: 'live-bidding' },
    this.#button, this.#signIn, this.#cost, this.#status);

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#guard.setOffer(this.#offer);
    this.#button.addEventListener('keydown', (event) => {
      if (event.repeat) event.preventDefault();
    });
  }

  /**
   * @param {LiveLot | null} lot
   * @param {boolean} isLost the connection
   */
  draw(lot, isLost) {
    const { identity, sales } = this.#model;
    const isOther = lot?.id !== this.#lot?.id || lot?.live.sequence !== this.#lot?.live.sequence;
    if (isOther && (lot?.id !== this.#lot?.id || this.#status.dataset.outcome === 'done'
      || this.#lot?.live.stage !== 'ON_BLOCK')) showStatus(this.#status, '', 'none');
    this.#lot = lot;
    this.root.hidden = lot === null;
    if (lot === null) return;
    const obstacle = isLost ? texts.live.noConnection : this.#obstacleIn(lot);
    const isAdmitted = identity.mayBid && !identity.awaitsApproval(lot.sale_id);
    const offer = isAdmitted && obstacle === null ? `${lot.id} ${lot.live.ask}` : '';
    this.#guard.setOffer(offer);
    this.#offer = offer;
    if (offer === '' && this.#status.dataset.outcome === 'done') {
      showStatus(this.#status, '', 'none'); // it asks for another tap
    }
    this.#signIn.hidden = identity.mayBid || identity.account !== null;
    this.#signIn.setAttribute('href', hashOf(['in'], { live: lot.sale_id }));
    this.#button.hidden = !isAdmitted;
    // Use aria-disabled, since with `disabled` the button would lose the focus at each bid.
    this.#button.setAttribute('aria-disabled', String(offer === '' || this.#guard.isOfferNew()));
    setText(this.#button, obstacle ?? texts.bid.bidAmount({ amount: askWords(lot) }));
    setText(this.#cost, offer === '' ? ''
      : costWords(amountDue(lot, lot.live.ask), feesOf(lot, sales), lot.currency) ?? '');
  }

  /** @param {LiveLot} lot */
  #obstacleIn(lot) {
    const { identity, stream } = this.#model;
    if (this.#isSending) return texts.shell.sending;
    if (lot.live.stage !== 'ON_BLOCK') return texts.live.closed;
    if (isPaused(lot) || stream.state === 'paused') return texts.shell.paused;
    if (identity.is(lot.rules?.seller ?? '')) return texts.live.ownLot;
    return identity.is(lot.highest_bidder) ? texts.live.yourBid : null;
  }

  #showChanged() {
    if (this.#lot === null || this.#offer === '') return;
    showStatus(this.#status, texts.bid.changed({ amount: askWords(this.#lot) }), 'done');
  }

  async #press() {
    const lot = this.#lot;
    if (lot === null || this.#offer === '' || this.#isSending) return;
    this.#isSending = true;
    showStatus(this.#status, '', 'none');
    try {
      await this.#send(lot);
    } finally {
      this.#isSending = false;
    }
  }

  /** @param {LiveLot} lot as the user saw it */
  async #send(lot) {
    const { identity, store, standings, sales } = this.#model;
    const fees = feesOf(lot, sales);
    const bidder = await identifyBidder(identity);
    if (bidder === null) return;
    const current = () => store.auction(lot.id) ?? lot;
    const { accepted, isTooLow, resultFor } = await sendBid(
      lot.id, { bidder, amount: lot.live.ask }, identity, current,
      showingRetries(this.#status),
      () => requireFees(fees, lot, this.#model));
    if (accepted) standings.join(lot.id);
    const isBeaten = isTooLow && !identity.is(current().highest_bidder);
    const refusal = isBeaten ? texts.live.tooSlow({ amount: askWords(lot) })
      : resultFor(current()).words;
    showStatus(this.#status, accepted ? '' : refusal, accepted ? 'none' : 'refused');
  }
}
