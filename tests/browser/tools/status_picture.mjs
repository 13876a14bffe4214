// Takes the picture of the page Status, with a cluster that has lost two of its five nodes.

import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';

import { DashboardPage, launchBrowser } from '../harness/dashboard_page.mjs';
import { eventually, expectText } from '../harness/expect.mjs';
import { GavelCluster } from '../servers/gavel_cluster.mjs';

const path = fileURLToPath(new URL('../../../docs/pictures/status.png', import.meta.url));
const adminToken = 'the-operator-of-the-picture';
const gavel = await GavelCluster.launch({ adminToken, asInCompose: true });
const browser = await launchBrowser();

async function post(route, body = {}) {
  const response = await fetch(`${gavel.gatewayUrl}/api/${route}`, {
    method: 'POST', headers: { Authorization: `Bearer ${adminToken}` }, body: JSON.stringify(body),
  });
  return response.json();
}

try {
  const { link } = await post('links', { role: 'operator', uses: 1 });
  const dashboard = await DashboardPage.open(browser, gavel.dashboardUrl + new URL(link).hash, {
    contextOptions: { viewport: { width: 1_366, height: 900 }, reducedMotion: 'reduce' },
  });
  const { page } = dashboard;
  await dashboard.join('Operator');
  await expectText(page.locator('.next-steps'), /lots/);
  await post('auctions', { name: 'Celadon vase', starting_bid: 50 });
  const { auction } = await post('auctions', { name: 'Chess set', starting_bid: 20 });
  await post(`auctions/${auction.id}/close`);
  await post(`auctions/${auction.id}/close`);
  await dashboard.go('#/operators/status');
  const headline = page.locator('.headline:visible');
  await expectText(headline, 'Everything works.');
  const { leader_id: leader } = await gavel.status();
  await gavel.kill(leader === 5 ? 4 : 5);
  await expectText(headline, /one node is lost/);
  await gavel.kill(leader);
  await expectText(headline, /2 nodes are lost/, 20_000);
  await eventually(async () => assert.equal(await page.locator('.health-problems li').count(), 1));
  await page.screenshot({ path });
} finally {
  await browser.close();
  await gavel.dispose();
}
