// The fields of a lot, in the order of an exported catalogue. frontend/types/lot_fields.d.ts
// explains the properties. The `reference` belongs to a site's program, so the page neither shows
// nor copies it.

import { bytesOf } from '../format/text.js';

/** @satisfies {Record<Exclude<keyof Api.NewAuction, 'reference'>, LotField>} */
export const LOT_FIELDS = /** @type {const} */ ({
  lot_number: { kind: 'cell', length: 32, inBytes: true, ofSale: true },
  name: { kind: 'text', length: 1_000, inBytes: true, searched: true, amend: 'always' },
  description: { kind: 'text', length: 10_000, inBytes: true, searched: true, amend: 'always' },
  category: { kind: 'text', length: 60, searched: true, amend: 'always', stays: true },
  starting_bid: { kind: 'amount' },
  reserve: { kind: 'amount', amend: 'open' },
  increments: { kind: 'amount', stays: true },
  buy_now_price: { kind: 'amount' },
  estimate_low: { kind: 'amount' },
  estimate_high: { kind: 'amount' },
  value: { kind: 'amount' },
  donor: {
    kind: 'note', length: 200, searched: true, personal: true,
    columns: [
      'donor, donors, donor name, donated by, spender, spenderin, gespendet von, gestiftet von',
      'sponsor, stifter',
    ],
  },
  seller: { kind: 'cell', stays: true },
  hammer_tax_percent: { kind: 'cell' },
  closes_at: { kind: 'cell', amend: 'open', ofSale: true, stays: true },
  images: { kind: 'cell', amend: 'always' },
  live: { kind: 'cell', fixed: true, stays: true },
  units: { kind: 'cell', fixed: true },
  format: { kind: 'rule' },
  proxy: { kind: 'rule' },
  bids_on_steps: { kind: 'rule' },
  retractions: { kind: 'rule' },
  soft_close: { kind: 'rule' },
  dutch: { kind: 'rule' },
  buy_now_policy: { kind: 'rule' },
  sale_id: { kind: 'rule', ofSale: true },
  currency: { kind: 'rule', ofSale: true },
  opens_at: { kind: 'rule', ofSale: true },
  duration_seconds: { kind: 'rule', ofSale: true },
});

/** @param {(field: LotField) => unknown} test */
export function fieldsWhere(test) {
  const names = /** @type {LotFieldName[]} */ (Object.keys(LOT_FIELDS));
  return names.filter((name) => test(LOT_FIELDS[name]));
}

/**
 * @template {LotField['kind']} Kind
 * @param {Kind[]} kinds
 */
export function fieldsOfKind(...kinds) {
  return /** @type {LotFieldName<Kind>[]} */ (
    fieldsWhere(({ kind }) => kinds.some((wanted) => wanted === kind)));
}

export const NOTES = fieldsOfKind('note');
export const TEXT_FIELDS = fieldsOfKind('text', 'note');

/**
 * Whether the server would refuse the text as too long for this field.
 * @param {LotFieldName<'text' | 'note'> | 'lot_number'} name
 * @param {string} text
 */
export function isTooLong(name, text) {
  const field = LOT_FIELDS[name];
  if (3 * text.length <= field.length) return false; // which saves time in a long catalogue
  return ('inBytes' in field ? bytesOf(text) : [...text]).length > field.length;
}
