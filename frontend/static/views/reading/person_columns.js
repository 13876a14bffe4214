// The columns that name a person, in guest lists and in bid sheets.

import { wordsOf } from '../../state/people.js';
import { texts } from '../../texts/staff_texts.js';
import { areWords } from '../sheets/lot_columns.js';
import { hasWordsOf } from '../sheets/people.js';

export const PADDLE_NAMES = 'bidder number, bidder no, bidder id, bid no, bid number, paddle, '
  + 'paddle number, paddle no, paddle id, card, card number, guest number, guest no, bieternummer, '
  + 'bieter nr, karte, kartennummer, bieterkarte, kelle, paddel, paleta, paletta, biednummer, '
  + 'numéro d’enchérisseur';

/** @param {import('../../format/sheets/columns.js').Cell[]} values */
export function areEmails(values) {
  return 2 * values.filter((cell) => String(cell).includes('@')).length >= values.length;
}

/** @type {import('../../format/sheets/columns.js').Fields} */
export const PERSON_COLUMNS = {
  name: {
    label: texts.operators.name,
    names: ['full name, guest full name, guest name, bidder name, winner name, buyer name, '
      + 'attendee name, display name, vollständiger name, gastname, name des gastes, name gast',
    'name, nom, nombre, nome, naam', 'guest, guests, attendee, bidder, gast, gäste, bieter'],
    fits: areWords,
  },
  first_name: {
    label: texts.importing.firstName, foreign: 'prénom, voornaam',
    names: ['first name, first, given name, forename, christian name, fname, guest first name, '
      + 'attendee first name, bidder first name, winner first name, buyer first name, vorname'],
  },
  last_name: {
    label: texts.importing.lastName,
    foreign: 'nom de famille, apellido, apellidos, cognome, achternaam',
    names: ['last name, last, surname, family name, second name, lname, guest last name, '
      + 'attendee last name, bidder last name, winner last name, buyer last name, nachname, '
      + 'familienname, zuname'],
  },
  email: {
    label: texts.account.email, foreign: 'courriel, correo, correo electrónico, emailadres',
    names: ['email, email address, email primary, primary email, mail, guest email, bidder email, '
      + 'winner email, buyer email, email adresse, mailadresse', 'address, adresse'],
    fits: (values) => values.length > 0 && areEmails(values),
  },
  number: {
    label: texts.importing.card,
    names: ['account, account number, account no, konto'],
  },
};

/**
 * Joins the parts of a name. A column "Name" can have the whole name, or the part that the other
 * column lacks.
 * @param {import('../sheets/cell_reader.js').CellReader} cells
 */
export function readName(cells) {
  const [name, first, last] = ['name', 'first_name', 'last_name'].map((field) => (
    cells.text(field).replace(/\s+/g, ' ')));
  const parts = `${first} ${last}`.trim();
  if (name === '' || parts === '') return name || parts;
  if (hasWordsOf(name, parts) && wordsOf(name).length > wordsOf(parts).length) return name;
  if (first === '' || last === '') {
    return cells.isCalled('name', /full|voll/i) ? name : `${first} ${name} ${last}`.trim();
  }
  if (!hasWordsOf(parts, name)) cells.refuse('name', texts.importing.otherName({ name: parts }));
  return parts;
}

/**
 * The first email address in the cell, or ''.
 * @param {import('../sheets/cell_reader.js').CellReader} cells
 */
export function readAddress(cells) {
  return cells.optionalText('email').replace(/^.*<|>$|^mailto:/g, '').split(/[,;]/)[0].trim();
}
