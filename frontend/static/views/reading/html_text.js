// Shops export descriptions as HTML. This keeps their words and paragraphs. It is not a sanitizer:
// the result is only ever shown as text.

const BLOCKS = 'p|div|ul|ol|h[1-6]|table|tr|blockquote';
const IS_HTML = new RegExp(
  `</(?:${BLOCKS}|li|b|i|u|a|em|strong|span|font|su[bp])>|<(?:br|p|li) ?/?>|<img src=`,
  'i');
const BLOCK = new RegExp(`</?(?:${BLOCKS}|br|hr)\\b[^<>]*>`, 'gi');
const SIGNS = new Map(Object.entries({
  amp: '&', lt: '<', gt: '>', quot: '"', apos: "'", nbsp: ' ', ndash: '–', mdash: '—', shy: '',
  lsquo: '‘', rsquo: '’', ldquo: '“', rdquo: '”', bdquo: '„', laquo: '«', raquo: '»', hellip: '…',
  euro: '€', pound: '£', copy: '©', reg: '®', trade: '™', deg: '°', times: '×', bull: '•',
  middot: '·', frac12: '½', frac14: '¼', frac34: '¾', sup2: '²', szlig: 'ß', oslash: 'ø',
  aelig: 'æ', oelig: 'œ',
}));
const ACCENTS = new Map(Object.entries({
  grave: '\u0300', acute: '\u0301', circ: '\u0302', tilde: '\u0303', uml: '\u0308', ring: '\u030a',
  caron: '\u030c', cedil: '\u0327',
}));

/**
 * @param {string} entity it stays if it is unknown
 * @param {string} name
 */
function characterOf(entity, name) {
  const code = name.startsWith('#') ? Number(`0${name.slice(1)}`) : 0;
  const isCharacter = (code >= 9 && code < 0xd800) || (code > 0xdfff && code <= 0x10ffff);
  if (isCharacter) return String.fromCodePoint(code);
  const accent = ACCENTS.get(name.slice(1));
  return SIGNS.get(name) ?? (accent ? (name[0] + accent).normalize() : entity);
}

/** @param {string} text "a < b" and "<unsigned>" stay as they are */
export function withoutHtml(text) {
  const plain = !IS_HTML.test(text) ? text : text
    .replace(/<(script|style)\b.*?(?:<\/\1>|$)|<!--.*?(?:-->|$)/gis, '')
    .replace(/<li\b[^<>]*>/gi, '\n• ').replace(BLOCK, '\n').replace(/<\/t[dh]>/gi, ' ')
    .replace(/<\/?[a-z][^<>]*>/gi, '')
    .replace(/\s+/g, (gap) => (gap.includes('\n') ? '\n' : ' '));
  return plain.replace(/&(#?\w{1,8});/g, characterOf).trim();
}
