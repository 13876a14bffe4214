// The top of the page: navigation, the user's name, the number of outbid auctions, and the
// connection.

import { retryLoaders, statusOfLoaders } from '../connection/loader.js';
import { importEntry } from '../connection/modules.js';
import { shortened } from '../format/text.js';
import { formatPrice, formatTime, formatWhole } from '../format/locale.js';
import { setData, setText } from '../parts/element.js';
import { pathOf } from '../parts/lot_image.js';
import { itemsTabOf, listHashOf, saleHashOf } from '../parts/sale_words.js';
import { readableAccent, USUAL_ACCENT } from '../state/house.js';
import { mayOpen, PAGES } from '../state/pages.js';
import { isAnnounced, isPlainHouse } from '../state/sales.js';
import { texts } from '../texts/texts.js';

const NAME_SHOWN = 24;
// Longer names of a house are set in smaller type.
const LONG_HOUSE = 20;
// These move from the navigation to the footer where the user does not need them.
const RARE_SECTIONS = ['mine', 'sell', 'history', 'operators', 'api'];

export class Masthead {
  #links = document.querySelectorAll('.nav a');
  #name = document.getElementById('name');
  #account = document.getElementById('account');
  #outbid = document.getElementById('outbid-count');
  #house = document.getElementById('house');
  #logo = document.getElementById('logo');
  #staff = document.querySelector('.nav [data-section="operators"]');
  #api = document.querySelector('.nav [data-section="api"]');
  #history = document.querySelector('.nav [data-section="history"]');
  #brand = document.querySelector('.brand');
  #nav = document.querySelector('.nav');
  #footer = document.querySelector('.footer-links');
  #about = document.getElementById('about');
  #rareDrawn = '';
  #model;

  constructor(model) {
    this.#model = model;
    this.#name.addEventListener('click', async () => {
      const { askName } = await importEntry('guests') ?? {};
      askName?.(model.identity);
    });
    model.identity.listen(() => this.#drawIdentity());
    model.sales.listen(() => this.#drawIdentity());
    this.#drawIdentity();
    model.house.listen(() => this.#drawHouse());
    this.#drawHouse();
  }

  // section: the first part of the path.
  open(section) {
    for (const link of this.#links) {
      if (link.dataset.section === section) link.setAttribute('aria-current', 'page');
      else link.removeAttribute('aria-current');
    }
  }

  // Returns the number of auctions in which the user was outbid. lot: the one whose page is open.
  draw(lot, section) {
    this.open(section); // that of the front page is known only with the sales
    const { identity, sales, house } = this.#model;
    const where = lot ?? identity.limitScope(sales.current, house.currency);
    const sale = lot === undefined ? sales.current : sales.find(lot.sale_id) ?? null;
    // The rest of a limit is shown only while there is one, and something to spend it on.
    const left = sales.loaded && sale?.state !== 'CLOSED' ? identity.leftFor(where) : null;
    setText(this.#account.lastElementChild,
      left > 0 ? texts.shell.amountLeft({ amount: formatPrice(left, where.currency) }) : '');
    this.#drawSaleLinks(sale);
    const { outbid } = this.#model.standings.count();
    this.#outbid.parentElement.hidden = outbid === 0;
    setText(this.#outbid, outbid === 0 ? '' : formatWhole(outbid));
    return outbid;
  }

  // sale: the one that the page is about, or null.
  #drawSaleLinks(sale) {
    const { sales, identity } = this.#model;
    const isOther = sale !== null && sale !== sales.current;
    const list = listHashOf(isOther ? sale.id : sales.chosen);
    const event = sale && saleHashOf(sale, 'event');
    const give = sale?.item_count ? saleHashOf(sale, 'give') : null;
    const hashes = { auctions: list, event, give };
    const lead = (link, hash) => { if (hash !== null && link.hash !== hash) link.href = hash; };
    lead(this.#brand, isAnnounced(sale) ? event : list);
    for (const link of this.#links) {
      const { section } = link.dataset;
      if (!(section in hashes)) continue;
      link.hidden = hashes[section] === null;
      lead(link, hashes[section]);
      if (section === 'give' && give !== null) setText(link, itemsTabOf(sale));
    }
    // In a sale, guests reach the history of a lot from its page.
    this.#history.hidden = sale !== null && !identity.isOpenMode && !identity.isAtDesk
      && !identity.mayAudit;
    const isRare = (section) => {
      if (sale !== null) return section === 'history' || (section !== 'mine' && !identity.account);
      if (!isPlainHouse(this.#model) || identity.account !== null) return false;
      return section === 'sell' || (section === 'mine' && identity.name === '');
    };
    const drawn = RARE_SECTIONS.map(isRare).join();
    if (drawn === this.#rareDrawn) return;
    this.#rareDrawn = drawn;
    for (const link of this.#links) {
      const { section } = link.dataset;
      if (!RARE_SECTIONS.includes(section)) continue;
      (isRare(section) ? this.#footer : this.#nav).append(link);
    }
  }

  #drawHouse() {
    const { name, profile } = this.#model.house;
    setText(this.#house, name);
    setData(this.#house, 'long', String(name.length > LONG_HOUSE));
    this.#logo.hidden = profile.logo === null;
    if (profile.logo !== null) this.#logo.src = pathOf(profile.logo);
    this.#about.hidden = ['terms', 'payment', 'opening_hours'].every((key) => profile[key] === '');
    for (const link of this.#footer.querySelectorAll('[data-part]')) {
      link.hidden = !this.#model.house.has(link.dataset.part);
    }
    const { documentElement: page } = document;
    const hasAccent = profile.accent !== null;
    page.classList.toggle('has-accent', hasAccent);
    page.style.setProperty('--house', hasAccent ? readableAccent(profile.accent) : USUAL_ACCENT);
  }

  #drawIdentity() {
    const { identity } = this.#model;
    for (const link of this.#links) {
      const page = PAGES[link.dataset.section];
      if (page !== undefined) link.hidden = !mayOpen(page, identity);
    }
    const isClerk = identity.isAtDesk && !identity.isOperator;
    const isPlain = isPlainHouse(this.#model);
    setData(document.body, 'plain', String(isPlain));
    this.#api.hidden = !isPlain;
    // Without an account, the status is all that the staff's pages show.
    const staff = isPlain && identity.account === null ? texts.shell.status : texts.shell.operators;
    setText(this.#staff, isClerk ? texts.shell.desk : staff);
    const choosesName = identity.isOpenMode && identity.account === null;
    this.#name.hidden = !choosesName;
    this.#account.hidden = choosesName;
    const name = shortened(identity.name, NAME_SHOWN);
    setText(this.#name, name || texts.shell.yourName);
    setData(this.#name, 'before', name === '' ? '' : texts.shell.biddingAs);
    this.#name.setAttribute('aria-label',
      texts.shell.nameLabel({ name: name || texts.shell.nameMissing }));
    this.#drawAccount(identity);
  }

  #drawAccount(identity) {
    const { account } = identity;
    const [name, number] = this.#account.firstElementChild.children;
    this.#account.href = account === null ? '#/in' : '#/account';
    setText(name, account === null ? texts.shell.signIn : account.name);
    const paddle = identity.paddleIn(this.#model.sales.current);
    // A guest would take the account's number for a paddle.
    const hasNoPaddle = paddle === null && this.#model.sales.all.some((one) => one.has_paddles)
      && account?.role === 'bidder' && account.name !== '';
    const sign = account === null || hasNoPaddle ? '' : `#${account.number}`;
    setText(number, paddle && `#${paddle}` !== sign ? paddle : sign);
  }
}

const WORDS = {
  connecting: texts.shell.connecting,
  live: texts.shell.live,
  paused: texts.shell.paused,
  reconnecting: texts.shell.reconnecting,
  offline: texts.shell.offline,
};

// Shows a bar while the event stream is interrupted, and while the data of a Loader is slow to
// arrive, missing or outdated. Otherwise only screen readers find the state of the stream.
export class ConnectionBadge {
  #badge = document.getElementById('connection');
  #stale = document.getElementById('stale');
  #staleWords = document.getElementById('stale-words');
  #retry = document.getElementById('stale-retry');
  #streamWords = ''; // empty while the stream works

  constructor(reconnect) {
    this.#retry.addEventListener('click', () => {
      if (this.#streamWords !== '') reconnect();
      retryLoaders();
    });
  }

  // lastReceivedAt: local Unix time of the last data.
  show(state, lastReceivedAt) {
    setData(this.#badge, 'state', state);
    setText(this.#badge, WORDS[state]);
    const stale = state === 'reconnecting' || state === 'offline';
    setData(document.body, 'stale', String(stale));
    const sentence = state === 'offline' ? texts.shell.staleOffline : texts.shell.staleInterrupted;
    this.#streamWords = stale ? sentence({ time: formatTime(lastReceivedAt) }) : '';
    this.drawBar();
  }

  drawBar() {
    const status = statusOfLoaders();
    // The stream's sentence already says that the page is not current.
    const addsNews = status?.state === 'failed' || (status !== null && this.#streamWords === '');
    const words = `${this.#streamWords} ${addsNews ? loadWords(status) : ''}`.trim();
    if (words === this.#staleWords.textContent) return;
    setText(this.#staleWords, words);
    this.#stale.hidden = words === '';
    this.#retry.hidden = words === texts.shell.loading;
  }
}

function loadWords({ state, error, since }) {
  if (state === 'loading') return texts.shell.loading;
  const reason = error.message;
  return state === 'failed' ? texts.shell.loadFailed({ reason })
    : texts.shell.loadOutdated({ time: formatTime(since / 1000), reason });
}
