// The dashboard behind a reverse proxy that serves it in the folder /gavel/.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request } from 'node:http';

import { expectEqual, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { freePorts, GavelProcess } from '../servers/gavel_process.mjs';

const FOLDER = '/gavel/';

// Gavel with a proxy in front of it. If the proxy passes the folder on, PUBLIC_URL names it.
class ProxiedGavel {
  #proxy;
  #port;
  gavel;
  outside = []; // paths of requests to other folders

  static async launch({ passesFolderOn }) {
    const proxied = new ProxiedGavel();
    [proxied.#port] = await freePorts(1);
    const environment = passesFolderOn ? { PUBLIC_URL: proxied.dashboardUrl } : {};
    proxied.gavel = await GavelProcess.launch({ environment });
    proxied.#proxy = createServer((incoming, answer) => {
      const isInside = incoming.url.startsWith(FOLDER)
        || (passesFolderOn && `${incoming.url}/` === FOLDER);
      if (!isInside) {
        proxied.outside.push(incoming.url);
        answer.writeHead(404).end();
        return;
      }
      const path = passesFolderOn ? incoming.url : incoming.url.slice(FOLDER.length - 1);
      const { method, headers } = incoming;
      const outgoing = request(new URL(path, proxied.gavel.dashboardUrl), { method, headers });
      outgoing.on('response', (response) => {
        answer.writeHead(response.statusCode, response.headers).flushHeaders();
        response.pipe(answer);
      });
      outgoing.on('error', () => answer.destroy());
      answer.on('close', () => outgoing.destroy());
      incoming.pipe(outgoing);
    }).listen(proxied.#port, '127.0.0.1');
    await once(proxied.#proxy, 'listening');
    return proxied;
  }

  get dashboardUrl() { return `http://127.0.0.1:${this.#port}${FOLDER}`; }
  get output() { return this.gavel.output; }

  async dispose() {
    this.#proxy.close();
    this.#proxy.closeAllConnections();
    await this.gavel.dispose();
  }
}

const { scenario } = scenarios({ launch: () => ProxiedGavel.launch({ passesFolderOn: false }) });

async function useDashboard(dashboard, { gavel, outside }) {
  await dashboard.create({ name: 'Lamp', startingBid: '5' });
  await expectText(dashboard.statusOf(dashboard.createForm), '“Lamp” is open for bids.');
  await dashboard.go('#/auctions');
  const card = dashboard.card('Lamp');
  await dashboard.bid(card, 'ann', '7');
  await expectText(dashboard.leader, 'by ann · 1 bid');
  const [{ id }] = await gavel.auctions();
  await dashboard.page.reload();
  await expectText(dashboard.standing, 'You lead at $7.');
  await expectEqual(() => new URL(dashboard.page.url()).pathname, `${FOLDER}lots/${id}`);
  await dashboard.page.getByRole('link', { name: 'Lots', exact: true }).click();
  await gavel.placeBid(id, 'bob', 9);
  await expectText(card.locator('.price'), '$9.00');

  const { page } = dashboard;
  await dashboard.go(new URL(gavel.makeSignInLink()).hash);
  await dashboard.join('Olga');
  await page.reload();
  await expectText(page.locator('#account'), /^Olga\s+#\d+$/);
  await dashboard.go('#/operators/status'); // loads a further module and style sheet
  await expectText(dashboard.metric('Connection'), 'Live');
  assert.deepEqual(outside, []);
  // Other servers on this host have other data.
  const stored = await page.evaluate(() => Object.keys(localStorage));
  assert.ok(stored.length > 0 && stored.every((key) => key.endsWith(FOLDER)), `${stored}`);
}

scenario('the dashboard works behind a proxy that removes the folder', useDashboard);

scenario('the dashboard works behind a proxy that passes the folder on',
  async (dashboard, proxied) => {
    const link = proxied.gavel.makeSignInLink();
    assert.ok(link.startsWith(`${proxied.dashboardUrl}#/in/`), link);
    await useDashboard(dashboard, proxied);
    const [cookie] = await dashboard.page.context().cookies(proxied.dashboardUrl);
    assert.equal(cookie.path, '/gavel');
    await dashboard.page.goto(proxied.dashboardUrl.slice(0, -1)); // without the slash at its end
    await expectText(dashboard.connection, 'Live');
    assert.deepEqual(proxied.outside, []);
  }, { launch: () => ProxiedGavel.launch({ passesFolderOn: true }) });
