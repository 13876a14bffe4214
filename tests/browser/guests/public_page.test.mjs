// A sale's public page, from the organiser's form to a shared link. And an auction house's sale,
// which says nothing of charity.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { faultsOn } from '../harness/axe.mjs';
import { DashboardPage } from '../harness/dashboard_page.mjs';
import {
  eventually, expectAttribute, expectCount, expectText, SLOWNESS,
} from '../harness/expect.mjs';
import { PHONE } from '../harness/inspection.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const STORY = 'An evening of <b>dinner</b> and bidding. All of it pays for a library.\n\n'
  + 'See (https://school.example/a?b="c"&d), http://x.example/Gala_(event).\n'
  + 'Write to mailto:office@school.example! javascript:alert(1) https://';
const CHARITY = /gift|\bgiv(e|ing)|rais(e|ed)|dona|donor|charit|appeal|sponsor/i;
const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

async function upload({ page }, group, name) {
  const field = page.getByRole('group', { name: group, exact: true }).filter({ visible: true }).last();
  await field.locator('input[type="file"]').setInputFiles(fileURLToPath(
    new URL(`../../../evaluation/catalogue/${name}.webp`, import.meta.url)));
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

test('the organiser’s story is the same beside her form, and with and without scripts', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB', { PUBLIC_URL: 'http://auction.lan:8080' });
  const { operator, sale: { id } } = room;
  const staffPage = (key) => `#/operators/sales/${id}/${key}`;
  const olga = await room.visit('Olga', 'operator', '#/operators/house');
  await olga.unfold();
  await olga.fill({
    accent: '#7a1230', contact: 'mailto:office@school.example', legal_notice: 'Hill School Trust',
    privacy_notice: 'We keep your name. '.repeat(1_500), payment: 'Cash or card at the desk.',
  });
  await upload(olga, 'Logo', 'rocking-horse');
  await olga.press('Save');
  await olga.shows('.form-end', 'Saved.');
  await olga.go(staffPage('edit?show=page'));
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
  await olga.page.reload();
  await olga.shows('.announcement', 'changes that you have not saved', '<b>dinner</b>',
    'Mill Bakery');
  await olga.part('[name="sponsor_url"]').first().fill('www.bakery.example');
  await olga.press('Save');
  await olga.shows('.house-form > .form-end', 'Saved.');
  await olga.page.getByText('changes that you have not saved').waitFor({ state: 'hidden' });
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
  const { items: [, { image, level_texts: levelTexts }] } = await room.api('GET', 'items');
  assert.ok(levelTexts.includes('fills a shelf with books'), levelTexts.join());
  const add = (fields) => operator.createAuction({ sale_id: id, starting_bid: 20, ...fields });
  await add({ name: 'Old atlases', images: [{ large: image, small: image }] });
  const teacher = await add({ name: 'Head teacher for a day' });

  const url = `${room.server.dashboardUrl}sales/${id}`;
  const storyOf = ({ page }) => page.locator('.story:visible').evaluate((node) => (
    node.innerHTML.replaceAll(' target="_blank"', '')));
  const crawler = await stranger(t, url, { javaScriptEnabled: false });
  await expectText(crawler.page.locator('#document'), /Gala.*Great Hall.*Old atlases\s+Starting bid €20(?!\.)/s);
  const visitor = await stranger(t, url);
  await expectText(tabsOf(visitor), 'Event\nLots\nGive');
  await expectCount(visitor.cards, 2);
  await eventually(async () => assert.deepEqual(
    [visitor.page.url(), await visitor.page.title()], [url, await crawler.page.title()]));
  await expectCount(visitor.page.locator('.story:visible a'), 3);
  await eventually(async () => assert.equal(await storyOf(visitor), await storyOf(crawler)));
  await visitor.page.getByRole('button', { name: 'Read more' }).click();
  await expectText(visitor.page.locator('.story:visible'), /office@school\.example!/);
  await expectAttribute(visitor.page.getByRole('link', { name: 'Mill Bakery' }), 'href',
    'https://www.bakery.example');
  await visitor.page.getByRole('link', { name: 'Privacy notice' }).click();
  await expectText(visitor.page.locator('.house-text:visible'), /^We keep your name/);
  await visitor.page.goto(`${room.server.dashboardUrl}lots/${teacher.id}`);
  await expectText(visitor.page.locator('.lot-title'), 'Head teacher for a day');
  assert.deepEqual(visitor.problems, []);
  const ann = await room.visit('Ann', 'bidder', `#/sales/${id}/give`, 2_000);
  await ann.shows('.item-cards', 'A new library', 'fills a shelf', 'Other amount');
  assert.deepEqual(room.problems, []);
});

test('no word of an auction house’s sale speaks of charity, in any colour', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB');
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
  await expectNoCharity('#/mine/purchases', 'premium');
  await expectNoCharity(`#/screen?sale=${id}`, 'Sold: €200');
  const otto = await room.visit('Otto', 'operator', '');
  for (const [key, words] of [['overview', 'Sold so far'], ['screens', 'Welcome'],
    ['report', 'The house keeps']]) {
    await otto.go(`#/operators/sales/${id}/${key}`);
    await otto.shows('body', 'Fixed prices', 'Order entry', words);
    assert.doesNotMatch(await otto.page.locator('body').innerText(), CHARITY, key);
  }
  await room.api('POST', 'close', {});
  await eventually(() => expectNoCharity(`#/screen?sale=${id}`, 'Thank you', 'Sold: €200'),
    30_000 * SLOWNESS);
  assert.deepEqual(room.problems, []);
});
