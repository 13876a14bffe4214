// Shows push messages while the page is closed, and opens the page for a tap on one. It handles no
// requests, so the page always comes from the server.

const worker = /** @type {ServiceWorkerScope} */ (/** @type {unknown} */ (globalThis));

/** @typedef {{title: string, body: string, path: string}} Message */

/** @param {LastingEvent & {data: {json: () => Message}}} event */
function show(event) {
  const { title, body, path } = event.data.json();
  event.waitUntil(worker.registration.showNotification(title, {
    body, tag: path, renotify: true, icon: 'favicon.svg', data: path,
  }));
}

/**
 * Whether a notification may navigate this tab. That excludes other pages of the origin, such as
 * /docs, and the hall's screen, which must keep what it shows.
 * @param {{url: string}} tab
 */
function isDashboard({ url }) {
  const { origin, pathname, hash } = new URL(url);
  const folder = pathname.replace(/(index\.html|(lots|sales)\/\d+)$/, '');
  return origin + folder === worker.registration.scope && !hash.startsWith('#/screen');
}

/** @param {string} path the part of the address after "#/" */
async function openPage(path) {
  const tabs = await worker.clients.matchAll({ type: 'window', includeUncontrolled: true });
  const tab = tabs.find(isDashboard);
  if (tab === undefined) return worker.clients.openWindow(`${worker.registration.scope}#/${path}`);
  tab.postMessage(path);
  return tab.focus();
}

/** @param {LastingEvent & {notification: Notification}} event */
function follow(event) {
  event.notification.close();
  event.waitUntil(openPage(event.notification.data));
}

worker.addEventListener('install', () => worker.skipWaiting());
worker.addEventListener('push', show);
worker.addEventListener('notificationclick', follow);
