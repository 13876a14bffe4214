// The catalogue of screens: each page of the dashboard and its usual dialogs, with the data of the
// sample house. The checks of layout, accessibility and languages visit it, and so does the program
// that takes the manual's pictures.

import assert from 'node:assert/strict';

import '../harness/texts.mjs';
import { STAFF_PAGES } from '../../../frontend/static/views/staff/frame/staff_pages.js';
import { eventually } from '../harness/expect.mjs';
import { LAPTOP, PHONE, PROJECTOR } from '../harness/inspection.mjs';
import { SHORT_LOT } from '../houses/sample_house.mjs';

/**
 * @typedef {Awaited<ReturnType<typeof import('../houses/sample_house.mjs').openSampleHouse>>} House
 * @typedef {Awaited<ReturnType<House['visit']>>} Visitor
 * @typedef {object} Screen
 * @property {string} name
 * @property {keyof typeof ROLES} role
 * @property {(house: House) => string | Promise<string>} address without `#/`; it may prepare data
 * @property {string} ready a selector of a part that only the finished screen has
 * @property {(visitor: Visitor, house: House) => Promise<void>} [open] the steps from the page
 */

// The size of each role's screen, and who signs in there.
const ROLES = {
  stranger: [PHONE, () => null],
  newcomer: [PHONE, (house) => house.newcomer],
  guest: [PHONE, (house) => house.ann],
  operator: [LAPTOP, (house) => house.operator],
  projector: [PROJECTOR, () => null],
};

/** @returns {Screen[]} */
function screensOf(role, rows) {
  return rows.map(([name, address, ready, open]) => ({
    name, role, address: typeof address === 'string' ? () => address : address, ready, open,
  }));
}

const inSale = (page) => ({ sale }) => `sales/${sale.id}${page}`;
const lot = (kind) => ({ lots, kinds }) => `auctions/${(lots[kind] ?? kinds[kind]).id}`;
const staff = (page) => ({ sale }) => `operators/sales/${sale.id}/${page}`;
const billOfAnn = (house) => staff(`checkout?party=${house.ann.number}`)(house);
const press = (words) => (visitor, { texts }) => visitor.press(words(texts));
const chooseMore = (words) => (visitor, { texts }) => visitor.chooseMore(words(texts));
const projecting = (screen) => async (house) => {
  await house.request('PUT', `sales/${house.sale.id}/screen`, screen);
  return `screen?sale=${house.sale.id}`;
};

const OF_STRANGERS = screensOf('stranger', [
  ['the public page', inSale('/event'), '.story'],
  ['a sale without lots', ({ sales }) => `sales/${sales.empty.id}/event`, '.event'],
  ['a sale in its preview', ({ sales }) => `sales/${sales.preview.id}`, '.card'],
  ['a lot for a stranger', lot('outbid'), '.bid-box'],
  ['buying tickets', inSale('/tickets'), '.order-view form'],
  ['signing in', 'in', 'main form'],
  ['a sign-in link', async ({ operator }) => (
    new URL((await operator.makeCards(1))[0].link).hash.slice(2)), '.join-form'],
  ['the house', 'about', '.house-text'],
  ['the test of an address', 'hello', 'main h2'],
  ['unsubscribing', 'unsubscribe', 'main h2'],
]);

const OF_NEWCOMERS = screensOf('newcomer', [
  ['a lot before the card is saved', lot('outbid'), '.bid-box'],
  ['saving a card', inSale('/card'), '.card-view button'],
]);

const OF_GUESTS = screensOf('guest', [
  ['the lots of a sale', inSale(''), '.badge-standing'],
  ['all lots', 'auctions', '.card'],
  ['a search without a result', 'auctions?q=zzz', '#auctions-empty'],
  ...['outbid', 'won', 'reserved', 'all rules', 'expired', 'extended', 'sealed', 'Vickrey',
    'scheduled', 'Dutch', 'cancelled', 'closed',
  ].map((kind) => [`a lot: ${kind}`, lot(kind), '.sale .price']),
  ['a maximum', lot('all rules'), '.bid-form', ({ part }) => part('.bid-other').click()],
  ['a lot: live', ({ sales }) => `auctions/${sales.chairs.id}`, '.sale .price'],
  ['the live sale', ({ sales }) => `sales/${sales.live.id}/live`, '.live-ask'],
  ['giving and buying', inSale('/give'), '.item-card'],
  ['a gift', inSale('/order/1'), '.order-view form'],
  ['a purchase', inSale('/order/3'), '.order-view form'],
  ['the ticket', inSale('/ticket'), '.ticket-card'],
  ['my lots', 'mine', '.mine .card'],
  ['my bids', 'mine/bids', 'main li'],
  ['my bill', 'mine/purchases', '.own-paper'],
  ['the account', 'account', '.saved-card'],
  ['the history', 'history', 'main tbody tr'],
  ['checking a proof', 'verify', '#verify-form'],
]);

// Each page of the staff's table is here without further work.
const OF_STAFF = screensOf('operator', [
  ...Object.entries(STAFF_PAGES).map(([key, { group }]) => [
    `staff: ${key}`, group === 'house' ? `operators/${key}` : staff(key), 'main h2']),
  ...['address', 'mail', 'cards', 'backup', 'off_site'].map((part) => [
    `setup: ${part}`, `operators/setup/${part}`, '.setup-part']),
  ['the next steps', ({ sales }) => `operators/sales/${sales.preview.id}`, '.next-steps'],
  ['collection', 'operators/sales/none/settlement', '.settlement-table'],
  ['a lot without a sale', 'operators/sales/none/sell', '#create-form'],
  ['importing lots', 'sell/import', '#import-form'],
  ['many bids', 'sell/bids', '#bulk-form'],
  ['editing a lot', ({ kinds }) => `sell?edit=${kinds.scheduled.id}`, '#create-form'],
  ['a lot beside its list', ({ sales }) => `operators/sales/${sales.preview.id}/lots`,
    '.lot-editor form:not([inert])', ({ page }) => page.locator('.lot-table a').first().click()],
  ['the console', ({ sales }) => `operators/sales/${sales.live.id}/live`, '.live-ask'],
  ['the auctioneer', ({ sales }) => `operators/sales/${sales.live.id}/auctioneer`, '.live-ask'],
  ['a bill', (house) => staff(`checkout?party=${house.cleo.number}`)(house), '.bill-balance'],
  ['a bill with notes and a saved card', billOfAnn, '.bill-balance'],
  ['a statement', (house) => staff(`consignors?party=${house.consignor.number}`)(house),
    '.bill-balance'],
  ['a party at the door', staff('door'), '.door-party', (door) => door.fill({ search: 'priya' })],
  ['a bid at the desk', staff('desk'), '#desk-form', (desk, { lots }) => (
    desk.fill({ lot: lots.outbid.lot_number, bidder: '104', amount: '150' }))],
  ['a recovery code', 'operators/recovery', '.recovery-sheet',
    press(({ operators }) => operators.makeRecovery)],
  ['sign-in slips', staff('cards'), '.guest-card', async (desk, { texts }) => {
    await desk.fill({ count: '2' });
    await desk.press(texts.operators.makeCards);
  }],
  ['a poster', staff('poster'), '.poster', press(({ operators }) => operators.makePoster)],
]);

const DIALOGS = screensOf('operator', [
  ['adding an appeal', staff('items'), press(({ orders }) => orders.addAppeal)],
  ['adding a fixed price', staff('items'), press(({ orders }) => orders.addFixed)],
  ['adding a ticket', staff('items'), press(({ ticketing }) => ticketing.add)],
  ['the settings of tickets', staff('items'), press(({ ticketing }) => ticketing.settings)],
  ['adding a guest', staff('guests'), press(({ guests }) => guests.add)],
  ['amending a lot', lot('outbid'), press(({ correcting }) => correcting.amend)],
  ['adding a line', billOfAnn, press(({ checkout }) => checkout.addLine)],
  ['a refund', (house) => staff(`checkout?party=${house.party}`)(house),
    chooseMore(({ checkout }) => checkout.refund)],
].map(([name, address, open]) => [name, address, 'dialog', open]));

const OF_PROJECTORS = screensOf('projector', [
  ['projector: welcome', projecting({ show: 'welcome' }), '.screen-message'],
  ['projector: lots', projecting({ show: 'lots' }), '.screen-name'],
  ['projector: sponsors', projecting({ show: 'sponsors' }), '.screen :text("Mill Bakery")'],
  ['projector: appeal', projecting({ show: 'item', item: '1', level: 250 }), '.screen-appeal'],
  ['projector: thanks', projecting({ show: 'thanks' }), '.screen-message'],
  ['projector: live lot', ({ sales }) => `screen?sale=${sales.live.id}`, '.live-ask'],
]);

// It comes last, so that its lot cannot end during another screen.
const ENDING_LOT = screensOf('guest', [
  ['a lot: about to end', async ({ post, ann }) => {
    const { auction } = await post('auctions', { name: '№ 10', starting_bid: 5, ...SHORT_LOT });
    await ann.placeBid(auction.id, 10);
    return `auctions/${auction.id}`;
  }, '.sale .price'],
]);

export const SCREENS = [
  ...OF_STRANGERS, ...OF_NEWCOMERS, ...OF_GUESTS, ...OF_STAFF, ...DIALOGS, ...OF_PROJECTORS,
  ...ENDING_LOT,
];

/** All, unless SCREEN=pattern chooses some by their names. */
export const CHOSEN_SCREENS = SCREENS.filter(({ name }) => name.match(process.env.SCREEN ?? ''));

/** Shows one screen after another. Only the page of the present role stays open. */
export class Viewer {
  #house;
  #prepare;
  #role = null;
  /** @type {Visitor} */
  #visitor;

  /**
   * @param {House} house
   * @param {(visitor: Visitor) => Promise<void>} prepare runs for each new page
   */
  constructor(house, prepare = async () => {}) {
    this.#house = house;
    this.#prepare = prepare;
  }

  /**
   * Returns the visitor when the page has drawn the answers to all its requests.
   * @param {Screen} screen
   */
  async show({ role, address, ready, open }) {
    const hash = `#/${await address(this.#house)}`;
    if (role === this.#role) await this.#leaveScreen();
    else await this.#changeRole(role);
    const visitor = this.#visitor;
    await visitor.go(hash);
    if (open !== undefined) {
      await this.#untilAnswered();
      await open(visitor, this.#house);
    }
    await visitor.part(ready).first().waitFor();
    await this.#untilAnswered();
    return visitor;
  }

  async #changeRole(role) {
    await this.#visitor?.page.close();
    const [size, accountOf] = ROLES[role];
    const account = accountOf(this.#house);
    this.#visitor = await (account === null
      ? this.#house.visit(null, null, '#/verify') : this.#house.visitAs(account, '#/verify'));
    this.#role = role;
    await this.#visitor.page.setViewportSize(size);
    await this.#prepare(this.#visitor);
    await this.#visitor.part('#verify-form').waitFor();
  }

  async #leaveScreen() {
    const { page, dialog } = this.#visitor;
    if (await dialog.count() === 0) return;
    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'detached' });
  }

  // An answer can lead to the next request, so the page must be quiet for several frames.
  #untilAnswered() {
    const visitor = this.#visitor;
    return eventually(async () => {
      for (let frame = 0; frame < 3; frame += 1) {
        await visitor.page.evaluate(() => new Promise(requestAnimationFrame));
        assert.deepEqual(visitor.unanswered, []);
      }
      const { loading } = this.#house.texts.shell;
      assert.ok(!(await visitor.page.locator('body').innerText()).includes(loading), loading);
      assert.equal(await visitor.page.locator('#stale-words').textContent(), '');
    });
  }
}
