// Takes the pictures of running-a-sale.md, door.md and live-sale.md from sales with accounts.
// `npm run pictures` also takes the README's picture, and shrinks all of them with pngquant.

import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';

import { DashboardPage, launchBrowser } from '../harness/dashboard_page.mjs';
import { eventually, expectText } from '../harness/expect.mjs';
import { Account } from '../houses/account.mjs';
import { fillCatalogue } from '../houses/catalogue.mjs';
import { LiveRoom } from '../houses/live_room.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const LAPTOP = { width: 1_200, height: 780 };
const PHONE = { width: 390, height: 760 };
const LOT = 'Celadon baluster vase';

async function save({ page }, name) {
  await eventually(async () => assert.ok(await page.evaluate(() => (
    [...globalThis.document.images]
      .filter((image) => image.getBoundingClientRect().top < globalThis.innerHeight)
      .every((image) => !image.checkVisibility() || image.complete)))));
  const path = fileURLToPath(new URL(`../../../docs/pictures/${name}.png`, import.meta.url));
  await page.screenshot({ path });
}

const gavel = await GavelProcess.launch({ environment: { ACCESS: 'accounts' } });
const browser = await launchBrowser();

async function join(link, name, viewport) {
  const dashboard = await DashboardPage.open(browser, gavel.dashboardUrl + new URL(link).hash, {
    contextOptions: { viewport, reducedMotion: 'reduce' },
  });
  await dashboard.join(name);
  await expectText(dashboard.connection, 'Live');
  return dashboard;
}

try {
  const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Operator');
  const { token } = await operator.request('POST', '/api/tokens', {});
  await fillCatalogue(gavel.gatewayUrl, { pictured: true, token });
  const catalogue = (await operator.request('GET', '/api/auctions')).auctions;
  await operator.request('PUT', '/api/house', { name: 'Hill School', currency: 'GBP' });
  const { sale } = await operator.request('POST', '/api/sales', {
    name: 'Spring evening', currency: 'GBP', closes_at: Date.now() / 1_000 + 7_200,
    interval_seconds: 60, defaults: { proxy: true, increments: 5 },
    fees: { premium: [{ percent: 10 }] },
  });
  const auctions = [];
  for (const { name, description, category, images, starting_bid: start } of catalogue) {
    auctions.push(await operator.createAuction({
      name, description, category, images, starting_bid: Math.ceil(start), sale_id: sale.id,
    }));
  }
  const lot = auctions.find(({ name }) => name === LOT);

  const desk = await join(gavel.makeSignInLink(), 'Desk', LAPTOP);
  await expectText(desk.page.locator('.next-steps'), /lots\s+Done/);
  await save(desk, 'steps');

  await operator.request('POST', `/api/sales/${sale.id}/open`, {});
  const bidders = [await operator.invite('Ann', 50_000), await operator.invite('Ben', 50_000)];
  for (const [i, { id, starting_bid: start }] of auctions.entries()) {
    await bidders[i % 2].placeBid(id, start + 10);
  }
  await desk.go(`#/operators/sales/${sale.id}`);
  await expectText(desk.page.locator('.newest-bids'), /Ann.*Ben|Ben.*Ann/s);
  await save(desk, 'sale');

  const [card] = await operator.makeCards(1, 5_000);
  const guest = await join(card.link, 'Guest', PHONE);
  await guest.go(`#/auctions/${lot.id}`);
  await expectText(guest.page.locator('h2:visible'), LOT);
  await save(guest, 'bidding');

  await desk.go('#/operators/desk');
  const form = desk.page.locator('#desk-form');
  await form.getByLabel('Lot').fill(lot.lot_number);
  await form.getByLabel('Bidder').fill(String(card.number));
  await form.getByLabel('Amount').fill(String(lot.starting_bid + 20));
  await expectText(form, /Guest #/);
  await save(desk, 'desk');

  for (const { id } of auctions.filter(({ name }) => /cuckoo clock|rocking horse/.test(name))) {
    await operator.request('POST', `/api/auctions/${id}/close`, {});
  }
  await desk.openPage('Checkout');
  await expectText(desk.page.locator('.party-list'), /Ann #/);
  await desk.page.keyboard.type(String(bidders[0].number));
  await desk.page.keyboard.press('Enter');
  await expectText(desk.page.getByRole('main'), /To pay/);
  await save(desk, 'payment');

  const api = (method, path, body) => (
    operator.request(method, `/api/sales/${sale.id}/${path}`, body));
  const { item } = await api('POST', 'items', { name: 'Dinner', price: 50, admits: true });
  for (const [name, companion, quantity, paddle] of [
    ['Rita Shah', 'Tom Reed', 8, '131'], ['Sam Nair', 'Priya Nair', 3, '104'],
  ]) {
    const { number: account } = await operator.invite(name, 500);
    const { order } = await api('POST', `items/${item.id}/orders`,
      { bidder: `#${account}`, quantity });
    await api('POST', `invoices/${account}/payments`, { amount: 50 * quantity, method: 'cash' });
    await api('PATCH', 'guests', { guests: [{ account, paddle, table: '6' }] });
    await api('PATCH', 'seats', { seats: [{ id: `${order.id}-2`, name: companion }] });
  }
  await desk.openPage('Door');
  await expectText(desk.page.locator('.door-count'), /people/);
  await desk.page.keyboard.type('rita\n');
  await expectText(desk.page.locator('.door-search'), /Rita/);
  await desk.page.keyboard.type('priya');
  await expectText(desk.page.locator('.door-party'), /Sam Nair/);
  await save(desk, 'door');

  // The clerk types a room bid and a warning, but an online bid reaches the server first.
  const closesWithBrowser = { after() {} };
  const room = await LiveRoom.open(closesWithBrowser, browser, Object.assign(gavel, { operator }), [
    { name: LOT, images: lot.images, starting_bid: 1_200, increments: 50, reserve: 1_300 },
    { name: 'Six dining chairs', units: 6 }, { name: 'A weekend by the sea' },
  ]);
  const clerk = await room.console({ locale: 'en-GB' });
  await clerk.type('n ');
  await clerk.typeAhead(' w', async () => {
    await bidders[1].placeBid(room.ids[0], 1_250);
    await clerk.expect('ask', /1,300/);
  });
  await save(clerk, 'console');
} finally {
  await browser.close();
  await gavel.dispose();
}
