// Leads an operator through everything that a restore needs, and confirms it with one request.

import { assertRequestError } from '../../../../connection/requests.js';
import { SetupWatch } from '../../../../connection/setup.js';
import { formatFullTime } from '../../../../format/locale.js';
import { SETUP_POLL_MS } from '../../../../limits.js';
import { button } from '../../../../parts/button.js';
import { element, setText } from '../../../../parts/element.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { manualLink } from '../../../../parts/manual_link.js';
import { texts } from '../../../../texts/staff_texts.js';
import { pendingWords } from '../../frame/restore_notice.js';
import { actions } from '../setup/setup_form.js';
import { SetupNotices } from '../setup/setup_notices.js';
import { DeskStep, MailStep, NumberStep, TimeStep } from './decisions.js';
import { SettingsStep, step, StripeStep } from './findings.js';

export class RestorePage {
  #model;
  #setup;
  #notices;
  #state = element('p', { className: 'setup-state', role: 'status', tabIndex: -1 });
  #advice = element('p', { className: 'restore-notice data' });
  #backup = element('p');
  #backupStep = step(texts.restore.backup, this.#backup, texts.restore.mayBeMissing,
    element('p', {}, texts.restore.endedHint, ' ',
      manualLink('restore.html#lots-that-had-ended', texts.restore.keepWinner)));
  #settings = new SettingsStep();
  #stripe;
  #decisions;
  #confirm = button('', () => this.#askToConfirm(), 'button button-primary');
  #isListing = false;
  #hasContinued = false;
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
      element('ol', { className: 'restore-steps' }, this.#backupStep,
        ...[this.#settings, this.#stripe, ...this.#decisions].map(({ root }) => root)),
      actions(this.#confirm));
    this.root = element('div', { className: 'view sheet restore' }, this.#state, this.#advice,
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
    setText(this.#state, this.#hasContinued && !isPending ? texts.restore.continues
      : stateWords(state, isPending));
    const advice = state?.superseded ? texts.restore.chooseServer : newerCopyWords(state);
    setText(this.#advice, advice);
    this.#advice.hidden = advice === '';
    this.#notices.draw(this.#model);
    this.#steps.hidden = !isPending;
    this.#leave.hidden = isPending || state === null;
    if (state === null || !isPending) return;
    setText(this.#backup, state.backup_time === null ? texts.restore.timeUnknown
      : texts.restore.backupFrom({ time: formatFullTime(state.backup_time) }));
    this.#settings.draw(state, this.#setup.setup);
    for (const one of [this.#stripe, ...this.#decisions]) one.draw(state);
    for (const root of [this.#backupStep, this.#settings.root, this.#stripe.root]) {
      root.hidden = state.superseded === true;
    }
    setText(this.#confirm, this.#isListing ? texts.restore.lookingForCopy : actionWords(state));
  }

  /**
   * The old server may have made another copy since the last listing.
   * @param {NonNullable<Model['restore']>} restore
   * @param {Api.Restore} state
   * @returns {Promise<Api.Restore>}
   */
  async #withNewListing(restore, state) {
    if (state.listing === undefined || state.confirmed || state.superseded) return state;
    this.#isListing = true;
    this.draw();
    try {
      return await restore.listRepository();
    } catch (error) {
      assertRequestError(error);
      return { ...state, listing: 'failed' };
    } finally {
      this.#isListing = false;
      this.draw();
    }
  }

  async #askToConfirm() {
    const { restore, sales } = this.#model;
    if (!restore?.state || this.#isListing) return;
    const state = await this.#withNewListing(restore, restore.state);
    if (!this.root.isConnected) return;
    /** @type {Api.RestoreConfirmation} */
    const choices = state.newer_copy && !state.superseded ? { without_newer_copy: true } : {};
    const lines = state.superseded ? [] : [
      newerCopyWords(state),
      state.listing === 'failed' && !state.confirmed ? texts.restore.listingFailed : '',
      ...this.#settings.warnings, ...this.#stripe.warnings,
    ];
    for (const one of this.#decisions.filter(({ root }) => !root.hidden)) {
      const decision = one.read(state);
      if (decision === null) return;
      Object.assign(choices, decision.choice);
      lines.push(decision.summary);
    }
    const action = actionWords(state);
    const warning = state.superseded ? texts.restore.keepsEverything : texts.restore.onlyOneServer;
    const result = await askAndSend({
      title: `${action}?`, action,
      content: [...(state.waiting ? [warning] : []),
        element('ul', { className: 'setup-list data' },
          ...lines.filter(Boolean).map((words) => element('li', {}, words)))],
      send: (_, onRetry) => restore.confirm(choices, onRetry),
    });
    if (result === null) return;
    this.#hasContinued = state.superseded === true;
    this.draw();
    sales.refresh();
    this.#state.focus();
  }
}

/** @param {Api.Restore} state */
function actionWords({ superseded, confirmed, newer_copy: copy }) {
  if (superseded) return texts.restore.continueHere;
  if (copy) return texts.restore.withoutNewerCopy;
  return confirmed ? texts.charging.confirmRestore : texts.restore.confirm;
}

/** @param {Api.Restore | null} state */
function newerCopyWords(state) {
  if (state?.newer_copy === undefined) return '';
  const { time, snapshot } = state.newer_copy;
  return texts.restore.newerCopy({ time: formatFullTime(time), snapshot });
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
