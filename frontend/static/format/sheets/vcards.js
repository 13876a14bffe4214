// Reads the vCards that an address book exports (RFC 6350, and the versions 2.1 and 3.0) as a sheet
// with one line for each card.

// The columns of the properties that have several components, in their order.
/** @type {Record<string, string[]>} */
const COLUMNS = {
  N: ['Last name', 'First name', 'Middle name', 'Title', 'Suffix'],
  FN: ['Display name'],
  EMAIL: ['Email'],
  ADR: ['PO Box', 'Extended address', 'Street', 'City', 'Region', 'Postal code', 'Country'],
  TEL: ['Phone'],
  ORG: ['Company', 'Department'],
  TITLE: ['Job title'],
  NOTE: ['Note'],
};
const PROPERTY = /^(?:[\w-]+\.)?([\w-]+)((?:;(?:[^:";]|"[^"]*")*)*):/;
const HEAD_SEEN = 500; // characters

/** @param {string} text */
export function isVcards(text) {
  return /^\s*BEGIN:VCARD\s/i.test(text);
}

/**
 * @param {string} value in quoted-printable, as phones and Outlook write it
 * @param {string} parameters of its property, which may name the encoding
 */
function unquoted(value, parameters) {
  const decoder = new TextDecoder(/charset=([\w-]+)/i.exec(parameters)?.[1]);
  return value.replace(/(?:=[\da-f]{2})+/gi, (codes) => decoder.decode(
    Uint8Array.from(codes.slice(1).split('='), (code) => parseInt(code, 16))));
}

/** @param {string} line */
function unfolded(line) {
  return line.replace(/\n[ \t]/g, '');
}

/** @param {string} value */
function componentsOf(value) {
  return value.replace(/\\.|;/gs, (sign) => (sign[1] ?? '\0').replace(/n/i, '\n')).split('\0')
    .map((component) => component.trim().normalize());
}

/**
 * Of a property that the card repeats, the line has the preferred one, or else the first.
 * @param {string} card
 */
function cellsOf(card) {
  /** @type {Map<string, string[]>} */
  const values = new Map();
  const lines = card.split(/\n(?![ \t])/);
  for (let i = 0; i < lines.length; i += 1) {
    const [head, name, parameters] = PROPERTY.exec(unfolded(lines[i].slice(0, HEAD_SEEN))) ?? [];
    if (head === undefined) continue;
    let line = lines[i];
    let value = unfolded(line).slice(head.length);
    if (/quoted-printable/i.test(parameters)) {
      // Such a value goes on after a line that ends with "=", and a blank there is a part of it.
      for (; lines[i].endsWith('=') && i + 1 < lines.length; i += 1) line += `\n${lines[i + 1]}`;
      value = unquoted(unfolded(line.replaceAll('=\n', '')).slice(head.length), parameters);
    }
    const key = name.toUpperCase();
    if (key in COLUMNS && (!values.has(key) || /pref(?!=[2-9])/i.test(parameters))) {
      values.set(key, componentsOf(value));
    }
  }
  return Object.entries(COLUMNS).flatMap(([key, columns]) => (
    columns.map((_, i) => values.get(key)?.[i] ?? '')));
}

/**
 * @param {string} text
 * @param {number} most the reading stops after more cards than this
 * @returns {import('./csv_lines.js').Sheet}
 */
export function readVcards(text, most) {
  const cards = text.replace(/\r\n?/g, '\n').split(/BEGIN:VCARD$/im, most + 2).slice(1);
  const lines = [Object.values(COLUMNS).flat(), ...cards.map(cellsOf)]
    .map((cells, number) => ({ number, cells, isEntry: true }))
    .filter(({ cells }) => cells.some(Boolean));
  return { name: '', lines };
}
