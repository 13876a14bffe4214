// Operators sign in while everybody else bids without an account. accounts.test.mjs tests the
// `accounts` mode.

import assert from 'node:assert/strict';

import { eventually, expectCount, expectEqual, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { FROM_SOURCES, GavelProcess } from '../servers/gavel_process.mjs';

const { scenario } = scenarios();

function cancelButton(dashboard) {
  return dashboard.sale.getByRole('button', { name: 'Withdraw the lot' });
}

scenario('with the link in the start-up message an operator can cancel auctions',
  async (dashboard, gavel) => {
    const { id } = await gavel.createAuction({ name: 'Called off', starting_bid: 5 });
    await gavel.placeBid(id, 'ann', 9);
    const [link] = await eventually(() => {
      const found = /http:\/\/localhost:\d+\/#\/in\/\S+/.exec(gavel.output);
      assert.ok(found, 'the server prints a link');
      return found;
    });
    await dashboard.page.goto('about:blank'); // a change after "#" alone would not load the page
    await dashboard.page.goto(link);
    await dashboard.join('Olga');
    await expectEqual(() => new URL(dashboard.page.url()).hash, '#/operators');

    await dashboard.go(`#/auctions/${id}`);
    await cancelButton(dashboard).click();
    await expectText(dashboard.dialog, /It ends without a winner\./);
    await dashboard.dialog.getByRole('button', { name: 'Withdraw the lot' }).click();
    await expectText(dashboard.leader, 'Withdrawn · 1 bid');
    await expectCount(dashboard.bidButtons, 0);
    await expectCount(cancelButton(dashboard), 0);
  }, { url: ({ dashboardUrl }) => dashboardUrl.replace('127.0.0.1', 'localhost') });

scenario('only operators can cancel auctions, in all tabs and until they sign out',
  async (dashboard, gavel) => {
    const { id } = await gavel.createAuction({ name: 'Watched', starting_bid: 5 });
    await dashboard.bidAs('ann');
    await dashboard.go(`#/auctions/${id}`);
    await expectText(dashboard.price, '$5.00');
    await expectCount(cancelButton(dashboard), 0);

    const tab = await dashboard.openTab(new URL(gavel.makeSignInLink()).hash);
    await tab.join('Olga');
    await expectCount(cancelButton(dashboard), 1);
    await dashboard.page.reload();
    await expectCount(cancelButton(dashboard), 1);

    await tab.go('#/account');
    await tab.page.getByRole('button', { name: 'Sign out', exact: true }).click();
    await tab.dialog.getByRole('button', { name: 'Sign out' }).click();
    await expectCount(cancelButton(dashboard), 0);
    await expectText(dashboard.page.locator('#name'), 'ann');
  });

scenario('an operator whose session has ended gets a message', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({ name: 'Too late', starting_bid: 5 });
  await dashboard.go(new URL(gavel.makeSignInLink()).hash);
  await dashboard.join('Olga');
  await dashboard.go(`#/auctions/${id}`);
  // The dialog is open already: the page asks for its account now and then, and then hides the button.
  await cancelButton(dashboard).click();
  await dashboard.page.context().clearCookies();
  await dashboard.dialog.getByRole('button', { name: 'Withdraw the lot' }).click();
  await expectText(dashboard.sale.getByRole('status').filter({ hasText: 'signed in' }),
    'You are not signed in. Choose “Sign in” at the top of the page.');
  await expectCount(cancelButton(dashboard), 0);
  assert.equal((await gavel.auction(id)).status, 'OPEN');
});

scenario('an answer about the account counts although a newer request has none yet',
  async ({ page }) => {
    const updates = await page.evaluate(async () => {
      const { updateIdentity } = await import('/connection/session.js');
      let count = 0;
      const identity = { update: () => { count += 1; } };
      const first = updateIdentity(identity);
      const { fetch } = window;
      window.fetch = () => new Promise(() => {}); // the newer request gets no answer
      updateIdentity(identity);
      window.fetch = fetch;
      await first;
      return count;
    });
    assert.equal(updates, 1);
  }, { launch: () => GavelProcess.launch({ environment: FROM_SOURCES }) });
