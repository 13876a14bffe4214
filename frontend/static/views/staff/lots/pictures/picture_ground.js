// Chooses the colour behind the transparent parts of a picture, since JPEG has no transparency.

import { element } from '../../../../parts/element.js';

const SAMPLE = 128; // pixels a side
// White and a dark grey, as the values of each colour channel.
const [LIGHT, DARK] = [255, 38];
// A pixel that differs less from the ground, on a scale to 255, is hard to see.
const CONTRAST = 56;
// The share of an outline that may vanish on white.
const MOST_LOST = 0.25;
// A white plate with something on it fills this share of the picture, or more. A disc fills 0.79.
const PLATE = 0.75;

/**
 * White, unless a picture loses much of its outline on white and less on a dark ground. White parts
 * within other colours, such as the letters on a badge, do not count.
 * @param {CanvasImageSource} picture
 * @returns {string} a CSS colour
 */
export function groundOf(picture) {
  const context = element('canvas', { width: SAMPLE, height: SAMPLE }).getContext('2d');
  if (context === null) return 'white';
  context.drawImage(picture, 0, 0, SAMPLE, SAMPLE);
  const { data } = context.getImageData(0, 0, SAMPLE, SAMPLE);
  const isClear = (/** @type {number} */ pixel) => data[4 * pixel + 3] < 32;
  const painted = Array.from({ length: SAMPLE * SAMPLE }, (_, i) => i).filter((i) => !isClear(i));
  const outline = painted.filter((i) => [i - 1, i + 1, i - SAMPLE, i + SAMPLE].some(isClear));
  /** @type {(pixels: number[], ground: number) => number} */
  const lostOn = (pixels, ground) => pixels.filter((i) => CONTRAST > Math.abs(
    0.299 * data[4 * i] + 0.587 * data[4 * i + 1] + 0.114 * data[4 * i + 2] - ground)).length;
  const isPlate = painted.length > PLATE * SAMPLE * SAMPLE
    && lostOn(painted, LIGHT) < 0.98 * painted.length;
  const lost = lostOn(outline, LIGHT);
  const needsDark = !isPlate && lost > MOST_LOST * outline.length && lostOn(outline, DARK) < lost;
  return needsDark ? `rgb(${DARK} ${DARK} ${DARK})` : 'white';
}
