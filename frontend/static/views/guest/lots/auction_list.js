// The list of lots: those of a sale, or those without one. The address contains the sale, the
// search, the choice and the order.

import { ServerSearch } from '../../../connection/server_search.js';
import { element, newId, setData, setText } from '../../../parts/element.js';
import { hashOf, replaceHash } from '../../../parts/router.js';
import { saleNameOf } from '../../../parts/sale_words.js';
import { VirtualGrid } from '../../../parts/virtual_grid.js';
import { formatWhole } from '../../../format/locale.js';
import { shortened } from '../../../format/text.js';
import { CALM_FROM_LOTS, CATEGORIES_SHOWN, REORDER_MS } from '../../../limits.js';
import {
  categoryKey, countCategories, FIRST_SORT, inCategory, inOrder, LIVE_SORTS, matcher, SORTS,
} from '../../../state/list_order.js';
import { isPlainHouse, NO_SALE } from '../../../state/sales.js';
import { texts } from '../../../texts/texts.js';
import { AuctionCard } from '../../common/lots/auction_card.js';
import { SaleHead } from './sale_head.js';

const ALL = 'all';
const IN_CATEGORY = 'in ';
const CATEGORY_SHOWN = 40;
const CHOICES = [ALL, 'watching'];
const POINTED_AT_MS = 3_000;
const CARDS_IN_SIGHT = 4;

export class AuctionList {
  #model;
  #requestDraw;
  #root = document.getElementById('view-auctions');
  #title = document.getElementById('auctions-title');
  #search = document.getElementById('search');
  #sort = document.getElementById('sort');
  #show = document.getElementById('show');
  #newAuctions = document.getElementById('new-auctions');
  #empty = document.getElementById('auctions-empty');
  #gridRoot = document.getElementById('auction-grid');
  #truncated = document.getElementById('truncated');
  #foundOutside = document.getElementById('found-outside');
  #grid;
  #plain = null; // the other parts of the page in a plain house
  #saleHead;
  #serverSearch;
  #subject = null; // what the list shows: a sale's id, 'plain', or '' for other lots without a sale
  #path = ['auctions'];
  #chosenSort = null; // null: the usual order of this list
  #choice = ALL; // a name of #choices
  #choiceNodes = new Map(); // by name
  #listed = []; // ids in the order on the page
  #listedIds = new Set();
  #orderedAt = -Infinity;
  #outdated = true; // true if the order must be computed again
  #pointedAt = -Infinity;
  #timer = null;

  // model: store, sales, standings, watchList, identity, clock. requestDraw asks for a draw().
  constructor(model, requestDraw) {
    this.#model = model;
    this.#requestDraw = requestDraw;
    this.#grid = new VirtualGrid(
      this.#gridRoot, (id) => new AuctionCard(id, model, true), requestDraw);
    this.#search.addEventListener('input', () => this.#applyQuery());
    this.#sort.addEventListener('change', () => {
      this.#chosenSort = this.#sort.value;
      this.#applyQuery();
    });
    this.#saleHead = new SaleHead(model.sales);
    this.#title.after(this.#saleHead.root);
    this.#serverSearch = new ServerSearch(model, () => {
      this.#reorder();
      requestDraw();
    });
    this.#show.addEventListener('change', ({ target }) => {
      this.#choice = target.value;
      this.#applyQuery();
    });
    this.#newAuctions.addEventListener('click', () => {
      scrollTo({ top: 0 });
      this.#reorder();
      this.#requestDraw();
    });
    this.#gridRoot.addEventListener('pointermove', () => { this.#pointedAt = performance.now(); });
    this.#gridRoot.addEventListener('pointerleave', () => { this.#pointedAt = -Infinity; });
  }

  get root() { return this.#root; }

  // See ScreenFocus. Only the order of the catalogue is independent of bids and ends.
  get screen() {
    if (this.#root.hidden) return null;
    return { ids: this.#grid.ids, dependsOnAll: this.#sort.value !== 'number' };
  }

  get title() {
    const { current, chosen } = this.#model.sales;
    if (current !== null) return saleNameOf(current);
    return chosen === NO_SALE ? texts.sales.without : texts.list.title;
  }

  // isReturn: the user comes back to an earlier page, and finds the list in the order that it had.
  open({ path, query }, isReturn) {
    const before = this.#query;
    const saleId = path[0] === 'sales' ? path[1] ?? null : null;
    this.#path = saleId === null ? ['auctions'] : ['sales', saleId];
    this.#model.sales.choose(saleId);
    this.#search.value = query.get('q') ?? '';
    this.#chosenSort = Object.hasOwn(SORTS, query.get('sort')) ? query.get('sort') : null;
    this.#drawHead();
    const show = CHOICES.find((name) => name === query.get('show')) ?? ALL;
    this.#choice = query.get('category') ? IN_CATEGORY + query.get('category') : show;
    if (isReturn && this.#query === before) {
      this.#pointedAt = performance.now();
      this.#drawChoices();
    } else {
      this.#reorder();
    }
  }

  close() {
    clearTimeout(this.#timer);
    this.#plain?.draw(false);
  }

  // changes: from Store.takeChanges().
  draw(changes) {
    const { store } = this.#model;
    if ((changes.all || changes.people) && this.#drawHead()) this.#reorder();
    this.#drawPlain();
    this.#serverSearch.ask(this.#search.value, this.#category);
    this.#truncated.hidden = !this.#isTruncated;
    if (changes.all || changes.arrived || changes.ends) this.#outdated = true;
    const hasChanged = changes.people || changes.ids.size > 0;
    if (hasChanged && LIVE_SORTS.has(this.#sort.value)) this.#outdated = true;
    const wait = this.#orderedAt + REORDER_MS - performance.now();
    const isShort = this.#listed.length < CALM_FROM_LOTS;
    const isNow = wait <= 0 || changes.all || (changes.arrived && isShort);
    if (this.#outdated && isNow && !this.#keepsOrder) this.#reorder();
    else if (this.#outdated) this.#drawAgainIn(Math.max(wait, REORDER_MS / 4));

    const lots = this.#listed.map((id) => store.auction(id)).filter((lot) => lot !== undefined);
    this.#gridRoot.hidden = lots.length === 0; // a feed without articles is invalid
    this.#grid.draw(lots, changes.all || changes.people ? null : changes.ids);
    this.#foundOutside.hidden = this.#model.sales.current === null || lots[0]?.sale_id !== null;
    this.#empty.hidden = lots.length > 0;
    if (lots.length === 0) setText(this.#empty, this.#emptyMessage());
    this.#drawNewAuctions();
    if (changes.people) this.#drawChoices();
  }

  tick() {
    for (const card of this.#grid.cards) card.tick();
    this.#plain?.tick();
  }

  // PlainList is missing until the deferred features are loaded.
  #drawPlain() {
    const { PlainList } = this.#model;
    const isPlain = isPlainHouse(this.#model);
    if (isPlain && this.#plain === null && PlainList !== undefined) {
      this.#plain = new PlainList(this.#root, this.#model, (id) => this.#reveal(id));
    }
    this.#plain?.draw(isPlain);
  }

  // Brings a lot that the user has just created to the top of the screen.
  #reveal(id) {
    this.#search.value = '';
    this.#choice = ALL;
    this.#reorder();
    if (this.#listed.indexOf(id) >= CARDS_IN_SIGHT) this.#chosenSort = 'newest';
    this.#drawHead();
    this.#applyQuery();
  }

  // Returns true if the list shows another sale than before, or needs another layout.
  #drawHead() {
    const { current, chosen } = this.#model.sales;
    const before = this.#subject;
    this.#subject = current?.id ?? (isPlainHouse(this.#model) ? 'plain' : '');
    setText(this.#title, this.title);
    const kind = current === null && chosen === null ? 'auctions' : 'sale';
    setData(this.#root, 'kind', kind);
    this.#saleHead.draw();
    this.#sort.value = this.#chosenSort ?? this.#usualSort;
    return before !== this.#subject;
  }

  get #usualSort() {
    return this.#model.sales.current === null ? FIRST_SORT : 'number';
  }

  get #category() {
    return this.#choice.startsWith(IN_CATEGORY) ? this.#choice.slice(IN_CATEGORY.length) : null;
  }

  get #isTruncated() {
    const { sales, backlog } = this.#model;
    return backlog?.lacks(sales.current?.id ?? null) === true;
  }

  // True if the address names a sale that does not exist, or is not read yet.
  get #isSaleUnknown() {
    const { current, chosen } = this.#model.sales;
    return current === null && chosen !== null && chosen !== NO_SALE;
  }

  // Those of the current sale, or those without a sale.
  get #lots() {
    const { store, sales } = this.#model;
    const all = [...store.auctions.values()];
    if (this.#isSaleUnknown) return [];
    // Otherwise the lots without a sale would appear for a moment.
    if (!sales.loaded && all.some((lot) => lot.sale_id !== null)) return [];
    const saleId = sales.current?.id ?? null;
    return all.filter((lot) => lot.sale_id === saleId);
  }

  // True while the user has scrolled down, points at a card, has focused one or answers a dialog.
  // Cards must not move then.
  get #keepsOrder() {
    if (this.#listed.length === 0) return false;
    if (this.#gridRoot.getBoundingClientRect().top < 0) return true;
    if (performance.now() - this.#pointedAt < POINTED_AT_MS) return true;
    return this.#gridRoot.contains(document.activeElement)
      || document.activeElement?.closest('dialog') != null;
  }

  // The part of the address for the list as it is.
  get #query() {
    const category = this.#category;
    return hashOf(this.#path, {
      q: this.#search.value.trim(),
      category,
      show: category !== null || this.#choice === ALL ? null : this.#choice,
      sort: this.#chosenSort === this.#usualSort ? null : this.#chosenSort,
    });
  }

  #applyQuery() {
    replaceHash(this.#query);
    scrollTo({ top: 0 });
    this.#reorder();
    this.#requestDraw();
  }

  #reorder() {
    this.#drawChoices();
    const lots = this.#found;
    this.#listed = inOrder(lots, this.#sort.value).map(({ id }) => id);
    // A lot without a picture has its name on a tile. Too many of those are better read as rows.
    const all = this.#lots;
    const pictured = all.filter(({ images }) => images.length > 0).length;
    const isEnough = this.#model.sales.current === null ? 2 * pictured > all.length : pictured > 0;
    const layout = isEnough ? 'tiles' : 'rows';
    setData(this.#gridRoot, 'layout', isPlainHouse(this.#model) ? 'plain' : layout);
    this.#listedIds = new Set(this.#listed);
    this.#orderedAt = performance.now();
    this.#outdated = false;
  }

  // The lots of the choice that match the search, or else those that the server has found outside
  // the sale.
  get #found() {
    const matches = matcher(this.#search.value);
    this.#serverSearch.ask(this.#search.value, this.#category);
    const { found } = this.#serverSearch;
    const lots = this.#chosen.filter((lot) => matches(lot) || found.has(lot.id));
    if (lots.length > 0 || this.#choice !== ALL) return lots;
    return [...found].map((id) => this.#model.store.auction(id))
      .filter((lot) => lot?.sale_id === null);
  }

  get #chosen() {
    const wanted = this.#category;
    if (wanted !== null) return inCategory(this.#lots, wanted);
    if (this.#choice === ALL) return this.#lots;
    return this.#lots.filter(({ id }) => this.#model.watchList.has(id));
  }

  #drawAgainIn(ms) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#requestDraw(), ms);
  }

  // Counts new lots that are missing in the list because of #keepsOrder.
  #drawNewAuctions() {
    const isWaiting = this.#outdated && this.#model.store.loaded && this.#keepsOrder;
    const count = isWaiting ? this.#found.filter(({ id }) => !this.#listedIds.has(id)).length : 0;
    this.#newAuctions.hidden = count === 0;
    if (count > 0) setText(this.#newAuctions, texts.list.newLots({ count }));
  }

  // [name, words, count] of each choice that has lots.
  get #choices() {
    const lots = this.#lots;
    const watched = lots.filter(({ id }) => this.#model.watchList.has(id)).length;
    const rest = [['watching', texts.list.watching, watched], ...categoriesOf(lots)];
    return [[ALL, texts.list.all, lots.length], ...rest];
  }

  #drawChoices() {
    const choices = this.#choices.filter(([name, , count]) => (
      count > 0 || name === ALL || name === this.#choice));
    for (const [name, words, count] of choices) {
      if (!this.#choiceNodes.has(name)) this.#choiceNodes.set(name, choiceNode(name, words));
      const node = this.#choiceNodes.get(name);
      node.querySelector('input').checked = categoryKey(name) === categoryKey(this.#choice);
      setText(node.querySelector('.choice-count'), formatWhole(count));
    }
    this.#show.hidden = choices.length < 2;
    const nodes = choices.map(([name]) => this.#choiceNodes.get(name));
    const shown = [...this.#show.querySelectorAll('.choice')];
    if (nodes.length === shown.length && nodes.every((node, i) => node === shown[i])) return;
    const focused = document.activeElement;
    this.#show.replaceChildren(this.#show.querySelector('legend'), ...nodes);
    if (this.#show.contains(focused)) focused.focus({ preventScroll: true });
  }

  #emptyMessage() {
    const { store, sales, backlog } = this.#model;
    if (sales.loaded && this.#isSaleUnknown) return texts.sales.missing;
    if (!store.loaded || !sales.loaded) return texts.list.waiting;
    if (this.#lots.length === 0) {
      if (isPlainHouse(this.#model)) return texts.list.waiting; // until the welcome replaces it
      const isComplete = !store.truncated || backlog?.has(sales.current?.id ?? null);
      return isComplete || this.#isTruncated ? texts.list.none : texts.list.waiting;
    }
    return texts.list.noMatch;
  }
}

function choiceNode(name, words) {
  const id = newId('show');
  return element('span', { className: 'choice' },
    element('input', { type: 'radio', name: 'show', id, value: name }),
    element('label', { htmlFor: id }, words, ' ', element('span', { className: 'choice-count' })));
}

// The choices for the largest categories, sorted by name.
function categoriesOf(lots) {
  return countCategories(lots).slice(0, CATEGORIES_SHOWN)
    .sort(([a], [b]) => a.localeCompare(b))
    .map(([name, count]) => [IN_CATEGORY + name, shortened(name, CATEGORY_SHOWN), count]);
}
