// The guest list's page, the paddles that people see, and copies of a sold lot.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { launchBrowser } from '../harness/dashboard_page.mjs';
import { eventually, expectCount, expectValue, SLOWNESS } from '../harness/expect.mjs';
import { Account } from '../houses/account.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';
import { MailServer } from '../servers/mail_server.mjs';

let browser;
before(async () => { browser = await launchBrowser(); });
after(() => browser?.close());

function scenario(name, run, { withMail = false, url = 'http://auction.lan:8080' } = {}) {
  test(name, { timeout: 90_000 * SLOWNESS }, async (t) => {
    const mails = withMail ? await MailServer.launch() : null;
    t.after(() => mails?.close());
    const room = await GalaRoom.open(t, browser, 'en-GB',
      mails ? { MAIL_URL: mails.url, PUBLIC_URL: url } : {});
    room.at = (key) => `#/operators/sales/${room.sale.id}/${key}`;
    room.list = async (name, entry = {}) => {
      const guest = await room.operator.invite(name, null);
      await room.api('PATCH', 'guests', { guests: [{ account: guest.number, ...entry }] });
      return guest;
    };
    room.lot = (name) => room.operator.createAuction({
      name, starting_bid: 10, sale_id: room.sale.id,
    });
    room.expectGuests = (field, wanted) => eventually(async () => {
      assert.deepEqual((await room.api('GET', 'guests')).guests.map((one) => one[field]), wanted);
    });
    await run(room, room.texts.guests, mails);
  });
}

scenario('a paddle that has bid moves only after a question', async (room, words) => {
  const ann = await room.list('Ann', { paddle: '101' });
  await room.list('Bob', { paddle: '102' });
  const lot = await room.lot('Vase');
  await room.api('POST', 'open', {});
  await ann.placeBid(lot.id, 20);
  const desk = await room.visit('Cleo', 'clerk', room.at('guests'));
  await desk.press('Bob');
  await desk.fill({ paddle: '101' });
  await desk.type('\n');
  await desk.shows('dialog:last-of-type', 'Ann has already bid', 'will get paddle 102');
  await desk.type('\n');
  await expectCount(desk.dialog, 1);
  await room.expectGuests('paddle', ['101', '102']);
  await desk.press('Save');
  await desk.press(words.movePaddle);
  await room.expectGuests('paddle', ['102', '101']);
});

scenario('the desk is told at once that a new guest must wait for an upgrade', async (room, words) => {
  const desk = await room.visit('Cleo', 'clerk', room.at('guests'));
  let attempts = 0;
  await desk.page.route('**/api/accounts', (route) => {
    if (route.request().method() !== 'POST') return route.fallback();
    attempts += 1;
    if (attempts > 1) return route.fallback();
    return route.fulfill({
      status: 503, headers: { 'Gavel-Error': 'not_upgraded', 'Retry-After': '60' },
      json: { error: 'not all nodes are upgraded', code: 'not_upgraded' },
    });
  });
  await desk.press(words.add);
  await desk.fill({ name: 'Ann' });
  await desk.press(words.add, desk.dialog);
  await desk.shows('dialog', 'The servers are being upgraded, so nothing was saved');
  assert.equal(attempts, 1);
  await desk.confirm(words.add);
  await room.expectGuests('name', ['Ann']);
});

scenario('many guests get paddles, slips and invitations at once', async (room, words, mails) => {
  const [zoe] = [await room.list('Zoe'), await room.list('Ann'),
    await room.list('Bob', { paddle: '2' })];
  await room.operator.request('PUT', `/api/accounts/${zoe.number}/email`,
    { email: 'zoe@example.org' });
  const desk = await room.visit('Cleo', 'clerk', room.at('guests'));
  await desk.press(words.chooseAll);
  await desk.press(words.change);
  await desk.dialog.getByRole('combobox').selectOption('paddle');
  await desk.fill({ paddle: '1' });
  await desk.confirm('Save');
  await room.expectGuests('paddle', ['3', '1', '2']);
  await desk.shows('.guests-page', '2 guests were changed');
  await desk.inspect('guests-chosen');
  await desk.press(words.print);
  await desk.shows('.cards', '1', 'Ann', '2', 'Bob', '3', 'Zoe');
  await desk.press(words.invite);
  await desk.shows('dialog', 'Invite 1 guest', '2 guests have no e-mail address');
  await desk.confirm(words.invite);
  await mails.match('zoe@example.org', /Your paddle is 3/, 40_000 * SLOWNESS);
  await desk.shows('.guest-table', words.invited);

  await desk.fill({ search: 'zoe@' });
  await expectCount(desk.part('.guest-table tbody tr'), 1);
  await desk.press('Check in: Zoe (Paddle 3)');
  await room.expectGuests('checked_in', [true, false, false]);
}, { withMail: true });

async function inviteZoe(room, words) {
  const zoe = await room.list('Zoe');
  await room.operator.request('PUT', `/api/accounts/${zoe.number}/email`,
    { email: 'zoe@example.org' });
  const desk = await room.visit('Cleo', 'clerk', room.at('guests'));
  await desk.press(words.chooseAll);
  await desk.press(words.invite);
  await desk.press(words.invite, desk.dialog);
  return desk;
}

scenario('an invitation that the mail server refuses is not delivered', async (room, words, mails) => {
  room.server.allowFault(/refuses a mail: 552/, 'the server refuses every mail');
  await mails.start({ refuses: true });
  const desk = await inviteZoe(room, words);
  await desk.shows('.guest-table', room.texts.mails.notDelivered);
  assert.ok(!(await desk.part('.guest-table').textContent()).includes(words.invited));
}, { withMail: true });

scenario('nobody is invited while the links would lead to localhost', async (room, words) => {
  const desk = await inviteZoe(room, words);
  await desk.shows('dialog', words.localAddress);
  await room.expectGuests('invited', [false]);
}, { withMail: true, url: 'http://localhost:8080' });

scenario('an operator corrects an address, and mails follow the guest’s language', async (
  room, words, mails,
) => {
  const ann = await room.list('Ann', { paddle: '101' });
  const desk = await room.visit('Oskar', 'operator', room.at('guests'));
  const invitationTo = (address) => mails.link(address, 'in', 'Your invitation');
  await desk.press('Ann');
  await desk.fill({ email: 'anne@example.org' });
  await desk.confirm('Save');
  await room.api('PATCH', 'guests', { guests: [{ account: ann.number, invite: true }] });
  const wrongLink = await invitationTo('anne@example.org');
  await desk.page.reload();

  await desk.press('Ann');
  await desk.shows('dialog', room.texts.emails.fromDesk);
  await desk.inspect('guest-email');
  await desk.fill({ email: 'ann@example.org' });
  await desk.press('Save');
  await desk.shows('dialog:last-of-type', 'ann@example.org replaces anne@example.org',
    room.texts.emails.sendsInvitation);
  await desk.confirm(room.texts.emails.correct);
  await room.expectGuests('email', ['ann@example.org']);
  await assert.rejects(Account.join(room.server, wrongLink), /410/);

  const guest = await room.visit('', null, await invitationTo('ann@example.org'));
  await guest.part('form .button-primary').click();
  await eventually(async () => assert.ok(
    (await guest.page.evaluate(async () => (await fetch('api/me')).json())).account));
  const stored = guest.page.waitForResponse((answer) => answer.request().method() === 'PATCH');
  await guest.page.getByLabel('Language', { exact: true }).selectOption('Français');
  await stored;
  await room.api('POST', `invoices/${ann.number}/lines`, { kind: 'donation', amount: 50 });
  await room.api('POST', `invoices/${ann.number}/payments`, { amount: 50, method: 'cash' });
  await mails.match('ann@example.org', /Reçu/i, 40_000 * SLOWNESS);
  assert.equal(mails.subjects('anne@example.org').length, 1);
}, { withMail: true });

scenario('a corrected address takes the guest’s dead slip off the page', async (room) => {
  const desk = await room.visit('Oskar', 'operator', room.at('guests'));
  await desk.press('Add a guest');
  await desk.fill({ name: 'Gina', email: 'gnia@example.org', limit: '100' });
  await desk.confirm('Add a guest');
  const print = desk.page.getByRole('button', { name: 'Print', exact: true });
  await expectCount(print, 1);
  await desk.press('Gina');
  await desk.fill({ email: 'gina@example.org' });
  await desk.press('Save');
  await desk.confirm(room.texts.emails.correct);
  await expectCount(print, 0);
}, { withMail: true });

scenario('under People, each address of a merged guest has a field', async (room) => {
  const [ann, twin] = [await room.list('Ann'), await room.list('Anne')];
  const ask = (method, { number }, path, body) => (
    room.operator.request(method, `/api/accounts/${number}${path}`, body));
  await ask('PUT', ann, '/email', { email: 'ann@example.org' });
  await ask('PUT', twin, '/email', { email: 'anne@example.org' });
  await ask('POST', twin, '/merge', { into: ann.number });
  const desk = await room.visit('Oskar', 'operator', '#/operators/people');
  await desk.part(`[name="account-${ann.number}"]`).click();
  await desk.fill({ [`email_${twin.number}`]: 'ann@example.org' });
  await desk.inspect('merged-emails');
  await desk.press('Save');
  await desk.press(room.texts.emails.correct);
  await desk.shows('dialog .form-status', 'Saved');
  assert.equal((await ask('GET', twin, '')).account.email, 'ann@example.org');
});

scenario('a paddle takes one request, and one off the list a question', async (room, words) => {
  await room.list('Ann', { paddle: '101' });
  const regular = await room.seat('Rita', '77');
  const lot = await room.lot('Vase');
  await room.api('POST', 'open', {});
  const desk = await room.visit('Cleo', 'clerk', room.at('desk'));
  const asked = [];
  desk.page.on('request', (request) => {
    if (/\/accounts\?(?!numbers)|\/guests\?paddle/.test(request.url())) asked.push(request.url());
  });
  const enter = async (bidder, amount) => {
    await desk.fill({ lot: '1', bidder, amount });
    await desk.type('\n');
  };
  await enter('101', '20');
  await desk.shows('.desk-entries', 'Ann (Paddle 101)');
  assert.equal(asked.length, 1, String(asked));
  await enter('77', '30');
  await desk.shows('dialog', 'not on the guest list', 'Rita');
  await desk.confirm(words.useAccount({ name: 'Rita' }));
  await eventually(async () => {
    assert.equal((await room.server.auction(lot.id)).highest_bidder, `#${regular.number}`);
  });
});

scenario('the room sees the paddle, or "Online", and never the account', async (room) => {
  const lot = await room.lot('Vase');
  await room.api('POST', 'open', {});
  const phone = await room.visit('Ann', 'bidder', '#/account', 0);
  await room.api('PATCH', 'guests',
    { guests: [{ account: phone.number, paddle: '101', limit: 50 }] });
  await phone.go(`#/auctions/${lot.id}`);
  await phone.page.reload();
  await phone.page.getByRole('button', { name: /^Bid / }).first().click();
  await phone.shows('#account', 'Ann', '101');
  await phone.shows('.bid-bidder', 'Ann (Paddle 101)');
  await phone.page.context().clearCookies();
  await (await room.operator.invite('Bob', null)).placeBid(lot.id, 40);
  await phone.page.reload();
  await eventually(async () => {
    assert.deepEqual(await phone.part('.bid-bidder').allInnerTexts(), ['Online', 'Paddle 101']);
  });
});

scenario('a rehearsal has the guest list with its paddles', async (room) => {
  await room.list('Ann', { paddle: '101', table: '6', limit: 70 });
  await room.lot('Vase');
  const desk = await room.visit('Otto', 'operator', room.at(''));
  await desk.chooseMore(room.texts.staff.rehearse);
  await desk.confirm(room.texts.staff.makeCopy);
  room.sale = (await room.operator.request('GET', '/api/sales')).sales.at(-1);
  const { guests: [{ paddle, table, limit }] } = await room.api('GET', 'guests');
  assert.deepEqual([room.sale.rehearsal, paddle, table, limit], [true, '101', '6', 70]);
});

scenario('the desk sees one bidder in two merged accounts', async (room) => {
  const [bob, twin, ann] = [await room.list('Bob'), await room.list('A. Reed'),
    await room.list('Ann')];
  const lot = await room.lot('Dinner');
  await room.api('POST', 'open', {});
  for (const [i, guest] of [bob, ann, twin].entries()) await guest.placeBid(lot.id, 20 + 10 * i);
  await room.operator.request('POST', `/api/accounts/${twin.number}/merge`, { into: ann.number });
  const office = await room.visit('Otto', 'operator', '#/operators/desk');
  const form = office.part('#desk-form');
  for (const [label, text] of [['Lot', '1'], ['Bidder', `#${ann.number}`], ['Amount', '50']]) {
    await form.getByLabel(label).fill(text);
  }
  await office.type('\n');
  await office.shows('#desk-form',
    room.texts.bid.leads({ name: `Ann #${ann.number}`, price: '€50.00' }));

  await room.api('POST', 'close', {});
  await office.go(`#/auctions/${lot.id}`);
  await office.press(room.texts.copies.title);
  await office.shows('.copy-bidders', 'Bob');
  await expectCount(office.part('.copy-bidders li'), 1);
  await office.page.keyboard.press('Escape');
  await office.press('Award the lot');
  await expectValue(office.dialog.getByLabel('Price'), '20.00');
});

scenario('the other bidders of a sold lot are sold or offered copies', async (room) => {
  const [ann, bob] = [await room.list('Ann', { paddle: '101' }),
    await room.list('Bob', { paddle: '102' })];
  const cy = await room.visit('Cy', 'bidder', '#/account');
  cy.placeBid = (id, amount) => room.operator.request('POST', `/api/auctions/${id}/bid`,
    { bidder: `#${cy.number}`, amount });
  await room.api('PATCH', 'guests', { guests: [{ account: cy.number, paddle: '103' }] });
  const lot = await room.lot('Dinner');
  await room.api('POST', 'open', {});
  for (const [i, guest] of [cy, bob, cy, bob, ann].entries()) await guest.placeBid(lot.id,
    20 + 10 * i);
  await room.api('POST', 'close', {});
  const desk = await room.visit('Cleo', 'clerk', `#/auctions/${lot.id}`);
  await desk.press(room.texts.copies.title);
  await desk.shows('.copy-bidders', 'Bob (Paddle 102): €50.00', 'Cy (Paddle 103): €40.00');
  await desk.inspect('copies');
  await desk.press('Sell now: Bob (Paddle 102)');
  await desk.shows('.copy-bidders', 'Sold as lot 1A');
  await desk.shows('dialog .form-status', 'Sold as lot 1A'); // until then it takes no other press
  await desk.press('Offer: Cy (Paddle 103)');
  await desk.shows('.copy-bidders', 'Offered as lot 1B');
  await desk.page.reload();
  await desk.press(room.texts.copies.title);
  await desk.shows('.copy-bidders', 'Sold as lot 1A', 'Offered as lot 1B');
  await cy.go('#/mine/purchases');
  await cy.part('.lot-offer').getByRole('button').first().click();
  await cy.dialog.getByRole('button').last().click();
  await expectCount(cy.part('.lot-offer'), 0);
  const { invoices } = await room.api('GET', 'invoices');
  assert.deepEqual(invoices.map(({ total }) => total), [60, 50, 40]);

  const office = await room.visit('Otto', 'operator', room.at(''));
  await office.chooseMore(room.texts.staff.copy);
  await office.confirm(room.texts.staff.makeCopy);
  assert.equal((await room.operator.request('GET', '/api/sales')).sales.at(-1).lot_count, 1);
});

scenario('the page asks before a cheap copy, and before a debtor is deleted', async (room) => {
  const [ann, bob] = [await room.list('Ann'), await room.list('Bob', { paddle: '102' })];
  const lot = await room.operator.createAuction({
    name: 'Dinner', starting_bid: 10, reserve: 500, sale_id: room.sale.id,
  });
  await room.api('POST', 'open', {});
  const { item } = await room.api('POST', 'items', { name: 'Seat', price: 25, admits: true });
  await room.api('POST', `items/${item.id}/orders`, { bidder: `#${bob.number}`, quantity: 2 });
  await bob.placeBid(lot.id, 100);
  await ann.placeBid(lot.id, 600);
  await room.operator.request('POST', `/api/auctions/${lot.id}/close`, {});
  const desk = await room.visit('Cleo', 'clerk', `#/auctions/${lot.id}`);
  await desk.press(room.texts.copies.title);
  for (const answer of ['Cancel', 'Use this price']) {
    await desk.press('Sell now: Bob (Paddle 102)');
    await desk.shows('dialog:last-of-type', '€100.00 may be below it');
    await expectCount(desk.page.getByText(room.texts.shell.sending), 0);
    await desk.press(answer);
  }
  await desk.shows('.copy-bidders', 'Sold as lot 1A');

  const office = await room.visit('Otto', 'operator', '#/operators/people');
  await office.page.getByRole('row', { name: /Bob/ }).getByRole('button').click();
  await office.press('Delete');
  await office.shows('dialog:last-of-type', 'still owes €150.00', 'holds 2 tickets');
  await office.inspect('delete-debtor');
  await office.press('Delete anyway');
  await room.expectGuests('state', ['active', 'deleted']);

  const { accounts } = await room.operator.request('POST', '/api/accounts', { count: 40 });
  const guests = accounts.map(({ number }) => ({ account: number, limit: 5000 }));
  await room.api('PATCH', 'guests', { guests });
  await eventually(async () => {
    const { rows } = await room.operator.request('GET', '/api/audit');
    assert.ok(rows.some(({ change }) => change?.guests?.length === guests.length));
  });
  await office.go('#/operators/audit');
  await office.part('.audit-change summary').click();
  await office.shows('details.audit-change', JSON.stringify(guests.at(-1)));
  await office.inspect('audit-list');
});
