// The workbook library drops two things that a spreadsheet shows: an error such as #REF!, and the
// currency of a cell's format. This turns such cells into text before the library reads them.

const CODES = new Set(Intl.supportedValuesOf('currency'));
// Its attributes, its formula and its value.
const CELL = /<c( [^<>]*)>(<f[^<>]*>(?:[^<]*<\/f>)?)?<v>([^<]*)<\/v>/g;

/**
 * @param {string} tag
 * @param {string} name
 */
function attribute(tag, name) {
  return new RegExp(`\\s${name}="([^"]*)"`).exec(tag)?.[1] ?? '';
}

/**
 * The currency of each style, or ''.
 * @param {string} styles the XML
 */
export function currenciesOf(styles) {
  const formats = new Map((styles.match(/<numFmt [^<>]*>/g) ?? []).map((tag) => {
    // "[$€-407]" has a sign and a locale, and "_€" is a blank of that width.
    const format = attribute(tag, 'formatCode').replace(/\[\$|_.|\\/g, '');
    const currency = format.match(/[A-Z]{0,2}\p{Sc}|\b[A-Z]{3}\b/gu)
      ?.find((name) => CODES.has(name) || /\p{Sc}/u.test(name));
    return [attribute(tag, 'numFmtId'), currency?.replace(/^[A-Z]+(?=\p{Sc})/u, '')];
  }));
  const ofCells = styles.slice(styles.indexOf('<cellXfs'), styles.indexOf('</cellXfs>'));
  return (ofCells.match(/<xf\b[^<>]*>/g) ?? [])
    .map((tag) => formats.get(attribute(tag, 'numFmtId')) ?? '');
}

/**
 * @param {string} sheet the XML
 * @param {string[]} currencies see currenciesOf()
 */
export function withShownCells(sheet, currencies) {
  if (!currencies.some(Boolean) && !sheet.includes(' t="e"')) return sheet;
  return sheet.replace(CELL, (cell, /** @type {string} */ tag, _, /** @type {string} */ value) => {
    const type = / t="(\w+)"/.exec(tag)?.[1] ?? 'n';
    const asText = (/** @type {string} */ text) => (
      `<c${tag.replace(/ t="\w+"/, '')} t="str"><v>${text}</v>`);
    if (type === 'e') return asText(value);
    const currency = currencies[Number(/ s="(\d+)"/.exec(tag)?.[1] ?? 0)];
    if (type !== 'n' || value === '' || !currency) return cell;
    // "1.250" has two meanings, "1.2500" only one.
    const amount = String(Number(Number(value).toPrecision(15))).replace(/\.\d{3}$/, '$&0');
    return asText(`${currency} ${amount}`);
  });
}
