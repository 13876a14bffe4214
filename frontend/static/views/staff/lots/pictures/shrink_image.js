// Shrinks photographs in the browser, so that they are sent fast on a phone's connection. The new
// files have no metadata, so the place where a photograph was taken stays private.

import { IMAGE_BYTES, IMAGE_FILE_BYTES } from '../../../../limits.js';
import { element } from '../../../../parts/element.js';
import { groundOf } from './picture_ground.js';
import { drawSvg, isSvg } from './svg_image.js';

// The longest side in pixels.
const LARGE = 1600;
const SMALL = 480;
const TYPES = ['image/webp', 'image/jpeg'];
// The first one is enough for most images.
const QUALITIES = [0.82, 0.6, 0.4];

// kind: tooLarge, heic, svg or unreadable.
export class ImageProblem extends Error {
  constructor(kind) {
    super(kind);
    this.kind = kind;
  }
}

// Returns two files: { large, small }. Throws an ImageProblem. onDecoded(canvas) gets the small
// image as soon as it can be shown, since encoding takes as long as everything before. types:
// those of the files, the best first.
export async function shrinkImage(file, onDecoded = () => {}, types = TYPES) {
  if (file.size > IMAGE_FILE_BYTES) throw new ImageProblem('tooLarge');
  const bitmap = await decoded(file);
  const large = scaled(bitmap, LARGE, file.type === 'image/jpeg' ? 'white' : groundOf(bitmap));
  bitmap.close(); // frees its memory at once: 100 MB for 24 megapixels
  const small = scaled(large, SMALL, 'white');
  onDecoded(small);
  const [largeFile, smallFile] = await Promise.all([encoded(large, types), encoded(small, types)]);
  return { large: largeFile, small: smallFile };
}

// The browser decodes in another thread.
async function decoded(file) {
  const isDrawing = await isSvg(file).catch(() => false);
  try {
    const source = isDrawing ? await drawSvg(file, LARGE) : file;
    return await createImageBitmap(source, { imageOrientation: 'from-image' });
  } catch {
    if (isDrawing) throw new ImageProblem('svg');
    throw new ImageProblem(await isHeic(file) ? 'heic' : 'unreadable');
  }
}

// iPhones take such photographs; only Safari can read them. The brand follows the length and "ftyp"
// (ISO/IEC 14496-12).
async function isHeic(file) {
  const begin = new TextDecoder('latin1').decode(await file.slice(4, 12).arrayBuffer());
  return /^ftyp(?:hei|hev|mif1|msf1)/.test(begin);
}

function scaled(source, longest, ground) {
  const scale = Math.min(1, longest / Math.max(source.width, source.height));
  const canvas = element('canvas', {
    width: Math.max(1, Math.round(source.width * scale)),
    height: Math.max(1, Math.round(source.height * scale)),
  });
  const context = canvas.getContext('2d', { alpha: false });
  // JPEG has no transparency.
  context.fillStyle = ground;
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.imageSmoothingQuality = 'high';
  context.drawImage(source, 0, 0, canvas.width, canvas.height);
  return canvas;
}

// Browsers that cannot encode a type return a PNG.
async function encoded(canvas, types) {
  for (const type of types) {
    for (const quality of QUALITIES) {
      const file = await new Promise((resolve) => { canvas.toBlob(resolve, type, quality); });
      if (file?.type !== type) break;
      if (file.size <= IMAGE_BYTES) return file;
    }
  }
  throw new ImageProblem('unreadable');
}
