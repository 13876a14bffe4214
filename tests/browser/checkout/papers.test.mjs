// Printed invoices, credit notes and statements show the server's description of them.

import assert from 'node:assert/strict';

import { eventually, expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

let operator;
let ann;
let invoicePath;
let salePath;

const { scenario } = scenarios({
  launch: async () => {
    const gavel = await GavelProcess.launch({ environment: { ACCESS: 'accounts' } });
    operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    await operator.request('PUT', '/api/house', {
      name: 'Hill & Vale', address: '1 Mill Lane\nHilltown', tax_number: 'DE 123',
    });
    ann = await operator.invite('Ann Lee', null);
    await sellLots(await operator.invite('Bob', null));
    return gavel;
  },
});

const post = (path, body = {}) => operator.request('POST', path, body);
const press = (place, name) => (
  place.getByRole('button', { name, exact: true }).filter({ visible: true }).click());

// Ann has bought the clock. Of her own lots, Bob has not paid the jug, and the rug is open.
async function sellLots(bob) {
  const { sale } = await post('/api/sales', {
    name: 'Spring', currency: 'EUR', time_zone: 'Pacific/Kiritimati',
    fees: {
      premium: [{ percent: 20 }], premium_tax_percent: 19,
      commission: [{ percent: 10 }], commission_tax_percent: 19,
    },
  });
  salePath = `/api/sales/${sale.id}`;
  invoicePath = `${salePath}/invoices/${ann.number}`;
  await post(`${salePath}/open`);
  for (const [name, buyer] of [['Clock', ann], ['Jug', bob], ['Rug', null]]) {
    const seller = buyer === ann ? undefined : `#${ann.number}`;
    const lot = await operator.createAuction({ name, sale_id: sale.id, starting_bid: 10, seller });
    if (buyer === null) continue;
    await buyer.placeBid(lot.id, 100);
    await post(`/api/auctions/${lot.id}/close`);
  }
  await post(`${invoicePath}/lines`, { kind: 'charge', amount: 5, text: '<b>Crate</b>' });
  await post(`${invoicePath}/issue`);
  const statementPath = `${salePath}/statements/${ann.number}`;
  await post(`${statementPath}/lines`, { amount: 10, tax_percent: 7, text: 'Transport' });
  await post(`${statementPath}/payouts`, { amount: 20, method: 'cash', advance: true });
  await post(`${statementPath}/issue`);
}

// The account has a name, so the page asks for none.
async function signIn(dashboard, { number }, hash) {
  await dashboard.go(new URL((await post('/api/links', { account: number })).link).hash);
  await dashboard.joinForm.getByRole('button').click();
  await eventually(() => assert.doesNotMatch(dashboard.page.url(), /#\/in\b/));
  await dashboard.go(hash);
}

// The text of each page of the invoice (0) or the statement (1).
async function print({ page }, which, label) {
  await page.evaluate(() => { window.print = () => {}; });
  await press(page.locator('.own-paper').nth(which), label);
  return page.locator('.letter').evaluateAll((letters) => letters.map((letter) => (
    [...letter.querySelectorAll('strong, p, dt, dd, h2, th, td')]
      .map(({ textContent }) => textContent).join(' ').replace(/\s+/g, ' '))));
}

function assertHas(text, ...parts) {
  for (const part of parts) assert.ok(text.includes(part), `"${part}" is not in: ${text}`);
}

scenario('the house enters its bank account', async (dashboard) => {
  const { page } = dashboard;
  await signIn(dashboard, operator, '#/operators/house');
  await dashboard.unfold();
  for (const [label, text] of Object.entries({
    IBAN: 'CH93 0076 2011 6238 5295 7', BIC: 'ubsw', 'Account holder': 'Friends of Hill',
    'Ground for lines without tax': 'Sold for a private owner.',
  })) await page.getByLabel(label, { exact: true }).fill(text);
  await press(page, 'Save');
  await expectText(page.getByRole('main'), /A BIC has 8 or 11/);
  await page.getByLabel('BIC', { exact: true }).fill('ubsw ch zh');
  await press(page, 'Save');
  await expectText(page.getByRole('main'), /Saved\./);
});

scenario('a replaced invoice and a statement are printed whole', async (dashboard) => {
  const { page, dialog } = dashboard;
  await signIn(dashboard, ann, '#/mine/purchases');
  await press(page.locator('.own-paper').first(), 'Postal address');
  await page.keyboard.type('2 High Street');
  await dialog.getByLabel('Tax number').fill('FR 9');
  await press(dialog, 'Save');
  await expectCount(dialog, 0);
  await post(`${invoicePath}/replace`);
  await operator.request('PATCH', salePath, { name: 'Autumn', time_zone: 'Pacific/Pago_Pago' });
  await page.reload();
  const [first, credit, second] = await print(dashboard, 0, 'Print');
  assert.doesNotMatch(first + credit, /High Street|Autumn|IBAN/);
  assertHas(credit, 'Credit note 2 Cancels: Invoice 1 of', 'Total -€128.80');
  assertHas(second, 'Ann Lee 2 High Street Tax number FR 9', 'Date of supply', 'Sale Spring',
    'Friends of Hill IBAN CH93 0076 2011 6238 5295 7 BIC UBSWCHZH', 'Replaces: Invoice 1',
    '<b>Crate</b>', 'Tax of 19% on €20.00 €3.80', 'Sold for a private owner.');
  assertHas((await print(dashboard, 1, 'Print'))[0], 'statement S1', 'Transport -€10.00',
    'Total €77.40', '2. Jug Not paid yet 3. Rug Still open', 'Advance', 'Balance €57.40');
});

scenario('German papers have the server’s date in any time zone', async (dashboard) => {
  await signIn(dashboard, ann, '#/mine/purchases');
  const { invoice } = await operator.request('GET', invoicePath);
  const [first, second] = invoice.documents.map(({ date }) => date.split('-').reverse().join('.'));
  assertHas((await print(dashboard, 0, 'Drucken'))[1], `Datum ${second}`,
    `Rechnungskorrektur 2 Storniert: Rechnung 1 vom ${first}`);
  assertHas((await print(dashboard, 1, 'Drucken'))[0], 'Einliefererabrechnung S1', 'Läuft noch');
}, { live: false, contextOptions: { locale: 'de-DE', timezoneId: 'Pacific/Pago_Pago' } });
