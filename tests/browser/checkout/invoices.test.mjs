// A house with consignors, from its fees over the last hammer to a report without open balances.
// The scenarios build on each other.

import assert from 'node:assert/strict';

import '../harness/texts.mjs';
import { costOf } from '../../../frontend/static/state/fees.js';
import {
  chooseMethod, chooseOnLine, openBill, PAY, switchOff, typeAmount,
} from '../harness/checkout_page.mjs';
import {
  eventually, expectAttribute, expectCount, expectText, expectValue,
} from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const PHONE = { width: 390, height: 664 };
const FEES = {
  premium: [{ below: 1000, percent: 20 }, { percent: 15 }], premium_tax_percent: 20,
  commission: [{ percent: 10 }], lot_fee: 2, commission_tax_percent: 20,
};
const FEE_WORDS = /premium|tax|commission/i;

let operator;
let ann;
let bob;
let cora;
let sale;
const lots = {};

const { scenario, withAnother } = scenarios({
  launch: async () => {
    const gavel = await GavelProcess.launch({
      environment: { ACCESS: 'accounts', RATE_LIMIT_BURST: '1000' },
    });
    operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    await operator.request('PUT', '/api/house', {
      name: 'Hill & Vale', currency: 'EUR', payment: 'Pay within a week.',
    });
    ann = await operator.invite('Ann Lee', null);
    bob = await operator.invite('=Bob Lee', null);
    cora = await operator.invite('Cora', null, 'seller');
    return gavel;
  },
});

const shown = (locator) => locator.filter({ visible: true });
const press = (place, name) => shown(place.getByRole('button', { name, exact: true })).click();
const field = (place, label) => shown(place.getByLabel(label, { exact: true }));
const main = ({ page }) => page.getByRole('main');
const panel = ({ page }) => shown(page.locator('.party-panel'));
const status = (dashboard) => panel(dashboard).getByRole('status');
const balance = ({ page }) => shown(page.locator('.bill-balance'));
const invoiceOf = async ({ number }) => (
  await operator.request('GET', `/api/sales/${sale.id}/invoices/${number}`)).invoice;
const paymentsOf = async (buyer) => (
  (await invoiceOf(buyer)).payments.map(({ amount, method }) => `${amount} ${method}`));

async function signIn(dashboard, role, hash) {
  const [{ link }] = await operator.makeCards(1, null, role);
  await dashboard.go(new URL(link).hash);
  await dashboard.join(role);
  await visit(dashboard, hash);
}

async function signInAs(dashboard, { number }, name, hash) {
  const answer = await operator.request('POST', '/api/links', { account: number });
  await dashboard.go(new URL(answer.link).hash);
  await expectText(dashboard.page.locator('.welcome'), new RegExp(name));
  await dashboard.joinForm.getByRole('button').click();
  await expectText(dashboard.page.locator('#account'), new RegExp(`#${number}`));
  await eventually(() => assert.doesNotMatch(dashboard.page.url(), /#\/in\b/));
  await visit(dashboard, hash);
}

// Printing keeps the text of the pages, with single blanks.
async function visit(dashboard, hash) {
  await dashboard.page.evaluate(() => {
    window.printed = [];
    window.print = () => window.printed.push(...[...document.querySelectorAll('.letter')].map(
      (letter) => [...letter.querySelectorAll('strong, p, dt, dd, h2, th, td')]
        .map(({ textContent }) => textContent).join(' ').replace(/\s+/g, ' ')));
  });
  await dashboard.go(hash);
}

function expectPrinted({ page }, ...patterns) {
  return eventually(async () => {
    const pages = await page.evaluate(() => window.printed);
    assert.equal(pages.length, patterns.length);
    patterns.forEach((pattern, i) => assert.match(pages[i], pattern));
    await page.evaluate(() => { window.printed = []; });
  });
}

const expectFocus = ({ page }, name) => eventually(async () => (
  assert.equal(await page.evaluate(() => document.activeElement.name), name)));

const find = ({ page }, text) => openBill(page, text);

async function finish({ dialog }, name) {
  await press(dialog, name);
  await expectCount(dialog, 0);
}

scenario('an operator enters the house’s details and the fees of a sale', async (dashboard) => {
  const { page } = dashboard;
  await signIn(dashboard, 'operator', '#/operators/house');
  await dashboard.unfold();
  await field(page, 'Postal address').fill('1 Mill Lane\nHilltown');
  await field(page, 'Tax number').fill('DE 123');
  await field(page, 'IBAN').fill('de89 3704 0044 0532 0130 01');
  await field(page, 'Payment link').fill('https://pay.example/{cents}?for={reference}');
  await press(page, 'Save');
  await expectText(main(dashboard), /not a valid IBAN/);
  await field(page, 'IBAN').fill('de89 3704 0044 0532 0130 00');
  await press(page, 'Save');
  await expectText(main(dashboard), /Saved\./);

  await dashboard.go('#/operators/sales/new');
  await field(page, 'Name of the sale').fill('Spring');
  assert.doesNotMatch(await main(dashboard).innerText(), /premium|commission/i);
  await page.getByText('Fees, tax and delivery').click();
  await shown(page.getByRole('button', { name: 'Add a tier' })).first().click();
  for (const [label, text] of Object.entries({
    'Buyer’s premium in %': '20', 'For the part of the price above': '1000', 'Rate in %': '15 %',
    'Tax on the premium in %': '120', 'Consignor’s commission in %': '10,0',
    'Consignor’s fee for each sold lot': '2', 'Tax on commission and fee in %': '20',
  })) await field(page, label).fill(text);
  await press(page, 'Create the sale');
  await expectFocus(dashboard, 'premium_tax_percent');
  await dashboard.inspect('fees');
  await field(page, 'Tax on the premium in %').fill('20');
  await press(page, 'Create the sale');
  await page.getByRole('link', { name: 'Add a lot' }).click();
  [sale] = (await operator.request('GET', '/api/sales')).sales;
  assert.deepEqual(sale.fees, FEES);

  await dashboard.unfold();
  await field(page, 'Tax on the hammer price in %').fill('7');
  await field(page, 'Title').fill('Lamp');
  await field(page, 'Starting bid').fill('100');
  await press(page, 'Sell this lot');
  await expectText(main(dashboard), /is lot 1 of the sale/);
  [lots.Lamp] = (await operator.request('GET', `/api/auctions?sale_id=${sale.id}`)).auctions;
  const seller = `#${cora.number}`;
  for (const [name, more] of Object.entries({
    Clock: { starting_bid: 1250, seller }, Jug: { starting_bid: 33.33 },
    Rug: { starting_bid: 100, seller },
  })) lots[name] = await operator.createAuction({ name, sale_id: sale.id, ...more });

  await dashboard.go(`#/operators/sales/${sale.id}/lots`);
  await expectCount(shown(page.locator('.lot-table tbody tr')), 4);
  await dashboard.openPage('Overview');
  await dashboard.chooseMore('Copy');
  await finish(dashboard, 'Make the copy');
  const [, copy] = (await operator.request('GET', '/api/sales')).sales;
  await eventually(() => assert.ok(page.url().endsWith(copy.id)));
  const { auctions } = await operator.request('GET', `/api/auctions?sale_id=${copy.id}`);
  assert.deepEqual([copy.fees, auctions[0].hammer_tax_percent], [FEES, 7]);
  await operator.request('DELETE', `/api/sales/${copy.id}`);

  await operator.request('POST', `/api/sales/${sale.id}/open`, {});
  await bob.placeBid(lots.Lamp.id, 100);
  await dashboard.go(`#/operators/sales/${sale.id}/edit`);
  await dashboard.unfold();
  await expectValue(field(page, 'For the part of the price above'), '1000.00');
  await field(page, 'Rate in %').fill('16');
  await press(page, 'Save');
  await expectText(main(dashboard), /After the first bid, the premium .* cannot rise\./);
});

scenario('a guest sees the cost before bidding, and then the invoice', async (dashboard) => {
  const { page } = dashboard;
  const cost = page.locator('.bid-cost');
  await signInAs(dashboard, ann, 'Ann Lee', `#/auctions/${lots.Rug.id}`);
  await expectText(cost, '€100, €124 with premium and tax');
  await expectText(dashboard.rules, /premium on the price: 20% up to €1,000, 15% above\./);
  const { y, height } = await cost.boundingBox();
  assert.ok(y > PHONE.height * 0.75 && y + height < PHONE.height, 'it is fixed with the button');
  await press(page, 'Set a maximum');
  await page.keyboard.type('1250');
  await expectText(page.locator('.typed-cost'), '€1,250, €1,535 with premium and tax');
  await dashboard.go(`#/auctions/${lots.Lamp.id}`);
  await expectText(cost, '€105, €137.55 with premium and tax');
  // The design's example in yen, a half, and two taxes that are rounded as one.
  const fees = { premium: [{ percent: 10 }], premium_tax_percent: 10, hammer_tax_percent: 10 };
  assert.deepEqual([[1005, 'JPY'], [1.005, 'KWD'], [0.44, 'EUR'], [99_999_999_999.95, 'EUR']]
    .map(([price, currency]) => costOf(price, fees, currency).total),
  [1217, 1.217, 0.53, 120_999_999_999.95]);

  await ann.placeBid(lots.Clock.id, 1250);
  await ann.placeBid(lots.Jug.id, 33.33);
  await operator.request('POST', `/api/sales/${sale.id}/close`, {});
  await dashboard.go(`#/auctions/${lots.Jug.id}`);
  await expectText(dashboard.standing, 'You won: €33.33, €41.33 with premium and tax.');

  await dashboard.go('#/mine/purchases');
  await expectText(balance(dashboard), '€1,576.33');
  // A sale with a premium asks for donations only in a house that issues gift receipts.
  await expectCount(page.getByRole('button', { name: 'Add a donation' }), 0);
  await operator.request('PUT', '/api/house', { gift_receipt_text: 'Thank you.' });
  await page.reload();
  await visit(dashboard, '#/mine/purchases');
  await press(page, 'Add a donation');
  await page.keyboard.type('25');
  await finish(dashboard, 'Add a donation');
  await operator.request('PUT', '/api/house', { gift_receipt_text: null });
  await press(page, 'Postal address');
  await page.keyboard.type('2 High Street\n<b>Valeton</b>');
  await finish(dashboard, 'Save');
  await expectAttribute(page.getByRole('link', { name: 'Pay €1,601.33 online' }), 'href',
    `https://pay.example/160133?for=${sale.id}-${ann.number}`);
  await expectCount(page.getByRole('img', { name: 'Code for your banking app' }), 1);
  await expectText(main(dashboard), /Tax of 20% on €244\.17\s+€48\.83\s+Total\s+€1,601\.33/);
  await press(page, 'Print');
  await expectPrinted(dashboard,
    /Preliminary bill .* Balance €1,601\.33 Pay within a week\. Key for bid receipts: [\da-f ]{39}$/);
}, { viewport: PHONE });

scenario('the keyboard alone takes a payment, hands over the lots and prints', async (
  dashboard) => {
  const { keyboard } = dashboard.page;
  await signIn(dashboard, 'clerk', '#/operators/checkout');
  await expectCount(shown(dashboard.page.locator('.party-list tbody tr')), 2);
  await expectFocus(dashboard, 'party');
  await dashboard.page.reload();
  await visit(dashboard, '#/operators/checkout');
  await expectCount(shown(dashboard.page.locator('.party-list tbody tr')), 2);
  await expectFocus(dashboard, 'party');
  await keyboard.type(String(ann.number));
  await keyboard.press('Enter');
  await dashboard.page.locator(`${PAY}:focus`).waitFor();
  await expectText(balance(dashboard), 'To pay €1,601.33');
  for (const key of ['Shift+Tab', 'Shift+Tab', 'ArrowDown', 'Enter']) await keyboard.press(key);
  await expectText(status(dashboard),
    `Recorded that Ann Lee #${ann.number} has paid €1,601.33 at your card terminal.`);
  await expectFocus(dashboard, 'party');
  await expectPrinted(dashboard, new RegExp('^Hill & Vale 1 Mill Lane Hilltown Tax number DE 123 '
    + 'Ann Lee 2 High Street <b>Valeton</b> Date .* Invoice 1 .* 2\\. Clock 0% €1,250\\.00 '
    + 'Buyer’s premium, lot 2 20% €237\\.50 .* \\(Payment card\\) -€1,601\\.33 Balance €0\\.00 '
    + 'Key for bid receipts: [\\da-f ]{39}$'));
  assert.deepEqual(await paymentsOf(ann), ['1601.33 card']);
  assert.equal((await invoiceOf(ann)).lines.filter((line) => line.collected_at).length, 2);

  for (const [text, problem] of [['lee', /Several guests/], [`${ann.number}0`, /Nobody has/]]) {
    await find(dashboard, text);
    await expectText(shown(dashboard.page.locator('.party-search')), problem);
    await expectCount(panel(dashboard), 0);
  }
});

scenario('of two clerks who take the same payment, one is refused', async (dashboard) => {
  const { page, dialog } = dashboard;
  await signIn(dashboard, 'clerk', '#/operators/checkout');
  await find(dashboard, '=bob');
  await press(page, 'Add a line');
  await expectValue(field(dialog, 'Kind'), 'charge');
  await field(dialog, 'Kind').selectOption('Discount');
  await field(dialog, 'Amount').fill('500');
  await press(dialog, 'Save');
  await expectText(dashboard.problemOf(dialog), 'The discount is more than the total.');
  await field(dialog, 'Kind').selectOption('Shipping');
  await field(dialog, 'Amount').fill('10');
  await field(dialog, 'Tax rate in %').fill('20');
  await finish(dashboard, 'Save');
  await expectText(balance(dashboard), 'To pay €143.00');
  await dashboard.chooseMore('Exempt from tax');
  await finish(dashboard, 'Save');
  await expectText(balance(dashboard), 'To pay €130.00');
  await dashboard.chooseMore('End the exemption from tax');
  await expectText(balance(dashboard), 'To pay €143.00');
  await chooseOnLine(page, 'Shipping', 'Remove');
  await expectText(balance(dashboard), 'To pay €131.00');
  await dashboard.chooseMore('Show payment codes');
  await expectCount(dialog.getByRole('img'), 2);
  await finish(dashboard, 'Close');

  const list = /\/invoices\?lines=0/;
  await page.route(list, (route) => route.abort()); // this page does not learn of the other payment
  await withAnother(dashboard, async (other) => {
    await signIn(other, 'clerk', '#/operators/checkout');
    await find(other, bob.number);
    for (const clerk of [other, dashboard]) {
      await switchOff(clerk.page, 'prints');
      await typeAmount(clerk.page, '50.00');
    }
    await press(other.page, 'Take €50.00 in cash');
    await expectText(balance(other), 'To pay €81.00');
  });
  await press(page, 'Take €50.00 in cash');
  await expectText(status(dashboard), /^Nothing was recorded: .* The balance is now €81\.00\.$/);
  await page.unroute(list);

  // A page that knows of a change shows only the new amount, and the next press does not pay it.
  await operator.request('POST', `/api/sales/${sale.id}/invoices/${bob.number}/lines`,
    { kind: 'charge', amount: 8.5, tax_percent: 0, text: 'Box' });
  await expectText(balance(dashboard), 'To pay €89.50');
  await expectText(shown(page.locator(PAY)), 'Continue with the changed bill');
  await shown(page.locator(PAY)).press('Enter');
  await expectText(status(dashboard), /^Nothing was recorded: .* The balance is now €89\.50\.$/);
  await expectText(shown(page.locator(PAY)), 'Take €89.50 in cash');
  await expectFocus(dashboard, 'party');
  await chooseOnLine(page, 'Box', 'Remove');
  await expectText(balance(dashboard), 'To pay €81.00');
  assert.deepEqual(await paymentsOf(bob), ['50 cash']);
  assert.equal((await invoiceOf(bob)).lines[0].collected_at, undefined);

  await dashboard.chooseMore('Refund');
  await field(dialog, 'Amount').fill('60');
  await field(dialog, 'Is the price reduced too?').selectOption('no');
  await press(dialog, 'Record');
  await expectText(dashboard.problemOf(dialog), 'The amount is more than was paid.');
  await field(dialog, 'Amount').fill('10');
  await finish(dashboard, 'Record');
  await expectText(balance(dashboard), 'To pay €91.00');
  await dashboard.go('#/operators/sales/none/settlement');
  await expectCount(page.getByRole('link', { name: 'Not paid yet' }), 1);
  const mark = page.waitForRequest((request) => request.method() === 'POST');
  await field(page, 'Collected: Lamp').click();
  assert.equal((await mark).postDataJSON().bidder, `#${bob.number}`);
  // A sale has one kind of bill, and one place to pay it.
  await expectCount(page.getByRole('button', { name: /^Print|^Mark as paid/ }), 0);
  await dashboard.inspect('collection');
  await page.getByRole('link', { name: 'Not paid yet' }).click();
  await expectText(balance(dashboard), 'To pay €91.00');
});

scenario('a credit note, refund and payout leave a report without open balances', async (
  dashboard) => {
  const { page, dialog } = dashboard;
  const follow = (name) => shown(page.getByRole('link', { name, exact: true })).click();
  const csv = async () => (await dashboard.downloadFromMenu('The report (CSV)')).text;
  await operator.request('POST', `/api/auctions/${lots.Jug.id}/corrections`,
    { kind: 'void_result', reason: 'item_problem' });
  await signIn(dashboard, 'operator', '#/operators/report');
  await page.getByText('Bills and open balances').click();
  await expectText(shown(page.locator('.report-summary')),
    '1 bill is not paid. 1 buyer has a credit. 1 consignor is not paid. '
    + 'Invoices not issued yet: 2.');
  assert.match(await csv(), new RegExp(`,-41\\.33,{7}\r\n"'=Bob Lee #${bob.number}",91,{7}\r\n`));
  await dashboard.inspect('report');

  await follow('Checkout');
  await expectText(shown(page.locator('h2')), 'Checkout');
  await dashboard.chooseMore('Issue all invoices');
  await finish(dashboard, 'Issue');
  await expectText(main(dashboard), /Documents issued: 2\./);
  await press(page, `Ann Lee #${ann.number}`);
  await expectText(shown(page.locator(PAY)), 'Pay out €41.33 at the terminal');
  assert.doesNotMatch(await main(dashboard).innerText(), /Documents issued/);
  await chooseMethod(page, 'cash');
  await press(page, 'Pay out €41.33 in cash');
  await expectPrinted(dashboard,
    /Credit note 2 .* Total -€41\.33 .* Refunded .* Balance €0\.00 Key for [^:]+: [\da-f ]+$/);
  await find(dashboard, '=bob');
  // The answer is lost twice.
  await page.route('**/payments', (route) => route.fetch().then(() => route.abort()), { times: 2 });
  await press(page, 'Take €91.00 in cash');
  await expectPrinted(dashboard,
    /Invoice 3 .* Tax of 7% on €100\.00 €7\.00 .* Balance €0\.00 Key for [^:]+: [\da-f ]+$/);
  assert.deepEqual(await paymentsOf(bob), ['50 cash', '-10 cash', '91 cash']);
  await shown(page.locator('.page-actions .text-button')).click();
  await dashboard.chooseMore('Print all');
  await expectPrinted(dashboard, /Invoice 1 Item/, /Credit note 2 Amends: Invoice 1/,
    /Invoice 3 Item/);

  await follow('Consignors');
  await press(page, `Cora #${cora.number}`);
  for (const [percent, owed] of [['0', 'To pay out €1,247.60'], ['', 'To pay out €1,097.60']]) {
    await dashboard.chooseMore('Own fees');
    await field(dialog, 'Consignor’s commission in %').fill(percent);
    await finish(dashboard, 'Save');
    await expectText(balance(dashboard), owed);
  }
  await chooseMethod(page, 'transfer');
  await press(page, 'Pay out €1,097.60 by transfer');
  await expectPrinted(dashboard,
    /statement S1 .* -€127\.00 .* -€25\.40 Total €1,097\.60 .* Rug Not sold .* Balance €0\.00$/);

  await follow('Report');
  await expectText(shown(page.locator('.report-summary')), 'No open balances.');
  assert.match(await csv(), /\r\n20%,384\.5,76\.9,{6}\r\n.*\r\nCash,141,51\.33,0,89\.67,{4}\r\n/s);
  await press(page, 'Print');
  await expectPrinted(dashboard,
    /Report Lots .* The house keeps €509\.50 .* No open balances\. .* By method and clerk/);

  await withAnother(dashboard, async (other) => {
    await signInAs(other, cora, 'Cora', '#/mine/purchases');
    await expectText(main(other), /Consignor’s statement\s+Everything is settled\..*2\. Clock/s);
    assert.doesNotMatch(await main(other).innerText(), /Ann/);
  });
});

scenario('a German spreadsheet gets its numbers, and an auditor the report', async (dashboard) => {
  const auditor = await operator.invite('Ada', null, 'auditor');
  await signInAs(dashboard, auditor, 'Ada', '#/operators/report');
  const { text } = await dashboard.downloadFromMenu('Bericht (CSV)');
  assert.match(text, /^\ufeffAuktion;Spring;{7}\r\n.*\r\nBar;141;51,33;0;89,67;{4}\r\n/s);
}, { live: false, contextOptions: { locale: 'de-DE', viewport: PHONE } });

scenario('a sale without fees has no word about them', async (dashboard) => {
  const { page } = dashboard;
  const expectPlain = async (hash, pattern) => {
    await dashboard.go(hash);
    await expectText(main(dashboard), pattern);
    assert.doesNotMatch(await main(dashboard).innerText(), FEE_WORDS);
  };
  await operator.request('PUT', '/api/house', { name: 'Hill School', tax_number: null });
  ({ sale } = await operator.request('POST', '/api/sales', { name: 'Fair', currency: 'GBP' }));
  const { id } = await operator.createAuction({
    name: 'Cake', sale_id: sale.id, starting_bid: 5, increments: 1, seller: `#${cora.number}`,
  });
  await operator.request('POST', `/api/sales/${sale.id}/open`, {});
  await page.reload();
  await signIn(dashboard, 'operator', '#/auctions');
  await expectPlain(`#/auctions/${id}`, /Bid £5/);
  await press(page, 'Bid £5');
  await expectText(dashboard.standing, /You lead/);
  await operator.request('POST', `/api/sales/${sale.id}/close`, {});
  await expectPlain('#/mine/purchases', /To pay · Fair\s+£5\s/);
  await expectPlain(`#/operators/report?sale=${sale.id}`,
    /Consignors’ share\s+-£5\.00\s+The house keeps\s+£0\.00/);
  for (const [view, name, words] of [
    ['checkout', 'operator', 'Take'], ['consignors', 'Cora', 'Pay out'],
  ]) {
    await expectPlain(`#/operators/${view}?sale=${sale.id}`, new RegExp(`${name} #\\d+[^£]+£5`));
    await find(dashboard, name);
    await press(page, `${words} £5.00 in cash`);
    await expectPrinted(dashboard, new RegExp(`^(?!.*(${FEE_WORDS.source})).*Cake £5\\.00`, 'i'));
    await expectPlain(`#/operators/${view}?sale=${sale.id}`, /Everything is settled/);
  }
});
