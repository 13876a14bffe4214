// A stranger with a phone: from the shared link through the mailed code to her ticket, the door and
// her first bid, and what can go wrong on the way.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';

import { eventually, expectCount } from '../harness/expect.mjs';
import { PHONE } from '../harness/inspection.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';
import { startFakeStripe } from '../servers/fake_stripe.mjs';
import { MailServer } from '../servers/mail_server.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

/** @typedef {Awaited<ReturnType<GalaRoom['visit']>>} Visitor */

/**
 * @param {import('node:test').TestContext} t
 * @param {Record<string, string>} environment
 */
async function openGala(t, environment) {
  const room = await GalaRoom.open(t, browser(), 'en-GB', environment);
  const { id } = room.sale;
  const edit = (/** @type {object} */ fields) => (
    room.operator.request('PATCH', `/api/sales/${id}`, fields));
  await edit({
    name: 'Winter Gala', place: 'The Great Hall', starts_at: Date.UTC(2038, 1, 7, 1) / 1_000,
    time_zone: 'America/Chicago', capacity: 120, guest_limit: 500, tickets_approve: true,
    seat_question: { text: 'Meal', choices: ['Fish', 'Vegetarian'] },
  });
  for (const ticket of [{ name: 'Dinner', price: 37.5, tax_percent: 20 },
    { name: 'Child', price: 0 }, { name: 'Table of eight', price: 320, seats: 8, stock: 3 }]) {
    await room.api('POST', 'items', { ...ticket, admits: true });
  }
  await room.api('POST', 'items', { name: 'A new library', levels: [25] });
  const lot = await room.operator.createAuction(
    { sale_id: id, name: 'Quilt', starting_bid: 100, increments: 10 });
  await room.api('POST', 'open', {});
  const phone = async (/** @type {string} */ address) => {
    const visitor = await room.visit(null, null, address);
    await visitor.page.setViewportSize(PHONE);
    return visitor;
  };
  return Object.assign(room, { edit, lot, phone, form: `#/sales/${id}/tickets` });
}

/** @typedef {Awaited<ReturnType<typeof openGala>>} Gala */

/**
 * Sam opens the shared link, and chooses two dinners. The page counts her presses.
 * @param {Gala} gala
 */
async function chooseTickets(gala) {
  const sam = Object.assign(await gala.phone(`sales/${gala.sale.id}`), { presses: 0 });
  await sam.page.exposeFunction('countPress', () => { sam.presses += 1; });
  await sam.page.evaluate(() => addEventListener('pointerdown', () => window.countPress()));
  await sam.follow('Buy tickets');
  await sam.press('One more: Dinner');
  await sam.press('One more: Dinner');
  await sam.fill({ name: 'Sam Nair', email: 'sam@example.org' });
  return sam;
}

/** @param {Visitor} sam */
async function nameCompanion(sam) {
  const meals = sam.part('.seat-question').getByLabel('Meal');
  await meals.nth(0).selectOption('Fish');
  await meals.nth(1).selectOption('Vegetarian');
  await expectCount(sam.part('.seat-question [data-outcome="done"]'), 2);
  await sam.press('Add: seat 2');
  await sam.fill({ name: '<b>Priya</b>' });
  await sam.confirm('Save');
  await sam.page.reload();
  await sam.shows('.ticket-rows', 'Sam Nair', '<b>Priya</b>');
  assert.deepEqual(await meals.evaluateAll((all) => all.map(({ value }) => value)),
    ['Fish', 'Vegetarian']);
}

/**
 * A clerk's phone reads the code from a picture of the ticket.
 * @param {Gala} gala
 * @param {Visitor} sam
 */
async function scanAndAdmit(gala, sam) {
  // After a reload, the page returns to where she was until she gives some input.
  await sam.page.keyboard.press('Shift');
  await sam.page.evaluate(() => window.scrollTo(0, 0));
  const input = await sam.part('.ticket-card').screenshot();
  const address = String(execFileSync('zbarimg', ['-q', '--raw', '--nodbus', 'png:-'], { input }));
  const clerk = await gala.visit('Cleo', 'clerk', new URL(address).hash);
  await clerk.page.setViewportSize(PHONE);
  await clerk.shows('main', 'Sam Nair', '<b>Priya</b>');
  await clerk.part('.door-admit').click();
  return clerk;
}

/**
 * @param {Gala} gala
 * @param {Visitor} sam
 */
async function bidAfterArrival(gala, sam) {
  await eventually(async () => assert.equal((await gala.api('GET', 'seats')).counts.arrived, 2));
  await sam.follow('See the lots');
  await sam.page.getByRole('link', { name: 'Quilt' }).click();
  await sam.part('.bid-main button.guarded').click();
  await sam.shows('main', 'You lead');
}

test('in a house with card payments', async (t) => {
  const [fake, mails] = await Promise.all([startFakeStripe(), MailServer.launch()]);
  const gala = await openGala(t, { ...fake.env, MAIL_URL: mails.url });
  t.after(() => Promise.all([fake.close(), mails.close()]));

  await t.test('a stranger pays after five presses, is checked in, and bids', async () => {
    const sam = await chooseTickets(gala);
    await sam.shows('.order-view', '6 February', '19:00', '€45', 'Free', '€320 · 8 seats · 3 left',
      '120 seats are left', 'up to €500');
    await sam.page.getByRole('checkbox', { name: 'Keep my card', checked: false }).click();
    await sam.press('Buy 2 tickets for €90');
    await sam.shows('.code-screen', 'sam@example.org', 'Then you pay €90 by card');
    await sam.inspect('ticket-code');
    await sam.type(await mails.code('sam@example.org'));
    await sam.shows('h1', '9000 eur');
    assert.equal(sam.presses, 5);
    await sam.press('Pay');
    await sam.shows('.ticket-view', 'See you there, Sam', '6 February', '19:00', 'The Great Hall',
      'Total: €90', '2 seats, paid', 'Hill School, 1 Mill Lane');
    await nameCompanion(sam);
    const calendar = await sam.page.getByRole('link', { name: 'Add to calendar' })
      .evaluate(async ({ href }) => (await fetch(href)).text());
    assert.match(calendar, /SUMMARY:Winter Gala/);
    await scanAndAdmit(gala, sam);
    await bidAfterArrival(gala, sam);
    await sam.page.goBack(); // on a phone, a lot's page has no tabs
    for (const tab of ['Event', 'My lots']) {
      await sam.follow(tab);
      await sam.follow('Your ticket');
      await sam.shows('.ticket-rows', 'Checked in');
    }
    await sam.go('#/account');
    await sam.shows('.narrow-view', '•••• 4242', 'agreed to up to €500');
  });

  await t.test('the link fills the form in another browser, and buys nothing', async () => {
    const first = await gala.phone(`${gala.form}?q1=1&q2=1`);
    await first.fill({ name: 'Zoë & Al?', email: 'zoe@example.org' });
    await first.page.getByLabel('Keep my card').check();
    await first.press('Buy 2 tickets for €45');
    for (let guess = 1; guess <= 6; guess += 1) {
      await first.part('.code-screen:not([aria-busy="true"])').waitFor();
      if (await first.part('[name="code"]').count()) await first.fill({ code: `0000000${guess}` });
    }
    await first.shows('.code-screen', 'Open the link in your mail');
    const zoe = await gala.phone(await mails.link('zoe@example.org', 'in', ''));
    const pages = fake.sessions.length;
    await zoe.press('Join');
    await zoe.page.getByRole('checkbox', { name: 'Keep my card', checked: false }).waitFor();
    assert.equal(fake.sessions.length, pages);
    await zoe.press('Buy 2 tickets for €45');
    await zoe.shows('h1', '4500 eur');
    await zoe.page.goBack();
    await zoe.shows('.held-order', 'Your order of €45 is not paid yet');
    await zoe.shows('#account', 'Zoë & Al?');
    await zoe.go(gala.form);
    await zoe.shows('.order-view', 'Pay or cancel it first');
    await expectCount(zoe.part('.order-view form'), 0);
    await zoe.go(`#/sales/${gala.sale.id}/ticket`);
    await zoe.shows('.ticket-view h2', 'Your ticket');
    await zoe.press('Cancel the order');
    await zoe.shows('.ticket-view', 'cancelled', 'You have no ticket', 'Buy tickets');
  });

  await t.test('a giver must give her name, and can correct the address and the code', async () => {
    const gil = await gala.phone(`#/sales/${gala.sale.id}/give`);
    await gil.press('€25');
    await gil.fill({ email: 'gli@example.org' });
    await gil.press('Give €25');
    await gil.shows('.order-view', 'Write your name');
    await gil.fill({ name: 'Gil' });
    await gil.press('Give €25');
    await gil.shows('.code-screen', 'gli@example.org');
    await gil.page.goBack();
    await gil.press('Give €25');
    await gil.press('Change');
    await gil.fill({ email: 'gil@example.org' });
    await gil.press('Give €25');
    const outdated = await mails.code('gil@example.org');
    await gil.press('Send it again');
    await gil.shows('.code-screen', 'Use the newest mail');
    await gil.page.reload();
    await gil.fill({ code: outdated });
    await gil.shows('.code-screen', 'That is not the code');
    await gil.fill({ code: `Your code is ${await mails.code('gil@example.org', 2)}.` });
    await gil.press('Pay');
    await gil.shows('.items-view', 'You have paid for: A new library');
  });

  await t.test('a guest whose table has gone meanwhile takes the last seat, for free', async () => {
    const tom = await gala.phone(`${gala.form}?q3=1`);
    await tom.fill({ name: 'Tom', email: 'tom@example.org' });
    await tom.press('Buy 1 ticket for €320');
    await gala.edit({ capacity: 3 });
    await tom.fill({ code: await mails.code('tom@example.org') });
    await tom.shows('.order-view', 'Sold out', '1 seat is left', 'nothing was bought');
    await tom.press('One fewer: Table of eight');
    await tom.press('One more: Child');
    await tom.press('Get 1 free ticket');
    await tom.shows('.ticket-card', '1 seat');
    await tom.follow('Event');
    await tom.shows('.event-side', 'Your ticket', 'No tickets are on sale');
    await expectCount(tom.page.getByRole('link', { name: 'Buy tickets' }), 0);
  });

  await t.test('a rehearsal offers a test card, and a voided ticket loses its code', async () => {
    const { sale } = await gala.operator.request('POST', '/api/sales',
      { name: 'Trial', currency: 'EUR', rehearsal: true });
    const items = `/api/sales/${sale.id}/items`;
    await gala.operator.request('POST', items,
      { name: 'Dinner', price: 45, admits: true, available_in_preview: true });
    const ann = await gala.visit('Ann', 'bidder', `#/sales/${sale.id}/tickets`, 100);
    await ann.shows('.order-view', 'you pay €45 by card', 'A rehearsal never charges a real card');
    await ann.page.getByLabel('Pay now by card').uncheck();
    await ann.press('Buy 1 ticket for €45');
    await ann.shows('.ticket-card', gala.texts.sales.rehearsal({ name: 'Trial' }));
    await gala.operator.request('DELETE', `${items}/1/orders/1`);
    await ann.page.reload();
    await ann.shows('.ticket-view', 'no longer valid');
    await expectCount(ann.part('.qr-code'), 0);
  });
  assert.deepEqual(gala.problems.filter((one) => !one.includes(`${fake.url}/pay/`)), []);
});

test('in a house without card payments', async (t) => {
  const mails = await MailServer.launch();
  const gala = await openGala(t, { MAIL_URL: mails.url });
  t.after(() => mails.close());
  await gala.edit({ pay_at_door: true });

  await t.test('a stranger orders with four presses, pays at the door, and bids', async () => {
    const sam = await chooseTickets(gala);
    await sam.shows('.order-view', 'You pay €90 at the door');
    await sam.press('Buy 2 tickets for €90');
    await sam.fill({ code: await mails.code('sam@example.org') });
    await sam.shows('.ticket-view', '2 seats, payment due', 'You can pay at the door');
    assert.equal(sam.presses, 4);
    await nameCompanion(sam);
    const clerk = await scanAndAdmit(gala, sam);
    await clerk.part('dialog [type="submit"]').click();
    await bidAfterArrival(gala, sam);
  });

  await t.test('another browser shows her ticket after a code, and its later changes', async () => {
    const sam = await gala.phone(`#/sales/${gala.sale.id}/ticket`);
    await sam.fill({ email: 'sam@example.org' });
    await sam.press('Continue');
    await sam.fill({ code: await mails.code('sam@example.org', 2) });
    await sam.shows('.ticket-card', '2 seats, paid');
    await gala.edit({ place: 'The Gym', capacity: 12 });
    await sam.shows('.ticket-card', 'The Gym');
    await sam.go(`#/sales/${gala.sale.id}/give?first=tickets`);
    await sam.shows('.item-cards', 'Table of eight', '1 left');
    await sam.go(`${gala.form}?q1=1`);
    await sam.press('Buy 1 ticket for €45');
    await sam.shows('.ticket-view', 'Total: €135', '€45 is still to pay');
    await expectCount(sam.part('.ticket-rows li').filter({ hasText: 'To pay' }), 1);
  });
  assert.deepEqual(gala.problems, []);
});

test('without a mail server, a sign-in slip leads back to the form', async (t) => {
  const gala = await openGala(t, {});
  const ann = await gala.phone(gala.form);
  await ann.shows('.order-view', '€45', 'You need a personal link');
  await ann.follow('Sign in to continue');
  const [{ link }] = await gala.operator.makeCards(1, 100);
  await ann.go(new URL(link).hash);
  await ann.fill({ name: 'Ann' });
  await ann.press('Join');
  await ann.press('One more: Dinner');
  await ann.press('Buy 1 ticket for €45');
  await ann.shows('.ticket-card', '1 seat, payment due');
  assert.deepEqual(gala.problems, []);
});

test('without accounts, a name is enough', async (t) => {
  const gala = await openGala(t, { ACCESS: 'open' });
  const ann = await gala.phone(`${gala.form}?q1=2`);
  await ann.fill({ name: 'Ann' });
  await ann.press('Buy 2 tickets for €90');
  await ann.shows('.item-cards', 'You have bought 2 for €90');
  assert.deepEqual(gala.problems, []);
});
