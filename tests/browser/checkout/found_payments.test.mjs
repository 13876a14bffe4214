// A house is lost after its backup, and the restored one reads from the fake of Stripe what was
// bought and refunded since.

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

import { eventually } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { openCardRoom } from '../houses/card_room.mjs';
import { CARDS } from '../servers/fake_stripe.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });
const PAYER = { name: 'Cai <b>Lost</b>', email: 'cai.lost@example.org' };
const SLOW_MS = 30_000;

test('orders and refunds after a restore', async (t) => {
  const room = await openCardRoom(t, browser());
  const { fake, path, server: lost } = room;
  /** @type {(guest: Account, quantity: number, item?: number) => Promise<string>} */
  const openPage = async (guest, quantity, item = 1) => (
    await guest.request('POST', `${path}/items/${item}/orders`, { quantity, pay_now: true })).url;
  /** @type {(guest: Account, total: number, paid: number) => Promise<void>} */
  const expectBill = (guest, total, paid) => eventually(async () => {
    const { invoice } = await room.api('POST', `invoices/${guest.number}/checkout/check`, {});
    assert.deepEqual([invoice.total, invoice.paid], [total, paid]);
  }, SLOW_MS);
  /** @type {(guest: Account) => Promise<unknown>} */
  const returnSeat = ({ number }) => (
    room.api('POST', `invoices/${number}/refunds`, { amount: 50, line: 1, quantity: 1 }));

  await room.api('POST', 'items', { name: 'Seat', price: 50, stock: 10, admits: true });
  const [ann, bob, dee, eve] = await Promise.all(
    ['Ann', 'Bob', 'Dee', 'Eve'].map((name) => room.operator.invite(name, null)));
  await room.saveCard(dee);
  await room.saveCard(eve, 500, CARDS.stolen);
  const backup = `${lost.dataDirectory}/saved`;
  lost.command('backup', backup);

  const cai = await room.operator.invite('Cai', null);
  fake.pay(await openPage(ann, 2));
  const ofCai = fake.pay(await openPage(cai, 3), PAYER);
  await room.api('POST', 'items', { name: 'Wine', price: 20 });
  const ofWine = fake.pay(await openPage(bob, 1, 2));
  for (const guest of [dee, eve]) await guest.request('POST', `${path}/items/1/orders`, {});
  await room.api('POST', 'charges',
    { charges: [dee, eve].map(({ number }) => ({ account: number, amount: 50 })) });
  await Promise.all([expectBill(ann, 100, 100), expectBill(cai, 150, 150), expectBill(bob, 20, 20)]);
  await Promise.all([returnSeat(ann), returnSeat(cai)]);
  await Promise.all([expectBill(ann, 50, 50), expectBill(cai, 100, 100), expectBill(dee, 50, 50)]);
  await eventually(() => assert.ok(fake.payments.some((one) => one.last_payment_error)), SLOW_MS);
  const [pageOfAnn, pageOfBob] = [await openPage(ann, 1), await openPage(bob, 1)];
  await lost.end('SIGKILL');
  t.after(() => lost.dispose());

  const earlierCalls = fake.calls.length;
  room.server = await GavelProcess.launch({
    environment: { ...fake.env, ACCESS: 'accounts', RATE_LIMIT_BURST: '1000' },
    backup,
  });
  room.operator = await Account.join(room.server, room.server.makeSignInLink(), 'Olga');
  const found = async () => (await room.operator.request('GET', '/api/restore')).stripe;
  await eventually(async () => assert.equal((await found()).state, 'done'), SLOW_MS);

  await t.test('paid seats are not for sale, and a refunded one is not owed', async () => {
    await Promise.all([expectBill(ann, 50, 50), expectBill(dee, 50, 50)]);
    const { item } = await room.api('GET', 'items/1');
    assert.deepEqual([item.count, item.held, item.left], [2, 2, 6]);
    const { payments, orders, refunds, to_assign: toAssign } = await found();
    assert.deepEqual([payments, orders, refunds, toAssign], [4, 2, 1, 2]);
  });

  await t.test('a card that was blocked after the backup is blocked again', async () => {
    await room.api('POST', 'items/1/orders', { bidder: `#${eve.number}` });
    assert.equal((await room.api('GET', 'charges/preview')).due[0].obstacle, 'card_unusable');
  });

  await t.test('the restore’s page names a buyer who has paid more than her bill', async () => {
    await room.api('POST', `invoices/${dee.number}/payments`,
      { amount: 5, currency: 'EUR', method: 'transfer', provider_id: 'bank-1' });
    const otto = await room.visit('Otto', 'operator', '#/operators/restore');
    await otto.shows('.restore', `more than their bills show: Dee #${dee.number}.`);
    await otto.page.close();
  });

  await t.test('the waiting house changes nothing at Stripe unless the staff ask', async () => {
    await expectBill(bob, 0, 20);
    const calls = fake.calls.slice(earlierCalls).map(({ name }) => name);
    assert.deepEqual(calls.filter((name) => !/list|retrieve/.test(name)), []);
    await room.api('POST', `invoices/${ann.number}/lines`, { kind: 'charge', amount: 5 });
    await eventually(() => room.api('POST', `invoices/${ann.number}/checkout`, {}), SLOW_MS);
    assert.deepEqual([pageOfAnn, pageOfBob].map((url) => fake.session(url).status), ['expired', 'open']);
    await room.operator.request('POST', '/api/restore/confirm', { desk_payments_entered: true });
    await eventually(() => assert.equal(fake.session(pageOfBob).status, 'expired'), SLOW_MS);
  });

  const desk = await room.visit('Clara', 'clerk', `#/operators/sales/${room.sale.id}`);
  await t.test('the desk sees who has paid for what, and assigns it', async () => {
    const again = await room.operator.invite('Cai', null);
    await desk.follow('Assign');
    await desk.shows('.found-payments', 'Unknown', '3 × Seat: reserved', '€50.00', '€150.00');
    await desk.inspect('found-payments');
    await desk.part(`[name="assign-${ofCai}"]`).click();
    await desk.shows('dialog', PAYER.name, PAYER.email);
    await desk.fill({ bidder: `#${again.number}` });
    await desk.inspect('assign-payment');
    await desk.confirm('Assign');
    await expectBill(again, 100, 100);
  });

  await t.test('an order returns once its lost item is created again', async () => {
    await room.api('POST', 'items', { name: 'Wine', price: 25 });
    await desk.shows('.credits > :first-child', 'Bob', '1 × Wine: the item is lost');
    await desk.part(`[name="assign-${ofWine}"]`).click();
    await desk.confirm('Assign');
    await expectBill(bob, 20, 20);
    assert.equal((await found()).to_assign, 0);
    assert.deepEqual(room.problems, []);
  });

  await t.test('what Stripe knows of the payer is in no file', async () => {
    await room.server.end('SIGKILL');
    const folder = room.server.dataDirectory;
    for (const file of readdirSync(folder, { withFileTypes: true }).filter((one) => one.isFile())) {
      assert.ok(!readFileSync(`${folder}/${file.name}`).includes(PAYER.email), file.name);
    }
  });
});
