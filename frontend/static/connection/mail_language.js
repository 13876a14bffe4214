// Gives the account the language that the user has chosen on the page, so that mails come in it.
// The choice may be older than the sign-in. After a failure, the next visit tries again.

import { chosenLanguage, LANGUAGES } from '../texts/language.js';
import { orNull } from './requests.js';
import { updateIdentity } from './session.js';
import { tryWrite } from './writes.js';

/** @param {import('../state/identity.js').Identity} identity */
export function followChosenLanguage(identity) {
  /** @type {number | undefined} only once for an account, since another device may disagree */
  let sentFor;
  const send = async () => {
    const { account } = identity;
    const language = chosenLanguage();
    if (!account?.number || account.number === sentFor || account.language === language
      || !Object.hasOwn(LANGUAGES, language)) return;
    sentFor = account.number;
    const written = await orNull(tryWrite('PATCH', `api/accounts/${account.number}`, { language }));
    if (written !== null) await updateIdentity(identity);
  };
  identity.listen(send);
  send();
}
