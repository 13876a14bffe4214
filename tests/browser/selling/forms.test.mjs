// The staff's forms send only what was changed, keep unsaved input, and ask about a conflict.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { eventually, expectCount, expectEqual, expectValue } from '../harness/expect.mjs';
import { layoutFaultsOn } from '../harness/layout.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

const CONFLICT = 'This was changed while you were editing it';

/** An operator's browser, and the bodies of its writes to stored things. */
async function openDesk(t) {
  const room = await GalaRoom.open(t, browser(), 'en-GB');
  const otto = await room.visit('Otto', 'operator', '#/operators');
  const sent = [];
  otto.page.on('request', (request) => {
    if (['PATCH', 'PUT'].includes(request.method()) && !request.postData().includes('language')) {
      sent.push(request.postDataJSON());
    }
  });
  return {
    room, otto, sent,
    api: (method, path, body) => room.operator.request(method, `/api/${path}`, body),
    field: (name) => otto.part(`[name="${name}"]`).last(),
    pageOf: (key, { id } = room.sale) => `#/operators/sales/${id}/${key}`,
    answer: async (words, ...shown) => {
      const question = otto.page.getByRole('dialog', { name: CONFLICT });
      await otto.shows(`dialog:has(h2:text("${CONFLICT}"))`, ...shown);
      await otto.inspect('conflict');
      await otto.press(words, question);
      await expectCount(question, 0);
    },
  };
}

test('the form of a lot', async (t) => {
  const { room, otto, sent, api, field, pageOf, answer } = await openDesk(t);
  const { id } = await room.operator.createAuction(
    { sale_id: room.sale.id, name: 'Vase', starting_bid: 1_250, buy_now_price: 5_000 });
  const path = `auctions/${id}`;
  const open = async (name) => {
    await otto.go(pageOf('overview'));
    await otto.go(pageOf(`lots?lot=${id}`));
    await expectValue(field('name'), name);
  };
  const stored = () => otto.page.evaluate(() => JSON.stringify([localStorage, sessionStorage]));

  await t.test('has its button in sight on a laptop', async () => {
    await open('Vase');
    await otto.unfold();
    await otto.page.evaluate(() => scrollTo(0, 0));
    const { y, height } = await otto.part('.lot-editor .form-end .button-primary').boundingBox();
    assert.ok(y + height <= otto.page.viewportSize().height, `it ends at ${y + height}`);
  });

  await t.test('does not bring back a price and an end that were changed elsewhere', async () => {
    await otto.fill({ name: 'Green vase '.repeat(20).trim() });
    await otto.go(pageOf('overview'));
    await api('PATCH', path, { starting_bid: 1_300, closes_at: Date.now() / 1_000 + 7_200 });
    await open('Green vase '.repeat(20).trim());
    await expectValue(field('starting_bid'), '1300.00');
    await otto.press('Save and next');
    await expectCount(otto.part('.lot-editor'), 0);
    assert.deepEqual(sent.splice(0), [{ name: 'Green vase '.repeat(20).trim() }]);
  });

  await t.test('leaves the price beside a long title in one piece', async () => {
    await otto.shows('.lot-table', 'Green vase', '€1,300');
    assert.deepEqual(await layoutFaultsOn(otto.page), []);
    await api('PATCH', path, { name: 'Vase' });
  });

  await t.test('asks about a field that was changed while its draft waited', async () => {
    await open('Vase');
    await otto.fill({ name: 'Urn', description: 'Chipped' });
    await api('PATCH', path, { name: 'Jug' });
    await otto.page.reload();
    await expectValue(field('name'), 'Urn');
    await otto.press('Save and next');
    await answer('Cancel', 'Saved now: Jug', 'Yours: Urn');
    assert.deepEqual(sent, []);
    await otto.press('Save and next');
    await answer('Keep what is saved', 'Jug');
    await expectCount(otto.part('.lot-editor'), 0);
    assert.deepEqual(sent.splice(0), [{ description: 'Chipped' }]);
  });

  await t.test('names the rule that a change breaks', async () => {
    await open('Jug');
    await otto.fill({ starting_bid: '6000' });
    await otto.press('Save and next');
    await otto.shows('.lot-editor', 'The price to buy it now must be above the starting bid');
    await open('Jug');
    await otto.press('Discard the changes');
    await expectValue(field('starting_bid'), '1300.00');
  });

  await t.test('stores no reserve, and says so after a reload', async () => {
    await otto.unfold();
    await otto.fill({ name: 'Pitcher', reserve: '4321' });
    await open('Pitcher');
    await otto.unfold();
    await expectValue(field('reserve'), '4321');
    assert.match(await stored(), /Pitcher/);
    assert.doesNotMatch(await stored(), /4321/);
    await otto.page.reload();
    await otto.shows('.lot-editor', 'enter this again: Reserve');
  });

  await t.test('loads again after a failure', async () => {
    const pattern = `**/api/${path}?*`;
    await otto.page.route(pattern, (route) => route.abort());
    await otto.go(pageOf('overview'));
    await otto.go(pageOf(`lots?lot=${id}`));
    await expectCount(otto.part('.lot-editor .form-status[data-outcome="refused"]'), 1);
    await otto.page.unroute(pattern);
    await expectValue(field('name'), 'Pitcher');
  });

  await t.test('gives the next user no draft, and erases it at the sign-out', async () => {
    const [{ link }] = await room.operator.makeCards(1, null, 'operator');
    await otto.page.request.post(`${otto.origin}/api/sign_in`, { data: { link, name: 'Nora' } });
    await otto.page.reload();
    await expectValue(field('name'), 'Jug');
    await otto.fill({ name: 'Carafe' });
    await otto.go('#/account');
    await otto.press('Sign out');
    await otto.confirm('Sign out');
    await eventually(async () => assert.doesNotMatch(await stored(), /Carafe|Pitcher/));
  });
  assert.deepEqual(room.problems, []);
});

test('the forms of the house and of a sale', async (t) => {
  const { room, otto, sent, api, field, pageOf, answer } = await openDesk(t);
  const save = async () => {
    await otto.press('Save');
    await otto.shows('.form-end', 'Saved');
  };

  await t.test('leave a contact that another tab has saved', async () => {
    await otto.go('#/operators/house');
    await expectValue(field('name'), 'Hill School');
    await otto.unfold();
    await api('PUT', 'house', { contact: 'Ask Olga' });
    await otto.fill({ name: 'Hill College' });
    await save();
    assert.deepEqual(sent.splice(0), [{ name: 'Hill College' }]);
    await expectValue(field('contact'), 'Ask Olga');
  });

  await t.test('replace the same field only after a question', async () => {
    await otto.fill({ contact: 'Ask Otto' });
    await api('PUT', 'house', { contact: 'Ask Nora' });
    await otto.press('Save');
    await answer('Replace it with mine', 'Ask Nora', 'Ask Otto');
    await expectEqual(() => sent, [{ contact: 'Ask Otto' }]);
    sent.length = 0;
  });

  await t.test('keep texts, sponsors and tiers over a reload and another sale', async () => {
    const { sale: other } = await api('POST', 'sales', { name: 'Fair', currency: 'EUR' });
    await otto.go(pageOf('edit'));
    await expectValue(field('name'), 'Gala');
    await otto.unfold();
    await otto.press('Add a sponsor');
    await otto.part('[name="premium_tiers"] .tier-buttons button').first().click();
    const typed = {
      place: 'Town hall', sponsor_name: 'Bakery', premium: '20', premium_1_above: '1000',
      premium_1: '10',
    };
    await otto.fill(typed);
    await otto.page.reload();
    await expectValue(field('place'), 'Town hall');
    await otto.go(pageOf('edit', other));
    await expectValue(field('name'), 'Fair');
    await expectValue(field('place'), '');
    await otto.go(pageOf('edit'));
    await otto.shows('#sale-form', 'changes that you have not saved');
    await otto.unfold();
    for (const [name, text] of Object.entries(typed)) await expectValue(field(name), text);
  });

  await t.test('leave another fee that was changed meanwhile', async () => {
    await api('PATCH', `sales/${room.sale.id}`, { name: 'Ball', fees: { lot_fee: 5 } });
    await save();
    assert.deepEqual(Object.keys(sent.splice(0)[0]).sort(), ['fees', 'place', 'sponsors']);
    const { sale } = await api('GET', `sales/${room.sale.id}`);
    assert.deepEqual([sale.name, sale.fees.lot_fee, sale.fees.premium],
      ['Ball', 5, [{ below: 1_000, percent: 20 }, { percent: 10 }]]);
    await otto.page.reload();
    await expectValue(field('name'), 'Ball');
    await expectCount(otto.part('#sale-form > .note'), 0);
  });

  await t.test('propose steps of bids for a commercial sale', async () => {
    await otto.go('#/operators/sales/new');
    await otto.page.getByRole('radio', { name: 'A commercial sale' }).check();
    await otto.fill({ name: 'Fine art' });
    await otto.page.reload();
    await otto.shows('#sale-form', 'Bids lie on the steps');
    await otto.press('Create the sale');
    await otto.page.waitForURL(/sales\/\d+$/);
    const { sales } = await api('GET', 'sales');
    assert.equal(sales.find(({ name }) => name === 'Fine art').defaults.bids_on_steps, true);
  });

  await t.test('call the import of lots by its name', async () => {
    await otto.go(pageOf('lots'));
    await otto.follow('Import lots');
    await otto.shows('h2', 'Import lots');
  });
  assert.deepEqual(room.problems, []);
});

test('the dialogs that edit a stored thing', async (t) => {
  const { room, otto, sent, api, field, pageOf, answer } = await openDesk(t);
  const ann = await room.operator.invite('Ann Lee', 100);
  const guests = (change) => room.api('PATCH', 'guests',
    { guests: [{ account: ann.number, ...change }] });

  await t.test('an item', async () => {
    const { item } = await room.api('POST', 'items', { name: 'Raffle', price: 5, stock: 100 });
    await otto.go(pageOf('items'));
    await otto.part('.item-actions button').first().click();
    await otto.fill({ name: 'Grand raffle', price: '6' });
    await room.api('PATCH', `items/${item.id}`, { price: 7, stock: 50 });
    await otto.press('Save', otto.dialog);
    await answer('Keep what is saved', 'Price', '7.00', '6');
    await expectCount(otto.dialog, 0);
    assert.deepEqual(sent.splice(0), [{ name: 'Grand raffle' }]);
  });

  await t.test('a lot with a bid', async () => {
    const { id } = await room.operator.createAuction(
      { sale_id: room.sale.id, name: 'Qiult', starting_bid: 10 });
    await room.api('POST', 'open', {});
    await ann.placeBid(id, 20);
    await otto.go(`#/auctions/${id}`);
    await otto.press('Amend the lot');
    await otto.fill({ name: 'Quilt' });
    await api('POST', `auctions/${id}/corrections`,
      { kind: 'amend', reason: 'other', name: 'Blanket', category: 'Wool' });
    await otto.press('Save', otto.dialog);
    await answer('Replace it with mine', 'Blanket', 'Quilt');
    await expectCount(otto.dialog, 0);
    const { auction } = await api('GET', `auctions/${id}`);
    assert.deepEqual([auction.name, auction.category], ['Quilt', 'Wool']);
  });

  await t.test('a guest', async () => {
    await guests({ table: '1', limit: 100 });
    await otto.go(pageOf('guests'));
    await otto.press('Ann Lee');
    await otto.fill({ limit: '200' });
    await guests({ table: '2', limit: 300 });
    await otto.press('Save', otto.dialog);
    await answer('Replace it with mine', 'Limit', '300', '200');
    await expectCount(otto.dialog, 0);
    assert.deepEqual(sent.splice(0), [{ guests: [{ account: ann.number, limit: 200 }] }]);
  });

  await t.test('an account', async () => {
    await otto.go('#/operators/people');
    await otto.press('Ann Lee');
    await otto.fill({ name: 'Ann Leigh' });
    await api('PATCH', `accounts/${ann.number}`, { name: 'Anne Lee', limit: 400 });
    await otto.press('Save', otto.dialog);
    await answer('Replace it with mine', 'Anne Lee', 'Ann Leigh');
    await otto.shows('dialog', 'Saved');
    assert.deepEqual(sent.splice(0), [{ name: 'Ann Leigh' }]);
    await expectValue(field('limit'), '400.00');
  });

  await t.test('make the browser ask before it leaves a change behind', async () => {
    const asks = () => otto.page.evaluate(() => (
      !dispatchEvent(new Event('beforeunload', { cancelable: true }))));
    assert.equal(await asks(), false);
    await otto.fill({ name: 'Ann' });
    assert.equal(await asks(), true);
    await otto.page.keyboard.press('Escape');
    await expectEqual(asks, false);
  });
  assert.deepEqual(room.problems, []);
});

test('the bid form offers only amounts on the steps', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB');
  const { id } = await room.operator.createAuction({
    sale_id: room.sale.id, name: 'Clock', starting_bid: 100, increments: 10, proxy: true,
    bids_on_steps: true,
  });
  await room.api('POST', 'open', {});
  const bob = await room.visit('Bob', 'bidder', `#/auctions/${id}`, 1_000);
  await bob.part('.rules summary').click();
  await bob.shows('.rules', 'must lie on these steps');
  await bob.press('Set a maximum');
  for (const [button, amount] of [[0, '200.00'], [1, '210.00']]) {
    await bob.fill({ amount: '200.01' });
    await bob.shows('.bid-box', 'Bid €200 or €210.');
    await bob.part('.bid-form button[aria-label]').nth(button).click();
    await expectValue(bob.part('[name="amount"]'), amount);
  }
  await bob.typeBid('200.01', 'Your maximum');
  await bob.shows('dialog', 'Bid €200 or €210.');
  await bob.inspect('between-steps');
  await bob.confirm('€210.00');
  await bob.shows('.sale', 'You lead', '€210');
  assert.deepEqual(room.problems, []);
});
