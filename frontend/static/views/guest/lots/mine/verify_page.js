// Checks a proof in the browser, without sending it.

import { assertRequestError, read } from '../../../../connection/requests.js';
import { formatFullTime, formatMoney } from '../../../../format/locale.js';
import { shortened } from '../../../../format/text.js';
import { PROOF_FILE_BYTES, RECEIPT_FILE_BYTES, TEXT_SHOWN } from '../../../../limits.js';
import { submitButton } from '../../../../parts/button.js';
import { correctionInWords } from '../../../../parts/correction_words.js';
import { element, setText } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { FileField } from '../../../../parts/file_field.js';
import { onSubmit } from '../../../../parts/form.js';
import { showStatus, statusLine } from '../../../../parts/form_status.js';
import { VirtualList } from '../../../../parts/virtual_list.js';
import { checkChain, InvalidProof, readProof } from '../../../../state/proof_chain.js';
import { readReceipt } from '../../../../state/receipts.js';
import { statementOf } from '../../../../state/signed_receipts.js';
import { texts } from '../../../../texts/texts.js';

export class VerifyPage {
  title = texts.shell.verify;
  #file = new FileField(texts.receipts.proof, 'proof', texts.receipts.proofHint);
  #receipt = new Field(texts.receipts.receiptText, element('input', {
    name: 'receipt', autocomplete: 'off', spellcheck: false,
  }), texts.receipts.receiptHint);
  #receiptFile = new FileField(texts.receipts.receiptFile, 'receipt_file');
  #status = statusLine();
  #acts = new VirtualList(texts.receipts.acts, actRow);
  #line = element('pre', { className: 'broken-line' });
  #found = element('section', { className: 'panel', hidden: true });
  #keys = element('ul', { className: 'receipt-keys' });
  #signed = null; // the statement in the chosen file, if it is a signed receipt
  #isFileUnusable = false;

  constructor() {
    const form = element('form',
      { id: 'verify-form', className: 'stack proof-form', noValidate: true },
      this.#file.root, this.#receipt.root, this.#receiptFile.root,
      submitButton(texts.receipts.check), this.#status);
    onSubmit(form, () => this.#check());
    form.addEventListener('input', () => this.#show('', 'none'));
    this.#receiptFile.control.addEventListener('change', () => this.#takeReceipt());
    this.#acts.root.classList.add('proof-acts');
    this.#found.append(
      element('h3', { textContent: texts.receipts.content }), this.#acts.root, this.#line);
    this.root = element('div', { className: 'view sheet' },
      element('h2', { className: 'page-title', textContent: texts.shell.verify }),
      element('p', { className: 'lead', textContent: texts.receipts.verifyHint }),
      form, this.#found,
      element('section', { className: 'panel' },
        element('h3', { textContent: texts.receipts.winner }),
        element('p', { className: 'note', textContent: texts.receipts.winnerHint })),
      element('section', { className: 'panel' },
        element('h3', { textContent: texts.receipts.key }),
        element('p', { className: 'note', textContent: texts.receipts.keyHint }), this.#keys),
      element('section', { className: 'panel' },
        element('h3', { textContent: texts.receipts.limits }),
        element('p', { className: 'note', textContent: texts.receipts.limitsHint })));
  }

  async open() {
    let lines;
    try {
      const { keys } = await read('api/log/keys');
      lines = keys.map(({ fingerprint, since }) => texts.receipts.keySince({
        fingerprint: element('span', { className: 'data', textContent: fingerprint }),
        time: formatFullTime(since),
      }));
    } catch (error) {
      assertRequestError(error);
      lines = [[error.message]];
    }
    this.#keys.replaceChildren(...lines.map((parts) => element('li', {}, ...parts)));
  }

  async #takeReceipt() {
    const { file } = this.#receiptFile;
    this.#signed = null;
    this.#isFileUnusable = false;
    if (file === undefined) return;
    const text = file.size > RECEIPT_FILE_BYTES ? '' : await file.text();
    this.#signed = statementIn(text);
    const isReceipt = this.#signed !== null || readReceipt(text) !== null;
    this.#isFileUnusable = !isReceipt;
    if (!this.#receiptFile.showProblem(isReceipt ? null : texts.receipts.noReceiptInFile)) return;
    this.#receipt.control.value = this.#signed === null
      ? /index=.*/.exec(text)[0] : lastLineOf(this.#signed);
    this.#receipt.clear();
  }

  async #check() {
    const { file } = this.#file;
    const written = this.#receipt.value.trim();
    const receipt = written === '' ? null : readReceipt(written);
    const right = [
      this.#file.showProblem(problemWith(file)),
      this.#receipt.showProblem(written === '' || receipt !== null
        ? null : texts.receipts.noReceipt),
    ].every(Boolean);
    if (!right || this.#isFileUnusable) return;
    if (globalThis.crypto?.subtle === undefined) {
      this.#show(texts.receipts.insecure, 'refused');
      return;
    }
    this.#show(texts.receipts.checking, 'waiting');
    const text = await file.text();
    try {
      const lot = this.#signed?.auction_id;
      if (lot !== undefined && (readProof(text).header.object.auction_id ?? lot) !== lot) {
        throw new InvalidProof(texts.receipts.ofOtherLot);
      }
      const { auctionId, acts, head } = await checkChain(text, receipt);
      if (this.#signed !== null && !hasSigned(text, this.#signed)) {
        throw new InvalidProof(texts.receipts.notInProof);
      }
      const words = texts.receipts.holds({ lot: auctionId, count: acts, head });
      const hasReceipt = receipt !== null || this.#signed !== null;
      this.#show(hasReceipt ? `${words} ${texts.receipts.contained}` : words, 'done');
      this.#showActs(text, 0, receipt);
    } catch (error) {
      if (!(error instanceof InvalidProof)) throw error;
      this.#show(error.message, 'refused');
      if (error.act > 0) this.#showActs(text, error.act, receipt);
    }
    this.#status.scrollIntoView({ block: 'center' }); // on a phone it is behind the bottom bar
  }

  #show(words, outcome) {
    showStatus(this.#status, words, outcome);
    this.#found.hidden = true;
  }

  // broken: the first act that cannot be trusted, or 0.
  #showActs(text, broken, receipt) {
    const { acts } = readProof(text);
    const currency = /^[A-Z]{3}$/.test(acts[0].object.currency) ? acts[0].object.currency : null;
    this.#found.hidden = false;
    this.#acts.draw(acts.map(({ object }, i) => ({
      n: i + 1, object, currency, broken,
      isReceipts: (receipt !== null && String(object.index) === receipt.index)
        || Boolean(this.#signed?.sealed_bids.some((bid) => bid.time_us === object.time_us)),
    })));
    const line = acts[broken - 1]?.line;
    this.#line.hidden = line === undefined;
    setText(this.#line, shortened(line ?? '', 2 * TEXT_SHOWN));
    // Scrolls the broken act to the middle.
    const box = this.#acts.root;
    const height = box.querySelector('li')?.offsetHeight ?? 0;
    box.scrollTop = Math.max(0, broken * height - box.clientHeight / 2);
  }
}

function statementIn(text) {
  try {
    return statementOf(JSON.parse(text));
  } catch {
    return null;
  }
}

// In the form of a Gavel-Receipt header; its hash covers the earlier lines. A sealed bid has none.
function lastLineOf({ lines, hashes }) {
  const line = lines.at(-1);
  if (line === undefined) return '';
  return `index=${line.index}, time_us=${line.time_us}, hash="${hashes.at(-1)}"`;
}

// True if an intact proof has the sealed bids and the end that the house has signed.
function hasSigned(text, { sealed_bids: sealed, end }) {
  const { header, acts } = readProof(text);
  const objects = acts.map(({ object }) => object);
  const offers = objects.flatMap((act) => (Array.isArray(act.offers) ? act.offers : [act])
    .map((offer) => `${act.time_us} ${offer?.amount?.commitment}`));
  const hashes = [...objects.slice(1).map(({ before }) => before), header.object.head];
  return sealed.every((bid) => offers.includes(`${bid.time_us} ${bid.commitment}`))
    && (end === undefined || hashes.includes(end?.head));
}

function problemWith(file) {
  if (file === undefined) return texts.receipts.chooseFile;
  return file.size > PROOF_FILE_BYTES ? texts.receipts.fileTooLarge : null;
}

function actRow({ n, object, currency, broken, isReceipts }) {
  let mark = isReceipts ? texts.receipts.yours : '';
  if (broken > 0 && n === broken) mark = texts.receipts.broken;
  if (broken > 0 && n > broken) mark = texts.receipts.unchecked;
  const time = Number.isFinite(object.time_us) ? formatFullTime(object.time_us / 1e6) : '';
  const item = element('li', {},
    element('span', { className: 'proof-number', textContent: String(n) }),
    element('span', { className: 'data', textContent: wordsOf(object, currency) }),
    element('span', { className: 'proof-time', textContent: time }),
    element('span', { className: 'proof-mark', textContent: mark }));
  if (broken > 0 && n >= broken) item.dataset.outcome = 'refused';
  else if (isReceipts) item.dataset.outcome = 'done';
  return item;
}

const DONE = {
  create: texts.receipts.actCreated, edit: texts.receipts.actEdited, bids: texts.receipts.actBids,
  close: texts.receipts.actClosed, expire: texts.receipts.actExpired,
  cancel: texts.receipts.actCancelled, extend: texts.receipts.actExtended,
  settle: texts.receipts.actSettled, offer_lot: texts.receipts.actOffered,
  accept_lot: texts.receipts.actAccepted, decline_lot: texts.receipts.actDeclined,
  set_clock: texts.receipts.actClockSet, open: texts.history.eventOpened,
  pause: texts.history.eventPaused, resume: texts.receipts.actResumed,
  move_end: texts.receipts.actExtended, move: texts.receipts.actExtended,
  discard: texts.receipts.actDiscarded,
};

function wordsOf(line, currency) {
  const { act, bidder, amount, max_amount: most } = line;
  const name = typeof bidder === 'string' ? shortened(bidder, TEXT_SHOWN) : texts.receipts.somebody;
  const much = (value) => (
    Number.isFinite(value) ? formatMoney(value, currency) : texts.receipts.hidden);
  switch (act) {
    case 'bid': return most === undefined
      ? texts.receipts.actBid({ name, amount: much(amount) })
      : texts.receipts.actBidUpTo({ name, amount: much(most) });
    case 'buy_now': return texts.receipts.actBought({ name });
    case 'retract': return texts.receipts.actRetracted({ name });
    case 'correct': return correctionInWords({
      ...line, bidder: name, reason: String(line.reason), changed: Object.keys(line),
    }, currency);
    default: return DONE[act] ?? shortened(String(act ?? '–'), TEXT_SHOWN);
  }
}
