// A dialog that asks for confirmation. Unlike window.confirm() it does not block the page, so its
// text is updated while it is open.

import { texts } from '../texts/texts.js';
import { button } from './button.js';
import { element, newId } from './element.js';
import { guarded } from './press_guard.js';

// body: a node, or the text of a paragraph. Resolves with true if the user confirms.
export function confirm(question) {
  return opened(dialogOf(confirmationForm(question).form)).then((answer) => answer === 'yes');
}

export function confirmationForm({ title, body, action, danger = false }) {
  const heading = element('h2', { textContent: title });
  const cancel = button(texts.shell.cancel, () => cancel.closest('dialog')?.close(''));
  const go = element('button', {
    className: `button ${danger ? 'button-danger' : 'button-primary'}`,
    type: 'submit', value: 'yes', textContent: action,
  });
  const form = element('form', { method: 'dialog' }, heading,
    typeof body === 'string' ? element('p', { className: 'data' }, body) : body,
    element('div', { className: 'dialog-actions' }, cancel, guarded(go)));
  return { form, cancel };
}

// The form's first heading names the dialog.
export function dialogOf(form) {
  const heading = form.querySelector('h2');
  const dialog = element('dialog', { className: 'dialog' }, form);
  heading.id ||= newId('dialog');
  dialog.setAttribute('aria-labelledby', heading.id);
  return dialog;
}

// Resolves with the dialog's return value when it is closed, '' after Escape.
export function opened(dialog) {
  return new Promise((resolve) => {
    dialog.addEventListener('close', () => {
      dialog.remove();
      resolve(dialog.returnValue);
    });
    document.body.append(dialog);
    dialog.showModal();
  });
}
