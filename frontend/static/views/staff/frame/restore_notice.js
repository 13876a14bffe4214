// Leads the staff to the page that confirms a restore: with a notice above their other pages, and
// with a question before anything that can issue a document.

import { confirm } from '../../../parts/confirmation.js';
import { element, setText } from '../../../parts/element.js';
import { texts } from '../../../texts/staff_texts.js';

export const RESTORE_PAGE = '#/operators/restore';

export class RestoreNotice {
  #words = element('p');
  #link = element('a', { className: 'button', href: RESTORE_PAGE }, texts.restore.open);
  root = element('div', { className: 'restore-notice', hidden: true }, this.#words, this.#link);

  /**
   * @param {Model} model
   * @param {boolean} isWanted on the open page
   */
  draw({ restore, identity }, isWanted) {
    this.root.hidden = !isWanted || !restore?.isPending;
    if (this.root.hidden || !restore?.state) return;
    const words = pendingWords(restore.state);
    setText(this.#words, identity.isOperator ? words : `${words} ${texts.restore.askOperator}`);
    setText(this.#link, restore.state.superseded ? texts.restore.decide : texts.restore.open);
    this.#link.hidden = !identity.isOperator;
  }
}

/** @param {Api.Restore} restore */
export function pendingWords(restore) {
  if (restore.superseded) return texts.restore.superseded;
  if (restore.waiting) return texts.restore.waiting;
  if (!restore.confirmed) return texts.restore.unconfirmed;
  return restore.desk_payments_entered ? texts.restore.onlyNewerCopy : texts.restore.onlyPayments;
}

/**
 * Call it while `model.restore.mustOfferPage`. Resolves with true if the user goes on anyway.
 * @param {Model} model
 */
export async function offerRestorePage({ identity, restore }) {
  const warning = restore?.state?.waiting ? texts.restore.billWarning
    : texts.restore.numbersWarning;
  const link = element('a', { className: 'button button-primary', href: RESTORE_PAGE },
    texts.restore.open);
  const body = document.createDocumentFragment();
  body.append(element('p', {}, warning),
    element('p', {}, identity.isOperator ? link : texts.restore.askOperator));
  const goesOn = await confirm(
    { title: texts.health.restoreUnconfirmed, body, action: texts.restore.anyway, danger: true });
  if (goesOn && restore) restore.wasPageOffered = true;
  return goesOn;
}
