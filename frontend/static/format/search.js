// The rule by which a search compares names, of people and of lots alike. It is the server's rule,
// in services/contract/search.cpp.

// Each entry is a character and then its replacement.
export const PLAIN_LETTERS = 'æae ðd øo þth đd ħh ıi łl ŋn œoe ŧt \' ` ’ ‘ ʼ “" ”" „" ‐- –- —-';
export const SPELLED_LETTERS = 'äae öoe üue åaa øoe Äae Öoe Üue Åaa Øoe ´';

const [plain, spelled] = [PLAIN_LETTERS, SPELLED_LETTERS].map((table) => {
  const entries = new Map(table.split(' ').map((entry) => [entry[0], entry.slice(1)]));
  const pattern = new RegExp(`[${[...entries.keys()].join('')}]`, 'g');
  return (/** @type {string} */ text) => text.replace(pattern, (one) => entries.get(one) ?? '');
});

/**
 * Without case, accents and invisible characters, so that "Tomas" finds "Tomás".
 * @param {string} text
 */
export function searchable(text) {
  return text.normalize('NFKD').replace(/[\p{M}\p{DI}]/gu, '').toLowerCase()
    .replaceAll('ß', 'ss').replaceAll('ς', 'σ').normalize();
}

/**
 * The text with plain letters, as in "jorg", and with letters spelled out, as in "joerg".
 * @param {string} text
 */
export function spellingsOf(text) {
  return [...new Set([text, spelled(text.normalize())])].map((one) => plain(searchable(one)));
}
