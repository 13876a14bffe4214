// The page has the fields, limits and codes of openapi.json and of the server's lists of limits.

import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { test } from 'node:test';

import { schemas } from '../harness/api_document.mjs';
import { textsOf } from '../harness/texts.mjs'; // before the page's modules
import { PLAIN_LETTERS, SPELLED_LETTERS } from '../../../frontend/static/format/search.js';
import { gridOf } from '../../../frontend/static/format/sheets/columns.js';
import * as limits from '../../../frontend/static/limits.js';
import { FIELD_WORDS, REASON_WORDS } from '../../../frontend/static/parts/correction_words.js';
import {
  fieldsWhere, LOT_FIELDS, NOTES, TEXT_FIELDS,
} from '../../../frontend/static/state/lot_fields.js';
import { refusalText, showDetailsIf } from '../../../frontend/static/texts/refusals.js';
import {
  copiedFields, ITEM_DECISIONS, SALE_DECISIONS,
} from '../../../frontend/static/views/staff/sales/copied_fields.js';
import { FREE_LINES, METHODS } from '../../../frontend/static/views/common/bill/bill_tables.js';
import { LOT_COLUMNS } from '../../../frontend/static/views/staff/import/cells/lot_columns.js';
import { GENERAL, OF_PROGRAMS, OF_STAFF } from './refusal_codes.mjs';

const ROOT = new URL('../../../', import.meta.url);
const read = (path) => readFile(new URL(path, ROOT), 'utf8');
const resolved = (schema) => (schema.$ref ? schemas[schema.$ref.split('/').at(-1)] : schema);
const assertSame = (a, b) => assert.deepEqual([...a].sort(), [...b].sort());

const sources = new Map();
for (const file of await readdir(new URL('frontend/static', ROOT), { recursive: true })) {
  if (/^(?!vendor).*\.js$/.test(file)) sources.set(file, await read(`frontend/static/${file}`));
}

const HEADERS = (await Promise.all(['common/limits.h', 'services/contract/limits.h',
  'services/contract/request_limits.h'].map(read))).join('');

function serverLimit(name) {
  const [, product] = new RegExp(`\\b${name} =([\\d'L*\\s]+);`).exec(HEADERS) ?? assert.fail(name);
  return product.replace(/['L]/g, '').split('*').reduce((all, factor) => all * Number(factor), 1);
}

test('a search replaces the letters that the server replaces', async () => {
  const source = await read('services/contract/search.cpp');
  const tableOf = (name) => JSON.parse(new RegExp(`${name} =\\s*(".*");`).exec(source)[1]);
  assert.deepEqual([PLAIN_LETTERS, SPELLED_LETTERS],
    ['plain_letters', 'spelled_letters'].map(tableOf));
});

test('the list of fields has those of a new lot, with their lengths', () => {
  const { properties } = schemas.NewAuction;
  assertSame([...Object.keys(LOT_FIELDS), 'reference'], Object.keys(properties));
  for (const name of [...TEXT_FIELDS, 'lot_number']) {
    const schema = resolved(properties[name]);
    assert.equal(LOT_FIELDS[name].length, schema.maxLength, name);
    assert.equal('inBytes' in LOT_FIELDS[name], 'x-max-bytes' in schema, name);
    assert.ok(name in schemas.Auction.properties, name);
  }
});

test('a copy of a sale decides about each field of a sale and of an item', () => {
  assertSame(Object.keys(SALE_DECISIONS), Object.keys(schemas.NewSale.properties));
  assertSame(Object.keys(ITEM_DECISIONS), Object.keys(schemas.ItemFields.properties));
});

test('a rehearsal gets more fields than a real copy, and a null keeps its meaning', () => {
  const sale = { id: '1', opens_at: 5, card_limit: 500, guest_limit: null };
  assert.deepEqual(copiedFields(SALE_DECISIONS, sale, false), { card_limit: 500 });
  assert.deepEqual(copiedFields(SALE_DECISIONS, sale, true),
    { card_limit: 500, guest_limit: null });
});

test('an import can change each field that has a column, except the fixed ones', () => {
  assert.deepEqual(fieldsWhere(({ kind }) => kind !== 'rule')
    .filter((name) => !(name in schemas.AuctionChange.properties) || name === 'live'),
  fieldsWhere(({ fixed }) => fixed));
});

test('the page amends the fields that a correction has', () => {
  const amendable = fieldsWhere(({ amend }) => amend);
  assertSame(amendable,
    Object.keys(schemas.NewCorrection.properties).filter((name) => name in LOT_FIELDS));
  assertSame(amendable, Object.keys(FIELD_WORDS));
});

test('the import knows each heading of an export, in each language', () => {
  const fields = fieldsWhere(({ kind }) => kind !== 'rule');
  for (const language of ['en', 'de']) {
    const texts = textsOf(language);
    const lines = [{ number: 1, cells: fields.map((name) => texts.headings[name]) }];
    const { grid } = gridOf({ lines }, { fields: LOT_COLUMNS });
    assert.deepEqual(grid.columns.map(({ field }) => field), fields);
  }
});

test('only the list of fields and the translations name the donor', () => {
  assert.ok(NOTES.includes('donor'));
  const naming = [...sources].filter(([file, text]) => !/^texts/.test(file) && /donor/i.test(text));
  assert.deepEqual(naming.map(([file]) => file), ['state/lot_fields.js']);
});

// Those of single fields are generated into request_limits.js.
test('the limits that the API does not describe are those of the server', () => {
  for (const [name, ofServer] of Object.entries({
    IMAGE_BYTES: 'max_body_bytes',
    HELD_UNITS: 'max_held_units',
    UNAPPROVED_SEATS: 'max_unpaid_seats',
    OPEN_LOTS_OF_SELLER: 'max_open_auctions',
    SALE_LOTS: 'max_sale_lots',
  })) assert.equal(limits[name], serverLimit(ofServer), name);
  assert.equal(limits.AMOUNT_MAX * 10 ** limits.AMOUNT_DECIMALS, serverLimit('max_money_units'));
  assert.equal(limits.CARD_DAYS * 86_400, serverLimit('max_link_seconds'));
  assert.equal(limits.CARD_MAX_DAYS * 86_400, serverLimit('max_token_seconds'));
});

test('the requests of the page stay within the limits of the server', () => {
  for (const [name, ofServer] of Object.entries({
    AUCTIONS_PER_PAGE: 'max_auction_page',
    AUDIT_ROWS_SEARCHED: 'max_audit_page',
    DEVICE_STATE_BYTES: 'max_device_state_bytes',
    LOTS_REQUEST_BYTES: 'max_body_bytes',
    NAMES_A_REQUEST: 'max_names',
    PEOPLE_SHOWN: 'max_account_page',
    SEARCH_RESULTS: 'max_auction_page',
  })) assert.ok(limits[name] <= serverLimit(ofServer), name);
  assert.ok(limits.STREAM_SILENCE_MS > 2 * serverLimit('stream_ping_ms'));
  assert.ok(limits.LINK_MAX_SECONDS > serverLimit('max_link_seconds'));
});

// Those that a source compares with `code`, and those in the tables in which it looks `code` up.
function errorCodesIn(text) {
  const all = (pattern, within = text) => [...within.matchAll(pattern)].map(([, found]) => found);
  const tables = all(/\b([A-Z_]+)(?:\[|\.includes\()(?:error\.)?code\b/g);
  return [...all(/\bcode [!=]== '(\w+)'/g), ...tables.flatMap((name) => (
    all(/(\w+)[':]/g, all(new RegExp(`const ${name} = ([^;]+);`, 'g'))[0])))];
}

test('the server has each error code that the page looks for', () => {
  const used = [...sources.values()].flatMap(errorCodesIn);
  for (const code of ['link_used', 'fees_rise', 'below_price']) {
    assert.ok(used.includes(code), code);
  }
  // The page makes `not_done` itself, for a write that it has withdrawn.
  const known = ['not_done', ...schemas.ErrorCode.oneOf.map((code) => code.const)];
  assert.deepEqual(used.filter((code) => !known.includes(code)), []);
});

const SERVER_WORDS = 'send the Idempotency-Key again';

// A new code fails here. If a guest can cause it, give it a text with a next step in refusals.js.
// Otherwise add it to a list in refusal_codes.mjs.
test('each error code has a text for guests, or a reason why it needs none', () => {
  const textOf = (code) => refusalText({ code, status: 400, message: SERVER_WORDS });
  const withoutText = schemas.ErrorCode.oneOf.map((code) => code.const)
    .filter((code) => textOf(code) === textOf(''));
  const listed = [...GENERAL, ...OF_STAFF, ...OF_PROGRAMS];
  assert.deepEqual({
    undecided: withoutText.filter((code) => !listed.includes(code)),
    listedInVain: listed.filter((code) => !withoutText.includes(code)),
  }, { undecided: [], listedInVain: [] });
});

test('a guest reads a text of the page, whatever the code and the status of a refusal', () => {
  const ofPage = Object.values(textsOf('en')).flatMap(Object.values)
    .filter((text) => typeof text === 'string');
  for (const code of [...schemas.ErrorCode.oneOf.map((one) => one.const), 'of_next_release', '']) {
    for (const status of [400, 401, 403, 404, 409, 410, 418, 422, 429, 500, 502, 503, 507]) {
      for (const message of [SERVER_WORDS, null]) {
        assert.ok(ofPage.includes(refusalText({ code, status, message })), `${code} ${status}`);
      }
    }
  }
  assert.equal(refusalText({ code: 'too_many', status: 429, message: 'no', waitSeconds: 3_599 }),
    'That was too often. Try again in 60 minutes.');
});

test('a page of the staff shows the server’s sentence if it has no text for the code', (t) => {
  showDetailsIf(() => true);
  t.after(() => showDetailsIf(() => false));
  assert.equal(refusalText({ code: 'invalid', status: 400, message: SERVER_WORDS }), SERVER_WORDS);
});

test('the page offers each reason, method of payment and kind of line', () => {
  assertSame(Object.keys(REASON_WORDS), schemas.CorrectionReason.enum);
  assertSame(Object.keys(METHODS), schemas.PaymentMethod.enum);
  assertSame(Object.keys(FREE_LINES), schemas.NewInvoiceLine.properties.kind.enum);
});
