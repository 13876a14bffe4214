// The import of a catalogue: it creates lots, and updates those that the server has.

import { readPeopleOf } from '../../../connection/guests.js';
import { uploadImage } from '../../../connection/images.js';
import { RequestError } from '../../../connection/requests.js';
import { correct, createLots, editLot, patiently } from '../../../connection/staff_requests.js';
import { eveningAfter, localTimeOf, readLocalTime } from '../../../format/dates.js';
import { formatWhole } from '../../../format/locale.js';
import {
  CREATED_KEPT, IMPORT_IMAGES, LOTS_A_REQUEST, LOTS_REQUEST_BYTES, OPEN_LOTS_OF_SELLER, SALE_LOTS,
} from '../../../limits.js';
import { AmountField } from '../../../parts/amount_field.js';
import { button, check } from '../../../parts/controls.js';
import { element, setText } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { hashOf } from '../../../parts/router.js';
import { readAuction } from '../../../state/auction.js';
import { nameProblem } from '../../../state/identity.js';
import { texts } from '../../../texts/staff_texts.js';
import { askToAddConsignors } from '../guests/fields/consignors.js';
import { problemOf } from '../lots/pictures/image_field.js';
import { isEditable } from '../../common/lots/lot_actions.js';
import { RuleOptions } from '../lots/form/rule_options.js';
import { shrinkImage } from '../lots/pictures/shrink_image.js';
import { isNothing } from './cells/cell_reader.js';
import { saveTemplate } from './catalogue_export.js';
import { fileButton, ImportForm } from './form/import_form.js';
import { LOT_COLUMNS, refineLotColumns } from './cells/lot_columns.js';
import { planLots } from './lot_plan.js';
import { readLots } from './lot_rows.js';
import { nameKey, People } from './cells/people.js';
import { addTo, PictureFiles } from './cells/picture_files.js';
import { addReserves, readLotsOf, stopsImport } from './form/server_lots.js';
import { listed, pricesOf } from './form/summary.js';

/** @typedef {import('./lot_plan.js').LotRow} LotRow */
/** @typedef {import('./form/server_lots.js').ServerLot} ServerLot */
/** @typedef {import('./form/import_form.js').Progress} Progress */

const OF_PLACE = ['lot_number', 'lot_suffix', 'closes_at', 'end_time', 'value', 'live', 'units'];
const DAYS = 7;

export class LotImport {
  words = texts.importing.lotWords;
  required = [['name']];
  columns = [
    { name: texts.selling.name }, { name: texts.selling.start, isNumber: true },
    { name: texts.selling.end }, { name: texts.selling.images, isNumber: true },
  ];
  #model;
  /** @type {import('../frame/sale_field.js').Sale | null} */
  #sale = null;
  /** @type {ServerLot[]} */
  #lots = [];
  #people = new People([]);
  #pictures = new PictureFiles();
  /**
   * @type {Map<Blob, import('./cells/picture_files.js').Hashes>} for lines with the same picture
   */
  #uploaded = new Map();
  /** @type {Map<string, number>} sent by this page, which may be unable to read them */
  #reserves = new Map();
  #chosen = element('span');
  #forget = button(texts.importing.forgetPictures, () => {
    this.#pictures.clear();
    this.#form.preview();
  });
  #start = new AmountField(
    texts.importing.start, { name: 'usual_start' }, texts.importing.startHint);
  #end = new Field(
    texts.importing.end,
    element('input', { type: 'datetime-local', name: 'closes_at' }),
  );
  #replace = check('replace_pictures', texts.importing.replacePictures);
  /** @type {string[]} the consignors whom the file or the form names, and who have no account */
  #newNames = [];
  #addConsignors = button('', async () => {
    await askToAddConsignors(this.#newNames);
    await this.#form.reload();
  });
  #consignors = element('p', { className: 'new-consignors data', hidden: true });
  #options;
  /** @type {ImportForm<LotRow>} */
  #form;

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#options = new RuleOptions(model);
    this.buttons = [
      fileButton(texts.importing.chooseFolder, { webkitdirectory: true }, (files) => (
        this.#form.take(files, { isFolder: true }))),
      button(texts.importing.template, () => saveTemplate(eveningAfter(model.clock.now(), DAYS))),
    ];
    this.hint = element('p', { className: 'field-hint' }, this.#chosen, ' ', this.#forget);
    this.options = [
      this.#start.root, this.#end.root, this.#options.root, this.#replace.root, this.#consignors,
    ];
    this.#showEnd();
    this.#form = new ImportForm(this);
    this.root = this.#form.root;
    this.#showPictures(0);
  }

  /** @param {string | null} currency */
  set houseCurrency(currency) {
    this.#options.houseCurrency = currency;
    this.#form.preview();
  }

  /** @param {import('../frame/sale_field.js').Sale | null} sale it stays during an import */
  set sale(sale) {
    if (this.#form.busy) return;
    const summaryOf = (/** @type {Api.Sale | null} */ one) =>
      JSON.stringify([one?.id, one?.currency, one?.defaults]);
    const isOther = summaryOf(sale) !== summaryOf(this.#sale);
    this.#sale = sale;
    if (!isOther) return;
    this.#options.sale = sale;
    this.#showEnd();
    this.#form.reload();
  }

  open() { this.#form.reload(); }

  draw() {
    this.#options.draw();
    this.#end.root.hidden = !this.#mayPlace;
  }

  get fields() {
    const fields = { ...LOT_COLUMNS };
    if (!this.#model.identity.isOperator) delete fields.seller;
    if (!this.#model.identity.isOperator || this.#sale === null) delete fields.hammer_tax_percent;
    for (const name of this.#mayPlace ? [] : OF_PLACE) delete fields[name];
    return fields;
  }

  /**
   * In a sale, only an operator may set the number, end and value of a lot, or make it a live lot.
   */
  get #mayPlace() { return this.#sale === null || this.#model.identity.isOperator; }

  /** @type {import('./form/import_form.js').Kind<LotRow>['refine']} */
  refine = (columns, isGuessed) => (
    refineLotColumns(columns, isGuessed, (cell) => this.#people.find(cell).length === 1));

  /**
   * Returns '' if the file was added as a picture, a message if it was refused, and null if it is
   * not a picture.
   * @param {File} file
   */
  takeFile(file) {
    if (!file.type.startsWith('image/') && !/\.(?:hei[cf]|jpe?g|png|svg|webp)$/i.test(file.name)) {
      return null;
    }
    if (this.#pictures.size >= IMPORT_IMAGES) {
      return texts.importing.picturesMost({ most: formatWhole(IMPORT_IMAGES) });
    }
    this.#pictures.add(file);
    this.#showPictures(this.#pictures.size);
    return '';
  }

  async load() {
    const { identity } = this.#model;
    const id = this.#sale?.id ?? null;
    const lots = await readLotsOf(id);
    await addReserves(lots, id, identity);
    for (const lot of lots) if (lot.reserve === undefined) lot.reserve = this.#reserves.get(lot.id);
    this.#people = new People(identity.isOperator ? await readPeopleOf(id) : []);
    // Without accounts, anybody may change a lot without a seller.
    this.#lots = lots.filter((lot) => identity.isOperator || this.#isOwn(lot)
      || (identity.isOpenMode && !lot.seller));
  }

  /** @type {import('./form/import_form.js').Kind<LotRow>['plan']} */
  plan = (grid, answers) => {
    const { identity, clock } = this.#model;
    const sale = this.#sale;
    const end = readLocalTime(this.#end.value).at ?? null;
    const usual = end ?? sale?.closes_at;
    const [day = '', timeOfDay = '20:00'] = usual ? localTimeOf(usual).split('T') : [];
    this.#options.hasEnd = end !== null || sale !== null;
    const entered = this.#options.read();
    this.#showNewConsignors(grid, entered?.seller);
    const rules = entered && this.#withFoundSeller(entered);
    const { currency } = this.#options;
    const typed = this.#start.value.trim() === '' ? null : this.#start.read({ currency });
    const [now, people, start] = [clock.now(), this.#people, typed ?? null];
    const { lots, question, tickings, usedPictures } = readLots(grid, answers, {
      currency, start, now, day, timeOfDay, people, pictures: this.#pictures,
      numbers: new Set(this.#lots.map((lot) => lot.lot_number)),
    });
    const owned = this.#lots.filter((lot) => lot.seller && lot.status === 'OPEN').length;
    const rows = planLots(lots, {
      lots: this.#lots, sale, rules: rules ?? {}, start, end, now, people,
      room: Math.min(sale === null ? Infinity : SALE_LOTS - this.#lots.length,
        identity.account?.role === 'seller' ? OPEN_LOTS_OF_SELLER - owned : Infinity),
      replacesPictures: this.#replace.control.checked, mayCorrect: identity.isOperator,
      mayPlace: this.#mayPlace, isEditable,
      isOwn: (lot) => (sale !== null && identity.isOperator) || this.#isOwn(lot),
    });
    this.#showPictures(usedPictures);
    this.#replace.root.hidden =
      usedPictures === 0 || !rows.some(({ line, lot }) => line !== null && lot?.images);
    const hasNumbers = grid.columns.some(({ field }) => field === 'lot_number');
    return {
      rows, question, tickings, isBlocked: rules === null || typed === undefined,
      note: hasNumbers && sale === null ? texts.importing.numbersNeedSale : '',
    };
  };

  /**
   * Returns null if the form's consignor is not exactly one account. In `open` mode any name does.
   * @param {Omit<Partial<Api.NewAuction>, 'lot_number'>} rules
   */
  #withFoundSeller(rules) {
    const { identity } = this.#model;
    const seller = String(rules.seller ?? '');
    if (!seller || (identity.isOpenMode && !identity.isPaddle(seller))) return rules;
    const found = this.#people.find(seller);
    if (found.length === 1) return { ...rules, seller: `#${found[0].number}` };
    this.#options.refuseSeller(found.length === 0 ? texts.desk.noGuest : texts.desk.severalGuests);
    return null;
  }

  /**
   * A cell with a digit or an @ is a paddle, a code or an address, and names nobody new.
   * @param {import('./cells/cell_reader.js').Grid} grid
   * @param {Api.NewAuction['seller']} ofForm
   */
  #showNewConsignors({ columns }, ofForm) {
    const cells = columns.find(({ field }) => field === 'seller')?.values ?? [];
    const names = [...cells, this.#model.identity.isOpenMode ? '' : ofForm ?? ''].map(String)
      .filter((name) => !isNothing(name) && !/[\d@]/.test(name) && nameProblem(name) === null
        && this.#people.find(name).length === 0);
    this.#newNames = [...new Map(names.map((name) => [nameKey(name), name])).values()];
    setText(this.#addConsignors, texts.selling.addConsignors({ count: this.#newNames.length }));
    this.#consignors.replaceChildren(`${listed(this.#newNames)} `, this.#addConsignors);
    this.#consignors.hidden = names.length === 0;
  }

  /**
   * @param {number} created
   * @param {number} changed
   */
  actionWords(created, changed) {
    const sell = texts.importing.sell({ count: created });
    if (changed === 0) return sell;
    const update = texts.importing.update({ count: changed });
    return created === 0 ? update : `${sell} · ${update}`;
  }

  /** @param {LotRow[]} rows */
  facts(rows) {
    /** @type {Map<string, string[]>} */
    const bySeller = new Map();
    for (const { fields, cells } of rows) {
      if (fields.seller) addTo(bySeller, String(fields.seller), cells()[0]);
    }
    const reserves = rows.filter(({ fields }) => fields.reserve).length;
    return [
      ...pricesOf(rows).map(({ range }) => [texts.importing.startingBids, range]),
      [texts.importing.withReserve, reserves === 0 ? '' : formatWhole(reserves)],
      ...[...bySeller].map(([seller, lots]) => (
        [`${texts.importing.consignor} ${this.#people.nameOf(seller)}`, listed(lots)])),
    ];
  }

  /** @param {number} count */
  consentWords(count) { return texts.importing.correct({ count }); }

  /** @param {LotRow[]} rows of the file, compared with the server after the import */
  resultWords(rows) {
    const present = rows.filter(({ lot }) => lot !== undefined);
    const behind = present.filter(({ state }) => state !== 'unchanged').length;
    return [texts.importing.forSale({
      done: formatWhole(present.length), all: rows.length,
    }),
      ...(behind === 0 ? [] : [texts.importing.behind({ count: behind })])].join(' ');
  }

  /**
   * @param {LotRow[]} rows
   * @param {Progress} progress
   */
  async apply(rows, progress) {
    try {
      // Changes come before new lots, since a change can free a number that a new lot needs.
      for (const row of rows.filter(({ state }) => state === 'changed')) {
        await progress.attempt(row, () => this.#change(row, progress.onRetry));
      }
      await this.#create(rows.filter(({ state }) => state === 'new'), progress);
      this.#replace.control.checked = false;
    } finally {
      if (this.#sale !== null) this.#model.sales.refresh();
    }
  }

  /**
   * @param {LotRow} row
   * @param {() => void} onRetry
   */
  async #change({ lot, fields, needsConsent }, onRetry) {
    const { id } = /** @type {ServerLot} */ (lot);
    const changes = await this.#withHashes(fields);
    const amendment = /** @type {Api.NewCorrection} */ (
      { kind: 'amend', reason: 'typing_error', ...changes });
    await patiently(() => (
      needsConsent ? correct(id, amendment, onRetry) : editLot(id, changes, onRetry)));
    if (changes.reserve) this.#reserves.set(id, changes.reserve);
    return linkTo(id);
  }

  /**
   * Creates the lots in the order of the file, many per request.
   * @param {LotRow[]} rows
   * @param {Progress} progress
   */
  async #create(rows, progress) {
    /** @type {[LotRow, Api.NewAuction][]} */
    let batch = [];
    let bytes = 0;
    const ids = [];
    for (const [i, row] of rows.entries()) {
      try {
        const fields = /** @type {Api.NewAuction} */ (await this.#withHashes(row.fields));
        batch.push([row, fields]);
        bytes += 3 * JSON.stringify(fields).length;
      } catch (error) {
        if (stopsImport(error)) throw error;
        progress.refuse(row, problemOf(error));
      }
      // Uploading pictures is slow, so lots with pictures go in smaller batches instead of waiting
      // for all other uploads. So do lots without numbers, which the server creates one after
      // another, each perhaps after a slow vote.
      const isFull = batch.length === LOTS_A_REQUEST || bytes >= LOTS_REQUEST_BYTES
        || batch.filter(([{ fields }]) => fields.images).length >= LOTS_A_REQUEST / 20
        || batch.filter(([{ fields }]) => !fields.lot_number).length >= LOTS_A_REQUEST / 8;
      if (batch.length === 0 || (!isFull && i + 1 < rows.length)) continue;
      ids.push(...await this.#send(batch, progress));
      [batch, bytes] = [[], 0];
    }
    const { identity } = this.#model;
    if (identity.account === null) {
      for (const id of ids.slice(-CREATED_KEPT)) identity.addCreated(id);
    }
  }

  /**
   * Returns the ids of the new lots.
   * @param {[LotRow, Api.NewAuction][]} batch
   * @param {Progress} progress
   */
  async #send(batch, progress) {
    const results = await patiently(() =>
      createLots(
        batch.map(([, fields]) => fields),
        progress.onRetry,
      ),
    );
    const ids = results.flatMap((result, i) => {
      const [row, { reserve }] = batch[i];
      if (result instanceof RequestError) {
        progress.refuse(row, result.message);
        return [];
      }
      if (reserve) this.#reserves.set(result.id, reserve);
      progress.finish(row, linkTo(result.id));
      return result.id;
    });
    const stop = results.find(stopsImport);
    if (stop !== undefined) throw stop;
    return ids;
  }

  /** @param {LotRow['fields']} fields */
  async #withHashes({ images: pictures, ...fields }) {
    if (pictures === undefined) return fields;
    const images = [];
    for (const picture of pictures) {
      images.push(picture instanceof Blob
        ? this.#uploaded.get(picture) ?? await this.#upload(picture) : picture);
    }
    return { ...fields, images };
  }

  /** @param {Blob} picture */
  async #upload(picture) {
    const shrunk = await shrinkImage(picture);
    const [large, small] = await Promise.all(
      [shrunk.large, shrunk.small].map((blob) => patiently(() => uploadImage(blob, () => {}))));
    this.#uploaded.set(picture, { large, small });
    return { large, small };
  }

  /** @param {ServerLot} lot */
  #isOwn(lot) { return this.#model.identity.sells(readAuction(lot, undefined)); }

  #showEnd() {
    const isAlone = this.#sale === null;
    this.#end.control.value = isAlone
      ? localTimeOf(eveningAfter(this.#model.clock.now(), DAYS))
      : '';
    this.#end.root.hidden = !this.#mayPlace;
    this.#end.setHint(isAlone ? texts.importing.endHint : texts.selling.endsWithSale);
  }

  /** @param {number} used */
  #showPictures(used) {
    const { size } = this.#pictures;
    this.hint.hidden = size === 0;
    this.#replace.root.hidden = true;
    setText(
      this.#chosen,
      [
        texts.importing.picturesChosen({ count: size }),
        ...(size > used ? [texts.importing.picturesUnused({ number: formatWhole(size - used) })]
          : []),
      ].join(' '),
    );
  }
}

/** @param {string} id */
function linkTo(id) {
  return { words: texts.selling.openLot, href: hashOf(['auctions', id]) };
}
