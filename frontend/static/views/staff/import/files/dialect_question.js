// Asks how a CSV file is written, if its separator is in doubt or a quotation mark is misplaced.

import { SEPARATORS } from '../../../../format/sheets/csv_lines.js';
import { shortened } from '../../../../format/text.js';
import { button } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { quoteProblemOf } from '../cells/quote_problem.js';
import { sampleButton } from './sample_button.js';

/** @typedef {import('../../../../format/sheets/csv_lines.js').Sheet} Sheet */
/** @typedef {import('../../../../format/sheets/csv_lines.js').Dialect} Dialect */
/** @typedef {import('../cells/cell_reader.js').Grid} Grid */

const LINES_SEEN = 20;
const LINE_SHOWN = 80; // characters
/** @type {Record<string, string>} */
const NAMES = {
  '\t': texts.importing.tab, ';': texts.importing.semicolon, ',': texts.importing.comma,
  '|': texts.importing.bar,
};

/**
 * The signs that may separate the cells, each with the cells that it makes of one line. There is
 * no doubt if several columns have been recognised, or if the header with the one known column has
 * no other sign. Nobody types a tab into a cell, so tabs leave no doubt either.
 * @param {Sheet} sheet
 * @param {Grid} grid
 * @returns {{separator: string, cells: string[]}[]} empty if there is no doubt
 */
export function separatorsOf({ separator = '\t', source, lines }, { head, columns }) {
  const known = columns.filter(({ field }) => field !== null).length;
  if (separator === '\t' || source?.dialect.separator || known > 1) return [];
  const top = (known === 1 && head !== null ? [head] : lines.slice(0, LINES_SEEN))
    .map(({ cells }) => cells.join(separator));
  const others = SEPARATORS.filter(
    (sign) => sign !== separator && top.some((line) => line.includes(sign)));
  const sample = top.find((line) => others.some((sign) => line.includes(sign)));
  return sample === undefined ? []
    : [...others, separator].map((sign) => ({ separator: sign, cells: sample.split(sign) }));
}

export class DialectQuestion {
  root = element('div', { className: 'import-samples stack data', hidden: true });
  #onAnswer;

  /** @param {(text: string, dialect: Dialect) => void} onAnswer reads the text again */
  constructor(onAnswer) {
    this.#onAnswer = onAnswer;
  }

  /**
   * Returns whether the preview must wait for the answer.
   * @param {Sheet | undefined} sheet
   * @param {Grid} grid
   */
  show(sheet, grid) {
    this.root.hidden = true;
    if (sheet?.source === undefined) return false;
    const { text, dialect } = sheet.source;
    const answer = (/** @type {Dialect} */ change) => () => (
      this.#onAnswer(text, { ...dialect, ...change }));
    const separators = separatorsOf(sheet, grid);
    const broken = sheet.lines.find(({ quoteError }) => quoteError);
    if (separators.length > 0) {
      this.#ask(texts.importing.whichSeparator, separators.map(({ separator, cells }) => (
        sampleButton([shortened(cells.join(' │ '), LINE_SHOWN)], NAMES[separator],
          answer({ separator })))));
    } else if (broken !== undefined) {
      this.#ask(texts.importing.inLine({ line: broken.number, cause: quoteProblemOf(broken) }), [
        button(texts.importing.literalQuotes, answer({ isLiteral: true }), 'button sample-button'),
      ]);
    }
    return separators.length > 0;
  }

  /**
   * @param {string} words
   * @param {HTMLElement[]} choices
   */
  #ask(words, choices) {
    this.root.replaceChildren(element('p', { textContent: words }), ...choices);
    this.root.hidden = false;
  }
}
