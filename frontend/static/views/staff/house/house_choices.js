// The optional fields of the house's profile: time zone, language, names, and the staff's sign-in.

import { select } from '../../../parts/controls.js';
import { Field } from '../../../parts/field.js';
import { texts } from '../../../texts/staff_texts.js';
import { LANGUAGES } from '../../../texts/texts.js';

export class HouseChoices {
  // The first option of each field is the server's default.
  #fields = [
    new Field(texts.room.timeZone, select('time_zone', timeZones()), texts.room.timeZoneHint),
    new Field(texts.room.language, select('language', Object.fromEntries(
      Object.entries(LANGUAGES).map(([tag, { name }]) => [tag, name]))), texts.room.languageHint),
    new Field(texts.room.bidderNames,
      select('bidder_names', { shown: texts.room.namesShown, hidden: texts.room.namesHidden }),
      texts.room.bidderNamesHint),
    new Field(texts.room.staffSignIn,
      select('staff_sign_in', { any: texts.room.anyWay, passkey: texts.room.withPasskey }),
      texts.room.staffSignInHint),
  ];

  zone = this.#fields[0].root;
  /** @type {HTMLElement[]} */
  others = this.#fields.slice(1).map(({ root }) => root);

  /** @param {Record<string, string | null>} profile */
  show(profile) {
    for (const { control } of this.#fields) {
      const value = profile[control.name] ?? control.options[0].value;
      control.value = value;
      // Servers know time zones under more names than browsers do.
      if (control.value !== value) control.append(new Option(value, value, false, true));
    }
  }

  /**
   * Chooses the browser's time zone for a new house, which has no name yet.
   * @param {Record<string, string | null>} profile
   */
  propose(profile) {
    if (!profile.name && !profile.time_zone) this.#fields[0].control.value = ownZone();
  }

  /** @returns {Record<string, string>} */
  get values() {
    return Object.fromEntries(this.#fields.map(({ control }) => [control.name, control.value]));
  }
}

function ownZone() {
  return Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/** @returns {Record<string, string>} UTC, the browser's zone, and then all others */
export function timeZones() {
  const own = ownZone();
  return Object.fromEntries(['UTC', own, ...Intl.supportedValuesOf?.('timeZone') ?? []].map(
    (zone) => [zone, zone === own ? texts.room.ownZone({ zone }) : zone]));
}
