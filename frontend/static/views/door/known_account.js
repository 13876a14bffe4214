// Looks for an existing account before the desk creates one, so that a guest of an earlier sale
// keeps hers.

import { findGuests } from '../../connection/guests.js';
import { texts } from '../../texts/staff_texts.js';
import { guestWords } from '../guest_fields/guest_field.js';
import { nameKey } from '../sheets/people.js';
import { askAnyway } from './questions.js';

/**
 * Resolves with null unless exactly one account fits, and the user says that it is this guest's.
 * @param {string} saleId
 * @param {{name: string, email: string}} typed
 */
export async function askForKnownAccount(saleId, { name, email }) {
  const { guests } = await findGuests(saleId, email || name);
  const [known, other] = guests.filter((one) => one.role === 'bidder' && (email
    ? one.email?.toLowerCase() === email.toLowerCase() : nameKey(one.name) === nameKey(name)));
  if (known === undefined || other !== undefined) return null;
  const guest = [guestWords(known), known.email].filter(Boolean).join(', ');
  return await askAnyway(texts.guests.knownTitle, texts.guests.known({ guest }),
    texts.guests.samePerson) ? known : null;
}
