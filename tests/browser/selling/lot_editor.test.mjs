// An operator edits, converts and removes the lots of a sale beside their list.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { eventually, expectCount, expectValue } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

test('the form beside the list of lots', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB');
  const { operator, sale } = room;
  const lots = [];
  for (const name of ['Vase', 'Guitar', 'Lamp']) {
    lots.push(await operator.createAuction({ sale_id: sale.id, name, starting_bid: 40 }));
  }
  const read = async ({ id }) => (await operator.request('GET', `/api/auctions/${id}`)).auction;
  const olga = await room.visit('Otto', 'operator', `#/operators/sales/${sale.id}/lots`);
  const guest = await room.visit(null, null, `#/sales/${sale.id}/lots`);
  const title = olga.part('.lot-editor [name="name"]');
  const edit = async (link, name) => {
    await olga.follow(link);
    await expectValue(title, name);
  };

  await t.test('saves a lot, and goes on to the next', async () => {
    await edit('1. Vase', 'Vase');
    await olga.fill({ name: 'Celadon vase', value: '100' });
    await olga.inspect('lot-editor');
    await olga.press('Save and next');
    await expectValue(title, 'Guitar');
    await olga.shows('.lot-table', '1. Celadon vase');
    assert.equal((await read(lots[0])).value, 100);
  });

  await t.test('keeps what was typed while another lot is open', async () => {
    await olga.fill({ name: 'Signed guitar' });
    await edit('3. Lamp', 'Lamp');
    await olga.fill({ name: 'Torch' });
    await edit('2. Guitar', 'Signed guitar');
    await edit('3. Lamp', 'Torch');
    await olga.press('Discard the changes');
    await expectValue(title, 'Lamp');
    await edit('2. Guitar', 'Signed guitar');
    await olga.shows('.lot-editor', 'changes that you have not saved');
  });

  await t.test('makes a timed lot live, and timed again', async () => {
    for (const [kind, isLive] of [['By the auctioneer', true], ['On phones', false]]) {
      await olga.page.getByRole('radio', { name: kind }).check();
      await olga.press('Save and next');
      await expectValue(title, 'Lamp');
      const lot = await read(lots[1]);
      assert.deepEqual([Boolean(lot.live), lot.closing_time > 0], [isLive, !isLive]);
      await expectCount(olga.page.getByRole('radio', { name: 'Live 1' }), Number(isLive));
      await edit('2. Signed guitar', 'Signed guitar');
    }
  });

  await t.test('removes a lot, whose number becomes free', async () => {
    await olga.press('Remove');
    await olga.confirm('Remove');
    await expectCount(olga.part('.lot-table tbody tr'), 2);
    await expectCount(guest.part('.card'), 2);
    await edit('3. Lamp', 'Lamp');
    await olga.unfold();
    await olga.fill({ lot_number: '2' });
    await olga.press('Save and next');
    await olga.shows('.lot-table', '2. Lamp');
    await expectCount(title, 0);
  });

  await t.test('adds lots one after another, and keeps an unfinished one', async () => {
    await olga.press('Add a lot');
    await olga.fill({ name: 'Safari', starting_bid: '300' });
    await edit('2. Lamp', 'Lamp');
    await olga.press('Add a lot');
    await expectValue(title, 'Safari');
    await olga.page.getByRole('radio', { name: 'By the auctioneer' }).check();
    await olga.inspect('new-lot');
    await olga.press('Sell this lot');
    await olga.shows('.lot-table', 'Safari', 'Live', '€300');
    await expectCount(olga.part('.lot-editor [name="name"]:focus'), 1);
    await expectValue(title, '');
  });

  await t.test('keeps the kind, and only withdraws a lot, once the sale is open', async () => {
    await edit('1. Celadon vase', 'Celadon vase');
    await olga.page.getByRole('radio', { name: 'By the auctioneer' }).check();
    await room.api('POST', 'open', {});
    await expectCount(olga.page.getByRole('radio', { name: 'On phones' }), 0);
    await olga.fill({ name: 'Green vase' });
    await olga.press('Save and next');
    await expectValue(title, 'Lamp');
    assert.equal((await read(lots[0])).live, undefined);
    await olga.press('Withdraw');
    await olga.confirm('Withdraw');
    await eventually(async () => assert.equal((await read(lots[2])).outcome, 'CANCELLED'));
  });
  assert.deepEqual(room.problems, []);
});
