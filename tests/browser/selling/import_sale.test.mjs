// An operator imports the catalogue of a sale, its guests and its bid sheets. The scenarios build
// on each other.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';

import { LOTS_A_REQUEST } from '../../../frontend/static/limits.js';
import { expectCount, expectText } from '../harness/expect.mjs';
import { openImport } from '../harness/import_page.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const PICTURE = new URL('../../../evaluation/catalogue/celadon-vase-480.webp', import.meta.url);

let operator;
let ann;
let spring;

const { scenario } = scenarios({
  launch: async () => {
    const gavel = await GavelProcess.launch({
      environment: { ACCESS: 'accounts', RATE_LIMIT_BURST: '1000' },
    });
    operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    await operator.request('PUT', '/api/house', { name: 'Hill School', currency: 'GBP' });
    ann = await operator.invite('Ann', 600);
    return gavel;
  },
});

const createSale = async (name, fields = {}) => (
  (await operator.request('POST', '/api/sales', { name, currency: 'GBP', ...fields })).sale);
const lotsOf = async ({ id }) => (
  (await operator.request('GET', `/api/auctions?sale_id=${id}&limit=1000`)).auctions);
const summaries = async (sale, ...fields) => (
  (await lotsOf(sale)).map((lot) => fields.map((field) => lot[field]).join(' ')));
const importAt = (dashboard, hash) => openImport(dashboard, operator, hash);

scenario('a second import updates the sale, and corrects a lot with bids only with consent',
  async (dashboard) => {
    const first = 'Lot,Title,Starting bid,Description\n1,Ladle,400,Silver\n2,Ketle,15,Dented\n'
      + '3,Rug,60,\n4,Mug,3,';
    const rehearsal = await createSale('Trial', { rehearsal: true });
    spring = await createSale('Spring');
    const { form, choose, press, expectResults } = await importAt(
      dashboard, `#/sell/import?sale=${rehearsal.id}`);
    await choose(first);
    await press('Sell 4 lots', '4 of 4 lots are for sale.');
    await dashboard.page.locator('select[name="sale"]:visible').selectOption(spring.id);
    await press('Sell 4 lots', '4 of 4 lots are for sale.');
    await operator.request('POST', `/api/sales/${spring.id}/open`, {});
    await ann.placeBid((await lotsOf(spring))[1].id, 20);

    await choose('Lot,Title,Starting bid\n2,Ketle,10');
    await expectResults(
      'Starting bid “10”: The lot has bids or is over, so this cannot be changed.',
      ...Array(3).fill('Not in the file'));
    await choose('Lot,Title,Starting bid,Description\n,Ladle,40,Silver\n2,Kettle,15,Dented\n'
      + '3,Rug,60,\n,Fan,5,\n3,Comb,1,');
    await expectResults('Changed', 'Starting bid: £400.00 → £40.00', 'Changed',
      'Title: “Ketle” → “Kettle”', 'Unchanged', 'Ready', 'Lot “3”: Line 4 has the same.',
      'Not in the file');
    await dashboard.inspect('changed lots');
    await press('Sell 1 lot · Update 1 lot', '4 of 5 lots are for sale. 1 differs from the file.');
    assert.equal((await lotsOf(spring))[1].name, 'Ketle');
    await form.getByLabel('Correct 1 lot with bids').check();
    await press('Update 1 lot', '4 of 5 lots are for sale.');
    assert.deepEqual(await summaries(spring, 'lot_number', 'name', 'current_bid'),
      ['1 Ladle 40', '2 Kettle 20', '3 Rug 60', '4 Mug 3', '5 Fan 5']);
  });

scenario('a rehearsal gets no reserve of the catalogue', async (dashboard) => {
  const rehearsal = await createSale('Dry run', { rehearsal: true });
  const { choose, press, expectResults } = await importAt(
    dashboard, `#/sell/import?sale=${rehearsal.id}`);
  await choose('Title,Starting bid,Reserve\nLadle,40,350');
  await expectResults('Ready', 'A rehearsal gets no reserves, because its bids and proofs would '
    + 'reveal them.');
  await press('Sell 1 lot', '1 of 1 lot is for sale.');
  const [{ id }] = await lotsOf(rehearsal);
  assert.equal((await operator.request('GET', `/api/auctions/${id}/reserve`)).reserve, null);
  await dashboard.go(`#/sell?sale=${rehearsal.id}`);
  await dashboard.unfold();
  await dashboard.page.getByText('Use no real one').filter({ visible: true }).waitFor();
});

scenario('the house gives the lots of a consignor their numbers and ends', async (dashboard) => {
  const sale = await createSale('Attic', { closes_at: Date.now() / 1000 + 3600 });
  await operator.createAuction({ name: 'Urn', starting_bid: 5, sale_id: sale.id });
  const [{ link }] = await operator.makeCards(1, null, 'seller');
  await dashboard.go(new URL(link).hash);
  await dashboard.join('Silas');
  const { choose, press, expectResults } = await importAt(
    dashboard, `#/sell/import?sale=${sale.id}`);
  const list = 'Lot,Title,Starting bid,End date\n1,Jug,8,2099-01-01\n2,Rug,9,';
  await choose(list);
  await press('Sell 2 lots', '2 of 2 lots are for sale.');
  await choose(`${list}\n3,Fan,4,`);
  await expectResults('Unchanged', 'Unchanged', 'Ready');
  assert.deepEqual(await summaries(sale, 'lot_number', 'name'), ['1 Urn', '2 Jug', '3 Rug']);
}, { newContext: true });

scenario('lots that were withdrawn are sold again', async (dashboard) => {
  for (const sale of [(await createSale('Toys')).id, '']) {
    const { form, choose, press } = await importAt(dashboard, `#/sell/import?sale=${sale}`);
    await choose('Title,Price\nKite,4');
    await press('Sell 1 lot', '1 of 1 lot is for sale.');
    const link = await form.getByRole('link', { name: 'See the lot' }).getAttribute('href');
    await operator.request('POST', `/api/${link.slice(2)}/cancel`, {});
    await choose('Title,Price\nKite,4');
    await press('Sell 1 lot', '1 of 1 lot is for sale.');
  }
  const { auctions } = await operator.request('GET', '/api/auctions?status=OPEN');
  assert.equal(auctions.filter((lot) => lot.name === 'Kite' && !lot.sale_id).length, 1);
});

scenario('an interrupted import continues without duplicates', async (dashboard) => {
  const { page } = dashboard;
  const sale = await createSale('Books');
  const count = LOTS_A_REQUEST + 3;
  const file = `Title,Price\n${'Novel,2\n'.repeat(count)}`;
  const { form, choose, press } = await importAt(dashboard, `#/sell/import?sale=${sale.id}`);
  // The server takes the first request, but the page is closed before the answer.
  const arrived = new Promise((resolve) => {
    page.route('**/api/auctions/bulk', (route) => resolve(route.fetch()), { times: 1 });
  });
  await choose(file);
  await form.getByRole('button', { name: `Sell ${count} lots` }).click();
  await arrived;
  await page.reload();
  await choose(file);
  // Then the connection fails.
  await page.route('**/api/auctions/bulk', (route) => route.abort());
  await press('Sell 3 lots', /Press the button again to go on\.$/);
  await page.unroute('**/api/auctions/bulk');
  await press('Sell 3 lots', `${count} of ${count} lots are for sale.`);
  assert.deepEqual(await summaries(sale, 'lot_number'),
    Array.from({ length: count }, (_, i) => String(i + 1)));
});

scenario('a lot gets all fields, and its export imports unchanged', async (dashboard) => {
  const [sale, copy] = [await createSale('Fair'), await createSale('Copy')];
  const seller = await operator.invite('Sam', 0, 'seller');
  const { choose, press, expectResults } = await importAt(
    dashboard, `#/sell/import?sale=${sale.id}`);
  await choose('Lot,Title,Description,Category,Starting bid,Reserve,Increment,Buy now,Estimate,'
    + 'Donor,Consignor,Tax rate,End date,End time,Image 1,Image 2,FMV\n'
    + '12A,=Loom,"Ash, ""old""\nworks",Craft,50,80,10,200,90-120,Mill Farm,Sam,7.5,2098-05-20,'
    + '19:15,a.webp,https://example.org/b.jpg,0\n7,Stool,,,9,9,,,,,,,,,,,\n'
    + '8,Bad,,,9,,,9,,,,,,,,,\n9,Late,,,9,,,,,,,,2001-01-01,,,,',
  { name: 'a.webp', mimeType: 'image/webp', buffer: await readFile(PICTURE) });
  await expectText(dashboard.importForm.locator('[data-outcome="refused"]'),
    /^Buy now “9”: It must be above the starting bid.*\nEnd date “2001-01-01”: /);
  await press('Sell 2 lots', '2 of 4 lots are for sale.');
  const expected = {
    lot_number: '12A', name: '=Loom', description: 'Ash, "old"\nworks', category: 'Craft',
    starting_bid: 50, increments: 10, buy_now_price: 200, estimate_low: 90, estimate_high: 120,
    value: 0,
    donor: 'Mill Farm', seller: `#${seller.number}`, hammer_tax_percent: 7.5,
    closing_time: new Date('2098-05-20T19:15') / 1_000, images: (await lotsOf(sale))[1].images,
  };
  assert.equal(expected.images.length, 1);

  await dashboard.go(`#/operators/sales/${sale.id}/lots`);
  const { text } = await dashboard.download(
    dashboard.page.getByRole('button', { name: 'Export the lots' }));
  await importAt(dashboard, `#/sell/import?sale=${sale.id}`);
  await choose(text);
  await expectResults('Unchanged', 'Unchanged');
  await dashboard.page.locator('select[name="sale"]:visible').selectOption(copy.id);
  await press('Sell 2 lots', '2 of 2 lots are for sale.');
  for (const { id } of [sale, copy]) {
    const [, loom] = await lotsOf({ id });
    assert.deepEqual(loom, { ...loom, ...expected });
    assert.deepEqual((await operator.request('GET', `/api/reserves?sale_id=${id}`)).reserves,
      { [loom.id]: 80 });
  }

  // Each of these fields can change, too.
  await choose('Lot,Title,Description,Category,Starting bid,Reserve,Increment,Buy now,Estimate,'
    + 'Donor,Consignor,Tax rate,Ends\n12A,Loom,,,50,,10,,,,,,\n'
    + '7,Stool,Oak,Seats,8,20,2,30,25-35,Inn,Sam,5,2098-05-21 10:00');
  await press('Update 2 lots', '2 of 2 lots are for sale.');
});

scenario('the server accepts each line that is ready', async (dashboard) => {
  const amounts = ['0', '0.01', '0.001', '9', '10', '11', '999999999', '100000000000', '-5'];
  const words = ['\u0007', 'a\tb', '"a\nb"', '\u202e', '\u200b', '#1', 'a/b', '..', 'ä',
    ...[16, 17, 50, 51, 64, 65, 100, 101, 200, 201, 2_000, 5_001].map((n) => 'é'.repeat(n))];
  const edges = {
    Lot: [...words, '0', '1.5', 'A-1', '1'.repeat(12), '1'.repeat(17)], Title: words,
    Description: words, Category: words, Donor: words, Price: amounts, Reserve: amounts,
    Increment: amounts, 'Buy now': amounts, 'Low estimate': amounts, 'High estimate': amounts,
    Consignor: ['Ann', 'Sam', 'Olga', '999'], 'Tax rate': ['0', '100', '101', '1.125', '0.5'],
    Ends: ['1970-01-01', '2098-01-01', '2098-06-01 09:59', '2126-01-01', '9999-12-31'],
  };
  const names = Object.keys(edges);
  const lines = Object.entries(edges).flatMap(([name, values]) => values.map((value) => (
    names.map((other) => ({ Title: 'Vase', Price: '10', [name]: value })[other] ?? ''))));
  const sale = await createSale('Edges', { opens_at: new Date('2098-06-01T10:00') / 1_000 });
  const { form, choose } = await importAt(dashboard, `#/sell/import?sale=${sale.id}`);
  await choose([names, ...lines].join('\n'));
  const sell = form.getByRole('button', { name: /^Sell \d\d+ lots/ });
  const [ready] = /\d+/.exec(await sell.innerText());
  const refused = form.locator('.import-result[data-outcome="refused"]');
  const before = await refused.allInnerTexts();
  await sell.click();
  await expectText(dashboard.statusOf(form), /for sale/);
  assert.deepEqual(await refused.allInnerTexts(), before);
  await expectText(dashboard.statusOf(form), `${ready} of ${lines.length} lots are for sale.`);
});

scenario('a guest list makes cards, and a second one updates the guests', async (dashboard) => {
  const { form, choose, press, expectResults } = await importAt(
    dashboard, '#/operators/guest_import');
  await choose('FIRST,LAST,EMAIL,CELL,BIDNO\nBea,Holm,bea@example.org,555 0100,501\n'
    + 'Cy,Ott,,,502\nDi,Roe,di at home,,503\nBea,Holm,BEA@example.org,,504');
  await expectResults('Ready', 'Ready',
    'EMAIL “di at home”: Write an address like ann@example.org.',
    'EMAIL “BEA@example.org”: Line 2 has the same.');
  await expectText(form.locator('.note'), /^Not used: CELL\./);
  await press('Save 2 guests', '2 of 4 guests are saved.');
  await expectText(dashboard.page.locator('.print-panel:visible'), /Bea Holm.*Cy Ott/s);
  await dashboard.inspect('slips of imported guests');

  await choose('Name;E-Mail;Limit\nBea Berg;bea@example.org;250\nCy Ott;cy@example.org;\nAnn;;600');
  await expectResults('Changed', 'Name: Bea Holm → Bea Berg', 'Limit: £200.00 → £250.00', 'Changed',
    'E-mail address: – → cy@example.org', 'Changed', 'Joins the guest list.');
  await press('Save 3 guests', '3 of 3 guests are saved.');
  const [, saleId] = /sales\/(\d+)/.exec(dashboard.page.url());
  const { guests } = await operator.request('GET', `/api/sales/${saleId}/guests`);
  assert.deepEqual(guests.map(({ name, email, limit, paddle }) => [name, email, limit, paddle]), [
    ['Ann', null, 600, null], ['Bea Berg', 'bea@example.org', 250, '501'],
    ['Cy Ott', 'cy@example.org', 200, '502']]);
});

scenario('bid sheets award lots, those with a warning only with consent', async (dashboard) => {
  await operator.request('PATCH', `/api/sales/${spring.id}/guests`,
    { guests: [{ account: ann.number, paddle: '7' }] });
  const { form, choose, press } = await importAt(
    dashboard, `#/operators/results?sale=${spring.id}`);
  await choose('Lot,Winner,Winning bid\n1,Bea Berg,£55\n2,7,18\n3,,\n4,Nobody,5\n9,Ann,5');
  await expectText(form.locator('[data-outcome="refused"]'), /^Winner “Nobody”: .*\nLot “9”: /);
  await dashboard.inspect('refused results');
  await press('Award 1 lot', '1 of 4 lots are sold as in the file.');
  await form.getByLabel('Also award the lot with a warning').check();
  await press('Award 1 lot', '2 of 4 lots are sold as in the file.');
  await expectCount(form.getByRole('button', { name: /^Award/ }), 0);
  const [ladle, kettle, ...others] = await lotsOf(spring);
  assert.deepEqual([ladle, kettle].map((lot) => [lot.outcome, lot.price ?? lot.current_bid]),
    [['SOLD', 55], ['SOLD', 18]]);
  assert.equal(kettle.highest_bidder, `#${ann.number}`);
  assert.deepEqual(others.map(({ status }) => status), ['OPEN', 'OPEN', 'OPEN']);
});

scenario('lots without a starting bid take that of the form', async (dashboard) => {
  const sale = await createSale('Crafts');
  const { form, choose, press, expectResults } = await importAt(
    dashboard, `#/sell/import?sale=${sale.id}`);
  await choose('Title\tDescription\nMill\tOak\nQuilt\t');
  await expectText(form.locator('[data-outcome="refused"]'), /^This lot has no starting bid\./);
  await form.getByLabel('Starting bid of lots that have none').fill('15');
  await dashboard.inspect('lots without a starting bid');
  await press('Sell 1 lot', '1 of 1 lot is for sale.');
  await form.getByRole('group', { name: /have only a title/ }).getByLabel('Quilt').check();
  await press('Sell 1 lot', '2 of 2 lots are for sale.');
  assert.deepEqual(await summaries(sale, 'name', 'starting_bid'), ['Mill 15', 'Quilt 15']);
  await form.getByLabel('Starting bid of lots that have none').fill('');
  await choose('Title\nMill\nQuilt');
  await expectResults('Unchanged', 'Unchanged');
});

scenario('a guest with a companion gets the account and its addresses', async (dashboard) => {
  const { form, choose, press } = await importAt(dashboard, '#/operators/guest_import');
  await choose('Name,Email,Guest First Name,Guest Last Name,Address,City,State,Zip\n'
    + 'Eva Lind,eva@example.org,Max,Roth,4 Elm Road,Ashby,OR,97000');
  await form.getByRole('button', { name: 'Name: Eva Lind' }).click();
  await press('Save 1 guest', '1 of 1 guest is saved.');
  const { accounts } = await operator.request('GET', '/api/accounts');
  const { name, number } = accounts.find(({ email }) => email === 'eva@example.org');
  assert.equal(name, 'Eva Lind');

  const sheet = await importAt(dashboard, `#/operators/results?sale=${spring.id}`);
  await sheet.choose('Item title,Winner,Winning Price\nRug,Eva Lind,65');
  await sheet.press('Award 1 lot', '1 of 1 lot is sold as in the file.');
  const { invoice } = await operator.request('GET', `/api/sales/${spring.id}/invoices/${number}`);
  assert.deepEqual([invoice.total, invoice.address], [65, '4 Elm Road\nAshby OR 97000']);
});
