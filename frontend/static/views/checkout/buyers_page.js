// The checkout for buyers. Typing a paddle and pressing Enter twice records the balance as paid,
// marks the lots as collected, and issues and prints the invoice. If the guest has a saved card,
// the form proposes to charge that instead.

import { changePaper, markLots } from '../../connection/staff_requests.js';
import { opened } from '../../parts/confirmation.js';
import { button, check } from '../../parts/controls.js';
import { element } from '../../parts/element.js';
import { texts } from '../../texts/staff_texts.js';
import { chargesTable, partyWords, paymentsTable } from '../settlement/bill_tables.js';
import { giftReceiptsOf, showGiftReceipts } from '../settlement/gift_receipt.js';
import { invoicePage, invoicePages, letter, printPapers } from '../settlement/papers.js';
import { codeFigure, readPaymentCodes } from '../settlement/payment_codes.js';
import { savedCardCharge, savedCardNotes } from '../bill/card_charge.js';
import { cardButtons } from '../bill/card_dialogs.js';
import { askForGiversName, askToReplaceReceipts, issueDue } from '../bill/issuing.js';
import { askForExemption, askForLine, removeButton } from '../bill/line_dialogs.js';
import { buyerNotes } from '../bill/party_notes.js';
import { PartyPage } from './party_page.js';
import {
  askForCardRefund, askForDeposit, askForRefund, refundablePayments,
} from '../bill/payment_dialogs.js';
import { reminderButton } from './reminders.js';

/** @extends {PartyPage<Invoice>} */
export class BuyersPage extends PartyPage {
  #model;

  /** @param {Model} model */
  constructor(model) {
    const collects = check('collects', texts.checkout.handOver, true);
    const prints = check('prints', texts.checkout.printInvoice, true);
    super(model, {
      page: 'checkout', list: 'invoices', title: texts.checkout.buyers, party: texts.checkout.buyer,
      none: texts.checkout.noBuyers, issueAll: texts.checkout.issueAll, mayPay: () => true,
      options: [collects, prints], notes: buyerNotes,
      doubts: (invoice) => (invoice.balance < 0 && refundablePayments(invoice).length > 0
        ? [texts.paying.recordsOnly] : []),
      usesOfExcess: (invoice) => {
        if (invoice.balance <= 0) return [];
        return takesGifts(invoice, model) ? ['donation', 'second'] : ['second'];
      },
      finish: async (paid, onRetry) => {
        const pages = [];
        for (const { paper: invoice, path } of paid) {
          if (collects.control.checked && invoice.balance <= 0) await collect(invoice, onRetry);
          if (!prints.control.checked) continue;
          const issued = await issueDue(invoice, path, onRetry);
          pages.push(invoicePage(issued, issued.documents.at(-1) ?? null, model));
        }
        if (pages.length > 0) await printPapers(pages);
      },
      charge: (invoice) => savedCardCharge(invoice, model.identity.isOperator),
      cardNotes: (invoice) => savedCardNotes(this.panel, invoice, model.identity.isOperator),
      pages: (invoice) => pagesOf(invoice, model),
      details: (invoice, path) => this.#details(invoice, path),
      actions: (invoice, path) => this.#actions(invoice, path),
    });
    this.#model = model;
    this.addAction(reminderButton((words) => this.status.show(words, 'done')));
  }

  /**
   * @param {Invoice} invoice
   * @param {string} path
   */
  #details(invoice, path) {
    const words = [texts.checkout.exempt, invoice.tax_exempt && invoice.exemption];
    const exempt = this.#check('exempt', words.filter(Boolean).join(': '), invoice.tax_exempt,
      (isOn, onRetry) => (isOn ? askForExemption(invoice, path)
        : changePaper('PATCH', path, { tax_exempt: false }, onRetry)));
    return [
      chargesTable(invoice, invoice.currency, (line) => this.#controlsOf(line, invoice, path)),
      this.#hasTax(invoice) ? exempt.root : '',
    ];
  }

  /**
   * @param {Api.InvoiceLine} line
   * @param {Invoice} invoice
   * @param {string} path
   */
  #controlsOf(line, { bidder }, path) {
    if (line.kind === 'premium') return [];
    const { auction_id: id } = line;
    if (line.kind === 'hammer' && id !== undefined) {
      const { root, control } = this.#check(`collected-${id}`,
        texts.settlement.collected, line.collected_at !== undefined,
        (collected, onRetry) => markLots([id], { bidder, collected }, onRetry));
      control.setAttribute('aria-label', `${texts.settlement.collected}: ${line.name}`);
      return [root];
    }
    return [' ', removeButton(this.panel, line, path)];
  }

  /**
   * @param {string} name
   * @param {string} words
   * @param {boolean} isOn
   * @param {(isOn: boolean, onRetry: () => void) => Promise<unknown>} send
   */
  #check(name, words, isOn, send) {
    const box = check(name, words, isOn);
    box.control.addEventListener('change', () => (
      this.panel.change((onRetry) => send(box.control.checked, onRetry))));
    return box;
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
    return [
      panel.dialogButton(texts.checkout.addLine, 'line',
        () => askForLine(invoice, path, this.#hasTax(invoice))),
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

/**
 * @param {Invoice} invoice
 * @param {() => void} onRetry
 */
function collect({ lines, bidder }, onRetry) {
  const waiting = lines.filter((line) => line.kind === 'hammer' && line.collected_at === undefined);
  const ids = waiting.flatMap((line) => line.auction_id ?? []);
  return markLots(ids, { bidder, collected: true }, onRetry);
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
