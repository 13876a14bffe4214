// Requests that read data. All throw a RequestError.

import {
  AUCTIONS_PER_PAGE, HISTORY_EXPORT_PAGE, PEOPLE_A_REQUEST, REQUEST_TIMEOUT_MS,
} from '../limits.js';
import { read, readTagged, unexpectedAnswer } from './requests.js';
import { winnersIn } from '../state/settlement.js';
import { auctionPath, salePath } from './writes.js';

const LONG_TIMEOUT = { timeoutMs: REQUEST_TIMEOUT_MS };

// The auction with all its bids.
export async function readWholeAuction(id) {
  return expect((await read(auctionPath(id), LONG_TIMEOUT)).auction, 'object');
}

// Returns { auction, tag }: with all its bids, and the ETag of this state.
export async function readTaggedAuction(id) {
  const { answer, tag } = await readTagged(auctionPath(id), LONG_TIMEOUT);
  return { auction: expect(answer.auction, 'object'), tag };
}

export async function readLeanAuction(id) {
  return expect((await read(`${auctionPath(id)}?bids=0`)).auction, 'object');
}

// With its terms.
export async function readSale(id) {
  return expect((await read(salePath(id))).sale, 'object');
}

// The name, currency and terms of the auction house.
export function readHouse() {
  return read('api/house');
}

// Returns [{ path, link, qr }] for paths of the dashboard; see parts/qr_code.js.
export async function readCodes(paths) {
  const { codes } = await read(`api/codes?${new URLSearchParams({ paths })}`);
  if (!Array.isArray(codes)) throw unexpectedAnswer();
  return codes;
}

// Returns { auctions, next } in order of creation, or of the sale's catalogue; next is null on the
// last page. status: OPEN, CLOSED, ENDED, or null for all. q: a lot's number, or words.
export async function readAuctions({
  after = null, limit, status = null, saleId = null, q = null, category = null,
}) {
  const query = new URLSearchParams({ limit, bids: 0 });
  for (const [name, value] of Object.entries({ after, status, sale_id: saleId, q, category })) {
    if (value !== null) query.set(name, value);
  }
  const answer = await read(`api/auctions?${query}`, LONG_TIMEOUT);
  expect(answer.auctions, 'object');
  return { auctions: answer.auctions, next: answer.next ?? null };
}

// Returns all auctions of a sale, in the order of its catalogue.
export async function readLotsOf(saleId) {
  const lots = [];
  let after = null;
  do {
    const page = await readAuctions({ saleId, after, limit: AUCTIONS_PER_PAGE });
    lots.push(...page.auctions);
    after = page.next;
  } while (after !== null);
  return lots;
}

// Returns { events, next }, oldest first. Each event has its id and its position `seq`, and a bid
// also its bidder and amount.
export async function readHistory({ after = 0, limit = HISTORY_EXPORT_PAGE, auctionId = null }) {
  const query = new URLSearchParams({ shape: 'full', after, limit });
  if (auctionId !== null) query.set('auction_id', auctionId);
  const answer = await read(`api/history?${query}`, LONG_TIMEOUT);
  if (!Array.isArray(answer.events)) throw unexpectedAnswer();
  return { events: answer.events, next: answer.next ?? null };
}

// For operators: all accounts, by their numbers.
export async function readAccounts() {
  const all = [];
  for (let after = 0; after !== null;) {
    const page = await read(`api/accounts?after=${after}&limit=${PEOPLE_A_REQUEST}`, LONG_TIMEOUT);
    if (!Array.isArray(page.accounts)) throw unexpectedAnswer();
    all.push(...page.accounts);
    after = page.next ?? null;
  }
  return all;
}

// For operators: the winners and their lots, see state/settlement.js. saleId: null for all lots.
export async function readSettlement(saleId = null) {
  const pages = [];
  for (let after = null; pages.length === 0 || after !== null;) {
    const given = Object.entries({ sale_id: saleId, after }).filter(([, value]) => value !== null);
    const query = given.length === 0 ? '' : `?${new URLSearchParams(given)}`;
    const page = await read(`api/settlement${query}`, LONG_TIMEOUT);
    if (!Array.isArray(page.winners)) throw unexpectedAnswer();
    pages.push(page);
    after = page.next ?? null;
  }
  return winnersIn(pages);
}

// The user's own lots: { winners, offers }.
export async function readPurchases({ account, name }) {
  const query = account === null ? `?${new URLSearchParams({ bidder: name })}` : '';
  const { winners, offers = [] } = await read(`api/settlement/me${query}`, LONG_TIMEOUT);
  if (!Array.isArray(winners) || !Array.isArray(offers)) throw unexpectedAnswer();
  return { winners, offers };
}

// Returns { rows, next }, newest first. account: a number, or '' for all.
export async function readAudit({ account, after, limit }) {
  const query = new URLSearchParams({ limit });
  if (account !== '') query.set('account', account);
  if (after !== null) query.set('after', after);
  const { rows, next = null } = await read(`api/audit?${query}`, LONG_TIMEOUT);
  if (!Array.isArray(rows)) throw unexpectedAnswer();
  return { rows, next };
}

function expect(value, type) {
  if (value === null || typeof value !== type) throw unexpectedAnswer();
  return value;
}
