// "My lots": bids, wins and sales of the user, from any browser.

import assert from 'node:assert/strict';

import { eventually, expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';

const { scenario } = scenarios();

const MANY = 1_050; // more than the snapshot or a page of auctions contains

scenario('“My lots” includes bids from other browsers',
  async (dashboard, gavel) => {
    const made = {};
    for (const name of ['Outbid long ago', 'Won long ago', 'Lost long ago', 'Led', 'Not mine']) {
      made[name] = (await gavel.createAuction({ name, starting_bid: 5 })).id;
    }
    for (const name of ['Outbid long ago', 'Won long ago', 'Lost long ago', 'Led']) {
      await gavel.placeBid(made[name], 'mira', 10);
    }
    await gavel.placeBid(made['Outbid long ago'], 'rob', 12);
    await gavel.placeBid(made['Lost long ago'], 'rob', 12);
    for (const name of ['Won long ago', 'Lost long ago']) await gavel.closeAuction(made[name]);
    for (let i = 0; i < MANY; i += 50) {
      await Promise.all(Array.from({ length: 50 }, (_, n) => (
        gavel.createAuction({ name: `Later ${i + n}`, starting_bid: 1 }))));
    }
    await dashboard.page.reload();
    await expectText(dashboard.connection, 'Live');
    await dashboard.bidAs('mira');
    await dashboard.go('#/mine');
    const standings = async () => {
      for (const [name, word] of [['Outbid long ago', 'Outbid'], ['Won long ago', 'Won'],
        ['Lost long ago', 'Lost'], ['Led', 'Leading']]) {
        await expectText(dashboard.card(name).locator('.badge-standing'), word);
      }
      await expectCount(dashboard.cards, 4);
    };
    await standings();
    await expectText(dashboard.page.locator('#outbid-count'), '1');
    await eventually(async () => assert.match(await dashboard.page.title(), /^\(1\) /));
    await dashboard.page.reload();
    await standings();
    await expectText(dashboard.page.locator('.mine'),
      /You are outbid.*Outbid long ago.*You lead.*Led.*Yours.*Won long ago.*Lost long ago/s);
    await expectCount(dashboard.ownBids, 0);
    await dashboard.page.getByText('Bids and bid receipts').click();
    await expectCount(dashboard.ownBids, 4);
    await expectText(dashboard.ownBids.first(), /^Led\s+Leading\s+Bid \$10\.00/);
    // Another browser bids while the page is open.
    await gavel.placeBid(made['Not mine'], 'mira', 20);
    await expectText(dashboard.ownBids.first(), /^Not mine\s+Leading\s+Bid \$20\.00/);
    await dashboard.go('#/mine/bids');
    await dashboard.page.reload();
    await expectCount(dashboard.ownBids, 5);
    await expectCount(dashboard.cards, 5);
    await expectText(dashboard.page.locator('.table-status'), '5 entries of mira.');
    await dashboard.bidAs('nobody');
    await expectText(dashboard.page.locator('.table-status'), 'nobody has not bid yet.');
    await expectCount(dashboard.ownBids, 0);
  }, { timeout: 90_000 });

scenario('a house without accounts has the bill on the same page', async (dashboard, gavel) => {
  const { page } = dashboard;
  const { id } = await gavel.createAuction({ name: 'Jug', starting_bid: 5 });
  await gavel.placeBid(id, 'una', 12);
  await dashboard.bidAs('una');
  await dashboard.go('#/mine');
  await expectText(page.locator('[data-kind="leading"]'), /Jug/);
  await gavel.closeAuction(id);
  await expectText(page.locator('.own-paper'), /^My purchases\s+To pay: \$12\.00\s+See the bill$/);
  await dashboard.go('#/mine/purchases');
  await expectText(page.locator('.statement'), /Jug\s+Not paid yet\s+\$12\.00/);
  await expectText(page.locator('.nav [aria-current]'), 'My lots');
  await page.evaluate(() => { window.print = () => {}; });
  await page.getByRole('button', { name: 'Print' }).click();
  await eventually(async () => assert.match(
    await page.locator('.papers').textContent(), /Jug.*To pay: \$12\.00/));
});

scenario('“My lots” shows older bids on request', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({ name: 'Fought for', starting_bid: 1 });
  await gavel.placeBids(id, Array.from({ length: 120 }, (_, i) => (
    { bidder: i % 2 === 0 ? 'long' : 'other', amount: i + 2 })));
  await dashboard.bidAs('long');
  await dashboard.go('#/mine/bids');
  await expectCount(dashboard.ownBids, 50);
  await expectText(dashboard.ownBids.first(), /^Fought for\s+Outbid\s+Bid \$120\.00/);
  await dashboard.page.getByRole('button', { name: 'Earlier bids' }).click();
  await expectCount(dashboard.ownBids, 60);
  await expectText(dashboard.ownBids.last(), /Bid \$2\.00/);
});
