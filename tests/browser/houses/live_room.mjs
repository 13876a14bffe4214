// A sale with live lots, and the pages of its people.

import assert from 'node:assert/strict';

import { DashboardPage } from '../harness/dashboard_page.mjs';
import { expectText } from '../harness/expect.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';
import { Account } from './account.mjs';

export const PHONE = { width: 390, height: 664 };
export const LAPTOP = { width: 1366, height: 800 };
export const ACTS = '**/api/auctions/*/live';

export async function launchHouse() {
  const gavel = await GavelProcess.launch({
    environment: { ACCESS: 'accounts', RATE_LIMIT_BURST: '1000' },
  });
  gavel.operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  await gavel.operator.request('PUT', '/api/house', { name: 'Hill School', currency: 'GBP' });
  return gavel;
}

export class LiveRoom {
  #browser;
  #pages = [];
  ids = [];

  // Opens a sale whose lots are live, begin at 100 and rise by 10, unless their fields differ.
  static async open(t, browser, server, lots, fields = {}) {
    const room = Object.assign(new LiveRoom(), { server, operator: server.operator });
    room.#browser = browser;
    t.after(() => Promise.all(room.#pages.map((dashboard) => dashboard.dispose())));
    ({ sale: room.sale } = await room.operator.request('POST', '/api/sales', {
      name: 'Spring evening', currency: 'GBP', defaults: { live: true, increments: 10 }, ...fields,
    }));
    for (const lot of lots) {
      room.ids.push((await room.operator.createAuction(
        { sale_id: room.sale.id, starting_bid: 100, ...lot })).id);
    }
    await room.operator.request('POST', `/api/sales/${room.sale.id}/open`, {});
    return room;
  }

  async lot(i) {
    return (await this.operator.request('GET', `/api/auctions/${this.ids[i]}`)).auction;
  }

  async expectLot(i, ...wanted) {
    const { live, current_bid: price, highest_bidder: leader } = await this.lot(i);
    assert.deepEqual([live.stage, price, leader], wanted);
  }

  // As another console.
  act(i, act, fields = {}) {
    return this.operator.act(this.ids[i], act, fields);
  }

  // A guest in the room.
  async seat(name, paddle, limit = null) {
    const guest = await this.operator.invite(name, limit);
    await this.operator.request('PATCH', `/api/accounts/${guest.number}`, { paddle });
    return `#${guest.number}`;
  }

  async visit(name, role, hash, { url = this.server.dashboardUrl, ...context } = {}) {
    const [{ link, number }] = await this.operator.makeCards(1, null, role);
    const dashboard = await DashboardPage.open(this.#browser, url + hash, {
      contextOptions: { viewport: LAPTOP, reducedMotion: 'reduce', ...context },
      beforeLoad: (page) => page.request.post(`${url}api/sign_in`,
        { data: { link, name }, failOnStatusCode: true }),
    });
    this.#pages.push(dashboard);
    return Object.assign(withParts(dashboard), { number, bidder: `#${number}` });
  }

  async phone(name, options = {}) {
    const phone = await this.visit(name, 'bidder', `#/sales/${this.sale.id}/live`,
      { viewport: PHONE, ...options });
    phone.tap = async (amount) => {
      const name = new RegExp(`\\b${amount}\\b`);
      await phone.page.getByRole('button', { name }).click().catch(async (cause) => {
        throw new Error(await phone.page.getByRole('main').innerText(), { cause });
      });
    };
    return phone;
  }

  async console(options = {}) {
    const clerk = await this.visit('Cleo', 'clerk', `#/operators/live?sale=${this.sale.id}`,
      options);
    clerk.ready = () => clerk.page.locator('.live-console[data-ready="true"]').waitFor();
    // Types without a pause, after looking at the screen. \n is Enter, and \x1b is Escape.
    clerk.type = async (keys) => {
      await clerk.ready();
      await clerk.typeBlindly(keys);
      await clerk.ready();
    };
    clerk.typeBlindly = async (keys) => {
      for (const key of keys) await clerk.page.keyboard.press(key === '\x1b' ? 'Escape' : key);
    };
    // The server gets no act before the keys are typed and meanwhile() has run.
    clerk.typeAhead = async (keys, meanwhile = () => {}) => {
      await clerk.ready();
      const { promise: released, resolve: release } = Promise.withResolvers();
      const hold = (route) => released.then(() => route.fallback());
      await clerk.page.route(ACTS, hold);
      await clerk.typeBlindly(keys);
      await meanwhile();
      release();
      await clerk.ready();
    };
    await clerk.expect('guide', / N /);
    return clerk;
  }

  expectNoProblems() {
    assert.deepEqual(this.#pages.flatMap(({ problems }) => problems), []);
  }
}

export function withParts(dashboard) {
  const part = (name) => dashboard.page.locator(`.live-${name}:visible`);
  return Object.assign(dashboard, { part, expect: (name, text) => expectText(part(name), text) });
}
