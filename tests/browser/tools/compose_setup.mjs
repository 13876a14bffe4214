// The browser's part of tests/compose/compose_test: node compose_setup.mjs SETUP_LINK FILE
// Signs in, turns mail on and off, shortens the interval of the backups, and downloads a backup to
// the file.

import assert from 'node:assert/strict';

import { DashboardPage, launchBrowser } from '../harness/dashboard_page.mjs';
import { eventually, expectCount, expectText } from '../harness/expect.mjs';

const WITHIN_MS = 30_000;
const INTERVAL_SECONDS = '2';

const [link, file] = process.argv.slice(2);
const browser = await launchBrowser();
try {
  const dashboard = await DashboardPage.open(browser, link);
  const { page } = dashboard;
  await dashboard.join('Ann');
  await dashboard.go('#/operators/setup/mail');
  await page.locator('.setup-part:visible').getByLabel('Mail server').waitFor();
  await expectCount(page.locator('.setup-form:visible'), 1);

  // The forms save only after a test with a mail server or Stripe, which the containers lack. So
  // this sends the forms' request by itself.
  const saved = await page.evaluate(async (seconds) => {
    const response = await fetch('api/setup', {
      method: 'PATCH',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({
        BACKUP_INTERVAL_SECONDS: seconds, MAIL_URL: 'smtp://127.0.0.1:1?from=desk@example.org',
      }),
    });
    return { ok: response.ok, text: await response.text() };
  }, INTERVAL_SECONDS);
  assert.ok(saved.ok, saved.text);
  await eventually(async () => {
    const { settings } = await page.evaluate(async () => (await fetch('api/setup')).json());
    assert.equal(settings.BACKUP_INTERVAL_SECONDS.value, INTERVAL_SECONDS);
  }, WITHIN_MS);

  const part = page.locator('.setup-part:visible');
  await expectText(part, /desk@example\.org/, WITHIN_MS);
  await part.getByRole('button', { name: 'Turn off' }).click();
  await expectText(part, /sends no mails.*Saved/s, WITHIN_MS);

  await dashboard.go('#/operators/setup/backup');
  await expectText(part, /last good backup.*\/backups/, WITHIN_MS);
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('button', { name: 'Download a backup' }).click(),
  ]);
  await download.saveAs(file);
  assert.deepEqual(dashboard.problems, []);
} finally {
  await browser.close();
}
