// The page of one lot.

import assert from 'node:assert/strict';

import '../harness/texts.mjs';
import {
  eventually, expectAttribute, expectCount, expectEqual, expectText,
} from '../harness/expect.mjs';
import { happened, leanAuction, replayed, scenarios, streamEvent } from '../harness/scenarios.mjs';

const { scenario } = scenarios();
const PHONE = { width: 390, height: 844 };

async function sold(gavel, name, amounts) {
  const { id } = await gavel.createAuction({ name, description: 'With a past.', starting_bid: 10 });
  for (const [i, amount] of amounts.entries()) {
    await gavel.placeBid(id, ['ann', 'bo'][i % 2], amount);
  }
  return id;
}

scenario('a shared address opens the lot with its price, description and bids',
  async (dashboard, gavel) => {
    const id = await sold(gavel, 'Shared lamp', [11, 12.5, 15]);
    await dashboard.page.goto(`${gavel.dashboardUrl}lots/${id}`);
    await dashboard.sale.waitFor();
    await expectText(dashboard.page.getByRole('heading', { level: 2 }).first(), 'Shared lamp');
    await expectText(dashboard.sale, /Highest bid\s+\$15\.00\s+by ann · 3 bids/);
    await expectText(dashboard.page.locator('.lot-description'), 'With a past.');
    await expectText(dashboard.bids,
      /^ann[\s\S]*\$15\.00\s+bo[\s\S]*\$12\.50\s+ann[\s\S]*\$11\.00$/);
    await eventually(async () => assert.match(
      await dashboard.page.title(), /^Shared lamp – Gavel$/));
    await expectEqual(() => dashboard.page.url(), `${gavel.dashboardUrl}lots/${id}`);
  });

scenario('a lot that a guest opens shows its public address, and no step loads the page again',
  async (dashboard, gavel) => {
    const { page } = dashboard;
    const id = await sold(gavel, 'Found lamp', [11]);
    const expectPlace = async (address, title) => {
      await eventually(async () => assert.deepEqual([page.url(), await page.title()],
        [gavel.dashboardUrl + address, `${title} – Gavel`]));
      assert.ok(await page.evaluate(() => globalThis.isSameDocument));
    };
    await dashboard.go('#/auctions');
    await page.evaluate(() => { globalThis.isSameDocument = true; });
    await dashboard.card('Found lamp').getByRole('link').click();
    await expectPlace(`lots/${id}`, 'Found lamp');
    await page.getByRole('link', { name: 'My lots' }).click();
    await expectPlace('#/mine', 'My lots');
    await page.goBack();
    await expectPlace(`lots/${id}`, 'Found lamp');
    await page.locator('a.back:visible').click();
    await expectPlace('#/auctions', 'Lots');
    await page.goForward();
    await expectPlace(`lots/${id}`, 'Found lamp');
  });

scenario('price and bids update live', async (dashboard, gavel) => {
  const id = await sold(gavel, 'Live lamp', [11, 12]);
  await dashboard.card('Live lamp').getByRole('link').first().click();
  await expectCount(dashboard.bids, 2);
  await gavel.placeBid(id, 'cy', 20);
  await expectText(dashboard.price, '$20.00');
  await expectText(dashboard.bids.first(), /^cy[\s\S]*\$20\.00$/);
  await dashboard.bid(dashboard.sale, 'dee', '25');
  await expectText(dashboard.bids.first(), /^dee[\s\S]*\$25\.00$/);
  await expectCount(dashboard.bids, 4);
});

scenario('the list of bids is complete, and only its visible part is on the page',
  async (dashboard, gavel) => {
    const { id } = await gavel.createAuction({ name: 'Popular lamp', starting_bid: 1 });
    const bids = Array.from({ length: 900 }, (_, i) => ({ bidder: `b${i + 1}`, amount: i + 2 }));
    await gavel.placeBids(id, bids);
    await dashboard.go(`#/auctions/${id}`);
    await expectText(dashboard.page.getByRole('heading', { name: '900 bids' }), '900 bids');
    await expectText(dashboard.bids.first(), /^b900\s/);
    assert.ok(await dashboard.bids.count() < 60);
    const box = dashboard.page.locator('.rows-box');
    await box.evaluate((found) => { found.scrollTop = found.scrollHeight; });
    await expectText(dashboard.bids.last(), /^b1\s[\s\S]*\$2\.00$/);
    await expectAttribute(dashboard.bids.last(), 'aria-posinset', '900');
    await gavel.placeBid(id, 'late', 5_000);
    await expectText(dashboard.page.getByRole('heading', { name: '901 bids' }), '901 bids');
    await box.evaluate((found) => { found.scrollTop = 0; });
    await expectText(dashboard.bids.first(), /^late\s/);
  });

scenario('automatic bids are folded, except the one that made the price', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({
    name: 'Folded', starting_bid: 10, proxy: true, increments: 1,
  });
  await dashboard.go(`#/auctions/${id}`);
  await dashboard.bidMaximum(dashboard.sale, 'ann', '50');
  for (const amount of [20, 30]) await gavel.placeBid(id, 'bo', amount);
  await expectText(dashboard.bids, /^ann automatic[\s\S]*\$31\.00\s+bo[\s\S]*\$30\.00\s+bo[\s\S]*ann/);
  await expectCount(dashboard.bids, 4);
  await dashboard.page.getByRole('button', { name: 'Show 1 automatic bid' }).click();
  await expectCount(dashboard.bids, 5);
  await dashboard.page.getByRole('button', { name: 'Hide automatic bids' }).click();
  await expectCount(dashboard.bids, 4);
});

scenario('closing asks for confirmation and names the lot and its leader',
  async (dashboard, gavel) => {
    await dashboard.sell({ name: 'Closed lamp', startingBid: '10' });
    const id = dashboard.page.url().split('/').pop();
    await gavel.placeBid(id, 'ann', 11);
    const button = dashboard.sale.getByRole('button', { name: 'Close the lot' });
    await button.click();
    await expectText(dashboard.dialog, /Closed lamp\s+ann leads and gets it for \$11\.00\./);
    // The dialog follows the lot.
    await gavel.placeBid(id, 'bo', 30);
    await expectText(dashboard.dialog, /bo leads and gets it for \$30\.00\./);
    await dashboard.page.keyboard.press('Escape');
    await expectCount(dashboard.dialog, 0);
    assert.equal((await gavel.auction(id)).status, 'OPEN');
    await dashboard.close();
    await expectText(dashboard.sale, /Sold for\s+\$30\.00\s+to bo · 2 bids\s+Closed/);
    await expectCount(button, 0);
    await expectCount(dashboard.bidButtons, 0);
  });

scenario('an unknown lot gives a message, and an unknown view opens the list',
  async (dashboard) => {
    for (const id of ['123', '%00', '..%2Fx', '%E0%A4']) {
      await dashboard.go(`#/auctions/${id}`);
      await expectText(dashboard.page.locator('.auction-page .empty').first(),
        /^There is no such lot/);
    }
    await dashboard.go('#/nowhere');
    await expectText(dashboard.page.locator('#auctions-title'), 'Lots');
  });

scenario('without a clipboard "Share" shows the lot’s link',
  async (dashboard, gavel) => {
    const id = await sold(gavel, 'Linked lamp', []);
    await dashboard.go(`#/auctions/${id}`);
    await dashboard.page.evaluate(() => {
      Object.defineProperty(navigator, 'clipboard', { value: undefined });
    });
    await dashboard.page.getByRole('button', { name: 'Share' }).click();
    await expectText(dashboard.page.locator('.share-status'), `${gavel.dashboardUrl}lots/${id}`);
  });

// ---- Pictures --------------------------------------------------------------------

const IMAGES = ['a', 'b', 'c'].map((digit) => ({
  large: digit.repeat(64), small: digit.repeat(64),
}));
const WITH_PICTURES = {
  live: false,
  beforeLoad: async (page) => {
    await replayed((answer) => (answer > 1 ? '' : streamEvent('a-log-9.0', 'snapshot', {
      auctions: [leanAuction({ images: IMAGES, category: 'Lamps' })],
      events: [happened('created', '')],
    }))).beforeLoad(page);
    await page.route('**/api/images/*', (route) => route.fulfill({
      contentType: 'image/svg+xml',
      body: '<svg xmlns="http://www.w3.org/2000/svg" width="4" height="3"/>',
    }));
    await page.route('**/api/auctions/9', (route) => route.fulfill({
      json: { auction: { ...leanAuction({ images: IMAGES, category: 'Lamps' }), bids: [] } },
    }));
  },
};

for (const [device, viewport] of Object.entries({
  desktop: { width: 1440, height: 900 }, phone: PHONE,
})) {
  scenario(`pictures are chosen by keys, by small pictures and in full screen (${device})`,
    async (dashboard) => {
      const { page } = dashboard;
      await dashboard.go('#/auctions/9');
      const track = page.getByRole('group', { name: 'Pictures' }).last(); // that of the dialog
      const isSeen = (number) => eventually(async () => assert.deepEqual(
        await track.locator('img').evaluateAll((images) => images.filter((image) => {
          const { left, right } = image.getBoundingClientRect();
          return left > -2 && right < innerWidth + 2 && left < innerWidth / 2;
        }).map(({ alt }) => alt)), [`Picture ${number} of 3`]));
      const chosen = () => page.locator('.gallery-choice[aria-current="true"]');
      await track.focus();
      await page.keyboard.press('ArrowRight');
      await isSeen(2);
      await eventually(async () => assert.equal(
        await chosen().getAttribute('aria-label'), 'Show picture 2'));
      await page.getByRole('button', { name: 'Show picture 3' }).click();
      await isSeen(3);
      await page.getByRole('button', { name: 'Full screen' }).click();
      await isSeen(3);
      await page.keyboard.press('Home');
      await isSeen(1);
      await page.keyboard.press('Escape');
      await expectCount(page.getByRole('dialog'), 0);
      await isSeen(1);
    }, { viewport, ...WITH_PICTURES });
}

scenario('on phones the next bid is in sight wherever the page is scrolled',
  async (dashboard, gavel) => {
    const id = await sold(gavel, 'Tall lamp', [11]);
    await dashboard.go(`#/auctions/${id}`);
    const next = dashboard.bidButtons.first();
    await expectText(next, 'Bid $11.25');
    for (const share of [0, 0.5, 1]) {
      await dashboard.page.evaluate((part) => {
        scrollTo(0, part * document.documentElement.scrollHeight);
      }, share);
      const { y, height } = await next.boundingBox();
      assert.ok(y > PHONE.height - 100 && y + height <= PHONE.height, `${y}`);
      await next.click({ trial: true }); // nothing covers it
    }
  }, { viewport: PHONE });
