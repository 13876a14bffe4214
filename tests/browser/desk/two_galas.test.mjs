// A gala gives last year's paddles to other guests. The console, the paddle raise and the checkout
// bill the right guests, although their clerks make slips.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { PAY } from '../harness/checkout_page.mjs';
import { launchBrowser } from '../harness/dashboard_page.mjs';
import { eventually, expectValue, SLOWNESS } from '../harness/expect.mjs';
import { Account } from '../houses/account.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';
import { ACTS } from '../houses/live_room.mjs';

const PADDLE_OF_OPERATOR = '900';
const LAST_YEAR = [['Ann Lee', '101'], ['Bob Ray', '103'], ['Nadia Fox', '104'],
  ['Cy Dunn', '150']];
const THIS_YEAR = [['Dee Park', '101'], ['Cy Dunn', '103'], ['Nadia Fox', '150'],
  ['Ann Lee', '104']];

let browser;
before(async () => { browser = await launchBrowser(); });
after(() => browser?.close());

const pageOf = (room, key) => `#/operators/sales/${room.sale.id}/${key}`;
const openWork = async (room) => (await room.api('GET', 'open_work')).open_work;
const withPaddle = async (room,
  paddle) => (await room.api('GET', `guests?paddle=${paddle}`)).guests[0];

async function lotOf(room, name) {
  const { auctions } = await room.operator.request('GET', `/api/auctions?sale_id=${room.sale.id}`);
  return auctions.find((lot) => lot.name === name);
}

async function importGuests(room, office, guests) {
  await office.go(pageOf(room, 'guest_import'));
  const form = office.page.locator('#guest-import');
  await eventually(async () => assert.equal(await form.getByLabel('Limit').inputValue(), '500'));
  await office.fill({ limit: '200' });
  await office.shows('.field-warning', 'A new roof', '€250.00');
  await office.fill({ limit: '1000' });
  const lines = ['Name,Paddle,Table',
    ...guests.map(([name, paddle], i) => `${name},${paddle},${i + 1}`)];
  await form.getByLabel('Choose files').setInputFiles(
    { name: 'guests.csv', mimeType: 'text/csv', buffer: Buffer.from(lines.join('\n')) });
  await office.press(room.texts.importing.addGuests({ count: guests.length }), form);
  await eventually(async () => {
    const { guests: listed } = await room.api('GET', 'guests');
    assert.deepEqual(
      listed.filter(({ paddle }) => paddle).map(({ name, paddle }) => [name, paddle]).sort(),
      [...guests].sort());
    const { sale } = await room.operator.request('GET', `/api/sales/${room.sale.id}`);
    assert.equal(sale.guest_limit, 1_000);
  });
  await room.api('PATCH', 'guests',
    { guests: [{ account: room.operator.number, paddle: PADDLE_OF_OPERATOR }] });
}

async function phoneOf(room, paddle) {
  const { account } = await withPaddle(room, paddle);
  const { link } = await room.operator.request('POST', '/api/links', { account });
  return Account.join(room.server, link, '');
}

function withKeys(clerk) {
  const ready = () => clerk.page.locator('.live-console[data-ready="true"]').waitFor();
  return Object.assign(clerk, {
    async keys(keys) {
      await ready();
      for (const key of keys) await clerk.page.keyboard.press(key === '\x1b' ? 'Escape' : key);
      await ready();
    },
    // The server gets these keys only after meanwhile() has run.
    async keysAhead(keys, meanwhile) {
      const { promise: released, resolve: release } = Promise.withResolvers();
      await clerk.page.route(ACTS, (route) => released.then(() => route.fallback()));
      await clerk.page.keyboard.type(keys);
      await meanwhile();
      release();
      await ready();
    },
  });
}

// Paddle 101 wins the vase online for 100, and 103 the trip in the room for 100. The wine is
// knocked down to 104 for 100, and the clerk does not finish it.
async function callLots(room, clerk, phone, names) {
  await clerk.shows('.live-guide', ' N ');
  await clerk.keys('n');
  const vase = await lotOf(room, 'Vase');
  await clerk.keysAhead(' w', () => phone.placeBid(vase.id, 100));
  await clerk.keys('9000\n');
  await clerk.shows('.live-halt', '€9,000', 'Not entered: Warning');
  await clerk.keys('\x1b');
  await clerk.shows('.live-console', `Paddle 101, ${names[101]}`);
  await clerk.keys('s');
  await clerk.keys('103\n');
  await clerk.keys('\nn');
  await clerk.shows('.live-halt', names[101], '103');
  await clerk.keys('\x1bn');

  await clerk.keys(' s103\n');
  await clerk.keys('150\n');
  await clerk.keys('\n');
  await clerk.shows('.live-halt', names[103], '150');
  await clerk.keys('\x1b');
  await clerk.typeAtOnce('Nad');
  await clerk.keys('ia\n');
  await clerk.shows('.live-halt', names[103], 'Nadia');
  await clerk.keys('\x1bn');

  await clerk.keys(' s104\n');
  await clerk.shows('.live-guide', `${names[104]} (Paddle 104)`);
}

// 101 gives 250 by phone, and is reported too. 103, the operator and an unknown paddle pledge 250.
async function raisePaddles(room, spotter, phone) {
  await phone.request('POST', `/api/sales/${room.sale.id}/items/1/orders`, { amount: 250 });
  await spotter.part('[name="bidder"]:focus').waitFor();
  await spotter.type('*250\n101\n');
  await spotter.shows('ol.order-rows', room.texts.orders.givenByPhone);
  await spotter.page.route('**/orders', (route) => (
    route.request().method() === 'POST' ? route.abort() : route.fallback()));
  await spotter.type(`103\n${PADDLE_OF_OPERATOR}\n777\n`);
  await spotter.shows('ol.order-rows', '777', PADDLE_OF_OPERATOR);
  const address = spotter.page.url();
  await spotter.page.goto('about:blank');
  await spotter.page.unrouteAll();
  await spotter.page.goto(address);
  await eventually(async () => {
    const { orders } = await room.api('GET', 'items/1/orders');
    assert.deepEqual(orders.map(({ paddle }) => paddle),
      [undefined, undefined, PADDLE_OF_OPERATOR, '777']);
  });
}

// A guest walks in late, and gets the paddle under which she has pledged.
async function addWalkIn(room, door, name) {
  await door.go(pageOf(room, 'guests'));
  await door.press('Add a guest');
  await eventually(
    async () => assert.equal(await door.dialog.getByLabel('Limit').inputValue(), '1000'));
  await door.fill({ name, paddle: '777' });
  await door.confirm('Add a guest');
  await door.shows('.guest-card', '777', name);
}

async function assignPledges(room, office) {
  await office.go(pageOf(room, ''));
  await office.shows('.open-work', 'Wine', 'paddle 104', '2 pledges', '€500');
  await office.go(pageOf(room, 'orders'));
  for (const paddle of [PADDLE_OF_OPERATOR, '777']) {
    await office.page.getByRole('button', { name: new RegExp(`^Assign.*${paddle}`) }).click();
    await office.dialog.getByLabel('Bidder').fill(paddle);
    await office.confirm(room.texts.orders.assign);
  }
}

async function takePayments(room, cashier, names) {
  const find = async (paddle) => {
    await cashier.fill({ party: paddle });
    await cashier.type('\n');
    await cashier.shows('.party-panel h3', names[paddle]);
  };
  const take = async (paddle, amount) => {
    await cashier.part(`${PAY}:focus`).waitFor();
    await cashier.type('\n');
    await cashier.shows('.party-panel', `${room.money(amount)} taken from ${names[paddle]}`);
  };
  await cashier.go(pageOf(room, 'checkout'));
  await find('103');
  await cashier.part(`${PAY}:focus`).waitFor();
  await cashier.type('104\n');
  await cashier.shows('.party-panel', names[104], 'knocked down');
  await cashier.press('Finish the lot');
  await cashier.shows('.bill-balance', '€100.00');
  await cashier.part(PAY).focus();
  await take('104', 100);
  for (const [paddle, amount] of [['103', 350], ['101', 350], ['777', 250]]) {
    await find(paddle);
    await take(paddle, amount);
  }
}

// Each guest of last year has bought a lot or given, and has paid. Returns the bills.
async function prepareLastYear(room) {
  await room.api('POST', 'items', { name: 'A new roof', levels: [250] });
  const lots = [];
  for (const name of ['Vase', 'Trip', 'Wine']) {
    lots.push(await room.operator.createAuction(
      { name, starting_bid: 100, live: true, sale_id: room.sale.id }));
  }
  await room.api('POST', 'open', {});
  for (const [i, [name, paddle]] of LAST_YEAR.entries()) {
    const [{ number: account }] = await room.operator.makeCards(1, 1_000);
    await room.operator.request('PATCH', `/api/accounts/${account}`, { name });
    await room.api('PATCH', 'guests', { guests: [{ account, paddle, table: '1' }] });
    const bidder = `#${account}`;
    await room.api('POST', 'items/1/orders', { bidder, amount: 250 });
    for (const act of lots[i] ? [['open'], ['floor', { amount: 100 }], ['sell', { bidder }], ['finish']] : []) {
      await room.operator.act(lots[i].id, ...act);
    }
    await room.api('POST', `invoices/${account}/payments`,
      { amount: lots[i] ? 350 : 250, method: 'cash' });
  }
  await room.api('POST', 'close', {});
  return (await room.api('GET', 'invoices')).invoices;
}

async function copySale(room, office) {
  await office.go(pageOf(room, 'edit'));
  await office.unfold();
  await office.fill({ name: 'Not saved' });
  await office.page.goBack();
  await office.page.goForward();
  await expectValue(office.part('[name="name"]'), 'Not saved');
  await office.go(pageOf(room, ''));
  await office.chooseMore(room.texts.staff.copy);
  await office.dialog.getByLabel(room.texts.staff.name).fill('Gala next year');
  await office.confirm(room.texts.staff.makeCopy);
  room.sale = (await room.operator.request('GET', '/api/sales')).sales.at(-1);
  await office.page.waitForURL(`**/${room.sale.id}`);
  assert.equal(room.sale.listed, false);
  assert.deepEqual(new Set((await room.api('GET', 'guests')).guests.map(({ table }) => table)),
    new Set([null]));
}

test('a gala with last year’s paddles bills the right guests, and leaves no work open', {
  timeout: 120_000 * SLOWNESS,
}, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const lastYear = { sale: room.sale, bills: await prepareLastYear(room) };
  const office = await room.visit('Otto', 'operator', pageOf(room, ''));
  await copySale(room, office);
  await importGuests(room, office, THIS_YEAR);
  await room.api('POST', 'open', {});

  const names = { ...Object.fromEntries(THIS_YEAR.map(([name, paddle]) => [paddle, name])),
    777: 'Finn Oak' };
  const phone = await phoneOf(room, '101');
  const clerk = withKeys(await room.visit('Cleo', 'clerk', pageOf(room, 'live')));
  const spotter = await room.visit('Sam', 'clerk', pageOf(room, 'orders'));
  spotter.page.removeAllListeners('dialog');
  spotter.page.on('dialog', (dialog) => dialog.accept());
  const cashier = await room.visit('Cass', 'clerk', pageOf(room, ''));
  await Promise.all([
    callLots(room, clerk, phone, names),
    raisePaddles(room, spotter, phone).then(() => addWalkIn(room, cashier, names[777])),
  ]);
  assert.deepEqual((await openWork(room)).map(({ kind, amount }) => [kind, amount]).slice(0, 2),
    [['knocked_down', 100], ['unknown_paddle', 500]]);
  await assignPledges(room, office);
  await takePayments(room, cashier, names);
  await room.api('POST', `invoices/${room.operator.number}/payments`,
    { amount: 250, method: 'cash' });
  await room.api('POST', 'close', {});

  const { invoices } = await room.api('GET', 'invoices');
  assert.deepEqual(
    invoices.map(({ paddle, name, total, balance }) => [paddle, name, total, balance]).sort(), [
      ['101', names[101], 350, 0], ['103', names[103], 350, 0], ['104', names[104], 100, 0],
      ['777', names[777], 250, 0], [PADDLE_OF_OPERATOR, 'Olga', 250, 0]]);
  assert.deepEqual(await openWork(room), []);
  const { accounts } = await room.operator.request('GET', '/api/accounts');
  assert.equal(accounts.filter(({ name }) => name === 'Ann Lee').length, 1);
  room.sale = lastYear.sale;
  assert.deepEqual((await room.api('GET', 'invoices')).invoices, lastYear.bills);
});
