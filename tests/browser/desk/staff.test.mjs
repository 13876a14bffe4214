// The work of the staff: mails, the house's choices, taking access back, and the clerk's desk. The
// mail server is real.

import assert from 'node:assert/strict';
import { afterEach } from 'node:test';

import { eventually, expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess, send } from '../servers/gavel_process.mjs';
import { MailServer } from '../servers/mail_server.mjs';

let mails;
let operator;

const { scenario, withAnother, server } = scenarios({
  launch: async () => {
    mails = await MailServer.launch();
    const gavel = await GavelProcess.launch({
      environment: { ACCESS: 'accounts', MAIL_URL: mails.url, RATE_LIMIT_BURST: '1000' },
    }).catch(async (error) => {
      await mails.close();
      throw error;
    });
    operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    return Object.assign(gavel, {
      dispose: () => Promise.all([mails.close(), GavelProcess.prototype.dispose.call(gavel)]),
    });
  },
});

// A scenario that fails must not leave the others without mails.
afterEach(async () => {
  if (!mails.takesMails) await mails.start();
});

const button = (place, name) => place.getByRole('button', { name, exact: true });
const account = ({ page }) => page.locator('#account');
const headline = ({ page }) => page.locator('.headline:visible');
const status = ({ page }, words) => page.getByRole('status').filter({ hasText: words });
const rowsOf = ({ page }, name) => page.getByRole('table', { name }).locator('tbody tr');

async function join(dashboard, link, name) {
  await dashboard.go(new URL(link).hash);
  await dashboard.join(name);
}

// Returns the account's number.
async function joinAs(dashboard, role, name) {
  const [{ number, link }] = await operator.makeCards(1, null, role);
  await join(dashboard, link, name);
  return number;
}

async function linkTo(number) {
  return (await operator.request('POST', '/api/links', { account: number })).link;
}

async function signUp(name, email) {
  await send('POST', `${server().gatewayUrl}/api/sign_in`, { email });
  const guest = await Account.join(server(), await mails.link(email), name);
  await operator.request('PATCH', `/api/accounts/${guest.number}`, { limit: 500 });
  return guest;
}

// The last of the bidders wins. Returns the lot's id.
async function sellTo(bidders, name) {
  const { id } = await operator.createAuction({ name, starting_bid: 5 });
  for (const [i, bidder] of bidders.entries()) await bidder.placeBid(id, 10 + i);
  await operator.request('POST', `/api/auctions/${id}/close`, {});
  return id;
}

// ---- Mails -----------------------------------------------------------------------

scenario('operators see why a mail has failed, and send it again', async (dashboard) => {
  const { page } = dashboard;
  const name = '<b>Wanda</b>';
  const wanda = await signUp(name, 'wanda@example.org');
  server().allowFault(/refuses a mail: 552|takes no mails/, 'the mail server refuses, then stops');
  await mails.start({ refuses: true });
  await sellTo([wanda], 'Lamp');

  await joinAs(dashboard, 'operator', 'Oskar');
  await expectText(headline(dashboard), 'Some mails could not be sent.');
  await page.getByRole('link', { name: 'See the mails' }).click();
  const rows = rowsOf(dashboard, 'Not sent yet');
  await expectText(rows, new RegExp(`^${name} #${wanda.number}\\s+Failed\\s+Won: Lamp\\s.*552 `,
    's'));
  await page.getByRole('textbox', { name: 'E-mail address' }).fill('oskar@example.org');
  await button(page, 'Send a test mail').click();
  await expectText(status(dashboard, 'Not sent'), /^Not sent: .*552 /);
  await dashboard.inspect('mails');

  await mails.close();
  await button(page, 'Try again now').click();
  await expectText(headline(dashboard), 'The mail server does not take mails.');
  await expectText(page.locator('.mail-reason'), /\w/);
  await expectText(rows, /Waiting\s+Won: Lamp/);
  await expectCount(status(dashboard, 'has started another attempt'), 1);

  await mails.start();
  await button(page, 'Send a test mail').click();
  await expectCount(status(dashboard, 'has accepted the mail'), 1);
  await eventually(() => assert.equal(mails.subjects('oskar@example.org').length, 1));
  await button(page, 'Try again now').dispatchEvent('click'); // hidden, if the pause is over
  await mails.link('wanda@example.org', 'in', 'Won');
  await expectText(headline(dashboard), 'No trouble with the mail server is known.');
  await expectCount(rows, 0);
});

scenario('a refused mail leads to the correction of its address', async (dashboard) => {
  const { page, dialog } = dashboard;
  const vera = await operator.invite('Vera', 500);
  await operator.request('PUT', `/api/accounts/${vera.number}/email`, { email: 'v@example.org' });
  server().allowFault(/refuses a mail: 552/, 'the mail server refuses');
  await mails.start({ refuses: true });
  await sellTo([vera], 'Vase');
  await joinAs(dashboard, 'operator', 'Oskar');
  await dashboard.go('#/operators/mails');
  // The open dialog reads the address again. A slow response must not replace what is typed.
  const typed = Promise.withResolvers();
  await page.route(`**/api/accounts?numbers=${vera.number}`, async (route) => {
    if (await dialog.count() > 0) await typed.promise;
    await route.continue();
  });
  await button(rowsOf(dashboard, 'Not sent yet').filter({ hasText: 'Vera' }),
    'Correct the address').click();
  await dialog.getByLabel('E-mail address').fill('vera@example.org');
  typed.resolve();
  await dashboard.untilIdle();
  await dashboard.inspect('the correction of an address');
  await button(dialog, 'Correct the address').click();
  await expectCount(status(dashboard, 'The address is corrected'), 1);
  await mails.start();
  await button(page, 'Try again now').click();
  await mails.link('vera@example.org', 'in', 'Won');
});

scenario('operators can turn the mails about lots on again', async (dashboard) => {
  await operator.request('PATCH', '/api/outbox', { status: 'off' });
  await joinAs(dashboard, 'operator', 'Oskar');
  await dashboard.go('#/operators/mails');
  await expectText(headline(dashboard), 'Mails about lots and bills are turned off.');
  await button(dashboard.page, 'Turn them on').click();
  await expectText(headline(dashboard), 'No trouble with the mail server is known.');
});

scenario('a sign-in mail has the language of the page', async (dashboard) => {
  const { page } = dashboard;
  await dashboard.go('#/in');
  await page.getByLabel('E-Mail-Adresse').fill('gerda@example.org');
  await button(page, 'Code senden').click();
  await eventually(() => assert.match(mails.subjects('gerda@example.org')[0], /anmeld/i));
}, { live: false, contextOptions: { locale: 'de-DE' } });

// ---- The house -------------------------------------------------------------------

scenario('the form of the house keeps what it does not change', async (dashboard) => {
  const { page } = dashboard;
  const choices = async () => {
    const house = await operator.request('GET', '/api/house');
    return [house.name, house.time_zone, house.language, house.bidder_names, house.staff_sign_in];
  };
  const save = async (expected) => {
    await button(page, 'Save').click();
    await eventually(async () => assert.deepEqual(await choices(), expected));
    await expectCount(status(dashboard, 'Saved.'), 1);
  };
  await joinAs(dashboard, 'operator', 'Oskar');
  await dashboard.go('#/operators/house');
  await dashboard.unfold();
  await page.getByRole('textbox', { name: 'Name', exact: true }).fill('Hall');
  await save(['Hall', 'Europe/Vienna', undefined, undefined, undefined]);
  await page.getByLabel('Time zone').selectOption('Europe/Paris');
  await page.getByLabel('Language of e-mails').selectOption('Deutsch');
  await page.getByLabel('Bidders see').selectOption('Numbers only');
  await page.getByLabel('The staff signs in').selectOption('With passkeys');
  await save(['Hall', 'Europe/Paris', 'de', 'hidden', 'passkey']);

  // Another operator chooses a zone that browsers do not list.
  await dashboard.go('#/auctions');
  await operator.request('PUT', '/api/house', { time_zone: 'Etc/GMT+3', language: null });
  await dashboard.go('#/operators/house');
  await page.getByRole('textbox', { name: 'Name', exact: true }).fill('Barn');
  // She changes another field while this form is open.
  await operator.request('PUT', '/api/house', { staff_sign_in: null });
  await save(['Barn', 'Etc/GMT+3', undefined, 'hidden', undefined]);
  await operator.request('PUT', '/api/house', { name: null, time_zone: null, bidder_names: null });
}, { contextOptions: { timezoneId: 'Europe/Vienna' } });

// ---- Access ----------------------------------------------------------------------

scenario('people see their sessions and end them', async (dashboard) => {
  const { page, dialog } = dashboard;
  const number = await joinAs(dashboard, 'bidder', 'Ann');
  const elsewhere = await Account.join(server(), await linkTo(number), 'Ann');
  await dashboard.go('#/account');
  await page.getByText('Sessions', { exact: true }).click();
  const sessions = page.locator('.fold[open]').getByRole('listitem');
  await expectCount(sessions, 2);
  await sessions.filter({ hasNotText: 'this browser' }).getByRole('button').click();
  await expectText(sessions, /^Signed in .* \(this browser\)\s+End$/);
  await assert.rejects(elsewhere.request('GET', '/api/sessions'), / 401 /);

  await sessions.getByRole('button').click();
  await button(dialog, 'Sign out').click();
  await expectText(account(dashboard), 'Sign in');
});

scenario('the link in an operator’s mail about a lot is for bidding only', async (dashboard) => {
  const { page } = dashboard;
  const otto = await signUp('Otto', 'otto@example.org');
  await operator.request('PATCH', `/api/accounts/${otto.number}`, { role: 'operator' });
  await sellTo([otto], 'Chair');
  await dashboard.go(await mails.link('otto@example.org', 'in', 'Won'));
  await button(page, 'Join').click();
  await expectText(account(dashboard), /^Otto/);
  await eventually(() => assert.doesNotMatch(new URL(page.url()).hash, /^#\/in/));
  await dashboard.go('#/account');
  await expectText(page.locator('.session-hint:visible'), /^This session is for bidding only\./);
  await expectCount(page.getByRole('heading', { name: 'Ways to sign in' }), 0);
  await expectCount(page.getByRole('link', { name: 'Operators' }), 0);
  await page.getByRole('link', { name: 'Sign in', exact: true }).click();
  await expectCount(button(page, 'Send me a link'), 1);
});

scenario('a winner who owes cannot take another name', async (dashboard) => {
  const { page } = dashboard;
  const bea = await operator.invite('Bea', 100);
  await sellTo([bea], 'Rug');
  await join(dashboard, await linkTo(bea.number), 'Bea');
  await dashboard.go('#/account');
  await page.getByRole('textbox', { name: 'Your name' }).fill('x');
  await button(page, 'Save').click();
  await expectText(status(dashboard, 'must stay'), /a debt or a credit.* can correct a name\.$/);
});

scenario('a failed sign-in with the provider has a reason, and no text from the address',
  async (dashboard) => {
    const reason = dashboard.page.getByRole('main').getByRole('alert');
    for (const [key, words] of [
      ['refused', /did not sign you in/], ['expired', /took too long/],
      ['unavailable', /not possible now/], ['constructor', ''],
    ]) {
      await dashboard.go(`#/in?failed=${key}`);
      await expectText(reason, words);
    }
  });

scenario('operators see who has made a link, and what was changed', async (dashboard) => {
  const { page } = dashboard;
  const [{ number }] = await operator.makeCards(1, null, 'clerk');
  await operator.request('PATCH', `/api/accounts/${number}`, { name: '<i>Cleo</i>', limit: 77 });
  await linkTo(number);
  await joinAs(dashboard, 'operator', 'Oskar');
  await dashboard.go('#/operators/poster');
  await expectText(page.getByRole('listitem').filter({ hasText: 'Cleo' }), new RegExp(
    `^Link to <i>Cleo</i> #${number}: works once, .*; made by Olga #${operator.number}\\s`));
  await eventually(async () => { // the log is written with a delay
    const { rows } = await operator.request('GET', '/api/audit');
    assert.ok(rows.some(({ change }) => change?.limit === 77));
  });
  await dashboard.go('#/operators/audit');
  await expectText(rowsOf(dashboard, 'Audit log').filter({ hasText: `Change account #${number}` }),
    /limit: 77/);
});

scenario('the audit log spells out a sale’s fees', async (dashboard) => {
  const { sale } = await operator.request('POST', '/api/sales',
    { name: 'Audited', currency: 'EUR', fees: { premium: [{ percent: 17 }] } });
  await operator.request('DELETE', `/api/sales/${sale.id}`);
  await eventually(async () => {
    const { rows } = await operator.request('GET', '/api/audit');
    assert.ok(rows.some(({ change }) => change?.fees));
  });
  await joinAs(dashboard, 'operator', 'Otto');
  await dashboard.go('#/operators/audit');
  await expectText(rowsOf(dashboard, 'Audit log').filter({ hasText: 'fees' }),
    /fees: {"premium":\[{"percent":17}\]}/);
});

scenario('the notice of an accepted offer has its reason in the page’s language',
  async (dashboard) => {
    const bidders = [await operator.invite('Uwe', 100), await operator.invite('Vera', 100)];
    const id = await sellTo(bidders, 'Uhr');
    const bidder = `#${bidders[0].number}`;
    await operator.request('POST', `/api/auctions/${id}/offer`, { bidder });
    await bidders[0].request('POST', `/api/auctions/${id}/offer/accept`, {});
    await eventually(async () => assert.match(
      JSON.stringify(await operator.request('GET', '/api/notifications')), /Offer accepted/));
    const [{ link }] = await operator.makeCards(1, null, 'operator');
    await dashboard.go(new URL(link).hash);
    await dashboard.page.getByRole('textbox', { name: 'Ihr Name' }).fill('Ida');
    await button(dashboard.page, 'Teilnehmen').click();
    await dashboard.page.getByRole('link', { name: 'Zustand' }).click();
    await expectText(rowsOf(dashboard, 'Nachrichten über Zuschläge').filter({ hasText: 'Uwe' }),
      /Angebot angenommen/);
  }, { live: false, contextOptions: { locale: 'de-DE' } });

// ---- The desk --------------------------------------------------------------------

// Returns the requests that the server refuses for lack of a right, as they come.
function refusalsOf({ page }) {
  const refused = [];
  page.on('response', (response) => {
    if ([401, 403].includes(response.status())) refused.push(response.url());
  });
  return refused;
}

scenario('an operator makes a clerk, who looks after guests and cards', async (dashboard) => {
  const { page, dialog } = dashboard;
  const gus = await signUp('Gus', 'gus@example.org');
  const number = await joinAs(dashboard, 'bidder', 'Carl');
  await withAnother(dashboard, async (other) => {
    await joinAs(other, 'operator', 'Oskar');
    await other.go('#/operators/people');
    await other.page.locator(`[name="account-${number}"]`).click();
    await other.dialog.getByLabel('Role').selectOption('Clerk');
    await button(other.dialog, 'Save').click();
    await expectText(other.statusOf(other.dialog), 'Saved.');
  });
  await page.reload();
  const refused = refusalsOf(dashboard);
  await page.getByRole('link', { name: 'Desk' }).click();
  await expectText(page.getByRole('navigation', { name: 'Operators' }).getByRole('link'),
    'Import guests\nPrint\nBid entry\nScreens\nCollection\nPeople\nCredits');
  await page.getByRole('link', { name: 'People' }).click();
  const people = rowsOf(dashboard, 'People');
  await expectText(people.filter({ hasText: 'Carl' }), /Clerk/);
  await expectCount(people.filter({ hasText: 'Olga' }).getByRole('button'), 0);
  await expectCount(button(page, 'Add a helper'), 0);

  await page.getByRole('searchbox', { name: 'Search', exact: true }).fill('gus@');
  await expectText(people, /^Gus\s+Bidder\s+\d+\s+gus@example\.org/);
  await people.getByRole('button').click();
  await expectText(dialog.getByRole('button'), 'Close\nSave\nNew link\nSign out\nMerge\nSuspend');
  await expectCount(dialog.getByRole('combobox'), 0);
  await dialog.getByLabel('Name').fill('Gustav');
  await dialog.getByLabel('Limit').fill('40');
  await button(dialog, 'Save').click();
  await expectText(dashboard.statusOf(dialog), 'Saved.');
  await button(dialog, 'Sign out').click();
  await button(dialog.last(), 'Sign out').click();
  await expectText(dashboard.statusOf(dialog), 'Signed out everywhere.');
  await assert.rejects(gus.request('GET', '/api/sessions'), / 401 /);
  await button(dialog, 'New link').click();
  await expectCount(dialog.locator('.new-link p'), 1);
  await button(dialog, 'Close').click();
  await expectText(people, /^Gustav\s.*\$40\.00/s);

  await dashboard.go('#/operators/cards');
  await page.getByLabel('Number of slips').fill('2');
  await button(page, 'Make slips').click();
  await expectCount(page.locator('.guest-card'), 2);
  await dashboard.go('#/operators/poster');
  await button(page, 'Make a poster').click();
  await page.getByRole('button', { name: /^Revoke: Bidder.*made by Carl/ }).click();
  await expectCount(status(dashboard, 'Revoked.'), 1);
  for (const view of ['operators/house', 'operators/mails', 'operators/audit', 'sell']) {
    await dashboard.go(`#/${view}`);
    await expectText(page.getByRole('main'), /This account may not open this page/);
  }
  assert.deepEqual(refused, []);
});

scenario('a clerk bids for a guest, reminds winners and takes the payment', async (dashboard) => {
  const { page, sale, dialog } = dashboard;
  const { winners } = await operator.request('GET', '/api/settlement');
  const auctions = winners.filter(({ bidder }) => bidder)
    .flatMap(({ lots }) => lots.filter((lot) => !lot.sale_id).map((lot) => lot.auction_id));
  if (auctions.length > 0) {
    await operator.request('POST', '/api/settlement', { auctions, paid: true });
  }
  const saleIds = winners.flatMap(({ lots }) => lots.flatMap((lot) => lot.sale_id ?? []));
  for (const id of new Set(saleIds)) {
    const { invoices } = await operator.request('GET', `/api/sales/${id}/invoices`);
    for (const { bidder, balance } of invoices.filter((one) => one.balance > 0)) {
      await operator.request('POST',
        `/api/sales/${id}/invoices/${encodeURIComponent(bidder)}/payments`,
        { amount: balance, method: 'transfer' });
    }
  }
  const [rita, noah] = [await signUp('Rita', 'rita@example.org'), await operator.invite('Noah')];
  await sellTo([noah, rita], 'Mirror');
  const { id } = await operator.createAuction({ name: 'Bowl', starting_bid: 5, retractions: true });

  await joinAs(dashboard, 'clerk', 'Cora');
  const refused = refusalsOf(dashboard);
  await dashboard.go(`#/auctions/${id}`);
  await sale.getByLabel('Guest’s number').fill(String(noah.number));
  await dashboard.typeBid('20');
  await expectText(dashboard.bidStatus, `Accepted. Noah #${noah.number} leads at $20.`);
  await expectCount(sale.getByRole('button', { name: /^(Close|Withdraw|Retract)/ }), 0);
  await operator.request('POST', `/api/auctions/${id}/close`, {});

  await dashboard.go('#/operators/checkout?sale=');
  await expectText(headline(dashboard), '2 winners owe $31.00.');
  const bill = page.locator('.panel:visible').filter({ hasText: 'Mirror' });
  await expectText(bill, /rita@example\.org/);
  await expectCount(page.getByRole('button', { name: /^Offer to/ }), 0);
  await button(page, 'Send reminders').click();
  await button(dialog, 'Send reminders').click();
  await expectText(status(dashboard, 'reminder'),
    `One winner gets a reminder. Cannot be reached by e-mail: Noah #${noah.number}.`);
  await dashboard.inspect('payment');
  await button(bill, 'Mark as paid').click();
  await expectText(headline(dashboard), 'One winner owes $20.00.');
  assert.deepEqual(refused, []);
});

// The scenarios above need a house without a sale.
scenario('a mail states the end of a lot in the time zone of its sale', async () => {
  await operator.request('PUT', '/api/house', { time_zone: 'Europe/Vienna' });
  const { sale } = await operator.request('POST', '/api/sales', {
    name: 'Winter', currency: 'USD', time_zone: 'America/Chicago',
    closes_at: Date.UTC(new Date().getFullYear() + 1, 0, 4, 2) / 1_000,
  });
  const { id } = await operator.createAuction({ name: 'Sled', starting_bid: 5, sale_id: sale.id });
  await operator.request('POST', `/api/sales/${sale.id}/open`, {});
  await (await signUp('Carla', 'carla@example.org')).placeBid(id, 10);
  await (await operator.invite('Dan', 500)).placeBid(id, 20);
  await mails.match('carla@example.org', /Bidding ends on (Jan 3|3 Jan).* (8:00.PM|20:00) CST/);
});
