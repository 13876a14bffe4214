// Faults: restarts, a change of gateway, a silent stream, sleep, no network, invalid answers.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { eventually, expectCount, expectText, SLOWNESS } from '../harness/expect.mjs';
import {
  happened, leanAuction, replayed, scenarios, STREAM, streamEvent,
} from '../harness/scenarios.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';
import { SwitchingProxy } from '../servers/switching_proxy.mjs';

const LOST = /^The server does not answer, so the result is not known yet/;
const { scenario, server } = scenarios();
const behindProxy = { launch: () => SwitchingProxy.to(server().dashboardUrl) };

{
  const { promise: held, resolve: letThrough } = Promise.withResolvers();
  scenario('the page shows “Connecting” until the stream starts', async (dashboard) => {
    await expectText(dashboard.connection, 'Connecting…');
    await expectText(dashboard.page.locator('#auctions-empty'), 'Waiting for the server…');
    letThrough();
    await expectText(dashboard.connection, 'Live');
  }, {
    live: false,
    beforeLoad: (page) => page.route(/\/api\/updates/, async (route) => {
      await held;
      await route.continue();
    }),
  });
}

{
  let failures = 0;
  scenario('the page requests the stream again after errors and after HTML', async (dashboard) => {
    await expectText(dashboard.connection, 'Live');
    assert.equal(failures, 3);
  }, {
    live: false,
    // The browser's EventSource does not reconnect after such answers.
    beforeLoad: (page) => page.route(STREAM, (route) => {
      failures += 1;
      if (failures === 1) return route.fulfill({ status: 503, body: '{"error": "starting"}' });
      if (failures === 2) return route.fulfill({ status: 502, body: 'Bad gateway' });
      if (failures === 3) return route.fulfill({ contentType: 'text/html', body: '<h1>Hi</h1>' });
      failures = 3;
      return route.continue();
    }),
  });
}

scenario('a silent stream is replaced and resumed', async (dashboard, gavel) => {
  const release = gavel.proxy.hold();
  const again = dashboard.page.waitForRequest(STREAM);
  await dashboard.page.clock.runFor(42_000); // with all timers, so that the page does not “sleep”
  const resumed = new URL((await again).url());
  assert.match(resumed.searchParams.get('last_event_id'), /^.+-\d+\.\d+$/);
  release();
  await expectText(dashboard.connection, 'Live');
  const { id } = await gavel.createAuction({ name: 'After the silence', starting_bid: 5 });
  await expectCount(dashboard.card('After the silence'), 1);
  await gavel.closeAuction(id);
}, {
  launch: () => GavelProcess.launch({ streamDelayMs: 0 }),
  beforeLoad: (page) => page.clock.install(),
});

{
  const first = streamEvent('a-log-9.1', 'auction', leanAuction())
    + streamEvent('a-log-9.2', 'history', happened('created', 'Replayed'))
    + streamEvent('a-log-10.0', 'auction', leanAuction({ current_bid: 3, bid_count: 1 }))
    + streamEvent('a-log-10.1', 'history', happened('bid', 'al bid $3.0'));
  const again = streamEvent('a-log-9.1', 'auction', leanAuction())
    + streamEvent('a-log-9.2', 'history', happened('created', 'Replayed'))
    + streamEvent('a-log-10.1', 'history', happened('bid', 'al bid $3.0'))
    + streamEvent('a-log-10.2', 'history', happened('bid', 'bo bid $4.0'));
  // The stream resumes only after the history is read. A reconnect during that read repeats it, and
  // the empty history of this test would replace the events.
  const { promise: resumed, resolve: resume } = Promise.withResolvers();
  const replies = replayed(async (answer) => {
    if (answer === 1) return streamEvent('a-log-9.0', 'snapshot', { auctions: [], events: [] });
    await resumed;
    return first + again;
  });
  scenario('events that a resumed stream repeats are shown once', async (dashboard) => {
    const rows = dashboard.historyRows.locator('td:last-child');
    await expectText(dashboard.page.locator('.table-status'), /^Nothing found/);
    resume();
    await expectText(rows, 'bo bid $4.00\nal bid $3.00\nLot created');
    const { answers } = replies;
    await eventually(() => assert.ok(replies.answers > answers + 2));
    await expectText(rows, 'bo bid $4.00\nal bid $3.00\nLot created');
    await dashboard.go('#/auctions');
    await expectText(dashboard.card('Replayed').locator('.price'), '$3.00');
  }, {
    live: false,
    url: ({ dashboardUrl }) => `${dashboardUrl}#/history`,
    beforeLoad: async (page) => {
      await replies.beforeLoad(page);
      await page.route('**/api/history*', (route) => route.fulfill({ json: { events: [] } }));
    },
  });
}

for (const signal of ['SIGTERM', 'SIGKILL']) {
  const name = `after ${signal} and a restart the page shows current data and each event once`;
  scenario(name, async (dashboard, own) => {
    const { id } = await own.createAuction({ name: 'Survivor', starting_bid: 1 });
    for (let amount = 2; amount <= 6; amount += 1) await own.placeBid(id, 'before', amount);
    const card = dashboard.card('Survivor');
    await expectText(card.locator('.price'), '$6.00');
    await dashboard.page.evaluate(() => { window.loadedOnce = true; });
    const other = await dashboard.openTab('#/history');
    await expectCount(other.historyRows, 6);

    for (const tab of [dashboard, other]) await tab.untilIdle();
    await own.end(signal);
    await expectText(dashboard.connection, 'Reconnecting…');
    await expectText(dashboard.stale,
      /^The connection is interrupted\. Prices and times are as of \d+:\d\d:\d\d [AP]M\./);
    await expectText(card.locator('.price'), '$6.00');
    await own.start();
    // The page may not be connected again yet, and must catch up.
    for (let amount = 7; amount <= 9; amount += 1) await own.placeBid(id, 'after', amount);
    await expectText(dashboard.connection, 'Live', 20_000 * SLOWNESS);
    await expectCount(dashboard.page.locator('#stale:visible'), 0);
    await own.placeBid(id, 'live', 10);
    await expectText(card.locator('.price'), '$10.00');

    const expected = (await own.history()).map(({ event_type: type, payload }) => (
      type === 'bid' ? payload.replace(/\.0$/, '.00') : 'Lot created'));
    assert.equal(expected.length, 10);
    await eventually(async () => {
      const shown = await other.historyRows.locator('td:last-child').allInnerTexts();
      assert.deepEqual(shown.reverse(), expected);
    });
    await expectCount(dashboard.cards, 1);
    assert.equal(await dashboard.page.evaluate(() => window.loadedOnce), true);
    await dashboard.bid(card, 'person', '11');
    await expectText(dashboard.leader, 'by person · 10 bids');
  }, { launch: () => GavelProcess.launch() });
}

scenario('after a restart all bids are listed and a bid during it is not placed',
  async (dashboard, own) => {
    const { id } = await own.createAuction({ name: 'Behind', starting_bid: 1, increments: 1 });
    const other = await own.createAuction({ name: 'Opened too late', starting_bid: 1 });
    await own.placeBid(other.id, 'ann', 2);
    await dashboard.go(`#/auctions/${id}`);
    await own.placeBid(id, 'ann', 2);
    await expectCount(dashboard.bids, 1);

    // The event arrives, but the request for the new list does not succeed before the restart.
    const list = `**/api/auctions/${id}`;
    const failed = dashboard.page.waitForEvent('requestfailed');
    await dashboard.page.route(list, (route) => route.abort('connectionreset'));
    await own.placeBid(id, 'bob', 3);
    await expectText(dashboard.price, '$3.00');
    await failed;
    await dashboard.untilIdle();
    await own.end('SIGKILL');
    await dashboard.page.unroute(list);
    await dashboard.bid(dashboard.sale, 'person', '5');
    await expectText(dashboard.bidStatus, LOST);

    await own.start();
    await expectText(dashboard.connection, 'Live', 20_000 * SLOWNESS);
    await expectCount(dashboard.bids, 2);
    await expectText(dashboard.bidStatus, /^Your bid of \$5 was not placed/);
  }, { launch: () => GavelProcess.launch() });

// The address of a view, and rows that it requests from the server.
const REQUESTED = {
  'the list of bids': [(id) => `#/auctions/${id}`, ({ bids }) => bids],
  'the history': [() => '#/history', ({ historyRows }) => historyRows.filter({ hasText: 'Late' })],
  'the list of the user’s bids': [() => '#/mine/bids', ({ ownBids }) => ownBids],
};
for (const [name, [hashOf, rowsOf]] of Object.entries(REQUESTED)) {
  scenario(`${name}, opened without a connection, is complete when the connection is back`,
    async (dashboard, proxy) => {
      const gavel = server();
      const { id } = await gavel.createAuction({ name: 'Late', starting_bid: 1 });
      const rows = rowsOf(dashboard);
      await dashboard.bidAs('ann');
      await gavel.placeBid(id, 'ann', 2);
      await dashboard.go(hashOf(id)); // loads the view's modules
      await eventually(async () => assert.ok(await rows.count() > 0));
      const before = await rows.count();
      await dashboard.go('#/auctions');
      await dashboard.setOffline(true);
      proxy.cut();
      await expectText(dashboard.connection, 'Offline');
      await dashboard.go(hashOf(id));
      const trouble = dashboard.page.getByText('The server cannot be reached.')
        .filter({ visible: true });
      await eventually(async () => assert.ok(await trouble.count() > 0));
      await gavel.placeBid(id, 'ann', 3);
      await dashboard.setOffline(false);
      await expectText(dashboard.connection, 'Live');
      await expectCount(rows, before + 1);
      await expectCount(trouble, 0);
    }, behindProxy);
}

scenario('a view that cannot be loaded without a connection opens when it is back',
  async (dashboard, proxy) => {
    await dashboard.setOffline(true);
    proxy.cut();
    await expectText(dashboard.connection, 'Offline');
    await dashboard.go('#/sell');
    await expectText(dashboard.page.getByRole('alert'), /^This page could not be loaded/);
    await dashboard.setOffline(false);
    await expectCount(dashboard.createForm.filter({ visible: true }), 1);
    dashboard.problems.length = 0; // Chromium logs the failed requests
  }, behindProxy);

// Some browsers never request a module again that they failed to load. Here it fails likewise until
// the page is loaded anew.
{
  let isLost = true;
  const { promise: lost, resolve: noteLoss } = Promise.withResolvers();
  scenario('a view opens when the connection is back although one of its imports was lost',
    async (dashboard, proxy) => {
      await lost; // while the page loads its deferred features
      await dashboard.go('#/sell');
      await expectText(dashboard.page.getByRole('alert'), /^This page could not be loaded/);
      dashboard.page.on('request', (request) => {
        if (request.isNavigationRequest()) isLost = false;
      });
      proxy.cut();
      await expectCount(dashboard.createForm.filter({ visible: true }), 1, 30_000 * SLOWNESS);
      // The choice of the language is a deferred feature.
      await expectCount(dashboard.page.locator('#languages option[lang="de"]'), 1);
      dashboard.problems.length = 0; // Chromium logs the failed requests
    }, {
      ...behindProxy,
      beforeLoad: (page) => page.route('**/assets/shared-*.js', async (route) => {
        const isOfFirstView = (await (await fetch(new URL('/', route.request().url()))).text())
          .includes(new URL(route.request().url()).pathname.slice(1));
        if (!isLost || isOfFirstView) return route.continue();
        await route.abort('internetdisconnected');
        return noteLoss();
      }),
    });
}

{
  const { promise: held, resolve: hold } = Promise.withResolvers();
  scenario('a view opens although its request fails only after the connection is back',
    async (dashboard, proxy) => {
      await dashboard.page.evaluate(() => { location.hash = '#/sell'; }); // go() would wait
      const route = await held;
      const resumed = dashboard.page.waitForRequest(STREAM);
      proxy.cut();
      await resumed;
      await expectText(dashboard.connection, 'Live');
      await route.abort('internetdisconnected');
      await expectCount(dashboard.createForm.filter({ visible: true }), 1);
      dashboard.problems.length = 0; // Chromium logs the failed requests
    }, { ...behindProxy, beforeLoad: (page) => page.route('**/assets/staff-*.js', hold, { times: 1 }) });
}

scenario('another gateway resumes the stream without lost or repeated events',
  async (dashboard, proxy) => {
    const gavel = server();
    const other = await gavel.startSecondGateway();
    const { id } = await gavel.createAuction({ name: 'Handed over', starting_bid: 1 });
    for (let amount = 2; amount <= 4; amount += 1) await gavel.placeBid(id, 'one', amount);
    await dashboard.go(`#/auctions/${id}`);
    await expectCount(dashboard.bids, 3);
    await dashboard.page.evaluate(() => { window.loadedOnce = true; });
    const resumed = dashboard.page.waitForRequest(STREAM);
    proxy.switchTo(other);
    for (let amount = 5; amount <= 7; amount += 1) await gavel.placeBid(id, 'two', amount);
    await resumed;
    await expectText(dashboard.connection, 'Live');
    await expectText(dashboard.bids.locator('.bid-amount'),
      '$7.00\n$6.00\n$5.00\n$4.00\n$3.00\n$2.00');
    await dashboard.bid(dashboard.sale, 'three', '8');
    await expectText(dashboard.bids.first(), /^three/);
    assert.equal(await dashboard.page.evaluate(() => window.loadedOnce), true);
  }, behindProxy);

scenario('an offline page marks its data as outdated and catches up later',
  async (dashboard, proxy) => {
    const gavel = server();
    const { id } = await gavel.createAuction({ name: 'Under the tunnel', starting_bid: 1 });
    const card = dashboard.card('Under the tunnel');
    await card.getByRole('link').click();
    await dashboard.bidAs('inside');
    await dashboard.setOffline(true);
    proxy.cut(); // setOffline() keeps open connections
    await expectText(dashboard.connection, 'Offline');
    await expectText(dashboard.stale, /^You are offline\. Prices and times are as of /);
    await gavel.placeBid(id, 'outside', 50);
    await dashboard.typeBid('8');
    await expectText(dashboard.bidStatus, LOST);
    // What the server did not confirm is not shown.
    await expectText(dashboard.price, '$1.00');
    await dashboard.setOffline(false);
    await expectText(dashboard.connection, 'Live');
    await expectText(dashboard.price, '$50.00');
    await dashboard.go('#/history');
    await expectCount(dashboard.historyRows.filter({ hasText: 'Under the tunnel' }), 2);
  }, behindProxy);

scenario('after an hour of sleep the page reconnects at once and shows current data',
  async (dashboard, gavel) => {
    const { id } = await gavel.createAuction({
      name: 'Slept on', starting_bid: 1, duration_seconds: 7_200,
    });
    const shown = dashboard.card('Slept on').locator('.time-left');
    await expectText(shown, /^(1h 59m|2h 00m)$/);
    const again = dashboard.page.waitForRequest(STREAM);
    // Unlike in a real sleep, the server's clock does not change.
    await dashboard.page.clock.fastForward('01:00:00');
    assert.match(new URL((await again).url()).searchParams.get('last_event_id'), /-\d+\.\d+$/);
    await expectText(dashboard.connection, 'Live');
    await gavel.placeBid(id, 'awake', 70);
    await expectText(dashboard.card('Slept on').locator('.price'), '$70.00');
    await expectText(shown, /^1h 59m$/);
  }, { newContext: true, beforeLoad: (page) => page.clock.install() });

{
  const { promise: released, resolve: release } = Promise.withResolvers();
  scenario('a page that sleeps while it loads shows the correct time',
    async (dashboard, gavel) => {
      await gavel.createAuction({ name: 'Slept early', starting_bid: 1, duration_seconds: 7_200 });
      const shown = dashboard.card('Slept early').locator('.time-left');
      await expectText(shown, /^(1h 59m|2h 00m)$/);
      await dashboard.page.clock.fastForward('01:00:00');
      await expectText(shown, /^(0h )?59m/);
      release();
      await expectText(shown, /^1h 59m$/);
    }, {
      newContext: true,
      beforeLoad: async (page) => {
        await page.clock.install();
        await page.route('**/assets/guests-*.js', async (route) => {
          await released;
          await route.continue();
        });
      },
    });
}

{
  const snapshot = streamEvent('a-log-9.1', 'snapshot', {
    auctions: [leanAuction()], events: [happened('created', 'Replayed')],
  });
  const good = streamEvent('a-log-10.0', 'auction',
    leanAuction({ current_bid: 2, bid_count: 1, highest_bidder: 'al' }));
  const odd = [
    'id: a-log-10.0\nevent: auction\ndata: {"id": "9", "curr', // half an event
    streamEvent('a-log-10.0', 'auction', '{"id": "9", "curr'),
    streamEvent('a-log-10.0', 'auction', '<script>alert(1)</script>'),
    streamEvent('a-log-10.0', 'auction', 'null'),
    streamEvent('a-log-10.0', 'auction', '5'),
    streamEvent('a-log-9.5', 'auction', { id: '9', status: 'OPEN' }),
    streamEvent('a-log-9.5', 'auction', []),
    streamEvent('a-log-9.5', 'auction', leanAuction({ current_bid: '9' })),
    // older than the snapshot
    streamEvent('a-log-8.0', 'auction', leanAuction({ current_bid: 700, bid_count: 7 })),
    streamEvent('a-log-9.5', 'surprise', { id: '9' }),
  ];
  // Each event arrives after a snapshot and alone. A valid event follows at the end.
  const replies = odd.flatMap((event) => [snapshot + event, event]);
  scenario('invalid events change nothing, and the next valid one is shown',
    async (dashboard) => {
      await expectText(dashboard.card('Replayed').locator('.price'), '$2.00');
      await expectCount(dashboard.cards, 1);
    }, { live: false, ...replayed((answer) => replies[answer - 1] ?? snapshot + good) });
}

{
  const replies = replayed((answer) => (answer === 1 ? streamEvent('a-log-9.1', 'snapshot', {
    auctions: [leanAuction(), null, 7, 'text', {}, leanAuction({ id: '10', name: 'Second' })],
    events: [null, 'x', happened('bid', 'no amount'), {}],
  }) : ''));
  scenario('invalid entries of a snapshot are skipped and counted', async (dashboard) => {
    await expectCount(dashboard.cards, 2);
    await dashboard.go('#/operators');
    await expectText(dashboard.metric('Unreadable entries'), /^[4-6]$/);
  }, { live: false, ...replies });
}

scenario('an HTML answer gives an error message', async (dashboard, gavel) => {
  await gavel.createAuction({ name: 'Proxied', starting_bid: 1 });
  const html = {
    status: 200, contentType: 'text/html', body: '<h1>Welcome</h1><script>x()</script>',
  };
  await dashboard.page.route('**/bid', (route) => route.fulfill(html));
  const card = dashboard.card('Proxied');
  await dashboard.bid(card, 'al', '5');
  await expectText(dashboard.bidStatus, /^Your bid of \$5 was not placed/);
  await dashboard.page.route('**/api/history*', (route) => route.fulfill(html));
  await dashboard.go('#/history');
  await expectText(dashboard.page.locator('#stale-words'),
    'Some data on this page could not be loaded. The server is temporarily unavailable. Try again in a moment.');
});

scenario('a view that cannot be loaded gives a message and can be opened again',
  async (dashboard) => {
    let broken = true;
    await dashboard.page.route('**/assets/forms-*.css', (route) => (
      broken ? route.abort('failed') : route.continue()));
    await dashboard.page.route('**/assets/staff-*.js*', (route) => (
      broken ? route.abort('failed') : route.continue()));
    await dashboard.go('#/sell');
    await expectText(dashboard.page.getByRole('alert'), /^This page could not be loaded/);
    broken = false;
    await dashboard.go('#/auctions');
    await dashboard.go('#/sell');
    await expectCount(dashboard.createForm, 1);
    dashboard.problems.length = 0; // Chromium logs the failed requests
  });
