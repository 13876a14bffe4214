// The form for one lot: a new one, one that is changed before its first bid, or one that is sold
// again.

import { Loader } from '../../../../connection/loader.js';
import { readLeanAuction } from '../../../../connection/reads.js';
import {
  createLot, editLot, readReserve, relistLot,
} from '../../../../connection/staff_requests.js';
import { formatForField } from '../../../../format/amounts.js';
import { eveningAfter, localTimeOf, readLocalTime } from '../../../../format/dates.js';
import { formatFullTime, formatMoney, formatRelative } from '../../../../format/locale.js';
import { shortened } from '../../../../format/text.js';
import { DURATION_MAX_SECONDS } from '../../../../limits.js';
import { AmountField } from '../../../../parts/amount_field.js';
import { ButtonChoice } from '../../../../parts/button_choice.js';
import { element, newId, setText } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { FormStatus, statusLine } from '../../../../parts/form_status.js';
import { textProblem } from '../../../../parts/lot_entries.js';
import { PercentField } from '../../../../parts/percent_field.js';
import { hashOf } from '../../../../parts/router.js';
import { countCategories } from '../../../../state/list_order.js';
import { fieldsWhere } from '../../../../state/lot_fields.js';
import { texts } from '../../../../texts/staff_texts.js';
import { FormEdits } from '../../frame/forms/form_edits.js';
import { FormGroups } from '../../frame/forms/form_groups.js';
import { withFoundSeller } from '../../guests/fields/consignors.js';
import { CatalogueFields, catalogueValues } from './catalogue_fields.js';
import { LotPreview } from './lot_preview.js';
import { ImageField } from '../pictures/image_field.js';
import { OF_SALE, RuleOptions, ruleValues } from './rule_options.js';
import { withTwiceDecided } from './twice_question.js';

const DAYS = 7; // until the end, unless the seller chooses another one
const NAME_SHOWN = 80;
// These differ from lot to lot. The others stay for the next one.
const OF_ONE_LOT = fieldsWhere(({ kind, stays }) => kind !== 'rule' && !stays);

export class LotForm {
  #model;
  #inList;
  // { kind: 'new', 'edit' or 'again', id, user, isDone: the next lot is a new one }
  #purpose = null;
  #wasLive = false; // the lot that is edited
  #lot = null; // that is edited or sold again, with its reserve
  #chosenSale = null; // for a new lot
  #editedSale = null; // of the lot that is edited
  #number = new Field(texts.selling.lotNumber, element('input', {
    name: 'lot_number', autocomplete: 'off',
  }));
  #tax = new PercentField(texts.fees.hammerTax, 'hammer_tax_percent', texts.fees.lotTaxHint);
  #images = new ImageField();
  #name = new Field(texts.selling.name, element('input', { name: 'name', autocomplete: 'off' }));
  #category;
  #categories = element('datalist', { id: newId('categories') });
  #description = new Field(texts.selling.description, element('textarea', {
    name: 'description', rows: 5,
  }), texts.selling.descriptionHint);
  #start = new AmountField(texts.selling.start, { name: 'starting_bid' });
  #end = new Field(texts.selling.end, element('input', {
    name: 'closes_at', type: 'datetime-local',
  }));
  #catalogue = new CatalogueFields();
  #kind = new ButtonChoice(texts.selling.kind,
    { timed: texts.selling.onPhones, live: texts.selling.byAuctioneer },
    () => { this.#options.isLive = this.#kind.value === 'live'; });
  #kindHint = element('p', { className: 'note', textContent: texts.selling.kindChanges });
  #edits;
  #loader = new Loader(readLot, {
    readsOnce: true, onData: (lot) => this.#show(lot),
    onError: (error) => this.#status.showError(error),
  });
  #groups = null;
  #options;
  #preview;
  #button = element('button', { className: 'button button-primary' });
  #link = element('a', { hidden: true, textContent: texts.selling.openLot });
  #status;
  #form;

  // inList: for the short form beside a list of lots. onSaved() replaces the way to the lot's page,
  // and `actions` stand beside the button.
  constructor(model, inList) {
    this.#model = model;
    this.#inList = inList;
    this.#options = new RuleOptions(model);
    this.#preview = new LotPreview(model);
    const category = element('input', { name: 'category', autocomplete: 'off' });
    category.setAttribute('list', this.#categories.id);
    this.#category = new Field(texts.selling.category, category);
    category.addEventListener('focus', () => this.#suggestCategories());
    const row = (...nodes) => element('div', { className: 'field-row' }, ...nodes);
    const { estimate, value, notes } = this.#catalogue;
    this.#form = element('form', { noValidate: true, autocomplete: 'off' });
    this.#edits = new FormEdits([this.#form], {
      identity: model.identity, fill: (lot) => this.#fill(lot), onShown: () => this.#arrange(),
      reread: async (lot) => (this.#purpose?.kind === 'edit' ? readLot(lot.id) : lot),
      secrets: ['reserve'], scoped: [...OF_SALE, 'closes_at', 'lot_number'],
    });
    this.#form.append(this.#edits.note, this.#images.root, this.#name.root, this.#categories);
    if (!inList) {
      this.#form.id = 'create-form';
      this.#form.append(this.#number.root, this.#category.root, this.#description.root,
        row(this.#start.root, this.#end.root), estimate, value, ...notes, this.#tax.root,
        this.#options.root);
    } else {
      this.#description.control.rows = 2;
      this.#options.root.querySelector('details').open = true; // its group folds it
      this.#groups = new FormGroups([
        [texts.selling.groupCatalogue,
          [...notes, row(this.#category.root, this.#number.root), estimate]],
        [texts.selling.groupRules, [this.#options.root, this.#end.root, this.#tax.root],
          texts.selling.asInSale],
      ]);
      this.#form.append(this.#description.root, row(this.#start.root, value), this.#kind.root,
        this.#kindHint, this.#groups.root);
    }
    this.#form.append(element('div', { className: 'form-end' },
      this.#button, inList?.actions ?? '', statusLine(), this.#link));
    this.root = element('div', { className: inList ? 'short-lot-form' : 'lot-form' },
      this.#form, inList ? '' : this.#preview.root);
    this.#status = new FormStatus(this.#form);
    this.#images.listen(this.root);
    this.#form.addEventListener('submit', (event) => {
      event.preventDefault();
      if (!this.#form.inert) this.#submit(); // old browsers ignore `inert`
    });
    this.#form.addEventListener('input', () => this.#update());
  }

  // currency: of the house, or null.
  set houseCurrency(currency) {
    this.#options.houseCurrency = currency;
    this.#update();
  }

  // sale: that of the next new lot, or null.
  set sale(sale) {
    if (sale?.id === this.#chosenSale?.id && sale?.currency === this.#chosenSale?.currency
      && JSON.stringify(sale?.defaults) === JSON.stringify(this.#chosenSale?.defaults)) return;
    this.#chosenSale = sale;
    if (this.#purpose === null || this.#purpose.kind === 'edit') return;
    // Filling the form would remove a picture that is still on its way.
    if (this.#images.isBusy) this.#images.ready().then(() => this.#showInSale());
    else this.#showInSale();
  }

  get #sale() { return this.#purpose?.kind === 'edit' ? this.#editedSale : this.#chosenSale; }

  // edit and again: the id of a lot, or null.
  open({ edit, again }) {
    const purpose = { kind: 'new', id: null, user: this.#model.identity.account?.number };
    if (again !== null) Object.assign(purpose, { kind: 'again', id: again });
    if (edit !== null) Object.assign(purpose, { kind: 'edit', id: edit });
    const isSame = this.#purpose !== null
      && ['kind', 'id', 'user'].every((name) => purpose[name] === this.#purpose[name]);
    const isSoldAgain = isSame && purpose.kind === 'again' && this.#purpose.isDone;
    if (isSame && purpose.kind !== 'edit' && !isSoldAgain && !this.#form.inert) return;
    this.#purpose = purpose;
    const save = this.#inList ? texts.selling.saveAndNext : texts.selling.save;
    setText(this.#button, purpose.kind === 'edit' ? save : texts.selling.create);
    this.#options.purpose = purpose.kind === 'edit' ? 'edit' : 'lot';
    this.#link.hidden = true;
    this.#loader.start(purpose.id);
    if (purpose.id === null) {
      this.#show(null);
      return;
    }
    this.#form.inert = true;
    this.#edits.show(null);
    this.#status.show(texts.selling.loading, 'waiting');
  }

  draw() {
    this.#options.draw();
    this.#drawKind();
  }

  // ---- Values -------------------------------------------------------------------------

  // Each edited lot has its own draft, since the list lets the user go from one to another.
  #show(lot) {
    const { kind, id, isDone } = this.#purpose;
    this.#form.inert = false;
    this.#edits.show(lot, id === null || isDone ? 'new lot' : `${kind} lot ${id}`,
      kind === 'edit' ? '' : this.#chosenSale?.id);
    const hasReserve = kind === 'again' && lot?.reserve_met !== undefined;
    if (hasReserve) this.#options.unfold();
    this.#status.show(hasReserve && lot.reserve === null ? texts.selling.oldReserveUnknown : '');
  }

  #showInSale() {
    if (this.#purpose && this.#purpose.kind !== 'edit' && !this.#form.inert) this.#show(this.#lot);
  }

  // lot: null for an empty form. Fields without a value get their default.
  #fill(lot) {
    const { sale_id: saleId, currency, images = [] } = lot ?? {};
    const kind = this.#purpose?.kind;
    this.#lot = lot;
    this.#wasLive = Boolean(lot?.live);
    this.#editedSale = saleId === undefined ? null : { id: saleId, currency, defaults: {} };
    this.#form.reset();
    this.#options.sale = this.#sale;
    const values = { closes_at: this.#usualEnd, ...lot && valuesOf(lot, kind) };
    // Outside sales, the house's own lots have the operator who made them as their seller.
    const isOwn = saleId === undefined && lot && this.#model.identity.is(lot.seller);
    if (kind === 'again' && isOwn) values.seller = '';
    for (const [name, value] of Object.entries(values)) {
      const control = this.#form.elements.namedItem(name);
      control[typeof value === 'boolean' ? 'checked' : 'value'] = value;
    }
    this.#images.images = images;
    this.#arrange();
  }

  get #usualEnd() {
    return this.#sale === null ? localTimeOf(eveningAfter(this.#model.clock.now(), DAYS)) : '';
  }

  // Shows the fields that this lot has.
  #arrange() {
    const isEdit = this.#purpose?.kind === 'edit';
    const now = this.#model.clock.now();
    const hasPassed = this.#end.value !== '' && !(readLocalTime(this.#end.value).at > now);
    if (hasPassed && !isEdit) this.#end.control.value = this.#usualEnd;
    // The house gives a consignor's lot its place in the sale.
    this.#end.root.hidden = this.#sale !== null && !this.#model.identity.isOperator;
    if (this.#end.root.hidden && !isEdit) this.#end.control.value = '';
    this.#number.root.hidden = this.#sale === null || this.#end.root.hidden;
    this.#catalogue.hasValue = !this.#end.root.hidden;
    const hasFees = Object.keys(this.#sale?.fees ?? {}).length > 0 || this.#tax.value !== '';
    this.#tax.root.hidden = this.#sale === null || !hasFees || !this.#model.identity.isOperator;
    this.#number.setHint(isEdit ? '' : texts.selling.lotNumberHint);
    this.#options.root.dispatchEvent(new Event('input')); // shows the fields that exist now
    this.#update();
  }

  // ---- Hints and preview --------------------------------------------------------------

  // A choice that the sale no longer allows is taken back, or the lot could never be saved.
  #drawKind() {
    const sale = this.#model.sales.find(this.#sale?.id);
    const wasLive = this.#wasLive;
    const isEdit = this.#purpose?.kind === 'edit';
    this.#kind.root.hidden = isEdit && sale?.state !== 'PREVIEW';
    const isFixed = isEdit && (this.#kind.root.hidden || !this.#inList);
    if (isFixed && this.#options.isLive !== wasLive) this.#options.isLive = wasLive;
    this.#kind.value = this.#options.isLive ? 'live' : 'timed';
    this.#kindHint.hidden = !isEdit || this.#options.isLive === wasLive || this.#form.inert;
  }

  #update() {
    this.#drawKind();
    const { at, note } = readLocalTime(this.#end.value);
    this.#options.hasEnd = at !== undefined || this.#sale !== null;
    this.#end.root.hidden = this.#options.isLive;
    const noEnd = this.#sale === null ? texts.selling.noEnd : texts.selling.endsWithSale;
    this.#end.setHint(note ?? (at === undefined
      ? noEnd : formatRelative(at - this.#model.clock.now())));
    this.#start.control.placeholder = formatMoney(0, this.#options.currency);
    this.#start.setHint(this.#purpose?.kind === 'edit' ? '' : this.#options.startInWords);
    this.#groups?.draw(this.#options.differsFromSale ? [] : OF_SALE);
    this.#preview.draw({
      name: this.#name.value.trim() || texts.selling.name,
      description: this.#description.value,
      category: this.#category.value.trim(),
      images: this.#images.images,
      starting_bid: this.#start.peek({ currency: this.#options.currency }),
      currency: this.#options.currency,
      closing_time: at ?? 0,
      live: this.#options.isLive ? { stage: 'UPCOMING', sequence: 0 } : null,
    });
  }

  // The categories of other lots, the largest first.
  #suggestCategories() {
    const counts = countCategories(this.#model.store.auctions.values());
    this.#categories.replaceChildren(...counts.map(([value]) => element('option', { value })));
  }

  // ---- Sending ------------------------------------------------------------------------

  #submit() {
    const purpose = this.#purpose;
    const read = () => {
      const fields = this.#checked();
      if (fields !== null) return fields;
      this.#form.querySelector('[aria-invalid], .images button:not([hidden])')?.focus();
      return null;
    };
    if (this.#status.busy) return;
    if (read() === null) {
      this.#status.show('');
      return;
    }
    this.#link.hidden = true;
    this.#status.follow((onRetry) => {
      if (this.#images.isBusy) this.#status.show(texts.selling.uploading, 'waiting');
      return this.#edits.save(read, (fields) => (purpose.kind === 'edit'
        ? this.#edit(purpose, fields, onRetry) : this.#create(purpose, fields, onRetry)));
    }, (answer) => {
      if (answer === null) return '';
      return purpose.kind === 'edit' ? this.#saved(purpose) : this.#created(purpose, answer);
    });
  }

  async #edit({ id }, fields, onRetry) {
    const { isLive } = this.#options;
    const changes = this.#edits.changedOf({ ...fields, images: this.#images.images, live: isLive });
    if (isLive) delete changes.closes_at;
    if (Object.keys(changes).length === 0) return {};
    return editLot(id, await this.#withSeller(changes), onRetry);
  }

  async #create({ id, isDone }, fields, onRetry) {
    const { images } = this.#images;
    const lot = await this.#withSeller(images.length > 0 ? { ...fields, images } : fields);
    // The form has shown the old reserve and consignor, so an empty field means none.
    const emptied = { reserve: null, ...this.#model.identity.isOperator && { seller: null } };
    const answer = id === null || isDone ? await createLot(lot, onRetry)
      : await withTwiceDecided((twice) => (
        relistLot(id, { ...emptied, ...lot, ...twice }, onRetry)), this.#status);
    return answer && { auction: answer.auction, name: fields.name };
  }

  #withSeller(fields) {
    return withFoundSeller(this.#model.identity, fields, this.#sale?.id ?? null);
  }

  #saved(purpose) {
    if (this.#purpose !== purpose) return '';
    this.#purpose = null; // the next time the lot is read again
    if (!this.#inList) location.hash = hashOf(['auctions', purpose.id]);
    else this.#inList.onSaved();
    return '';
  }

  #created(purpose, { auction, name }) {
    purpose.isDone = true;
    this.#model.identity.addCreated(String(auction.id));
    this.#link.href = hashOf(['auctions', String(auction.id)]);
    this.#link.hidden = false;
    if (this.#purpose === purpose) this.#beginNext();
    const shown = shortened(name, NAME_SHOWN);
    if (auction.sale_id !== undefined) {
      this.#model.sales.refresh();
      return texts.selling.isInSale({ lot: shown, number: auction.lot_number });
    }
    return auction.state === 'SCHEDULED'
      ? texts.selling.willOpen({ lot: shown, time: formatFullTime(auction.opens_at) })
      : texts.selling.isOpen({ lot: shown });
  }

  #beginNext() {
    const kept = Object.entries(this.#edits.values).filter(([name]) => !OF_ONE_LOT.includes(name));
    this.#show(null);
    this.#edits.enter(Object.fromEntries(kept));
    // Beside a list the next lot follows. Otherwise the link stands beside the message.
    (this.#inList ? this.#name.control : this.#link).focus();
  }

  // Returns the request's fields without the images, or null after showing the problems.
  #checked() {
    const { currency } = this.#options;
    const name = this.#name.value.trim();
    const category = this.#category.value.trim();
    const description = this.#description.value;
    const start = this.#start.read({ currency });
    const { at, problem } = this.#readEnd();
    const number = this.#number.root.hidden ? '' : this.#number.value.trim();
    const tax = this.#tax.root.hidden ? null : this.#tax.read();
    const right = [
      this.#images.check(),
      this.#number.showProblem(textProblem('lot_number', number)),
      this.#name.showProblem(textProblem('name', name)),
      this.#category.showProblem(textProblem('category', category)),
      this.#description.showProblem(textProblem('description', description)),
      start !== undefined, tax !== undefined,
      this.#end.showProblem(problem),
    ].every(Boolean);
    const rules = this.#options.read();
    const catalogue = this.#catalogue.read(currency);
    if (!right || rules === null || catalogue === null) return null;
    const fields = { name, description, starting_bid: start, ...rules };
    for (const [field, value] of Object.entries(catalogue)) {
      if (value !== null || this.#purpose.kind === 'edit') fields[field] = value;
    }
    if (tax !== null || this.#purpose.kind === 'edit') fields.hammer_tax_percent = tax;
    if (number !== '') fields.lot_number = number;
    if (category !== '' || this.#purpose.kind === 'edit') fields.category = category;
    if (at !== null || this.#purpose.kind === 'edit') fields.closes_at = at;
    return fields;
  }

  #readEnd() {
    const { value, control } = this.#end;
    const isEmpty = value === '' && !control.validity.badInput;
    if (isEmpty || this.#options.isLive) return { at: null, problem: null };
    const now = this.#model.clock.now();
    const { at, problem = null } = readLocalTime(this.#end.value);
    if (problem !== null) return { problem };
    // The end of a paused lot can be in the past.
    if (this.#purpose.kind === 'edit' && !this.#edits.touches(this.#end)) return { at, problem };
    if (at <= now) return { problem: texts.selling.endPassed };
    if (at <= (this.#options.opensAt ?? 0)) return { problem: texts.selling.endBeforeOpening };
    return { at, problem: at - now > DURATION_MAX_SECONDS ? texts.selling.endTooLate : null };
  }
}

async function readLot(id) {
  return { ...await readLeanAuction(id), reserve: await readReserve(id) };
}

// raw: an auction of the server.
function valuesOf(raw, kind) {
  const values = {
    name: raw.name, description: raw.description ?? '', category: raw.category ?? '',
    starting_bid: formatForField(raw.starting_bid, raw.currency ?? null),
    ...catalogueValues(raw), ...ruleValues(raw), seller: raw.seller ?? '',
    reserve: raw.reserve === null ? '' : formatForField(raw.reserve, raw.currency ?? null),
  };
  if (kind === 'edit') {
    values.closes_at = raw.closing_time === 0 ? '' : localTimeOf(raw.closing_time);
    values.lot_number = raw.lot_number ?? '';
    values.hammer_tax_percent = String(raw.hammer_tax_percent ?? '');
  }
  return values;
}
