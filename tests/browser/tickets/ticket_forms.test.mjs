// The organiser's forms for tickets, in a house with mail and without card payments.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { openBill } from '../harness/checkout_page.mjs';
import { eventually, expectCount } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';
import { MailServer } from '../servers/mail_server.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

test('an organiser sells tickets', async (t) => {
  const mails = await MailServer.launch();
  const room = await GalaRoom.open(t, browser(), 'en-GB', { MAIL_URL: mails.url });
  t.after(() => mails.close());
  const { operator } = room;
  const path = `/api/sales/${room.sale.id}`;
  const staffPage = (key) => `#/operators/sales/${room.sale.id}/${key}`;
  const olga = await room.visit('Olga', 'operator', staffPage('items'));
  const ann = await room.seat('Ann', '71');
  const tick = (words, isTicked = true) => olga.page.getByLabel(words).setChecked(isTicked);
  const expectSale = (fields) => eventually(async () => {
    const { sale } = await operator.request('GET', path);
    assert.deepEqual({ ...sale, ...fields }, sale);
  });

  await t.test('a name and a price are enough for a stranger to buy', async () => {
    await olga.press('Add a ticket');
    await olga.fill({ name: 'Dinner', price: '75' });
    await olga.confirm('Save');
    const bob = await operator.invite('Bob', 0);
    await bob.request('POST', `${path}/purchases`, { lines: [{ item_id: '1', quantity: 2 }] });
    await olga.press('Ticket settings');
    await olga.fill({ capacity: '10', seat_question: 'Meal', choices: 'Fish\n\nBeef' });
    await olga.confirm('Save');
    await expectSale({ capacity: 10, seat_question: { text: 'Meal', choices: ['Fish', 'Beef'] } });
  });

  await t.test('a free ticket stays a ticket in the import and in its form', async () => {
    await olga.follow('Import items');
    await olga.fill(
      { cells: 'Name,Price,People per ticket,Stock\nTable,560,8,\nChild,0,1,20\nWater,0,,5' });
    await olga.shows('.import-result', 'Only a ticket can be free');
    await olga.press('Save 2 items');
    await olga.shows('main', 'Items in the sale: 2 of 3');
    await olga.go(staffPage('items'));
    await olga.press('Change: Child');
    await olga.fill({ stock: '9' });
    await olga.confirm('Save');
    await olga.shows('.item-table', 'Table', 'Ticket for 8', 'Child', 'Ticket', '€0.00', '0 / 9');
    await olga.shows('.ticket-panel', 'Seats taken: 2 of 10');
  });

  await t.test('the desk exceeds the capacity only after a question', async () => {
    await room.api('POST', 'items/2/orders', { bidder: `#${ann.number}` });
    await olga.go(staffPage('orders?item=3'));
    await olga.page.getByLabel('Bidder').click();
    await olga.type('*2\n71\n');
    await olga.shows('[data-entry]', 'too few seats');
    await expectSale({ seats_taken: 10 });
    await olga.press('Sell anyway');
    await expectSale({ seats_taken: 12 });
  });

  await t.test('a release frees only the seats of strangers', async () => {
    await olga.press('Release unpaid tickets');
    await olga.press('Count the seats');
    await olga.confirm('Release 2 seats');
    await expectSale({ seats_taken: 10 });
  });

  await t.test('a return frees the seat that the desk has ticked', async () => {
    await room.api('PATCH', 'seats', { seats: [{ id: '3-1', name: '<b>Ella</b>' }] });
    await olga.go(staffPage('checkout'));
    await openBill(olga.page, '71');
    await olga.part('.bill-line').filter({ hasText: 'Child' }).locator('summary').click();
    await olga.press('Take tickets back');
    await tick('<b>Ella</b>');
    await olga.inspect('ticket-return');
    await olga.confirm('Save');
    const { seats } = await room.api('GET', `seats?buyer=${ann.number}`);
    assert.deepEqual(seats.filter(({ state }) => state === 'returned').map(({ id }) => id),
      ['3-1']);
  });

  await t.test('a different limit for cards stays until the organiser gives it up', async () => {
    await operator.request('PATCH', path, { guest_limit: 1_000, card_limit: 400 });
    await olga.go(staffPage('edit'));
    await olga.unfold();
    await olga.fill({ guest_limit: '' });
    await tick('Guests who have paid for a ticket');
    await olga.press('Save');
    await expectCount(olga.part('[name="guest_limit"][aria-invalid]'), 1);
    await olga.fill({ guest_limit: '800' });
    await olga.inspect('ticket-limit');
    await olga.press('Save');
    await olga.shows('#sale-form', 'Saved.');
    await expectSale({ guest_limit: 800, card_limit: 400, tickets_approve: true });
    await olga.go(staffPage('edit'));
    await olga.unfold();
    await tick('Keep their different limit of €400', false);
    await olga.press('Save');
    await expectSale({ guest_limit: 800, card_limit: 800 });
  });

  await t.test('the overview counts people, and a copy keeps the settings', async () => {
    await olga.openPage('Overview');
    await olga.shows('.figure:nth-child(2) .figure-value', '9');
    await olga.chooseMore('Copy');
    await olga.confirm('Make the copy');
    const copy = (await operator.request('GET', '/api/sales')).sales.at(-1);
    assert.deepEqual([copy.capacity, copy.guest_limit, copy.tickets_approve, copy.pay_at_door],
      [10, 800, true, true]);
    await olga.shows('.overview', room.texts.staff.unlisted);
    await olga.openPage('Gifts and tickets');
    await olga.shows('main', 'Ticket for 8', 'Not on sale until the sale opens: Dinner, Table');
  });

  await t.test('a new place offers a mail, which is sent after its preview', async () => {
    await operator.request('PUT', `/api/accounts/${ann.number}/email`,
      { email: 'ann@example.org' });
    await olga.go(staffPage('edit?show=page'));
    await olga.fill({ place: 'The Barn' });
    await olga.press('Save');
    await olga.press('Mail the guests');
    await olga.press('Preview');
    await olga.shows('.mail-preview', 'A change of plan: Gala');
    await olga.inspect('ticket-mail');
    await olga.confirm('Send to 1 guest');
    await olga.shows('.house-form > .form-end', '1 mail is on its way');
  });

  await t.test('the refund of a ticket returns its seats by default', async () => {
    await room.api('POST', `invoices/${ann.number}/payments`, { amount: 560, method: 'cash' });
    await olga.go(staffPage('checkout'));
    await openBill(olga.page, '71');
    await olga.shows('.bill-line', 'Table', 'Cash');
    await olga.chooseMore('Refund');
    await olga.shows('.reduced-line', 'The tickets stay valid');
    await olga.part('[name="reduced"]').selectOption({ index: 1 });
    await olga.confirm(room.texts.checkout.record);
    await expectSale({ seats_taken: 1 });
  });

  assert.deepEqual(room.problems, []);
});
