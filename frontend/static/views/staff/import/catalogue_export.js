// Writes catalogues in the form that the import reads.

import { CSV_BEGIN, csvLine } from '../../../format/csv.js';
import { localTimeOf } from '../../../format/dates.js';
import { saveFile } from '../../../parts/save_file.js';
import { fieldsOfKind } from '../../../state/lot_fields.js';
import { texts } from '../../../texts/staff_texts.js';
import { addressOf } from './cells/picture_files.js';
import { addReserves, readLotsOf } from './form/server_lots.js';

const FIELDS = fieldsOfKind('text', 'note', 'amount', 'cell');

/**
 * @param {Partial<Record<LotFieldName, unknown>>[]} lots with the values of their cells
 * @param {string} name
 * @param {typeof FIELDS} fields
 */
function save(lots, name, fields) {
  const lines = [fields.map((field) => texts.headings[field]),
    ...lots.map((lot) => fields.map((field) => cellOf(lot[field])))];
  saveFile(new Blob([CSV_BEGIN, ...lines.map(csvLine)], { type: 'text/csv' }), name);
}

/**
 * Adds a zero to a number with three decimals: "1.250" could be read as 1250, but "1.2500" cannot.
 * @param {unknown} value
 */
function cellOf(value) {
  if (typeof value !== 'number' || !/\.\d{3}$/.test(String(value))) return value;
  return `${csvLine([value]).trim()}0`;
}

const timeOf = (/** @type {number} */ at) => localTimeOf(at).replace('T', ' ');

/** @param {number} end */
export function saveTemplate(end) {
  save([{
    name: texts.importing.templateName, description: texts.importing.templateDescription,
    category: texts.importing.templateCategory, starting_bid: 120, closes_at: timeOf(end),
    images: 'clock-1.jpg; clock-2.jpg',
  }], texts.importing.templateFile, FIELDS.filter((field) => !/seller|tax|live|units/.test(field)));
}

/**
 * The file includes the secret reserves, and omits withdrawn lots. End times and increments that
 * follow from the sale's settings are left empty.
 * @param {import('../frame/sale_field.js').Sale} sale
 * @param {Model['identity']} identity
 */
export async function saveCatalogue(sale, identity) {
  const lots = (await readLotsOf(sale.id)).filter(({ outcome }) => outcome !== 'CANCELLED');
  await addReserves(lots, sale.id, identity);
  const timed = lots.filter(({ live }) => !live);
  const places = new Map(timed.map((lot, i) => [lot, i]));
  const hasLive = timed.length < lots.length || sale.defaults.live;
  save(lots.map((lot) => {
    const i = places.get(lot) ?? 0;
    const inTurn = sale.closes_at === null ? 0 : sale.closes_at + i * sale.interval_seconds;
    const hasOwnEnd =
      lot.status === 'OPEN' && lot.closing_time > 0 && Math.abs(lot.closing_time - inTurn) >= 1;
    const hasOwnStep =
      Number.isFinite(lot.increments) && lot.increments !== sale.defaults.increments;
    return {
      ...lot, increments: hasOwnStep ? lot.increments : null,
      closes_at: hasOwnEnd ? timeOf(lot.closing_time) : null,
      live: lot.live ? texts.importing.liveYes : texts.importing.liveNo,
      images: lot.images?.map(addressOf).join(' '),
    };
  }), `${sale.name}.csv`, FIELDS.filter((field) => hasLive || !/live|units/.test(field)));
}
