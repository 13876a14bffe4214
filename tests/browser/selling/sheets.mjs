// Writes workbooks for tests, and reads catalogues without a page.

import { constants, deflateRawSync } from 'node:zlib';
import { strToU8, Zip, zipSync } from 'fflate';

import '../harness/texts.mjs';
import { localTimeOf } from '../../../frontend/static/format/dates.js';
import { gridOf, letterOf } from '../../../frontend/static/format/sheets/columns.js';
import { readCsv } from '../../../frontend/static/format/sheets/csv_lines.js';
import { planLots } from '../../../frontend/static/views/staff/import/lot_plan.js';
import { readLots } from '../../../frontend/static/views/staff/import/lot_rows.js';
import {
  LOT_COLUMNS, refineLotColumns,
} from '../../../frontend/static/views/staff/import/cells/lot_columns.js';
import { People } from '../../../frontend/static/views/staff/import/cells/people.js';
import { PictureFiles } from '../../../frontend/static/views/staff/import/cells/picture_files.js';

const SCHEMAS = 'http://schemas.openxmlformats.org';
const MAIN = `xmlns="${SCHEMAS}/spreadsheetml/2006/main"`;
const RELATIONS = `${SCHEMAS}/officeDocument/2006/relationships`;
const MEGABYTE = 1024 * 1024;

const escaped = (text) => text.replace(/[<&"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

const FORMATS = ['#,##0.00\\ [$€-407]', '"£"#,##0.0', '[$CHF-807]\\ 0.00', '[$-409]0.0\\ _€', '0%',
  '"$"#,##0.00', '000', '0'];

/**
 * @param {string | number | Date | null | {error: string} | {number: number, format: number}} value
 *   a Date is shown as it is in UTC; format: an index of FORMATS; {type, xml} is written as it is
 */
function cellXml(value, place) {
  if (value === null || value === '') return '';
  if (typeof value === 'number') return `<c r="${place}"><v>${value}</v></c>`;
  if (value instanceof Date) return `<c r="${place}" s="1"><v>${value / 864e5 + 25_569}</v></c>`;
  if (value.xml) return `<c r="${place}" t="${value.type ?? 'n'}">${value.xml}</c>`;
  if (value.error) return `<c r="${place}" t="e"><f>1/0</f><v>${value.error}</v></c>`;
  if (value.number) return `<c r="${place}" s="${value.format + 2}"><v>${value.number}</v></c>`;
  return `<c r="${place}" t="inlineStr"><is><t>${escaped(value)}</t></is></c>`;
}

/**
 * The files of a workbook, as text.
 * @param {Record<string, unknown[][]>} sheets the rows of each, by its name
 */
export function workbookParts(sheets) {
  const each = (write) => Object.keys(sheets).map((name, i) => write(name, i + 1)).join('');
  const parts = {
    'xl/workbook.xml': `<workbook ${MAIN} xmlns:r="${RELATIONS}"><sheets>${each((name, n) => (
      `<sheet name="${escaped(name)}" sheetId="${n}" r:id="s${n}"/>`))}</sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships xmlns="${SCHEMAS}/package/2006/relationships">`
      + each((_, n) => (
        `<Relationship Id="s${n}" Type="${RELATIONS}/worksheet" Target="worksheets/${n}.xml"/>`))
      + `<Relationship Id="t" Type="${RELATIONS}/styles" Target="styles.xml"/></Relationships>`,
    'xl/styles.xml': `<styleSheet ${MAIN}><numFmts>${FORMATS.map((format, i) => (
      `<numFmt numFmtId="${164 + i}" formatCode="${escaped(format)}"/>`)).join('')}</numFmts>`
      + `<cellXfs>${[0, 22, ...FORMATS.map((_, i) => 164 + i)]
        .map((id) => `<xf numFmtId="${id}"/>`).join('')}`
      + '</cellXfs></styleSheet>',
  };
  Object.values(sheets).forEach((rows, n) => {
    const xml = rows.map((row, i) => (row.length === 0 ? '' : `<row r="${i + 1}">${
      row.map((value, k) => cellXml(value, letterOf(k) + (i + 1))).join('')}</row>`)).join('');
    parts[`xl/worksheets/${n + 1}.xml`] = (
      `<worksheet ${MAIN}><sheetData>${xml}</sheetData></worksheet>`);
  });
  return parts;
}

/** @param {Record<string, string>} parts */
export function packed(parts) {
  return Buffer.from(zipSync(Object.fromEntries(
    Object.entries(parts).map(([name, text]) => [name, strToU8(text)]))));
}

/** @param {Record<string, unknown[][]>} sheets */
export const workbookOf = (sheets) => packed(workbookParts(sheets));

/**
 * One megabyte, which unpacks to a gigabyte.
 * @param {number} size that the archive states
 */
export function hugeWorkbook(size = 1024 * MEGABYTE) {
  const piece = deflateRawSync(Buffer.alloc(MEGABYTE, ' '), {
    finishFlush: constants.Z_FULL_FLUSH,
  });
  const pieces = [];
  const zip = new Zip((_, bytes) => pieces.push(bytes));
  const file = { filename: 'xl/worksheets/1.xml', compression: 8, size, crc: 0 };
  zip.add(file);
  file.ondata(null, Buffer.concat([...Array(1024).fill(piece), deflateRawSync('')]), true);
  zip.end();
  return Buffer.concat(pieces);
}

/**
 * Reads a catalogue on 1 June 2030. Each lot has the fields that are not empty, with a local time
 * and the paths of its pictures, and perhaps `problems` and `notes`. Totals and headings are left
 * out. `plan()` compares the lines with the given lots, and returns the rows of the preview.
 * @param {string | object} sheet or the text of a CSV file
 */
export function catalogueIn(sheet, {
  currency = null, pictures = [], answers = {}, chosen = [], start = null,
} = {}) {
  const refine = (columns, isGuessed) => refineLotColumns(columns, isGuessed, () => false);
  const read = typeof sheet === 'string' ? readCsv(sheet) : sheet;
  const { grid, doubts } = gridOf(read,
    { fields: LOT_COLUMNS, required: [['name']], refine }, new Map(chosen.entries()));
  const files = new PictureFiles();
  for (const path of pictures) {
    const name = path.split('/').at(-1);
    files.add(Object.assign(new Blob([]), {
      name, path, lastModified: 0, webkitRelativePath: name === path ? '' : path,
    }));
  }
  const [now, people] = [Date.UTC(2030, 5) / 1_000, new People([])];
  const { lots, question, tickings } = readLots(grid, answers, {
    currency, now, day: '2030-06-08', timeOfDay: '20:00', pictures: files, people, start,
  });
  const plan = (present = []) => planLots(lots, {
    lots: present, sale: null, rules: {}, end: null, start, now, people, room: Infinity,
    isOwn: () => true, isEditable: () => true,
  });
  const written = ({ fields, images, cells }) => Object.fromEntries(Object.entries({
    ...fields, closes_at: fields.closes_at && localTimeOf(fields.closes_at),
    images: images.pictures.map(({ path }) => path).join(' '),
    problems: [...cells.problems, ...images.problems].join(' '),
    notes: [...cells.notes, ...images.notes].join(' '),
  }).filter(([, value]) => value));
  return {
    grid, doubts, question, tickings, plan,
    lots: lots.filter(({ skipped }) => !skipped).map(written),
  };
}
