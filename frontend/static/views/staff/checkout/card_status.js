// Shows whether Stripe accepts the house's API calls, offers a test of that, and lists the payments
// that belong to no buyer, except for those that FoundPayments lists.

import { answerAt, Loader } from '../../../connection/loader.js';
import { write } from '../../../connection/writes.js';
import { formatTime } from '../../../format/locale.js';
import { ABSENT_POLL_MS, INVOICES_POLL_MS } from '../../../limits.js';
import { button } from '../../../parts/controls.js';
import { element, setText } from '../../../parts/element.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { texts } from '../../../texts/staff_texts.js';
import { moneyOf } from '../../common/bill/bill_tables.js';

const TESTS = {
  none: '', running: texts.paying.testRuns, passed: texts.paying.testPassed,
  failed: texts.paying.testFailed,
};

export class CardStatusPanel {
  #model;
  #drawn = '';
  #state = element('p', { role: 'status' });
  #notes = element('ul', { className: 'party-notes data' });
  #actions = element('div', { className: 'bill-actions' },
    button(texts.paying.runTest, () => this.#status.follow(
      (/** @type {OnRetry} */ onRetry) => this.#test(onRetry), () => '')), statusLine());
  /** @type {FormStatus} */
  #status = new FormStatus(this.#actions);
  root = element('section', { className: 'panel card-status', hidden: true },
    element('h3', { textContent: texts.paying.status }), this.#state, this.#notes, this.#actions);
  /** @type {Loader<Api.CardStatus>} */
  #loader = new Loader(answerAt('api/cards', 'problems'), {
    isQuiet: true, onData: (status) => this.#show(status),
    pauseMs: (status) => (status?.enabled === false ? ABSENT_POLL_MS : INVOICES_POLL_MS),
  });

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
  }

  open() {
    this.#loader.start();
  }

  /** @param {OnRetry} onRetry */
  async #test(onRetry) {
    /** @type {{answer: Api.CardStatus}} */
    const { answer } = await write('POST', 'api/cards/test', {}, onRetry);
    this.#show(answer);
  }

  /** @param {Api.CardStatus} status */
  #show(status) {
    this.root.hidden = !status.enabled;
    this.#actions.hidden = !this.#model.identity.isOperator;
    if (JSON.stringify(status) === this.#drawn) return;
    this.#drawn = JSON.stringify(status);
    const isOutdated = status.test === (status.failing ? 'passed' : 'failed');
    setText(this.#state, [status.failing ? texts.paying.failing : texts.paying.working,
      isOutdated ? '' : TESTS[status.test]].join(' ').trim());
    this.#notes.replaceChildren(...[
      ...(status.test_mode ? [texts.paying.testMode] : []),
      ...status.problems.map(({ call, code, message, request_id: id }) => (
        `${message} (${[call, code, id].filter(Boolean).join(', ')})`)),
      ...status.unassigned.filter((it) => !it.found).map(({ amount, currency, time, payment }) => (
        texts.paying.unassigned({
          amount: moneyOf(amount, currency), time: formatTime(time), id: payment,
        }))),
    ].map((words) => element('li', {}, words)));
  }
}
