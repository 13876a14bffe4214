// Makes a sheet with a code that signs the operator in again, without a terminal.

import { write } from '../../../connection/writes.js';
import { daysAfter } from '../../../format/dates.js';
import { locale } from '../../../format/locale.js';
import { element } from '../../../parts/element.js';
import { qrCode } from '../../../parts/qr_code.js';
import { displayName } from '../../../state/account_names.js';
import { texts } from '../../../texts/staff_texts.js';
import { houseLine, printForm, PrintPanel } from './print_panel.js';

export class RecoveryPage {
  title = texts.account.recovery;
  #model;
  #used = element('p', { className: 'recovery-used', textContent: texts.operators.recoveryUsed });
  #form = printForm([], texts.operators.makeRecovery, () => this.#make());
  #result = new PrintPanel();

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.root = element('div', { className: 'view sheet print-view' }, this.#used,
      element('p', { className: 'lead', textContent: texts.account.recoveryHint }), this.#form.root,
      this.#result.root);
  }

  /** @param {{query: URLSearchParams}} address */
  open({ query }) {
    this.#used.hidden = !query.has('used');
  }

  // The next user of this browser must not find the code.
  close() {
    this.#result.clear();
    this.#form.status.show('');
  }

  #make() {
    this.#form.status.follow(
      /** @returns {Promise<{answer: Api.Link}>} */
      (onRetry) => write('POST', 'api/me/recovery_link', {}, onRetry),
      ({ answer }) => {
        this.#used.hidden = true;
        this.#result.show(this.#sheet(answer), answer.link);
        return texts.operators.recoveryReady;
      });
  }

  /** @param {Api.Link} made */
  #sheet({ link, qr, expires_at: expires }) {
    // The last day on which the code works until midnight.
    const lastDay = new Date(daysAfter(expires, -1) * 1_000)
      .toLocaleDateString(locale() ?? undefined, { dateStyle: 'medium' });
    const owner = displayName(this.#model.identity.name);
    const words = texts.operators.recoveryText({ name: owner, day: lastDay });
    return element('div', { className: 'poster recovery-sheet' },
      houseLine({ house: this.#model.house }),
      element('strong', { textContent: this.title }), qrCode(qr, this.title),
      element('p', { className: 'data', textContent: words }),
      element('p', { textContent: texts.operators.recoveryWarning }),
      element('p', { className: 'guest-card-link', textContent: link }));
  }
}
