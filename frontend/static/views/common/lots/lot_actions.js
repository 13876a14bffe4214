// Links from a lot to the seller's form: "Edit" until the first bid, "Sell again" after the end. On
// the lot's page operators also get the corrections, which nobody else loads.

import { importEntry } from '../../../connection/modules.js';
import { element } from '../../../parts/element.js';
import { hashOf } from '../../../parts/router.js';
import { hasBids, isOpen, isSold } from '../../../state/auction.js';
import { isScheduled, isSealed } from '../../../state/rules.js';
import { texts } from '../../../texts/texts.js';

export class LotActions {
  #model;
  #identity;
  #auction = null;
  #corrections = null;
  #isLoading = false;
  #edit = element('a', { className: 'button button-quiet', textContent: texts.selling.edit });
  #again = element('a', { className: 'button button-quiet', textContent: texts.selling.again });
  #relisted = element('a', { className: 'button', textContent: texts.selling.relisted });

  // model: with the identity.
  constructor(model) {
    this.#model = model;
    this.#identity = model.identity;
    this.root = element('div', { className: 'lot-actions' },
      this.#relisted, this.#edit, this.#again);
  }

  draw(auction) {
    this.#auction = auction;
    const { isOperator, isAtDesk, maySell } = this.#identity;
    const isOwn = isOperator || (maySell && this.#identity.sells(auction));
    const mayCopy = isAtDesk && Boolean(auction.sale_id) && isSold(auction);
    const corrects = (isOperator || mayCopy) && this.root.closest('.auction-page') !== null;
    if (corrects && this.#corrections === null) this.#loadCorrections();
    this.#corrections?.draw(auction);
    this.#edit.hidden = !isOwn || !isEditable(auction);
    this.#again.hidden = !isOwn || isOpen(auction);
    this.#edit.href = isOperator && auction.sale_id
      ? hashOf(['operators', 'sales', auction.sale_id, 'lots'], { lot: auction.id })
      : hashOf(['sell'], { edit: auction.id });
    this.#again.href = hashOf(['sell'], { again: auction.id });
    const { relistedAs } = auction;
    this.#relisted.hidden = relistedAs === null || this.#model.store.isDiscarded(relistedAs);
    if (relistedAs !== null) this.#relisted.href = hashOf(['auctions', relistedAs]);
    this.root.hidden = this.#edit.hidden && this.#again.hidden && this.#relisted.hidden
      && !corrects;
  }

  // After a failure the next draw tries again.
  async #loadCorrections() {
    if (this.#isLoading) return;
    this.#isLoading = true;
    const module = await importEntry('staff');
    this.#isLoading = false;
    if (module === null) return;
    this.#corrections = new module.LotCorrections(this.#model);
    this.root.append(...this.#corrections.nodes);
    this.#corrections.draw(this.#auction);
  }
}

// An open sealed lot is never editable: the server's answer would reveal whether it has bids.
export function isEditable(auction) {
  if (!isOpen(auction) || hasBids(auction) || auction.bid_count > 0) return false;
  if (auction.live) return auction.live.stage === 'UPCOMING';
  return isScheduled(auction) || !isSealed(auction);
}
