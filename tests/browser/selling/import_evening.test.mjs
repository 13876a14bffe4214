// A house that has its own paddles runs an evening from three spreadsheets. The scenarios build on
// each other.

import assert from 'node:assert/strict';

import { expectCount, expectText } from '../harness/expect.mjs';
import { openImport } from '../harness/import_page.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';
import { packed, workbookParts } from './sheets.mjs';

let operator;
let sale;

const { scenario } = scenarios({
  launch: async () => {
    const gavel = await GavelProcess.launch({
      environment: { ACCESS: 'accounts', RATE_LIMIT_BURST: '1000' },
    });
    operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    ({ sale } = await operator.request('POST', '/api/sales', {
      name: 'Gala', currency: 'USD', defaults: { proxy: true, increments: 5 },
    }));
    return gavel;
  },
});

const guests = async () => (await operator.request('GET', `/api/sales/${sale.id}/guests`)).guests
  .map((guest) => ({ ...guest, number: guest.account }));
const paddles = async () => (await guests()).map(({ paddle, name }) => `${paddle} ${name}`);
const lots = async () => (
  (await operator.request('GET', `/api/auctions?sale_id=${sale.id}`)).auctions);

scenario('guests keep the paddles of their list, and can swap them', async (dashboard) => {
  const { form, choose, press, expectSummary } = await openImport(
    dashboard, operator, '#/operators/guest_import');
  // Their accounts get the numbers 3, 4 and 5.
  await choose('Paddle,Name,Surname,Email,Limit,Diet\n4,Ida,Voss,voss@example.org,500,vegan\n'
    + '1,Jon,Voss,voss@example.org,500,\n3,Liv,Berg,,300,\n,Total,,,1300,');
  await expectSummary('New: 3', 'People whom the door will expect: 3',
    'Paddles: 4 Ida Voss, 1 Jon Voss, 3 Liv Berg',
    'New e-mail addresses: 1', 'Limit: $500.00, $300.00', 'Left out: line 5',
    'Columns not used: Diet');
  await dashboard.inspect('imported guests');
  await press('Save 3 guests', '3 of 3 guests are saved.');
  assert.deepEqual(await paddles(), ['4 Ida Voss', '1 Jon Voss', '3 Liv Berg']);
  await expectCount(dashboard.page.locator('.guest-card'), 3);
  await choose('Name,Paddle\nJon Voss,3\nLiv Berg,1');
  await press('Save 2 guests', '2 of 2 guests are saved.');
  assert.deepEqual(await paddles(), ['4 Ida Voss', '3 Jon Voss', '1 Liv Berg']);

  await choose('Max Roth\nEva Lind');
  await form.getByRole('button', { name: 'An entry of the list' }).click();
  await form.getByLabel('Column A').selectOption('name');
  await press('Save 2 guests', '2 of 2 guests are saved.');
});

scenario('a workbook gives the lots that it shows, and a broken one none', async (dashboard) => {
  const { form, choose, press, expectSummary } = await openImport(
    dashboard, operator, `#/sell/import?sale=${sale.id}`);
  const parts = workbookParts({
    Lots: [['Gala'], ['Consignor', 'Lot', 'Title', 'First bid'], ['Max Roth', 1, 'Harp', 40],
      ['', 2, 'Stool', 20], ['', 9, 'Canoe', 900], ['Toys'], ['', '2A', 'Kite', 10],
      ['', 3, 'Drum', 20], ['', 4, 'Ball', 10], ['', 5, 'Doll', 10]],
  });
  const xml = parts['xl/worksheets/1.xml'].replace('<row r="5"', '$& hidden="1"')
    .replace('</sheetData>', '$&<mergeCells><mergeCell ref="A3:A4"/></mergeCells>');
  await choose('Title,Reserve\nClock,350');
  await expectText(form.locator('.import-question'), /^“Reserve” is secret/);
  await expectCount(form.getByRole('button', { name: /^Sell/ }), 0);
  await form.getByRole('button', { name: 'Reserve: 350' }).click();
  await expectSummary('New: 1', 'Starting bids: $350.00');
  await choose(packed({ ...parts, 'xl/worksheets/1.xml': xml.slice(0, xml.indexOf('<row r="4')) }));
  await expectText(form.getByRole('alert'), /^This file cannot be read/);
  await expectCount(form.locator(':is(tbody tr, .import-summary, .button-primary):visible'), 0);

  await choose(packed({ ...parts, 'xl/worksheets/1.xml': xml }));
  await expectSummary('New: 6', 'Starting bids: $10.00 to $40.00',
    'Consignor Max Roth: 1. Harp, 2. Stool', 'Left out: line 6',
    'Hidden in the sheet, and left out: line 5', 'Left out above the names of the columns: “Gala”');
  await press('Sell 6 lots', '6 of 6 lots are for sale.');
  assert.deepEqual((await lots()).map(({ seller }) => seller ?? ''), ['#6', '#6', '', '', '', '']);
  await operator.request('POST', `/api/sales/${sale.id}/open`, {});
});

scenario('bid sheets give the right guests the right invoices', async (dashboard) => {
  const { form, choose, press, expectSummary } = await openImport(
    dashboard, operator, `#/operators/results?sale=${sale.id}`);
  await choose('Lot,Lot Ext,Paddle,Name,Bid\n1,,1,Liv Berg,45\n1,,4,Ida Voss,90\n2,,3,,30\n'
    + '2,A,4,"Voss, Ida",15\n3,,3,Liv Berg,25\n4,,,,Passed');
  await expectText(form.locator('.import-result[data-outcome="refused"]'),
    'Paddle “3”: That is Jon Voss (Paddle 3), but the line also says “Liv Berg”.');
  await expectSummary('New: 3', 'Open lots that end for good: 3', 'Prices: $15.00 to $90.00',
    'In all: $135.00', 'Ida Voss (Paddle 4): 1. Harp ($90.00), 2A. Kite ($15.00)',
    'Jon Voss (Paddle 3): 2. Stool ($30.00)', 'Not saved because of a problem: line 6',
    'Left out: lines 2, 7');
  await dashboard.inspect('imported results');
  await press('Award 3 lots', '3 of 4 lots are sold as in the file.');
  await choose('Lot,Paddle,Name,Bid\n2,3,,30\n3,1,Liv Berg,25');
  await press('Award 1 lot', '2 of 2 lots are sold as in the file.');
  const totals = {};
  for (const { name, number } of (await guests()).slice(0, 3)) {
    const { invoice } = await operator.request('GET', `/api/sales/${sale.id}/invoices/${number}`);
    totals[name] = invoice.total;
  }
  assert.deepEqual(totals, { 'Ida Voss': 105, 'Jon Voss': 30, 'Liv Berg': 25 });
});

scenario('the amount of a sheet competes with the bids on an open lot', async (dashboard) => {
  const una = await operator.invite('Una', 500);
  const [ball, doll] = (await lots()).slice(-2);
  for (const { id } of [ball, doll]) {
    await una.request('POST', `/api/auctions/${id}/bid`, { max_amount: 100 });
  }
  const { choose, press, expectResults } = await openImport(
    dashboard, operator, `#/operators/results?sale=${sale.id}`);
  const outbid = (price) => `Outbid: Una has the highest bid, $${price}.00.`;
  await choose('Lot,Name,Bid\n4,Ida Voss,50\n5,Ida Voss,10');
  await expectResults('Ready', 'Una leads at $10.00.',
    'The amount competes as a bid, so a higher maximum wins.', 'Left out', outbid(10));
  await press('Award 1 lot', '0 of 1 lot is sold as in the file.');
  await expectResults(outbid(55), 'Left out', outbid(10));
  const sold = (await lots()).at(-2);
  assert.deepEqual([sold.outcome, sold.highest_bidder], ['SOLD', `#${una.number}`]);
});

scenario('one press says how a file is written, and a line that stays unreadable is not saved',
  async (dashboard) => {
    const { form, choose, press, expectResults } = await openImport(
      dashboard, operator, '#/operators/guest_import');
    const answer = (name) => form.getByRole('button', { name }).click();
    await choose(Buffer.from('Name\nUna O\x92Brien', 'latin1'));
    await expectText(form.locator('.import-samples:visible > p:first-child'), /not saved as UTF-8/);
    await expectCount(form.locator('.import-result'), 0);
    await dashboard.inspect('the encoding of a file');
    await answer('Una O’Brien Windows-1252');
    await press('Save 1 guest', '1 of 1 guest is saved.');
    const { accounts } = await operator.request('GET', '/api/accounts');
    assert.ok(accounts.some(({ name }) => name === 'Una O’Brien'));

    await choose(Buffer.from('Name\nRen\xe9 Roy\nUte M\xc3\xbcller', 'latin1'));
    await answer(/^Ute Müller.*UTF-8$/);
    await expectResults(
      'Name “Ren\ufffd Roy”: A character is unreadable. Type it again in the file.', 'Ready');

    await choose('Our guests\nName;Email\n"Duke" Abel;abel@example.org\nKit Roe;roe@example.org');
    await answer(/Semicolon$/);
    await answer('Read quotation marks as ordinary characters');
    await expectResults('Ready', 'Ready');
  });

scenario('the answers that mean yes are remembered for the next import', async (dashboard) => {
  const open = () => openImport(dashboard, operator, '#/operators/guest_import');
  const list = 'Name,RSVP\nPia Kern,Confirmed\nUdo Kern,Yes';
  const first = await open();
  await first.choose(list);
  await first.form.getByLabel('Confirmed (1)').check();
  await first.expectResults('Ready', 'Ready');
  await dashboard.page.reload();
  const second = await open();
  await second.choose(list);
  await second.expectResults('Ready', 'Ready');
  assert.ok(await second.form.getByLabel('Confirmed (1)').isChecked());
});
