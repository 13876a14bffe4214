// The actions of the overview: one that fits the state of the sale, "Pause", and a menu with the
// rare ones.

import { readOpenWork } from '../../../../connection/open_work.js';
import { assertRequestError } from '../../../../connection/requests.js';
import { discardSale, editSale, switchSale } from '../../../../connection/staff_requests.js';
import { localTimeOf } from '../../../../format/dates.js';
import { formatWhole } from '../../../../format/locale.js';
import { REFUSALS_SHOWN } from '../../../../limits.js';
import { button, check, TimeField } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { Menu } from '../../../../parts/menu.js';
import { replaceHash } from '../../../../parts/router.js';
import { saleNameOf } from '../../../../parts/sale_words.js';
import { hasBids, isOpen } from '../../../../state/auction.js';
import { texts } from '../../../../texts/staff_texts.js';
import { lotLines } from '../../lots/corrections/lot_words.js';
import { OpenWorkList } from '../../frame/open_work.js';
import { saleHash } from '../../frame/page_sale.js';
import { lotsOf, RUNNING } from '../../frame/sale_field.js';
import { mayHaveGifts } from '../../frame/staff_pages.js';
import { askToCopy } from '../copy_sale.js';
import { readEarlyLots } from '../early_lots.js';
import { hasTimedLots } from '../state_words.js';
import { askToMailGuests } from '../tickets/guest_mail.js';

/** @typedef {Api.Sale} Sale */
/** @typedef {(sale: Sale, lots: Lot[]) => boolean} Condition */
/** @typedef {[node: HTMLElement, isPossible: Condition]} Action */

const PRIMARY = 'button button-primary';

export class SaleActions {
  #model;
  #status;
  #id = '';
  /** @type {Map<HTMLAnchorElement, string>} the page of each link */
  #links = new Map();
  #pause = button(texts.staff.pause, () => this.#switch('pause'));
  #resume = button(texts.staff.resume, () => this.#switch('resume'), PRIMARY);
  /** @type {Action[]} the first that is possible is shown */
  #primary = [
    [this.#link(texts.staff.addLot, 'sell'),
      this.#byOperator((sale) => sale.state === 'PREVIEW' && !hasContent(sale))],
    [button(texts.staff.open, () => this.#ask('open'), PRIMARY), this.#byOperator(isIn('PREVIEW'))],
    [this.#resume, this.#byOperator(isIn('PAUSED'))],
    [this.#link(texts.staff.takePayments, 'checkout'), (sale) => sale.state === 'CLOSED'
      || (sale.state === 'OPEN' && sale.lot_count > 0 && sale.open_lots === 0)],
    [this.#link(texts.overview.openConsole, 'live'), (sale) => Boolean(sale.live_lots)],
    [this.#link(texts.staff.enterBids, 'desk'), isIn(...RUNNING)],
  ];
  /** @type {Action[]} for operators */
  #rare = [
    [button(texts.staff.open, () => this.#ask('open')),
      (sale) => sale.state === 'PREVIEW' && !hasContent(sale)],
    [button(texts.staff.moveEnd, () => this.#moveEnd()), isIn('PREVIEW', ...RUNNING)],
    [button(texts.staff.rehearse, () => this.#copy(true)), mayBeRehearsed],
    [button(texts.staff.copy, () => this.#copy(false)), hasContent],
    [button(texts.ticketing.mail, () => this.#mailGuests()), hasContent],
    // The sidebar of a commercial sale has no entry for items until the sale has one.
    [this.#link(texts.overview.fixedPrice, 'items', 'button'),
      (sale) => !mayHaveGifts(sale, this.#model)],
    // Without live lots and items, closing the sale does the same.
    [button(texts.staff.endTimed, () => this.#endTimedLots()), (sale) => isIn(...RUNNING)(sale)
      && hasTimedLots(sale) && Boolean(sale.live_lots || sale.item_count)],
    [button(texts.staff.close, () => this.#ask('close')), isIn(...RUNNING)],
    [button(texts.staff.discard, () => this.#discard()), (sale, lots) => sale.rehearsal
      || !(lots.some((lot) => hasBids(lot) || lot.bid_count > 0) || sale.raised?.total
        || sale.seats_taken)],
  ];
  #menu = new Menu(texts.overview.more, this.#rare.map(([node]) => node));

  root = element('div', { className: 'page-actions' },
    this.#pause, this.#menu.root, ...this.#primary.map(([node]) => node));

  /**
   * @param {Model} model
   * @param {import('../../../../parts/form_status.js').FormStatus} status
   */
  constructor(model, status) {
    this.#model = model;
    this.#status = status;
  }

  /** @param {string} saleId */
  open(saleId) {
    if (saleId === this.#id) return;
    this.#id = saleId;
    this.#status.show('');
    for (const [link, page] of this.#links) link.href = saleHash(saleId, page);
  }

  /**
   * @param {Sale} sale
   * @param {Lot[]} lots
   */
  draw(sale, lots) {
    const { isOperator } = this.#model.identity;
    const { activeElement } = document;
    const [primary] = this.#primary.find(([, isPossible]) => isPossible(sale, lots)) ?? [];
    for (const [node] of this.#primary) node.hidden = node !== primary;
    for (const [node, isPossible] of this.#rare) {
      node.hidden = !isOperator || !isPossible(sale, lots);
    }
    this.#menu.draw();
    this.#pause.hidden = !isOperator || sale.state !== 'OPEN';
    // "Pause" and "Resume" replace each other, so move the focus from the hidden one to the other.
    if (activeElement instanceof HTMLElement && activeElement.hidden
      && this.root.contains(activeElement)) {
      (activeElement === this.#resume && !this.#pause.hidden ? this.#pause : primary)?.focus();
    }
  }

  /**
   * Starts the action that a link of the next steps asks for.
   * @param {URLSearchParams} query
   * @param {Sale} sale
   */
  answer(query, sale) {
    if (!query.has('open') && !query.has('rehearse')) return;
    replaceHash(saleHash(sale.id, 'overview'));
    if (!this.#model.identity.isOperator) return;
    if (query.has('open') && sale.state === 'PREVIEW') this.#ask('open');
    else if (query.has('rehearse') && mayBeRehearsed(sale)) this.#copy(true);
  }

  /**
   * @param {string} textContent
   * @param {string} page
   * @returns {HTMLAnchorElement}
   */
  #link(textContent, page, className = PRIMARY) {
    const link = element('a', { className, textContent });
    this.#links.set(link, page);
    return link;
  }

  /**
   * @param {Condition} isPossible
   * @returns {Condition}
   */
  #byOperator(isPossible) {
    return (sale, lots) => this.#model.identity.isOperator && isPossible(sale, lots);
  }

  get #title() { return this.#sale === undefined ? '' : saleNameOf(this.#sale); }

  /** Undefined if it is unknown. */
  get #sale() { return this.#model.sales.find(this.#id); }

  /** @param {string} action */
  #switch(action) {
    this.#status.follow(async (/** @type {() => void} */ onRetry) => {
      await switchSale(this.#id, action, onRetry).finally(() => this.#model.sales.refresh());
    }, () => '');
  }

  /** @param {'open' | 'close'} action */
  async #ask(action) {
    const id = this.#id;
    const closes = action === 'close';
    const words = closes ? texts.staff.close : texts.staff.open;
    const work = await (closes ? this.#openWork() : this.#earlyLots());
    // Offer to list the sale as it opens, since a copy of last year's sale starts out unlisted.
    const listed = check('listed', texts.staff.listed);
    const isUnlisted = !closes && this.#sale?.listed === false && !this.#sale.rehearsal;
    await askAndSend({
      title: `${words}?`, action: words, danger: closes,
      content: [this.#title, closes ? texts.staff.closeWarning : texts.staff.openWarning,
        ...(closes && this.#sale?.live_lots ? [texts.clerk.closeWarning] : []), ...work,
        ...(isUnlisted ? [texts.staff.unlisted, listed.root] : []),
        ...lotLines(closes ? lotsOf(this.#model, id).filter(isOpen) : [])],
      send: async (_, onRetry) => {
        if (listed.control.checked) await editSale(id, { listed: true }, onRetry);
        return switchSale(id, action, onRetry);
      },
    });
    this.#model.sales.refresh();
    this.#model.openWork?.refresh();
  }

  async #endTimedLots() {
    const id = this.#id;
    const lots = lotsOf(this.#model, id).filter((lot) => isOpen(lot) && !lot.live);
    await askAndSend({
      title: `${texts.staff.endTimed}?`, action: texts.staff.endTimed, danger: true,
      content: [this.#title, texts.staff.endTimedWarning({ count: lots.length }),
        ...lotLines(lots)],
      send: (_, onRetry) => switchSale(id, 'end_timed_lots', onRetry),
    });
    this.#model.sales.refresh();
    this.#model.openWork?.refresh();
  }

  /** The open work as it is now, for the question before closing. */
  async #openWork() {
    const sale = this.#sale;
    if (sale === undefined) return [];
    const list = new OpenWorkList(this.#model);
    try {
      const { open_work: entries } = await readOpenWork(sale.id);
      if (entries.length === 0) return [];
      list.draw(sale, { entries });
    } catch (error) {
      assertRequestError(error);
      list.draw(sale, { entries: this.#model.openWork?.entries ?? [], state: 'failed' });
    }
    return [element('h3', { textContent: texts.work.title }), list.root];
  }

  /** The warnings about lots that end too early, for the question before opening. */
  async #earlyLots() {
    if (this.#sale === undefined) return [];
    const sentences = await readEarlyLots(this.#sale, this.#model.clock.now()).catch((error) => {
      assertRequestError(error);
      return [texts.announcing.endsUnknown];
    });
    return sentences.map((words) => element('p', {}, element('strong', {}, words)));
  }

  async #moveEnd() {
    const id = this.#id;
    const closes = this.#sale?.closes_at;
    const end = new TimeField(texts.staff.firstEnd, 'closes_at');
    end.control.value = closes ? localTimeOf(closes) : '';
    await askAndSend({
      title: texts.staff.moveEnd, action: texts.staff.moveEnd,
      content: [texts.staff.moveHint, end.root],
      read: () => end.read(this.#model.clock.now(), { required: true }) ?? null,
      send: (at, onRetry) => editSale(id, { closes_at: at }, onRetry),
    });
    this.#model.sales.refresh();
  }

  /** @param {boolean} isRehearsal */
  async #copy(isRehearsal) {
    if (this.#sale === undefined) return;
    const copy = await askToCopy(this.#model, this.#sale, isRehearsal);
    await this.#model.sales.refresh();
    if (copy === null) return;
    this.open(copy.sale.id);
    location.hash = saleHash(copy.sale.id, 'overview');
    if (copy.refused.length === 0) return;
    this.#status.show([texts.staff.notCopied({ count: formatWhole(copy.refused.length) }),
      ...copy.refused.slice(0, REFUSALS_SHOWN)].join(' '), 'refused');
  }

  async #mailGuests() {
    const words = this.#sale && await askToMailGuests(this.#sale);
    if (words) this.#status.show(words, 'done');
  }

  async #discard() {
    const id = this.#id;
    const discarded = await askAndSend({
      title: texts.staff.discardTitle, action: texts.staff.discard, danger: true,
      content: [this.#title, texts.staff.discardWarning],
      send: (_, onRetry) => discardSale(id, onRetry),
    });
    if (discarded !== null) location.hash = '#/operators';
    this.#model.sales.refresh();
  }
}

/** @param {Sale} sale */
function hasContent(sale) {
  return sale.lot_count > 0 || Boolean(sale.item_count);
}

/** @param {Sale} sale */
function mayBeRehearsed(sale) {
  return sale.state === 'PREVIEW' && !sale.rehearsal && hasContent(sale);
}

/** @param {string[]} states */
function isIn(...states) {
  return (/** @type {Sale} */ sale) => states.includes(sale.state);
}
