// Firefox and WebKit cancel the event stream without an error when a navigation begins. These tests
// imitate both in Chromium; engines.test.mjs runs the real browsers.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { expectText, WITHIN_MS } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const { scenario, browser } = scenarios();
// The page replaces any stream after 40 s of silence, which is too late.
const BEFORE_SILENCE_MS = Math.min(WITHIN_MS, 24_000);

const keepingStream = {
  newContext: true,
  beforeLoad: (page) => page.addInitScript(() => {
    window.EventSource = class extends EventSource {
      constructor(url) {
        super(url);
        window.stream = this;
      }
    };
  }),
};

async function expectNewPriceAfter(cancel, dashboard, gavel) {
  const { id } = await gavel.createAuction({ name: 'Quilt', starting_bid: 100 });
  await dashboard.go(`#/auctions/${id}`);
  await expectText(dashboard.price, /\$100/);
  await dashboard.page.evaluate(cancel);
  await gavel.placeBid(id, 'bob', 150);
  await expectText(dashboard.price, /\$150/, BEFORE_SILENCE_MS);
  await expectText(dashboard.connection, 'Live');
}

scenario('a stream that is closed without an error is reopened', (dashboard, gavel) => (
  expectNewPriceAfter(() => window.stream.close(), dashboard, gavel)), keepingStream);

scenario('a stream that seems open is replaced after a navigation', (dashboard, gavel) => (
  expectNewPriceAfter(() => {
    window.stream.close();
    Object.defineProperty(window.stream, 'readyState', { value: EventSource.OPEN });
    location.assign(URL.createObjectURL(new Blob([''], { type: 'application/octet-stream' })));
  }, dashboard, gavel)), keepingStream);

test('“Add to calendar” downloads the file without a navigation', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB');
  const { id } = room.sale;
  await room.operator.request('PATCH', `/api/sales/${id}`, { starts_at: 2_150_000_000 });
  await room.api('POST', 'items', { name: 'Dinner', price: 0, admits: true });
  await room.api('POST', 'open', {});
  const sam = await room.visit('Sam', 'bidder', `#/sales/${id}/tickets?q1=1`);
  await sam.part('.order-view form > .button-primary').click();
  await sam.page.evaluate(() => {
    window.navigations = 0;
    addEventListener('beforeunload', () => { window.navigations += 1; });
  });
  const file = await sam.download(sam.page.getByRole('link', { name: 'Add to calendar' }));
  assert.match(file.name, /\.ics$/);
  assert.match(file.text, /SUMMARY:Gala/);
  assert.equal(await sam.page.evaluate(() => window.navigations), 0);
  assert.deepEqual(room.problems, []);
});
