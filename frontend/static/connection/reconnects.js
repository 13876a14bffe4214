// Tells the parts of the page when the event stream is connected again.

/** @type {Set<(hasGap: boolean) => void>} */
const listeners = new Set();

/**
 * Calls the listener when the page is connected again, and after a new snapshot. In the meantime
 * requests may have failed. `hasGap`: events were missed, too, so views must read again what they
 * have requested.
 * @param {(hasGap: boolean) => void} listener
 * @returns {() => void} removes the listener
 */
export function onReconnect(listener) {
  listeners.add(listener);
  return () => { listeners.delete(listener); };
}

/**
 * Calls the listener at the next reconnect only.
 * @param {() => void} listener
 */
export function onceReconnected(listener) {
  const stop = onReconnect(() => {
    stop();
    listener();
  });
}

/** @param {boolean} hasGap */
export function announceReconnect(hasGap) {
  for (const listener of listeners) listener(hasGap);
}
