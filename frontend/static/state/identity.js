// The user of this browser: an account, or in `open` mode a person with a chosen name. The rights
// decide what the page offers; the server checks every request again.

import { BIDDER_BYTES, CREATED_KEPT } from '../limits.js';
import { bytesOf } from '../format/text.js';
import { texts } from '../texts/texts.js';
import {
  loadForTab, loadJson, loadText, onStoredByOthers, saveForTab, saveText,
} from './storage.js';

const NAME = 'gavel.name';
const ME = 'gavel.me';
const CREATED = 'gavel.created';

// services/auction/rules/access.h has the whole table.
const BIDDING = ['bidder', 'seller', 'clerk', 'operator'];
const SELLING = ['seller', 'operator'];
const AUDITING = ['auditor', 'operator'];
const DESK = ['clerk', 'operator'];
const GUESTS = ['bidder', 'seller'];

// The browser stores the identity, so that the first view is right, and shares it between tabs.
// Only a chosen name belongs to its tab, so that two windows can bid against each other. A new tab
// begins with the name that was chosen last.
export class Identity {
  #chosenName = loadForTab(NAME) ?? loadText(NAME) ?? '';
  #isKnown = loadJson(ME) !== null;
  #me = readMe(loadJson(ME));
  #created = readCreated();
  #secretBids = { name: '', lots: [] }; // as the server has listed them for that name
  #listeners = new Set();
  #lastName = this.name;

  constructor() {
    if (this.#chosenName !== '') saveForTab(NAME, this.#chosenName);
    onStoredByOthers((key) => {
      if (key === ME) this.#me = readMe(loadJson(ME));
      else if (key === CREATED) this.#created = readCreated();
      else return;
      this.#notify();
    });
  }

  // { number, name, role, limit, paddle, merged, commitments, for_bidding, guest_of }, or null.
  // commitments: [{ sale_id, currency, committed }], with at most one of the first two; a sum with
  // neither counts for each currency. for_bidding: a member of the staff has a bidder's rights in
  // this session.
  get account() { return this.#me.account; }

  // The sales in which a guest is on the list, has bid or has ordered.
  get saleIds() {
    if (this.account?.role !== 'bidder') return [];
    return [...this.account.guest_of, ...this.account.commitments].map(({ sale_id: id }) => id);
  }

  // The ways to sign in that the server has: link, passkey, email, provider.
  get ways() { return this.#me.ways; }
  // True if people can make their own accounts.
  get mayRegister() { return this.ways.includes('email') || this.ways.includes('provider'); }
  // The name of the provider.
  get provider() { return this.#me.provider; }

  // The user's name in auctions: "#42" for an account. '' before the user has one.
  get name() {
    if (BIDDING.includes(this.account?.role)) return `#${this.account.number}`;
    return this.isOpenMode ? this.#chosenName : '';
  }

  get hasFreeName() { return this.name !== '' && !this.name.startsWith('#'); }

  // The open lots on which the user has a maximum or a sealed bid: their ids, each with the times
  // of those bids in microseconds.
  get secretBids() {
    const { name, lots } = this.#secretBids;
    return new Map(name === this.name ? lots.map((lot) => [lot.auction_id, lot.times_us]) : []);
  }

  // lots: the member `secret_bids` of GET /api/me.
  setSecretBids(name, lots = []) {
    if (this.#keepSecretBids(name, lots)) this.#notify();
  }

  // Returns true if they have changed.
  #keepSecretBids(name, lots) {
    const before = this.#secretBids;
    this.#secretBids = { name, lots };
    return lots.length + before.lots.length > 0
      && JSON.stringify(before) !== JSON.stringify(this.#secretBids);
  }

  // After a bid whose effect could not be read.
  doubtSecretBid(auctionId) {
    const lots = [...this.secretBids.set(auctionId, [])];
    this.setSecretBids(this.name, lots.map(([id, times]) => ({ auction_id: id, times_us: times })));
  }

  // The name that the user entered last, for the next form that asks for it.
  get chosenName() { return this.account?.name || this.#chosenName; }

  // False until the server has answered this browser. `open` mode is only assumed until then.
  get isKnown() { return this.#isKnown; }

  // True if everybody may bid under any name.
  get isOpenMode() { return this.#me.access === 'open'; }
  get isOperator() { return this.account?.role === 'operator'; }
  get mayBid() { return this.isOpenMode || BIDDING.includes(this.account?.role); }
  get maySell() { return this.isOpenMode || SELLING.includes(this.account?.role); }
  get mayAudit() { return AUDITING.includes(this.account?.role); }
  get isStaff() { return this.mayAudit || this.isAtDesk; }
  get isAtDesk() { return DESK.includes(this.account?.role); }

  // True if the user may change another account, which has this role.
  mayManage({ role }) {
    return this.isOperator || (this.isAtDesk && GUESTS.includes(role));
  }

  // In `open` mode, the server lets anybody close a lot that has no seller.
  mayClose(auction) {
    const isFree = this.isOpenMode && !auction.rules?.seller;
    return this.isOperator || (auction.sale_id === null && (isFree || this.sells(auction)));
  }

  // In `open` mode lots have no seller; those that this browser created count as the user's.
  sells({ id, rules }) {
    if (rules?.seller) return this.account !== null && this.is(rules.seller);
    return this.isOpenMode && this.#created.includes(id);
  }

  // The limit applies in each sale separately, and to lots without a sale in each currency.
  // where: a lot, or its sale_id and currency.
  committedFor({ sale_id: saleId, currency }) {
    const isThere = (sum) => (sum.sale_id ?? null) === saleId
      && (sum.currency === undefined || sum.currency === (currency ?? ''));
    return (this.account?.commitments ?? []).filter(isThere)
      .reduce((total, { committed }) => total + committed, 0);
  }

  // An entry in the sale's guest list, or a saved card, replaces the account's limit. Null for any
  // amount.
  limitIn(saleId) {
    const own = this.account?.sale_limits.find(({ sale_id: id }) => id === saleId) ?? this.account;
    return (this.consentIn(saleId) ?? this.#entryIn(saleId) ?? own)?.limit ?? null;
  }

  // { up_to, charged, limit } if the house may charge the user's saved card in this sale.
  consentIn(saleId) {
    return this.account?.card_consents.find(({ sale_id: id }) => id === saleId);
  }

  // The paddle that the user has in the sale, or null. Without a sale, and after a sale that
  // the user was not a guest of, it is the account's own.
  paddleIn(sale) {
    const entry = sale?.has_paddles ? this.#entryIn(sale.id) : undefined;
    const isOfList = entry !== undefined || (sale?.has_paddles && sale.state !== 'CLOSED');
    return (isOfList ? entry : this.account)?.paddle ?? null;
  }

  awaitsApproval(saleId) {
    return this.account?.role === 'bidder' && this.limitIn(saleId) === 0;
  }

  hasLimitByTicket(saleId) {
    return this.#entryIn(saleId)?.limit_by_ticket === true;
  }

  #entryIn(saleId) {
    return this.account?.guest_of.find(({ sale_id: id }) => id === saleId);
  }

  // The amount that the account may still spend there; null for any amount.
  leftFor(where) {
    const limit = this.limitIn(where.sale_id);
    return limit === null ? null : Math.max(0, limit - this.committedFor(where));
  }

  // The sale and currency for which a page without a lot shows the limit. sale: null for the lots
  // without one; then the currency is the house's, unless the user has only bid in others.
  limitScope(sale, houseCurrency) {
    if (sale !== null) return { sale_id: sale.id, currency: sale.currency };
    const used = (this.account?.commitments ?? []).filter((sum) => sum.currency !== undefined)
      .map(({ currency }) => currency || null);
    const isUsual = used.length === 0 || used.includes(houseCurrency);
    return { sale_id: null, currency: isUsual ? houseCurrency : used[0] };
  }

  // True if `bidder` is the user's name in an auction. The server compares names without case, and
  // an auction keeps the spelling of a person's first bid.
  is(bidder) {
    const { name } = this;
    if (name === '' || !bidder) return false;
    if (this.account?.merged.some((number) => bidder === `#${number}`)) return true;
    return bidder === name || (!name.startsWith('#') && folded(bidder) === folded(name));
  }

  isPaddle(text) {
    return this.isAtDesk && (this.isOpenMode ? /^\d+$/ : /^[^#]*\d[^#]*$/).test(text);
  }

  // Reads the bidder for whom the user enters a bid: at the desk "#42" or a paddle, which needs
  // findBidder(), and in `open` mode also a name. Returns null for other text.
  readBidder(text) {
    const name = text.trim();
    if (this.isPaddle(name) || (this.isAtDesk && /^#\d{1,19}$/.test(name))) return name;
    return this.isOpenMode && name !== '' ? name : null;
  }

  // listener(renamed) is called after any change. renamed: `name` has another value.
  listen(listener) {
    this.#listeners.add(listener);
  }

  // Returns null if the name was stored, otherwise what is wrong with it.
  choose(text) {
    const name = text.trim().replace(/\s+/g, ' ');
    const problem = nameProblem(name);
    if (problem !== null || name === this.#chosenName) return problem;
    saveText(NAME, name);
    saveForTab(NAME, name);
    this.#chosenName = name;
    this.#notify();
    return null;
  }

  // me: the answer to GET /api/me.
  update(me) {
    const read = readMe(me);
    const hasOtherBids = BIDDING.includes(read.account?.role)
      && this.#keepSecretBids(`#${read.account.number}`, me.secret_bids ?? []);
    if (this.#isKnown && !hasOtherBids && JSON.stringify(read) === JSON.stringify(this.#me)) return;
    this.#isKnown = true;
    saveText(ME, JSON.stringify(read));
    this.#me = read;
    this.#notify();
  }

  addCreated(auctionId) {
    this.#created = [...this.#created, auctionId].slice(-CREATED_KEPT);
    saveText(CREATED, JSON.stringify(this.#created));
  }

  #notify() {
    const renamed = this.name !== this.#lastName;
    this.#lastName = this.name;
    for (const listener of this.#listeners) listener(renamed);
  }
}

// Returns a sentence or null.
export function nameProblem(name) {
  if (name.trim() === '') return texts.account.nameWanted;
  if (folded(name).includes('#')) return texts.account.nameWithHash;
  return bytesOf(name).length > BIDDER_BYTES ? texts.account.nameTooLong : null;
}

function folded(name) {
  return name.normalize('NFKC').toLowerCase();
}

// Servers without accounts are in `open` mode.
function readMe(raw) {
  const account = raw?.account ?? null;
  const amount = (value) => (Number.isFinite(value) ? value : null);
  return {
    // The page has no bidder tokens, so with them, too, a visitor can only watch or sign in.
    access: ['accounts', 'tokens'].includes(raw?.access) ? 'accounts' : 'open',
    ways: Array.isArray(raw?.sign_in) ? raw.sign_in : [],
    provider: raw?.provider ?? '',
    account: account === null ? null : {
      number: account.number, name: account.name ?? '', role: account.role,
      limit: amount(account.limit), paddle: account.paddle, merged: account.merged ?? [],
      commitments: account.commitments ?? [],
      for_bidding: account.for_bidding === true, guest_of: account.guest_of ?? [],
      sale_limits: account.sale_limits ?? [],
      card: account.card ?? null, may_consent: account.may_consent !== false,
      card_consents: account.card_consents ?? [], held_order: account.held_order ?? null,
      language: account.language,
    },
  };
}

function readCreated() {
  const created = loadJson(CREATED);
  return Array.isArray(created) ? created : [];
}
