// The checkout's list of bills, and the action that charges and mails all open ones.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { settleOpenBills } from '../harness/checkout_page.mjs';
import { eventually, expectCount, expectEqual } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { openCardRoom } from '../houses/card_room.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';
import { MailServer } from '../servers/mail_server.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

test('the open bills', async (t) => {
  const mails = await MailServer.launch();
  const room = await openCardRoom(t, browser(), { MAIL_URL: mails.url });
  t.after(() => mails.close());
  await room.api('POST', 'items', { name: 'Roof' });
  const giver = async (name, amount, { consent, hasEmail = true } = {}) => {
    const guest = await room.operator.invite(name, null);
    if (hasEmail) {
      await room.operator.request('PUT', `/api/accounts/${guest.number}/email`,
        { email: `${name.toLowerCase()}@example.org` });
    }
    if (consent) await room.saveCard(guest, consent);
    await guest.request('POST', `${room.path}/items/1/orders`, { amount });
    return guest;
  };
  const ann = await giver('Ann', 400, { consent: 500 });
  await giver('Bob', 300, { consent: 100 });
  const cai = await giver('Cai', 200);
  await giver('Dee', 85, { hasEmail: false });
  const eve = await giver('Eve', 50);
  const { id } = await room.operator.createAuction(
    { sale_id: room.sale.id, name: 'Quilt', starting_bid: 10 });
  await eve.placeBid(id, 30);
  await room.operator.request('POST', `/api/auctions/${id}/close`, {});
  await room.api('POST', `invoices/${eve.number}/payments`, { amount: 80, method: 'transfer' });
  const otto = await room.visit('Otto', 'operator', room.at('checkout'));
  const filter = (name) => otto.page.getByRole('radio', { name }).check();

  await t.test('are listed first, with the way in which each can be settled', async () => {
    await otto.shows('.party-list', 'To pay 4', 'To collect 1', 'All 5', 'Ann', '1 gift',
      'Saved card', 'Bob', 'Agreed to €100', 'Cai', 'Dee', 'No e-mail address');
    await otto.shows('.open-bills', 'Charge 1 saved card', '€400', 'Mail 2 bills', '€500',
      '1 guest cannot be reached', '€85');
    await otto.inspect('open-bills');
    await filter('To collect 1');
    await expectCount(otto.part('.party-list tbody tr'), 1);
    await otto.shows('.party-list', 'Eve', '1 lot · 1 gift');
    await otto.fill({ party: 'Dee' });
    await otto.shows('.party-list', 'Dee');
    await otto.fill({ party: '' });
    await filter('To pay 4');
  });

  const cleo = await room.visit('Cleo', 'clerk', room.at('checkout'));
  await t.test('can be mailed by a clerk, who cannot charge all cards', async () => {
    await cleo.shows('.open-bills', 'Only an operator charges all cards');
    await cleo.press('Review');
    await cleo.shows('dialog', 'Bob', 'Gets the invoice', 'Cai', 'Mail 2 bills');
    assert.doesNotMatch(await cleo.dialog.textContent(), /Ann/);
  });

  await t.test('are settled with one confirmation, and each guest gets one mail', async () => {
    await settleOpenBills(otto, 'Charge 1 saved card: €400 · Mail 2 bills: €500');
    await otto.shows('.open-bills', '2 bills were mailed in the last 24 hours', 'Charged: 1 card');
    await otto.shows('.party-list', 'To pay 3', 'Cai', 'Mailed');
    await expectCount(otto.page.getByRole('button', { name: 'Review' }), 0);
    assert.equal((await room.invoiceOf(ann)).gift_receipts.length, 1);
    await eventually(async () => assert.deepEqual(
      [(await room.operator.request('GET', '/api/outbox')).waiting,
        ...['ann', 'bob', 'cai'].map((name) => mails.subjects(`${name}@example.org`).length)],
      [0, 1, 1, 1]));
  });

  await t.test('are not mailed again from a preview that was open meanwhile', async () => {
    await cleo.confirm('Mail 2 bills: €500');
    await cleo.shows('.open-bills', '2 bills were changed or mailed meanwhile');
  });

  await t.test('get a reminder only if the request names their account', async () => {
    const { reminded } = await room.operator.request('POST', '/api/settlement/reminders',
      { accounts: [cai.number, ann.number] });
    assert.equal(reminded, 1);
    await expectEqual(() => mails.subjects('cai@example.org').length, 2);
    assert.equal(mails.subjects('bob@example.org').length, 1);
  });

  await t.test('are still to be settled if the mail server refuses their mail', async () => {
    room.server.allowFault(/refuses a mail: 552|takes no mails/, 'the server refuses every mail');
    await mails.start({ refuses: true });
    await room.operator.request('POST', '/api/settlement/reminders', { accounts: [cai.number] });
    await otto.shows('.party-list', 'Cai', 'Not delivered');
    await otto.shows('.open-bills', 'Gavel has begun to mail 2 bills. The list shows the result.');
    await otto.shows('.open-bills', 'Mail 1 bill', '€200', '1 bill was mailed');
    await otto.inspect('open-bills-refused');
    await mails.start();
    await settleOpenBills(otto, 'Mail 1 bill: €200');
    await otto.shows('.open-bills', '2 bills were mailed');
  });

  await t.test('fit a phone in their mails, also with a long word', async () => {
    const lot = await room.operator.createAuction({
      sale_id: room.sale.id, name: 'Donaudampfschifffahrtsgesellschaftskapitänsmützenband',
      starting_bid: 10, value: 50,
    });
    await cai.placeBid(lot.id, 1_250);
    await room.operator.request('POST', `/api/auctions/${lot.id}/close`, {});
    await room.api('POST', `invoices/${cai.number}/payments`, { amount: 1_450, method: 'cash' });
    await mails.match('cai@example.org', /Your gift/);
    const phone = await browser().newPage({ viewport: { width: 320, height: 640 } });
    await phone.setContent(mails.htmls('cai@example.org').find((html) => html.includes('Your gift')));
    const rows = await phone.locator('tr:has(> td[style*="nowrap"])').evaluateAll((all) => all.map(
      ({ cells }) => [...cells].map((cell) => cell.getBoundingClientRect().toJSON())));
    await phone.close();
    assert.ok(rows.length >= 6);
    for (const [label, amount] of rows) assert.ok(label.width >= 140 && amount.right <= 320);
  });
  assert.deepEqual(room.problems, []);
});

test('bills beyond the rate limit are mailed too, and the dialog shows the progress', async (t) => {
  const mails = await MailServer.launch();
  const room = await GalaRoom.open(t, browser(), 'en-GB', { MAIL_URL: mails.url });
  t.after(() => mails.close());
  const guests = await room.operator.makeCards(12, null);
  for (const { number } of guests) {
    await room.operator.request('PUT', `/api/accounts/${number}/email`,
      { email: `guest${number}@example.org` });
    await room.api('POST', `invoices/${number}/lines`, { kind: 'donation', amount: 40 });
  }
  const otto = await room.visit('Otto', 'operator', `#/operators/sales/${room.sale.id}/checkout`);
  await otto.page.route(`**/invoices/${guests[10].number}/issue`, async (route) => {
    await otto.shows('dialog', '10 of 12…');
    await route.fulfill({ status: 429, headers: { 'Retry-After': '1' }, json: { error: 'too many' } });
  }, { times: 1 });
  await settleOpenBills(otto, 'Mail 12 bills: €480');
  await expectEqual(
    () => guests.map(({ number }) => mails.subjects(`guest${number}@example.org`).length),
    guests.map(() => 1));
  assert.deepEqual(room.problems, []);
});

test('the desk is warned while the mails would name no way to pay', async (t) => {
  const mails = await MailServer.launch();
  const room = await GalaRoom.open(t, browser(), 'en-GB', { MAIL_URL: mails.url });
  t.after(() => mails.close());
  await room.api('POST', 'items', { name: 'Roof' });
  await room.api('POST', 'open', {});
  const ann = await room.operator.invite('Ann', null);
  await room.operator.request('PUT', `/api/accounts/${ann.number}/email`,
    { email: 'ann@example.org' });
  await room.api('POST', 'items/1/orders', { bidder: `#${ann.number}`, amount: 40 });
  const otto = await room.visit('Otto', 'operator', `#/operators/sales/${room.sale.id}/checkout`);
  await otto.shows('.open-bills', 'Mail 1 bill', 'The mails will not say how to pay');
  await room.operator.request('PUT', '/api/house', { payment: 'Pay at the school office.' });
  await otto.page.reload();
  await otto.shows('.open-bills', 'Mail 1 bill');
  await expectCount(otto.part('.open-bills .party-notes li'), 0);
  assert.deepEqual(room.problems, []);
});
