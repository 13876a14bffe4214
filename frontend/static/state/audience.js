// Who looks at the page: the user, or a whole room. A screen for the room may be opened in the
// staff's session, so it asks the server for what guests may see. Names and paddles are kept apart
// for each audience, so that the room never gets those that the staff's pages have read.

/** @typedef {'user' | 'room'} Audience */

/** @type {Audience} */
let current = 'user';

export function audience() {
  return current;
}

/** @param {Audience} next */
export function setAudience(next) {
  current = next;
}

/**
 * The path of a request whose response the present audience will see.
 * @param {string} path
 */
export function pathFor(path) {
  return current === 'room' ? `${path}${path.includes('?') ? '&' : '?'}as_guest=1` : path;
}
