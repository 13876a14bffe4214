// Stores the receipts for the user's bids, newest last (docs/api/proofs.md).

import { RECEIPTS_KEPT } from '../limits.js';
import { texts } from '../texts/texts.js';
import { loadJson, saveText } from './storage.js';

const KEY = 'gavel.receipts';
const OFFERS = 'gavel.offers'; // from the user's other devices, without receipts
const RECEIPT = /index=(\d+), time_us=(\d+), hash="([0-9a-f]{64})"/;

// Parses a Gavel-Receipt header into { index, time, hash }, with the time in Unix seconds. Returns
// null for other text.
export function readReceipt(text) {
  const match = RECEIPT.exec(text);
  if (match === null) return null;
  return { index: match[1], time: Number(match[2]) / 1e6, hash: match[3] };
}

// done: { act, bidder, amount, max_amount, count, salt }, as far as they apply. auction: from the
// answer. header: Gavel-Receipt, or null.
export function keepReceipt(done, { id, name = '', currency = null }, header) {
  if (header === null || readReceipt(header) === null) return;
  const kept = receipts().filter((receipt) => receipt.header !== header);
  kept.push({ ...done, auction_id: String(id), name: String(name), currency, header });
  saveText(KEY, JSON.stringify(kept.slice(-RECEIPTS_KEPT)));
}

// The fields of keepReceipt() and of readReceipt() together.
export function receipts() {
  const kept = loadJson(KEY);
  if (!Array.isArray(kept)) return [];
  return kept.map((receipt) => ({ ...receipt, ...readReceipt(String(receipt?.header)) }))
    .filter(({ hash, auction_id: id }) => hash !== undefined && typeof id === 'string');
}

// Returns [{ auction_id, bidder, amount, time }].
export function offersOf(bidder) {
  const own = receipts().filter(({ act }) => act === 'bid')
    .map((receipt) => ({ ...receipt, amount: receipt.max_amount ?? receipt.amount }));
  return [...addedOffers(), ...own]
    .filter((offer) => offer?.bidder === bidder && Number.isFinite(offer.amount));
}

// offers: from another device, like those of offersOf().
export function addOffers(offers) {
  const all = new Map([...addedOffers(), ...offers].map((offer) => [JSON.stringify(offer), offer]));
  saveText(OFFERS, JSON.stringify([...all.values()].slice(-RECEIPTS_KEPT)));
}

function addedOffers() {
  const kept = loadJson(OFFERS);
  return Array.isArray(kept) ? kept : [];
}

// The text of a receipt file. The first line is enough to check it against a proof.
export function receiptFile({ header, auction_id: id, name, bidder, words }) {
  return [
    `Gavel-Receipt: ${header}`, `${texts.receipts.fileLot}: ${id} ${name}`,
    `${texts.receipts.fileBidder}: ${bidder}`, `${texts.receipts.fileBid}: ${words}`, '',
  ].join('\n');
}
