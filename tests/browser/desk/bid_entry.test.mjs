// Keys that are typed blindly never complete another entry, and a doubtful name needs a choice.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { openBill } from '../harness/checkout_page.mjs';
import { eventually, expectCount } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

test('at the desk', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB');
  const { operator, sale } = room;
  const guests = [];
  for (const name of ['Annabel Leeson', 'Ann Lee', 'Ann Lee', 'Sam Roy', 'Priya Shah', 'Tom Hill']) {
    guests.push(await operator.invite(name, 10_000));
  }
  const [unused] = await operator.makeCards(1, 10_000);
  await operator.invite('Mara Conti', 10_000);
  await room.api('PATCH', 'guests', {
    guests: [...guests, unused].map(({ number }, i) => ({ account: number, paddle: `10${i + 1}` })),
  });
  const lots = [];
  for (const name of ['Vase', 'Lamp', 'Drum']) {
    lots.push(await operator.createAuction({ sale_id: sale.id, name, starting_bid: 50 }));
  }
  await room.api('POST', 'items', { name: 'Dinner', price: 0, admits: true });
  await room.api('POST', 'open', {});
  await room.api('POST', 'items/1/orders', { bidder: `#${guests[3].number}`, quantity: 3 });
  const { parties: [{ seats }] } = await room.api('GET', 'door?q=104');
  await room.api('PATCH', 'seats',
    { seats: ['Priya Nair', 'Tom Hill'].map((name, i) => ({ id: seats[i + 1].id, name })) });
  const prices = () => Promise.all(lots.map(async ({ id }) => {
    const { highest_bidder: leader, current_bid: price } = await room.server.auction(id);
    return leader ? price : null;
  }));
  const desk = await room.visit('Cleo', 'clerk', '');
  async function open(page, field) {
    await expectCount(desk.part('[aria-busy="true"]'), 0);
    await desk.go(`#/operators/sales/${sale.id}/${page}`);
    await desk.page.reload();
    await desk.part(`[name="${field}"]:focus`).waitFor();
  }
  async function begin() {
    await open('desk', 'lot');
    await desk.type('1');
    await desk.shows('#desk-form', 'Vase');
    await desk.page.keyboard.press('Backspace');
  }

  await t.test('the next entry never completes one that failed', async () => {
    await begin();
    const failures = [
      ['3\nAnnab\n190\n', 'dialog', 'Do you mean'], ['3\n101\n9000\n', 'dialog', 'stands at only'],
      ['3\n107\n60\n', 'dialog', 'Nobody has used'], ['9\n101\n60\n', '#desk-form', 'number of a lot'],
      ['3\nAnn Lee\n60\n', '#desk-form', 'Several guests'], ['3\n101\n5\n', '#desk-form', 'Too low'],
    ];
    for (const [keys, place, words] of failures) {
      await desk.type(keys);
      await desk.shows(place, words);
      await desk.type('1\n104\n200\n102\n105\n70\n');
      await desk.part('#desk-form[aria-busy="false"]').waitFor();
      assert.deepEqual(await prices(), [null, null, null], keys);
      await desk.shows('.desk-halt', 'Press Esc');
      await desk.page.keyboard.press('Escape');
      await desk.shows('.desk-entries', 'Not entered: 1 · 104 · 200', 'Not entered: 102 · 105 · 70',
        `Not entered: ${keys.trim().replaceAll('\n', ' · ')}`);
    }
    await desk.type('3\nAnn Lee\n60\n1\n104\n200\n');
    await desk.shows('.desk-held', 'Not entered: 1 · 104 · 200');
    await desk.inspect('desk-halt');
    await desk.page.keyboard.press('Escape');
    await desk.type('\n102\n\n');
    await eventually(async () => assert.deepEqual(await prices(), [null, null, 60]));
  });

  await t.test('entries that are typed before the answer are entered in turn', async () => {
    await begin();
    const { promise: isAnswered, resolve: answer } = Promise.withResolvers();
    await desk.page.route('**/guests?*', (route) => isAnswered.then(() => route.continue()));
    await desk.type('1\n101\n60\n2\n104\n70\n\n105\n80\n');
    answer();
    await eventually(async () => assert.deepEqual((await prices()).slice(0, 2), [60, 80]));
    await desk.page.unrouteAll({ behavior: 'wait' });
  });

  const { item } = await room.api('POST', 'items', { name: 'Roof' });
  const doubts = { Priya: 'A companion', 'Tom Hill': 'A companion', Mara: 'not on the guest list' };
  for (const [name, doubt] of Object.entries(doubts)) {
    await t.test(`"${name}" is not a sure match`, async () => {
      await begin();
      await desk.type(`3\n${name}\n90\n`);
      await desk.shows('dialog', `Do you mean ${name}`, doubt);
      await desk.confirm('Cancel');
      await desk.shows('.desk-entries', 'Not entered');
      await open('checkout', 'party');
      await openBill(desk.page, name);
      await desk.shows('dialog', `Do you mean ${name}`, doubt);
      await expectCount(desk.part('.party-panel'), 0);
      await open('orders', 'bidder');
      await desk.type(`*100\n${name}\n`);
      await desk.shows('[data-entry="kept"]', name);
      assert.equal((await room.api('GET', `items/${item.id}`)).item.total, 0);
    });
  }

  await t.test('a name that no companion shares stays sure', async () => {
    await begin();
    await desk.type('3\nPriya Shah\n100\n3\nSam\n120\n');
    await desk.shows('.desk-entries', 'Sam Roy', 'Priya Shah');
  });

  await t.test('an amount between two steps is refused with those steps', async () => {
    await operator.createAuction({
      sale_id: sale.id, name: 'Bicycle', starting_bid: 60, increments: 5, bids_on_steps: true,
    });
    await begin();
    await desk.type('4\n101\n63\n');
    await desk.shows('#desk-form', 'Bid €60 or €65.');
  });
  assert.deepEqual(room.problems, []);
});
