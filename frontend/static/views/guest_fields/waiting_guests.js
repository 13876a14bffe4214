// The guests who have signed up and have the limit 0, each with a button that approves.

import { write } from '../../connection/writes.js';
import { formatWhole } from '../../format/locale.js';
import { WAITING_SHOWN } from '../../limits.js';
import { element, replaceKeepingFocus, setText } from '../../parts/element.js';
import { FormStatus, statusLine } from '../../parts/form_status.js';
import { labelOf } from '../../state/people.js';
import { loadText, saveText } from '../../state/storage.js';
import { texts } from '../../texts/staff_texts.js';
import { LimitField } from './account_fields.js';

const LAST_LIMIT = 'gavel.approved_limit';

/**
 * A card that nobody has used has neither a name nor an address.
 * @param {Account} account
 */
function isWaiting({ role, state, limit, name, email, merged_into: holder }) {
  return role === 'bidder' && state === 'active' && limit === 0 && !holder && !!(name || email);
}

export class WaitingGuests {
  #heading = element('h3', { tabIndex: -1 });
  #limit = new LimitField(loadText(LAST_LIMIT) ?? '100');
  #list = element('ul');
  #drawn = '';
  #hasApproved = false;
  #onApproved;

  root = element('section', { className: 'panel waiting-guests', hidden: true },
    this.#heading, this.#limit.root, this.#list, statusLine());
  #status = new FormStatus(this.root);

  /** @param {() => Promise<void>} onApproved reads the accounts again */
  constructor(onApproved) {
    this.#onApproved = onApproved;
  }

  /** @param {Account[]} accounts all */
  show(accounts) {
    const waiting = accounts.filter(isWaiting);
    const shown = waiting.slice(-WAITING_SHOWN);
    this.root.hidden = waiting.length === 0 && !this.#hasApproved;
    this.#limit.root.hidden = waiting.length === 0;
    setText(this.#heading, texts.desk.waiting({ count: formatWhole(waiting.length) }));
    if (JSON.stringify(shown) === this.#drawn) return;
    this.#drawn = JSON.stringify(shown);
    replaceKeepingFocus(this.#list, ...shown.map((account) => this.#row(account)));
  }

  /** @param {Account} account */
  #row(account) {
    const textContent = [labelOf(account), account.email].filter(Boolean).join(' · ');
    const approve = element('button', {
      className: 'button', name: `approve-${account.number}`, textContent: texts.desk.approve,
    });
    // The second click of two would hit the guest who has moved up.
    approve.addEventListener('click', ({ detail }) => { if (detail < 2) this.#approve(account); });
    approve.setAttribute('aria-label', `${texts.desk.approve}: ${labelOf(account)}`);
    return element('li', {}, approve, element('span', { className: 'data', textContent }));
  }

  /** @param {Account} account */
  #approve(account) {
    const limit = this.#limit.read();
    if (limit === 0) this.#limit.showProblem(texts.desk.limitWanted);
    if (limit === undefined || limit === 0) return;
    saveText(LAST_LIMIT, this.#limit.value);
    this.#status.follow(async (onRetry) => {
      await write('PATCH', `api/accounts/${account.number}`, { limit }, onRetry);
      this.#hasApproved = true;
      await this.#onApproved();
      this.#heading.focus({ preventScroll: true });
    }, () => texts.desk.approved({ name: labelOf(account) }));
  }
}
