// Features that load after the first frame: notices, announcements, names, bidding and the choice
// of the language.

import { Backlog } from './connection/backlog.js';
import { followChosenLanguage } from './connection/mail_language.js';
import { NameReader } from './connection/name_reader.js';
import { PaddleReader } from './connection/paddle_reader.js';
import { followWrites } from './connection/own_writes.js';
import { followSecretBids } from './connection/secret_bids.js';
import { followIdentity, updateIdentity } from './connection/session.js';
import { PushMessages } from './connection/push.js';
import { readHouse } from './connection/reads.js';
import { ReceiptReader } from './connection/receipt_reader.js';
import { onReconnect } from './connection/reconnects.js';
import { orNull } from './connection/requests.js';
import { ScreenFocus } from './connection/screen_focus.js';
import { onWithdrawn } from './connection/writes.js';
import { element } from './parts/element.js';
import { redrawNameParagraphs } from './parts/name_paragraph.js';
import { hashOf } from './parts/router.js';
import { Rates } from './state/rates.js';
import { chooseLanguage, language, LANGUAGES, texts } from './texts/texts.js';
import { LiveAlerts } from './views/guest/live/live_alerts.js';
import { BillReminder } from './views/guest/bill/own_bills.js';
import { Notices, NotificationSwitch } from './views/common/notices.js';
import { OwnNotices } from './views/guest/lots/notices/own_notices.js';
import { LotActions } from './views/common/lots/lot_actions.js';
import { PlainList } from './views/guest/lots/plain/plain_list.js';
import { QuickActions } from './views/guest/lots/plain/quick_actions.js';
import { PriceAnnouncements } from './views/guest/lots/notices/price_announcements.js';
import { showRestoreBanner } from './views/guest/lots/notices/restore_banner.js';

export class DeferredFeatures {
  #identity;
  #ownNotices;
  #focus;

  // Adds `rates`, `backlog`, and the classes that the list and its cards wait for, to the model.
  // openId() returns the auction whose page is open. screen: see ScreenFocus.
  constructor(model, openId, screen) {
    const { store, standings, identity, house, sales } = model;
    this.#identity = identity;
    followIdentity(model);
    followWrites(model);
    const redrawPeople = () => {
      store.redrawPeople();
      redrawNameParagraphs();
    };
    new NameReader(identity, redrawPeople);
    new PaddleReader(sales, redrawPeople);
    model.rates = new Rates(model.clock, store);
    Object.assign(model, { LotActions, PlainList, QuickActions });
    const push = new PushMessages(identity);
    new NotificationSwitch(() => push.update());
    new PriceAnnouncements(model, openId);
    model.backlog = new Backlog(store, standings);
    followSecretBids(model);
    if (!house.isKnown) updateHouse(house);
    onReconnect(() => {
      model.backlog.readAgain();
      sales.refresh();
      push.update();
      updateHouse(house);
    });
    const notices = new Notices();
    this.#ownNotices = new OwnNotices(model, notices, openId);
    new ReceiptReader(model, ({ auction_id: id, name }) => notices.show(
      'receipt', { id, name, href: hashOf(['mine', 'bids'], { auction: id }) },
      texts.receipts.denied));
    // Its form may be closed by now.
    onWithdrawn(({ path, href, title }) => {
      const name = store.auction(/^api\/auctions\/(\d+)/.exec(path)?.[1])?.name ?? title;
      notices.show('unsent', { id: path, name, href }, texts.errors.notDone);
    });
    alertOfLiveLots(model, notices);
    new BillReminder(model);
    showRestoreBanner(sales);
    offerLanguages();
    followChosenLanguage(identity);
    this.#focus = new ScreenFocus(model, screen, (text) => this.handleNotice(text));
  }

  followScreen() {
    this.#focus.update();
  }

  // text: JSON, see OwnNotices.
  handleNotice(text) {
    this.#ownNotices.handle(text);
  }

  // Every answer adjusts the clock, so any request will do.
  measureClock() {
    return updateIdentity(this.#identity);
  }
}

// Starts the banner and the notices of a live sale once the page has a live lot.
function alertOfLiveLots(model, notices) {
  const { store } = model;
  const check = (lots = [...store.auctions.values()]) => {
    if (!lots.some(({ live }) => live !== null && live.stage !== 'FINAL')) return;
    stop();
    new LiveAlerts(model, notices);
  };
  const stop = store.listen({ snapshot: check, auction: (_, lot) => check([lot]) });
  check();
}

// Without an answer the page keeps the profile that it has.
async function updateHouse(house) {
  const profile = await orNull(readHouse());
  if (profile !== null) house.update(profile);
}

function offerLanguages() {
  const choice = document.getElementById('languages');
  choice.append(...Object.entries(LANGUAGES).map(([tag, { name: textContent }]) => (
    element('option', { value: tag, lang: tag, textContent, selected: tag === language }))));
  choice.addEventListener('change', () => chooseLanguage(choice.value));
  choice.hidden = false;
}
