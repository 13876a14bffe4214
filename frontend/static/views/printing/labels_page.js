// Prints labels for the lots, and sheets on which guests without a phone write their bids.

import { readCodes } from '../../connection/reads.js';
import { formatFullTime, formatMoney } from '../../format/locale.js';
import { shortened } from '../../format/text.js';
import { BID_SHEET_LINES, CODES_A_REQUEST, LABELS_AT_ONCE, TEXT_SHOWN } from '../../limits.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { finderByNumber } from '../../parts/lot_entries.js';
import { pathOf } from '../../parts/lot_image.js';
import { qrCode } from '../../parts/qr_code.js';
import { isOpen, lotNumberOf } from '../../state/auction.js';
import { byCatalogue } from '../../state/list_order.js';
import { incrementAt } from '../../state/rules.js';
import { texts } from '../../texts/staff_texts.js';
import { PageSale } from '../frame/page_sale.js';
import { lotsOf } from '../frame/sale_field.js';
import { houseLine, PrintForm, PrintPanel } from './print_panel.js';

export class LabelsPage {
  #model;
  #sale;
  #kind = new Field(texts.room.print, element('select', { name: 'kind' },
    element('option', { value: 'labels', textContent: texts.room.labels }),
    element('option', { value: 'sheets', textContent: texts.room.sheets })));
  #lots = new Field(texts.room.lots, element('input', { name: 'lots', autocomplete: 'off' }),
    texts.room.lotsHint);
  #form;
  #result = new PrintPanel(texts.room.printHint);

  constructor(model) {
    this.#model = model;
    this.#sale = new PageSale(model, () => this.draw());
    this.#form = new PrintForm([this.#kind, this.#lots], texts.room.prepare,
      () => this.#prepare());
    this.root = element('div', { className: 'view sheet print-view' },
      this.#form.root, this.#result.root);
  }

  open(address) {
    this.#sale.open(address);
  }

  close() {}
  tick() {}

  draw() {
    this.#model.backlog?.need(this.#sale.id);
  }

  #prepare() {
    const all = lotsOf(this.#model, this.#sale.id);
    const wanted = numbersIn(this.#lots.value, finderByNumber(all));
    if (!this.#lots.showProblem(wanted === null ? texts.room.lotsWanted : null)) return;
    const { backlog } = this.#model;
    const isLoading = !backlog?.has(this.#sale.id) && !backlog?.lacks(this.#sale.id);
    if (!this.#lots.showProblem(isLoading ? texts.room.lotsLoading : null)) return;
    const lots = all
      .filter((lot) => (wanted.length === 0 ? isOpen(lot) : isAmong(lotNumberOf(lot), wanted)))
      .sort(byCatalogue).slice(0, LABELS_AT_ONCE);
    if (!this.#lots.showProblem(lots.length === 0 ? texts.room.noSuchLots : null)) return;
    this.#form.status.follow(() => codesOf(lots), (codes) => {
      const make = this.#kind.value === 'sheets' ? sheet : label;
      const nodes = lots.map((lot, i) => make(lot, codes[i].qr, this.#model));
      this.#result.show(element('ol', { className: this.#kind.value }, ...nodes), codes[0].link);
      return texts.room.prepared({ count: lots.length });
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

// Reads numbers and ranges, as in "1-40, 45A". Returns [{ from, to } or { number }, …], or null for
// other text. The number of a lot that find() knows is never a list or a range.
function numbersIn(text, find) {
  const parts = (find(text) === undefined ? text.split(/[,;]/) : [text])
    .map((part) => part.trim()).filter((part) => part !== '');
  const wanted = parts.map((part) => {
    if (find(part) !== undefined) return { number: lotNumberOf(find(part)) };
    const [, from, to] = /^#?(\d+)\s*[-–]\s*#?(\d+)$/.exec(part) ?? [];
    if (from !== undefined) return { from: Number(from), to: Number(to) };
    return /^\S*\d\S*$/.test(part) ? { number: part } : null;
  });
  return wanted.includes(null) ? null : wanted;
}

// 12A is in a range that has 12.
function isAmong(text, wanted) {
  const whole = parseInt(text, 10);
  return wanted.some(({ from, to, number }) => (
    number === text || (from <= whole && whole <= to)));
}

function label(lot, qr, model) {
  const number = lotNumberOf(lot);
  return element('li', { className: 'guest-card lot-label' },
    qrCode(qr, texts.room.codeOf({ id: number })),
    element('div', { className: 'guest-card-words' }, houseLine(model),
      element('strong', { textContent: number }), ...wordsOf(lot)));
}

function sheet(lot, qr, model) {
  const number = lotNumberOf(lot);
  const picture = lot.images.slice(0, 1).map(({ small }) => (
    element('img', { src: pathOf(small), alt: '' })));
  const lines = Array.from({ length: BID_SHEET_LINES }, () => (
    element('tr', {}, element('td'), element('td'))));
  return element('li', { className: 'bid-sheet' },
    element('header', {}, ...picture,
      element('div', {}, houseLine(model),
        element('strong', { textContent: texts.lot.number({ id: number }) }), ...wordsOf(lot),
        element('p', { textContent: stepWords(lot) })),
      qrCode(qr, texts.room.codeOf({ id: number }))),
    element('table', {},
      element('thead', {}, element('tr', {},
        element('th', { textContent: texts.room.sheetBidder }),
        element('th', { textContent: texts.room.sheetAmount }))),
      element('tbody', {}, ...lines)));
}

// Paper has one step: that at the starting bid.
function stepWords({ starting_bid: start, rules, currency }) {
  const step = incrementAt(start, rules?.increments);
  return step === 0 ? '' : texts.room.sheetStep({ amount: formatMoney(step, currency) });
}

function wordsOf(lot) {
  const start = texts.room.startsAt({ amount: formatMoney(lot.starting_bid, lot.currency) });
  const end = lot.closing_time > 0 ? texts.room.endsAt({ time: formatFullTime(lot.closing_time) })
    : '';
  return [
    element('p', {
      className: 'lot-label-name data', textContent: shortened(lot.name, TEXT_SHOWN),
    }),
    element('p', { textContent: start }), element('p', { textContent: end }),
  ];
}
