// Benchmark: features of the pages, in a gala of the usual size and in one of ten times that size.
// Each time runs from a click or a navigation until the page shows the result, and is measured once.
//
//   node feature_speed.mjs [GUESTS [LOTS]]

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';

import { chooseMethod, openBill, PAY, STATUS } from '../harness/checkout_page.mjs';
import { DashboardPage, launchBrowser } from '../harness/dashboard_page.mjs';
import { Account } from '../houses/account.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';
import { GavelProcess, send } from '../servers/gavel_process.mjs';
import { LateProxy } from '../servers/late_proxy.mjs';
import { MailServer } from '../servers/mail_server.mjs';

const [GUESTS = 300, LOTS = 500] = process.argv.slice(2).map(Number);
const WITHIN_MS = 300_000;
const DAY_S = 86_400;
// The pages have the default rate limit. The token fills the house without one.
const SETTINGS = { ACCESS: 'accounts', RATE_LIMIT_BURST: '50', ADMIN_TOKEN: 'the operator of this benchmark' };
/** @type {{name: string, description: string}[]} */
const CATALOGUE = JSON.parse(
  await readFile(new URL('../../../evaluation/catalogue/lots.json', import.meta.url), 'utf8'));

/** @typedef {Awaited<ReturnType<GalaRoom['visit']>>} Desk */

/** @type {Map<string, number[]>} milliseconds at each size, by feature */
const times = new Map();

/** @type {<T>(items: T[], size: number) => T[][]} */
const parts = (items, size) => Array.from({ length: Math.ceil(items.length / size) },
  (_, i) => items.slice(i * size, (i + 1) * size));

/**
 * Runs in the page, because Playwright looks too seldom for a measurement.
 * @param {[string, string, number]} wanted a selector, its words, and the longest wait
 */
async function untilShown([selector, words, withinMs]) {
  const limit = performance.now() + withinMs;
  const texts = () => [...document.querySelectorAll(selector)]
    .filter((node) => node.checkVisibility()).map((node) => node.textContent);
  while (!texts().some((text) => text.includes(words))) {
    if (performance.now() > limit) throw new Error(`no "${words}" in: ${texts().join().slice(-500)}`);
    await new Promise((resolve) => { setTimeout(resolve, 10); });
  }
  await new Promise((resolve) => { requestAnimationFrame(() => setTimeout(resolve)); });
}

/** @type {(desk: Desk, selector: string, words: string) => Promise<void>} */
const shown = ({ page }, selector, words) => page.evaluate(untilShown, [selector, words, WITHIN_MS]);

/**
 * @template T
 * @param {string} feature
 * @param {() => Promise<T>} action
 */
async function time(feature, action) {
  const begin = performance.now();
  const result = await action();
  times.set(feature, [...times.get(feature) ?? [], performance.now() - begin]);
  console.error(`${feature}: ${Math.round(times.get(feature).at(-1))} ms`);
  return result;
}

/** @type {(feature: string, desk: Desk, hash: string, selector: string, words: string) => Promise<void>} */
const timeVisit = (feature, desk, hash, selector, words) => time(feature, async () => {
  await desk.go(hash);
  await shown(desk, selector, words);
});

/**
 * The wait until the button can be pressed does not count.
 * @type {(feature: string, desk: Desk, button: string, selector: string, words: string) => Promise<void>}
 */
async function timeClick(feature, desk, button, selector, words) {
  const found = await desk.part(button).last().elementHandle();
  await found.click({ trial: true });
  await time(feature, async () => {
    await found.evaluate((node) => node.click());
    await shown(desk, selector, words);
  });
}

const CONFIRM = 'dialog :is(.button-primary, .button-danger)';

/** One sale. Its steps run in the order of measure(), and each relies on those before it. */
class Gala {
  /**
   * @param {GalaRoom} room
   * @param {Desk} desk of an operator
   */
  constructor(room, desk) {
    this.room = room;
    this.desk = desk;
    this.path = `#/operators/sales/${room.sale.id}`;
    desk.page.setDefaultTimeout(WITHIN_MS);
  }

  /** @type {Account['request']} with the token, below /api/ */
  async api(method, path, body) {
    const response = await send(method, `${this.room.server.gatewayUrl}/api/${path}`, body,
      { Authorization: `Bearer ${SETTINGS.ADMIN_TOKEN}` });
    return response.json();
  }

  /** @param {number} count in a file of Windows-1252 that names each table only once */
  async importGuests(count) {
    const { desk } = this;
    const lines = Array.from({ length: count }, (_, i) => (
      `${i % 8 === 0 ? 1 + i / 8 : ''},${101 + i},Ren\xe9e M\xfcller${i},guest${i}@example.org`));
    const buffer = Buffer.from(['Table,Paddle,Name,Email', ...lines].join('\r\n'), 'latin1');
    await desk.go(`${this.path}/guest_import`);
    await desk.part('.import-form').waitFor();
    await time('an import asks for the encoding', async () => {
      await desk.part('.import-form').locator('input[accept]')
        .setInputFiles({ name: 'guests.csv', mimeType: 'text/csv', buffer });
      await shown(desk, '.import-samples', 'not saved as UTF-8');
    });
    await timeClick('it asks about the tables', desk, 'button:has-text("Windows-1252")',
      '.import-question', 'What does an empty cell mean?');
    await timeClick('it shows its preview', desk, 'button:has-text("The same as above")',
      '.import-form .button-primary', `Save ${count.toLocaleString('en')} guests`);
    await desk.fill({ limit: '' });
    await timeClick('it saves all guests', desk, '.import-form .button-primary', '.import-form',
      `${count.toLocaleString('en')} of ${count.toLocaleString('en')} guests are saved.`);
    this.guests = [];
    for (let after = ''; after !== undefined;) {
      const { guests, next } = await this.room.api('GET', `guests${after && `?after=${after}`}`);
      this.guests.push(...guests.filter(({ paddle }) => paddle));
      after = next ?? undefined;
    }
    assert.equal(this.guests.filter(({ table }) => table).length, count);
  }

  /** @param {number} count of lots, which a tenth of the guests consign */
  async addLots(count) {
    const consignors = this.guests.splice(0, this.guests.length / 10);
    const begin = Date.now() / 1_000 + DAY_S;
    await this.api('PATCH', `sales/${this.room.sale.id}`, {
      starts_at: begin, closes_at: begin + 3_600, interval_seconds: 1, guest_limit: 1_000_000,
      fees: { premium: [{ percent: 15 }], premium_tax_percent: 19, commission: [{ percent: 10 }] },
    });
    for (const auctions of parts(Array.from({ length: count }, (_, i) => ({
      sale_id: this.room.sale.id, name: CATALOGUE[i % CATALOGUE.length].name,
      description: CATALOGUE[i % CATALOGUE.length].description, starting_bid: 10 + (i % 90),
      seller: `#${consignors[i % consignors.length].account}`,
    })), 200)) await this.api('POST', 'auctions/bulk', { auctions });
    [this.consignor] = consignors;
    this.lots = (await this.api('GET', `auctions?sale_id=${this.room.sale.id}&bids=0`)).auctions;
  }

  async postpone() {
    const { desk, lots: [lot] } = this;
    await desk.go(`${this.path}/edit?show=page`);
    await desk.fill({ starts_at: `${new Date().getFullYear() + 2}-03-20T19:00` });
    await timeClick('changing the date of the event', desk, '#sale-form .button-primary',
      '#sale-form', 'Saved');
    const { auction } = await this.api('GET', `auctions/${lot.id}`);
    assert.ok(auction.closing_time > lot.closing_time + DAY_S);
    await desk.go(`${this.path}/overview`);
    await timeClick('the question before the sale opens', desk, 'button:text-is("Open the sale")',
      'dialog', 'Open the sale');
    await desk.confirm('Open the sale');
  }

  /** All lots but the first get a bid. The first guest bids nothing. */
  async bid() {
    const bidders = this.guests.slice(1);
    await this.api('PATCH', 'outbox', { status: 'off' });
    for (const part of parts([...this.lots.slice(1).entries()], 16)) {
      await Promise.all(part.map(([i, { id }]) => this.api('POST', `auctions/${id}/bid`,
        { bidder: `#${bidders[i % bidders.length].account}`, amount: 100 + (i % 400) })));
    }
  }

  /** @param {import('playwright-core').Browser} browser */
  async poll(browser) {
    const proxy = await LateProxy.to(this.room.server.dashboardUrl);
    try {
      proxy.hold({ passesPolls: true });
      const { id } = this.lots.at(-1);
      const phone = await DashboardPage.open(browser, `${proxy.url}#/auctions/${id}`);
      for (const amount of [770, 880]) {
        const bid = async () => {
          await this.api('POST', `auctions/${id}/bid`, { bidder: `#${this.guests.at(-1).account}`, amount });
          await shown(phone, '.sale .price', `€${amount}`);
        };
        // The first bid appears once the page has given up the stream.
        await (amount === 770 ? bid() : time('a bid reaches a page that polls', bid));
      }
      await phone.page.close();
    } finally {
      proxy.close();
    }
  }

  async deleteAccount() {
    const { account } = this.guests[0];
    const phone = await this.room.visitAs({ number: account }, '#/account');
    await phone.press('Delete my account');
    await timeClick('a guest deletes her account', phone, CONFIRM, 'main', 'Your account is deleted.');
    assert.equal((await this.api('GET', `accounts/${account}`)).account.state, 'deleted');
    await phone.page.close();
  }

  async checkOut() {
    const { desk, guests: [, guest] } = this;
    const bill = async () => (await this.room.api('GET', `invoices/${guest.account}`)).invoice;
    await this.room.api('POST', 'close', {});
    await this.api('GET', 'history?limit=1'); // waits until the history has all events
    await desk.go('#/operators/setup');
    await timeVisit('the overview with the open work', desk, `${this.path}/overview`, '.work-list', 'not paid');
    await timeVisit('the checkout with its open bills', desk, `${this.path}/checkout`, '.open-bills', 'Mail ');
    const file = await time('the CSV file of the bills', () => desk.downloadFromMenu('Download CSV'));
    assert.equal(file.text.trim().split('\r\n').length, this.guests.length);
    await time('finding a bill', async () => {
      await openBill(desk.page, guest.paddle);
      await shown(desk, '.party-panel h3', guest.name);
    });
    const { total, lines: [line] } = await bill();
    await desk.press(this.room.texts.checkout.addLine);
    await desk.part('[name="kind"]').selectOption('discount');
    await desk.fill({ amount: '10' });
    await timeClick('a discount', desk, CONFIRM, '.bill-balance', this.room.money(total - 10));
    await timeClick('a payment', desk, PAY, STATUS, 'taken from');
    await desk.chooseMore(this.room.texts.checkout.refund);
    await desk.part('[name="reduced"]').selectOption({ label: `${line.lot_number}. ${line.name}` });
    await desk.fill({ amount: '50' });
    await timeClick('a refund for a lot', desk, CONFIRM, '.party-details', 'Refunded');
    assert.equal((await bill()).balance, 0);
  }

  async payOut() {
    const { desk, consignor } = this;
    await timeVisit('the list of consignors', desk, `${this.path}/consignors`, '.party-list', consignor.name);
    await openBill(desk.page, consignor.paddle);
    await chooseMethod(desk.page, 'transfer');
    await desk.part(PAY).click();
    await timeClick('a payout for unpaid lots', desk, CONFIRM, STATUS, 'paid out to');
    assert.equal((await this.room.api('GET', `statements/${consignor.account}`)).statement.balance, 0);
  }

  async settle() {
    const { desk } = this;
    await this.api('PATCH', 'outbox', { status: 'on' });
    await desk.go(`${this.path}/checkout`);
    await timeClick('the preview of settling the open bills', desk, '.open-bills .button-primary',
      'dialog', 'Gets the invoice');
    await timeClick('settling the open bills', desk, CONFIRM, '.open-bills', 'Gavel has begun to mail');
    const { invoices } = await this.room.api('GET', 'invoices?lines=0');
    assert.ok(invoices.every((bill) => bill.balance === 0 || !bill.needs_issue));
    await this.api('PATCH', 'outbox', { status: 'off' });
  }

  async sellAgain() {
    const { desk, lots: [{ id }], room: { texts } } = this;
    await desk.go(`#/auctions/${id}`);
    await desk.follow(texts.selling.again);
    await timeClick('selling a lot again', desk, `button:text-is("${texts.selling.create}")`,
      'main a', texts.selling.openLot);
    assert.equal((await this.api('GET', `auctions/${id}`)).auction.settlement.relisted_as.length, 1);
  }

  /** @param {string} backup made while the sale was open */
  async confirmRestore(backup) {
    const { room } = this;
    const lost = room.server;
    await this.desk.page.close();
    room.server = await GavelProcess.launch({ environment: SETTINGS, backup });
    await lost.dispose();
    room.operator = await Account.join(room.server, room.server.makeSignInLink(), 'Olga');
    const desk = await room.visit('Otto', 'operator', '#/operators/restore');
    await shown(desk, '.restore', 'lots are waiting');
    await desk.page.getByLabel('All of the desk’s payments are entered').check();
    await desk.press('Confirm the restore');
    await timeClick('confirming a restore', desk, CONFIRM, '.restore', 'The restore is confirmed');
    assert.equal((await this.api('GET', 'restore')).waiting, false);
  }
}

/** @param {number} scale */
async function measure(scale) {
  await using stack = new AsyncDisposableStack();
  const browser = stack.adopt(await launchBrowser(), (one) => one.close());
  const mails = stack.adopt(await MailServer.launch(), (one) => one.close());
  const room = await GalaRoom.open({ after: (end) => stack.defer(end) }, browser, 'en-GB',
    { ...SETTINGS, MAIL_URL: mails.url });
  const gala = new Gala(room, await room.visit('Otto', 'operator', '#/operators'));
  const backup = `${room.server.dataDirectory}/saved`;
  await gala.importGuests(scale * GUESTS);
  await gala.addLots(scale * LOTS);
  await gala.postpone();
  await gala.bid();
  room.server.command('backup', backup);
  await gala.poll(browser);
  await gala.deleteAccount();
  await gala.checkOut();
  await gala.payOut();
  await gala.sellAgain();
  await gala.settle();
  await gala.confirmRestore(backup);
  assert.deepEqual(room.problems, []);
}

await measure(1);
await measure(10);
console.log(`| feature | ${GUESTS} guests and ${LOTS} lots, ms | ten times as many, ms | factor |`);
console.log('|---|--:|--:|--:|');
for (const [feature, [usual, large]] of times) {
  const cells = [usual, large].map((ms) => Math.round(ms).toLocaleString('en'));
  console.log(`| ${feature} | ${cells.join(' | ')} | ${(large / usual).toFixed(1)} |`);
}
