// The names of accounts. Auctions and events have only their numbers, like "#42", and only accounts
// may read the names (connection/name_reader.js).

import { ROOM_NAMES_KEPT_MS } from '../limits.js';
import { texts } from '../texts/texts.js';
import { audience } from './audience.js';
import { ROOM } from './live.js';
import { paddleIn } from './sale_paddles.js';

const NUMBER = /^#(\d{1,19})$/;
const names = new Map(); // { name, at } by audience and number; '' for an account without a name
const missing = new Set();
let missingName = () => {};

// listener() is called when the page has shown an account whose name it does not know.
export function onMissingName(listener) {
  missingName = listener;
  if (missing.size > 0) listener();
}

export const NAME_PENDING = '…';

// The number in "#42" as text, or null for the name of a person.
function accountNumberOf(bidder) {
  return NUMBER.exec(bidder)?.[1] ?? null;
}

// "Ann #42" for "#42" if the name is known. Other names are returned as they are. In a sale, people
// see the paddle instead of the account's number: "Ann (Paddle 101)", or "Online" without both.
// isPaddleFirst gives "Paddle 101, Ann", for a line whose end may be cut off.
export function displayName(bidder, saleId = null, isPaddleFirst = false) {
  if (bidder === ROOM) return texts.live.roomBidder;
  const number = accountNumberOf(bidder);
  if (number === null) return bidder;
  const { name, at } = names.get(`${audience()} ${number}`) ?? {};
  const isOld = performance.now() - at > ROOM_NAMES_KEPT_MS;
  // The house may hide names while the projector runs.
  if (name === undefined || (audience() === 'room' && isOld)) {
    missing.add(number);
    missingName();
  }
  const paddle = saleId ? paddleIn(saleId, number) : number;
  if (paddle === number) return name ? `${name} ${bidder}` : bidder;
  if (!paddle) return name || (paddle === null ? texts.lot.onlineBidder : NAME_PENDING);
  const sign = `${texts.invoice.paddle} ${paddle}`;
  if (!name) return sign;
  return isPaddleFirst ? `${sign}, ${name}` : `${name} (${sign})`;
}

// Returns at most `count` numbers without a name, which the caller reads.
export function takeMissingNames(count) {
  const taken = [...missing].slice(0, count);
  for (const number of taken) missing.delete(number);
  return taken;
}

export function setAccountName(number, name, readers = 'user') {
  names.set(`${readers} ${number}`, { name: name ?? '', at: performance.now() });
  missing.delete(String(number));
}

export function forgetAccountNames() {
  names.clear();
  missing.clear();
}
