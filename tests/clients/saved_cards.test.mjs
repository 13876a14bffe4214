// Saved cards, their charges, and orders that are paid at once, against the fake of Stripe.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { after, afterEach, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';

import Stripe from 'stripe';

import { eventually } from '../browser/harness/expect.mjs';
import { CARDS, startFakeStripe } from '../browser/servers/fake_stripe.mjs';
import { GavelProcess } from '../browser/servers/gavel_process.mjs';
import { MailServer } from '../browser/servers/mail_server.mjs';
import { checkWithTypesOfStripe } from './stripe_types.mjs';

const EXECUTABLE = process.env.GAVEL_BIN
  ?? fileURLToPath(new URL('../../build/release/gavel', import.meta.url));
const ADMIN_TOKEN = 'a token for the tests of saved cards';
const HOUSE = { Authorization: `Bearer ${ADMIN_TOKEN}` };
const SLOW_MS = 30_000;
let fake;
let mails;
let gavel;
const servers = []; // all that have run; each owns a folder

async function api(method, path, body, { headers = HOUSE } = {}) {
  const response = await fetch(`${gavel.gatewayUrl}/api${path}`, {
    method, headers: { Accept: 'application/problem+json', ...headers }, body: JSON.stringify(body),
  });
  const answer = response.status === 204 ? {} : await response.json();
  return { ...answer, status: response.status, cookie: response.headers.get('Set-Cookie') };
}

async function done(...request) {
  const answer = await api(...request);
  assert.ok(answer.status < 300, JSON.stringify(answer));
  return answer;
}

const get = (path, who) => done('GET', path, undefined, who);
const me = async (guest) => (await get('/me', guest)).account;

async function join(link, name = 'Guest') {
  const { account, cookie } = await done('POST', '/sign_in', { link, name }, { headers: {} });
  return { number: account.number, headers: { Cookie: cookie.split(';')[0] } };
}

async function newGuest(fields = {}, name = undefined) {
  const { accounts: [{ link }] } = await done('POST', '/accounts', { count: 1, limit: 0, ...fields });
  return join(link, name);
}

async function joinByMail(email) {
  const sent = mails.subjects(email).length;
  await done('POST', '/sign_in', { email }, { headers: {} });
  await eventually(() => assert.ok(mails.subjects(email).length > sent));
  return join(await mails.link(email));
}

async function newSale(fields = {}) {
  const { sale } = await done('POST', '/sales',
    { name: 'Gala', currency: 'EUR', card_limit: 500, ...fields });
  await done('POST', `/sales/${sale.id}/items`, { name: 'Library' });
  await done('POST', `/sales/${sale.id}/open`, {});
  return `/sales/${sale.id}`;
}

async function saveCard(guest, number) {
  fake.saveCard((await done('POST', '/me/card', {}, guest)).url, number);
  await eventually(async () => {
    const { card } = await done('POST', '/me/card/check', {}, guest);
    assert.equal(card?.last4, (number ?? CARDS.good).slice(-4));
  });
}

// Returns a guest who has saved a card, allows charges of up to 300, and owes 100 for a gift.
async function debtor(sale, number, guest) {
  const who = guest ?? await newGuest();
  await done('PUT', `${sale}/card_consent`, { up_to: 300 }, who);
  await saveCard(who, number);
  await done('POST', `${sale}/items/1/orders`, { amount: 100 }, who);
  return { ...who, bill: `${sale}/invoices/${who.number}` };
}

const KEEPING = { lines: [{ item_id: '1', amount: 40 }], pay_now: true, keep_card: { up_to: 300 } };

const chargeOf = (...guests) => (
  { charges: guests.map(({ number }) => ({ account: number, amount: 100 })) });
const work = async (sale) => Object.fromEntries(
  (await get(`${sale}/open_work`)).open_work.map(({ kind, count }) => [kind, count]));
const taken = (guest) => fake.payments.filter(({ status, metadata }) => (
  status === 'succeeded' && metadata.gavel_buyer === String(guest.number)));
const results = (sale, expected) => eventually(async () => assert.deepEqual(
  (await get(`${sale}/charges`)).charges.map(({ status, reason }) => reason ?? status), expected,
), SLOW_MS);

const obstacles = async (sale) => (await get(`${sale}/charges/preview`)).due.map(({ obstacle }) => obstacle);
const cardsFail = (expected) => eventually(async () => assert.deepEqual([
  (await get('/cards')).failing,
  (await get('/cluster')).health.problems.some(({ code }) => code === 'cards_failing'),
], [expected, expected]), SLOW_MS);
// The problem of the guest's card, and her limit in the newest sale to which she has agreed.
const cardIs = (guest, problem, limit) => eventually(async () => {
  const { card, card_consents: consents } = await me(guest);
  assert.deepEqual([card.problem, consents.at(-1).limit], [problem, limit]);
}, SLOW_MS);

async function launch(folder, settings = {}) {
  const environment = {
    ...fake.env, ADMIN_TOKEN, ACCESS: 'accounts', MAIL_URL: mails.url, RATE_LIMIT_BURST: '100000',
    ...settings,
  };
  gavel = await GavelProcess.launch({
    environment: folder ? { ...environment, DATA_DIR: folder } : environment,
  });
  servers.push({ server: gavel, folder: folder ?? gavel.dataDirectory });
}

// `meanwhile` gets the data folder, and may return another.
async function restart(meanwhile, settings) {
  const { folder, server } = servers.at(-1);
  await server.end('SIGTERM');
  await launch(meanwhile(folder) ?? folder, settings);
}

function runCommand(DATA_DIR, ...words) {
  execFileSync(EXECUTABLE, words,
    { env: { ...process.env, SETTINGS_FILE: '/dev/null', DATA_DIR }, stdio: 'pipe' });
}

describe('saved cards', () => {
  before(async () => {
    [fake, mails] = await Promise.all([startFakeStripe(), MailServer.launch()]);
    await launch();
  });
  afterEach(() => Object.assign(fake, { lacks: [], faults: {}, paused: { calls: [] }, expiryYears: {} }));
  after(async () => {
    for (const { server } of servers.reverse()) await server.dispose();
    await Promise.all([fake.close(), mails.close()]);
  });

  // This is the first case, because only links work for some minutes after a restart.
  it('the session of a code agrees only for a card that it has saved, and buys a ticket', async () => {
    const email = 'coda@example.org';
    const sale = await newSale({ starts_at: 1_799_028_000, time_zone: 'America/Chicago', place: 'Gym' });
    const byLink = await joinByMail(email);
    await saveCard(byLink);
    const { challenge } = await done('POST', '/sign_in', { email, with_code: true }, { headers: {} });
    const code = await eventually(() => /Your code is:?\s+(\d{8})/.exec(mails.texts(email).join())[1]);
    const { cookie } = await done('POST', '/sign_in', { challenge, code }, { headers: {} });
    const byCode = { headers: { Cookie: cookie.split(';')[0] } };
    const device = await join((await done('POST', '/me/device_link', {}, byCode)).link);
    const { token } = await done('POST', '/tokens', {}, byCode);
    const agree = (who) => api('PUT', `${sale}/card_consent`, { up_to: 300 }, who);
    for (const who of [byCode, device, { headers: { Authorization: `Bearer ${token}` } }]) {
      assert.equal((await agree(who)).code, 'desk_session');
    }
    await saveCard(byCode, CARDS.authenticates);
    assert.equal((await agree(byCode)).status, 200);
    const limits = async () => ((await me(byLink)).card_consents ?? [])
      .map(({ limit }) => limit).filter(Boolean);
    assert.deepEqual(await limits(), [500]);
    await saveCard(byLink);
    assert.deepEqual(await limits(), []);
    await done('DELETE', '/me/card', undefined, byLink);

    await done('POST', `${sale}/items`, { name: 'Dinner', price: 40, admits: true });
    fake.pay((await done('POST', `${sale}/items/2/orders`, { quantity: 2, pay_now: true }, byCode)).url);
    await done('POST', '/me/card/check', {}, byCode);
    await eventually(() => assert.match(mails.texts(email).join(),
      /Thank you for taking part in Gala.*2 × Dinner.*Jan 3, 2027 at 8:00.PM CST.*Place: Gym.*Seats: 2/s), SLOW_MS);
  });

  it('the key of another account blames no guest, and her card works again with its own', async () => {
    const sale = await newSale();
    const guests = [await debtor(sale), await debtor(sale)];
    const changeBack = fake.changeAccount();
    try {
      await done('POST', `${sale}/charges`, chargeOf(guests[0]));
      await results(sale, ['card_unknown']);
      for (const guest of guests) await cardIs(guest, 'unknown', 0);
      assert.deepEqual(await obstacles(sale), ['card_unknown', 'card_unknown']);
      await cardsFail(true);
    } finally {
      await restart(() => { changeBack(); });
    }
    for (const guest of guests) await cardIs(guest, undefined, 500);
    await cardsFail(false);
    assert.deepEqual(await obstacles(sale), [null, null]);
    await done('POST', `${sale}/charges`, chargeOf(...guests));
    await results(sale, ['succeeded', 'succeeded']);
  });

  it('a card of another account can be replaced', async () => {
    const sale = await newSale();
    const guest = await debtor(sale);
    const changeBack = fake.changeAccount();
    try {
      await done('POST', '/cards/test', {});
      await cardIs(guest, 'unknown', 0);
      await saveCard(guest, CARDS.poor);
      await cardIs(guest, undefined, 500);
      assert.deepEqual(await obstacles(sale), [null]);
      await done('PUT', `${sale}/card_consent`, { up_to: 0 }, guest);
    } finally {
      await restart(() => { changeBack(); });
    }
  });

  it('a test does not fail for cards that it has yet to read again', async () => {
    const guest = await debtor(await newSale());
    const changeBack = fake.changeAccount();
    try {
      await done('POST', '/cards/test', {});
      await cardIs(guest, 'unknown', 0);
      await eventually(async () => assert.equal((await get('/cards')).test, 'failed'), SLOW_MS);
    } finally {
      changeBack();
    }
    assert.match((await done('POST', '/cards/test', {})).test, /running|passed/);
    await eventually(async () => assert.equal((await get('/cards')).test, 'passed'), SLOW_MS);
  });

  for (const [call, code] of [['create', 'testmode_charges_only'], ['confirm', undefined]]) {
    it(`a paused account that refuses ${call} blames no guest, and shows in the status`, async () => {
      const sale = await newSale();
      const email = `${call}@example.org`;
      const guests = [await debtor(sale, undefined, await joinByMail(email)), await debtor(sale)];
      fake.paused = { calls: [`paymentIntents.${call}`], code };
      await done('POST', `${sale}/charges`, chargeOf(...guests));
      await results(sale, ['card_refused', 'card_refused']);
      await cardsFail(true);
      assert.deepEqual(await obstacles(sale), [null, null]);
      fake.paused = { calls: [] };
      await done('POST', `${sale}/charges`, chargeOf(...guests));
      await results(sale, ['succeeded', 'succeeded']);
      await cardsFail(false);
      await eventually(() => assert.match(mails.texts(email).join(), /has charged/));
      assert.doesNotMatch(mails.texts(email).join(), /has not charged/);
    });
  }

  it('a stolen or deleted card gives no limit in the next sale, and stops no other charge', async () => {
    const [sale, next] = [await newSale(), await newSale()];
    const gone = await debtor(sale);
    fake.customers.pop();
    const robbed = await debtor(sale, CARDS.stolen, await joinByMail('fay@example.org'));
    const guests = [gone, robbed, await debtor(sale, CARDS.expired), await debtor(sale, CARDS.poor)];
    await done('POST', `${sale}/charges`, chargeOf(...guests));
    await results(sale, ['card_unknown', 'card_declined', 'expired_card', 'card_declined']);
    assert.deepEqual((await get(`${sale}/charges`)).charges.map((one) => one.decline_code),
      [undefined, 'stolen_card', 'expired_card', 'insufficient_funds']);
    for (const [i, problem] of ['deleted', 'blocked', 'blocked', undefined].entries()) {
      await done('PUT', `${next}/card_consent`, { up_to: 300 }, guests[i]);
      await cardIs(guests[i], problem, problem ? 0 : 500);
    }
    assert.equal((await api('POST', `${next}/items/1/orders`, { amount: 5 }, robbed)).code, 'over_limit');
    assert.equal((await get('/cards')).failing, false);
    await eventually(() => assert.match(mails.texts('fay@example.org').at(-1), /save another card/));
    assert.doesNotMatch(JSON.stringify(await get(robbed.bill, robbed)), /stolen/);
    for (const { number } of [gone, robbed]) {
      const { invoice } = await done('POST', `${next}/invoices/${number}/lines`, { kind: 'charge', amount: 100 });
      assert.deepEqual([invoice.charge_obstacle, invoice.charge_by], ['card_unusable', undefined]);
    }
    assert.deepEqual(await obstacles(next), ['card_unusable', 'card_unusable']);
    await done('POST', `${next}/charges`, chargeOf(gone, robbed));
    await results(next, ['card_unusable', 'card_unusable']);
    assert.equal((await work(next)).unpaid, 2);
    await saveCard(robbed);
    await cardIs(robbed, undefined, 500);
  });

  it('a card past its date gives no limit until the bank renews it', async () => {
    const guest = await debtor(await newSale(), CARDS.poor);
    for (const [year, problem, limit] of [[2020, 'expired', 0], [2099, undefined, 500]]) {
      fake.expiryYears = { [CARDS.poor]: year };
      await done('POST', '/cards/test', {});
      await cardIs(guest, problem, limit);
    }
  });

  it('a charge keeps its consent after the guest has withdrawn it', async () => {
    const sale = await newSale();
    const guest = await debtor(sale);
    await done('POST', `${sale}/charges`, chargeOf(guest));
    await results(sale, ['succeeded']);
    await done('PUT', `${sale}/card_consent`, { up_to: 0 }, guest);
    const [charge] = (await get(guest.bill)).invoice.charges;
    assert.equal(charge.consent_up_to, 300);
    assert.ok(charge.consent_time < charge.time);
  });

  it('a card with a consent admits a stranger, who still sees no names', async () => {
    const sale = await newSale();
    await done('POST', `${sale}/items`, { name: 'Seat', price: 20, admits: true });
    const { auction } = await done('POST', '/auctions',
      { sale_id: sale.split('/').at(-1), name: 'Vase', starting_bid: 10 });
    const [ann, known] = [await newGuest(), await newGuest({ limit: 50 }, 'Bea')];
    const bid = (amount, who) => api('POST', `/auctions/${auction.id}/bid`, { amount }, who);
    await bid(20, known);
    assert.equal((await bid(30, ann)).code, 'over_limit');
    await done('PUT', `${sale}/card_consent`, { up_to: 600 }, ann);
    assert.equal((await bid(30, ann)).code, 'over_limit');
    await saveCard(ann);
    await done('POST', `${sale}/items/2/orders`, {}, ann);
    assert.equal((await bid(481, ann)).code, 'over_limit');
    assert.equal((await bid(480, ann)).status, 200);
    assert.deepEqual((await me(ann)).card, { brand: 'visa', last4: '4242', expires: '2034-07', test: true });
    assert.deepEqual((await get(`/accounts?numbers=${known.number}`, ann)).accounts, []);
    const { guests } = await get(`${sale}/guests`);
    assert.deepEqual(guests.map((one) => [one.card?.last4, one.card_consent, one.limit]),
      [['4242', 600, 500], [undefined, undefined, 50]]);
    assert.equal((await api('DELETE', '/me/card', undefined, ann)).code, 'account_bound');
  });

  it('a paid ticket admits a stranger, who sees no names, until she disputes it', async () => {
    const sale = await newSale({ guest_limit: 400, tickets_approve: true });
    await done('POST', `${sale}/items`, { name: 'Seat', price: 20, admits: true });
    const { auction } = await done('POST', '/auctions',
      { sale_id: sale.split('/').at(-1), name: 'Vase', starting_bid: 10 });
    const [ann, known] = [await newGuest(), await newGuest({ limit: 50 }, 'Bea')];
    const bid = (amount, who) => api('POST', `/auctions/${auction.id}/bid`, { amount }, who);
    const waiting = async () => (await work(sale)).waiting_guest ?? 0;
    await bid(20, known);
    const withAnn = await waiting();
    const { url } = await done('POST', `${sale}/items/2/orders`, { pay_now: true }, ann);
    assert.equal((await bid(30, ann)).code, 'over_limit');
    const payment = fake.pay(url);
    await done('POST', '/me/card/check', {}, ann);
    const [entry] = await eventually(async () => [...(await me(ann)).guest_of]);
    assert.deepEqual([entry.limit, entry.limit_by_ticket], [400, true]);
    assert.equal(await waiting(), withAnn - 1);
    assert.equal((await bid(401, ann)).code, 'over_limit');
    assert.equal((await bid(300, ann)).status, 200);
    assert.deepEqual((await get(`/accounts?numbers=${known.number}`, ann)).accounts, []);
    fake.dispute(payment);
    await eventually(async () => assert.equal(await waiting(), withAnn), SLOW_MS);
    assert.equal((await api('POST', `${sale}/items/1/orders`, { amount: 5 }, ann)).status, 409);
    assert.equal((await get(`/auctions/${auction.id}`)).auction.current_bid, 300);
  });

  it('a purchase keeps its card, which is charged, and deleted once it is replaced', async () => {
    const [sale, ann] = [await newSale(), await newGuest()];
    const buy = (fields) => api('POST', `${sale}/purchases`, { ...KEEPING, ...fields }, ann);
    assert.equal((await buy({ pay_now: false })).param, 'keep_card');
    assert.equal((await buy({ keep_card: { up_to: 0 } })).param, 'keep_card.up_to');
    const { url } = await buy();
    const device = await join((await done('POST', '/me/device_link', {}, ann)).link);
    assert.equal((await me(ann)).held_order.url, url);
    assert.equal((await me(device)).held_order.url, null);
    fake.pay(url);
    const { card, card_consents: consents } = await done('POST', '/me/card/check', {}, ann);
    assert.deepEqual([card.last4, consents[0].up_to, consents[0].limit], ['4242', 300, 500]);
    await done('POST', `${sale}/items/1/orders`, { amount: 100 }, ann);
    await done('POST', `${sale}/charges`, chargeOf(ann));
    await results(sale, ['succeeded']);

    // This time she does not return from Stripe's page, and its webhook reports the payment.
    const object = fake.session((await buy()).url);
    fake.pay(object.id, undefined, CARDS.declined);
    const event = { type: 'checkout.session.completed', data: { object } };
    const signature = Stripe.webhooks.generateTestHeaderString(
      { payload: JSON.stringify(event), secret: fake.env.STRIPE_WEBHOOK_SECRET });
    await done('POST', '/stripe/webhook', event, { headers: { 'Stripe-Signature': signature } });
    const { customer } = fake.session(url);
    await eventually(() => assert.ok(fake.customers.every(({ id }) => id !== customer)), SLOW_MS);
    assert.equal((await me(ann)).card.last4, '0341');
    fake.expiryYears = { [CARDS.declined]: 2020 };
    await done('POST', '/cards/test', {});
    await cardIs(ann, 'expired', 0);
  });

  it('a card that cannot be read delays no payment, and is kept after a restart', async () => {
    const [sale, ann] = [await newSale(), await newGuest()];
    const paid = async () => (await get(`${sale}/invoices/${ann.number}`)).invoice.paid;
    fake.lacks = ['payment_method_read'];
    fake.pay((await done('POST', `${sale}/purchases`, KEEPING, ann)).url);
    await eventually(async () => assert.equal(await paid(), 40), SLOW_MS);
    const own = await done('POST', '/me/card/check', {}, ann);
    assert.deepEqual([own.card, own.held_order], [undefined, undefined]);
    await cardsFail(true);
    await restart(() => { fake.lacks = []; });
    await cardIs(ann, undefined, 500);
    assert.equal(await paid(), 40);
  });

  it('no session that follows from a link of the desk can agree to more', async () => {
    const sale = await newSale();
    const ann = await debtor(sale, undefined, await joinByMail('ann@example.org'));
    const agree = async (who, upTo = 400) => (
      (await api('PUT', `${sale}/card_consent`, { up_to: upTo }, who)).status);
    const slip = await join((await done('POST', '/links', { account: ann.number })).link);
    const device = await join((await done('POST', '/me/device_link', {}, slip)).link);
    const { token } = await done('POST', '/tokens', {}, slip);
    for (const who of [slip, device, { headers: { Authorization: `Bearer ${token}` } }]) {
      assert.equal(await agree(who), 403);
    }
    assert.equal((await api('PATCH', `/accounts/${ann.number}`, { passkeys: {} }, slip)).code,
      'desk_session');
    assert.equal(await agree({ headers: HOUSE }), 403);
    const again = await joinByMail('ann@example.org');
    assert.equal(await agree(again), 200);
    assert.equal(await agree(await join((await done('POST', '/me/device_link', {}, again)).link), 450), 200);
  });

  it('an address that only the desk has typed leads to no card but its reader’s', async () => {
    const sale = await newSale();
    const { auction } = await done('POST', '/auctions',
      { sale_id: sale.split('/')[2], name: 'Lamp', starting_bid: 1, buy_now_price: 90 });
    for (const isCardFirst of [true, false]) {
      const [email, guest] = [`typo-${isCardFirst}@example.org`, await newGuest()];
      if (isCardFirst) await debtor(sale, undefined, guest);
      await done('PUT', `/accounts/${guest.number}/email`, { email });
      const stranger = await joinByMail(email);
      if (!isCardFirst) await debtor(sale, undefined, guest);
      const bill = `${sale}/invoices/${guest.number}`;
      assert.doesNotMatch(JSON.stringify([await me(stranger), await get(bill, stranger)]), /"4242"/);
      for (const [method, path, body] of [
        ['POST', `/auctions/${auction.id}/bid`, { amount: 50 }],
        ['POST', `/auctions/${auction.id}/buy_now`, {}],
        ['POST', `${sale}/items/1/orders`, { amount: 50 }],
        ['PUT', `${sale}/card_consent`, { up_to: 900 }],
      ]) {
        assert.equal((await api(method, path, body, stranger)).code, 'unconfirmed_email', path);
      }
      await done('POST', `${sale}/items/1/orders`, { amount: 5 }, guest);
    }

    const { number } = await newGuest();
    await done('PUT', `/accounts/${number}/email`, { email: 'ivy@example.org' });
    await debtor(sale, undefined, await joinByMail('ivy@example.org'));
    const ivy = await joinByMail('ivy@example.org');
    await done('PUT', `${sale}/card_consent`, { up_to: 400 }, ivy);
    await done('POST', `/auctions/${auction.id}/bid`, { amount: 50 }, ivy);
    assert.deepEqual((await me(ivy)).card_consents.map(({ up_to: upTo }) => upTo), [400]);
  });

  it('a corrected address ends the consent until the card is saved again', async () => {
    const [sale, { number }] = [await newSale(), await newGuest()];
    const giveAddress = (email, replaces) => (
      done('PUT', `/accounts/${number}/email`, { email, replaces }));
    await giveAddress('typo@example.org');
    await debtor(sale, undefined, await joinByMail('typo@example.org'));
    await giveAddress('tia@example.org', 'typo@example.org');
    const tia = await joinByMail('tia@example.org');
    assert.deepEqual((await me(tia)).card_consents ?? [], []);
    assert.equal((await api('PUT', `${sale}/card_consent`, { up_to: 9 }, tia)).status, 403);
    await saveCard(tia);
    await done('PUT', `${sale}/card_consent`, { up_to: 9 }, tia);
  });

  it('card pages have the buyer’s address, unless Stripe refuses it', async () => {
    const sale = await newSale();
    fake.invalidEmails = ['odd@example.org'];
    for (const [email, shown] of [['eva+gala@example.org', true], ['odd@example.org', false]]) {
      const guest = await debtor(sale, undefined, await joinByMail(email));
      await done('POST', `${guest.bill}/checkout`, {});
      await done('POST', `${sale}/items/1/orders`, { amount: 5, pay_now: true }, guest);
      assert.deepEqual(fake.sessions.slice(-3).map((one) => one.customer_email),
        Array(3).fill(shown ? email : null));
    }
    await cardsFail(false);
  });

  it('an address that is corrected while Stripe’s answers are lost reaches the page', async () => {
    const [sale, { number }] = [await newSale(), await newGuest()];
    const bill = `${sale}/invoices/${number}`;
    await done('PUT', `/accounts/${number}/email`, { email: 'uma@example.com' });
    await done('POST', `${bill}/lines`, { kind: 'charge', amount: 9 });
    const first = fake.calls.length;
    fake.faults['sessions.create'] = Array(50).fill('lost');
    const asked = api('POST', `${bill}/checkout`, {});
    await eventually(() => assert.equal(fake.sessions.at(-1)?.customer_email, 'uma@example.com'));
    await done('PUT', `/accounts/${number}/email`,
      { email: 'uma@example.org', replaces: 'uma@example.com' });
    await eventually(() => assert.equal(fake.sessions.at(-1).customer_email, 'uma@example.org'), SLOW_MS);
    fake.faults = {};
    await asked;
    const { url } = await done('POST', `${bill}/checkout`, {});
    assert.equal(fake.session(url).customer_email, 'uma@example.org');
    assert.ok(fake.calls.slice(first).every(({ status }) => status !== 400));
  });

  it('a clerk charges one guest, whose payment is mailed, audited and refunded like any other',
    async () => {
      const sale = await newSale();
      const cai = await debtor(sale, undefined, await joinByMail('cai@example.org'));
      const [other, clerk] = [await debtor(sale), await newGuest({ role: 'clerk' })];
      await done('PATCH', `/accounts/${cai.number}`, { messages: false }, cai);
      assert.equal((await api('POST', `${sale}/charges`, chargeOf(cai, other), clerk)).status, 403);
      assert.equal((await api('POST', `${sale}/charges`, chargeOf(cai), clerk)).status, 202);
      await results(sale, ['succeeded']);
      await done('POST', `${sale}/charges`, chargeOf(cai), clerk);
      await results(sale, ['succeeded', 'amount_changed']);
      assert.deepEqual(taken(cai).map(({ amount }) => amount), [10_000]);
      await eventually(() => assert.match(mails.texts('cai@example.org').join(),
        /has charged €100\.00 to your card that ends in 4242.*Library/s));
      await eventually(async () => assert.ok((await get('/audit')).rows.some(({ account, change }) => (
        account === clerk.number && change?.charges?.[0].account === cai.number))));
      assert.equal((await get(`${sale}/card_payments`)).card_payments[0].saved_card, true);
      assert.equal((await get(`${cai.bill}/gift_receipt`)).gift_receipt.gift, 100);
      await done('POST', `${cai.bill}/refunds`, { amount: 30, reduce_price: true });
      await eventually(async () => assert.equal((await get(cai.bill)).invoice.paid, 70));
      fake.dispute(taken(cai)[0].id);
      await eventually(async () => assert.equal(
        (await done('POST', `${cai.bill}/checkout/check`, {})).invoice.card_cases.at(-1).kind, 'dispute'));
    });

  it('a charge of all cards leaves out a debt that a refund has opened', async () => {
    const sale = await newSale();
    const guest = await debtor(sale);
    const paid = await done('POST', `${guest.bill}/payments`, { amount: 100, method: 'cash' });
    await done('POST', `${sale}/payments/${paid.invoice.payments[0].id}/undo`, {});
    assert.equal((await get(`${sale}/charges/preview`)).total, 100, 'an undone slip is no refund');
    await done('POST', `${sale}/charges`, chargeOf(guest));
    await results(sale, ['succeeded']);
    assert.deepEqual((await get(guest.bill)).invoice.documents.map(({ total }) => total), [100]);
    await done('POST', `${guest.bill}/refunds`, { amount: 18, reduce_price: false });
    await eventually(async () => {
      const { total, due } = await get(`${sale}/charges/preview`);
      assert.deepEqual([total, due.map(({ obstacle }) => obstacle)], [0, ['refunded']]);
    });
  });

  it('a refund keeps only the amount that it has reopened from being charged', async () => {
    const sale = await newSale();
    const guest = await debtor(sale);
    await done('POST', `${guest.bill}/payments`, { amount: 100, method: 'cash' });
    await done('POST', `${guest.bill}/payments`, { amount: -75, method: 'cash', reduce_price: true });
    await done('POST', `${sale}/items/1/orders`, { amount: 200 }, guest);
    assert.deepEqual(await obstacles(sale), [null]);
    await done('POST', `${guest.bill}/payments`, { amount: -10, method: 'cash', reduce_price: false });
    const [{ obstacle, amount, part }] = (await get(`${sale}/charges/preview`)).due;
    assert.deepEqual([obstacle, amount, part], ['refunded', 210, 200]);
    await done('PUT', `${sale}/card_consent`, { up_to: 205 }, guest);
    const [above] = (await get(`${sale}/charges/preview`)).due;
    assert.deepEqual([above.obstacle, above.part], ['above_consent', 200]);
  });

  it('nothing asks for a refund that was made at Stripe until the desk has decided', async () => {
    const [sale, email] = [await newSale(), 'refunded@example.org'];
    const guest = await debtor(sale, undefined, await joinByMail(email));
    await done('POST', `${sale}/charges`, chargeOf(guest));
    await results(sale, ['succeeded']);
    assert.equal((await api('POST', `${guest.bill}/refunds`, { amount: 100 })).code, 'needs_reduce_price');
    fake.refund(taken(guest)[0].id, 10_000);
    const { invoice } = await done('POST', `${guest.bill}/checkout/check`, {});
    assert.deepEqual([invoice.undecided_refund, invoice.pay_by_card, invoice.charge_obstacle],
      [100, undefined, 'refund_undecided']);
    const { undecided_refund: undecided, unpaid } = await work(sale);
    assert.deepEqual([undecided, unpaid], [1, undefined]);
    const remind = async () => (
      await done('POST', '/settlement/reminders', { accounts: [guest.number] })).reminded;
    assert.equal(await remind(), 0);
    assert.equal((await api('POST', `${guest.bill}/checkout`, {}, guest)).code, 'refund_undecided');
    await done('POST', `${sale}/charges`, chargeOf(guest));
    await results(sale, ['succeeded', 'refund_undecided']);
    await done('POST', `${guest.bill}/refunds/decide`, { reduce_price: false });
    assert.equal(await remind(), 1);
    await mails.match(email, /Please pay/);
  });

  it('the desk charges the agreed part of a bill only when it asks for that', async () => {
    const sale = await newSale();
    const guest = await debtor(sale);
    await done('PUT', `${sale}/card_consent`, { up_to: 70 }, guest);
    const { invoice } = await get(guest.bill);
    assert.deepEqual([invoice.agreed_part.amount, invoice.will_be_charged], [70, undefined]);
    const charge = (fields) => api('POST', `${sale}/charges`,
      { charges: [{ account: guest.number, amount: 70, ...fields }] });
    assert.equal((await charge({ balance: 69 })).status, 400);
    await charge({});
    await results(sale, ['amount_changed']);
    await charge({ balance: 100 });
    await results(sale, ['succeeded']);
    assert.deepEqual(taken(guest).map(({ amount }) => amount), [7000]);
    const after = (await get(guest.bill)).invoice;
    assert.deepEqual([after.balance, after.agreed_part], [30, undefined]);
  });

  it('a winner whose card will be charged is not asked to pay', async () => {
    const sale = await newSale();
    const guest = await debtor(sale, undefined, await joinByMail('eve@example.org'));
    const { auction } = await done('POST', '/auctions',
      { sale_id: sale.split('/').at(-1), name: 'Lamp', starting_bid: 1 });
    await done('POST', `/auctions/${auction.id}/bid`, { amount: 50 }, guest);
    await done('POST', `/auctions/${auction.id}/close`, {});
    await eventually(() => assert.match(mails.texts('eve@example.org').at(-1),
      /Lamp.*will charge your card that ends in 4242/s), SLOW_MS);
    assert.equal((await get(guest.bill)).invoice.will_be_charged.last4, '4242');
  });

  it('the held order of a suspended or deleted guest ends with its page', async () => {
    const sale = await newSale();
    await done('POST', `${sale}/items`, { name: 'Seat', price: 20, stock: 2 });
    for (const [method, change] of [['PATCH', { state: 'suspended' }], ['DELETE']]) {
      const guest = await newGuest();
      const { url } = await done('POST', `${sale}/items/2/orders`, { pay_now: true }, guest);
      await done(method, `/accounts/${guest.number}`, change);
      await eventually(async () => assert.deepEqual(
        [fake.session(url).status, (await get(`${sale}/items/2`)).item.left], ['expired', 2]));
    }
  });

  it('an order that is cancelled at once does not count as lapsed', async () => {
    const orders = `${await newSale()}/items/1/orders`;
    const guest = await newGuest();
    for (const amount of [10, 20, 30, 40, 50]) {
      const { order } = await done('POST', orders, { amount, pay_now: true }, guest);
      assert.equal(order.held, true);
      await done('POST', `${orders}/${order.id}/release`, {}, guest);
    }
  });

  it('declines and bills above the consent become open work, and their guests get a link', async () => {
    const sale = await newSale();
    const guests = [await debtor(sale), await debtor(sale, CARDS.declined),
      await debtor(sale, CARDS.authenticates, await joinByMail('dee@example.org')), await debtor(sale)];
    await done('PUT', `${sale}/card_consent`, { up_to: 99 }, guests[3]);
    const preview = await get(`${sale}/charges/preview`);
    assert.deepEqual([preview.total, preview.due.map(({ obstacle }) => obstacle)],
      [300, [null, null, null, 'above_consent']]);
    await done('POST', `${sale}/charges`, chargeOf(...guests));
    await results(sale, ['succeeded', 'card_declined', 'authentication_required', 'above_consent']);
    assert.deepEqual(await work(sale).then((all) => [all.failed_charge, all.unpaid]), [3, 3]);
    assert.equal((await get('/cards')).failing, false);
    await eventually(() => assert.match(mails.texts('dee@example.org').at(-1),
      /your bank wants you to confirm.*#\/in\/purchases\//s));
    fake.pay((await done('POST', `${guests[2].bill}/checkout`, {}, guests[2])).url);
    assert.equal((await get(`${sale}/charges/preview`)).due[0].obstacle, 'failed_before');
    await saveCard(guests[1]);
    await eventually(async () => assert.deepEqual(
      (await get(`${sale}/charges/preview`)).due.map(({ obstacle }) => obstacle), [null, 'link_sent'],
    ), SLOW_MS);
  });

  for (const [call, fault] of [['confirm', 'lost'], ['confirm', 'late 500'], ['confirm', 500],
    ['create', 'lost'], ['create', 'late 500'], ['confirm', 429]]) {
    it(`a card is charged once after ${fault} at ${call}`, async () => {
      const sale = await newSale();
      const guest = await debtor(sale);
      fake.faults[`paymentIntents.${call}`] = [fault];
      await done('POST', `${sale}/charges`, chargeOf(guest));
      await results(sale, ['succeeded']);
      assert.equal(taken(guest).length, 1);
    });
  }

  it('an open page ends before the charge, and its last-moment payment replaces the charge', async () => {
    const sale = await newSale();
    const guests = [await debtor(sale), await debtor(sale)];
    const pages = [];
    for (const one of guests) pages.push((await done('POST', `${one.bill}/checkout`, {}, one)).url);
    await done('POST', `${sale}/charges`, chargeOf(guests[0]));
    await results(sale, ['succeeded']);
    assert.equal(fake.session(pages[0]).status, 'expired');
    fake.faults['sessions.expire'] = [() => fake.pay(pages[1])];
    await done('POST', `${sale}/charges`, chargeOf(guests[1]));
    await results(sale, ['succeeded', 'amount_changed']);
    assert.deepEqual([taken(guests[1]), (await get(guests[1].bill)).invoice.balance], [[], 0]);
  });

  it('an undecided charge refuses cash and pages, and its late money is a credit', async () => {
    const sale = await newSale();
    const guest = await debtor(sale);
    fake.faults = {
      'paymentIntents.confirm': ['lost'], 'paymentIntents.retrieve': Array(1_000).fill(500),
    };
    await done('POST', `${sale}/charges`, chargeOf(guest));
    await eventually(() => assert.equal(taken(guest).length, 1));
    const cash = () => api('POST', `${guest.bill}/payments`, { amount: 100, method: 'cash' });
    assert.equal((await cash()).code, 'charge_pending');
    assert.equal((await api('POST', `${guest.bill}/checkout`, {}, guest)).code, 'charge_pending');
    assert.equal((await work(sale)).pending_charge, 1);
    assert.equal((await api('POST', `${sale}/charges/give_up`, {})).code, 'charge_may_arrive');
    assert.equal((await done('POST', `${sale}/charges/give_up`, { force: true })).given_up, 1);
    assert.equal((await cash()).status, 200);
    fake.faults = {};
    await results(sale, ['succeeded']);
    assert.equal((await work(sale)).credit, 1);
  });

  it('a key without the permission asks no guest to pay, and the test names what it lacks', async () => {
    const sale = await newSale();
    const guest = await debtor(sale);
    fake.lacks = ['payment_intent_write'];
    await done('POST', `${sale}/charges`, chargeOf(guest));
    await results(sale, ['card_refused']);
    const test = async () => {
      await done('POST', '/cards/test', {});
      await eventually(async () => assert.notEqual((await get('/cards')).test, 'running'));
      return (await get('/cards')).problems.map(({ call }) => call);
    };
    assert.deepEqual(await test(), ['paymentIntents.cancel']);
    fake.lacks = [];
    assert.deepEqual(await test(), []);
  });

  it('a card that is replaced, removed or erased is deleted at Stripe, and on disk', async () => {
    const before = fake.customers.length;
    const [ann, bea] = [await newGuest(), await newGuest()];
    await saveCard(ann, CARDS.declined);
    await saveCard(ann);
    await saveCard(bea);
    await eventually(() => assert.equal(fake.customers.length, before + 2));
    const ids = fake.customers.slice(-2).map(({ id }) => `"${id}"`);
    const { folder } = servers.at(-1);
    const onDisk = () => readdirSync(folder, { withFileTypes: true })
      .filter((file) => file.isFile())
      .map(({ name }) => readFileSync(`${folder}/${name}`, 'latin1'))
      .flatMap((bytes) => ids.filter((id) => bytes.includes(id)));
    assert.deepEqual([...new Set(onDisk())].sort(), [...ids].sort());
    await done('DELETE', '/me/card', undefined, ann);
    await done('DELETE', `/accounts/${bea.number}`, undefined, bea);
    assert.equal((await me(ann)).card, undefined);
    await eventually(() => assert.deepEqual([fake.customers.length, onDisk()], [before, []]), SLOW_MS);
  });

  it('a merge keeps the card, which is charged only after a new consent', async () => {
    const sale = await newSale();
    const [online, listed] = [await debtor(sale), await newGuest()];
    await done('POST', `/accounts/${online.number}/merge`, { into: listed.number });
    await done('POST', `${sale}/charges`, chargeOf(listed));
    await results(sale, ['no_consent']);
    await done('PUT', `${sale}/card_consent`, { up_to: 100 }, online);
    await done('POST', `${sale}/charges`, chargeOf(listed));
    await results(sale, ['succeeded']);
  });

  it('a stranger who gives at once is named only after the house has approved her', async () => {
    const sale = await newSale({ card_limit: null });
    const [eve, reader] = [await newGuest({}, 'Eve'), await newGuest({ limit: 10 })];
    const { url, order } = await done('POST', `${sale}/items/1/orders`,
      { amount: 900, show_name: true, pay_now: true }, eve);
    assert.deepEqual([order.held, (await me(eve)).held_order.url], [true, url]);
    assert.equal((await api('DELETE', `/accounts/${eve.number}`, undefined, eve)).code, 'account_bound');
    fake.pay(url);
    const shown = async () => {
      const { total, givers } = (await get(`${sale}/items/1`)).item;
      return [total, givers, (await get(`/accounts?numbers=${eve.number}`, reader)).accounts[0].name];
    };
    await done('POST', '/me/card/check', {}, eve);
    await eventually(async () => assert.deepEqual(await shown(), [900, [], null]));
    await done('PATCH', `/accounts/${eve.number}`, { limit: 50 });
    assert.deepEqual(await shown(), [900, [`#${eve.number}`], 'Eve']);
  });

  it('of 200 strangers at most 50 get the 50 tickets, and abandoned ones return', async () => {
    const sale = await newSale();
    await done('POST', `${sale}/items`, { name: 'Ticket', price: 40, stock: 50, admits: true });
    const strangers = [];
    for (let i = 0; i < 200; i += 1) strangers.push(await newGuest());
    const orders = `${sale}/items/2/orders`;
    const press = async (who) => {
      const answer = await api('POST', orders, { pay_now: true }, who);
      return answer.status === 503 ? press(who) : { ...answer, who };
    };
    const rush = async (guests, expected) => {
      const answers = await Promise.all(guests.map(press));
      const refused = answers.filter(({ code }) => code === 'sold_out');
      assert.equal(refused.length, guests.length - expected);
      return [answers.filter(({ status }) => status === 201), refused.map(({ who }) => who)];
    };
    const stock = (expected) => eventually(async () => {
      const { count, held = 0, left } = (await get(`${sale}/items/2`)).item;
      assert.deepEqual({ count, held, left }, expected);
    }, SLOW_MS);

    const [first, waiting] = await rush(strangers, 50);
    await stock({ count: 0, held: 50, left: 0 });
    for (const { url } of first.slice(0, 30)) fake.pay(url);
    await stock({ count: 30, held: 20, left: 0 });
    // Five are released, and their pages cannot be ended. Stripe ends the fifteen abandoned ones.
    const late = first.slice(30, 35);
    fake.faults['sessions.expire'] = Array(10_000).fill(500);
    for (const { order } of late) await done('POST', `${orders}/${order.id}/release`, {});
    for (const { url } of first.slice(35)) fake.session(url).expires_at = fake.now;
    await stock({ count: 30, held: 0, left: 20 });
    for (const { url } of late.slice(0, 2)) fake.pay(url);
    await stock({ count: 32, held: 0, left: 18 });
    const [second] = await rush(waiting, 18);
    for (const { url } of [...late.slice(2), ...second]) fake.pay(url);
    await stock({ count: 50, held: 0, left: 0 });
    await eventually(async () => assert.equal((await work(sale)).credit, 3), SLOW_MS);
    assert.equal((await get(`${sale}/report`)).report.paid, 53 * 40);
    assert.equal((await get(`${sale}/guests`)).guests.filter(({ tickets }) => tickets).length, 50);
  });

  it('refuses a malformed order or charge with a sentence that names the field', async () => {
    const sale = await newSale();
    const guest = await newGuest();
    const one = { account: guest.number, amount: 5 };
    for (const [path, body, who, words] of [
      ['items/1/orders', { amount: 5, pay_now: true, quantity: 11 }, guest, /at most 10/],
      ['items/1/orders', { amount: 5, pay_now: true, bidder: `#${guest.number}` }, undefined, /your own/],
      ['items/1/orders', { amount: 5, return_to: '/' }, guest, /needs pay_now/],
      ['items/1/orders', { amount: 5, pay_now: true, return_to: 'https://a.example' }, guest, /a path/],
      ['charges', { charges: [] }, undefined, /1 to 1000/],
      ['charges', { charges: [one, one] }, undefined, /charges\[1\].*same account/],
      ['charges', { charges: [{ ...one, amount: 0 }] }, undefined, /charges\[0\]/],
    ]) {
      const { status, detail } = await api('POST', `${sale}/${path}`, body, who);
      assert.equal(status, 400, detail);
      assert.match(detail, words);
    }
    assert.equal((await api('POST', `${sale}/items/1/orders`, { amount: 0.1, pay_now: true }, guest)).code,
      'card_amount');
    assert.equal((await me(guest)).held_order, undefined);
  });

  for (const way of ['restore', 'import']) {
    it(`after ${way}, the lost charge is found, and none is made until the operator confirms`, async () => {
      const sale = await newSale();
      const guests = [await debtor(sale), await debtor(sale)];
      const [saved, restored] = ['saved', 'restored'].map((name) => `${gavel.dataDirectory}/${name}`);
      await restart((folder) => (way === 'restore' ? runCommand(folder, 'backup', saved, '--offline')
        : runCommand(folder, 'export', `${folder}/auction.db`, saved)));
      await done('POST', `${sale}/charges`, chargeOf(guests[0]));
      await results(sale, ['succeeded']);
      await restart(() => {
        mkdirSync(restored);
        runCommand(restored, way, '--no-wait', saved,
          ...way === 'import' ? [`${restored}/auction.db`] : []);
        return restored;
      });
      assert.equal((await api('POST', `${sale}/charges`, chargeOf(...guests))).code,
        'restore_unconfirmed');
      await done('POST', '/restore/confirm', { desk_payments_entered: true });
      await eventually(async () => assert.equal((await get('/cards')).restore, undefined), SLOW_MS);
      await done('POST', `${sale}/charges`, chargeOf(...guests));
      await results(sale, ['succeeded', 'amount_changed', 'succeeded']);
      assert.deepEqual(guests.map((one) => taken(one).length), [1, 1]);
    });
  }

  it('the fake declines as the package of Stripe expects, and all calls have its types', async () => {
    const { hostname: host, port } = new URL(fake.url);
    const official = new Stripe(fake.key, { host, port, protocol: 'http', telemetry: false });
    const { id } = await official.checkout.sessions.create({
      mode: 'setup', customer_creation: 'always', allowed_payment_method_types: ['card'],
      managed_payments: { enabled: false },
    });
    fake.saveCard(id, CARDS.authenticates);
    const { customer, setup_intent: setup } = await official.checkout.sessions.retrieve(id,
      { expand: ['setup_intent.payment_method'] });
    const payment = await official.paymentIntents.create(
      { amount: 500, currency: 'eur', customer, payment_method: setup.payment_method.id });
    await assert.rejects(official.paymentIntents.confirm(payment.id, { off_session: true }),
      { type: 'StripeCardError', code: 'authentication_required' });
    checkWithTypesOfStripe(fake, 'saved_card_calls');
  });
});

describe('test cards without STRIPE_TEST_SALES', () => {
  const BY_DEFAULT = { STRIPE_TEST_SALES: '' };
  const refusal = async (...request) => (await api(...request)).code;
  let sale;
  let early; // she has paid 100 with a test card while the server allowed that

  before(async () => {
    [fake, mails] = [await startFakeStripe(), await MailServer.launch()];
    await launch();
    sale = await newSale();
    early = await debtor(sale);
    fake.pay((await done('POST', `${early.bill}/checkout`, {}, early)).url);
    await done('POST', `${early.bill}/checkout/check`, {}, early);
    const { auction: { id } } = await done('POST', '/auctions',
      { sale_id: sale.split('/').at(-1), name: 'Jug', starting_bid: 1, seller: 'carl' });
    const winner = await newGuest({ limit: 100 });
    await done('POST', `/auctions/${id}/bid`, { amount: 50 }, winner);
    await done('POST', `/auctions/${id}/close`, {});
    fake.pay((await done('POST', `${sale}/invoices/${winner.number}/checkout`, {})).url);
    await done('POST', `${sale}/invoices/${winner.number}/checkout/check`, {});
    await restart(() => {}, BY_DEFAULT);
  });
  after(async () => {
    for (const { server } of servers.splice(0).reverse()) await server.dispose();
    await Promise.all([fake.close(), mails.close()]);
  });

  it('a real sale takes no payment, purchase, consent or charge, and gives no limit', async () => {
    await eventually(async () => assert.equal((await me(early)).card, undefined));
    assert.equal(await refusal('POST', `${sale}/items/1/orders`, { amount: 1 }, early), 'over_limit');
    const guest = await newGuest();
    const bill = `${sale}/invoices/${guest.number}`;
    const { invoice } = await done('POST', `${bill}/lines`, { kind: 'charge', amount: 100 });
    assert.deepEqual([invoice.pay_by_card, (await get(sale)).sale.takes_cards], [undefined, undefined]);
    for (const request of [
      ['POST', `${bill}/checkout`, {}, guest], ['POST', `${sale}/purchases`, KEEPING, guest],
      ['PUT', `${sale}/card_consent`, { up_to: 300 }, guest], ['POST', '/me/card', {}, guest],
      ['POST', `${sale}/charges`, chargeOf(guest)],
    ]) assert.equal(await refusal(...request), 'test_key', request[1]);
  });

  it('a rehearsal takes all of them, and leaves nothing when it is discarded', async () => {
    const rehearsal = await newSale({ rehearsal: true });
    assert.equal((await get(rehearsal)).sale.takes_cards, true);
    assert.equal(await refusal('POST', '/me/card', {}, early), 'test_key', 'it would give a limit');
    const guest = await debtor(rehearsal);
    await done('POST', `${rehearsal}/charges`, chargeOf(guest));
    await results(rehearsal, ['succeeded']);
    fake.pay((await done('POST', `${rehearsal}/purchases`, KEEPING, guest)).url);
    await done('POST', '/me/card/check', {}, guest);
    await done('POST', `${guest.bill}/refunds`, { amount: 20, reduce_price: false });
    const { url } = await done('POST', `${guest.bill}/checkout`, {}, guest);
    const { payments } = (await get(guest.bill)).invoice;
    assert.deepEqual(payments.map(({ amount }) => amount), [100, 40, -20]);
    await done('DELETE', rehearsal);
    fake.pay(url);
    await done('POST', `${early.bill}/checkout/check`, {});
    assert.deepEqual((await get('/cards')).unassigned, []);
    await done('POST', `${sale}/invoices/${guest.number}/payments`,
      { amount: 5, method: 'card', provider_id: payments[0].provider_id });
  });

  it('with a live key, a test payment is open work until it is undone', async () => {
    await done('POST', `${early.bill}/refunds`, { amount: 30, reduce_price: true });
    assert.equal((await work(sale)).test_payment, undefined);
    assert.equal((await get(`${sale}/statements/carl`)).statement.payable, 50);
    const key = 'sk_live_only_for_the_fake';
    await restart(() => { fake.changeAccount(key); }, { ...BY_DEFAULT, STRIPE_SECRET_KEY: key });
    assert.equal((await work(sale)).test_payment, 2);
    assert.equal(await refusal('POST', `${sale}/statements/carl/payouts`, { amount: 50, method: 'cash' }),
      'needs_advance');
    const gifts = ({ gift_receipts: all }) => all.filter(({ replaced_by: next }) => next === null)
      .reduce((sum, { gift }) => sum + gift, 0);
    const { invoice: paid } = await get(early.bill);
    assert.equal(gifts(paid), 70);
    const [payment, refund] = paid.payments.map(({ id }) => `${sale}/payments/${id}/undo`);
    assert.equal(await refusal('POST', payment, {}), 'refunded_since');
    await done('POST', refund, {});
    const { invoice } = await done('POST', payment, {});
    assert.deepEqual([invoice.balance, gifts(invoice), invoice.payments[0].refundable], [100, 0, undefined]);
    assert.equal((await work(sale)).test_payment, 1);
    const rehearsal = await newSale({ rehearsal: true });
    assert.equal(await refusal('POST', `${rehearsal}/purchases`, KEEPING, early), 'rehearsal');
  });
});
