// The frame around all pages of the staff: it finds the sale of an address, and draws the sidebar,
// the page's heading, the mark of a rehearsal, and the notices of a problem and a restore.

import { OpenWorkWatch } from '../../../connection/open_work.js';
import { RestoreWatch } from '../../../connection/restore.js';
import { element, setText } from '../../../parts/element.js';
import { addressIn, hashOf, replaceHash } from '../../../parts/router.js';
import { NO_SALE } from '../../../state/sales.js';
import { texts } from '../../../texts/staff_texts.js';
import { saleHash } from './page_sale.js';
import { ProblemNotice } from './problem_notice.js';
import { RestoreNotice } from './restore_notice.js';
import { routeOf, saleFor, withSale } from './routes.js';
import { Sidebar } from './sidebar.js';
import { isOffered, nameOfPage, STAFF_PAGES } from './staff_pages.js';

/** @typedef {import('./staff_pages.js').StaffPage} StaffPage */
/** @typedef {{path: string[], query: URLSearchParams}} Asked */
/** @typedef {{root: HTMLElement, actions?: HTMLElement}} View */

/**
 * LOADING and MISSING replace a page while the sales are loading, and if its sale does not exist.
 * @type {StaffPage}
 */
const LOADING = {
  name: texts.staff.sale, view: 'UnknownSalePage', styles: [], may: () => true, group: 'house',
  help: 'workspace.html',
};
const MISSING = { ...LOADING };

export class StaffFrame {
  #model;
  #work;
  #sidebar;
  #restoreNotice = new RestoreNotice();
  #problemNotice = new ProblemNotice();
  #rehearsal = element('aside', {
    className: 'rehearsal-mark', hidden: true, ariaLabel: texts.frame.rehearsal,
  }, element('b', {}, texts.frame.rehearsal), ' ', texts.frame.rehearsalHint);
  /** @type {WeakMap<View, HTMLElement>} */
  #headings = new WeakMap();
  /** @type {StaffPage | null} null while a page outside the frame is open */
  #page = null;
  /** @type {import('./routes.js').Route} */
  #route = { key: 'sales', saleId: undefined, rest: [] };
  /** @type {string | null | undefined} it stays while the user visits the pages of the house */
  #chosen;

  /**
   * @param {Model} model
   * @param {() => void} _
   * @param {() => void} drawEverything
   */
  constructor(model, _, drawEverything) {
    this.#model = model;
    this.#work = new OpenWorkWatch(drawEverything);
    model.openWork = this.#work;
    model.restore = new RestoreWatch(drawEverything);
    this.#sidebar = new Sidebar(model, (saleId) => this.#choose(saleId));
    document.querySelector('.masthead .nav')?.after(...this.#sidebar.nodes);
    document.getElementById('main')?.before(this.#rehearsal);
    document.getElementById('main')?.prepend(this.#problemNotice.root, this.#restoreNotice.root);
  }

  /**
   * @param {Asked} address
   * @returns {StaffPage}
   */
  pageAt({ path }) {
    const { identity, sales } = this.#model;
    const { key, saleId } = routeOf(path, identity);
    const page = STAFF_PAGES[key];
    if (!page.may(identity) || !needsSale(page)) return page;
    if (!sales.loaded) return LOADING;
    return saleId && sales.find(saleId) === undefined ? MISSING : page;
  }

  /**
   * Adds the sale to an address that lacks it, also in the browser's address bar. That fixes the
   * sale, so that an entry cannot go into another sale that has opened meanwhile.
   * @param {Asked} address
   * @param {() => boolean} isCurrent false once the user has opened another address
   * @returns {Promise<Asked | import('./page_sale.js').Address>}
   */
  async complete(address, isCurrent) {
    const { identity, sales } = this.#model;
    const { hash } = location;
    const asked = routeOf(address.path, identity);
    const page = STAFF_PAGES[asked.key];
    if (!page.may(identity) || !needsSale(page)) return address;
    const { sale: wanted = null, ...parameters } = Object.fromEntries(address.query);
    const reading = sales.refresh();
    // Wait for the current list of sales, unless the address already names a known one.
    const isKnown = asked.saleId === null || sales.find(asked.saleId ?? wanted) !== undefined;
    if (!isKnown) await reading;
    if (!sales.loaded) return address;
    if (page.readsSale) {
      const chosen = this.#chosen === null ? NO_SALE : this.#chosen ?? null;
      return { ...address, saleId: saleFor(asked.key, wanted ?? chosen, sales.all), rest: [] };
    }
    const { key, saleId, rest, parameters: added } = withSale(asked,
      asked.saleId === undefined ? saleFor(asked.key, wanted, sales.all) : asked.saleId);
    const whole = saleHash(saleId, [key, ...rest].join('/'), { ...added, ...parameters });
    if (isCurrent() && location.hash === hash) replaceHash(whole);
    return { ...addressIn(whole), saleId, rest };
  }

  /**
   * Call it for each page before the page opens. It hides the frame for a page outside it.
   * @param {StaffPage | import('../../../state/pages.js').Page} page
   * @param {View} view
   * @param {Asked & {saleId?: string | null}} address
   */
  surround(page, view, { path, saleId }) {
    this.#page = 'group' in page ? page : null;
    const { dataset } = document.body;
    if (this.#page === null) delete dataset.frame;
    else {
      dataset.frame = this.#page.isWide ? 'wide' : 'side';
      this.#route = routeOf(path, this.#model.identity);
      if (saleId !== undefined) this.#chosen = saleId;
      this.#drawHeading(this.#page, view);
    }
    this.#sidebar.closeMenu();
    this.#work.refresh();
    this.draw();
  }

  draw() {
    const page = this.#page;
    const { identity, sales } = this.#model;
    const sale = page === null ? null : this.#sale;
    const showsWork = !page?.isWide && (identity.isAtDesk || identity.mayAudit);
    this.#work.follow(showsWork ? sale?.id ?? null : null);
    const isAtDesk = page !== null && identity.isAtDesk;
    this.#model.restore?.follow(isAtDesk);
    this.#restoreNotice.draw(this.#model, isAtDesk && page !== STAFF_PAGES.restore);
    const { status, auctioneer } = STAFF_PAGES;
    const isStaff = page !== null && (identity.isAtDesk || identity.mayAudit);
    this.#problemNotice.draw(isStaff && page !== status && page !== auctioneer,
      status.may(identity));
    this.#rehearsal.hidden = page === null || !needsSale(page) || !sale?.rehearsal;
    for (const node of this.#sidebar.nodes) node.hidden = page === null;
    if (page === null) return;
    const isKnown = page !== LOADING && page !== MISSING && sales.loaded;
    this.#sidebar.draw({ page, key: isKnown ? this.#route.key : '', sale });
  }

  /** The chosen sale, or the likeliest if none is chosen or it was discarded. */
  get #sale() {
    const { sales } = this.#model;
    // On the pages of the house a sale is always chosen, so that the sidebar offers a way back to
    // it.
    if (this.#chosen === null && this.#page !== null && needsSale(this.#page)) return null;
    return sales.find(saleFor('sales', this.#chosen ?? null, sales.all)) ?? null;
  }

  /**
   * A view that has its own heading keeps it.
   * @param {StaffPage} page
   * @param {View} view
   */
  #drawHeading(page, view) {
    if (view.root.querySelector('h2') === null) {
      const heading = element('h2', { className: 'page-title' });
      view.root.prepend(element('div', { className: 'page-head' }, heading, view.actions ?? ''));
      this.#headings.set(view, heading);
    }
    const heading = this.#headings.get(view);
    if (heading !== undefined) setText(heading, nameOfPage(page, this.#sale, this.#model));
  }

  /**
   * Opens the same page of another sale, or else that sale's first page.
   * @param {string | null} saleId
   */
  #choose(saleId) {
    const { key, rest } = this.#route;
    if (STAFF_PAGES[key].readsSale) {
      location.hash = hashOf(['operators', key], { sale: saleId ?? NO_SALE });
      return;
    }
    const sale = this.#model.sales.find(saleId) ?? null;
    const substitute = sale === null ? STAFF_PAGES[key].withoutSale : undefined;
    const next = [substitute ?? key, ...Object.keys(STAFF_PAGES)].find((one) => (
      STAFF_PAGES[one].group !== 'house' && isOffered(one, sale, this.#model))) ?? 'report';
    location.hash = saleHash(saleId, [next, ...(next === key ? rest : [])].join('/'));
  }
}

/** @param {StaffPage} page */
function needsSale({ group, readsSale = false }) {
  return group !== 'house' || readsSale;
}
