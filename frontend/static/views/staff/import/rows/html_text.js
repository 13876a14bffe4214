// Shops export descriptions as HTML. This keeps their words and paragraphs. It is not a sanitizer:
// the result is only ever shown as text.

const BLOCKS = 'p|div|ul|ol|h[1-6]|table|tr|blockquote';
const IS_HTML = new RegExp(
  `</(?:${BLOCKS}|li|b|i|u|a|em|strong|span|font|su[bp])>|<(?:br|p|li) ?/?>|<img src=`,
  'i');
const BLOCK = new RegExp(`</?(?:${BLOCKS}|br|hr)\\b[^<>]*>`, 'gi');
const ENTITY = /&#?\w{1,32};/;

/**
 * The browser decodes the entities. Everything else is escaped for it, so that the document has no
 * elements, and "&copy=1" in a link stays.
 * @param {string} text
 */
function withoutEntities(text) {
  const escaped = text.replace(/&(?!#?\w{1,32};)/g, '&amp;').replaceAll('<', '&lt;');
  const { body } = new DOMParser().parseFromString(escaped, 'text/html');
  return (body.textContent ?? '').replaceAll('\u00a0', ' ').replaceAll('\u00ad', '');
}

/** @param {string} text "a < b" and "<unsigned>" stay as they are */
export function withoutHtml(text) {
  const plain = !IS_HTML.test(text) ? text : text
    .replace(/<(script|style)\b.*?(?:<\/\1>|$)|<!--.*?(?:-->|$)/gis, '')
    .replace(/<li\b[^<>]*>/gi, '\n• ').replace(BLOCK, '\n').replace(/<\/t[dh]>/gi, ' ')
    .replace(/<\/?[a-z][^<>]*>/gi, '')
    .replace(/\s+/g, (gap) => (gap.includes('\n') ? '\n' : ' '));
  return (ENTITY.test(plain) ? withoutEntities(plain) : plain).trim();
}
