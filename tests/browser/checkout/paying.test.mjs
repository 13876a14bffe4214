// The page says truly what a payment costs, how it is made, and whether its result is known.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { chooseMethod, settleOpenBills, STATUS } from '../harness/checkout_page.mjs';
import { eventually, expectCount, expectValue } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { openCardRoom } from '../houses/card_room.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

test('the desk', async (t) => {
  const room = await openCardRoom(t, browser());
  await room.api('POST', 'items', { name: 'Roof' });
  const desk = await room.visit('Cleo', 'clerk', room.at('checkout'));
  const openBill = async (name, consent) => {
    const guest = await room.operator.invite(name, null);
    if (consent) await room.saveCard(guest, consent);
    await guest.request('POST', `${room.path}/items/1/orders`, { amount: 395 });
    await desk.fill({ party: name });
    await desk.type('\n');
    await desk.shows('.party-panel h3', name);
    return async () => (await room.invoiceOf(guest)).payments.map(({ method }) => method);
  };

  await t.test('Enter books no cash for a saved card, and the space bar charges it', async () => {
    const methods = await openBill('Ann', 500);
    await desk.type('\n');
    await desk.shows('.payment-form', 'Enter does not charge a card');
    assert.deepEqual(await methods(), []);
    await expectCount(desk.part('.party-panel .button-primary'), 1);
    await chooseMethod(desk.page, 'card');
    await expectCount(desk.part('.payment-form').filter({ hasText: 'Enter does not' }), 0);
    await chooseMethod(desk.page, 'saved_card');
    await desk.type('\n '); // Enter leads to the button
    await desk.shows(STATUS, '€395.00 was charged to Visa');
    assert.deepEqual(await methods(), ['card']);
    assert.deepEqual(room.fake.payments.map((one) => one.amount_received), [39_500]);
  });

  await t.test('a card that cannot be charged leaves the method to the clerk', async () => {
    const methods = await openBill('Bob', 100);
    await desk.type('\n');
    await desk.shows('.payment-form', 'Choose the method');
    assert.deepEqual(await methods(), []);
  });

  await t.test('another amount is neither charged nor taken for cash', async () => {
    const methods = await openBill('Eve', 500);
    await desk.press('Another amount');
    await desk.type('50.00\n');
    await desk.shows('.payment-form', 'Choose the method');
    assert.deepEqual(await methods(), []);
  });

  await t.test('a name that is typed too early goes to the search', async () => {
    await openBill('Fay', 500);
    await desk.type('Ann Lee');
    await expectValue(desk.part('[name="party"]'), 'Ann Lee');
  });

  await t.test('a payment at the terminal is said to be only recorded', async () => {
    await openBill('Cai', 500);
    await chooseMethod(desk.page, 'card');
    await desk.shows('.payment-form', 'Gavel only records');
    await desk.inspect('checkout-terminal');
    await desk.press('Record €395.00 as paid at the terminal');
    await desk.shows(STATUS, 'has paid €395.00 at your card terminal');
  });

  await t.test('the next guest does not inherit the method', async () => {
    const methods = await openBill('Dee');
    await desk.type('\n');
    await desk.shows(STATUS, 'taken from Dee');
    assert.deepEqual(await methods(), ['cash']);
  });

  for (const [name, status] of [['Gus', 201], ['Hal', 524]]) {
    await t.test(`a pledge whose answer ${status} is unreadable is not refused`, async () => {
      const guest = await room.operator.invite(name, null);
      await desk.go(room.at('orders'));
      await desk.part('[name="bidder"]').focus();
      await desk.page.route('**/orders', async (route) => {
        if (route.request().method() !== 'POST') return route.fallback();
        await route.fetch();
        return route.fulfill({ status, body: '{"order":' });
      });
      await desk.type(`*100\n${name}\n`);
      await desk.shows('[data-entry]:first-child', name, 'Not confirmed yet', 'not known');
      await desk.page.unrouteAll();
      await desk.shows('[data-entry="counted"]', name);
      assert.equal((await room.invoiceOf(guest)).total, 100);
    });
  }
  assert.deepEqual(room.problems, []);
});

test('a card is charged only a part of its bill', async (t) => {
  const room = await openCardRoom(t, browser());
  await room.api('POST', 'items', { name: 'Roof' });
  const give = (guest, amount) => guest.request('POST', `${room.path}/items/1/orders`, { amount });
  const debtor = async (name, consent, amount) => {
    const guest = await room.operator.invite(name, null);
    await room.saveCard(guest, consent);
    await give(guest, amount);
    return guest;
  };
  const [ann, bob] = [await debtor('Ann', 100, 395), await debtor('Bob', 200, 395)];
  const cai = await debtor('Cai', 500, 40);
  for (const amount of [40, -40]) {
    await room.api('POST', `invoices/${cai.number}/payments`,
      { amount, method: 'cash', reduce_price: false });
  }
  await give(cai, 70);
  const otto = await room.visit('Otto', 'operator',
    `${room.at('checkout')}?party=%23${ann.number}`);

  await t.test('if the desk asks for the agreed part at the checkout', async () => {
    await otto.press('Charge the agreed €100.00');
    await otto.shows('dialog', '€295.00 stays open');
    await otto.confirm('Charge €100.00 to Visa •••• 4242');
    await otto.shows('.bill-balance', '€295.00');
  });

  await t.test('if a refund has reopened the rest, or the operator asks for all agreed parts', async () => {
    await otto.go(room.at('overview'));
    await otto.shows('h2', 'Gala');
    await otto.go(room.at('checkout'));
    await otto.shows('.open-bills', 'Charge 1 saved card', '€70');
    await otto.shows('.party-list', 'Bob', 'Agreed to €200');
    await otto.press('Review');
    await otto.shows('dialog', 'Cai', 'Another €40.00 is open because of', '€70.00');
    await otto.confirm('Cancel');
    await otto.part('[name="agreed"]').check();
    await otto.inspect('agreed-parts');
    await settleOpenBills(otto, 'Charge 2 saved cards: €270');
    await eventually(async () => assert.deepEqual(
      [(await room.invoiceOf(bob)).balance, (await room.invoiceOf(cai)).balance], [195, 40]));
  });
});

test('a winner whose card will be charged is not sent to the desk', async (t) => {
  const room = await openCardRoom(t, browser());
  const { operator } = room;
  await operator.request('PUT', '/api/house', { name: 'Hill School', payment: 'Pay at the desk.' });
  const guest = await operator.invite('Ann', null);
  await room.saveCard(guest);
  const { id } = await operator.createAuction(
    { sale_id: room.sale.id, name: 'Quilt', starting_bid: 10 });
  await guest.placeBid(id, 30);
  await operator.request('POST', `/api/auctions/${id}/close`, {});
  const ann = await room.visitAs(guest, `#/auctions/${id}`);
  await ann.shows('.standing', 'You won: €30.');
  await ann.follow('See the bill');
  await ann.shows('.own-paper', 'The house will charge this to Visa');
  assert.doesNotMatch(await ann.part('.own-paper').textContent(), /at the desk/);
});

test('a won lot leads to the bill if the sale takes cards', async (t) => {
  const room = await openCardRoom(t, browser());
  const { operator } = room;
  const guest = await operator.invite('Ann', null);
  const { id } = await operator.createAuction(
    { sale_id: room.sale.id, name: 'Quilt', starting_bid: 10 });
  await guest.placeBid(id, 30);
  await operator.request('POST', `/api/auctions/${id}/close`, {});
  const ann = await room.visitAs(guest, `#/auctions/${id}`);
  await ann.shows('.standing', 'You won: €30. See the bill');
  await ann.follow('See the bill');
  await ann.shows('main', 'Pay €30');
});

test('a guest', async (t) => {
  const room = await openCardRoom(t, browser());
  const { fake, sale: { id } } = room;
  await room.operator.request('PATCH', room.path, { fees: { premium: [{ percent: 20 }] } });
  await room.api('POST', 'items', { name: 'Dinner', price: 75, tax_percent: 19 });
  const ann = await room.visit('Ann', 'bidder', `#/sales/${id}/give`, 1_000);
  t.afterEach(() => ann.page.keyboard.press('Escape'));

  await t.test('sees the total with tax before she buys', async () => {
    await ann.press('Buy');
    await ann.shows('.order-view', '€89.25', 'includes €14.25 of tax', 'Buy for €89.25');
    await ann.inspect('buy-with-tax');
    await ann.fill({ quantity: '2' });
    await ann.press('Buy for €178.50');
    await ann.shows('.item-card', '€89.25 including tax', 'bought 2 for €178.50');
    assert.equal((await room.invoiceOf(ann)).total, 178.5);
  });

  await t.test('sees the total of the button that bids', async () => {
    const lot = await room.operator.createAuction(
      { sale_id: id, name: 'Vase', starting_bid: 100, increments: 10 });
    await ann.go(`#/auctions/${lot.id}`);
    await ann.shows('.bid-bar', 'Bid €100', '€120 with');
  });

  await t.test('is told that no card was saved only if Stripe says so', async () => {
    await ann.go(`#/sales/${id}/card`);
    await ann.press('Agree and save a card');
    await ann.follow('Back');
    await ann.shows('.card-view', 'No card was saved');
    await ann.press('Agree and save a card');
    await ann.page.getByLabel('Card number').fill('4242424242424242');
    fake.faults['sessions.retrieve'] = Array(1_000).fill(500);
    await ann.press('Save card');
    await ann.shows('.card-view', 'not known yet whether your card was saved');
    fake.faults = {};
    await ann.shows('.card-view', 'You have agreed', 'Visa •••• 4242');
  });

  await t.test('is not asked to pay an order again while its result is unknown', async () => {
    await ann.go(`#/sales/${id}/give`);
    await ann.press('Buy');
    await ann.page.getByLabel('Pay now by card').check();
    await ann.press('Buy for €89.25');
    await ann.page.route('**/card/check', (route) => route.abort());
    await ann.press('Pay');
    await ann.shows('.items-view', 'do not pay again');
    await expectCount(ann.part('.held-order'), 0);
    await ann.page.unrouteAll();
    await ann.shows('.items-view', 'You have paid for');
  });
  assert.deepEqual(room.problems.filter((one) => !one.includes(`${fake.url}/pay/`)), []);
});
