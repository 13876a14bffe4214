// Preparing a sale that is months away: its slips, its rehearsal, and where its helpers land. The
// cases share one sale, and run in order.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { laterExpiry } from '../../../frontend/static/views/staff/print/slip_expiry.js';
import { expectCount } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });
const DAY = 86_400;

test('a slip lasts 30 days beyond the last time of its sale, and less than 366 days', () => {
  const now = 20_000.5 * DAY;
  const daysFor = (sale) => (laterExpiry(sale, now) - now) / DAY;
  assert.equal(daysFor({ starts_at: now + 74 * DAY, closes_at: now + 80 * DAY }), 110);
  assert.equal(daysFor({ opens_at: now + 400 * DAY }), 364.5);
  for (const sale of [null, {}, { closes_at: now - DAY }]) {
    assert.equal(laterExpiry(sale, now), undefined);
  }
});

test('a gala in 74 days', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB', {}, { movableClock: true });
  const { operator } = room;
  const at = (key, { id } = room.sale) => `#/operators/sales/${id}/${key}`;
  const begin = Math.round(Date.now() / 1_000) + 74 * DAY;
  const end = begin + 4 * 3_600;
  await operator.request('PATCH', `/api/sales/${room.sale.id}`,
    { starts_at: begin, closes_at: end, guest_limit: 3_000, pay_at_door: true, capacity: 20 });
  await room.api('POST', 'items',
    { name: 'Dinner', price: 50, admits: true, available_in_preview: true });
  const [zola, adams, moss] = [await operator.invite('Ann Zola', 100),
    await operator.invite('Zoe Adams', 100), await operator.invite('Bob Moss', 100)];
  await room.api('PATCH', 'guests', { guests: [
    { account: zola.number, paddle: '1', coming: true, party_size: 6 },
    { account: adams.number, paddle: '2' }, { account: moss.number, paddle: '3', party_size: 2 },
  ] });
  await room.api('POST', 'items/1/orders', { bidder: `#${adams.number}`, quantity: 10 });
  const otto = await room.visit('Otto', 'operator', at('cards'));
  const links = [];
  const keepLinks = async () => links.push(...await otto.part('.guest-card-link').allInnerTexts());

  await t.test('slips state a day after it, and come in the order of the surnames', async () => {
    const day = new Date((end + 29 * DAY) * 1_000).toLocaleDateString('en-GB', { dateStyle: 'medium' });
    await otto.press('Make slips for the guest list');
    await otto.shows('.cards', 'Zoe Adams', `Scan it by ${day}`, 'Bob Moss', 'Ann Zola');
    await keepLinks();
    await otto.fill({ count: '2' });
    await otto.press('Make slips');
    await expectCount(otto.part('.guest-card'), 2);
    await keepLinks();
    await otto.go(at('guests'));
    await otto.press('Add a guest');
    await otto.fill({ name: 'Ida Lund' });
    await otto.type('\n');
    await otto.shows('.cards', 'Ida Lund', `Scan it by ${day}`);
    await keepLinks();
  });

  await t.test('its rehearsal expects the same parties', async () => {
    const partiesOf = async ({ id }) => {
      const { counts, parties } = await operator.request('GET', `/api/sales/${id}/door`);
      return [counts.coming, ...parties.map(({ name, seats, coming_without_seat: others = 0 }) => (
        `${name}: ${seats.length + others}`))];
    };
    const real = await partiesOf(room.sale);
    await otto.go(at(''));
    await otto.chooseMore('Rehearse');
    await otto.confirm('Make the copy');
    await otto.shows('h2', 'Rehearsal');
    const { sales } = await operator.request('GET', '/api/sales');
    assert.deepEqual(await partiesOf(sales.find(({ rehearsal }) => rehearsal)), real);
    assert.ok(real[0] >= 16);
  });

  await t.test('a helper lands in it, although next year’s copy is newer', async () => {
    await operator.request('POST', '/api/sales',
      { name: 'Next year', currency: 'EUR', listed: false, closes_at: end + 250 * DAY });
    const cleo = await room.visit('Cleo', 'clerk', '#/operators/door');
    await cleo.part('.door-count').waitFor();
    await cleo.page.waitForURL(new RegExp(`/sales/${room.sale.id}/door$`));
  });

  await t.test('the slip of a walk-in who pays later has her present paddle and limit', async () => {
    await otto.go(at('door'));
    await otto.press('Add a walk-in');
    await otto.fill({ name: 'Wanda Ford' });
    await otto.press('Check in');
    await otto.shows('dialog', 'Take €50.00 and check in');
    await otto.confirm('Cancel');
    await otto.shows('.cards', 'No paddle yet', 'Wanda Ford');
    await otto.press('Check in 1 person');
    await otto.confirm('Take €50.00 and check in');
    await otto.shows('.door-search', 'Paddle 6');
    await otto.shows('.cards', '6', 'Wanda Ford', 'up to €3,000');
  });

  assert.deepEqual(room.problems, []);

  await t.test('all kinds of slips work on its day', async () => {
    await Promise.all(browser().contexts().flatMap((one) => one.pages()).map((one) => one.close()));
    await room.server.end('SIGTERM');
    await room.server.advanceClock(74 * DAY);
    await room.server.start();
    const statuses = await Promise.all(links.map(async (link) => (
      await fetch(`${room.server.dashboardUrl}api/sign_in/check`, {
        method: 'POST', headers: { 'Content-Type': 'application/json' },
        body: JSON.stringify({ link }),
      })).status));
    assert.deepEqual(statuses, Array(6).fill(204));
  });
});
