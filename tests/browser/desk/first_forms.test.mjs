// What the forms of a new house and a new sale show first, and what they propose. The cases share one
// house, and run in order.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { localTimeOf } from '../../../frontend/static/format/dates.js';
import { eventually, expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });
const CONTROLS = '.house-form :is(input:not([type="file"], [type="radio"]), select, textarea)';

test('the first forms', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB');
  const get = (path) => room.operator.request('GET', `/api/${path}`);
  const olga = await room.visit('Olga', 'operator', '#/operators/house');
  const group = (title) => olga.part('.fold').filter({ hasText: title });
  const start = 60 * Math.floor(Date.now() / 60_000) + 30 * 86_400;
  let sale;

  await t.test('a folded group shows its values, and opens for a wrong one', async () => {
    await expectCount(olga.part(CONTROLS), 4);
    const summary = group('Payment and bank account').locator('summary');
    await expectText(summary, /Not set$/);
    await summary.click();
    await olga.fill({ iban: 'DE00' });
    await summary.click();
    await expectText(summary, /IBAN: DE00$/);
    await olga.press('Save');
    await expectCount(olga.part('[name="iban"][aria-invalid]'), 1);
  });

  await t.test('a new sale has its date, and lets ticket holders bid up to a limit that it shows', async () => {
    await olga.go('#/operators/sales/new');
    await expectText(group('Who can bid').locator('summary'), /1000 · Guests who have paid for a ticket$/);
    await expectCount(olga.part(CONTROLS), 6);
    await olga.fill({ name: 'Winter', sale_currency: 'GBP', starts_at: localTimeOf(start), place: 'Hall' });
    await olga.press('Create the sale');
    await olga.shows('.sale-name', 'Winter');
    sale = (await get('sales')).sales.at(-1);
    assert.deepEqual(
      [sale.starts_at, sale.closes_at, sale.ends_at, sale.place, sale.guest_limit, sale.tickets_approve],
      [start, start + 4 * 3_600, start + 5 * 3_600, 'Hall', 1_000, true]);
  });

  await t.test('a commercial sale asks for its times and fees, and proposes no tickets', async () => {
    await olga.go('#/operators/sales/new');
    await olga.page.getByRole('radio', { name: 'A commercial sale' }).check();
    await expectCount(olga.part('[name="starts_at"]'), 0);
    await olga.fill({ name: 'Week 1', sale_currency: 'JPY', premium_tax_percent: '10' });
    await expectText(group('Who can bid').locator('summary'), /100000$/);
    await olga.press('Create the sale');
    await olga.shows('h2', 'Week 1');
    const weekly = (await get('sales')).sales.at(-1);
    assert.deepEqual([weekly.guest_limit, Boolean(weekly.tickets_approve)], [100_000, false]);
    await room.operator.request('DELETE', `/api/sales/${weekly.id}`);
  });

  await t.test('an empty limit means any amount in a new sale, as in an edited one', async () => {
    await olga.go('#/operators/sales/new');
    await olga.page.getByRole('radio', { name: 'A commercial sale' }).check();
    await olga.unfold();
    await olga.fill({ name: 'Week 2', guest_limit: '' });
    await olga.shows('.limit-fields', 'Empty: any amount.');
    await olga.press('Create the sale');
    await olga.shows('h2', 'Week 2');
    const weekly = (await get('sales')).sales.at(-1);
    assert.equal(weekly.guest_limit, null);
    await olga.openPage('Event');
    await olga.unfold();
    await olga.shows('.limit-fields', 'Empty: any amount.');
    await olga.go('#/operators');
    await room.operator.request('DELETE', `/api/sales/${weekly.id}`);
  });

  await t.test('guests can give before the opening, where they see no tickets again', async () => {
    await olga.go(`#/operators/sales/${sale.id}/items`);
    await olga.press(room.texts.orders.addAppeal);
    await olga.fill({ name: 'Roof' });
    await olga.confirm('Save');
    await room.operator.request('POST', `/api/sales/${sale.id}/items`,
      { name: 'Dinner', price: 50, admits: true, available_in_preview: true });
    const stranger = await room.visit(null, null, `#/sales/${sale.id}/give`);
    await expectCount(stranger.page.getByRole('button', { name: 'Give', exact: true }), 1);
    assert.deepEqual(await stranger.part('.item-card h3').allInnerTexts(), ['Roof']);
  });

  await t.test('a guest who is added weeks ahead is not checked in', async () => {
    await olga.go(`#/operators/sales/${sale.id}/guests`);
    await olga.press(room.texts.guests.add);
    await olga.fill({ name: 'Ida Lund' });
    await olga.confirm(room.texts.guests.add);
    await eventually(async () => {
      const { guests } = await get(`sales/${sale.id}/guests?q=lund`);
      assert.deepEqual(guests.map(({ listed, checked_in: isHere }) => [listed, isHere]), [[true, false]]);
    });
  });

  await t.test('slips are made for the listed guests, and create no account', async () => {
    const before = (await get('accounts')).accounts.length;
    await olga.go(`#/operators/sales/${sale.id}/cards`);
    await olga.press('Make slips for the guest list');
    await olga.shows('.guest-card', 'Ida Lund');
    assert.equal(await olga.part('.guest-card').count(), 1);
    assert.equal((await get('accounts')).accounts.length, before);
  });
  assert.deepEqual(room.problems, []);
});
