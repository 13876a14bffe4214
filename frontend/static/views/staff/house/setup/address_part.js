// Where guests reach Gavel: on this computer, in this Wi-Fi, or on the Internet.

import { read } from '../../../../connection/requests.js';
import { formatTime } from '../../../../format/locale.js';
import { button, submitButton } from '../../../../parts/button.js';
import { select } from '../../../../parts/controls.js';
import { element, setData, setText } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { manualLink } from '../../../../parts/manual_link.js';
import { qrCode } from '../../../../parts/qr_code.js';
import { texts } from '../../../../texts/staff_texts.js';
import { actions, command, isLocked, SetupForm } from './setup_form.js';

export class AddressPart {
  #watch;
  #state = element('p', { className: 'setup-state data' });
  #choice = new Field(texts.setup.wifiAddress, select('address', {}), texts.setup.wifiHint);
  #noChoice = element('p', { className: 'field-problem', textContent: texts.setup.noNetwork });
  #open = submitButton(texts.setup.openWifi);
  #close = button(texts.setup.closeWifi, () => this.#closeWifi());
  #form;
  #code = element('div', { className: 'setup-code' });
  #arrival = element('p', { className: 'form-status', role: 'status' });
  #causes = element('ul', { className: 'setup-list' }, ...[
    texts.setup.sameWifi, texts.setup.guestNetwork, texts.setup.firewall,
  ].map((textContent) => element('li', { textContent })));
  #phoneTest = element('section', { className: 'setup-phone' }, this.#code,
    element('div', {}, element('h4', { textContent: texts.setup.tryPhone }), this.#arrival,
      this.#causes));
  #internet = element('section', {}, element('h4', { textContent: texts.setup.internet }),
    element('p', { textContent: texts.setup.internetHint }),
    command('sudo gavel publish auctions.example.org'),
    manualLink('installing.html#a-rented-server', texts.setup.internetSteps));
  #drawnChoices = '';
  #drawnUrl = '';

  /** @param {import('../../../../connection/setup.js').SetupWatch} watch */
  constructor(watch) {
    this.#watch = watch;
    this.#form = new SetupForm(watch, ['PUBLIC_URL', 'FRONTEND_BIND_ADDRESS'], [
      element('h4', { textContent: texts.setup.wifi }), this.#choice.root, this.#noChoice,
      actions(this.#open, this.#close),
    ], () => this.#openWifi());
    this.root = element('div', {}, this.#state, this.#phoneTest, this.#form.root, this.#internet);
  }

  /** @param {Api.Setup} setup */
  draw(setup) {
    const { address } = setup;
    const { kind, choices, url, phone_arrived_at: arrived } = address;
    setText(this.#state, stateOf(address));
    this.#form.draw(setup);
    if (JSON.stringify([choices, url]) !== this.#drawnChoices) {
      this.#drawnChoices = JSON.stringify([choices, url]);
      this.#choice.control.replaceChildren(...choices.map((one) => element('option', {
        value: one.url, textContent: `${one.url} (${one.interface})`, selected: one.url === url,
      })));
    }
    this.#choice.root.hidden = choices.length === 0;
    this.#noChoice.hidden = choices.length > 0;
    const isOpen = kind !== 'computer' && !address.is_lost && !address.is_port_closed;
    this.#open.hidden = choices.length === 0 || (isOpen && choices.every((one) => one.url === url));
    this.#open.classList.toggle('button-primary', !isOpen);
    this.#close.hidden = kind === 'computer';
    this.#internet.hidden = kind === 'internet' || setup.is_compose === true;
    this.#phoneTest.hidden = !isOpen;
    setText(this.#arrival, arrived === null ? texts.setup.noPhoneYet
      : texts.setup.phoneArrived({ time: formatTime(arrived) }));
    setData(this.#arrival, 'outcome', arrived === null ? 'none' : 'done');
    this.#causes.hidden = arrived !== null || kind !== 'wifi';
    if (isOpen && url !== this.#drawnUrl) this.#drawCode(url);
  }

  /** @param {string} url */
  async #drawCode(url) {
    this.#drawnUrl = url;
    /** @type {Promise<Api.Codes>} */
    const reading = read(`api/codes?paths=${encodeURIComponent('/#/hello')}`);
    const code = await reading.then(({ codes }) => codes[0], () => null);
    if (code === null) this.#drawnUrl = ''; // the next change tries again
    this.#code.replaceChildren(...(code === null ? [] : [qrCode(code.qr, texts.setup.tryPhone),
      element('p', { className: 'note data', textContent: code.link })]));
  }

  #openWifi() {
    const { setup } = this.#watch;
    if (setup === null || this.#choice.value === '') return;
    /** @type {Api.SetupChange} */
    const settings = { PUBLIC_URL: this.#choice.value, FRONTEND_BIND_ADDRESS: '0.0.0.0' };
    if (!isLocked(setup, 'ACCESS')) settings.ACCESS = 'accounts';
    this.#form.follow(async () => {
      await this.#form.save(settings);
      return texts.setup.wifiOpen;
    });
  }

  #closeWifi() {
    const url = this.#watch.setup?.address.local_url ?? '';
    const action = texts.setup.closeWifi;
    this.#form.askToTurnOff({ title: action, action, body: texts.setup.closeWifiWarning({ url }) },
      ['PUBLIC_URL', 'FRONTEND_BIND_ADDRESS']);
  }
}

/** @param {Api.SetupAddress} address */
function stateOf({ kind, url, is_lost: isLost, is_port_closed: isClosed }) {
  if (kind === 'computer') return texts.setup.onlyComputer;
  if (isLost) return texts.setup.lost({ url });
  if (isClosed) return texts.setup.portClosed({ url });
  return kind === 'wifi' ? texts.setup.inWifi({ url }) : texts.setup.onInternet({ url });
}
