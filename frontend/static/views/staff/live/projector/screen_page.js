// The page for a projector. It shows the lots that end next, a few at a time, and each lot alone in
// its last minute, in letters that people can read from far away. Lots that end together share the
// screen. All of them belong to one sale: that of the address, or else the one that guests see.
// A live lot on the block covers them, and so does what the desk or the address has chosen.

import { SaleWatch } from '../../../../connection/sale_watch.js';
import {
  formatMoneyBriefly, formatRemaining, formatTime, formatWhole,
} from '../../../../format/locale.js';
import {
  POLL_MS, SCREEN_COLUMNS, SCREEN_CONTROLS_MS, SCREEN_LAST_SECONDS, SCREEN_LOTS,
  SCREEN_PAGE_SECONDS, SCREEN_PAGES, SCREEN_RESULT_SECONDS, SCREEN_SPONSORS_EVERY,
} from '../../../../limits.js';
import { button } from '../../../../parts/button.js';
import { element, setData, setText } from '../../../../parts/element.js';
import { LotImage } from '../../../../parts/lot_image.js';
import { factsOf } from '../../../../parts/lot_notes.js';
import { Picture } from '../../../../parts/picture.js';
import { saleNameOf } from '../../../../parts/sale_words.js';
import { WakeLock } from '../../../../parts/wake_lock.js';
import { displayName } from '../../../../state/account_names.js';
import { isOpen, isSold, winnerOf } from '../../../../state/auction.js';
import { setAudience } from '../../../../state/audience.js';
import { byCatalogue, inOrder } from '../../../../state/list_order.js';
import { raisedBy } from '../../../../state/raised.js';
import { isPaused, isScheduled } from '../../../../state/rules.js';
import { isAnnounced, isForCharity } from '../../../../state/sales.js';
import { texts } from '../../../../texts/staff_texts.js';
import { numberOf, priceOf, stateOf, timeOf } from '../../../common/lots/auction_card.js';
import { AppealBoard } from './appeal_board.js';
import { MessageBoard } from './message_board.js';
import { CodeFigure, ScreenCodes } from './screen_codes.js';
import { fitText } from '../../../common/live/lot_board.js';
import { Projector } from './projector.js';
import { lotsOf } from '../../frame/sale_field.js';

const AUTOMATIC = { show: 'auto' };
const MESSAGES = ['welcome', 'sponsors', 'thanks'];
// A longer name of a lot gets two lines in the list.
const LONG_NAME = 38;

export class ScreenPage {
  title = texts.room.screen;
  #model;
  #logo = new Picture('screen-logo');
  #house = element('h2', { className: 'screen-house data' });
  #raised = element('p', { className: 'screen-raised' });
  #clock = element('p', { className: 'screen-clock' });
  #rows = [];
  #list = element('ol', { className: 'screen-lots' });
  #empty = element('p', { className: 'screen-empty', textContent: texts.room.noLots });
  #page = element('p', { className: 'screen-page' });
  #codes = new ScreenCodes();
  #code = new CodeFigure();
  #message;
  #whole = new SaleWatch(() => this.draw(), POLL_MS);
  #last = new LastMinute();
  #saleId = null; // of the address
  #itemId = null; // likewise
  #sale = null;
  #appeal = new AppealBoard(this.#codes, () => this.draw());
  #lots = [];
  #listed = []; // the lots of all pages
  #projector;
  #wakeLock = new WakeLock();
  #controlsTimer = null;

  constructor(model) {
    this.#model = model;
    this.#projector = new Projector(model);
    this.#message = new MessageBoard(model, this.#codes);
    const fullScreen = button(texts.room.fullScreen, () => this.root.requestFullscreen?.());
    const leave = element('a', {
      className: 'button', href: '#/auctions', textContent: texts.room.leave,
    });
    this.root = element('div', { className: 'view screen screen-room' },
      element('header', { className: 'screen-head' },
        this.#logo.root, this.#house, this.#raised, this.#clock),
      this.#appeal.root,
      element('div', { className: 'screen-main' }, this.#list, this.#empty,
        element('aside', { className: 'screen-side' }, this.#code.root, this.#page)),
      this.#last.root, this.#projector.root, this.#message.root,
      element('div', { className: 'screen-controls' }, fullScreen, leave));
    this.root.addEventListener('pointermove', () => this.#showControls());
    this.root.addEventListener('focusin', () => this.#showControls());
  }

  open({ query }) {
    setAudience('room');
    this.#saleId = query.get('sale');
    this.#model.sales.include(this.#saleId);
    this.#itemId = query.get('item');
    this.#showControls();
    this.#wakeLock.hold();
    this.#model.sales.refresh();
  }

  close() {
    setAudience('user');
    clearTimeout(this.#controlsTimer);
    this.#wakeLock.release();
    this.#projector.close();
    if (document.fullscreenElement === this.root) document.exitFullscreen();
  }

  draw() {
    const { sales, house } = this.#model;
    const listed = sales.find(this.#saleId) ?? sales.current;
    this.#whole.follow(listed?.id ?? null);
    const sale = listed && (this.#whole.sale ?? listed);
    this.#sale = sale;
    if (sales.loaded) this.#codes.follow(sale?.id ?? null);
    this.#logo.draw(house.profile.logo);
    setText(this.#house, sale === null ? house.name : `${house.name} · ${saleNameOf(sale)}`);
    fitText(this.#house);
    const lots = lotsOf(this.#model, sale?.id ?? null);
    this.#lots = lots;
    const open = lots.filter((lot) => isOpen(lot) && !isScheduled(lot));
    // When no lot is open, the screen shows the results.
    this.#listed = inOrder(open.length > 0 ? open : lots, 'ending')
      .slice(0, SCREEN_LOTS * SCREEN_PAGES);
    this.#empty.hidden = this.#listed.length > 0;
    this.#list.hidden = !this.#empty.hidden;
    this.#appeal.follow(sale?.id ?? null);
    const raised = sale === null ? raisedBy(lots)
      : [{ currency: sale.currency, amount: this.#whole.sale?.raised?.total }];
    this.#raised.hidden = !raised[0]?.amount;
    const amount = raised.slice(0, 2)
      .map((sum) => formatMoneyBriefly(sum.amount ?? 0, sum.currency)).join(' + ');
    setText(this.#raised, isForCharity(sale, house) ? texts.room.raised({ amount })
      : texts.room.sold({ amount }));
    this.tick();
  }

  tick() {
    const now = this.#model.clock.now();
    setText(this.#clock, formatTime(now));
    const sale = this.#sale;
    const scan = this.#model.identity.isOpenMode ? texts.room.scan : texts.room.scanToSee;
    this.#code.draw(this.#codes.find('join'), scan);
    this.#projector.draw(this.#lots[0]?.sale_id ?? null, now, sale?.sponsors ?? []);
    const choice = this.#choice;
    const hasRunningLots = this.#listed.some((lot) => isRunning(lot) && !lot.live);
    const appeal = this.#appeal.draw(sale, choice,
      hasRunningLots || choice.show === 'lots' || sale?.state === 'CLOSED');
    setData(this.root, 'appeal', appeal);
    const last = this.#lastAt(now);
    this.#last.draw(last.length === 1 ? last[0] : null, now);
    const isFree = last.length === 0 && appeal === 'strip' && this.#projector.root.hidden;
    const show = choice.show === 'auto' && isFree ? this.#showAt(now, hasRunningLots) : choice.show;
    setData(this.root, 'show', show);
    this.#message.draw(MESSAGES.includes(show) ? show : null, sale,
      { total: this.#raised.hidden ? '' : this.#raised.textContent, scan, now });
    setData(this.root, 'kind', last.length === 1 ? 'last' : 'lots');
    const listed = last.length > 1 ? last : this.#listed;
    // With n columns a row can be an n-th as wide and as high.
    const columns = last.length > 1
      ? Math.min(SCREEN_COLUMNS, Math.ceil(Math.sqrt(last.length / SCREEN_LOTS))) : 1;
    const most = SCREEN_LOTS * columns ** 2;
    setData(this.#list, 'columns', String(columns));
    // All screens of a room show the same page, since it follows from the time.
    const pages = Math.ceil(listed.length / most);
    const page = pages === 0 ? 0 : Math.floor(now / SCREEN_PAGE_SECONDS) % pages;
    const shown = listed.slice(page * most, (page + 1) * most);
    this.#list.style.setProperty('--rows', String(Math.ceil(shown.length / columns)));
    while (this.#rows.length < shown.length) {
      this.#rows.push(new ScreenRow());
      this.#list.append(this.#rows.at(-1).root);
    }
    this.#rows.forEach((row, i) => row.draw(shown[i] ?? null, now));
    setText(this.#page, pages < 2 ? ''
      : texts.room.page({ page: formatWhole(page + 1), pages: formatWhole(pages) }));
  }

  // The lots in their last minute and those that have just ended, in the order of their ends. If
  // only one of them is open, it is alone.
  #lastAt(now) {
    const last = this.#lots.filter((lot) => {
      const left = lot.closing_time - now;
      return isOpen(lot) ? isRunning(lot) && lot.closing_time > 0 && left <= SCREEN_LAST_SECONDS
        : !lot.cancelled && left <= 0 && left > -SCREEN_RESULT_SECONDS;
    }).sort((a, b) => a.closing_time - b.closing_time || byCatalogue(a, b));
    const open = last.filter(isOpen);
    return open.length === 1 ? open : last;
  }

  // The item of the address, or else the desk's choice. A choice that the desk has forgotten must
  // not hide the lot that the auctioneer calls, or ask for gifts after the sale.
  get #choice() {
    const chosen = this.#sale?.screen ?? AUTOMATIC;
    if (this.#itemId !== null && chosen.item !== this.#itemId) {
      return { show: 'item', item: this.#itemId };
    }
    if (this.#itemId !== null) return chosen;
    const isEmpty = chosen.show === 'sponsors' && !this.#sale.sponsors?.length;
    const isOver = Boolean(chosen.level) && this.#sale.state === 'CLOSED';
    return this.#projector.isCalling || isEmpty || isOver ? AUTOMATIC : chosen;
  }

  // What the screen shows by itself while no lot or appeal needs all of it.
  #showAt(now, hasRunningLots) {
    const sale = this.#sale;
    if (sale?.state === 'CLOSED') return 'thanks';
    const isTurn = Math.floor(now / SCREEN_PAGE_SECONDS) % SCREEN_SPONSORS_EVERY === 0;
    const isPause = !hasRunningLots && this.#projector.isBetweenLots;
    if (sale?.sponsors?.length > 0 && (isTurn || isPause)) return 'sponsors';
    return sale?.state === 'PREVIEW' && isAnnounced(sale) ? 'welcome' : 'auto';
  }

  #showControls() {
    setData(this.root, 'controls', 'shown');
    clearTimeout(this.#controlsTimer);
    this.#controlsTimer = setTimeout(() => {
      setData(this.root, 'controls', 'hidden');
    }, SCREEN_CONTROLS_MS);
  }
}

function isRunning(lot) {
  return isOpen(lot) && !isScheduled(lot) && !isPaused(lot);
}

function leaderOf(lot) {
  const leader = winnerOf(lot) || lot.highest_bidder;
  return leader === '' ? '' : displayName(leader, lot.sale_id, true);
}

class ScreenRow {
  #image = new LotImage({ sizes: '12vw', isFirst: true });
  #number = element('span', { className: 'screen-number' });
  #name = element('span', { className: 'screen-name data' });
  #leader = element('span', { className: 'screen-leader data' });
  #price = element('span', { className: 'screen-price' });
  #time = element('span', { className: 'time-left' });

  constructor() {
    this.root = element('li', { hidden: true }, this.#image.root,
      element('div', { className: 'screen-words' }, this.#name,
        element('p', {}, this.#number, this.#leader)),
      this.#price, this.#time);
  }

  // lot: null for an empty row.
  draw(lot, now) {
    this.root.hidden = lot === null;
    if (lot === null) return;
    this.#image.draw(lot);
    setText(this.#number, numberOf(lot));
    setText(this.#name, lot.name);
    setData(this.root, 'long', String(lot.name.length > LONG_NAME));
    setText(this.#leader, leaderOf(lot) || stateOf(lot));
    setText(this.#price, formatMoneyBriefly(priceOf(lot, now), lot.currency));
    const left = lot.closing_time - now;
    const isLast = isRunning(lot) && lot.closing_time > 0 && left < SCREEN_LAST_SECONDS;
    setData(this.root, 'phase', isLast ? 'soon' : '');
    setText(this.#time, isOpen(lot) ? timeOf(lot, left, now) : stateOf(lot));
  }
}

// One lot on the whole screen.
class LastMinute {
  #image = new LotImage({ sizes: '50vw', isFirst: true });
  #number = element('p', { className: 'screen-number' });
  #name = element('h3', { className: 'data' });
  #facts = element('p', { className: 'screen-facts data' });
  #price = element('p', { className: 'screen-price' });
  #leader = element('p', { className: 'screen-leader data' });
  #time = element('p', { className: 'time-left' });

  constructor() {
    this.root = element('section', { className: 'screen-last', hidden: true }, this.#image.root,
      element('div', { className: 'screen-words' },
        this.#number, this.#name, this.#facts, this.#price, this.#leader, this.#time));
  }

  // lot: null if no lot is near its end.
  draw(lot, now) {
    this.root.hidden = lot === null;
    if (lot === null) return;
    const open = isOpen(lot);
    this.#image.draw(lot);
    setText(this.#number, numberOf(lot));
    setText(this.#name, lot.name);
    fitText(this.#name);
    setText(this.#facts, factsOf(lot));
    setData(this.root, 'picture', String(lot.images.length > 0));
    setText(this.#price, formatMoneyBriefly(priceOf(lot, now), lot.currency));
    const leader = leaderOf(lot);
    setText(this.#leader, isSold(lot) ? texts.room.soldTo({ winner: leader })
      : leader || stateOf(lot));
    setText(this.#time, open ? formatRemaining(lot.closing_time - now, texts.lot.endingNow)
      : stateOf(lot));
    setData(this.root, 'phase', open ? 'soon' : 'over');
  }
}
