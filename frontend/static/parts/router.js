// Reads and writes the part of the address after "#", which says what the page shows.
// `#/auctions?q=lamp` is { path: ['auctions'], query: q=lamp }.
//
// A lot and a sale's public page also have a public address, such as lots/12, for which the server
// writes a preview. The address bar shows that one, so read the address with hashAt().

const PUBLIC_PAGES = [
  { hash: /^#\/auctions\/(\d{1,19})$/, path: /^lots\/(\d+)$/,
    pathOf: (id) => `lots/${id}`, hashOf: (id) => `#/auctions/${id}` },
  { hash: /^#\/sales\/(\d{1,19})\/event$/, path: /^sales\/(\d+)$/,
    pathOf: (id) => `sales/${id}`, hashOf: (id) => `#/sales/${id}/event` },
];

let shownPath = null;
const guards = new Set();

function folder() {
  return new URL('.', document.baseURI);
}

// The "#/…" of one of the dashboard's URLs, also of a public address.
export function hashAt(url = location) {
  if (url.hash.startsWith('#/')) return url.hash;
  const inFolder = url.pathname.slice(folder().pathname.length);
  const page = PUBLIC_PAGES.find(({ path }) => path.test(inFolder));
  return page?.hashOf(page.path.exec(inFolder)[1]) ?? url.hash;
}

// Relative URLs must not follow the address. Returns false if a proxy's policy forbids a <base>.
function addBase() {
  const base = Object.assign(document.createElement('base'), { href: folder().href });
  document.head.prepend(base);
  if (document.baseURI !== base.href) base.remove();
  return base.isConnected;
}

// Puts the open page's public address into the address bar, or else its "#/…".
export function showAddress() {
  const hash = hashAt();
  const wanted = PUBLIC_PAGES.find((one) => one.hash.test(hash));
  const hasBase = document.querySelector('base') !== null || (wanted !== undefined && addBase());
  const page = hasBase ? wanted : undefined;
  const url = new URL(page?.pathOf(page.hash.exec(hash)[1]) ?? hash, folder());
  const isShown = url.pathname === location.pathname && url.hash === location.hash;
  if (hasBase && !isShown) {
    history.replaceState(history.state, '', url);
    // Browsers share this URL instead of the address.
    document.querySelector('link[rel=canonical]')?.remove();
  }
  shownPath = location.pathname;
}

// A link to "#/…" has another path than a public address. Browsers would load the page again for
// it, and send no hashchange for a step between the two in the history.
export function followPublicAddresses() {
  addEventListener('click', (event) => {
    const link = event.target.closest?.('a[href^="#/"]');
    const isPlain = !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey);
    if (!link || link.target !== '' || !isPlain || event.defaultPrevented) return;
    if (link.pathname === location.pathname && link.search === location.search) return;
    event.preventDefault();
    if (link.hash !== hashAt()) location.hash = link.hash;
  });
  addEventListener('popstate', () => {
    if (location.pathname === shownPath) return;
    dispatchEvent(new HashChangeEvent('hashchange', { newURL: location.href }));
  });
}

export function addressIn(hash) {
  const [path, query = ''] = hash.replace(/^#?\/?/, '').split('?', 2);
  return {
    path: path.split('/').filter((part) => part !== '').map(decoded),
    query: new URLSearchParams(query),
  };
}

// Omits parameters that are empty or null.
export function hashOf(path, parameters = {}) {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) {
    if (value !== null && value !== '') query.set(name, value);
  }
  const text = query.toString();
  return `#/${path.map(encodeURIComponent).join('/')}${text === '' ? '' : `?${text}`}`;
}

// Changes the address without a new entry in the browser's history.
export function replaceHash(hash) {
  if (location.hash !== hash) history.replaceState(history.state, '', hash);
}

// Opens another view without a new entry in the browser's history.
export function redirect(hash) {
  location.replace(new URL(hash, location.href));
}

// guard(event) is asked after each hashchange, and returns true if the open view must stay.
export function guardView(guard) {
  guards.add(guard);
}

export function mustViewStay(event) {
  return [...guards].some((guard) => guard(event));
}

function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
