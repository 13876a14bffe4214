// All accounts, for the desk. A click on a name opens a dialog that changes the account.

import { readAccounts } from '../../connection/reads.js';
import { RequestError } from '../../connection/requests.js';
import { formatMoney, formatWhole } from '../../format/locale.js';
import { shortened } from '../../format/text.js';
import { PEOPLE_SHOWN, PEOPLE_UPDATE_MS, TEXT_SHOWN } from '../../limits.js';
import { element, setText } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { saleNameOf } from '../../parts/sale_words.js';
import { dataText, Table } from '../../parts/table.js';
import { ROLE_WORDS } from '../../parts/role_words.js';
import { resembling } from '../../state/people.js';
import { texts } from '../../texts/staff_texts.js';
import { PageSale, saleHash } from '../frame/page_sale.js';
import { WaitingGuests } from '../guest_fields/waiting_guests.js';
import { changeAccount } from './account_dialog.js';

export class PeoplePage {
  #identity;
  #house;
  #sale;
  #search = new Field(texts.operators.search, element('input', {
    type: 'search', name: 'search', autocomplete: 'off',
  }), texts.operators.searchHint);
  #status = element('p', { className: 'table-status' });
  #table = new Table(texts.operators.people, [
    { name: texts.operators.name, isHeader: true }, { name: texts.account.role },
    { name: texts.invoice.paddle }, { name: texts.account.email },
    { name: texts.account.limit, isNumber: true }, { name: texts.account.used, isNumber: true },
  ], 'people-table');
  #waiting;
  #accounts = [];
  #reads = 0; // the number of requests for the accounts
  #shownRead = 0; // which of them the page shows
  #drawn = '';
  #timer = null;
  #limits = element('p', { className: 'note table-end data' });

  actions = element('a', { className: 'button', textContent: texts.importing.guests });

  constructor(model) {
    const { identity } = model;
    this.#identity = identity;
    this.#house = model.house;
    this.#waiting = new WaitingGuests(model, () => this.#read());
    this.#sale = new PageSale(model, () => this.#drawRows());
    this.#status.setAttribute('role', 'status');
    this.#search.control.addEventListener('input', () => this.#drawRows());
    this.root = element('div', { className: 'view sheet' }, this.#waiting.root,
      element('div', { className: 'filters' }, this.#search.root), this.#status, this.#table.root,
      this.#limits);
  }

  open(address) {
    this.#sale.open(address);
    this.actions.href = saleHash(address.saleId, 'guest_import');
    this.#read();
    this.#timer = setInterval(() => { if (!document.hidden) this.#read(); }, PEOPLE_UPDATE_MS);
  }

  close() {
    clearInterval(this.#timer);
  }

  tick() {}

  draw() {
    const { sale } = this.#sale;
    setText(this.#limits, sale === null ? '' : texts.staff.limitHint({ name: saleNameOf(sale) }));
  }

  async #read() {
    this.#reads += 1;
    const read = this.#reads;
    try {
      const accounts = await readAccounts();
      if (read < this.#shownRead) return; // a later answer was faster
      this.#shownRead = read;
      this.#accounts = accounts;
      this.#waiting.follow(this.#sale.sale);
      this.#waiting.show(accounts);
      this.#drawRows();
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      setText(this.#status, error.message);
    }
  }

  #drawRows() {
    const found = this.#accounts.filter(resembling(this.#search.control.value));
    const shown = found.slice(0, PEOPLE_SHOWN);
    const count = formatWhole(found.length);
    setText(this.#status, found.length > shown.length
      ? texts.operators.accountsFirst({ count, shown: formatWhole(PEOPLE_SHOWN) })
      : texts.operators.accounts({ count: found.length }));
    const drawn = JSON.stringify([shown, this.#identity.isOperator, this.#sale.id, this.#currency]);
    if (drawn === this.#drawn) return;
    this.#drawn = drawn;
    this.#table.show(shown.map((account) => this.#row(account)));
  }

  get #currency() { return this.#sale.sale?.currency ?? this.#house.currency; }

  // The sum in the chosen sale. Without one, a sum for each currency.
  #usedBy(account) {
    const { commitments = [{ currency: '', committed: account.committed }] } = account;
    const sums = commitments
      .filter(({ sale_id: id = null, committed }) => id === this.#sale.id && committed > 0)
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
        className: 'badge', textContent: texts.account.mergedInto({ number: account.merged_into }),
      }));
    }
    return this.#table.row([who, ROLE_WORDS[role] ?? role, dataText(account.paddle ?? '–'),
      email ? dataText(email) : '–',
      limit === null ? texts.account.noLimit : formatMoney(limit, this.#currency),
      this.#usedBy(account)]);
  }

  #nameOf(account) {
    const textContent = `${shortened(account.name ?? '', TEXT_SHOWN)} #${account.number}`.trim();
    if (!this.#identity.mayManage(account)) return dataText(textContent);
    const open = element('button', {
      className: 'link-button data', type: 'button', name: `account-${account.number}`, textContent,
    });
    open.addEventListener('click', async () => {
      await changeAccount(account, this.#identity, this.#accounts);
      await this.#read();
      // The rows may be new, so the browser cannot return the focus.
      this.#table.focus(open.name);
    });
    return open;
  }
}
