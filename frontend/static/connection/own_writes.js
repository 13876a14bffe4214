// Applies the effect of each write to the store before the write returns. The stream can be seconds
// late, and a view must not describe the result of a write from the state before it.

import { AUCTIONS_PER_PAGE } from '../limits.js';
import { orNull, read } from './requests.js';
import { onWritten, readAccountWith } from './writes.js';

/** @typedef {import('./writes.js').Written} Written */

const OF_LOT = /^api\/(?:auctions|sales\/\d+\/lots)\/(\d+)/;
const OF_SALE = /^api\/sales\/(\d+)(?:\/(?:open|pause|resume|close))?$/;
// These refusals can mean that the lot or sale is not as the page shows it.
const CONFLICTS = [409, 412];

/**
 * Starts applying writes to the store. Calling it again has no effect.
 * @param {Model} model
 */
export function followWrites(model) {
  readAccountWith(() => model.identity.account?.number ?? 0);
  onWritten(async (written) => {
    const { ok, status } = written.response;
    if (!ok && !CONFLICTS.includes(status)) return;
    const index = BigInt(written.response.headers.get('Gavel-Index') ?? 0);
    // The write itself was answered, so ignore a failed read: the stream delivers the state later.
    await orNull(updateLots(model, written, index).then(() => updateSale(model, written, index)));
  });
}

/**
 * @param {Model} model
 * @param {Written} written
 * @param {bigint} index
 */
async function updateLots({ store }, { path, answer }, index) {
  const lots = [...(answer.results ?? []).map(({ response }) => response), answer]
    .flatMap((part) => part?.auction ?? []);
  const lotId = OF_LOT.exec(path)?.[1];
  if (lots.length === 0 && lotId !== undefined) {
    /** @type {Api.OneAuction} */
    const { auction } = await read(`api/auctions/${lotId}?bids=0&min_index=${index}`);
    lots.push(auction);
  }
  store.putWritten(lots, index);
}

/**
 * Changing a sale also changes its lots. The response does not include them, so they are read here.
 * @param {Model} model
 * @param {Written} written
 * @param {bigint} index
 */
async function updateSale({ store, sales }, { method, path, response }, index) {
  const saleId = OF_SALE.exec(path)?.[1];
  if (saleId === undefined) return;
  await sales.refresh();
  if (method === 'DELETE') {
    if (response.ok) store.discardSale(saleId);
    return;
  }
  const first = `api/auctions?sale_id=${saleId}&bids=0&limit=${AUCTIONS_PER_PAGE}`;
  for (let after = ''; !store.hasReached(index);) {
    /** @type {{auctions: Api.Auction[], next?: string | null}} */
    const { auctions, next } = await read(`${first}&min_index=${index}${after}`);
    store.putWritten(auctions, index);
    if (!next) return;
    after = `&after=${encodeURIComponent(next)}`;
  }
}
