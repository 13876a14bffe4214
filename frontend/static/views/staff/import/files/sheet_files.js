// Opens the file or the pasted cells of an import.

import { importEntry } from '../../../../connection/modules.js';
import { formatWhole } from '../../../../format/locale.js';
import { readCsv } from '../../../../format/sheets/csv_lines.js';
import { isVcards, readVcards } from '../../../../format/sheets/vcards.js';
import { IMPORT_COLUMNS, IMPORT_FILE_BYTES, IMPORT_LINES } from '../../../../limits.js';
import { texts } from '../../../../texts/staff_texts.js';

/** @typedef {import('../../../../format/sheets/csv_lines.js').Sheet} Sheet */

// Lines allowed beyond IMPORT_LINES, for a title, notes and the header.
const MORE_LINES = 20;
const tooLarge = () => texts.selling.fileTooLarge(
  { megabytes: formatWhole(IMPORT_FILE_BYTES / 1024 / 1024) });

/**
 * Resolves with the sheets, with a sentence, or with null if the question is withdrawn.
 * @param {File} file
 * @param {import('./encoding_question.js').EncodingQuestion} encoding
 * @returns {Promise<Sheet[] | string | null>}
 */
export async function sheetsOfFile(file, encoding) {
  if (file.size > IMPORT_FILE_BYTES) return tooLarge();
  const bytes = new Uint8Array(await file.arrayBuffer());
  const beginning = String.fromCharCode(...bytes.subarray(0, 4));
  if (['\xd0\xcf\x11\xe0', '%PDF'].includes(beginning)) return texts.importing.otherFormat;
  if (beginning !== 'PK\x03\x04') {
    const text = await encoding.read(file);
    return text === null ? null : sheetsOfText(text);
  }
  /** @type {typeof import('../../../../format/sheets/workbook.js') | null} */
  const module = await importEntry('workbook');
  if (module === null) return texts.errors.unreachable;
  const sheets = module.readWorkbook(bytes);
  if (sheets === 'too_large') return texts.importing.workbookTooLarge;
  return sheets === 'unreadable' ? texts.importing.otherFormat : sheets;
}

/**
 * @param {string} text
 * @param {import('../../../../format/sheets/csv_lines.js').Dialect} [dialect]
 * @returns {Sheet[] | string}
 */
export function sheetsOfText(text, dialect) {
  if (text.length > IMPORT_FILE_BYTES) return tooLarge();
  if (text.includes('\0')) return texts.importing.otherFormat;
  if (isVcards(text)) return [readVcards(text, IMPORT_LINES)];
  return [readCsv(text, IMPORT_LINES + MORE_LINES, dialect)];
}

/**
 * A sentence if the sheet is beyond a limit, or else ''.
 * @param {import('../cells/cell_reader.js').Grid} grid
 */
export function excessOf({ lines, columns }) {
  if (lines.length > IMPORT_LINES) {
    return texts.selling.importLinesMost({ most: formatWhole(IMPORT_LINES) });
  }
  return columns.length > IMPORT_COLUMNS ? texts.importing.columnsMost({ most: IMPORT_COLUMNS })
    : '';
}
