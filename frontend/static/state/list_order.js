// Searches and sorts lots.

import { searchable, spellingsOf } from '../format/search.js';
import { byNewest, countedBids, isOpen, lotNumberOf, numberKey } from './auction.js';
import { fieldsWhere } from './lot_fields.js';

const SEARCHED = fieldsWhere(({ searched }) => searched);
const searchedByLot = new WeakMap(); // filled by the first search

// 2 before 10, and 12 before 12A. Lots of different sales, and those without one, are in the order
// of their sales and their creation.
export function byCatalogue(a, b) {
  if (a.sale_id !== b.sale_id) return byNewest({ id: b.sale_id ?? '' }, { id: a.sale_id ?? '' });
  if (a.sale_id === null) return byNewest(b, a);
  if (a.order === b.order) return byNewest(b, a);
  return a.order < b.order ? -1 : 1;
}

// Open lots come first, in each order but that of the catalogue.
export const SORTS = {
  number: byCatalogue,
  // By closing time, then lots without one. Of those that are over the latest is first.
  ending: (a, b) => (isOpen(a) ? endOf(a) - endOf(b) : b.closing_time - a.closing_time)
    || (a.closing_time > 0 || a.sale_id !== null ? byCatalogue(a, b) : 0),
  newest: byNewest,
  price: (a, b) => b.current_bid - a.current_bid,
  bids: (a, b) => countedBids(b) - countedBids(a),
};
export const FIRST_SORT = 'ending';

// Orders that change with each bid.
export const LIVE_SORTS = new Set(['price', 'bids']);

// sort: a key of SORTS. Returns a new array.
export function inOrder(lots, sort) {
  const compare = SORTS[sort];
  if (sort === 'number') return [...lots].sort(compare);
  return [...lots].sort((a, b) => isOpen(b) - isOpen(a) || compare(a, b) || byNewest(a, b));
}

// As in the server, each word is the lot's number or a part of its texts. The page also finds a
// number after `#`, and a lot without a sale by its id.
export function matcher(search) {
  const tests = spellingsOf(search).map(spellingMatcher);
  return (lot) => tests.some((fits) => fits(lot));
}

function spellingMatcher(spelling) {
  const words = spelling.trim().split(/\s+/);
  if (words[0] === '') return () => true;
  const plain = words.join(' ').replace(/^#(?=.)/, '');
  const wholeKeys = [words.join(' '), plain].map(numberKey);
  const keys = words.map(numberKey);
  return (lot) => {
    const { text, key } = searchedOf(lot);
    return wholeKeys.includes(key) || (lot.sale_id === null && lot.id === plain)
      || words.every((word, i) => keys[i] === key || text.includes(word));
  };
}

function searchedOf(lot) {
  if (!searchedByLot.has(lot)) {
    searchedByLot.set(lot, {
      text: spellingsOf(SEARCHED.map((name) => lot[name]).join(' ')).join(' '),
      key: numberKey(spellingsOf(lotNumberOf(lot))[0]),
    });
  }
  return searchedByLot.get(lot);
}

// Equal for all spellings of a category, as in the server.
export function categoryKey(name) {
  return searchable(name).trim().replace(/\s+/g, ' ');
}

export function inCategory(lots, name) {
  const key = categoryKey(name);
  return lots.filter(({ category }) => categoryKey(category) === key);
}

// The number of lots in each category, by its commonest spelling, the largest first.
export function countCategories(lots) {
  const largestFirst = (entries) => [...entries].sort(([, a], [, b]) => b - a);
  const spellings = new Map();
  for (const { category } of lots) spellings.set(category, (spellings.get(category) ?? 0) + 1);
  const counts = new Map();
  for (const [spelling, count] of largestFirst(spellings)) {
    const key = categoryKey(spelling);
    const [name, sum] = counts.get(key) ?? [spelling, 0];
    if (key !== '') counts.set(key, [name, sum + count]);
  }
  return largestFirst(counts.values());
}

function endOf({ closing_time: end }) {
  return end > 0 ? end : Number.MAX_VALUE;
}
