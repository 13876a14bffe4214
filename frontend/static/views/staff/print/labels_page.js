// Prints the papers of lots: labels, sheets on which guests without a phone write their bids,
// display sheets, and the catalogue.

import { readCodes, readSale } from '../../../connection/reads.js';
import { CODES_A_REQUEST, LABELS_AT_ONCE } from '../../../limits.js';
import { select, textInput } from '../../../parts/controls.js';
import { element } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { finderByNumber } from '../../../parts/lot_entries.js';
import { isOpen, lotNumberOf } from '../../../state/auction.js';
import { byCatalogue } from '../../../state/list_order.js';
import { texts } from '../../../texts/staff_texts.js';
import { PageSale } from '../frame/page_sale.js';
import { lotsOf } from '../frame/sale_field.js';
import { bidSheet, catalogue, displaySheet, label } from './lot_papers.js';
import { houseLine, printForm, PrintPanel } from './print_panel.js';

const PAPERS = { labels: label, sheets: bidSheet, displays: displaySheet };

export class LabelsPage {
  #model;
  #sale;
  #kind = new Field(texts.room.print, select('kind', {
    labels: texts.room.labels, sheets: texts.room.sheets, displays: texts.room.displays,
    catalogue: texts.room.catalogue,
  }));
  #lots = new Field(texts.room.lots, textInput('lots'), texts.room.lotsHint);
  #form;
  #result = new PrintPanel(texts.room.printHint);

  constructor(model) {
    this.#model = model;
    this.#sale = new PageSale(model, () => this.draw());
    this.#form = printForm([this.#kind, this.#lots], texts.room.prepare,
      () => this.#prepare());
    this.root = element('div', { className: 'view sheet print-view' },
      this.#form.root, this.#result.root);
  }

  open(address) {
    this.#sale.open(address);
  }

  draw() {
    this.#model.backlog?.need(this.#sale.id);
  }

  #prepare() {
    this.#result.clear();
    this.#form.status.show('');
    const all = lotsOf(this.#model, this.#sale.id);
    const wanted = numbersIn(this.#lots.value, finderByNumber(all));
    if (!this.#lots.showProblem(wanted === null ? texts.room.lotsWanted : null)) return;
    const { backlog } = this.#model;
    const isLoading = !backlog?.has(this.#sale.id) && !backlog?.lacks(this.#sale.id);
    if (!this.#lots.showProblem(isLoading ? texts.room.lotsLoading : null)) return;
    const kind = this.#kind.value;
    const chosen = all
      .filter((lot) => (wanted.length === 0 ? isOpen(lot) : isAmong(lotNumberOf(lot), wanted)));
    // Only the auctioneer takes bids on a live lot.
    const fitting = chosen.filter((lot) => kind !== 'sheets' || lot.live === null);
    const lots = fitting.sort(byCatalogue).slice(0, LABELS_AT_ONCE);
    const problem = chosen.length === 0 ? texts.room.noSuchLots : texts.room.onlyLiveLots;
    if (!this.#lots.showProblem(lots.length === 0 ? problem : null)) return;
    const live = chosen.length - fitting.length;
    this.#form.status.follow(() => this.#make(kind, lots), () => [
      texts.room.prepared({ count: lots.length }),
      live > 0 ? texts.room.liveLeftOut({ count: live }) : '',
      fitting.length > lots.length ? texts.room.moreToPrint : '',
    ].filter(Boolean).join(' '));
  }

  async #make(kind, lots) {
    const { sale } = this.#sale;
    if (kind === 'catalogue') {
      this.#result.show(catalogue(lots, sale && await readSale(sale.id), this.#model), null);
      return;
    }
    const codes = await codesOf(lots);
    const nodes = lots.map((lot, i) => (
      PAPERS[kind](lot, codes[i].qr, houseLine(this.#model, sale))));
    this.#result.show(element('ol', { className: kind }, ...nodes), codes[0].link);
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
