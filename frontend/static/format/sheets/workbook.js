// Reads the sheets of an .xlsx file.

import { WORKBOOK_CELLS, WORKBOOK_UNPACKED_BYTES } from '../../limits.js';
import fflate from '../../vendor/fflate.js';
import readExcelFile from '../../vendor/read-excel-file.js';
import { currenciesOf, withShownCells } from './shown_cells.js';

const { strFromU8, strToU8, Unzip, UnzipInflate, unzipSync, zipSync } = fflate;
// A piece unpacks to at most a thousand times its size.
const PIECE_BYTES = 8 * 1024;
const LAST_ROW = 1_048_576;
const MINUTE_MS = 60_000;

/**
 * Resolves with the sheets that have cells, or with the reason why there are none.
 * @param {Uint8Array} bytes
 * @returns {Promise<import('./csv_lines.js').Sheet[] | 'too_large' | 'unreadable'>}
 */
export async function readWorkbook(bytes) {
  let sheets;
  try {
    const parts = unpacked(bytes);
    if (parts === null) return 'too_large';
    const currencies = currenciesOf(strFromU8(parts['xl/styles.xml'] ?? new Uint8Array()));
    for (const [name, part] of Object.entries(parts)) {
      const xml = strFromU8(part);
      if (!hasFewCells(xml)) return 'too_large';
      const shown = withShownCells(xml, currencies);
      if (shown !== xml) parts[name] = strToU8(shown);
    }
    // The library unpacks without a limit, and in a worker that the page's policy forbids.
    sheets = await readExcelFile(zipSync(parts, { level: 0 }));
  } catch {
    return 'unreadable';
  }
  return sheets.map((/** @type {{sheet: string, data: unknown[][]}} */ { sheet, data }) => ({
    name: sheet,
    lines: data.flatMap((row, i) => (
      row.some((cell) => cell !== null) ? { number: i + 1, cells: row.map(cellOf) } : [])),
  })).filter((/** @type {{lines: unknown[]}} */ { lines }) => lines.length > 0);
}

/**
 * The XML files of the archive; null if they are too large. The sizes that it states may be false.
 * @param {Uint8Array} bytes
 */
function unpacked(bytes) {
  const isNeeded = (/** @type {string} */ name) => /\.(?:xml|rels)$/.test(name);
  /** @type {Map<string, number>} */
  const stated = new Map();
  unzipSync(bytes, {
    filter: ({ name, originalSize }) => {
      if (isNeeded(name)) stated.set(name, originalSize);
      return false;
    },
  });
  if ([...stated.values()].reduce((sum, size) => sum + size, 0) > WORKBOOK_UNPACKED_BYTES) {
    return null;
  }
  /** @type {Record<string, Uint8Array>} */
  const parts = {};
  let isTooLarge = false;
  const archive = new Unzip((file) => {
    if (!stated.has(file.name) || file.name in parts) return;
    const part = new Uint8Array(stated.get(file.name) ?? 0);
    let size = 0;
    parts[file.name] = part;
    file.ondata = (/** @type {Error | null} */ error, /** @type {Uint8Array} */ piece) => {
      if (error) throw error;
      isTooLarge ||= size + piece.length > part.length;
      if (!isTooLarge) part.set(piece, size);
      size += piece.length;
    };
    file.start();
  });
  archive.register(UnzipInflate);
  for (let from = 0; from < bytes.length && !isTooLarge; from += PIECE_BYTES) {
    archive.push(bytes.subarray(from, from + PIECE_BYTES), from + PIECE_BYTES >= bytes.length);
  }
  return isTooLarge ? null : parts;
}

/**
 * The library fills the rectangle up to the farthest cell, so one far cell could take gigabytes.
 * @param {string} xml
 */
function hasFewCells(xml) {
  let rows = 0;
  let columns = 0;
  const places = /<(?:\w+:)?(?:c|row)\s[^<>]*?\br=["']([A-Z]*)(\d+)["'][^<>]*>/g;
  for (const [tag, letters, row] of xml.matchAll(places)) {
    if (Number(row) > LAST_ROW) return false;
    if (letters === '' || tag.endsWith('/>')) continue;
    rows = Math.max(rows, Number(row));
    columns = Math.max(columns, [...letters].reduce(
      (number, letter) => number * 26 + letter.charCodeAt(0) - 64, 0));
  }
  return rows * columns <= WORKBOOK_CELLS;
}

/**
 * A date becomes text. The library gives the time as it is written, as if it were UTC.
 * @param {unknown} value
 * @returns {string | number}
 */
function cellOf(value) {
  if (typeof value === 'number') return Number(value.toPrecision(15)); // as the sheet shows it
  if (!(value instanceof Date)) return String(value ?? '').trim();
  const written = new Date(Math.round(value.getTime() / MINUTE_MS) * MINUTE_MS).toISOString();
  const [day, time] = [written.slice(0, 10), written.slice(11, 16)];
  if (day < '1905') return time; // the day 0 of either calendar
  return time === '00:00' ? day : `${day} ${time}`;
}
