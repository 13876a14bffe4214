// Draws a QR code.

import { svgElement } from './element.js';

// ISO 18004 requires a margin of four modules.
const MARGIN = 4;

// rows: from the server, a string of 0 and 1 for each row; 1 is dark.
export function qrCode(rows, label) {
  const size = rows.length + 2 * MARGIN;
  const dark = rows.flatMap((row, y) => [...row.matchAll(/1+/g)].map(({ index, 0: { length } }) => (
    `M${index + MARGIN} ${y + MARGIN}h${length}v1h-${length}z`)));
  return svgElement('svg', {
    class: 'qr-code', viewBox: `0 0 ${size} ${size}`, role: 'img', 'shape-rendering': 'crispEdges',
    'aria-label': label,
  }, svgElement('rect', { width: size, height: size, fill: '#fff' }),
  svgElement('path', { d: dark.join(''), fill: '#000' }));
}
