// Checks the hash chain of a proof (docs/api/proofs.md): each line has the SHA-256 of the
// one before it, and opened secrets match their commitments. `gavel verify` also checks that the
// rules lead to the winner and the price.

import { bytesOf, fromHex, toHex } from '../format/text.js';
import { texts } from '../texts/texts.js';

const FIRST_BEFORE = '0'.repeat(64);
const OPENING = new RegExp('^\\{"opens":(\\d+),"field":"(\\w+)","offer":(\\d+),'
  + '"salt":"([0-9a-f]{32})","value":(.+)\\}$');

// The message says what is wrong and where.
export class InvalidProof extends Error {
  // act: the number of the first act that cannot be trusted, or 0 if the fault is elsewhere.
  constructor(message, act = 0) {
    super(message);
    this.act = act;
  }
}

// text: the proof. receipt: { index, hash } or null. Returns { auctionId, acts, head }, or throws
// InvalidProof.
export async function checkChain(text, receipt = null) {
  const { header, acts, openings } = readProof(text);
  checkHeader(header);
  let last = { hash: FIRST_BEFORE, index: 0, time: 0 };
  const hashes = [];
  for (const [i, act] of acts.entries()) {
    const n = i + 1;
    if (act.object.n !== n) {
      throw new InvalidProof(texts.receipts.moved({ n, other: String(act.object.n) }), n);
    }
    if (act.object.before !== last.hash) throw altered(n, last, receipt);
    const { index, time_us: time } = act.object;
    // One entry creates and awards the copy that a live lot passes out.
    const isCopy = n === 2 && 'live' in acts[0].object && act.object.kind === 'award';
    if (!((index > last.index || (isCopy && index === last.index)) && time >= last.time)) {
      throw new InvalidProof(texts.receipts.notAbove({ n }), n);
    }
    last = { hash: await sha256(bytesOf(act.line)), index, time };
    hashes.push(last.hash);
  }
  checkEnd(header.object, acts.length, last, receipt);
  if (receipt !== null && !hashes.includes(receipt.hash)) {
    throw new InvalidProof(texts.receipts.notInProof);
  }
  const { auction_id: auctionId } = acts[0].object;
  if (auctionId !== undefined && auctionId !== header.object.auction_id) {
    throw new InvalidProof(texts.receipts.otherLot);
  }
  for (const opening of openings) await checkOpening(opening, acts);
  return { auctionId: String(header.object.auction_id), acts: acts.length, head: last.hash };
}

// Returns { header, acts, openings }, whose lines are { line, number, object }.
export function readProof(text) {
  const [header = { line: '', number: 1, object: {} }, ...rest] = text.split('\n')
    .map((line, i) => ({ line, number: i + 1 }))
    .filter(({ line }) => line !== '')
    .map(({ line, number }) => ({ line, number, object: parse(line, number) }));
  const opens = ({ object }) => Object.hasOwn(object, 'opens'); // a line that opens a secret
  return { header, acts: rest.filter((line) => !opens(line)), openings: rest.filter(opens) };
}

function checkHeader({ line, object }) {
  const { gavel, version, log_id, auction_id, acts, head } = object;
  if (gavel !== 'proof' || version !== 1) {
    throw new InvalidProof(texts.receipts.noProof);
  }
  const written = JSON.stringify({ gavel, version, log_id, auction_id, acts, head });
  if (line !== written) throw new InvalidProof(texts.receipts.headerAltered);
}

// The hash in act n does not match the act before it. A receipt shows which of the two was altered.
function altered(n, before, receipt) {
  if (n === 1) return new InvalidProof(texts.receipts.firstAltered, 1);
  if (receipt?.hash === before.hash) {
    return new InvalidProof(texts.receipts.alteredAfter({ n, before: n - 1 }), n);
  }
  if (receipt !== null && receipt.index === String(before.index)) {
    return new InvalidProof(texts.receipts.unlikeReceipt({ n: n - 1 }), n - 1);
  }
  return new InvalidProof(texts.receipts.alteredEither({ n: n - 1, next: n }), n - 1);
}

function checkEnd(header, count, last, receipt) {
  if (count !== header.acts) {
    throw new InvalidProof(
      texts.receipts.endDropped({ n: count + 1, count: String(header.acts) }), count + 1);
  }
  if (count > 0 && last.hash === header.head) return;
  const isUnlikeReceipt = receipt !== null && receipt.index === String(last.index)
    && receipt.hash !== last.hash;
  throw new InvalidProof(isUnlikeReceipt
    ? texts.receipts.unlikeReceipt({ n: count }) : texts.receipts.unlikeHead({ n: count }), count);
}

async function checkOpening({ line, number }, acts) {
  const [, n, field, offer, salt, value] = OPENING.exec(line) ?? [];
  const act = acts[Number(n) - 1]?.object;
  const offered = Array.isArray(act?.offers) ? act.offers : [act];
  const committed = offered[Number(offer)]?.[field]?.commitment;
  if (committed === undefined) {
    throw new InvalidProof(texts.receipts.opensNothing({ line: number }));
  }
  const salted = new Uint8Array([...fromHex(salt), ...bytesOf(value)]);
  if (await sha256(salted) !== committed) {
    throw new InvalidProof(texts.receipts.opensOther({ line: number, n }), Number(n));
  }
}

function parse(line, number) {
  try {
    const object = JSON.parse(line);
    if (object !== null && typeof object === 'object') return object;
  } catch {
    // Handled like JSON that is not an object.
  }
  throw new InvalidProof(texts.receipts.noJson({ line: number }));
}

async function sha256(bytes) {
  const digest = await crypto.subtle.digest('SHA-256', bytes);
  return toHex(new Uint8Array(digest));
}
