// All accounts, for the desk. A click on a name opens a dialog that changes the account.

import { readPeopleOf } from '../../../../connection/guests.js';
import { Loader } from '../../../../connection/loader.js';
import { readAccounts } from '../../../../connection/reads.js';
import { formatMoney, formatWhole } from '../../../../format/locale.js';
import { shortened } from '../../../../format/text.js';
import { PEOPLE_SHOWN, PEOPLE_UPDATE_MS, TEXT_SHOWN } from '../../../../limits.js';
import { button } from '../../../../parts/button.js';
import { textInput } from '../../../../parts/controls.js';
import { element, setText } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { saleNameOf } from '../../../../parts/sale_words.js';
import { dataText, Table } from '../../../../parts/table.js';
import { ROLE_WORDS } from '../../../../parts/role_words.js';
import { holderOf, labelOf, resembling } from '../../../../state/people.js';
import { texts } from '../../../../texts/staff_texts.js';
import { PageSale } from '../../frame/page_sale.js';
import { guestWords } from '../../guests/fields/guest_field.js';
import { WaitingGuests } from '../../guests/fields/waiting_guests.js';
import { changeAccount } from './account_dialog.js';
import { addHelper } from './helper_dialog.js';

export class PeoplePage {
  #identity;
  #house;
  #sale;
  #search = new Field(texts.operators.search, textInput('search', { type: 'search' }),
    texts.operators.searchHint);
  #status = element('p', { className: 'table-status', role: 'status' });
  #table = new Table(texts.operators.people, [
    { name: texts.operators.name, isHeader: true }, { name: texts.account.role },
    { name: texts.invoice.paddle }, { name: texts.account.email },
    { name: texts.account.limit, isNumber: true }, { name: texts.account.used, isNumber: true },
  ], 'people-table');
  #waiting;
  #accounts = new Map(); // by number
  #people = []; // the accounts, with their paddles and limits in the chosen sale
  #loader = new Loader(() => this.#read(),
    { pauseMs: PEOPLE_UPDATE_MS, onData: (answers) => this.#show(...answers) });
  #limits = element('p', { className: 'note table-end data' });

  actions = button(texts.helpers.add, async () => {
    await addHelper();
    await this.#loader.refresh();
  }, 'button button-primary');

  constructor(model) {
    const { identity } = model;
    this.#identity = identity;
    this.#house = model.house;
    this.#waiting = new WaitingGuests(model, 'people', () => this.#loader.refresh());
    this.#sale = new PageSale(model, () => {
      this.#loader.stop();
      this.#show([], []);
    });
    this.#search.control.addEventListener('input', () => this.#drawRows());
    this.root = element('div', { className: 'view sheet' }, this.#waiting.root,
      element('div', { className: 'filters' }, this.#search.root), this.#status, this.#table.root,
      this.#limits);
  }

  open(address) {
    this.#sale.open(address);
    this.#loader.start();
  }

  draw() {
    const { sale } = this.#sale;
    this.actions.hidden = !this.#identity.isOperator;
    setText(this.#limits, sale === null ? '' : texts.staff.limitHint({ name: saleNameOf(sale) }));
  }

  #read() {
    const reading = readAccounts();
    return Promise.all([reading, readPeopleOf(this.#sale.id, reading)]);
  }

  #show(accounts, people) {
    this.#accounts = new Map(accounts.map((account) => [account.number, account]));
    this.#people = people;
    this.#waiting.follow(this.#sale.sale);
    this.#waiting.show(people);
    this.#drawRows();
  }

  #drawRows() {
    const found = this.#people.filter(resembling(this.#search.control.value));
    const shown = found.slice(0, PEOPLE_SHOWN);
    const count = formatWhole(found.length);
    const words = found.length > shown.length
      ? texts.operators.accountsFirst({ count, shown: formatWhole(PEOPLE_SHOWN) })
      : texts.operators.accounts({ count: found.length });
    setText(this.#status, this.#people.length === 0 && this.#loader.data === null ? '' : words);
    this.#table.show(shown.map((account) => this.#row(account)));
  }

  get #currency() { return this.#sale.sale?.currency ?? this.#house.currency; }

  // The sum in the chosen sale. Without one, a sum for each currency.
  #usedBy(account) {
    const sums = (account.commitments ?? [])
      .filter(({ sale_id: id = null }) => id === this.#sale.id)
      .map(({ committed, currency = this.#currency }) => formatMoney(committed, currency || null));
    return sums.join(' + ') || formatMoney(0, this.#currency);
  }

  #row(account) {
    const { role, email, state, limit } = account;
    const who = [this.#nameOf(account)];
    if (state !== 'active') {
      who.push(' ', element('span', {
        className: 'badge',
        textContent: state === 'suspended' ? texts.operators.suspended : texts.operators.deleted,
      }));
    }
    if (account.merged_into) {
      who.push(' ', element('span', {
        className: 'badge data',
        textContent: texts.operators.mergedWith({ name: labelOf(holderOf(this.#people, account)) }),
      }));
    }
    return this.#table.row(account.number, [who, ROLE_WORDS[role] ?? role,
      dataText(account.paddle ?? '–'),
      email ? dataText(email) : '–',
      limit === null ? texts.account.noLimit : formatMoney(limit, this.#currency),
      this.#usedBy(this.#accounts.get(account.number))]);
  }

  #nameOf(account) {
    const unnamed = account.state === 'deleted' ? labelOf : guestWords;
    const textContent = account.name ? shortened(account.name, TEXT_SHOWN) : unnamed(account);
    if (!this.#identity.mayManage(account)) return dataText(textContent);
    return button(textContent, async () => {
      await changeAccount(this.#accounts.get(account.number), this.#identity, this.#people);
      await this.#loader.refresh();
    }, 'link-button data', { name: `account-${account.number}` });
  }
}
