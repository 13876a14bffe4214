// A guest's path in WebKit and Firefox: ticket, calendar, bid, outbid, a restart of the server, and
// the bill. This is the campaign "browsers"; all other browser tests use Chromium.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { DrivenBrowser, ENGINES, lackOf } from '../harness/driven_browser.mjs';
import { SLOWNESS, WITHIN_MS } from '../harness/expect.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';
import { MailServer } from '../servers/mail_server.mjs';

// The page replaces any stream 40 s after its last ping, which may be 5 s old. That is too late.
const BEFORE_SILENCE_MS = Math.min(WITHIN_MS, 24_000);

async function openGala(t) {
  const mails = await MailServer.launch();
  const room = await GalaRoom.open(t, null, 'en-US', { MAIL_URL: mails.url });
  t.after(() => mails.close());
  mails.allowFault(/received copy/, 'a restart can repeat a mail');
  await room.operator.request('PATCH', `/api/sales/${room.sale.id}`, {
    starts_at: 2_150_000_000, pay_at_door: true,
  });
  await room.api('POST', 'items', { name: 'Dinner', price: 40, admits: true });
  const lot = await room.operator.createAuction(
    { sale_id: room.sale.id, name: 'Quilt', starting_bid: 100, increments: 10 });
  await room.api('POST', 'open', {});
  const rival = await room.operator.invite('Rita', 1_000);
  return Object.assign(room, { mails, lot, rivalBids: (amount) => rival.placeBid(lot.id, amount) });
}

async function buyTicket(sam, gala) {
  await sam.driver.get(`${gala.server.dashboardUrl}sales/${gala.sale.id}`);
  await sam.shows('#connection', /Live/);
  await sam.press('Buy tickets');
  await sam.type('name', 'Sam Nair');
  await sam.type('email', 'sam@example.org');
  await sam.press('Buy 1 ticket for €40');
  await sam.type('code', await gala.mails.code('sam@example.org'));
  await sam.shows('.ticket-view', /See you there, Sam/);
}

async function addToCalendar(sam, gala) {
  await sam.driver.executeScript(() => {
    window.navigations = 0;
    addEventListener('beforeunload', () => { window.navigations += 1; });
  });
  await sam.press('Add to calendar');
  await sam.press('See the lots');
  await sam.press('Quilt');
  await sam.shows('.sale .price', /€100/);
  await gala.rivalBids(110);
  await sam.shows('.sale .price', /€110/, BEFORE_SILENCE_MS);
  assert.equal(await sam.driver.executeScript(() => window.navigations), 0);
}

async function bid(sam, gala) {
  const { accounts } = await gala.operator.request('GET', '/api/accounts');
  const account = accounts.find(({ name }) => name === 'Sam Nair').number;
  await gala.api('PATCH', 'guests', { guests: [{ account, limit: 1_000 }] });
  await sam.press('Bid €120');
  await sam.shows('.sale .standing', /You lead at €120/);
}

async function beOutbid(sam, gala) {
  await gala.rivalBids(130);
  await sam.shows('.sale .standing', /outbid/i);
}

async function beginNavigation(sam, gala) {
  await sam.driver.executeScript((path) => location.assign(new URL(path, document.baseURI)),
    `api/sales/${gala.sale.id}/calendar.ics`);
  for (const amount of [140, 150]) {
    await gala.rivalBids(amount);
    await sam.shows('.sale .price', new RegExp(`€${amount}`), BEFORE_SILENCE_MS);
  }
}

async function outlastRestart(sam, gala) {
  await gala.server.end('SIGTERM');
  await sam.shows('#connection', /Reconnecting/);
  await gala.server.start();
  await gala.rivalBids(160);
  await sam.shows('#connection', /Live/);
  await sam.press('Bid €170');
  await sam.shows('.sale .standing', /You lead at €170/);
}

async function readBill(sam, gala) {
  await gala.api('POST', 'close', {});
  await sam.shows('.sale .standing', /won|yours/i);
  await sam.driver.executeScript(() => { location.hash = '#/mine/purchases'; });
  await sam.shows('main', /To pay · Gala\s+€210/i);
}

const STEPS = {
  'buys a ticket': buyTicket,
  'still gets prices after “Add to calendar”': addToCalendar,
  'bids': bid,
  'is outbid': beOutbid,
  'still gets prices after a navigation that ends in a download': beginNavigation,
  'bids again after a restart of the server': outlastRestart,
  'sees the ticket and the lot on the bill': readBill,
};

for (const [name, engine] of Object.entries(ENGINES)) {
  test(`a guest in ${name}`, { skip: lackOf(engine), timeout: 120_000 * SLOWNESS }, async (t) => {
    const sam = await DrivenBrowser.launch(t, engine);
    const gala = await openGala(t);
    for (const [words, step] of Object.entries(STEPS)) {
      try {
        await step(sam, gala);
      } catch (cause) {
        const page = await sam.driver.executeScript(() => document.body.innerText);
        throw new Error(`failed at the step "${words}": ${cause.message}\n${page}`, { cause });
      }
    }
  });
}
