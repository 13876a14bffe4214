// Decides which lots the page loads and follows. A guest who stays in one sale gets only its lots.
// Once the page needs others it follows all lots, until it is loaded again.

import { isOpen } from '../state/auction.js';

// First parts of addresses whose views need no other lots than those of the current sale.
const IN_ONE_SALE = [undefined, 'auctions', 'sales', 'in', 'account', 'about', 'unsubscribe'];

export class Scope {
  #model;
  #isWide = false;

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    model.store.listen({
      // The user takes part in another sale, and must learn of a higher bid there.
      auction: (_, lot) => {
        const { saleId } = model.stream;
        if (saleId !== null && lot.sale_id !== saleId && isOpen(lot)) this.#widen();
      },
    });
  }

  /**
   * Call this before each draw.
   * @param {string[]} path of the address
   * @param {boolean} showsList true if the list of lots, or a sale's public page, is open
   */
  update([section], showsList) {
    const { sales, stream, store, identity, backlog } = this.#model;
    if (!sales.loaded) return;
    const saleId = sales.current?.id ?? null;
    const isInOneSale = IN_ONE_SALE.includes(section);
    if (!isInOneSale || (stream.saleId !== null && stream.saleId !== saleId)) {
      this.#widen();
    } else if (showsList && !this.#isWide && stream.saleId !== saleId) {
      // A complete snapshot of all lots includes this sale's, so it stays on screen until the new
      // one arrives. A truncated snapshot may lack them.
      if (store.truncated) store.clear();
      stream.follow(saleId);
    }
    if (!store.loaded) return;
    backlog?.need(saleId);
    // The backlog always reads the lots that the user has bid on, but not those that the user
    // sells.
    if (section === 'mine' ? identity.maySell : !isInOneSale) backlog?.need(null);
  }

  #widen() {
    const { sales, stream } = this.#model;
    // The stream of one sale has not shown what happened to the others.
    if (stream.saleId !== null) sales.refreshSoon(false);
    this.#isWide = true;
    stream.follow(null);
  }
}
