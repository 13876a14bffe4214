// The cluster panel, with a real cluster and with prepared answers.

import assert from 'node:assert/strict';

import { eventually, expectCount, expectText, SLOWNESS } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GavelCluster } from '../servers/gavel_cluster.mjs';
import { send } from '../servers/gavel_process.mjs';

const CLUSTER = '**/api/cluster';

const { scenario: anyScenario } = scenarios({ launch: () => GavelCluster.launch() });

function scenario(name, run, options = {}) {
  anyScenario(name, run, {
    live: false,
    url: ({ dashboardUrl }) => `${dashboardUrl}#/operators`,
    timeout: 90_000,
    ...options,
  });
}

// Replies with `answer.body` in place of the gateway.
function answered(answer) {
  return {
    beforeLoad: (page) => page.route(CLUSTER, (route) => {
      answer.count = (answer.count ?? 0) + 1;
      if (answer.body === null) return route.abort('connectionrefused');
      return route.fulfill({ status: answer.status ?? 200, json: answer.body });
    }),
  };
}

function node(id, fields = {}) {
  return {
    url: `raft_node_${id}:9001`, node_id: id, role: 'follower', term: 7, leader_id: 1,
    commit_index: 1234567, applied_index: 1234567, last_index: 1234567, lag: 0,
    last_election_ms: 1_700_000_000_000, reachable: true, ...fields,
  };
}

const unreachable = (id) => node(id, {
  role: null, term: null, leader_id: null, commit_index: null, lag: 52, last_election_ms: null,
  reachable: false,
});

scenario('each node of a cluster has a row, and one is the leader', async (dashboard) => {
  // Only operators see the commit index.
  await expectText(dashboard.clusterStatus, /^Node [123] leads$/);
  for (const id of [1, 2, 3]) {
    await expectText(dashboard.nodeRow(`Node ${id}`), /(Leader|Follower)\s+\d+\s+–\s+0/);
  }
  await expectCount(dashboard.cluster.getByText('Leader', { exact: true }), 1);
  await expectText(dashboard.cluster.locator('#cluster-term'), /^Term \d+$/);
});

const notices = { asked: 0 };
scenario('services that were never configured are neither drawn nor asked', async ({ page }) => {
  await expectText(page.locator('.headline'), 'Everything works.');
  await expectText(page.locator('#services'), /History service/);
  assert.doesNotMatch(await page.locator('#services').innerText(), /Notifier|Accounts/);
  assert.equal(notices.asked, 0);
}, { beforeLoad: (page) => page.on('request', (request) => {
  if (request.url().endsWith('/api/notifications')) notices.asked += 1;
}) });

scenario('operators are warned of peers on the Internet', async (dashboard) => {
  await expectText(dashboard.cluster.locator('#cluster-warning'),
    /^Public address or name: db\.example\.org\. .* unencrypted/);
}, answered({ body: { nodes: [], public_peers: ['db.example.org'] } }));

scenario('operators see which peers are called without TLS', async (dashboard) => {
  await expectText(dashboard.cluster.locator('#cluster-warning'),
    /^Connected without TLS: second:8001\. /);
}, answered({ body: { nodes: [], plain_peers: ['second:8001'] } }));

scenario('after a failover the panel shows the new leader, and the old one as unreachable',
  async (dashboard, gavel) => {
    await expectText(dashboard.clusterStatus, /^Node [123] leads$/);
    const { leader_id: old, term } = await gavel.status();
    await gavel.kill(old);
    try {
      await expectText(dashboard.nodeRow(`Node ${old}`), /Unreachable/, 20_000 * SLOWNESS);
      await eventually(async () => {
        const words = await dashboard.clusterStatus.innerText();
        assert.match(words, /^Node [123] leads$/);
        assert.notEqual(words, `Node ${old} leads`);
      }, 20_000 * SLOWNESS);
      assert.ok((await gavel.status()).term > term);
      const { page } = dashboard;
      await expectText(page.locator('.health-verdict'), new RegExp(
        `one node is lost.+Degraded.+Node ${old} does not answer. If one more node fails`, 's'));
      await expectText(page.locator('.map-box[data-tone="bad"]'),
        new RegExp(`^Node ${old}\\s+no answer$`));
      await expectText(page.locator('#happened'),
        new RegExp(`was elected.+Node ${old} stopped answering`, 's'));
      await dashboard.create({ name: `Bought after ${old}`, startingBid: '10' });
      await dashboard.go('#/auctions');
      await expectCount(dashboard.card(`Bought after ${old}`), 1);
      await dashboard.go('#/operators');
    } finally {
      gavel.start(old);
    }
    await expectText(dashboard.nodeRow(`Node ${old}`), /Follower\s+\d+\s+–\s+0/, 20_000 * SLOWNESS);
  });

scenario('without a majority the page says that bidding is paused, and later accepts bids',
  async (dashboard, gavel) => {
    await dashboard.create({ name: 'Paused', startingBid: '10' });
    await dashboard.go('#/auctions');
    await dashboard.card('Paused').getByRole('link').click();
    const hint = dashboard.sale.locator('.form-hint');
    await expectText(dashboard.connection, 'Live');
    const stopped = [1, 2];
    await Promise.all(stopped.map((id) => gavel.kill(id)));
    try {
      await expectText(dashboard.connection, 'Bidding paused', 20_000 * SLOWNESS);
      await expectText(hint, 'Bidding is paused. It continues by itself.');
    } finally {
      for (const id of stopped) gavel.start(id);
    }
    await expectText(dashboard.connection, 'Live', 20_000 * SLOWNESS);
    await expectText(hint, '');
    await dashboard.bid(dashboard.sale, 'ann', '11');
    await expectText(dashboard.standing, 'You lead at $11.');
  });

const adminToken = 'the-operator-of-this-cluster';
scenario('without a majority Setup says why it shows less, and Status shows the node that answers',
  async (dashboard, gavel) => {
    const { page } = dashboard;
    const made = await send('POST', `${gavel.gatewayUrl}/api/links`, { role: 'operator', uses: 1 },
      { Authorization: `Bearer ${adminToken}` });
    // The gateway remembers operators who read the verdict before an outage. This one must stay unknown.
    await page.route('**/api/cluster', (route) => route.fulfill({ json: { nodes: [] } }));
    await dashboard.go(new URL((await made.json()).link).hash);
    await dashboard.join('Olga');
    await expectText(page.locator('.next-steps'), /lots/);
    await Promise.all([1, 2].map((id) => gavel.kill(id)));
    await page.unroute('**/api/cluster');
    await dashboard.go('#/operators/setup');
    const notice = page.locator('.setup-notice:visible', { hasText: 'cannot be read or changed' });
    await expectText(notice, /keeps trying/, 20_000 * SLOWNESS);
    await notice.getByRole('link').click();
    await expectText(page.locator('.health-verdict'),
      /^Bidding has stopped.+needs 2 of the 3 nodes/s, 20_000 * SLOWNESS);
    await expectText(page.locator('.node-log', { hasText: 'Node 3' }), /Term \d+\s+\w+\s+committed/);
    await dashboard.go('#/operators/setup');
    gavel.start(1);
    await expectText(page.locator('.setup-part:visible'), /Address/, 20_000 * SLOWNESS);
    await expectCount(notice, 0);
  }, { launch: () => GavelCluster.launch({ adminToken }), url: (gavel) => gavel.dashboardUrl });

scenario('on PostgreSQL a forgotten node is not called recovered', async ({ page }) => {
  await expectText(page.locator('#happened'), /Node 2 answers again, or is no longer checked/);
}, answered({ body: { nodes: [], log: 'postgresql', events: [
  { time: 1_700_000_000, kind: 'ended', problem: { code: 'node_lost', subject: '2' } },
] } }));

const noCluster = { body: { nodes: [] } };
scenario('without a cluster there is no panel, and no verdict is not good health',
  async (dashboard) => {
    await expectText(dashboard.connection, 'Live');
    await eventually(() => assert.ok(noCluster.count > 0));
    await expectCount(dashboard.page.locator('#cluster:visible'), 0);
    await expectText(dashboard.page.locator('.headline'), /reports no verdict/);
  }, answered(noCluster));

const election = { body: {
  leader_id: null,
  term: 8,
  nodes: [unreachable(1), node(2, { role: 'candidate', term: 8, leader_id: null, lag: null }),
    node(3, { lag: null })],
} };
scenario('elections, unreachable nodes and lost majorities are described', async (dashboard) => {
  await expectText(dashboard.clusterStatus, 'Election under way');
  await expectText(dashboard.nodeRow('Node 1'), /Unreachable\s+–\s+–\s+52\s+–$/);
  await expectText(dashboard.nodeRow('Node 2'), /Electing\s+8\s+1,234,567\s+–/);
  election.body = { leader_id: 2, term: 8, nodes: [unreachable(1), node(2, { role: 'leader' }),
    node(3, { lag: 4 })] };
  await expectText(dashboard.clusterStatus, 'Node 2 leads');
  await expectText(dashboard.nodeRow('Node 3'), /Follower\s+7\s+1,234,567\s+4/);
  election.body = { leader_id: 1, term: 8, nodes: [unreachable(1), node(2), node(3)] };
  await expectText(dashboard.clusterStatus, 'Node 1, the leader, does not answer');
  election.body = { leader_id: null, term: 8, nodes: [unreachable(1), unreachable(2), node(3)] };
  await expectText(dashboard.clusterStatus, 'No majority: 1 of 3 nodes answers, so nobody can bid');
  election.body = null;
  await expectText(dashboard.clusterStatus, 'The server does not answer');
  election.body = { leader_id: null, term: null, nodes: [1, 2, 3].map(unreachable) };
  await expectText(dashboard.clusterStatus, 'No node answers');
}, answered(election));

const growth = { body: {
  leader_id: 1,
  term: 1,
  nodes: [node(1, { role: 'leader', voter: true }), node(2, { voter: false, lag: 900 })],
} };
scenario('a joining node is shown as such until it can vote', async (dashboard) => {
  await expectText(dashboard.clusterStatus, 'Node 1 leads');
  await expectText(dashboard.nodeRow('Node 2'), /Joining.*900/);
  growth.body.nodes = [node(1, { role: 'leader', voter: true }), node(2, { voter: true }),
    node(3, { voter: true })];
  await expectText(dashboard.nodeRow('Node 2'), /Follower/);
}, answered(growth));

const entry = (index, term, command) => ({ index, term, kind: command ? 'command' : 'no_op', command });
const parted = { body: { leader_id: 2, term: 8, nodes: [
  node(1, { commit_index: 4, entries: [entry(4, 7, 'PlaceBid'), entry(5, 7, 'PlaceBid')] }),
  node(2, { role: 'leader', commit_index: 5, entries: [entry(5, 8), entry(6, 8, 'BuyNow')] }),
  unreachable(3),
] } };
scenario('each node shows its last entries, and how a stale one is replaced', async ({ page }) => {
  const logs = page.locator('.node-log');
  await expectText(logs.nth(0), /4\s+Term 7\s+PlaceBid\s+committed\s+5\s+Term 7\s+PlaceBid\s+stale$/);
  await expectText(logs.nth(1), /5\s+Term 8\s+new leader\s+committed\s+6\s+Term 8\s+BuyNow\s+not committed$/);
  await expectCount(logs.nth(2).locator('li'), 0);
  parted.body.nodes[0] = node(1, { commit_index: 5, entries: [entry(5, 8)] });
  await expectText(logs.nth(0), /^Node 1\s+5\s+Term 8\s+new leader\s+committed$/);
}, answered(parted));

const quiet = { body: { leader_id: 1, term: 7, nodes: [node(1, { role: 'leader' }), node(2)] } };
scenario('screen readers do not hear an unchanged leader again', async (dashboard) => {
  await expectText(dashboard.clusterStatus, 'Node 1 leads');
  await dashboard.page.evaluate(() => {
    window.announcements = 0;
    new MutationObserver((records) => { window.announcements += records.length; })
      .observe(document.getElementById('cluster-leader'),
        { childList: true, characterData: true, subtree: true });
  });
  const asked = quiet.count;
  quiet.body = { leader_id: 1, term: 7, nodes: [node(1, { role: 'leader', commit_index: 9 }),
    node(2, { lag: 3 })] };
  await eventually(() => assert.ok(quiet.count > asked + 1));
  await expectText(dashboard.nodeRow('Node 2'), /\s3\s/);
  assert.equal(await dashboard.page.evaluate(() => window.announcements), 0);
}, answered(quiet));

const hostile = '<img src=x onerror=alert(1)>';
scenario('markup in an answer is shown as text', async (dashboard) => {
  await expectText(dashboard.cluster.locator('.node-url'), hostile);
  await expectCount(dashboard.cluster.locator('img'), 0);
}, answered({ body: { leader_id: hostile, term: hostile, nodes: [
  node(1, { url: hostile, node_id: hostile, role: hostile, term: hostile, lag: hostile }),
] } }));

scenario('on a phone the rows of the table fit the page', async (dashboard) => {
  await expectText(dashboard.clusterStatus, /leads$/);
  await dashboard.expectToFit();
}, { viewport: { width: 360, height: 740 } });
