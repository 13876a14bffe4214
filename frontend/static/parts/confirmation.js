// A dialog that asks for confirmation. Unlike window.confirm() it does not block the page, so its
// text is updated while it is open.

import { texts } from '../texts/texts.js';
import { element, newId } from './element.js';
import { guarded } from './press_guard.js';

// body: a node. Resolves with true if the user confirms.
export function confirm(question) {
  const { form, heading, cancel } = confirmationForm(question);
  const dialog = element('dialog', { className: 'dialog' }, form);
  dialog.setAttribute('aria-labelledby', heading.id);
  cancel.addEventListener('click', () => dialog.close(''));
  return opened(dialog).then((answer) => answer === 'yes');
}

export function confirmationForm({ title, body, action, danger = false }) {
  const heading = element('h2', { id: newId('confirmation'), textContent: title });
  const cancel = element('button', {
    className: 'button', type: 'button', textContent: texts.shell.cancel,
  });
  const go = element('button', {
    className: `button ${danger ? 'button-danger' : 'button-primary'}`,
    type: 'submit', value: 'yes', textContent: action,
  });
  const form = element('form', { method: 'dialog' }, heading, body,
    element('div', { className: 'dialog-actions' }, cancel, guarded(go)));
  return { form, heading, cancel };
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
