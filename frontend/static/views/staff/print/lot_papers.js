// What is printed for lots: a label, a bid sheet, a display sheet, and the catalogue.

import { formatFullMinute, formatMoney } from '../../../format/locale.js';
import { shortened } from '../../../format/text.js';
import { BID_SHEET_LINES, TEXT_SHOWN } from '../../../limits.js';
import { element } from '../../../parts/element.js';
import { factsOf } from '../../../parts/lot_notes.js';
import { paragraphsOf } from '../../../parts/paragraphs.js';
import { pictureOf } from '../../../parts/picture.js';
import { qrCode } from '../../../parts/qr_code.js';
import { saleNameOf, whenAndWhere } from '../../../parts/sale_words.js';
import { hasBids, lotNumberOf } from '../../../state/auction.js';
import { incrementAt } from '../../../state/rules.js';
import { texts } from '../../../texts/staff_texts.js';
import { fitText } from '../../common/live/lot_board.js';
import { houseLine } from './print_panel.js';

// How many characters of a lot's description fit on each kind of sheet.
const ON_BID_SHEET = 500;
const ON_DISPLAY_SHEET = 1_200;

/** @typedef {(lot: Lot, qr: Api.QrCode, head: HTMLElement) => HTMLElement} LotPaper */

/** @type {LotPaper} */
export function label(lot, qr, head) {
  return element('li', { className: 'guest-card lot-label' }, head, codeOf(lot, qr),
    element('div', { className: 'guest-card-words' },
      element('strong', { textContent: lotNumberOf(lot) }), nameOf(lot), ...termsOf(lot)));
}

/** @type {LotPaper} */
export function bidSheet(lot, qr, head) {
  const lines = Array.from({ length: BID_SHEET_LINES }, () => (
    element('tr', {}, element('td'), element('td'))));
  return element('li', { className: 'bid-sheet' }, head,
    element('header', {}, pictureOf(lot.images.at(0)?.small),
      element('div', {}, element('strong', { textContent: numberOf(lot) }), nameOf(lot),
        line(factsOf(lot)), ...termsOf(lot), line(stepWords(lot)), line(buyNowWords(lot))),
      codeOf(lot, qr)),
    line(shortened(lot.description, ON_BID_SHEET), 'print-description'),
    element('table', {},
      element('thead', {}, element('tr', {},
        element('th', { textContent: texts.room.sheetBidder }),
        element('th', { textContent: texts.room.sheetAmount }))),
      element('tbody', {}, ...lines)));
}

/** @type {LotPaper} */
export function displaySheet(lot, qr, head) {
  return element('li', { className: 'display-sheet' }, head,
    pictureOf(lot.images.at(0)?.large),
    element('div', {}, element('strong', { textContent: numberOf(lot) }), nameOf(lot),
      line(factsOf(lot)), line(shortened(lot.description, ON_DISPLAY_SHEET), 'print-description')),
    element('footer', {}, element('div', {}, ...termsOf(lot), line(buyNowWords(lot)),
      line(texts.room.scan)),
      codeOf(lot, qr)));
}

/**
 * @param {Lot[]} lots
 * @param {Api.Sale | null} sale with its description and sponsors
 * @param {Model} model
 */
export function catalogue(lots, sale, model) {
  const sponsors = sale?.sponsors ?? [];
  return element('div', { className: 'catalogue' },
    element('header', {}, houseLine(model), pictureOf(sale?.cover),
      element('strong', {
        className: 'data', textContent: sale === null ? texts.room.catalogue : saleNameOf(sale),
      }),
      line(sale === null ? '' : whenAndWhere(sale, model.house)),
      element('div', { className: 'story data' }, ...paragraphsOf(sale?.description ?? ''))),
    element('ol', {}, ...lots.map((lot) => element('li', {},
      element('div', {}, element('strong', { textContent: numberOf(lot) }), nameOf(lot),
        line(factsOf(lot)), line(lot.description, 'print-description'), ...termsOf(lot)),
      pictureOf(lot.images.at(0)?.small)))),
    sponsors.length === 0 ? '' : element('footer', {}, line(texts.event.sponsors, 'lot-label-name'),
      element('ol', { className: 'sponsors' }, ...sponsors.map(({ name, logo }) => (
        element('li', {}, element('div', {}, pictureOf(logo), line(name))))))));
}

/** @param {string} textContent */
function line(textContent, className = '') {
  return element('p', { className: `data ${className}`, textContent });
}

/** @param {Lot} lot */
function numberOf(lot) {
  return texts.lot.number({ id: lotNumberOf(lot) });
}

/** @param {Lot} lot */
function nameOf({ name }) {
  const node = line(shortened(name, TEXT_SHOWN), 'lot-label-name');
  fitText(node);
  return node;
}

/**
 * @param {Lot} lot
 * @param {Api.QrCode} qr
 */
function codeOf(lot, qr) {
  return qrCode(qr, texts.room.codeOf({ id: lotNumberOf(lot) }));
}

/**
 * A bid sheet shows only one increment: the one that applies at the starting bid.
 * @param {Lot} lot
 */
function stepWords({ starting_bid: start, rules, currency }) {
  const step = incrementAt(start, rules?.increments);
  return step === 0 ? '' : texts.room.sheetStep({ amount: formatMoney(step, currency) });
}

/** @param {Lot} lot */
function buyNowWords(lot) {
  const { buy_now_price: price, buy_now_policy: policy } = lot.rules ?? {};
  const isAlways = policy === 'always';
  if (!price || (hasBids(lot) && !lot.rules?.can_buy_now)) return '';
  return (isAlways ? texts.rules.buyNowAlways : texts.rules.buyNow)(
    { price: formatMoney(price, lot.currency) });
}

/** @param {Lot} lot */
function termsOf({ starting_bid: start, currency, closing_time: end, live }) {
  const ending = end > 0 ? texts.room.endsAt({ time: formatFullMinute(end) }) : '';
  return [line(texts.room.startsAt({ amount: formatMoney(start, currency) })),
    line(live === null ? ending : texts.lot.live)];
}
