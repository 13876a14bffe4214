// A guest deletes her account under "My account", or learns why she cannot yet.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { launchHouse, LiveRoom, PHONE } from '../houses/live_room.mjs';

const { browser, server } = scenarios({ launch: launchHouse });

async function openAccount(t) {
  const room = await LiveRoom.open(t, browser(), server(), [{ name: 'Clock', live: false }]);
  const guest = await room.visit('Ann', 'bidder', '#/account', { viewport: PHONE });
  const path = `/api/accounts/${guest.number}`;
  const panel = guest.page.locator('.own-deletion');
  const deleteButton = (within) => within.getByRole('button', { name: 'Delete my account' });
  return {
    room, guest, panel, path,
    ask: () => deleteButton(panel).click(),
    confirm: () => deleteButton(guest.dialog).click(),
    account: async () => (await room.operator.request('GET', path)).account,
  };
}

test('a guest reads which tickets she gives up, and deletes her account', async (t) => {
  const { room, guest, ask, confirm, account } = await openAccount(t);
  const items = `/api/sales/${room.sale.id}/items`;
  const { item } = await room.operator.request('POST', items,
    { name: 'Seat', price: 0, admits: true });
  await room.operator.request('POST', `/api/sales/${room.sale.id}/purchases`,
    { bidder: guest.bidder, lines: [{ item_id: item.id, quantity: 1 }] });
  await ask();
  await expectText(guest.dialog, /your tickets for Spring evening.*cannot be undone/s);
  await guest.inspect('own-deletion');
  await guest.dialog.getByRole('button', { name: 'Cancel' }).click();
  await expectCount(guest.dialog, 0);
  assert.equal((await account()).state, 'active');

  await ask();
  await confirm();
  await expectText(guest.page.getByRole('main'), /Your account is deleted\./);
  await expectText(guest.page.locator('#account'), /^Sign in/);
  const { state, name } = await account();
  assert.deepEqual([state, name], ['deleted', null]);
  room.expectNoProblems();
});

test('a guest with a bid, and then with a debt, learns why her account stays', async (t) => {
  const { room, guest, panel, ask, confirm, account } = await openAccount(t);
  const lot = `/api/auctions/${room.ids[0]}`;
  await room.operator.request('POST', `${lot}/bid`, { bidder: guest.bidder, amount: 100 });
  await ask();
  await confirm();
  await expectText(panel, /cannot be deleted yet\. It stays while a lot that you bid on/);

  await room.operator.request('POST', `${lot}/close`, {});
  await ask();
  await expectText(panel, /cannot be deleted yet\. Pay £100\.00 for Spring evening first\./);
  await guest.inspect('own-deletion-refused');
  await panel.getByRole('link', { name: 'See the bill' }).click();
  await expectText(guest.page.locator('.own-paper'), /Clock/);
  await expectText(guest.page.locator('.own-paper'), /ask the house how you can pay/);
  assert.equal((await account()).state, 'active');
});

test('a deletion whose response is lost is neither claimed nor denied', async (t) => {
  const { guest, path, ask, confirm, account } = await openAccount(t);
  await guest.page.route(`**${path}`, async (route) => {
    await route.fetch();
    await route.abort();
  }, { times: 1 });
  await ask();
  await confirm();
  await expectText(guest.page.getByRole('main'), /signed out, but the deletion was not confirmed/);
  assert.equal((await account()).state, 'deleted');
});
