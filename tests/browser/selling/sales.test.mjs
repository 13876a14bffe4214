// One house runs a rehearsal and two sales through the page, makes the usual slips, and corrects
// them. The scenarios build on each other.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { eventually, expectCount, expectText, expectValue } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { EXECUTABLE, GavelProcess } from '../servers/gavel_process.mjs';

const CATALOGUE = 'Lot,Title,Starting bid,Reserve\n1,Hamper,20,\n2,Qiult,40,\n2A,Lamp,10,100\n';
const MONTH_SECONDS = 30 * 86_400;
// After an edit the server refuses bids on the lot for this long.
const EDITED_SECONDS = 5;

let operator;
let ann;
let bob;
let paper; // the number of a card whose guest has no phone

const { scenario, server } = scenarios({
  launch: async () => {
    const gavel = await GavelProcess.launch({
      environment: { ACCESS: 'accounts', RATE_LIMIT_BURST: '1000' }, movableClock: true,
    });
    operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    await operator.request('PUT', '/api/house', { name: 'Hill School', currency: 'GBP' });
    ann = await operator.invite('Ann', 600);
    bob = await operator.invite('Bob', 600);
    [{ number: paper }] = await operator.makeCards(1, 600);
    return gavel;
  },
});

const shown = (locator) => locator.filter({ visible: true });
const press = (place, name) => shown(place.getByRole('button', { name, exact: true })).click();
const follow = ({ page }, name) => (
  shown(page.getByRole('main').getByRole('link', { name, exact: true })).click());
const field = (place, label) => shown(place.getByLabel(label));
const facts = ({ page }) => shown(page.locator('.sale-facts'));
const total = ({ page }) => shown(page.locator('.figure')).first();
const rows = ({ page }) => shown(page.locator('.lot-table tbody tr'));
const sales = async () => (await operator.request('GET', '/api/sales')).sales;
const lotsOf = async ({ id }) => (
  (await operator.request('GET', `/api/auctions?sale_id=${id}`)).auctions);
const bidUpTo = (guest, { id }, most) => (
  guest.request('POST', `/api/auctions/${id}/bid`, { max_amount: most }));

async function signIn(dashboard, role) {
  const [{ link }] = await operator.makeCards(1, null, role);
  await dashboard.go(new URL(link).hash);
  await dashboard.join(role);
}

// Presses the button of the dialog, and waits until the server has accepted it.
async function finish({ dialog }, name) {
  await press(dialog.last(), name);
  await expectCount(dialog, 0);
}

async function pressAndConfirm(dashboard, name) {
  await press(dashboard.page, name);
  await finish(dashboard, name);
}

async function chooseAndConfirm(dashboard, name) {
  await dashboard.chooseMore(name);
  await finish(dashboard, name);
}

async function importCatalogue(dashboard) {
  await expectText(facts(dashboard), /^Not open yet/);
  await dashboard.openPage('Lots');
  await follow(dashboard, 'Import lots');
  await dashboard.importForm.getByLabel('Choose files').setInputFiles({
    name: 'lots.csv', mimeType: 'text/csv', buffer: Buffer.from(CATALOGUE),
  });
  await press(dashboard.importForm, 'Sell 3 lots');
  await expectText(dashboard.statusOf(dashboard.importForm), '3 of 3 lots are for sale.');
}

scenario('a rehearsal leaves no debt, and the sale gets the same catalogue', async (dashboard) => {
  const { page, dialog, createForm } = dashboard;
  await signIn(dashboard, 'operator');
  const next = shown(page.locator('[aria-current="step"]'));
  const stepsThatAre = (badge) => shown(page.locator('.next-steps li'))
    .filter({ has: page.getByText(badge, { exact: true }) }).getByRole('link');
  // The house has accounts of guests, but no sale yet.
  await expectText(next, /^Let the guests/);
  await expectText(shown(page.locator('.next-steps .badge')), 'Done');
  for (const step of [/^Let the guests/, /^Set up mail/, /^Set up card/, /^Keep backups in another place/]) {
    await expectText(next, step);
    await press(page, 'Skip');
  }
  await expectText(next, /^Print a recovery code/);
  await follow(dashboard, 'Print a recovery code');
  await press(page, 'Make a new code');
  const sheet = page.locator('.recovery-sheet');
  await expectText(sheet, /^Hill School.*as operator #\d+\. It works once, until \w.*locked away/s);
  const { hash } = new URL(await sheet.locator('.guest-card-link').innerText());
  await page.context().clearCookies();
  await page.reload();
  await expectText(page.locator('h2:visible'), 'Sign in');
  await dashboard.go(hash);
  await press(dashboard.joinForm, 'Join');
  await expectText(shown(page.locator('.recovery-used')), /Print a new one/);
  await press(page, 'Make a new code');
  await expectText(sheet, /as operator #/);
  await dashboard.go('#/operators');
  await expectText(next, 'Create the sale');
  await follow(dashboard, 'Create the sale');
  await field(page, 'Name of the sale').fill('Trial');
  await field(page, 'A rehearsal').check();
  await press(page, 'Create the sale');
  await importCatalogue(dashboard);
  const [trial] = await sales();
  await dashboard.go(`#/operators/sales/${trial.id}`);
  await pressAndConfirm(dashboard, 'Open the sale');
  await ann.placeBid((await lotsOf(trial))[0].id, 590);
  await chooseAndConfirm(dashboard, 'Close the sale');
  await expectText(facts(dashboard), 'Closed');
  await expectText(total(dashboard), /^Raised\s+£590$/);
  await expectText(page.locator('.figure').last(), /^Lots with bids\s+1\s+of 3/);
  await chooseAndConfirm(dashboard, 'Discard');
  await follow(dashboard, 'New sale');
  assert.deepEqual((await operator.request('GET', '/api/settlement')).winners, []);

  await field(page, 'Name of the sale').fill('Spring');
  await dashboard.unfold();
  await field(page, 'First lot ends').fill(await dashboard.localTimeIn(3_600));
  await field(page, 'Seconds between').fill('60');
  await press(page, 'Create the sale');
  await importCatalogue(dashboard);
  await follow(dashboard, 'One lot');
  const editor = page.locator('.lot-editor form');
  await dashboard.unfold();
  await editor.getByLabel('Title').fill('Vase');
  await editor.getByLabel('Starting bid').fill('15');
  await editor.getByLabel('Lot number').fill('2');
  await editor.getByLabel('Maximum bids').uncheck();
  await press(editor, 'Sell this lot');
  await expectText(dashboard.problemOf(editor), 'Another lot of the sale has this number.');
  await editor.getByLabel('Lot number').fill('');
  await press(editor, 'Sell this lot');
  await expectText(editor.locator('.form-status'), '“Vase” is lot 3 of the sale.');

  // Reserve and seller can change until the first bid.
  const [spring] = await sales();
  const [hamper, , , vase] = await lotsOf(spring);
  assert.deepEqual([hamper.currency, hamper.proxy, Boolean(vase.proxy)], ['GBP', true, false]);
  assert.ok(hamper.increments.every(({ step }) => Number.isInteger(step)));
  await dashboard.go(`#/sell?edit=${vase.id}`);
  await eventually(async () => (
    assert.equal(await createForm.getByLabel('Lot number').inputValue(), '3')));
  await createForm.getByLabel('Reserve').fill('30');
  await createForm.getByLabel('Consignor’s name or number').fill(String(operator.number));
  await press(createForm, 'Save');
  await expectText(page.locator('h2:visible'), 'Vase');
  await dashboard.go('#/operators');
  await expectText(next, /^Write the public page/);
  await press(page, 'Skip');
  await expectText(next, /^Add the guests/);
  await press(page, 'Skip');
  await expectText(next, /^Rehearse with a copy/);

  // A copy that was interrupted continues.
  await follow(dashboard, 'Rehearse with a copy');
  await page.route('**/api/auctions', (route) => (
    route.request().postDataJSON()?.name === 'Lamp' ? route.abort() : route.fallback()));
  await press(dialog, 'Make the copy');
  await expectText(dashboard.statusOf(dialog), /Try again later/);
  await page.unroute('**/api/auctions');
  await page.reload();
  await dashboard.chooseMore('Rehearse');
  await expectText(dialog, /interrupted/);
  await finish(dashboard, 'Make the copy');
  await expectText(shown(page.locator('.sale-name')), /Rehearsal/);
  const [, copy, ...others] = await sales();
  const copies = await lotsOf(copy);
  assert.deepEqual([others, copies.map((lot) => lot.lot_number)], [[], ['1', '2', '2A', '3']]);
  assert.deepEqual([Boolean(copies[3].proxy), copies[3].seller], [false, `#${operator.number}`]);
  assert.deepEqual(await operator.request('GET', `/api/auctions/${copies[3].id}/reserve`),
    { reserve: null });
  await dashboard.chooseMore('Copy');
  await expectText(dialog, /lacks the reserves/);
  await dialog.locator('[name="rehearsal"]').check();
  await expectText(dialog, /gets no reserves/);
  await press(dialog, 'Cancel');
  await dashboard.go(`#/operators/sales/${spring.id}`);
  await follow(dashboard, 'Finish the rehearsal, and discard it');
  await pressAndConfirm(dashboard, 'Open the sale');
  await expectText(facts(dashboard), /^Open/);
  await chooseAndConfirm(dashboard, 'Discard');
  await expectText(next, 'Open the sale');
  await expectText(stepsThatAre('Done'), 'Enter your name and currency\nPrint a recovery code\n'
    + 'Create the sale\nEnter the lots\nRehearse with a copy');
}, { timeout: 120_000 });

scenario('a sale opens, pauses and moves as a whole, and many lots change at once',
  async (dashboard) => {
    const { page, dialog } = dashboard;
    await signIn(dashboard, 'operator');
    await follow(dashboard, 'Spring');
    await pressAndConfirm(dashboard, 'Open the sale');
    const [spring] = await sales();
    await bidUpTo(bob, (await lotsOf(spring))[1], 45);
    await press(page, 'Pause');
    await expectText(facts(dashboard), /^Paused/);
    await press(page, 'Resume');
    await dashboard.chooseMore('Move the end');
    await dialog.getByLabel('First lot ends').fill(await dashboard.localTimeIn(7_200));
    await finish(dashboard, 'Move the end');
    const [{ closes_at: end }] = await sales();
    assert.ok(end > spring.closes_at + 3_000);
    assert.deepEqual((await lotsOf(spring)).map((lot) => lot.closing_time - end),
      [0, 60, 120, 180]);

    await dashboard.openPage('Lots');
    await expectText(rows(dashboard).getByRole('link'), '1. Hamper\n2. Qiult\n2A. Lamp\n3. Vase');
    await field(page, 'Select all').check();
    await field(page, 'Lot 3').uncheck();
    await press(page, 'Change');
    await dialog.getByRole('textbox', { name: 'Category' }).fill('Gifts');
    await finish(dashboard, 'Change');
    await expectCount(rows(dashboard).filter({ hasText: 'Gifts' }), 3);

    await dashboard.openPage('Print');
    await follow(dashboard, 'Labels');
    await shown(page.getByLabel('Print', { exact: true })).selectOption('Bid sheets');
    await field(page, 'Lots').fill('2-2');
    await press(page, 'Prepare');
    await expectText(page.locator('.bid-sheet'),
      /^Hill School · .+Lot 2\s+Qiult.*Raise by at least £2\.00.+Hill School · .+Lot 2A\s/s);
    await dashboard.openPage('Print');
    await follow(dashboard, 'Sign-in slips');
    await field(page, 'Number of slips').fill('1');
    await press(page, 'Make slips');
    await expectText(shown(page.locator('.guest-card')),
      /^Hill School.*up to £1,000\.00\. Scan it by \w/s);
    await server().advanceClock(EDITED_SECONDS); // the next scenario bids on the edited lots
  });

scenario('the desk enters exact bids and paper sheets by keyboard, and can undo them',
  async (dashboard) => {
    const { page, dialog } = dashboard;
    const form = page.locator('#desk-form');
    const status = dashboard.statusOf(form);
    const type = async (...entries) => {
      for (const entry of entries) {
        await page.keyboard.type(String(entry));
        await page.keyboard.press('Enter');
      }
    };
    const agree = async (question) => {
      await expectText(dialog, question);
      await page.keyboard.press('Tab');
      await page.keyboard.press('Enter');
    };
    await signIn(dashboard, 'clerk');
    await expectCount(form.locator('[name="lot"]:focus'), 1);
    await type(1);
    await expectText(form, /Hamper\. No bids/);
    await type(paper, 75);
    await expectText(dialog, /Nobody has used sign-in slip/);
    await type('Pat');
    await expectText(status, `Lot 1: Accepted. Pat #${paper} leads at £75.00.`);

    await type(2, 'ann', 500);
    await agree(/^£500\.00 for Ann #\d+\?/);
    await expectText(status, /leads at £500\.00/);
    for (let i = 0; i < 4; i += 1) await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    await expectText(status, 'Lot 2: The bid is void.');
    await type(2, 'ann', 50);
    await expectText(status, /Ann #\d+ leads at £50\.00/);

    await field(page, 'What you enter').selectOption('hammer');
    await form.getByLabel('Lot').focus();
    await type(3, 'bob', 25);
    await agree(/Lot 3: Vase\. No bids.*It is open until .* cannot be opened again/s);
    await agree(/not met the lot’s reserve/);
    await expectText(status, /^Lot 3: Sold to Bob #\d+ for £25\.00\.$/);
    await field(page, 'What you enter').selectOption('paper');
    await form.getByLabel('Lot').focus();
    await type(3, 'pat', 35);
    await agree(/replaces that result/);
    await agree(/not met the lot’s reserve/);
    await expectText(status, /Sold to Pat #\d+ for £35\.00/);
    await press(form, 'Undo');
    await expectText(status, /Sold to Bob #\d+ for £25\.00/);
  });

scenario('operators correct bids, texts and results on the lot’s page', async (dashboard) => {
  const { page, dialog } = dashboard;
  const [spring] = await sales();
  const [hamper, quilt, lamp, vase] = await lotsOf(spring);
  const correct = async (lot, name) => {
    await dashboard.go(`#/auctions/${lot.id}`);
    await expectText(page.locator('h2:visible'), new RegExp(`^${lot.name[0]}`));
    await press(page, name);
  };
  await signIn(dashboard, 'operator');
  await correct(quilt, 'Amend the lot');
  await dialog.getByLabel('Title').fill('Quilt');
  await finish(dashboard, 'Save');
  await expectText(page.locator('h2:visible'), 'Quilt');
  await bob.placeBid(quilt.id, 550);
  await correct(quilt, 'Void a bid');
  await finish(dashboard, 'Void');

  const eve = await operator.invite('Eve', 600);
  await bidUpTo(eve, hamper, 300);
  await dashboard.go('#/operators/people');
  await press(page, 'Eve');
  await press(dialog, 'Suspend');
  await expectText(dialog.last(), /its bids on 1 lot can still win/);
  await press(dialog.last(), 'Void');
  await expectText(dashboard.statusOf(dialog), 'Suspended. The bids on 1 lot are void.');
  await finish(dashboard, 'Close');

  const bike = await operator.createAuction({
    name: 'Bike', starting_bid: 50, buy_now_price: 200, sale_id: spring.id,
  });
  await bob.request('POST', `/api/auctions/${bike.id}/buy_now`, {});
  await correct(bike, 'Void the result');
  await finish(dashboard, 'Void');

  await bidUpTo(ann, lamp, 90);
  await dashboard.go(`#/operators/sales/${spring.id}`);
  await chooseAndConfirm(dashboard, 'Close the sale');
  await expectText(facts(dashboard), 'Closed');
  await expectText(total(dashboard), /^Raised\s+£150$/);

  await correct(vase, 'Void the result');
  await finish(dashboard, 'Void');
  await correct(quilt, 'Award the lot');
  await expectText(dialog, /Sold to Ann.*Bob #\d/s);
  await expectValue(dialog.getByLabel('Price'), '45.00');
  await dialog.getByLabel('Reason').selectOption('not_paid');
  await press(dialog, 'Award');
  await expectText(dialog.last(), /below the lot’s price/);
  await finish(dashboard, 'Award anyway');

  await dashboard.go('#/operators/desk');
  await field(page, 'What you enter').selectOption('paper');
  const desk = page.locator('#desk-form');
  for (const [label, text] of [['Lot', '1'], ['Bidder', 'Pat'], ['Amount', '80']]) {
    await desk.getByLabel(label).fill(text);
  }
  await press(desk, 'Enter');
  await finish(dashboard, 'Yes, enter it');
  await expectText(dashboard.statusOf(desk), /Sold to Pat #\d+ for £80\.00/);

  await dashboard.go('#/operators/settlement');
  await shown(page.getByRole('row', { name: /Lamp/ })).getByRole('button').click();
  await dialog.getByLabel('Price').fill('90');
  await press(dialog, 'Offer it');
  await expectText(dialog.last(), /£90\.00 is below the reserve of £/);
  await finish(dashboard, 'Use this price');
  await ann.request('POST', `/api/auctions/${lamp.id}/offer/accept`, {});
  await dashboard.openPage('Checkout');
  await expectText(shown(page.locator('.party-list .bill td')), '£90.00\n£80.00\n£45.00');
});

scenario('the second sale begins with no total, lot 1 and whole limits', async (dashboard) => {
  const { page, dialog } = dashboard;
  const screen = page.locator('.screen');
  await operator.request('PATCH', `/api/sales/${(await sales())[0].id}`, { card_limit: 500 });
  await signIn(dashboard, 'operator');
  await follow(dashboard, 'Spring');
  await dashboard.chooseMore('Copy');
  await dialog.getByLabel('Name of the sale').fill('Summer');
  await dialog.getByLabel('Lots').selectOption('unsold');
  await expectText(dialog, /^(?![\s\S]*reserves)/);
  await dialog.getByLabel('First lot ends').fill(await dashboard.localTimeIn(MONTH_SECONDS));
  await finish(dashboard, 'Make the copy');
  await expectText(shown(page.locator('.sale-name')), 'Summer');
  assert.equal((await sales()).at(-1).card_limit, 500);
  await dashboard.openPage('Lots');
  await expectText(rows(dashboard).getByRole('link'), '1. Vase\n2. Bike');
  await field(page, 'Lot 2').check();
  await pressAndConfirm(dashboard, 'Remove');
  await expectText(rows(dashboard).getByRole('link'), '1. Vase');
  await dashboard.openPage('Event');
  await dashboard.unfold();
  await field(page, 'Seconds between').fill('0');
  await press(page, 'Save');
  await expectText(page.locator('#sale-form'), /Saved\./);
  await dashboard.openPage('Overview');
  await press(page, 'Open the sale');
  await dialog.getByLabel('Show it in the guests’ lists').check();
  await finish(dashboard, 'Open the sale');
  assert.equal((await sales()).at(-1).listed, true);
  await dashboard.openPage('Screens');
  await follow(dashboard, 'Projector');
  await expectText(screen, /Summer.*Vase\s+Lot 1/s);
  assert.doesNotMatch(await screen.innerText(), /raised|Hamper/);

  const [spring, summer] = await sales();
  await ann.placeBid((await lotsOf(summer))[0].id, 600);
  await expectText(screen, /£600 raised/);
  for (let i = 2; i <= 12; i += 1) {
    await operator.createAuction({ name: `Cup ${i}`, starting_bid: 5, sale_id: summer.id });
  }
  await operator.request('PATCH', `/api/sales/${summer.id}`, {
    closes_at: server().now() + 55,
  });
  await expectCount(shown(screen.locator('li[data-phase="soon"]')), 12);
  await operator.request('POST', `/api/sales/${summer.id}/close`, {});

  await dashboard.go('#/operators/people');
  const used = shown(page.getByRole('row', { name: /^Ann/ }));
  await expectText(used, /£600\.00\s+£600\.00$/);
  await shown(page.getByRole('combobox', { name: 'Sale' })).selectOption('Spring');
  await expectText(used, /£600\.00\s+£90\.00$/);
  await dashboard.go('#/operators/checkout');
  await expectText(shown(page.locator('.party-list td')), '£600.00');
  assert.deepEqual((await sales()).map(({ total }) => total), [215, 600]);

  const counts = [];
  for (const { id } of [...await lotsOf(spring), (await lotsOf(summer))[0]]) {
    const file = join(server().dataDirectory, `proof-${id}.jsonl`);
    const response = await fetch(`${server().gatewayUrl}/api/auctions/${id}/proof`);
    await writeFile(file, await response.text());
    const report = execFileSync(EXECUTABLE, ['verify', file], { encoding: 'utf8' });
    counts.push(report.split('\n').filter((line) => /corrected/.test(line)).length);
  }
  assert.deepEqual(counts, [2, 5, 0, 4, 1, 0]);
});

scenario('a correction or an undo does not void a bid that the operator has not seen',
  async (dashboard) => {
    const { page, dialog } = dashboard;
    const sale = (await operator.request('POST', '/api/sales', { name: 'Fair', currency: 'GBP' }))
      .sale.id;
    const { id } = await operator.createAuction({ name: 'Drum', starting_bid: 5, sale_id: sale });
    await operator.request('POST', `/api/sales/${sale}/open`, {});
    const price = async () => (
      (await operator.request('GET', `/api/auctions/${id}`)).auction.current_bid);
    await signIn(dashboard, 'operator');
    await dashboard.go('#/operators/desk');
    const desk = page.locator('#desk-form');
    const enter = async (amount) => {
      for (const [label, text] of [['Lot', '1'], ['Bidder', 'Bob'], ['Amount', amount]]) {
        await desk.getByLabel(label).fill(text);
      }
      await press(desk, 'Enter');
      await expectText(dashboard.statusOf(desk), new RegExp(`leads at £${amount}\\.00`));
    };
    await enter('8');
    await press(desk, 'Undo');
    await expectText(dashboard.statusOf(desk), 'Lot 1: The bid is void.');
    await enter('10');
    await bob.placeBid(id, 20);
    await press(desk, 'Undo');
    await expectText(dashboard.statusOf(desk), /has changed since this entry/);

    await dashboard.go(`#/auctions/${id}`);
    await press(page, 'Void a bid');
    await expectText(dialog, /£20\.00/);
    await bob.placeBid(id, 30);
    await press(dialog, 'Void');
    await expectText(dialog, /has changed meanwhile.*£30\.00/s);
    assert.equal(await price(), 30);
    await finish(dashboard, 'Void');
    await eventually(async () => assert.equal(await price(), 20));
  });

scenario('Back keeps the text in the forms of the house and of a sale', async (desk) => {
  const { page } = desk;
  await signIn(desk, 'operator');
  for (const hash of ['#/operators/house', '#/operators/sales/new']) {
    const terms = shown(page.locator('textarea[name="terms"]'));
    await desk.go('#/operators');
    await desk.go(hash);
    await desk.unfold();
    await terms.fill('Collect by Friday.');
    await page.goBack();
    await terms.waitFor({ state: 'detached' });
    await page.goForward();
    await expectValue(terms, 'Collect by Friday.');
    await press(page, 'Discard the changes');
    await eventually(async () => assert.equal(await terms.inputValue(), ''));
  }
});
