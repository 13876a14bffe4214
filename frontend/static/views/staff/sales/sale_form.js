// The form that creates a sale, or changes one beside the preview of its public page.

import { readItems } from '../../../connection/items.js';
import { Loader } from '../../../connection/loader.js';
import { readSale } from '../../../connection/reads.js';
import { RequestError } from '../../../connection/requests.js';
import { createSale, editSale, saveItem } from '../../../connection/staff_requests.js';
import { readLocalTime } from '../../../format/dates.js';
import { formatWhole } from '../../../format/locale.js';
import { bytesOf } from '../../../format/text.js';
import {
  SALE_INTERVAL_MAX_SECONDS, SALE_NAME_BYTES, SALE_TERMS_BYTES, VIDEO_URL_BYTES,
} from '../../../limits.js';
import { ButtonChoice } from '../../../parts/button_choice.js';
import { button, check, select, textInput } from '../../../parts/controls.js';
import { element, setText } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { registerEntry } from '../../../parts/form_entries.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { saleHashOf } from '../../../parts/sale_words.js';
import { texts } from '../../../texts/staff_texts.js';
import { FormEdits } from '../frame/forms/form_edits.js';
import { timeZones } from '../house/house_choices.js';
import { FormGroups } from '../frame/forms/form_groups.js';
import { saleHash } from '../frame/page_sale.js';
import { RuleOptions } from '../lots/form/rule_options.js';
import { askToMailGuests } from './tickets/guest_mail.js';
import { LimitFields } from './tickets/limit_fields.js';
import { BiddingTimes } from './bidding_times.js';
import { readEarlyLots } from './early_lots.js';
import { EventFields } from './event_fields.js';
import { FeeFields } from './fee_fields.js';
import { PageFields } from './page_fields.js';

export class SaleForm {
  #model;
  /** @type {string | null} null for a new sale */
  #id = null;
  /** @type {Api.Sale | null} as it was read */
  #sale = null;
  /** @type {Api.Sale | null} before a save whose later steps have not succeeded yet */
  #beforeSave = null;
  // It is not stored, and only decides what the form of a new sale asks and proposes.
  #kind = new ButtonChoice(texts.staff.kindOfSale,
    { fundraiser: texts.staff.fundraiser, commercial: texts.staff.commercial },
    () => this.#proposeForKind());
  #name = new Field(texts.staff.name, textInput('name'));
  #currency = new Field(texts.staff.currency, textInput('sale_currency', { maxLength: 3 }),
    texts.selling.currencyHint).sentAs('currency');
  #zone = new Field(texts.room.timeZone, select('time_zone', timeZones()), texts.staff.zoneHint);
  #times = new BiddingTimes();
  #opens = this.#times.opens;
  #closes = this.#times.closes;
  #interval = new Field(texts.staff.interval, textInput('interval_seconds', {
    inputMode: 'numeric', defaultValue: '0',
  }), texts.staff.intervalHint);
  #terms = new Field(texts.staff.terms, element('textarea', { name: 'terms', rows: 4 }),
    texts.staff.termsHint);
  #video = new Field(texts.staff.video, textInput('video_url', { inputMode: 'url' }),
    texts.staff.videoHint);
  #limits = new LimitFields();
  #delivery = check('delivery', texts.parcels.offer);
  #listed = check('listed', texts.staff.listed, true);
  #rehearsal = check('rehearsal', texts.staff.rehearsal);
  #rules;
  #fees = new FeeFields();
  #event = new EventFields();
  #page;
  #tell = button(texts.ticketing.mail, () => this.#mailGuests());
  #groups;
  #button = element('button', { className: 'button button-primary' });
  #form;
  #status;
  /** @type {FormEdits<(Api.Sale & {terms?: string}) | null>} */
  #edits;
  /** @type {Loader<With<Api.Sale, 'terms'>>} */
  #loader = new Loader(readSale, { readsOnce: true, onData: (sale) => this.#show(sale) });
  actions = element('a', { className: 'button', textContent: texts.announcing.open });

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#rules = new RuleOptions(model);
    this.#rules.purpose = 'defaults';
    this.#page = new PageFields(model.house);
    const row = (/** @type {{root: HTMLElement}[]} */ ...fields) => (
      element('div', { className: 'field-row' }, ...fields.map(({ root }) => root)));
    this.#groups = new FormGroups([
      [texts.announcing.title, this.#page.nodes],
      [texts.staff.groupBidding, [row(this.#opens, this.#closes), this.#interval.root,
        element('div', {}, element('p', {}, element('b', {}, texts.staff.defaults)),
          this.#rules.root)]],
      [texts.staff.groupBidders, [this.#limits.root]],
      [texts.staff.groupFees, [this.#fees.root, this.#delivery.root]],
      [texts.staff.groupOthers,
        [this.#zone.root, this.#terms.root, this.#video.root, this.#listed.root]],
    ]);
    this.#form = element('form', { className: 'house-form', id: 'sale-form', noValidate: true },
      this.#kind.root, row(this.#name, this.#currency), this.#event.nodes[0], this.#times.note,
      this.#event.nodes[1], this.#groups.root, this.#rehearsal.root,
      element('div', { className: 'form-end' }, this.#button, this.#tell, statusLine()));
    this.#form.addEventListener('input', () => this.#drawPreview());
    this.#event.nodes[0].addEventListener('input', () => this.#followEvent());
    this.#currency.control.addEventListener('input', () => this.#proposeLimit());
    this.#status = new FormStatus(this.#form);
    this.#form.addEventListener('submit', (/** @type {Event} */ event) => {
      event.preventDefault();
      this.#status.follow((onRetry) => this.#submit(onRetry), (words) => words);
    });
    registerEntry({
      name: 'kind', node: this.#kind.root, read: () => this.#kind.value,
      write: (kind) => { this.#kind.value = kind; },
    });
    this.#edits = new FormEdits([this.#form], {
      identity: model.identity, fill: (sale) => this.#fill(sale),
      reread: async (sale) => sale && readSale(sale.id),
      onShown: () => {
        this.#groups.draw();
        this.#drawPreview();
      },
    });
    this.#form.prepend(this.#edits.note);
    this.root = element('div', { className: 'view' },
      element('div', { className: 'announcement' }, this.#form, this.#page.preview));
  }

  /** @param {{saleId?: string | null, query: URLSearchParams}} address */
  open({ saleId = null, query }) {
    this.#id = saleId;
    setText(this.#button, this.#id === null ? texts.staff.create : texts.selling.save);
    const group = this.#groups.around(this.#page.nodes[0]);
    group.hidden = saleId === null;
    group.open = query.get('show') === 'page';
    this.#beforeSave = null;
    this.#status.show('');
    for (const node of [this.#form, this.#tell, this.#page.preview, this.actions]) {
      node.hidden = true;
    }
    this.#loader.start(this.#id);
    if (this.#id === null) this.#show(null);
  }

  /** @param {Api.Sale | null} sale */
  #show(sale) {
    this.#edits.show(sale, `sale ${sale?.id ?? 'new'}`);
  }

  /** @param {(Api.Sale & {terms?: string}) | null} sale */
  #fill(sale) {
    const { house, sales } = this.#model;
    this.#sale = sale;
    this.#form.hidden = false;
    this.#form.reset();
    for (const field of [this.#name, this.#currency, this.#video]) field.clear();
    this.#times.show(sale);
    this.#currency.control.value = sale?.currency ?? house.currency
      ?? sales.current?.currency ?? '';
    const zone = sale?.time_zone ?? house.profile.time_zone
      ?? (sale === null ? Intl.DateTimeFormat().resolvedOptions().timeZone : 'UTC');
    this.#zone.control.value = zone;
    if (this.#zone.value !== zone) this.#zone.control.append(new Option(zone, zone, false, true));
    if (sale !== null) {
      this.#name.control.value = sale.name;
      this.#interval.control.value = String(sale.interval_seconds);
      this.#terms.control.value = sale.terms ?? '';
      this.#video.control.value = sale.video_url ?? '';
      this.#listed.control.checked = sale.listed;
      this.#delivery.control.checked = sale.delivery === true;
      this.#page.show(sale);
      this.actions.href = saleHashOf(sale, 'event');
      for (const node of [...this.#event.nodes, this.#page.preview, this.actions]) {
        node.hidden = false;
      }
    }
    // Before the first sale the page cannot know whether the house takes cards.
    this.#limits.show(sale, (sale === null ? sales.all : [sale]).some((one) => one.takes_cards));
    this.#event.show(sale ?? {});
    this.#kind.root.hidden = sale !== null;
    this.#rules.sale = sale;
    if (sale === null) this.#proposeForKind();
    this.#fees.show(sale);
    this.#currency.control.disabled = sale !== null && sale.lot_count > 0;
    this.#rehearsal.root.hidden = sale !== null;
  }

  #drawPreview() {
    if (this.#sale === null) return;
    const { name, listed } = this.#entries;
    this.#page.drawPreview({ ...this.#sale, name, listed, ...this.#event.values });
  }

  // A commercial sale has no event and no tickets, but its times, fees and steps matter.
  #proposeForKind() {
    const isCommercial = this.#kind.value === 'commercial';
    for (const node of this.#event.nodes) node.hidden = isCommercial;
    for (const one of [this.#closes, this.#fees]) this.#groups.around(one.root).open = isCommercial;
    this.#limits.proposeBidders(!isCommercial);
    this.#rules.proposeSteps(isCommercial);
    this.#proposeLimit();
  }

  #proposeLimit() {
    if (this.#id === null) this.#limits.proposeAmount(this.#entries.currency);
    this.#groups.draw();
  }

  #followEvent() {
    const hasMoved = this.#times.follow(this.#event.values, this.#model.clock.now());
    if (hasMoved) this.#groups.around(this.#closes.root).open = true;
    this.#groups.draw();
  }

  get #hasEvent() { return !this.#event.nodes[0].hidden; }

  /** The form's values, keyed by their names in a request. */
  get #entries() {
    return {
      name: this.#name.value.trim(), currency: this.#currency.value.trim().toUpperCase(),
      time_zone: this.#zone.value, opens_at: this.#opens.value, closes_at: this.#closes.value,
      interval_seconds: this.#interval.value, terms: this.#terms.value.trim(),
      listed: this.#listed.control.checked, video_url: this.#video.value.trim(),
      delivery: this.#delivery.control.checked, ...this.#hasEvent && this.#event.values,
      ...this.#sale && this.#page.valuesIn(this.#sale.currency),
    };
  }

  /** Returns the fields to send, or null after showing the problems. */
  #checked() {
    const entries = this.#entries;
    const { name, currency, terms, video_url: video } = entries;
    const isNew = this.#sale === null;
    const sends = (/** @type {{root: HTMLElement}} */ part) => isNew || this.#edits.touches(part);
    const sources = {
      currency: [this.#currency], opens_at: [this.#opens], cover: [this.#page.cover],
    };
    /** @type {Api.SaleChange} */
    const fields = Object.fromEntries(
      Object.entries(isNew ? entries : this.#edits.changedOf(entries, sources)));
    const now = this.#model.clock.now();
    if ('opens_at' in fields) fields.opens_at = this.#opens.read(now);
    if ('closes_at' in fields) fields.closes_at = this.#closes.read(now);
    if (fields.video_url === '') fields.video_url = null;
    if (fields.delivery === false) fields.delivery = null; // a new sale then leaves it out
    const seconds = Number(entries.interval_seconds);
    if ('interval_seconds' in fields) fields.interval_seconds = seconds;
    const isInterval = Number.isSafeInteger(seconds) && seconds >= 0
      && seconds <= SALE_INTERVAL_MAX_SECONDS;
    const isReversed = typeof fields.closes_at === 'number'
      && fields.closes_at <= (readLocalTime(entries.opens_at).at ?? 0);
    const tooLong = (/** @type {string} */ text, /** @type {number} */ most) => (
      bytesOf(text).length > most ? texts.selling.tooLong : null);
    const isCode = /^[A-Z]{3}$/.test(currency);
    const limits = sends(this.#limits) ? this.#limits.read(isCode ? currency : null) : {};
    this.#rules.saleCurrency = isCode ? currency : null;
    if (sends(this.#rules)) fields.defaults = this.#rules.read() ?? undefined;
    if (this.#edits.touches(this.#fees)) fields.fees = this.#fees.read(isCode ? currency : null);
    const isRight = [
      this.#name.showProblem(name === '' ? texts.staff.nameWanted : tooLong(name, SALE_NAME_BYTES)),
      !this.#hasEvent || this.#event.check(),
      this.#sale === null || this.#page.check(this.#sale.currency),
      this.#currency.showProblem(isCode ? null : texts.selling.currencyWanted),
      !isReversed || this.#closes.showProblem(texts.staff.endBeforeOpening),
      this.#interval.showProblem(isInterval ? null
        : texts.staff.intervalWanted({ most: formatWhole(SALE_INTERVAL_MAX_SECONDS) })),
      this.#terms.showProblem(tooLong(terms, SALE_TERMS_BYTES)),
      this.#video.showProblem(/^(https?:\/\/\S+)?$/.test(video)
        ? tooLong(video, VIDEO_URL_BYTES) : texts.staff.videoWanted),
      Object.values(fields).every((value) => value !== undefined),
    ].every(Boolean);
    return isRight && limits ? { ...fields, ...limits } : null;
  }

  /**
   * Resolves with the words for the user.
   * @param {OnRetry} onRetry
   */
  async #submit(onRetry) {
    const id = this.#id;
    const saved = await this.#edits.save(() => {
      const fields = this.#checked();
      if (fields !== null) return fields;
      /** @type {HTMLElement | null} */ (this.#form.querySelector('[aria-invalid]'))?.focus();
      throw new RequestError(texts.announcing.notSaved, 400);
    }, (fields) => (
      this.#sale === null ? this.#create(fields, onRetry) : this.#edit(this.#sale, fields, onRetry)
    ));
    if (saved === null) return '';
    const before = this.#beforeSave ?? saved;
    const early = saved.starts_at === before.starts_at ? []
      : await readEarlyLots(saved, this.#model.clock.now());
    await this.#model.sales.refresh();
    if (id === null) location.hash = saleHash(saved.id, 'overview');
    if (id === null || id !== this.#id) return ''; // another sale may be in the form now
    this.#beforeSave = null;
    this.#edits.update(saved);
    if (isMoved(before, saved)) this.#tell.hidden = false;
    return [this.#tell.hidden ? texts.account.saved : texts.ticketing.savedAndMoved, ...early]
      .join(' ');
  }

  /**
   * @param {Api.Sale} sale
   * @param {Api.SaleChange} fields
   * @param {OnRetry} onRetry
   * @returns {Promise<Api.Sale>}
   */
  async #edit(sale, fields, onRetry) {
    const { terms } = this.#entries;
    const before = this.#beforeSave ??= sale;
    // The server keeps a fee or a rule that is omitted.
    for (const name of /** @type {const} */ (['fees', 'defaults'])) {
      const emptied = Object.keys(sale[name] ?? {}).map((member) => [member, null]);
      if (fields[name]) fields[name] = { ...Object.fromEntries(emptied), ...fields[name] };
    }
    const saved = Object.keys(fields).length === 0 ? sale
      : await editSale(sale.id, fields, onRetry);
    await moveTicketOffers(before, saved, onRetry);
    return { terms, ...saved };
  }

  /**
   * @param {Api.SaleChange} fields
   * @param {OnRetry} onRetry
   */
  #create(fields, onRetry) {
    const given = Object.entries(fields)
      .filter(([member, value]) => value !== null || member === 'guest_limit');
    const { name, currency } = this.#entries;
    return createSale({
      ...Object.fromEntries(given), name, currency, rehearsal: this.#rehearsal.control.checked,
    }, onRetry);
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
