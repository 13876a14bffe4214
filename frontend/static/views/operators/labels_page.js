// Prints labels for the lots, and sheets on which guests without a phone write their bids.

import { readCodes } from '../../connection/reads.js';
import { formatFullTime, formatMoney, formatWhole } from '../../format/locale.js';
import { shortened } from '../../format/text.js';
import { BID_SHEET_LINES, CODES_A_REQUEST, LABELS_AT_ONCE, TEXT_SHOWN } from '../../limits.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { qrCode } from '../../parts/qr_code.js';
import { isOpen } from '../../state/auction.js';
import { texts } from '../../texts/staff_texts.js';
import { OperatorsHead } from './operators_head.js';
import { PrintForm, PrintPanel } from './print_panel.js';

export class LabelsPage {
  title = texts.room.labels;
  #store;
  #head;
  #kind = new Field(texts.room.print, element('select', { name: 'kind' },
    element('option', { value: 'labels', textContent: texts.room.labels }),
    element('option', { value: 'sheets', textContent: texts.room.sheets })));
  #lots = new Field(texts.room.lots, element('input', { name: 'lots', autocomplete: 'off' }),
    texts.room.lotsHint);
  #form;
  #result = new PrintPanel(texts.room.printHint);

  constructor({ identity, store }) {
    this.#store = store;
    this.#head = new OperatorsHead('labels', texts.room.labels, identity);
    this.#form = new PrintForm([this.#kind, this.#lots], texts.room.prepare,
      () => this.#prepare());
    this.root = element('div', { className: 'view sheet print-view' }, this.#head.root,
      this.#form.root, this.#result.root);
  }

  open() {}
  close() {}
  tick() {}

  draw() {
    this.#head.draw();
  }

  #prepare() {
    const wanted = numbersIn(this.#lots.value);
    if (!this.#lots.showProblem(wanted === null ? texts.room.lotsWanted : null)) return;
    const lots = [...this.#store.auctions.values()]
      .filter((lot) => (wanted.length === 0 ? isOpen(lot) : isAmong(lot.lot, wanted)))
      .sort((a, b) => a.lot - b.lot).slice(0, LABELS_AT_ONCE);
    if (!this.#lots.showProblem(lots.length === 0 ? texts.room.noSuchLots : null)) return;
    this.#form.status.follow(() => codesOf(lots), (codes) => {
      const make = this.#kind.value === 'sheets' ? sheet : label;
      const nodes = lots.map((lot, i) => make(lot, codes[i].qr));
      this.#result.show(element('ol', { className: this.#kind.value }, ...nodes), codes[0].link);
      return texts.room.prepared(lots.length, formatWhole(lots.length));
    });
  }
}

async function codesOf(lots) {
  const codes = [];
  for (let from = 0; from < lots.length; from += CODES_A_REQUEST) {
    const some = lots.slice(from, from + CODES_A_REQUEST);
    codes.push(...await readCodes(some.map(({ id }) => `/lots/${id}`)));
  }
  return codes;
}

// Reads numbers and ranges, as in "1-40, 45". Returns [[from, to], …], or null for other text.
function numbersIn(text) {
  const parts = text.split(/[,;]/).map((part) => part.trim()).filter((part) => part !== '');
  const ranges = parts.map((part) => /^#?(\d+)(?:\s*[-–]\s*#?(\d+))?$/.exec(part));
  if (ranges.includes(null)) return null;
  return ranges.map(([, from, to = from]) => [Number(from), Number(to)]);
}

function isAmong(number, ranges) {
  return ranges.some(([from, to]) => from <= number && number <= to);
}

function label(lot, qr) {
  return element('li', { className: 'guest-card lot-label' },
    qrCode(qr, texts.room.codeOf(lot.lot)),
    element('div', { className: 'guest-card-words' },
      element('strong', { textContent: String(lot.lot) }), ...wordsOf(lot)));
}

function sheet(lot, qr) {
  const lines = Array.from({ length: BID_SHEET_LINES }, () => (
    element('tr', {}, element('td'), element('td'))));
  return element('li', { className: 'bid-sheet' },
    element('header', {},
      element('div', {}, element('strong', { textContent: texts.lot.number(lot.lot) }),
        ...wordsOf(lot)),
      qrCode(qr, texts.room.codeOf(lot.lot))),
    element('table', {},
      element('thead', {}, element('tr', {},
        element('th', { textContent: texts.room.sheetBidder }),
        element('th', { textContent: texts.room.sheetAmount }))),
      element('tbody', {}, ...lines)));
}

function wordsOf(lot) {
  const start = texts.room.startsAt(formatMoney(lot.starting_bid, lot.currency));
  const end = lot.closing_time > 0 ? texts.room.endsAt(formatFullTime(lot.closing_time)) : '';
  return [
    element('p', {
      className: 'lot-label-name data', textContent: shortened(lot.name, TEXT_SHOWN),
    }),
    element('p', { textContent: start }), element('p', { textContent: end }),
  ];
}
