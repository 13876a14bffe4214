// Subscribes this browser to the push messages of the account that is signed in. Without a
// subscription the user still gets the notices of the open page, so failures are not shown.

import { loadText, saveText } from '../state/storage.js';
import { language } from '../texts/texts.js';
import { read } from './requests.js';
import { tryWrite } from './writes.js';

// Storage key of the account and the server's public key for which the browser has subscribed.
const SUBSCRIBED = 'gavel.push';
const WORKER = 'service_worker.js';

/** @type {Promise<ServiceWorkerRegistration> | null} */
let registered = null;

// Only for a browser that has allowed notifications.
function registration() {
  if (registered === null) {
    const policy = globalThis.trustedTypes
      ?.createPolicy('service-worker', { createScriptURL: () => WORKER });
    const { serviceWorker } = navigator;
    serviceWorker.addEventListener('message', ({ data }) => { location.hash = `#/${data}`; });
    serviceWorker.startMessages();
    registered = serviceWorker.register(policy?.createScriptURL('') ?? WORKER)
      .then(() => serviceWorker.ready);
  }
  return registered;
}

/**
 * For browsers in which `new Notification` throws, as on Android.
 * @param {string} title
 * @param {NotificationOptions} options `data` is the part of the address after "#/"
 */
export async function showThroughWorker(title, options) {
  try {
    await (await registration()).showNotification(title, options);
  } catch {
    // The notice is on the page, too.
  }
}

export class PushMessages {
  #identity;
  /** @type {number | null | undefined} undefined until the server knows the subscription */
  #account;
  #updating = Promise.resolve();

  /** @param {import('../state/identity.js').Identity} identity */
  constructor(identity) {
    this.#identity = identity;
    identity.listen(() => this.update());
    this.update();
  }

  // Call it when the permission has changed, and to try again.
  update() {
    this.#updating = this.#updating.then(() => this.#follow()).catch(() => {});
  }

  async #follow() {
    const account = this.#identity.account?.number ?? null;
    if (account === this.#account || globalThis.Notification?.permission !== 'granted') return;
    if (account === null && !loadText(SUBSCRIBED)) return;
    const { pushManager } = await registration();
    /** @type {Api.PushKey} */
    const { public_key: key } = account === null ? { public_key: '' } : await read('api/push');
    const wanted = account === null ? '' : `${account} ${key}`;
    // The next user of this browser must not get the messages of the last one.
    if (loadText(SUBSCRIBED) !== wanted) await (await pushManager.getSubscription())?.unsubscribe();
    saveText(SUBSCRIBED, wanted);
    if (account !== null) {
      const subscription = await pushManager.subscribe(
        { userVisibleOnly: true, applicationServerKey: key });
      const { endpoint, keys } = subscription.toJSON();
      await tryWrite('PUT', 'api/me/push', { endpoint, keys, language });
    }
    this.#account = account;
  }
}
