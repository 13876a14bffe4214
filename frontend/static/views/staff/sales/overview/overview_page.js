// The first page of a sale: the next steps before it opens, and afterwards its figures, its open
// work and its newest bids.

import { answerAt, Loader } from '../../../../connection/loader.js';
import { SetupWatch } from '../../../../connection/setup.js';
import { sendLiveAct } from '../../../../connection/staff_requests.js';
import { salePath } from '../../../../connection/writes.js';
import { GUEST_COUNTS_POLL_MS, SETUP_NOTICES_POLL_MS } from '../../../../limits.js';
import { element, setText } from '../../../../parts/element.js';
import { FormStatus, statusLine } from '../../../../parts/form_status.js';
import { saleNameOf } from '../../../../parts/sale_words.js';
import { texts } from '../../../../texts/staff_texts.js';
import { OpenWorkList } from '../../frame/open_work.js';
import { PageSale } from '../../frame/page_sale.js';
import { lotsOf } from '../../frame/sale_field.js';
import { NextSteps, noteIfRehearsed } from '../next_steps.js';
import { stateWord, timeWords } from '../state_words.js';
import { SetupNotices } from '../../house/setup/setup_notices.js';
import { Figures } from './figures.js';
import { NewestBids } from './newest_bids.js';
import { SaleActions } from './sale_actions.js';
import { Services } from './services.js';

/** @type {Record<string, string>} */
const CHIPS = { OPEN: 'chip is-good', PAUSED: 'chip is-paused' };

export class OverviewPage {
  #model;
  #sale;
  #actions;
  #figures;
  #work;
  #bids;
  #status;
  #columns;
  // Dismissing a notice can end after the view has closed, and draw() starts loaders.
  /** @type {SetupWatch} */
  #setup = new SetupWatch(() => { if (!this.root.hidden) this.draw(); }, SETUP_NOTICES_POLL_MS);
  #notices = new SetupNotices(this.#setup);
  #steps = new NextSteps(() => this.draw());
  #services = new Services(() => this.draw());
  #name = element('h2', { className: 'page-title sale-name data' });
  #state = element('span');
  #time = element('span');
  #unlisted = element('p', { className: 'note', textContent: texts.staff.unlisted });
  #workPanel;
  /** @type {Loader<Pick<Api.Guests, 'counts'>>} */
  #guests = new Loader(answerAt((id) => `${salePath(id)}/guests?limit=1`, 'guests'),
    { ifAbsent: {}, pauseMs: GUEST_COUNTS_POLL_MS, onData: () => this.draw() });
  /** @type {URLSearchParams | null} a link can ask for an action, which waits for the first draw */
  #asked = null;
  #drawnSecond = 0;

  /**
   * @param {Model} model
   * @param {() => void} requestDraw
   */
  constructor(model, requestDraw) {
    this.#model = model;
    this.#sale = new PageSale(model);
    const messages = element('div', { className: 'overview-status' }, statusLine());
    this.#status = new FormStatus(messages);
    this.#actions = new SaleActions(model, this.#status);
    this.#figures = new Figures(model, requestDraw);
    this.#work = new OpenWorkList(model, { finish: (lot) => this.#finish(lot) });
    this.#bids = new NewestBids(model);
    this.#workPanel = element('section', {},
      element('h3', { textContent: texts.work.title }), this.#work.root, this.#services.root);
    this.#columns = element('div', { className: 'overview-columns' },
      this.#steps.root, this.#workPanel, this.#bids.root);
    this.root = element('div', { className: 'view overview' },
      element('div', { className: 'page-head' },
        element('div', { className: 'overview-title' }, this.#name,
          element('p', { className: 'sale-facts label' }, this.#state, ' ', this.#time)),
        this.#actions.root),
      messages, this.#notices.root, this.#unlisted, this.#figures.root, this.#columns);
  }

  /** @param {import('../../frame/page_sale.js').Address} address */
  open(address) {
    this.#sale.open(address);
    this.#asked = address.query;
    this.#actions.open(address.saleId ?? '');
    if (this.#model.identity.isOperator) this.#setup.start();
    this.#guests.start(address.saleId);
  }

  tick() {
    if (Math.floor(this.#model.clock.now()) !== this.#drawnSecond) this.#drawTimes();
  }

  draw() {
    const { sale } = this.#sale;
    const { identity, openWork } = this.#model;
    if (sale === null) return;
    const lots = lotsOf(this.#model, sale.id);
    const counts = this.#guests.data?.counts;
    const isComing = sale.state === 'PREVIEW';
    setText(this.#name, saleNameOf(sale));
    setText(this.#state, stateWord(sale));
    this.#state.className = CHIPS[sale.state] ?? 'chip';
    this.#drawTimes();
    noteIfRehearsed(sale);
    this.#unlisted.hidden = sale.listed;
    this.#notices.root.hidden = !identity.isOperator;
    this.#notices.draw(this.#model);
    this.#actions.draw(sale, lots);
    this.#figures.draw(sale, lots, counts);
    this.#steps.root.hidden = !isComing || !identity.isOperator;
    if (!this.#steps.root.hidden) {
      this.#steps.drawOf(sale, this.#model, Boolean(counts?.guests));
    }
    if (openWork !== undefined) this.#work.draw(sale, openWork);
    this.#workPanel.hidden = !this.#steps.root.hidden && !openWork?.entries.length;
    this.#bids.draw(sale);
    const asked = this.#asked;
    this.#asked = null;
    if (asked !== null) this.#actions.answer(asked, sale);
  }

  /** Draws the words that change as time passes. */
  #drawTimes() {
    const { sale } = this.#sale;
    const now = this.#model.clock.now();
    this.#drawnSecond = Math.floor(now);
    if (sale === null) return;
    setText(this.#time, timeWords(sale, now).join(' · '));
    this.#services.draw(this.#model.identity.isOperator ? this.#setup.setup : null, now);
    this.#bids.drawTimes();
  }

  /** @param {import('../../frame/open_work.js').KnockedDown} lot */
  #finish({ auction_id: id, lot_number: number, sequence }) {
    this.#status.follow(
      () => sendLiveAct(id, { act: 'finish', sequence })
        .finally(() => this.#model.openWork?.refresh()),
      () => texts.work.finished({ number }));
  }
}
