// The projector shows only what a guest may see, also in the session of the staff.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { eventually } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

test('the projector in an operator’s session', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB');
  const { operator, sale } = room;
  const setNames = (names) => operator.request('PUT', '/api/house',
    { name: 'Hill School', currency: 'EUR', bidder_names: names });
  const [ann, bob] = [await room.seat('Ann Lee', '71'), await room.seat('Bob Stone', '72')];
  const lot = (name, fields) => (
    operator.createAuction({ sale_id: sale.id, name, starting_bid: 10, ...fields }));
  const [quilt, vase] = [await lot('Quilt'), await lot('Vase', { live: true })];
  await room.api('POST', 'items', { name: 'Roof' });
  await room.api('POST', 'open', {});
  await operator.request('POST', `/api/auctions/${quilt.id}/bid`,
    { bidder: `#${ann.number}`, amount: 20 });
  await bob.request('POST', `/api/sales/${sale.id}/items/1/orders`, { amount: 5, show_name: true });
  await setNames('hidden');
  const wall = await room.visit('Otto', 'operator', `#/auctions/${quilt.id}`);
  // Includes the parts that the present layout hides.
  const expectScreen = (wanted, unwanted = /Ann|Bob|Cy/) => eventually(async () => {
    const text = await wall.page.locator('.screen-room').textContent();
    assert.match(text, wanted);
    assert.doesNotMatch(text, unwanted);
  });

  await t.test('shows no hidden name, not even one that the tab has read before', async () => {
    await wall.shows('main', 'Ann Lee');
    await wall.go(`#/screen?sale=${sale.id}`);
    await expectScreen(/Paddle 72.*Paddle 71/);
  });

  await t.test('follows the house’s setting while it runs', async () => {
    await setNames('shown');
    await expectScreen(/Bob Stone.*Ann Lee/, /Cy/);
    await setNames('hidden');
    await expectScreen(/Paddle 72.*Paddle 71/);
  });

  await t.test('shows only the paddle of a winner in the room', async () => {
    const cy = await room.seat('Cy Young', '73');
    for (const act of [{ act: 'open' }, { act: 'floor', amount: 10 }, { act: 'sell' },
      { act: 'name', bidder: `#${cy.number}` }]) {
      // The server then has seen the room's bid before it gets its bidder.
      await room.api('GET', `paddles?accounts=${cy.number}&as_guest=1`);
      const { auction } = await operator.request('GET', `/api/auctions/${vase.id}`);
      await operator.request('POST', `/api/auctions/${vase.id}/live`,
        { ...act, sequence: auction.live.sequence });
    }
    await expectScreen(/In the room: Paddle 73/);
  });

  await t.test('leaves the staff’s pages their names', async () => {
    await wall.go(`#/auctions/${quilt.id}`);
    await wall.shows('main', 'Ann Lee');
  });

  await t.test('as_guest gives the staff no private name, paddle or limit', async () => {
    await setNames('shown');
    const quiet = await room.seat('Dee Quiet', '74');
    await operator.request('PATCH', `/api/sales/${sale.id}`, { guest_limit: 500 });
    const numbers = [ann, quiet, operator].map(({ number }) => number);
    const { accounts } = await operator.request('GET', `/api/accounts?numbers=${numbers}&as_guest=1`);
    assert.deepEqual(accounts, numbers.map((number, i) => ({ number, name: i ? null : 'Ann Lee' })));
    assert.deepEqual(await room.api('GET', `paddles?accounts=${numbers}&as_guest=1`),
      { paddles: { [ann.number]: '71' } });
    const limitWith = async (query) => (
      (await operator.request('GET', `/api/sales/${sale.id}${query}`)).sale.guest_limit);
    assert.deepEqual([await limitWith(''), await limitWith('?as_guest=1')], [500, undefined]);
    await assert.rejects(operator.request('GET', '/api/accounts?as_guest=1'), /400/);
  });
  assert.deepEqual(room.problems, []);
});
