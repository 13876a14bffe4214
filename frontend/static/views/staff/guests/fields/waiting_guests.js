// The guests who have signed up and have the limit 0. They are approved on one page: under Guests,
// or under People if there is no sale. Other pages show their number, with a link to that page.

import { changeGuests, lacksLimit, readGuests } from '../../../../connection/guests.js';
import { readAccounts } from '../../../../connection/reads.js';
import { orNull } from '../../../../connection/requests.js';
import { write } from '../../../../connection/writes.js';
import { formatWhole } from '../../../../format/locale.js';
import { WAITING_SHOWN } from '../../../../limits.js';
import { element, setText } from '../../../../parts/element.js';
import { FormStatus, statusLine } from '../../../../parts/form_status.js';
import { keyed, KeyedList } from '../../../../parts/keyed_list.js';
import { hashOf } from '../../../../parts/router.js';
import { labelOf } from '../../../../state/people.js';
import { NO_SALE } from '../../../../state/sales.js';
import { texts } from '../../../../texts/staff_texts.js';
import { saleHash } from '../../frame/page_sale.js';
import { SaleLimitField } from './sale_limit_field.js';

/** @typedef {import('../../../../connection/guests.js').Guest} Guest */
/** @typedef {import('../../../../state/sales.js').Sale} Sale */

/**
 * Requires a name or an email address, which excludes sign-in slips that nobody has used.
 * @param {Guest} guest
 */
function isWaiting(guest) {
  return lacksLimit(guest) && Boolean(guest.name || guest.email)
    && !guest.merged_into && !guest.former_staff && !guest.limit_sale_id;
}

export class WaitingGuests {
  #page;
  #link = element('a', { className: 'lone-link' });
  #notice = element('p', {}, this.#link);
  #heading = element('h3', { tabIndex: -1 });
  #limit;
  #list = element('ul');
  #rows = new KeyedList(this.#list);
  #panel;
  #hasApproved = false;
  #onApproved;
  #status;
  /** @type {Sale | null} */
  #sale = null;
  #readAt = -Infinity;

  /**
   * @param {Model} model
   * @param {'guests' | 'people' | 'desk'} page the one that shows it
   * @param {() => Promise<void>} [onApproved] reads the guests again
   */
  constructor(model, page, onApproved = () => this.refresh(0)) {
    this.#page = page;
    this.#onApproved = onApproved;
    this.#limit = new SaleLimitField(model);
    this.#panel = element('section', { className: 'panel' },
      this.#heading, this.#limit.root, this.#list, statusLine());
    this.root = element('div', { className: 'waiting-guests', hidden: true },
      this.#notice, this.#panel);
    this.#status = new FormStatus(this.root);
  }

  get #approvesHere() { return this.#page === (this.#sale === null ? 'people' : 'guests'); }

  /** @param {Sale | null} sale */
  follow(sale) {
    if (sale?.id !== this.#sale?.id) this.#readAt = -Infinity;
    this.#sale = sale;
    if (!this.root.hidden && this.#approvesHere) this.#limit.follow(sale);
  }

  /**
   * Reads the guests, unless they were read within `withinMs`. If the request fails, the list stays
   * as it is.
   * @param {number} withinMs
   */
  async refresh(withinMs) {
    if (performance.now() - this.#readAt < withinMs) return;
    this.#readAt = performance.now();
    const sale = this.#sale;
    const guests = await orNull(
      sale === null ? readAccounts() : readGuests(sale.id, { waiting: 1 }));
    if (guests !== null && sale?.id === this.#sale?.id) this.show(guests);
  }

  /** @param {Guest[]} accounts at least those who wait */
  show(accounts) {
    const waiting = accounts.filter(isWaiting);
    const shown = this.#approvesHere ? waiting.slice(-WAITING_SHOWN) : [];
    this.root.hidden = waiting.length === 0 && !(this.#hasApproved && this.#approvesHere);
    this.#notice.hidden = this.#approvesHere;
    this.#panel.hidden = !this.#approvesHere;
    this.#link.href = this.#sale === null ? hashOf(['operators', 'people'], { sale: NO_SALE })
      : saleHash(this.#sale.id, 'guests');
    setText(this.#link, texts.work.waiting({ count: waiting.length }));
    this.follow(this.#sale);
    this.#limit.root.hidden = waiting.length === 0;
    setText(this.#heading, texts.desk.waiting({ count: formatWhole(waiting.length) }));
    this.#rows.show(shown.map((account) => keyed(account.number, this.#row(account))));
  }

  /** @param {Guest} account */
  #row(account) {
    const textContent = [labelOf(account), account.email].filter(Boolean).join(' · ');
    const approve = element('button', {
      className: 'button', name: `approve-${account.number}`, textContent: texts.desk.approve,
    });
    // Ignore the second click of a double click: it would approve the guest who has moved up a row.
    approve.onclick = ({ detail }) => { if (detail < 2) this.#approve(account); };
    approve.setAttribute('aria-label', `${texts.desk.approve}: ${labelOf(account)}`);
    return element('li', {}, approve, element('span', { className: 'data', textContent }));
  }

  /** @param {Guest} account */
  #approve(account) {
    const limit = this.#limit.read();
    if (limit === 0) this.#limit.showProblem(texts.desk.limitWanted);
    if (limit === undefined || limit === 0) return;
    this.#status.follow(async (onRetry) => {
      await write('PATCH', `api/accounts/${account.number}`, { limit }, onRetry);
      const sale = this.#sale;
      if (sale !== null && sale.state !== 'CLOSED') {
        await changeGuests(sale.id, [{ account: account.number }], onRetry);
      }
      await this.#limit.keep(limit, onRetry);
      this.#hasApproved = true;
      await this.#onApproved();
      this.#heading.focus({ preventScroll: true });
    }, () => texts.desk.approved({ name: labelOf(account) }));
  }
}
