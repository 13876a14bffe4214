// Reads a file as text. If it is not UTF-8, the user chooses the encoding that shows it correctly.

import { readText, UNREADABLE } from '../../../../format/file_text.js';
import { samplesOfEncodings } from '../../../../format/sheets/encoding_samples.js';
import { element } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { sampleButton } from './sample_button.js';

export class EncodingQuestion {
  root = element('div', { className: 'import-samples stack data', role: 'group', hidden: true });
  /** @type {((encoding: string | null) => void) | null} of the file that is being read */
  #answer = null;

  constructor() {
    this.root.setAttribute('aria-label', texts.importing.whichEncoding);
  }

  /**
   * Resolves with null if the question is withdrawn, or another file is read meanwhile. The text of
   * a file that is no text has the character 0.
   * @param {Blob} file
   * @returns {Promise<string | null>}
   */
  async read(file) {
    this.withdraw();
    /** @type {Promise<string | null>} */
    const chosen = new Promise((resolve) => { this.#answer = resolve; });
    const answer = this.#answer;
    let text = await readText(file);
    // A file with a byte order mark reads the same in every encoding, so there is nothing to ask.
    const isUnknown = (text.includes(UNREADABLE) || text.includes('\0'))
      && text !== await readText(file, 'UTF-16LE');
    const samples = isUnknown ? await samplesOfEncodings(file) : [];
    if (samples.length > 0 && answer === this.#answer) {
      this.#show(samples);
      const encoding = await chosen;
      if (encoding !== null) text = await readText(file, encoding);
    }
    return answer === this.#answer ? text : null;
  }

  withdraw() {
    this.#answer?.(null);
    this.#answer = null;
    this.root.hidden = true;
  }

  /** @param {import('../../../../format/sheets/encoding_samples.js').Sample[]} samples */
  #show(samples) {
    const [usual, further] = [true, false].map((wanted) => samples
      .filter(({ isUsual }) => isUsual === wanted)
      .map(({ encoding, lines }) => sampleButton(lines, encoding, () => {
        this.root.hidden = true;
        this.#answer?.(encoding);
      })));
    const more = element('details', { hidden: further.length === 0 },
      element('summary', { textContent: texts.importing.furtherEncodings }),
      element('div', { className: 'stack' }, ...further));
    this.root.replaceChildren(element('p', { textContent: texts.importing.whichEncoding }),
      ...usual, more, element('p', { className: 'note', textContent: texts.importing.noEncoding }));
    this.root.hidden = false;
    this.root.scrollIntoView({ block: 'nearest' });
  }
}
