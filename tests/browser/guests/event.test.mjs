// An announced gala: tickets in its preview, its papers, "My lots", the projector, and the thanks.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { expectCount, expectText, SLOWNESS } from '../harness/expect.mjs';
import { countPages, PHONE, PROJECTOR } from '../harness/inspection.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { picturedLots } from '../houses/catalogue.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const COTTAGE = 'A week in a cottage in Cornwall for six, with breakfast and a boat trip';
const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

const tabsOf = ({ page }) => page.locator('.nav a:visible');

// The sale is in its preview. Item 1 is a ticket, and item 2 an appeal.
async function openGala(t) {
  const room = await GalaRoom.open(t, browser(), 'en-GB', { PUBLIC_URL: 'http://auction.lan:8080' });
  const { operator, sale: { id } } = room;
  const { token } = await operator.request('POST', '/api/tokens', {});
  const [{ images }] = await picturedLots(room.server.gatewayUrl, token, 1);
  const [{ large: picture }] = images;
  await operator.request('PUT', '/api/house',
    { name: 'Hill School', currency: 'EUR', logo: picture, payment: 'Cash or card at the desk.' });
  await operator.request('PATCH', `/api/sales/${id}`, {
    cover: picture, starts_at: Date.UTC(2031, 1, 8, 19) / 1_000, place: 'The Great Hall',
    description: 'An evening of dinner and bidding. All of it pays for a library.', goal: 5_000,
    sponsors: [
      { name: 'Mill Bakery', logo: picture },
      { name: 'The Harbour and Lighthouse Preservation Society' },
    ],
  });
  await room.api('POST', 'items',
    { name: 'A seat at dinner', price: 75, admits: true, available_in_preview: true });
  await room.api('POST', 'items', {
    name: 'A new library', levels: [50, 250], level_texts: ['', 'fills a shelf with books'],
    goal: 2_000, description: 'Room for a whole class.', image: picture,
  });
  const lots = {};
  for (const [key, fields] of Object.entries({
    atlas: { name: 'Old atlases', images, category: 'Books' },
    teacher: { name: 'Head teacher for a day', donor: 'the school', value: 50, proxy: true },
    cake: { name: 'A cake each month', description: 'Twelve cakes, baked to order.' },
    cottage: {
      name: COTTAGE, live: true, donor: 'Harbour Cottages', value: 900, starting_bid: 500,
      description: 'Sleeps six, two minutes from the beach. Any week except in August.',
    },
  })) lots[key] = await operator.createAuction({ sale_id: id, starting_bid: 20, increments: 5, ...fields });
  return Object.assign(room, { lots, staffPage: (key) => `#/operators/sales/${id}/${key}` });
}

// She has two seats, which are not paid.
async function withAnn(room) {
  const ann = await room.visit('Ann', 'bidder', '', 2_000);
  await ann.page.setViewportSize(PHONE);
  await room.api('POST', 'items/1/orders', { bidder: `#${ann.number}`, quantity: 2 });
  return ann;
}

async function withProjector(room) {
  const wall = await room.visit('Wall', 'clerk', `#/screen?sale=${room.sale.id}`);
  await wall.page.setViewportSize(PROJECTOR);
  return wall;
}

test('a guest buys tickets during the preview, and joins the list', async (t) => {
  const room = await openGala(t);
  const ann = await room.visit('Ann', 'bidder', '', 2_000);
  await ann.part('.nav [data-section="give"]').click();
  await ann.shows('.item-cards', 'A new library', 'fills a shelf', 'Available once the sale opens');
  await ann.follow('Event');
  await ann.follow('Buy tickets');
  await ann.fill({ quantity: '2' });
  await ann.press('Buy 2 tickets for €150');
  await ann.shows('.ticket-card', 'Total: €150', '2 seats, payment due');
  const olga = await room.visit('Olga', 'operator', room.staffPage('guests'));
  await olga.shows('.guest-table', 'Ann', '2 seats');
  assert.deepEqual(room.problems, []);
});

test('the papers fit on A4 and Letter', async (t) => {
  const room = await openGala(t);
  const { staffPage } = room;
  const ann = await room.operator.invite('Ann', 2_000);
  await room.api('PATCH', 'guests', { guests: [{ account: ann.number, paddle: '107' }] });
  const olga = await room.visit('Olga', 'operator', staffPage('labels'));
  for (const [kind, words, pages] of [
    ['Labels', ['Hill School · Gala', COTTAGE], 1],
    ['Bid sheets', ['Donated by the school', 'Value: €50', 'Twelve cakes'], 3],
    ['Display sheets', ['Old atlases', 'Harbour Cottages', 'Sleeps six'], 4],
    ['Catalogue', ['The Great Hall', 'Old atlases', 'Live lot', 'Mill Bakery'], 2],
  ]) {
    await olga.part('[name="kind"]').selectOption(kind);
    await olga.press('Prepare');
    await olga.shows('.print-panel', ...words);
    assert.equal(await countPages(olga, kind), pages, kind);
  }
  await olga.go(staffPage('paddles'));
  await olga.press('Prepare');
  await olga.shows('.paddles', 'Hill School · Gala', '107', 'Ann');
  await olga.fill({ paddles: '107-109, 1234' });
  await olga.press('Prepare');
  await expectCount(olga.part('.paddle'), 4);
  assert.equal(await countPages(olga, 'paddles'), 2);
  for (const [page, fields, action, part] of [
    ['cards', { count: '10', limit: '500' }, 'Make slips', '.cards'],
    ['poster', { limit: '500' }, 'Make a poster', '.poster'],
  ]) {
    await olga.go(staffPage(page));
    await olga.page.getByRole('button', { name: action, exact: true }).waitFor();
    await olga.fill(fields);
    await olga.press(action);
    await olga.shows(part, 'Hill School · Gala');
    assert.equal(await countPages(olga, page), 1, page);
  }
  assert.deepEqual(room.problems, []);
});

test('a guest sees what she owes, where she is outbid, and what is hers', async (t) => {
  const room = await openGala(t);
  const { operator, lots, sale: { id } } = room;
  await room.api('POST', 'open', {});
  const ann = await withAnn(room);
  const bid = (lot, bidder, amount) => operator.request('POST', `/api/auctions/${lot.id}/bid`,
    { bidder: `#${bidder.number}`, amount });
  const ben = await room.seat('Ben', '501');
  await ann.follow('Lots');
  await expectCount(ann.page.getByText('Other sales').filter({ visible: true }), 0);
  await ann.card('Head teacher for a day').getByRole('link').click();
  await ann.typeBid('220', 'Your maximum');
  await expectText(ann.standing, /You lead/);
  await bid(lots.atlas, ann, 30);
  await bid(lots.atlas, ben, 165);
  await bid(lots.cake, ann, 60);
  await operator.request('POST', `/api/auctions/${lots.cake.id}/close`, {});
  await ann.go(`#/sales/${id}`);
  await expectText(ann.card('Old atlases'), /Outbid/);
  const rows = await ann.page.locator('.list-controls > :visible')
    .evaluateAll((nodes) => nodes.map((node) => Math.round(node.getBoundingClientRect().top)));
  assert.equal(new Set(rows).size, 1, 'the controls share one row');

  await ann.follow('Give');
  await ann.press('€250');
  await ann.page.getByLabel(/Show my name/).check();
  await ann.press('Give €250');
  await ann.shows('.item-cards', 'Thank you!', '€250 – fills a shelf with books');
  await ann.go('#/mine');
  await ann.shows('.mine', 'You are outbid', 'Old atlases', 'Bid again', 'To pay so far', '€460',
    'See and pay the bill', 'You lead', 'Your maximum is €220', 'Yours', 'A cake each month',
    '2 × A seat at dinner', 'Gift: A new library');
  await expectText(tabsOf(ann), /^Event\nLots\nGive\nMy lots[^\n]*(\s+\S+){0,2}$/);
  assert.deepEqual(room.problems, []);
});

test('the desk chooses what the projector shows', async (t) => {
  const room = await openGala(t);
  const { number } = await room.operator.invite('Ann', 2_000);
  await room.api('POST', 'items/1/orders', { bidder: `#${number}`, quantity: 2 });
  const cleo = await room.visit('Cleo', 'clerk', room.staffPage('screens'));
  const wall = await withProjector(room);
  const choose = async (words, ...shown) => {
    await cleo.press(words);
    await wall.shows('.screen', 'Hill School · Gala', ...shown);
  };
  await choose('Welcome', 'The Great Hall', 'Scan to see all lots');
  await choose('Sponsors', 'With thanks to our sponsors', 'Mill Bakery', 'Lighthouse');
  await room.api('POST', 'open', {});
  await choose('Lots', '€150 raised', COTTAGE);
  assert.deepEqual(room.problems, []);
});

test('the projector follows the level, but a called lot comes first', async (t) => {
  const room = await openGala(t);
  const { operator, lots, staffPage } = room;
  await room.api('POST', 'open', {});
  await (await operator.invite('Ann', 2_000)).request('POST',
    `/api/sales/${room.sale.id}/items/2/orders`, { amount: 250, show_name: true });
  const wall = await withProjector(room);
  const cleo = await room.visit('Cleo', 'clerk', staffPage('orders'));
  await cleo.page.getByLabel(/The projector follows/).check();
  await cleo.type('*50\n');
  await wall.shows('.screen', 'Now: €50');
  await cleo.page.reload();
  await cleo.page.getByLabel(/The projector follows/).and(cleo.part(':checked')).waitFor();
  await cleo.part('[name="bidder"]').focus();
  await cleo.type('*250\n');
  await wall.shows('.screen', 'A new library', '€250', 'Now: €250 – fills a shelf with books',
    'Ann', 'Give by phone');
  await wall.inspect('wall-appeal', { hasOneSize: true });
  const act = (name, fields) => operator.act(lots.cottage.id, name, fields);
  await act('open');
  await act('floor', { amount: 525 });
  await wall.shows('.live-projector', COTTAGE, 'Donated by Harbour Cottages', 'Value: €900');
  await wall.inspect('wall-live', { hasOneSize: true });
  await cleo.go(staffPage('auctioneer'));
  await cleo.shows('.live-rostrum', 'Harbour Cottages', 'Value: €900', 'Sleeps six');
  await act('sell');
  await wall.shows('.live-projector', 'Sold', '€525');
  await expectText(wall.part('.screen'), /Now: €250/, 30_000 * SLOWNESS);
  assert.deepEqual(room.problems, []);
});

test('the close ends an appeal that the projector follows, also after a reload', async (t) => {
  const room = await openGala(t);
  await room.api('POST', 'open', {});
  const wall = await withProjector(room);
  const cleo = await room.visit('Cleo', 'clerk', room.staffPage('orders'));
  const box = cleo.page.getByLabel(/The projector follows/);
  await box.check();
  await cleo.page.reload();
  await box.and(cleo.part(':checked')).waitFor();
  await wall.shows('.screen', 'A new library', 'Give by phone');
  await cleo.untilIdle();
  await room.api('POST', 'close', {});
  await wall.shows('.screen-message', 'Thank you');
  await cleo.page.reload();
  await cleo.part('[name="bidder"]').waitFor();
  await box.waitFor({ state: 'hidden' });
  const { sale } = await room.operator.request('GET', `/api/sales/${room.sale.id}`);
  assert.deepEqual(sale.screen, { show: 'auto' });
  assert.deepEqual(room.problems, []);
});

test('at the end the projector thanks the room, and the bill stays in sight', async (t) => {
  const room = await openGala(t);
  const { operator } = room;
  await room.api('POST', 'open', {});
  const ann = await withAnn(room);
  const wall = await withProjector(room);
  await wall.shows('.screen', '€150 raised');
  await room.api('POST', 'close', {});
  await expectText(wall.part('.screen-message'), /Thank you.*raised.*Cash or card.*Scan/s,
    30_000 * SLOWNESS);
  await wall.inspect('wall-thanks', { hasOneSize: true });
  const { sale: next } = await operator.request('POST', '/api/sales',
    { name: 'Summer fair', currency: 'EUR', place: 'The field' });
  await ann.page.goto(ann.origin);
  await ann.shows('main', 'is still to pay for Gala', next.name, 'The catalogue follows soon.');
  assert.deepEqual(room.problems, []);
});
