// The times of a gala's bidding: how they follow its event, what its copy proposes, and what guests
// read. All pages are in New York, where the clocks change on 14 March 2032.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { eventually, expectCount, expectText, expectValue } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });
const winter = (time) => Date.parse(`${time}-05:00`) / 1_000;
const summer = (time) => Date.parse(`${time}-04:00`) / 1_000;

test('the schedule of a gala', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB', {}, { timezoneId: 'America/New_York' });
  const api = (method, path, body) => room.operator.request(method, `/api/${path}`, body);
  const olga = await room.visit('Otto', 'operator', '#/operators');
  const field = (name) => olga.page.locator(`#sale-form [name="${name}"]`);
  const visit = (sale, page) => olga.go(`#/operators/sales/${sale.id}/${page}`);
  const endOf = async (lot) => (await api('GET', `auctions/${lot.id}`)).auction.closing_time;
  const addLot = async (sale, fields = {}) => (await api('POST', 'auctions',
    { name: 'Vase', starting_bid: 10, sale_id: sale.id, ...fields })).auction;
  let galas = 0;
  const makeGala = async (fields = {}) => (await api('POST', 'sales', {
    name: `Gala ${galas += 1}`, currency: 'EUR', interval_seconds: 60,
    starts_at: winter('2032-03-13T19:00'), ends_at: winter('2032-03-13T23:00'),
    closes_at: winter('2032-03-13T22:00'), ...fields,
  })).sale;
  const edit = async (sale) => {
    await visit(sale, 'edit?show=page');
    await expectValue(field('name'), sale.name);
  };
  const save = async () => {
    await olga.press('Save');
    await olga.shows('#sale-form', 'Saved');
  };

  await t.test('the opening and the lots follow a postponed event, at their times of day', async () => {
    const sale = await makeGala({ opens_at: winter('2032-03-13T18:00') });
    const lots = [await addLot(sale), await addLot(sale)];
    await edit(sale);
    await olga.fill({ starts_at: '2032-03-27T19:00' });
    await olga.fill({ starts_at: '' });
    await olga.fill({ starts_at: '2032-03-20T19:00' });
    await expectValue(olga.part('[name="closes_at"]'), '2032-03-20T22:00');
    await olga.shows('.bidding-times', 'will open', '20 March 2032', '18:00', 'end from', '20 March 2032', '22:00');
    await olga.inspect('postponed-event');
    await save();
    assert.equal((await api('GET', `sales/${sale.id}`)).sale.opens_at, summer('2032-03-20T18:00'));
    assert.deepEqual(await Promise.all(lots.map(endOf)),
      [summer('2032-03-20T22:00'), summer('2032-03-20T22:01')]);
    await visit(sale, 'labels');
    await olga.part('[name="kind"]').selectOption('sheets');
    await eventually(async () => {
      await olga.press(room.texts.room.prepare);
      assert.match(await olga.part('.bid-sheet').first().innerText({ timeout: 1_000 }),
        /Ends 20 Mar 2032, 22:00/);
    });
  });

  await t.test('the lots of an open sale follow too, and those of a closed one do not', async () => {
    const sale = await makeGala();
    const lot = await addLot(sale);
    await api('POST', `sales/${sale.id}/open`, {});
    await edit(sale);
    await olga.fill({ starts_at: '2032-03-20T19:00' });
    await save();
    assert.equal(await endOf(lot), summer('2032-03-20T22:00'));

    const closed = await makeGala();
    await api('POST', `sales/${closed.id}/close`, {});
    await edit(closed);
    await olga.fill({ starts_at: '2032-03-20T19:00' });
    await save();
    await expectValue(field('closes_at'), '2032-03-13T22:00');
  });

  await t.test('an end that the organiser has entered stays, and lots before the event are named', async () => {
    const sale = await makeGala();
    const lots = [await addLot(sale), await addLot(sale)];
    await edit(sale);
    await olga.unfold();
    await olga.fill({ closes_at: '2032-03-19T12:00', starts_at: '2032-03-20T19:00' });
    await save();
    const warning = ['2 lots end before the event begins', '19 March 2032', '12:00: 1, 2.'];
    await olga.shows('#sale-form', ...warning);
    assert.equal(await endOf(lots[0]), summer('2032-03-19T12:00'));
    await visit(sale, 'overview');
    await olga.press('Open the sale');
    await olga.shows('dialog', ...warning);
    await olga.inspect('early-lots');
    await olga.confirm('Cancel');
  });

  await t.test('the question before opening names a lot whose end has passed', async () => {
    const sale = await makeGala();
    await addLot(sale);
    const { closing_time: end } = await addLot(sale, { closes_at: Date.now() / 1_000 + 2 });
    await visit(sale, 'overview');
    await eventually(() => assert.ok(Date.now() / 1_000 > end + 1));
    await olga.press('Open the sale');
    await olga.shows('dialog', 'The end of lot 2 has passed', 'nobody can bid');
    await olga.confirm('Cancel');
  });

  await t.test('a copy proposes an end a year later, and another one for its event', async () => {
    const sale = await makeGala();
    await addLot(sale);
    await visit(sale, 'overview');
    await olga.shows('h2', sale.name);
    await olga.chooseMore('Copy');
    await expectValue(olga.dialog.locator('[name="closes_at"]'), '2033-03-12T22:00');
    await olga.fill({ name: 'Next year' });
    await olga.confirm('Make the copy');
    await olga.shows('h2', 'Next year');
    const copy = (await api('GET', 'sales')).sales.at(-1);
    const [lot] = (await api('GET', `auctions?sale_id=${copy.id}`)).auctions;
    assert.equal(lot.closing_time, winter('2033-03-12T22:00'));
    await edit(copy);
    await olga.fill({ starts_at: '2033-03-19T18:00' });
    await save();
    assert.equal(await endOf(lot), summer('2033-03-19T22:00'));
  });

  await t.test('a first date proposes a missing end, and keeps one that guests may know', async () => {
    for (const [closes, shown] of [[null, '2032-04-03T23:00'], [winter('2032-03-13T22:00'), '2032-03-13T22:00']]) {
      await edit(await makeGala({ starts_at: null, ends_at: null, closes_at: closes }));
      await olga.fill({ starts_at: '2032-04-03T19:00' });
      await save();
      await expectValue(field('closes_at'), shown);
    }
  });

  await t.test('the page of a lot names its opening and its end by the guest’s clock', async () => {
    const sale = await makeGala({ opens_at: winter('2032-03-10T09:00'), time_zone: 'Europe/Berlin' });
    const lot = await addLot(sale, { closes_at: winter('2032-03-13T18:37') });
    const guest = await room.visit('Ann', 'bidder', `#/auctions/${lot.id}`);
    const end = guest.part('.lot-end');
    const endWords = /^Bidding ends Saturday,? 13 March 2032 at 18:37\.$/;
    await guest.shows('.form-hint', 'opens 10 Mar 2032', '9:00');
    await expectText(end, endWords);
    await api('POST', `sales/${sale.id}/open`, {});
    await guest.shows('.time', 'Time left');
    await expectText(end, endWords);
    await api('POST', `sales/${sale.id}/pause`, {});
    await expectCount(end, 0);
  });

  await t.test('the end on that page follows an extension', async () => {
    const { auction: lot } = await api('POST', 'auctions', {
      name: 'Lamp', starting_bid: 10, duration_seconds: 600,
      soft_close: { window_seconds: 3_600, extension_seconds: 3_600 },
    });
    const guest = await room.visit('Bob', 'bidder', `#/auctions/${lot.id}`);
    const clock = (time) => new Date(time * 1_000).toLocaleTimeString('en-GB',
      { hour: 'numeric', minute: '2-digit', timeZone: 'America/New_York' });
    await guest.shows('.lot-end', `${clock(lot.closing_time)}.`);
    await (await room.operator.invite('Cy')).request('POST', `/api/auctions/${lot.id}/bid`, { amount: 20 });
    const end = await endOf(lot);
    assert.ok(end > lot.closing_time + 60);
    await guest.shows('.lot-end', `${clock(end)}.`);
  });

  assert.deepEqual(room.problems, []);
});
