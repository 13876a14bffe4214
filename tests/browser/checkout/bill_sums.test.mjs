// The checkout's sums are those of the bill: in its files, for a refund and a discount, and when the
// money comes in parts or goes out. The cases share one sale, and run in order.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { openBill, PAY, STATUS, typeAmount } from '../harness/checkout_page.mjs';
import { expectValue } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

test('the sums of the checkout', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB');
  const { operator, texts: { checkout } } = room;
  const at = (key) => `#/operators/sales/${room.sale.id}/${key}`;
  const billOf = async ({ number }) => (await room.api('GET', `invoices/${number}`)).invoice;
  const add = ({ number }, route, fields) => room.api('POST', `invoices/${number}/${route}`, fields);
  await operator.request('PATCH', `/api/sales/${room.sale.id}`,
    { fees: { premium: [{ percent: 10 }], premium_tax_percent: 19 } });
  await room.api('POST', 'open', {});
  const [ann, bob, cy] = [await room.seat('Ann Lee', '71'), await room.seat('Bob Ray', '72'),
    await room.seat('Cy Young', '73')];
  for (const [buyer, name] of [[ann, 'Quilt'], [bob, 'Clock']]) {
    const { id } = await operator.createAuction({ sale_id: room.sale.id, name, starting_bid: 10 });
    await buyer.placeBid(id, 150);
    await operator.request('POST', `/api/auctions/${id}/close`, {});
  }
  await add(ann, 'payments', { amount: 167.85, method: 'cash' });
  await add(cy, 'lines', { kind: 'donation', amount: 100 });
  const desk = await room.visit('Cleo', 'clerk', at('checkout'));
  const find = async (paddle, name) => {
    await openBill(desk.page, paddle);
    await desk.shows('.party-panel h3', name);
  };

  await t.test('one refund returns a lot with its premium and tax', async () => {
    await find(71, 'Ann');
    await desk.chooseMore(checkout.refund);
    await desk.part('[name="reduced"]').selectOption({ label: '1. Quilt' });
    await expectValue(desk.dialog.locator('[name="amount"]'), '167.85');
    await desk.fill({ amount: '170' });
    await desk.press(checkout.record, desk.dialog);
    await desk.shows('dialog', 'at most €167.85');
    await desk.inspect('refund-of-a-lot');
    await desk.fill({ amount: '167.85' });
    await desk.confirm(checkout.record);
    const { total, paid, tax } = await billOf(ann);
    assert.deepEqual([total, paid, tax], [0, 0, 0]);
  });

  await t.test('a discount of 10 on the whole bill lowers it by 10', async () => {
    await find(72, 'Bob');
    await desk.press(checkout.addLine);
    await desk.part('[name="kind"]').selectOption('discount');
    await desk.shows('dialog', checkout.totalHint);
    await desk.fill({ amount: '10' });
    await desk.confirm('Save');
    await desk.shows('.bill-balance', '€157.85');
  });

  await t.test('the invoice waits for the last part of a split payment', async () => {
    await typeAmount(desk.page, '100.00');
    await desk.type('\n');
    await desk.shows(STATUS, '€100.00 taken from Bob');
    assert.deepEqual((await billOf(bob)).documents, []);
    assert.equal(await desk.page.locator('.letter').count(), 0);
    await desk.press('Take €57.85 in cash');
    await desk.shows(STATUS, '€57.85 taken from Bob');
    assert.match(await desk.page.locator('.letter').textContent(), /Invoice \d.*Balance€0\.00/);
  });

  await t.test('Enter does not pay out a credit, and the space bar does', async () => {
    await add(ann, 'payments', { amount: 20, method: 'cash', credit: true });
    await find(71, 'Ann');
    await desk.part(`${PAY}:focus`).waitFor();
    await desk.type('\n');
    await desk.shows('.payment-form', checkout.noPayoutByEnter);
    assert.equal((await billOf(ann)).balance, -20);
    await desk.type(' ');
    await desk.shows(STATUS, '€20.00');
    assert.equal((await billOf(ann)).balance, 0);
  });

  await t.test('the file of bills has each bill with its balance', async () => {
    await desk.part('.page-actions .text-button').click();
    const { name, text } = await desk.downloadFromMenu('Download CSV');
    const [heads, ...rows] = text.trim().split('\r\n').map((line) => line.split(','));
    const cells = (row) => ['Buyer', 'Paddle', 'Total', 'Received', 'Balance']
      .map((head) => row[heads.indexOf(head)]);
    assert.equal(name, 'bills.csv');
    assert.deepEqual(rows.map(cells), [['Ann Lee', '71', '0', '0', '0'],
      ['Bob Ray', '72', '157.85', '157.85', '0'], ['Cy Young', '73', '100', '0', '100']]);
  });

  await t.test('on a phone the count of bills has at most two lines, beside no other text', async () => {
    await desk.page.setViewportSize({ width: 390, height: 760 });
    const [title, count] = await Promise.all(['.page-title', '.page-actions .text-button']
      .map((selector) => desk.part(selector).boundingBox()));
    assert.ok(count.height < 60, `its height is ${count.height}`);
    assert.ok(count.y >= title.y + title.height || count.x >= title.x + title.width);
    await desk.page.setViewportSize({ width: 1366, height: 768 });
  });

  await t.test('the report’s list of lots shows a refund and a discount', async () => {
    await desk.go(at('report'));
    await desk.page.getByText('Each lot and item').first().click();
    await desk.shows('.report-lots', 'Quilt', 'Sold for €150.00, less €150.00', '€0.00',
      'Clock', 'Sold for €150.00, less €8.94', '€141.06');
    const { text } = await desk.downloadFromMenu('The report (CSV)');
    assert.match(text, /,Refunds and discounts\r\n1,Quilt,.*,71,150\r\n2,Clock,.*,72,8\.94\r\n/);
  });

  assert.deepEqual(room.problems, []);
});
