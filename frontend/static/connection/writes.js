// Requests that change data. Each returns the server's answer or throws a RequestError. A request
// is repeated with the same idempotency key until it is answered, so it takes effect once.

import {
  LOST_ATTEMPTS, REQUEST_RETRY_FIRST_MS, REQUEST_RETRY_MAX_MS, REQUEST_TIMEOUT_MS, UNANSWERED_KEPT,
  UNAVAILABLE_ATTEMPTS,
} from '../limits.js';
import { toHex } from '../format/text.js';
import { keepReceipt } from '../state/receipts.js';
import { refusalText } from '../texts/refusals.js';
import { texts } from '../texts/texts.js';
import {
  errorOf, isFailure, jsonOf, reasonIn, request, RequestError, tagOf, timeoutSignal,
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

// fields: null for a request without a body. Returns { answer, receipt, tag, salt }. The receipt
// and the tag may be null, and the salt undefined.
export async function write(method, path, fields, onRetry = () => {}, ownKey = null, headers = {}) {
  const body = fields === null ? null : JSON.stringify(fields);
  const name = `${method} ${path}\n${body}`;
  const key = ownKey ?? unansweredKeys.get(name) ?? newIdempotencyKey();
  rememberUnanswered(name, key);

  const { response, answer } = await sendUntilAnswered(
    method, path, body, { ...headers, 'Idempotency-Key': key }, onRetry);
  // A proxy's refusal says nothing about an earlier attempt, so the key is kept.
  if (answer === null) throw errorOf(response, null);
  unansweredKeys.delete(name);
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

const NO_CONTENT = 204;
const UNAUTHORIZED = 401;
const FORBIDDEN = 403;
const TOO_OFTEN = 429;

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
async function sendUntilAnswered(method, path, body, headers, onRetry) {
  let delay = REQUEST_RETRY_FIRST_MS;
  let lost = 0;
  for (let attempt = 1; ; attempt += 1) {
    const reply = await send(method, path, body, headers);
    const response = reply?.response;
    // A rate limit that stops a repetition does not tell what became of the lost attempt.
    const isPutOff = lost > 0 && response?.status === TOO_OFTEN;
    if (reply !== null && !isFailure(response.status) && !isPutOff) return reply;
    // An upgrade takes longer than all attempts.
    if (attempt === 1 && response?.headers.get('Gavel-Error') === 'not_upgraded') return reply;

    if (reply === null) lost += 1;
    if (lost === LOST_ATTEMPTS || attempt === UNAVAILABLE_ATTEMPTS) {
      const cause = lost > 0 ? texts.errors.unanswered : texts.errors.unavailable;
      throw new RequestError(`${cause} ${texts.errors.unknownResult}`);
    }
    onRetry(texts.errors.retrying);
    const asked = Number(response?.headers.get('Retry-After')) * 1_000 || 0;
    const wait = Math.max(delay * (0.5 + Math.random()), asked);
    await pause(Math.min(wait, REQUEST_RETRY_MAX_MS));
    delay *= 2;
  }
}

// Returns null if there is no answer, or a success whose body breaks off or is not JSON.
async function send(method, path, body, headers) {
  try {
    const response = await request(path, {
      method,
      headers: { 'Content-Type': 'application/json', Prefer: 'return=minimal', ...headers },
      body,
      signal: timeoutSignal(REQUEST_TIMEOUT_MS),
    });
    const answer = response.status === NO_CONTENT ? {} : await jsonOf(response);
    return response.ok && answer === null ? null : { response, answer };
  } catch {
    return null;
  }
}

export function pause(milliseconds) {
  return new Promise((resolve) => { setTimeout(resolve, milliseconds); });
}
