// The door's screen, and the guest list with seats. The cases share one sale, and run in order.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';

import { eventually, expectCount, expectValue } from '../harness/expect.mjs';
import { layoutFaultsOn, setTextSize } from '../harness/layout.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });
const FORMULA = '=1+1 <b>Ray</b>';

test('the door', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB');
  const editSale = (fields) => room.operator.request('PATCH', `/api/sales/${room.sale.id}`, fields);
  await editSale({ guest_limit: 500, seat_question: { text: 'Meal', choices: ['Fish', 'Beans'] } });
  const { item } = await room.api('POST', 'items', { name: 'Dinner', price: 50, admits: true });
  const at = (key) => `#/operators/sales/${room.sale.id}/${key}`;
  const partyOf = async ({ number }) => (await room.api('GET', `door?party=${number}`)).parties[0];
  const arrivalsOf = async (guest) => (await partyOf(guest)).seats.map(({ arrived }) => arrived);
  const accounts = async () => (await room.api('GET', 'guests?all=1')).guests.length;
  async function sell(name, quantity, { pays = true, companions = [] } = {}) {
    const guest = await room.operator.invite(name, 0);
    const { order } = await room.api('POST', `items/${item.id}/orders`,
      { bidder: `#${guest.number}`, quantity });
    if (pays) {
      await room.api('POST', `invoices/${guest.number}/payments`,
        { amount: 50 * quantity, method: 'cash' });
    }
    const seats = companions.map((one, i) => (
      { id: `${order.id}-${i + 2}`, name: one, answer: 'Fish' }));
    if (seats.length > 0) await room.api('PATCH', 'seats', { seats });
    return Object.assign(guest, { order });
  }
  const sam = await sell('Sam Nair', 3, { companions: ['Priya Nair'] });
  await room.api('PATCH', 'guests',
    { guests: [{ account: sam.number, paddle: '104', table: '6' }] });
  const rita = await sell('Rita Shah', 8, { companions: [FORMULA] });
  const reeds = [await sell('Tom Reed', 2), await sell('Una Reed', 1), await sell('Vic Reed', 1)];
  const ann = await sell('Ann Owen', 4, { pays: false });
  const bob = await sell('Bob Hale', 1, { pays: false });
  await room.api('DELETE', `items/${item.id}/orders/${bob.order.id}`);

  const doors = [];
  for (const name of ['Cleo', 'Dora', 'Emil']) {
    doors.push(await room.visit(name, 'clerk', at('door')));
  }
  const [door, second] = doors;
  const says = (...words) => door.shows('.door-search', ...words);
  const counts = (arrived, expected = 19) => door.shows('.door-count', `${arrived} of ${expected}`);
  const enter = (search) => door.fill({ search }).then(() => door.type('\n'));
  const find = (search, name, one = door) => (
    one.fill({ search }).then(() => one.shows('.door-party', name)));
  const cancel = () => door.confirm('Cancel')
    .then(() => expectCount(door.part('[aria-busy="true"]'), 0));
  t.afterEach(() => door.page.keyboard.press('Escape'));

  await t.test('a name and Enter check in a party of eight, with paddle and limit', async () => {
    await counts(0);
    await door.type('rita\n');
    await says('Rita Shah and 7 others', 'Paddle 105', 'Limit: €500');
    await counts(8);
    assert.equal((await room.api('GET', 'guests?paddle=105')).guests[0].limit, 500);
    await expectValue(door.part('[name="search"]:focus'), '');
  });

  await t.test('Enter takes no earlier result, no one of several and no half paddle', async () => {
    await find('sam', 'Sam Nair');
    await enter('reed');
    await says('Nobody was checked in');
    await expectCount(door.part('.door-matches li'), 3);
    await door.inspect('door-matches');
    await door.page.keyboard.press('ArrowDown');
    await door.type('\n');
    await door.shows('.door-party', 'Tom Reed');
    await room.api('PATCH', 'guests', { guests: [{ account: ann.number, paddle: '77' }] });
    await enter('7');
    await door.shows('.door-matches', 'Ann Owen');
    await says('Nobody was checked in');
    await counts(8);
  });

  await t.test('three doors at once give different paddles, and show the same count', async () => {
    await Promise.all(doors.map((one, i) => one.type(['tom\n', 'una\n', 'vic\n'][i])));
    for (const one of doors) await one.shows('.door-count', '12 of 19');
    const parties = await Promise.all(reeds.map(partyOf));
    assert.deepEqual(parties.map(({ paddle }) => paddle).sort(), ['106', '107', '108']);
  });

  await t.test('a check-in is undone, and of two doors only one admits a ticket', async () => {
    await door.press('Undo: Tom Reed and 1 other');
    await says('undone');
    await counts(10);
    await door.page.route('**/arrivals', async (route) => {
      await room.api('POST', 'arrivals', { account: reeds[0].number });
      await route.fallback();
    }, { times: 1 });
    await enter('tom');
    await says('Another door');
    await door.type('\n');
    await door.shows('dialog', 'Already checked in');
    await door.confirm('Check in anyway');
    await says('Checked in: Tom Reed');
    await counts(12);
  });

  await t.test('a companion arrives first, and her name does not work twice', async () => {
    await find('priya', 'Sam Nair’s party');
    await door.press('Clear the selection');
    await door.page.getByLabel('Select Priya Nair').check();
    await door.type('\n');
    await says('Checked in: Priya Nair. Paddle 104. Table 6.');
    await enter('priya');
    await door.shows('dialog', 'Priya Nair is already here');
    await cancel();
    assert.deepEqual(await arrivalsOf(sam), [false, true, false]);
  });

  await t.test('Own paddle makes one account, also if it fails halfway', async () => {
    const before = await accounts();
    await find('priya', 'Sam Nair’s party');
    for (const step of ['seats', 'arrivals']) {
      await door.page.route(`**/${step}`, (route) => (
        route.fulfill({ status: 409, json: { error: `no ${step}` } })), { times: 1 });
      await door.press('Own paddle: Priya Nair');
      await says(step);
    }
    await door.press('Own paddle: Priya Nair');
    await says('Paddle 109', 'Limit: €500');
    await door.shows('.cards', '109', 'Priya Nair', '€500');
    assert.equal(await accounts(), before + 1);
    await counts(13);
    await door.inspect('door-slip');
  });

  await t.test('the clerk names a seat', async () => {
    await door.fill({ search: '' });
    await expectCount(door.part('.door-party'), 0);
    await find('sam', 'Sam Nair’s party');
    await door.press('No name yet');
    await door.fill({ name: 'Kit Nair' });
    await door.dialog.getByLabel('Meal').selectOption('Beans');
    await door.confirm('Save');
    await door.shows('.door-party', 'Kit Nair', 'Dinner · Beans');
  });

  await t.test('Guests counts people, and marks unpaid and refunded tickets', async () => {
    for (let i = 0; i < 12; i += 1) await room.operator.invite(`Waiting ${i}`, 0);
    await second.go(at('guests'));
    await second.shows('.guest-counts', '19 people, 13 are here');
    await second.shows('.guest-table', 'Ann Owen', '4 seats', '4 not paid', 'Bob', '1 refunded',
      'Sam Nair', '1 of 3 here');
    await second.shows('.waiting-guests', 'Waiting 11');
    assert.ok((await second.part('[name="search"]').boundingBox()).y < 200);
    await second.part(`[name="arrive-${ann.number}"]`).click();
    await second.shows('dialog', 'Not paid');
    await second.confirm('Cancel');
  });

  await t.test('the list and its files have companions, totals and names as text', async () => {
    await second.go(at('guest_sheet'));
    await second.shows('.guest-sheet', 'Fish', '2', 'Beans', '1', 'No answer', '16', FORMULA);
    const download = async (words) => {
      const [file] = await Promise.all([second.page.waitForEvent('download'), second.press(words)]);
      return (await readFile(await file.path(), 'utf8')).trim().split('\r\n');
    };
    const lines = await download('Download CSV');
    assert.equal(lines.length, 21);
    for (const line of ['Name,Guest of,E-mail address,Paddle,Table,Ticket,Payment,Arrival,Meal',
      `"'${FORMULA}",Rita Shah,,105,,Dinner,Paid,Here,Fish`, 'Bob Hale,,,,,,Refunded,,',
      'Priya Nair,Sam Nair,,109,6,Dinner,Paid,Here,Fish', 'Ann Owen,,,77,,Dinner,Not paid,,',
    ]) assert.ok(lines.includes(line), `${line} is not in ${lines.join('\n')}`);
    assert.deepEqual(await download('Download the totals'),
      ['Meal,People', 'Fish,2', 'Beans,1', 'No answer,16']);
  });

  await t.test('unpaid tickets are paid later or at once, never by a second Enter', async () => {
    const balance = async () => (await room.api('GET', `invoices/${ann.number}`)).invoice.balance;
    await enter('77');
    await door.shows('dialog', 'Ann Owen', '€200.00');
    await expectCount(door.part('.cards'), 0);
    await door.type('\n');
    await door.inspect('door-unpaid');
    await door.confirm('Check in and pay later');
    await says('Ann Owen and 3 others');
    assert.equal(await balance(), 200);
    await door.press('Undo: Ann Owen and 3 others');
    await says('undone');
    await enter('77');
    await door.confirm('Take €200.00 and check in');
    await says('Ann Owen and 3 others');
    assert.equal(await balance(), 0);
  });

  await t.test('a returned or missing ticket asks first', async () => {
    await enter('waiting 7');
    await says('Nobody was checked in');
    await door.press('Waiting 7');
    await door.press('Check in 1 person');
    await door.shows('dialog', 'has no ticket');
    await cancel();
    await enter('bob');
    await door.shows('dialog', 'refunded');
    await door.confirm('Check in anyway');
    await says('Checked in: Bob Hale');
    await counts(18, 20);
  });

  await t.test('a walk-in exceeds the capacity after a question, and pays', async () => {
    await editSale({ capacity: 19 });
    await door.type('Wanda Ford');
    await door.press('Add a walk-in');
    await door.fill({ quantity: '2' });
    await door.inspect('door-walk-in');
    await door.press('Check in');
    await door.press('Exceed the capacity');
    await door.confirm('Take €100.00 and check in');
    await says('Wanda Ford and 1 other', 'Paddle 111');
    await door.shows('.cards', '111', 'Wanda Ford');
    await counts(20, 22);
  });

  await t.test('a ticket’s address opens its party only once a clerk has signed in', async () => {
    const code = at(`door?party=${sam.number}`);
    const phone = await room.visit('', null, code);
    await phone.page.setViewportSize({ width: 390, height: 760 });
    await phone.shows('main', 'Sign in');
    assert.doesNotMatch(await phone.page.content(), /Nair/);
    await assert.rejects(
      rita.request('GET', `/api/sales/${room.sale.id}/door?party=${sam.number}`), /403/);
    const [{ link }] = await room.operator.makeCards(1, 0, 'clerk');
    await phone.go(new URL(link).hash);
    await phone.fill({ name: 'Finn' });
    await phone.type('\n');
    await phone.shows('.door-party', 'Sam Nair’s party');
    await setTextSize(phone.page, 32);
    assert.deepEqual(await layoutFaultsOn(phone.page), []);
    await phone.press('Check in 2 people');
    await eventually(async () => assert.deepEqual(await arrivalsOf(sam), [true, true, true]));
    await expectCount(phone.part('.door-party'), 0);
    await phone.go(code);
    await phone.shows('.door-party', 'Check in again');
  });

  async function walkIn(name) {
    await door.press('Add a walk-in');
    await door.fill({ name });
    await door.press('Check in');
  }
  await editSale({ capacity: 100 });
  const hal = await sell('Hal Ames', 2, { companions: ['Ida Ames'] });

  await t.test('a known walk-in is not doubled, and only her new seats arrive', async () => {
    const before = await accounts();
    await walkIn('Hal Ames');
    await door.shows('dialog:last-of-type', 'already has 2 seats');
    await door.inspect('door-known');
    await door.page.keyboard.press('Escape');
    await expectCount(door.part('dialog [aria-busy="true"]'), 0);
    assert.deepEqual(await arrivalsOf(hal), [false, false]);
    await door.press('Check in');
    await door.press('Use this account');
    await door.press('Check in and pay later');
    await says('Checked in: A guest of Hal Ames');
    await walkIn('Ida Ames');
    await door.press('Open the party');
    await door.shows('.door-party', 'Hal Ames’s party');
    await second.go(at('guests'));
    await second.press('Add a guest');
    await second.fill({ name: 'Ida Ames' });
    await second.type('\n');
    await second.press('Open the party');
    await second.shows('.door-party', 'Hal Ames’s party');
    assert.deepEqual(await arrivalsOf(hal), [false, false, true]);
    assert.equal(await accounts(), before);
  });

  await t.test('a namesake walks in with two kinds of tickets', async () => {
    await room.api('POST', 'items', { name: 'Child', price: 0, admits: true });
    await door.press('Add a walk-in');
    await door.fill({ name: 'Ida Ames' });
    await door.dialog.getByLabel('Dinner').fill('2');
    await door.dialog.getByLabel('Child').fill('1');
    await door.press('Check in');
    await door.press('No, somebody else');
    await door.confirm('Take €100.00 and check in');
    await says('Ida Ames and 2 others');
  });

  await t.test('a listed guest without a ticket is marked, and asks unless approved', async () => {
    const { number: account } = await room.operator.invite('Joy Last', 300);
    await room.api('PATCH', 'guests', { guests: [{ account }] });
    await find('joy', 'No ticket');
    await door.type('\n');
    await door.shows('dialog', 'neither invited nor approved');
    await cancel();
    await room.api('PATCH', 'guests', { guests: [{ account, limit: 400 }] });
    await enter('joy');
    await says('Checked in: Joy Last', 'No ticket');
  });

  await t.test('removing tickets from a bill asks first, and names their seats', async () => {
    const guest = await sell('Max Orr', 2, { companions: ['Liv Orr'] });
    const desk = await room.visit('Otto', 'operator', at('checkout'));
    await desk.part('main input').first().fill('Max Orr');
    await desk.type('\n');
    for (const [answer, state] of [['Cancel', 'paid'], ['Remove', 'returned']]) {
      await desk.part('.bill-line').getByText('⋯').first().click();
      await desk.part('[aria-label^="Remove: "]').click();
      await desk.shows('dialog', '2 seats', 'Max Orr, Liv Orr', 'refunds no money');
      await desk.confirm(answer);
      await expectCount(desk.part('[aria-busy="true"]'), 0);
      await eventually(async () => assert.equal((await partyOf(guest)).seats[1].state, state));
    }
  });
  assert.deepEqual(room.problems, []);
});
