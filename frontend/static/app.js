// Connects the parts of the page. The event stream updates the store, the store requests a frame,
// and the frame draws the open view.

import { earlyMe } from './connection/early_requests.js';
import { importEntry, retryLater } from './connection/modules.js';
import { readSalesWith, refreshSalesWithAccount } from './connection/sale_list.js';
import { Scope } from './connection/scope.js';
import { localSeconds, serverClock } from './connection/server_clock.js';
import { UpdateStream } from './connection/stream.js';
import { CLOCK_FIRST_MS, CLOCK_MEASURED_MS, EARLY_NOTICES_KEPT, TICK_MS } from './limits.js';
import { setText } from './parts/element.js';
import {
  addressIn, followPublicAddresses, hashAt, mustViewStay, replaceHash, showAddress,
} from './parts/router.js';
import { parseEventId } from './state/auction.js';
import { House } from './state/house.js';
import { Identity } from './state/identity.js';
import { Sales } from './state/sales.js';
import { Standings } from './state/standings.js';
import { Store } from './state/store.js';
import { WatchList } from './state/watch_list.js';
import { showDetailsIf } from './texts/refusals.js';
import { fillTexts, texts } from './texts/texts.js';
import { AuctionList } from './views/guest/lots/auction_list.js';
import { EventPage } from './views/guest/event/event_page.js';
import { ConnectionBadge, Masthead } from './views/masthead.js';
import { Views } from './views/views.js';

fillTexts(document);

const store = new Store(requestDraw);
const identity = new Identity();
const house = new House();
const sales = new Sales(store, readSalesWith);
const standings = new Standings(store, identity);
const watchList = new WatchList(store, standings);
identity.listen(() => store.redrawPeople());
identity.listen(() => sales.prefer(identity.saleIds));
sales.prefer(identity.saleIds);
refreshSalesWithAccount(sales, identity);
sales.listen(drawEverything);
earlyMe.then((me) => { if (me !== null) identity.update(me); });

const stream = new UpdateStream({
  snapshot: (data, id, sentAt) => {
    serverClock.observe(data.time, 0.001, sentAt, localSeconds());
    const position = parseEventId(id);
    const [logId] = (position?.log ?? '').split('_'); // the lots stay the same in a restored log
    standings.enterLog(logId);
    watchList.enterLog(logId);
    const first = !store.loaded;
    store.replaceAll(stream.saleId === null ? data : { ...data, truncated: true }, position);
    if (first) draw(); // drawn at once, without waiting for a frame
  },
  auction: (auction, id) => store.putAuction(auction, parseEventId(id)),
  history: (event, id) => store.addEvent(event, id),
  notice: (text) => {
    if (deferred !== null) deferred.handleNotice(text);
    else if (earlyNotices.push(text) > EARLY_NOTICES_KEPT) earlyNotices.shift();
  },
  state: (state) => {
    badge.show(state, stream.lastReceivedAt / 1000);
    requestDraw();
  },
  paused: () => store.redrawPeople(), // with the hints of the bid forms
});

const model = { store, identity, house, sales, standings, watchList, stream, clock: serverClock };
const scope = new Scope(model);
const badge = new ConnectionBadge(() => stream.reconnect());
const masthead = new Masthead(model);
const list = new AuctionList(model, requestDraw);
const eventPage = new EventPage(model, drawEverything);
const views = new Views(model, requestDraw, drawEverything, list, eventPage);
showDetailsIf(() => views.isForStaff);

let deferred = null; // null until the first auctions are on the screen
const earlyNotices = []; // wait for `deferred`
let deferredRequested = false;
let openedUrl = '';
let redrawAll = false;
let drawRequested = false;

// The page is drawn at most once per frame, however many events arrive, and not while its tab is
// hidden.
function requestDraw() {
  if (drawRequested) return;
  drawRequested = true;
  requestAnimationFrame(() => {
    drawRequested = false;
    draw();
  });
}

function draw() {
  // What the server has written stays until the page can show the same.
  if (store.loaded || store.auction(views.auctionId) !== undefined) {
    document.getElementById('document')?.remove();
  }
  scope.update(addressIn(hashAt()).path, !list.root.hidden || !eventPage.root.hidden);
  const changes = store.takeChanges();
  if (redrawAll) changes.all = true;
  redrawAll = false;
  views.draw(changes);
  badge.drawBar();
  const outbid = masthead.draw(store.auction(views.auctionId), views.section);
  if (views.title !== null) {
    setText(document.querySelector('title'),
      texts.shell.title({ outbid, view: views.title, house: house.name }));
  }
  if (store.loaded && !deferredRequested) loadDeferred();
  deferred?.followScreen();
}

function lotsOnScreen() {
  const { auctionId } = views;
  const isLotPage = auctionId !== null && addressIn(hashAt()).path[0] === 'auctions';
  return isLotPage ? { ids: [auctionId], dependsOnAll: false } : eventPage.screen ?? list.screen;
}

function drawEverything() {
  redrawAll = true;
  requestDraw();
}

// Waits until the browser has shown the current frame.
function loadDeferred() {
  deferredRequested = true;
  requestAnimationFrame(() => setTimeout(async () => {
    const fetched = await importEntry('guests');
    if (fetched === null) {
      retryLater(loadDeferred);
      return;
    }
    deferred = new fetched.DeferredFeatures(model, () => views.auctionId, lotsOnScreen);
    for (const text of earlyNotices.splice(0)) deferred.handleNotice(text);
    // The snapshot gave an approximate time. Later there is time for an exact measurement.
    setTimeout(measureClock, CLOCK_FIRST_MS);
    drawEverything();
  }));
}

async function openAddress(event) {
  // The address has changed just before the page started, which has opened and shortened it.
  if (event !== undefined && event.newURL !== location.href && location.href === openedUrl) return;
  if (event !== undefined && mustViewStay(event)) return;
  const address = addressIn(hashAt());
  // First of all, this removes the secret of a sign-in link from the address bar and the browser's
  // history.
  if (address.path[0] === 'in') replaceHash('#/in');
  showAddress();
  openedUrl = location.href;
  await views.open(address, event?.oldURL);
  masthead.open(views.section); // of another address, if the user has gone on meanwhile
  drawEverything();
}

async function measureClock() {
  if (document.hidden) return;
  // The stream of one sale does not show that another has opened.
  if (stream.saleId !== null || stream.isNarrow) sales.refresh();
  await deferred?.measureClock();
  views.tick();
}

// The part of the address after "#" selects the view, so a normal anchor link would change the
// view.
document.getElementById('skip').addEventListener('click', (event) => {
  event.preventDefault();
  document.getElementById('main').focus();
});

followPublicAddresses();
addEventListener('hashchange', openAddress);
setInterval(() => {
  if (document.hidden) return;
  if (serverClock.jumped()) measureClock();
  views.tick();
  badge.drawBar();
}, TICK_MS);
setInterval(measureClock, CLOCK_MEASURED_MS);
document.addEventListener('visibilitychange', measureClock);

openAddress();
stream.start();
sales.refresh();
