// Takes the README's picture, which is the demo's public page: node screenshot.mjs [path]
// COLOR_SCHEME=dark, VIEWPORT=390x844, FULL_PAGE=1 and VIEW=auctions, history or mine take others.

import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

import { DashboardPage, launchBrowser } from '../harness/dashboard_page.mjs';
import { eventually, expectText } from '../harness/expect.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const path = process.argv[2]
  ?? fileURLToPath(new URL('../../../docs/pictures/dashboard.png', import.meta.url));
const [width, height] = (process.env.VIEWPORT ?? '1366x1080').split('x').map(Number);

const gavel = await GavelProcess.launch();
const browser = await launchBrowser();
try {
  gavel.command('demo');
  const dashboard = await DashboardPage.open(browser, gavel.dashboardUrl, {
    contextOptions: {
      viewport: { width, height },
      deviceScaleFactor: Number(process.env.SCALE ?? 1),
      colorScheme: process.env.COLOR_SCHEME ?? 'light',
      reducedMotion: 'reduce',
    },
  });
  await expectText(dashboard.connection, 'Live');
  await eventually(async () => assert.ok(await dashboard.cards.count() > 4));
  if (process.env.VIEW) await dashboard.go(`#/${process.env.VIEW}`);
  await pause(1_500); // what is asked of the server again and again is there
  // Pictures below the screen are not loaded.
  await eventually(async () => assert.ok(await dashboard.page.evaluate(() => (
    [...document.images].filter((image) => image.getBoundingClientRect().top < innerHeight)
      .every((image) => image.hidden || image.complete)))));
  await dashboard.page.screenshot({ path, fullPage: process.env.FULL_PAGE === '1' });
  console.log(path);
} finally {
  await browser.close();
  await gavel.dispose();
}
