// Turns a file into text. The browser decodes it, and nothing here guesses an encoding.

/** A decoder puts this sign in place of bytes that its encoding does not have. */
export const UNREADABLE = '\ufffd';

/**
 * @param {Blob} file
 * @param {string} encoding a byte order mark in the file overrides it
 * @returns {Promise<string>}
 */
export function readText(file, encoding = 'UTF-8') {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.addEventListener('load', () => resolve(String(reader.result)));
    reader.addEventListener('error', () => reject(new Error('the file cannot be read')));
    reader.readAsText(file, encoding);
  });
}
