// The desk's forms store only the limits that somebody has decided, and other desks' changes cost
// no press.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { eventually, expectCount, expectValue } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { openCardRoom } from '../houses/card_room.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

test('the guest list', async (t) => {
  const room = await openCardRoom(t, browser());
  const change = ({ number }, entry) => (
    room.api('PATCH', 'guests', { guests: [{ account: number, ...entry }] }));
  const guests = {};
  for (const name of ['Ann', 'Bob', 'Cai', 'Dee', 'Eve', 'Fay']) {
    guests[name] = await room.operator.invite(name, 0);
    await change(guests[name], name === 'Fay' ? { limit: 0 } : { table: '1' });
  }
  await room.saveCard(guests.Dee);
  const desk = await room.visit('Otto', 'operator', room.at('guests'));
  t.afterEach(() => desk.page.keyboard.press('Escape'));
  const checkIn = (name) => desk.part(`[name="arrive-${guests[name].number}"]`).click();
  const expectEntry = (name, wanted) => eventually(async () => {
    const [entry] = (await room.api('GET', `guests?all=1&q=${name}`)).guests;
    assert.deepEqual(entry, { ...entry, ...wanted });
  });

  await t.test('a check-in asks for the limit if the sale has none', async () => {
    await checkIn('Ann');
    await desk.shows('dialog', 'cannot bid yet');
    await expectValue(desk.dialog.getByLabel('Limit'), '500'); // as with a card
    await desk.inspect('check-in');
    await desk.fill({ limit: '300' });
    await desk.confirm('Check in');
    await expectEntry('Ann', { limit: 300, checked_in: true });
    await desk.shows('.guests-page', 'Checked in: Ann.');
  });

  await t.test('a check-in gives a waiting guest the limit of the sale', async () => {
    await checkIn('Bob');
    await expectEntry('Bob', { limit: 300, checked_in: true });
    await desk.shows('.guests-page', 'Limit: €300.');
  });

  await t.test('a new table stores no limit, and undoes no other desk’s check-in', async () => {
    await desk.press('Cai');
    await change(guests.Cai, { checked_in: true });
    await desk.fill({ table: '7' });
    await desk.confirm('Save');
    await room.saveCard(guests.Cai);
    await expectEntry('Cai', { table: '7', checked_in: true, limit: 500, has_sale_limit: false });
  });

  await t.test('a known guest who is added again keeps her table and card limit', async () => {
    await desk.press('Add a guest');
    await desk.fill({ name: 'Dee' });
    await desk.type('\n');
    await desk.press(room.texts.guests.samePerson);
    await expectCount(desk.dialog, 0);
    await expectEntry('Dee', { table: '1', checked_in: true, limit: 500, has_sale_limit: false });
  });

  await t.test('a check-in of many gives a limit only to those who wait', async () => {
    await desk.press('Select all');
    await desk.press('Change');
    await desk.dialog.getByRole('combobox').selectOption('here');
    await desk.confirm('Save');
    await expectEntry('Eve', { limit: 300, checked_in: true });
    await expectEntry('Fay', { limit: 0, checked_in: true });
    await expectEntry('Dee', { limit: 500 });
  });

  await t.test('a guest whose account is deleted is no longer selected', async () => {
    const kim = await room.operator.invite('Kim', 0);
    await change(kim, {});
    await desk.shows('.guest-table', 'Kim');
    await desk.press('Select all');
    await desk.shows('.guest-jobs', '7 guests selected');
    await room.operator.request('DELETE', `/api/accounts/${kim.number}`, {});
    await desk.shows('.guest-jobs', '6 guests selected');
  });

  await t.test('a press and the focus survive another desk’s change to the row', async () => {
    for (const name of ['Hal', 'Ida', 'Jo']) {
      guests[name] = await room.operator.invite(name, 0);
      await change(guests[name], {});
    }
    const arrive = (name) => desk.part(`[name="arrive-${guests[name].number}"]`);
    await arrive('Jo').waitFor();
    await arrive('Ida').hover();
    await desk.page.mouse.down();
    // Her row moves to the top, and she no longer needs the limit that a check-in would give her.
    await room.operator.request('PATCH', `/api/accounts/${guests.Ida.number}`, { name: 'Aida' });
    await change(guests.Ida, { limit: 700 });
    await desk.shows('.guest-table tbody tr:first-child', 'Aida', '€700.00');
    await expectCount(arrive('Ida').and(desk.part(':focus')), 1);
    await desk.page.mouse.up();
    await expectEntry('Aida', { limit: 700, checked_in: true });
    await desk.part(`[name="guest-${guests.Ida.number}"]:focus`).waitFor();

    // Leaving the button still cancels a press.
    await arrive('Hal').hover();
    await desk.page.mouse.down();
    await desk.page.mouse.move(0, 0);
    await desk.page.mouse.up();
    await checkIn('Jo');
    await expectEntry('Jo', { checked_in: true });
    await expectEntry('Hal', { checked_in: false });
  });

  await t.test('a new name does not undo another desk’s approval', async () => {
    const { number } = await room.operator.invite('Gus', 0);
    await desk.go('#/operators/people');
    await desk.part(`[name="account-${number}"]`).click();
    await room.operator.request('PATCH', `/api/accounts/${number}`, { limit: 200 });
    await desk.fill({ name: 'Gustav' });
    await desk.press('Save');
    await expectEntry('Gustav', { limit: 200 });
  });
  assert.deepEqual(room.problems, []);
});
