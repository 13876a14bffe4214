// The part of Stripe's API that Gavel uses, with state, faults and a hosted page, on loopback.
// tests/clients/cards.test.mjs holds it against Stripe's own package.

import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout } from 'node:timers/promises';

const LEAST = { gbp: 30, huf: 17_500 };
const STEPS = { isk: 100, ugx: 100, bhd: 10, jod: 10, kwd: 10, omr: 10, tnd: 10 };
// The permission that a restricted key needs for each call, and for a charge within a session.
const PERMISSIONS = {
  'sessions.create': 'checkout_session_write', 'sessions.expire': 'checkout_session_write',
  'sessions.retrieve': 'checkout_session_read', 'sessions.list': 'checkout_session_read',
  'refunds.create': 'charge_write', 'refunds.retrieve': 'charge_read', 'refunds.list': 'charge_read',
  'disputes.list': 'dispute_read', 'events.list': 'event_read', expand: 'payment_intent_read',
  'paymentIntents.create': 'payment_intent_write', 'paymentIntents.confirm': 'payment_intent_write',
  'paymentIntents.cancel': 'payment_intent_write', 'paymentIntents.retrieve': 'payment_intent_read',
  'paymentIntents.list': 'payment_intent_read', 'customers.del': 'customer_write',
  'setupIntents.retrieve': 'setup_intent_read', 'paymentMethods.retrieve': 'payment_method_read',
};
// Stripe's test cards, with the error of a charge while the guest is away. Stripe refuses to save
// the last three; here they stand for cards that went bad after they were saved.
export const CARDS = {
  good: '4242424242424242', declined: '4000000000000341', authenticates: '4000002760003184',
  stolen: '4000000000009979', expired: '4000000000000069', poor: '4000000000009995',
};
const DECLINES = {
  [CARDS.declined]: { code: 'card_declined', decline_code: 'generic_decline' },
  [CARDS.authenticates]: { code: 'authentication_required', decline_code: 'authentication_required' },
  [CARDS.stolen]: { code: 'card_declined', decline_code: 'stolen_card' },
  [CARDS.expired]: { code: 'expired_card', decline_code: 'expired_card' },
  [CARDS.poor]: { code: 'card_declined', decline_code: 'insufficient_funds' },
};
// What a guest has typed on the card page.
const PAYER = { name: 'Card Holder', email: 'holder@example.org' };
const HALF_HOUR = 1_800;
const DAY = 86_400;

class Refusal extends Error {
  constructor(status, code, message = code, type = 'invalid_request_error', more = {}) {
    super(message);
    this.reply = { status, text: JSON.stringify({ error: { type, code, message, ...more } }) };
  }
}
// Stripe does not keep the response to invalid parameters under its idempotency key.
class Invalid extends Refusal {}
const serverError = () => new Refusal(500, undefined, 'unknown', 'api_error').reply;

function checkAmount(amount, currency) {
  if (amount % (STEPS[currency] ?? 1) !== 0) throw new Refusal(400, 'parameter_invalid_integer');
  if (amount < (LEAST[currency] ?? 50)) throw new Refusal(400, 'amount_too_small');
  if (amount > 99_999_999) throw new Refusal(400, 'amount_too_large');
}

/** @param {Record<string, string>} metadata see docs.stripe.com/api/metadata */
function checkMetadata(metadata = {}) {
  const entries = Object.entries(metadata);
  if (entries.length > 50 || entries.some(([key, value]) => key.length > 40 || value.length > 500)) {
    throw new Invalid(400, undefined, 'Metadata can have 50 keys of 40 characters, with values of 500');
  }
}

// From `a[0][b]=1` to { a: [{ b: 1 }] }. Only known names have numbers.
function parameters(text) {
  const all = {};
  for (const [name, value] of new URLSearchParams(text)) {
    const path = name.match(/[^[\]]+/g);
    let parent = all;
    path.slice(0, -1).forEach((step, i) => {
      parent[step] ??= /^\d+$/.test(path[i + 1]) ? [] : {};
      parent = parent[step];
    });
    const isTyped = /amount|quantity|limit|gte|expires_at|enabled|off_session/.test(path.at(-1));
    parent[path.at(-1)] = isTyped ? JSON.parse(value) : value;
  }
  return all;
}

class FakeStripe {
  #server = createServer((request, response) => {
    this.#serve(request, response).catch(() => response.destroy());
  });

  #count = 0;
  #charges = new Map(); // the time of each payment
  #recent = []; // the names and times of the last second's calls
  key = 'sk_test_only_for_the_fake';
  sessions = [];
  payments = []; // the PaymentIntents of saved cards
  customers = [];
  #cards = new Map(); // by the id of the PaymentMethod: { number, customer }
  refunds = [];
  disputes = [];
  events = [];
  connections = 0;
  calls = []; // { name, params, key, version, status }; the names are those of Stripe's package
  replies = new Map(); // by idempotency key; clear() lets a day pass
  refundStatus = 'succeeded'; // of new refunds
  pageSize = 100;
  lacks = []; // permissions of the key
  // The calls that a paused account is refused, and the code of that error, which may have none.
  /** @type {{calls: string[], code?: string}} */
  paused = { calls: [] };
  /** @type {Record<string, number>} by the card's number; 2034 for all others */
  expiryYears = {};
  /** @type {string[]} addresses that are refused although they look right */
  invalidEmails = [];
  managedPayments = true; // the default of the account
  clockOffset = 0; // seconds
  delayMs = 0; // of each call
  hasRateLimits = false;
  // For the next calls of a name, like { 'refunds.create': [429, 'lost'] }. 429 and 500 have no
  // effect, but 'lost' and 'late 500' do. A function runs before the call.
  faults = {};

  get now() { return Math.floor(Date.now() / 1000) + this.clockOffset; }

  get livemode() { return this.key.includes('_live_'); }

  async start() {
    this.#server.on('connection', () => { this.connections += 1; });
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    this.url = `http://127.0.0.1:${this.#server.address().port}`;
    this.env = {
      STRIPE_URL: this.url, STRIPE_SECRET_KEY: this.key, STRIPE_WEBHOOK_SECRET: 'whsec_of_the_fake',
      STRIPE_TEST_SALES: '1',
    };
    return this;
  }

  async close() {
    this.#server.close();
    this.#server.closeAllConnections();
    await once(this.#server, 'close');
  }

  // The key belongs to another account from now on. Returns a function that changes back.
  changeAccount(key = this.key) {
    const fresh = {
      key, sessions: [], payments: [], customers: [], refunds: [], disputes: [], events: [],
      replies: new Map(),
    };
    const former = Object.fromEntries(Object.keys(fresh).map((name) => [name, this[name]]));
    Object.assign(this, fresh);
    return () => Object.assign(this, former);
  }

  session(urlOrId) { return this.#find(this.sessions, urlOrId.split('/').at(-1)); }

  // Returns the id of the PaymentIntent. The card's number matters only for later charges.
  pay(urlOrId, payer = PAYER, number = CARDS.good) {
    const session = this.#leave(urlOrId, 'complete');
    session.payment_status = 'paid';
    session.customer_details = {
      ...payer, address: null, phone: null, tax_exempt: 'none', tax_ids: [], business_name: null,
      individual_name: null, email: session.customer_email ?? payer.email,
    };
    session.payment_intent = session.id.replace('cs_test', 'pi');
    this.#charges.set(session.payment_intent, this.now);
    this.#takeCard(session, number);
    this.#announce('checkout.session.completed', session);
    return session.payment_intent;
  }

  // Completes a page in setup mode.
  saveCard(urlOrId, number = CARDS.good) {
    const session = this.#leave(urlOrId, 'complete');
    session.setup_intent = session.id.replace('cs_test', 'seti');
    this.#takeCard(session, number);
    this.#announce('checkout.session.completed', session);
  }

  #createsCustomer = new Set();
  #savesCard = new Set();

  // A payment attaches its card only with both a customer and `setup_future_usage`; see
  // docs.stripe.com/payments/checkout/save-during-payment.
  #takeCard(session, number) {
    if (this.#createsCustomer.has(session.id)) {
      session.customer = this.#add(this.customers, 'cus', 'customer', {}).id;
    }
    const customer = this.#savesCard.has(session.id) ? session.customer : null;
    this.#cards.set(session.id.replace('cs_test', 'pm'), { number, customer });
  }

  #createPayment({ amount, currency, customer, payment_method: method, description, metadata }) {
    if (!this.customers.some(({ id }) => id === customer)) {
      throw new Invalid(400, 'resource_missing', `No such customer: '${customer}'`, undefined,
        { param: 'customer' });
    }
    if (this.#cards.get(method)?.customer !== customer) {
      throw new Invalid(400, undefined, 'The PaymentMethod does not belong to the Customer');
    }
    checkAmount(amount, currency);
    return this.#add(this.payments, 'pi_saved', 'payment_intent', {
      amount, amount_received: 0, currency, customer, payment_method: method, description, metadata,
      status: 'requires_confirmation', livemode: this.livemode, last_payment_error: null,
    });
  }

  // A failed attempt detaches the card from the PaymentIntent.
  #confirm(id, { off_session: isAway }) {
    const payment = this.#find(this.payments, id);
    if (payment.status !== 'requires_confirmation') {
      throw new Refusal(400, 'payment_intent_unexpected_state');
    }
    const decline = DECLINES[this.#cards.get(payment.payment_method).number];
    if (decline?.code === 'authentication_required' && !isAway) {
      return Object.assign(payment, { status: 'requires_action' });
    }
    if (decline) {
      Object.assign(payment, {
        status: 'requires_payment_method', payment_method: null,
        last_payment_error: { type: 'card_error', ...decline },
      });
      throw new Refusal(402, decline.code, 'Your card was declined.', 'card_error',
        { ...decline, payment_intent: payment });
    }
    this.#charges.set(id, this.now);
    return Object.assign(payment, { status: 'succeeded', amount_received: payment.amount });
  }

  #cancel(id) {
    const payment = this.#find(this.payments, id);
    if (!payment.status.startsWith('requires_')) {
      throw new Refusal(400, 'payment_intent_unexpected_state');
    }
    return Object.assign(payment, { status: 'canceled' });
  }

  #readPayment(id, { expand = [] }) {
    const payment = this.#find(this.payments, id);
    if (!expand.includes('latest_charge') || !this.#charges.has(id)) return payment;
    const charge = { id: id.replace('pi', 'ch'), created: this.#charges.get(id), billing_details: PAYER };
    return { ...payment, latest_charge: charge };
  }

  #deleteCustomer(id) {
    this.customers.splice(this.customers.indexOf(this.#find(this.customers, id)), 1);
    return { id, object: 'customer', deleted: true };
  }

  refund(payment, amount, metadata = {}) {
    const { amount: total, currency } = this.#paid(payment);
    const counts = (one) => one.payment_intent === payment && !/failed|won|warning/.test(one.status);
    if (this.disputes.some(counts)) throw new Refusal(400, 'charge_disputed');
    const rest = this.refunds.filter(counts).reduce((sum, one) => sum - one.amount, total);
    if (rest === 0) throw new Refusal(400, 'charge_already_refunded');
    if (amount > rest) throw new Refusal(400, 'amount_too_large');
    return this.#announce('refund.created', this.#add(this.refunds, 're', 'refund', {
      payment_intent: payment, amount: amount ?? rest, currency, metadata, status: this.refundStatus,
    }));
  }

  setRefund(id, status) {
    const reason = status === 'failed' ? { failure_reason: 'expired_or_canceled_card' } : {};
    this.#announce('refund.updated', Object.assign(this.#find(this.refunds, id), { status }, reason));
  }

  dispute(payment, members = {}) {
    const { amount, currency } = this.#paid(payment);
    return this.#announce('charge.dispute.created', this.#add(this.disputes, 'dp', 'dispute', {
      payment_intent: payment, amount, currency, status: 'needs_response', reason: 'fraudulent',
      ...members,
    }));
  }

  setDispute(id, status) {
    this.#announce('charge.dispute.updated', Object.assign(this.#find(this.disputes, id), { status }));
  }

  #add(list, prefix, object, members) {
    this.#count += 1;
    list.push({ id: `${prefix}_${this.#count}`, object, created: this.now, ...members });
    return list.at(-1);
  }

  #announce(type, object) {
    this.#add(this.events, 'evt', 'event', { type, data: { object: { ...object } } });
    return object;
  }

  // An unknown id in a parameter gets 400, and one in the path 404.
  #paid(payment) {
    const charged = this.payments.find(({ id, status }) => id === payment && status === 'succeeded');
    const session = this.sessions.find((one) => one.payment_intent === payment);
    if (session) return { amount: session.amount_total, currency: session.currency };
    if (!charged) throw new Invalid(400, 'resource_missing', `No such payment_intent: '${payment}'`);
    return charged;
  }

  #find(list, value, member = 'id') {
    const found = list.find((one) => one[member] === value);
    if (!found) throw new Refusal(404, 'resource_missing');
    return found;
  }

  #leave(id, status) {
    const session = this.session(id);
    if (session.status !== 'open') throw new Refusal(400, undefined, 'the session is not open');
    return Object.assign(session, { status, url: null });
  }

  #expire(id) { return this.#announce('checkout.session.expired', this.#leave(id, 'expired')); }

  #expireOld() {
    const { now } = this;
    for (const { id, status, expires_at: end } of this.sessions) {
      if (status === 'open' && end <= now) this.#expire(id);
    }
  }

  #retrieve(id, { expand = [] }) {
    const session = this.session(id);
    const intent = `${session.mode}_intent`;
    if (session[intent] && expand.includes(`${intent}.payment_method`)) {
      const method = id.replace('cs_test', 'pm');
      const { number, customer } = this.#cards.get(method);
      const card = {
        brand: 'visa', last4: number.slice(-4), exp_month: 7, exp_year: this.expiryYears[number] ?? 2034,
      };
      const expanded = { status: 'succeeded', payment_method: { id: method, card, customer } };
      return { ...session, [intent]: { id: session[intent], ...expanded } };
    }
    const payment = session.payment_intent;
    if (!payment || !expand.includes('payment_intent.latest_charge')) return session;
    const charge = { id: payment.replace('pi', 'ch'), created: this.#charges.get(payment) };
    return { ...session, payment_intent: { id: payment, latest_charge: charge } };
  }

  #open({
    line_items: items, mode, customer_creation: creation, metadata, success_url, cancel_url, client_reference_id,
    managed_payments: managed, allowed_payment_method_types: methods, expires_at = this.now + DAY,
    customer_email = null, payment_intent_data: ofPayment,
  }) {
    // Stripe does not publish its rule. It is known to refuse blanks and domains without a dot.
    if (customer_email !== null
      && (!/^\S+@\S+\.\S+$/.test(customer_email) || this.invalidEmails.includes(customer_email))) {
      throw new Invalid(400, 'email_invalid', `Invalid email address: ${customer_email}`, undefined,
        { param: 'customer_email' });
    }
    if (methods && (managed?.enabled ?? this.managedPayments)) {
      throw new Invalid(400, undefined, 'allowed_payment_method_types cannot be used with Managed Payments');
    }
    if (expires_at < this.now + HALF_HOUR || expires_at > this.now + DAY) {
      throw new Invalid(400, undefined, 'expires_at must be 30 minutes to 24 hours from now');
    }
    const isSetup = mode === 'setup';
    if (isSetup && (items || !methods)) {
      throw new Invalid(400, undefined, 'setup mode takes no line_items, and needs a currency or methods');
    }
    const usage = ofPayment?.setup_future_usage;
    if ((isSetup && ofPayment) || ![undefined, 'on_session', 'off_session'].includes(usage)) {
      throw new Invalid(400, undefined, 'Invalid payment_intent_data');
    }
    const { currency = null, unit_amount: price } = isSetup ? {} : items[0].price_data;
    const amount = isSetup ? null : price * items[0].quantity;
    if (!isSetup) checkAmount(amount, currency);
    const session = this.#add(this.sessions, 'cs_test', 'checkout.session', {
      mode, metadata, success_url, cancel_url, client_reference_id, currency, amount_total: amount,
      status: 'open', payment_status: isSetup ? 'no_payment_required' : 'unpaid', customer: null,
      payment_intent: null, expires_at, livemode: this.livemode, customer_email,
    });
    if (isSetup || usage) this.#savesCard.add(session.id);
    if (creation === 'always') this.#createsCustomer.add(session.id);
    return Object.assign(session, { url: `${this.url}/pay/${session.id}` });
  }

  #list(list, { payment_intent: payment, created, types, starting_after: last, limit = 10, expand = [] }) {
    if (payment) this.#paid(payment);
    const all = list.filter((one) => one.created >= (created?.gte ?? 0)
      && (!payment || one.payment_intent === payment)
      && (!types || types.includes(one.type))).reverse();
    const rest = all.slice(all.findIndex(({ id }) => id === last) + 1);
    const ofEach = { expand: expand.map((path) => /^data\.(.+)/.exec(path)[1]) };
    const data = rest.slice(0, Math.min(limit, this.pageSize)).map((one) => {
      if (list === this.sessions) return this.#retrieve(one.id, ofEach);
      return list === this.payments ? this.#readPayment(one.id, ofEach) : one;
    });
    return { object: 'list', data, has_more: rest.length > data.length };
  }

  #route(method, path, params) {
    const id = /\/((?:cs|re|pi|cus|seti|pm)_\w+)/.exec(path)?.[1];
    const refund = () => this.refund(params.payment_intent, params.amount, params.metadata);
    return {
      'POST /v1/checkout/sessions': ['sessions.create', () => this.#open(params)],
      'GET /v1/checkout/sessions/ID': ['sessions.retrieve', () => this.#retrieve(id, params)],
      'GET /v1/checkout/sessions': ['sessions.list', () => this.#list(this.sessions, params)],
      'POST /v1/checkout/sessions/ID/expire': ['sessions.expire', () => this.#expire(id)],
      'POST /v1/refunds': ['refunds.create', refund],
      'GET /v1/refunds/ID': ['refunds.retrieve', () => this.#find(this.refunds, id)],
      'GET /v1/refunds': ['refunds.list', () => this.#list(this.refunds, params)],
      'POST /v1/payment_intents': ['paymentIntents.create', () => this.#createPayment(params)],
      'POST /v1/payment_intents/ID/confirm': ['paymentIntents.confirm', () => this.#confirm(id, params)],
      'POST /v1/payment_intents/ID/cancel': ['paymentIntents.cancel', () => this.#cancel(id)],
      'GET /v1/payment_intents/ID': ['paymentIntents.retrieve', () => this.#readPayment(id, params)],
      'GET /v1/payment_intents': ['paymentIntents.list', () => this.#list(this.payments, params)],
      'DELETE /v1/customers/ID': ['customers.del', () => this.#deleteCustomer(id)],
      'GET /v1/setup_intents/ID': ['setupIntents.retrieve', () => this.#find([], id)],
      'GET /v1/payment_methods/ID': ['paymentMethods.retrieve', () => this.#find([], id)],
      'GET /v1/disputes': ['disputes.list', () => this.#list(this.disputes, params)],
      'GET /v1/events': ['events.list', () => this.#list(this.events, params)],
    }[`${method} ${path.replace(id, 'ID')}`];
  }

  // 25 calls a second for each endpoint, and for all together 25 in test mode or else 100.
  #isOverLimit(name) {
    const time = performance.now();
    this.#recent = this.#recent.filter((call) => call.time > time - 1_000);
    const isOver = this.#recent.length >= (this.livemode ? 100 : 25)
      || this.#recent.filter((call) => call.name === name).length >= 25;
    if (!isOver) this.#recent.push({ name, time });
    return isOver;
  }

  // Null: the response is lost.
  #answer({ method, headers }, path, form) {
    const params = parameters(form);
    const [name, work] = this.#route(method, path, params) ?? [];
    if (!name) return new Refusal(404, undefined, 'unknown URL').reply;
    if (headers.authorization !== `Bearer ${this.key}`) {
      return new Refusal(401, undefined, `wrong key: ${headers.authorization}`).reply;
    }
    const key = headers['idempotency-key'];
    const call = { name, params, key, version: headers['stripe-version'] };
    this.calls.push(call);
    const reply = this.#reply(call, path + form, work);
    call.status = reply?.status;
    return reply;
  }

  #reply({ name, params, key }, text, work) {
    const readsCard = params.expand?.some((path) => path.endsWith('.payment_method'));
    const lacking = [PERMISSIONS[name], params.expand && PERMISSIONS.expand,
      readsCard && PERMISSIONS['paymentMethods.retrieve']]
      .find((permission) => this.lacks.includes(permission));
    if (lacking) {
      return new Refusal(403, undefined, `The provided key 'rk_test_****${this.key.slice(-4)}' does `
        + `not have the required permissions. Having 'rak_${lacking}' would allow this.`).reply;
    }
    if (this.paused.calls.includes(name)) {
      return new Refusal(400, this.paused.code, 'Your account cannot currently make live charges.').reply;
    }
    const fault = this.faults[name]?.shift();
    if (typeof fault === 'function') fault();
    if (fault === 429 || (this.hasRateLimits && this.#isOverLimit(name))) {
      return new Refusal(429, 'rate_limit').reply;
    }
    let reply = this.replies.get(key);
    if (reply && reply.call !== text) {
      return new Refusal(400, undefined, 'the key had other parameters', 'idempotency_error').reply;
    }
    try {
      checkMetadata(params.metadata);
      reply ??= fault === 500 ? serverError() : { status: 200, text: JSON.stringify(work()) };
    } catch (error) {
      if (error instanceof Invalid) return error.reply;
      ({ reply } = error.reply ? error : new Refusal(400, 'parameter_missing', error.message));
    }
    if (fault === 'late 500') reply = serverError();
    if (key) this.replies.set(key, { ...reply, call: text });
    return fault === 'lost' ? null : reply;
  }

  #page(method, session, body, response) {
    const isOpen = session.status === 'open';
    const isSetup = session.mode === 'setup';
    const form = isSetup ? `<label>Card number <input name="card" value="${CARDS.good}"></label>
      <button>Save card</button>` : '<button>Pay</button>';
    if (method === 'POST' && isOpen) {
      if (isSetup) this.saveCard(session.id, new URLSearchParams(body).get('card')?.replaceAll(' ', ''));
      else this.pay(session.id);
      return response.writeHead(303, { Location: session.success_url }).end();
    }
    return response.writeHead(200, { 'Content-Type': 'text/html' }).end(`<!doctype html>
      <html lang="en"><title>Fake checkout</title><link rel="icon" href="data:,">
      <h1>${isSetup ? 'Card' : `${session.amount_total} ${session.currency}`}: ${session.status}</h1>
      ${isOpen ? `<form method="post">${form}</form>` : ''}
      <a href="${session.cancel_url?.replaceAll('"', '%22')}">Back</a>`);
  }

  // For tests in another process: opens the dispute of a payment, or changes its status.
  #changeDispute(payment, { status }) {
    const known = this.disputes.find((one) => one.payment_intent === payment);
    if (known) this.setDispute(known.id, status);
    return known ?? this.dispute(payment, { status });
  }

  async #serve(request, response) {
    const { pathname, search } = new URL(request.url, this.url);
    const body = String(Buffer.concat(await request.toArray()));
    this.#expireOld();
    if (pathname.startsWith('/pay/')) {
      return this.#page(request.method, this.session(pathname), body, response);
    }
    if (pathname.startsWith('/dispute/')) {
      const dispute = this.#changeDispute(pathname.split('/').at(-1), parameters(body));
      return response.end(JSON.stringify(dispute));
    }
    const reply = this.#answer(request, pathname, body || search);
    const headers = { 'Content-Type': 'application/json', 'Request-Id': `req_${this.calls.length}` };
    if (this.delayMs > 0) await setTimeout(this.delayMs);
    if (!reply) return response.destroy();
    return response.writeHead(reply.status, headers).end(reply.text);
  }
}

export const startFakeStripe = () => new FakeStripe().start();
