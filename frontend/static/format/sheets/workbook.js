// Reads the sheets of an .xlsx file.

import { WORKBOOK_CELLS, WORKBOOK_UNPACKED_BYTES } from '../../limits.js';
import fflate from '../../vendor/fflate.js';
import { readStyles, shownText } from './shown_cells.js';
import { readWorksheet } from './worksheet.js';
import { isTrue, walkXml } from './xml.js';

const { Unzip, UnzipInflate, unzipSync } = fflate;
// The archive is unpacked in pieces of this size. DEFLATE expands a piece about a thousandfold at
// most, which bounds the memory used before the next size check.
const PIECE_BYTES = 8 * 1024;

/**
 * Returns the visible sheets that have cells, or the reason why there are none.
 * @param {Uint8Array} bytes
 * @returns {import('./csv_lines.js').Sheet[] | 'too_large' | 'unreadable'}
 */
export function readWorkbook(bytes) {
  let room = WORKBOOK_CELLS;
  try {
    const parts = unpacked(bytes);
    if (parts === null) return 'too_large';
    const unread = new Map(Object.entries(parts).map(([name, part]) => [pathOf(name), part]));
    // Each part is read only once, even if a thousand sheets refer to it.
    return sheetsIn((path = '') => {
      const part = unread.get(path);
      unread.delete(path);
      return new TextDecoder('utf-8', { fatal: true }).decode(part);
    }, (cells) => {
      room -= cells;
      if (room < 0) throw new RangeError('too many cells');
    });
  } catch {
    return room < 0 ? 'too_large' : 'unreadable';
  }
}

/**
 * The path of a part within the archive, in lower case because part names ignore case.
 * @param {string} target
 * @param {string} from the part that names it
 */
function pathOf(target, from = '/') {
  return new URL(target, `file://${from}`).pathname.toLowerCase();
}

/**
 * The parts that a part refers to.
 * @param {string} path
 * @param {(path: string) => string} take
 */
function relationsOf(path, take) {
  /** @type {{id?: string, type?: string, path: string}[]} */
  const relations = [];
  walkXml(take(path.replace(/[^/]*$/, '_rels/$&.rels')), {
    Relationship: ({ Id: id, Type = '', Target = '', TargetMode }) => {
      if (TargetMode === 'External') return;
      relations.push({ id, type: Type.split('/').at(-1), path: pathOf(Target, path) });
    },
  });
  return {
    byId: new Map(relations.map((one) => [one.id, one])),
    byType: new Map(relations.map((one) => [one.type, one.path])),
  };
}

/**
 * @param {(path?: string) => string} take returns the XML of a part, or ''
 * @param {import('./worksheet.js').Book['spend']} spend
 */
function sheetsIn(take, spend) {
  const main = relationsOf('/', take).byType.get('officeDocument') ?? '/xl/workbook.xml';
  const { byId, byType } = relationsOf(main, take);
  /** @type {import('./xml.js').Attributes[]} */
  const tabs = [];
  let dayZero = Date.UTC(1899, 11, 30);
  let isUncalculated = false;
  walkXml(take(main), {
    sheet: (tab) => tabs.push(tab),
    workbookPr: ({ date1904 }) => { if (isTrue(date1904)) dayZero = Date.UTC(1904, 0); },
    calcPr: ({ fullCalcOnLoad }) => { isUncalculated = isTrue(fullCalcOnLoad); },
  });
  if (tabs.length === 0) throw new SyntaxError('no workbook');
  const strings = readStrings(take(byType.get('sharedStrings') ?? '/xl/sharedstrings.xml'));
  const styles = readStyles(take(byType.get('styles') ?? '/xl/styles.xml'), dayZero);
  const book = { strings, styles, isUncalculated, spend };
  return tabs
    .filter(({ id, state = '' }) => byId.get(id)?.type === 'worksheet' && !/hidden/i.test(state))
    .map(({ id, name = '' }) => ({ name, ...readWorksheet(take(byId.get(id)?.path), book) }))
    .filter(({ lines }) => lines.length > 0);
}

/** @param {string} xml */
function readStrings(xml) {
  /** @type {string[]} */
  const strings = [];
  let text = '';
  walkXml(xml, { si: () => { text = ''; } }, {
    t: (piece, parent) => { if (parent !== 'rPh') text += piece; }, // rPh: its pronunciation
    si: () => strings.push(shownText(text)),
  });
  return strings;
}

/**
 * Unpacks the XML files of the archive, or returns null if they are too large. The sizes that the
 * archive states may be false, so the real ones are checked too.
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
