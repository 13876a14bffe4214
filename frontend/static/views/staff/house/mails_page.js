// The mails that wait or have failed, the state of the mail server, and a test mail.

import { MailWatch } from '../../../connection/mail_watch.js';
import { assertRequestError, RequestError } from '../../../connection/requests.js';
import { write } from '../../../connection/writes.js';
import { formatWhole } from '../../../format/locale.js';
import { shortened } from '../../../format/text.js';
import { TEXT_SHOWN } from '../../../limits.js';
import { button, submitButton } from '../../../parts/button.js';
import { element, setText, timeElement } from '../../../parts/element.js';
import { RequestForm } from '../../../parts/form.js';
import { hashOf } from '../../../parts/router.js';
import { dataText, Table } from '../../../parts/table.js';
import { displayName } from '../../../state/account_names.js';
import { texts } from '../../../texts/staff_texts.js';
import { language } from '../../../texts/texts.js';
import { emailField, emailProblem } from '../../common/account/sign_in_ways.js';
import { askToCorrectEmail } from '../guests/fields/email_fields.js';
import { troubleOf } from './mail_hint.js';
import { panelWithTable } from '../frame/table_panel.js';

/**
 * @typedef {import('../../../connection/mail_watch.js').Mail} Mail
 * @typedef {import('../../../connection/mail_watch.js').Outbox} Outbox
 */

// A mail of the kind `lost` is sent only for a withdrawn lot, hence its label.
const KINDS = new Map([
  ['invitation', texts.mails.invitation],
  ['won', texts.mails.won], ['outbid', texts.mails.outbid], ['lost', texts.mails.withdrawn],
  ['offered', texts.mails.offered], ['unpaid', texts.mails.unpaid],
  ['prolonged', texts.mails.prolonged], ['invoice_issued', texts.mails.invoice],
  ['order_paid', texts.mails.purchase], ['purchase_placed', texts.mails.purchase],
  ['tickets_refunded', texts.mails.refund], ['refund_corrected', texts.mails.refundCorrected],
  ['ticket', texts.ticketing.ticket],
  ['ticket_announcement', texts.mails.announcement],
  ['guest_announcement', texts.mails.announcement],
]);

export class MailsPage {
  #store;
  #identity;
  #watch;
  #headline = element('p', { className: 'headline', role: 'status' });
  #reason = element('p', { className: 'mail-reason data' });
  #counts = element('p', { className: 'summary-note' });
  #table = new Table(texts.mails.outbox, [
    { name: texts.mails.recipient, isHeader: true }, { name: texts.operators.state },
    { name: texts.mails.about }, { name: texts.operators.time }, { name: texts.mails.reason },
  ]);
  #retry = submitButton('', 'button');
  #retryForm = new RequestForm('stack mail-form', [this.#retry], () => this.#sendAgain());
  #status = this.#retryForm.status;
  #outbox = panelWithTable({
    id: 'outbox', title: texts.mails.outbox, summary: [this.#counts], table: this.#table,
  });
  #test = element('section', { className: 'panel', hidden: true },
    element('h3', { textContent: texts.mails.test }), this.#testForm());

  /**
   * @param {Model} model
   * @param {() => void} requestDraw
   */
  constructor({ store, identity }, requestDraw) {
    this.#store = store;
    this.#identity = identity;
    this.#watch = new MailWatch(requestDraw);
    this.#outbox.append(this.#retryForm.root);
    this.root = element('div', { className: 'view sheet' }, this.#headline,
      this.#reason, this.#outbox, this.#test);
  }

  open() {
    this.#watch.follow();
  }

  draw() {
    const { outbox, server, serverTrouble } = this.#watch;
    setText(this.#headline, this.#headlineWords);
    setText(this.#reason, server === undefined ? texts.mails.noServerHint
      : shortened(serverTrouble ?? '', TEXT_SHOWN));
    this.#reason.hidden = this.#reason.textContent === '';
    this.#test.hidden = server === undefined;
    this.#outbox.hidden = server === undefined || !outbox;
    if (outbox) this.#drawOutbox(outbox, server?.sign_in_mails ?? 0);
  }

  /** @returns {string} */
  get #headlineWords() {
    const { outbox, server } = this.#watch;
    if (server === undefined) return texts.mails.noServer;
    if (server !== null && outbox?.status === 'off') return texts.mails.off;
    const trouble = troubleOf(this.#watch);
    if (trouble !== null) return `${trouble}.`;
    return server === null || !outbox ? texts.list.waiting : texts.mails.noTrouble;
  }

  /**
   * @param {Outbox} outbox
   * @param {number} signInMails
   */
  #drawOutbox({ status, waiting, failed, mails }, signInMails) {
    const words = [texts.mails.counts({
      waiting: formatWhole(waiting), failed: formatWhole(failed),
    })];
    if (waiting + failed > mails.length) {
      words.push(texts.mails.firstShown({ count: formatWhole(mails.length) }));
    }
    if (signInMails > 0) words.push(texts.mails.signInMails({ count: formatWhole(signInMails) }));
    setText(this.#counts, words.join(' '));
    setText(this.#retry, status === 'on' ? texts.mails.retry : texts.mails.turnOn);
    this.#retry.hidden = status === 'on' && mails.length === 0;
    this.#table.root.hidden = mails.length === 0;
    this.#table.show(mails.map((mail) => this.#row(mail)));
  }

  /**
   * @param {Mail} mail
   * @returns {HTMLElement}
   */
  #row({ account, kind, auction_id: id, time, status, reason }) {
    const lot = this.#store.auction(id);
    const hasFailed = status === 'failed';
    const about = element('span', {}, KINDS.get(kind) ?? dataText(kind));
    if (id !== null) {
      about.append(': ', element('a', {
        className: 'data', href: hashOf(['auctions', id]),
        textContent: shortened(lot?.name ?? `#${id}`, TEXT_SHOWN),
      }));
    }
    const why = element('div', { className: 'mail-refusal' },
      reason === null ? '–' : dataText(shortened(reason, TEXT_SHOWN)));
    if (hasFailed && this.#identity.isOperator) {
      why.append(button(texts.emails.correct, () => this.#correct(account)));
    }
    return this.#table.row(`${account} ${kind} ${id} ${time}`, [
      dataText(shortened(displayName(`#${account}`, lot?.sale_id), TEXT_SHOWN)),
      element('span', {
        className: 'state', textContent: hasFailed ? texts.mails.failed : texts.mails.waiting,
      }),
      about, timeElement(time), why,
    ], hasFailed ? 'bad' : 'waiting');
  }

  /** @param {number} account */
  async #correct(account) {
    try {
      if (!await askToCorrectEmail(this.#identity, account)) return;
      this.#status.show(texts.emails.corrected, 'done');
      this.#retry.focus();
    } catch (error) {
      assertRequestError(error);
      this.#status.showError(error);
    }
  }

  #sendAgain() {
    const isOff = this.#watch.outbox?.status === 'off';
    this.#status.follow((/** @type {() => void} */ onRetry) => (
      isOff ? write('PATCH', 'api/outbox', { status: 'on' }, onRetry)
        : write('POST', 'api/outbox/retry', {}, onRetry)
    ), () => (isOff ? texts.account.saved : texts.mails.retried));
  }

  /** @returns {HTMLFormElement} */
  #testForm() {
    const email = emailField(texts.mails.testHint);
    const send = submitButton(texts.mails.sendTest, 'button');
    return new RequestForm('stack mail-form', [email.root, send], (status) => {
      if (!email.showProblem(emailProblem(email.control))) return;
      status.follow((/** @type {() => void} */ onRetry) => sendTest(email.value, onRetry),
        () => texts.mails.testAccepted);
    }).root;
  }
}

/**
 * Throws a RequestError, also if the mail server refuses the mail.
 * @param {string} email
 * @param {() => void} onRetry
 */
async function sendTest(email, onRetry) {
  /** @type {{answer: Api.MailTest}} */
  const { answer } = await write('POST', 'api/mails/test', { email, language }, onRetry);
  if (answer.delivered) return;
  throw new RequestError(texts.mails.testFailed({ reason: shortened(answer.result, TEXT_SHOWN) }),
    200);
}
