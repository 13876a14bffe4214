// The staff's frame: addresses, roles, the overview and its open work, and the layout of each page.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import '../harness/texts.mjs';
import { STAFF_PAGES } from '../../../frontend/static/views/staff/frame/staff_pages.js';
import { PAY } from '../harness/checkout_page.mjs';
import { eventually, expectCount, expectText, SLOWNESS } from '../harness/expect.mjs';
import { LAPTOP } from '../harness/inspection.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { launchHouse, LiveRoom } from '../houses/live_room.mjs';

const PHONE = { width: 390, height: 800 };
const OPTIONS = { timeout: 90_000 * SLOWNESS };
const TIMED = { live: false, starting_bid: 20 };

const { browser, server } = scenarios({ launch: launchHouse });

const shown = (locator) => locator.filter({ visible: true });
const heading = ({ page }) => shown(page.getByRole('main').locator('h2'));
const sidebar = ({ page }) => page.getByRole('navigation', { name: 'Operators' }).getByRole('link');
const work = (place) => shown(place.locator('.work-list > li'));
const link = (place, name) => place.getByRole('link', { name, exact: true });
const press = (place, name) => place.getByRole('button', { name, exact: true }).click();
const pathOf = ({ sale }, page = '') => `#/operators/sales/${sale.id}${page && `/${page}`}`;
const expectAddress = ({ page }, hash) => (
  eventually(() => assert.equal(new URL(page.url()).hash, hash)));

// Ann has won the vase, and the cottage is knocked down to her. Bob leads the quilt. A pledge was
// made under paddle 300, which nobody has.
async function openGala(t) {
  const room = await LiveRoom.open(t, browser(), server(), [
    { name: 'Celadon vase', ...TIMED }, { name: 'Quilt', ...TIMED },
    { name: 'Chess set', ...TIMED },
    { name: 'A weekend in a cottage' }, { name: 'Dinner for eight' },
  ], { name: 'Winter Gala' });
  room.api = (method, path, body) => room.operator.request(method, `/api/${path}`, body);
  room.list = (guests) => room.api('PATCH', `sales/${room.sale.id}/guests`, { guests });
  room.ann = await room.operator.invite('Ann Nair', null);
  room.bob = await room.operator.invite('Bob Stone', null);
  await room.list([
    { account: room.ann.number, paddle: '107', checked_in: true },
    { account: room.bob.number, paddle: '131' },
  ]);
  await room.ann.placeBid(room.ids[0], 180);
  await room.bob.placeBid(room.ids[1], 65);
  await room.api('POST', `auctions/${room.ids[0]}/close`, {});
  const items = `sales/${room.sale.id}/items`;
  const { item } = await room.api('POST', items, { name: 'A new library', levels: [250, 100] });
  await room.api('POST', `${items}/${item.id}/orders`, { paddle: '300', amount: 250 });
  await room.api('POST', `${items}/${item.id}/orders`,
    { bidder: `#${room.bob.number}`, amount: 100 });
  await room.act(3, 'open');
  await room.act(3, 'floor', { amount: 105 });
  await room.act(3, 'sell', { bidder: `#${room.ann.number}` });
  return room;
}

test('an address without a sale leads to its page of the likeliest sale', OPTIONS, async (t) => {
  const room = await openGala(t);
  const { sale: next } = await room.api('POST', 'sales', { name: 'Next year', currency: 'GBP' });
  const otto = await room.visit('Otto', 'operator', '#/operators/desk');
  for (const [old, now, name] of [
    ['operators/desk', pathOf(room, 'desk'), 'Bid entry'],
    ['operators/checkout', pathOf(room, 'checkout'), 'Checkout'],
    ['operators/cards', pathOf(room, 'cards'), 'Sign-in slips'],
    ['operators/guest_import', pathOf(room, 'guest_import'), 'Import guests'],
    ['operators/live', pathOf(room, 'live'), 'Live console'],
    ['operators/item_import', pathOf({ sale: next }, 'item_import'), 'Import items'],
    ['sell', pathOf({ sale: next }, 'lots?lot=new'), 'Lots'],
    ['operators/settlement', pathOf(room, 'checkout?show=offers'), 'Checkout'],
    [`sell/import?sale=${room.sale.id}`, pathOf(room, 'sell/import'), 'Import lots'],
    [`operators/report?sale=${next.id}`, pathOf({ sale: next }, 'report'), 'Report'],
    ['operators/checkout?sale=', '#/operators/sales/none/settlement', 'Collection'],
    ['operators/sales/999/desk', '#/operators/sales/999/desk', 'Sale'],
  ]) {
    await otto.go(`#/${old}`);
    await expectAddress(otto, now);
    await expectText(heading(otto), name);
  }
  await expectText(otto.page.getByRole('main'), /This sale does not exist/);

  await otto.go(pathOf(room, 'desk'));
  await expectText(heading(otto), 'Bid entry');
  const chooser = otto.page.getByRole('combobox', { name: 'Sale', exact: true });
  await chooser.selectOption('Next year');
  await expectAddress(otto, pathOf({ sale: next }, 'desk'));
  await otto.page.reload();
  await eventually(async () => assert.equal(await chooser.inputValue(), next.id));
  await link(otto.page, 'House and setup').click();
  await expectText(sidebar(otto),
    'Overview\nSales\nPeople\nCredits\nHouse\nSetup\nMails\nStatus\nAudit log');
  await link(otto.page, 'Overview').click();
  await expectText(heading(otto), 'Next year');
  room.expectNoProblems();
});

test('the sidebar has only the pages of the role and of the sale', OPTIONS, async (t) => {
  const room = await LiveRoom.open(t, browser(), server(), [{ name: 'Clock', ...TIMED }],
    { name: 'Fine art', fees: { premium: [{ percent: 20 }], commission: [{ percent: 10 }] } });
  const otto = await room.visit('Otto', 'operator', pathOf(room));
  await expectText(sidebar(otto), 'Overview\nEvent\nLots\nGuests\nPrint\n'
    + 'Door\nBid entry\nScreens\nCheckout\nConsignors\nReport');
  await expectText(otto.page.locator('.figure').first(), /^Sold so far\s+£0$/);
  assert.doesNotMatch(await otto.page.locator('body').innerText(), /gift|raised/i);

  const cleo = await room.visit('Cleo', 'clerk', pathOf(room));
  await expectText(sidebar(cleo), 'Overview\nGuests\nPrint\nDoor\nBid entry\nScreens\nCheckout\n'
    + 'Consignors\nReport\nPeople\nCredits');
  await expectText(shown(cleo.page.locator('.page-actions')), 'Enter bids');
  await cleo.go(pathOf(room, 'lots'));
  await expectText(cleo.page.getByRole('main'), /This account may not open this page/);

  const ada = await room.visit('Ada', 'auditor', '#/operators');
  await expectText(sidebar(ada), 'Report\nStatus\nAudit log');
  room.expectNoProblems();
});

test('all desks see the open work, and each entry leads to its remedy', OPTIONS, async (t) => {
  const room = await openGala(t);
  const otto = await room.visit('Otto', 'operator', pathOf(room));
  const { page, dialog } = otto;
  await expectText(work(page).locator('b'), 'Lot 4 is sold, but on no bill yet\n'
    + '1 pledge has an unknown paddle\n2 bills are not paid\n1 lot is not collected');
  await expectText(page.locator('.frame-badge'), '2');
  await expectText(page.locator('.figure').nth(1),
    /^Guests here\s+1\s+of 2 · 2 have bid or ordered$/);
  await expectText(page.locator('.newest-bids'), /Quilt.*£65.*Celadon vase.*£180/s);

  await otto.chooseMore('Close the sale');
  await expectCount(work(dialog), 4);
  await link(dialog, 'Assign').click();
  await expectText(heading(otto), 'Paddle raise');
  await expectCount(dialog, 0);
  await link(page, 'Report').click();
  await expectCount(work(page), 4);

  await otto.go(pathOf(room));
  await press(page, 'Finish the lot');
  await expectText(page.locator('.frame-badge'), '1');
  await room.act(4, 'open');
  await room.act(4, 'floor', { amount: 310 });
  await room.act(4, 'sell');
  await link(page, 'Name the winner').click();
  await expectAddress(otto, pathOf(room, 'live'));
  room.expectNoProblems();
});

test('the timed lots end alone, and an offer is open work until it is answered', OPTIONS, async (
  t) => {
  const room = await openGala(t);
  const { id } = await room.operator.createAuction(
    { sale_id: room.sale.id, name: 'Lamp', ...TIMED, reserve: 100 });
  await room.bob.placeBid(id, 60);
  await room.api('PATCH', `sales/${room.sale.id}`, { closes_at: Date.now() / 1_000 + 2_400 });
  const otto = await room.visit('Otto', 'operator', pathOf(room));
  const { page, dialog } = otto;
  await page.route('**/api/accounts?numbers=*', async (route) => {
    await dialog.waitFor(); // the names arrive when the question is open
    await route.continue();
  });
  await page.reload();
  await expectText(page.locator('.sale-facts'), /^Open\s+Timed lots end from .*, in \d+ minutes$/);
  await otto.chooseMore('End the timed lots');
  await expectText(dialog, /3 timed lots end now.*Quilt.*Chess set/s);
  await expectText(dialog, /Lamp\. Bob Stone/);
  await page.unrouteAll({ behavior: 'wait' });
  await press(dialog, 'End the timed lots');
  await expectText(page.locator('.sale-facts'), 'Open');
  const { sale } = await room.api('GET', `sales/${room.sale.id}`);
  assert.deepEqual([sale.open_lots, sale.live_lots, sale.total], [2, 2, 245]);
  await room.bob.request('POST', `/api/sales/${sale.id}/items/1/orders`, { amount: 100 });

  const offers = work(page).filter({ hasText: 'Lot 6: Lamp · £60' });
  await expectText(offers, /^1 lot ended below its reserve/);
  await link(page, 'Make an offer').click();
  await page.getByRole('button', { name: /Bob Stone.*£60/ }).click();
  await press(dialog, 'Offer it');
  await press(dialog, 'Use this price');
  await expectCount(dialog, 0);
  await otto.go(pathOf(room));
  await expectText(offers, /^1 offer waits for an answer/);
  await room.bob.request('POST', `/api/auctions/${id}/offer/accept`, {});
  await expectCount(offers, 0, 10_000 * SLOWNESS);
  room.expectNoProblems();
});

test('the report begins with its result, and lists each clerk’s payments', OPTIONS, async (t) => {
  const room = await openGala(t);
  const cleo = await room.operator.invite('=Cleo', null, 'clerk');
  const pay = (clerk, guest, amount, method) => clerk.request('POST',
    `/api/sales/${room.sale.id}/invoices/${guest.number}/payments`,
    { amount, method, reduce_price: false });
  await pay(cleo, room.ann, 180, 'cash');
  await pay(cleo, room.ann, -180, 'cash');
  await pay(room.operator, room.ann, 180, 'cheque');
  await pay(cleo, room.bob, 60.1, 'cash');
  await pay(room.operator, room.bob, 0.2, 'cash');
  const ada = await room.visit('Ada', 'auditor', pathOf(room, 'report'));
  const { page } = ada;
  const expectRows = (selector, wanted) => eventually(async () => assert.deepEqual(
    (await page.locator(selector).allInnerTexts()).map((row) => row.replace(/\s+/g, ' ')), wanted));
  await expectRows('.report-figures > *', ['Raised £700', 'Still to be paid £39.70 1 bill']);
  await expectText(page.locator('.report-sources'),
    /Raised\s+£700\.00\s+On no bill yet.*-£420\.00\s+The house keeps\s+£280\.00/s);
  await expectRows('.report-receipts tr',
    ['Cash 2 cash boxes £60.30', 'Cheque £180.00', 'Received £240.30']);
  await press(page, '2 cash boxes');
  const [olga, ofCleo] = [`Olga (#${room.operator.number})`, `=Cleo (#${cleo.number})`];
  await expectRows('.payment-sums tbody tr', [
    'Cash £240.30 £180.00 £0.00 £60.30', `${olga} £0.20 £0.00 £0.00 £0.20`,
    `${ofCleo} £240.10 £180.00 £0.00 £60.10`,
    'Cheque £180.00 £0.00 £0.00 £180.00', `${olga} £180.00 £0.00 £0.00 £180.00`,
  ]);
  await expectCount(page.locator('.payment-list tbody tr'), 5);
  await press(page, `Cash · ${ofCleo}`);
  await expectRows('.payment-list td:last-child', ['£180.00', '-£180.00', '£60.10']);
  await ada.inspect('the payments of one clerk');

  const { text } = await ada.downloadFromMenu('All payments (CSV)');
  const lines = text.trim().split('\r\n');
  assert.match(lines[2], /^Cash,"'=Cleo [^"]*",.*,Ann Nair \(Paddle 107\),Refund,-180,GBP,,$/);
  assert.deepEqual(lines.slice(-4).map((line) => line.replace(/,+$/, '')), [
    `Cash,"'${ofCleo}",3,240.1,180,0,60.1`, `Cash,${olga},1,0.2,0,0,0.2`,
    `Cheque,${olga},1,180,0,0,180`, 'Total,,5,420.3,180,0,240.3',
  ]);
  room.expectNoProblems();
});

test('no first step of a copied sale is done by accident', OPTIONS, async (t) => {
  const room = await LiveRoom.open(t, browser(), server(), [{ name: 'Vase' }]);
  await room.operator.invite('Last year’s guest', null);
  const { sale } = await room.operator.request('POST', '/api/sales',
    { name: 'Next year', currency: 'GBP', description: 'Join us.', place: 'The hall' });
  const lot = await room.operator.createAuction({ sale_id: sale.id, name: 'Jug', ...TIMED });
  await room.operator.request('POST', `/api/auctions/${lot.id}/cancel`, {});
  const otto = await room.visit('Otto', 'operator', pathOf({ sale }));
  const steps = shown(otto.page.locator('.next-steps'));
  await expectText(steps, /^Enter the lots/);
  await otto.chooseMore('Rehearse');
  await press(otto.dialog, 'Make the copy');
  await expectText(heading(otto), /Rehearsal/);
  await otto.chooseMore('Discard');
  await press(otto.dialog, 'Discard');
  await expectText(heading(otto), 'Sales');
  await otto.go(pathOf({ sale }));
  await expectText(steps, /Rehearse with a copy/);
  await expectCount(steps.locator('.badge'), 0);
  await room.operator.request('PATCH', `/api/sales/${sale.id}`, { starts_at: 2_000_000_000 });
  await otto.page.reload();
  await expectText(steps, /^Enter the lots\s+Write the public page\s+Done\s+Add the guests\s+Reh/);

  const setup = await room.operator.request('GET', '/api/setup');
  await otto.page.route('**/api/setup', (route) => route.fulfill({ json: {
    ...setup, cards: { test_mode: true },
    backup: { last_good_at: 1, is_beside_data: true, is_running: false, failure: null },
  } }));
  await otto.go('#/operators');
  await expectText(steps, /Set up card payments\s+Keep backups in another place\s+Print a recovery code/);
  room.expectNoProblems();
});

test('typed-ahead keys do not settle a bill that lacks a lot or a pledge', OPTIONS, async (t) => {
  const room = await openGala(t);
  const cleo = await room.visit('Cleo', 'clerk', pathOf(room, 'checkout'));
  const { page, dialog } = cleo;
  const openBill = async (name) => {
    await page.locator('[name="party"]').fill(name);
    await page.keyboard.press('Enter');
    await page.locator(`${PAY}:focus`).waitFor();
  };
  await page.locator('[name="prints"]').evaluate((box) => { box.checked = false; });
  await openBill('Ann Nair');
  assert.match(await work(page).innerText(),
    /^Lot 4 was knocked down to this guest for £105, and is not on the bill yet\./);
  await page.keyboard.press('Enter');
  await expectText(dialog, /This bill is not complete.*Lot 4/s);
  await page.keyboard.press('Enter');
  await expectCount(dialog, 0);
  await press(page, 'Finish the lot');
  await expectText(page.locator('.bill-balance'), /£285\.00/);
  await expectCount(work(page), 0);
  await page.locator(`${PAY}:focus`).waitFor();
  await page.keyboard.press('Enter');
  await expectText(page.locator('.bill-balance'), /settled/);
  const { invoice } = await room.api('GET', `sales/${room.sale.id}/invoices/${room.ann.number}`);
  assert.deepEqual(invoice.payments.map(({ amount }) => amount), [285]);

  await room.list([{ account: room.bob.number, paddle: '300' }]);
  await openBill('Bob Stone');
  assert.match(await work(page).innerText(),
    /^A pledge of £250 was made under this guest’s paddle/);
  room.expectNoProblems();
});

test('a rehearsal is marked on every page of its sale', OPTIONS, async (t) => {
  const room = await LiveRoom.open(t, browser(), server(), [{ name: 'Vase' }], { rehearsal: true });
  const otto = await room.visit('Otto', 'operator', pathOf(room));
  for (const [key, { group, inSale }] of Object.entries(STAFF_PAGES)) {
    if (group === 'house') continue;
    const { name } = STAFF_PAGES[inSale?.key ?? key];
    await otto.go(pathOf(room, key));
    await eventually(async () => assert.ok((await otto.page.title()).startsWith(name), key));
    const isOnTop = await otto.page.locator('.rehearsal-mark').evaluate((mark) => {
      const { x, y, width, height } = mark.getBoundingClientRect();
      return mark.contains(document.elementFromPoint(x + width / 2, y + height / 2));
    });
    assert.ok(isOnTop, key);
  }
  await otto.go('#/operators/setup');
  await expectCount(shown(otto.page.locator('.rehearsal-mark')), 0);
  room.expectNoProblems();
});

// What must be visible without scrolling.
const IN_SIGHT = {
  overview: ['.button-primary', '.figure', '.work-list > li'],
  edit: ['[name="name"]', '.button-primary'],
  lots: ['.button-primary', 'tbody tr'],
  sell: ['#create-form input', '.button-primary'],
  guests: ['.button-primary', 'tbody tr'],
  items: ['.button-primary', 'tbody tr'],
  item_import: ['input[type="file"]'],
  guest_import: ['input[type="file"]'],
  print: ['.link-list > li:last-child'],
  labels: ['.button-primary'],
  cards: ['.button-primary'],
  poster: ['.button-primary'],
  door: ['[name="search"]', '.door-count'],
  desk: ['.button-primary'],
  results: ['input[type="file"]'],
  live: ['.live-stage', '.live-entry'],
  orders: ['.button-primary'],
  screens: ['.link-list > li:last-child'],
  auctioneer: ['.live-head'],
  checkout: ['.work-list > li', '.button-primary'],
  charges: ['.bill-balance'],
  settlement: ['tbody tr'],
  consignors: ['[name="party"]'],
  report: ['.button-primary', '.report-sources'],
  sales: ['.page-head .button', 'tbody tr'],
  new: ['[name="name"]', '.button-primary'],
  people: ['[name="search"]', 'tbody tr'],
  credits: ['.panel h3'],
  house: ['form input', '.button-primary'],
  setup: ['.tabs'],
  restore: ['.setup-state', '.button-primary'],
  recovery: ['.button-primary'],
  reprint: ['.button-primary'],
  mails: ['.headline'],
  status: ['.headline'],
  audit: ['tbody tr'],
};

test('each page shows its name, its main action and its first rows at once', OPTIONS, async (t) => {
  const room = await openGala(t);
  const otto = await room.visit('Otto', 'operator', pathOf(room));
  const { page } = otto;
  const faults = [];
  for (const [key, { group, name, inSale }] of Object.entries(STAFF_PAGES)) {
    const query = key === 'checkout' ? `?party=${room.ann.number}` : '';
    const path = pathOf(inSale ? { sale: { id: 'none' } } : room, key);
    await otto.go(group === 'house' ? `#/operators/${key}` : path + query);
    await expectText(heading(otto), key === 'overview' ? 'Winter Gala' : name);
    await eventually(async () => assert.ok((await page.title()).startsWith(name), key));
    for (const size of [LAPTOP, PHONE]) {
      await page.setViewportSize(size);
      await page.evaluate(() => scrollTo(0, 0));
      for (const selector of IN_SIGHT[key] ?? ['.button-primary']) {
        // A table may be drawn again at any time.
        const bottom = await eventually(async () => {
          const { y, height } = await shown(page.locator(`main ${selector}`)).first().boundingBox();
          return y + height;
        });
        if (bottom > size.height) faults.push(`${key} at ${size.width}: ${selector} is low`);
      }
    }
  }
  assert.deepEqual(faults, []);

  await expectCount(sidebar(otto), 0);
  await press(page, 'Menu');
  await otto.inspect('the menu on a phone', { hasOneSize: true });
  await link(page, 'People').click();
  await expectText(heading(otto), 'People');
  await expectCount(sidebar(otto), 0);
  await page.setViewportSize(LAPTOP);
  await page.emulateMedia({ media: 'print' });
  await expectCount(shown(page.locator('.masthead')), 0);
  room.expectNoProblems();
});
