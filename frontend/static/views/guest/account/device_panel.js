// Shows a code that signs another device in to the user's account.

import { write } from '../../../connection/writes.js';
import { submitButton } from '../../../parts/button.js';
import { element } from '../../../parts/element.js';
import { RequestForm } from '../../../parts/form.js';
import { qrCode } from '../../../parts/qr_code.js';
import { deviceState } from '../../../state/device_state.js';
import { texts } from '../../../texts/texts.js';

export class DevicePanel {
  #code = element('div', { className: 'device-code', hidden: true });
  #form;

  /** @param {Model} model */
  constructor(model) {
    this.#form = new RequestForm('stacked-form', [submitButton(texts.account.showCode, 'button')],
      () => this.#makeCode(model));
    this.#form.root.append(this.#code);
    this.root = element('section', { className: 'panel' },
      element('h3', { textContent: texts.account.otherDevice }),
      element('p', { className: 'note', textContent: texts.account.otherDeviceHint }),
      this.#form.root);
  }

  clear() {
    this.#code.hidden = true;
    this.#code.replaceChildren();
    this.#form.status.show('');
  }

  /** @param {Model} model */
  #makeCode(model) {
    const { state, isComplete } = deviceState(model);
    this.#form.status.follow(
      /** @returns {Promise<{answer: Api.Link}>} */
      (onRetry) => write('POST', 'api/me/device_link', { state }, onRetry),
      ({ answer }) => {
        this.#show(answer);
        const ready = texts.account.codeReady;
        return isComplete ? ready : `${ready} ${texts.account.notAllFit}`;
      });
  }

  /** @param {Api.Link} made */
  #show({ link, qr }) {
    this.#code.replaceChildren(qrCode(qr, texts.account.deviceCode),
      element('code', { className: 'data', textContent: link }));
    this.#code.hidden = false;
    this.#code.firstElementChild?.scrollIntoView({ block: 'center' });
  }
}
