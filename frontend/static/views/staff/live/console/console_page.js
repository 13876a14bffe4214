// The clerk's console: the current lot, the keys, the next lots and the last acts.

import { formatMoneyBriefly } from '../../../../format/locale.js';
import { LIVE_ACTS_SHOWN, LIVE_COMING_SHOWN } from '../../../../limits.js';
import { button } from '../../../../parts/button.js';
import { element, setData, setText, timeElement } from '../../../../parts/element.js';
import { leaderWords, titleOf } from '../../../../parts/live_words.js';
import { hashOf } from '../../../../parts/router.js';
import { WakeLock } from '../../../../parts/wake_lock.js';
import { displayName } from '../../../../state/account_names.js';
import { hasBids, isSold } from '../../../../state/auction.js';
import { isUnnamed } from '../../../../state/live.js';
import { texts } from '../../../../texts/staff_texts.js';
import { LeaveGuard } from '../../frame/forms/leave_guard.js';
import { PageSale, saleHash } from '../../frame/page_sale.js';
import { plainSentenceOf } from '../../../common/lots/event_words.js';
import { Block } from '../../../common/live/block.js';
import { LotBoard } from '../../../common/live/lot_board.js';
import { LotList } from '../../../common/live/lot_list.js';
import { Pulse } from '../../../common/live/pulse.js';
import { StaffFlags } from '../staff_flags.js';
import { Clerk } from './clerk.js';
import { CommandQueue } from './command_queue.js';
import { Keyboard, keyButton } from './keyboard.js';
import { commandWords, YES } from './keys.js';
import { Paddles } from './paddles.js';

export class ConsolePage {
  #model;
  #sale;
  #block;
  #pulse;
  #clerk;
  #queue;
  #keyboard;
  #paddles = new Paddles(() => this.#keyboard.draw());
  #wakeLock = new WakeLock();
  /** @type {LeaveGuard} */
  #guard = new LeaveGuard(() => this.#queue.running.length + this.#queue.held.length);
  #board = new LotBoard('8rem');
  #flags = new StaffFlags();
  #guide = element('p', { className: 'live-guide data', role: 'status' });
  #halt = element('div', { className: 'live-halt', role: 'alert' });
  #drawnHalt = '';
  #sending = element('p', { className: 'live-sending label data' });
  #links = element('p', { className: 'live-links' });
  #acts = element('ol', { className: 'live-list live-acts', ariaLabel: texts.clerk.acts });
  #coming = new LotList(texts.clerk.coming,
    (lot) => element('span', { className: 'data', textContent: titleOf(lot) }));
  #unnamed = new LotList(texts.clerk.unnamed,
    (lot) => button(titleOf(lot), () => this.#keyboard.prompt('name', lot), 'button data'));

  /**
   * @param {Model} model
   * @param {() => void} requestDraw
   */
  constructor(model, requestDraw) {
    this.#model = model;
    this.#sale = new PageSale(model, () => this.#enterSale());
    this.#block = new Block(model);
    this.#pulse = new Pulse(model);
    this.#clerk = new Clerk(this.#block, this.#paddles);
    const onChange = () => {
      setData(this.root, 'ready', 'false');
      requestDraw();
    };
    this.#queue = new CommandQueue((command, lot) => this.#clerk.perform(command, lot), onChange);
    this.#keyboard = new Keyboard(this.#queue, this.#block, this.#paddles, onChange);
    /** @type {HTMLElement} */
    this.root = element('div', { className: 'view live-console' },
      element('div', { className: 'live-main' },
        element('div', { className: 'live-stage' }, this.#board.root, this.#flags.root,
          this.#guide),
        element('div', { className: 'live-entry' }, this.#keyboard.field,
          element('div', {}, this.#halt, this.#sending)),
        this.#keyboard.keys, this.#links),
      element('div', { className: 'live-main' }, this.#pulse.root, this.#unnamed.root,
        element('section', { className: 'panel' },
          element('h3', { textContent: texts.clerk.acts }), this.#acts),
        this.#coming.root));
  }

  /** @param {import('../../frame/page_sale.js').Address} address */
  open(address) {
    this.#queue.reset();
    this.#sale.open(address);
    this.#guard.open();
    this.#wakeLock.hold();
    document.addEventListener('keydown', this.#keyboard);
    // Deferred, since the heading of a new view receives the focus first.
    queueMicrotask(() => this.#keyboard.prompt(null));
  }

  close() {
    document.removeEventListener('keydown', this.#keyboard);
    this.#guard.close();
    this.#pulse.close();
    this.#flags.draw(null);
    this.#wakeLock.release();
  }

  draw() {
    this.#block.follow(this.#sale.id);
    const { current, coming, unnamed } = this.#block;
    this.#board.draw(current);
    this.#queue.noteDrawn(current);
    this.#coming.draw(coming.slice(0, LIVE_COMING_SHOWN),
      (lot) => (hasBids(lot) ? leaderWords(lot) : ''));
    this.#unnamed.draw(unnamed, () => '');
    this.#drawActs();
    this.tick();
  }

  tick() {
    const { running, isReady } = this.#queue;
    this.#pulse.tick();
    this.#flags.draw(this.#block.current);
    this.#keyboard.draw();
    this.#drawHalt();
    setText(this.#guide, this.#guideWords());
    const sending = texts.clerk.sending({ keys: running.map(commandWords).join(', ') });
    setText(this.#sending,
      running.length === 0 ? '' : `${sending} ${this.#clerk.waitWords}`.trim());
    setData(this.root, 'ready', String(isReady && !this.#keyboard.isWaiting));
  }

  #enterSale() {
    const sale = this.#sale.id;
    this.#queue.reset();
    this.#keyboard.prompt(null);
    this.#links.replaceChildren(...(sale === null ? [] : [
      [texts.clerk.auctioneer, saleHash(sale, 'auctioneer')],
      [texts.room.screen, hashOf(['screen'], { sale })],
      [texts.clerk.phone, hashOf(['sales', sale, 'live'])],
    ]).map(([textContent, href]) => {
      const link = element('a', { href, textContent, target: '_blank' });
      link.addEventListener('click', () => link.blur()); // it would keep Space and Enter
      return link;
    }));
  }

  /** Tells the clerk what to do next. */
  #guideWords() {
    const { sale, current: lot, coming: [next], lots } = this.#block;
    if (this.#block.isLoading) return texts.shell.loading;
    if (lots.length === 0) return texts.clerk.noLiveLots;
    if (sale?.state === 'PREVIEW') return texts.clerk.notOpen;
    if (sale?.state === 'PAUSED') return texts.clerk.paused;
    if (lot === null || lot.live.stage === 'FINAL') {
      return next === undefined ? texts.clerk.noMoreLots
        : texts.clerk.begin({ lot: titleOf(next) });
    }
    if (lot.live.stage === 'ON_BLOCK') {
      return texts.clerk.step({ amount: formatMoneyBriefly(lot.live.step, lot.currency) });
    }
    const goOn = next === undefined ? texts.clerk.confirmLast : texts.clerk.confirm;
    if (lot.live.stage === 'PASSED') return goOn;
    const name = isUnnamed(lot) ? undefined : displayName(lot.highest_bidder, lot.sale_id);
    const copies = (lot.live.passed_out ?? []).flatMap((id) => this.#model.store.auction(id) ?? [])
      .filter(isSold).map((copy) => displayName(copy.highest_bidder, lot.sale_id));
    return name === undefined ? texts.clerk.paddleWanted
      : `${texts.clerk.soldTo({ name: [name, ...copies].join(', ') })} ${goOn}`;
  }

  #drawHalt() {
    const { halt, held, dropped } = this.#queue;
    const { isTyping } = this.#keyboard;
    const lines = halt === null ? [] : [halt.message];
    if (dropped.length > 0) {
      lines.push(texts.clerk.dropped({ keys: dropped.map(commandWords).join(', ') }));
    }
    if (held.length > 0) lines.push(texts.clerk.held({ keys: held.map(commandWords).join(', ') }));
    if (isTyping && (held.length > 0 || halt?.offer)) lines.push(texts.clerk.finishField);
    const drawn = JSON.stringify([lines, halt?.offer]);
    if (drawn === this.#drawnHalt) return;
    this.#drawnHalt = drawn;
    const buttons = halt?.offer ? [this.#keyboard.buttonFor(halt.offer)] : [];
    if (held.length > 0) {
      const isYes = Boolean(halt?.needsYes);
      buttons.push(
        keyButton(isYes ? YES : 'Enter', texts.clerk.sendHeld, () => this.#queue.resume(isYes)),
        keyButton('Esc', texts.clerk.dropHeld, () => this.#queue.drop()));
    }
    this.#halt.replaceChildren(
      ...lines.map((textContent) => element('p', { className: 'data', textContent })), ...buttons);
  }

  // The acts `floor` and `finish` are left out, since each causes a second, more informative event.
  #drawActs() {
    const { store } = this.#model;
    const acts = store.events.flatMap(({ event }) => {
      const lot = store.auction(event.auction_id);
      const isShown = event.act !== null
        ? event.act.isUndone || !['floor', 'finish'].includes(event.act.name)
        : ['bid', 'closed', 'ended', 'corrected'].includes(event.event_type);
      return isShown && lot?.live && lot.sale_id === this.#sale.id ? [{ event, lot }] : [];
    });
    this.#acts.replaceChildren(...acts.slice(-LIVE_ACTS_SHOWN).reverse().map(({ event, lot }) => (
      element('li', {}, element('span', { className: 'data' },
        `${texts.lot.number({ id: lot.lot_number })}: ${plainSentenceOf(event, lot)}`),
      timeElement(event.timestamp)))));
  }
}
