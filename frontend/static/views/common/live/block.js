// The live lots of one sale: the current one and those to come. The stream does not update a sale's
// `on_block`, so that only gives the first current lot; later ones follow from the lots' events.

import { byCatalogue } from '../../../state/list_order.js';
import { isAfterHammer, isLive, isUnnamed } from '../../../state/live.js';

export class Block {
  #model;
  /** @type {Map<string | null, string>} by sale: the lot that was on the block last */
  #last = new Map();
  /** @type {LiveLot[] | null} null after a change */
  #lots = null;
  /** @type {string | null} */
  #saleId = null;

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    model.store.listen({
      auction: (before, after) => {
        if (!isLive(after)) return;
        this.#lots = null;
        const hasFallen = before !== undefined && !isAfterHammer(before) && isAfterHammer(after);
        const isCurrent = !this.#last.has(after.sale_id) && after.id === this.sale?.on_block;
        if (hasFallen || isCurrent
          || [before, after].some((lot) => lot?.live?.stage === 'ON_BLOCK')) {
          this.#last.set(after.sale_id, after.id);
        }
      },
      snapshot: () => {
        this.#lots = null;
        this.#last.clear();
      },
      discarded: () => { this.#lots = null; },
    });
  }

  /** @param {string | null} saleId */
  follow(saleId) {
    if (saleId !== this.#saleId) this.#lots = null;
    this.#saleId = saleId;
    if (saleId !== null) this.#model.backlog?.need(saleId);
  }

  get sale() { return this.#model.sales.find(this.#saleId); }

  /**
   * True until the sale's lots have been read, since the snapshot holds only part of a large sale.
   */
  get isLoading() {
    const { store, backlog } = this.#model;
    return !store.loaded || !(backlog?.has(this.#saleId) || backlog?.lacks(this.#saleId));
  }

  /** In the order of the catalogue. */
  get lots() {
    this.#lots ??= [...this.#model.store.auctions.values()].filter(isLive)
      .filter((lot) => lot.sale_id === this.#saleId).sort(byCatalogue);
    return this.#lots;
  }

  /** The lot on the block, or else the last result. */
  get current() {
    const lot = this.#latest;
    return lot === undefined || lot.live.stage === 'UPCOMING' ? null : lot;
  }

  /** Lots that were skipped or parked come last. */
  get coming() {
    const { lots } = this;
    const latest = this.#latest ?? lots.findLast((lot) => lot.live.stage !== 'UPCOMING'
      && !lot.cancelled && lot.corrections.length === 0);
    const from = latest === undefined ? 0 : lots.indexOf(latest) + 1;
    return [...lots.slice(from), ...lots.slice(0, from)]
      .filter(({ live }) => live.stage === 'UPCOMING');
  }

  /** Earlier lots that wait for the paddle of their winner. */
  get unnamed() {
    const { current } = this;
    return this.lots.filter((lot) => isUnnamed(lot) && lot !== current);
  }

  get #latest() {
    const { lots } = this;
    const id = this.#last.get(this.#saleId) ?? this.sale?.on_block;
    return lots.find(({ live }) => live.stage === 'ON_BLOCK') ?? lots.find((lot) => lot.id === id);
  }
}
