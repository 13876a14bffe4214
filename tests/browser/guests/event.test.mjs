// An event from its announcement to the thanks: the public page, tickets, gifts, "My lots", the
// projector and the papers. And an auction house's sale, which says nothing of charity.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { faultsOn } from '../harness/axe.mjs';
import { DashboardPage } from '../harness/dashboard_page.mjs';
import {
  countPages, inspect, inspectScreen, LAPTOP, PHONE, photograph,
} from '../harness/event_room.mjs';
import {
  eventually, expectAttribute, expectCount, expectText, SLOWNESS,
} from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const PUBLIC_URL = 'http://auction.lan:8080';
const COTTAGE = 'A week in a cottage in Cornwall for six, with breakfast and a boat trip';
const STORY = 'An evening of <b>dinner</b> and bidding. All of it pays for a library.\n\n'
  + 'See (https://school.example/a?b="c"&d), http://x.example/Gala_(event).\n'
  + 'Write to mailto:office@school.example! javascript:alert(1) https://';
const CHARITY = /gift|\bgiv(e|ing)|rais(e|ed)|dona|donor|charit|appeal|sponsor/i;
const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

async function upload({ page }, group, name) {
  const field = page.getByRole('group', { name: group, exact: true }).filter({ visible: true }).last();
  await field.locator('input[type="file"]').setInputFiles(photograph(name));
  await field.locator('[data-state="done"]').waitFor();
}

async function stranger(t, url, contextOptions = {}) {
  const visitor = await DashboardPage.open(browser(), url, {
    contextOptions: { viewport: PHONE, locale: 'en-GB', reducedMotion: 'reduce', ...contextOptions },
  });
  t.after(() => visitor.dispose());
  return visitor;
}

const tabsOf = ({ page }) => page.locator('.nav a:visible');

test('a gala is announced, sells tickets in its preview, and runs to its thanks', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB', { PUBLIC_URL });
  const { operator, sale: { id } } = room;
  const staffPage = (key) => `#/operators/sales/${id}/${key}`;
  const olga = await room.visit('Olga', 'operator', '#/operators/house');
  const lots = {};
  let ann;

  await t.test('the organiser writes the page beside its preview', async () => {
    await olga.fill({
      accent: '#7a1230', contact: 'mailto:office@school.example', legal_notice: 'Hill School Trust',
      privacy_notice: 'We keep your name. '.repeat(1_500), payment: 'Cash or card at the desk.',
    });
    await upload(olga, 'Logo', 'rocking-horse');
    await olga.press('Save');
    await olga.shows('.form-end', 'Saved.');
    await olga.go(staffPage('page'));
    await upload(olga, 'Cover picture', 'chandelier');
    await olga.fill({
      starts_at: '2031-02-08T19:00', place: 'The Great Hall', description: STORY, goal: '5000',
    });
    await olga.press('Add a sponsor');
    await olga.fill({ sponsor_name: 'Mill Bakery', sponsor_url: 'javascript:alert(1)' });
    await upload(olga, 'Logo', 'stand-mixer');
    await olga.press('Add a sponsor');
    await olga.fill({ sponsor_name: 'The Harbour and Lighthouse Preservation Society' });
    await olga.shows('.announcement .event', 'Gala', '8 February 2031', 'The Great Hall',
      'raised of €5,000', '<b>dinner</b>', 'Mill Bakery');
    await olga.press('Save');
    await olga.shows('.announcement form', 'Write a web address', 'Nothing was saved');
    await olga.part('[name="sponsor_url"]').first().fill('www.bakery.example');
    await olga.press('Save');
    await olga.shows('.house-form > .form-end', 'Saved.');
    // Where the last field has left the page, the sticky Save can lie over another button.
    await olga.page.evaluate(() => scrollTo(0, 0));
    await olga.inspect('public-page');

    await olga.go(staffPage('items'));
    await olga.press('Add a ticket');
    await olga.fill({ name: 'A seat at dinner', price: '75', description: 'Three courses.' });
    await olga.confirm('Save');
    await olga.press('Add an appeal');
    await olga.fill({ name: 'A new library', levels: '50; 250', goal: '2000' });
    await olga.dialog.getByLabel('What €250 pays for').fill('fills a shelf with books');
    await olga.fill({ description: 'Room for a whole class.' });
    await upload(olga, 'Picture', 'atlas-library');
    await olga.inspect('item-form');
    await olga.confirm('Save');
    const { items: [, { image }] } = await room.api('GET', 'items');
    for (const [key, fields] of Object.entries({
      atlas: { name: 'Old atlases', images: [{ large: image, small: image }], category: 'Books' },
      teacher: { name: 'Head teacher for a day', donor: 'the school', value: 50, proxy: true },
      cake: { name: 'A cake each month', description: 'Twelve cakes, baked to order.' },
      cottage: {
        name: COTTAGE, live: true, donor: 'Harbour Cottages', value: 900, starting_bid: 500,
        description: 'Sleeps six, two minutes from the beach. Any week except in August.',
      },
    })) lots[key] = await operator.createAuction({ sale_id: id, starting_bid: 20, increments: 5, ...fields });
  });

  await t.test('a shared link shows the same story with and without scripts', async (step) => {
    const url = `${room.server.dashboardUrl}sales/${id}`;
    const storyOf = ({ page }) => page.locator('.story:visible').evaluate((node) => (
      node.innerHTML.replaceAll(' target="_blank"', '')));
    const crawler = await stranger(step, url, { javaScriptEnabled: false });
    await expectText(crawler.page.locator('#document'), /Gala.*Great Hall.*Old atlases\s+Starting bid €20\.00/s);
    const visitor = await stranger(step, url);
    await expectText(tabsOf(visitor), 'Event\nLots\nGive');
    await expectCount(visitor.cards, 4);
    await eventually(async () => assert.deepEqual(
      [visitor.page.url(), await visitor.page.title()], [url, await crawler.page.title()]));
    await expectCount(visitor.page.locator('.story:visible a'), 3);
    await eventually(async () => assert.equal(await storyOf(visitor), await storyOf(crawler)));
    await inspect(visitor, 'event');
    await visitor.page.getByRole('button', { name: 'Read more' }).click();
    await expectText(visitor.page.locator('.story:visible'), /office@school\.example!/);
    await expectAttribute(visitor.page.getByRole('link', { name: 'Mill Bakery' }), 'href',
      'https://www.bakery.example');
    await visitor.page.getByRole('link', { name: 'Privacy notice' }).click();
    await expectText(visitor.page.locator('.house-text:visible'), /^We keep your name/);
    await visitor.page.goto(`${room.server.dashboardUrl}lots/${lots.teacher.id}`);
    await expectText(visitor.page.locator('.lot-title'), 'Head teacher for a day');
    await inspect(visitor, 'lot');
    assert.deepEqual(visitor.problems, []);
  });

  await t.test('a guest buys tickets during the preview, and joins the list', async () => {
    ann = await room.visit('Ann', 'bidder', '', 2_000);
    await ann.part('.nav [data-section="give"]').click();
    await ann.shows('.item-cards', 'A new library', 'fills a shelf',
      'Available once the sale opens', 'A seat at dinner', 'Buy');
    await ann.press('Buy');
    await ann.fill({ quantity: '2' });
    await ann.press('Buy 2 tickets for €150');
    await ann.shows('.ticket-card', 'Total: €150', '2 seats, payment due');
    await olga.go(staffPage('guests'));
    await olga.shows('.guest-table', 'Ann', '2 seats');
  });

  await t.test('the papers fit on A4 and Letter', async () => {
    await room.api('PATCH', 'guests', { guests: [{ account: ann.number, paddle: '107' }] });
    await olga.go(staffPage('labels'));
    for (const [kind, words, pages] of [
      ['Labels', ['Hill School · Gala', COTTAGE], 1],
      ['Bid sheets', ['Donated by the school', 'Value: €50.00', 'Twelve cakes'], 3],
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
      await olga.page.getByRole('button', { name: action }).waitFor();
      await olga.fill(fields);
      await olga.press(action);
      await olga.shows(part, 'Hill School · Gala');
      assert.equal(await countPages(olga, page), 1, page);
    }
  });

  const cleo = await room.visit('Cleo', 'clerk', staffPage('screens'));
  const wall = await room.visit('Wall', 'clerk', `#/screen?sale=${id}`);
  const choose = async (words, ...shown) => {
    await cleo.press(words);
    await wall.shows('.screen', 'Hill School · Gala', ...shown);
  };

  await t.test('the desk chooses what the projector shows', async () => {
    await choose('Welcome', 'The Great Hall', 'Scan to see all lots');
    await inspectScreen(wall, 'wall-welcome');
    await choose('Sponsors', 'With thanks to our sponsors', 'Mill Bakery', 'Lighthouse');
    await inspectScreen(wall, 'wall-sponsors');
    await room.api('POST', 'open', {});
    await choose('Lots', '€150 raised', COTTAGE);
    await inspectScreen(wall, 'wall-lots');
  });

  await t.test('a guest sees what she owes, where she is outbid, and what is hers', async () => {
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
    await inspect(ann, 'list');
    const rows = await ann.page.locator('.list-controls > :visible')
      .evaluateAll((nodes) => nodes.map((node) => Math.round(node.getBoundingClientRect().top)));
    assert.equal(new Set(rows).size, 1, 'the controls share one row');

    await ann.follow('Give');
    await ann.press('€250');
    await ann.page.getByLabel(/Show my name/).check();
    await ann.press('Give €250');
    await ann.shows('.item-cards', 'Thank you!', '€250 – fills a shelf with books');
    await inspect(ann, 'give');
    await ann.go('#/mine');
    await ann.shows('.mine', 'To pay so far', '€460', 'See and pay the bill', 'You are outbid',
      'Old atlases', 'Bid again', 'You lead', 'Your maximum is €220', 'Yours', 'A cake each month',
      '2 × A seat at dinner', 'Gift: A new library');
    await expectText(tabsOf(ann), /^Event\nLots\nGive\nMy lots[^\n]*(\s+\S+){0,2}$/);
    await inspect(ann, 'mine');
  });

  await t.test('the projector follows the level, but a called lot comes first', async () => {
    await cleo.go(staffPage('orders'));
    await cleo.page.getByLabel(/The projector follows/).check();
    await cleo.type('*50\n');
    await wall.shows('.screen', 'Now: €50');
    await cleo.page.reload();
    await cleo.page.getByLabel(/The projector follows/).and(cleo.part(':checked')).waitFor();
    await cleo.part('[name="bidder"]').focus();
    await cleo.type('*250\n');
    await wall.shows('.screen', 'A new library', '€250', 'Now: €250 – fills a shelf with books',
      'Ann', 'Give by phone');
    await inspectScreen(wall, 'wall-appeal');
    const act = async (name, fields = {}) => {
      const path = `/api/auctions/${lots.cottage.id}`;
      const { sequence } = (await operator.request('GET', path)).auction.live;
      await operator.request('POST', `${path}/live`, { act: name, sequence, ...fields });
    };
    await act('open');
    await act('floor', { amount: 525 });
    await wall.shows('.live-projector', COTTAGE, 'Donated by Harbour Cottages', 'Value: €900.00');
    await inspectScreen(wall, 'wall-live');
    await cleo.go(staffPage('auctioneer'));
    await cleo.shows('.live-rostrum', 'Harbour Cottages', 'Value: €900.00', 'Sleeps six');
    await inspectScreen(cleo, 'auctioneer');
    await act('sell');
    await wall.shows('.live-projector', 'Sold', '€525');
    await expectText(wall.part('.screen'), /Now: €250/, 30_000 * SLOWNESS);
    await act('undo');
    await act('pass');
    await act('finish');
  });

  await t.test('at the end it thanks the room, and the bill stays in sight', async () => {
    await room.api('POST', 'close', {});
    await expectText(wall.part('.screen-message'), /Thank you.*raised.*Cash or card.*Scan/s,
      30_000 * SLOWNESS);
    await inspectScreen(wall, 'wall-thanks');
    const { sale: next } = await operator.request('POST', '/api/sales',
      { name: 'Summer fair', currency: 'EUR', place: 'The field' });
    await ann.page.goto(ann.origin);
    await ann.shows('main', 'is still to pay for Gala', next.name, 'The catalogue follows soon.');
    await inspect(ann, 'empty-event');
  });
  assert.deepEqual(room.problems, []);
});

test('no word of an auction house’s sale speaks of charity, in any colour', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB', { PUBLIC_URL });
  const { operator, sale: { id } } = room;
  await operator.request('PUT', '/api/house', { name: 'Riverside Auctions', accent: '#ffee00' });
  await operator.request('PATCH', `/api/sales/${id}`, {
    name: 'Fine Furniture', place: 'The saleroom', description: 'From two estates.', goal: 9_000,
    fees: { premium: [{ percent: 20 }] },
  });
  await room.api('POST', 'items', { name: 'Printed catalogue', price: 10 });
  const lot = await operator.createAuction({
    sale_id: id, name: 'Oak desk', starting_bid: 100, estimate_low: 200, estimate_high: 300,
  });
  await room.api('POST', 'open', {});
  const bea = await room.visit('Bea', 'bidder', '');
  await operator.request('POST', `/api/auctions/${lot.id}/bid`,
    { bidder: `#${bea.number}`, amount: 200 });
  await operator.request('POST', `/api/auctions/${lot.id}/close`, {});
  const expectNoCharity = async (hash, ...words) => {
    await bea.go(hash);
    await bea.shows('.view', ...words);
    assert.doesNotMatch(await bea.page.locator('body').innerText(), CHARITY, hash);
  };
  await expectNoCharity('#/', 'Fine Furniture', '€200', 'sold of €9,000');
  await expectText(tabsOf(bea), 'Event\nLots\nBuy\nMy lots');
  for (const colorScheme of ['light', 'dark']) {
    await bea.page.emulateMedia({ colorScheme });
    assert.deepEqual(await faultsOn(bea.page, ['color-contrast']), [], colorScheme);
  }
  await expectNoCharity(`#/sales/${id}`, 'Oak desk');
  await expectNoCharity(`#/auctions/${lot.id}`, 'Estimate');
  await expectNoCharity(`#/sales/${id}/give`, 'Printed catalogue');
  await expectNoCharity('#/mine', 'To pay so far', '€240');
  await inspect(bea, 'house-mine');
  await bea.page.setViewportSize(LAPTOP);
  await expectNoCharity('#/mine/purchases', 'premium');
  await expectNoCharity(`#/screen?sale=${id}`, 'Sold: €200');
  const otto = await room.visit('Otto', 'operator', '');
  for (const [key, words] of [['overview', 'Sold so far'], ['screens', 'Welcome'],
    ['report', 'Whole income']]) {
    await otto.go(`#/operators/sales/${id}/${key}`);
    await otto.shows('body', 'Fixed prices', 'Order entry', words);
    assert.doesNotMatch(await otto.page.locator('body').innerText(), CHARITY, key);
  }
  await room.api('POST', 'close', {});
  await eventually(() => expectNoCharity(`#/screen?sale=${id}`, 'Thank you', 'Sold: €200'),
    30_000 * SLOWNESS);
  assert.deepEqual(room.problems, []);
});
