// Creates many lots from a spreadsheet and its images. It shows a preview first, then a result for
// each line.

import { RequestError } from '../../connection/requests.js';
import { uploadImage } from '../../connection/images.js';
import { createLot } from '../../connection/staff_requests.js';
import { decimalSignOf } from '../../format/amounts.js';
import { CSV_BEGIN, csvLine, textOfFile } from '../../format/csv.js';
import { eveningAfter, localTimeOf, readLocalTime } from '../../format/dates.js';
import { formatFullTime, formatMoney, formatTime, formatWhole } from '../../format/locale.js';
import { shortened } from '../../format/text.js';
import { BULK_FILE_BYTES, IMPORT_LINES, IMPORT_IMAGES, TEXT_SHOWN } from '../../limits.js';
import { element, setData, setText } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { FormStatus, statusLine } from '../../parts/form_status.js';
import { hashOf } from '../../parts/router.js';
import { saveFile } from '../../parts/save_file.js';
import { isOpen } from '../../state/auction.js';
import { texts } from '../../texts/staff_texts.js';
import { lotsOf } from '../sales/sale_field.js';
import { importKeys, ImageFiles, readLots } from './import_rows.js';
import { problemOf } from './image_field.js';
import { RuleOptions } from './rule_options.js';
import { shrinkImage } from './shrink_image.js';

const DAYS = 7;
const OTHER_SHEETS = /\.(?:xlsx?|ods|numbers)$/i;
// The lot exists already, with another end or with images that another browser has shrunk.
const KEY_WITH_OTHER_CONTENT = 422;

export class ImportForm {
  #model;
  #sale = null;
  #hasSaleLots = true; // the store has them, so that #findExisting() finds them
  #text = null; // of the CSV file
  #images = new ImageFiles();
  #uploaded = new Map(); // { large, small } by file, for lines with the same image
  #answers = { decimal: null, order: null };
  #rows = []; // of readLots(), each with { key, state, cell }
  #files = element('input', {
    type: 'file', multiple: true, className: 'visually-hidden',
    accept: '.csv,.tsv,.txt,text/csv,image/*',
  });
  #chosen = element('p', { className: 'field-hint' });
  #problem = element('p', { className: 'field-problem' });
  #end;
  #options;
  #question = element('p', { className: 'import-question', hidden: true });
  #table = element('div', { className: 'table-scroll import-table', hidden: true, tabIndex: 0 });
  #button = element('button', { className: 'button button-primary' });
  #status;

  constructor(model) {
    this.#model = model;
    this.#options = new RuleOptions(model);
    const value = localTimeOf(eveningAfter(model.clock.now(), DAYS));
    this.#end = new Field(texts.selling.importEnd, element('input', {
      type: 'datetime-local', name: 'closes_at', value,
    }), texts.selling.importEndHint);
    this.#problem.setAttribute('role', 'alert');
    this.#table.setAttribute('role', 'region');
    this.#table.setAttribute('aria-label', texts.selling.importPreview);
    const template = element('button', {
      type: 'button', className: 'button', textContent: texts.selling.template,
    });
    template.addEventListener('click', () => saveTemplate(model.clock.now()));
    const choose = element('label', { className: 'button' },
      texts.selling.chooseFiles, this.#files);
    const drop = element('div', { className: 'import-drop' },
      element('p', { textContent: texts.selling.importWords }),
      element('div', { className: 'import-buttons' }, choose, template),
      this.#chosen, this.#problem);
    this.root = element('form', { id: 'import-form', noValidate: true, autocomplete: 'off' },
      drop, this.#end.root, this.#options.root, this.#question, this.#table,
      element('div', { className: 'form-end' }, this.#button, statusLine()));
    this.#status = new FormStatus(this.root);
    this.#files.addEventListener('change', () => {
      this.#take([...this.#files.files]);
      this.#files.value = '';
    });
    this.root.addEventListener('dragover', (event) => event.preventDefault());
    this.root.addEventListener('drop', (event) => {
      event.preventDefault();
      this.#take([...event.dataTransfer.files]);
    });
    this.root.addEventListener('input', ({ target }) => {
      if (target !== this.#files) this.#preview();
    });
    this.root.addEventListener('submit', (event) => {
      event.preventDefault();
      this.#submit();
    });
    this.#preview();
  }

  set houseCurrency(currency) {
    this.#options.houseCurrency = currency;
    this.#preview();
  }

  // sale: null for lots without one. It does not change during an import.
  set sale(sale) {
    const summaryOf = (one) => JSON.stringify([one?.id, one?.currency, one?.defaults]);
    if (this.#status.busy || summaryOf(sale) === summaryOf(this.#sale)) return;
    this.#sale = sale;
    this.#options.sale = sale;
    this.#end.control.value = sale === null
      ? localTimeOf(eveningAfter(this.#model.clock.now(), DAYS)) : '';
    this.#end.setHint(sale === null ? texts.selling.importEndHint : texts.selling.endsWithSale);
    this.#preview();
  }

  draw() {
    this.#options.draw();
    const hasLots = this.#sale === null || this.#model.backlog?.has(this.#sale.id) === true;
    if (hasLots && !this.#hasSaleLots) this.#preview();
    this.#hasSaleLots = hasLots;
  }

  async #take(files) {
    if (this.#status.busy) return;
    let problem = '';
    for (const file of files) {
      if (OTHER_SHEETS.test(file.name)) problem = texts.selling.notCsv;
      else if (file.type.startsWith('image/') || /\.(?:hei[cf]|jpe?g|png|webp)$/i.test(file.name)) {
        if (this.#images.size < IMPORT_IMAGES) this.#images.add(file);
        else problem = texts.selling.importImagesMost(formatWhole(IMPORT_IMAGES));
      } else if (file.size > BULK_FILE_BYTES) {
        problem = texts.selling.fileTooLarge(formatWhole(BULK_FILE_BYTES / 1024 / 1024));
      } else {
        this.#text = textOfFile(new Uint8Array(await file.arrayBuffer()));
        this.#answers = { decimal: null, order: null };
      }
    }
    this.#preview();
    if (problem !== '') setText(this.#problem, problem);
  }

  #preview() {
    if (this.#status.busy) return;
    const { at: end = null } = readLocalTime(this.#end.value);
    this.#options.hasEnd = end !== null || this.#sale !== null;
    const { currency } = this.#options;
    const { problem = '', rows = [], ignored = [], question = null } = this.#text === null ? {}
      : readLots(this.#text, {
        ...this.#answers, currency, now: this.#model.clock.now(), isOfSale: this.#sale !== null,
        end: { at: end, timeOfDay: this.#end.value.slice(11, 16) || '20:00' },
      });
    setText(this.#problem, rows.length > IMPORT_LINES
      ? texts.selling.importLinesMost(formatWhole(IMPORT_LINES)) : problem);
    this.#rows = rows.length > IMPORT_LINES ? [] : rows;
    this.#findImages();
    this.#findExisting();
    const keys = importKeys(this.#rows, this.#sale?.id);
    this.#rows.forEach((row, i) => { row.key = keys[i]; });
    this.#ask(question, currency);
    this.#status.show('');
    this.#draw(ignored, currency);
  }

  #findImages() {
    const named = new Set();
    for (const row of this.#rows) {
      row.files = row.images.map((name) => this.#images.find(name));
      row.files.forEach((file, i) => {
        if (file === undefined) row.problems.push(texts.selling.imageMissing(row.images[i]));
        else named.add(file);
      });
    }
    const count = this.#images.size;
    const unused = count - named.size;
    const words = [];
    if (count > 0) words.push(texts.selling.imagesChosen(count, formatWhole(count)));
    if (unused > 0 && this.#rows.length > 0) {
      words.push(texts.selling.imagesUnused(unused, formatWhole(unused)));
    }
    setText(this.#chosen, words.join(' '));
  }

  // Lots that are for sale already are not created again, also if the file was changed elsewhere or
  // the server has forgotten the keys.
  #findExisting() {
    const { identity } = this.#model;
    const nameOf = ({ name, starting_bid: start }) => JSON.stringify([name, start]);
    const counts = new Map();
    for (const auction of lotsOf(this.#model, this.#sale?.id ?? null)) {
      if (!isOpen(auction) || !(identity.isOperator || identity.sells(auction))) continue;
      counts.set(nameOf(auction), (counts.get(nameOf(auction)) ?? 0) + 1);
    }
    for (const row of this.#rows) {
      const left = counts.get(nameOf(row.fields)) ?? 0;
      row.exists = left > 0;
      if (left > 0) counts.set(nameOf(row.fields), left - 1);
    }
  }

  // One answer is for all lines.
  #ask(question, currency) {
    this.#question.hidden = question === null;
    if (question === null) return;
    const { text, problem, choices } = question;
    const buttons = choices.flatMap((choice) => {
      const isTime = choice.order !== undefined;
      const button = element('button', {
        type: 'button', className: 'button',
        textContent: isTime ? formatFullTime(choice.at) : formatMoney(choice, currency),
      });
      button.addEventListener('click', () => {
        if (isTime) this.#answers.order = choice.order;
        else this.#answers.decimal = decimalSignOf(text, currency, choice);
        this.#preview();
        this.#button.focus();
      });
      return [button, ' '];
    });
    this.#question.replaceChildren(`${text}: ${problem} `, ...buttons);
  }

  get #ready() {
    return this.#rows.filter(({ problems, exists }) => problems.length === 0 && !exists);
  }

  #draw(ignored, currency) {
    this.#drawButton();
    this.#table.hidden = this.#rows.length === 0;
    const names = [texts.selling.line, texts.selling.name, texts.selling.start, texts.selling.end,
      texts.selling.images, texts.selling.result];
    this.#table.replaceChildren(element('table', { className: 'table' },
      element('thead', {}, element('tr', {}, ...names.map((textContent) => (
        element('th', { scope: 'col', textContent }))))),
      element('tbody', {}, ...this.#rows.map((row) => rowOf(row, currency)))));
    if (ignored.length > 0) {
      this.#table.append(element('p', {
        className: 'note', textContent: texts.selling.columnsIgnored(ignored.join(', ')),
      }));
    }
  }

  #drawButton() {
    const { length: ready } = this.#ready;
    this.#button.hidden = ready === 0;
    setText(this.#button, texts.selling.importLots(ready, formatWhole(ready)));
  }

  #submit() {
    const rules = this.#options.read();
    const ready = this.#ready;
    if (this.#status.busy || rules === null || ready.length === 0) return;
    this.#status.follow((onRetry) => this.#import(ready, rules, onRetry), (created) => {
      this.#drawButton();
      if (this.#sale !== null) this.#model.sales.refresh();
      return texts.selling.imported(formatWhole(created), formatWhole(ready.length));
    });
  }

  // In the order of the file. Returns the number of lots that exist now.
  async #import(rows, rules, onRetry) {
    let created = 0;
    for (const row of rows) {
      showResult(row, texts.shell.sending, 'waiting');
      try {
        const images = [];
        for (const file of row.files) images.push(await this.#upload(file));
        const fields = { ...rules, ...row.fields };
        if (images.length > 0) fields.images = images;
        const { auction } = await createLot(fields, onRetry, row.key);
        this.#model.identity.addCreated(String(auction.id));
        created += 1;
        row.exists = true;
        showResult(row, texts.selling.openLot, 'done', hashOf(['auctions', String(auction.id)]));
      } catch (error) {
        if (error.status === KEY_WITH_OTHER_CONTENT) {
          created += 1;
          row.exists = true;
          showResult(row, texts.selling.exists, 'none');
          continue;
        }
        showResult(row, problemOf(error), 'refused');
        // The others would fail, too. The next attempt continues here.
        if (error instanceof RequestError && error.isTemporary) throw error;
      }
    }
    return created;
  }

  async #upload(file) {
    if (!this.#uploaded.has(file)) {
      const { large, small } = await shrinkImage(file);
      const [largeHash, smallHash] = await Promise.all(
        [large, small].map((blob) => uploadImage(blob, () => {})));
      this.#uploaded.set(file, { large: largeHash, small: smallHash });
    }
    return this.#uploaded.get(file);
  }
}

function rowOf(row, currency) {
  const { line, fields, images, problems, exists } = row;
  const { starting_bid: start, closes_at: end } = fields;
  const cell = (textContent, className = '') => element('td', { textContent, className });
  row.result = element('td', { className: 'import-result' });
  if (problems.length > 0) showResult(row, problems.join(' '), 'refused');
  else showResult(row, exists ? texts.selling.exists : texts.selling.ready, 'none');
  return element('tr', {}, cell(formatWhole(line), 'line-number'),
    element('th', {
      scope: 'row', className: 'data',
      textContent: (fields.lot_number ? `${fields.lot_number}. ` : '')
        + shortened(fields.name, TEXT_SHOWN),
    }),
    cell(start === undefined ? '' : formatMoney(start, currency), 'number'),
    cell(end === undefined ? '' : formatTime(end)),
    cell(images.length === 0 ? '' : formatWhole(images.length), 'number'), row.result);
}

// outcome: as FormStatus.show(). href: of the lot.
function showResult({ result }, words, outcome, href = null) {
  setData(result, 'outcome', outcome);
  if (href === null) setText(result, words);
  else result.replaceChildren(element('a', { href, textContent: words }));
}

function saveTemplate(now) {
  const end = localTimeOf(eveningAfter(now, DAYS)).replace('T', ' ');
  const lines = [texts.selling.templateColumns.split('|'),
    [...texts.selling.templateLot.split('|'), 120, end, 'clock-1.jpg; clock-2.jpg']];
  const csv = CSV_BEGIN + lines.map(csvLine).join('');
  saveFile(new Blob([csv], { type: 'text/csv' }), texts.selling.templateFile);
}
