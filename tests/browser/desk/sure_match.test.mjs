// Enter acts only on a sure match, and a ticket opens only the door of its own event.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { findPeople, isSureMatch } from '../../../frontend/static/state/people.js';
import { openBill } from '../harness/checkout_page.mjs';
import { eventually, expectCount } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

test('a match is sure for a whole paddle, address, name or word', () => {
  const people = [
    { number: 1, paddle: 'A07', name: 'Annabel Leeson', email: 'ann.lee@example.org' },
    { number: 2, paddle: '2', name: 'Mary Jo Hart' },
    { number: 3, paddle: '3', name: 'Seán Bell' },
    { number: 4, paddle: '4', name: 'Sean Bellamy' },
  ];
  const sure = (text) => {
    const [one, other] = findPeople(people, text);
    return one && !other && isSureMatch(one, text) ? one.number : null;
  };
  const expected = {
    a7: 1, '#1': 1, 'Ann.Lee@example.org': 1, annabel: 1, 'Leeson, Annabel': 1, 'sean bell': 3,
    'Ann Lee': null, ann: null, 'ann.lee@': null, 'A Leeson': null, 'Leeson Annabel': null,
    'Jo Hart': null, bell: null, sean: null, '': null,
  };
  assert.deepEqual(Object.fromEntries(Object.keys(expected).map((text) => [text, sure(text)])),
    expected);
});

test('at the desk', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB');
  const { operator, sale } = room;
  const at = (page, { id } = sale) => `#/operators/sales/${id}/${page}`;
  const { sale: past } = await operator.request('POST', '/api/sales',
    { name: 'Last year', currency: 'EUR' });
  const call = ({ id }, method, path, body) => (
    operator.request(method, `/api/sales/${id}/${path}`, body));
  for (const one of [sale, past]) {
    await call(one, 'POST', 'items', { name: 'Dinner', price: 0, admits: true });
    await call(one, 'POST', 'open', {});
  }
  async function sell(name, event = sale) {
    const guest = await operator.invite(name, 1_000);
    await call(event, 'POST', 'items/1/orders', { bidder: `#${guest.number}`, quantity: 1 });
    return guest;
  }
  const arrived = async (event = sale) => (await call(event, 'GET', 'door')).counts.arrived;
  await sell('Joanna Leeson');
  await sell('Tom Reed');
  await sell('Tom Reeder');
  const bill = await sell('Roberta Halesworth');
  await room.api('POST', `invoices/${bill.number}/lines`, { kind: 'charge', amount: 40 });
  const old = await sell('Olive Old', past);
  await call(past, 'POST', 'close', {});

  await t.test('the door offers a loose match, and admits it only after a choice', async () => {
    const door = await room.visit('Cleo', 'clerk', at('door'));
    await door.part('[name="search"]:focus').waitFor();
    await door.type('Ann Lee\n');
    await door.shows('.door-search', 'Nobody was checked in');
    await door.shows('.door-matches', 'Joanna Leeson');
    assert.equal(await arrived(), 0);
    await door.press('Joanna Leeson');
    await door.shows('.door-party', 'Joanna Leeson');
    await door.type('\n');
    await door.shows('.door-search', 'Checked in: Joanna Leeson');
  });

  await t.test('a ticket of another event leaves the clerk at her door', async () => {
    const door = await room.visit('Cleo', 'clerk', at('door'));
    await door.part('[name="search"]:focus').waitFor();
    const code = at(`door?party=${old.number}`, past);
    await door.go(code);
    await door.shows('.door-search', 'another event: Last year', 'door of Gala');
    await door.inspect('door-other-event');
    await door.type('\nTom Reed\n');
    await door.shows('.door-search', 'Checked in: Tom Reed.');
    assert.equal(await arrived(past), 0);

    // A phone that has been at no door knows that the sale is closed.
    const phone = await room.visit('Dora', 'clerk', code);
    await phone.press('Go to the door of Last year');
    await phone.shows('.door-party', 'Olive Old');
    // A camera opens a new tab, which is at the same door.
    const tab = await phone.openTab(at(`door?party=${bill.number}`));
    await tab.page.getByText('another event: Gala').waitFor();
  });

  await t.test('a scanner that types a ticket’s address admits its party, at its own door only',
    async () => {
      const door = await room.visit('Cleo', 'clerk', at('door'));
      await door.part('[name="search"]:focus').waitFor();
      const scan = (hash) => door.type(`${new URL(hash, door.page.url())}\n`);
      await scan(at(`door?party=${old.number}`, past));
      await door.shows('.door-search', 'another event: Last year', 'door of Gala');
      await scan(at(`door?party=${bill.number}`));
      await door.shows('.door-search', 'Checked in: Roberta Halesworth');
      assert.equal(await arrived(past), 0);
    });

  await t.test('the checkout opens no bill for a loose match', async () => {
    const desk = await room.visit('Cleo', 'clerk', at('checkout'));
    await desk.shows('.party-list', 'Roberta');
    await openBill(desk.page, 'Oli Old'); // she has no bill in this sale, so the list lacks her
    await desk.shows('dialog', 'Do you mean Olive Old');
    await desk.type('\n');
    await expectCount(desk.dialog, 0);
    await openBill(desk.page, 'Robert Hale');
    await desk.shows('.party-search', 'Choose from the list');
    await expectCount(desk.part('.party-panel'), 0);
    await desk.part('.party-list button').click();
    await desk.shows('.party-panel h3', 'Roberta Halesworth');
  });

  await t.test('a pledge for a loose match is on no bill until it is assigned', async () => {
    const { item } = await room.api('POST', 'items', { name: 'Roof' });
    const total = async () => (await room.api('GET', `items/${item.id}`)).item.total;
    const desk = await room.visit('Cleo', 'clerk', at('orders'));
    await desk.part('[name="bidder"]:focus').waitFor();
    await desk.type('*100\nRobert Hale\n');
    await desk.shows('[data-entry="kept"]', 'Robert Hale');
    assert.equal(await total(), 0);
    await desk.page.getByRole('button', { name: /^Assign/ }).click();
    await desk.type('\n');
    await desk.page.getByRole('button', { name: /^I mean Roberta/ }).click();
    await eventually(async () => assert.equal(await total(), 100));
  });

  await t.test('the console names a loose match as the winner only after Y', async () => {
    const lot = await operator.createAuction(
      { sale_id: sale.id, name: 'Vase', starting_bid: 50, live: true });
    const read = async () => (await operator.request('GET', `/api/auctions/${lot.id}`)).auction;
    for (const act of [{ act: 'open' }, { act: 'floor', amount: 50 }]) {
      await operator.request('POST', `/api/auctions/${lot.id}/live`,
        { ...act, sequence: (await read()).live.sequence });
    }
    const desk = await room.visit('Cleo', 'clerk', at('live'));
    await desk.shows('.live-leader', 'In the room');
    const ready = () => desk.part('.live-console[data-ready="true"]').waitFor();
    await ready();
    await desk.type('sRobert Hale\n');
    await desk.shows('.live-halt', 'Do you mean Roberta Halesworth');
    assert.equal((await read()).highest_bidder, '#room');
    await ready();
    await desk.type('y');
    await eventually(async () => assert.equal((await read()).highest_bidder, `#${bill.number}`));
  });
  assert.deepEqual(room.problems, []);
});
