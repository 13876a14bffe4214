// What comes back after a sale: returned seats, discounts, corrected receipts, and the offer of a
// lot with several units.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { chooseOnLine, PAY, STATUS } from '../harness/checkout_page.mjs';
import { launchBrowser } from '../harness/dashboard_page.mjs';
import { expectCount, expectText, expectValue, SLOWNESS } from '../harness/expect.mjs';
import { chosenLanguages, testOnce } from '../harness/language_choice.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const timeout = 90_000 * SLOWNESS;

let browser;
before(async () => { browser = await launchBrowser(); });
after(() => browser?.close());

for (const locale of chosenLanguages(['en-GB', 'de-DE'])) {
  test(`the desk takes seats back, and all papers follow (${locale})`, { timeout }, async (t) => {
    const room = await GalaRoom.open(t, browser, locale);
    const { texts } = room;
    const bidder = `#${(await room.seat('Ann Lee', '71')).number}`;
    await room.api('POST', 'items',
      { name: 'Dinner', price: 100, stock: 5, value: 60, tax_percent: 7 });
    await room.api('POST', 'items', { name: 'A new roof' });
    await room.api('POST', 'items/1/orders', { bidder, quantity: 5 });
    await room.api('POST', 'items/2/orders', { bidder, amount: 500 });
    const path = `invoices/${bidder.slice(1)}`;
    await room.api('POST', `${path}/payments`, { amount: 1035, method: 'cash' });
    const cleo = await room.visit('Cleo', 'clerk',
      `#/operators/checkout?sale=${room.sale.id}&party=${encodeURIComponent(bidder)}`);
    await cleo.shows('.party-details', `5 × Dinner ${texts.invoice.each({ price: room.money(100) })}`);

    await cleo.chooseMore(texts.checkout.refund);
    await cleo.part('[name="reduced"]')
      .selectOption({ label: `${texts.invoice.order}: 5 × Dinner` });
    await cleo.fill({ quantity: '6' });
    await cleo.press(texts.checkout.record, cleo.dialog);
    await cleo.shows('dialog', texts.checkout.returnedWanted({ left: '5' }));
    await cleo.fill({ quantity: '2' });
    await cleo.inspect('return');
    await cleo.confirm(texts.checkout.record);
    await cleo.shows('.party-details', `${texts.invoice.discount}: 2 × Dinner`, room.money(-200));
    assert.equal((await room.api('GET', 'items/1')).item.left, 2);

    await cleo.press(texts.checkout.addLine);
    await cleo.part('[name="kind"]').selectOption('discount');
    await cleo.fill({ amount: '82.10' });
    await cleo.confirm(texts.account.save);
    await cleo.shows('.party-details', room.money(-50)); // the gift's part of it
    const { invoice } = await room.api('GET', path);
    assert.deepEqual(invoice.taxes,
      [{ percent: 0, net: 450, tax: 0 }, { percent: 7, net: 270, tax: 18.9 }]);

    await cleo.chooseMore(texts.checkout.reissue);
    await cleo.confirm(texts.checkout.reissue);
    await cleo.shows(STATUS, 'G4');
    await cleo.chooseMore(texts.items.receipt);
    const receipt = [`${texts.items.receipt} G4`, texts.invoice.replaces, 'G3', '3 × Dinner',
      room.money(540), texts.items.withGoods];
    await cleo.shows('dialog', ...receipt);
    await cleo.inspect('corrected-receipt');
    await cleo.confirm(texts.operators.print);
    await cleo.page.emulateMedia({ media: 'print' });
    await cleo.shows('.letter', 'Hill School', 'Ann Lee', ...receipt);
    await cleo.page.emulateMedia({ media: 'screen' });

    await cleo.go('#/operators/report');
    await cleo.shows('.report-figures', texts.overview.raised, '720');
    const csv = await cleo.downloadFromMenu(texts.report.givers);
    assert.match(csv.text, /Ann Lee.*71.*540.*420.*540/);
    assert.deepEqual(room.problems, []);
  });
}

const billOf = (room, { number }) => `#/operators/checkout?sale=${room.sale.id}&party=%23${number}`;

/** Opens the sale, and sells a lot to the guest. Resolves with the lot's id. */
async function sellLot(room, guest, price, fields = {}) {
  const { id } = await room.operator.createAuction(
    { sale_id: room.sale.id, name: 'Quilt', starting_bid: 10, ...fields });
  await room.api('POST', 'open', {});
  await guest.placeBid(id, price);
  await room.operator.request('POST', `/api/auctions/${id}/close`, {});
  return id;
}

testOnce('Undo takes back the hand-over with its payment', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const { checkout } = room.texts;
  const ann = await room.seat('Ann Lee', '71');
  await sellLot(room, ann, 500);
  const cleo = await room.visit('Cleo', 'clerk', billOf(room, ann));
  await cleo.part(PAY).click();
  await cleo.shows(STATUS, '€500.00 taken from');
  await cleo.shows('.bill-lines', 'Quilt', 'Collected');
  await chooseOnLine(cleo.page, 'Cash', checkout.undo);
  await cleo.confirm('Undo');
  await cleo.shows('.party-panel', checkout.toPay, '€500.00', 'Quilt', checkout.toCollect);
  assert.deepEqual(room.problems, []);
});

testOnce('all pages state the same sum raised after a refund', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const { sale } = room;
  const ann = await room.seat('Ann Lee', '71');
  await room.operator.request('PATCH', `/api/sales/${sale.id}`, { goal: 1_000 });
  await room.api('POST', 'items', { name: 'A new roof' });
  const lot = await sellLot(room, ann, 500);
  await ann.request('POST', `/api/sales/${sale.id}/items/1/orders`, { amount: 100 });
  const payments = `invoices/${ann.number}/payments`;
  await room.api('POST', payments, { amount: 650, donation: 50, method: 'cash' });
  const visitor = await room.visit('', null, `#/sales/${sale.id}/event`);
  await visitor.shows('.event-side', '€650', 'raised of');
  await room.api('POST', payments, { amount: -500, method: 'cash', auction_id: lot });
  await visitor.shows('.event-side', '€150', 'raised of');
  const otto = await room.visit('Otto', 'operator', `#/operators/sales/${sale.id}/overview`);
  await otto.shows('.figure:first-child', 'Raised so far', '€150');
  await otto.go(`#/operators/sales/${sale.id}/report`);
  await otto.shows('.report-sources', 'Lots', '€0.00', 'Gifts', '€150.00', 'Raised', '€150.00');
  assert.doesNotMatch(await otto.part('.report-sources').innerText(), /The house keeps/);
  await otto.go(`#/screen?sale=${sale.id}`);
  await otto.shows('.screen-raised', '€150 raised');
  assert.deepEqual(room.problems, []);
});

testOnce('tickets whose price includes tax cost and return exactly it', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const { texts, sale } = room;
  const otto = await room.visit('Otto', 'operator', `#/operators/sales/${sale.id}/items`);
  await otto.press(texts.ticketing.add);
  await otto.fill({ name: 'Dinner', price: '100', tax_percent: '19' });
  assert.ok(await otto.dialog.getByLabel(texts.orders.includesTax).isChecked());
  await otto.confirm(texts.account.save);
  const ann = await room.visit('Ann', 'bidder', `#/sales/${sale.id}/tickets`, 500);
  await ann.press('One more: Dinner');
  await ann.shows('main', 'includes €31.93 of tax', 'Buy 2 tickets for €200');
  await room.api('POST', 'items/1/orders', { bidder: `#${ann.number}`, quantity: 2 });
  await ann.go(`#/sales/${sale.id}/ticket`);
  await ann.shows('main', '€200');
  await room.api('POST', `invoices/${ann.number}/payments`, { amount: 200, method: 'cash' });
  await otto.go(billOf(room, ann));
  await otto.shows('.party-details', 'at €100.00 (€200.00 with tax)', 'Total €200.00');
  await otto.chooseMore(texts.checkout.refund);
  await otto.part('[name="reduced"]').selectOption({ label: 'Order: 2 × Dinner' });
  await expectValue(otto.dialog.locator('[name="amount"]'), '200.00');
  await otto.confirm(texts.checkout.record);
  await otto.shows('.party-details', 'Discount', '(-€200.00 with tax)');
  await chooseOnLine(otto.page, 'Refunded', texts.checkout.undo);
  await otto.shows('dialog', texts.checkout.undoRefund);
  await otto.confirm('Undo');
  await otto.shows('.party-details', 'Total €200.00 · Paid €200.00');
  assert.equal((await room.api('GET', 'items/1')).item.count, 2);
  assert.deepEqual(room.problems, []);
});

testOnce('the desk is asked before a parcel goes to a changed address', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const { texts: { parcels }, sale } = room;
  await room.operator.request('PATCH', `/api/sales/${sale.id}`, { delivery: true });
  const ann = await room.seat('Ann Lee', '71');
  const move = (address) => ann.request('PUT', `/api/accounts/${ann.number}/address`, { address });
  await sellLot(room, ann, 50);
  await move('2 Ann Road');
  const path = `invoices/${ann.number}`;
  await room.api('PUT', `${path}/delivery`, { method: 'deliver' });
  await room.api('PUT', `${path}/delivery/postage`, { amount: 5 });
  await room.api('POST', `${path}/payments`, { amount: 55, method: 'transfer' });
  await move('9 Far Street\nAustralia');
  const cleo = await room.visit('Cleo', 'clerk', `#/operators/sales/${sale.id}/overview`);
  await cleo.shows('.work-list', parcels.movedCount({ count: 1 }));
  await cleo.follow(room.texts.work.check);
  await cleo.shows('.party-list', 'Ann Lee', parcels.newAddress);
  await cleo.part('.party-row button').click();
  await cleo.press(parcels.send);
  await cleo.shows('dialog', '9 Far Street', parcels.moved, '2 Ann Road');
  await cleo.inspect('changed-address');
  await cleo.confirm(parcels.sendMoved);
  await cleo.shows('.parcel-note', 'Sent on', '9 Far Street, Australia');
  assert.deepEqual(room.problems, []);
});

testOnce('the desk is asked about a postage above the price of its lots', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const { texts: { parcels, account, shell }, sale } = room;
  await room.operator.request('PATCH', `/api/sales/${sale.id}`, { delivery: true });
  const ann = await room.seat('Ann Lee', '71');
  await sellLot(room, ann, 50);
  await ann.request('PUT', `/api/accounts/${ann.number}/address`, { address: '2 Ann Road' });
  const path = `invoices/${ann.number}`;
  const postage = async () => (await room.api('GET', path)).invoice.delivery.postage;
  await room.api('PUT', `${path}/delivery`, { method: 'deliver' });
  const cleo = await room.visit('Cleo', 'clerk', billOf(room, ann));
  const question = cleo.page.getByRole('dialog', { name: /^Postage of .*650\.00\?$/ });
  await cleo.press(parcels.setPostage);
  await cleo.fill({ amount: '650' });
  await cleo.press(account.save, cleo.dialog);
  await expectText(question.locator('p'), /more than the price .*50\.00\.$/);
  await cleo.inspect('high-postage');
  await question.getByRole('button', { name: shell.cancel }).click();
  await expectCount(question, 0);
  await expectValue(cleo.part('dialog [name="amount"]'), '650');
  assert.equal(await postage(), null);
  await cleo.press(account.save, cleo.dialog);
  await question.getByRole('button', { name: account.save }).click();
  await cleo.shows('.parcel-note', '650.00');
  assert.equal(await postage(), 650);
  assert.deepEqual(room.problems, []);
});

testOnce('the desk is asked before a parcel goes without an address', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const { texts: { parcels }, sale } = room;
  await room.operator.request('PATCH', `/api/sales/${sale.id}`, { delivery: true });
  const ann = await room.seat('Ann Lee', '71');
  await sellLot(room, ann, 50);
  await ann.request('PUT', `/api/accounts/${ann.number}/address`, { address: '2 Ann Road' });
  const path = `invoices/${ann.number}`;
  await room.api('PUT', `${path}/delivery`, { method: 'deliver' });
  await room.api('PUT', `${path}/delivery/postage`, { amount: 0 });
  await room.api('POST', `${path}/payments`, { amount: 50, method: 'transfer' });
  const cleo = await room.visit('Cleo', 'clerk',
    `#/operators/sales/${sale.id}/checkout?party=${ann.number}`);
  await cleo.shows('.parcel-note', '2 Ann Road');
  await room.operator.request('DELETE', `/api/accounts/${ann.number}`, { force: true });
  await cleo.shows('.parcel-note', parcels.noAddress);
  await cleo.press(parcels.send);
  await cleo.shows('dialog', parcels.noAddress);
  await cleo.confirm(parcels.sendUnaddressed);
  await cleo.shows('.parcel-note', 'Sent on');
  assert.equal((await room.api('GET', path)).invoice.delivery.state, 'done');
  assert.deepEqual(room.problems, []);
});

testOnce('a parcel needs a name and keeps an address, in one dialog', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const { texts: { account, delivery }, sale } = room;
  await room.operator.request('PATCH', `/api/sales/${sale.id}`, { delivery: true });
  const ann = await room.visit(undefined, 'bidder', '#/mine');
  await sellLot(room, {
    placeBid: (id, amount) => room.operator.request('POST', `/api/auctions/${id}/bid`,
      { bidder: `#${ann.number}`, amount }),
  }, 50);
  await ann.press(delivery.deliver);
  await ann.fill({ address: '2 Ann Road' });
  await ann.press(account.save, ann.dialog);
  await ann.shows('dialog', account.nameWanted);
  await ann.fill({ name: 'Ann Lee' });
  await ann.confirm(account.save);
  await ann.shows('.own-delivery', 'Ann Lee', '2 Ann Road');
  await room.api('PUT', `invoices/${ann.number}/delivery/postage`, { amount: 5 });
  await ann.page.reload();
  await ann.press(delivery.changeAddress);
  await ann.fill({ address: '' });
  await ann.press(account.save, ann.dialog);
  await ann.shows('dialog', delivery.addressWanted);
  await ann.fill({ address: '9 Far Street' });
  await ann.confirm(account.save);
  await ann.shows('.own-delivery', '9 Far Street');
  const { invoice } = await room.api('GET', `invoices/${ann.number}`);
  assert.deepEqual([invoice.delivery.postage, invoice.delivery.address_changed], [5, true]);
  assert.deepEqual(room.problems, []);
});

testOnce('the desk enters the name for which a gift receipt waits', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const { texts, operator } = room;
  const { accounts: [{ number }] } = await operator.request('POST', '/api/accounts', { count: 1 });
  await room.api('POST', `invoices/${number}/lines`, { kind: 'donation', amount: 70 });
  await room.api('POST', `invoices/${number}/payments`, { amount: 70, method: 'cash' });
  const cleo = await room.visit('Cleo', 'clerk', `#/operators/report?sale=${room.sale.id}`);
  await cleo.shows('.work-list', texts.work.unnamedGivers({ count: 1 }));
  await cleo.follow(texts.work.enterName);
  await cleo.shows('.party-notes', texts.work.receiptWaits({ amount: room.money(70) }));
  await cleo.inspect('waiting-receipt');
  await cleo.chooseMore(room.texts.work.enterName);
  await cleo.fill({ name: 'Ann Lee' });
  await cleo.confirm(texts.account.save);
  await cleo.chooseMore(texts.items.receipt);
  await cleo.shows('dialog', `${texts.items.receipt} G1`, room.money(70));
  assert.deepEqual(room.problems, []);
});

testOnce('an offer states the amount for all units, and asks first', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const { texts, operator } = room;
  const ann = await room.visit('Ann Lee', 'bidder', '', 1_000);
  const bob = await room.seat('Bob Stone', '71');
  const { id } = await operator.createAuction({
    sale_id: room.sale.id, name: 'Wine', starting_bid: 100, increments: 10, live: true, units: 6,
  });
  const act = (route, body) => operator.request('POST', `/api/auctions/${id}/${route}`, body);
  await room.api('POST', 'open', {});
  await act('live', { act: 'open' });
  await act('bid', { bidder: `#${ann.number}`, amount: 100 });
  await act('corrections', { kind: 'award', reason: 'other', bidder: `#${bob.number}`, price: 110 });
  const otto = await room.visit('Otto', 'operator', '#/operators/settlement');
  await otto.shows('.party-list .fold', '6 × €110.00 = €660.00', '6 × €100.00 = €600.00');
  await act('offer', { bidder: `#${ann.number}` });

  await ann.go('#/mine/purchases');
  await ann.shows('.lot-offer', '6 × €100.00 = €600.00');
  await ann.press(texts.settlement.accept);
  await ann.shows('dialog', 'Wine', '€600.00');
  await ann.inspect('offer');
  await ann.confirm(texts.shell.cancel);
  assert.equal((await room.api('GET', `invoices/${ann.number}`)).invoice.total, 0);
  await ann.press(texts.settlement.accept);
  await ann.confirm(texts.settlement.accept);
  await expectCount(ann.part('.lot-offer'), 0);
  assert.equal((await room.api('GET', `invoices/${ann.number}`)).invoice.total, 600);
  assert.deepEqual(room.problems, []);
});

testOnce('the form offers a consignor neither a value nor the hammer', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const sam = await room.visit('Sam', 'seller', `#/sell?sale=${room.sale.id}`);
  await sam.createForm.waitFor();
  await sam.fill({ name: 'Quilt', starting_bid: '49' });
  await expectCount(sam.part('[name="value"], [name="live"]'), 0);
  await sam.type('\n');
  await sam.follow(room.texts.selling.openLot);
  assert.deepEqual(room.problems, []);
});

testOnce('a payout for a refunded lot is an advance, which a void makes a debt', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const [ann, sam] = [await room.seat('Ann Lee', '71'), await room.seat('Sam Roe', '72')];
  const lot = await sellLot(room, ann, 500, { seller: `#${sam.number}` });
  const payments = `invoices/${ann.number}/payments`;
  await room.api('POST', payments, { amount: 500, method: 'cash' });
  const statement = billOf(room, sam).replace('checkout', 'consignors');
  const otto = await room.visit('Otto', 'operator', statement);
  const warning = room.texts.checkout.refundedLots({ lots: '1. Quilt' });
  await otto.shows('.party-panel', 'Quilt');
  await expectCount(otto.page.getByText(warning), 0);
  await room.api('POST', payments,
    { amount: -200, method: 'cash', reduce_price: true, auction_id: lot });
  await otto.go('#/operators/report');
  await otto.go(statement);
  await otto.shows('.party-panel', warning);
  const payOut = room.texts.checkout.payOut({ amount: room.money(500), method: 'cash' });
  await otto.press(payOut);
  await otto.shows('dialog', warning, room.texts.checkout.asAdvance({ amount: room.money(0) }));
  await otto.inspect('advance');
  await otto.confirm(payOut);
  await otto.shows('.bill-balance', room.texts.checkout.nothingDue);
  await room.operator.request('POST', `/api/auctions/${lot}/corrections`,
    { kind: 'void_result', reason: 'other' });
  for (const page of ['overview', 'consignors']) {
    await otto.go(`#/operators/sales/${room.sale.id}/${page}`);
    await otto.shows('main', '1 consignor owes €500');
  }
  await expectCount(otto.page.getByText('1 of 1 consignor is paid'), 0);
  assert.deepEqual(room.problems, []);
});

testOnce('a provider’s refund asks the desk, and not the guest', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const { texts, sale } = room;
  const ann = await room.visit('Ann', 'bidder', '#/', 500);
  const { accounts } = await room.operator.request('GET', '/api/accounts');
  const bill = `invoices/${accounts.find(({ name }) => name === 'Ann').number}`;
  await room.api('POST', `${bill}/lines`, { kind: 'charge', amount: 500 });
  for (const [amount, id] of [[500, 'paid'], [-100, 'returned']]) {
    await room.api('POST', `${bill}/payments`, { amount, method: 'card', provider_id: id });
  }
  await ann.go('#/mine/purchases');
  await ann.shows('.own-paper', texts.paying.refundChecked);
  await expectCount(ann.page.getByText(texts.mine.toPaySoFar), 0);
  await ann.inspect('refund-checked');
  const otto = await room.visit('Otto', 'operator', `#/operators/sales/${sale.id}/overview`);
  await otto.shows('.open-work', '1 refund needs a decision');
  await otto.follow(texts.work.decide);
  await otto.shows('.party-notes', texts.checkout.decideRefund);
  await expectCount(otto.page.locator('[name="undo"]'), 0); // real money has moved
  await otto.press(texts.checkout.decideRefund);
  await otto.press(texts.account.save, otto.dialog);
  await otto.shows('dialog', room.money(100), texts.checkout.reducesWanted);
  await otto.inspect('undecided-refund');
  await otto.part('[name="reduces"]').selectOption('yes');
  await otto.confirm(texts.account.save);
  await otto.shows('.bill-balance', texts.invoice.settled);
  assert.equal((await room.api('GET', bill)).invoice.total, 400);
  assert.deepEqual(room.problems, []);
});

testOnce('an appeal stays open after the sale has closed', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const { texts, sale } = room;
  const otto = await room.visit('Otto', 'operator', `#/operators/sales/${sale.id}/items`);
  await otto.press(texts.orders.addAppeal);
  await otto.fill({ name: 'A new roof', levels: '100' });
  await otto.dialog.getByLabel(texts.announcing.late).check();
  await otto.confirm(texts.account.save);
  await room.operator.request('PATCH', `/api/sales/${sale.id}`, { description: 'For the roof.' });
  await room.api('POST', 'items', { name: 'Dinner', price: 90 });
  for (const step of ['open', 'close']) await room.api('POST', step, {});
  const ann = await room.visit('Ann', 'bidder', `#/sales/${sale.id}/event`, 500);
  await ann.part('.event-side a[href$="give"]').click();
  await ann.press(room.money(100, 0));
  await ann.press(texts.items.giveSum({ amount: room.money(100, 0) }));
  await ann.shows('.items-view', texts.items.stillOpen, 'Thank you!', 'Dinner');
  await expectCount(ann.page.getByRole('button', { name: texts.items.buy, exact: true }), 0);
  assert.equal((await room.api('GET', `invoices/${ann.number}`)).invoice.balance, 100);
});

testOnce('a refund of units proposes what is left of their price after a discount', async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const { number } = await room.seat('Ann Lee', '71');
  await room.api('POST', 'items', { name: 'Dinner', price: 100 });
  await room.api('POST', 'items/1/orders', { bidder: `#${number}`, quantity: 2 });
  const [line] = (await room.api('GET', `invoices/${number}`)).invoice.lines;
  await room.api('POST', `invoices/${number}/lines`, { kind: 'discount', amount: 40, line: line.id });
  await room.api('POST', `invoices/${number}/payments`, { amount: 160, method: 'cash' });
  const cleo = await room.visit('Cleo', 'clerk', `#/operators/checkout?sale=${room.sale.id}&party=%23${number}`);
  await cleo.chooseMore(room.texts.checkout.refund);
  await cleo.part('[name="reduced"]').selectOption({ label: 'Order: 2 × Dinner' });
  await cleo.fill({ quantity: '1' });
  await expectValue(cleo.part('dialog [name="amount"]'), '80.00');
});

testOnce('a refund proposes the tickets also if their seats arrive late', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const ann = await room.seat('Ann Lee', '71');
  await room.api('POST', 'items', { name: 'Dinner', price: 100, admits: true });
  await room.api('POST', 'items/1/orders', { bidder: `#${ann.number}`, quantity: 2 });
  await room.api('POST', `invoices/${ann.number}/payments`, { amount: 200, method: 'cash' });
  const cleo = await room.visit('Cleo', 'clerk', billOf(room, ann));
  await cleo.shows('.party-details', '2 × Dinner');
  const { promise: chosen, resolve: sendSeats } = Promise.withResolvers();
  await cleo.page.route('**/seats?buyer=*', (route) => chosen.then(() => route.continue()));
  await cleo.chooseMore(room.texts.checkout.refund);
  await cleo.part('[name="reduced"]').selectOption({ label: 'Order: 2 × Dinner' });
  sendSeats();
  await expectValue(cleo.part('dialog [name="quantity"]'), '2');
  await expectValue(cleo.part('dialog [name="amount"]'), '200.00');
});

test('a lot is sold again with its reserve, and twice only on purpose', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const { texts, operator } = room;
  const bidder = `#${(await room.seat('Ann Lee', '71')).number}`;
  const { auction: { id } } = await operator.request('POST', '/api/auctions',
    { sale_id: room.sale.id, name: 'Barometer', starting_bid: 50, reserve: 400 });
  await room.api('POST', 'open', {});
  await operator.request('POST', `/api/auctions/${id}/bid`, { bidder, amount: 200 });
  await operator.request('POST', `/api/auctions/${id}/close`, {});
  const otto = await room.visit('Otto', 'operator', `#/auctions/${id}`);
  const link = (name) => otto.page.getByRole('link', { name });
  await link(texts.selling.again).click();
  await expectValue(otto.part('[name="reserve"]'), '400.00');
  await otto.inspect('sell-again');
  await otto.press(texts.selling.create);
  await link(texts.selling.openLot).waitFor();

  await otto.go(`#/auctions/${id}`);
  await otto.press(texts.correcting.award);
  await otto.fill({ bidder: '71', price: '200' });
  await otto.press(texts.correcting.awardIt, otto.dialog);
  await expectText(otto.dialog.last(), /two buyers can win it/);
  await otto.inspect('sell-twice');
  await otto.press(texts.shell.cancel, otto.dialog.last());
  await otto.press(texts.shell.cancel, otto.dialog);
  const { auction: old } = await operator.request('GET', `/api/auctions/${id}`);
  const [again] = old.settlement.relisted_as;
  assert.equal(old.outcome, 'UNSOLD');
  assert.deepEqual(await operator.request('GET', `/api/auctions/${again}/reserve`), { reserve: 400 });
  await link(texts.selling.relisted).click();
  await otto.page.waitForURL(new RegExp(again));
});

test('an offer shows what the winner has paid', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const { texts, operator } = room;
  const [ann, bob] = [await room.seat('Ann Lee', '71'), await room.seat('Bob Ray', '72')];
  const { auction: { id } } = await operator.request('POST', '/api/auctions',
    { sale_id: room.sale.id, name: 'Barometer', starting_bid: 50 });
  await room.api('POST', 'open', {});
  for (const [{ number }, amount] of [[ann, 60], [bob, 170]]) {
    await operator.request('POST', `/api/auctions/${id}/bid`, { bidder: `#${number}`, amount });
  }
  await operator.request('POST', `/api/auctions/${id}/close`, {});
  await room.api('POST', `invoices/${bob.number}/payments`, { amount: 160, method: 'cash' });
  const otto = await room.visit('Otto', 'operator',
    `#/operators/sales/${room.sale.id}/checkout?show=offers`);
  await otto.page.getByRole('button', { name: /^Offer to Ann/ }).click();
  await otto.shows('dialog', 'has already paid €160.00', texts.settlement.offerHint);
  await otto.inspect('part-paid');
});

test('a link opens an unlisted sale, and a rehearsal leaves no trace', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const { texts, operator } = room;
  const ann = await room.seat('Ann Lee', '71');
  const { sale } = await operator.request('POST', '/api/sales',
    { name: 'Trial', currency: 'EUR', rehearsal: true, listed: false });
  const { auction: { id } } = await operator.request('POST', '/api/auctions',
    { sale_id: sale.id, name: 'Dummy', starting_bid: 5 });
  await operator.request('POST', `/api/sales/${sale.id}/open`, {});
  await operator.request('POST', `/api/auctions/${id}/bid`, { bidder: `#${ann.number}`, amount: 9 });
  await operator.request('POST', `/api/auctions/${id}/close`, {});
  const visitor = await room.visit('Vera', 'bidder', `#/sales/${sale.id}`);
  await visitor.shows('#main', 'Trial', 'Dummy');
  await visitor.go('#/history');
  await visitor.shows('.history-table', 'Dummy');

  const otto = await room.visit('Otto', 'operator',
    `#/operators/checkout?sale=${sale.id}&party=%23${ann.number}`);
  await otto.chooseMore(texts.invoice.address);
  await otto.fill({ address: '9 Pretend Street' });
  await otto.confirm(texts.account.save);
  const addressIn = async (saleId) => (
    await operator.request('GET', `/api/sales/${saleId}/invoices/${ann.number}`)).invoice.address;
  assert.deepEqual([await addressIn(sale.id), await addressIn(room.sale.id)],
    ['9 Pretend Street', null]);
  await operator.request('DELETE', `/api/sales/${sale.id}`);
  await expectCount(visitor.part(`.history-table a[href$="${id}"]`), 0);
});
