// The four screens in both languages, the phone's guards, and live lots in the staff's forms.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';

import { eventually, expectAttribute, expectText } from '../harness/expect.mjs';
import { openImport } from '../harness/import_page.mjs';
import { chosenLanguages, testOnce } from '../harness/language_choice.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { LAPTOP, launchHouse, LiveRoom, PHONE, withParts } from '../houses/live_room.mjs';
import { LateProxy } from '../servers/late_proxy.mjs';

const PICTURE = new URL('../../../evaluation/catalogue/celadon-vase.webp', import.meta.url);
const VIDEO = 'https://video.example/spring';
const { browser, server } = scenarios({ launch: launchHouse });

const look = (dashboard, name) => dashboard.inspect(name, { hasOneSize: true });

for (const locale of chosenLanguages(['en-GB', 'de-DE'])) {
  test(`each screen follows the block in ${locale}`, async (t) => {
    const { token } = await server().operator.request('POST', '/api/tokens', {});
    const { hash } = await (await fetch(`${server().gatewayUrl}/api/images`, {
      method: 'POST', body: await readFile(PICTURE),
      headers: { Authorization: `Bearer ${token}`, 'Content-Type': 'image/webp' },
    })).json();
    const room = await LiveRoom.open(t, browser(), server(), [
      { name: 'Celadon baluster vase', images: [{ large: hash, small: hash }], starting_bid: 1_200,
        increments: 50, reserve: 1_300 },
      { name: 'Six dining chairs', units: 6 }, { name: 'A weekend by the sea' },
    ], { video_url: VIDEO, fees: { premium: [{ percent: 10 }] } });
    const ben = await room.operator.invite('Ben', null);
    const clerk = await room.console({ locale });
    const phone = await room.phone('Ann', { locale });
    const tab = async (path) => withParts(await clerk.openTab(`#/${path}?sale=${room.sale.id}`));
    const screens = {
      auctioneer: await tab('operators/auctioneer'), clerk, phone, projector: await tab('screen'),
    };
    const lookAtAll = async (name, part, text) => {
      for (const [screen, dashboard] of Object.entries(screens)) {
        await dashboard.expect(part, text);
        await look(dashboard, `${screen}-${name}`);
      }
    };
    await clerk.type('n ');
    await screens.auctioneer.expect('reserve', /Below|Unter/);
    await clerk.typeAhead(' w', async () => {
      await ben.placeBid(room.ids[0], 1_250);
      await screens.auctioneer.expect('news', /online/i);
    });
    await lookAtAll('bidding', 'ask', /1.300/);
    await expectAttribute(phone.page.getByRole('link', { name: /video/i }), 'href', VIDEO);
    await phone.tap('1.300');
    await clerk.expect('reserve', /met|erreicht/);
    await clerk.type('\x1bs');
    await assert.rejects(ben.placeBid(room.ids[0], 1_350), /409/);
    await screens.auctioneer.expect('news', /1.350.*Ben/);
    await lookAtAll('sold', 'call', /Sold|Zugeschlagen/);
    await clerk.type('n w');
    await phone.expect('phone', /(Sold to you|Ihre Zuschläge)\s+Lo. 1/);
    await lookAtAll('warning', 'call', /Fair warning|Zum Ersten/);
    for (const { page } of Object.values(screens)) {
      await page.setViewportSize(page === phone.page ? LAPTOP : PHONE);
    }
    await lookAtAll('other-device', 'ask', /110/);
    const { height } = await screens.auctioneer.part('ask').boundingBox();
    assert.ok(height > PHONE.height / 10, `the ask on an upright screen has ${height} pixels`);
    await phone.page.setViewportSize(PHONE);
    for (const [name, path, text] of [
      ['list', `sales/${room.sale.id}`, /6 × /], ['lot', `auctions/${room.ids[1]}`, /Room b|Saalb/],
      ['history', 'history', /Fair warning|Zum Ersten/],
    ]) {
      await phone.go(`#/${path}`);
      if (path.startsWith('auctions/')) await phone.unfold();
      await expectText(phone.page.locator('.view:visible:not(.live-phone)'), text);
      await look(phone, `phone-${name}`);
    }
    room.expectNoProblems();
  });
}

testOnce('a phone ignores a tap on a new amount, and notices silence', async (t) => {
  const room = await LiveRoom.open(t, browser(), server(), [{ name: 'Clock' }]);
  const proxy = await LateProxy.to(server().dashboardUrl);
  t.after(() => proxy.close());
  const phone = await room.phone('Ann', { url: proxy.url });
  await room.act(0, 'open');
  await phone.page.getByRole('button', { name: 'Bid £100' }).click({ trial: true });
  await phone.page.mouse.down();
  await room.act(0, 'floor', { amount: 100 });
  await phone.expect('bid', 'Bid £110');
  await phone.page.mouse.up();
  await expectText(phone.part('bidding').getByRole('status'), /£110/);
  await room.expectLot(0, 'ON_BLOCK', 100, '#room');

  const release = proxy.hold();
  await phone.expect('pulse', 'Connection lost');
  await phone.expect('bid', 'No connection');
  assert.doesNotMatch(await phone.part('bidding').innerText(), /Press again/);
  await look(phone, 'phone-lost');
  await room.act(0, 'floor', { amount: 110 });
  release();
  await phone.tap(120);
  await phone.expect('main', /You have it at £120/);

  await phone.page.evaluate(() => {
    const now = performance.now.bind(performance);
    performance.now = () => now() + 60_000;
  });
  await phone.expect('main', /The sale waits for the auctioneer/);
  room.expectNoProblems();
});

for (const isLive of [true, false]) {
  testOnce(`forms, import, export and rehearsal know live lots, with the default ${isLive}`,
    async (t) => {
      const room = await LiveRoom.open(t, browser(), server(), []);
      const otto = await room.visit('Otto', 'operator', '#/operators/sales/new');
      const { page } = otto;
      const field = (name) => page.locator(`[name="${name}"]:visible`);
      const press = (name) => page.getByRole('button', { name, exact: true }).click();
      const get = (path) => room.operator.request('GET', `/api/${path}`);
      const newest = async () => (await get('sales')).sales.at(-1);
      const kindsIn = async ({ id }) => (await get(`auctions?sale_id=${id}`)).auctions
        .map(({ name, live, units = 1 }) => `${name} ${live !== undefined} ${units}`);
      await field('name').fill('Gala');
      await otto.unfold();
      await field('sale_currency').fill('GBP');
      await field('closes_at').fill(new Date(Date.now() + 3e8).toISOString().slice(0, 16));
      await field('live').setChecked(isLive);
      await field('video_url').fill('video');
      await press('Create the sale');
      await expectText(page.locator('#sale-form'), /begins with https/);
      await field('video_url').fill(VIDEO);
      await press('Create the sale');
      await expectText(page.locator('.sale-name'), 'Gala');
      const sale = await newest();
      assert.deepEqual([sale.defaults.live ?? false, sale.video_url], [isLive, VIDEO]);

      await otto.go(`#/sell?sale=${sale.id}`);
      for (const [name, live] of [['Chairs', true], ['Hamper', false]]) {
        await field('name').fill(name);
        await field('starting_bid').fill('20');
        await page.getByRole('radio', { name: live ? 'By the auctioneer' : 'On phones' }).check();
        await otto.unfold();
        if (live) await field('units').fill('6');
        await press('Sell this lot');
        await expectText(page.locator('.lot-editor .form-end'), new RegExp(name));
      }

      const sheet = await openImport(otto, room.operator, `#/sell/import?sale=${sale.id}`);
      await sheet.choose('Title,Starting bid,Live,Times the money,Buy now\nChairs,20,no,1,\n'
        + 'Hamper,20,no,,\nWine,30,yes,12,\nCake,5,Silent,,\nRug,9,,,\nA,5,maybe,,\nB,5,no,2,\n'
        + 'C,5,yes,,50\nD,5,yes,1.5,');
      await expectText(sheet.form,
        /cannot change.*yes or no.*Only a live lot.*nor a buy-now.*whole number/s);
      await sheet.press('Sell 3 lots', /for sale/);
      const kinds = [
        'Chairs true 6', 'Hamper false 1', 'Wine true 12', 'Cake false 1', `Rug ${isLive} 1`];
      assert.deepEqual(await kindsIn(sale), kinds);

      await otto.go(`#/operators/sales/${sale.id}/lots`);
      const [file] = await Promise.all([page.waitForEvent('download'), press('Export the lots')]);
      const exported = await readFile(await file.path(), 'utf8');
      assert.match(exported, /Chairs.*,yes,6\r?\n.*Hamper[^:]*,no,\r?\n/);
      await otto.openPage('Overview');
      await otto.chooseMore('Rehearse');
      await press('Make the copy');
      await expectText(page.locator('.sale-name'), /Rehearsal/);
      assert.deepEqual(await kindsIn(await newest()), kinds);
      await otto.go(`#/sell/import?sale=${sale.id}`);
      await sheet.choose(exported);
      await sheet.expectResults(...Array(5).fill('Unchanged'));
      room.expectNoProblems();
    });
}

testOnce('Bid entry leaves a maximum on a coming lot, and leaves the block to the console',
  async (t) => {
    const room = await LiveRoom.open(t, browser(), server(), [{ name: 'Clock' }]);
    const rita = await room.seat('Rita', '501');
    const { page } = await room.visit('Cleo', 'clerk', `#/operators/desk?sale=${room.sale.id}`);
    const form = page.locator('#desk-form');
    await form.getByLabel('Lot').fill('1');
    await expectText(form, /this is the guest’s maximum/);
    await page.keyboard.type('\n501\n150\n');
    await eventually(() => room.expectLot(0, 'UPCOMING', 100, rita));
    await room.act(0, 'open');
    await room.act(0, 'floor', { amount: 110 });
    await expectText(form, /£120/);
    await page.keyboard.type('\n501\n200\n');
    await expectText(form, /Use the live console/);
  });
