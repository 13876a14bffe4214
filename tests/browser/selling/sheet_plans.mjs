// Plans the import of guests and of bid sheets without a page or a server.

import { mock } from 'node:test';

import '../harness/texts.mjs';
import { gridOf } from '../../../frontend/static/format/sheets/columns.js';
import { readCsv } from '../../../frontend/static/format/sheets/csv_lines.js';
import { GuestImport } from '../../../frontend/static/views/staff/import/guest_import.js';
import { ResultImport } from '../../../frontend/static/views/staff/import/result_import.js';

export const account = (number, name, paddle = String(number), email = undefined) => (
  { number, name, paddle, email, role: 'bidder', state: 'active', limit: null });
export const GUESTS = [
  account(2, 'Ida Voss', '1', 'ida@example.org'), account(3, 'Tom O’Dea', '2'),
  account(4, 'Liv Berg', '3'),
];
export const lotsCalled = (...pairs) => pairs.map(([number, name], i) => ({
  id: String(i + 1), lot_number: number, name, sale_id: '1', currency: 'USD', status: 'OPEN',
  state: 'OPEN', starting_bid: 20, current_bid: 20, highest_bidder: '', bids: [],
}));
const LOTS = lotsCalled(['1', 'Harp'], ['2', 'Oak stool'], ['2B', 'Kite']);
const MODEL = { identity: { isOpenMode: false }, house: {}, sales: { all: [] } };

async function planOf(kind, sheet, { accounts, lots = LOTS, chosen = [], ...answers }) {
  const guests = accounts.map(({ number, ...one }) => ({ ...one, account: number, listed: false }));
  const fetch = mock.method(globalThis, 'fetch', async () => (
    new Response(JSON.stringify({ accounts, guests, auctions: lots, next: null }))));
  await kind.load();
  fetch.mock.restore();
  const read = typeof sheet === 'string' ? readCsv(sheet) : sheet;
  const { grid, doubts } = gridOf(read, kind, new Map(chosen.entries()), answers.hasNames);
  return { grid, doubts, ...kind.plan(grid, answers) };
}

export const guestsIn = (sheet, options) => (
  planOf(new GuestImport(MODEL, { read: () => null }), sheet, { accounts: [], ...options }));

export const guestsOfSaleIn = (sheet, options) => planOf(
  new GuestImport(MODEL, { read: () => null }, () => {},
    () => ({ id: '1', currency: 'EUR', ends_at: null, ...options?.sale })),
  sheet, { accounts: [], ...options });

export const bidsIn = (sheet, options) => (
  planOf(new ResultImport(MODEL, () => '1'), sheet, { accounts: GUESTS, ...options }));
