// Shows one view at a time, if the user may open it. The code and the styles of all views but
// the list are loaded when they are first needed.

import { importEntry, retryLater } from '../connection/modules.js';
import { loadStyle } from '../parts/load_style.js';
import { ScrollMemory } from '../parts/scroll_memory.js';
import { mayOpen } from '../state/pages.js';
import { texts } from '../texts/texts.js';

const WITH_SALES = ['tables.css', 'sales.css', 'items.css'];
const WITH_SETUP = [...WITH_SALES, 'setup.css'];
const WITH_INVOICES = ['tables.css', 'invoices.css'];
const WITH_BLOCK = ['screen.css', 'live.css', 'items.css'];
// The class that entries/guests.js or entries/staff.js exports for each view, and its styles.
const OF_GUESTS = {
  auction: { view: 'AuctionPage', style: 'auction_page.css' },
  bids: { view: 'BidsPage', style: 'tables.css' },
  verify: { view: 'VerifyPage', style: 'tables.css' },
  history: { view: 'HistoryPage', style: 'tables.css' },
  give: { view: 'ItemsPage', style: 'items.css' },
  signIn: { view: 'SignInPage', style: 'account.css' },
  unsubscribe: { view: 'UnsubscribePage', style: 'account.css' },
  account: { view: 'AccountPage', style: 'account.css' },
  phone: { view: 'PhonePage', style: ['auction_page.css', 'live.css'] },
  about: { view: 'AboutPage', style: 'tables.css' },
  hello: { view: 'HelloPage', style: 'account.css' },
  purchases: { view: 'PurchasesPage', style: WITH_INVOICES },
};
const OF_STAFF = {
  sell: { view: 'SellPage', style: 'forms.css' },
  sales: { view: 'SalesPage', style: WITH_SETUP },
  sale: { view: 'SalePage', style: WITH_SETUP },
  saleForm: { view: 'SaleForm', style: ['forms.css', 'tiers.css'] },
  desk: { view: 'DeskPage', style: WITH_SALES },
  orders: { view: 'OrdersPage', style: WITH_SALES },
  items: { view: 'ItemImportPage', style: 'forms.css' },
  status: { view: 'OperatorsPage', style: 'tables.css' },
  people: { view: 'PeoplePage', style: 'tables.css' },
  cards: { view: 'CardsPage', style: 'cards.css' },
  poster: { view: 'PosterPage', style: 'cards.css' },
  recovery: { view: 'RecoveryPage', style: 'cards.css' },
  audit: { view: 'AuditPage', style: 'tables.css' },
  mails: { view: 'MailsPage', style: 'tables.css' },
  components: { view: 'ComponentsPage', style: 'components.css' },
  screen: { view: 'ScreenPage', style: WITH_BLOCK },
  live: { view: 'ConsolePage', style: 'live.css' },
  auctioneer: { view: 'AuctioneerPage', style: WITH_BLOCK },
  house: { view: 'HouseForm', style: 'forms.css' },
  setup: { view: 'SetupPage', style: ['forms.css', 'setup.css'] },
  reprint: { view: 'ReprintPage', style: ['cards.css', 'setup.css'] },
  settlement: { view: 'SettlementPage', style: WITH_INVOICES },
  checkout: { view: 'BuyersPage', style: WITH_INVOICES },
  consignors: { view: 'ConsignorsPage', style: [...WITH_INVOICES, 'tiers.css'] },
  credits: { view: 'CreditsPage', style: WITH_INVOICES },
  report: { view: 'ReportPage', style: WITH_INVOICES },
  guests: { view: 'GuestImportPage', style: ['forms.css', 'cards.css'] },
  results: { view: 'ResultImportPage', style: 'forms.css' },
  labels: { view: 'LabelsPage', style: 'cards.css' },
};

const SECTIONS = [
  'sell', 'history', 'verify', 'account', 'components', 'screen', 'about', 'unsubscribe', 'hello',
];
const OPERATORS_VIEWS = [
  'status', 'desk', 'settlement', 'people', 'cards', 'poster', 'labels', 'house', 'mails', 'audit',
  'recovery', 'guests', 'results', 'checkout', 'consignors', 'report', 'live', 'auctioneer',
  'orders', 'items', 'credits', 'setup', 'reprint',
];

export class Views {
  #model;
  #requestDraw;
  #drawEverything;
  #list;
  #main = document.getElementById('main');
  #trouble = document.getElementById('view-trouble');
  #made = new Map(); // by name
  #open = null;
  #address = null;
  #memory;
  #place = null; // the section and view that the address and the user's rights lead to

  constructor(model, requestDraw, drawEverything, list) {
    this.#model = model;
    this.#requestDraw = requestDraw;
    this.#drawEverything = drawEverything;
    this.#list = list;
    this.#memory = new ScrollMemory(requestDraw);
  }

  get title() { return this.#open?.title ?? texts.list.title; }

  // The section of the navigation that the address belongs to.
  get section() { return this.#place.section; }

  // The auction whose page is open, or null.
  get auctionId() { return this.#open?.auctionId ?? null; }

  // before: the address until now, if there is one.
  open(address, before) {
    return this.#show(address, this.#memory.enter(before));
  }

  async #show(address, isReturn = false) {
    this.#address = address;
    const place = this.#placeOf(address);
    this.#place = place;
    const { name } = place;
    const view = name === 'list' ? this.#list : await this.#make(name);
    // Another view was opened in the meantime.
    if (this.#place !== place) return;
    this.#trouble.hidden = view !== null;
    if (view === null) {
      retryLater(async () => {
        if (this.#place !== place) return;
        await this.#show(address);
        this.#drawEverything();
      });
      return;
    }
    const another = view !== this.#open;
    if (another) {
      this.#open?.close();
      if (this.#open !== null) this.#open.root.hidden = true;
      view.root.hidden = false;
    }
    const first = this.#open === null;
    this.#open = view;
    document.body.dataset.view = view.root.className; // for styles outside the view
    view.open(address, isReturn);
    if (!first && !isReturn) this.#begin(view, another);
  }

  draw(changes) {
    // The user has signed in or out.
    if (this.#address !== null && this.#placeOf(this.#address).name !== this.#place.name) {
      this.#show(this.#address);
    }
    this.#memory.restore();
    this.#open?.draw(changes);
    this.#memory.restore();
  }

  tick() {
    this.#open?.tick();
  }

  #placeOf(address) {
    const { identity } = this.#model;
    const place = placeOf(address, identity);
    const allowed = mayOpen(place.section, identity) && mayOpen(place.name, identity);
    return allowed ? place : { ...place, name: 'signIn' };
  }

  // Scrolls to the top and focuses the heading of another view, as a page load does.
  #begin(view, another) {
    scrollTo({ top: 0 });
    if (!another) return;
    const heading = view.root.querySelector('h2');
    heading.tabIndex = -1;
    heading.focus({ preventScroll: true });
  }

  // Returns null if the module cannot be loaded.
  async #make(name) {
    if (!this.#made.has(name)) {
      const { view: className, style } = OF_GUESTS[name] ?? OF_STAFF[name];
      const [module, guests] = await Promise.all([
        importEntry(name in OF_GUESTS ? 'guests' : 'staff'), importEntry('guests'),
        ...[style].flat().map(loadStyle),
      ]);
      if (module === null || guests === null) return null;
      // A view can write before the first snapshot, for which deferred.js waits.
      guests.followWrites(this.#model);
      if (!this.#made.has(name)) {
        const view = new module[className](this.#model, this.#requestDraw);
        view.root.hidden = true;
        this.#main.append(view.root);
        this.#made.set(name, view);
      }
    }
    return this.#made.get(name);
  }
}

function placeOf({ path: [first, second, third, fourth] }, identity) {
  if (first === 'auctions' && second !== undefined) return { section: 'auctions', name: 'auction' };
  if (first === 'sales' && third === 'live') return { section: 'auctions', name: 'phone' };
  if (first === 'sales' && third === 'give') return { section: 'auctions', name: 'give' };
  if (first === 'mine' && (second === 'bids' || second === 'purchases')) {
    return { section: 'mine', name: second };
  }
  if (first === 'operators') {
    if (second === 'sales' && third !== undefined) {
      const isForm = third === 'new' || fourth === 'edit';
      return { section: 'operators', name: isForm ? 'saleForm' : 'sale' };
    }
    const start = ['sales', 'desk'].find((name) => mayOpen(name, identity)) ?? 'status';
    return { section: 'operators', name: OPERATORS_VIEWS.includes(second) ? second : start };
  }
  if (SECTIONS.includes(first)) return { section: first, name: first };
  if (first === 'in') return { section: 'in', name: 'signIn' };
  return { section: first === 'mine' ? 'mine' : 'auctions', name: 'list' };
}
