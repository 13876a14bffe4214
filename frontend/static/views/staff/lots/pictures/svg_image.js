// Draws an SVG file into a canvas. The browser loads it as an image, and so neither runs its
// scripts nor fetches what it refers to.

import { readText } from '../../../../format/file_text.js';
import { element } from '../../../../parts/element.js';

const BEGINNING_SEEN = 65_536; // bytes
// The area in which a drawing without any size is looked for, in its own units.
const AREA_SEARCHED = { left: 0, top: 0, width: 4_096, height: 4_096 };
const ROOT = /<!--[^]*?(?:-->|$)|<(?:\w+:)?svg(?=[\s>])(?:[^<>"']|"[^"]*"|'[^']*')*>/g;
const DECLARATION = /^\s*<\?xml\s[^>]*>/;
// An unreadable character in a comment or in the name of a layer does no harm.
const GARBLED_WORDS = /<(?:text|\/?tspan|textPath)\b[^<>]*>[^<]*\ufffd/;
/** @type {Record<string, number>} */
const PIXELS = { '': 1, px: 1, pt: 4 / 3, pc: 16, mm: 96 / 25.4, cm: 96 / 2.54, in: 96, em: 16 };

/** @typedef {typeof AREA_SEARCHED} Box */

/** @param {string} text */
function rootOf(text) {
  for (const match of text.matchAll(ROOT)) if (!match[0].startsWith('<!--')) return match;
  return undefined;
}

/** @param {Blob} file */
export async function isSvg(file) {
  const beginning = await readText(file.slice(0, BEGINNING_SEEN));
  return /^\s*</.test(beginning) && rootOf(beginning) !== undefined;
}

/** @param {string} names */
const attribute = (names) => new RegExp(`\\s(?:${names})\\s*=\\s*(?:"([^"]*)"|'([^']*)')`, 'g');

/**
 * The part of the drawing that the root element shows, if it says so.
 * @param {string} root
 * @returns {Box | undefined}
 */
function boxOf(root) {
  const [viewBox, ...size] = ['viewBox', 'width', 'height'].map((name) => (
    attribute(name).exec(root)?.slice(1).join('').trim() ?? ''));
  const lengths = size.map((text) => parseFloat(text) * PIXELS[/[a-z%]*$/.exec(text)?.[0] ?? '']);
  return [viewBox.split(/[\s,]+/).map(Number), [0, 0, ...lengths]]
    .map(([left, top, width, height]) => ({ left, top, width, height }))
    .find(({ width, height }) => width > 0 && height > 0);
}

/**
 * @param {string} text
 * @param {Box} box
 * @param {number} longest side in pixels
 */
async function drawn(text, { left, top, width, height }, longest) {
  const scale = longest / Math.max(width, height);
  const canvas = element('canvas', {
    width: Math.max(1, Math.round(width * scale)), height: Math.max(1, Math.round(height * scale)),
  });
  const { 0: root = '', index = 0 } = rootOf(text) ?? {};
  // An SVG that was copied from a web page often lacks its namespaces.
  const namespaces = [['xmlns', '2000/svg'], ['xmlns:xlink', '1999/xlink']]
    .filter(([name]) => !attribute(name).test(root))
    .map(([name, path]) => ` ${name}="http://www.w3.org/${path}"`).join('');
  const sized = root.replace(attribute('width|height|viewBox'), '').replace(/\/?>$/, (end) => (
    `${namespaces} width="${canvas.width}" height="${canvas.height}"`
    + ` viewBox="${left} ${top} ${width} ${height}"${end}`));
  const file = new Blob([text.slice(0, index), sized, text.slice(index + root.length)],
    { type: 'image/svg+xml' });
  // Unlike a blob: address, a data: address never gives the file the origin of the page.
  const image = element('img', { src: await addressOf(file) });
  await image.decode();
  canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas;
}

/**
 * @param {Blob} file
 * @returns {Promise<string>}
 */
function addressOf(file) {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.addEventListener('load', () => resolve(String(reader.result)));
    reader.addEventListener('error', () => reject(new Error('the file cannot be read')));
    reader.readAsDataURL(file);
  });
}

/**
 * The box around the painted pixels, with a margin of one pixel. Throws if there are none.
 * @param {HTMLCanvasElement} canvas
 * @param {Box} box what the canvas shows
 * @returns {Box}
 */
function paintedBox(canvas, box) {
  const { width, height } = canvas;
  const pixels = canvas.getContext('2d')?.getImageData(0, 0, width, height).data ?? [];
  let [left, top, right, bottom] = [width, height, -1, -1];
  for (let i = 0; i < width * height; i += 1) {
    if (pixels[4 * i + 3] === 0) continue;
    left = Math.min(left, i % width);
    right = Math.max(right, i % width);
    bottom = Math.floor(i / width);
    top = Math.min(top, bottom);
  }
  if (right < 0) throw new Error('the drawing is empty');
  const unit = box.width / width;
  return {
    left: box.left + (left - 1) * unit, top: box.top + (top - 1) * unit,
    width: (right - left + 3) * unit, height: (bottom - top + 3) * unit,
  };
}

/**
 * Rejects if the file is damaged, draws nothing, or draws words that are not UTF-8.
 * @param {Blob} file
 * @param {number} longest side in pixels
 */
export async function drawSvg(file, longest) {
  const text = (await readText(file)).replace(DECLARATION, '');
  if (GARBLED_WORDS.test(text)) throw new Error('the words of the drawing are not UTF-8');
  const box = boxOf(rootOf(text)?.[0] ?? '');
  const canvas = await drawn(text, box ?? AREA_SEARCHED, longest);
  const painted = paintedBox(canvas, box ?? AREA_SEARCHED);
  return box === undefined ? drawn(text, painted, longest) : canvas;
}
