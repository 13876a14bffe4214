// A control that commits a guest to money ignores presses that were meant for something else. The
// page's clock stands still between two presses, so that load cannot separate them.

import assert from 'node:assert/strict';

import { eventually, expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';

const { scenario } = scenarios();
const ON_A_PHONE = {
  contextOptions: { viewport: { width: 390, height: 760 }, hasTouch: true },
  beforeLoad: (page) => page.clock.install(),
};

async function openLot(dashboard, gavel, fields = {}) {
  const { id } = await gavel.createAuction(
    { name: 'Quilt', starting_bid: 100, increments: 10, ...fields });
  await dashboard.bidAs('alice');
  await dashboard.go(`#/auctions/${id}`);
  await expectText(dashboard.bidButtons.first(), 'Bid $100');
  return id;
}

// Each bid or purchase that the page sends from now on. A press sends it before the next task.
async function recordWrites({ page }) {
  await page.evaluate(() => {
    const { fetch } = window;
    window.writes = [];
    window.fetch = (url, options) => {
      if (options?.method === 'POST') window.writes.push(`${url}`.split('/').at(-1));
      return fetch(url, options);
    };
  });
  return () => page.evaluate(() => window.writes);
}

// Also lets all controls settle.
function stopClock({ page }) {
  return eventually(async () => page.clock.pauseAt(await page.evaluate(() => Date.now()) + 2_000));
}

async function centreOf(locator) {
  const { x, y, width, height } = await locator.boundingBox();
  return [x + width / 2, y + height / 2];
}

const button = (place, name) => place.getByRole('button', { name });

scenario('a double tap on “Other amount” places no bid', async (dashboard, gavel) => {
  await openLot(dashboard, gavel);
  const { page, sale } = dashboard;
  const writes = await recordWrites(dashboard);
  const other = button(sale, 'Other amount');
  await other.scrollIntoViewIfNeeded();
  await stopClock(dashboard);
  const place = await centreOf(other);
  await page.touchscreen.tap(...place);
  await page.touchscreen.tap(...place);
  assert.deepEqual(await writes(), []);
  await expectCount(sale.locator('[name="amount"]:visible'), 1);

  await page.clock.resume();
  await button(sale, 'Cancel').tap();
  await expectCount(sale.locator('[name="amount"]:visible'), 0);
  assert.deepEqual(await writes(), []);
}, ON_A_PHONE);

scenario('a new dialog ignores a tap, but looks the same and takes keys', async (dashboard, gavel) => {
  const id = await openLot(dashboard, gavel, { buy_now_price: 900 });
  const { page, dialog } = dashboard;
  const writes = await recordWrites(dashboard);
  await stopClock(dashboard);
  await button(dashboard.sale, /^Buy/).press('Enter');
  const buy = button(dialog, /^Buy/);
  const look = () => buy.evaluate((node) => {
    const { color, backgroundColor, borderColor, opacity } = getComputedStyle(node);
    return [color, backgroundColor, borderColor, opacity, node.disabled, node.ariaDisabled];
  });
  const early = await look();
  await page.touchscreen.tap(...await centreOf(buy));
  await expectCount(dialog, 1);
  await page.clock.runFor(500);
  assert.deepEqual(await writes(), []);
  await page.mouse.move(0, 0);
  assert.deepEqual(await look(), early);

  await page.keyboard.press('Escape');
  await expectCount(page.locator('dialog'), 0);
  await button(dashboard.sale, /^Buy/).press('Enter');
  await buy.press('Enter');
  await eventually(async () => assert.equal((await gavel.auction(id)).current_bid, 900));
}, ON_A_PHONE);

scenario('a double tap that closes a dialog does not bid below it', async (dashboard, gavel) => {
  await openLot(dashboard, gavel, { buy_now_price: 900 });
  const { page, dialog } = dashboard;
  const writes = await recordWrites(dashboard);
  await button(dashboard.sale, /^Buy/).click();
  await stopClock(dashboard);
  const place = await centreOf(dashboard.bidButtons.first());
  await button(dialog, 'Cancel').evaluate((cancel, [x, y]) => {
    Object.assign(cancel.style, { position: 'fixed', left: `${x - 20}px`, top: `${y - 20}px` });
  }, place);
  await page.touchscreen.tap(...place);
  await expectCount(dialog, 0);
  await page.touchscreen.tap(...place);
  assert.deepEqual(await writes(), []);
}, ON_A_PHONE);

scenario('an amount that changes under the finger is not sent', async (dashboard, gavel) => {
  const id = await openLot(dashboard, gavel);
  const { page } = dashboard;
  const writes = await recordWrites(dashboard);
  const next = dashboard.bidButtons.first();
  await next.click({ trial: true });
  await page.mouse.down();
  await gavel.placeBid(id, 'bob', 200);
  await expectText(next, 'Bid $210');
  await stopClock(dashboard);
  await page.mouse.up();
  assert.deepEqual(await writes(), []);
  await expectText(dashboard.bidStatus, 'The price has just changed. Press again to bid $210.');
}, ON_A_PHONE);

scenario('a guest who taps just after she was outbid is asked to press again', async (dashboard, gavel) => {
  const id = await openLot(dashboard, gavel);
  const { page } = dashboard;
  const next = dashboard.bidButtons.first();
  await next.tap();
  await expectText(dashboard.standing, /^You lead at \$100/);
  await expectText(dashboard.bidStatus, /^Accepted/); // the response can follow the event
  const writes = await recordWrites(dashboard);
  await stopClock(dashboard);
  await gavel.placeBid(id, 'bob', 200);
  await eventually(async () => {
    await page.clock.runFor(20);
    assert.deepEqual(await next.allInnerTexts(), ['Bid $210']);
  });
  await page.touchscreen.tap(...await centreOf(next));
  assert.deepEqual(await writes(), []);
  await expectText(dashboard.bidStatus, 'The price has just changed. Press again to bid $210.');
}, ON_A_PHONE);

scenario('scrolling does not delay a bid', async (dashboard, gavel) => {
  await openLot(dashboard, gavel);
  const { page } = dashboard;
  await page.setViewportSize({ width: 300, height: 900 }); // so narrow that the bar is not fixed
  await page.evaluate(() => { document.body.style.minHeight = '200vh'; }); // room to scroll
  const writes = await recordWrites(dashboard);
  await stopClock(dashboard);
  const next = button(dashboard.sale, 'Bid $100');
  const before = await centreOf(next);
  await page.evaluate(() => new Promise((resolve) => {
    addEventListener('scroll', () => resolve());
    scrollBy(0, 60);
  }));
  const after = await centreOf(next);
  assert.equal(before[1] - after[1], 60);
  await page.touchscreen.tap(...after);
  await eventually(async () => assert.deepEqual(await writes(), ['bid']));
}, ON_A_PHONE);

scenario('the button of a gift ignores a tap when it has just moved', async (dashboard, gavel) => {
  const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  const post = (path, body) => operator.request('POST', `/api/${path}`, body);
  const { sale } = await post('sales', { name: 'Gala', currency: 'USD' });
  await post(`sales/${sale.id}/items`, { name: 'A new library', levels: [25] });
  await post(`sales/${sale.id}/open`, {});
  const { page } = dashboard;
  await dashboard.bidAs('alice');
  await dashboard.go(`#/sales/${sale.id}/give`);
  await button(page, '$25').click();
  const give = button(page, 'Give $25');
  await give.click({ trial: true });
  const writes = await recordWrites(dashboard);
  await stopClock(dashboard);
  await give.evaluate((node) => { node.style.marginTop = '40px'; });
  await page.touchscreen.tap(...await centreOf(give));
  assert.deepEqual(await writes(), []);
  await page.clock.resume();
  await give.tap();
  await eventually(async () => assert.equal((await writes()).length, 1));
}, ON_A_PHONE);
