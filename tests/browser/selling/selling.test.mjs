// The pages for sellers: a lot from the form to its next sale, and many bids at once.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import '../harness/texts.mjs';
import {
  eventually, expectCount, expectEqual, expectText, expectValue,
} from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GavelProcess, send } from '../servers/gavel_process.mjs';

const { scenario } = scenarios();

const sold = async (gavel, name) => (await gavel.auctions()).find((lot) => lot.name === name);
const button = (form, name) => form.getByRole('button', { name, exact: true });

scenario('a new lot has the rules that most houses want, and is open for bids',
  async (dashboard, gavel) => {
    const form = dashboard.createForm;
    await dashboard.go('#/sell');
    await form.getByLabel('Title').fill('Walnut desk');
    await form.getByLabel('Category').fill('Furniture');
    await form.getByLabel('Description').fill('Some scratches');
    await form.getByLabel('Starting bid').fill('50.5');
    await form.getByLabel('Ends', { exact: true }).fill(await dashboard.localTimeIn(7_200));
    await button(form, 'Sell this lot').click();
    await expectText(dashboard.statusOf(form), '“Walnut desk” is open for bids.');
    const lot = await sold(gavel, 'Walnut desk');
    assert.deepEqual(
      [lot.description, lot.category, lot.starting_bid, lot.proxy, lot.increments],
      ['Some scratches', 'Furniture', 50.5, true, 'ebay']);
    assert.deepEqual(
      [lot.soft_close.window_seconds, lot.soft_close.extension_seconds], [120, 120]);
    assert.ok(Math.abs(lot.closing_time - Date.now() / 1_000 - 7_200) < 60);
    // The next lot ends at the same time, but is another one.
    await expectValue(form.getByLabel('Title'), '');
    assert.equal(await form.getByLabel('Category').inputValue(), 'Furniture');
    await dashboard.page.getByRole('link', { name: 'See the lot' }).click();
    await dashboard.page.getByRole('heading', { level: 2, name: 'Walnut desk' }).waitFor();
  });

scenario('a lot shows its estimate and its donor, and an edit removes them',
  async (dashboard, gavel) => {
    const { page, createForm: form } = dashboard;
    const notes = page.locator('.lot-note:visible');
    await dashboard.go('#/sell');
    await form.getByText('it can never be erased').waitFor();
    await form.getByLabel('Title').fill('Birthday cake');
    await form.getByLabel('Starting bid').fill('20');
    await form.getByLabel('Low estimate').fill('80');
    await form.getByLabel('High estimate').fill('12');
    await form.getByLabel('Donor').fill('<b>Corner</b> Bakery');
    await button(form, 'Sell this lot').click();
    await form.getByText('That is below the low estimate.').waitFor();
    await form.getByLabel('High estimate').fill('120');
    await button(form, 'Sell this lot').click();
    await page.getByRole('link', { name: 'See the lot' }).click();
    await eventually(async () => assert.deepEqual(await notes.allTextContents(),
      ['Donated by <b>Corner</b> Bakery', 'Estimate: $80.00 – $120.00']));

    await dashboard.go(`#/sell?edit=${(await sold(gavel, 'Birthday cake')).id}`);
    await eventually(async () => assert.equal(
      await form.getByLabel('Low estimate').inputValue(), '80.00'));
    await form.getByLabel('Low estimate').fill('');
    await form.getByLabel('Donor').fill('');
    await button(form, 'Save').click();
    await eventually(async () => assert.deepEqual(await notes.allTextContents(),
      ['Estimate: up to $120.00']));
  });

const TOKEN = 'the-token-of-the-operator-in-this-test';

scenario('lots have the currency of the house', async (dashboard, gavel) => {
  const form = dashboard.createForm;
  await eventually(async () => assert.equal(
    await form.getByLabel('Starting bid').getAttribute('placeholder'), '¥0'));
  await form.getByLabel('Title').fill('Tea bowl');
  await form.getByLabel('Starting bid').fill('1000');
  await button(form, 'Sell this lot').click();
  await expectText(dashboard.statusOf(form), '“Tea bowl” is open for bids.');
  const lot = await sold(gavel, 'Tea bowl');
  assert.equal(lot.currency, 'JPY');
  assert.equal(lot.min_next_bid, 1_000);
}, {
  url: ({ dashboardUrl }) => `${dashboardUrl}#/sell`,
  launch: async () => {
    const gavel = await GavelProcess.launch({ environment: { ADMIN_TOKEN: TOKEN } });
    await send('PUT', `${gavel.gatewayUrl}/api/house`, { name: 'Kyoto', currency: 'JPY' },
      { Authorization: `Bearer ${TOKEN}` });
    return gavel;
  },
});

scenario('an invalid field shows a message, and nothing is sent', async (dashboard) => {
  const sent = [];
  dashboard.page.on('request', (request) => {
    if (request.method() === 'POST') sent.push(request.url());
  });
  const form = dashboard.createForm;
  await dashboard.go('#/sell');
  const valid = {
    Title: 'Rejected', Category: '', Description: '', 'Starting bid': '5', Ends: '2099-01-01T20:00',
  };
  for (const [label, text] of Object.entries(valid)) {
    await form.getByLabel(label, { exact: true }).fill(text);
  }
  for (const [label, text, message] of [
    ['Title', ' ', 'Give it a title.'],
    ['Title', 'ä'.repeat(600), 'This text is too long.'],
    ['Category', 'x'.repeat(61), 'This text is too long.'],
    ['Description', 'x'.repeat(10_001), 'This text is too long.'],
    ['Starting bid', '0', 'The amount must be above zero.'],
    ['Ends', '2020-01-01T20:00', 'This time has passed.'],
    ['Ends', '2199-01-01T20:00', 'That is more than a century away.'],
  ]) {
    const field = form.getByLabel(label, { exact: true });
    await field.fill(text);
    await button(form, 'Sell this lot').click();
    await eventually(async () => assert.equal(
      await field.getAttribute('aria-invalid'), 'true', message));
    const problem = (await field.getAttribute('aria-describedby')).split(' ')[1];
    await expectText(dashboard.page.locator(`#${problem}`), message);
    await eventually(async () => assert.ok(
      await field.evaluate((node) => node === document.activeElement), message));
    await field.fill(valid[label]);
  }
  assert.deepEqual(sent, []);
});

scenario('the field that the server names is marked, also in a closed part of the form',
  async (dashboard) => {
    const form = dashboard.createForm;
    await dashboard.page.route('**/api/auctions', (route) => route.continue({
      postData: { ...route.request().postDataJSON(), currency: 'XYZ' },
    }), { times: 1 });
    await dashboard.create({
      name: 'Odd coin', startingBid: '5', options: () => form.getByText('More rules').click(),
    });
    await expectText(dashboard.problemOf(form), 'currency must be a code of ISO 4217, like EUR');
    await expectCount(form.locator('[name="currency"]:focus'), 1);
    await button(form, 'Sell this lot').click();
    await expectText(dashboard.statusOf(form), /Odd coin/);
    await expectCount(form.locator('[aria-invalid]'), 0);
  });

scenario('an error or a reload loses nothing but the secret reserve, and the form says so',
  async (dashboard) => {
    const form = dashboard.createForm;
    await dashboard.page.route('**/api/auctions', (route) => route.fulfill({
      status: 400, json: { error: 'name is required' },
    }));
    await dashboard.create({ name: 'Odd', description: 'Long text', startingBid: '5' });
    await expectText(dashboard.statusOf(form), 'name is required');
    await form.getByLabel('Reserve').fill('80');
    await dashboard.page.reload();
    await expectCount(form, 1);
    const values = () => Promise.all(['Title', 'Description', 'Starting bid', 'Reserve'].map(
      (label) => form.getByLabel(label).inputValue()));
    await expectEqual(values, ['Odd', 'Long text', '5', '']);
    await expectText(form, /enter this again: Reserve/);
    assert.equal(await form.getByLabel('Maximum bids').isChecked(), false);
  });

scenario('categories of other lots are suggested, the most frequent first',
  async (dashboard, gavel) => {
    for (const category of ['Maps', 'Globes', 'Globes']) {
      await gavel.createAuction({ name: `Of ${category}`, starting_bid: 5, category });
    }
    await dashboard.go('#/sell');
    await eventually(async () => {
      await dashboard.createForm.getByLabel('Title').focus();
      await dashboard.createForm.getByLabel('Category').focus();
      const offered = await dashboard.createForm.locator('datalist option').evaluateAll(
        (options) => options.map(({ value }) => value));
      assert.deepEqual(offered.filter((name) => /Maps|Globes/.test(name)), ['Globes', 'Maps']);
    });
  });

scenario('a lot can be changed until its first bid', async (dashboard, gavel) => {
  const form = dashboard.createForm;
  await dashboard.create({ name: 'Old lmap', startingBid: '50', seconds: 7_200 });
  await expectText(dashboard.statusOf(form), '“Old lmap” is open for bids.');
  const { id, closing_time: end } = await sold(gavel, 'Old lmap');
  await dashboard.go(`#/sell?edit=${id}`);
  await eventually(async () => assert.equal(
    await form.getByLabel('Title').inputValue(), 'Old lmap'));
  await form.getByLabel('Title').fill('Old lamp');
  await form.getByLabel('Starting bid').fill('40');
  await form.getByLabel('Currency').fill('eur');
  await form.getByLabel('Reserve').fill('90');
  await button(form, 'Save').click();
  await dashboard.page.getByRole('heading', { level: 2, name: 'Old lamp' }).waitFor();
  const lot = await gavel.auction(id);
  assert.deepEqual([lot.name, lot.starting_bid, lot.closing_time], ['Old lamp', 40, end]);
  assert.deepEqual([lot.currency, lot.reserve_met], ['EUR', false]);

  await dashboard.go(`#/sell?edit=${id}`);
  await eventually(async () => assert.equal(
    await form.getByLabel('Title').inputValue(), 'Old lamp'));
  await eventually(() => gavel.placeBid(id, 'ann', 60)); // after the pause that follows a change
  await form.getByLabel('Title').fill('Too late');
  await button(form, 'Save').click();
  await expectText(dashboard.statusOf(form), 'This lot has a bid, so it cannot be changed.');
  assert.equal((await gavel.auction(id)).name, 'Old lamp');
});

scenario('a lot that has ended can be sold again with its texts and rules',
  async (dashboard, gavel) => {
    const form = dashboard.createForm;
    const { id } = await gavel.createAuction({
      name: 'Globe', description: 'Berlin, 1930', category: 'Maps', starting_bid: 80, proxy: true,
      increments: [{ below: 100, step: 5 }, { step: 10 }], currency: 'EUR', retractions: true,
    });
    await gavel.closeAuction(id);
    await dashboard.go(`#/sell?again=${id}`);
    await eventually(async () => assert.equal(
      await form.getByLabel('Title').inputValue(), 'Globe'));
    await form.getByLabel('Starting bid').fill('60');
    await button(form, 'Sell this lot').click();
    await expectText(dashboard.statusOf(form), '“Globe” is open for bids.');
    const lots = (await gavel.auctions()).filter(({ name }) => name === 'Globe');
    assert.equal(lots.length, 2);
    const again = lots.find((lot) => lot.id !== id);
    assert.deepEqual(
      [again.description, again.category, again.starting_bid, again.currency, again.retractions],
      ['Berlin, 1930', 'Maps', 60, 'EUR', true]);
    assert.deepEqual(again.increments, [{ below: 100, step: 5 }, { step: 10 }]);
    assert.equal(again.relists, id);
  });

scenario('bulk bids have a preview and a result for each line', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({ name: 'Stamp album', starting_bid: 50 });
  await dashboard.go('#/sell/bids');
  await dashboard.bulkForm.getByLabel('Bids', { exact: true })
    .fill('alice, 60\nbob, 55\n\n carol ,72.5\ndave, lots\nerin\nfay, 1,250');
  await expectCount(dashboard.bulkLines, 6);
  await expectText(dashboard.bulkLines.nth(0), /^1\s+alice\s+\$60\.00\s+Ready$/);
  await expectText(dashboard.bulkLines.nth(2), /^4\s+carol\s+\$72\.50\s+Ready$/);
  await expectText(dashboard.bulkLines.nth(3), /^5\s+dave\s+lots\s+Write the amount in digits/);
  await expectText(dashboard.bulkLines.nth(4), /^6\s+erin\s+No amount\.$/);
  await expectText(dashboard.bulkLines.nth(5), /^7\s+fay\s+\$1\.00\s+More than two values/);
  await expectText(dashboard.bulkForm.getByText('cannot be bids'),
    '3 lines cannot be bids and will not be sent.');
  assert.equal((await gavel.auction(id)).bids.length, 0);
  await dashboard.bulkForm.getByLabel('Lot').fill('Stamp album');
  await dashboard.bulkForm.getByRole('button', { name: 'Place 3 bids' }).click();
  await expectText(dashboard.statusOf(dashboard.bulkForm), '2 of 3 bids accepted.');
  await expectText(dashboard.bulkLines.nth(0), /alice\s+\$60\.00\s+Accepted$/);
  await expectText(dashboard.bulkLines.nth(1), /bob\s+\$55\.00\s+Bid must exceed current value$/);
  await expectText(dashboard.bulkLines.nth(2), /carol\s+\$72\.50\s+Accepted$/);
  await expectText(dashboard.bulkLines.nth(4), /erin\s+No amount\.$/);
  assert.equal((await gavel.auction(id)).highest_bidder, 'carol');
});

scenario('bulk bids show their results also if none is accepted',
  async (dashboard, gavel) => {
    await gavel.createAuction({ name: 'Coin', starting_bid: 50 });
    await dashboard.bulkBid('Coin', 'alice, 1\nbob, 2');
    await expectText(dashboard.statusOf(dashboard.bulkForm), '0 of 2 bids accepted.');
    await expectText(dashboard.bulkLines.nth(0), /Bid must exceed current value$/);
  });

scenario('bulk bids from a CSV file can exceed one request', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({ name: 'Filed', starting_bid: 1 });
  const lines = Array.from({ length: 1_500 }, (_, i) => `"Smith, ${i}",${i + 2}`);
  await dashboard.go(`#/sell/bids?auction=${id}`);
  await dashboard.bulkForm.getByLabel('CSV file').setInputFiles({
    name: 'bids.csv', mimeType: 'text/csv', buffer: Buffer.from(`\ufeff${lines.join('\r\n')}\r\n`),
  });
  await dashboard.bulkForm.getByRole('button', { name: 'Place 1,500 bids' }).click();
  await expectText(dashboard.statusOf(dashboard.bulkForm), '1,500 of 1,500 bids accepted.');
  const auction = await gavel.auction(id);
  assert.equal(auction.bids.length, 1_500);
  assert.equal(auction.highest_bidder, 'Smith, 1499');
});

scenario('bulk bids reject incomplete forms and large files', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({ name: 'Twin', starting_bid: 1 });
  await gavel.createAuction({ name: 'Twin', starting_bid: 1 });
  await dashboard.go('#/sell/bids');
  const place = dashboard.bulkForm.getByRole('button', { name: /^Place/ });
  await place.click();
  await expectText(dashboard.bulkForm.locator('.field-problem').first(),
    'Choose the lot that the bids are for.');
  await expectText(dashboard.bulkForm.locator('.field-problem').nth(1),
    'Write at least one line: bidder, amount.');
  await dashboard.bulkBid('Twin', 'a, 2'); // two have that name
  await expectText(dashboard.bulkForm.locator('.field-problem').first(),
    'Choose the lot that the bids are for.');
  await dashboard.bulkBid(`#${id}`, 'a, 2');
  await expectText(dashboard.statusOf(dashboard.bulkForm), '1 of 1 bid accepted.');
  await dashboard.bulkForm.getByLabel('CSV file').setInputFiles({
    name: 'big.csv', mimeType: 'text/csv', buffer: Buffer.alloc(2 * 1024 * 1024 + 1, 'x'),
  });
  await expectText(dashboard.bulkForm.locator('.field-problem').last(),
    'The file is larger than 2 MB.');
});

test('CSV is read and written with the quotes, separators and line ends of spreadsheets',
  async () => {
    const { csvLine } = await import('../../../frontend/static/format/csv.js');
    const { readCsv } = await import('../../../frontend/static/format/sheets/csv_lines.js');
    const cells = (text) => readCsv(text).lines.map((line) => line.cells);
    assert.deepEqual(cells('a,1\nb,2'), [['a', '1'], ['b', '2']]);
    assert.deepEqual(cells('a;1,5\r\nb;2,5\r\n'), [['a', '1,5'], ['b', '2,5']]);
    assert.deepEqual(cells('a\t1,5'), [['a', '1,5']]);
    assert.deepEqual(cells('"a, ""b""\nc", 1'), [['a, "b"\nc', '1']]);
    assert.deepEqual(cells('\n \n'), []);
    assert.deepEqual(readCsv('a, 1\n"open, 1\nb, 2').lines
      .map((line) => line.quoteError && [line.number, line.lastNumber]), [undefined, [2, 3]]);
    assert.deepEqual(readCsv('a\n\n"b\nc"\nd').lines.map(({ number }) => number), [1, 3, 5]);
    assert.equal(csvLine(['=1+1', 'a"b', null, 2.5, '-x', 'é, ü']),
      '"\'=1+1","a""b",,2.5,"\'-x","é, ü"\r\n');
    const formulas = ['=1\n+1', '+1', '-1', '-1,5+A1', '-1,5\n+A1', '@A1', '＝1', "'=1", "'-1,5"];
    assert.equal(csvLine(formulas), `${formulas.map((text) => `"'${text}"`).join()}\r\n`);
    assert.deepEqual(cells(csvLine(formulas)), [formulas]);
  });
