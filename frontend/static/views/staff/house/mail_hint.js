// A link from the operators' page to the page of mails, shown while mails fail.

import { MailWatch } from '../../../connection/mail_watch.js';
import { shortened } from '../../../format/text.js';
import { TEXT_SHOWN } from '../../../limits.js';
import { element, setText } from '../../../parts/element.js';
import { dataText } from '../../../parts/table.js';
import { texts } from '../../../texts/staff_texts.js';

export class MailHint {
  #reason = dataText('');
  #watch;
  /** @type {HTMLElement} */
  root = element('p', { className: 'mail-hint', hidden: true }, this.#reason, ' ',
    element('a', { href: '#/operators/mails', textContent: texts.mails.see }));

  /** @param {() => void} onChange */
  constructor(onChange) {
    this.#watch = new MailWatch(() => {
      const wasHidden = this.root.hidden;
      this.root.hidden = troubleOf(this.#watch) === null;
      setText(this.#reason, shortened(this.#watch.serverTrouble ?? '', TEXT_SHOWN));
      if (!wasHidden || !this.root.hidden) onChange();
    });
  }

  /** @returns {string | null} a sentence without its full stop */
  get trouble() { return this.root.hidden ? null : troubleOf(this.#watch); }

  /** @param {boolean} isWanted true for an operator */
  follow(isWanted) {
    this.#watch.follow(isWanted);
    if (!isWanted) this.root.hidden = true;
  }
}

/**
 * @param {MailWatch} watch
 * @returns {string | null} a sentence without its full stop
 */
export function troubleOf({ serverTrouble, hasFailed }) {
  if (serverTrouble !== null) return texts.mails.serverFails;
  return hasFailed ? texts.mails.someFailed : null;
}
