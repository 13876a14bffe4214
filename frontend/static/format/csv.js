// Writes comma-separated values (RFC 4180) as spreadsheets open them, and decodes the files that
// they save. sheets/csv_lines.js reads the cells.

import { lazily, userLocale } from './locale.js';

// ---- Writing ---------------------------------------------------------------------

// Spreadsheets need the byte order mark to recognise UTF-8.
export const CSV_BEGIN = '\ufeff';

// Spreadsheets run such cells as formulas, and users choose the names in them. They get an
// apostrophe, which readCsv() removes.
export const FORMULA = /^'*[=+\-@\t\r\n＝＋－＠]/;

// Spreadsheets expect semicolons where the comma is the decimal sign, and in Switzerland.
const notation = lazily(() => {
  const locale = userLocale();
  const hasComma = new Intl.NumberFormat(locale).format(0.5).includes(',');
  return {
    decimal: hasComma ? ',' : '.', separator: hasComma || /-(?:CH|LI)$/.test(locale) ? ';' : ',',
  };
});

export function csvLine(cells) {
  return `${cells.map(cell).join(notation().separator)}\r\n`;
}

function cell(value) {
  if (value === null || value === undefined) return '';
  if (typeof value === 'number') return String(value).replace('.', notation().decimal);
  const text = FORMULA.test(value) ? `'${value}` : String(value);
  return /[",;\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

// ---- Reading ---------------------------------------------------------------------

// Windows saves in the encoding of its language.
const WINDOWS_ENCODINGS = {
  'windows-1250': ['bs', 'cs', 'hr', 'hu', 'pl', 'ro', 'sk', 'sl', 'sq'],
  'windows-1251': ['be', 'bg', 'kk', 'ky', 'mk', 'mn', 'ru', 'sr', 'uk'],
  'windows-1253': ['el'],
  'windows-1254': ['az', 'tr'],
  'windows-1255': ['he'],
  'windows-1256': ['ar', 'fa', 'ur'],
  'windows-1257': ['et', 'lt', 'lv'],
  'windows-1258': ['vi'],
  'windows-874': ['th'],
  'shift_jis': ['ja'],
  'euc-kr': ['ko'],
};
const WESTERN = 'windows-1252';

// Returns the text of a file whose encoding is unknown. bytes: a Uint8Array.
export function textOfFile(bytes) {
  const decoded = (encoding, options) => new TextDecoder(encoding, options).decode(bytes);
  const utf16 = utf16Of(bytes);
  if (utf16 !== null) return decoded(utf16);
  try {
    return decoded('utf-8', { fatal: true });
  } catch {
    const windows = windowsEncoding();
    return decoded(windows === WESTERN && isMacRoman(decoded('x-user-defined'))
      ? 'macintosh' : windows);
  }
}

// Without a byte order mark, every other byte of ASCII characters is zero.
function utf16Of(bytes) {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be';
  if (bytes.length < 2 || bytes.length % 2 === 1) return null;
  const zeros = [0, 0];
  for (const [i, byte] of bytes.subarray(0, 1_000).entries()) if (byte === 0) zeros[i % 2] += 1;
  const most = Math.min(bytes.length, 1_000) / 4;
  if (zeros[1] > most && zeros[0] === 0) return 'utf-16le';
  return zeros[0] > most && zeros[1] === 0 ? 'utf-16be' : null;
}

function windowsEncoding() {
  const locale = userLocale();
  const language = locale.split('-', 1)[0];
  if (language === 'zh') return /Hant|TW|HK|MO/.test(locale) ? 'big5' : 'gbk';
  return Object.keys(WINDOWS_ENCODINGS)
    .find((encoding) => WINDOWS_ENCODINGS[encoding].includes(language)) ?? WESTERN;
}

// text: with each byte above 0x7f as U+F700 plus the byte. Accented letters are 0x80 to 0x9f in Mac
// Roman and 0xc0 to 0xff in windows-1252, where the former are mostly punctuation.
function isMacRoman(text) {
  if (text.includes('\r') && !text.includes('\n')) return true;
  if (/[a-z][\uf7e0-\uf7ff]|[\uf7e0-\uf7ff][a-z]/.test(text)) return false;
  return /[a-z](?:[\uf780-\uf784\uf786-\uf791]|[\uf793-\uf79f][a-z])/i.test(text);
}
