// An online sale from its announcement to the receipts. The staff do nothing between opening it
// and confirming the charges. A weekly sale of the same house from its import to parcels and
// payouts. And a gala's checkout with saved cards.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { chooseMethod, openBill, PAY, settleOpenBills, STATUS } from '../harness/checkout_page.mjs';
import { eventually, expectCount, expectText, expectValue } from '../harness/expect.mjs';
import { countPages, PHONE } from '../harness/inspection.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';
import { CARDS, startFakeStripe } from '../servers/fake_stripe.mjs';
import { MailServer } from '../servers/mail_server.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

async function openHouse(t) {
  const [fake, mails] = await Promise.all([startFakeStripe(), MailServer.launch()]);
  const room = await GalaRoom.open(t, browser(), 'en-GB', { ...fake.env, MAIL_URL: mails.url });
  t.after(() => Promise.all([fake.close(), mails.close()]));
  return { fake, mails, room, staffPage: (key) => `#/operators/sales/${room.sale.id}/${key}` };
}

async function saveCard(guest, number) {
  await guest.press('Agree and save a card');
  await guest.page.getByLabel('Card number').fill(number);
  await guest.press('Save card');
}

test('an online sale runs by itself, and one confirmation settles it', async (t) => {
  const { fake, mails, room, staffPage } = await openHouse(t);
  const { operator, sale: { id } } = room;
  const olga = await room.visit('Olga', 'operator', staffPage('edit'));
  const guests = {};
  const lots = [];

  // From the page's link to sign in, through the mail, and back.
  const signUp = async (name, hash, link) => {
    const guest = await room.visit(null, null, hash);
    await guest.page.setViewportSize(PHONE);
    const email = `${name.toLowerCase()}@example.org`;
    await guest.follow(link);
    await guest.fill({ email });
    await guest.press('Send me a code');
    await guest.fill({ code: await mails.code(email) });
    await guest.shows('main', 'Write your name and save it');
    await guest.fill({ name });
    await guest.press('Save');
    const place = hash.replace('#/auctions/', 'lots/');
    await eventually(() => assert.equal(guest.page.url(), new URL(`/${place}`, guest.page.url()).href));
    guests[name] = guest;
    return guest;
  };

  await t.test('the organiser announces the sale, and opens it', async () => {
    await olga.unfold();
    await olga.fill({ guest_limit: '500' });
    await olga.page.getByLabel('Guests with a saved card').check();
    await olga.press('Save');
    await olga.shows('#sale-form', 'Saved.');
    await olga.go(staffPage('overview'));
    await olga.shows('.next-steps', 'Let guests bid without waiting for the desk', 'Done');
    await operator.request('PATCH', `/api/sales/${id}`, {
      description: 'All of it pays for a library.', place: 'Online',
      fees: { premium: [{ percent: 10 }] },
    });
    await room.api('POST', 'items', { name: 'A new library', levels: [25, 100] });
    await room.api('POST', 'items', { name: 'Closing party', price: 15, stock: 20, admits: true });
    for (const name of ['Old atlases', 'A cake each month', 'A boat trip']) {
      lots.push(await operator.createAuction(
        { sale_id: id, name, starting_bid: 100, increments: 10, value: 40 }));
    }
    await room.api('POST', 'open', {});
  });

  await t.test('a stranger buys tickets and gives at once', async () => {
    const dee = await room.visit(null, null, `#/sales/${id}/give?first=tickets`);
    guests.Dee = dee;
    await dee.page.setViewportSize(PHONE);
    await dee.press('Buy');
    await dee.fill({ quantity: '2', name: 'Dee', email: 'dee@example.org' });
    await dee.shows('.order-view', 'you pay €30 by card');
    await dee.press('Buy 2 tickets for €30');
    await dee.fill({ code: await mails.code('dee@example.org') });
    await dee.follow('Back');
    await dee.shows('.held-order', 'Your order of €30 is not paid yet');
    await dee.go(`#/sales/${id}/give?first=tickets`);
    await dee.shows('.item-cards', '18 left');
    await dee.inspect('held-order');
    await dee.follow('Pay €30 by card');
    await dee.press('Pay');
    await dee.shows('.ticket-view', 'You have paid for: 2 × Closing party', '2 seats, paid');
    await dee.follow('Give');
    await dee.press('€100');
    await dee.press('Give €100');
    await dee.follow('Back');
    await dee.press('Cancel the order');
    await dee.shows('.items-view', 'The order is cancelled');
    await dee.press('€25');
    await dee.press('Give €25');
    await dee.press('Pay');
    await dee.shows('.items-view', 'You have paid for: A new library', '1 gift');
    // The appeal has no goal, so only the staff reads its total.
    assert.match(await dee.part('.item-cards').innerText(), /A new library\s+1 gift/);
    assert.equal((await room.api('GET', 'items')).items[0].total, 25);
  });

  await t.test('three strangers save a card, return to their lot, and bid', async () => {
    const cards = { Ann: CARDS.good, Bea: CARDS.stolen, Cai: CARDS.authenticates };
    for (const [i, [name, number]] of Object.entries(cards).entries()) {
      const guest = await signUp(name, `#/auctions/${lots[i].id}`, 'Sign in to bid');
      await guest.shows('.bid-box', 'With a saved card you can bid up to €500 at once.');
      await guest.follow('Save a card to bid');
      await guest.shows('.card-view', 'Hill School may charge my bill for Gala', 'up to €550 in all',
        'during or after the sale');
      await saveCard(guest, number);
      await guest.part('.bid-main button.guarded').click();
      await eventually(async () => assert.notEqual(
        (await operator.request('GET', `/api/auctions/${lots[i].id}`)).auction.highest_bidder, ''));
    }
  });

  await t.test('a guest sees her card and her consent, and replaces the card', async () => {
    const { Ann: ann } = guests;
    await ann.go('#/account');
    await ann.shows('.narrow-view', 'Visa •••• 4242, valid until 07/2034', 'agreed to up to €550');
    await ann.press('Replace the card');
    await ann.page.getByLabel('Card number').fill('4000056655665556');
    await ann.press('Save card');
    await ann.shows('.saved-card', '•••• 5556');
    await eventually(() => assert.equal(fake.customers.length, 3));
  });

  await t.test('the lots close, and the operator confirms all charges once', async () => {
    for (const lot of lots) await operator.request('POST', `/api/auctions/${lot.id}/close`, {});
    await olga.go(staffPage('checkout'));
    await olga.shows('.open-bills', 'Charge 3 saved cards', '€330');
    await olga.press('Review');
    await olga.shows('dialog', 'Ann', '5556', '€110.00', 'Bea', 'Cai');
    fake.delayMs = 300;
    await olga.confirm('Charge 3 saved cards: €330');
    await olga.shows('.open-bills', 'Charged: 1 card, €110.00. 2 have failed. None is under way.');
    await olga.shows('.party-list', 'Bea', 'The card was declined', 'stolen_card', 'Charge failed',
      'Cai', 'wants the guest to confirm');
    fake.delayMs = 0;
    await expectCount(olga.part('.open-bills [name="charge"]'), 0);
    await olga.inspect('charges-results');
    await olga.go(staffPage('overview'));
    await olga.shows('.work-list', '2 saved cards could not be charged');
  });

  await t.test('the guest whose card was stolen is asked for another before she bids again', async () => {
    const { Bea: bea } = guests;
    const lot = await operator.createAuction({ sale_id: id, name: 'A late lot', starting_bid: 10 });
    await bea.go(`#/auctions/${lot.id}`);
    await bea.page.reload();
    await bea.follow('Save a card to bid');
    await bea.shows('.card-view', '9979', 'Please save another card');
    await bea.inspect('unusable-card');
    await saveCard(bea, CARDS.good);
    await bea.part('.bid-main button.guarded').waitFor();
  });

  await t.test('the two others pay through their mail, and all get a receipt', async () => {
    for (const [name, why] of [['Bea', 'did not go through'], ['Cai', 'your bank wants you']]) {
      const guest = guests[name];
      const [, link] = await mails.match(`${name.toLowerCase()}@example.org`, /has not charged.*(#\/in\/\S+)/s);
      await guest.go(link);
      await guest.shows('.own-paper', 'Your saved card was not charged', why);
      await guest.press('Pay €110.00 by card');
      await guest.press('Pay');
      await guest.shows('.own-paper', 'Gift receipt');
    }
    for (const name of ['bea', 'cai']) await mails.match(`${name}@example.org`, /Gift receipt G\d/);
    await mails.match('ann@example.org', /charged €110\.00.*5556.*Invoice \d.*Gift receipt G\d/s);
    await mails.match('dee@example.org', /paid €30\.00.*2 × Closing party/s);
    await mails.match('dee@example.org', /Gift receipt G\d/);
    assert.equal((await room.api('GET', 'report')).report.paid, 385);
    await expectCount(olga.part('.work-list li').filter({ hasText: 'card' }), 0);
  });

  const bill = async (name) => (await room.api('GET', `invoices/${guests[name].number}`)).invoice;
  const openParcel = async (name) => {
    await openBill(olga.page, name);
    await olga.shows('.party-head h3', name);
  };
  const showList = () => olga.part('.page-actions .text-button').click();
  const asGuest = async ({ page }, method, path, data) => {
    const answer = await page.request.fetch(new URL(`/api/${path}`, page.url()).href,
      { method, data });
    assert.ok(answer.ok(), await answer.text());
    return answer.json();
  };

  await t.test('a weekly sale offers delivery, and its import and form add consignors', async () => {
    ({ sale: room.sale } = await operator.request('POST', '/api/sales', {
      name: 'Week 12', currency: 'EUR', card_limit: 500, defaults: { increments: 5 },
      fees: { premium: [{ percent: 20 }], commission: [{ percent: 10 }] },
    }));
    await olga.go(staffPage('edit'));
    await olga.unfold();
    await olga.shows('#sale-form', 'sent by post');
    await eventually(async () => assert.equal(await olga.part('[name="name"]').inputValue(), 'Week 12'));
    await olga.part('[name="delivery"]').check();
    await olga.press('Save');
    await olga.shows('#sale-form', 'Saved.');
    await olga.go(staffPage('sell/import'));
    await olga.fill({ cells: 'Lot,Title,Starting bid,Consignor\n1,Clock,100,Carl Weber\n'
      + '2,Lamp,50,Carl Weber\n3,Rug,80,Dee' });
    await olga.shows('.new-consignors', 'Carl Weber');
    await olga.inspect('import-with-new-consignor');
    await olga.press('Add 1 new consignor');
    await olga.confirm('Add 1 new consignor');
    await olga.press('Sell 3 lots');
    await olga.shows('.import-form', '3 of 3 lots are for sale.');
    await olga.go(staffPage('sell'));
    await olga.fill({ name: 'Vase', starting_bid: '30' });
    await olga.unfold();
    await olga.fill({ seller: 'Eva Lind' });
    await olga.press('Sell this lot');
    await olga.confirm('Add 1 new consignor');
    await olga.shows('.lot-editor', 'is lot 4');
    assert.deepEqual((await room.api('GET', 'guests')).guests, []);
    assert.deepEqual((await room.api('GET', 'guests?waiting=1')).guests
      .filter(({ name }) => /Carl|Eva/.test(name)), []);
  });

  await t.test('the winners choose, and no bill is charged before its postage', async () => {
    await room.api('POST', 'open', {});
    const { auctions } = await operator.request('GET', `/api/auctions?sale_id=${room.sale.id}`);
    for (const [name, ...numbers] of [['Ann', '1', '4'], ['Bea', '2'], ['Cai', '3']]) {
      const guest = guests[name];
      await guest.go('#/account');
      guest.number = (await asGuest(guest, 'GET', 'me')).account.number;
      await asGuest(guest, 'PUT', `sales/${room.sale.id}/card_consent`, { up_to: 600 });
      for (const lot of auctions.filter((one) => numbers.includes(one.lot_number))) {
        await asGuest(guest, 'POST', `auctions/${lot.id}/bid`, { amount: lot.starting_bid });
      }
    }
    await room.api('POST', 'close', {});
    for (const name of ['Ann', 'Bea']) {
      const guest = guests[name];
      await guest.go('#/mine');
      await guest.shows('.own-delivery', 'Will you collect your lots');
      await guest.press('Send by post');
      await guest.fill({ address: `2 <b>${name} Road\nLeeds` });
      await guest.confirm('Save');
      await guest.shows('.purchases', `2 <b>${name} Road`, 'as soon as we have added the postage');
      await expectCount(guest.part('.own-paper .button-primary'), 0);
    }
    await guests.Ann.inspect('waiting-for-postage');
    await olga.go(staffPage('checkout'));
    await olga.shows('.party-list', 'To send 2', 'Ann', 'The postage must be set first');
    await olga.shows('.party-list', 'Cai', 'has not chosen');
    await expectCount(olga.part('.open-bills [name="charge"]'), 0);
  });

  await t.test('the desk sets the postage, and neither it nor a line is a gift', async () => {
    for (const [name, amount] of [['Ann', '6.50'], ['Bea', '0']]) {
      await openParcel(name);
      await olga.shows('.parcel-note', `2 <b>${name} Road`);
      await olga.press('Set the postage');
      if (name === 'Ann') await olga.shows('dialog', '2 <b>Ann Road', '1. Clock', '4. Vase');
      await olga.fill({ amount });
      await olga.confirm('Save');
      await olga.shows('.parcel-note', `Postage: €${amount}`);
    }
    const lines = `invoices/${guests.Ann.number}/lines`;
    const idOf = async (kind) => (await bill('Ann')).lines.find((line) => line.kind === kind).id;
    await room.api('POST', lines, { kind: 'discount', amount: 2, line: await idOf('shipping') });
    await openParcel('Ann');
    await olga.press('Postage: €6.50');
    await olga.shows('dialog', 'replaces both the postage and its discount');
    await olga.confirm('Cancel');
    await room.api('DELETE', `${lines}/${await idOf('discount')}`);
    await showList();
    await olga.chooseMore('Issue all invoices');
    await olga.confirm('Issue');
    await olga.shows('.party-status', 'Documents issued: 2. 1 bill was left out');
    await olga.show('Not chosen 1');
    await expectText(olga.part('.party-row button'), /^[^\n]*Cai[^\n]*$/);
    await openParcel('Cai');
    await olga.press('Collect');
    await olga.confirm('Save');
    await olga.shows('.parcel-note', 'The buyer collects');
    await expectCount(olga.page.getByText('Somebody else has just'), 0);
    await guests.Ann.page.getByRole('button', { name: 'Pay €162.50 by card' }).waitFor();

    await olga.go(staffPage('checkout'));
    await openBill(olga.page, 'Bea');
    await olga.press('Add a line');
    const kind = olga.page.getByRole('dialog').getByLabel('Kind');
    await expectValue(kind, 'charge', 'neither a gift nor the postage');
    await kind.selectOption('shipping');
    await olga.fill({ amount: '4', text: 'Postage' });
    await olga.confirm('Save');
    await olga.shows('.party-panel', 'Shipping: Postage');
    await chooseMethod(olga.page, 'transfer');
    await olga.part(PAY).click();
    await olga.shows(STATUS, '€64.00 taken from');
    assert.equal((await bill('Bea')).paid, 64);
    await olga.chooseMore('Refund');
    await expectValue(olga.dialog.getByLabel('Method'), 'transfer');
    await olga.confirm('Cancel');
    await room.api('POST', `invoices/${guests.Cai.number}/payments`, { amount: 96, method: 'cash' });
    await showList();
    await olga.shows('.party-list', 'To pay 1');
    await settleOpenBills(olga, 'Charge 1 saved card: €162.50');
    await olga.shows('.open-bills', 'Charged: 1 card');
    for (const name of ['Ann', 'Bea']) {
      const { delivery, gift_receipts: receipts } = await bill(name);
      assert.deepEqual([delivery.state, receipts], ['to_send', undefined], name);
    }
  });

  await t.test('a lot that leaves a paid parcel makes the desk check its postage', async () => {
    const { Ann: ann } = guests;
    const vase = (await bill('Ann')).delivery.lots[1].auction_id;
    const correct = (fields) => operator.request('POST', `/api/auctions/${vase}/corrections`,
      { reason: 'item_problem', ...fields });
    await correct({ kind: 'void_result' });
    await ann.shows('.purchases', 'The house owes you €36.00', 'your balance may change');
    await ann.shows('[data-kind="lost"]', 'Result voided');
    await olga.go(staffPage('checkout?show=send'));
    await olga.shows('.party-list', 'Ann', 'Check the postage');
    await openParcel('Ann');
    await olga.press('Check the postage');
    await olga.shows('dialog', 'The lots to send have changed', 'The bill still has €6.50');
    await olga.confirm('Cancel');
    await correct({ kind: 'award', bidder: `#${ann.number}`, price: 30, force: true });
  });

  await t.test('the parcels are printed, sent and mailed, and the consignors paid', async () => {
    await olga.go(staffPage('overview'));
    await olga.shows('.work-list', '2 paid parcels are not sent');
    await olga.follow('Send');
    await olga.chooseMore('Print 2 addresses');
    await expectText(olga.page.locator('.parcel-labels'),
      /From: Hill School, 1 Mill Lane, Hilltown.*Ann.*2 <b>Ann Road.*1\. Clock.*Bea/s);
    assert.equal(await countPages(olga, 'parcel-labels'), 1);
    for (const name of ['Ann', 'Bea']) {
      await openParcel(name);
      if (name === 'Ann') await olga.inspect('parcel');
      await olga.press('Mark as sent');
      await olga.fill({ tracking: `DHL ${name} 1` });
      if (name === 'Bea') await olga.inspect('parcel-dialog');
      await olga.confirm('Mark as sent');
      await olga.shows('.parcel-note', 'Sent on', `DHL ${name} 1`);
    }
    await showList();
    await olga.shows('.list-filter', 'Sent 2');
    await guests.Ann.shows('.purchases', 'Sent on', 'DHL Ann 1', '1. Clock');
    await guests.Ann.inspect('sent-parcel');
    await eventually(() => assert.equal(
      mails.texts('ann@example.org').filter((text) => /Clock.*Tracking: DHL Ann 1/s.test(text)).length, 1));

    await olga.go(staffPage('consignors'));
    for (const [name, amount] of [['Carl Weber', '135.00'], ['Dee', '72.00'], ['Eva Lind', '27.00']]) {
      await openBill(olga.page, name);
      await olga.shows('.party-panel', name);
      await chooseMethod(olga.page, 'transfer');
      await olga.press(`Pay out €${amount} by transfer`);
      await eventually(async () => assert.equal(
        (await room.api('GET', 'statements')).statements.find((one) => one.name === name).balance, 0));
    }
    assert.deepEqual((await room.api('GET', 'open_work')).open_work.map(({ kind }) => kind),
      ['uncollected']);
    assert.deepEqual(room.problems.filter((one) => !one.includes(`${fake.url}/pay/`)), []);
  });
});

test('at the checkout one deliberate press charges the card, and then hands the lot over', async (t) => {
  const { fake, room, staffPage } = await openHouse(t);
  const { operator, sale: { id } } = room;
  await room.api('POST', 'open', {});
  const numbers = [];
  for (const [name, card] of [['Ann', CARDS.good], ['Bea', CARDS.declined]]) {
    const guest = await room.seat(name, `${101 + numbers.length}`, 200);
    const lot = await operator.createAuction({ sale_id: id, name: `Vase ${name}`, starting_bid: 10 });
    await guest.request('PUT', `/api/sales/${id}/card_consent`, { up_to: 200 });
    fake.saveCard((await guest.request('POST', '/api/me/card', {})).url, card);
    await eventually(async () => assert.ok((await guest.request('POST', '/api/me/card/check', {})).card));
    await guest.placeBid(lot.id, 80);
    numbers.push(guest.number);
  }
  await room.api('POST', 'close', {});
  const isCollected = async (number) => (
    'collected_at' in (await room.api('GET', `invoices/${number}`)).invoice.lines[0]);

  const clerk = await room.visit('Kim', 'clerk', staffPage('guests'));
  await clerk.shows('.guest-table', 'Ann', 'Visa •••• 4242, up to €200.00');
  await clerk.go(`${staffPage('checkout')}?party=%23${numbers[0]}`);
  const charge = clerk.page.getByRole('button', { name: /^Charge €80\.00 to Visa/ });
  await charge.press('Enter');
  assert.deepEqual(fake.payments, []);
  await charge.click();
  await clerk.shows('.party-panel', '€80.00 was charged to Visa •••• 4242.');
  assert.equal(await isCollected(numbers[0]), true);
  await clerk.shows('.party-panel', 'The charge of €80.00', 'consent at that time', 'up to €200.00');

  await clerk.go(`${staffPage('checkout')}?party=%23${numbers[1]}`);
  await clerk.press('Charge €80.00 to Visa •••• 0341');
  await clerk.shows('.party-panel', 'The card was not charged. The card was declined.', 'generic_decline');
  assert.equal(await isCollected(numbers[1]), false);

  fake.paused = { calls: ['paymentIntents.create'] };
  await room.api('POST', 'charges', { charges: [{ account: numbers[1], amount: 80 }] });
  await clerk.part('.page-actions .text-button').click();
  await clerk.shows('.open-bills', room.texts.charging.failing, '1 skipped, 1 failed');
  assert.deepEqual(room.problems, []);
});
