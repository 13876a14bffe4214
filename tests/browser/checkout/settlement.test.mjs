// The collection of lots that are in no sale: the printed bills, their file, and a payment.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { expectCount, expectEqual, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

test('each winner has a printed bill, the file has each sold lot, and a guest sees her payment',
  async (t) => {
    const room = await GalaRoom.open(t, browser(), 'en-GB');
    const { operator } = room;
    await operator.request('DELETE', `/api/sales/${room.sale.id}`);
    await operator.request('PUT', '/api/house',
      { name: 'Hill School', currency: 'EUR', payment: 'Cash or card at the desk.' });
    const [ann, ben] = [await operator.invite('Ann', 1_000), await operator.invite('Ben', 1_000)];
    for (const [name, winner, price] of [
      ['Vase', ann, 10.5], ['Lamp', ann, 20], ['Rug', ben, 35.25], ['Jug', null],
    ]) {
      const { id } = await operator.createAuction({ name, starting_bid: 10, currency: 'EUR' });
      await winner?.placeBid(id, price);
      await operator.request('POST', `/api/auctions/${id}/close`, {});
    }

    const desk = await room.visit('Otto', 'operator', '#/operators');
    await desk.page.evaluate(() => { window.print = () => { window.printed = true; }; });
    await desk.openPage('Collection');
    await desk.press('Print all');
    await expectEqual(() => desk.page.evaluate(() => window.printed), true);
    await expectCount(desk.page.locator('.papers > section'), 2);
    await expectText(desk.page.locator('.papers'), /Cash or card at the desk\./);

    const csv = await desk.page.evaluate(async () => (await fetch('api/settlement?format=csv')).text());
    const [header, ...rows] = csv.trim().split(/\r?\n/).map((line) => line.split(','));
    assert.deepEqual(rows.filter((row) => row[header.indexOf('winner')] !== '')
      .map((row) => Number(row[header.indexOf('amount')])).sort((a, b) => a - b), [10.5, 20, 35.25]);

    const phone = await room.visitAs(ann, '#/mine/purchases');
    await phone.shows('main', '€30.50');
    await desk.press('Mark as paid', desk.part('.panel').filter({ hasText: 'Ann' }).first());
    await phone.shows('main', 'Everything is paid');
    assert.deepEqual(room.problems, []);
  });
