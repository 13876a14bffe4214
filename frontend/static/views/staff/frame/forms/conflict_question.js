// Asks which values to keep after two users have changed the same fields of a form.

import { shortened } from '../../../../format/text.js';
import { button } from '../../../../parts/button.js';
import { dialogOf, opened } from '../../../../parts/confirmation.js';
import { element } from '../../../../parts/element.js';
import { labelOfEntry } from '../../../../parts/form_entries.js';
import { guarded } from '../../../../parts/press_guard.js';
import { texts } from '../../../../texts/staff_texts.js';

const VALUE_SHOWN = 300;

/**
 * @typedef {object} Conflict
 * @property {import('../../../../parts/form_entries.js').Entry} entry
 * @property {unknown} theirs as it is saved now
 * @property {unknown} mine
 */

/**
 * Resolves with null if the user cancels.
 * @param {Conflict[]} conflicts
 * @returns {Promise<'theirs' | 'mine' | null>}
 */
export async function askAboutConflicts(conflicts) {
  /** @type {(words: string, answer: string) => HTMLButtonElement} */
  const choice = (words, answer) => button(words, () => dialog.close(answer));
  const dialog = dialogOf(element('form', {}, element('h2', {}, texts.staff.conflictTitle),
    ...conflicts.map(conflictWords), element('p', {}, texts.staff.conflictOthers),
    element('div', { className: 'dialog-actions' }, choice(texts.shell.cancel, ''),
      guarded(choice(texts.staff.keepTheirs, 'theirs')),
      guarded(choice(texts.staff.keepMine, 'mine')))));
  const answer = await opened(dialog);
  return answer === 'theirs' || answer === 'mine' ? answer : null;
}

/** @param {Conflict} conflict */
function conflictWords({ entry, theirs, mine }) {
  const { describe } = entry;
  const shown = (/** @type {unknown} */ value) => (
    shortened(describe?.(value) ?? '', VALUE_SHOWN) || texts.staff.notSet);
  const lines = describe === undefined ? []
    : [texts.staff.theirValue({ value: shown(theirs) }),
      texts.staff.myValue({ value: shown(mine) })];
  return element('div', {}, element('b', {}, labelOfEntry(entry)),
    ...lines.map((line) => element('p', { className: 'data' }, line)));
}
