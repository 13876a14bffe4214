// The page Setup for those who cannot change it, and the manual within the product.

import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';

import '../harness/texts.mjs'; // before the page's modules
import { STAFF_PAGES } from '../../../frontend/static/views/staff/frame/staff_pages.js';
import { faultsOn } from '../harness/axe.mjs';
import { eventually, expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const { scenario } = scenarios({
  launch: () => GavelProcess.launch({ environment: { PUBLIC_URL: 'http://auction.lan:8080' } }),
});

async function joinWith(dashboard, link) {
  await dashboard.go(new URL(link).hash);
  await dashboard.join('Operator');
  await dashboard.go('#/operators/setup/mail');
}

scenario('an ordinary operator sees no form, and the command that helps',
  async (dashboard, gavel) => {
  const { page } = dashboard;
  await joinWith(dashboard, gavel.makeSignInLink());
  await expectText(page.locator('.setup-notice:visible'), /setup link.*gavel link --setup \d+$/s);
  await expectCount(page.locator('.setup-form:visible'), 0);
  await dashboard.go('#/operators/setup/backup');
  await eventually(async () => assert.ok(
    await page.getByRole('button', { name: 'Download a backup' }).isDisabled()));
  await dashboard.inspect('setup without the right');
});

scenario('a setting from the environment is locked, and a slip is named at its field',
  async (dashboard, gavel) => {
    const { page } = dashboard;
    const part = page.locator('.setup-part:visible');
    await joinWith(dashboard, gavel.command('link', '--setup'));
    await part.getByLabel('Mail server').fill('smtp://mail.example.org');
    await part.getByLabel('User').fill('house');
    await part.getByRole('button', { name: 'Test and save' }).click();
    await expectText(part, /Write only the name of the server.*Fill in this field/s);
    await dashboard.go('#/operators/setup/address');
    await expectText(part, /accepts connections from this computer only.*Locked.*PUBLIC_URL/s);
    await expectCount(part.locator('.setup-form:visible'), 0);
  });

scenario('each link to the manual and within it has its page and section',
  async (dashboard, gavel) => {
  const { page } = dashboard;
  await joinWith(dashboard, gavel.makeSignInLink());
  await expectText(page.locator('.help-link:visible'), 'Help');
  const base = new URL('manual/', gavel.dashboardUrl);
  const pages = (await readdir(new URL('../../../docs', import.meta.url)))
    .filter((name) => name.endsWith('.md') && name !== 'README.md') // that is the folder's index
    .map((name) => name.replace(/md$/, 'html'));
  const waiting = new Set([
    ...await page.locator('a[href^="manual/"]').evaluateAll(
      (links) => links.map(({ href }) => href)),
    ...[...Object.values(STAFF_PAGES).map(({ help }) => help), '', ...pages]
      .map((path) => new URL(path, base).href),
  ]);
  const bodies = new Map();
  for (const href of waiting) {
    const { pathname, hash } = new URL(href);
    if (!bodies.has(pathname)) {
      const response = await fetch(href);
      assert.equal(response.status, 200, href);
      bodies.set(pathname, await response.text());
      const links = pathname.match(/\.html$|\/$/) ? bodies.get(pathname) : '';
      for (const [, to] of links.matchAll(/(?:href|src)="(?!https?:|\.\.\/#)([^"]+)"/g)) {
        waiting.add(new URL(to, href).href);
      }
    }
    if (hash !== '') assert.ok(bodies.get(pathname).includes(`id="${hash.slice(1)}"`), href);
  }
  await page.setViewportSize({ width: 360, height: 700 });
  await page.goto(new URL('installing.html', base).href);
  await expectText(page.getByRole('heading', { level: 1 }), 'Installing Gavel');
  assert.deepEqual(await faultsOn(page), []);
  await dashboard.expectToFit();
});
