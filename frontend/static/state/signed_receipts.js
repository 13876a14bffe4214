// Stores the receipts that the house has signed for the user's bids, and compares them with what
// this browser has sent (docs/api/proofs.md).

import { bytesOf, fromHex, toHex } from '../format/text.js';
import { SIGNED_RECEIPT_CHARACTERS } from '../limits.js';
import { receipts } from './receipts.js';
import { loadJson, saveText } from './storage.js';

/** @typedef {import('./receipts.js').KeptBid} KeptBid */
/** @typedef {number | {commitment: string}} Amount */
/** @typedef {{index: number, time_us: number, amount?: Amount, max_amount?: Amount}} Line */
/**
 * @typedef {object} Statement the signed part of a receipt
 * @property {string} auction_id
 * @property {string[]} hashes
 * @property {Line[]} lines one for each hash
 * @property {{time_us: number, commitment: string}[]} sealed_bids
 * @property {{head: string}} [end]
 */
/**
 * @typedef {object} Stored
 * @property {string} auction_id
 * @property {Api.SignedReceipt} file
 * @property {string[]} confirms the hashes of the kept bids that it has with their amounts
 * @property {string[]} denies those of the others
 */

const KEY = 'gavel.signed_receipts';

/**
 * Returns null if the value is not a signed receipt. It does not check the signature.
 * @param {Partial<Api.SignedReceipt> | null} file
 * @returns {Statement | null}
 */
export function statementOf(file) {
  try {
    const [first, ...others] = (file?.signed ?? '').trimEnd().split('\n');
    /** @type {Partial<Statement> & {gavel?: string}} */
    const header = JSON.parse(first);
    const lines = others.map((line) => /** @type {Line} */ (JSON.parse(line)));
    /** @type {Statement} */
    const statement = { auction_id: '', hashes: [], sealed_bids: [], ...header, lines };
    const isComplete = statement.hashes.length === lines.length && Array.isArray(statement.hashes)
      && Array.isArray(statement.sealed_bids) && statement.sealed_bids.length + lines.length > 0
      && [...lines, ...statement.sealed_bids].every((one) => Number.isFinite(one.time_us));
    return header.gavel === 'bid_receipt' && isComplete ? statement : null;
  } catch {
    return null;
  }
}

/**
 * Compares the receipt with the bids, and stores it. An earlier receipt stays if it confirms a bid
 * or a result that this one lacks, since it is then the evidence against the house.
 * @param {string} auctionId
 * @param {Api.SignedReceipt} file
 * @param {KeptBid[]} bids the user's on this lot, from before the receipt was requested
 * @returns {Promise<Stored | null>} null if the file is not a receipt
 */
export async function keepSigned(auctionId, file, bids) {
  const statement = statementOf(file);
  if (statement === null) return null;
  /** @type {Stored} */
  const added = { auction_id: auctionId, file, confirms: [], denies: [] };
  for (const bid of bids) {
    (await isConfirmed(bid, statement) ? added.confirms : added.denies).push(bid.hash);
  }
  const isOutdated = (/** @type {Stored} */ old) => old.auction_id === auctionId
    && old.confirms.every((hash) => added.confirms.includes(hash))
    && [undefined, statement.end?.head].includes(statementOf(old.file)?.end?.head);
  const all = [...stored().filter((old) => !isOutdated(old)), added];
  while (all.length > 1 && JSON.stringify(all).length > SIGNED_RECEIPT_CHARACTERS) all.shift();
  saveText(KEY, JSON.stringify(all));
  return added;
}

/**
 * The oldest first.
 * @returns {Stored[]}
 */
export function stored() {
  const all = loadJson(KEY);
  if (!Array.isArray(all)) return [];
  return /** @type {Stored[]} */ (all)
    .filter((one) => Array.isArray(one?.confirms) && Array.isArray(one.denies));
}

/**
 * The text of a receipt's file, with the salts and amounts of the secret bids that it confirms.
 * `lacksAmounts` is true if the receipt covers other secret bids too, such as those from another
 * device.
 * @param {Stored} receipt
 */
export function signedFile({ file, confirms }) {
  const openings = receipts().filter(({ hash, salt }) => salt && confirms.includes(hash))
    .map((bid) => ({ salt: bid.salt, value: bid.max_amount ?? bid.amount }));
  const { lines = [], sealed_bids: sealed = [] } = statementOf(file) ?? {};
  const secret = lines.filter((line) => typeof (line.max_amount ?? line.amount) === 'object');
  return {
    text: `${JSON.stringify({ ...file, openings }, null, 2)}\n`,
    lacksAmounts: openings.length < secret.length + sealed.length,
  };
}

/**
 * @param {KeptBid} bid
 * @param {Statement} statement
 */
async function isConfirmed(bid, { hashes, lines, sealed_bids: sealed }) {
  const line = lines[hashes.indexOf(bid.hash)];
  if (line !== undefined && bid.act !== 'bid') return true; // a purchase has no amount
  const amounts = line === undefined
    ? sealed.filter(({ time_us: time }) => time / 1e6 === bid.time)
    : [bid.max_amount === undefined ? line.amount : line.max_amount];
  const verdicts = await Promise.all(amounts.map((amount) => isAmountOf(bid, amount)));
  return verdicts.includes(true);
}

/**
 * A commitment is accepted if it cannot be checked: browsers offer hashing only on HTTPS pages, and
 * a bid that was kept from release 0.4 has no salt.
 * @param {KeptBid} bid
 * @param {Amount | undefined} amount
 */
async function isAmountOf(bid, amount) {
  const value = bid.max_amount ?? bid.amount;
  if (typeof amount !== 'object') return amount === value;
  if (bid.salt === undefined || globalThis.crypto?.subtle === undefined) return true;
  // The gateway forwards the whole amount 50 as "50.0", and the commitment covers that text.
  const text = Number.isInteger(value) ? `${value}.0` : String(value);
  const salted = new Uint8Array([...fromHex(bid.salt), ...bytesOf(text)]);
  return toHex(new Uint8Array(await crypto.subtle.digest('SHA-256', salted))) === amount.commitment;
}
