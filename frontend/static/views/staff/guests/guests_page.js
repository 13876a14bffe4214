// The guest list of a sale. The server searches it, so that the page holds only what it shows.

import { readGuestPage, readGuests } from '../../../connection/guests.js';
import { Loader } from '../../../connection/loader.js';
import { orNull } from '../../../connection/requests.js';
import { mailsTickets } from '../../../connection/ticket_mails.js';
import { mailStates, readUnsentMails } from '../../../connection/unsent_mails.js';
import { formatWhole } from '../../../format/locale.js';
import { GUEST_HINT_DELAY_MS, GUESTS_SHOWN, PEOPLE_UPDATE_MS } from '../../../limits.js';
import { button } from '../../../parts/button.js';
import { textInput } from '../../../parts/controls.js';
import { element, setText } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { Menu } from '../../../parts/menu.js';
import { texts } from '../../../texts/staff_texts.js';
import { goToParty } from '../door/own_door.js';
import { PageSale, saleHash } from '../frame/page_sale.js';
import { guestWords } from './fields/guest_field.js';
import { WaitingGuests } from './fields/waiting_guests.js';
import { cardsOf } from '../print/cards_page.js';
import { PrintPanel } from '../print/print_panel.js';
import { SlipLinks } from '../print/slip_links.js';
import { askToChange, askToInvite, askToRemove, askToSendTickets } from './chosen_guests.js';
import { askForGuest } from './guest_dialog.js';
import { GuestTable } from './guest_table.js';
import { checkInRow } from './row_check_in.js';

/** @typedef {import('../../../connection/guests.js').Guest} Guest */
/**
 * @typedef {Awaited<ReturnType<typeof readGuestPage>>
 *   & {unsent?: Api.UnsentMails | null, isWhole?: boolean}} GuestPage
 */

export class GuestsPage {
  #model;
  #sale;
  #table;
  /** @type {WaitingGuests} */
  #waiting;
  #links;
  #status;
  #search = new Field(texts.guests.search, textInput('search', { type: 'search' }));
  #counts = element('p', { className: 'table-status' });
  #approvals = element('div');
  #slips = new PrintPanel();
  /** @type {import('../print/cards_page.js').GuestCard[]} their codes are not shown again */
  #cards = [];
  #import = element('a', { textContent: texts.importing.guests });
  #blank = element('a', { textContent: texts.guests.blankSlips });
  #sheet = element('a', { textContent: texts.guests.printOrExport });
  #door = element('a', { className: 'button', textContent: texts.guests.openDoor });
  #invite = button(texts.guests.invite, () => this.#do(askToInvite));
  #tickets = button(texts.guests.sendTickets, () => this.#do(askToSendTickets));
  #all = button(texts.guests.chooseAll, () => this.#chooseAll(), 'button button-quiet');
  #chosen = element('span');
  #jobs = element('div', { className: 'row guest-jobs', hidden: true }, this.#chosen,
    button(texts.guests.change, () => this.#do(askToChange)), this.#invite, this.#tickets,
    button(texts.guests.print, () => this.#print()),
    button(texts.guests.remove, () => this.#do(askToRemove)),
    button(texts.guests.chooseNone, () => this.#choose([]), 'button button-quiet'));
  #more = new Menu(texts.guests.more, [this.#import, this.#blank, this.#sheet]);
  /** @type {GuestPage | null} */
  #page = null;
  /** @type {Loader<GuestPage>} */
  #loader = new Loader((saleId) => this.#read(saleId),
    { pauseMs: PEOPLE_UPDATE_MS, onData: (page) => this.#show(page) });
  #timer = 0;

  actions = element('div', { className: 'page-actions' }, this.#more.root, this.#door,
    button(texts.guests.add, () => this.#edit(null), 'button button-primary'));

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#sale = new PageSale(model, () => this.#enterSale());
    this.#links = new SlipLinks(model, true);
    this.#waiting = new WaitingGuests(model, 'guests', async () => {
      this.#model.openWork?.refresh();
      await Promise.all([this.#waiting.refresh(0), this.#loader.refresh()]);
    });
    this.#approvals.append(this.#waiting.root);
    this.#table = new GuestTable(model.identity, {
      edit: (guest) => this.#edit(guest), checkIn: (guest) => this.#checkIn(guest),
      onChoice: () => this.#drawChoice(),
    });
    const messages = element('div', {}, statusLine());
    this.#status = new FormStatus(messages);
    this.#search.control.addEventListener('input', () => {
      clearTimeout(this.#timer);
      this.#timer = window.setTimeout(() => this.#loader.refresh(), GUEST_HINT_DELAY_MS);
    });
    this.root = element('div', { className: 'view sheet print-view guests-page' },
      this.#search.root, this.#approvals,
      element('div', { className: 'row guest-counts' }, this.#counts, this.#all), this.#jobs,
      messages, this.#slips.root, this.#table.root);
  }

  /** @param {import('../frame/page_sale.js').Address} address */
  open(address) {
    this.#sale.open(address);
    this.#loader.start(this.#sale.id);
  }

  draw() {
    const { sale } = this.#sale;
    this.#waiting.follow(sale);
    this.#approvals.hidden = this.#search.value.trim() !== ''; // the results belong in its place
    this.#invite.hidden = Boolean(sale?.rehearsal) || !this.#model.identity.ways.includes('email');
    this.#tickets.hidden = this.#invite.hidden || sale === null || !mailsTickets(sale);
    const { guests = [], unsent } = this.#page ?? {};
    this.#table.show(guests, sale?.currency ?? '',
      unsent ? mailStates(unsent, 'invitation') : () => 'off');
    this.#drawChoice();
  }

  #enterSale() {
    this.#import.href = saleHash(this.#sale.id, 'guest_import');
    this.#blank.href = saleHash(this.#sale.id, 'cards');
    this.#sheet.href = saleHash(this.#sale.id, 'guest_sheet');
    this.#door.href = saleHash(this.#sale.id, 'door');
    this.#page = null;
    setText(this.#counts, '');
    this.#cards = [];
    this.#slips.clear();
    this.#search.control.value = '';
    this.#status.show('');
    this.#choose([]);
  }

  get #query() {
    const q = this.#search.value.trim();
    return q === '' ? {} : /** @type {Record<string, string>} */ ({ q });
  }

  /**
   * If a search finds nobody on the guest list, it is repeated among all accounts of the house.
   * @param {string} saleId
   */
  async #read(saleId) {
    this.#waiting.follow(this.#sale.sale);
    this.#waiting.refresh(PEOPLE_UPDATE_MS);
    const query = { ...this.#query, limit: GUESTS_SHOWN };
    const page = await readGuestPage(saleId, query);
    const mayBeElsewhere = page.guests.length === 0 && /\D/.test(this.#search.value.trim());
    if (mayBeElsewhere) return readGuestPage(saleId, { ...query, all: 1 });
    const isWhole = !('q' in query) && page.guests.length < GUESTS_SHOWN;
    if (!page.guests.some(({ invited }) => invited)) return { ...page, isWhole };
    return { ...page, isWhole, unsent: await orNull(readUnsentMails(saleId)) };
  }

  /** @param {GuestPage} page */
  #show(page) {
    if (page.isWhole) { // whoever has left the list is no longer chosen
      const listed = new Set(page.guests.map(({ number }) => number));
      for (const { number } of this.#page?.guests ?? []) {
        if (!listed.has(number)) this.#table.chosen.delete(number);
      }
    }
    this.#page = { ...page, guests: inOrder(page.guests) };
    setText(this.#counts, countWords(page, Boolean(this.#sale.sale?.ticket_count)));
    this.draw();
  }

  #drawChoice() {
    const count = this.#table.chosen.size;
    this.#jobs.hidden = count === 0;
    this.#all.hidden = !this.#page?.guests.length;
    setText(this.#chosen, texts.guests.chosen({ count }));
  }

  /** @param {Guest[]} guests */
  #choose(guests) {
    this.#table.chosen = new Set(
      guests.filter((one) => this.#table.mayChange(one)).map(({ number }) => number));
    this.draw();
  }

  /** Chooses all guests who match the search, including those whom the page does not show. */
  #chooseAll() {
    this.#status.follow(() => readGuests(this.#sale.id ?? '', this.#query), (guests) => {
      this.#choose(guests);
      return '';
    });
  }

  /** Reads the chosen guests again, since another desk may have changed them. */
  async #readChosen() {
    const { chosen } = this.#table;
    if (chosen.size === 0) return [];
    const all = [...this.#page?.guests ?? [], ...await readGuests(this.#sale.id ?? '')];
    const byNumber = new Map(all.map((guest) => [guest.number, guest]));
    return inOrder([...byNumber.values()].filter(({ number }) => chosen.has(number)));
  }

  /** @param {import('./chosen_guests.js').Job} job */
  #do(job) {
    const { sale } = this.#sale;
    if (sale === null) return;
    this.#status.follow(async () => {
      const words = await job(this.#model, sale, await this.#readChosen());
      if (words !== null && job === askToRemove) this.#choose([]);
      await this.#refresh();
      return words ?? '';
    }, (words) => words);
  }

  #print() {
    this.#status.follow(
      async () => this.#links.make(this.#sale.sale, await this.#readChosen(), this.#status),
      (slips) => {
        this.#showSlips(slips);
        return texts.operators.cardsReady({ count: slips.length });
      });
  }

  /** @param {import('../print/cards_page.js').GuestCard[]} cards */
  #showSlips(cards) {
    this.#cards = cards;
    if (cards.length === 0) this.#slips.clear();
    else this.#slips.show(cardsOf(cards, this.#model, this.#sale.sale), cards[0].link);
  }

  /** @param {Guest | null} guest */
  async #edit(guest) {
    const { sale } = this.#sale;
    if (sale === null) return;
    const saved = await askForGuest(this.#model, sale, guest);
    await this.#refresh();
    if (guest !== null) this.#table.focus(guest);
    if (saved === null) return;
    if ('host' in saved) {
      goToParty(sale.id, String(saved.host));
      return;
    }
    const name = saved.name || (guest === null ? '' : guestWords(guest));
    this.#status.show(texts.guests.saved({ name }), 'done');
    if (saved.isSignedOut) {
      this.#showSlips(this.#cards.filter(({ number }) => number !== guest?.number));
    }
    if (saved.card) this.#showSlips([saved.card, ...this.#cards]);
  }

  /** @param {Guest} guest */
  #checkIn(guest) {
    const { sale } = this.#sale;
    if (sale === null) return;
    this.#status.follow(async (onRetry) => {
      const admission = await checkInRow(this.#model, sale, guest.number, onRetry);
      await this.#refresh();
      this.#search.control.select();
      if (this.#search.value === '') this.#table.focus(guest);
      else this.#search.control.focus();
      return admission?.words ?? '';
    }, (words) => words);
  }

  #refresh() {
    this.#model.openWork?.refresh();
    return Promise.all(
      [this.#model.sales.refresh(), this.#waiting.refresh(0), this.#loader.refresh()]);
  }
}

/**
 * By name, and unused slips last.
 * @param {Guest[]} guests
 */
function inOrder(guests) {
  return [...guests].sort((a, b) => Number(!a.name) - Number(!b.name)
    || (a.name ?? '').localeCompare(b.name ?? '') || a.number - b.number);
}

/**
 * @param {GuestPage} page
 * @param {boolean} hasTickets
 */
function countWords({ counts, guests, next }, hasTickets) {
  if (guests.length === 0) return counts?.guests ? texts.desk.noGuest : texts.guests.none;
  const { guests: count = 0, checked_in: checkedIn = 0, coming = 0, here = 0 } = counts ?? {};
  return [hasTickets || coming > count ? texts.guests.people({ expected: coming, arrived: here })
    : texts.guests.counts({ count, here: formatWhole(checkedIn) }),
    next === null ? '' : texts.guests.firstShown({ shown: formatWhole(guests.length) })].join(' ');
}
