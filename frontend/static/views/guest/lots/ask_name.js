// Asks for the user's name in `open` mode. The browser stores it, so the page asks once.

import { confirmationForm, dialogOf, opened } from '../../../parts/confirmation.js';
import { element } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { texts } from '../../../texts/texts.js';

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
  const warning = element('p', {
    className: 'note', hidden: identity.name !== '' && reason === '',
    textContent: reason || texts.account.namesAreFree,
  });
  const { form } = confirmationForm(
    { title: texts.account.whoBids, body: name.root, action: action || texts.account.keep });
  name.root.after(warning);
  name.control.addEventListener('focus', () => name.control.select(), { once: true });
  form.addEventListener('submit', (event) => {
    if (name.showProblem(identity.choose(name.value))) return;
    event.preventDefault();
    name.control.focus();
  });
  return await opened(dialogOf(form)) === 'yes';
}
