// Unusual entries at the checkout and in a paddle raise, and requests that fail half way.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import {
  chooseMethod, chooseOnLine, openBill, PAY, STATUS, typeAmount,
} from '../harness/checkout_page.mjs';
import { launchBrowser } from '../harness/dashboard_page.mjs';
import { eventually, expectCount, expectEqual, SLOWNESS } from '../harness/expect.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';
import { startFakeStripe } from '../servers/fake_stripe.mjs';

const timeout = 90_000 * SLOWNESS;
const ENTRIES = 'ol.order-rows';

let browser;
before(async () => { browser = await launchBrowser(); });
after(() => browser?.close());

function scenario(name, run, locale = 'en-GB') {
  test(name, { timeout }, async (t) => {
    const room = await GalaRoom.open(t, browser, locale);
    await room.api('POST', 'open', {});
    await run(room, room.texts);
  });
}

async function debtor(room, name, paddle, amount) {
  const guest = await room.seat(name, paddle);
  await room.api('POST', `invoices/${guest.number}/lines`, { kind: 'charge', amount });
  return guest;
}

async function billOf(room, { number }) {
  const { invoice } = await room.api('GET', `invoices/${number}`);
  return {
    lines: invoice.lines.map(({ kind, amount }) => `${kind} ${amount}`),
    payments: invoice.payments.map(({ amount }) => amount), documents: invoice.documents.length,
  };
}

async function atCheckout(room, role = 'clerk', page = 'checkout') {
  const desk = await room.visit('Cleo', role, `#/operators/${page}?sale=${room.sale.id}`);
  await desk.part('.party-list tbody tr').first().waitFor();
  return Object.assign(desk, {
    async find(paddle, name) {
      await openBill(desk.page, paddle);
      await desk.shows('.party-panel h3', name);
    },
    async handOver(paddle, name, amount) {
      await desk.find(paddle, name);
      await typeAmount(desk.page, amount);
      await desk.type('\n');
      await desk.dialog.waitFor();
    },
  });
}

// The server gets the next write and its repetition, but the page gets no answers.
function loseAnswers({ page }, url) {
  return page.route(url, (route) => route.fetch().then(() => route.abort()), { times: 2 });
}

async function atPaddleRaise(room) {
  const desk = await room.visit('Cleo', 'clerk', '#/operators/orders');
  await desk.part('[name="bidder"]:focus').waitFor();
  return desk;
}

const expectRaised = (room, total) => eventually(async () => {
  assert.equal((await room.api('GET', 'items/1')).item.total, total);
});

scenario('a paddle in the amount field is not booked', async (room, { checkout }) => {
  const ann = await debtor(room, 'Ann', '103', 300);
  const bob = await debtor(room, 'Bob', '104', 40);
  const desk = await atCheckout(room);
  await desk.handOver('103', 'Ann', 104);
  await desk.inspect('paddle-as-amount');
  await desk.type('\n');
  await expectCount(desk.page.locator('dialog'), 0); // it is removed when the form has its answer
  await desk.part('[name="amount"]:focus').waitFor();
  await desk.type('\n');
  await desk.confirm(checkout.openInstead({ name: 'Bob (Paddle 104)' }));
  await desk.shows('.party-panel h3', 'Bob');
  await desk.part(`${PAY}:focus`).waitFor();
  await desk.type('\n');
  await desk.shows(STATUS, '€40.00 taken from Bob');
  assert.deepEqual(await billOf(room, ann), { lines: ['charge 300'], payments: [], documents: 0 });
  assert.deepEqual((await billOf(room, bob)).payments, [40]);

  await desk.handOver('103', 'Ann', 104);
  await desk.confirm('Take €104.00 in cash');
  await desk.shows(STATUS, '€104.00 taken from Ann');
  await desk.shows('.bill-balance', '€196.00');
  await typeAmount(desk.page, '50.00');
  await desk.type('\n');
  await desk.shows('.bill-balance', '€146.00');
});

scenario('a paddle in the amount field is not paid out', async (room, { checkout }) => {
  const [cora, bob] = [await room.seat('Cora', '103'), await room.seat('Bob', '104')];
  const lot = await room.operator.createAuction(
    { name: 'Vase', starting_bid: 20, sale_id: room.sale.id, seller: `#${cora.number}` });
  await bob.placeBid(lot.id, 300);
  await room.api('POST', 'close', {});
  await room.api('POST', `invoices/${bob.number}/payments`, { amount: 300, method: 'cash' });
  const desk = await atCheckout(room, 'operator', 'consignors');
  await desk.handOver('103', 'Cora', 104);
  await desk.shows('dialog', 'Gets €300.00', 'Pay out €104.00');
  await desk.confirm(checkout.openInstead({ name: 'Bob (Paddle 104)' }));
  await desk.shows('.party-panel h3', 'Bob');
  assert.deepEqual((await room.api('GET', `statements/${cora.number}`)).statement.payouts, []);
});

scenario('a rounded amount is one donation and one payment', async (room, { checkout }) => {
  const ann = await debtor(room, 'Ann', '71', 92.1);
  const donate = checkout.donateRest({ amount: room.money(7.9) });
  const desk = await atCheckout(room);
  await loseAnswers(desk, '**/payments');
  await desk.handOver('71', 'Ann', 100);
  await desk.inspect('round-up');
  await desk.confirm(donate);
  await desk.page.locator('.papers').waitFor({ state: 'attached' });
  assert.deepEqual(await billOf(room, ann),
    { lines: ['charge 92.1', 'donation 7.9'], payments: [100], documents: 1 });
}, 'de-DE');

scenario('two presses settle a bill, and only a buyer at the desk collects', async (room, texts) => {
  const { checkout } = texts;
  const guests = [];
  for (const [name, paddle] of [['Ann', '71'], ['Bob', '72'], ['Cy', '73'], ['Dee', '74']]) {
    const lot = await room.operator.createAuction(
      { name: 'Vase', starting_bid: 10, sale_id: room.sale.id });
    guests.push(await room.seat(name, paddle));
    await guests.at(-1).placeBid(lot.id, 20);
  }
  await room.api('POST', 'close', {});
  const expectCollected = (...wanted) => eventually(async () => {
    const { invoices } = await room.api('GET', 'invoices');
    assert.deepEqual(invoices.filter(({ lines }) => lines[0].collected_at).map(({ name }) => name),
      wanted);
  });
  const desk = await atCheckout(room);
  await desk.find('72', 'Bob');
  await desk.type('71\n'); // a paddle that is typed on an open bill goes to the search
  await desk.shows('.party-panel', 'Ann', 'Take €20.00 in cash', checkout.willCollect);
  assert.equal(await desk.part('.party-list').count(), 0);
  await desk.type('\n');
  await desk.shows(STATUS, 'taken from Ann');
  await expectCollected('Ann');

  await desk.find('72', 'Bob');
  await chooseMethod(desk.page, 'transfer');
  await desk.shows('.payment-form', checkout.wontCollect);
  await desk.press('Record €20.00 as paid by transfer');
  await desk.shows(STATUS, 'taken from Bob');
  await expectCollected('Ann');
  await chooseOnLine(desk.page, 'Vase', checkout.markCollected);
  await expectCollected('Ann', 'Bob');

  await desk.find('73', 'Cy');
  await chooseOnLine(desk.page, 'Vase', checkout.giveDiscount);
  await desk.fill({ amount: '5' });
  await desk.confirm(texts.account.save);
  await desk.shows('.bill-balance', '€15.00');
  await desk.press(checkout.withAnother);
  await desk.part('[name="second"]:focus').waitFor();
  await desk.type('74\n');
  await desk.confirm('Take €35.00 in cash');
  await expectCollected('Ann', 'Bob', 'Cy', 'Dee');
  assert.deepEqual((await billOf(room, guests[3])).payments, [20]);
  await desk.press('4 of 4 bills are paid · €0 is open');
  await expectCount(desk.part('.party-list tbody tr'), 4);
});

scenario('a commercial sale offers no donation', async (room, { checkout }) => {
  await room.operator.request('PATCH', `/api/sales/${room.sale.id}`,
    { fees: { premium: [{ percent: 15 }] } });
  const lot = await room.operator.createAuction(
    { name: 'Vase', starting_bid: 20, sale_id: room.sale.id });
  await (await room.seat('Ann', '71')).placeBid(lot.id, 80);
  await room.api('POST', 'close', {});
  const desk = await atCheckout(room);
  await desk.handOver('71', 'Ann', 100);
  await expectEqual(() => desk.dialog.getByRole('button').allInnerTexts(),
    ['Cancel', checkout.secondBill]);
});

scenario('one payment settles two bills, each once', async (room, { checkout }) => {
  const [ann, bob] = [await debtor(room, 'Ann', '71', 60), await debtor(room, 'Bob', '72', 90)];
  const desk = await atCheckout(room);
  await desk.handOver('71', 'Ann', 160);
  await desk.press(checkout.secondBill);
  await desk.part('[name="second"]:focus').waitFor();
  await desk.type('71\n');
  await desk.shows('dialog', checkout.sameGuest);
  await desk.inspect('second-guest');
  await desk.type('72\n');
  await desk.shows('dialog', 'Ann', '€60.00', 'Bob', '€90.00', '€10.00 is left over');
  await desk.shows('dialog :focus', 'Cancel');
  await desk.inspect('two-bills');
  await loseAnswers(desk, '**/payments');
  await desk.confirm('Take €150.00 in cash');
  await desk.shows(STATUS, '€60.00 taken from Ann', '€90.00 taken from Bob');
  await expectCount(desk.page.locator('.papers .letter'), 2);
  assert.deepEqual([await billOf(room, ann), await billOf(room, bob)], [
    { lines: ['charge 60'], payments: [60], documents: 1 },
    { lines: ['charge 90'], payments: [90], documents: 1 },
  ]);
});

scenario('Undo takes back a cheque for two bills with its donation', async (room, { checkout }) => {
  await room.api('POST', 'items', { name: 'Roof' });
  const [ann, bob] = [await debtor(room, 'Ann', '71', 92), await debtor(room, 'Bob', '72', 50)];
  const desk = await atCheckout(room);
  await desk.find('71', 'Ann');
  await chooseMethod(desk.page, 'cheque');
  const day = new Date(Date.now() - 3 * 86_400_000).toISOString().slice(0, 10);
  await desk.fill({ received_on: day });
  await typeAmount(desk.page, 150);
  await desk.type('\n');
  await desk.press(checkout.secondBill);
  await desk.part('[name="second"]:focus').waitFor();
  await desk.type('72\n');
  await desk.shows('dialog', checkout.leftOverToRepay({ amount: '€8.00' }), checkout.receivedOn);
  await desk.part('[name="donates"]').check();
  await desk.inspect('two-bills-and-donation');
  await desk.confirm('Record €150.00 as paid by cheque');
  await desk.shows(STATUS, checkout.donationAdded({ amount: '€8.00' }));
  assert.deepEqual((await billOf(room, bob)).payments, [50]);

  await chooseOnLine(desk.page, 'Cheque', checkout.undo);
  await desk.shows('dialog', '€100.00', '€50.00', 'Bob', checkout.undoPayment);
  await desk.confirm('Undo');
  await desk.shows(STATUS, 'The entry of €100.00 (Cheque) for', 'is undone.');
  assert.deepEqual((await billOf(room, bob)).payments, [50, -50]);
  const { lines, payments } = await billOf(room, ann);
  assert.deepEqual([lines, payments], [['charge 92'], [100, -100]]);
  await desk.shows('.party-details', 'Entry cancelled');
  assert.equal(await desk.page.locator('[name="undo"]').count(), 0);
  await desk.type('72\n');
  await desk.shows('.party-head', 'Bob');
});

test('a guest whose name is the number of an account pays her own bill', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB', { ACCESS: 'open' });
  const ann = await debtor(room, 'Ann', '71', 60);
  await room.api('POST', 'items', { name: 'Roof' });
  await room.api('POST', 'items/1/orders', { bidder: String(ann.number), amount: 25 });
  const desk = await atCheckout(room);
  await desk.part(`[name="party-${ann.number}"]`).click();
  await desk.press('Take €25.00 in cash');
  await desk.shows(STATUS, '€25.00 taken from');
  assert.deepEqual((await billOf(room, ann)).payments, []);
});

scenario('a cheque is recorded with the day of its arrival', async (room, { checkout }) => {
  const ann = await debtor(room, 'Ann', '71', 60);
  const dayIn = (days) => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);
  const desk = await atCheckout(room);
  await desk.find('71', 'Ann');
  const field = desk.part('[name="received_on"]');
  assert.equal(await field.isVisible(), false);
  await chooseMethod(desk.page, 'cheque');
  await typeAmount(desk.page, '45.00');
  await field.fill(dayIn(3));
  await field.press('Enter');
  await desk.shows('[name="received_on"] ~ .field-problem', checkout.receivedWanted);
  const day = dayIn(-5);
  await field.fill(day);
  await desk.inspect('cheque');
  await field.press('Enter');
  await desk.shows(STATUS, '€45.00');
  const { invoice } = await room.api('GET', `invoices/${ann.number}`);
  assert.deepEqual(invoice.payments.map((one) => one.received_on), [day]);
});

test('a ticket is refunded out of its own card payment', { timeout }, async (t) => {
  const stripe = await startFakeStripe();
  t.after(() => stripe.close());
  const room = await GalaRoom.open(t, browser, 'en-GB', stripe.env);
  await room.api('POST', 'open', {});
  const ann = await room.seat('Ann', '71');
  const payments = [];
  for (const [fields, amount] of [[{ name: 'Ticket', price: 75 }, 75], [{ name: 'Roof' }, 500]]) {
    const { item } = await room.api('POST', 'items', fields);
    const { url } = await ann.request('POST', `/api/sales/${room.sale.id}/items/${item.id}/orders`,
      { amount, pay_now: true });
    payments.push(stripe.pay(url));
    await eventually(async () => {
      const { invoice } = await room.api('POST', `invoices/${ann.number}/checkout/check`, {});
      assert.equal(invoice.payments.length, payments.length);
    });
  }
  const { paying } = room.texts;
  const desk = await room.visit('Cleo', 'clerk',
    `#/operators/checkout?sale=${room.sale.id}&party=%23${ann.number}`);
  await desk.chooseMore(paying.refund);
  await desk.part('[name="reduced"]').selectOption('0');
  await desk.fill({ quantity: '1' });
  await desk.confirm(paying.refund);
  await desk.shows(STATUS, paying.refunded({ amount: '€75.00' }));
  assert.deepEqual(stripe.refunds.map((one) => one.payment_intent), [payments[0]]);
});

scenario('a pledge that was given by phone is a duplicate', async (room, { orders }) => {
  await room.api('POST', 'items', { name: 'Roof' });
  const ann = await room.seat('Ann', '71');
  for (const amount of [250, 50]) {
    await ann.request('POST', `/api/sales/${room.sale.id}/items/1/orders`, { amount });
  }
  const desk = await atPaddleRaise(room);
  await desk.type('*100\n71\n*250\n71\n');
  await desk.shows(ENTRIES, orders.duplicate, orders.givenByPhone);
  await expectRaised(room, 400);
  await desk.type('+\n*50\n17\n');
  await expectRaised(room, 650);
  await desk.press(`${orders.assign}: Paddle 17, €50.00`);
  await desk.type('71\n');
  await desk.shows('dialog', orders.givenByPhone);
  await desk.confirm(orders.assign);
  await expectRaised(room, 700);
});

scenario('a pledge that a clerk may not enter is kept', async (room, { orders }) => {
  await room.api('POST', 'items', { name: 'Roof' });
  await room.operator.request('PATCH', `/api/accounts/${room.operator.number}`, { paddle: '70' });
  const desk = await atPaddleRaise(room);
  await desk.type('*250\n70\n70\ncleo\n');
  await desk.shows(ENTRIES, 'Cleo', orders.keptForOthers, 'Olga', orders.duplicate, 'Olga',
    orders.keptForOthers);
  await desk.inspect('kept-pledge');
  const otto = await room.visit('Otto', 'operator', '#/operators/orders');
  await otto.press(`${orders.assign}: Paddle 70, €250.00`);
  await otto.type('70\n');
  await expectRaised(room, 250);
});

scenario('a level without its star is a question that later entries wait for', async (room) => {
  await room.api('POST', 'items', { name: 'Roof', levels: [500, 250, 100] });
  for (const paddle of ['71', '72', '73', '80', '100']) await room.seat(`Guest ${paddle}`, paddle);
  const desk = await atPaddleRaise(room);
  desk.page.removeAllListeners('dialog');
  desk.page.on('dialog', (question) => question.accept()); // whether to leave the page
  const expectGifts = (amounts) => eventually(async () => {
    const { orders } = await room.api('GET', 'items/1/orders');
    assert.deepEqual(orders.map(({ amount }) => amount), amounts);
  });
  const LEVEL = '.item-levels [aria-pressed="true"]';
  await desk.type('*500\n71\n80\n250\n72\n71\n-\n73\n100\n');
  await desk.shows('.level-question', 'Is 250 the new level');
  await desk.shows(LEVEL, '€500');
  await expectCount(desk.part('[data-entry="held"]'), 2);
  await expectGifts([500, 500]);
  await desk.inspect('level-question');
  await desk.type('*\n');
  await desk.shows(LEVEL, '€250');
  await desk.shows('.level-question', 'Is 100 the new level');
  await desk.type('/\n71\n');
  await expectGifts([500, 500, 250, 250, 250, 250]);

  // A round number that is nobody's paddle. The question survives a reload, and its answer does
  // not reach past the next level.
  await desk.type('40\n-\n75\n72\n*20\n73\n');
  await expectCount(desk.part('[data-entry="held"]'), 2);
  await desk.page.reload();
  await desk.press('Level €75');
  await expectGifts([500, 500, 250, 250, 250, 250, 75, 20]);

  // Setting the level answers the question, unless entries came in between.
  const { promise: asked, resolve: sendResponses } = Promise.withResolvers();
  await desk.page.route('**/orders', async (route) => {
    const response = await route.fetch();
    await asked;
    await route.fulfill({ response });
  });
  await desk.type('*500\n100\n*100\n72\n250\n73\n*250\n');
  await expectGifts([500, 500, 250, 250, 250, 250, 75, 20, 100]);
  await desk.page.evaluate(() => { location.hash = '#/operators/guest_import'; });
  await desk.shows('dialog', '3 entries are still waiting');
  sendResponses();
  await desk.shows('dialog', '2 entries are still waiting');
  await desk.confirm('Cancel');
  await desk.press('Paddle 250');
  await expectGifts([500, 500, 250, 250, 250, 250, 75, 20, 100, 100, 100]);
});

scenario('unconfirmed pledges survive a reload and count once', async (room, { orders }) => {
  await room.api('POST', 'items', { name: 'Roof' });
  for (const paddle of ['71', '72', '73']) await room.seat(`Guest ${paddle}`, paddle);
  const desk = await atPaddleRaise(room);
  desk.page.removeAllListeners('dialog');
  desk.page.on('dialog', (question) => question.accept()); // whether to leave the page
  // The first pledge arrives without an answer, and the others wait behind it.
  await desk.page.route('**/orders', (route) => (
    route.request().method() === 'POST' ? route.fetch() : route.fallback()));
  await desk.type('*100\n71\n72\n72\n+\n73\n-\n');
  await expectRaised(room, 100);
  await desk.page.route(/\/orders(\?|$)/, (route) => route.abort());
  await desk.page.reload();
  await desk.shows(ENTRIES, '73', orders.undoUnsent);
  await desk.page.unrouteAll({ behavior: 'ignoreErrors' });
  await desk.page.reload();
  await desk.shows(ENTRIES, 'Guest 73', orders.undone);
  await expectCount(desk.part('[data-entry="counted"]'), 3);
  await expectRaised(room, 300);
  await desk.page.reload();
  await desk.part('[name="bidder"]').waitFor();
  await expectCount(desk.part('[data-entry]'), 0);
});

scenario('a deposit without a purchase can be printed', async (room, { paying, checkout }) => {
  await debtor(room, 'Bob', '72', 10);
  await room.seat('Ann', '71');
  const desk = await atCheckout(room);
  await desk.find('71', 'Ann');
  await desk.chooseMore(paying.deposit);
  await desk.fill({ amount: '500' });
  await desk.confirm(checkout.record);
  await desk.chooseMore('Print');
  await desk.page.emulateMedia({ media: 'print' });
  await desk.shows('.papers', 'Hill School', 'Ann', paying.depositPaper, 'Cash', '€500.00');
});

scenario('the paddle of a merged account finds its bill', async (room) => {
  const [ann, twin] = [await room.seat('Ann', '71'), await debtor(room, 'Annie', '72', 200)];
  const [bob, second] = [await room.seat('Bob', '73'), await debtor(room, 'Bobby', '74', 30)];
  await room.api('POST', `invoices/${twin.number}/payments`, { amount: 200, method: 'cash' });
  await room.api('POST', 'invoices/issue', {});
  await room.api('POST', 'close', {});
  for (const [from, { number: into }] of [[twin, ann], [second, bob]]) {
    await room.operator.request('POST', `/api/accounts/${from.number}/merge`, { into });
  }
  const desk = await atCheckout(room);
  for (const paddle of ['72', '71']) {
    await desk.find(paddle, 'Ann');
    await desk.shows('.party-details', '€200.00');
    await desk.find('74', '73 Bob'); // an unpaid bill moves with the merge
    await desk.shows('.bill-balance', 'To pay €30.00');
  }
});

scenario('a slip that gets another guest’s name has a note', async (room, { account }) => {
  await room.seat('Ann Lee', '71');
  const [{ number }] = await room.operator.makeCards(1);
  const desk = await room.visit('Cleo', 'clerk', '#/operators/people');
  await desk.part(`[name="account-${number}"]`).click();
  await desk.fill({ name: 'lee, ann' });
  await desk.press(account.save);
  await desk.shows('dialog .form-status', account.saved, 'Ann Lee', '71');
});

scenario('a missing tax number matters only with tax', async (room, { checkout }) => {
  await room.operator.request('PUT', '/api/house', { address: null, tax_number: null });
  const ann = await debtor(room, 'Ann', '71', 60);
  const desk = await atCheckout(room);
  const expectOnlyAddressLacks = async (part) => {
    await desk.shows(part, checkout.lacksHouseAddress);
    assert.doesNotMatch(await desk.part(part).innerText(), /tax number/);
  };
  await desk.chooseMore(checkout.issueAll);
  await expectOnlyAddressLacks('dialog');
  await desk.confirm('Cancel');
  await desk.find('71', 'Ann');
  await expectOnlyAddressLacks('.party-details');
  await room.api('POST', `invoices/${ann.number}/lines`,
    { kind: 'shipping', amount: 10, tax_percent: 20 });
  await desk.shows('.party-details', checkout.lacksTaxNumber);
});
