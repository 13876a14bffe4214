// Phones, the console and the projector during live lots: bids that cross, and the loss of a leader.

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { test } from 'node:test';

import { eventually, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { launchHouse, LiveRoom, withParts } from '../houses/live_room.mjs';
import { GavelCluster } from '../servers/gavel_cluster.mjs';
import { send } from '../servers/gavel_process.mjs';
import { LateProxy } from '../servers/late_proxy.mjs';

const WITH_PREMIUM = { fees: { premium: [{ percent: 10 }] } };
const { browser, server } = scenarios({ launch: launchHouse });

const projectorOf = async (room, clerk) => (
  withParts(await clerk.openTab(`#/screen?sale=${room.sale.id}`)));

async function slowPhone(t, room, name) {
  const proxy = await LateProxy.to(room.server.dashboardUrl, 700);
  t.after(() => proxy.close());
  return room.phone(name, { url: proxy.url });
}

// Closes the sale, and returns the total of this bidder's bill.
async function finalBill({ operator, sale }, bidder) {
  await operator.request('POST', `/api/sales/${sale.id}/close`, {});
  const path = `/api/sales/${sale.id}/invoices/${bidder.slice(1)}`;
  return (await operator.request('GET', path)).invoice.total;
}

test('the room takes a lot at a phone’s amount, and is quicker than a slow phone', async (t) => {
  const room = await LiveRoom.open(t, browser(), server(), [{ name: 'Clock' }, { name: 'Vase' }], WITH_PREMIUM);
  const rita = await room.seat('Rita', '77');
  const clerk = await room.console();
  const wall = await projectorOf(room, clerk);
  const ann = await room.phone('Ann');
  const bystander = await room.phone('Bob');
  const slow = await slowPhone(t, room, 'Cy');
  await clerk.type('n');
  await clerk.typeAhead(' ', async () => {
    await ann.tap(100);
    await ann.expect('main', /You have it at £100/);
  });
  await clerk.type('r');
  await ann.expect('main', /against you. The room has it at £100/);
  await expectText(ann.notices, /took the room’s bid of £100 instead of yours/);
  await slow.page.route('**/bid', (route) => clerk.type(' ').then(() => route.continue()),
    { times: 1 });
  await slow.tap(110);
  await slow.expect('bidding', /Bid £120.*Your bid of £110 came too late/s);
  await room.expectLot(0, 'ON_BLOCK', 110, '#room');
  await clerk.type('ww');
  await wall.expect('board', /Clock.*£110.*£120.*In the room.*Last call/s);
  await clerk.type('s77\n');
  await bystander.expect('main', /Sold in the room for £110/);
  await clerk.type('n s77\nn');
  assert.equal(await finalBill(room, rita), 231);
  await expectText(wall.page.locator('.screen-raised'), /£210/);
  room.expectNoProblems();
});

test('a guest is called back to his lot, and keeps it after a hammer is taken back', async (t) => {
  const room = await LiveRoom.open(t, browser(), server(), [
    { name: 'Clock' }, { name: 'Hamper', live: false }, { name: 'Chairs' }, { name: 'Vase' },
    { name: 'Rug' },
  ], WITH_PREMIUM);
  const clerk = await room.console();
  const ann = await room.phone('Ann');
  const bob = await room.phone('Bob');

  // Bob leaves a maximum and bids on the timed lot. The banner brings him back.
  await bob.page.getByRole('link', { name: 'Lot 4: Vase' }).click();
  await bob.sale.getByLabel('Your maximum').fill('150');
  await bob.tap(150);
  await expectText(bob.sale, /You lead/);
  await bob.go(`#/auctions/${room.ids[1]}`);
  await expectText(bob.page.locator('h2:visible'), 'Hamper');
  await bob.tap(100);
  await clerk.type('n');
  await expectText(bob.notices, /Coming up: Vase\s+It is 2 lots away/);
  await bob.part('banner').click();
  await clerk.type('pnp');

  // Ann's bid misses the hammer, and the auctioneer takes it after all.
  await clerk.type('n ');
  await bob.expect('main', /You have it at £120/);
  await ann.page.route('**/bid', (route) => clerk.type('s').then(() => route.continue()),
    { times: 1 });
  await ann.tap(130);
  await ann.expect('bidding', /The hammer has fallen/);
  await clerk.expect('news', /^Late bid: £130, Ann/);
  await clerk.type('u');
  await expectText(bob.notices, /The hammer was taken back/);
  await ann.tap(130);
  await clerk.expect('price', '£140');
  await clerk.type('snpn');
  await ann.expect('main', /No further lots/);
  assert.equal(await finalBill(room, bob.bidder), 264);
  room.expectNoProblems();
});

test('“My lots” has a lot as won or lost from the hammer on, until that is taken back', async (t) => {
  const room = await LiveRoom.open(t, browser(), server(), [{ name: 'Clock' }]);
  const [ann, bob] = [await room.phone('Ann'), await room.phone('Bob')];
  const expectGroup = (phone, words) => expectText(
    phone.page.locator('.mine section[data-kind]:visible'), words);
  await room.act(0, 'open');
  await bob.tap(100);
  await ann.tap(110);
  await ann.expect('main', /You have it at £110/);
  for (const phone of [ann, bob]) await phone.go('#/mine');
  await room.act(0, 'sell');
  await expectGroup(ann, /^Yours.*Sold.*Won/s);
  await expectGroup(bob, /^Not won.*Sold.*Lost/s);
  await room.act(0, 'undo');
  await expectGroup(ann, /^You lead.*Live now.*Leading/s);
  await expectGroup(bob, /^You are outbid/);
  room.expectNoProblems();
});

test('a lot is sold although the leader is killed while it is on the block', async (t) => {
  const adminToken = randomUUID();
  const cluster = await GavelCluster.launch({ adminToken });
  t.after(() => cluster.dispose());
  const card = await eventually(() => send('POST', `${cluster.gatewayUrl}/api/accounts`,
    { count: 1, role: 'operator' }, { Authorization: `Bearer ${adminToken}` }));
  cluster.operator = await Account.join(cluster, (await card.json()).accounts[0].link, 'Olga');
  const room = await LiveRoom.open(t, browser(), cluster, [{ name: 'Chairs', units: 6 }], WITH_PREMIUM);
  const clerk = await room.console();
  const wall = await projectorOf(room, clerk);
  const slow = await slowPhone(t, room, 'Cy');
  await clerk.type('n');
  await slow.expect('bidding', /£600, £660 with/);
  await (await room.operator.invite('Ann', null)).placeBid(room.ids[0], 100);
  await clerk.expect('leader', /^Online: Ann/);
  await clerk.ready();

  const leader = (await cluster.status()).nodes.find(({ role }) => role === 'leader');
  await cluster.kill(leader.node_id);
  await clerk.type(' ');
  await eventually(async () => {
    await clerk.type('\n'); // if the election outlasts the page's own attempts
    await room.expectLot(0, 'ON_BLOCK', 110, '#room');
  });
  await slow.tap(120);
  await clerk.expect('leader', /^Online: Cy/);
  await clerk.type('s');
  await slow.expect('main', /Sold to you for £120/);
  await wall.expect('board', /Chairs.*Sold for\s+£120.*6 × £120 = £720/s);
  await clerk.type('n');
  assert.equal(await finalBill(room, slow.bidder), 792);
  await expectText(wall.page.locator('.screen-raised'), /£720/);
  await slow.go('#/mine/purchases');
  await expectText(slow.page.getByRole('main'), /Chairs.*£720\.00.*£792\.00/s);
  room.expectNoProblems();
});
