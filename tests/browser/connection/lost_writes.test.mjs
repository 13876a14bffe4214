// The page follows each write until it is done or refused, and says nothing else meanwhile.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import '../harness/texts.mjs';
import { canWithdraw } from '../../../frontend/static/connection/lost_writes.js';
import { API_TEXT } from '../harness/api_document.mjs';
import { openBill, PAY, STATUS } from '../harness/checkout_page.mjs';
import { eventually, expectCount, expectText, SLOWNESS } from '../harness/expect.mjs';
import { scenarios, WITHDRAWAL } from '../harness/scenarios.mjs';
import { openCardRoom } from '../houses/card_room.mjs';

const NOT_KNOWN = /^The server does not answer, so the result is not known yet/;
const NOT_OPENED = /^The card page could not be opened, and your card was not charged/;
const { scenario, browser } = scenarios();

// No write to this address and no withdrawal gets an answer, until the returned function is called.
// With `arrives`, the writes reach the server. The function resolves with the first of them.
async function loseAnswers(page, url, { arrives }) {
  let first;
  await page.route(WITHDRAWAL, (route) => route.abort());
  await page.route(url, async (route) => {
    if (route.request().method() === 'GET') return route.fallback();
    first ??= route.request();
    if (arrives) await route.fetch();
    return route.abort();
  });
  return () => page.unrouteAll().then(() => first);
}

async function openLot(dashboard, gavel) {
  const { id } = await gavel.createAuction({ name: 'Vase', starting_bid: 10 });
  await dashboard.go(`#/auctions/${id}`);
  return id;
}

test('the page withdraws exactly the writes that have one key', () => {
  for (const [path, operations] of Object.entries(JSON.parse(API_TEXT).paths)) {
    for (const [method, operation] of Object.entries(operations)) {
      const isSentByPage = /^\/api\/(?!stripe|writes)/.test(path) && path !== '/api/images';
      if (method === 'get' || !isSentByPage) continue;
      const hasOneKey = !operation['x-ignores-idempotency-key'] && path !== '/api/auctions/bulk';
      assert.equal(canWithdraw(path.slice(1)), hasOneKey, `${method} ${path}`);
    }
  }
});

scenario('a bid that was not placed is said to be so, and cannot arrive later',
  async (dashboard, gavel) => {
    const id = await openLot(dashboard, gavel);
    const reconnect = await loseAnswers(dashboard.page, '**/bid', { arrives: false });
    await dashboard.bid(dashboard.sale, 'ann', '20');
    await expectText(dashboard.bidStatus, NOT_KNOWN);
    const lost = await reconnect();
    await expectText(dashboard.bidStatus, /^Your bid of \$20 was not placed/);
    await expectText(dashboard.notices, /^Not sent: Vase/);
    await dashboard.inspect('bid-not-placed');

    assert.equal((await dashboard.page.request.fetch(lost)).status(), 422);
    assert.equal((await gavel.history()).filter((event) => event.auction_id === id).length, 1);
    await dashboard.typeBid('20');
    await expectText(dashboard.bidStatus, 'Accepted. You lead at $20.');
  });

scenario('a phone shows that the result of a bid is not known', async (dashboard, gavel) => {
  const { page, bidStatus } = dashboard;
  await openLot(dashboard, gavel);
  await dashboard.bid(dashboard.sale, 'ann', '15');
  await expectText(bidStatus, 'Accepted. You lead at $15.');
  await page.setViewportSize({ width: 390, height: 480 });
  const { id } = await gavel.createAuction(
    { name: 'A title that fills a phone '.repeat(7), starting_bid: 20, increments: 1 });
  await dashboard.go(`#/auctions/${id}`);
  const isInView = () => bidStatus.evaluate((line) => {
    const { x, y, height } = line.getBoundingClientRect();
    return document.elementFromPoint(x + 1, y + height / 2) === line;
  });
  const reconnect = await loseAnswers(page, '**/bid', { arrives: true });
  let wasInView;
  await page.route('**/bid', async (route) => {
    await page.evaluate(() => scrollTo(0, 0));
    wasInView = await isInView();
    await route.fallback();
  }, { times: 1 });
  await page.getByRole('button', { name: 'Bid $20' }).click();
  await expectText(bidStatus, NOT_KNOWN);
  assert.equal(wasInView, false);
  await eventually(async () => assert.ok(await isInView()));
  await reconnect();
  await expectText(bidStatus, 'Accepted. You lead at $20.');
});

scenario('a bid whose answers were lost is confirmed', async (dashboard, gavel) => {
  await openLot(dashboard, gavel);
  const reconnect = await loseAnswers(dashboard.page, '**/bid', { arrives: true });
  await dashboard.bid(dashboard.sale, 'ann', '20');
  await expectText(dashboard.bidStatus, NOT_KNOWN);
  await reconnect();
  await expectText(dashboard.bidStatus, 'Accepted. You lead at $20.');
  await expectCount(dashboard.bids, 1);
});

test('in a sale that takes cards', async (t) => {
  const room = await openCardRoom(t, browser());
  await room.api('POST', 'items', { name: 'Roof' });
  const debtor = async (name) => {
    const guest = await room.operator.invite(name, null);
    await guest.request('POST', `${room.path}/items/1/orders`, { amount: 50 });
    return guest;
  };
  const paymentsOf = async (guest) => (
    (await room.invoiceOf(guest)).payments.map(({ amount }) => amount));
  const desk = await room.visit('Cleo', 'clerk', room.at('checkout'));
  const takeCash = async (name, arrives) => {
    const guest = await debtor(name);
    await openBill(desk.page, name);
    await desk.shows('.party-panel h3', name);
    const reconnect = await loseAnswers(desk.page, '**/payments', { arrives });
    await desk.press('Take €50.00 in cash');
    await expectText(desk.part(STATUS), NOT_KNOWN);
    return { guest, reconnect };
  };

  await t.test('a payment whose answers were lost is the clerk’s own', async () => {
    const { guest, reconnect } = await takeCash('Ann', true);
    // The page reads the changed bills meanwhile.
    for (let polls = 0; polls < 2; polls += 1) await desk.page.waitForResponse(/\/invoices(\?|$)/);
    await expectText(desk.part(STATUS), NOT_KNOWN);
    await desk.inspect('payment-not-known');
    await reconnect();
    await desk.shows(STATUS, '€50.00 taken from Ann');
    await expectCount(desk.part(PAY).filter({ hasText: 'Take' }), 0);
    assert.deepEqual(await paymentsOf(guest), [50]);
  });

  await t.test('a payment that has not arrived can be entered again', async () => {
    const { guest, reconnect } = await takeCash('Bob', false);
    await reconnect();
    await desk.shows(STATUS, '€50.00 for Bob', 'was not recorded');
    assert.deepEqual(await paymentsOf(guest), []);
    await desk.press('Take €50.00 in cash');
    await desk.shows(STATUS, '€50.00 taken from Bob');
    assert.deepEqual(await paymentsOf(guest), [50]);
  });

  const pressPay = async (name) => {
    const guest = await debtor(name);
    const phone = await room.visitAs(guest, '#/mine/purchases');
    const status = phone.part('.bill-request .form-status');
    await phone.press('Pay €50.00 by card');
    return { guest, phone, status };
  };
  const expectNoDoubt = (phone) => expectCount(phone.page.getByText('do not pay again'), 0);
  const payAtLast = async (phone, guest) => {
    await phone.press('Pay €50.00 by card');
    await phone.press('Pay');
    await eventually(async () => assert.deepEqual(await paymentsOf(guest), [50]));
  };
  const withinMs = 40_000 * SLOWNESS;

  await t.test('a guest sees progress and then an error while Stripe hangs', async () => {
    room.fake.delayMs = 25_000;
    const { guest, phone, status } = await pressPay('Cai');
    await expectText(status, 'Opening the card page…');
    await expectText(status, /^The card page is slow to open/, withinMs);
    await expectNoDoubt(phone);
    await expectText(status, NOT_OPENED, withinMs);
    assert.equal((await room.invoiceOf(guest)).card_page_open, undefined);
    await phone.inspect('card-page-not-opened');

    room.fake.delayMs = 0;
    await phone.page.waitForResponse(async (response) => response.url().includes('/me/invoices')
      && (await response.text()).includes('card_page_open'), { timeout: withinMs });
    await expectText(status, NOT_OPENED);
    await expectNoDoubt(phone);
    await payAtLast(phone, guest);
  });

  await t.test('a guest reads no words of the API while Stripe fails', async () => {
    room.fake.faults['sessions.create'] = Array(1_000).fill(500);
    const { guest, phone, status } = await pressPay('Dee');
    await expectText(status, NOT_OPENED, withinMs);
    await expectNoDoubt(phone);
    room.fake.faults = {};
    await payAtLast(phone, guest);
  });
  assert.deepEqual(room.problems.filter((one) => !one.includes(`${room.fake.url}/pay/`)), []);
});
