// A button that shows how a part of the file looks if the user presses it.

import { element } from '../../../../parts/element.js';

/**
 * @param {string[]} lines
 * @param {string} name of the choice
 * @param {() => void} onclick
 */
export function sampleButton(lines, name, onclick) {
  return element('button', { type: 'button', className: 'button sample-button', onclick },
    ...lines.map((textContent) => element('span', { textContent })),
    element('small', { textContent: name }));
}
