// What a view shows while its data or its code cannot be loaded, and what ends with a view.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { eventually, expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const FAILED = /^Some data on this page could not be loaded\. The server cannot be reached\./;
const OUTDATED = /^This page was last updated at \d.+\. The server cannot be reached\./;
const SALE = /\/api\/sales\/\d+(\?|$)/;

const { scenario, browser } = scenarios();

/** @param {import('playwright-core').Route} route */
const abort = (route) => route.abort();

test('a view with failing requests', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB');
  const ann = await room.seat('Ann Lee', '71');
  const { id } = await room.operator.createAuction(
    { sale_id: room.sale.id, name: 'Quilt', starting_bid: 10 });
  await room.api('POST', 'items', { name: 'Roof' });
  await room.api('POST', 'open', {});
  await ann.placeBid(id, 20);
  await ann.request('POST', `/api/sales/${room.sale.id}/items/1/orders`, { amount: 250 });
  const overview = `#/operators/sales/${room.sale.id}`;
  const desk = await room.visit('Otto', 'operator', '#/operators/sales');
  const { page } = desk;
  const total = desk.part('.figure').first();
  const bar = desk.part('#stale');

  await t.test('the overview shows no total while it cannot be read', async () => {
    await page.route(SALE, abort);
    await desk.go(overview);
    await expectText(total, /^Raised so far\s+–\s*$/);
    await expectText(bar, FAILED);
    await desk.inspect('data that cannot be loaded');
    await page.unroute(SALE);
    await expectText(total, /^Raised so far\s+€270/);
    await expectCount(bar, 0);
  });

  await t.test('data that cannot be read again stays, and is marked with its time', async () => {
    await page.route(SALE, abort);
    await expectText(bar, OUTDATED);
    assert.match(await total.innerText(), /€270/);
    await desk.inspect('outdated data');
  });

  await t.test('the message ends with the view whose request has failed', async () => {
    await desk.go(`${overview}/lots`);
    await expectCount(bar, 0);
  });

  await t.test('the projector shows no total while it cannot be read', async () => {
    await desk.go(`#/screen?sale=${room.sale.id}`);
    await desk.shows('.screen-lots', 'Quilt', '€20');
    assert.equal(await desk.part('.screen-raised').count(), 0);
    await page.unroute(SALE);
    await desk.shows('.screen-raised', '€270');
  });

  await t.test('"My lots" does not claim to be empty while the bills cannot be read', async () => {
    const bills = '**/api/me/invoices*';
    await page.route(bills, abort);
    await desk.go('#/mine');
    await expectText(bar, FAILED);
    assert.equal(await desk.part('.mine > .empty').count(), 0);
    await page.unroute(bills);
    await desk.shows('.mine > .empty', room.texts.list.noneOfMine);
  });

  await t.test('Back cancels a dialog', async () => {
    await desk.go(`${overview}/items`);
    await desk.press(room.texts.orders.addAppeal);
    await expectCount(desk.dialog, 1);
    await page.goBack();
    await expectCount(desk.part('.mine'), 1);
    await expectCount(desk.dialog, 0);
  });

  assert.deepEqual(room.problems, []);
});

scenario('a module that throws is imported twice, and its error is logged', async (dashboard) => {
  const { page } = dashboard;
  const slowServer = Promise.withResolvers();
  let imports = 0;
  await dashboard.untilFeaturesLoaded();
  await page.route('**/assets/staff-*.js*', async (route) => {
    // After a failed import, the page asks whether the server has the file.
    if (route.request().resourceType() === 'script') imports += 1;
    else await slowServer.promise;
    await route.fulfill({ contentType: 'text/javascript', body: 'throw new Error("planted");' });
  });
  await dashboard.go('#/sell');
  await expectText(page.getByRole('alert'), /^This page could not be loaded/);
  const passPauses = async () => {
    for (let pause = 0; pause < 4; pause += 1) await page.clock.runFor(2_000);
  };
  await passPauses();
  slowServer.resolve();
  await eventually(() => assert.match(dashboard.problems.join(), /planted/));
  await dashboard.untilIdle();
  await passPauses();
  await dashboard.untilIdle();
  assert.equal(imports, 2);
  dashboard.problems.length = 0;
}, { newContext: true, beforeLoad: (page) => page.clock.install() });
