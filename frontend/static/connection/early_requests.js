// Opens the event stream and asks for the user and the sales while the browser still loads the rest
// of the page, so that the first view is early and right. This file imports nothing, and index.html
// loads it first.

// A page that the server has written, such as /lots/12, becomes the dashboard at the same place.
// This comes first, since other code reads the address. That of a lot or a sale stays (router.js).
const base = document.querySelector('base');
const [, publicFolder, publicId] = /\/(lots|sales)\/(\d{1,19})$/.exec(location.pathname) ?? [];
if (base !== null) {
  base.setAttribute('href', base.href); // so that it does not follow the new address
  const isKept = publicId !== undefined;
  if (!isKept) history.replaceState(history.state, '', base.href + base.dataset.address);
}

// saleId: null for the lots of all sales and those without one. isQuick: a ping each second.
export function streamPath(saleId, isQuick = false) {
  const sale = saleId === null ? '' : `&sale_id=${saleId}`;
  return `api/updates/stream?lean=1&notices=1${sale}${isQuick ? '&ping=1' : ''}`;
}

// The sale whose link the user has opened, or null.
export const FIRST_SALE = /^#\/sales\/(\d{1,19})(?:$|[/?])/.exec(location.hash)?.[1]
  ?? (publicFolder === 'sales' && location.hash === '' ? publicId : null);
export const STREAM_TYPES = ['snapshot', 'auction', 'history', 'notice', 'ping', 'totals'];

// Tabs with this name share one stream (shared_stream.js): those of the same server, folder and
// sale.
export function streamName(saleId, isQuick) {
  return new URL(streamPath(saleId, isQuick), document.baseURI).href;
}

// Browsers have Web Locks only with HTTPS and on localhost.
export const CAN_SHARE = 'locks' in navigator && 'BroadcastChannel' in window;

// Requests the lock of the tab that holds the stream. Resolves with { release(), ended }, where
// `ended` settles when another tab has taken the lock; or with null if this tab does not get it.
export function lockStream(name, options) {
  return new Promise((resolve) => {
    const ended = navigator.locks.request(name, options, (lock) => (
      lock === null ? resolve(null) : new Promise((release) => { resolve({ release, ended }); })));
    ended.catch(() => resolve(null));
  });
}

const openedAt = Date.now();
const events = [];
const listen = (event) => events.push(event);
let source = new EventSource(streamPath(FIRST_SALE));
for (const type of STREAM_TYPES) source.addEventListener(type, listen);
const earlyLock = CAN_SHARE
  ? lockStream(streamName(FIRST_SALE), { ifAvailable: true }) : Promise.resolve(null);

// Many tabs can open at once. If their streams stayed open, no connection would be left for the
// rest of the page.
source.addEventListener('snapshot', async () => {
  const isNeeded = await earlyLock !== null || (!CAN_SHARE && !document.hidden);
  if (!isNeeded) source?.close();
});

// Hands over { source, openedAt, events, lock }, with the events so far in their order. `lock` is
// the result of lockStream(). Later calls return null.
export function takeEarlyStream() {
  if (source === null) return null;
  const early = { source, openedAt, events, lock: earlyLock };
  for (const type of STREAM_TYPES) source.removeEventListener(type, listen);
  source = null;
  return early;
}

// Resolves with the answer to GET /api/me, or null after an error.
export const earlyMe = fetch('api/me', { cache: 'no-store' })
  .then((response) => (response.ok ? response.json() : null))
  .catch(() => null);

let earlySales = fetchSales();

// Resolves with the first page of GET /api/sales, or with null after an error. The first call gets
// the early answer.
export function readSales() {
  const sales = earlySales ?? fetchSales();
  earlySales = null;
  return sales;
}

function fetchSales() {
  return fetch('api/sales?limit=1000', { cache: 'no-store' })
    .then((response) => response.json())
    .then((answer) => (Array.isArray(answer.sales) ? answer : null))
    .catch(() => null);
}
