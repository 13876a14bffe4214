// Recognises currency codes. Chrome can list them only from version 99. In earlier versions, a code
// counts as valid if the browser knows a display name for it.

const CODES = Intl.supportedValuesOf?.('currency');
const NAMES = new Intl.DisplayNames('en', { type: 'currency', fallback: 'none' });

/** @param {string} text */
export function isCurrencyCode(text) {
  return /^[A-Z]{3}$/.test(text) && (CODES?.includes(text) ?? NAMES.of(text) !== undefined);
}
