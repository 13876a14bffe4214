// Asks how a CSV file is written, if its separator is in doubt or a quotation mark is misplaced.

import { readCsv, SEPARATORS } from '../../../../format/sheets/csv_lines.js';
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
 * The signs that may separate the cells, or none if there is no doubt. There is none if several
 * columns have been recognised. Nobody types a tab into a cell, so tabs leave no doubt either.
 * @param {Sheet} sheet
 * @param {Grid} grid
 */
export function separatorsOf({ separator = '\t', source }, { head, lines, columns }) {
  const known = columns.filter(({ field }) => field !== null);
  if (separator === '\t' || source?.dialect.separator || known.length > 1) return [];
  const top = lines.slice(0, LINES_SEEN);
  const others = SEPARATORS.filter((sign) => {
    const has = (/** @type {Grid['lines'][number]} */ { cells }) => cells.join('').includes(sign);
    const isInHead = head !== null && has(head);
    const isInMost = 2 * top.filter(has).length > top.length;
    return sign !== separator && (isInHead ? isInMost || head.cells.length === 1
      : isInMost && known.length === 0);
  });
  return others.length === 0 ? [] : [...others, separator];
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
    const broken = sheet.lines.find(({ hasOpenQuote }) => hasOpenQuote);
    if (separators.length > 0) {
      this.#ask(texts.importing.whichSeparator, separators.map((separator) => {
        const { lines } = readCsv(text, LINES_SEEN, { ...dialect, separator });
        const [widest] = lines.reverse().sort((a, b) => b.cells.length - a.cells.length);
        const sample = shortened(widest?.cells.join(' │ ') ?? '', LINE_SHOWN);
        return sampleButton([sample], NAMES[separator], answer({ separator }));
      }));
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
