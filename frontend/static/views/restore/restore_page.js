// Leads an operator through everything that a restore needs, and confirms it with one request.

import { SetupWatch } from '../../connection/setup.js';
import { formatFullTime } from '../../format/locale.js';
import { SETUP_POLL_MS } from '../../limits.js';
import { button } from '../../parts/button.js';
import { element, setText } from '../../parts/element.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { manualLink } from '../../parts/manual_link.js';
import { texts } from '../../texts/staff_texts.js';
import { pendingWords } from '../frame/restore_notice.js';
import { actions } from '../setup/setup_form.js';
import { SetupNotices } from '../setup/setup_notices.js';
import { DeskStep, MailStep, NumberStep, TimeStep } from './decisions.js';
import { SettingsStep, step, StripeStep } from './findings.js';

export class RestorePage {
  #model;
  #setup;
  #notices;
  #state = element('p', { className: 'setup-state', role: 'status', tabIndex: -1 });
  #backup = element('p');
  #settings = new SettingsStep();
  #stripe;
  #decisions;
  #confirm = button('', () => this.#askToConfirm(), 'button button-primary');
  #steps;
  #leave = actions(element('a', { className: 'button button-primary', href: '#/operators' },
    texts.restore.toSales));

  /**
   * @param {Model} model
   * @param {() => void} requestDraw
   */
  constructor(model, requestDraw) {
    this.#model = model;
    this.#setup = new SetupWatch(requestDraw, SETUP_POLL_MS);
    this.#notices = new SetupNotices(this.#setup);
    this.#stripe = new StripeStep(model, requestDraw);
    this.#decisions = [new DeskStep(), new NumberStep(), new TimeStep(), new MailStep()];
    this.#steps = element('div', {},
      element('ol', { className: 'restore-steps' },
        step(texts.restore.backup, this.#backup, texts.restore.mayBeMissing,
          element('p', {}, texts.restore.endedHint, ' ',
            manualLink('restore.html#lots-that-had-ended', texts.restore.keepWinner))),
        ...[this.#settings, this.#stripe, ...this.#decisions].map(({ root }) => root)),
      actions(this.#confirm));
    this.root = element('div', { className: 'view sheet restore' }, this.#state,
      this.#notices.root, this.#steps, this.#leave);
  }

  open() {
    if (this.#model.restore) this.#model.restore.wasPageOffered = true;
    this.#model.restore?.refresh();
    this.#setup.start();
    this.#stripe.open();
    this.draw();
  }

  draw() {
    const { state = null, isPending = false } = this.#model.restore ?? {};
    setText(this.#state, stateWords(state, isPending));
    this.#notices.draw(this.#model);
    this.#steps.hidden = !isPending;
    this.#leave.hidden = isPending || state === null;
    if (state === null || !isPending) return;
    setText(this.#backup, state.backup_time === null ? texts.restore.timeUnknown
      : texts.restore.backupFrom({ time: formatFullTime(state.backup_time) }));
    this.#settings.draw(state, this.#setup.setup);
    for (const one of [this.#stripe, ...this.#decisions]) one.draw(state);
    setText(this.#confirm, state.confirmed ? texts.charging.confirmRestore : texts.restore.confirm);
  }

  async #askToConfirm() {
    const { restore, sales } = this.#model;
    const state = restore?.state;
    if (!state) return;
    /** @type {Api.RestoreConfirmation} */
    const choices = {};
    const lines = [...this.#settings.warnings, ...this.#stripe.warnings];
    for (const one of this.#decisions.filter(({ root }) => !root.hidden)) {
      const decision = one.read(state);
      if (decision === null) return;
      Object.assign(choices, decision.choice);
      lines.push(decision.summary);
    }
    const action = this.#confirm.textContent ?? '';
    const result = await askAndSend({
      title: `${action}?`, action,
      content: [...(state.waiting ? [texts.restore.onlyOneServer] : []),
        element('ul', { className: 'setup-list data' },
          ...lines.filter(Boolean).map((words) => element('li', {}, words)))],
      send: (_, onRetry) => restore.confirm(choices, onRetry),
    });
    if (result === null) return;
    sales.refresh();
    this.#state.focus();
  }
}

/**
 * @param {Api.Restore | null} state
 * @param {boolean} isPending
 */
function stateWords(state, isPending) {
  if (state === null) return texts.shell.loading;
  if (isPending) return pendingWords(state);
  return state.backup_time === null ? texts.restore.nothing : texts.restore.done;
}
