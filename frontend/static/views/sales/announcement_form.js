// The form of a sale's public page, beside a preview of it.

import { readItems } from '../../connection/items.js';
import { Loader } from '../../connection/loader.js';
import { readSale } from '../../connection/reads.js';
import { editSale, saveItem } from '../../connection/staff_requests.js';
import { formatForField } from '../../format/amounts.js';
import { bytesOf } from '../../format/text.js';
import { DESCRIPTION_BYTES } from '../../limits.js';
import { AmountField } from '../../parts/amount_field.js';
import { button } from '../../parts/controls.js';
import { element, setText } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { FormStatus, statusLine } from '../../parts/form_status.js';
import { saleHashOf } from '../../parts/sale_words.js';
import { texts } from '../../texts/staff_texts.js';
import { EventIntro, SponsorList } from '../event/event_parts.js';
import { UnsavedChanges } from '../frame/unsaved_changes.js';
import { readOptional } from '../selling/catalogue_fields.js';
import { PictureField } from '../selling/picture_field.js';
import { askToMailGuests } from '../ticketing/guest_mail.js';
import { EventFields } from './event_fields.js';
import { SponsorFields } from './sponsor_fields.js';

/**
 * @typedef {Pick<Api.Sale, 'cover' | 'starts_at' | 'ends_at' | 'place' | 'goal' | 'description'
 *   | 'sponsors'>} Entries
 */

export class AnnouncementForm {
  #sales;
  #id = '';
  /** @type {Api.Sale | null} as it was read */
  #sale = null;
  /** @type {Entries} */
  #before = {};
  #cover = new PictureField(texts.announcing.cover, 'photograph');
  #event = new EventFields();
  #story = new Field(texts.announcing.story, element('textarea', { name: 'description', rows: 8 }),
    texts.announcing.storyHint);
  #goal = new AmountField(texts.orders.goal, { name: 'goal' }, texts.announcing.goalHint);
  #sponsors = new SponsorFields();
  #tell = button(texts.ticketing.mail, () => this.#mailGuests());
  #form = element('form', { className: 'house-form', noValidate: true }, this.#cover.root,
    ...this.#event.nodes, this.#story.root, this.#goal.root, this.#sponsors.root,
    element('div', { className: 'form-end' },
      element('button', { className: 'button button-primary', textContent: texts.selling.save }),
      this.#tell, statusLine()));
  #status = new FormStatus(this.#form);
  #unsaved = new UnsavedChanges(this.#form, () => this.#load());
  /** @type {Loader<With<Api.Sale, 'terms'>>} */
  #loader = new Loader(readSale, { readsOnce: true, onData: (sale) => this.#fill(sale) });
  #intro;
  #sponsorList = new SponsorList();
  #address = element('a', { className: 'data' });
  #reach = element('span');
  #open = element('a', { className: 'button', textContent: texts.announcing.open });
  #body;
  actions = element('div', { className: 'page-actions' }, this.#open);

  /** @param {Model} model */
  constructor({ sales, house }) {
    this.#sales = sales;
    this.#intro = new EventIntro(house, 'h3');
    this.#body = element('div', { className: 'announcement', hidden: true }, this.#form,
      element('section', { ariaLabel: texts.selling.preview },
        element('p', { className: 'note' }, texts.announcing.share, ' ', this.#address, ' ',
          this.#reach),
        element('div', { className: 'event' }, this.#intro.root, this.#sponsorList.root)));
    this.root = element('div', { className: 'view' }, this.#unsaved.root, this.#body);
    this.#form.addEventListener('input', () => this.#drawPreview());
    this.#form.addEventListener('submit', (/** @type {Event} */ event) => {
      event.preventDefault();
      if (this.#check()) this.#save();
    });
  }

  /** @param {import('../frame/page_sale.js').Address} address */
  open({ saleId }) {
    this.#id = saleId ?? '';
    if (!this.#unsaved.resume(this.#id)) this.#load();
  }

  #load() {
    this.#body.hidden = true;
    this.#tell.hidden = true;
    this.#status.show('');
    this.#loader.start(this.#id);
  }

  /** @param {Api.Sale} sale */
  #fill(sale) {
    this.#sale = sale;
    for (const field of [this.#story, this.#goal]) field.clear();
    this.#cover.hash = sale.cover ?? null;
    this.#event.show(sale);
    this.#story.control.value = sale.description ?? '';
    this.#goal.control.value = sale.goal ? formatForField(sale.goal, sale.currency) : '';
    this.#sponsors.sponsors = sale.sponsors ?? [];
    this.#before = this.#entriesIn(sale);
    this.#open.href = saleHashOf(sale, 'event');
    this.#address.href = new URL(`sales/${sale.id}`, document.baseURI).href;
    setText(this.#address, this.#address.href);
    setText(this.#reach, sale.listed && !sale.rehearsal ? '' : texts.announcing.notIndexed);
    this.#body.hidden = false;
    this.#drawPreview();
  }

  /**
   * The form's current values. A value that cannot be parsed counts as empty.
   * @param {Api.Sale} sale
   * @returns {Entries}
   */
  #entriesIn({ currency }) {
    return {
      cover: this.#cover.hash, ...this.#event.values,
      goal: this.#goal.peek({ currency }) || null,
      description: this.#story.value.trim(), sponsors: this.#sponsors.sponsors,
    };
  }

  #drawPreview() {
    const sale = this.#sale;
    if (sale === null) return;
    const entries = this.#entriesIn(sale);
    this.#intro.draw({ ...sale, ...entries, has_description: entries.description !== '' });
    this.#sponsorList.draw(entries.sponsors ?? []);
  }

  /** Returns false after showing the problems. */
  #check() {
    const isShort = (/** @type {Field} */ field, /** @type {number} */ most) => (
      field.showProblem(bytesOf(field.value.trim()).length > most ? texts.selling.tooLong : null));
    const isRight = [
      this.#cover.check(), this.#event.check(),
      isShort(this.#story, DESCRIPTION_BYTES),
      readOptional(this.#goal, this.#sale?.currency ?? null) !== undefined, this.#sponsors.check(),
    ].every(Boolean);
    /** @type {HTMLElement | null} */ (this.#form.querySelector('[aria-invalid]'))?.focus();
    if (!isRight) this.#status.show(texts.announcing.notSaved, 'refused');
    return isRight;
  }

  // Sends only the changed fields, so as not to overwrite what another desk has saved meanwhile.
  #save() {
    const sale = this.#sale;
    if (sale === null) return;
    this.#status.follow(async (onRetry) => {
      await Promise.all([this.#cover.ready(), this.#sponsors.ready()]);
      if (!this.#check()) return null;
      const before = new Map(Object.entries(this.#before));
      const changes = Object.entries(this.#entriesIn(sale))
        .filter(([name, value]) => JSON.stringify(value) !== JSON.stringify(before.get(name)));
      if (changes.length === 0) return sale;
      const saved = await editSale(sale.id, Object.fromEntries(changes), onRetry);
      await moveTicketOffers(sale, saved, onRetry);
      return saved;
    }, (saved) => {
      if (saved === null) return texts.announcing.notSaved;
      if (saved.id === this.#id) {
        this.#unsaved.forget();
        this.#fill(saved);
        if (isMoved(sale, saved)) this.#tell.hidden = false;
      }
      this.#sales.refresh();
      return this.#tell.hidden ? texts.account.saved : texts.ticketing.savedAndMoved;
    });
  }

  async #mailGuests() {
    const words = this.#sale && await askToMailGuests(this.#sale, { isMoved: true });
    if (words === null) return;
    this.#tell.hidden = true;
    this.#status.show(words, 'done');
  }
}

/**
 * Tickets that were on sale until the event's beginning stay on sale until its new one.
 * @param {Api.Sale} before
 * @param {Api.Sale} after
 * @param {OnRetry} onRetry
 */
async function moveTicketOffers({ id, starts_at: former }, { starts_at: start }, onRetry) {
  if (!former || former === start) return;
  for (const item of await readItems(id)) {
    if (item.on_sale_until !== former) continue;
    await saveItem(id, item.id, { on_sale_until: start }, onRetry);
  }
}

/**
 * True if guests should hear of the new time or place. The first ones are news only if somebody has
 * a ticket already.
 * @param {Api.Sale} before
 * @param {Api.Sale} after
 */
function isMoved(before, after) {
  return /** @type {const} */ (['starts_at', 'place']).some((name) => (
    before[name] !== after[name] && Boolean(before[name] || after.seats_taken)));
}
