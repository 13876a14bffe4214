// A whole evening of a charity: guests with cards, a projector, late bids, a crash of the server,
// and the settlement. EVENING_GUESTS=30 EVENING_LOTS=40 is one of real size.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, test } from 'node:test';

import { DashboardPage, launchBrowser } from '../harness/dashboard_page.mjs';
import { eventually, expectCount, expectEqual, expectText, SLOWNESS } from '../harness/expect.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const GUESTS = Number(process.env.EVENING_GUESTS ?? 5);
const LOTS = Number(process.env.EVENING_LOTS ?? 8);
const GUEST_SECONDS = 40 * SLOWNESS; // the most that a guest needs
const LATE_SECONDS = 120 * SLOWNESS; // a bid this close to the end extends the lot
const EVENING_SECONDS = (GUESTS + 1) * GUEST_SECONDS + 2 * LATE_SECONDS;
const PICTURE = new URL('../../../evaluation/catalogue/celadon-vase-480.webp', import.meta.url);
const PROJECTOR = { width: 1920, height: 1080 };
const PHONE = { width: 390, height: 844 };

const resources = [];
after(async () => {
  for (const resource of resources.reverse()) await resource();
});

async function prepared(operator, gavel) {
  const response = await fetch(`${gavel.gatewayUrl}/api/images`, {
    method: 'POST', headers: { 'Content-Type': 'image/webp', Authorization: operator.token },
    body: await readFile(PICTURE),
  });
  const { hash } = await response.json();
  await operator.request('PUT', '/api/house', {
    name: 'Riverside School', currency: 'EUR', payment: 'Cash or card at the desk.',
  });
  const ids = [];
  for (let i = 1; i <= LOTS; i += 1) {
    const { id } = await operator.createAuction({
      name: `Gift ${i}`, starting_bid: 10 * i, images: [{ large: hash, small: hash }],
      closes_at: gavel.now() + EVENING_SECONDS + i / 10, increments: 'ebay', proxy: true,
      currency: 'EUR',
      soft_close: { window_seconds: LATE_SECONDS, extension_seconds: LATE_SECONDS },
    });
    ids.push(id);
  }
  return ids;
}

// The guest scans a card, joins, and bids on two lots.
async function attend(browser, gavel, ids, { link }, i) {
  const guest = await DashboardPage.open(browser, `${gavel.dashboardUrl}${new URL(link).hash}`, {
    contextOptions: { viewport: PHONE },
  });
  resources.push(() => guest.dispose());
  await guest.join(`Guest ${i + 1}`);
  await expectText(guest.page.locator('h2:visible'), 'Lots');
  for (const lot of [i % LOTS, (i * 3 + 1) % LOTS]) {
    await guest.go(`#/auctions/${ids[lot]}`);
    await expectText(guest.page.locator('h2:visible'), `Gift ${lot + 1}`);
    await guest.bidButtons.first().click();
    await expectText(guest.standing, /^You lead/);
  }
  return guest;
}

test('a whole evening, from the first card to the printed settlement', {
  timeout: ((GUESTS + 1) * GUEST_SECONDS + 120 * SLOWNESS) * 1_000,
}, async () => {
  const gavel = await GavelProcess.launch({
    environment: { ACCESS: 'accounts' }, movableClock: true,
  });
  resources.push(() => gavel.dispose());
  const browser = await launchBrowser();
  resources.push(() => browser.close());
  const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  operator.token = `Bearer ${(await operator.request('POST', '/api/tokens', {})).token}`;
  const ids = await prepared(operator, gavel);
  const cards = await operator.makeCards(GUESTS, 10_000);

  const projector = await DashboardPage.open(browser, `${gavel.dashboardUrl}#/screen`, {
    contextOptions: { viewport: PROJECTOR },
  });
  await expectText(projector.page.locator('.screen'), /Gift \d/);

  const guests = [];
  for (const [i, card] of cards.entries()) {
    if (i === Math.floor(GUESTS / 2)) {
      await gavel.end('SIGKILL');
      await gavel.start();
    }
    guests.push(await attend(browser, gavel, ids, card, i));
  }
  await expectText(projector.page.locator('.screen'), /€[\d,.]+ raised/);

  const advanceTo = async (moment) => {
    for (const dashboard of guests) await dashboard.untilIdle();
    await gavel.advanceClock(moment - gavel.now());
  };

  // A bid shortly before the end moves it.
  const lot = async () => (await operator.request('GET', `/api/auctions/${ids[0]}`)).auction;
  const { closing_time: end, highest_bidder: leader } = await lot();
  const late = guests.find((guest, i) => `#${cards[i].number}` !== leader);
  await late.go(`#/auctions/${ids[0]}`);
  await advanceTo(end - LATE_SECONDS / 2);
  await late.bidButtons.first().click();
  await eventually(async () => assert.ok((await lot()).closing_time > end));

  const auctions = async () => (await operator.request('GET', '/api/auctions')).auctions;
  await advanceTo((await lot()).closing_time + LOTS / 10);
  await eventually(async () => (
    assert.ok((await auctions()).every(({ status }) => status !== 'OPEN'))));

  // The organiser: three taps from the last lot's end to the printer.
  const desk = await DashboardPage.open(browser, gavel.dashboardUrl, {
    beforeLoad: (page) => page.addInitScript(() => { window.print = () => { window.printed = true; }; }),
  });
  await desk.go(new URL(gavel.makeSignInLink()).hash);
  await desk.join('Desk');
  await desk.openPage('Collection');
  await desk.page.getByRole('button', { name: 'Print all' }).click();
  await expectEqual(() => desk.page.evaluate(() => window.printed), true);

  const sold = (await auctions()).filter(({ outcome }) => outcome === 'SOLD');
  const winners = new Set(sold.map(({ winner }) => winner));
  await expectCount(desk.page.locator('.paper > section'), winners.size);
  await expectText(desk.page.locator('.paper'), /Cash or card at the desk\./);

  const csv = await desk.page.evaluate(async () => (
    (await fetch('api/settlement?format=csv')).text()));
  const [header, ...rows] = csv.trim().split(/\r?\n/).map((line) => line.split(','));
  const amounts = rows.filter((row) => row[header.indexOf('winner')] !== '')
    .map((row) => Number(row[header.indexOf('amount')]));
  const sumOf = (numbers) => numbers.reduce((sum, number) => sum + number, 0).toFixed(2);
  assert.equal(amounts.length, sold.length);
  assert.equal(sumOf(amounts), sumOf(sold.map(({ price }) => price)));

  // A winner pays, and sees it.
  const winner = guests.find((guest, i) => winners.has(`#${cards[i].number}`));
  const name = await winner.page.locator('#account').textContent();
  const panel = desk.page.locator('.panel').filter({ hasText: name.match(/Guest \d+/)[0] }).first();
  await panel.getByRole('button', { name: 'Mark as paid' }).click();
  await winner.go('#/mine/purchases');
  await expectText(winner.page.getByRole('main'), /Everything is paid/);
  assert.deepEqual([...desk.problems, ...projector.problems], []);
});
