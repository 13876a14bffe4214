// A dialog that edits a stored thing; see form_edits.js.

import { askAndSend } from '../../../../parts/form_dialog.js';
import { FormEdits } from './form_edits.js';

/**
 * @template Stored, Fields, Result
 * @typedef {Omit<import('../../../../parts/form_dialog.js').Question<Fields, Result>, 'read'>
 *   & Pick<import('./form_edits.js').Options<Stored>, 'fill' | 'reread'>
 *   & {stored: Stored, read: (edits: FormEdits<Stored>) => Fields | null}} EditQuestion
 */

/**
 * Like askAndSend(). read() is called more than once for each attempt to save.
 * @template Stored, Fields, Result
 * @param {EditQuestion<Stored, Fields, Result>} question
 * @returns {Promise<Result | null>}
 */
export function askToEdit({ stored, fill, reread, read, send, ...question }) {
  const edits = new FormEdits(
    question.content.filter((part) => part instanceof HTMLElement), { fill, reread });
  edits.show(stored);
  return edits.guardUntil(askAndSend({
    ...question,
    read: () => read(edits),
    send: (_, onRetry, status) => (
      edits.save(() => read(edits), (fields) => send(fields, onRetry, status))),
  }));
}
