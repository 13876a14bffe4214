// Places many bids on one lot, from text or a file. It shows a preview first, then a result for
// each line.

import { findBidder } from '../../../../connection/paddles.js';
import { placeBids, reasonOfBulkResult } from '../../../../connection/writes.js';
import { decimalSignIn, decimalSignOf, readAmount } from '../../../../format/amounts.js';
import { UNREADABLE } from '../../../../format/file_text.js';
import { formatMoney, formatWhole } from '../../../../format/locale.js';
import { readCsv } from '../../../../format/sheets/csv_lines.js';
import { bytesOf, shortened } from '../../../../format/text.js';
import {
  BIDDER_BYTES, BULK_BIDS_A_REQUEST, BULK_FILE_BYTES, BULK_LINES, TEXT_SHOWN,
} from '../../../../limits.js';
import { choiceButtons } from '../../../../parts/amount_field.js';
import { AuctionPicker } from '../../../../parts/auction_picker.js';
import { element, setText } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { FileField } from '../../../../parts/file_field.js';
import { FormStatus, statusLine } from '../../../../parts/form_status.js';
import { VirtualList } from '../../../../parts/virtual_list.js';
import { isOpen } from '../../../../state/auction.js';
import { texts } from '../../../../texts/staff_texts.js';
import { EncodingQuestion } from '../../import/files/encoding_question.js';
import { quoteProblemOf } from '../../import/cells/quote_problem.js';

export class BulkForm {
  #store;
  #identity;
  #picker;
  #lines = new Field(texts.selling.bids, element('textarea', {
    className: 'bulk-lines', name: 'lines', rows: 6, spellcheck: false,
    placeholder: 'alice, 60\nbob, 72.50',
  }), texts.selling.bidsHint);
  #file = new FileField(texts.selling.csvFile, 'file');
  #encoding = new EncodingQuestion();
  #button = element('button', { className: 'button button-primary' });
  #list = new VirtualList(texts.selling.lines, rowOf);
  // Asks for the decimal sign if all amounts are like 1.250.
  #question = element('p', { hidden: true });
  #decimal = null; // the user's answer
  #status;
  #rows = []; // { line, bidder, amount, shown, problem, outcome }

  constructor({ store, identity }) {
    this.#store = store;
    this.#identity = identity;
    if (!identity.isOpenMode) this.#lines.control.placeholder = '42, 60\n57, 72.50';
    this.#picker = new AuctionPicker(store, {
      label: texts.selling.lot, hint: texts.selling.lotHint, accepts: isOpen,
    });
    const status = statusLine();
    this.#list.root.classList.add('bulk-rows');
    this.root = element('form', { id: 'bulk-form', noValidate: true, autocomplete: 'off' },
      this.#picker.root, this.#lines.root, this.#file.root, this.#encoding.root,
      this.#list.root, this.#question,
      element('div', { className: 'form-end' }, this.#button, status));
    this.#status = new FormStatus(this.root);
    this.#picker.input.addEventListener('input', () => this.#preview());
    this.#lines.control.addEventListener('input', () => this.#preview());
    this.#file.control.addEventListener('change', () => this.#takeFile());
    this.root.addEventListener('submit', (event) => {
      event.preventDefault();
      this.#submit();
    });
    this.#preview();
  }

  choose(auctionId) {
    this.#picker.id = auctionId;
    this.#preview();
  }

  #preview() {
    if (this.#status.busy) return;
    const { lines } = readCsv(this.#lines.value, BULK_LINES);
    this.#lines.showProblem(lines.length <= BULK_LINES ? null
      : texts.selling.importLinesMost({ most: formatWhole(BULK_LINES) }));
    const read = lines.slice(0, BULK_LINES);
    const currency = this.#store.auction(this.#picker.id)?.currency ?? null;
    const decimal = decimalSignIn(read.map(({ cells }) => cells[1] ?? '')) ?? this.#decimal;
    this.#rows = read.map((line) => readLine(line, this.#identity, { currency, decimal }));
    this.#ask(currency);
    this.#status.show('');
    this.#draw();
  }

  // One answer is for all lines.
  #ask(currency) {
    const unclear = this.#rows.find(({ choices }) => choices !== undefined);
    this.#question.hidden = unclear === undefined;
    if (unclear === undefined) return;
    const { shown: text, problem, choices } = unclear;
    this.#question.replaceChildren(`${text}: ${problem} `,
      ...choiceButtons(choices, currency, (chosen) => {
        this.#decimal = decimalSignOf(text, currency, chosen);
        this.#preview();
        this.#button.focus();
      }));
  }

  #draw() {
    const ready = this.#rows.filter(({ problem }) => problem === null).length;
    const left = this.#rows.length - ready;
    this.#list.root.hidden = this.#rows.length === 0;
    this.#list.draw([...this.#rows]);
    setText(this.#button, texts.selling.placeBids({ count: ready }));
    this.#lines.setHint(left === 0 ? texts.selling.bidsHint
      : texts.selling.linesLeft({ count: left }));
  }

  async #takeFile() {
    const { file } = this.#file;
    if (file === undefined || this.#status.busy) return;
    if (file.size > BULK_FILE_BYTES) {
      const megabytes = formatWhole(BULK_FILE_BYTES / 1024 / 1024);
      this.#file.showProblem(texts.selling.fileTooLarge({ megabytes }));
      return;
    }
    const text = await this.#encoding.read(file);
    if (text === null || this.#status.busy) return;
    this.#decimal = null;
    this.#lines.control.value = text;
    this.#preview();
  }

  #submit() {
    const { id } = this.#picker;
    const ready = this.#rows.filter(({ problem }) => problem === null);
    const right = [
      this.#picker.showProblem(id ? null : texts.selling.lotWanted),
      this.#lines.showProblem(ready.length > 0 ? null : texts.selling.bidsWanted),
    ].every(Boolean);
    if (!right) return;
    this.#status.follow((onRetry) => this.#place(id, ready, onRetry), (accepted) => (
      texts.selling.bidsAccepted({
        accepted: formatWhole(accepted), all: ready.length,
      })));
  }

  // Sends the bids in order, BULK_BIDS_A_REQUEST at a time.
  async #place(id, ready, onRetry) {
    const bidders = new Map();
    const saleId = this.#store.auction(id)?.sale_id ?? null;
    for (const { bidder } of ready) {
      if (!bidders.has(bidder)) bidders.set(bidder,
        await findBidder(this.#identity, bidder, saleId));
    }
    let accepted = 0;
    for (const row of ready) row.outcome = null;
    for (let from = 0; from < ready.length; from += BULK_BIDS_A_REQUEST) {
      const rows = ready.slice(from, from + BULK_BIDS_A_REQUEST);
      const bids = rows.map(({ bidder, amount }) => ({ bidder: bidders.get(bidder), amount }));
      const answer = await placeBids(id, bids, onRetry);
      accepted += answer.accepted;
      rows.forEach((row, i) => { row.outcome = outcomeOf(answer.results?.[i]); });
      this.#list.draw([...this.#rows]);
    }
    return accepted;
  }
}

// An amount with a comma must be quoted, otherwise it is read as two cells.
function readLine(line, identity, notation) {
  const { number, cells, quoteError } = line;
  const [written = '', text = '', ...more] = cells;
  const account = identity.readBidder(written);
  const bidder = account ?? written;
  const { amount, problem, choices } = readAmount(text, notation);
  const row = {
    line: number, bidder, amount, outcome: null, problem: problem ?? null, choices,
    shown: amount === undefined ? text : formatMoney(amount, notation.currency),
  };
  if (quoteError) row.problem = quoteProblemOf(line);
  else if (bidder.includes(UNREADABLE)) row.problem = texts.importing.unreadable;
  else if (bidder === '') row.problem = texts.selling.noBidder;
  else if (account === null) row.problem = texts.selling.sellerWanted;
  else if (bytesOf(bidder).length > BIDDER_BYTES) row.problem = texts.selling.tooLong;
  else if (text === '') row.problem = texts.selling.noAmount;
  else if (more.some((cell) => cell !== '')) {
    row.problem = texts.selling.tooManyValues;
  }
  return row;
}

function outcomeOf(result) {
  if (result === undefined) return { accepted: false, words: texts.errors.unanswered };
  const accepted = result.status === 200;
  return { accepted, words: accepted ? texts.selling.accepted : reasonOfBulkResult(result) };
}

function rowOf({ line, bidder, shown, problem, outcome }) {
  const words = problem ?? outcome?.words ?? texts.selling.ready;
  const item = element('li', {},
    element('span', { className: 'line-number', textContent: formatWhole(line) }),
    element('span', { className: 'bid-bidder data', textContent: shortened(bidder, TEXT_SHOWN) }),
    element('span', { className: 'bid-amount data', textContent: shortened(shown, 40) }),
    element('span', { className: 'bulk-outcome', textContent: words, title: words }));
  if (problem !== null) item.dataset.outcome = 'refused';
  else if (outcome !== null) item.dataset.outcome = outcome.accepted ? 'done' : 'refused';
  return item;
}
