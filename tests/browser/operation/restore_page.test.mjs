// The staff's pages after a restore without the wait, in German. lost_server.test.mjs has the wait.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { expectCount } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

test('the checkout offers the page before it issues a document', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'de-DE');
  const { texts, server: lost } = room;
  const ann = await room.seat('Ann', '101');
  await room.api('POST', 'open', {});
  await room.api('POST', `invoices/${ann.number}/lines`, { kind: 'donation', amount: 50 });
  const backup = `${lost.dataDirectory}/saved`;
  lost.command('backup', backup);
  room.server = await GavelProcess.launch({ environment: { ACCESS: 'accounts' }, backup });
  await lost.dispose();
  room.operator = await Account.join(room.server, room.server.makeSignInLink(), 'Olga');
  const invoice = async () => (await room.api('GET', `invoices/${ann.number}`)).invoice;
  const bill = `#/operators/sales/${room.sale.id}/checkout?party=${ann.number}`;
  const otto = await room.visit('Otto', 'operator', bill);
  const pay = () => otto.part('.payment-form .button-primary').click();

  await otto.shows('.restore-notice', texts.restore.unconfirmed);
  for (const action of [texts.checkout.issue, texts.checkout.issueAll]) {
    await otto.chooseMore(action);
    await otto.shows('dialog', texts.restore.numbersWarning);
    await otto.confirm(texts.shell.cancel);
  }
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
