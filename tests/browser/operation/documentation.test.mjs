// The page that explains the API, and tries it.

import assert from 'node:assert/strict';

import { scenarios } from '../harness/scenarios.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const { scenario } = scenarios();

// Sends the example of a request from the page.
async function tryToCreate({ page, response }) {
  const policy = response.headers()['content-security-policy'];
  assert.match(policy, /default-src 'none'; script-src 'self';/);
  await page.locator('#link-create-auction').click();
  await page.getByRole('button', { name: 'TRY' }).click();
  await page.getByText('Created:201').waitFor();
}

scenario('the dashboard has the documentation, which sends requests', async (dashboard, gavel) => {
  await tryToCreate(dashboard);
  assert.deepEqual((await gavel.auctions()).map(({ name }) => name), ['Lamp']);
}, { live: false, url: (gavel) => `${gavel.dashboardUrl}docs` });

scenario('the gateway has it, too', tryToCreate, {
  live: false, url: (gavel) => `${gavel.gatewayUrl}/docs/`, newContext: true,
});

scenario('it works below the path of PUBLIC_URL', tryToCreate, {
  launch: () => GavelProcess.launch({ environment: { PUBLIC_URL: 'http://127.0.0.1/gavel' } }),
  live: false,
  url: (gavel) => `${gavel.dashboardUrl}gavel/docs`,
});

scenario('it shows the first events of the stream', async ({ page }) => {
  await page.locator('#link-stream-updates').click();
  await page.getByRole('button', { name: 'TRY' }).click();
  await page.getByText('event: snapshot').waitFor();
}, { live: false, url: (gavel) => `${gavel.dashboardUrl}docs` });
