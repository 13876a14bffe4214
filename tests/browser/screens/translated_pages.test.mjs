// What a guest sees in the languages in which the staff's pages are English. With
// PICTURES=folder the test leaves a picture of each page there.

import assert from 'node:assert/strict';

import { eventually, expectAttribute, expectCount, expectText } from '../harness/expect.mjs';
import { chosenLanguages, IS_DEFAULT_RUN } from '../harness/language_choice.mjs';
import { layoutFaultsOn } from '../harness/layout.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { textsOf } from '../harness/texts.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const PICTURES = process.env.PICTURES;
const PHONE = { width: 360, height: 740 };
// By the browser's locale: the line of the buyer's premium on the invoice.
const PREMIUM_LINES = {
  'es-ES': 'Comisión del comprador, lote 2',
  'fr-FR': 'Frais acheteur, lot 2',
  'it-IT': 'Diritti d’asta, lotto 2',
  'nl-NL': 'Opgeld, kavel 2',
};

/** @type {Account} */
let operator;
/** @type {Account} */
let guest;
/** @type {{sale: string, open: string, won: string}} */
let ids;

const { scenario } = scenarios({
  launch: async () => {
    const gavel = await GavelProcess.launch({
      environment: { ACCESS: 'accounts', RATE_LIMIT_BURST: '10000' },
    });
    operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    guest = await operator.invite('Margaret Underwood', 20_000);
    ids = await makeSale(await operator.invite('Bob', null));
    return gavel;
  },
});

/**
 * @param {string} path
 * @param {object} body
 */
function post(path, body = {}) {
  return operator.request('POST', `/api/${path}`, body);
}

/**
 * The guest is outbid on one lot, has an invoice for another, and leads a third below its reserve.
 * @param {Account} rival
 */
async function makeSale(rival) {
  const closesAt = Math.floor(Date.now() / 1_000) + 7_200;
  const { sale } = await post('sales', {
    name: 'Gala', currency: 'EUR', closes_at: closesAt,
    fees: { premium: [{ percent: 20 }], premium_tax_percent: 21 },
  });
  const lots = [];
  for (const fields of [
    { name: 'Vase', proxy: true, increments: 50 }, { name: 'Quilt' },
    { name: 'Piano', reserve: 5_000 }, { name: 'Sofa', live: true },
  ]) {
    lots.push((await operator.createAuction({ starting_bid: 900, sale_id: sale.id, ...fields })).id);
  }
  const [open, won, , live] = lots;
  await post(`sales/${sale.id}/open`);
  for (const id of lots.slice(0, 3)) await guest.placeBid(id, 1_200);
  await rival.placeBid(open, 1_500);
  await post(`auctions/${won}/close`);
  await post(`auctions/${live}/live`, { act: 'open' });
  await post(`sales/${sale.id}/invoices/${guest.number}/issue`);
  await post(`sales/${sale.id}/items`, { name: 'Tombola', price: 25, stock: 100 });
  await post(`sales/${sale.id}/items`, { name: 'Table', price: 0, admits: true, seats: 2 });
  await guest.request('POST', `/api/sales/${sale.id}/items/2/orders`, {});
  return { sale: sale.id, open, won };
}

/**
 * @param {import('../harness/dashboard_page.mjs').DashboardPage} dashboard
 * @param {Account} account
 */
async function signIn({ page, origin }, account) {
  const { link } = await post('links', { account: account.number });
  await page.request.post(`${origin}/api/sign_in`, { data: { link } });
  await page.reload();
}

for (const [locale, premiumLine] of chosenLanguages(Object.entries(PREMIUM_LINES))) {
  const language = locale.slice(0, 2);
  const texts = textsOf(language);

  scenario(`a guest's pages fit a phone, and papers are translated (${locale})`, async (dashboard) => {
    const { page } = dashboard;
    const faults = [];
    /** @type {(address: string, words: string) => Promise<void>} */
    const visit = async (address, words) => {
      await dashboard.go(`#/${address}`);
      await eventually(async () => {
        assert.ok((await page.getByRole('main').textContent()).includes(words), words);
        await expectCount(page.getByText(words).filter({ visible: true }).first(), 1);
      });
      faults.push(...(await layoutFaultsOn(page)).map((fault) => `${address}: ${fault}`));
      const name = `${language}-${address.replace(/\W/g, '_')}`;
      if (PICTURES) await page.screenshot({ path: `${PICTURES}/${name}.png`, fullPage: true });
    };
    await visit('in', texts.account.scanCard);
    await expectAttribute(page.locator('html'), 'lang', language);
    await signIn(dashboard, guest);
    await visit('auctions', texts.lot.leadingBelow);
    await visit(`auctions/${ids.open}`, texts.rules.title);
    await visit(`sales/${ids.sale}/live`, texts.live.ask);
    await visit(`sales/${ids.sale}/give`, 'Tombola');
    await visit(`sales/${ids.sale}/tickets`, texts.tickets.getFree({ count: 1 }));
    await visit(`sales/${ids.sale}/ticket`, texts.tickets.whoComes);
    await visit('mine', texts.mine.seeAndPay);
    await visit('account', texts.account.otherDeviceHint);
    await visit('mine/purchases', premiumLine);
    assert.deepEqual(faults, []);

    await page.evaluate(() => { window.print = () => {}; });
    await page.locator('.own-paper').getByRole('button', { name: texts.operators.print }).click();
    await eventually(async () => {
      const invoice = await page.locator('.letter').textContent();
      for (const words of [texts.invoice.invoice({ number: 1 }), premiumLine]) {
        assert.ok(invoice.includes(words), `${words} is not in: ${invoice}`);
      }
    });
  }, { live: false, viewport: PHONE, media: { reducedMotion: 'reduce' }, contextOptions: { locale } });
}

if (IS_DEFAULT_RUN) {
  scenario("the staff's pages fall back to English, but not what they show to guests",
    async (dashboard) => {
      const { page } = dashboard;
      await signIn(dashboard, operator);
      await dashboard.go('#/operators/poster');
      await page.getByRole('button', { name: 'Make a poster' }).click();
      await expectText(page.locator('.poster strong'), 'Scannez pour enchérir');
      if (PICTURES) await page.screenshot({ path: `${PICTURES}/staff-poster.png` });
      await dashboard.go('#/screen');
      await expectText(page.getByRole('main'), /Enchère demandée/);
      await expectCount(page.getByText('Plein écran'), 1);
      if (PICTURES) await page.screenshot({ path: `${PICTURES}/staff-screen.png` });
    }, { live: false, contextOptions: { locale: 'fr-FR' } });
}
