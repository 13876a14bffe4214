// Asks before the clerk leaves a page whose entries the server has not confirmed. That covers
// another page, another sale, a reload and closing the tab.

import { TICK_MS } from '../../../../limits.js';
import { confirm } from '../../../../parts/confirmation.js';
import { element, setText } from '../../../../parts/element.js';
import { addressIn, guardView, hashAt, redirect } from '../../../../parts/router.js';
import { texts } from '../../../../texts/staff_texts.js';

/** @param {string} url */
function pageOf(url) {
  return addressIn(hashAt(new URL(url))).path.join('/');
}

export class LeaveGuard {
  #count;
  /** @type {string | null} of the page; null while it is closed, or the clerk may leave it */
  #url = null;
  #isAsking = false;

  /**
   * @param {() => number} count the entries that wait on the open page
   * @param {() => boolean} [isSending] true while entries are sent that have outlived their page
   */
  constructor(count, isSending = () => false) {
    this.#count = count;
    addEventListener('beforeunload', (event) => {
      if ((this.#url !== null && count() > 0) || isSending()) event.preventDefault();
    });
    guardView((event) => this.#intercept(event));
  }

  open() { this.#url = location.href; }
  close() { this.#url = null; }

  /**
   * A change of the address cannot be prevented, so it is taken back until the clerk confirms.
   * @param {HashChangeEvent} event
   */
  #intercept({ oldURL, newURL }) {
    const url = this.#url;
    if (url === null || this.#count() === 0 || pageOf(newURL) === pageOf(url)) return false;
    history.replaceState(history.state, '', oldURL || url);
    if (!this.#isAsking) this.#ask(hashAt(new URL(newURL)) || '#/');
    return true;
  }

  /**
   * The question also ends with yes if the last entry is confirmed while it is open.
   * @param {string} hash of the next page
   */
  async #ask(hash) {
    const warning = () => texts.orders.leaveWarning({ count: this.#count() });
    const body = element('p', {}, warning());
    const timer = setInterval(() => {
      if (this.#count() === 0) body.closest('dialog')?.close('yes');
      else setText(body, warning());
    }, TICK_MS);
    this.#isAsking = true;
    const leaves = await confirm(
      { title: texts.orders.leaveTitle, action: texts.orders.leave, danger: true, body });
    this.#isAsking = false;
    clearInterval(timer);
    if (!leaves) return;
    this.close();
    redirect(hash);
  }
}
