// The table of all pages in the staff's frame. The addresses, the rights, the sidebar, the headings
// and the links to the manual all come from it.

import { isForCharity } from '../../../state/sales.js';
import { texts } from '../../../texts/staff_texts.js';
import { RUNNING } from './sale_field.js';

/** @typedef {import('../../../state/pages.js').Right} Right */
/** @typedef {{key: string, parameters?: Record<string, string>}} Substitute */
/**
 * @typedef {object} StaffPage
 * @property {string} name in the sidebar, the heading and the title
 * @property {string} [commercialName] replaces it in a sale that is not for a charity
 * @property {string} view the class that entries/staff.js exports
 * @property {string[]} styles
 * @property {Right} may
 * @property {keyof typeof GROUPS} group all groups but `house` belong to a sale
 * @property {string} help its section of the manual
 * @property {string} [under] it is not in the sidebar, which marks this page in its place
 * @property {(sale: Api.Sale | null, model: Model) => boolean} [applies] false hides it in the
 *   sidebar, but its address still works
 * @property {string} [withoutSale] the page that takes its place for the lots without a sale
 * @property {Substitute} [inSale] takes its place in a sale, unless the address has further parts
 * @property {string[]} [states] an address without a sale leads to the next sale in the first of
 *   these states that any sale has
 * @property {(sale: Api.Sale) => boolean} [fits] such sales come before all others in that choice
 * @property {boolean} [readsSale] a page of the house that shows figures of the chosen sale
 * @property {boolean} [isWide] it uses the whole window
 */

export const GROUPS = {
  overview: '', prepare: texts.operators.toPrepare, run: texts.operators.toSell,
  settle: texts.operators.toSettle, house: texts.frame.wholeHouse,
};

/** The default for a page that does not set `states`. */
export const USUAL_STATES = [...RUNNING, 'CLOSED', 'PREVIEW'];
const COMING_FIRST = ['PREVIEW', ...RUNNING, 'CLOSED'];
/** Also the order for the pages of the house. */
export const CLOSED_LAST = [...RUNNING, 'PREVIEW', 'CLOSED'];

/** @type {Right} */
const operator = (identity) => identity.isOperator;
/** @type {Right} */
const desk = (identity) => identity.isAtDesk;
/** @type {Right} */
const deskOrOpenMode = (identity) => identity.isAtDesk || identity.isOpenMode;

/** @param {Api.Sale | null} sale */
const isSale = (sale) => sale !== null;
/** @param {Api.Sale | null} sale */
const hasItems = (sale) => Boolean(sale?.item_count);
/** @param {Api.Sale | null} sale */
const hasLiveLots = (sale) => Boolean(sale?.live_lots);

/**
 * @param {Api.Sale | null} sale
 * @param {Model} model
 */
export function mayHaveGifts(sale, { house }) {
  return sale !== null && (hasItems(sale) || isForCharity(sale, house));
}

/**
 * True also after the last live lot has ended, and for live lots without a sale.
 * @param {Api.Sale | null} sale
 * @param {Model} model
 */
function usesConsole(sale, { store }) {
  const id = sale?.id ?? null;
  return hasLiveLots(sale)
    || [...store.auctions.values()].some((lot) => lot.sale_id === id && lot.live);
}

/**
 * @param {Api.Sale | null} sale
 * @param {Model} model
 */
function hasConsignors(sale, { store }) {
  if (sale === null) return false;
  if (sale.fees?.commission?.length) return true;
  return [...store.auctions.values()].some((lot) => lot.sale_id === sale.id && lot.rules?.seller);
}

const LISTS = ['tables', 'sales', 'items'];
const BILLS = ['tables', 'invoices', 'folds'];
const SALE_FORM = ['forms', 'tiers', 'folds', 'announcement'];
const GUIDE = 'running-a-sale.html';
const OF_LOTS = `${GUIDE}#2-enter-the-sale-and-its-lots`;
const OF_GUESTS = 'guest-list.html';
const OF_BIDS = `${GUIDE}#entering-bids-for-guests`;
const OF_GIFTS = 'paddle-raise.html';
const OF_BILLS = `${GUIDE}#5-the-checkout`;

/**
 * In the order of the sidebar. The key is the end of the address: `#/operators/sales/<id>/<key>`,
 * or `#/operators/<key>` for a page of the house.
 * @type {Record<string, StaffPage>}
 */
export const STAFF_PAGES = {
  overview: {
    name: texts.overview.title, view: 'OverviewPage', styles: [...LISTS, 'setup', 'overview'],
    may: desk, group: 'overview', help: 'workspace.html#the-overview', applies: isSale,
    withoutSale: 'desk',
  },

  edit: {
    name: texts.staff.event, view: 'SaleForm', styles: SALE_FORM, may: operator, group: 'prepare',
    help: OF_LOTS, applies: isSale, withoutSale: 'desk', states: COMING_FIRST,
  },
  lots: {
    name: texts.operators.lots, view: 'LotsPage', styles: [...LISTS, 'forms', 'folds'],
    may: operator, group: 'prepare', help: OF_LOTS, applies: isSale, withoutSale: 'sell',
  },
  sell: {
    name: texts.shell.sell, view: 'SellPage', styles: ['forms'], may: operator, group: 'prepare',
    help: 'auction-rules.html', under: 'lots', states: ['PREVIEW', ...RUNNING],
    applies: (sale) => sale?.state !== 'CLOSED',
    inSale: { key: 'lots', parameters: { lot: 'new' } },
  },
  items: {
    name: texts.orders.itemsPage, view: 'SaleItemsPage', styles: [...LISTS, 'forms'],
    may: operator, group: 'prepare', help: OF_GIFTS, applies: mayHaveGifts, withoutSale: 'desk',
    commercialName: texts.orders.pricesPage,
  },
  item_import: {
    name: texts.orders.import, view: 'ItemImportPage', styles: ['forms'], may: operator,
    group: 'prepare', help: OF_GIFTS, under: 'items', states: COMING_FIRST,
  },
  guests: {
    name: texts.guests.title, view: 'GuestsPage', styles: ['tables', 'cards', 'guests'], may: desk,
    group: 'prepare', help: OF_GUESTS, applies: isSale, withoutSale: 'guest_import',
    states: CLOSED_LAST,
  },
  guest_import: {
    name: texts.importing.guests, view: 'GuestImportPage', styles: ['forms', 'cards'], may: desk,
    group: 'prepare', help: OF_GUESTS, under: 'guests', states: CLOSED_LAST,
  },
  print: {
    name: texts.frame.print, view: 'PrintPage', styles: [], may: deskOrOpenMode, group: 'prepare',
    help: OF_GUESTS, states: CLOSED_LAST,
  },
  labels: {
    name: texts.room.labels, view: 'LabelsPage', styles: ['cards'], group: 'prepare', help: OF_LOTS,
    may: (identity) => identity.isOperator || identity.isOpenMode, under: 'print',
    states: COMING_FIRST,
  },
  cards: {
    name: texts.operators.cards, view: 'CardsPage', styles: ['cards'], may: desk, group: 'prepare',
    help: OF_GUESTS, under: 'print', states: CLOSED_LAST,
  },
  paddles: {
    name: texts.room.paddles, view: 'PaddlesPage', styles: ['cards'], may: desk, group: 'prepare',
    help: 'event.html#paper', under: 'print', states: CLOSED_LAST, applies: isSale,
  },
  poster: {
    name: texts.operators.poster, view: 'PosterPage', styles: ['cards'], may: desk,
    group: 'prepare', help: OF_GUESTS, under: 'print', states: CLOSED_LAST,
  },
  guest_sheet: {
    name: texts.door.sheet, view: 'GuestSheetPage', styles: ['cards', 'guests'], may: desk,
    group: 'prepare', help: `${OF_GUESTS}#printing-and-exporting-the-list`, under: 'print',
    states: CLOSED_LAST, applies: isSale, withoutSale: 'print',
  },

  door: {
    name: texts.door.title, view: 'DoorPage', styles: ['tables', 'cards', 'guests', 'door'],
    may: desk, group: 'run', help: 'door.html', applies: isSale, withoutSale: 'desk',
    states: CLOSED_LAST, isWide: true,
  },
  desk: {
    name: texts.desk.title, view: 'DeskPage', styles: LISTS, may: desk, group: 'run', help: OF_BIDS,
  },
  results: {
    name: texts.importing.results, view: 'ResultImportPage', styles: ['forms'], may: desk,
    group: 'run', help: OF_BIDS, under: 'desk', states: [...RUNNING, 'CLOSED'],
  },
  live: {
    name: texts.clerk.title, view: 'ConsolePage', styles: ['live'], may: desk, group: 'run',
    help: 'live-sale.html', applies: usesConsole, states: [...RUNNING, 'PREVIEW'],
    fits: hasLiveLots, isWide: true,
  },
  orders: {
    name: texts.orders.title, view: 'OrdersPage', styles: LISTS, may: desk, group: 'run',
    help: OF_GIFTS, applies: hasItems, states: CLOSED_LAST, fits: hasItems,
    commercialName: texts.orders.entryPage,
  },
  screens: {
    name: texts.frame.screens, view: 'ScreensPage', styles: ['items'], may: deskOrOpenMode,
    group: 'run', help: 'event.html#the-projector',
  },
  auctioneer: {
    name: texts.clerk.auctioneer, view: 'AuctioneerPage', styles: ['screen', 'live', 'items'],
    may: desk, group: 'run', help: 'live-sale.html', under: 'screens', applies: usesConsole,
    states: [...RUNNING, 'PREVIEW'], isWide: true,
  },

  checkout: {
    name: texts.checkout.title, view: 'BuyersPage', styles: [...BILLS, 'parcels'], may: desk,
    group: 'settle', help: OF_BILLS, applies: isSale, withoutSale: 'settlement',
  },
  settlement: {
    name: texts.settlement.title, view: 'SettlementPage', styles: BILLS, may: desk, group: 'settle',
    help: 'checkout.html#handing-lots-over', under: 'checkout',
    inSale: { key: 'checkout', parameters: { show: 'offers' } },
  },
  consignors: {
    name: texts.checkout.consignors, view: 'ConsignorsPage', styles: [...BILLS, 'tiers'], may: desk,
    group: 'settle', help: 'checkout.html#paying-consignors', applies: hasConsignors,
  },
  report: {
    name: texts.checkout.report, view: 'ReportPage', styles: [...BILLS, 'overview', 'report'],
    group: 'settle', may: (identity) => identity.isAtDesk || identity.mayAudit, applies: isSale,
    help: `${GUIDE}#6-after-the-sale`,
  },

  sales: {
    name: texts.staff.title, view: 'SalesPage', styles: [...LISTS, 'setup'], may: operator,
    group: 'house', help: OF_LOTS,
  },
  new: {
    name: texts.staff.newSale, view: 'SaleForm', styles: SALE_FORM, may: operator,
    group: 'house', help: OF_LOTS, under: 'sales',
  },
  people: {
    name: texts.operators.people, view: 'PeoplePage', styles: ['tables'], may: desk, group: 'house',
    help: OF_GUESTS, readsSale: true,
  },
  credits: {
    name: texts.paying.credits, view: 'CreditsPage', styles: BILLS, may: desk, group: 'house',
    help: 'checkout.html#a-guest-has-paid-too-much',
  },
  house: {
    name: texts.room.house, view: 'HouseForm', styles: ['forms', 'folds'], may: operator,
    group: 'house', help: 'setup.html#the-house',
  },
  setup: {
    name: texts.setup.title, view: 'SetupPage', styles: ['forms', 'invoices', 'setup'],
    may: operator, group: 'house', help: 'setup.html',
  },
  restore: {
    name: texts.restore.title, view: 'RestorePage', styles: [...BILLS, 'forms', 'setup'],
    may: operator, group: 'house', help: 'restore.html#confirming-the-restore', under: 'setup',
  },
  recovery: {
    name: texts.account.recovery, view: 'RecoveryPage', styles: ['cards'], may: operator,
    group: 'house', help: `${GUIDE}#1-set-gavel-up`, under: 'setup',
  },
  reprint: {
    name: texts.setup.reprint, view: 'ReprintPage', styles: ['cards', 'setup'], may: operator,
    group: 'house', help: OF_GUESTS, under: 'setup', readsSale: true,
  },
  mails: {
    name: texts.mails.title, view: 'MailsPage', styles: ['tables'], may: operator, group: 'house',
    help: 'mail.html#delivery',
  },
  status: {
    name: texts.operators.status, view: 'OperatorsPage', styles: ['tables', 'status'],
    group: 'house',
    help: 'troubleshooting.html', may: (identity) => identity.isOpenMode || identity.mayAudit,
  },
  audit: {
    name: texts.operators.audit, view: 'AuditPage', styles: ['tables'], group: 'house',
    help: 'security.html#the-audit-log', may: (identity) => identity.mayAudit,
  },
};

/**
 * True if a link to the page is of use to this user in this sale.
 * @param {string} key
 * @param {Api.Sale | null} sale
 * @param {Model} model
 */
export function isOffered(key, sale, model) {
  const { may, applies } = STAFF_PAGES[key];
  return may(model.identity) && (applies?.(sale, model) ?? true);
}

/**
 * @param {StaffPage} page
 * @param {Api.Sale | null} sale
 * @param {Model} model
 */
export function nameOfPage({ name, commercialName = name }, sale, { house }) {
  return isForCharity(sale, house) ? name : commercialName;
}
