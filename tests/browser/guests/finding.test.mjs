// The list of auctions: search, filter, order, thousands of auctions, and its address.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import {
  eventually, expectAttribute, expectCount, expectEqual, expectText, expectValue,
} from '../harness/expect.mjs';
import {
  leanAuction, manyAuctions, replayed, scenarios, streamEvent,
} from '../harness/scenarios.mjs';

const { scenario } = scenarios();

scenario('the search finds words of the name, without accents, and numbers of lots',
  async (dashboard, gavel) => {
    const { id } = await gavel.createAuction({ name: 'Ámber ring', starting_bid: 5 });
    await gavel.createAuction({ name: 'Amber brooch', starting_bid: 5 });
    const search = (words) => dashboard.page.getByLabel('Search lots').fill(words);
    await search('AMBER');
    await expectCount(dashboard.cards, 2);
    for (const words of ['ring amb', `#${id}`, id]) {
      await search('AMBER');
      await expectCount(dashboard.cards, 2);
      await search(words);
      await expectCount(dashboard.cards, 1);
      await expectCount(dashboard.card('Ámber ring'), 1);
    }
    await search('nothing is called this');
    await expectText(dashboard.page.locator('#auctions-empty'), 'No lot matches.');
  });

const HASH = 'ab'.repeat(32);

function lotsOfCategories() {
  const lots = ['Furniture', 'Furniture', 'Silver', undefined].map((category, i) => leanAuction({
    id: String(i + 1), name: `Lot ${i + 1}`, category,
    images: [{ small: '../../me', large: HASH }, { small: HASH, large: HASH }],
  }));
  return replayed((answer) => (answer > 1 ? ''
    : streamEvent('a-log-9.1', 'snapshot', { auctions: lots, events: [] })));
}

scenario('visitors choose a category, and see its number of lots', async (dashboard) => {
  const { page } = dashboard;
  await page.getByRole('radio', { name: 'Silver 1' }).check({ force: true });
  await expectCount(dashboard.cards, 1);
  await page.getByRole('radio', { name: 'Furniture 2' }).check({ force: true });
  await expectCount(dashboard.cards, 2);
  await eventually(() => assert.match(page.url(), /#\/auctions\?category=Furniture$/));
  await page.getByRole('radio', { name: 'All 4' }).check({ force: true });
  await expectCount(dashboard.cards, 4);
}, { live: false, ...lotsOfCategories() });

scenario('only hashes of pictures become addresses', async (dashboard) => {
  await expectCount(dashboard.cards, 4);
  await expectAttribute(dashboard.cards.first().locator('img'), 'srcset',
    `api/images/${HASH} 480w, api/images/${HASH} 1600w`);
}, {
  live: false,
  beforeLoad: async (page) => {
    await lotsOfCategories().beforeLoad(page);
    await page.route('**/api/images/*', (route) => route.fulfill({
      contentType: 'image/svg+xml', body: '<svg xmlns="http://www.w3.org/2000/svg"/>',
    }));
  },
});

scenario('the watch list keeps the marked lots and those with an own bid, also after a reload',
  async (dashboard, gavel) => {
    const make = (name) => gavel.createAuction({ name, starting_bid: 5 });
    const { id } = await make('Bid on');
    for (const name of ['Marked', 'Ignored']) await make(name);
    await gavel.placeBid(id, 'wanda', 6);
    await dashboard.bidAs('wanda');
    await dashboard.card('Marked').getByRole('button', { name: 'Watch' }).click();
    await expectCount(dashboard.card('Bid on').getByRole('button', { name: /^Watch/ }), 0);
    await dashboard.show(/^Watching/);
    await expectCount(dashboard.cards, 2);
    await dashboard.page.reload();
    await expectCount(dashboard.cards, 2);
    await dashboard.go('#/mine');
    await expectCount(dashboard.page.locator('.mine').getByRole('article'), 2);
    await dashboard.card('Marked').getByRole('button', { name: 'Watching' }).click();
    await expectCount(dashboard.cards, 1);
    await dashboard.page.reload();
    await expectCount(dashboard.cards, 1);
    await expectCount(dashboard.card('Bid on'), 1);
  });

for (const [device, viewport] of Object.entries({
  desktop: { width: 1440, height: 900 }, phone: { width: 390, height: 844 },
})) {
  scenario(`“Back” returns to the same place in the list, also after a reload (${device})`,
    async (dashboard, gavel) => {
      const { page } = dashboard;
      for (let i = 0; i < 50; i += 1) {
        await gavel.createAuction({ name: `${device} ${i}`, starting_bid: 1 });
      }
      await page.getByLabel('Search lots').fill(device);
      await page.getByLabel('Sort by').selectOption('Newest first');
      await expectCount(dashboard.card(`${device} 49`), 1);
      const wanted = dashboard.card(`${device} 20`);
      await eventually(async () => {
        if (await wanted.count() === 0) await page.evaluate(() => scrollBy(0, innerHeight));
        assert.equal(await wanted.count(), 1);
      });
      await wanted.scrollIntoViewIfNeeded();
      const place = () => wanted.evaluateAll((cards) => (
        cards.map((card) => Math.round(card.getBoundingClientRect().top))));
      const before = await place();
      const isRestored = async () => {
        await eventually(async () => assert.deepEqual(await place(), before));
        await eventually(async () => assert.equal(
          await page.evaluate(() => document.activeElement.textContent), `${device} 20`));
        await expectValue(page.getByLabel('Search lots'), device);
        await expectValue(page.getByLabel('Sort by'), 'newest');
      };
      await wanted.getByRole('link').click();
      await expectCount(dashboard.sale, 1);
      await expectEqual(() => page.evaluate(() => scrollY), 0);
      await page.goBack();
      await isRestored();
      await page.reload();
      await isRestored();
      await wanted.getByRole('link').click();
      await expectCount(dashboard.sale, 1);
      await page.reload();
      await expectCount(dashboard.sale, 1);
      await page.locator('a.back').click();
      await isRestored();
    }, { viewport });
}

scenario('nothing on a card is cut with text of 200 %', async (dashboard) => {
  await dashboard.page.evaluate(() => { document.documentElement.style.fontSize = '200%'; });
  for (const viewport of [{ width: 390, height: 844 }, { width: 1440, height: 900 }]) {
    await dashboard.page.setViewportSize(viewport);
    await eventually(async () => assert.deepEqual(await dashboard.cards.evaluateAll((cards) => (
      cards.flatMap((card) => {
        const words = card.querySelector('.card-words').getBoundingClientRect();
        return [...card.querySelectorAll('.price, .time-left, .card-state, .badge-standing')]
          .filter((node) => {
            const box = node.getBoundingClientRect();
            return node.scrollWidth > node.clientWidth + 1 || box.right > words.right + 1
              || box.bottom > words.bottom + 1;
          }).map((node) => node.textContent);
      }))), []));
  }
}, {
  live: false,
  ...replayed((answer) => (answer > 1 ? '' : streamEvent('a-log-9.1', 'snapshot', {
    events: [], auctions: [1, 1_234.5, 99_999_999_999].map((price, i) => leanAuction({
      id: String(i + 1), name: 'A title that needs more than the two lines that cards have for it',
      current_bid: price, bid_count: 12, closing_time: Date.now() / 1_000 + 100_000,
    })),
  }))),
});

scenario('the address keeps search, filter and order', async (dashboard, gavel) => {
  await gavel.createAuction({ name: 'Kept & found #1', starting_bid: 5 });
  await dashboard.page.getByLabel('Search lots').fill('kept &');
  await dashboard.page.getByLabel('Sort by').selectOption('Highest price');
  await expectCount(dashboard.cards, 1);
  const address = dashboard.page.url();
  await dashboard.page.goto('about:blank');
  await dashboard.page.goto(address);
  await expectCount(dashboard.card('Kept & found #1'), 1);
  await expectCount(dashboard.cards, 1);
  await expectValue(dashboard.page.getByLabel('Search lots'), 'kept &');
  await expectValue(dashboard.page.getByLabel('Sort by'), 'price');
  // “Back” on an auction's page returns to the same list.
  await dashboard.card('Kept & found #1').getByRole('link').first().click();
  await expectCount(dashboard.sale, 1);
  await dashboard.page.goBack();
  await expectCount(dashboard.cards, 1);
  await expectEqual(() => dashboard.page.url(), address);
});

scenario('the list can be sorted by time left, price and bids', async (dashboard, gavel) => {
  const make = async (name, price, bids, seconds) => {
    const { id } = await gavel.createAuction({
      name: `Order ${name}`, starting_bid: 1, duration_seconds: seconds,
    });
    for (let i = 1; i <= bids; i += 1) {
      await gavel.placeBid(id, 'b', Math.round((price * i) / bids));
    }
    return id;
  };
  await make('A', 50, 3, 3_000);
  await make('B', 90, 1, 600);
  const c = await make('C', 20, 2, 0);
  await dashboard.page.getByLabel('Search lots').fill('order');
  const order = async (sort, names) => {
    await dashboard.page.getByLabel('Sort by').selectOption(sort);
    await eventually(async () => assert.deepEqual(
      (await dashboard.cards.locator('h3').allInnerTexts()).map((name) => name.at(-1)).join(''),
      names));
  };
  await order('Newest first', 'CBA');
  await order('Ending soonest', 'BAC');
  await order('Highest price', 'BAC');
  await order('Most bids', 'ACB');
  // New bids change the order.
  await gavel.placeBid(c, 'b', 1_000);
  await gavel.placeBid(c, 'b', 1_001);
  await eventually(async () => assert.match(
    (await dashboard.cards.locator('h3').allInnerTexts())[0], /C$/));
});

scenario('in a list of thousands only the cards near the visible area are on the page',
  async (dashboard) => {
    await expectCount(dashboard.card('Lot 5000'), 1);
    const inPage = () => dashboard.page.locator('#auction-grid').evaluate(
      (grid) => grid.childElementCount);
    assert.ok(await inPage() < 60);
    await dashboard.scrollThrough(40);
    await expectCount(dashboard.card('Lot 1'), 1);
    assert.ok(await inPage() < 60);
    await expectAttribute(dashboard.card('Lot 1'), 'aria-posinset', '5000');
    await expectAttribute(dashboard.card('Lot 1'), 'aria-setsize', '5000');
    await dashboard.page.getByLabel('Search lots').fill('lot 4999');
    await expectCount(dashboard.cards, 1);
  }, { live: false, ...manyAuctions(5_000) });

scenario('auctions that the snapshot omits are loaded in pages', async (dashboard) => {
  await expectCount(dashboard.card('From page two'), 1);
  await expectCount(dashboard.cards, 3);
  await expectCount(dashboard.page.locator('#truncated:visible'), 0);
  // The loaded page is older than the stream.
  await expectText(dashboard.card('Replayed').locator('.price'), '$3.00');
}, {
  live: false,
  beforeLoad: async (page) => {
    await replayed((answer) => (answer > 3 ? ''
      : streamEvent('a-log-9.1', 'snapshot', {
        auctions: [leanAuction({ current_bid: 3, bid_count: 2, highest_bidder: 'al' })],
        events: [],
        truncated: true,
      }))).beforeLoad(page);
    await page.route('**/api/auctions?*', (route) => {
      const query = new URL(route.request().url()).searchParams;
      const pages = {
        none: { auctions: [leanAuction({ id: '1', name: 'From page one' })], next: '1' },
        1: { auctions: [leanAuction({ id: '2', name: 'From page two' })], next: '2' },
        2: { auctions: [leanAuction({ current_bid: 2, bid_count: 1, highest_bidder: 'bo' })] },
      };
      assert.equal(query.get('bids'), '0');
      return route.fulfill({ json: pages[query.get('after') ?? 'none'] });
    });
  },
});

scenario('the totals agree with the server', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({ name: 'Counted', starting_bid: 5 });
  await gavel.placeBid(id, 'zoe', 123_456.5);
  const auctions = await gavel.auctions();
  const open = auctions.filter(({ status }) => status === 'OPEN').length;
  const bids = auctions.reduce((sum, auction) => sum + auction.bids.length, 0);
  await dashboard.go('#/operators');
  await expectText(dashboard.metric('All lots'), String(auctions.length));
  await expectText(dashboard.metric('Open now'), String(open));
  await expectText(dashboard.metric('Bids placed'), String(bids));
  await expectText(dashboard.metric('Highest bid'), '$123,456.50');
  await gavel.closeAuction(id);
  await expectText(dashboard.metric('Open now'), String(open - 1));
});

test('the later of two states of an auction wins, in any order of arrival', async () => {
  const { isLater } = await import('../../../frontend/static/state/auction.js');
  const state = (status, count, price, corrections = []) => (
    { status, bid_count: count, current_bid: price, corrections });
  assert.ok(isLater(state('ENDED', 1, 3, [{}]), state('ENDED', 1, 4)));
  assert.ok(!isLater(state('ENDED', 1, 4), state('ENDED', 1, 3, [{}])));
  assert.ok(isLater(state('OPEN', 2, 5), state('OPEN', 1, 4)));
  assert.ok(!isLater(state('OPEN', 1, 4), state('OPEN', 2, 5)));
  assert.ok(isLater(state('ENDED', 1, 4), state('OPEN', 1, 4)));
  assert.ok(!isLater(state('OPEN', 9, 4), state('CLOSED', 1, 4)));
  assert.ok(isLater(state('OPEN', 1, 4), state('OPEN', 1, 4)));
  assert.ok(isLater(state('OPEN', 0, 4), state('OPEN', 0, 5)));
});
