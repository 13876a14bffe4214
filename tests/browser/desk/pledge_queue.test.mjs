// The desk's entries reach the server after a failure, count once, and stay within their sale.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { eventually, expectCount } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });
const LOOKUP = /\/guests\?paddle=/;

test('the queue of pledges', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB');
  const { operator, sale } = room;
  await room.api('POST', 'items', { name: 'Roof', levels: [500, 250] });
  await room.api('POST', 'items', { name: 'Seat', price: 10 });
  const { sale: trial } = await operator.request('POST', '/api/sales',
    { name: 'Trial', currency: 'EUR', rehearsal: true });
  await operator.request('POST', `/api/sales/${trial.id}/items`, { name: 'Roof', levels: [500, 250] });
  const ann = await room.seat('Ann', '71');
  await room.seat('Bob', '72');
  const at = ({ id }, page = 'orders') => `#/operators/sales/${id}/${page}`;

  async function openDesk(hash = at(sale)) {
    const desk = await room.visit('Cleo', 'clerk', hash);
    await desk.part('[name="bidder"]:focus').waitFor();
    desk.leaveFor = (next) => desk.page.evaluate((one) => { location.hash = one; }, next);
    return desk;
  }
  const expectGifts = (level, count) => eventually(async () => {
    const { orders } = await room.api('GET', 'items/1/orders');
    assert.equal(orders.filter(({ amount }) => amount === level).length, count);
  });

  await t.test('a pledge whose lookup fails once is sent without the clerk', async () => {
    const desk = await openDesk();
    await desk.page.route(LOOKUP, (route) => route.abort());
    await desk.page.route(/paddle=72/, (route) => route.continue());
    await desk.type('*100\n71\n72\n');
    await expectGifts(100, 1);
    await desk.page.unrouteAll();
    await expectGifts(100, 2);

    // The second 71 waits for the first, which would otherwise become its duplicate.
    await desk.page.route(LOOKUP, (route) => route.abort());
    await desk.type('*101\n71\n');
    await desk.shows('[data-entry="unsent"]', '71');
    await desk.page.unrouteAll();
    await desk.type('71\n+\n');
    await expectGifts(101, 2);
  });

  await t.test('lost answers are repeated after the clerk has left, and count once', async () => {
    const desk = await openDesk(at(sale, 'orders?item=2'));
    const { promise: repeated, resolve: answered } = Promise.withResolvers();
    let isLost = true;
    await desk.page.route('**/orders', async (route) => {
      const response = await route.fetch();
      if (isLost) return route.abort();
      await route.fulfill({ response });
      return answered(response.headers()['idempotent-replayed']);
    });
    await desk.type('71\n');
    await desk.shows('[data-entry="unsent"]', 'Ann');
    await desk.leaveFor(at(trial));
    await desk.shows('dialog', '1 entry is still waiting');
    await desk.confirm('Cancel');
    assert.match(desk.page.url(), new RegExp(`/sales/${sale.id}/orders`));
    await desk.leaveFor(at(sale, 'checkout'));
    await desk.confirm('Leave anyway');
    await desk.shows('.party-list', 'Ann');
    isLost = false;
    assert.equal(await repeated, 'true');
    assert.equal((await room.api('GET', 'items/2')).item.count, 1);
  });

  await t.test('a rehearsal neither holds nor undoes the real sale’s pledges', async () => {
    const desk = await openDesk(at(trial));
    await desk.type('*500\n250\n71\n');
    await desk.shows('.level-question', 'Is 250 the new level');
    desk.page.removeAllListeners('dialog');
    desk.page.on('dialog', (question) => question.accept());
    await desk.page.goto(desk.page.url().replace(/#.*/, `?again${at(sale)}`));
    await desk.part('[name="bidder"]:focus').waitFor();
    await desk.type('*102\n72\n');
    await expectGifts(102, 1);
    await expectCount(desk.part('.level-question'), 0);

    await desk.go(at(trial));
    await desk.shows('.level-question', 'Is 250 the new level');
    await desk.part('[name="bidder"]').focus();
    await desk.type('-\n-\n-\n');
    await expectCount(desk.part('[data-entry="undone"]'), 2);
    await desk.go(at(sale));
    await desk.shows('[data-entry="counted"]', 'Bob');
    await expectGifts(102, 1);
  });

  await t.test('entries that release 0.6 has stored are sent', async () => {
    const desk = await openDesk();
    const entry = (id, rest) => ({
      id, clerk: `#${desk.number}`, typedAt: Date.now(), sale: { id: sale.id, currency: 'EUR' },
      item: { id: '1', isAppeal: true }, levelId: 'level', note: '', state: 'unsent', ...rest,
    });
    const stored = [
      entry('second', { who: '72', fields: { amount: 103, once: true } }),
      entry('first', {
        who: 'Ann', wasSent: true, guest: { bidders: [`#${ann.number}`], paddle: '71' },
        fields: { amount: 103, once: true, bidder: `#${ann.number}` },
      }),
    ];
    await desk.page.evaluate((text) => localStorage.setItem('gavel.desk_entries', text),
      JSON.stringify(stored));
    await desk.page.reload();
    await expectGifts(103, 2);
  });

  await t.test('a clerk sees the entries that another has left in this browser', async () => {
    const first = await room.seat('Dana', '73');
    const desk = await openDesk();
    await desk.page.evaluate((text) => localStorage.setItem('gavel.desk_entries', text),
      JSON.stringify([{
        id: 'left', clerk: `#${first.number}`, typedAt: Date.now(), state: 'unsent', note: '',
        sale: { id: sale.id, currency: 'EUR' }, item: { id: '1', isAppeal: true }, who: '72',
        fields: { amount: 104, once: true },
      }]));
    await desk.page.reload();
    await desk.shows('.orders form', 'not confirmed: 72 (€104). To send them, Dana');
    await expectGifts(104, 0);
  });

  await t.test('the console asks before its waiting keys are dropped', async () => {
    const lot = await operator.createAuction(
      { sale_id: sale.id, name: 'Vase', starting_bid: 100, live: true });
    await room.api('POST', 'open', {});
    const desk = await room.visit('Cleo', 'clerk', at(sale, 'live'));
    await desk.shows('.live-guide', ' N ');
    await desk.page.route('**/live', (route) => route.abort());
    await desk.part('.live-console[data-ready="true"]').waitFor();
    await desk.type('n');
    await desk.shows('.live-halt', 'Waiting: Next lot');
    await desk.page.evaluate((next) => { location.hash = next; }, at(sale, 'guests'));
    await desk.shows('dialog', '1 entry is still waiting');
    await desk.confirm('Cancel');
    await desk.page.unrouteAll();
    await desk.part('.live-console[data-ready="true"]').waitFor();
    await desk.type('\n');
    await eventually(async () => assert.equal(
      (await operator.request('GET', `/api/auctions/${lot.id}`)).auction.live.stage, 'ON_BLOCK'));
  });
  assert.deepEqual(room.problems, []);
});
