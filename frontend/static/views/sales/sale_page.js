// One sale, for operators: its state, what can be done with it, and its lots.

import { discardSale, editSale, switchSale } from '../../connection/staff_requests.js';
import { localTimeOf } from '../../format/dates.js';
import { SetupWatch } from '../../connection/setup.js';
import { formatMoney, formatWhole } from '../../format/locale.js';
import { REFUSALS_SHOWN, SETUP_NOTICES_POLL_MS } from '../../limits.js';
import { button, TimeField } from '../../parts/controls.js';
import { element, setText } from '../../parts/element.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { FormStatus, statusLine } from '../../parts/form_status.js';
import { hashOf, replaceHash } from '../../parts/router.js';
import { listHashOf, saleNameOf } from '../../parts/sale_words.js';
import { isOpen } from '../../state/auction.js';
import { texts } from '../../texts/staff_texts.js';
import { lotLines } from '../corrections/lot_words.js';
import { saveCatalogue } from '../import/catalogue_export.js';
import { ItemTable } from '../orders/item_table.js';
import { OperatorsHead } from '../frame/operators_head.js';
import { SetupNotices } from '../setup/setup_notices.js';
import { askToCopy } from './copy_sale.js';
import { LotTable } from './lot_table.js';
import { lotsOf, RUNNING } from '../frame/sale_field.js';
import { stateWords } from './state_words.js';

/** @typedef {import('../frame/sale_field.js').Sale} Sale */

const PRIMARY = 'button button-primary';

export class SalePage {
  title = texts.staff.sale;
  #model;
  #head;
  /** @type {SetupWatch} */
  #setup = new SetupWatch(() => this.#notices.draw(), SETUP_NOTICES_POLL_MS);
  #notices = new SetupNotices(this.#setup);
  #id = '';
  #asksToOpen = false; // as soon as the sale is drawn
  #missing = element('p', { className: 'empty' });
  #name = element('h3', { className: 'sale-name data' });
  #facts = element('p', { className: 'sale-facts' });
  #unlisted = element('p', { className: 'note', textContent: texts.staff.unlisted });
  #links = element('nav', { className: 'sale-links' });
  #lots;
  #items;
  #body;
  #status;
  /** @type {[HTMLElement, (sale: Sale) => boolean][]} each with the sales that have it */
  #actions = [
    [button(texts.staff.open, () => this.#ask('open'), PRIMARY), isIn('PREVIEW')],
    [button(texts.staff.resume, () => this.#switch('resume'), PRIMARY), isIn('PAUSED')],
    [button(texts.staff.pause, () => this.#switch('pause')), isIn('OPEN')],
    [button(texts.staff.moveEnd, () => this.#moveEnd()), isIn('PREVIEW', ...RUNNING)],
    [button(texts.staff.close, () => this.#ask('close')), isIn(...RUNNING)],
    [button(texts.staff.rehearse, () => this.#copy(true)),
      (sale) => sale.state === 'PREVIEW' && !sale.rehearsal && hasContent(sale)],
    [button(texts.staff.copy, () => this.#copy(false)), hasContent],
    [button(texts.importing.export, () => this.#export()), (sale) => sale.lot_count > 0],
    [button(texts.staff.discard, () => this.#discard()),
      (sale) => sale.rehearsal || !(this.#lots.hasBids || sale.items_total)],
  ];

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#head = new OperatorsHead('sales', texts.staff.title, model.identity);
    this.#lots = new LotTable(model);
    this.#items = new ItemTable(model);
    this.#links.setAttribute('aria-label', texts.staff.sale);
    const actions = element('div', { className: 'sale-actions' },
      ...this.#actions.map(([node]) => node), statusLine());
    this.#status = new FormStatus(actions);
    this.#body = element('div', {},
      this.#name, this.#facts, this.#unlisted, actions, this.#links, this.#lots.root,
      this.#items.root);
    this.root = element('div', { className: 'view sheet' },
      this.#head.root, this.#notices.root, this.#missing, this.#body);
  }

  /** @param {{path: string[], query?: URLSearchParams}} address */
  open({ path: [, , id], query: asked }) {
    this.#asksToOpen = asked?.has('open') ?? false;
    this.#model.sales.refresh();
    this.#setup.start();
    if (id === this.#id) return;
    this.#id = id;
    this.#status.show('');
    this.#lots.open(id);
    const query = { sale: id };
    this.#links.replaceChildren(...[
      [texts.staff.editTitle, hashOf(['operators', 'sales', id, 'edit'])],
      [texts.staff.addLot, hashOf(['sell'], query)],
      [texts.staff.importLots, hashOf(['sell', 'import'], query)],
      [texts.staff.printLabels, hashOf(['operators', 'labels'], query)],
      [texts.staff.forGuests, listHashOf(id)],
      [texts.room.screen, hashOf(['screen'], query)],
      [texts.clerk.title, hashOf(['operators', 'live'], query)],
      [texts.clerk.auctioneer, hashOf(['operators', 'auctioneer'], query)],
      [texts.clerk.phone, hashOf(['sales', id, 'live'])],
      [texts.staff.enterBids, hashOf(['operators', 'desk'], query)],
      [texts.orders.title, hashOf(['operators', 'orders'], query)],
      [texts.importing.results, hashOf(['operators', 'results'], query)],
      [texts.staff.takePayments, hashOf(['operators', 'checkout'], query)],
      [texts.checkout.consignors, hashOf(['operators', 'consignors'], query)],
      [texts.checkout.report, hashOf(['operators', 'report'], query)],
    ].map(([textContent, href]) => element('a', { href, textContent })));
  }

  close() {
    this.#items.follow(null);
    this.#setup.stop();
  }

  tick() {}

  draw() {
    this.#head.draw();
    const sale = this.#sale;
    this.#items.follow(sale?.id ?? null);
    this.#body.hidden = sale === undefined;
    const missing = this.#model.sales.loaded ? texts.errors.missing : texts.shell.loading;
    setText(this.#missing, sale === undefined ? missing : '');
    if (sale === undefined) return;
    this.title = saleNameOf(sale);
    setText(this.#name, this.title);
    setText(this.#facts, [
      stateWords(sale), texts.staff.lotCount({ count: sale.lot_count }),
      texts.staff.soldFor({ sum: formatMoney(sale.total, sale.currency) }),
    ].join(' · '));
    this.#unlisted.hidden = sale.listed;
    for (const link of this.#links.querySelectorAll('[href^="#/sell"]')) {
      link.toggleAttribute('hidden', sale.state === 'CLOSED');
    }
    for (const link of this.#links.querySelectorAll('[href*="/live"], [href*="/auctioneer"]')) {
      link.toggleAttribute('hidden', !sale.live_lots);
    }
    this.#lots.draw();
    const { activeElement } = document;
    for (const [node, isPossible] of this.#actions) node.hidden = !isPossible(sale);
    if (this.#asksToOpen) {
      this.#asksToOpen = false;
      replaceHash(hashOf(['operators', 'sales', sale.id]));
      if (sale.state === 'PREVIEW') this.#ask('open');
    }
    // "Pause" and "Resume" take each other's place.
    if (this.#actions.some(([node]) => node === activeElement && node.hidden)) {
      this.#actions.find(([node]) => !node.hidden)?.[0].focus();
    }
  }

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
    await askAndSend({
      title: `${words}?`, action: words, danger: closes,
      content: [this.title, closes ? texts.staff.closeWarning : texts.staff.openWarning,
        ...(closes && this.#sale?.live_lots ? [texts.clerk.closeWarning] : []),
        ...lotLines(closes ? lotsOf(this.#model, id).filter(isOpen) : [])],
      send: (_, onRetry) => switchSale(id, action, onRetry),
    });
    this.#model.sales.refresh();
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
    const path = ['operators', 'sales', copy.sale.id];
    this.open({ path });
    location.hash = hashOf(path);
    if (copy.refused.length === 0) return;
    this.#status.show([texts.staff.notCopied({ count: formatWhole(copy.refused.length) }),
      ...copy.refused.slice(0, REFUSALS_SHOWN)].join(' '), 'refused');
  }

  #export() {
    const sale = this.#sale;
    if (sale === undefined) return;
    this.#status.follow(() => saveCatalogue(sale, this.#model.identity),
      () => texts.importing.exported);
  }

  async #discard() {
    const id = this.#id;
    const discarded = await askAndSend({
      title: texts.staff.discardTitle, action: texts.staff.discard, danger: true,
      content: [this.title, texts.staff.discardWarning],
      send: (_, onRetry) => discardSale(id, onRetry),
    });
    await this.#model.sales.refresh();
    if (discarded !== null) location.hash = '#/operators';
  }
}

/** @param {Sale} sale */
function hasContent(sale) {
  return sale.lot_count > 0 || Boolean(sale.item_count);
}

/** @param {string[]} states */
function isIn(...states) {
  return (/** @type {Sale} */ sale) => states.includes(sale.state);
}
