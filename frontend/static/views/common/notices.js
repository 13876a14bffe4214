// Notices about the user's auctions: on the page, and as notifications of the browser while the
// page is hidden.

import { showThroughWorker } from '../../connection/push.js';
import { shortened } from '../../format/text.js';
import { NOTICE_MS, NOTICES_SHOWN, NOTIFICATION_MS } from '../../limits.js';
import { button } from '../../parts/button.js';
import { element, setText } from '../../parts/element.js';
import { publishHeight } from '../../parts/published_height.js';
import { hashOf } from '../../parts/router.js';
import { texts } from '../../texts/texts.js';

const NAME_SHOWN = 80;
// Screen readers read "outbid" at once, since the user may want to bid again; the others wait for a
// pause.
const TITLES = {
  outbid: texts.notices.outbid, extended: texts.notices.extended, won: texts.notices.won,
  lost: texts.notices.lost, unsold: texts.notices.unsold, offered: texts.notices.offered,
  corrected: texts.notices.corrected, coming: texts.notices.coming, receipt: texts.receipts.receipt,
  unsent: texts.notices.unsent,
};

// Notices of one kind merge into one, so that many lots that end together do not fill the screen.
export class Notices {
  #root = document.getElementById('notices');
  #lots = new Map(); // { kind, auction, words } by auction
  #notices = new Map(); // by kind, oldest first
  #notifiedAt = -Infinity;

  constructor() {
    publishHeight(document.querySelector('.masthead'), '--masthead-height');
  }

  // kind: a key of TITLES. auction: { id, name }. It replaces the notice about the same auction.
  show(kind, auction, words) {
    this.withdraw(auction);
    this.#lots.set(auction.id, { kind, auction, words });
    this.#draw(kind);
    this.#notify(kind, auction, words);
  }

  // True if a notice about this auction is on the page.
  has(id) {
    return this.#lots.has(id);
  }

  // Removes a notice that is no longer true.
  withdraw({ id }) {
    const { kind } = this.#lots.get(id) ?? {};
    if (this.#lots.delete(id)) this.#draw(kind);
  }

  #draw(kind) {
    this.#notices.get(kind)?.remove();
    this.#notices.delete(kind);
    const lots = [...this.#lots.values()].filter((lot) => lot.kind === kind);
    if (lots.length === 0) return;
    if (this.#notices.size >= NOTICES_SHOWN) this.#notices.values().next().value.close();
    const onClose = () => {
      this.#notices.delete(kind);
      for (const { auction } of lots) this.#lots.delete(auction.id);
    };
    const names = lots.map(({ auction }) => auction.name).reverse().join(', ');
    const notice = lots.length === 1 ? new Notice(kind, lots[0].auction, lots[0].words, onClose)
      : new Notice(kind,
        { name: texts.notices.severalLots({ count: lots.length }), href: listOf(kind) },
        shortened(names, NAME_SHOWN), onClose);
    this.#notices.set(kind, notice);
    notice.wait();
    this.#root.append(notice.root);
  }

  // At most one notification per NOTIFICATION_MS.
  #notify(kind, { id, name, href = hashOf(['auctions', id]) }, words) {
    if (!document.hidden || globalThis.Notification?.permission !== 'granted') return;
    if (performance.now() - this.#notifiedAt < NOTIFICATION_MS) return;
    this.#notifiedAt = performance.now();
    // It replaces a notification with the same tag, also from another tab or a push message.
    const heading = texts.notices.heading({ kind: TITLES[kind], lot: shortened(name, NAME_SHOWN) });
    const path = `auctions/${id}`;
    const options = { body: words, tag: path, renotify: true, icon: 'favicon.svg', data: path };
    let notification;
    try {
      notification = new Notification(heading, options);
    } catch {
      showThroughWorker(heading, options);
      return;
    }
    notification.addEventListener('click', () => {
      focus();
      location.hash = href;
      notification.close();
    });
  }
}

// The page that lists the lots of a merged notice.
function listOf(kind) {
  if (kind === 'offered') return hashOf(['mine', 'purchases']);
  return hashOf(kind === 'receipt' ? ['mine', 'bids'] : ['mine']);
}

export class Notice {
  #onClose;
  #timer;

  constructor(kind, { id, name, href = hashOf(['auctions', id]) }, words, onClose) {
    this.#onClose = onClose;
    const dismiss = button('×', () => this.close(), 'notice-dismiss',
      { ariaLabel: texts.notices.dismiss });
    const link = element('a', {
      className: 'data', href, textContent: shortened(name, NAME_SHOWN),
    });
    link.addEventListener('click', () => this.close());
    this.root = element('div', { className: 'notice' },
      element('p', {}, ...texts.notices.heading(
        { kind: element('strong', { textContent: TITLES[kind] }), lot: link })),
      element('p', { textContent: words }), dismiss);
    this.root.dataset.kind = kind;
    if (kind !== 'outbid') this.root.setAttribute('aria-live', 'polite');
    for (const type of ['pointerenter', 'focusin']) {
      this.root.addEventListener(type, () => clearTimeout(this.#timer));
    }
    for (const type of ['pointerleave', 'focusout']) {
      this.root.addEventListener(type, () => this.wait());
    }
  }

  close() {
    if (!this.root.isConnected) return;
    this.remove();
    this.#onClose();
  }

  // For a notice that another one replaces.
  remove() {
    this.root.remove();
    clearTimeout(this.#timer);
  }

  // Closes it after NOTICE_MS, unless the user reads or uses it.
  wait() {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.close(), NOTICE_MS);
  }
}

// The button that asks for permission to show notifications.
export class NotificationSwitch {
  #button = document.getElementById('notify');

  constructor(onAnswered) {
    this.#button.addEventListener('click', async () => {
      await Notification.requestPermission();
      onAnswered();
      this.draw();
    });
    // iOS has notifications only for pages that were opened from the home screen.
    const isTabOfIos = 'standalone' in navigator && !navigator.standalone;
    if (isTabOfIos && isSecureContext && globalThis.Notification === undefined) {
      this.#button.parentElement.after(element('p', {
        id: 'notify-hint', className: 'note', textContent: texts.notices.homeScreen,
      }));
    }
    this.draw();
  }

  draw() {
    // Browsers allow notifications only in secure contexts.
    const state = isSecureContext ? globalThis.Notification?.permission : undefined;
    this.#button.hidden = state !== 'default';
    setText(this.#button, texts.notices.allow);
  }
}
