// Lets the projectors follow the level that this desk enters. It is off at first, since a second
// clerk who is still typing the last level must not change the room's screen.

import { assertRequestError } from '../../../connection/requests.js';
import { chooseScreen } from '../../../connection/staff_requests.js';
import { ORDER_RETRY_MS } from '../../../limits.js';
import { check } from '../../../parts/controls.js';
import { element } from '../../../parts/element.js';
import { showError, showStatus, statusLine } from '../../../parts/form_status.js';
import { loadForTab, saveForTab } from '../../../state/storage.js';
import { texts } from '../../../texts/staff_texts.js';

// Storage key of the sale for which the box is ticked. It survives a reload, but is per tab.
const KEY = 'gavel.called_level';

export class CalledLevel {
  #box = check('projector', texts.projector.followLevel);
  #status = statusLine();
  /** @type {{saleId: string, screen: Api.Screen} | null} */
  #called = null;
  #sent = '';
  #timer = 0;
  #sending = Promise.resolve();
  root = element('div', {}, this.#box.root, this.#status);

  /** @param {() => void} onSwitch */
  constructor(onSwitch) {
    this.#box.control.addEventListener('change', () => {
      if (this.#called !== null) {
        const { saleId, screen } = this.#called;
        saveForTab(KEY, this.#box.control.checked ? saleId : '');
        this.#send(saleId, this.#box.control.checked ? screen : { show: 'auto' });
      }
      onSwitch();
    });
  }

  /**
   * After the close the projectors show the thanks, so the box is not offered.
   * @param {Api.Sale} sale
   * @param {string} item
   * @param {number} level 0: none
   */
  call({ id: saleId, state }, item, level) {
    this.root.hidden = state === 'CLOSED';
    if (this.root.hidden) return;
    if (saleId !== this.#called?.saleId) this.#box.control.checked = loadForTab(KEY) === saleId;
    this.#called = { saleId, screen: { show: 'item', item, level: level || undefined } };
    if (this.#box.control.checked) this.#send(saleId, this.#called.screen);
  }

  /**
   * Sends the requests one after the other, so that the screen ends up with the last level.
   * If that one gets no answer, it is repeated while the page is open.
   * @param {string} saleId
   * @param {Api.Screen} screen
   */
  #send(saleId, screen) {
    const wanted = JSON.stringify([saleId, screen]);
    if (wanted === this.#sent) return;
    this.#sent = wanted;
    clearTimeout(this.#timer);
    this.#sending = this.#sending.then(async () => {
      try {
        await chooseScreen(saleId, screen, () => {});
        showStatus(this.#status, '', 'none');
      } catch (error) {
        assertRequestError(error);
        showError(this.#status, error);
        if (wanted !== this.#sent) return;
        this.#sent = '';
        if (!error.isTemporary || this.root.closest('[hidden]') !== null) return;
        this.#timer = window.setTimeout(() => this.#send(saleId, screen), ORDER_RETRY_MS);
      }
    });
  }
}
