// Shows a code that signs another device in to the user's account.

import { write } from '../../connection/writes.js';
import { element } from '../../parts/element.js';
import { FormStatus, statusLine } from '../../parts/form_status.js';
import { qrCode } from '../../parts/qr_code.js';
import { deviceState } from '../../state/device_state.js';
import { texts } from '../../texts/texts.js';

export class DevicePanel {
  #code = element('div', { className: 'device-code', hidden: true });
  #status;

  /** @param {Model} model */
  constructor(model) {
    const form = element('form', { className: 'stacked-form' },
      element('button', { className: 'button', textContent: texts.account.showCode }),
      statusLine(), this.#code);
    this.#status = new FormStatus(form);
    form.addEventListener('submit', (/** @type {Event} */ event) => {
      event.preventDefault();
      const { state, isComplete } = deviceState(model);
      this.#status.follow(
        /** @returns {Promise<{answer: Api.Link}>} */
        (onRetry) => (
          write('POST', 'api/me/device_link', { state }, onRetry)),
        ({ answer }) => {
          this.#show(answer);
          const ready = texts.account.codeReady;
          return isComplete ? ready : `${ready} ${texts.account.notAllFit}`;
        });
    });
    this.root = element('section', { className: 'panel' },
      element('h3', { textContent: texts.account.otherDevice }),
      element('p', { className: 'note', textContent: texts.account.otherDeviceHint }), form);
  }

  clear() {
    this.#code.hidden = true;
    this.#code.replaceChildren();
    this.#status.show('');
  }

  /** @param {Api.Link} made */
  #show({ link, qr }) {
    this.#code.replaceChildren(qrCode(qr, texts.account.deviceCode),
      element('code', { className: 'data', textContent: link }));
    this.#code.hidden = false;
    this.#code.firstElementChild?.scrollIntoView({ block: 'center' });
  }
}
