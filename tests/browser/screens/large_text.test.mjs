// On every page all text can be read and each control has 24 px: on a laptop, on a phone, and on a
// phone with text at 200 %. With PAGE_PICTURES=folder the test leaves pictures of the last there.

import assert from 'node:assert/strict';

import '../harness/texts.mjs';
import { PAGES } from '../../../frontend/static/state/pages.js';
import { STAFF_PAGES } from '../../../frontend/static/views/frame/staff_pages.js';
import { eventually, expectCount } from '../harness/expect.mjs';
import { chosenLanguages } from '../harness/language_choice.mjs';
import { layoutFaultsOn, setTextSize } from '../harness/layout.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const PICTURES = process.env.PAGE_PICTURES;
const SCREENS = [[1440, 16], [390, 16], [390, 32]]; // the width, and the size of text
// The projector fills a screen of its own, and the components are samples for developers.
const WITHOUT = ['screen', 'components'];

const { scenario } = scenarios({
  launch: () => GavelProcess.launch({
    environment: { ACCESS: 'accounts', RATE_LIMIT_BURST: '10000' },
  }),
});

// Read from the tables of pages, so that a new page is tested, too.
function plainAddresses() {
  return [
    ...Object.keys(PAGES).filter((name) => !name.includes('*') && !WITHOUT.includes(name)),
    ...Object.keys(STAFF_PAGES).filter((key) => STAFF_PAGES[key].group === 'house')
      .map((key) => `operators/${key}`),
    'auctions', 'sell/import', 'sell/bids',
  ];
}

// The user leads one lot below its reserve, and has won another. Returns the sale's addresses.
async function makeSale(gavel, user) {
  const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  const post = (path, body = {}) => operator.request('POST', `/api/${path}`, body);
  const consignor = await operator.invite('Henrietta Richardson', 100);
  const { sale } = await post('sales', {
    name: 'Spring fair', currency: 'GBP', closes_at: Date.now() / 1_000 + 7_200,
    fees: { premium: [{ percent: 10 }], commission: [{ percent: 10 }] },
  });
  const ids = [];
  for (const fields of [
    { name: 'A weekend in a cottage by the sea', reserve: 5_000 },
    { name: 'Quilt', seller: `#${consignor.number}` },
    { name: 'Tulips', format: 'dutch', dutch: { floor: 30, step: 1, interval_seconds: 60 } },
    { name: 'Vase', format: 'vickrey' },
    { name: 'Six dining chairs', live: true, units: 6 },
  ]) {
    ids.push((await operator.createAuction({ starting_bid: 90, sale_id: sale.id, ...fields })).id);
  }
  await post(`sales/${sale.id}/open`);
  for (const id of ids.slice(0, 2)) {
    await post(`auctions/${id}/bid`, { bidder: `#${user}`, amount: 1_200 });
  }
  await post(`auctions/${ids[1]}/close`);
  await post(`auctions/${ids[4]}/live`, { act: 'open' });
  await post(`sales/${sale.id}/items`, { name: 'Dinner', price: 45, admits: true, seats: 2 });
  await post(`sales/${sale.id}/items/1/orders`, { bidder: `#${user}` });
  return [
    ...ids.map((id) => `auctions/${id}`), `sales/${sale.id}/live`,
    `sales/${sale.id}/tickets`, `sales/${sale.id}/ticket`,
    ...Object.keys(STAFF_PAGES).filter((key) => STAFF_PAGES[key].group !== 'house')
      .map((key) => `operators/sales/${sale.id}/${key}`),
    `operators/checkout?party=${user}`, `operators/consignors?party=${consignor.number}`,
  ];
}

// Returns a function that waits until the page has drawn the answers to all its requests.
function watchRequests(page) {
  const open = new Set();
  page.on('request', (one) => { if (one.resourceType() !== 'eventsource') open.add(one); });
  for (const end of ['requestfinished', 'requestfailed']) page.on(end, (one) => open.delete(one));
  return () => eventually(async () => {
    for (let frame = 0; frame < 3; frame += 1) {
      await page.evaluate(() => new Promise(requestAnimationFrame));
      assert.equal(open.size, 0);
    }
  });
}

for (const locale of chosenLanguages(['en-GB', 'de-DE'])) {
  scenario(`no page has cut text or a small control (${locale})`, async (dashboard, gavel) => {
    const { page, origin } = dashboard;
    const signedIn = await page.request.post(`${origin}/api/sign_in`, {
      data: { link: gavel.makeSignInLink(), name: 'Margaret Underwood' },
    });
    const { account } = await signedIn.json();
    const addresses = [...plainAddresses(), ...await makeSale(gavel, account.number)];
    await page.reload();
    await expectCount(dashboard.cards, 5);
    let drawn = watchRequests(page);
    const faults = [];
    const visit = async (all, user) => {
      for (const [width, size] of SCREENS) {
        await page.setViewportSize({ width, height: 844 });
        await setTextSize(page, size);
        for (const address of all) {
          const name = [locale, user, address.replace(/\W/g, '_'), width, size].join('-');
          await dashboard.go(`#/${address}`);
          await drawn();
          await page.locator('details').evaluateAll((nodes) => {
            for (const node of nodes) node.open = true;
          });
          faults.push(...(await layoutFaultsOn(page)).map((fault) => `${name}: ${fault}`));
          if (PICTURES && size > 16) await page.screenshot({ path: `${PICTURES}/${name}.png` });
        }
      }
    };
    await visit(addresses, 'operator');
    await page.context().clearCookies();
    await page.reload();
    drawn = watchRequests(page);
    await visit(addresses.filter((address) => /^(in|auctions)\b/.test(address)), 'stranger');
    assert.ok(faults.length === 0, faults.join('\n'));
  }, { live: false, contextOptions: { locale }, timeout: 180_000 });
}
