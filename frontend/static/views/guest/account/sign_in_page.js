// Signs the user in with a link, and explains where to get one. It also replaces pages that the
// user may not open. Mail scanners and link previews open links, too, so only the button uses the
// link.

import { isRefusal } from '../../../connection/requests.js';
import { checkLink, signIn } from '../../../connection/session.js';
import { button, submitButton } from '../../../parts/button.js';
import { element, setText } from '../../../parts/element.js';
import { RequestForm } from '../../../parts/form.js';
import { addressIn, hashOf } from '../../../parts/router.js';
import { takeOver } from '../../../state/device_state.js';
import { nameProblem } from '../../../state/identity.js';
import { texts } from '../../../texts/texts.js';
import { nameField, nameHintOf, SignInWays } from '../../common/account/sign_in_ways.js';
import {
  forgetWishes, isLinkAwaited, pageOfLink, returnToDoor, wantDoor, wantedPage, wantPage,
} from '../../common/account/wanted_page.js';

// The secrets of mailed links begin with this. Their accounts have a name, or ask for it later.
const MAILED = 'mail_';

// By the `failed` in the address that the server leads to after a sign-in with the provider.
const FAILURES = new Map([
  ['refused', texts.account.providerRefused], ['expired', texts.account.providerExpired],
  ['unavailable', texts.account.providerUnavailable],
]);

// By the `deleted` in the address that "My account" leads to.
const DELETIONS = new Map([
  ['done', texts.deletion.done], ['unconfirmed', texts.deletion.unconfirmed],
]);

// By the role that a card gives, instead of the words for a bidder.
const STAFF_HINTS = new Map([
  ['operator', texts.account.operatorJoinHint], ['clerk', texts.account.staffJoinHint],
  ['auditor', texts.account.staffJoinHint],
]);

// Only a card asks for a name.
const HINTS = {
  card: texts.account.joinHint, mailed: texts.account.mailedHint,
  device: texts.account.deviceHint, recovery: texts.account.recoveryJoinHint,
};

const SPENT = {
  card: texts.account.cardSpent, device: texts.account.deviceSpent,
  recovery: texts.account.recoverySpent, mailed: texts.account.mailedSpent,
};

export class SignInPage {
  title = texts.shell.signIn;
  #model;
  #identity;
  #secret = null; // null without a link
  #kind = 'card'; // of the link: a key of HINTS
  #deviceState = '';
  #check = null; // the promise of checkLink(), until it resolves
  #isSpent = false;
  #knownName = ''; // of the link's account
  #role = ''; // likewise
  #isForStaff = false;
  #page = ''; // the address to which a mailed link leads
  #lot = null;
  #replacesPage = false;
  #usesLink = false; // although the user is signed in already
  #heading = element('h2', { className: 'page-title' });
  #words = element('p', { className: 'data', ariaLive: 'polite' });
  #failure = element('p', { className: 'field-problem', role: 'alert' });
  #deletion = element('p', { className: 'session-hint', role: 'status' });
  #name = nameField();
  #form = new RequestForm('join-form', [this.#name.root, submitButton(texts.account.join)],
    () => this.#join());
  #ways;
  #content;
  #forGuests = element('p');
  #forOperators = element('p', { className: 'note' },
    texts.account.operatorsLink, ' ', element('code', { textContent: 'gavel link' }));
  #continue = element('a', { className: 'button button-primary', textContent: texts.account.goOn });
  #useLink;

  constructor(model, requestDraw) {
    const { identity } = model;
    this.#model = model;
    this.#identity = identity;
    this.#useLink = button(texts.account.useLink, () => {
      this.#usesLink = true;
      requestDraw();
    });
    this.#ways = new SignInWays(identity, () => this.#leave(), () => this.draw());
    this.#content = element('div', {}, this.#heading, this.#failure, this.#deletion, this.#words,
      this.#form.root, this.#ways.root, this.#forGuests, this.#forOperators,
      element('div', { className: 'row join-choices' }, this.#continue, this.#useLink));
    this.root = element('div', { className: 'view narrow-view welcome' }, this.#content,
      this.#ways.code.root);
  }

  // path: in/SECRET, in/LOT/SECRET for a link in a message about a lot, or in/purchases/SECRET.
  open({ path: [first, ...rest], query }) {
    const failure = FAILURES.get(query.get('failed')) ?? '';
    setText(this.#failure, failure);
    this.#failure.hidden = failure === '';
    setText(this.#deletion, DELETIONS.get(query.get('deleted')) ?? '');
    this.#deletion.hidden = this.#deletion.textContent === '';
    this.#replacesPage = first !== 'in';
    this.#isForStaff = first === 'operators' || query.has('recovery');
    if (this.#identity.account === null) {
      if (query.has('lot')) wantPage(['auctions', query.get('lot')]);
      if (query.has('items')) wantPage(['sales', query.get('items'), 'give']);
      if (query.has('live')) wantPage(['sales', query.get('live'), 'live']);
      if (query.has('card')) wantPage(['sales', query.get('card'), 'card']);
    }
    if (this.#isForStaff && rest[2] === 'door') wantDoor([first, ...rest], query.get('party'));
    this.#page = query.get('page') ?? '';
    const secret = rest.at(-1) ?? null;
    this.#lot = first === 'in' && rest.length > 1 ? rest[0] : null;
    if (this.#lot !== null && this.#identity.account !== null) {
      this.#leave();
      return;
    }
    this.#secret = this.#replacesPage ? null : secret;
    this.#kind = kindOf(this.#secret, query);
    this.#deviceState = query.get('device') ?? '';
    this.#usesLink = this.#kind === 'mailed' && isLinkAwaited();
    this.#name.control.value = this.#identity.chosenName;
    this.#name.clear();
    this.#form.status.show('');
    this.#ways.code.resume();
    this.#checkLink();
  }

  close() {
    this.#ways.code.close();
  }

  async #checkLink() {
    const check = this.#secret === null || this.#kind === 'mailed'
      ? null : checkLink(this.#secret);
    this.#check = check;
    this.#isSpent = false;
    this.#knownName = '';
    this.#role = '';
    this.draw();
    if (check === null) return;
    const { isSpent, name, role } = await check;
    if (this.#check !== check) return;
    this.#check = null;
    this.#isSpent = isSpent;
    this.#knownName = name;
    this.#role = role;
    this.draw();
    this.#name.control.focus();
  }

  get #asksName() { return this.#kind === 'card' && this.#knownName === ''; }

  draw() {
    const { account } = this.#identity;
    const hasLink = this.#secret !== null && !this.#isSpent;
    const joins = hasLink && (account === null || this.#usesLink);
    this.#form.root.hidden = !joins || this.#check !== null;
    this.#name.root.hidden = !this.#asksName;
    this.#name.setHint(
      STAFF_HINTS.has(this.#role) ? texts.account.staffNameHint : nameHintOf(this.#model));
    this.#content.hidden = this.#ways.code.isOpen;
    this.#ways.draw(!joins && (account === null || account.for_bidding),
      this.#isForStaff || account !== null);
    this.#forGuests.hidden = joins || account !== null || this.#identity.isOpenMode
      || this.#isSpent;
    this.#forOperators.hidden = joins || account !== null
      || !(this.#isForStaff || (this.#identity.isOpenMode && this.#kind !== 'device'));
    setText(this.#forGuests,
      this.#identity.mayRegister ? texts.account.orScanCard : texts.account.scanCard);
    this.#continue.hidden = joins || account === null;
    this.#continue.href = this.#page.startsWith('#/') ? this.#page : startOf(account);
    this.#useLink.hidden = joins || account === null || !hasLink;
    setText(this.#heading, joins ? texts.account.welcome : texts.shell.signIn);
    setText(this.#words, this.#explanation(joins, account));
  }

  #explanation(joins, account) {
    if (joins && this.#kind === 'card' && !this.#asksName) {
      return texts.account.cardOf({ name: this.#knownName });
    }
    if (joins && this.#check !== null) return texts.account.checking;
    if (joins) return (this.#asksName && STAFF_HINTS.get(this.#role)) || HINTS[this.#kind];
    if (account === null) {
      if (this.#isSpent) return SPENT[this.#kind];
      if (this.#identity.isOpenMode) return texts.account.openHint;
      return this.#identity.mayRegister ? texts.account.registerHint : texts.account.linkHint;
    }
    const name = account.name || `#${account.number}`;
    const words = texts.account.signedInAs({ name });
    if (this.#isSpent && this.#usesLink) return `${texts.errors.link} ${words}`;
    if (account.for_bidding) return `${words} ${texts.account.forBidding}`;
    return this.#replacesPage ? `${words} ${texts.account.noRight}` : words;
  }

  #join() {
    const kind = this.#kind;
    const state = this.#deviceState;
    const name = this.#asksName ? this.#name.value : '';
    if (this.#asksName && !this.#name.showProblem(nameProblem(name))) {
      this.#name.control.focus();
      return;
    }
    this.#usesLink = true; // the form stays until the next page opens
    const proof = { link: this.#secret, name, keep_name: true };
    this.#form.status.follow((onRetry) => this.#signIn(proof, onRetry), (isSignedIn) => {
      if (!isSignedIn) return '';
      if (kind === 'device') takeOver(state, this.#model);
      if (kind === 'recovery' && this.#identity.isOperator) {
        location.replace('#/operators/recovery?used=1');
      } else this.#leave();
      return '';
    });
  }

  // Resolves with false if the link is spent. The page then offers the other ways to sign in, and
  // they lead where the link would have led.
  async #signIn(proof, onRetry) {
    try {
      await signIn(this.#identity, proof, onRetry);
      return true;
    } catch (error) {
      if (!isRefusal(error, 'link_used')) throw error;
      const path = this.#page.startsWith('#/') ? addressIn(this.#page).path : this.#wantedPath();
      if (path !== null && this.#identity.account === null) wantPage(path);
      this.#isSpent = true;
      this.draw();
      return false;
    }
  }

  // The page that the link names, or else the one that the user left in order to sign in.
  #wantedPath() {
    if (this.#lot === null) return wantedPage();
    if (this.#lot === 'purchases') return ['mine', 'purchases'];
    return this.#page.startsWith('#/') ? addressIn(this.#page).path
      : pageOfLink(this.#lot, this.#model.sales);
  }

  // Removes this page from the browser's history.
  #leave() {
    if (this.#identity.isAtDesk && this.#lot === null && returnToDoor()) return;
    const { account } = this.#identity;
    const path = this.#wantedPath();
    const isAwaited = this.#kind === 'mailed' && this.#lot === null && isLinkAwaited();
    forgetWishes();
    if (this.#lot === 'purchases') location.replace(hashOf(path));
    else if (this.#lot === null && this.#page.startsWith('#/')) location.replace(this.#page);
    else if (isAwaited) location.replace('#/account');
    else if (account?.name === '') {
      wantPage(path ?? [firstPageOf(account)]); // the account's page asks for the name first
      location.replace('#/account');
    } else location.replace(path === null ? startOf(account) : hashOf(path));
  }
}

function kindOf(secret, query) {
  if (secret?.startsWith(MAILED)) return 'mailed';
  return ['device', 'recovery'].find((name) => query.has(name)) ?? 'card';
}

// Where a user begins. The server stores the name last; if that fails, the account's page asks
// again.
function startOf(account) {
  return account?.name === '' ? '#/account' : hashOf([firstPageOf(account)]);
}

function firstPageOf(account) {
  return ['operator', 'auditor', 'clerk'].includes(account?.role) ? 'operators' : 'auctions';
}
