// The public page of a sale: what the event is about, and some of its lots.

import { SaleWatch } from '../../../connection/sale_watch.js';
import { formatRelative } from '../../../format/locale.js';
import { EVENT_LOTS_SHOWN, EVENT_POLL_MS, ITEMS_POLL_MS, REORDER_MS } from '../../../limits.js';
import { element, setText } from '../../../parts/element.js';
import { listHashOf, saleNameOf } from '../../../parts/sale_words.js';
import { ShareLink } from '../../../parts/share_link.js';
import { TicketLink } from '../../../parts/ticket_link.js';
import { byCatalogue } from '../../../state/list_order.js';
import { texts } from '../../../texts/texts.js';
import { CardList } from '../../common/lots/card_list.js';
import { EventIntro, SponsorList } from '../../common/event_parts.js';

export class EventPage {
  #model;
  #whole;
  #intro;
  #ticket;
  #cards;
  #sponsors = new SponsorList();
  #state = element('h3');
  #all = element('a');
  #empty = element('p', { className: 'empty' });
  #missing = element('h2', { className: 'page-title' });
  #content;
  /** @type {Lot[]} */
  #shown = [];
  #countedAt = -Infinity;
  #isOutdated = false;
  #listedState = '';

  /**
   * @param {Model} model
   * @param {() => void} drawEverything
   */
  constructor(model, drawEverything) {
    this.#model = model;
    // Only a sale with a goal shows what it has raised, which changes with each bid and gift.
    this.#whole = new SaleWatch(drawEverything,
      (data) => (data?.sale?.goal ? ITEMS_POLL_MS : EVENT_POLL_MS));
    this.#ticket = new TicketLink(model.identity);
    this.#intro = new EventIntro(model.house, 'h2', this.#ticket.root);
    this.#cards = new CardList(model, 'tiles');
    this.#content = element('div', { className: 'event' }, this.#intro.root,
      element('section', { className: 'event-lots' },
        element('div', { className: 'event-head' }, this.#state, this.#all),
        this.#empty, this.#cards.root),
      this.#sponsors.root, new ShareLink(() => `sales/${model.sales.current?.id}`).root);
    this.root = element('div', { className: 'view event-view', hidden: true },
      this.#content, this.#missing);
  }

  get title() {
    const { current, loaded } = this.#model.sales;
    if (!loaded) return null;
    return current === null ? texts.shell.event : saleNameOf(current);
  }

  /** @returns {import('../../../connection/screen_focus.js').Screen} */
  get screen() {
    if (this.root.hidden) return null;
    return { ids: this.#shown.map(({ id }) => id), dependsOnAll: false };
  }

  /** @param {{path: string[]}} address */
  open({ path }) {
    this.#model.sales.choose(path[1] ?? null);
    this.draw({ all: true });
  }

  close() {
    this.#ticket.draw(null);
    this.#cards.draw([]);
  }

  /** @param {Changes} changes */
  draw(changes) {
    const { sales, store } = this.#model;
    const listed = sales.current;
    this.#whole.follow(listed?.id ?? null);
    this.#ticket.draw(listed);
    // Whether tickets are on sale depends on the state, which the list of sales learns first.
    if (this.#listedState && listed?.state !== this.#listedState) this.#whole.refresh();
    this.#listedState = listed?.state ?? '';
    this.#content.hidden = listed === null;
    this.#missing.hidden = listed !== null;
    setText(this.#missing, sales.loaded ? texts.sales.missing : texts.list.waiting);
    if (listed === null) return;
    this.#isOutdated = true;
    if (changes.all || changes.arrived) this.#count(listed);
    this.#cards.draw(this.#shown.flatMap(({ id }) => store.auction(id) ?? []), changes);
    this.#sponsors.draw(this.#whole.sale?.sponsors ?? []);
    this.#all.href = listHashOf(listed.id);
    this.#all.hidden = listed.lot_count === 0;
    setText(this.#all, texts.event.allLots({ count: listed.lot_count }));
    setText(this.#empty, listed.lot_count === 0 ? texts.event.noLots : '');
    this.tick();
  }

  tick() {
    const { sales: { current: sale, isRestoreWaiting }, clock } = this.#model;
    if (sale === null) return;
    if (this.#isOutdated && performance.now() - this.#countedAt > REORDER_MS) this.#count(sale);
    setText(this.#state, isRestoreWaiting && sale.state === 'OPEN' ? texts.shell.paused
      : stateWords(sale, clock.now()));
    this.#cards.tick();
  }

  /**
   * Chooses the lots to show. In a large sale that is too slow to do in every frame.
   * @param {Api.Sale} listed
   */
  #count(listed) {
    const sale = this.#whole.sale ?? listed;
    const lots = [...this.#model.store.auctions.values()]
      .filter((lot) => lot.sale_id === listed.id && !lot.cancelled);
    this.#shown = lots.sort(byCatalogue).slice(0, EVENT_LOTS_SHOWN);
    this.#intro.draw({ ...sale, state: listed.state });
    this.#countedAt = performance.now();
    this.#isOutdated = false;
  }
}

/**
 * @param {Api.Sale} sale
 * @param {number} now
 */
function stateWords({ state, opens_at: opensAt }, now) {
  if (state === 'PREVIEW') {
    return opensAt && opensAt > now ? texts.event.opens({ when: formatRelative(opensAt - now) })
      : texts.event.preview;
  }
  if (state === 'PAUSED') return texts.shell.paused;
  return state === 'OPEN' ? texts.event.open : texts.event.over;
}
