// The columns that name a person, in guest lists and in bid sheets.

import { wordsOf } from '../../../../state/people.js';
import { texts } from '../../../../texts/staff_texts.js';
import { areWords } from '../cells/lot_columns.js';
import { hasWordsOf } from '../cells/people.js';

export const PADDLE_NAMES = 'bidder number, bidder no, bidder id, bid no, bid number, paddle, '
  + 'paddle number, paddle no, paddle id, card, card number, guest number, guest no, bieternummer, '
  + 'bieter nr, karte, kartennummer, bieterkarte, kelle, paddel, paleta, paletta, biednummer, '
  + 'numéro d’enchérisseur, bidder card, bidding card, bid card, bidder badge';

/** @param {import('../../../../format/sheets/columns.js').Cell[]} values */
export function areEmails(values) {
  return 2 * values.filter((cell) => String(cell).includes('@')).length >= values.length;
}

export const PARTICLE = new RegExp("^(?:(?:v[ao]n|vom|v\\.?/?d?\\.?|de[nrl]?|d[aiou]s?"
  + "|dell[ao]|te[nr]?|l[ae]s?|los|zu[mr]?|und|het|in|op|aan|uit|['’]?t|d['’])(?: |$))+$", 'i');
/** The header of a name that an address book shows, which can be "Mum" or an e-mail address. */
export const DISPLAYED = /display|anzeige|affich|mostr|visualizz|weergave/i;
const WHOLE = /full|voll|complet/i;
const ADDRESSES_SEEN = 1_000; // characters

/** The headers of the parts of a name, without the words that say whose name it is. */
export const NAME_PARTS = {
  name: 'full name, first and last name, name and surname, vollständiger name, vor und nachname, '
    + 'vorname und nachname, name vorname, nom complet, nom et prénom, prénom et nom, nom prénom, '
    + 'prénom nom, nombre completo, nombre y apellidos, nombre y apellido, apellidos y nombre, '
    + 'nome completo, nome e cognome, cognome e nome, nominativo, volledige naam, '
    + 'voor en achternaam, wie heißt du, wie heißen sie, cómo te llamas, come ti chiami, '
    + 'hoe heet je',
  first_name: 'first name, first, name first, given name, given names, forename, forenames, '
    + 'christian name, fname, vorname, vornamen, prénom, prénoms, primer nombre, nombre de pila, '
    + 'vorn, rufname, voornaam, roepnaam',
  middle_name: 'middle name, middle names, middle, name middle, middle initial, additional name, '
    + 'zweiter vorname, weitere vornamen, zweitname, deuxième prénom, particule, segundo nombre, '
    + 'secondo nome, tweede voornaam, tussenvoegsel, tussenvoegsels, tussenv',
  last_name: 'last name, last, name last, surname, family name, second name, lname, first surname, '
    + 'nachname, familienname, zuname, nom de famille, apellido, apellidos, primer apellido, '
    + '1er apellido, apellido paterno, cognome, primo cognome, achternaam, familienaam, nachn, '
    + 'apellidos primero',
  second_last_name: 'second surname, second last name, zweiter nachname, segundo apellido, '
    + 'apellido materno, secondo cognome, tweede achternaam, apellidos segundo',
  name_suffix: 'suffix, name suffix, namenssuffix, suffixe, sufijo, suffisso, achtervoegsel',
};
/** Each of these headers means the whole name, or the part that no other column has. */
export const ANY_NAME = 'name, names, nom, nombre, nombres, nome, naam';
export const EMAIL_NAMES = 'email, email address, mail, email adresse, mailadresse, courriel, '
  + 'adresse email, adresse mail, adresse électronique, adresse de messagerie, correo, '
  + 'correo electrónico, dirección de correo electrónico, indirizzo email, posta elettronica, '
  + 'emailadres, mailadres';

/** @type {import('../../../../format/sheets/columns.js').Fields} */
export const PERSON_COLUMNS = {
  name: {
    label: texts.operators.name,
    names: [`${NAME_PARTS.name}, guest full name, guest name, bidder name, winner name, `
      + 'buyer name, attendee name, gastname, name des gastes, name gast', ANY_NAME,
    'guest, guests, attendee, bidder, gast, gäste, bieter, display name, anzeigename, '
      + 'nom à afficher, nombre mostrado, nome visualizzato, weergavenaam'],
    fits: areWords,
  },
  first_name: {
    label: texts.importing.firstName,
    names: [`${NAME_PARTS.first_name}, guest first name, attendee first name, bidder first name, `
      + 'winner first name, buyer first name', 'voorletters'],
  },
  middle_name: {
    label: texts.importing.middleName, names: [NAME_PARTS.middle_name], isMany: true,
  },
  last_name: {
    label: texts.importing.lastName,
    names: [`${NAME_PARTS.last_name}, guest last name, attendee last name, bidder last name, `
      + 'winner last name, buyer last name'],
  },
  second_last_name: { label: texts.importing.secondLastName, names: [NAME_PARTS.second_last_name] },
  name_suffix: { label: texts.importing.nameSuffix, names: [NAME_PARTS.name_suffix] },
  email: {
    label: texts.account.email,
    names: [`${EMAIL_NAMES}, email primary, primary email, guest email, bidder email, `
      + 'winner email, buyer email', 'address, adresse'],
    fits: (values) => values.length > 0 && areEmails(values),
  },
  number: {
    label: texts.importing.card,
    names: ['account, account number, account no, konto'],
  },
};

/** @param {string[]} parts of a name */
function joined(...parts) {
  return parts.join(' ').replace(/\s+/g, ' ').trim().replace(/\b(d['’]) /, '$1');
}

/**
 * The whole name, with a suffix such as "Jr." at its end.
 * @param {import('../cells/cell_reader.js').CellReader} cells
 */
export function readName(cells) {
  const [name, suffix] = [nameBeforeSuffix(cells), cells.optionalText('name_suffix')];
  const isMissing = wordsOf(suffix).some((word) => !wordsOf(name).includes(word));
  return name !== '' && isMissing ? joined(name, suffix) : name;
}

/**
 * Joins the parts of a name. A column "Name" can have the whole name, or the part that the other
 * columns lack.
 * @param {import('../cells/cell_reader.js').CellReader} cells
 */
function nameBeforeSuffix(cells) {
  const [name, first, surname] = ['name', 'first_name', 'last_name'].map((field) => (
    joined(cells.text(field))));
  const last = joined(surname, cells.optionalText('second_last_name'));
  // Some lists repeat the particle in the column of the surname.
  const middle = joined(...cells.optionalTexts('middle_name').filter((part) => (
    !` ${last || name} `.toLowerCase().includes(` ${part.toLowerCase()} `))));
  if (first === '' && surname === '') {
    const words = name.split(' ');
    return name && joined(...words.slice(0, -1), middle, ...words.slice(-1), last);
  }
  const parts = joined(first, middle, last);
  const isDisplayed = cells.isCalled('name', DISPLAYED);
  if (name === '' || (isDisplayed && (name.includes('@') || (first && surname)))) return parts;
  const known = joined(first, surname);
  if (hasWordsOf(name, known) && wordsOf(name).length > wordsOf(known).length) {
    return first && surname && hasWordsOf(parts, name) ? parts : name;
  }
  if (first === '' || surname === '') {
    const hasBoth = cells.cells('first_name').length > 0 && cells.cells('last_name').length > 0;
    const isWhole = isDisplayed || cells.isCalled('name', WHOLE);
    if (isWhole || (hasBoth && hasWordsOf(name, known))) return name;
    return first === '' ? joined(name, middle, last) : joined(first, middle, name, last);
  }
  if (!hasWordsOf(parts, name)) cells.refuse('name', texts.importing.otherName({ name: parts }));
  return parts;
}

/**
 * The first email address of the line, or ''. A cell can have several, with any sign between them.
 * @param {import('../cells/cell_reader.js').CellReader} cells
 */
export function readAddress(cells) {
  const [text = ''] = cells.optionalTexts('email');
  return text.slice(0, ADDRESSES_SEEN).replace(/^[^<@]*<|^mailto:/, '')
    .replace(/^([^\s@]+@[^\s/|:]+)[\s/|:].*@.*$/s, '$1').replace(/^.*<|[>,;].*$/gs, '').trim();
}
