// Card payments against the fake of Stripe. Stripe's own package works with the fake, signs the
// messages, and checks Gavel's requests with its types.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';

import Stripe from 'stripe';

import { eventually } from '../browser/expect.mjs';
import { startFakeStripe } from '../browser/fake_stripe.mjs';
import { GavelProcess } from '../browser/gavel_process.mjs';

const HERE = fileURLToPath(new URL('.', import.meta.url));
const ADMIN_TOKEN = 'a token for the card tests';
let fake;
let official;
let gavel;

async function api(path, body, headers = {}) {
  const response = await fetch(`${gavel.gatewayUrl}/api${path}`, {
    method: body ? 'POST' : 'GET',
    headers: { Authorization: `Bearer ${ADMIN_TOKEN}`, Accept: 'application/problem+json', ...headers },
    body: JSON.stringify(body),
  });
  const text = await response.text();
  assert.ok(!text.includes(fake.env.STRIPE_SECRET_KEY));
  return { ...JSON.parse(text), status: response.status };
}

// The path of an invoice with this balance, in a sale and for a guest of its own.
async function bill(amount, fields = {}) {
  const { sale } = await api('/sales', { name: 'Gala & Söhne', currency: 'EUR', ...fields });
  const { accounts: [{ number }] } = await api('/accounts', { count: 1 });
  const path = `/sales/${sale.id}/invoices/${number}`;
  assert.equal((await api(`${path}/lines`, { kind: 'charge', amount })).status, 200);
  return path;
}

const checkout = (path, body = {}) => api(`${path}/checkout`, body);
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
    gavel = await GavelProcess.launch({
      environment: { ...fake.env, ADMIN_TOKEN, LOG_LEVEL: 'debug' },
    });
  });
  after(async () => {
    await gavel.dispose();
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
    const refund = () => api(`${path}/refunds`, { amount: 5 }, { 'Idempotency-Key': 'a' });
    await assert.rejects(refund());
    await gavel.end('SIGKILL');
    await gavel.start();
    assert.equal((await refund()).status, 200);
    fake.faults['refunds.create'] = ['late 500'];
    await api(`${path}/refunds`, { amount: 7 });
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
    const refused = (await api(`${path}/refunds`, { amount: 60 })).invoice.card_cases[1];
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
    assert.deepEqual(amounts((await api(`${holders}/refunds`, { amount: 4 })).invoice), [10, -4]);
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
      assert.deepEqual(amounts((await api(`${path}/refunds`, { amount: paid })).invoice), [paid, -paid]);
      assert.equal(fake.refunds.at(-1).amount, charged);
    }
  });

  it('rehearsals and amounts beyond the limits get no page', async () => {
    const earlier = fake.sessions.length;
    assert.equal((await checkout(await bill(10, { rehearsal: true }))).code, 'rehearsal');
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
    const listed = await official.refunds.list().autoPagingToArray({ limit: 100 });
    assert.deepEqual(listed.reverse(), fake.refunds);
  });

  it('all requests above, their version and the objects of the fake have the types of Stripe', async () => {
    assert.equal(new Set(fake.calls.map(({ name }) => name)).size, 7);
    const lines = new Set(['import Stripe from "stripe";', 'declare const stripe: Stripe;']);
    for (const { name, params, version } of fake.calls) {
      const id = /retrieve|expire/.test(name) ? '"id", ' : '';
      lines.add(`stripe.${name.replace('sessions', 'checkout.$&')}(${id}${JSON.stringify(params)});`);
      lines.add(`"${version}" satisfies Stripe.LatestApiVersion;`);
    }
    const made = { 'Checkout.Session': fake.sessions, Refund: fake.refunds, Dispute: fake.disputes };
    for (const [type, objects] of Object.entries(made)) {
      lines.add(`${JSON.stringify(objects)} satisfies Partial<Stripe.${type}>[];`);
    }
    const folder = `${HERE}node_modules/.cache`;
    await mkdir(folder, { recursive: true });
    await writeFile(`${folder}/stripe_calls.mts`, [...lines].join('\n'));
    const { status, stdout } = spawnSync(process.execPath, [
      'node_modules/typescript/bin/tsc', '--noEmit', '--strict', '--skipLibCheck',
      '--module', 'nodenext', `${folder}/stripe_calls.mts`,
    ], { cwd: HERE, encoding: 'utf8' });
    assert.equal(status, 0, stdout);
  });
});
