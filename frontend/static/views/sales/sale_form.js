// The form that creates a sale, or changes one.

import { Loader } from '../../connection/loader.js';
import { readSale } from '../../connection/reads.js';
import { createSale, editSale } from '../../connection/staff_requests.js';
import { localTimeOf, readLocalTime } from '../../format/dates.js';
import { formatWhole } from '../../format/locale.js';
import { bytesOf } from '../../format/text.js';
import {
  SALE_INTERVAL_MAX_SECONDS, SALE_NAME_BYTES, SALE_TERMS_BYTES, VIDEO_URL_BYTES,
} from '../../limits.js';
import { ButtonChoice } from '../../parts/button_choice.js';
import { check, select, textInput, TimeField } from '../../parts/controls.js';
import { element, setText } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { FormStatus, statusLine } from '../../parts/form_status.js';
import { hashOf } from '../../parts/router.js';
import { hasCurrentFormat } from '../../state/sales.js';
import { texts } from '../../texts/staff_texts.js';
import { timeZones } from '../house/house_choices.js';
import { FormGroups } from '../frame/form_groups.js';
import { UnsavedChanges } from '../frame/unsaved_changes.js';
import { RuleOptions } from '../selling/rule_options.js';
import { LimitFields } from '../ticketing/limit_fields.js';
import { EventFields } from './event_fields.js';
import { FeeFields } from './fee_fields.js';

/** @typedef {import('../frame/sale_field.js').Sale} Sale */

const CHECKOUT_SECONDS = 3_600; // between the end of the first lot and that of the event

export class SaleForm {
  #model;
  /** @type {string | null} null for a new sale */
  #id = null;
  /** @type {Record<string, string | boolean>} the entries before the user's changes */
  #before = {};
  // It is not stored, and only decides what the form of a new sale asks and proposes.
  #kind = new ButtonChoice(texts.staff.kindOfSale,
    { fundraiser: texts.staff.fundraiser, commercial: texts.staff.commercial },
    () => this.#proposeForKind());
  #name = new Field(texts.staff.name, textInput('name'));
  #currency = new Field(texts.staff.currency, textInput('sale_currency', { maxLength: 3 }),
    texts.selling.currencyHint).sentAs('currency');
  #zone = new Field(texts.room.timeZone, select('time_zone', timeZones()), texts.staff.zoneHint);
  #opens = new TimeField(texts.selling.opens, 'sale_opens_at', texts.staff.opensHint)
    .sentAs('opens_at');
  #closes = new TimeField(texts.staff.closes, 'closes_at', texts.staff.closesHint);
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
  // Only of a new sale. The public page's form changes them, and offers to tell the guests.
  #event = new EventFields();
  #proposedEnd = '';
  #groups;
  #button = element('button', { className: 'button button-primary' });
  #form;
  #status;
  #unsaved;
  /** @type {Loader<With<Api.Sale, 'terms'>>} */
  #loader = new Loader(readSale, { readsOnce: true, onData: (sale) => this.#fill(sale) });

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#rules = new RuleOptions(model);
    this.#rules.purpose = 'defaults';
    const row = (/** @type {{root: HTMLElement}[]} */ ...fields) => (
      element('div', { className: 'field-row' }, ...fields.map(({ root }) => root)));
    this.#groups = new FormGroups([
      [texts.staff.groupBidding, [row(this.#opens, this.#closes), this.#interval.root,
        element('div', {}, element('p', {}, element('b', {}, texts.staff.defaults)),
          this.#rules.root)]],
      [texts.staff.groupBidders, [this.#limits.root]],
      [texts.staff.groupFees, [this.#fees.root, this.#delivery.root]],
      [texts.staff.groupOthers,
        [this.#zone.root, this.#terms.root, this.#video.root, this.#listed.root]],
    ]);
    this.#form = element('form', { className: 'house-form', id: 'sale-form', noValidate: true },
      this.#kind.root, row(this.#name, this.#currency), ...this.#event.nodes, this.#groups.root,
      this.#rehearsal.root,
      element('div', { className: 'form-end' }, this.#button, statusLine()));
    this.#event.nodes[0].addEventListener('input', () => this.#proposeEnd());
    this.#currency.control.addEventListener('input', () => this.#proposeLimit());
    this.#status = new FormStatus(this.#form);
    this.#form.addEventListener('submit', (/** @type {Event} */ event) => {
      event.preventDefault();
      this.#submit();
    });
    this.#unsaved = new UnsavedChanges(this.#form, () => this.#load());
    this.root = element('div', { className: 'view sheet' }, this.#unsaved.root, this.#form);
  }

  /** @param {{saleId?: string | null}} address */
  open({ saleId = null }) {
    this.#id = saleId;
    setText(this.#button, this.#id === null ? texts.staff.create : texts.selling.save);
    if (!this.#unsaved.resume(saleId ?? '')) this.#load();
  }

  #load() {
    this.#loader.start(this.#id);
    if (this.#id === null) this.#fill(null);
    else this.#form.hidden = true;
  }

  /** @param {Sale | null} sale */
  #fill(sale) {
    const { house, sales } = this.#model;
    this.#status.show('');
    this.#form.hidden = false;
    this.#form.reset();
    this.#proposedEnd = '';
    for (const field of [this.#name, this.#currency, this.#opens, this.#closes, this.#video]) {
      field.clear();
    }
    this.#currency.control.value = sale?.currency ?? house.currency
      ?? sales.current?.currency ?? '';
    const zone = sale?.time_zone ?? house.profile.time_zone
      ?? (sale === null ? Intl.DateTimeFormat().resolvedOptions().timeZone : 'UTC');
    this.#zone.control.value = zone;
    if (this.#zone.value !== zone) this.#zone.control.append(new Option(zone, zone, false, true));
    if (sale !== null) {
      this.#name.control.value = sale.name;
      this.#opens.control.value = sale.opens_at ? localTimeOf(sale.opens_at) : '';
      this.#closes.control.value = sale.closes_at ? localTimeOf(sale.closes_at) : '';
      this.#interval.control.value = String(sale.interval_seconds);
      this.#terms.control.value = sale.terms ?? '';
      this.#video.control.value = sale.video_url ?? '';
      this.#listed.control.checked = sale.listed;
      this.#delivery.control.checked = sale.delivery === true;
    }
    // Before the first sale the page cannot know whether the house takes cards.
    this.#limits.show(sale, (sale === null ? sales.all : [sale]).some((one) => one.takes_cards));
    this.#event.show(sales.all.every(hasCurrentFormat) ? { ends_at: null } : {});
    for (const node of [this.#kind.root, ...this.#event.nodes]) node.hidden = sale !== null;
    if (sale === null) this.#proposeForKind();
    this.#rules.sale = sale;
    this.#fees.show(sale);
    this.#currency.control.disabled = sale !== null && sale.lot_count > 0;
    this.#opens.control.disabled = sale !== null && sale.state !== 'PREVIEW';
    this.#rehearsal.root.hidden = sale !== null;
    this.#before = sale === null ? {} : this.#entries;
    this.#groups.draw();
  }

  // A commercial sale has no event and no tickets, but its times and fees matter.
  #proposeForKind() {
    const isCommercial = this.#kind.value === 'commercial';
    for (const node of this.#event.nodes) node.hidden = isCommercial;
    for (const { root } of [this.#closes, this.#fees]) this.#groups.unfold(root, isCommercial);
    this.#limits.proposeBidders(!isCommercial);
    this.#proposeLimit();
  }

  #proposeLimit() {
    if (this.#id === null) this.#limits.proposeAmount(this.#entries.currency);
    this.#groups.draw();
  }

  // The end of the first lot follows the event, unless the user has entered another.
  #proposeEnd() {
    if (this.#closes.value !== this.#proposedEnd) return;
    const end = (this.#event.values.ends_at ?? 0) - CHECKOUT_SECONDS;
    this.#closes.control.value = end > this.#model.clock.now() ? localTimeOf(end) : '';
    this.#proposedEnd = this.#closes.value;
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
      delivery: this.#delivery.control.checked,
    };
  }

  /** Returns what has changed, or null after showing the problems. */
  #checked() {
    const entries = this.#entries;
    const { name, currency, terms, video_url: video } = entries;
    /** @type {Api.SaleChange} */
    const fields = Object.fromEntries(Object.entries(entries)
      .filter(([member, value]) => value !== this.#before[member]));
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
    const limits = this.#limits.read(isCode ? currency : null);
    this.#rules.saleCurrency = isCode ? currency : null;
    if (this.#id === null || this.#rules.differsFromSale) {
      fields.defaults = this.#rules.read() ?? undefined;
    }
    if (this.#fees.hasChanged) fields.fees = this.#fees.read(isCode ? currency : null);
    const isRight = [
      this.#name.showProblem(name === '' ? texts.staff.nameWanted : tooLong(name, SALE_NAME_BYTES)),
      !this.#hasEvent || this.#event.check(),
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

  #submit() {
    const fields = this.#checked();
    if (fields === null) {
      /** @type {HTMLElement | null} */ (this.#form.querySelector('[aria-invalid]'))?.focus();
      return;
    }
    const id = this.#id;
    this.#status.follow(async (/** @type {() => void} */ onRetry) => {
      let sale = { id: id ?? '' };
      if (id === null) {
        const given = Object.entries({ ...fields, ...this.#hasEvent && this.#event.values })
          .filter(([, value]) => value !== null);
        const { name, currency } = this.#entries;
        sale = await createSale({
          ...Object.fromEntries(given), name, currency, rehearsal: this.#rehearsal.control.checked,
        }, onRetry);
      } else if (Object.keys(fields).length > 0) await editSale(id, fields, onRetry);
      this.#unsaved.forget();
      await this.#model.sales.refresh();
      location.hash = hashOf(['operators', 'sales', sale.id]);
    }, () => '');
  }
}
