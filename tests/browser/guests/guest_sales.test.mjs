// Sales and corrections as a guest sees them.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';

import '../harness/texts.mjs';
import { decimalsOf, formatMoney } from '../../../frontend/static/format/locale.js';
import { readAuction } from '../../../frontend/static/state/auction.js';
import { inOrder } from '../../../frontend/static/state/list_order.js';
import { eventually, expectAttribute, expectCount, expectText } from '../harness/expect.mjs';
import { leanAuction, replayed, scenarios, streamEvent } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { FROM_SOURCES, GavelProcess } from '../servers/gavel_process.mjs';

let operator;
const { scenario } = scenarios({
  launch: async () => {
    const gavel = await GavelProcess.launch({
      environment: { ACCESS: 'accounts', RATE_LIMIT_BURST: '1000' },
    });
    operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    return gavel;
  },
});

const post = (path, body = {}) => operator.request('POST', `/api/${path}`, body);

// lots: [name, number]. Returns the ids of the sale and of its lots.
async function makeSale(fields, lots) {
  const { sale } = await post('sales', { closes_at: Date.now() / 1_000 + 3_600, ...fields });
  const ids = [sale.id];
  for (const [name, number] of lots) {
    ids.push((await operator.createAuction({
      name, starting_bid: 10, sale_id: sale.id, lot_number: number,
    })).id);
  }
  return ids;
}

// Returns the guest's name in auctions.
async function joinAsGuest(dashboard, name = 'Ann') {
  const [{ link, number }] = await operator.makeCards(1, 600);
  await dashboard.go(new URL(link).hash);
  await dashboard.join(name);
  return `#${number}`;
}

scenario('a guest follows a sale from its preview, with its own numbers, terms and limit',
  async (dashboard) => {
    const { page } = dashboard;
    const title = page.locator('#auctions-title');
    const state = page.locator('.sale-state');
    const account = page.locator('#account');
    await operator.createAuction({ name: 'Loose', starting_bid: 1 });
    const [rehearsal, dummy] = await makeSale(
      { name: 'Trial', currency: 'JPY', rehearsal: true, listed: false }, [['Dummy', '1']]);
    const [spring, , quilt] = await makeSale(
      { name: 'Spring fair', currency: 'GBP', terms: 'Pay <b>tonight</b>.' },
      [['Vase', '12A'], ['Quilt', '10'], ['Lamp', '2'], ['Cake', '12']]);
    await post(`sales/${rehearsal}/open`);
    await joinAsGuest(dashboard);
    await expectText(title, 'Spring fair');
    await expectText(page.locator('.card-number'), 'Lot 2\nLot 10\nLot 12\nLot 12A');
    await expectText(state, 'Preview: bidding has not opened yet.');

    // A sale's link loads nothing of the others.
    const asked = [];
    await page.goto('about:blank');
    page.on('request', (request) => asked.push(request.url()));
    await page.goto(`${dashboard.origin}/#/sales/${spring}`);
    await dashboard.card('Quilt').getByRole('link').click();
    await expectText(dashboard.sale.locator('.time-left'), 'Not open yet');
    await expectCount(dashboard.bidButtons, 0);
    await post(`sales/${spring}/open`);
    await dashboard.typeBid('100');
    await expectText(dashboard.dialog.locator('p'), 'Pay <b>tonight</b>.');
    await dashboard.inspect('terms');
    await dashboard.dialog.getByRole('button', { name: 'Cancel' }).click();
    await expectText(dashboard.bidStatus, 'To bid in this sale, you must accept its terms.');
    await dashboard.typeBid('100');
    await dashboard.dialog.getByRole('button', { name: 'Accept and continue' }).click();
    await expectText(account, /£500 left$/);
    await dashboard.typeBid('601');
    await expectText(dashboard.bidStatus, /^This is above your limit: £\d+ is left\. The desk can raise/);
    await post(`sales/${spring}/pause`);
    await expectText(dashboard.sale.locator('.time-left'), 'Paused');
    await expectCount(dashboard.bidButtons, 0);
    await page.locator('a.back').click();
    await expectText(state, /^The sale is paused/);
    await post(`sales/${spring}/resume`);
    const lists = asked.filter((url) => /\/api\/(auctions\?|updates)/.test(url));
    assert.ok(lists.length > 0 && lists.every((url) => url.includes(`sale_id=${spring}`)), lists);

    await page.getByText('Other sales').click();
    await expectText(page.locator('.other-sales a'), 'Lots without a sale');
    await dashboard.inspect('other sales');
    await page.getByRole('link', { name: 'Lots without a sale' }).click();
    await expectText(page.locator('.card-name'), 'Loose');
    await dashboard.go(`#/sales/${rehearsal}`);
    await expectText(title, 'Rehearsal: Trial');
    await expectText(state, /it is not secret/);
    await expectText(account, /¥600 left$/);
    await dashboard.go(`#/auctions/${dummy}`);
    await dashboard.typeBid('50');
    await expectText(account, /¥550 left$/);

    // The first sale still reaches the guest.
    const rival = await operator.invite('Rob', 1_000);
    await rival.request('POST', `/api/sales/${spring}/terms/accept`, {});
    await rival.placeBid(quilt, 110);
    await expectText(dashboard.notices, /^Outbid: Quilt\s+Now £110/);
    await operator.request('DELETE', `/api/sales/${rehearsal}`);
    await expectText(page.locator('.auction-page > .empty'), /^This lot is no longer offered/);
    await dashboard.go('#/mine');
    await expectText(page.locator('.mine .card-name'), 'Quilt');
  }, { viewport: { width: 390, height: 664 } });

scenario('no page chooses a forgotten rehearsal, in any state of the real sale',
  async (dashboard, gavel) => {
    const { page } = dashboard;
    await dashboard.go(new URL(gavel.makeSignInLink()).hash);
    await dashboard.join('Olga');
    const send = async (path, data = {}) => (
      await page.request.post(`${dashboard.origin}/api/${path}`, { data, failOnStatusCode: true })
    ).json();
    const ids = [];
    for (const rehearsal of [false, true]) {
      const { sale } = await send('sales', { name: 'Gala', currency: 'EUR', rehearsal });
      await send('auctions', { name: 'Vase', starting_bid: 10, sale_id: sale.id });
      ids.push(sale.id);
    }
    const chosen = page.locator('select[name="sale"]:visible');
    for (const act of [`${ids[1]}/open`, `${ids[0]}/open`, `${ids[0]}/pause`, `${ids[0]}/close`]) {
      await send(`sales/${act}`);
      await dashboard.go('#/auctions');
      await page.reload();
      await expectText(page.locator('#auctions-title'), 'Gala');
      for (const [view, title] of [['desk', /^Bid entry/], ['checkout', /^Checkout/]]) {
        await dashboard.go(`#/operators/${view}`);
        await eventually(async () => assert.match(await page.title(), title));
        await eventually(async () => assert.equal(await chosen.inputValue(), ids[0], view));
      }
    }
    await dashboard.go('#/sell');
    await eventually(async () => assert.equal(await chosen.inputValue(), ''));
    await dashboard.go(`#/operators/desk?sale=${ids[1]}`);
    await eventually(async () => assert.equal(await chosen.inputValue(), ids[1]));
  }, { launch: () => GavelProcess.launch({ environment: { ACCESS: 'accounts' } }) });

scenario('a guest whose bid is voided is not told that she was outbid', async (dashboard) => {
  const guest = await joinAsGuest(dashboard);
  const { id } = await operator.createAuction({ name: 'Hamper', starting_bid: 10 });
  const { accounts: [rival] } = await post('accounts', {});
  const bidByRival = (amount) => post(`auctions/${id}/bid`, { bidder: `#${rival.number}`, amount });
  await bidByRival(20);
  await dashboard.go(`#/auctions/${id}`);
  await dashboard.typeBid('150');
  await expectText(dashboard.price, '$150.00');
  await post(`auctions/${id}/corrections`,
    { kind: 'void_bid', reason: 'typing_error', bidder: guest });
  await expectText(dashboard.price, '$20.00');
  await expectText(dashboard.standing, 'The house has voided your bid.');
  await expectAttribute(dashboard.standing, 'data-standing', 'voided'); // not red
  assert.doesNotMatch(await dashboard.page.locator('main').innerText(), /Your bid of \$150/);
  await expectText(dashboard.leader, /· 1 bid$/);
  await dashboard.go('#/mine');
  await dashboard.page.reload();
  await expectText(dashboard.page.locator('[data-kind="voided"]'), /Hamper.*Bid voided/s);
  await expectCount(dashboard.page.locator('.nav-count:visible'), 0);

  await dashboard.go(`#/auctions/${id}`);
  await dashboard.typeBid('30');
  await expectText(dashboard.price, '$30.00');
  await bidByRival(40);
  await expectText(dashboard.standing, /^Outbid/);
  await expectText(dashboard.leader, /· 3 bids$/);
});

scenario('a retracted bid is neither counted nor shown as outbid', async (dashboard) => {
  const guest = await joinAsGuest(dashboard);
  const { id } = await operator.createAuction({ name: 'Jug', starting_bid: 10, retractions: true });
  const { accounts: [rival] } = await post('accounts', {});
  await post(`auctions/${id}/bid`, { bidder: `#${rival.number}`, amount: 20 });
  await dashboard.go(`#/auctions/${id}`);
  await dashboard.typeBid('30');
  await expectText(dashboard.price, '$30.00');
  await post(`auctions/${id}/retract`, { bidder: guest });
  await expectText(dashboard.standing, 'The house has voided your bid.');
  await dashboard.page.reload();
  await expectText(dashboard.standing, 'The house has voided your bid.');
  await expectText(dashboard.leader, /· 1 bid$/);
});

scenario('a lot shows each correction, and its bidder gets a notice', async (dashboard) => {
  const { page } = dashboard;
  const guest = await joinAsGuest(dashboard, 'Ann Whitfield');
  const { id } = await operator.createAuction({ name: 'Tea pott', starting_bid: 10 });
  const correct = (kind, reason, fields) => (
    post(`auctions/${id}/corrections`, { kind, reason, ...fields }));
  await dashboard.go(`#/auctions/${id}`);
  await dashboard.typeBid('500');
  await expectText(dashboard.price, '$500.00');
  await correct('void_bid', 'typing_error', { bidder: guest });
  await expectText(dashboard.price, '$10.00');
  await expectText(dashboard.standing, 'The house has voided your bid.');
  await expectText(dashboard.notices, /^Corrected: Tea pott\s+The house has voided your bid\./);
  await expectText(dashboard.bids.first(), /^Voided by the house: bid of Ann Whitfield #\d+/);
  await expectText(dashboard.bids.locator('.bid-amount'),
    /^New price\s+\$10\.00\s+Bid voided\s+\$500\.00$/);
  await correct('amend', 'item_problem', { name: 'Teapot' });
  await correct('award', 'paper_bid', { bidder: guest, price: 50 });
  await expectText(dashboard.standing, 'You won: pay $50 at the desk.');
  await expectText(page.locator('#account'), /\$550\.00 left$/);
  await correct('void_result', 'not_paid');
  await expectText(dashboard.standing, 'The lot was not sold.');
  await expectText(dashboard.leader, /^Result voided/);
  await expectText(page.locator('#account'), /\$600\.00 left$/);
  const words = [
    `Latest bid of Ann Whitfield ${guest} voided (Typing error)`,
    'Changed: Title (Problem with the item)',
    `Awarded to Ann Whitfield ${guest} for $50.00 (Bid on paper)`, 'Result voided (Not paid)'];
  await expectText(page.locator('.corrections li > :first-child'), words.join('\n'));
  await expectText(page.locator('.corrections'), /by Olga #\d+\s+Title before: Tea pott/);
  await dashboard.inspect('corrections');

  await dashboard.unfold();
  const proof = await dashboard.download(page.getByRole('link', { name: 'Download the proof' }));
  await page.getByRole('link', { name: 'All events' }).click();
  await eventually(async () => {
    const history = (await dashboard.historyRows.allInnerTexts()).join();
    for (const sentence of words) assert.ok(history.includes(sentence), history);
  });
  await dashboard.go('#/verify');
  await page.locator('input[type="file"]').first().setInputFiles(
    { name: proof.name, mimeType: 'text/plain', buffer: Buffer.from(proof.text) });
  await page.getByRole('button', { name: 'Check', exact: true }).click();
  await expectText(page.locator('main'),
    /The proof is intact[^]*voided \(Typing error\)[^]*for \$50\.00 \(Bid on paper\)/);
});

scenario('the server finds lots that the page has no room for, and their links open',
  async (dashboard, gavel) => {
    await expectCount(dashboard.page.locator('#truncated:visible'), 1);
    const { id } = await gavel.createAuction({ name: 'Linked', starting_bid: 1 });
    await gavel.createAuction({ name: 'Found', description: 'Walnut', starting_bid: 1 });
    await dashboard.page.getByLabel('Search lots').fill('walnut');
    await expectText(dashboard.page.locator('.card-name'), 'Found');
    await dashboard.go(`#/auctions/${id}`);
    await expectText(dashboard.page.locator('.lot-title'), 'Linked');
  }, {
    live: false,
    launch: () => GavelProcess.launch({ environment: FROM_SOURCES }),
    url: ({ dashboardUrl }) => `${dashboardUrl}#/sales/none`,
    beforeLoad: async (page) => {
      await page.route('**/limits.js', async (route) => route.fulfill({
        contentType: 'text/javascript',
        body: (await (await route.fetch()).text()).replace(/(AUCTIONS_KEPT =) \S+;/, '$1 1;'),
      }));
      await replayed((answer) => (answer > 1 ? '' : streamEvent('a-log-9.1', 'snapshot', {
        auctions: [leanAuction()], events: [], truncated: true,
      }))).beforeLoad(page);
    },
  });

test('lots with the same end are listed in the order of their creation', () => {
  const lots = ['9', '11', '10'].map((id) => readAuction(leanAuction({ id, closing_time: 5 })));
  assert.deepEqual(inOrder(lots, 'ending').map(({ id }) => id), ['9', '10', '11']);
});

test('each currency has the decimals that the server gives it', async () => {
  const source = await readFile(new URL('../../../common/base/currency.cpp', import.meta.url), 'utf8');
  const groups = [...source.matchAll(/\{(\d),\s+("[^}]+")\}/g)];
  assert.equal(groups.length, 4);
  for (const [, decimals, codes] of groups) {
    for (const code of codes.match(/[A-Z]{3}/g)) {
      assert.equal(decimalsOf(code), Number(decimals), code);
    }
  }
  assert.match(formatMoney(102.5, 'HUF'), /102\.50$/);
});
