// Card payments against the fake of Stripe. Stripe's own package works with the fake, signs the
// messages, and checks Gavel's requests with its types.

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { after, afterEach, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';

import Stripe from 'stripe';

import { eventually } from '../browser/harness/expect.mjs';
import { startFakeStripe } from '../browser/servers/fake_stripe.mjs';
import { GavelProcess } from '../browser/servers/gavel_process.mjs';
import { checkWithTypesOfStripe } from './stripe_types.mjs';

const HERE = fileURLToPath(new URL('.', import.meta.url));
const EXECUTABLE = process.env.GAVEL_BIN ?? `${HERE}../../build/release/gavel`;
const LIVE_KEY = 'sk_live_only_for_the_fake';
const ADMIN_TOKEN = 'a token for the card tests';
let fake;
let official;
let gavel;
const servers = []; // all that have run; each owns a folder

async function api(path, body, headers = {}) {
  const operator = headers.Cookie ? {} : { Authorization: `Bearer ${ADMIN_TOKEN}` };
  const response = await fetch(`${gavel.gatewayUrl}/api${path}`, {
    method: body ? 'POST' : 'GET',
    headers: { ...operator, Accept: 'application/problem+json', ...headers },
    body: JSON.stringify(body),
  });
  const text = await response.text();
  assert.ok(!text.includes(fake.env.STRIPE_SECRET_KEY));
  return { ...JSON.parse(text), status: response.status, headers: response.headers };
}

// The path of an invoice with this balance, in a sale and for a guest of its own.
async function bill(amount, fields = {}) {
  const { sale } = await api('/sales', { name: 'Gala & Söhne', currency: 'EUR', ...fields });
  return billIn(`/sales/${sale.id}`, amount);
}

async function billIn(sale, amount) {
  const { accounts: [{ number }] } = await api('/accounts', { count: 1 });
  const path = `${sale}/invoices/${number}`;
  assert.equal((await api(`${path}/lines`, { kind: 'charge', amount })).status, 200);
  return path;
}

const checkout = (path, body = {}) => api(`${path}/checkout`, body);
const owedAgain = (amount) => ({ amount, reduce_price: false });
const checked = async (path) => (await api(`${path}/checkout/check`, {})).invoice;
const amounts = (invoice) => invoice.payments.map(({ amount }) => amount);
const cases = (invoice) => invoice.card_cases?.map(({ kind, status }) => `${kind} ${status}`);
const comesTo = (path, expected) => eventually(async () => {
  assert.deepEqual(amounts((await api(path)).invoice), expected);
});

async function paidBill(amount) {
  const path = await bill(amount);
  const payment = fake.pay((await checkout(path)).url);
  await checked(path);
  return { path, payment };
}

// Stops the server, and starts one with the fake's present key. `meanwhile` gets the data folder,
// and may return another.
async function restart(meanwhile = () => {}) {
  const { folder, server } = servers.at(-1);
  await server.end('SIGTERM');
  await launch(await meanwhile(folder) ?? folder);
}

async function launch(folder) {
  const environment = { ...fake.env, STRIPE_SECRET_KEY: fake.key, ADMIN_TOKEN, LOG_LEVEL: 'debug' };
  gavel = await GavelProcess.launch({
    environment: folder ? { ...environment, DATA_DIR: folder } : environment,
  });
  servers.push({ server: gavel, folder: folder ?? gavel.dataDirectory });
}

function runCommand(DATA_DIR, ...words) {
  const env = { ...process.env, SETTINGS_FILE: '/dev/null', DATA_DIR };
  execFileSync(EXECUTABLE, words, { env, stdio: 'pipe' });
}

// The headers of a new account with this role.
async function signedIn(role) {
  const { accounts: [{ link }] } = await api('/accounts', { count: 1, role });
  const { headers } = await fetch(`${gavel.gatewayUrl}/api/sign_in`, {
    method: 'POST', body: JSON.stringify({ link, name: role }),
  });
  return { Cookie: headers.get('Set-Cookie').split(';')[0] };
}

const saleOf = (path) => path.replace(/\/invoices.*/, '');
const lastCase = async (path) => (await checked(path)).card_cases.at(-1);
const problems = async () => (await api('/cards')).problems.map(({ call }) => call);

async function message(object, signing = {}) {
  const payload = JSON.stringify({ type: `${object.object}.updated`, data: { object } }, null, 2);
  const signature = official.webhooks.generateTestHeaderString({
    payload, secret: fake.env.STRIPE_WEBHOOK_SECRET, ...signing,
  });
  return (await fetch(`${gavel.gatewayUrl}/api/stripe/webhook`, {
    method: 'POST', body: payload, headers: { 'Stripe-Signature': signature },
  })).status;
}

describe('cards', () => {
  before(async () => {
    fake = await startFakeStripe();
    const { hostname: host, port } = new URL(fake.url);
    official = new Stripe(fake.key, { host, port, protocol: 'http', telemetry: false });
    await launch();
  });
  afterEach(() => Object.assign(fake, {
    lacks: [], faults: {}, delayMs: 0, clockOffset: 0, refundStatus: 'succeeded', pageSize: 100,
  }));
  after(async () => {
    for (const { server } of servers.reverse()) await server.dispose();
    await fake.close();
  });

  it('one page serves one balance, and polling alone finds its payment', async () => {
    const path = await bill(120.5);
    assert.equal((await api(path)).invoice.pay_by_card, true);
    assert.equal((await checkout(path, { return_to: '@example.org' })).status, 400);
    const [first, second] = await Promise.all([1, 2].map(() => checkout(path, { return_to: '/#/a' })));
    assert.equal(first.url, second.url);
    assert.equal((await api(path)).invoice.card_page_open, true);
    const { headers } = await fetch(first.url, { method: 'POST', redirect: 'manual' });
    assert.match(headers.get('Location'), /^http:\/\/localhost:\d+\/#\/a$/);
    await comesTo(path, [120.5]);
    const [payment] = (await api(path)).invoice.payments;
    assert.equal(payment.provider_id, fake.session(first.url).payment_intent);
    assert.equal((await checkout(path)).code, 'nothing_to_pay');
  });

  it('a page expires with its balance, and a payment that wins the race is a credit', async () => {
    const path = await bill(100);
    const first = (await checkout(path)).url;
    await api(`${path}/payments`, { amount: 30, method: 'cash' });
    await eventually(() => assert.equal(fake.session(first).status, 'expired'));
    await official.checkout.sessions.expire(fake.session((await checkout(path)).url).id);
    const { url } = await checkout(path);
    fake.faults['sessions.expire'] = [() => fake.pay(url)];
    await api(`${path}/payments`, { amount: 70, method: 'cash' });
    await comesTo(path, [30, 70, 70]);
    assert.deepEqual((await api('/credits')).credits.map(({ balance }) => balance), [-70]);
    assert.equal((await api(`${path}/refunds`, { amount: 70 })).invoice.balance, 0);
  });

  it('faults and a crash leave one session, one payment and one refund', async () => {
    const path = await bill(50);
    const earlier = fake.sessions.length;
    fake.faults['sessions.create'] = [429, 500, 'lost'];
    const payment = await eventually(async () => fake.pay((await checkout(path)).url));
    assert.equal(fake.sessions.length, earlier + 1);
    await comesTo(path, [50]);
    fake.faults['refunds.create'] = [() => gavel.end('SIGKILL')];
    const refund = () => api(`${path}/refunds`, owedAgain(5), { 'Idempotency-Key': 'a' });
    await assert.rejects(refund());
    await gavel.end('SIGKILL');
    await gavel.start();
    assert.equal((await refund()).status, 200);
    fake.faults['refunds.create'] = ['late 500'];
    await api(`${path}/refunds`, owedAgain(7));
    await comesTo(path, [50, -5, -7]);
    assert.equal((await official.refunds.list({ payment_intent: payment })).data.length, 2);
  });

  it('no message is believed, and forged or old ones are refused', async () => {
    const path = await bill(10);
    const session = fake.session((await checkout(path)).url);
    const claimed = { ...session, payment_status: 'paid', payment_intent: 'pi_0', note: 'ü' };
    for (const wrong of [{ secret: 'whsec_other' }, { timestamp: 1 }, { scheme: 'v0' }]) {
      assert.equal(await message(claimed, wrong), 400);
    }
    assert.equal(await message(claimed), 200);
    assert.deepEqual(amounts(await checked(path)), []);
    fake.pay(session.id);
    for (const object of [{ ...session, status: 'expired' }, session, session, { id: 'cs_0' }]) {
      assert.equal(await message(object), 200);
    }
    assert.deepEqual(amounts(await checked(path)), [10]);
  });

  it('a session with another amount, currency or mode waits for the desk', async () => {
    gavel.allowFault(/is not recorded: it has another /, 'the sessions are falsified');
    for (const wrong of [{ amount_total: 9 }, { currency: 'huf' }, { livemode: true }, { mode: 'setup' }]) {
      const path = await bill(10);
      const session = Object.assign(fake.session((await checkout(path)).url), wrong);
      const id = fake.pay(session.id);
      const invoice = await checked(path);
      assert.deepEqual([invoice.balance, cases(invoice)], [10, ['mismatch open']]);
      await api(`${path}/payments`, { amount: 1, method: 'card', provider_id: id });
      assert.equal(cases(await checked(path)), undefined);
    }
  });

  it('a refund counts once it has succeeded, and no more once it has failed', async () => {
    const { path, payment } = await paidBill(100);
    fake.refundStatus = 'pending';
    const { invoice } = await api(`${path}/refunds`, { amount: 60, payment, reduce_price: true });
    fake.refundStatus = 'succeeded';
    assert.deepEqual([invoice.paid, invoice.payments[0].refundable], [100, 40]);
    assert.deepEqual(cases(await checked(path)), ['refund pending']);
    assert.equal((await api(`${path}/refunds`, { amount: 41 })).code, 'above_refundable');
    assert.equal((await api(`${path}/payments`, { amount: -41, method: 'cash' })).code, 'above_paid');
    for (const [status, balance] of [['succeeded', 0], ['failed', -60]]) {
      fake.setRefund(invoice.card_cases[0].provider_id, status);
      const now = await checked(path);
      assert.deepEqual([now.total, now.balance, cases(now)], [40, balance, [`refund ${status}`]]);
    }
    fake.faults['refunds.create'] = [() => fake.dispute(payment)];
    const refused = (await api(`${path}/refunds`, owedAgain(60))).invoice.card_cases[1];
    assert.deepEqual([refused.status, refused.reason], ['failed', 'charge_disputed']);
  });

  it('refunds and disputes that begin at Stripe reach the desk', async () => {
    fake.pageSize = 2;
    const [first, second] = [await paidBill(20), await paidBill(30)];
    await official.refunds.create({ payment_intent: first.payment, amount: 250 });
    await comesTo(first.path, [20, -2.5]);
    const { id } = fake.dispute(second.payment);
    for (const [status, balance] of [['open', 0], ['lost', 30], ['won', 0]]) {
      if (status !== 'open') fake.setDispute(id, status);
      assert.equal((await checked(second.path)).balance, balance);
      assert.equal(cases(await api('/credits')).at(-1), `dispute ${status}`);
    }
  });

  it('the card payment of a merged account reaches its holder', async () => {
    const path = await bill(10);
    const { accounts: [{ number: into }] } = await api('/accounts', { count: 1 });
    const { url } = await checkout(path);
    fake.faults['sessions.expire'] = [() => fake.pay(url)];
    assert.equal((await api(`/accounts/${path.split('/').at(-1)}/merge`, { into })).status, 200);
    const holders = path.replace(/\d+$/, into);
    await comesTo(holders, [10]);
    const again = { amount: 10, method: 'card', provider_id: fake.session(url).payment_intent };
    assert.equal((await api(`${path}/payments`, again)).status, 200);
    assert.deepEqual(amounts((await api(`${holders}/refunds`, owedAgain(4))).invoice), [10, -4]);
  });

  it('amounts have the units of Stripe', async () => {
    for (const [currency, balance, charged, paid = balance] of [
      ['JPY', 500, 500], ['ISK', 500, 50_000], ['UGX', 5000, 500_000], ['HUF', 1308, 130_800],
      ['MGA', 5000.2, 5001, 5001], ['KWD', 5.124, 5130, 5.13],
    ]) {
      const path = await bill(balance, { currency });
      const { url } = await checkout(path);
      assert.equal(fake.session(url).amount_total, charged);
      fake.pay(url);
      await checked(path);
      assert.deepEqual(amounts((await api(`${path}/refunds`, owedAgain(paid))).invoice), [paid, -paid]);
      assert.equal(fake.refunds.at(-1).amount, charged);
    }
  });

  it('disputed money is neither handed back in cash nor paid to a consignor', async () => {
    const path = await bill(10);
    const sale = saleOf(path);
    const lot = { sale_id: sale.split('/').at(-1), name: 'Jug', starting_bid: 1, seller: 'carl' };
    const { auction: { id } } = await api('/auctions', lot);
    await api(`${sale}/open`, {});
    await api(`/auctions/${id}/bid`, { bidder: `#${path.split('/').at(-1)}`, amount: 90 });
    await api(`${sale}/close`, {});
    const payment = fake.pay((await checkout(path)).url);
    await checked(path);
    const dispute = fake.dispute(payment);
    await checked(path);
    const send = (target, body) => api(target, { ...body, method: 'cash' });
    const payOut = () => send(`${sale}/statements/carl/payouts`, { amount: 90 });
    assert.equal((await send(`${path}/payments`, owedAgain(-1))).code, 'payment_disputed');
    assert.equal((await payOut()).code, 'needs_advance');
    fake.setDispute(dispute.id, 'won');
    await checked(path);
    assert.equal((await payOut()).status, 200);
  });

  it('amounts beyond the limits get no page', async () => {
    const earlier = fake.sessions.length;
    for (const [amount, currency] of [[0.49, 'EUR'], [1_000_000, 'EUR'], [0.1, 'ZAR']]) {
      assert.equal((await checkout(await bill(amount, { currency }))).code, 'card_amount');
    }
    assert.equal(fake.sessions.length, earlier);
  });

  it('the key is in no response, log or file, also when Stripe quotes it', async () => {
    const { key } = fake;
    fake.key = 'sk_test_another';
    const { code } = await checkout(await bill(10));
    fake.key = key;
    assert.equal(code, 'card_refused');
    await eventually(() => assert.match(gavel.output, /status_401/));
    assert.ok(!gavel.output.includes(key));
    assert.equal(spawnSync('grep', ['-r', key, gavel.dataDirectory]).status, 1);
  });

  it('a page is sold by the house, ends within an hour, and tells of test mode', async () => {
    const path = await bill(10);
    assert.equal((await api(path)).invoice.card_test_mode, true);
    const { url, test_mode: isTest } = await checkout(path);
    assert.equal(isTest, true);
    const { params } = fake.calls.findLast(({ name }) => name === 'sessions.create');
    assert.deepEqual(params.managed_payments, { enabled: false });
    assert.ok(Math.abs(params.expires_at - fake.now - 3_600) < 60);
    fake.pay(url);
    await checked(path);
    const { invoice } = await api(`${path}/refunds`, owedAgain(1));
    assert.deepEqual(invoice.payments.map(({ test }) => test), [true, true]);
  });

  it('an auditor gets no page, and a wrong idempotency key no refund', async () => {
    const { path } = await paidBill(10);
    await api(`${path}/lines`, { kind: 'charge', amount: 5 });
    assert.equal((await api(`${path}/checkout`, {}, await signedIn('auditor'))).status, 403);
    const tooLong = { 'Idempotency-Key': 'k'.repeat(1_000) };
    assert.equal((await api(`${path}/refunds`, owedAgain(1), tooLong)).status, 400);
  });

  it('an idempotency key opens one page', async () => {
    const path = await bill(10);
    const send = (body = {}) => api(`${path}/checkout`, body, { 'Idempotency-Key': 'page' });
    const [first, second] = [await send(), await send()];
    assert.deepEqual([second.url, second.headers.get('Idempotent-Replayed')], [first.url, 'true']);
    assert.equal((await send({ return_to: '/#/other' })).status, 422);
    await api(`${path}/payments`, { amount: 1, method: 'cash' });
    assert.equal((await send()).code, 'checkout_ended');
  });

  it('the test names each permission that the key lacks, with the words of Stripe', async () => {
    assert.equal((await api('/cards/test', {})).test, 'passed');
    assert.equal(fake.sessions.at(-1).status, 'expired');
    fake.lacks = ['charge_write', 'dispute_read'];
    const status = await api('/cards/test', {});
    assert.deepEqual([status.test, await problems()], ['failed', ['disputes.list', 'refunds.create']]);
    const { message: words, request_id: id } = status.problems[1];
    assert.match(words, /key '\[key\]' does not have .* 'rak_charge_write'/);
    await eventually(() => assert.ok(gavel.output.includes(`${words} (request ${id})`)));
    assert.match(id, /^req_/);
    assert.equal((await api('/cards/test', {}, await signedIn('clerk'))).status, 403);
    fake.lacks = [];
    assert.equal((await api('/cards/test', {})).failing, false);
  });

  it('a paused account shows in the status, for refunds as for pages', async () => {
    const { path } = await paidBill(10);
    fake.paused = { calls: ['refunds.create', 'sessions.create'] };
    try {
      await api(`${path}/refunds`, owedAgain(10));
      assert.equal((await checkout(await bill(10))).code, 'card_refused');
      await eventually(async () => assert.deepEqual(await problems(), fake.paused.calls));
    } finally {
      fake.paused = { calls: [] };
    }
    assert.equal((await api('/cards/test', {})).failing, false);
  });

  it('a key that may read neither events nor charges still finds a payment', async () => {
    fake.lacks = ['event_read', 'payment_intent_read'];
    const path = await bill(10);
    fake.pay((await checkout(path)).url);
    await comesTo(path, [10]);
    assert.deepEqual(await problems(), ['charges.retrieve', 'events.list']);
  });

  it('the refusal of a first attempt at a refund is final', async () => {
    const { path, payment } = await paidBill(100);
    fake.lacks = ['charge_write', 'charge_read'];
    assert.deepEqual(cases((await api(`${path}/refunds`, owedAgain(50))).invoice), ['refund failed']);
    fake.refund(payment, 5_000);
    fake.lacks = [];
    assert.deepEqual(amounts(await checked(path)), [100, -50]);
  });

  it('a delayed refund is not sent after the treasurer has made one at Stripe', async () => {
    const { path, payment } = await paidBill(100);
    fake.faults['refunds.create'] = [500];
    fake.lacks = ['charge_read'];
    const [stuck] = (await api(`${path}/refunds`, owedAgain(50))).invoice.card_cases;
    assert.deepEqual([stuck.status, stuck.reason], ['pending', 'status_403']);
    fake.refund(payment, 5_000);
    fake.replies.clear();
    fake.lacks = [];
    const invoice = await checked(path);
    assert.deepEqual([amounts(invoice), invoice.card_cases[0].reason], [[100, -50], 'refunded_at_stripe']);
  });

  it('an operator gives up a refund after a warning, and it is recorded if it appears', async () => {
    const { path } = await paidBill(100);
    fake.faults['refunds.create'] = ['lost'];
    fake.lacks = ['charge_read'];
    const [{ id: refund }] = (await api(`${path}/refunds`, owedAgain(50))).invoice.card_cases;
    const giveUp = (force, headers) => api(`${path}/refunds/give_up`, { refund, force }, headers);
    assert.equal((await giveUp(false)).code, 'refund_may_arrive');
    assert.equal((await giveUp(true, await signedIn('clerk'))).status, 403);
    const { invoice } = await giveUp(true);
    assert.deepEqual([cases(invoice), invoice.payments[0].refundable], [['refund failed'], 100]);
    fake.lacks = [];
    assert.deepEqual(amounts(await checked(path)), [100, -50]);
  });

  it('a chargeback warns before the payout, and an inquiry can be refunded', async () => {
    const path = await bill(1);
    const { accounts: [{ number: seller }] } = await api('/accounts', { count: 1 });
    const { auction } = await api('/auctions', {
      sale_id: path.split('/')[2], name: 'Vase', starting_bid: 1, seller: `#${seller}`,
    });
    await api(`${saleOf(path)}/open`, {});
    await api(`/auctions/${auction.id}/corrections`, {
      kind: 'award', reason: 'paper_bid', bidder: `#${path.split('/').at(-1)}`, price: 99,
    });
    const warns = async () => {
      await checked(path);
      const { statement } = await api(`${saleOf(path)}/statements/${seller}`);
      return [statement.warnings.includes('disputed_lots'), statement.lots[0].disputed];
    };
    const payment = fake.pay((await checkout(path)).url);
    await checked(path);
    const { id } = fake.dispute(payment, { status: 'warning_needs_response' });
    assert.deepEqual(await warns(), [false, undefined]);
    assert.deepEqual(amounts((await api(`${path}/refunds`, owedAgain(1))).invoice), [100, -1]);
    fake.setDispute(id, 'needs_response');
    assert.deepEqual(await warns(), [true, true]);
    fake.setDispute(id, 'won');
    assert.deepEqual(await warns(), [false, undefined]);
  });

  it('a dispute counts if it has paid the cardholder in the currency of the sale', async () => {
    const prevented = (type) => ({
      status: 'prevented', payment_method_details: {
        type: 'card',
        card: { brand: 'visa', network: 'visa', case_type: type, network_reason_code: null },
      },
    });
    for (const [members, status, balance, currency] of [
      [prevented('resolution'), 'lost', 10], [prevented('block'), 'won', 0],
      [{ status: 'lost', currency: 'jpy', amount: 1_700 }, 'lost', 0, 'JPY'],
    ]) {
      const { path, payment } = await paidBill(10);
      fake.dispute(payment, members);
      const { balance: left, card_cases: [one] } = await checked(path);
      assert.deepEqual([one.status, left, one.amount_currency], [status, balance, currency]);
    }
  });

  it('the treasurer gets Stripe apart from the terminal, and each id', async () => {
    const path = await bill(100);
    await api(`${path}/payments`, { amount: 30, method: 'card' });
    const payment = fake.pay((await checkout(path)).url);
    await checked(path);
    await api(`${path}/refunds`, owedAgain(5));
    const { report } = await api(`${saleOf(path)}/report`);
    assert.deepEqual(report.card_channels?.map((one) => [one.channel, one.received, one.net]),
      [['stripe', 70, 65], ['terminal', 30, 30]]);
    const { card_payments: list } = await api(`${saleOf(path)}/card_payments`);
    assert.deepEqual(list.map((one) => [one.amount, one.provider_id, one.payment]),
      [[30, null, undefined], [70, payment, undefined], [-5, fake.refunds.at(-1).id, payment]]);
  });

  it('open pages cost one call each on kept connections, and a list finds the paid one', async () => {
    const paths = await Promise.all(Array.from({ length: 10 }, () => bill(10)));
    const [{ connections }, earlier] = [fake, fake.calls.length];
    const pages = [];
    for (const path of paths) pages.push((await checkout(path)).url);
    fake.pay(pages[3]);
    await comesTo(paths[3], [10]);
    const count = (name) => fake.calls.slice(earlier).filter((call) => call.name === name).length;
    assert.deepEqual([count('sessions.create'), count('sessions.retrieve')], [10, 1]);
    assert.ok(fake.connections - connections < 5);
  });

  it('a payment that was made while the server was off has the time of its charge', async () => {
    const path = await bill(10);
    const { url } = await checkout(path);
    const stoppedAt = Date.now() / 1000;
    await restart(() => {
      fake.clockOffset = -60; // Stripe's times are whole seconds, and the restart may be quicker
      fake.pay(url);
    });
    await comesTo(path, [10]);
    assert.ok((await api(path)).invoice.payments[0].time <= stoppedAt);
  });

  it('a restore finds the pages that the backup lacks', async () => {
    const [paid, open] = [await bill(10), await bill(20)];
    const saved = `${gavel.dataDirectory}/saved`;
    await restart((folder) => runCommand(folder, 'backup', saved, '--offline'));
    const stranger = await billIn(saleOf(paid), 30);
    const pages = [];
    for (const path of [paid, open, stranger]) pages.push((await checkout(path)).url);
    const [known, unknown] = [fake.pay(pages[0]), fake.pay(pages[2])];
    const restored = `${gavel.dataDirectory}/restored`;
    await restart(() => {
      runCommand(restored, 'restore', '--no-wait', saved);
      fake.lacks = ['checkout_session_read'];
      return restored;
    });
    // Another guest gets the number of the lost account before the search can succeed.
    assert.equal(await billIn(saleOf(paid), 30), stranger);
    fake.lacks = [];
    assert.equal((await checkout(paid)).code, 'nothing_to_pay');
    assert.deepEqual((await api(paid)).invoice.payments.map((one) => one.provider_id), [known]);
    assert.notEqual((await checkout(open)).url, pages[1]);
    assert.equal(fake.session(pages[1]).status, 'expired');
    const waiting = async () => (await api('/cards')).unassigned.map((one) => [one.payment, one.amount]);
    await eventually(async () => assert.deepEqual(await waiting(), [[unknown, 30]]));
    assert.deepEqual(amounts(await checked(stranger)), []);
    await api(`${stranger}/payments`, { amount: 30, method: 'card', provider_id: unknown });
    assert.deepEqual(await waiting(), []);
  });

  it('an expired key is noticed before a guest tries to pay', async () => {
    const { key } = fake;
    await restart();
    fake.key = 'sk_test_another';
    try {
      await eventually(async () => {
        assert.equal((await api('/cards')).problems?.[0].code, 'status_401');
      });
    } finally {
      fake.key = key;
    }
  });

  it('after a change of account, refunds end and guests get new pages', async () => {
    const ofTest = await paidBill(10);
    fake.refundStatus = 'pending';
    await api(`${ofTest.path}/refunds`, owedAgain(10));
    let changeBack;
    await restart(() => { changeBack = fake.changeAccount(LIVE_KEY); });
    try {
      assert.equal((await lastCase(ofTest.path)).status, 'failed');
      const [{ path }, unpaid] = [await paidBill(10), await bill(10)];
      assert.equal((await checked(path)).payments[0].test, undefined);
      const { url } = await checkout(unpaid);
      fake.changeAccount();
      assert.notEqual((await checkout(unpaid)).url ?? url, url);
      const [refund] = (await api(`${path}/refunds`, owedAgain(10))).invoice.card_cases;
      assert.deepEqual([refund.status, refund.reason], ['failed', 'resource_missing']);
      assert.equal((await api(`${path}/payments`, { ...owedAgain(-10), method: 'cash' })).status, 200);
    } finally {
      changeBack();
    }
  });

  it('the package of Stripe understands the replays, pages and errors of the fake', async () => {
    const { params } = fake.calls.find(({ name }) => name === 'sessions.create');
    const create = (more) => official.checkout.sessions.create(
      { ...params, ...more }, { idempotencyKey: 'b' });
    const { id } = await create();
    assert.equal((await create()).id, id);
    assert.equal((await official.checkout.sessions.retrieve(id)).amount_total, 12_050);
    await assert.rejects(create({ mode: 'setup' }), { type: 'StripeIdempotencyError' });
    fake.faults['sessions.create'] = [429];
    await assert.rejects(create(), { type: 'StripeRateLimitError' });
    fake.pageSize = 2;
    const listed = await official.refunds.list().autoPagingToArray({ limit: 100 });
    assert.deepEqual(listed.reverse(), fake.refunds);
  });

  it('all requests above and the objects of the fake have the types of Stripe', () => {
    assert.equal(new Set(fake.calls.map(({ name }) => name)).size, 10);
    checkWithTypesOfStripe(fake, 'stripe_calls');
  });
});
