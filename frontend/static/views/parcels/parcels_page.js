// The winners of a sale with delivery: their choices, the postage, the addresses to print, and the
// parcels that were sent.

import { answerAt, Loader } from '../../connection/loader.js';
import { assertRequestError, readTagged } from '../../connection/requests.js';
import { paperPath, salePath } from '../../connection/writes.js';
import { INVOICES_POLL_MS } from '../../limits.js';
import { button } from '../../parts/button.js';
import { element, setText } from '../../parts/element.js';
import { FormStatus, statusLine } from '../../parts/form_status.js';
import { dataText, Table } from '../../parts/table.js';
import { texts } from '../../texts/staff_texts.js';
import { PageSale, partyHash } from '../frame/page_sale.js';
import { lineWords, moneyOf, partyWords } from '../settlement/bill_tables.js';
import { choiceButtons, sentWords } from '../settlement/delivery.js';
import { clearPapers, printPapers, saleWords, textBlock } from '../settlement/papers.js';
import { askForPostage, askToSend, movedWords, unpaidWords } from './parcel_dialogs.js';

/** @typedef {With<Api.Invoice, 'delivery'>} Buyer */
/** @typedef {import('./parcel_dialogs.js').ReadInvoice} ReadInvoice */

/** @type {Api.DeliveryState[]} the desk's work first */
const ORDER = ['needs_postage', 'to_send', 'unchosen', 'collect', 'done'];

export class ParcelsPage {
  #model;
  #sale;
  /** @type {Loader<Api.Invoices>} */
  #loader = new Loader(
    answerAt((id) => `${salePath(id)}/invoices?lines=0`, 'invoices', ['invoices']),
    { pauseMs: INVOICES_POLL_MS, onData: ({ invoices }) => this.#show(invoices.filter(isListed)) });
  /** @type {Buyer[] | null} null until they are read */
  #buyers = null;
  #isAsking = false;
  #notInvoiced = element('p', { className: 'note' });
  #messages = element('div', {}, this.#notInvoiced, statusLine());
  #status = new FormStatus(this.#messages);
  #empty = element('p', { className: 'empty', hidden: true, textContent: texts.parcels.none });
  #table = new Table(texts.parcels.title, [
    { name: texts.checkout.buyer, isHeader: true }, { name: texts.operators.lots },
    { name: texts.parcels.goesTo }, { name: texts.parcels.postage },
    { name: texts.operators.state },
  ]);

  actions = button('', () => this.#print());
  root = element('div', { className: 'view sheet parcels' },
    this.#messages, this.#empty, this.#table.root);

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#sale = new PageSale(model, () => this.#show(null));
  }

  /** @param {{saleId: string | null}} address */
  open(address) {
    this.#sale.open(address);
    this.#loader.start(this.#sale.id);
  }

  close() {
    clearPapers();
  }

  #afterDialog() {
    this.#loader.refresh();
    this.#model.openWork?.refresh();
  }

  /** @param {Buyer[] | null} buyers */
  #show(buyers) {
    const rank = (/** @type {Buyer} */ { delivery }) => ORDER.indexOf(delivery.state);
    this.#buyers = buyers?.sort((a, b) => rank(a) - rank(b)) ?? null;
    const count = this.#ready.length;
    setText(this.actions, texts.parcels.print({ count }));
    this.actions.hidden = count === 0;
    this.#empty.hidden = buyers?.length !== 0;
    this.#table.root.hidden = !buyers?.length;
    this.#table.show((buyers ?? []).map((buyer) => this.#rowOf(buyer)));
    const untold = (buyers ?? []).filter(({ delivery, balance, needs_issue: isChanged }) => (
      delivery.state === 'to_send' && balance > 0 && isChanged)).length;
    setText(this.#notInvoiced, texts.parcels.notInvoiced({ count: untold }));
    this.#notInvoiced.hidden = untold === 0;
    if (buyers === null) this.#status.show('');
  }

  /** The buyers whose parcel is paid, and can go to the post. */
  get #ready() {
    return (this.#buyers ?? [])
      .filter(({ delivery, balance }) => delivery.state === 'to_send' && balance <= 0);
  }

  /** @param {Buyer} buyer */
  #rowOf(buyer) {
    const { bidder, sale_id: saleId, delivery: { state, lots, parcels, address } } = buyer;
    const href = partyHash(saleId, bidder);
    const place = state === 'unchosen' ? texts.parcels.unchosen
      : state === 'collect' ? texts.parcels.collects : address ?? texts.parcels.noAddress;
    const shown = state === 'done' ? parcels.flatMap((parcel) => parcel.lots) : lots;
    return this.#table.row(bidder, [
      element('a', { className: 'data', href, name: bidder }, partyWords(buyer)),
      textBlock(shown.map(lineWords).join('\n')),
      lots.length === 0 ? '' : [...textBlock(place), ...textBlock(movedWords(buyer)),
        element('div', { className: 'bill-actions' },
          ...choiceButtons(buyer, false, () => this.#afterDialog(), 'link-button'))],
      this.#postageOf(buyer),
      [
        ...textBlock(parcels.map(sentWords).join('\n')),
        ...state !== 'to_send' ? [] : [
          ...textBlock(buyer.balance > 0 ? unpaidWords(buyer) : ''),
          this.#button(buyer, 'send', texts.parcels.send, askToSend,
            buyer.balance > 0 ? 'link-button' : 'button'),
        ],
      ],
    ]);
  }

  /** @param {Buyer} buyer */
  #postageOf(buyer) {
    const { state, postage } = buyer.delivery;
    const amount = postage === null ? '' : moneyOf(postage, buyer.currency);
    const ask = (/** @type {ReadInvoice} */ read) => askForPostage(read, this.#rateFor(read));
    if (state === 'needs_postage') {
      const words = postage === null ? texts.parcels.setPostage : texts.parcels.checkPostage;
      return this.#button(buyer, 'postage', words, ask, 'button');
    }
    if (state !== 'to_send') return dataText(amount);
    const change = this.#button(buyer, 'postage', amount, ask, 'link-button');
    change.setAttribute('aria-label', `${texts.parcels.postage}: ${amount}`);
    return change;
  }

  /**
   * The tax on another postage of this sale, or else 0 if the bill has any tax.
   * @param {ReadInvoice} read
   */
  #rateFor({ invoice }) {
    const other = this.#buyers?.find(({ delivery }) => delivery.tax_percent);
    return other?.delivery.tax_percent ?? (invoice.tax === 0 ? null : 0);
  }

  /**
   * A button whose dialog shows the invoice as it is now.
   * @param {Buyer} buyer
   * @param {string} name
   * @param {string} words
   * @param {(read: ReadInvoice) => Promise<unknown>} ask
   * @param {string} className
   */
  #button({ sale_id: saleId, bidder }, name, words, ask, className) {
    const path = paperPath(saleId, 'invoices', bidder);
    return Object.assign(button(words, () => this.#ask(path, ask), className),
      { name: `${name}-${bidder}` });
  }

  /**
   * @param {string} path of an invoice
   * @param {(read: ReadInvoice) => Promise<unknown>} ask
   */
  async #ask(path, ask) {
    if (this.#isAsking) return;
    this.#isAsking = true;
    this.#status.show('');
    try {
      /** @type {{answer: Api.OneInvoice, tag: string | null}} */
      const { answer: { invoice }, tag } = await readTagged(path);
      await ask({ invoice, path, tag });
      this.#afterDialog();
    } catch (error) {
      assertRequestError(error);
      this.#status.showError(error);
    } finally {
      this.#isAsking = false;
    }
  }

  #print() {
    const { name, address } = this.#model.house.profile;
    const sender = [name, ...address?.split('\n') ?? []].filter(Boolean).join(', ');
    return printPapers([element('div', { className: 'parcel-labels' },
      ...this.#ready.map((buyer) => labelOf(buyer, sender)))]);
  }
}

/**
 * @param {Api.Invoice} invoice
 * @returns {invoice is Buyer}
 */
function isListed(invoice) {
  const { delivery } = invoice;
  return delivery !== undefined && (delivery.state !== 'done' || delivery.parcels.length > 0);
}

/**
 * The address to cut out, beside the list of what to pack.
 * @param {Buyer} buyer
 * @param {string} sender
 */
function labelOf(buyer, sender) {
  const { name, address, lots } = buyer.delivery;
  return element('section', {},
    element('div', { className: 'parcel-address' },
      element('small', { className: 'data' }, sender && texts.parcels.sender({ sender })),
      ...textBlock([name ?? buyer.bidder, address].filter(Boolean).join('\n'))),
    ...textBlock([`${saleWords(buyer)} · ${buyer.reference}`, ...lots.map(lineWords)].join('\n')));
}
