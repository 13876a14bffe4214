// A gala with a timed lot, a live lot, seats and an appeal, from its forms to its receipts.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { chooseOnLine } from '../harness/checkout_page.mjs';
import { launchBrowser } from '../harness/dashboard_page.mjs';
import { eventually, expectCount, SLOWNESS } from '../harness/expect.mjs';
import { chosenLanguages, testOnce } from '../harness/language_choice.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';
import { startFakeStripe } from '../servers/fake_stripe.mjs';

const ENTRIES = 'ol.order-rows';
const timeout = 120_000 * SLOWNESS;

let browser;
before(async () => { browser = await launchBrowser(); });
after(() => browser?.close());

async function prepare(room, { otto }) {
  const { texts, sale } = room;
  await otto.fill({ gift_receipt_text: 'Charity 4711.', payment_link: 'https://a.example/{sum}' });
  await otto.press(texts.account.save);
  await otto.shows('main', texts.fees.unknownPlaceholders({ names: '{sum}' }));
  await otto.fill({ payment_link: 'https://a.example/{amount}' });
  await otto.press(texts.account.save);
  await otto.shows('main', texts.account.saved);
  await otto.inspect('house');
  await otto.go(`#/sell?sale=${sale.id}`);
  await otto.part('.lot-editor').waitFor();
  await otto.fill({ name: 'Quilt', starting_bid: '49', value: '30' });
  await otto.type('\n');
  await otto.follow(texts.selling.openLot);
  await otto.shows('.lot-note', texts.lot.value({ amount: room.money(30, 0) }));
  await room.operator.createAuction(
    { sale_id: sale.id, name: 'Safari', starting_bid: 300, live: true });

  await otto.go(`#/operators/sales/${sale.id}/items`);
  await otto.press(texts.orders.addAppeal);
  await otto.fill({ name: 'A new roof', levels: '1000; 500; many', goal: '5000' });
  await otto.press(texts.account.save);
  await expectCount(otto.part('[name="levels"][aria-invalid]'), 1);
  await otto.fill({ levels: '1000; 500, 100' });
  await otto.confirm(texts.account.save);
  await otto.press(texts.orders.addFixed);
  await otto.fill({ name: 'Dinner', price: '90', stock: '4', value: '60' });
  await otto.confirm(texts.account.save);

  await otto.shows('.item-table', 'Dinner');
  await otto.follow(texts.orders.import);
  await otto.fill({ cells: 'Name,Price,Qty,FMV\nDinner,100,5,60\nTombola,1.10,,0\nWine,5,few,' });
  await otto.shows('.import-result', room.money(90), room.money(100), texts.orders.fixed, 'few');
  await otto.inspect('import');
  await otto.press(texts.orders.saveItems({ count: 2 }));
  await otto.shows('main', texts.orders.imported({ count: 2, all: 3 }));
  const { items } = await room.api('GET', 'items');
  const unsold = { count: 0, total: 0, givers: [] };
  assert.deepEqual(items, [
    { id: '1', name: 'A new roof', levels: [1000, 500, 100], goal: 5000, available_in_preview: true, ...unsold },
    { id: '2', name: 'Dinner', price: 100, stock: 5, left: 5, value: 60, ...unsold },
    { id: '3', name: 'Tombola', price: 1.1, value: 0, ...unsold },
  ]);

  await otto.go(`#/operators/sales/${sale.id}/items`);
  await otto.shows('.item-table', 'A new roof', 'Dinner', '0 / 5', 'Tombola');
  await otto.openPage(texts.overview.title);
  await otto.chooseMore(texts.staff.rehearse);
  await otto.confirm(texts.staff.makeCopy);
  const copy = (await room.operator.request('GET', '/api/sales')).sales.at(-1);
  assert.deepEqual(await room.operator.request('GET', `/api/sales/${copy.id}/items`), { items });
  await otto.shows('.sale-name', texts.sales.rehearsal({ name: 'Gala' }));
  await otto.openPage(texts.orders.itemsPage);
  await otto.press(`${texts.operators.remove}: Tombola`);
  await otto.confirm(texts.operators.remove);
  await expectCount(otto.part('.item-table tbody tr'), 2);
  await room.api('POST', 'open', {});
}

async function giveAndBuy(room, { ann }) {
  const { items: words } = room.texts;
  const card = (name) => ann.part('.item-card').filter({ hasText: name });
  await ann.shows('.nav', words.give);
  await ann.follow(words.give);
  await ann.press(room.money(100, 0));
  await ann.page.getByLabel(words.showName).check();
  await ann.press(words.giveSum({ amount: room.money(100, 0) }));
  await ann.press(words.otherAmount);
  await ann.fill({ amount: '2500' });
  await ann.shows('.order-view', room.texts.tickets.thenCard({ amount: room.money(2_500, 0) }));
  await ann.fill({ amount: '25' });
  await ann.press(words.giveSum({ amount: room.money(25, 0) }));

  await ann.press(words.buy, card('Tombola'));
  await ann.fill({ quantity: '3' });
  await ann.press(words.buyFor({ amount: room.money(3.3) }));
  await ann.press(words.buy, card('Dinner'));
  await ann.fill({ quantity: '5' });
  await room.api('POST', 'items/2/orders', { bidder: `#${room.cy.number}` });
  await ann.type('\n');
  await ann.shows('.order-view', words.tooFew);
  await ann.fill({ quantity: '2' });
  await ann.inspect('seats');
  await ann.press(words.buyFor({ amount: room.money(200, 0) }));
  await ann.shows('.item-cards', room.money(125, 0), words.thanksTo({ names: 'Ann' }),
    words.left({ count: 2 }));
}

async function sellLots(room, { ann, cleo, otto }) {
  await otto.go('#/screen');
  const [quilt] = await room.server.auctions();
  await ann.go(`#/auctions/${quilt.id}`);
  await ann.press(room.texts.bid.other);
  await ann.fill({ amount: '50' });
  await ann.press(room.texts.bid.bidAmount({ amount: room.money(50, 0) }));
  await otto.shows('.screen-raised', room.money(478.3));
  await otto.shows('.screen-appeal', 'A new roof', room.money(125, 0), room.money(5000, 0));
  await cleo.go('#/operators/live');
  await cleo.shows('.live-guide', ' N ');
  for (const keys of ['n', ' ', 's', '71\n', 'n']) {
    await cleo.part('.live-console[data-ready="true"]').waitFor();
    await cleo.type(keys);
  }
  await eventually(async () => (
    assert.equal((await room.api('GET', `invoices/${room.bob.number}`)).invoice.total, 300)));
  await room.operator.request('POST', `/api/auctions/${quilt.id}/close`, {});
}

async function raisePaddles(room, { cleo, otto }) {
  const { orders: words, items } = room.texts;
  await otto.go(`#/screen?sale=${room.sale.id}&item=1`);
  await cleo.go('#/operators/orders');
  await cleo.press(room.money(1000, 0));
  await cleo.type('71\n071\n72\n-\n*500\n99\n72\n72\n+\n');
  await cleo.shows('.item-progress', room.money(2125, 0));
  await cleo.shows(ENTRIES, 'Cy', words.aboveLimit, 'Cy', '99', words.kept, 'Cy', words.undone,
    'Bob', words.duplicate, 'Bob');
  await cleo.inspect('paddle-raise');
  await cleo.page.reload();
  await cleo.press(`${words.assign}: ${room.texts.invoice.paddle} 99, ${room.money(500)}`);
  await cleo.fill({ bidder: '72' });
  await cleo.type('\n');
  await cleo.shows('dialog', words.assignAgain);
  await cleo.fill({ bidder: 'bob' });
  await cleo.confirm(words.assign);
  await cleo.page.getByRole('button', { name: `${words.void}: Cy` }).first().click();
  await cleo.confirm(words.void);

  await cleo.part('[name="item"]').selectOption('Dinner');
  await cleo.part('[name="bidder"]').focus();
  await cleo.type('98\n*2\n71\n');
  await cleo.shows(ENTRIES, 'Bob', room.money(200), '98', words.refused);
  await cleo.shows('.item-progress', items.soldOut);
  await cleo.inspect('desk-seats');
  await otto.shows('.screen-raised', room.money(2978.3));
  await otto.shows('.screen-appeal', room.money(2125, 0), 'Ann');
  assert.doesNotMatch(await otto.part('.screen-appeal').innerText(), /Bob|Cy/);
  await room.api('POST', 'close', {});
}

async function pay(room, { ann, cleo, stripe }) {
  const { paying: words, settlement, checkout } = room.texts;
  await cleo.go(`#/operators/checkout?sale=${room.sale.id}&party=%23${ann.number}`);
  await cleo.shows('.bill-balance', `${checkout.toPay} ${room.money(378.3)}`);
  await ann.go('#/mine/purchases');
  await ann.shows('.own-paper', words.byCard({ amount: room.money(378.3) }), words.testMode);
  await ann.press(words.byCard({ amount: room.money(378.3) }));
  await ann.follow('Back');
  await ann.press(words.byCard({ amount: room.money(378.3) }));
  await ann.press('Pay');
  await ann.shows('.bill-balance', settlement.allPaid);
  ann.problems = ann.problems.filter((one) => !one.includes(`another host: ${stripe.url}/`));
  await cleo.shows('.party-panel', checkout.finish, words.arrived({ amount: room.money(378.3) }));
  await expectCount(cleo.page.locator('[name="undo"]'), 1); // it was a test card
  await cleo.inspect('checkout');
}

async function refund(room, { cleo, stripe }) {
  const { paying: words, checkout, invoice } = room.texts;
  const open = async (name) => {
    await cleo.page.getByRole('link', { name }).first().click();
    await cleo.shows('.party-panel', name);
  };
  await chooseOnLine(cleo.page, `${invoice.order}: 3 × Tombola`, checkout.removeLine);
  await cleo.shows('.bill-balance', `${checkout.toPayOut} ${room.money(3.3)}`);
  stripe.refundStatus = 'pending';
  await cleo.chooseMore(words.refund);
  await cleo.fill({ amount: '400' });
  await cleo.part('[name="reduces"]').selectOption('no');
  await cleo.press(words.refund, cleo.dialog);
  await cleo.shows('dialog', words.aboveRefundable);
  await cleo.confirm(room.texts.shell.cancel);
  await cleo.chooseMore(words.refund);
  await cleo.inspect('refund');
  await cleo.confirm(words.refund);
  await cleo.shows('.party-notes', words.refundPending({ amount: room.money(3.3) }));
  await cleo.chooseMore(words.refund);
  assert.equal(await cleo.dialog.locator('[name="amount"]').inputValue(), '');
  await cleo.confirm(room.texts.shell.cancel);
  stripe.setRefund(stripe.refunds[0].id, 'failed');
  stripe.refundStatus = 'succeeded';

  await cleo.fill({ party: '72' });
  await cleo.type('\n');
  await cleo.shows('.bill-balance', `${checkout.toPay} ${room.money(600)}`);
  await cleo.chooseMore(words.deposit);
  await cleo.fill({ amount: '650' });
  await cleo.confirm(checkout.record);
  await cleo.follow(words.credits);
  await cleo.shows('.credits', 'Cy', room.money(50),
    words.refundFailed({ amount: room.money(3.3) }));
  await cleo.inspect('credits');
  await open('Ann');
  await cleo.chooseMore(words.refund);
  await cleo.confirm(words.refund);
  await cleo.shows('.party-notes', words.refunded({ amount: room.money(3.3) }));
  assert.deepEqual(stripe.refunds.map(({ amount, status }) => `${amount} ${status}`).sort(),
    ['330 failed', '330 succeeded']);
}

async function repairCards(room, { ann, otto, stripe }) {
  const { paying: words, checkout } = room.texts;
  const sum = room.money(10);
  await otto.go('#/operators/credits');
  stripe.lacks = ['dispute_read'];
  await otto.press(words.runTest);
  await otto.shows('.card-status', words.failing, words.testMode, 'rak_dispute_read');
  await otto.inspect('card-status');
  stripe.lacks = [];
  await otto.press(words.runTest);
  await otto.shows('.card-status', words.working, words.testPassed);

  stripe.refundStatus = 'pending';
  await room.api('POST', `invoices/${ann.number}/refunds`, { amount: 10, reduce_price: false });
  await otto.go(`#/operators/checkout?sale=${room.sale.id}&party=%23${ann.number}`);
  await otto.chooseMore(words.giveUp({ amount: sum }));
  await otto.inspect('give-up');
  await otto.confirm(words.giveUp({ amount: sum }));
  await otto.shows('.party-notes', words.hasTestPayments, words.givenUp({ amount: sum }));
  await otto.chooseMore(words.enter);
  await otto.fill({ amount: '10', provider_id: 'pi_copied' });
  await otto.inspect('enter-from-stripe');
  await otto.confirm(checkout.record);
  await otto.shows('.bill-balance', `${checkout.toPayOut} ${sum}`);

  await otto.go('#/operators/report');
  await otto.part('summary').filter({ hasText: room.texts.report.all }).click();
  await otto.shows('.payment-sums', words.byStripe, room.money(388.3));
  await otto.inspect('report-cards');
  const csv = await otto.downloadFromMenu(room.texts.report.payments);
  assert.match(csv.text, /10[,;]"?EUR"?[,;]"?pi_copied/);
}

async function readPapers(room, { ann, otto }) {
  const { texts } = room;
  await ann.page.reload();
  await ann.press(texts.items.receipt);
  // The quilt counts with 20, the gifts with 125 and the seats with 80.
  const receipt = [texts.items.receiptSum({ amount: room.money(375), gift: room.money(225) }),
    'Quilt',
    `${texts.invoice.gift}: A new roof`, `${texts.invoice.order}: 2 × Dinner`, 'Charity 4711.'];
  await ann.shows('dialog', ...receipt);
  await ann.inspect('receipt');
  await ann.confirm(texts.operators.print);
  await ann.page.emulateMedia({ media: 'print' });
  await ann.shows('.letter', 'Hill School', 'DE 123', 'Ann', texts.items.receipt, ...receipt);

  await otto.go('#/operators/report');
  await otto.shows('.report-sources', texts.report.gifts, room.money(2125),
    texts.report.fixedPrices, room.money(500), texts.overview.raised, room.money(2975));
  await otto.part('summary').getByText(texts.report.each).click();
  await otto.shows('.report-lots', 'Quilt', '5 × Dinner', room.money(500));
  const csv = await otto.downloadFromMenu(texts.report.file);
  assert.match(csv.text, /5 × A new roof"?[,;]2125\b/);
  await otto.go('#/operators/audit');
  await otto.shows('main', texts.operators.didVoidOrder({ id: room.sale.id }));
  assert.doesNotMatch(await otto.part('main').innerText(), /\/api\/sales/);
}

for (const locale of chosenLanguages(['en-GB', 'de-DE'])) {
  test(`a gala runs from its forms to its receipts (${locale})`, { timeout }, async (t) => {
    const stripe = await startFakeStripe();
    t.after(() => stripe.close());
    const room = await GalaRoom.open(t, browser, locale, stripe.env);
    room.bob = await room.seat('Bob Stone', '71');
    room.cy = await room.seat('Cy Young', '72', 1_000);
    const otto = await room.visit('Otto', 'operator', '#/operators/house');
    await otto.unfold();
    await prepare(room, { otto });
    const ann = await room.visit('Ann Lee', 'bidder', '', 1_000);
    const cleo = await room.visit('Cleo', 'clerk', '#/operators');
    for (const step of [giveAndBuy, sellLots, raisePaddles, pay, refund, readPapers, repairCards]) {
      await step(room, { otto, ann, cleo, stripe });
    }
    assert.deepEqual(room.problems, []);
  });
}

testOnce('paddles that are typed ahead of lost answers count once each', { timeout }, async (t) => {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  await room.api('POST', 'items', { name: 'Roof' });
  const paddles = Array.from({ length: 25 }, (_, i) => String(100 + i));
  for (const paddle of paddles) await room.seat(`Guest ${paddle}`, paddle);
  const cleo = await room.visit('Cleo', 'clerk', '#/operators/orders');
  await cleo.part('[name="bidder"]:focus').waitFor();
  const { promise: typed, resolve: release } = Promise.withResolvers();
  let firstKey;
  await cleo.page.route('**/orders', async (route) => {
    const key = route.request().headers()['idempotency-key'];
    firstKey ??= key;
    if (key === undefined || key !== firstKey) return route.fallback();
    await typed;
    await route.fetch();
    return route.abort();
  });
  await cleo.type(`100\n*50\n${paddles.join('\n')}\n-\n`); // the first has no level yet
  release();
  await cleo.shows(ENTRIES, 'Guest 100', 'Not confirmed yet.', 'Guest 124', 'Undone.');
  await cleo.page.unrouteAll();
  await expectCount(cleo.part('[data-entry="counted"]'), 24);
  const { item } = await room.api('GET', 'items/1');
  assert.deepEqual([item.count, item.total, room.problems], [24, 1_200, []]);
});
