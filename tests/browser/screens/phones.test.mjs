// A guest's phone: a small screen, large text and an old browser.

import assert from 'node:assert/strict';

import { faultsOn } from '../harness/axe.mjs';
import { eventually, expectCount, expectEqual, expectText } from '../harness/expect.mjs';
import { layoutFaultsOn, setTextSize } from '../harness/layout.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { picturedLots } from '../houses/catalogue.mjs';

const { scenario } = scenarios();
const viewport = { width: 390, height: 664 };
const HOUSE = 'Friends of St Bartholomew’s Primary School, Little Wick';

// The number of these nodes that are on the screen from top to bottom, with nothing above them.
function countInSight(locator) {
  return locator.evaluateAll((nodes) => nodes.filter((node) => {
    const { top, bottom, left, width } = node.getBoundingClientRect();
    return [top + 2, bottom - 2].every((y) => (
      node.contains(document.elementFromPoint(left + width / 2, y))));
  }).length);
}

async function expectWhole(dashboard, view) {
  assert.deepEqual(await layoutFaultsOn(dashboard.page), [], view);
}

scenario('a phone shows four lots, one filled button and each refusal, also on iOS 15.4',
  async (dashboard, gavel) => {
    const { page } = dashboard;
    const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    await operator.request('PUT', '/api/house', { name: HOUSE });
    const { sale } = await operator.request('POST', '/api/sales', {
      name: 'Spring fair', currency: 'GBP', closes_at: Date.now() / 1_000 + 7_200,
    });
    const ids = [];
    for (const name of ['A weekend in a cottage by the sea', 'Quilt', 'Lamp', 'Cake', 'Vase']) {
      ids.push((await operator.createAuction({
        name, starting_bid: 1_000, sale_id: sale.id, category: 'Gifts', donor: 'The Millers',
      })).id);
    }
    await operator.request('POST', `/api/sales/${sale.id}/open`, {});
    await page.reload();
    await dashboard.bidAs('mira');
    await expectText(page.locator('#house'), HOUSE);
    await eventually(async () => assert.ok(await countInSight(dashboard.cards) >= 4));
    await expectCount(page.locator('.lot-image:visible'), 0);
    await expectWhole(dashboard, 'list');

    for (const id of ids.slice(1)) await gavel.placeBid(id, 'mira', 1_001);
    await dashboard.bid(dashboard.cards.first(), 'mira', '3');
    await expectText(dashboard.bidStatus, /^Too low/);
    await expectEqual(() => countInSight(dashboard.bidStatus), 1);
    await expectCount(page.locator('.button-primary:visible'), 1);
    await page.evaluate(() => Object.defineProperty(document, 'hidden', { value: true }));
    await dashboard.holdNotices();
    for (const id of ids.slice(1)) await gavel.placeBid(id, 'rob', 1_002);
    await expectText(page.locator('.notice'), /^Outbid: 4 lots\s+Vase, Cake, Lamp, Quilt\s+×$/);
    await eventually(async () => assert.equal(
      await countInSight(dashboard.bidButtons), await dashboard.bidButtons.count()));
    assert.equal(await countInSight(page.locator('.masthead')), 1);
    await expectWhole(dashboard, 'lot');
    assert.deepEqual(await faultsOn(page), []);
    await dashboard.typeBid('1500');
    await expectText(dashboard.standing, 'You lead at £1,500.');
    await dashboard.notices.getByRole('link').click();
    await expectCount(page.locator('.mine [data-kind="outbid"] .card'), 4);

    await setTextSize(page, 32);
    for (const [view, ready] of [
      ['mine', '.mine .card'], ['auctions', '.floor .card'], [`auctions/${ids[0]}`, '.bid-bidder'],
    ]) {
      await dashboard.go(`#/${view}`);
      if (view.includes('/')) await dashboard.unfold();
      await page.locator(ready).first().waitFor();
      await expectWhole(dashboard, `${view} with large text`);
    }
  }, {
    viewport,
    newContext: true,
    beforeLoad: (page) => page.addInitScript(() => {
      delete AbortSignal.timeout;
      delete AbortSignal.any;
      // Playwright needs this one, so it is missing only for the page's own scripts.
      const { checkVisibility } = Element.prototype;
      Object.defineProperty(Element.prototype, 'checkVisibility', {
        get: () => (new Error().stack.includes(location.origin) ? undefined : checkVisibility),
      });
      delete Array.prototype.toSorted;
      delete HTMLFormElement.prototype.requestSubmit;
      // As on Android.
      window.Notification = Object.assign(function Notification() {
        throw new TypeError('Illegal constructor');
      }, { permission: 'granted' });
    }),
  });

scenario('a lot with a picture shows the bidder’s standing without scrolling',
  async (dashboard, gavel) => {
    const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    const { token } = await operator.request('POST', '/api/tokens', {});
    const [{ images }] = await picturedLots(gavel.gatewayUrl, token, 1);
    const { id } = await gavel.createAuction({
      name: 'A weekend in a cottage by the sea', starting_bid: 10, proxy: true, increments: 5, images,
    });
    await dashboard.go(`#/auctions/${id}`);
    await dashboard.bidAs('mira');
    await dashboard.typeBid('50', 'Your maximum');
    await expectText(dashboard.standing, 'You lead at $10, your maximum is $50.');
    await dashboard.page.evaluate(() => scrollTo(0, 0));
    await expectEqual(() => countInSight(dashboard.standing), 1);
    await dashboard.inspect('maximum-stands');
    await gavel.placeBid(id, 'rob', 60);
    await expectText(dashboard.standing, /^Outbid: rob leads/);
    await expectEqual(() => countInSight(dashboard.standing), 1);
    await expectWhole(dashboard, 'outbid');
  }, { viewport, newContext: true });

scenario('an older browser gets a message in place of the page', async (dashboard) => {
  await expectText(dashboard.page.locator('body'), /^This browser is too old .* Safari 15\.4.*$/);
  await dashboard.expectToFit('old browser');
}, {
  viewport,
  live: false,
  newContext: true,
  beforeLoad: (page) => page.addInitScript(() => { delete window.HTMLDialogElement; }),
});

scenario('a browser that reports an invalid language can bid', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({ name: 'Clock', starting_bid: 5 });
  await dashboard.go(`#/auctions/${id}`);
  await expectText(dashboard.bidButtons.first(), /^Bid /);
  await dashboard.bid(dashboard.sale, 'ann', '7.50');
  await expectText(dashboard.standing, /^You lead at .7\.50/);
}, {
  newContext: true,
  beforeLoad: (page) => page.addInitScript(() => {
    Object.defineProperty(navigator, 'languages', { value: ['C'] });
  }),
});
