// Loads the style sheets that the first view does not need.

import { retryLater } from '../connection/modules.js';
import { pathOfFile } from '../texts/page_files.js';
import { element } from './element.js';

/** @type {Map<string, Promise<void>>} */
const styles = new Map();

/** @param {string} file its name in styles/ */
export function loadStyle(file) {
  if (!styles.has(file)) {
    styles.set(file, new Promise((resolve) => {
      const link = element('link', { rel: 'stylesheet', href: pathOfFile(`styles/${file}`) });
      link.addEventListener('load', () => resolve(), { once: true });
      // The view is usable without its style sheet.
      link.addEventListener('error', () => {
        styles.delete(file);
        link.remove();
        retryLater(() => loadStyle(file));
        resolve();
      }, { once: true });
      document.head.append(link);
    }));
  }
  return /** @type {Promise<void>} */ (styles.get(file));
}
