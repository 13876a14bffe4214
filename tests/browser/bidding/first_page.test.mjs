// The first page of a house without accounts and sales: the welcome, the short form, the controls
// on the cards and the newest events.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { REORDER_MS } from '../../../frontend/static/limits.js';
import { eventually, expectCount, expectText } from '../harness/expect.mjs';
import { LAPTOP } from '../harness/inspection.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess, send } from '../servers/gavel_process.mjs';

const { scenario } = scenarios();
const run = promisify(execFile);
const BENCHMARK = fileURLToPath(new URL('../../../evaluation/benchmark.py', import.meta.url));
const OWN_SERVER = { launch: () => GavelProcess.launch(), viewport: LAPTOP };

const button = (place, name) => place.getByRole('button', { name, exact: true });
const recent = ({ page }) => page.getByRole('region', { name: 'Just now' }).locator('li p');
const bidsOf = async (gavel, id) => (await gavel.auction(id)).bids
  .map(({ bidder, amount }) => `${bidder} ${amount}`);

async function bidOn(card, amount) {
  await card.getByLabel('Your bid').fill(amount);
  await button(card, 'Bid').click();
}

async function enterName({ dialog }, name) {
  await dialog.getByLabel('Your name').pressSequentially(name); // replaces the proposed one
  await button(dialog, 'Bid').click();
}

scenario('a newcomer creates a lot, bids from two windows, closes it and sees the history',
  async (first, gavel) => {
    const { page } = first;
    await expectText(page.locator('h2:visible'), 'Gavel is running.');
    await expectText(page.locator('.nav a:visible'), 'Lots\nHistory\nStatus\nAPI');
    await first.inspect('first');
    await button(page, 'Start the auction').click();
    await expectText(first.card('Laptop').locator('.price'), '$50.00');
    const [lot] = await gavel.auctions();
    assert.deepEqual([lot.duration_seconds, lot.state], [300, undefined]); // it has no rules

    await bidOn(first.card('Laptop'), '60');
    await enterName(first, 'alice');
    await expectText(first.card('Laptop').locator('.price'), '$60.00');

    const second = await first.openTab('');
    await bidOn(second.card('Laptop'), '70');
    await expectText(second.dialog, /You lead already\. Enter another name for this window/);
    await enterName(second, 'bob');
    await expectText(second.card('Laptop').locator('.badge-standing'), 'Leading');
    await expectText(first.card('Laptop').locator('.badge-standing'), 'Outbid');
    await page.reload();
    await expectText(page.locator('#name'), 'alice');
    await button(first.card('Laptop'), 'Bid').click(); // the proposed amount
    await expectText(second.card('Laptop').locator('.card-leader'), 'alice');
    assert.deepEqual(await bidsOf(gavel, lot.id), ['alice 60', 'bob 70', 'alice 71']);

    await button(second.card('Laptop'), 'Close').click();
    await expectText(second.dialog, /Laptop\s+alice leads and gets it for \$71\.00\./);
    assert.equal((await gavel.auction(lot.id)).status, 'OPEN');
    await button(second.dialog, 'Close').click();
    await expectText(recent(first), ['Laptop went to alice for $71', 'alice bid $71 on Laptop',
      'bob bid $70 on Laptop', 'alice bid $60 on Laptop', 'Laptop opened at $50'].join('\n'));
    await expectText(page.locator('.list-totals'), '0 open · 1 ended · 3 bids');
    await expectCount(first.card('Laptop').getByRole('button'), 0);
  }, OWN_SERVER);

scenario('the lot of the shown command appears, and can be closed from its card or its page',
  async (dashboard, gavel) => {
    const { page } = dashboard;
    await page.getByLabel('What are you selling?').fill('Desk lamp');
    await run('sh', ['-c', await page.locator('.first-steps pre').textContent()]);
    await expectCount(button(dashboard.card('Laptop'), 'Close'), 1);
    await dashboard.card('Laptop').getByRole('link').click();
    await dashboard.close();
    await eventually(async () => assert.equal((await gavel.auctions())[0].status, 'CLOSED'));

    await dashboard.go('#/auctions');
    await button(page, 'Start an auction').click();
    const { dialog } = dashboard;
    assert.equal(await dialog.getByLabel('What are you selling?').inputValue(), 'Desk lamp');
    await dialog.getByLabel('Starting bid').fill('cheap');
    await button(dialog, 'Start the auction').click();
    await expectText(dashboard.problemOf(dialog), /^Write the amount in digits/);
    await dialog.getByLabel('Starting bid').fill('15');
    await dialog.getByLabel('Ends').selectOption('when it is closed');
    await button(dialog, 'Start the auction').click();
    await expectText(dashboard.card('Desk lamp').locator('.time-left'), 'No end');

    await dashboard.bidAs('alice');
    const bid = async (name, seconds, bids) => {
      const { id } = await gavel.createAuction({ name, starting_bid: 50, duration_seconds: seconds });
      await gavel.placeBids(id, bids.map(([bidder, amount]) => ({ bidder, amount })));
      return id;
    };
    await gavel.closeAuction(await bid('Record player', 0, [['bob', 90], ['cem', 95]]));
    await bid('Camera', 3_600, [['cem', 60], ['alice', 70], ['bob', 71]]);
    await bid('Road bicycle', 3_700, [['bob', 200], ['alice', 240]]);
    await page.reload();
    await expectText(recent(dashboard).first(), 'alice bid $240 on Road bicycle');
    await page.locator('.notice-dismiss').evaluateAll((all) => all.forEach((one) => one.click()));
    await dashboard.inspect('floor');
  }, OWN_SERVER);

scenario('a card keeps a typed amount, explains a refusal, and sends a double click once',
  async (dashboard, gavel) => {
    const { id } = await gavel.createAuction({ name: 'Globe', starting_bid: 20 });
    await dashboard.bidAs('alice');
    const card = dashboard.card('Globe');
    await card.getByLabel('Your bid').fill('25');
    await gavel.placeBid(id, 'bob', 30);
    await expectText(card.locator('.price'), '$30.00');
    await button(card, 'Bid').click();
    await expectText(card.getByRole('status'), 'Too low: bid more than $30.');
    await bidOn(card, '4000');
    await expectText(dashboard.dialog, /Is this amount right\?/);
    await button(dashboard.dialog, 'Cancel').click();
    await card.getByLabel('Your bid').fill('40');
    await button(card, 'Bid').dblclick();
    await expectText(card.locator('.badge-standing'), 'Leading');
    await expectCount(dashboard.dialog, 0);
    assert.deepEqual(await bidsOf(gavel, id), ['bob 30', 'alice 40']);
  });

scenario('a press just after the proposed amount has changed sends nothing',
  async (dashboard, gavel) => {
    const { id } = await gavel.createAuction({ name: 'Changing', starting_bid: 20 });
    await dashboard.bidAs('alice');
    const card = dashboard.card('Changing');
    await button(card, 'Bid').evaluate((bid) => {
      new MutationObserver((_, observer) => {
        observer.disconnect();
        bid.click();
      }).observe(bid.closest('.card').querySelector('.price'), { childList: true });
    });
    await gavel.placeBid(id, 'bob', 100);
    await expectText(card.getByRole('status'),
      'The price has just changed. Press again to bid $102.50.');
    assert.deepEqual(await bidsOf(gavel, id), ['bob 100']);
  });

scenario('a card offers only what the server allows, and a sale ends the first page',
  async (dashboard, gavel) => {
    const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    const owned = await operator.createAuction({ name: 'Owned', starting_bid: 5, seller: 'Sue' });
    await gavel.createAuction({ name: 'Sealed', starting_bid: 5, format: 'vickrey' });
    await assert.rejects(gavel.closeAuction(owned.id), / 401 /);
    await expectCount(button(dashboard.card('Owned'), 'Bid'), 1);
    await expectCount(button(dashboard.card('Owned'), 'Close'), 0);
    await expectCount(button(dashboard.card('Sealed'), 'Close'), 1);
    await expectCount(button(dashboard.card('Sealed'), 'Bid'), 0);

    const { sale } = await operator.request('POST', '/api/sales', { name: 'Fair', currency: 'USD' });
    await operator.createAuction({ name: 'Quilt', starting_bid: 5, sale_id: sale.id });
    await expectCount(dashboard.page.locator('.quick-actions, .recent, .list-start:visible'), 0);
  }, OWN_SERVER);

scenario('a house with accounts has no welcome, and no controls on its cards',
  async (dashboard, gavel) => {
    const { page } = dashboard;
    await expectCount(page.locator('#languages option[lang="de"]'), 1); // the last code has arrived
    await expectText(page.locator('#auctions-empty'), 'There are no lots yet.');
    const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    await operator.createAuction({ name: 'Vase', starting_bid: 5 });
    await expectCount(dashboard.card('Vase'), 1);
    await expectCount(page.locator('.first-steps, .quick-actions, .recent, .list-start:visible'), 0);
  }, { launch: () => GavelProcess.launch({ environment: { ACCESS: 'accounts' } }) });

scenario('with thousands of lots and the benchmark running, the page stays calm',
  async (dashboard, gavel) => {
    const { page } = dashboard;
    for (let i = 0; i < 15; i += 1) {
      const auctions = Array.from({ length: 200 }, (_, n) => (
        { name: `Lot ${200 * i + n}`, starting_bid: 5 }));
      await send('POST', `${gavel.gatewayUrl}/api/auctions/bulk`, { auctions });
    }
    await expectText(page.locator('.list-totals'), '3,000 open · 0 ended · 0 bids');
    await expectCount(dashboard.card('Lot 2999'), 1);
    const benchmark = (...options) => run('python3', [BENCHMARK, gavel.gatewayUrl, ...options]);

    // Counts the frames in which the first card or the newest event has changed.
    await page.getByLabel('Sort by').selectOption('Newest first');
    await page.evaluate(() => {
      window.calm = { since: performance.now(), '#auction-grid': 0, '.recent ol': 0 };
      for (const selector of ['#auction-grid', '.recent ol']) {
        const list = document.querySelector(selector);
        let top = list.firstElementChild;
        new MutationObserver(() => {
          if (top !== list.firstElementChild) window.calm[selector] += 1;
          top = list.firstElementChild;
        }).observe(list, { childList: true });
      }
    });
    await benchmark('--lean');
    await expectText(page.locator('.list-totals'), '3,000 open · 50 ended · 50 bids');
    // Its lots are first only while they are open, and it closes them at its end.
    await Promise.all([benchmark('--duration', '4', '--warmup', '0', '--rate', '200'),
      expectText(dashboard.cards.first().getByRole('heading'), /^(?!Lot )/)]);
    const { since, now, ...changes } = await page.evaluate(() => (
      { ...window.calm, now: performance.now() }));
    for (const [list, count] of Object.entries(changes)) {
      assert.ok(count > 0 && count <= 1 + (now - since) / REORDER_MS, `${list}: ${count} changes`);
    }

    // The card in which the user types stays where it is.
    await dashboard.bidAs('alice');
    await button(page, 'Start an auction').click();
    await dashboard.dialog.getByLabel('What are you selling?').fill('Mine');
    await dashboard.dialog.getByLabel('Starting bid').fill('5');
    await button(dashboard.dialog, 'Start the auction').click();
    const card = dashboard.card('Mine');
    await card.getByLabel('Your bid').fill('7');
    const place = await card.boundingBox();
    await benchmark('--lean');
    await expectText(page.locator('#new-auctions'), '50 new lots');
    assert.deepEqual(await card.boundingBox(), place);
    await page.keyboard.press('Enter');
    await expectText(card.locator('.price'), '$7.00');
    assert.ok(await dashboard.cards.count() < 30);
    await expectCount(recent(dashboard), 7);
  }, { ...OWN_SERVER, timeout: 120_000 });

scenario('in the demo, the search finds a lot that was created without a sale',
  async (dashboard, gavel) => {
    const { page } = dashboard;
    await dashboard.go('#/auctions');
    await expectCount(dashboard.cards, 3);
    await gavel.createAuction({ name: 'Laptop', starting_bid: 50 });
    await page.getByLabel('Search lots').fill('laptop');
    await expectText(dashboard.cards.getByRole('heading'), 'Laptop');
    await expectText(page.locator('#found-outside:visible'), /^No lot of this sale matches\./);
    await page.getByLabel('Search lots').fill('');
    await expectCount(dashboard.cards, 3);
    await expectCount(page.locator('#found-outside:visible'), 0);
  }, {
    launch: async () => {
      const gavel = await GavelProcess.launch();
      gavel.command('demo', '--count', '3');
      return gavel;
    },
  });
