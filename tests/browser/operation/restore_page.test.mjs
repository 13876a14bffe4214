// The pages after a restore, with and without the wait. lost_server.test.mjs has a whole recovery.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

// Replaces the room's server by one that is restored from its backup.
async function restore(room, restoreOptions = []) {
  const lost = room.server;
  const backup = `${lost.dataDirectory}/saved`;
  lost.command('backup', backup);
  room.server = await GavelProcess.launch(
    { environment: { ACCESS: 'accounts' }, backup, restoreOptions });
  await lost.dispose();
  room.operator = await Account.join(room.server, room.server.makeSignInLink(), 'Olga');
}

test('a guest’s lot waits until the restore is confirmed, and then gets more time', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB');
  const lamp = await room.operator.createAuction(
    { sale_id: room.sale.id, name: 'Lamp', starting_bid: 10, increments: 10 });
  await room.api('POST', 'open', {});
  await restore(room);
  const phone = await room.visit('Eve', 'bidder', `#/auctions/${lamp.id}`);
  await phone.shows('.restore-banner', 'restore the auction from a backup');
  await phone.shows('.sale', 'Paused', 'wait until the organisers reopen');

  const otto = await room.visit('Otto', 'operator', '#/operators/restore');
  await otto.shows('.restore', '1 lot is waiting');
  await otto.fill({ extend_minutes: '45' });
  await otto.page.getByLabel('All of the desk’s payments are entered').check();
  await otto.press('Confirm the restore');
  await otto.shows('dialog', '1 lot gets 45 more minutes');
  await otto.confirm('Confirm the restore');
  await otto.shows('.restore', 'The restore is confirmed');
  await expectCount(phone.part('.restore-banner'), 0);
  await phone.bidButtons.first().click();
  await expectText(phone.bidStatus, /You lead/);
  assert.deepEqual(room.problems, []);
});

test('the checkout offers the page before it issues a document', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'de-DE');
  const { texts } = room;
  const ann = await room.seat('Ann', '101');
  await room.api('POST', 'open', {});
  await room.api('POST', `invoices/${ann.number}/lines`, { kind: 'donation', amount: 50 });
  await restore(room, ['--no-wait']);
  const invoice = async () => (await room.api('GET', `invoices/${ann.number}`)).invoice;
  const bill = `#/operators/sales/${room.sale.id}/checkout?party=${ann.number}`;
  const otto = await room.visit('Otto', 'operator', bill.replace(/\?.*/, ''));
  const pay = () => otto.part('.payment-form .button-primary').click();

  await otto.shows('.restore-notice', texts.restore.unconfirmed);
  const expectOffer = async (action) => {
    await otto.chooseMore(action);
    await otto.shows('dialog', texts.restore.numbersWarning);
    await otto.confirm(texts.shell.cancel);
  };
  await expectOffer(texts.checkout.issueAll);
  await otto.go(bill);
  await otto.shows('.party-panel h3', 'Ann');
  await expectOffer(texts.checkout.issue);
  await pay();
  await otto.shows('dialog', texts.restore.numbersWarning);
  await otto.inspect('restore-offer');
  await otto.type('\n'); // a habitual Enter opens the page, and records nothing
  await otto.shows('.restore', texts.restore.deskAfterNumbers);
  assert.equal((await invoice()).paid, 0);
  await otto.inspect('restore-without-wait');

  await otto.fill({ next_number: '501' });
  await otto.press(texts.restore.confirm);
  await otto.shows('dialog', texts.restore.deskLater, texts.restore.lowNumber({ number: '501' }));
  await otto.confirm(texts.restore.confirm);
  await otto.go(bill);
  await otto.shows('.restore-notice', texts.restore.onlyPayments);
  await pay();
  await expectCount(otto.page.locator('.papers'), 1);
  const { documents, gift_receipts: receipts } = await invoice();
  assert.match(`${documents[0].number} ${receipts[0].number}`, /^501 \D*501$/);

  await otto.follow(texts.restore.open);
  await otto.press(texts.charging.confirmRestore);
  await otto.confirm(texts.charging.confirmRestore);
  await otto.shows('.restore', texts.restore.done);
  await otto.follow(texts.restore.toSales);
  await otto.shows('.sales-page', 'Gala');
  await expectCount(otto.part('.restore-notice'), 0);
  assert.deepEqual(room.problems, []);
});

// The server's side of these states is in tests/system/backups/test_two_servers.py.
async function visitWith(t, members) {
  const room = await GalaRoom.open(t, browser(), 'en-GB');
  await restore(room);
  const otto = await room.visit('Otto', 'operator', '#/operators');
  await otto.page.route(/api\/restore(\/list)?$/, async (route) => {
    const response = await route.fetch();
    // The page asks again and again, so the end of the test can dispose of a response.
    const state = await response.json().catch(() => null);
    if (state === null) return;
    await route.fulfill({ response, json: state.waiting ? { ...state, ...members } : state });
  });
  await otto.go('#/operators/restore');
  return otto;
}

test('the page asks before a restore goes on without a newer copy', async (t) => {
  const copy = { time: 1.8e9, entries: 50, snapshot: '442ab425' };
  const otto = await visitWith(t, { listing: 'done', newer_copy: copy });
  await otto.shows('.restore', 'The old server has made a newer copy', '--snapshot 442ab425');
  await otto.press('Go on without the newer copy');
  await otto.shows('dialog', 'Its latest bids and payments are missing here');
  const sent = otto.page.waitForRequest('**/api/restore/confirm');
  await otto.confirm('Go on without the newer copy');
  assert.equal((await sent).postDataJSON().without_newer_copy, true);
  await otto.shows('.restore', 'One step of the restore is left');
});

test('going on without a newer copy does not attest the desk’s payments', async (t) => {
  const copy = { time: 1.8e9, entries: 50, snapshot: '442ab425' };
  const otto = await visitWith(t, { waiting: false, confirmed: true, newer_copy: copy });
  await otto.press('Go on without the newer copy');
  const sent = otto.page.waitForRequest('**/api/restore/confirm');
  await otto.confirm('Go on without the newer copy');
  assert.deepEqual((await sent).postDataJSON(),
    { without_newer_copy: true, desk_payments_entered: false });
});

test('a superseded server asks only whether it should continue', async (t) => {
  const otto = await visitWith(t, { superseded: true });
  await otto.shows('.restore', 'restored on another server');
  await expectCount(otto.page.locator('.restore-steps > li:visible'), 0);
  await otto.press('Continue here');
  await otto.shows('dialog', 'It skips no document numbers');
  // The real server was restored, so unlike a superseded one it also awaits the desk's payments.
  await otto.page.route('**/api/restore/confirm',
    (route) => route.continue({ postData: { desk_payments_entered: true } }));
  await otto.confirm('Continue here');
  await otto.shows('.restore', 'This server continues');
});

test('the staff’s pages show a problem in one line, which leads to the page Status', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB');
  const otto = await room.visit('Otto', 'operator', '#/operators/status');
  const problems = [{ code: 'cards_failing', subject: '' }, { code: 'node_lost', subject: '2' }];
  await otto.page.route('**/api/cluster', (route) => route.fulfill(
    { json: { nodes: [], events: [], health: { state: 'degraded', problems } } }));
  await otto.go('#/operators/sales');
  await otto.shows('.problem-notice', 'Calls to Stripe fail, and there is 1 more problem.');
  await otto.inspect('problem-notice');
  await otto.follow('See the status');
  await otto.shows('.health-problems', 'Calls to Stripe fail');
  await expectCount(otto.page.locator('.problem-notice:visible'), 0);
});
