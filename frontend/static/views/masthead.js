// The top of the page: navigation, the user's name, the number of outbid auctions, and the
// connection.

import { importEntry } from '../connection/modules.js';
import { shortened } from '../format/text.js';
import { formatMoney, formatTime, formatWhole } from '../format/locale.js';
import { setData, setText } from '../parts/element.js';
import { pathOf } from '../parts/lot_image.js';
import { listHashOf } from '../parts/sale_words.js';
import { isDarkEnough } from '../state/house.js';
import { mayOpen, PAGES } from '../state/pages.js';
import { texts } from '../texts/texts.js';

const NAME_SHOWN = 24;
// Longer names of a house are set in smaller type.
const LONG_HOUSE = 20;

export class Masthead {
  #links = document.querySelectorAll('.nav a');
  #name = document.getElementById('name');
  #account = document.getElementById('account');
  #outbid = document.getElementById('outbid-count');
  #house = document.getElementById('house');
  #logo = document.getElementById('logo');
  #staff = document.querySelector('.nav [data-section="operators"]');
  #toList = document.querySelectorAll('.brand, .nav [data-section="auctions"]');
  #about = document.getElementById('about');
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
  draw(lot) {
    const { identity, sales, house } = this.#model;
    const where = lot ?? identity.limitScope(sales.current, house.currency);
    const left = sales.loaded ? identity.leftFor(where) : null;
    setText(this.#account.lastElementChild,
      left === null ? '' : texts.shell.amountLeft({ amount: formatMoney(left, where.currency) }));
    const hash = listHashOf(sales.chosen);
    for (const link of this.#toList) if (link.hash !== hash) link.href = hash;
    const { outbid } = this.#model.standings.count();
    this.#outbid.parentElement.hidden = outbid === 0;
    setText(this.#outbid, outbid === 0 ? '' : formatWhole(outbid));
    return outbid;
  }

  #drawHouse() {
    const { name, profile } = this.#model.house;
    setText(this.#house, name);
    setData(this.#house, 'long', String(name.length > LONG_HOUSE));
    this.#logo.hidden = profile.logo === null;
    if (profile.logo !== null) this.#logo.src = pathOf(profile.logo);
    this.#about.hidden = ['terms', 'payment', 'opening_hours'].every((key) => profile[key] === '');
    const { documentElement: page } = document;
    const hasAccent = profile.accent !== null && isDarkEnough(profile.accent);
    page.classList.toggle('has-accent', hasAccent);
    page.style.setProperty('--house', hasAccent ? profile.accent : '');
  }

  #drawIdentity() {
    const { identity } = this.#model;
    for (const link of this.#links) link.hidden = !mayOpen(PAGES[link.dataset.section], identity);
    const isClerk = identity.isAtDesk && !identity.isOperator;
    setText(this.#staff, isClerk ? texts.shell.desk : texts.shell.operators);
    const choosesName = identity.isOpenMode && identity.account === null;
    this.#name.hidden = !choosesName;
    this.#account.hidden = choosesName;
    const name = shortened(identity.name, NAME_SHOWN);
    setText(this.#name, name || texts.shell.yourName);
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
    const hasNoPaddle = paddle === null && this.#model.sales.current?.has_paddles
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

// Shows that the data is not current, with the time of the last update. While it is, only screen
// readers find the state.
export class ConnectionBadge {
  #badge = document.getElementById('connection');
  #stale = document.getElementById('stale');
  #staleWords = document.getElementById('stale-words');

  constructor(onRetry) {
    document.getElementById('stale-retry').addEventListener('click', onRetry);
  }

  // lastReceivedAt: local Unix time of the last data.
  show(state, lastReceivedAt) {
    setData(this.#badge, 'state', state);
    setText(this.#badge, WORDS[state]);
    const stale = state === 'reconnecting' || state === 'offline';
    setData(document.body, 'stale', String(stale));
    this.#stale.hidden = !stale;
    const sentence = state === 'offline' ? texts.shell.staleOffline : texts.shell.staleInterrupted;
    setText(this.#staleWords, stale ? sentence({ time: formatTime(lastReceivedAt) }) : '');
  }
}
