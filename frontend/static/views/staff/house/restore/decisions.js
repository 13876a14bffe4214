// The steps of a restore in which the operator decides something.

import { DOCUMENT_NUMBER_MAX, RESTORE_MAX_MINUTES } from '../../../../limits.js';
import { check } from '../../../../parts/controls.js';
import { element, setText } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { step } from './findings.js';
import { ProposedNumber } from './proposed_number.js';

/**
 * What a step's read() returns. It is null after the step has shown a problem.
 * @typedef {{choice: Api.RestoreConfirmation, summary: string} | null} Decision
 */

export class NumberStep {
  #last = element('p');
  #advice = element('p');
  #next = new ProposedNumber(texts.restore.nextNumber, 'next_number',
    { least: 1, most: DOCUMENT_NUMBER_MAX });
  root = step(texts.restore.numbers, this.#last, this.#advice, this.#next.root);
  /** @param {Api.Restore} restore */
  draw({ confirmed, superseded, numbers, held_receipts: count }) {
    this.root.hidden = confirmed || superseded === true;
    const last = texts.restore.lastNumbers({
      invoice: String(numbers.last_invoice), statement: String(numbers.last_statement),
      receipt: String(numbers.last_gift_receipt),
    });
    setText(this.#last, count === 0 ? last : `${last} ${texts.restore.heldReceipts({ count })}`);
    setText(this.#advice, numbers.confirmed ? texts.restore.numberSet : texts.restore.numberHint);
    this.#next.propose(numbers.proposed_next);
  }

  /**
   * @param {Api.Restore} restore
   * @returns {Decision}
   */
  read({ numbers }) {
    if (numbers.confirmed && !this.#next.isEdited) return { choice: {}, summary: '' };
    const next = this.#next.read();
    if (next === null) return null;
    const words = next < numbers.proposed_next ? texts.restore.lowNumber
      : texts.restore.continuesAt;
    return { choice: { next_number: next }, summary: words({ number: String(next) }) };
  }
}

export class DeskStep {
  #entered = check('desk_payments', texts.restore.deskEntered);
  #later = element('p', { textContent: texts.restore.deskAfterNumbers });
  root = step(texts.restore.desk, element('p', {}, texts.restore.deskHint, ' ',
    element('a', { href: '#/operators/checkout' }, texts.restore.openCheckout)),
  this.#later, this.#entered.root);

  /** @param {Api.Restore} restore */
  draw({
    waiting, confirmed, superseded, numbers, desk_payments_entered: isEntered, newer_copy: copy,
  }) {
    this.root.hidden = superseded === true || (confirmed && isEntered);
    this.#later.hidden = waiting || numbers.confirmed;
    // If this step is all that is left, the page's button confirms it.
    this.#entered.root.hidden = (confirmed && copy === undefined) || isEntered;
  }

  /** @returns {Decision} */
  read() {
    const isEntered = Boolean(this.#entered.root.hidden) || this.#entered.control.checked;
    return {
      choice: { desk_payments_entered: isEntered },
      summary: isEntered ? texts.restore.deskDone : texts.restore.deskLater,
    };
  }
}

export class TimeStep {
  #lots = element('p');
  #minutes = new ProposedNumber(texts.setup.minutes, 'extend_minutes',
    { least: 0, most: RESTORE_MAX_MINUTES });
  root = step(texts.restore.time, this.#lots, this.#minutes.root);

  /** @param {Api.Restore} restore */
  draw({ waiting, lots: { running, overdue, proposed_seconds: seconds } }) {
    this.root.hidden = !waiting || running === 0;
    setText(this.#lots, texts.restore.waitingLots({ running, overdue }));
    this.#minutes.propose(Math.ceil(seconds / 60));
  }

  /**
   * @param {Api.Restore} restore
   * @returns {Decision}
   */
  read({ lots: { running } }) {
    const minutes = this.#minutes.read();
    if (minutes === null) return null;
    return {
      choice: { extend_seconds: minutes * 60 },
      summary: minutes === 0 ? texts.restore.endAtOnce
        : texts.restore.getTime({ count: running, minutes }),
    };
  }
}

export class MailStep {
  #count = element('span');
  #sends = check('send_mails', texts.restore.sendMails);
  root = step(texts.restore.mails, element('p', {}, this.#count, ' ', texts.restore.mailsHint, ' ',
    element('a', { href: '#/operators/mails' }, texts.restore.seeMails)), this.#sends.root);

  /** @param {Api.Restore} restore */
  draw({ waiting, superseded, waiting_mails: count }) {
    this.root.hidden = !waiting || superseded === true;
    setText(this.#count, count === undefined ? '' : texts.restore.waitingMails({ count }));
  }

  /** @returns {Decision} */
  read() {
    const { checked } = this.#sends.control;
    return {
      choice: { send_mails: checked },
      summary: checked ? texts.restore.mailsSent : texts.restore.mailsDropped,
    };
  }
}
