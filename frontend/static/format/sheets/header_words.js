// Finds a known name within a longer header, such as "Item Starting Bid" or "Artikelstartpreis".

/**
 * @typedef {object} Find
 * @property {string} name the known name, as plainName() writes it
 * @property {boolean} isSure the other words of the header do not change its meaning
 * @property {boolean} isSecret the other words say that the column is not for the public
 */

const NAME_SEEN = 200; // characters
const WORDS_SEEN = 20;
const WORDS_OF_NAME = 4;
// A shorter name is too often a part of an unrelated word.
const LETTERS_IN_COMPOUND = 5;

const NEUTRAL = new RegExp('^(?:items?|lot|auction|your|the|of|for|please|enter|suggested|desired'
  + '|amount|names?|artikels?|los(?:es)?|auktions?|ihre?|de[rs]|fuer|gewuenschte[rs]?|betrag)?$');
// "Seller email" is not the seller, and "Spouse first name" is not the name of the guest.
const OTHER_SUBJECT = new RegExp('mail$|phone|telefon|address|adresse|anschrift|website|^code$'
  + '|^type$|consent|^opt|spouse|partner|companion|begleit|emergency|notfall');
const SECRET = /^intern|^priva|secret|confidential|geheim|vertraulich|anonym/;
const GENERAL = new Set(('name number no nr nummer item artikel objekt lot los time text body end '
  + 'first last card karte account konto address adresse guest guests gast gaeste bidder bieter '
  + 'price preis amount betrag bid gebot minimum lead letter position pos').split(' '));

/**
 * Normalises a header: drops case, accents, blanks, punctuation, notes in brackets, and digits (as
 * in "Image 2").
 * @param {string | number} name
 */
export function plainName(name) {
  return String(name).slice(0, NAME_SEEN).replace(/\(.*?\)|\[.*?\]/g, '').toLowerCase()
    .replace(/[äöü]/g, (letter) => `${letter.normalize('NFD')[0]}e`).replaceAll('ß', 'ss')
    .replace(/#|№|\bn\.?[°º]/g, 'number').normalize('NFD')
    .replace(/[\s_](?:in\s+)?(?:eur|euro|usd|gbp|chf|each|en|de)\W*$|\sin\s*\p{Sc}$/u, '')
    .replace(/\P{L}/gu, '');
}

/**
 * Whether the name occurs in headers of many meanings, as "number" does in "Table number".
 * @param {string} name as plainName() writes it
 */
export function isGeneral(name) {
  return GENERAL.has(name);
}

/**
 * The known names in the header: sure ones first, general ones last, and otherwise the longest
 * first.
 * @param {string} header
 * @param {(name: string) => boolean} isKnown
 * @returns {Find[]}
 */
export function namesWithin(header, isKnown) {
  const words = header.slice(0, NAME_SEEN).replace(/\(.*?\)|\[.*?\]/g, '')
    .replace(/(\p{Ll})(\p{Lu})/gu, '$1 $2').split(/[\s_/,.:-]+/).map(plainName).filter(Boolean)
    .slice(0, WORDS_SEEN);
  /** @type {Find[]} */
  const finds = [];
  /** @type {(written: string, others: string[]) => void} */
  const add = (written, others) => {
    const name = [written, written.replace(/s$/, '')].find(isKnown);
    if (name === undefined || others.some((word) => OTHER_SUBJECT.test(word))) return;
    finds.push({
      name, isSure: !isGeneral(name) && others.every((word) => NEUTRAL.test(word)),
      isSecret: others.some((word) => SECRET.test(word)),
    });
  };
  words.forEach((word, from) => {
    const before = words.slice(0, from);
    for (let to = from + 1; to <= Math.min(words.length, from + WORDS_OF_NAME); to += 1) {
      add(words.slice(from, to).join(''), [...before, ...words.slice(to)]);
    }
    // The last part of a compound gives its meaning, unless it is neutral as in "Spendername".
    const others = [...before, ...words.slice(from + 1)];
    for (let cut = 3; cut < word.length - 2; cut += 1) {
      const [head, tail] = [word.slice(0, cut), word.slice(cut)];
      if (tail.length >= LETTERS_IN_COMPOUND) add(tail, [...others, head]);
      if (head.length >= LETTERS_IN_COMPOUND && NEUTRAL.test(tail)) add(head, others);
    }
  });
  return finds.sort((a, b) => Number(b.isSure) - Number(a.isSure)
    || Number(isGeneral(a.name)) - Number(isGeneral(b.name)) || b.name.length - a.name.length);
}
