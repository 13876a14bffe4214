// The tabs of a browser share one event stream, whatever happens to the tab that has it.

import assert from 'node:assert/strict';

import { eventually, expectText } from '../harness/expect.mjs';
import { scenarios, STREAM } from '../harness/scenarios.mjs';

const { scenario: anyScenario } = scenarios();

// Each in a browser context of its own, so that the server has no other subscribers.
function scenario(name, run, options = {}) {
  anyScenario(name, run, { newContext: true, ...options });
}

// Opens the page of an auction in `count` tabs, and waits until all but one wait for the stream.
async function openTabs(dashboard, hash, count) {
  await dashboard.go(hash);
  const tabs = [dashboard];
  while (tabs.length < count) {
    const tab = await dashboard.openTab(hash);
    await expectText(tab.connection, 'Live');
    tabs.push(tab);
  }
  const others = dashboard.page.context().pages().length - 1;
  await eventually(async () => assert.equal(await dashboard.page.evaluate(async () => (
    (await navigator.locks.query()).pending.length)), others));
  return tabs;
}

async function expectBids(tabs, amounts) {
  const expected = amounts.map((amount) => `$${amount}.00`).reverse();
  for (const tab of tabs) {
    await expectText(tab.price, expected[0]);
    await eventually(async () => {
      assert.deepEqual(await tab.bids.locator('.bid-amount').allInnerTexts(), expected);
    });
    await expectText(tab.connection, 'Live');
  }
}

const numbers = (from, to) => Array.from({ length: to - from + 1 }, (_, i) => from + i);

for (const count of [6, 8]) {
  scenario(`with ${count} tabs the user can bid, and all show it`, async (dashboard, gavel) => {
    const { id } = await gavel.createAuction({ name: `Tabs ${count}`, starting_bid: 1 });
    const tabs = await openTabs(dashboard, `#/auctions/${id}`, count);
    await tabs.at(-1).bid(tabs.at(-1).sale, 'tabby', '2');
    await expectText(tabs.at(-1).standing, 'You lead at $2.');
    await expectBids(tabs, [2]);
    assert.equal((await gavel.status()).stream.subscribers, 1);
  });
}

scenario('eight tabs that open at once all get their page', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({ name: 'All at once', starting_bid: 1 });
  const tabs = await Promise.all(numbers(1, 8).map(() => dashboard.openTab(`#/auctions/${id}`)));
  await gavel.placeBid(id, 'ann', 2);
  await expectBids(tabs, [2]);
  await eventually(async () => assert.equal((await gavel.status()).stream.subscribers, 1));
});

// Each takes the stream from the first tab.
const ENDS = {
  'is closed': (tab) => tab.page.close({ runBeforeUnload: false }),
  crashes: async (tab) => {
    tab.page.goto('chrome://crash').catch(() => {});
    await tab.page.waitForEvent('crash');
  },
  'is frozen': async (tab) => {
    const session = await tab.page.context().newCDPSession(tab.page);
    await session.send('Page.setWebLifecycleState', { state: 'frozen' });
  },
  // The page keeps the lock, and no event says that it stops.
  hangs: async (tab) => {
    tab.page.evaluate(() => { for (;;); }).catch(() => {});
  },
};

for (const [words, end] of Object.entries(ENDS)) {
  scenario(`when the tab with the stream ${words}, the others lose and repeat no event`,
    async (dashboard, gavel) => {
      const { id } = await gavel.createAuction({ name: `It ${words}`, starting_bid: 1 });
      const leader = await dashboard.openTab(`#/auctions/${id}`);
      await expectText(leader.connection, 'Live');
      const states = () => dashboard.page.evaluate(() => window.states);
      await dashboard.page.reload(); // the other tab has the stream now
      const [first, second] = await openTabs(dashboard, `#/auctions/${id}`, 2);
      await dashboard.page.evaluate(() => {
        window.states = [];
        const badge = document.getElementById('connection');
        new MutationObserver(() => window.states.push(badge.dataset.state))
          .observe(badge, { attributes: true });
      });
      await gavel.placeBid(id, 'ann', 2);
      await expectBids([leader, first, second], [2]);
      const bidding = (async () => {
        for (const amount of numbers(3, 12)) await gavel.placeBid(id, 'ann', amount);
      })();
      await end(leader);
      await bidding;
      await expectBids([first, second], numbers(2, 12));
      await gavel.placeBid(id, 'bob', 13);
      await expectBids([first, second], numbers(2, 13));
      assert.deepEqual(await states(), []);
    });
}

scenario('a tab that was frozen catches up', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({ name: 'Thawed', starting_bid: 1 });
  const tabs = await openTabs(dashboard, `#/auctions/${id}`, 2);
  for (const tab of tabs) {
    const session = await tab.page.context().newCDPSession(tab.page);
    await session.send('Page.setWebLifecycleState', { state: 'frozen' });
    const before = (await gavel.auction(id)).current_bid;
    await gavel.placeBid(id, 'ann', before + 1);
    await gavel.placeBid(id, 'bob', before + 2);
    await session.send('Page.setWebLifecycleState', { state: 'active' });
    await expectBids(tabs, numbers(2, before + 2));
  }
});

scenario('without Web Locks only the visible tab has a stream', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({ name: 'In a local network', starting_bid: 1 });
  await dashboard.go(`#/auctions/${id}`);
  const hide = (hidden) => dashboard.page.evaluate((value) => {
    Object.defineProperty(document, 'hidden', { value, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));
  }, hidden);
  const subscribers = async (count) => eventually(async () => (
    assert.equal((await gavel.status()).stream.subscribers, count)));
  await subscribers(1);
  await hide(true);
  await subscribers(0);
  await gavel.placeBid(id, 'ann', 2);
  const again = dashboard.page.waitForRequest(STREAM);
  await hide(false);
  assert.match((await again).url(), /last_event_id=/);
  await expectBids([dashboard], [2]);
}, {
  beforeLoad: (page) => page.addInitScript(() => { delete Navigator.prototype.locks; }),
});
