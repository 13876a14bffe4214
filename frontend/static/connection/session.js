// Signs the user in and out, and keeps the identity up to date. Scripts cannot read the cookie, so
// the page asks the server for the account behind it.

import { ACCOUNT_DELAY_MS, LINK_CHECK_MS, ROLE_CHECK_MS } from '../limits.js';
import { forgetDrafts } from '../state/drafts.js';
import { onReconnect } from './reconnects.js';
import { jsonOf, orNull, read, request, timeoutSignal } from './requests.js';
import { onIdentityDoubted, write } from './writes.js';

let asked = 0;
let answered = 0; // the newest request with an answer

// After an error the identity stays as it is, and the result is false.
export async function updateIdentity(identity) {
  asked += 1;
  const question = asked;
  const me = await orNull(read('api/me'));
  if (me === null) return false;
  if (question < answered) return true; // a newer request was faster
  answered = question;
  identity.update(me);
  return true;
}

let askedForName = 0;
let answeredForName = 0;

// Reads the user's maximums and sealed bids. Resolves with false after an error.
export async function updateSecretBids(identity) {
  if (!identity.hasFreeName) return updateIdentity(identity);
  askedForName += 1;
  const [question, name] = [askedForName, identity.name];
  const me = await orNull(read(`api/me?bidder=${encodeURIComponent(name)}`));
  if (me === null) return false;
  if (question < answeredForName) return true;
  answeredForName = question;
  identity.setSecretBids(name, me.secret_bids);
  return true;
}

let timer = null;

// For changes that come in groups.
export function updateIdentitySoon(identity) {
  timer ??= setTimeout(() => {
    timer = null;
    updateIdentity(identity);
  }, ACCOUNT_DELAY_MS);
}

// Updates the identity when the server refuses a request, after a reconnect, and when the account
// takes or loses a lead, which changes the amount that is left of its limit.
export function followIdentity({ identity, store }) {
  onIdentityDoubted(() => updateIdentity(identity));
  onReconnect(() => updateIdentity(identity));
  followRole(identity);
  store.listen({
    auction: (before, after) => {
      const concerned = identity.is(before?.highest_bidder) || identity.is(after.highest_bidder);
      if (concerned && identity.account !== null) updateIdentitySoon(identity);
    },
    discarded: (auction) => {
      if (identity.is(auction.highest_bidder)) updateIdentitySoon(identity);
    },
  });
}

// No event tells a member of the staff that her role was taken, so her page asks. It then starts
// anew, because its views, also the hidden ones, hold what she may no longer read.
function followRole(identity) {
  const check = () => { if (identity.isStaff && !document.hidden) updateIdentity(identity); };
  setInterval(check, ROLE_CHECK_MS);
  document.addEventListener('visibilitychange', check);
  let before = identity.isStaff ? identity.account : null;
  identity.listen(() => {
    const { account } = identity;
    const isOtherRole = before !== null && before.number === account?.number
      && before.role !== account.role;
    before = identity.isStaff ? account : null;
    if (isOtherRole && !identity.isOperator) location.reload();
  });
}

// Resolves with isSpent, true only if the server says that the link is used or has expired, and
// with the name and the role of its account, or ''. Asking does not use it.
export function checkLink(link) {
  return request('api/sign_in/check', {
    method: 'POST', headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ link, with_name: true }), signal: timeoutSignal(LINK_CHECK_MS),
  }).then(async (response) => {
    const answer = await jsonOf(response);
    return { isSpent: response.status === 410, name: answer?.name ?? '', role: answer?.role ?? '' };
  }).catch(() => ({ isSpent: false, name: '', role: '' }));
}

// The functions below throw a RequestError.

// proof: the fields of the request, { link, name } or { passkey }.
export async function signIn(identity, proof, onRetry) {
  const before = identity.account?.number;
  try {
    await write('POST', 'api/sign_in', proof, onRetry);
    await updateIdentity(identity);
  } catch (error) {
    // The link may be used up by a first attempt, of which only the cookie has arrived.
    await updateIdentity(identity);
    if (identity.account?.number === before) throw error;
  }
}

// everywhere: on all devices, and for all programs with a token.
export async function signOut(identity, everywhere, onRetry) {
  await write('POST', 'api/sign_out', { everywhere }, onRetry);
  forgetDrafts();
  await updateIdentity(identity);
}

export async function rename(identity, name, onRetry) {
  await write('PATCH', `api/accounts/${identity.account.number}`, { name }, onRetry);
  await updateIdentity(identity);
}
