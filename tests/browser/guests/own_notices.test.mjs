// Notices to bidders: outbid, extended, won, lost, not sold.

import assert from 'node:assert/strict';

import { eventually, expectAttribute, expectCount, expectText } from '../harness/expect.mjs';
import { leanAuction, replayed, scenarios, streamEvent } from '../harness/scenarios.mjs';

const { scenario } = scenarios();

scenario('bidders get one notice when an auction ends', async (dashboard, gavel) => {
  const make = async (name, fields, bids) => {
    const { id } = await gavel.createAuction({ name, starting_bid: 5, ...fields });
    for (const [bidder, amount] of bids) await gavel.placeBid(id, bidder, amount);
    return id;
  };
  await dashboard.bidAs('mira');
  const won = await make('To be won', {}, [['mira', 10]]);
  const lost = await make('To be lost', {}, [['mira', 10], ['rob', 12]]);
  const kept = await make('To be kept', { reserve: 90 }, [['mira', 10]]);
  const others = await make('Of others', {}, [['rob', 10]]);
  await expectText(dashboard.card('To be kept').locator('.badge-standing'), 'Below reserve');
  await dashboard.holdNotices();
  await gavel.closeAuction(others);
  await gavel.closeAuction(won);
  await expectText(dashboard.notices, /You won: To be won\s+You won it for \$10\.00\./);
  await gavel.closeAuction(lost);
  await expectText(dashboard.notices, /Lost: To be lost\s+rob won it for \$12\.00\./);
  await gavel.closeAuction(kept);
  await expectText(dashboard.notices,
    /Not sold: To be kept\s+It was not sold: the reserve was not met\./);
  const notices = dashboard.page.locator('.notice');
  await expectCount(notices, 3);
  for (const notice of await notices.all()) {
    await expectAttribute(notice, 'aria-live', 'polite');
  }
  assert.doesNotMatch(await dashboard.notices.innerText(), /Of others/);
  // The next snapshot does not repeat them.
  for (let i = 3; i > 0; i -= 1) {
    await notices.first().getByRole('button', { name: 'Dismiss' }).click();
    await expectCount(notices, i - 1);
  }
  await dashboard.page.reload();
  await expectText(dashboard.card('To be won').locator('.badge-standing'), 'Won');
  await expectCount(notices, 0);
});

scenario('a reload does not repeat a notice', async (dashboard, gavel) => {
  const lead = async (name) => {
    const { id } = await gavel.createAuction({ name, starting_bid: 5 });
    await gavel.placeBid(id, 'mira', 10);
    await expectText(dashboard.card(name).locator('.badge-standing'), 'Leading');
    return id;
  };
  await dashboard.bidAs('mira');
  const first = await lead('First');
  const second = await lead('Second');
  await dashboard.page.waitForFunction(
    () => localStorage.getItem('gavel.standings')?.split('leading').length === 3);
  const reloaded = dashboard.page.waitForEvent('load');
  await dashboard.page.evaluate(() => {
    const watch = new MutationObserver(() => {
      if (document.querySelector('.notice') === null) return;
      watch.disconnect();
      location.reload();
    });
    watch.observe(document.body, { childList: true, subtree: true });
  });
  await gavel.placeBid(first, 'rob', 12);
  await reloaded;
  await expectText(dashboard.card('First').locator('.badge-standing'), 'Outbid');
  await gavel.placeBid(second, 'rob', 12);
  await expectText(dashboard.notices, /Outbid: Second/);
  await expectCount(dashboard.page.locator('.notice'), 1);
});

scenario('the page of an auction shows no notices about it', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({ name: 'Looked at', starting_bid: 5 });
  await dashboard.go(`#/auctions/${id}`);
  await dashboard.bid(dashboard.sale, 'mira', '9');
  await expectText(dashboard.standing, 'You lead at $9.');
  await gavel.placeBid(id, 'rob', 10);
  await expectText(dashboard.standing, 'Outbid: rob leads at $10.');
  await gavel.placeBid(id, 'mira', 11);
  await gavel.closeAuction(id);
  await expectText(dashboard.standing, 'You won: pay $11 at the desk.');
  await expectCount(dashboard.page.locator('.notice'), 0);
});

scenario('an extension gives a notice on other views, unless a more important one is shown',
  async (dashboard, gavel) => {
    const make = (name) => gavel.createAuction({
      name, starting_bid: 5, duration_seconds: 1_800,
      soft_close: { window_seconds: 3_600, extension_seconds: 3_600 }, // each bid is a late one
    });
    const { id } = await make('Prolonged');
    const other = await make('Of no concern');
    await dashboard.bidAs('nora');
    await gavel.placeBid(id, 'nora', 6);
    await expectText(dashboard.card('Prolonged').locator('.badge-standing'), 'Leading');
    await dashboard.holdNotices();
    await gavel.placeBid(id, 'rob', 7);
    await expectText(dashboard.notices, /^Outbid: Prolonged\s+Now \$7\.00 by rob\./);
    await dashboard.go('#/sell');
    await expectCount(dashboard.createForm, 1);
    await gavel.placeBid(other.id, 'rob', 7);
    await gavel.placeBid(id, 'tim', 8);
    await expectText(dashboard.page.locator('#announcer'), /^Prolonged: \$8\.00 by tim/);
    await expectText(dashboard.notices, /^Outbid: Prolonged/);
    await dashboard.notices.getByRole('button', { name: 'Dismiss' }).click();
    await gavel.placeBid(id, 'rob', 9);
    await expectText(dashboard.notices, /^Extended: Prolonged\s+Bids are taken until .*\.\s+×$/);
  });

// ---- Notices from the server ---------------------------------------------------------

function notice(kind, fields = {}) {
  const data = JSON.stringify({
    event_id: 'log-7.1', kind, auction_id: '9', recipient: 'mira', amount: 12.5, time: 1,
    ...fields,
  });
  return `event: notice\ndata: ${data}\n\n`;
}

const SOON = { state: 'OPEN', format: 'english', min_next_bid: 5,
  soft_close: { window_seconds: 60, extension_seconds: 60 } };

function named(page, name = 'mira') {
  return page.addInitScript((kept) => { localStorage.setItem('gavel.name', kept); }, name);
}

// The stream sends replies.later once the page handles notices.
function replayedLater(auctions, ...later) {
  const replies = replayed((n) => {
    if (n === 1) return streamEvent('log-5.1', 'snapshot', { auctions, events: [] });
    return replies.ready ? replies.later.join('') : '';
  });
  replies.later = later;
  const { beforeLoad } = replies;
  replies.beforeLoad = async (page) => {
    await named(page);
    await beforeLoad(page);
  };
  return replies;
}

async function listening(dashboard, replies) {
  await dashboard.untilFeaturesLoaded();
  replies.ready = true;
}

const extended = replayedLater(
  [leanAuction({ ...SOON, highest_bidder: 'mira', current_bid: 5, bid_count: 1 }),
    leanAuction({ ...SOON, id: '10', name: 'Of others' })],
  notice('extended', { recipient: '', closing_time: 1_700_000_000 }),
  notice('extended', { recipient: '', closing_time: 1_700_000_000 }),
  notice('extended', { recipient: '', auction_id: '10', closing_time: 1_700_000_000 }),
  notice('outbid', { recipient: 'miranda', auction_id: '10' }),
  'event: notice\ndata: {"recipient":"mira"\n\n', notice('praised'),
  streamEvent('log-8.1', 'auction', leanAuction({
    ...SOON, id: '10', name: 'Of others', highest_bidder: 'rob', current_bid: 6, bid_count: 1,
  })));

scenario('an extension gives one notice, and only to bidders', async (dashboard) => {
  await dashboard.holdNotices();
  await listening(dashboard, extended);
  await expectText(dashboard.notices, /^Extended: Replayed\s+Bids are taken until /);
  await dashboard.go('#/auctions');
  await expectText(dashboard.card('Of others').locator('.price'), '$6.00');
  await expectCount(dashboard.page.locator('.notice'), 1);
}, {
  ...extended, live: false, newContext: true, url: ({ dashboardUrl }) => `${dashboardUrl}#/sell`,
});

const elsewhere = replayedLater([]);

scenario('a notice adds an auction to “My lots” if another browser has bid on it',
  async (dashboard, gavel) => {
    const { id } = await gavel.createAuction({ name: 'From elsewhere', starting_bid: 5 });
    await gavel.placeBid(id, 'mira', 10);
    await gavel.placeBid(id, 'rob', 12);
    elsewhere.later = [notice('outbid', { auction_id: id, amount: 12 })];
    await listening(dashboard, elsewhere);
    await expectText(dashboard.notices, /^Outbid: From elsewhere\s+Now \$12\.00 by rob\./);
    await dashboard.go('#/mine');
    await expectText(dashboard.card('From elsewhere').locator('.badge-standing'), 'Outbid');
  }, { ...elsewhere, live: false, newContext: true });

const early = replayedLater([]);
const heldBack = [];

scenario('a notice that arrives while the page is still loading is shown afterwards',
  async (dashboard, gavel) => {
    const { id } = await gavel.createAuction({ name: 'While loading', starting_bid: 5 });
    await gavel.placeBid(id, 'mira', 10);
    await gavel.placeBid(id, 'rob', 12);
    early.later = [notice('outbid', { auction_id: id, amount: 12 }),
      streamEvent('log-8.1', 'auction', leanAuction({ name: 'After the notice' }))];
    early.ready = true;
    await expectCount(dashboard.card('After the notice'), 1);
    early.ready = false;
    await eventually(() => assert.equal(heldBack.length, 1));
    await heldBack[0].continue();
    await expectText(dashboard.notices, /^Outbid: While loading\s+Now \$12\.00 by rob\./);
  }, {
    live: false,
    newContext: true,
    beforeLoad: async (page) => {
      await early.beforeLoad(page);
      await page.route('**/assets/guests-*.js', (route) => { heldBack.push(route); });
    },
  });
