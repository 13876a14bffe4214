// Asks for the user's name in `open` mode. The browser stores it, so the page asks once.

import { opened } from '../../parts/confirmation.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { guarded } from '../../parts/press_guard.js';
import { texts } from '../../texts/texts.js';

// Returns the user's name in auctions, or null if the user cancels.
export async function identifyBidder(identity) {
  if (identity.name === '' && !await askName(identity)) return null;
  return identity.name;
}

// Resolves with true if the user has entered a name. reason: why the page asks again.
// action: the words of the button, if it also places a bid.
export async function askName(identity, reason = '', action = '') {
  const name = new Field(texts.shell.yourName, element('input', {
    name: 'bidder', value: identity.name, maxLength: 255, autocomplete: 'nickname',
  }), texts.account.nameKept);
  const title = element('h2', { id: 'name-title', textContent: texts.account.whoBids });
  const warning = element('p', {
    className: 'note', hidden: identity.name !== '' && reason === '',
    textContent: reason || texts.account.namesAreFree,
  });
  const cancel = element('button', {
    className: 'button', type: 'button', textContent: texts.shell.cancel,
  });
  const keep = element('button', {
    className: 'button button-primary', value: 'kept', textContent: action || texts.account.keep,
  });
  const form = element('form', { method: 'dialog', noValidate: true }, title, name.root, warning,
    element('div', { className: 'dialog-actions' }, cancel, guarded(keep)));
  name.control.addEventListener('focus', () => name.control.select(), { once: true });
  const dialog = element('dialog', { className: 'dialog' }, form);
  dialog.setAttribute('aria-labelledby', title.id);
  cancel.addEventListener('click', () => dialog.close(''));
  form.addEventListener('submit', (event) => {
    if (name.showProblem(identity.choose(name.value))) return;
    event.preventDefault();
    name.control.focus();
  });
  return await opened(dialog) === 'kept';
}
