// The page shows the effect of its own writes while the event stream is held back.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Store } from '../../../frontend/static/state/store.js';
import { expectCount, expectText } from '../harness/expect.mjs';
import { leanAuction, scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { FROM_SOURCES, GavelProcess } from '../servers/gavel_process.mjs';

const { scenario } = scenarios({
  launch: () => GavelProcess.launch({ environment: FROM_SOURCES, streamDelayMs: 0 }),
});

// run(dashboard, server, release)
function withoutEvents(name, run) {
  scenario(name, async (dashboard, gavel) => {
    const release = gavel.proxy.hold();
    await run(dashboard, gavel, release).finally(release);
  });
}

async function openLot(dashboard, gavel, fields = {}) {
  const { id } = await gavel.createAuction({ name: 'Vase', starting_bid: 10, ...fields });
  await dashboard.go(`#/auctions/${id}`);
  await expectText(dashboard.price, '$10.00');
  return id;
}

withoutEvents('the only bidder never reads that the bid was beaten, also before the snapshot',
  async (dashboard, gavel, release) => {
    const id = await openLot(dashboard, gavel);
    await dashboard.page.reload();
    await dashboard.sale.locator('.bid-box .form-status').evaluate((node) => {
      window.said = [];
      new MutationObserver(() => window.said.push(node.textContent))
        .observe(node, { childList: true });
    });
    await dashboard.bid(dashboard.sale, 'ann', '20');
    await expectText(dashboard.bidStatus, 'Accepted. You lead at $20.');
    await expectText(dashboard.standing, 'You lead at $20.');
    release();
    await expectText(dashboard.connection, 'Live');
    assert.deepEqual(await dashboard.page.evaluate(() => window.said),
      ['Sending…', 'Accepted. You lead at $20.']);
    await gavel.placeBid(id, 'bob', 25);
    await expectText(dashboard.bidStatus, 'Your bid of $20 was beaten.');
  });

withoutEvents('a refusal shows that the lead is lost, or that the lot is over',
  async (dashboard, gavel) => {
    const id = await openLot(dashboard, gavel, { increments: 1 });
    await dashboard.bid(dashboard.sale, 'ann', '20');
    await expectText(dashboard.standing, 'You lead at $20.');
    await expectCount(dashboard.bids, 1);
    await gavel.placeBid(id, 'bob', 30);
    await dashboard.typeBid('25');
    await expectText(dashboard.bidStatus, 'Too low: bid at least $31.');
    await expectText(dashboard.standing, 'Outbid: bob leads at $30.');
    await expectCount(dashboard.bids, 2);
    await gavel.closeAuction(id);
    await dashboard.typeBid('35');
    await expectText(dashboard.bidStatus, 'Bidding is over.');
  });

withoutEvents('a purchase shows at once', async (dashboard, gavel) => {
  await openLot(dashboard, gavel, { buy_now_price: 50 });
  await dashboard.bidAs('ann');
  await dashboard.sale.getByRole('button', { name: /^Buy now/ }).click();
  await dashboard.dialog.getByRole('button', { name: /^Buy now/ }).click();
  await expectText(dashboard.standing, 'You won: pay $50 at the desk.');
});

withoutEvents('the lots follow each change of their sale', async (dashboard, gavel) => {
  const { page } = dashboard;
  const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  const { sale } = await operator.request('POST', '/api/sales', { name: 'Gala', currency: 'USD' });
  await dashboard.go(new URL(gavel.makeSignInLink()).hash);
  await dashboard.join('Otto');
  const { id } = await operator.createAuction({ name: 'Rug', starting_bid: 5, sale_id: sale.id });
  await dashboard.go(`#/auctions/${id}`);
  const time = dashboard.sale.locator('.time-left');
  await expectText(time, 'Not open yet');
  // The read that follows a write could time out behind the staff's many source files.
  await page.evaluate(async () => {
    await (await import('./connection/modules.js')).importEntry('staff');
  });
  const write = (...values) => page.evaluate(async (all) => (
    (await import('./connection/writes.js')).write(...all)), values);
  for (const [act, words] of [['open', 'No end'], ['pause', 'Paused'], ['resume', 'No end']]) {
    await write('POST', `api/sales/${sale.id}/${act}`, {});
    await expectText(time, words);
  }
  await write('DELETE', `api/sales/${sale.id}`, null);
  await expectText(page.locator('.auction-page > .empty'), /^This lot is no longer offered/);
});

test('the store keeps the state with the highest index, within one log', () => {
  const store = new Store(() => {});
  const lotAt = (index) => leanAuction({ name: String(index) });
  const arrivals = {
    answer: ({ index }) => store.putWritten([lotAt(index)], index),
    event: (position) => store.putAuction(lotAt(position.index), position),
    snapshot: (position) => store.replaceAll({ auctions: [lotAt(position.index)] }, position),
  };
  for (const [kind, index, shown, log = 'first'] of [
    ['answer', 3, 3], ['snapshot', 1, 3], ['event', 2, 3], ['answer', 5, 5], ['answer', 4, 5],
    ['event', 4, 5], ['event', 7, 7], ['answer', 6, 7], ['answer', 8, 8], ['snapshot', 9, 9],
    ['answer', 10, 10], ['snapshot', 2, 2, 'restored'], ['event', 3, 3, 'restored'],
  ]) {
    arrivals[kind]({ log, index: BigInt(index) });
    assert.equal(store.auction('9').name, String(shown), `${kind} ${index}`);
  }
});
