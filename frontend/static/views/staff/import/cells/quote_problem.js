import { texts } from '../../../../texts/staff_texts.js';

/** @param {import('../../../../format/sheets/csv_lines.js').Line} line with a misplaced quote */
export function quoteProblemOf({ quoteError, number, lastNumber = number }) {
  if (quoteError === 'afterBlank') return texts.importing.blankBeforeQuote;
  return lastNumber === number ? texts.importing.openQuote
    : texts.importing.openQuoteUpTo({ line: lastNumber });
}
