// The JavaScript of the page "Gavel behind your own site" works on another site, and the dashboard
// lets that site's visitors watch.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { after } from 'node:test';

import { expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const PAGE = readFileSync(new URL('../../../docs/api/your-site.md', import.meta.url), 'utf8');
const [BACKEND, ...BROWSER] = [...PAGE.matchAll(/^```js\n(.*?)^```$/gms)].map(([, code]) => code);

process.env.BIDDER_TOKEN_KEY = 'the key for the bidders of a test';
const { tokenFor } = await import(`data:text/javascript,${encodeURIComponent(BACKEND)}`);

const site = createServer((request, response) => {
  response.setHeader('Content-Type', 'text/html').end('<title>Shop</title><output></output>');
}).listen(0, '127.0.0.1');
await once(site, 'listening');
after(() => site.close());
const SITE = `http://127.0.0.1:${site.address().port}`;

const { scenario, browser } = scenarios({
  launch: () => GavelProcess.launch({ environment: { ACCESS: 'tokens', CORS_ORIGINS: SITE } }),
});

async function listLot(gavel) {
  const response = await fetch(`${gavel.gatewayUrl}/api/auctions`, {
    method: 'POST',
    headers: { Authorization: `Bearer ${tokenFor('sam')}` },
    body: JSON.stringify({ name: 'Desk lamp', starting_bid: 20, proxy: true, increments: 1 }),
  });
  return (await response.json()).auction.id;
}

scenario('the site bids and follows the price, and the dashboard only watches', async ({ page }, gavel) => {
  const id = await listLot(gavel);
  const shop = await browser().newPage();
  await shop.goto(SITE);
  await shop.addScriptTag({ content: BROWSER.join('\n').replace('http://localhost:8000', gavel.gatewayUrl) });
  await shop.evaluate((lotId) => {
    globalThis.follow([lotId], (lot) => {
      document.querySelector('output').textContent = `${lot.current_bid} ${lot.highest_bidder}`;
    });
  }, id);
  const bid = (token, maximum) => shop.evaluate(
    (values) => globalThis.bid(...values).then((lot) => lot.highest_bidder, (error) => error.code),
    [token, id, maximum],
  );
  assert.equal(await bid(tokenFor('zoë'), 50), 'zoë');
  assert.equal(await bid(tokenFor('bob'), 40), 'zoë');
  assert.equal(await bid(tokenFor('bob'), 30), 'too_low');
  assert.equal(await bid(tokenFor('bob', -1), 60), 'no_credential');
  await expectText(shop.locator('output'), '41 zoë');
  await shop.close();

  await page.goto(`${gavel.dashboardUrl}#/auctions/${id}`);
  await page.getByRole('heading', { name: 'Desk lamp' }).waitFor();
  await page.getByText('by zoë').waitFor();
  await page.getByText('Sign in to bid').locator('visible=true').waitFor();
});
