// The desk finds guests by their paddles, approves them, and merges their accounts.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { findPeople } from '../../../frontend/static/state/people.js';
import { eventually, expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const { scenario } = scenarios({
  launch: () => GavelProcess.launch({
    environment: { ACCESS: 'accounts', RATE_LIMIT_BURST: '1000' },
  }),
});

const button = (place, name) => place.getByRole('button', { name, exact: true });
const field = (place, name) => place.locator(`[name="${name}"]`).filter({ visible: true });

// Signs the page in as an operator, and returns another one for the API.
async function atDesk(dashboard, gavel) {
  await dashboard.go(new URL(gavel.makeSignInLink()).hash);
  await dashboard.join('Olga');
  return Account.join(gavel, gavel.makeSignInLink(), 'Otto');
}

test('people are found by what the desk types, and by nothing else', () => {
  const people = [
    { number: 1, paddle: null, name: 'Olga' },
    { number: 2, paddle: '1', name: 'Ann Reed', email: 'ann@example.org' },
    { number: 3, paddle: 'A07', name: 'Seán O’Hart', email: 'joann@example.org' },
    { number: 4, paddle: '4', name: 'Ann Reed', email: 'reed@work.org', merged_into: 2 },
    { number: 12, paddle: '12', name: 'Annette Table 1' },
  ];
  const expected = {
    1: [2], '001': [2], '#1': [1], 2: [], a7: [3], 4: [2], '#4': [2], 'O\'Hart': [3], ohart: [3],
    'hart sean': [3], 'Reed, Ann': [2], 'reed,a.': [2], ann: [2, 12], 'Ann@Example.org': [2],
    'reed@': [2], ',': [], '#': [], '': [],
  };
  assert.deepEqual(Object.fromEntries(Object.keys(expected).map((text) => (
    [text, findPeople(people, text).map(({ number }) => number)]))), expected);
});

// This scenario comes first, since it needs a house without any sale.
scenario('the desk approves with one press, and merges two accounts', async (dashboard, gavel) => {
  const { page, dialog } = dashboard;
  const house = await atDesk(dashboard, gavel);
  const [cy, twin] = [await house.invite('Cy O’Hart', 0), await house.invite('Cyril', 0)];
  await house.makeCards(1, 0);
  await dashboard.go('#/operators/desk');
  await page.getByRole('link', { name: '2 guests are waiting to bid' }).click();
  await page.getByRole('heading', { name: 'Waiting for approval: 2' }).waitFor();
  await field(page, `approve-${cy.number}`).click();
  await page.getByText(`Cy O’Hart #${cy.number} can bid.`).waitFor();

  await field(page, `account-${twin.number}`).waitFor();
  await dashboard.inspect('people who wait');
  await field(page, `account-${twin.number}`).click();
  await button(dialog, 'Merge').click();
  await field(page, 'into').fill('O\'Hart, Cy');
  await page.keyboard.press('Enter');
  await button(page.getByRole('dialog', { name: 'Is this one person?' }), 'Merge').click();
  await expectCount(dialog, 0);
  await page.getByText(`Merged into Cy O’Hart #${cy.number}`).waitFor();
  await expectCount(field(page, `approve-${twin.number}`), 0);
  const { account } = await twin.request('GET', '/api/me');
  assert.deepEqual([account.number, account.limit], [cy.number, 100]);
});

scenario('a typed number is a paddle on every page', async (dashboard, gavel) => {
  const { page, dialog } = dashboard;
  const house = await atDesk(dashboard, gavel);
  const [ann, bob] = [await house.invite('Ann Reed'), await house.invite('Bob')];
  const paddle = String(bob.number);
  const label = `Ann Reed (Paddle ${paddle})`;
  await dashboard.go('#/operators/people');
  await field(page, `account-${ann.number}`).click();
  await field(dialog, 'paddle').fill(paddle);
  await button(dialog, 'Save').click();
  await dialog.getByText('Saved').waitFor();
  await page.keyboard.press('Escape');

  const { sale } = await house.request('POST', '/api/sales', { name: 'Gala', currency: 'USD' });
  const { id } = await house.createAuction({ name: 'Vase', starting_bid: 10, sale_id: sale.id });
  await house.request('POST', `/api/sales/${sale.id}/open`, {});
  const expectBid = (amount) => eventually(async () => {
    const { auction } = await house.request('GET', `/api/auctions/${id}`);
    assert.deepEqual([auction.highest_bidder, auction.current_bid], [`#${ann.number}`, amount]);
  });
  await dashboard.go(`#/auctions/${id}`);
  await field(page, 'guest').fill(paddle);
  await page.locator('.bid-box').getByText(label).waitFor();
  await field(page, 'amount').fill('20');
  await page.keyboard.press('Enter');
  await expectBid(20);

  await dashboard.go('#/operators/desk');
  for (const [name, value] of Object.entries({ lot: '1', bidder: paddle, amount: '30' })) {
    await field(page, name).fill(value);
  }
  await page.keyboard.press('Enter');
  await expectBid(30);

  await house.request('POST', `/api/sales/${sale.id}/close`, {});
  await house.request('PUT', `/api/accounts/${ann.number}/email`, { email: 'a@example.org' });
  await dashboard.go('#/operators/checkout');
  for (const [typed, shown] of [[paddle, label], [`#${paddle}`, 'Bob'], ['a@example.org', label]]) {
    await field(page, 'party').fill(typed);
    await page.keyboard.press('Enter');
    await page.locator('.party-panel').getByRole('heading', { name: shown }).waitFor();
  }

  await dashboard.go('#/operators/cards');
  await field(page, 'count').fill('1');
  await field(page, 'paddle').fill('099');
  for (const printed of ['099', '100']) {
    await field(page, 'paddle').press('Enter');
    await expectText(page.locator('.guest-card strong'), printed);
  }
});

scenario('a printed name stays, and the lead of a merged card is the own', async (guest, gavel) => {
  const { page } = guest;
  const house = await Account.join(gavel, gavel.makeSignInLink(), 'Otto');
  const [{ number, link }] = await house.makeCards(1);
  await house.request('PATCH', `/api/accounts/${number}`, { name: 'Ann Archer', paddle: 'B7' });
  const twin = await house.invite('Annie');
  const { id } = await house.createAuction({ name: 'Lamp', starting_bid: 10 });
  await twin.placeBid(id, 20);
  await house.request('POST', `/api/accounts/${twin.number}/merge`, { into: number });

  await guest.go(new URL(link).hash);
  await page.getByText('This link signs you in as Ann Archer.').waitFor();
  await expectCount(field(page, 'name'), 0);
  await button(page, 'Join').click();
  await expectText(page.locator('#account'), /^Ann Archer\s+B7/);
  await guest.go(`#/auctions/${id}`);
  await page.getByRole('main').getByText(/^You lead|^You are leading/).first().waitFor();

  // The page asks for a name if it could not check the link.
  const second = await house.request('POST', '/api/links', { account: number });
  const { account } = await twin.request('POST', '/api/sign_in',
    { link: second.link, name: 'Annie', keep_name: true });
  assert.equal(account.name, 'Ann Archer');
});

scenario('People has the paddles of the sale, and adds a helper', async (dashboard, gavel) => {
  const { page, dialog } = dashboard;
  const house = await atDesk(dashboard, gavel);
  const [ann, bob] = [await house.invite('Ann', 50), await house.invite('Bob', 0)];
  const { sale } = await house.request('POST', '/api/sales', { name: 'Gala', currency: 'USD' });
  await house.request('PATCH', `/api/sales/${sale.id}/guests`,
    { guests: [{ account: ann.number, paddle: '104', limit: 300 }] });
  const rows = page.locator('.people-table tbody tr');
  await dashboard.go('#/operators/people');
  await field(page, 'search').fill('104');
  await expectText(rows, /^Ann\s+Bidder\s+104\s+–\s+\$300\.00/);
  await button(page, 'Ann').click();
  await expectText(dialog.getByRole('heading'), 'Ann (Paddle 104)');
  await expectCount(field(dialog, 'paddle'), 0);
  await page.keyboard.press('Escape');
  await field(page, 'search').fill(String(ann.number));
  await expectCount(rows, 0);

  await field(page, 'search').fill('Cleo');
  await button(page, 'Add a helper').click();
  await button(dialog, 'Add a helper').click();
  await expectCount(dialog.locator('[name="name"][aria-invalid]'), 1);
  await field(dialog, 'name').fill('Cleo');
  await page.keyboard.press('Enter');
  const link = await dialog.locator('.new-link p').innerText();
  await dashboard.inspect('a new helper');
  await button(dialog, 'Close').click();
  await expectText(rows, /^Cleo\s+Clerk/);
  const { account } = await (await Account.join(gavel, link, 'Cleo')).request('GET', '/api/me');
  assert.deepEqual([account.role, account.limit], ['clerk', 0]);

  await expectCount(field(page, `approve-${bob.number}`), 0);
  await page.getByRole('link', { name: '1 guest is waiting to bid' }).click();
  await field(page.locator('.guests-page'), `approve-${bob.number}`).click();
  await page.getByText('Bob can bid.').waitFor();
});

scenario('a helper whose role is taken loses her page, and does not wait', async (dashboard, gavel) => {
  const { page } = dashboard;
  const house = await Account.join(gavel, gavel.makeSignInLink(), 'Otto');
  await house.invite('Zoe Secret');
  const [{ number, link }] = await house.makeCards(1, 0, 'clerk');
  await dashboard.go(new URL(link).hash);
  await dashboard.join('Hedda');
  await dashboard.go('#/operators/people');
  await page.getByText('Zoe Secret').first().waitFor();
  const reloaded = page.waitForEvent('load', { timeout: 30_000 });
  await house.request('PATCH', `/api/accounts/${number}`, { role: 'bidder' });
  await reloaded;
  assert.doesNotMatch(await page.content(), /Zoe Secret/);

  await house.invite('Wanda', 0);
  await page.context().clearCookies();
  await page.reload();
  await atDesk(dashboard, gavel);
  await dashboard.go('#/operators/people');
  await page.locator('.waiting-guests').filter({ visible: true }).waitFor();
  await expectCount(page.locator(`[name="approve-${number}"]`), 0);
});
