// Requests that change data. write() follows each to its result, however long the server stays
// away. It returns the server's answer, or throws a RequestError with the server's refusal or with
// one of these codes:
//
//   not_done        The write has had no effect, and will have none.
//   result_unknown  The server cannot tell. If the user sends it again, it takes effect only once.

import {
  LOST_ATTEMPTS, REQUEST_RETRY_FIRST_MS, REQUEST_RETRY_MAX_MS, REQUEST_STALE_MS, UNANSWERED_KEPT,
  UNAVAILABLE_ATTEMPTS,
} from '../limits.js';
import { toHex } from '../format/text.js';
import { keepReceipt } from '../state/receipts.js';
import { refusalText } from '../texts/refusals.js';
import { texts } from '../texts/texts.js';
import { canWithdraw, withdraw } from './lost_writes.js';
import {
  errorOf, isFailure, isRefusal, reasonIn, RequestError, send, tagOf,
} from './requests.js';

// key: an idempotency key, if the caller may repeat the request later.
export async function createAuction(fields, onRetry, key) {
  return (await write('POST', 'api/auctions', fields, onRetry, key)).answer;
}

// bid: { bidder, amount } or { bidder, max_amount }.
export function placeBid(auctionId, bid, onRetry) {
  return sendAction(auctionId, 'bid', bid, onRetry);
}

// Buys the auction at its fixed price, unless that is above `amount`.
export function buyNow(auctionId, bidder, amount, onRetry) {
  return sendAction(auctionId, 'buy_now', { bidder, amount }, onRetry);
}

// Sends a bidder's action and stores the receipt for it.
async function sendAction(auctionId, name, fields, onRetry) {
  const { answer, receipt, salt } = await write(
    'POST', `${auctionPath(auctionId)}/${name}`, fields, onRetry);
  const auction = answer.auction ?? {};
  const paid = name === 'buy_now' ? { amount: auction.price ?? auction.current_bid } : {};
  keepReceipt({ act: name, ...fields, ...paid, salt }, { ...auction, id: auctionId }, receipt);
  bidPlaced(salt !== undefined);
  return answer;
}

// Also returns if no bid was accepted (409): the answer has a result for each bid.
export async function placeBids(auctionId, bids, onRetry) {
  const { answer, receipt } = await write(
    'POST', `${auctionPath(auctionId)}/bids/bulk`, { bids }, onRetry);
  keepReceipt({ act: 'bids', count: answer.accepted }, { id: auctionId }, receipt);
  return answer;
}

// action: close, cancel or retract, with the fields that it needs.
export async function changeAuction(auctionId, action, fields, onRetry) {
  return (await write('POST', `${auctionPath(auctionId)}/${action}`, fields, onRetry)).answer;
}

export function reasonOfBulkResult(result) {
  const { status, response } = result;
  // Refused amounts have `ok`, other refusals have `error`.
  const code = response?.ok === false ? 'too_low' : '';
  return refusalText({ code, status, message: reasonIn(response) });
}

export function auctionPath(auctionId) {
  return `api/auctions/${encodeURIComponent(auctionId)}`;
}

export function salePath(saleId) {
  return `api/sales/${encodeURIComponent(saleId)}`;
}

/**
 * A name that looks like the number of an account gets a prefix, as in "name:42".
 * @param {string | number} party an account as 42 or "#42", or the name of a guest without one
 */
export function partyKey(party) {
  return typeof party === 'string' && /^(?:name:)*\d+$/i.test(party) ? `name:${party}` : `${party}`;
}

// list: invoices or statements. party: as in partyKey().
export function paperPath(saleId, list, party) {
  return `${salePath(saleId)}/${list}/${encodeURIComponent(partyKey(party))}`;
}

// Idempotency keys of requests without an answer. If the user sends the same request again, it has
// the same key.
const unansweredKeys = new Map();

// Called when the server's refusal shows that the user's rights have changed.
let identityDoubted = () => {};

export function onIdentityDoubted(listener) {
  identityDoubted = listener;
}

// Each write that has an answer waits for this, see own_writes.js.
let written = async () => {};

export function onWritten(listener) {
  written = listener;
}

// Called after each accepted bid or purchase, with true if its amount is secret.
let bidPlaced = () => {};

export function onBidPlaced(listener) {
  bidPlaced = listener;
}

// Called with the path of each write that the page has withdrawn, and the page's address and title
// at the time of the write.
let withdrawn = () => {};

export function onWithdrawn(listener) {
  withdrawn = listener;
}

// Returns the number of the user's account, or 0.
let currentAccount = () => undefined;

export function readAccountWith(reader) {
  currentAccount = reader;
}

// fields: null for a request without a body. onRetry(words) is called while the server does not
// answer. ownKey: the caller repeats the write by itself, so it is not withdrawn. Returns
// { answer, receipt, tag, salt }. The receipt and the tag may be null, and the salt undefined.
export async function write(method, path, fields, onRetry = () => {}, ownKey = null, headers = {}) {
  const sent = writeOf(method, path, fields, ownKey, headers);
  const origin = { path, href: location.href, title: document.title };
  const result = await attempt(sent, onRetry).catch((error) => {
    if (isRefusal(error, 'result_unknown') && ownKey === null && canWithdraw(path)) return null;
    throw error;
  });
  if (result !== null) return result;

  for (let round = 0; round < UNAVAILABLE_ATTEMPTS; round += 1) {
    onRetry(texts.errors.checking);
    const { body, key, account } = sent;
    const state = await withdraw({ method, path, body, key, account });
    if (state === 'unknown') break;
    if (state === 'withdrawn') {
      unansweredKeys.delete(sent.name);
      withdrawn(origin);
      throw new RequestError(texts.errors.notDone, 0, 'not_done');
    }
    // The server has the write, so a repetition only fetches its response.
    try {
      return await attempt({ ...sent, isNew: false }, () => {});
    } catch (error) {
      if (!isRefusal(error, 'result_unknown')) throw error;
    }
  }
  throw unknownResult(texts.errors.unanswered);
}

// Like write(), but gives up with `result_unknown` after a few attempts. For a write whose late
// result is of no use, and for one that the user has not asked for.
export function tryWrite(method, path, fields, onRetry = () => {}) {
  return attempt(writeOf(method, path, fields, null, {}), onRetry);
}

function writeOf(method, path, fields, ownKey, headers) {
  const body = fields === null ? null : JSON.stringify(fields);
  const name = `${method} ${path}\n${body}`;
  const isNew = !unansweredKeys.has(name);
  const key = ownKey ?? unansweredKeys.get(name) ?? newIdempotencyKey();
  rememberUnanswered(name, key);
  return {
    method, path, body, name, key, isNew, account: currentAccount(),
    headers: { ...headers, 'Idempotency-Key': key },
  };
}

async function attempt(sent, onRetry) {
  const { method, path, name } = sent;
  const { response, answer } = await sendUntilAnswered(sent, onRetry);
  unansweredKeys.delete(name);
  if (answer === null) throw errorOf(response, null);
  await written({ method, path, response, answer });
  if (response.ok || Array.isArray(answer.results)) {
    return {
      answer, receipt: response.headers.get('Gavel-Receipt'), tag: tagOf(response),
      salt: response.headers.get('Gavel-Salt') ?? undefined,
    };
  }
  if (response.status === UNAUTHORIZED || response.status === FORBIDDEN) identityDoubted();
  throw errorOf(response, answer);
}

const UNAUTHORIZED = 401;
const FORBIDDEN = 403;
const TOO_OFTEN = 429;
const UNAVAILABLE = 503;

// The key must be unique, not secret.
export function newIdempotencyKey() {
  // randomUUID exists only in secure contexts, and not on plain HTTP in a local network.
  if (typeof crypto.randomUUID === 'function') return crypto.randomUUID();
  return toHex(crypto.getRandomValues(new Uint8Array(16)));
}

function rememberUnanswered(name, key) {
  unansweredKeys.set(name, key);
  if (unansweredKeys.size > UNANSWERED_KEPT) {
    unansweredKeys.delete(unansweredKeys.keys().next().value);
  }
}

// Returns { response, answer }. onRetry(message) is called before each further attempt.
async function sendUntilAnswered({ method, path, body, headers, isNew }, onRetry) {
  let delay = REQUEST_RETRY_FIRST_MS;
  let lost = 0;
  let mayHaveEffect = !isNew;
  for (let count = 1; ; count += 1) {
    const sentAt = Date.now();
    const reply = await send(method, path, body, headers);
    const response = reply?.response;
    // Neither a rate limit nor a proxy that stops a repetition tells what became of a lost attempt.
    const isPutOff = mayHaveEffect && (response?.status === TOO_OFTEN || reply?.answer === null);
    if (reply !== null && !isFailure(response.status) && !isPutOff) return reply;
    // An upgrade takes longer than all attempts.
    if (count === 1 && response?.headers.get('Gavel-Error') === 'not_upgraded') return reply;

    if (reply === null) lost += 1;
    const asked = Number(response?.headers.get('Retry-After')) * 1_000 || 0;
    // With these two headers, the server says that it has changed nothing.
    mayHaveEffect ||= response?.status !== UNAVAILABLE || asked === 0
      || !response.headers.has('Gavel-Error');
    if (lost === LOST_ATTEMPTS || count === UNAVAILABLE_ATTEMPTS) break;
    onRetry(texts.errors.retrying);
    const wait = Math.max(delay * (0.5 + Math.random()), asked);
    await pause(Math.min(wait, REQUEST_RETRY_MAX_MS));
    if (Date.now() - sentAt > REQUEST_STALE_MS) break;
    delay *= 2;
  }
  if (!mayHaveEffect) throw new RequestError(texts.errors.notDone, 0, 'not_done');
  throw unknownResult(lost > 0 ? texts.errors.unanswered : texts.errors.unavailable);
}

function unknownResult(cause) {
  return new RequestError(`${cause} ${texts.errors.unknownResult}`, 0, 'result_unknown');
}

export function pause(milliseconds) {
  return new Promise((resolve) => { setTimeout(resolve, milliseconds); });
}
