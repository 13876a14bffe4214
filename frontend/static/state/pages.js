// The pages outside the staff's frame, and who may open them. The table of the staff's pages is in
// views/staff/frame/staff_pages.js, so that a guest's browser does not load it.

/** @typedef {(identity: Model['identity']) => boolean} Right */
/**
 * @typedef {object} Page
 * @property {string} view the class that its entry exports, or that app.js makes; '' for the list
 * @property {string[]} styles
 * @property {'guests' | 'staff'} [entry] the file in entries/; 'guests' if it is missing
 * @property {Right} [may] everybody may open a page without it
 * @property {string} [section] the link of the masthead that it belongs to
 */

/** @type {Right} */
const bids = (identity) => identity.mayBid;

/**
 * The keys are address prefixes, in which * matches any one part. The first match is used.
 * @type {Record<string, Page>}
 */
export const PAGES = {
  'auctions/*': { view: 'AuctionPage', styles: ['auction_page', 'folds'], section: 'auctions' },
  'sales/*/event': { view: 'EventPage', styles: [], section: 'event' },
  'sales/*/live': { view: 'PhonePage', styles: ['auction_page', 'live'], section: 'auctions' },
  'sales/*/give': { view: 'ItemsPage', styles: ['items'], section: 'give' },
  'sales/*/order/*': { view: 'OrderPage', styles: ['items', 'tickets'], section: 'give' },
  'sales/*/tickets': { view: 'OrderPage', styles: ['items', 'tickets'], section: 'event' },
  'sales/*/ticket': { view: 'TicketPage', styles: ['items', 'tickets'], section: 'event' },
  'sales/*/card': { view: 'CardPage', styles: ['account'] },
  mine: { view: 'MinePage', styles: ['tables', 'invoices', 'mine'], may: bids },
  history: { view: 'HistoryPage', styles: ['tables'] },
  verify: { view: 'VerifyPage', styles: ['tables'] },
  about: { view: 'AboutPage', styles: [] },
  in: { view: 'SignInPage', styles: ['account', 'tickets'] },
  account: {
    view: 'AccountPage', styles: ['account', 'folds'], may: ({ account }) => account !== null,
  },
  unsubscribe: { view: 'UnsubscribePage', styles: ['account'] },
  hello: { view: 'HelloPage', styles: ['account'] },
  sell: { view: 'SellPage', styles: ['forms'], entry: 'staff', may: ({ maySell }) => maySell },
  screen: { view: 'ScreenPage', styles: ['screen', 'live', 'items'], entry: 'staff' },
  components: { view: 'ComponentsPage', styles: ['components'], entry: 'staff' },
  operators: {
    view: 'StaffFrame', styles: ['frame'], entry: 'staff',
    may: (identity) => identity.isOpenMode || identity.mayAudit || identity.isAtDesk,
  },
};

/** @type {Page} */
const LIST = { view: '', styles: [], section: 'auctions' };

/**
 * @param {{path: string[], query: URLSearchParams}} address
 * @param {Model['identity']} identity
 * @returns {Page}
 */
export function pageAt({ path, query }, identity) {
  // An operator adds lots in the staff's frame, but edits a lot beside its public page.
  const isOfLot = query.has('edit') || query.has('again');
  if (path[0] === 'sell' && identity.isOperator && !isOfLot) return PAGES.operators;
  const fits = (/** @type {string} */ pattern) => pattern.split('/')
    .every((part, i) => i < path.length && (part === '*' || part === path[i]));
  return Object.entries(PAGES).find(([pattern]) => fits(pattern))?.[1] ?? LIST;
}

/**
 * @param {Page | undefined} page
 * @param {Model['identity']} identity
 */
export function mayOpen(page, identity) {
  return page?.may?.(identity) ?? true;
}
