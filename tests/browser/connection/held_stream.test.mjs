// While the network holds the event stream back, the page polls, and later returns to the stream.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { FOCUS_FROM_LOTS } from '../../../frontend/static/limits.js';
import { eventually, expectCount, expectText, SLOWNESS } from '../harness/expect.mjs';
import { POLL, scenarios } from '../harness/scenarios.mjs';
import { launchHouse, LiveRoom } from '../houses/live_room.mjs';
import { LateProxy } from '../servers/late_proxy.mjs';

const WITHIN_MS = 25_000 * SLOWNESS; // the page tests the stream every 15 s
const { browser, server } = scenarios({ launch: launchHouse });

async function openProxy(t) {
  const proxy = await LateProxy.to(server().dashboardUrl);
  t.after(() => proxy.close());
  return proxy;
}

// Any of the browser's tabs can be the one that has the stream.
async function returnToStream({ page }, release) {
  const resumed = page.context().waitForEvent('request', {
    predicate: (request) => /stream\?.*last_event_id=/.test(request.url()), timeout: WITHIN_MS,
  });
  release();
  await resumed;
}

const timedLots = (count) => Array.from({ length: count }, (_, i) => (
  { name: `Vase ${i + 1}`, live: false, duration_seconds: 3_600 }));

test('a guest whose stream is held from the start has current pages, and gets it back', async (t) => {
  const proxy = await openProxy(t);
  const release = proxy.hold({ passesPolls: true });
  const room = await LiveRoom.open(t, browser(), server(), timedLots(2));
  const bob = await room.operator.invite('Bob', null);
  const ann = await room.visit('Ann', 'bidder', `#/auctions?sale=${room.sale.id}`, { url: proxy.url });
  await expectCount(ann.cards, 2);
  await expectText(ann.connection, 'Live');
  await bob.placeBid(room.ids[0], 120);
  await expectText(ann.card('Vase 1').locator('.price'), /^£120/);

  await ann.go(`#/auctions/${room.ids[0]}`);
  await ann.page.getByRole('button', { name: 'Bid £130' }).click();
  await expectText(ann.standing, /^You lead/);
  const second = await ann.openTab(`#/auctions/${room.ids[0]}`);
  await expectText(second.price, /^£130/);
  await ann.go('#/mine');
  await bob.placeBid(room.ids[0], 200);
  await expectText(ann.notices, /Outbid: Vase 1/);
  await expectText(ann.page.getByRole('main'), /You are outbid.*£200/s);
  await expectText(second.price, /^£200/);

  await returnToStream(ann, release);
  await ann.page.context().route(POLL, (route) => route.abort());
  await bob.placeBid(room.ids[0], 300);
  await expectText(second.price, /^£300/);
  await expectCount(second.bids, 4);
  assert.deepEqual(ann.problems, []);
});

test('a page that follows some lots of a large sale notices that its stream is held', async (t) => {
  const proxy = await openProxy(t);
  const room = await LiveRoom.open(t, browser(), server(), timedLots(FOCUS_FROM_LOTS));
  const bob = await room.operator.invite('Bob', null);
  const ann = await room.visit('Ann', 'bidder', `#/auctions/${room.ids[0]}`, { url: proxy.url });
  const isNarrow = () => ann.page.waitForResponse(/&lots=\d/, { timeout: WITHIN_MS });
  await ann.page.reload();
  await isNarrow();
  const release = proxy.hold({ passesPolls: true });
  await bob.placeBid(room.ids[0], 200);
  await expectText(ann.price, /^£200/, WITHIN_MS);
  await returnToStream(ann, release);
  await Promise.all([isNarrow(), bob.placeBid(room.ids[1], 200)]);
  assert.deepEqual(ann.problems, []);
});

test('a live sale goes on after the streams of a phone and the console are held', async (t) => {
  const proxy = await openProxy(t);
  const room = await LiveRoom.open(t, browser(), server(), [{ name: 'Clock' }]);
  const phone = await room.phone('Ann', { url: proxy.url });
  const clerk = await room.console({ url: proxy.url });
  await room.act(0, 'open');
  await phone.expect('bid', 'Bid £100');
  proxy.hold({ passesPolls: true });
  await room.act(0, 'floor', { amount: 100 });
  await phone.tap(110);
  await clerk.expect('ask', /120/);
  await eventually(() => room.expectLot(0, 'ON_BLOCK', 110, phone.bidder));
  await clerk.type('s');
  await phone.expect('call', /Sold/);
  assert.deepEqual([...phone.problems, ...clerk.problems], []);
});
