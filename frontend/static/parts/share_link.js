// Shares the link of a lot or a sale; chat apps show a preview for it. If the browser has no share
// dialog, the link is copied. If the clipboard is unavailable too, as on plain HTTP, it is shown.

import { texts } from '../texts/texts.js';
import { button } from './button.js';
import { element, setText } from './element.js';

export class ShareLink {
  #pathOf;
  #status = element('span', { className: 'share-status data', role: 'status' });
  root = element('div', { className: 'share' },
    button(texts.lot.share, () => this.#share(), 'text-button'), this.#status);

  /** @param {() => string} pathOf returns the path in the dashboard's folder, like "lots/12" */
  constructor(pathOf) {
    this.#pathOf = pathOf;
  }

  async #share() {
    const url = new URL(this.#pathOf(), document.baseURI).href;
    try {
      if (navigator.share !== undefined) {
        await navigator.share({ url });
        return;
      }
      await navigator.clipboard.writeText(url);
      setText(this.#status, texts.lot.copied);
    } catch (error) {
      const isCancelled = error instanceof DOMException && error.name === 'AbortError';
      if (!isCancelled) setText(this.#status, url);
    }
  }
}
