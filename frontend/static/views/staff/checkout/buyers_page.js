// The checkout for buyers. Typing a paddle and pressing Enter twice records the balance as paid,
// marks the lots as collected, and issues and prints the invoice. If the guest has a saved card,
// the form proposes to charge that instead.

import { readList } from '../../../connection/lists.js';
import { changePaper, markLots } from '../../../connection/staff_requests.js';
import { opened } from '../../../parts/confirmation.js';
import { button, check } from '../../../parts/controls.js';
import { element, setText } from '../../../parts/element.js';
import { texts } from '../../../texts/staff_texts.js';
import { printLabels } from './parcels/parcel_labels.js';
import { parcelChip, parcelNote } from './parcels/parcel_note.js';
import { moneyOf, partyWords, paymentsTable } from '../../common/bill/bill_tables.js';
import { giftReceiptsOf, showGiftReceipts } from '../../common/bill/gift_receipt.js';
import { invoicePage, invoicePages, letter, printPapers } from '../../common/bill/papers.js';
import { codeFigure, readPaymentCodes } from '../../common/bill/payment_codes.js';
import { chargeLines } from './bill/bill_lines.js';
import { savedCardCharge, savedCardNotes } from './bill/card_charge.js';
import { cardButtons } from './bill/card_dialogs.js';
import { askForGiversName, askToReplaceReceipts, issueDue } from './bill/issuing.js';
import { askForExemption, askForLine, removeButton } from './bill/line_dialogs.js';
import { isFree, unitsLeft } from './bill/reduced_line.js';
import { buyerNotes } from './bill/party_notes.js';
import { PartyPage } from './party_page.js';
import {
  askForCardRefund, askForDeposit, askForRefund, refundablePayments, undecidedRefundNote,
} from './bill/payment_dialogs.js';
import { billLines, saveLines } from './csv_files.js';
import { OfferList } from './offers.js';
import { OpenBills } from './open_bills.js';

/** @typedef {Party & Pick<Api.Invoice, 'overview' | 'delivery'>} Listed */

/** @type {Record<string, [string, (invoice: Listed) => boolean]>} */
const FILTERS = {
  pay: [texts.checkout.toPay, ({ balance }) => balance !== 0],
  collect: [texts.checkout.toCollect, ({ overview, delivery }) => (
    Boolean(overview?.uncollected_lots) && delivery?.method !== 'deliver')],
  send: [texts.checkout.toSend, ({ delivery }) => (
    delivery?.state === 'needs_postage' || delivery?.state === 'to_send')],
  unchosen: [texts.parcels.unchosen, ({ delivery }) => delivery?.state === 'unchosen'],
  sent: [texts.parcels.sent, ({ delivery }) => Boolean(delivery?.parcels.length)],
};

/** @extends {PartyPage<Invoice>} */
export class BuyersPage extends PartyPage {
  #model;
  #openBills;
  #offers;
  /** @type {Api.Invoice[]} without their lines */
  #invoices = [];
  #csv = element('a', { className: 'button', download: 'settlement.csv' }, texts.checkout.lotsCsv);
  #labels = button('', () => printLabels(this.#invoices.filter(isReadyToSend), this.#model.house));

  /** @param {Model} model */
  constructor(model) {
    const collects = check('collects', texts.checkout.handOver, true);
    const prints = check('prints', texts.checkout.printInvoice, true);
    /** @type {(invoice: Paper, way: import('./bill/party_panel.js').Way) => boolean} */
    const handsOver = (invoice, way) => collects.control.checked && isAtDesk(invoice, way);
    super(model, {
      page: 'checkout', list: 'invoices', title: texts.checkout.buyers, party: texts.checkout.buyer,
      none: texts.checkout.noBuyers, issueAll: texts.checkout.issueAll, mayPay: () => true,
      progress: texts.checkout.progress, methods: ['cash', 'card', 'transfer', 'cheque', 'other'],
      options: [collects, prints], filters: FILTERS,
      notes: (invoice) => [...undecidedRefundNote(this.panel, invoice),
        ...parcelNote(this.panel, invoice, this.#invoices), ...buyerNotes(invoice)],
      describe: (invoices) => this.#describe(/** @type {Api.Invoice[]} */ (invoices)),
      doubts: (invoice) => (invoice.balance < 0 && refundablePayments(invoice).length > 0
        ? [texts.paying.recordsOnly] : []),
      usesOfExcess: (invoice) => {
        if (invoice.balance <= 0) return [];
        return takesGifts(invoice, model) ? ['donation', 'second'] : ['second'];
      },
      outlook: (invoice, way) => {
        if (waitingLots(invoice).length === 0 || (way.method === '' && invoice.balance !== 0)) {
          return '';
        }
        if (!handsOver(invoice, way)) return texts.checkout.wontCollect;
        return invoice.balance > 0 ? texts.checkout.willCollect : texts.checkout.finishCollects;
      },
      lotsToHandOver: (invoice, way) => (handsOver(invoice, way) ? waitingLots(invoice) : []),
      finish: async (paid, way, onRetry) => {
        const pages = [];
        for (const { paper: invoice, path } of paid) {
          if (handsOver(invoice, way) && invoice.balance <= 0) {
            await markLots(waitingLots(invoice), { bidder: invoice.bidder, collected: true },
              onRetry);
          }
          // The invoice waits for the last part of a split payment.
          if (!prints.control.checked || invoice.balance !== 0) continue;
          const issued = await issueDue(invoice, path, onRetry);
          pages.push(invoicePage(issued, issued.documents.at(-1) ?? null, model));
        }
        if (pages.length > 0) await printPapers(pages);
      },
      charge: (invoice) => savedCardCharge(invoice, model.identity.isOperator),
      cardNotes: (invoice) => savedCardNotes(this.panel, invoice, model.identity.isOperator),
      pages: (invoice) => pagesOf(invoice, model),
      lines: (invoice, path) => (
        chargeLines(invoice, model, (line) => this.#actionsOnLine(line, invoice, path))),
      foot: (invoice, path) => this.#foot(invoice, path),
      actions: (invoice, path) => this.#actions(invoice, path),
    });
    this.#model = model;
    this.#openBills = new OpenBills(model, (areOutdated) => {
      if (areOutdated) this.refresh();
      this.drawList();
    });
    this.#offers = new OfferList(model);
    this.list.append(this.#openBills.root);
    this.list.firstElementChild?.append(this.#offers.root);
    this.files.append(this.#labels, button(texts.settlement.csv, () => this.#saveBills()),
      this.#csv);
  }

  /** @param {import('../frame/page_sale.js').Address} address */
  open(address) {
    this.#csv.href = `api/settlement?format=csv&sale_id=${address.saleId}`;
    this.#offers.open(address.saleId, address.query.get('show') === 'offers');
    return super.open(address);
  }

  draw() {
    super.draw();
    this.#offers.drawNames();
  }

  #saveBills() {
    this.status.follow(async () => {
      /** @type {Api.Invoices} */
      const { invoices } = await readList(`${this.path}?lines=0`, ['invoices']);
      saveLines(billLines(invoices), texts.checkout.billsFile);
    }, () => '');
  }

  /** @param {Api.Invoice[]} invoices */
  #describe(invoices) {
    this.#invoices = invoices;
    const count = invoices.filter(isReadyToSend).length;
    setText(this.#labels, texts.parcels.print({ count }));
    this.#labels.hidden = count === 0;
    const steps = this.#openBills.draw(invoices.length === 0 ? null : this.sale, invoices);
    return (/** @type {Listed} */ { bidder, overview, delivery }) => {
      const { lots = 0, gifts = 0 } = overview ?? {};
      const { problem, state } = steps.get(bidder) ?? {};
      const detail = [lots && texts.checkout.lots({ count: lots }),
        gifts && texts.checkout.gifts({ count: gifts }), problem].filter(Boolean).join(' · ');
      return { detail, state: parcelChip(delivery) ?? state };
    };
  }

  /**
   * @param {Invoice} invoice
   * @param {string} path
   */
  #foot(invoice, path) {
    const { total, paid, currency, tax_exempt: isExempt, exemption } = invoice;
    const add = this.panel.dialogButton(texts.checkout.addLine, 'line',
      () => askForLine(invoice, path, this.#hasTax(invoice)));
    return [Object.assign(add, { className: 'link-button' }),
      element('small', { className: 'data' }, [
        isExempt && [texts.checkout.exempt, exemption].filter(Boolean).join(': '),
        paid !== 0 && texts.checkout.sums(
          { total: moneyOf(total, currency), paid: moneyOf(paid, currency) }),
      ].filter(Boolean).join(' · '))];
  }

  /**
   * @param {Api.InvoiceLine} line
   * @param {Invoice} invoice
   * @param {string} path
   * @returns {import('./bill/bill_lines.js').Actions}
   */
  #actionsOnLine(line, invoice, path) {
    const { panel } = this;
    const { kind, auction_id: lot = '' } = line;
    const marks = { bidder: invoice.bidder, collected: line.collected_at === undefined };
    const reduce = isFree(line) ? texts.ticketing.takeBack : texts.checkout.giveDiscount;
    const isReturned = isFree(line) && unitsLeft(invoice.lines, line) === 0;
    return [
      kind !== 'hammer' ? ''
        : button(marks.collected ? texts.checkout.markCollected : texts.checkout.markWaiting,
          () => panel.change((onRetry) => markLots([lot], marks, onRetry))),
      kind === 'discount' || isReturned ? '' : panel.dialogButton(reduce, 'discount',
        () => askForLine(invoice, path, this.#hasTax(invoice), line)),
      kind === 'hammer' || kind === 'premium' ? '' : removeButton(panel, invoice, line, path),
    ];
  }

  /**
   * @param {Invoice} invoice
   * @param {string} path
   */
  #actions(invoice, path) {
    const { panel } = this;
    const { payment_link: link, iban } = this.#model.house.profile;
    const hasCodes = invoice.balance > 0 && !invoice.rehearsal
      && (link !== '' || (iban !== '' && invoice.currency === 'EUR'));
    const codes = button(texts.checkout.showCodes, () => panel.change(() => showCodes(invoice)));
    const receipt = button(texts.items.receipt, () => showGiftReceipts(invoice, this.#model));
    const receipts = giftReceiptsOf(invoice);
    const exempt = invoice.tax_exempt
      ? button(texts.checkout.endExemption, () => panel.change(
        (onRetry) => changePaper('PATCH', path, { tax_exempt: false }, onRetry)))
      : panel.dialogButton(texts.checkout.exempt, 'exempt', () => askForExemption(invoice, path));
    return [
      this.#hasTax(invoice) ? exempt : '',
      invoice.waiting_gift === undefined ? ''
        : panel.dialogButton(texts.work.enterName, 'giver', askForGiversName),
      receipts.length > 0 ? Object.assign(receipt, { name: 'receipt' }) : '',
      receipts.some(({ gift }) => gift > 0) && invoice.merged_into === undefined
        ? panel.dialogButton(texts.checkout.reissue, 'reissue', askToReplaceReceipts) : '',
      hasCodes ? Object.assign(codes, { name: 'codes' }) : '',
      panel.paymentButton(texts.paying.deposit, 'deposit', askForDeposit),
      refundablePayments(invoice).length === 0 ? ''
        : panel.dialogButton(texts.paying.refund, 'card-refund', askForCardRefund),
      invoice.paid > 0 ? panel.paymentButton(texts.checkout.refund, 'reverse', askForRefund) : '',
      ...cardButtons(panel, invoice, this.#model.identity.isOperator),
    ];
  }

  /** @param {Invoice} invoice */
  #hasTax({ sale_id: saleId, tax, tax_exempt: isExempt }) {
    const fees = this.#model.sales.find(saleId)?.fees ?? {};
    return isExempt || tax !== 0 || Boolean(fees.premium_tax_percent || fees.hammer_tax_percent);
  }
}

/**
 * A sale does not say whether it is for a charity. One with a buyer's premium counts as commercial,
 * unless it has items, the bill has a donation, or the house has a text for gift receipts.
 * @param {Invoice} invoice
 * @param {Model} model
 */
function takesGifts({ sale_id: saleId, premium, lines }, { sales, house }) {
  return premium === 0 || Boolean(sales.find(saleId)?.item_count)
    || lines.some(({ kind }) => kind === 'donation') || Boolean(house.profile.gift_receipt_text);
}

/**
 * A deposit without purchases has no invoice, so the guest gets a confirmation of the payment.
 * @param {Invoice} invoice
 * @param {Model} model
 */
function pagesOf(invoice, model) {
  const pages = invoicePages(invoice, model);
  if (pages.length > 0 || invoice.payments.length === 0) return pages;
  return [letter(model, {
    title: texts.paying.depositPaper, paper: invoice, to: invoice,
    facts: [[texts.invoice.reference, invoice.reference]],
  }, paymentsTable(invoice, model))];
}

/** @param {Api.Invoice} invoice */
function isReadyToSend({ delivery, balance }) {
  return delivery?.state === 'to_send' && balance <= 0;
}

/** @param {Paper} invoice */
function waitingLots({ lines }) {
  return lines.filter((line) => line.kind === 'hammer' && line.collected_at === undefined)
    .flatMap((line) => line.auction_id ?? []);
}

/**
 * Whether a payment shows that the buyer is at the desk, and takes her lots with her. Without a
 * method, the desk has pressed Finish in order to hand them over.
 * @param {Paper} invoice
 * @param {import('./bill/party_panel.js').Way} way
 */
function isAtDesk({ delivery }, { method, received_on: day }) {
  if (delivery?.method === 'deliver') return false;
  if (method === 'saved_card' || method === 'cheque') return !day && delivery?.method !== null;
  return method !== 'transfer' && method !== 'other';
}

/**
 * Shows the payment codes for the buyer to scan. Resolves once they are shown, or with a message if
 * there are none.
 * @param {Invoice} invoice
 */
async function showCodes(invoice) {
  const codes = await readPaymentCodes(invoice);
  if (codes.length === 0) return texts.checkout.noCodes;
  const dialog = element('dialog', { className: 'dialog', ariaLabel: partyWords(invoice) },
    element('form', { method: 'dialog' },
      element('h2', { className: 'data', textContent: partyWords(invoice) }),
      ...codes.map(codeFigure),
      element('button', { className: 'button', textContent: texts.operators.closeDialog })));
  opened(dialog);
  return '';
}
