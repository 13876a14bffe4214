// Reads a count as people type it, such as 1,000.

/**
 * Returns null for empty text, and NaN for text that is not a whole number.
 * @param {string} text
 */
export function countIn(text) {
  if (text.trim() === '') return null;
  return /^(?:\d+|[1-9]\d{0,2}(?:[.,\s]\d{3})+)$/.test(text.trim())
    ? Number(text.replace(/\D/g, '')) : NaN;
}
