// Lists the buyers or the consignors of a sale, and opens the one whom the desk types in, by any
// text that findPeople() accepts.

import { findGuests } from '../../../connection/guests.js';
import { readList } from '../../../connection/lists.js';
import { assertRequestError, RequestError } from '../../../connection/requests.js';
import { salePath } from '../../../connection/writes.js';
import { formatMoneyBriefly, formatWhole } from '../../../format/locale.js';
import { BIDDER_BYTES, BUYERS_SHOWN, REQUEST_TIMEOUT_MS } from '../../../limits.js';
import { button, textInput } from '../../../parts/controls.js';
import { element, replaceKeepingFocus, setText } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { ListFilter } from '../../../parts/list_filter.js';
import { Menu } from '../../../parts/menu.js';
import { replaceHash } from '../../../parts/router.js';
import { findPeople, isSureMatch, labelOf, resembling } from '../../../state/people.js';
import { texts } from '../../../texts/staff_texts.js';
import { bidderOfKey, saleHash } from '../frame/page_sale.js';
import { offerRestorePage } from '../frame/restore_notice.js';
import { billTable, moneyOf, partyWords } from '../../common/bill/bill_tables.js';
import { printPapers } from '../../common/bill/papers.js';
import { CheckoutFrame } from './checkout_frame.js';
import { askToIssueAll } from './bill/issuing.js';
import { PartyPanel } from './bill/party_panel.js';
import { amountLess } from './bill/unusual_amount.js';
import { askIfMeant, confirmedGuests } from '../guests/fields/guest_field.js';

/**
 * @typedef {object} Page the differences between the pages of buyers and consignors
 * @property {string} page
 * @property {string} title
 * @property {string} party the word for one of them
 * @property {string} none the words for an empty list
 * @property {string} issueAll the words of that button
 * @property {(values: {paid: string, all: number, amount: string}) => string} progress
 * @property {(values: {count: number, amount: string}) => string} [overpaid] for the parties with
 *   a negative balance, who then do not count as paid
 * @property {Record<string, [string, (party: Party) => boolean]>} filters of the list, without
 *   the one for all parties. The list begins with `pay`, unless it would be empty.
 * @property {(parties: Party[]) => (party: Party) => Remark} [describe] is called for each drawing
 */
/**
 * @typedef {object} Remark about a party in the list
 * @property {string} detail
 * @property {[string, string]} [state] its words and class
 */

/** @param {Party} party */
function personOf({ account, name, bidder, paddle }) {
  return account === null ? { number: null, name: bidder } : { number: account, name, paddle };
}

/** @template {Paper} Whole an invoice or a statement */
export class PartyPage {
  #model;
  #kind;
  /** @type {CheckoutFrame<Party[]>} */
  #frame;
  #search;
  /** @type {ListFilter<Party>} */
  #filter;
  #rows = element('div');
  #progress = button('', () => this.#showAll(), 'text-button');
  #more;
  #files;
  #said = element('div', { className: 'party-status' }, statusLine());
  /** @type {Party[] | null} without their lines; null until they are read */
  #parties = null;
  #opened = 0;
  #wantedFilter = ''; // of the address
  /** @type {Api.Work[] | undefined} of the whole sale */
  #work;

  status = new FormStatus(this.#said);
  /** The list, and what a subclass puts beside it. */
  list = element('div', { className: 'list-and-box' });
  /** The entries of the menu for all parties. */
  files = element('div', { className: 'menu-group' });

  /**
   * @param {Model} model
   * @param {import('./bill/party_panel.js').Kind<Whole> & Page} kind
   */
  constructor(model, kind) {
    this.#model = model;
    this.#kind = kind;
    this.#search = new Field(kind.party, textInput('party', {
      maxLength: BIDDER_BYTES, enterKeyHint: 'search',
      placeholder: texts.checkout.next({ list: kind.list }),
    }));
    // The placeholder says more than the label, which stays for screen readers.
    this.#search.root.firstElementChild?.classList.add('visually-hidden');
    this.panel = new PartyPanel(model, kind, {
      changed: () => this.#frame.refresh(), finished: () => this.#goToSearch(),
      find: (text) => this.#find(text),
      open: (text) => {
        this.#search.control.value = text;
        this.#open(() => this.#wanted());
      },
    });
    this.#frame = new CheckoutFrame(model, {
      member: kind.list, query: '?lines=0', lists: [kind.list],
      show: (parties) => this.#take(parties),
    });
    const form = element('form', { className: 'party-search', noValidate: true },
      this.#search.root, this.#said);
    form.addEventListener('input', () => this.drawList());
    form.addEventListener('submit', (/** @type {Event} */ event) => {
      event.preventDefault();
      if (this.#search.value.trim() !== '') this.#open(() => this.#wanted());
    });
    this.#frame.body.className = 'parties';
    this.#filter = new ListFilter({ ...kind.filters, all: [texts.checkout.all, () => true] },
      () => this.drawList());
    this.list.append(element('div', { className: 'party-list' }, this.#filter.root, this.#rows));
    this.#frame.body.append(form, this.panel.root, this.list);
    this.root = this.#frame.root;
    this.root.classList.replace('sheet', 'party-page');
    this.files.append(button(kind.issueAll, () => this.#issueAll()),
      button(texts.settlement.printAll, () => this.#printAll()));
    this.#more = new Menu(texts.overview.more, [this.panel.more]).root;
    this.#files = new Menu(texts.checkout.printOrDownload, [this.files]).root;
    this.actions = element('div', { className: 'page-actions' },
      this.#progress, this.#more, this.#files);
  }

  get sale() { return this.#frame.sale; }

  refresh() {
    this.#frame.refresh();
  }

  /** The path of the list. */
  get path() { return `${salePath(this.#frame.sale?.id ?? '')}/${this.#kind.list}`; }

  /** @param {import('../frame/page_sale.js').Address} address */
  async open(address) {
    // Deferred, since the heading of a new view receives the focus first.
    queueMicrotask(() => this.#goToSearch());
    this.#frame.open(address);
    this.#wantedFilter = address.query.get('show') ?? '';
    if (this.#wantedFilter && this.#parties) {
      this.#filter.chooseFirst([this.#wantedFilter], this.#parties);
      this.drawList();
    }
    const party = address.query.get('party');
    if (party === null || address.saleId === null) return;
    replaceHash(saleHash(address.saleId, this.#kind.page));
    await this.#open(async () => bidderOfKey(party));
  }

  close() {
    this.#frame.close();
  }

  draw() {
    const entries = this.#model.openWork?.entries;
    if (entries !== this.#work) this.panel.compareWork();
    this.#work = entries;
  }

  /** @param {Party[] | null} parties null when the sale changes */
  #take(parties) {
    // After a reload the search is hidden until the sale is known.
    const isIdle = document.activeElement?.matches('body, h2');
    if (this.#parties === null && parties !== null) {
      if (isIdle) this.#goToSearch();
      this.#filter.chooseFirst([this.#wantedFilter, 'pay'], parties);
    }
    this.#parties = parties;
    if (parties === null) {
      this.#opened += 1;
      this.panel.close();
      this.status.show('');
      this.#search.control.value = '';
      this.#search.clear();
    } else this.panel.compareWith(parties);
    this.drawList();
  }

  get #found() {
    const fits = resembling(this.#search.value);
    return (this.#parties ?? []).filter((party) => fits(personOf(party)));
  }

  drawList() {
    const { title, party, none } = this.#kind;
    const all = this.#parties ?? [];
    const filtered = this.#filter.apply(all);
    const isSearching = this.#search.value !== '';
    const found = (isSearching ? this.#found : filtered)
      .sort((a, b) => Math.abs(b.balance) - Math.abs(a.balance));
    const remarkOn = this.#kind.describe?.(all);
    const rows = found.slice(0, BUYERS_SHOWN).map((one) => {
      const link = button(partyWords(one), () => this.#open(async () => one.bidder),
        'link-button data');
      link.name = `party-${one.bidder}`;
      const { detail = '', state: [words, className] = [] } = remarkOn?.(one) ?? {};
      return [element('div', { className: 'party-row' },
        element('div', {}, link, element('small', { className: 'data' }, detail)),
        words ? element('span', { className }, words) : ''), moneyOf(one.balance, one.currency)];
    });
    let note = this.#parties?.length === 0 ? none : '';
    if (found.length > rows.length) {
      note = texts.checkout.firstShown({
        shown: formatWhole(rows.length), all: formatWhole(found.length),
      });
    }
    this.#progress.hidden = all.length === 0;
    this.#filter.root.hidden = all.length === 0 || isSearching;
    this.#more.hidden = this.panel.shown === null;
    this.#files.hidden = all.length === 0 || !this.panel.isClosed;
    setText(this.#progress, all.length === 0 ? '' : this.#progressWords(all));
    this.list.hidden = this.panel.shown !== null && !isSearching;
    this.list.classList.toggle('is-searching', isSearching);
    replaceKeepingFocus(this.#rows,
      rows.length === 0 ? '' : billTable(title, [party, texts.invoice.balance], rows),
      element('p', { className: 'empty', textContent: note }));
  }

  /** @param {Party[]} all not empty */
  #progressWords(all) {
    const { progress, overpaid } = this.#kind;
    const sumOf = (/** @type {Party[]} */ parties) => formatMoneyBriefly(
      parties.reduce((sum, one) => amountLess(sum, -Math.abs(one.balance)), 0), all[0].currency);
    const open = all.filter(({ balance }) => balance > 0);
    const owing = overpaid ? all.filter(({ balance }) => balance < 0) : [];
    const paid = formatWhole(all.length - open.length - owing.length);
    return [
      (open.length > 0 || owing.length < all.length)
        && progress({ paid, all: all.length, amount: sumOf(open) }),
      owing.length > 0 && overpaid?.({ count: owing.length, amount: sumOf(owing) }),
    ].filter(Boolean).join(' · ');
  }

  async #wanted() {
    const { number, name } = await this.#find(this.#search.value.trim(), true);
    return number === null ? String(name) : `#${number}`;
  }

  /**
   * Also finds people who are not in the list, because none of their lots has ended.
   * The clerk must choose a loose match: from the list if that shows her, and else in a dialog.
   * @param {string} text
   * @param {boolean} [isInSearch] the text is that of the field above the list
   * @returns {Promise<import('../../../state/people.js').Person>}
   */
  async #find(text, isInSearch = false) {
    if (text === '') throw new RequestError(texts.checkout.findHint);
    const answer = await findGuests(this.#frame.sale?.id ?? '', text);
    const guests = answer.similar ? [answer.similar] : await confirmedGuests(answer, text);
    // Unless a number identifies one guest, read the list again: somebody with the same name may
    // have won since the last poll.
    const opened = this.#opened;
    const isSure = guests.length === 1 && !guests[0].merged && /^#?\d+$/.test(text);
    if (isSure) return guests[0];
    /** @type {Api.Invoices & Api.Statements} */
    const { [this.#kind.list]: parties } = await readList(`${this.path}?lines=0`,
      [this.#kind.list]);
    if (opened === this.#opened) this.#take(parties);
    const people = parties.map(personOf);
    const all = [...guests, ...findPeople(people.filter(({ number }) => number === null), text)];
    const listed = all.filter(({ number }) => people.some((one) => one.number === number));
    // A bill that was settled in a closed sale stays with its account after a merge.
    const merged = parties.filter(({ total, merged_into: holder }) => (
      total !== 0 && all.length === 1 && holder === all[0].number)).map(personOf);
    const found = [findPeople(merged, text), listed, merged].find((some) => some.length > 0) ?? all;
    if (found.length !== 1) {
      throw new RequestError(found.length === 0 ? texts.desk.noGuest : texts.desk.severalGuests);
    }
    const [person] = found;
    const isOnlyGuest = all.length === 1 && guests.length === 1 && !answer.similar;
    // Somebody with a bill takes part in the sale, as a consignor does who is on no guest list.
    const hasBill = people.some(({ number }) => number === person.number);
    const doubt = answer.doubt === 'offList' && hasBill ? undefined : answer.doubt;
    if (!doubt && (isOnlyGuest || isSureMatch(person, text))) return person;
    const isShown = !doubt && isInSearch && this.#found.map(personOf)
      .some(({ number, name }) => number === person.number && name === person.name);
    if (isShown) throw new RequestError(texts.desk.chooseFromList);
    const label = person.number === null ? String(person.name) : labelOf(person);
    if (await askIfMeant(label, text, doubt)) return person;
    throw new RequestError(texts.desk.noGuest);
  }

  /** @param {() => Promise<string>} find */
  async #open(find) {
    this.#opened += 1;
    const opened = this.#opened;
    this.panel.close();
    if (!this.status.busy) this.status.show('');
    this.#search.clear();
    const typed = this.#search.value;
    try {
      const party = await find();
      if (opened === this.#opened) await this.panel.open(this.#frame.sale?.id ?? '', party);
      if (opened === this.#opened && this.#search.value === typed) this.#search.control.value = '';
    } catch (error) {
      assertRequestError(error);
      if (opened !== this.#opened) return;
      this.panel.close();
      this.#search.showProblem(error.status === 404 ? texts.desk.noGuest : error.message);
      this.#goToSearch();
    }
    this.drawList();
  }

  #showAll() {
    this.#opened += 1;
    this.panel.close();
    this.#search.control.value = '';
    this.#filter.chooseFirst([this.#filter.choice.value], this.#parties ?? []);
    this.drawList();
    this.#goToSearch();
  }

  #goToSearch() {
    this.#search.control.focus();
    this.#search.control.select();
  }

  async #issueAll() {
    if (this.#model.restore?.mustOfferPage && !await offerRestorePage(this.#model)) return;
    const { list, issueAll } = this.#kind;
    const ask = () => askToIssueAll(this.#frame.sale?.id ?? '', list, issueAll,
      () => this.#parties ?? []);
    this.status.follow(() => this.panel.act(ask), (words) => words);
  }

  #printAll() {
    this.status.follow(async () => {
      /** @type {Record<'invoices' | 'statements', Whole[]>} */
      const answer = await readList(this.path, [this.#kind.list],
        { timeoutMs: REQUEST_TIMEOUT_MS });
      await printPapers(answer[this.#kind.list].flatMap(this.#kind.pages));
    }, () => '');
  }
}
