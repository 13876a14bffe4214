// An organiser takes Gavel from an empty folder to a bid on a phone, through the page alone.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { DashboardPage, launchBrowser } from '../harness/dashboard_page.mjs';
import { eventually, expectText, SLOWNESS } from '../harness/expect.mjs';
import { faultsOfScreen, INSPECTS_FLOWS } from '../harness/inspection.mjs';
import { Account } from '../houses/account.mjs';
import { startFakeStripe } from '../servers/fake_stripe.mjs';
import { checkFaults } from '../servers/faults.mjs';
import { freePorts, GavelProcess } from '../servers/gavel_process.mjs';
import { MailServer } from '../servers/mail_server.mjs';
import { enterOwnNetwork, Wifi } from '../servers/wifi.mjs';

const skip = !enterOwnNetwork() && 'this machine allows no network namespaces';
const [HOME, HALL] = ['192.168.77', '10.20.30'];
const RESTART_MS = 30_000 * SLOWNESS;
const MOST_PRESSES = 20;

// Counts the clicks and taps on all its pages.
class Organiser {
  presses = 0;

  async press(page, name) {
    this.presses += 1;
    const options = { name, exact: typeof name === 'string' };
    await page.getByRole('button', options).or(page.getByRole('link', options)).first().click();
  }

  async open(browser, link, viewport = { width: 1366, height: 768 }) {
    this.presses += 1;
    return DashboardPage.open(browser, link, { contextOptions: { viewport } });
  }

  async join(browser, link, name, viewport) {
    const dashboard = await this.open(browser, link, viewport);
    this.presses += 1;
    await dashboard.join(name);
    return dashboard;
  }
}

async function check(page, name) {
  if (INSPECTS_FLOWS) assert.deepEqual(await faultsOfScreen(page, name), []);
}

const partOf = (page) => page.locator('.setup-part:visible');
const noticesOf = (page) => page.locator('.setup-notices:visible');

async function fill(page, values) {
  for (const [label, value] of Object.entries(values)) {
    await page.getByLabel(label, { exact: true }).and(page.locator('input:visible')).fill(value);
  }
}

async function setUpMail(organiser, page, mails) {
  const [closedPort] = await freePorts(1);
  await organiser.press(page, 'Set up mail');
  await fill(page,
    { 'Mail server': '127.0.0.1', Port: String(closedPort), Sender: 'a@example.org' });
  await organiser.press(page, 'Test and save');
  await expectText(partOf(page), /sends no mails.*does not answer on this port/s);
  await check(page, 'mail');
  await fill(page, { Port: new URL(mails.url).port });
  await organiser.press(page, 'Test and save');
  await expectText(partOf(page), /from a@example.org through 127.*Saved\. Check/s, RESTART_MS);
  assert.match(mails.subjects('a@example.org').join(), /^Test mail/);
  await organiser.press(page, 'Continue with the next step');
}

async function setUpCards(organiser, page, stripe) {
  await organiser.press(page, 'Set up card payments');
  for (const [key, words] of [
    ['pk_test_1', /This is the publishable key/], ['sk_test_1', /Stripe does not know this key/],
    [stripe.key, /Stripe’s test mode.*real cards do not work/s],
  ]) {
    await fill(page, { 'Secret key': key });
    await organiser.press(page, 'Test and save');
    await expectText(partOf(page), words, RESTART_MS);
  }
  await check(page, 'cards');
  await organiser.press(page, 'Continue with the next step');
}

// All that the staff can read about the house.
async function contentsOf(gavel) {
  const operator = await Account.join(gavel, gavel.command('link', '--setup'), '');
  return Promise.all(['house', 'sales', 'auctions', 'accounts'].map(
    (path) => operator.request('GET', `/api/${path}`)));
}

test('from an empty folder to a bid on a phone, a new address and a restore', {
  skip, timeout: 180_000 * SLOWNESS,
}, async (context) => {
  const ends = [];
  context.after(async () => { for (const end of ends.reverse()) await end(); });
  const owned = async (making, end = (made) => made.close()) => {
    const made = await making;
    ends.push(() => end(made));
    return made;
  };
  const folder = await owned(mkdtemp(join(tmpdir(), 'gavel-browser-')),
    (path) => rm(path, { recursive: true }));
  const wifi = await owned(Wifi.create(HOME));
  const [mails, stripe] = [await owned(MailServer.launch()), await owned(startFakeStripe())];
  const launch = (backup) => owned(
    GavelProcess.launch({ environment: { STRIPE_URL: stripe.url, STRIPE_TEST_SALES: '1' }, backup }),
    (one) => one.dispose());
  const gavel = await launch();
  const { port } = new URL(gavel.dashboardUrl);
  const [laptop, phones] = [await owned(launchBrowser()), await owned(wifi.launchPhone(folder))];
  const PHONE = { width: 390, height: 800 };

  // As "A laptop in the hall" and "A first bid" in docs/organisers/installing.md describe it.
  const organiser = new Organiser();
  const first = await eventually(
    () => readFile(join(gavel.dataDirectory, 'operator-link'), 'utf8'));
  const desk = await organiser.join(laptop, first.trim(), 'Organiser');
  let { page } = desk;
  await expectText(page.locator('.next-steps'),
    /^Let the guests’ phones in\s+Skip\s+Without.*name.*mail.*card.*backups.*Create the sale/s);
  await check(page, 'steps');
  await organiser.press(page, 'Let the guests’ phones in');
  await organiser.press(page, 'Use this address');
  await expectText(partOf(page),
    new RegExp(`open Gavel at http://${HOME}.5:${port}.*isolation`, 's'),
    RESTART_MS);
  const code = partOf(page).locator('.setup-code p');
  await expectText(code, `http://${HOME}.5:${port}/#/hello`);
  await check(page, 'address');
  const trial = await organiser.open(phones, await code.innerText(), PHONE);
  await expectText(trial.page.getByRole('main'), /It works/);
  await check(trial.page, 'phone');
  await expectText(partOf(page), /A phone has reached Gavel/);
  assert.ok(await trial.page.goto(gavel.gatewayUrl.replace('127.0.0.1', `${HOME}.5`))
    .then(() => false, (error) => /REFUSED/.test(error.message)), 'no other port is open');
  await trial.dispose();
  await organiser.press(page, 'Continue with the next step');
  await organiser.press(page, 'Create the sale');
  const inTwoDays = new Date(Date.now() + 2 * 86_400_000).toISOString().slice(0, 16);
  await fill(page, {
    'Name of the sale': 'Spring evening', Currency: 'GBP', 'The event begins': inTwoDays,
  });
  await organiser.press(page, 'Create the sale');
  await organiser.press(page, 'Add a lot');
  await fill(page, { Title: 'Lamp', 'Starting bid': '50' });
  await organiser.press(page, 'Sell this lot');
  await eventually(async () => assert.equal((await gavel.auctions()).length, 1));
  await organiser.press(page, 'Overview');
  await organiser.press(page, 'Open the sale');
  await organiser.press(desk.dialog, 'Open the sale');
  await desk.dialog.waitFor({ state: 'detached' });
  await organiser.press(page, 'Sign-in slips');
  await fill(page, { 'Number of slips': '2' });
  await organiser.press(page, 'Make slips');
  const slips = page.locator('.guest-card-link:visible');
  await expectText(slips.first(), new RegExp(`^http://${HOME}.5:${port}/#/in/`));
  const slip = await slips.first().innerText();
  organiser.presses += 1; // Print
  let guest = await organiser.join(phones, slip, 'Ann', PHONE);
  await organiser.press(guest.page, 'Lamp');
  await organiser.press(guest.page, /^Bid /);
  await expectText(guest.bidStatus, /You lead/);
  context.diagnostic(`${organiser.presses} presses`);
  assert.ok(organiser.presses <= MOST_PRESSES, `${organiser.presses} presses`);

  // A second sale brings the list back.
  await desk.go('#/operators/sales/new');
  await fill(page, { 'Name of the sale': 'Autumn evening', Currency: 'GBP' });
  await organiser.press(page, 'Create the sale');
  await page.getByRole('heading', { name: 'Autumn evening' }).waitFor();
  await organiser.press(page, 'House and setup');
  await organiser.press(page, 'Skip');
  await expectText(page.locator('.next-steps'), /do not show your name\.\s+Skipped/);
  await setUpMail(organiser, page, mails);
  await setUpCards(organiser, page, stripe);
  await organiser.press(page, 'Keep backups in another place');
  await organiser.press(page, 'Back up to a folder instead');
  await fill(page, { 'Folder on the server': join(folder, 'saved') });
  await organiser.press(page, 'Test and save');
  // Until the restart, the page can show a backup in the default folder.
  await eventually(() => assert.ok(existsSync(join(folder, 'saved/backup.json'))), RESTART_MS);
  await expectText(partOf(page), /The last good backup is from/, RESTART_MS);
  await check(page, 'backup');
  await expectText(guest.connection, 'Live', RESTART_MS);
  // Without HTTPS, Chromium says that it ignores this header.
  assert.deepEqual([...desk.problems, ...guest.problems]
    .filter((problem) => !problem.includes('Cross-Origin-Opener-Policy')), []);

  // The laptop is switched off, and starts in the hall.
  await guest.dispose();
  await page.goto('about:blank');
  await gavel.end('SIGKILL');
  wifi.moveTo(HALL);
  await gavel.start();
  await eventually(
    () => page.goto(`http://localhost:${port}/#/operators`)); // the network has changed
  await expectText(noticesOf(page), /no longer has the address/, RESTART_MS);
  await check(page, 'notices');
  await organiser.press(page, 'Choose the new address');
  await organiser.press(page, 'Use this address');
  await expectText(noticesOf(page), new RegExp(`changed from http://${HOME}.5`), RESTART_MS);
  await organiser.press(page, 'Print new sign-in slips');
  await organiser.press(page, 'Make slips for all guests');
  await expectText(page.locator('.cards:visible'),
    new RegExp(`Ann.*http://${HALL}.5.*http://${HALL}.5`, 's'));
  await check(page, 'reprint');
  guest = await eventually(
    async () => organiser.join(phones, await slips.first().innerText(), 'Ann', PHONE));
  await organiser.press(guest.page, 'Lamp');
  await expectText(guest.standing, /You lead|Leading/);

  await desk.go('#/operators/setup/backup');
  const [download] = await Promise.all(
    [page.waitForEvent('download'), organiser.press(page, 'Download a backup')]);
  const file = join(folder, download.suggestedFilename());
  await download.saveAs(file);
  const restored = await launch(file);
  const expected = await contentsOf(gavel);
  for (const sale of expected[1].sales) delete sale.takes_cards; // a backup has no key of Stripe
  expected[1].restore_waiting = true;
  assert.deepEqual(await contentsOf(restored), expected);
  ({ page } = await organiser.join(laptop, restored.command('link', '--setup'), 'Organiser'));
  await organiser.press(page, 'Finish the restore');
  await expectText(page.locator('.restore'),
    /restored from a backup.*folder.*address.*mail server.*Stripe/s);
  await check(page, 'restored');
  checkFaults();
});
