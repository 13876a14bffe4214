// The operators' page: stream, gateway, services, transactions and winner notices.
// cluster.test.mjs tests the cluster panel.

import assert from 'node:assert/strict';

import { schemas } from '../harness/api_document.mjs';
import { eventually, expectAttribute, expectCount, expectText } from '../harness/expect.mjs';
import { noteFigure } from '../harness/figures.mjs';
import { scenarios } from '../harness/scenarios.mjs';

const { scenario } = scenarios();

// Replies with `answers[path]` in place of the gateway; null: no answer.
function answered(answers) {
  return {
    beforeLoad: async (page) => {
      for (const path of Object.keys(answers)) {
        await page.route(`**/api/${path}`, (route) => {
          const answer = answers[path];
          if (answer === null) return route.abort('connectionrefused');
          if (answer === 404) return route.fulfill({ status: 404, json: { error: 'not found' } });
          return route.fulfill({ json: answer });
        });
      }
    },
  };
}

scenario('the page shows state, rate and latency of its stream', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({ name: 'Rated', starting_bid: 1 });
  await dashboard.go('#/operators');
  await expectText(dashboard.metric('Connection'), 'Live');
  for (let amount = 2; amount < 22; amount += 1) await gavel.placeBid(id, 'b', amount);
  await eventually(async () => {
    assert.ok(Number(await dashboard.metric('Events a second').innerText()) > 1);
  });
  const latency = await eventually(async () => {
    const shown = /^([\d.]+)\s?ms$/.exec(await dashboard.metric('Latency, median').innerText());
    assert.ok(shown);
    return Number(shown[1]);
  });
  noteFigure('latency of the stream as the page shows it', latency, 'ms', 2_000);
  await expectText(dashboard.metric('Unreadable entries'), '0');
});

scenario('the page shows the state of the gateway and its services', async (dashboard) => {
  await dashboard.go('#/operators');
  await eventually(async () => {
    assert.ok(Number(await dashboard.metric('Subscribers').innerText()) >= 1);
  });
  await expectText(dashboard.metric('At most'), '15,000');
  const services = dashboard.page.getByRole('region', { name: 'Services' });
  await expectText(dashboard.page.locator('.headline'), 'Everything works.');
  for (const name of ['Auction', 'Bidding', 'History']) {
    await expectText(services.getByRole('listitem').filter({ hasText: name }), /[\d.]+\s?ms/);
  }
});

{
  const codes = schemas.HealthProblem.properties.code.enum;
  const cluster = {
    nodes: [{ node_id: 1, reachable: false }, { node_id: 2, reachable: true }],
    health: {
      state: 'down', problems: codes.map((code) => ({ code, subject: 'history service' })),
    },
    backup_service: false,
  };
  scenario('each problem has a consequence, and a remedy in the manual', async (dashboard) => {
    const { page } = dashboard;
    await dashboard.go('#/operators');
    await expectText(page.locator('.headline'), 'Bidding has stopped.');
    await expectText(page.locator('#services'), /Backup service\s+no answer/);
    const lines = page.locator('.health-problems li');
    await expectCount(lines, codes.length);
    for (const line of await lines.allInnerTexts()) assert.match(line, /\w\. \w.+\. What to do$/);
    const read = async (path) => (await fetch(new URL(path, page.url()))).text();
    for (const url of await lines.locator('a').evaluateAll((all) => all.map(({ href }) => href))) {
      assert.ok((await read(url)).includes(`id="${new URL(url).hash.slice(1)}"`), url);
    }
    const manual = await read('manual/troubleshooting.html');
    assert.deepEqual(codes.filter((code) => !manual.includes(`<code>${code}</code>`)), []);
    await dashboard.inspect('health problems');
  }, answered({ cluster }));
}

{
  const status = { time: 1, uptime_seconds: 90_000, events_total: 5, index: 7,
    stream: { subscribers: 15_000, max_subscribers: 15_000 },
    services: [{ name: 'auction', healthy: true, latency_ms: 1.25 },
      { name: '<img src=x onerror=alert(1)>', healthy: false, latency_ms: null }] };
  const answers = { status, cluster: { nodes: [], health: { state: 'degraded' } } };
  scenario('the page names failed services and reports a silent server', async (dashboard) => {
    await dashboard.go('#/operators');
    const services = dashboard.page.locator('#services');
    const failed = services.locator('[data-tone="bad"]');
    await expectText(failed, /^<img src=x onerror=alert\(1\)>\s+not ready$/);
    await expectText(dashboard.metric('Up for'), '1d 01h');
    await expectAttribute(dashboard.metric('Subscribers'), 'data-alarm', 'true');
    answers.status = null;
    answers.cluster = null;
    await expectText(failed.nth(0), /^Frontend\s+unknown$/);
    await expectText(failed.nth(1), /^Gateway\s+unknown$/);
    await expectText(dashboard.page.locator('.headline'), 'The server does not answer.');
  }, answered(answers));
}

scenario('panels without data are hidden', async (dashboard) => {
  await dashboard.go('#/operators');
  await expectText(dashboard.metric('Connection'), 'Live');
  // Only the panels about all lots and about this page's connection.
  await expectCount(dashboard.page.locator('.panel:visible'), 2);
}, answered({ status: 404, activity: 404, cluster: 404, transactions: 404, notifications: 404 }));

{
  const transaction = (fields) => ({
    id: 't-1', kind: 'close', auction_id: '12', name: 'Desk', state: 'PENDING',
    votes: { auction: 'commit', bidding: null, history: 'commit' }, acknowledged: [],
    reason: null, started: 1_700_000_000, decided: null, finished: null, ...fields,
  });
  const answers = { transactions: { transactions: [
    transaction({ id: 't-2' }),
    transaction({ id: 't-1', kind: 'create', auction_id: null, state: 'ABORT',
      votes: { auction: 'commit', history: 'abort' }, acknowledged: ['auction'],
      reason: '<b>history</b> voted no' }),
  ] } };
  scenario('the page shows votes, state and confirmations of transactions', async (dashboard) => {
    await dashboard.go('#/operators');
    const panel = dashboard.page.getByRole('region', { name: 'Transactions' });
    await expectText(panel.getByRole('status'), '1 pending');
    const rows = panel.getByRole('listitem');
    await expectText(rows.nth(0), /^Close Desk\s+2 of 3 voted yes\s+Pending$/);
    for (const summary of await rows.locator('summary').all()) await summary.click();
    await expectText(rows.nth(0), /auction\s+yes\s+bidding\s+no vote recorded\s+history\s+yes/);
    await expectText(rows.nth(1),
      /Aborted\s+auction\s+yes; has confirmed.*\s+history\s+no\s+Reason\s+<b>history<\/b> voted/);
    answers.transactions = { transactions: [
      transaction({ id: 't-2', state: 'COMMIT', acknowledged: ['auction', 'history'] }),
    ] };
    await expectText(panel.getByRole('status'), 'None pending');
    await expectText(rows, /Committed.+history\s+yes; has confirmed/s); // it has stayed open
    answers.transactions = { transactions: Array.from({ length: 50 }, (_, i) => transaction({
      id: `n-${i}`, votes: { notifier_service: 'commit', auction_service: 'commit' },
    })) };
    await expectCount(rows, 5);
    await rows.locator('summary').first().click();
    const lines = await rows.first().locator('dt').evaluateAll((all) => all.map((name) => {
      const range = document.createRange();
      range.selectNodeContents(name);
      return range.getClientRects().length;
    }));
    assert.deepEqual([...new Set(lines)], [1], 'no name of a voter is broken');
    await dashboard.expectToFit();
    await panel.getByRole('button', { name: 'Show more' }).click();
    await expectCount(rows, 50);
    answers.transactions = null;
    await expectText(panel.getByRole('status'), 'The server does not answer');
    answers.transactions = { transactions: [] };
    await expectCount(dashboard.page.locator('#transactions:visible'), 0);
  }, { ...answered(answers), viewport: { width: 360, height: 740 } });
}

scenario('winner notices name auction, winner, price and reason', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({ name: 'Prize', starting_bid: 1 });
  await dashboard.page.route('**/api/notifications*', (route) => route.fulfill({
    json: { notifications: [
      { id: 1, auction_id: '7', winner: 'old', amount: 5, time: 1_700_000_000, reason: 'Bid time ended' },
      { id: 2, auction_id: id, winner: 'new', amount: 9.5, time: 1_700_000_001, reason: 'Closed manually' },
    ] },
  }));
  await dashboard.go('#/operators');
  const rows = dashboard.page.getByRole('table', { name: 'Winner notices' }).locator('tbody tr');
  await expectText(rows.nth(0), /^Prize\s+new\s+\$9\.50\s+Closed/);
  await expectText(rows.nth(1), /^#7\s+old\s+\$5\.00\s+Time ended/);
});

scenario('other views do not poll the gateway', async (dashboard) => {
  let requests = 0;
  dashboard.page.on('request', (request) => {
    if (request.url().endsWith('/api/cluster')) requests += 1;
  });
  await dashboard.go('#/operators');
  await eventually(() => assert.ok(requests > 0));
  await dashboard.go('#/auctions');
  await expectText(dashboard.page.locator('#auctions-title'), 'Lots');
  const before = requests;
  await dashboard.page.clock.runFor(40_000);
  assert.equal(requests, before);
}, { newContext: true, beforeLoad: (page) => page.clock.install() });
