// In a large sale a guest's page names its lots, and shows nothing outdated.

import assert from 'node:assert/strict';

import { eventually, expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const LOTS = 150;
let operator;
const { scenario: anyScenario } = scenarios({
  launch: async () => {
    const gavel = await GavelProcess.launch({
      environment: { ACCESS: 'accounts', RATE_LIMIT_BURST: '1000' },
    });
    operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    return gavel;
  },
});

const post = (path, body = {}) => operator.request('POST', `/api/${path}`, body);

// Records the page's streams.
const beforeLoad = (page) => page.addInitScript(() => {
  window.sources = [];
  window.EventSource = class extends EventSource {
    constructor(url) {
      super(url);
      window.sources.push(this);
    }
  };
});

// For each open stream of the tab: the ids that it names, or null.
const streamsOf = ({ page }) => page.evaluate(() => window.sources
  .filter(({ readyState }) => readyState === EventSource.OPEN)
  .map(({ url }) => new URL(url).searchParams.get('lots')?.split(',').filter(Boolean) ?? null));

const expectStreams = (tab, expected) => eventually(async () => (
  assert.deepEqual(await streamsOf(tab), expected)));

const expectNamed = (tab, named, others = []) => eventually(async () => {
  const [ids, ...more] = await streamsOf(tab);
  assert.deepEqual(more, []);
  assert.deepEqual([...named, ...others].filter((id) => ids.includes(id)), named);
});

const hide = ({ page }, hidden) => page.evaluate((value) => {
  Object.defineProperty(document, 'hidden', { value, configurable: true });
  document.dispatchEvent(new Event('visibilitychange'));
}, hidden);

const nameOf = (place) => `Piece ${String(place).padStart(3, '0')}`;
const expectPrice = (tab, place, amount) => (
  expectText(tab.card(nameOf(place)), new RegExp(`£${amount}\\b`)));

// The guest Ann has the list of a new sale. `rival` is another bidder.
function scenario(name, run) {
  anyScenario(name, async (dashboard, gavel) => {
    const { sale } = await post('sales', { name: 'Fair', currency: 'GBP' });
    const { results } = await post('auctions/bulk', {
      auctions: Array.from({ length: LOTS }, (_, place) => (
        { name: nameOf(place), starting_bid: 10, sale_id: sale.id, category: 'Glass' })),
    });
    const ids = results.map(({ response }) => response.auction.id);
    await post(`sales/${sale.id}/open`);
    const [{ link, number }, other] = await operator.makeCards(2, 10_000);
    const rival = await Account.join(gavel, other.link, 'Bob');
    await dashboard.go(new URL(link).hash);
    await dashboard.join('Ann');
    await dashboard.go(`#/sales/${sale.id}`);
    await expectNamed(dashboard, [ids[0]], [ids.at(-1)]);
    const bidAsAnn = (id, amount) => post(`auctions/${id}/bid`, { bidder: `#${number}`, amount });
    await run(dashboard, { saleId: sale.id, ids, rival, bidAsAnn, gavel });
  }, { newContext: true, beforeLoad });
}

scenario('the list follows the lots on the screen, and all lots when it is sorted by price',
  async (dashboard, { ids, rival }) => {
    const { page } = dashboard;
    await rival.placeBid(ids[0], 20);
    await rival.placeBid(ids.at(-1), 30);
    await rival.placeBid(ids[75], 40);
    await expectPrice(dashboard, 0, 20);
    await page.evaluate(() => scrollTo(0, document.body.scrollHeight));
    await expectPrice(dashboard, LOTS - 1, 30);
    await expectNamed(dashboard, [ids.at(-1)], [ids[0], ids[75]]);
    await page.locator('#sort').selectOption('price');
    await expectText(page.locator('.card-name').first(), nameOf(75));
    await expectStreams(dashboard, [null]);
  });

scenario('new and edited lots are counted and found, and a pause is shown',
  async (dashboard, { saleId, ids }) => {
    const { page } = dashboard;
    await operator.createAuction({ name: 'Walnut desk', starting_bid: 1, sale_id: saleId });
    await operator.request('PATCH', `/api/auctions/${ids.at(-1)}`, { name: 'Walnut bowl' });
    await expectText(page.locator('.choice-count').first(), String(LOTS + 1));
    await page.getByLabel('Search lots').fill('walnut');
    await expectText(page.locator('.card-name'), 'Walnut bowl\nWalnut desk');
    await post(`sales/${saleId}/pause`);
    await expectText(page.locator('.sale-state'), /paused/);
    await expectNamed(dashboard, [ids.at(-1)]);
  });

scenario('a sale that has opened while the page followed another one is shown as open',
  async (dashboard, { ids }) => {
    const { page } = dashboard;
    const { sale } = await post('sales', { name: 'Market', currency: 'GBP' });
    await operator.createAuction({ name: 'Walnut desk', starting_bid: 1, sale_id: sale.id });
    await page.reload();
    await expectNamed(dashboard, [ids[0]]);
    await post(`sales/${sale.id}/open`);
    await dashboard.go(`#/sales/${sale.id}`);
    await expectText(page.locator('.card-name'), 'Walnut desk');
    await expectCount(page.getByText('bidding has not opened yet').filter({ visible: true }), 0);
  });

scenario('the page of a lot has each bid, and the list follows a lot that the guest leads',
  async (dashboard, { saleId, ids, rival }) => {
    const id = ids.at(-1);
    await rival.placeBid(id, 20);
    await dashboard.go(`#/auctions/${id}`);
    await expectStreams(dashboard, [[id]]);
    await rival.placeBid(id, 21);
    await rival.placeBid(id, 22);
    await expectText(dashboard.bids.locator('.bid-amount'), '£22\n£21\n£20');
    await dashboard.typeBid('25');
    await expectText(dashboard.price, '£25');
    await dashboard.go(`#/sales/${saleId}`);
    await expectNamed(dashboard, [ids[0], id]);
    await rival.placeBid(id, 26);
    await expectText(dashboard.page.locator('.notice'), /Outbid: Piece 149[^]*£26/);
    await expectText(dashboard.page.locator('#outbid-count'), '1');
  });

scenario('hidden tabs share a stream of notices, and are current when they return',
  async (dashboard, { saleId, ids, rival, bidAsAnn, gavel }) => {
    const second = await dashboard.openTab(`#/sales/${saleId}`);
    await expectText(second.card(nameOf(0)), /£10/);
    for (const tab of [dashboard, second]) await hide(tab, true);
    await expectStreams(dashboard, [[]]);
    await eventually(async () => (
      assert.equal((await operator.request('GET', '/api/status')).stream.subscribers, 1)));
    await rival.placeBid(ids[0], 20);
    await bidAsAnn(ids[100], 30);
    await rival.placeBid(ids[100], 31);
    for (const { page } of [dashboard, second]) {
      await expectText(page.locator('.notice'), /Outbid: Piece 100[^]*£31/);
    }
    for (const tab of [dashboard, second]) await hide(tab, false);
    for (const tab of [dashboard, second]) await expectPrice(tab, 0, 20);
    await expectNamed(dashboard, [ids[0], ids[100]]);
    for (const tab of [dashboard, second]) await tab.untilIdle();
    await gavel.end('SIGTERM');
    await gavel.start();
    await rival.placeBid(ids[0], 21);
    for (const tab of [dashboard, second]) await expectPrice(tab, 0, 21);
  });

scenario('the list leads to a lot that comes on the block', async (dashboard, { saleId, rival }) => {
  const { page } = dashboard;
  const { id } = await operator.createAuction(
    { name: 'Painting', starting_bid: 100, sale_id: saleId, live: true });
  await post(`auctions/${id}/live`, { act: 'open' });
  await expectCount(page.locator('.live-banner:visible'), 1);
  await expectNamed(dashboard, [id]);
  // After a long time the whole stream cannot continue where it has stopped.
  await page.clock.setSystemTime(Date.now() + 11_000);
  await rival.placeBid(id, 100);
  await page.locator('.live-banner').click();
  await expectStreams(dashboard, [null]);
  await expectText(page.locator('main'), /Painting[^]*£100/);
});
