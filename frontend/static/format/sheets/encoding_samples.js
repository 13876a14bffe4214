// Shows how a file that is not UTF-8 looks in other encodings, so that the user can choose one.

import { readText, UNREADABLE } from '../file_text.js';

/** @typedef {{encoding: string, lines: string[], isUsual: boolean}} Sample */

const USUAL = ['Windows-1252', 'Windows-1250', 'Macintosh', 'UTF-8'];
const FURTHER = ['Windows-1251', 'Windows-1253', 'Windows-1254', 'Windows-1255', 'Windows-1256',
  'Windows-1257', 'Windows-1258', 'Windows-874', 'Shift_JIS', 'EUC-KR', 'GBK', 'Big5'];
const WIDE = ['UTF-16LE', 'UTF-16BE'];
const LINES_SHOWN = 3;
const BYTES_AROUND = 30;

/**
 * The part of a line around a byte. If it can, it ends at a blank or a punctuation mark, whose
 * bytes are never a part of another character.
 * @param {Uint8Array} bytes
 * @param {number} at
 */
function excerptAt(bytes, at) {
  const endOf = (/** @type {number} */ step) => {
    for (let distance = 1; ; distance += 1) {
      const byte = bytes[at + step * distance] ?? 0x0a;
      const isFar = distance > (byte < 0x30 ? BYTES_AROUND : 3 * BYTES_AROUND);
      if (byte === 0x0a || byte === 0x0d || isFar) return at + step * distance;
    }
  };
  return bytes.slice(endOf(-1) + 1, endOf(1));
}

/**
 * An excerpt for each byte value that is not ASCII, around the place where it first occurs.
 * @param {Uint8Array} bytes
 */
function excerptsOf(bytes) {
  return Array.from({ length: 0x80 }, (_, i) => bytes.indexOf(0x80 + i))
    .filter((at) => at >= 0).sort((a, b) => a - b).map((at) => excerptAt(bytes, at));
}

/**
 * Keeps the few lines that tell most samples apart, and the first of samples that look the same.
 * @param {Sample[]} samples each with the same lines of the file
 * @param {number[]} shown the indexes of the lines that must be among them
 */
function tellingOf(samples, shown) {
  /** @type {(sample: Sample, indexes: number[]) => string[]} */
  const linesOf = ({ lines }, indexes) => indexes.map((i) => lines[i]);
  const variety = (/** @type {number[]} */ indexes) => (
    new Set(samples.map((sample) => String(linesOf(sample, indexes)))).size);
  while (shown.length < LINES_SHOWN) {
    const gains = samples[0].lines.map((_, i) => variety([...shown, i]));
    if (shown.length > 0 && Math.max(...gains) === variety(shown)) break;
    shown.push(gains.indexOf(Math.max(...gains)));
  }
  return samples.map((sample) => ({ ...sample, lines: linesOf(sample, shown) })).filter(
    (sample, i, all) => all.findIndex(({ lines }) => String(lines) === String(sample.lines)) === i);
}

/**
 * The same lines of the file in each encoding that it may have. It is empty if the file is no text.
 * @param {Blob} file
 * @returns {Promise<Sample[]>}
 */
export async function samplesOfEncodings(file) {
  const bytes = new Uint8Array(await file.arrayBuffer());
  if (bytes.includes(0)) {
    const read = await Promise.all(WIDE.map((encoding) => readText(file, encoding)));
    return read.some((text) => text.includes('\0')) ? [] : WIDE.map((encoding, i) => (
      { encoding, lines: read[i].slice(0, 2 * BYTES_AROUND).split(/[\r\n]/, 1), isUsual: true }));
  }
  const excerpts = new Blob(excerptsOf(bytes).flatMap((excerpt) => ['\n', excerpt]));
  const samples = await Promise.all([...USUAL, ...FURTHER].map(async (encoding) => ({
    encoding, isUsual: USUAL.includes(encoding),
    lines: (await readText(excerpts, encoding)).split('\n').slice(1),
  })));
  const isWhole = (/** @type {string} */ line) => !line.includes(UNREADABLE);
  // In UTF-8 with a stray byte, the damaged line alone would speak for the wrong encoding.
  const whole = samples[USUAL.indexOf('UTF-8')].lines.findIndex(isWhole);
  return tellingOf(
    samples.filter(({ isUsual, lines }) => isUsual || lines.every(isWhole)),
    whole < 0 ? [] : [whole]);
}
