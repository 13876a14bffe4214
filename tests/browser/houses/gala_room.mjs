// A house with a gala, and the pages of its people in one language.

import { DashboardPage } from '../harness/dashboard_page.mjs';
import { expectCount, expectText } from '../harness/expect.mjs';
import { LAPTOP } from '../harness/inspection.mjs';
import { textsOf } from '../harness/texts.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';
import { Account } from './account.mjs';

export class GalaRoom {
  #browser;
  #locale;
  #timezoneId;
  #pages = [];
  texts = {};

  static async open(t, browser, locale, environment = {}, {
    movableClock = false, texts = textsOf(locale.slice(0, 2)), timezoneId,
  } = {}) {
    const room = new GalaRoom();
    room.#browser = browser;
    room.#locale = locale;
    room.#timezoneId = timezoneId;
    room.texts = texts;
    room.server = await GavelProcess.launch({
      environment: { ACCESS: 'accounts', RATE_LIMIT_BURST: '1000', ...environment }, movableClock,
    });
    t.after(async () => {
      for (const problem of room.problems) console.error(problem);
      await Promise.all(room.#pages.map((dashboard) => dashboard.dispose()));
      await room.server.dispose();
    });
    room.operator = await Account.join(room.server, room.server.makeSignInLink(), 'Olga');
    await room.operator.request('PUT', '/api/house', {
      name: 'Hill School', currency: 'EUR', address: '1 Mill Lane\nHilltown', tax_number: 'DE 123',
    });
    ({ sale: room.sale } = await room.operator.request('POST', '/api/sales',
      { name: 'Gala', currency: 'EUR', closes_at: Date.now() / 1_000 + 3_600 }));
    return room;
  }

  get problems() { return this.#pages.flatMap(({ problems }) => problems); }

  // As the operator, below the sale's path.
  api(method, path, body) {
    return this.operator.request(method, `/api/sales/${this.sale.id}/${path}`, body);
  }

  money(amount, minimumFractionDigits = 2) {
    return amount.toLocaleString(this.#locale,
      { style: 'currency', currency: 'EUR', minimumFractionDigits });
  }

  async seat(name, paddle, limit = null) {
    const guest = await this.operator.invite(name, limit);
    await this.operator.request('PATCH', `/api/accounts/${guest.number}`, { paddle });
    return guest;
  }

  // role: null for a visitor without an account.
  async visit(name, role, hash, limit = null) {
    const [{ link, number }] = role === null ? [{}] : await this.operator.makeCards(1, limit, role);
    return this.#open(hash, { link, name, number });
  }

  // Opens a page for an account that exists.
  async visitAs({ number }, hash) {
    const { link } = await this.operator.request('POST', '/api/links', { account: number });
    return this.#open(hash, { link, number });
  }

  async #open(hash, { link, name, number }) {
    // The card page returns to the default of PUBLIC_URL.
    const url = this.server.dashboardUrl.replace('127.0.0.1', 'localhost');
    const dashboard = await DashboardPage.open(this.#browser, url + hash, {
      contextOptions: {
        viewport: LAPTOP, reducedMotion: 'reduce', locale: this.#locale, timezoneId: this.#timezoneId,
      },
      beforeLoad: async (page) => {
        await page.addInitScript(() => { window.print = () => {}; });
        if (link) await page.request.post(`${url}api/sign_in`, { data: { link, name } });
      },
    });
    this.#pages.push(dashboard);
    const { page, dialog } = dashboard;
    const part = (selector) => page.locator(selector).filter({ visible: true });
    const press = (words, place = page) => (
      place.getByRole('button', { name: words, exact: true }).click());
    return Object.assign(dashboard, {
      number, part, press,
      type: (keys) => page.keyboard.type(keys),
      follow: (words) => page.getByRole('link', { name: words, exact: true }).click(),
      fill: async (fields) => {
        for (const [field, text] of Object.entries(fields)) {
          await part(`[name="${field}"]`).last().fill(text);
        }
      },
      confirm: async (words) => {
        await press(words, dialog);
        await expectCount(dialog, 0);
      },
      // The part has these texts in this order.
      shows: (selector, ...words) => expectText(part(selector), new RegExp(
        words.map((one) => one.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')).join('.*'), 's')),
    });
  }
}
