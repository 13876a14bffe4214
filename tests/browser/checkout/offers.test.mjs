// The desk gives a lot to another bidder: by an offer that it answers for her, or by an award.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { expectValue } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';
import { MailServer } from '../servers/mail_server.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

test('another bidder gets a lot', async (t) => {
  const mails = await MailServer.launch();
  const room = await GalaRoom.open(t, browser(), 'en-GB', { MAIL_URL: mails.url });
  t.after(() => mails.close());
  const { operator, texts: { settlement } } = room;
  const post = (id, action, fields = {}) => (
    operator.request('POST', `/api/auctions/${id}/${action}`, fields));
  const lot = async (name, fields) => (await operator.createAuction(
    { sale_id: room.sale.id, name, starting_bid: 50, ...fields })).id;
  const totalOf = async ({ number }) => (await room.api('GET', `invoices/${number}`)).invoice.total;
  const [ann, bob, cy] = [await room.seat('Ann Lee', '71'), await room.seat('Bob Ray', '72'),
    await room.seat('Cy Young', '73')];
  await operator.request('PUT', `/api/accounts/${bob.number}/email`, { email: 'bob@example.org' });
  await room.api('POST', 'open', {});
  const clock = await lot('Clock');
  for (const [guest, amount] of [[ann, 60], [bob, 70], [cy, 80]]) await guest.placeBid(clock, amount);
  await post(clock, 'close');
  const offers = `#/operators/sales/${room.sale.id}/checkout?show=offers`;
  const otto = await room.visit('Otto', 'operator', offers);
  const offerTo = (name) => otto.page.getByRole('button', { name: `Offer to ${name}` }).click();

  await t.test('the desk withdraws an offer that was mailed', async () => {
    await offerTo('Bob');
    await otto.shows('dialog', settlement.offerHint);
    assert.doesNotMatch(await otto.dialog.innerText(), /gets no mail/);
    await otto.confirm(settlement.offer);
    await otto.press(settlement.withdraw);
    await otto.confirm(settlement.withdraw);
    assert.deepEqual([await totalOf(bob), await totalOf(cy)], [0, 80]);
  });

  await t.test('the desk is told that a guest gets no mail, and accepts for her', async () => {
    await offerTo('Ann');
    await otto.shows('dialog', 'Ann Lee', 'gets no mail about this offer');
    await otto.confirm(settlement.offer);
    await otto.shows('.open-offer', 'Offered to Ann Lee');
    await otto.inspect('open-offer');
    const cleo = await room.visit('Cleo', 'clerk', offers);
    await cleo.press(settlement.acceptForGuest);
    await cleo.confirm(settlement.acceptForGuest);
    assert.deepEqual([await totalOf(ann), await totalOf(cy)], [60, 0]);
  });

  await t.test('the desk accepts the offer of a copy', async () => {
    await post(clock, 'copies', { bidder: `#${cy.number}`, price: 55, offer: true });
    await otto.shows('.open-offer', 'Offered to Cy Young');
    await otto.press(settlement.acceptForGuest);
    await otto.confirm(settlement.acceptForGuest);
    assert.equal(await totalOf(cy), 55);
  });

  await t.test('an award after a sale in the room proposes a known bidder, or nobody', async () => {
    for (const underbidder of [bob, null]) {
      const id = await lot('Cottage', { live: true, increments: 10 });
      await operator.act(id, 'open');
      if (underbidder) await operator.act(id, 'floor', { amount: 50, bidder: `#${bob.number}` });
      await operator.act(id, 'floor', { amount: 60 });
      await operator.act(id, 'floor', { amount: 70, bidder: `#${ann.number}` });
      await operator.act(id, 'sell');
      await operator.act(id, 'finish');
      await otto.go(`#/auctions/${id}`);
      await otto.press('Award the lot');
      await expectValue(otto.dialog.locator('[name="bidder"]'), underbidder ? `#${bob.number}` : '');
      await otto.confirm('Cancel');
    }
  });

  assert.deepEqual(room.problems, []);
});
