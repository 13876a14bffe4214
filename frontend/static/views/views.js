// Shows one view at a time, if the user may open it. The code and the styles of all views but
// the list and a sale's public page are loaded when they are first needed. A view has a `root`,
// and those of the methods open(), close(), draw() and tick() that it needs.

import { stopLoadersOfView } from '../connection/loader.js';
import { allowImportsAgain, importEntry, retryLater } from '../connection/modules.js';
import { loadStyle } from '../parts/load_style.js';
import { ScrollMemory } from '../parts/scroll_memory.js';
import { mayOpen, pageAt, PAGES } from '../state/pages.js';
import { isAnnounced } from '../state/sales.js';
import { texts } from '../texts/texts.js';

const EVENT_PAGE = PAGES['sales/*/event'];

export class Views {
  #model;
  #requestDraw;
  #drawEverything;
  #main = document.getElementById('main');
  #trouble = document.getElementById('view-trouble');
  #made = new Map(); // by the name of the class
  #open = null;
  #title = null; // that the staff's frame gives the open view
  #address = null;
  #memory;
  #page = null; // that the address and the user's rights lead to; null while it is being loaded
  #shows = 0;
  #isFrontAnEvent = null; // decided once for each visit of the front page

  constructor(model, requestDraw, drawEverything, list, event) {
    this.#model = model;
    this.#requestDraw = requestDraw;
    this.#drawEverything = drawEverything;
    this.#made.set('', list).set(EVENT_PAGE.view, event);
    this.#main.append(event.root);
    this.#memory = new ScrollMemory(requestDraw);
  }

  // Null while it is not known. The title that the server has written stays until then.
  get title() {
    if (this.#open === null || this.#open.title === null) return null;
    return this.#title ?? this.#open.title ?? texts.list.title;
  }

  // The section of the navigation that the address belongs to.
  get section() {
    return this.#ownPageAt(this.#address).section ?? this.#address.path[0];
  }

  // The auction whose page is open, or null.
  get auctionId() { return this.#open?.auctionId ?? null; }

  // True on the pages of the staff and of sellers, which everybody may open in `open` mode.
  get isForStaff() {
    return this.#address !== null && pageAt(this.#address, this.#model.identity).entry === 'staff'
      && this.#page !== PAGES.in;
  }

  // Undefined until the user opens a page of the staff.
  get #frame() { return this.#made.get(PAGES.operators.view); }

  // before: the address until now, if there is one.
  open(address, before) {
    this.#isFrontAnEvent = null;
    cancelDialogs();
    allowImportsAgain();
    return this.#show(address, this.#memory.enter(before));
  }

  async #show(asked, isReturn = false) {
    this.#shows += 1;
    const show = this.#shows;
    const isCurrent = () => show === this.#shows;
    this.#address = asked;
    this.#page = null;
    const { identity } = this.#model;
    let address = asked;
    if (pageAt(asked, identity) === PAGES.operators && mayOpen(PAGES.operators, identity)) {
      const frame = this.#frame ?? await this.#make(PAGES.operators);
      address = await frame?.complete(asked, isCurrent) ?? asked;
    }
    const page = this.#pageAt(address);
    // It is the frame itself if the frame's code could not be loaded.
    const view = page === PAGES.operators ? null
      : this.#made.get(page.view) ?? await this.#make(page);
    // Another view was opened in the meantime.
    if (!isCurrent()) return;
    this.#address = address;
    this.#page = page;
    this.#trouble.hidden = view !== null;
    if (view === null) {
      retryLater(() => { if (isCurrent()) this.#showAgain(); });
      return;
    }
    const another = view !== this.#open;
    const first = this.#open === null;
    if (another && !first) this.#close();
    view.root.hidden = false;
    this.#open = view;
    this.#title = page.name ?? null;
    document.body.dataset.view = view.root.className; // for styles outside the view
    this.#frame?.surround(page, view, address);
    view.open?.(address, isReturn);
    if (!first && !isReturn) this.#begin(view, another);
  }

  // A view also ends without a change of the address, for example when the session has expired.
  #close() {
    cancelDialogs();
    stopLoadersOfView();
    this.#open.close?.();
    this.#open.root.hidden = true;
  }

  async #showAgain() {
    await this.#show(this.#address);
    this.#drawEverything();
  }

  draw(changes) {
    // The user has signed in or out, or the sale of the address is gone.
    if (this.#page !== null && this.#pageAt(this.#address) !== this.#page) this.#showAgain();
    this.#memory.restore();
    if (changes.all) this.#frame?.draw();
    this.#open?.draw?.(changes);
    this.#memory.restore();
  }

  tick() {
    this.#frame?.draw();
    this.#open?.tick?.();
  }

  // Whatever the user's rights are. The front page is the list, unless its sale has a public page.
  #ownPageAt(address) {
    const { identity, sales } = this.#model;
    if (address.path.length > 0) return pageAt(address, identity);
    if (sales.loaded) this.#isFrontAnEvent ??= isAnnounced(sales.featured);
    return this.#isFrontAnEvent ? EVENT_PAGE : pageAt(address, identity);
  }

  #pageAt(address) {
    const { identity } = this.#model;
    let page = this.#ownPageAt(address);
    if (page === PAGES.operators && mayOpen(page, identity)) {
      page = this.#frame?.pageAt(address) ?? page;
    }
    return mayOpen(page, identity) ? page : PAGES.in;
  }

  // Scrolls to the top and focuses the heading of another view, as a page load does.
  #begin(view, another) {
    scrollTo({ top: 0 });
    if (!another) return;
    const heading = view.root.querySelector('h2');
    heading.tabIndex = -1;
    heading.focus({ preventScroll: true });
  }

  // Returns null if the module cannot be loaded. The pages in the frame have a group.
  async #make({ view: name, styles, entry = 'guests', group }) {
    const [module, guests] = await Promise.all([
      importEntry(group === undefined ? entry : 'staff'), importEntry('guests'),
      ...styles.map((style) => loadStyle(`${style}.css`)),
    ]);
    if (module === null || guests === null) return null;
    // A view can write before the first snapshot, for which deferred.js waits.
    guests.followWrites(this.#model);
    if (!this.#made.has(name)) {
      const view = new module[name](this.#model, this.#requestDraw, this.#drawEverything);
      // The frame has no root: it places its own parts.
      if (view.root !== undefined) {
        view.root.hidden = true;
        this.#main.append(view.root);
      }
      this.#made.set(name, view);
    }
    return this.#made.get(name);
  }
}

// A dialog asks about what its address shows. Its caller receives the same result as after Escape.
function cancelDialogs() {
  for (const dialog of document.querySelectorAll('dialog[open]')) dialog.close('');
}
