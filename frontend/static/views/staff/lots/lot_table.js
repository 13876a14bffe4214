// The lots of a sale in a table, in which operators filter, find and select them.

import { formatPrice, formatTime, formatWhole } from '../../../format/locale.js';
import { shortened } from '../../../format/text.js';
import { TABLE_LOTS, TEXT_SHOWN } from '../../../limits.js';
import { button, check, textInput } from '../../../parts/controls.js';
import { element, setText } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { showStatus, statusLine } from '../../../parts/form_status.js';
import { ListFilter } from '../../../parts/list_filter.js';
import { pictureOf } from '../../../parts/picture.js';
import { hashOf } from '../../../parts/router.js';
import { Table } from '../../../parts/table.js';
import { displayName } from '../../../state/account_names.js';
import { hasBids, isOpen } from '../../../state/auction.js';
import { byCatalogue, matcher } from '../../../state/list_order.js';
import { isPaused, isScheduled } from '../../../state/rules.js';
import { texts } from '../../../texts/staff_texts.js';
import { stageOf, stateOf } from '../../common/lots/auction_card.js';
import { isEditable } from '../../common/lots/lot_actions.js';
import { askToChange, askToWithdraw, withdrawalWords } from './lot_changes.js';
import { saleHash } from '../frame/page_sale.js';
import { lotsOf } from '../frame/sale_field.js';

/** @type {Record<string, [string, (lot: Lot) => boolean]>} */
const FILTERS = {
  all: [texts.checkout.all, () => true],
  timed: [texts.staff.timed, (lot) => !lot.live],
  live: [texts.staff.live, (lot) => Boolean(lot.live)],
  bare: [texts.staff.noPicture, (lot) => lot.images.length === 0],
  unbid: [texts.staff.noBids, (lot) => !isScheduled(lot) && !hasBids(lot)],
};

export class LotTable {
  #model;
  #edit;
  #saleId = '';
  /** @type {Lot[]} */
  #all = [];
  /** @type {Lot[]} those that the search finds, in order */
  #found = [];
  /** @type {Set<string>} */
  #selected = new Set();
  #most = TABLE_LOTS;
  #search = new Field(texts.list.search,
    textInput('search', { type: 'search', placeholder: texts.list.search }));
  #filter = new ListFilter(FILTERS, () => this.draw());
  #selectAll = check('all', texts.staff.selectAll);
  #count = element('span', { className: 'summary-note' });
  #buttons = [
    button(texts.staff.change, () => this.#change(askToChange)),
    button(texts.staff.withdraw, () => this.#change(askToWithdraw)),
  ];
  #status = statusLine();
  #table = new Table(texts.operators.lots, [
    { name: texts.operators.lot, isHeader: true }, { name: texts.settlement.price, isNumber: true },
  ], 'lot-table');
  #more = button(texts.staff.moreLots, () => {
    this.#most += TABLE_LOTS;
    this.draw();
  });

  /** @type {string | null} its row is marked */
  editedId = null;

  /**
   * @param {Model} model
   * @param {(id: string) => void} edit
   */
  constructor(model, edit) {
    this.#model = model;
    this.#edit = edit;
    this.#search.root.firstElementChild?.classList.add('visually-hidden'); // the placeholder has it
    this.#search.control.addEventListener('input', () => this.draw());
    this.#selectAll.control.addEventListener('change', () => {
      const { checked } = this.#selectAll.control;
      this.#selected = new Set(checked ? this.#found.map(({ id }) => id) : []);
      this.draw();
    });
    this.root = element('section', { className: 'panel' },
      this.#filter.root,
      element('div', { className: 'sale-actions' },
        this.#selectAll.root, this.#count, ...this.#buttons, this.#search.root, this.#status),
      this.#table.root, this.#more);
  }

  /** @param {string} name a key of FILTERS; another name changes nothing */
  filterBy(name) {
    if (Object.hasOwn(FILTERS, name)) this.#filter.choice.value = name;
  }

  /** @param {string} saleId */
  open(saleId) {
    this.#saleId = saleId;
    this.#selected.clear();
    this.#most = TABLE_LOTS;
    this.#search.control.value = '';
    this.#filter.choice.value = 'all';
    showStatus(this.#status, '', 'none');
  }

  draw() {
    this.#all = lotsOf(this.#model, this.#saleId);
    this.root.hidden = this.#all.length === 0;
    this.#found = this.#filter.apply(this.#all).filter(matcher(this.#search.value))
      .sort(byCatalogue);
    this.#table.show(this.#found.slice(0, this.#most).map((lot) => this.#row(lot)));
    this.#more.hidden = this.#found.length <= this.#most;
    const { length } = this.#chosen;
    setText(this.#count,
      texts.staff.selected({ count: formatWhole(length), all: formatWhole(this.#found.length) }));
    for (const node of this.#buttons) node.hidden = length === 0;
    this.#count.hidden = length === 0;
    setText(this.#buttons[1], withdrawalWords(this.#model.sales.find(this.#saleId)));
    this.#selectAll.control.checked = length > 0 && length === this.#found.length;
  }

  /** @param {string | null} id */
  editableAfter(id) {
    const position = this.#found.findIndex((lot) => lot.id === id);
    return this.#found.slice(position + 1).find(isEditable)?.id ?? null;
  }

  /** @param {string | null} id */
  focus(id) {
    this.#table.focus(`link-${id}`);
  }

  /** The selected lots, without those that the search hides, which must not be changed. */
  get #chosen() { return this.#found.filter(({ id }) => this.#selected.has(id)); }

  /** @param {Lot} lot */
  #row(lot) {
    const { id, lot_number: number, currency } = lot;
    const box = element('input', {
      type: 'checkbox', name: `lot-${id}`, checked: this.#selected.has(id),
      ariaLabel: texts.lot.number({ id: number }),
      onchange: () => {
        if (!this.#selected.delete(id)) this.#selected.add(id);
        this.draw();
      },
    });
    const link = element('a', {
      className: 'data', name: `link-${id}`,
      textContent: `${number}. ${shortened(lot.name, TEXT_SHOWN)}`,
      href: isEditable(lot) ? saleHash(this.#saleId, 'lots', { lot: id })
        : hashOf(['auctions', id]),
      // Without a navigation, the list keeps its place.
      onclick: (event) => {
        if (!isEditable(lot) || event.ctrlKey || event.metaKey) return;
        event.preventDefault();
        showStatus(this.#status, '', 'none');
        this.#edit(id);
      },
    });
    const facts = [lot.category, hasBids(lot) && displayName(lot.highest_bidder, lot.sale_id),
      endOf(lot)].filter(Boolean).join(' · ');
    return this.#table.row(id, [
      element('div', {}, box,
        element('span', { className: 'thumbnail' }, pictureOf(lot.images[0]?.small)),
        element('div', {}, link, element('small', { className: 'data' }, facts)),
        lot.live ? element('span', { className: 'chip' }, texts.staff.live) : ''),
      formatPrice(lot.rules?.price ?? lot.current_bid, currency),
    ], id === this.editedId ? 'edited' : '');
  }

  /** @param {typeof askToChange} ask */
  async #change(ask) {
    const result = await ask(this.#model, this.#chosen);
    if (result === null) return;
    showStatus(this.#status, result.words, result.refused.length > 0 ? 'refused' : 'done');
    this.#selected = new Set(result.refused);
    this.draw();
    this.#selectAll.control.focus();
  }
}

/** @param {Lot} lot */
function endOf(lot) {
  if (!isOpen(lot)) return stateOf(lot);
  if (isPaused(lot)) return texts.staff.paused;
  if (lot.live) return isScheduled(lot) ? '' : stageOf(lot);
  return lot.closing_time > 0 ? formatTime(lot.closing_time) : '';
}
