// The guest list on paper and as a file, with one row for each person, and the caterer's totals.

import { readAllParties } from '../../../connection/door.js';
import { Loader } from '../../../connection/loader.js';
import { CSV_BEGIN, csvLine } from '../../../format/csv.js';
import { button } from '../../../parts/button.js';
import { element } from '../../../parts/element.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { saveFile } from '../../../parts/save_file.js';
import { texts } from '../../../texts/staff_texts.js';
import { PageSale } from '../frame/page_sale.js';
import {
  lacksTicket, partyName, SEAT_STATES, validSeats,
} from '../guests/fields/parties.js';
import { bySurname } from './name_order.js';
import { houseLine, PrintPanel } from './print_panel.js';

/** @typedef {(string | number | null)[][]} Rows the first one has the headings */

export class GuestSheetPage {
  #model;
  #sale;
  #result = new PrintPanel(texts.door.sheetHint);
  #totals = button(texts.door.downloadTotals, () => this.#download(answerRows, 'answers'));
  root = element('div', { className: 'view sheet print-view' }, statusLine(), this.#result.root);
  #status = new FormStatus(this.root);
  /** @type {Loader<Api.Door>} */
  #loader = new Loader(readAllParties, { readsOnce: true, onData: (door) => this.#show(door) });

  actions = element('div', { className: 'page-actions' },
    button(texts.history.downloadCsv, () => this.#download(peopleRows, 'guests')), this.#totals);

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#sale = new PageSale(model);
  }

  /** @param {import('../frame/page_sale.js').Address} address */
  open(address) {
    this.#sale.open(address);
    this.#result.clear();
    this.#status.show('');
    this.#totals.hidden = !this.#sale.sale?.seat_question;
    this.#loader.start(this.#sale.id);
  }

  close() { this.#result.clear(); }

  /** @param {Api.Door} door */
  #show({ parties, counts }) {
    const { coming: expected, here: arrived } = counts;
    const { sale } = this.#sale;
    if (sale === null) return;
    this.#result.show(element('div',
      { className: 'guest-sheet', tabIndex: 0, role: 'group', ariaLabel: texts.door.sheet },
      houseLine(this.#model, sale), element('p', {}, texts.guests.people({ expected, arrived })),
      sale.seat_question ? tableOf(answerRows(parties, sale)) : '',
      tableOf(peopleRows(parties, sale))), null);
  }

  /**
   * @param {(parties: Api.DoorParty[], sale: Api.Sale) => Rows} rowsOf
   * @param {string} name
   */
  #download(rowsOf, name) {
    const { sale } = this.#sale;
    if (sale === null) return;
    this.#status.follow(() => readAllParties(sale.id), ({ parties }) => {
      saveFile(new Blob([CSV_BEGIN, ...rowsOf(parties, sale).map(csvLine)], { type: 'text/csv' }),
        `${name}-${sale.id}.csv`);
      return '';
    });
  }
}

/**
 * The people in the order of their surnames. A seat without a name follows its buyer. A buyer whose
 * tickets were all returned keeps one row, so that the door knows why she has no seat.
 * @param {Api.DoorParty[]} parties
 * @param {Api.Sale} sale
 * @returns {Rows}
 */
function peopleRows(parties, sale) {
  const { seat_question: question } = sale;
  const headings = [texts.operators.name, texts.door.host, texts.account.email,
    texts.invoice.paddle, texts.guests.table, texts.door.ticket, texts.door.payment,
    texts.guests.arrival, ...question ? [question.text] : []];
  const rows = parties.flatMap((party) => {
    const { name, email, paddle, table } = party;
    const seats = validSeats(party);
    if (seats.length === 0) {
      return [[name, '', email, paddle, table, seatlessWords(party, sale),
        party.seats[0] ? SEAT_STATES.returned : '', party.checked_in ? texts.door.here : '', '']];
    }
    return seats.map((seat, i) => [seat.name,
      seat.own && seat.name === name ? '' : partyName(party), i === 0 ? email : '',
      seat.account === null ? paddle : seat.paddle, table, seat.item_name,
      SEAT_STATES[seat.state], seat.arrived ? texts.door.here : '', seat.answer]);
  });
  return [headings, ...bySurname(rows, (row) => row[0] || row[1] || row[2])
    .map((row) => row.slice(0, headings.length))];
}

/**
 * @param {Api.DoorParty} party
 * @param {Api.Sale} sale
 */
function seatlessWords(party, sale) {
  return [party.coming && texts.guests.coming, lacksTicket(sale, party) && texts.door.noTicket,
    party.party_size && texts.guests.partyOf({ count: party.party_size }),
  ].filter(Boolean).join(', ');
}

/**
 * How many people have given each answer. Those who come without a seat eat too, and have given
 * none.
 * @param {Api.DoorParty[]} parties
 * @param {Api.Sale} sale
 * @returns {Rows}
 */
function answerRows(parties, { seat_question: question }) {
  const answers = parties.flatMap((party) => [...validSeats(party).map(({ answer }) => answer),
    ...Array.from({ length: party.coming_without_seat ?? 0 }, () => null)]);
  const totals = new Map(question?.choices?.map((choice) => [choice, 0]));
  for (const answer of answers) if (answer) totals.set(answer, (totals.get(answer) ?? 0) + 1);
  return [[question?.text ?? '', texts.door.people], ...totals,
    [texts.door.noAnswer, answers.filter((answer) => !answer).length]];
}

/** @param {Rows} rows */
function tableOf([headings, ...rows]) {
  const body = element('tbody', { className: 'data' });
  for (const cells of rows) {
    body.append(element('tr', {}, ...cells.map((cell) => element('td', {}, String(cell ?? '')))));
  }
  return element('table', {}, element('thead', {}, element('tr', {},
    ...headings.map((words) => element('th', { scope: 'col' }, String(words))))), body);
}
