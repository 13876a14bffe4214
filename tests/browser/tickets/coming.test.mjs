// Tests how the pages count invited guests and ticket holders, which mails these guests receive, and
// when tickets stop being offered. The cases share one sale, and run in order.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { localTimeOf } from '../../../frontend/static/format/dates.js';
import { eventually, expectCount, expectValue } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';
import { MailServer } from '../servers/mail_server.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });
const [HOUR, DAY] = [3_600, 86_400];

test('who is coming', async (t) => {
  const mails = await MailServer.launch();
  const room = await GalaRoom.open(t, browser(), 'en-GB',
    { MAIL_URL: mails.url, PUBLIC_URL: 'http://auction.lan:8080' });
  t.after(() => mails.close());
  const { id } = room.sale;
  const edit = (fields) => room.operator.request('PATCH', `/api/sales/${id}`, fields);
  const at = (key) => `#/operators/sales/${id}/${key}`;
  const guest = async (q) => (await room.api('GET', `guests?q=${q}`)).guests[0];
  const ticketsTo = (address) => mails.texts(address).filter((text) => text.includes('Seats: '));
  await edit({ capacity: 10, guest_limit: 500, pay_at_door: true, seat_question: { text: 'Meal' } });
  await room.api('POST', 'items',
    { name: 'Dinner', price: 50, admits: true, available_in_preview: true });
  const desk = await room.visit('Otto', 'operator', at('guest_import'));

  await t.test('the import asks which answers mean yes, and saves tables and parties', async () => {
    const text = 'Name,Email,Party size,RSVP\nTable 1,,,\nÉric Zola,e@example.org,3,Gladly\n'
      + 'Søren Bjørk,s@example.org,2,Not sure\nTable 2,,,\nMr. Bob Adams,b@example.org,,Not sure';
    await desk.page.getByLabel('Choose files')
      .setInputFiles({ name: 'list.csv', mimeType: 'text/csv', buffer: Buffer.from(text) });
    await desk.page.getByLabel('Gladly (1)').check();
    await desk.page.getByLabel('Also save the 2 guests with a warning').check();
    await desk.shows('.import-table', 'Éric Zola', '1', '3', 'Coming without a ticket', 'Søren');
    await desk.inspect('import-answers');
    await desk.press('Save 3 guests');
    await desk.shows('.import-form', '3 of 3 guests are saved.');
    const { table, party_size: size, coming, email } = await guest('zola');
    assert.deepEqual([table, size, coming, email], ['1', 3, true, 'e@example.org']);
  });

  await t.test('the door counts the marked party, and finds a name in plain letters', async () => {
    await desk.go(at('door'));
    await desk.shows('.door-count', '0 of 3');
    await desk.fill({ search: 'soren bjork' });
    await desk.shows('.door-party', 'Søren Bjørk', 'No ticket');
    await desk.fill({ search: 'zola' });
    await desk.press('Check in 3 people');
    await desk.shows('.door-count', '3 of 3');
    await desk.go(at('guests'));
    await desk.press('Søren Bjørk');
    await desk.dialog.getByLabel('Coming without a ticket').check();
    await desk.confirm('Save');
    await desk.shows('.guest-counts', '5 people, 3 are here');
  });

  await t.test('a walk-in gets her ticket after she has paid, with no request to pay', async () => {
    await desk.go(at('door'));
    await desk.press('Add a walk-in');
    await desk.fill({ name: 'Ida Lund', email: 'ida@example.ogr' });
    await desk.press('Check in');
    await desk.shows('dialog', 'Not paid');
    const written = await room.api('PATCH', 'guests',
      { guests: [{ account: (await guest('zola')).account, invite: true }] });
    await mails.match(written.guests[0].email, /invites you/); // a mail to her would come first
    await desk.confirm('Take €50.00 and check in');
    await mails.match('ida@example.ogr', /This is paid/);
    await mails.match('ida@example.ogr', /has received €50.00/);
    assert.equal(mails.texts('ida@example.ogr').length, 2);
  });

  await t.test('her ticket follows a corrected address, and can be sent again', async () => {
    await desk.go(at('guests'));
    await desk.press('Ida Lund');
    await desk.part('dialog [name="email"]:not([readonly])').fill('ida@example.org');
    await desk.press('Save', desk.dialog);
    await desk.confirm('Correct the address');
    await eventually(() => assert.equal(ticketsTo('ida@example.org').length, 1));
    await desk.press('Select all');
    await desk.press('Send tickets again');
    await desk.shows('dialog', '1 guest gets a mail', '3 guests have no ticket');
    await desk.confirm('Send tickets again');
    await eventually(() => assert.equal(ticketsTo('ida@example.org').length, 2));
  });

  await t.test('a partner who orders with her address has the seat in his name', async () => {
    const tom = await room.visit(null, null, `#/sales/${id}/tickets?q1=2`);
    await tom.fill({ name: 'Aaron Abbot', email: 'b@example.org' });
    await tom.press('Buy 2 tickets for €100');
    await tom.shows('.code-screen', 'b@example.org');
    await tom.type(await mails.code('b@example.org'));
    await tom.shows('.ticket-view', 'See you there, Aaron Abbot');
    assert.equal((await room.api('GET', 'door?q=abbot')).parties[0].name, 'Mr. Bob Adams');
  });

  await t.test('the printed list is in the order of surnames, and feeds who is coming', async () => {
    await desk.go(at('guest_sheet'));
    await desk.shows('.guest-sheet', '8 people, 4 are here', 'No answer', '8', 'Aaron Abbot', 'Mr. Bob Adams',
      'Søren Bjørk', 'Ida Lund', 'Éric Zola');
  });

  await t.test('a ticket that the desk removes is cancelled by mail', async () => {
    await desk.go(at('checkout'));
    await desk.part('main input').first().fill('Ida Lund');
    await desk.type('\n');
    await desk.part('.bill-line').getByText('⋯').first().click();
    await desk.part('[aria-label^="Remove: "]').click();
    await desk.confirm('Remove');
    await mails.match('ida@example.org', /You no longer have a seat/);
  });

  await t.test('the forms propose both ends, and move them with the event', async () => {
    const start = 60 * Math.floor(Date.now() / 60_000) + 30 * DAY;
    const setStart = async (time) => {
      await desk.go(at('edit?show=page'));
      await desk.fill({ starts_at: localTimeOf(time) });
      await expectValue(desk.part('[name="ends_at"]'), localTimeOf(time + 5 * HOUR));
      await desk.press('Save');
      await desk.shows('.announcement', 'Saved');
    };
    await setStart(start);
    await desk.go(at('items'));
    await desk.press('Add a ticket');
    await desk.fill({ name: 'Late', price: '20' });
    await expectValue(desk.part('[name="on_sale_until"]'), localTimeOf(start));
    await desk.confirm('Save');
    await setStart(start + DAY);
    assert.equal((await room.api('GET', 'items/2')).item.on_sale_until, start + DAY);
    await room.api('DELETE', 'items/2');
  });

  await t.test('without an end, the page offers no ticket a day after the start', async () => {
    const now = Math.floor(Date.now() / 1_000);
    for (const [start, end, offers] of [[-HOUR, null, 1], [-3 * DAY, null, 0],
      [-3 * DAY, now + HOUR, 1], [-2 * HOUR, now - HOUR, 0]]) {
      await edit({ starts_at: now + start, ends_at: end });
      const stranger = await room.visit(null, null, `#/sales/${id}/event`);
      await stranger.shows('.event-intro', offers ? 'Buy tickets' : 'No tickets are on sale');
      await stranger.go(`#/sales/${id}/tickets`);
      await stranger.shows('.order-view', offers ? 'Dinner' : 'No tickets are on sale');
      await expectCount(stranger.part('.order-view form'), offers);
    }
  });
  assert.deepEqual(room.problems, []);
});
