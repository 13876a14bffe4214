// Accounts: from a card to a bid, what each role sees, and the operators' pages. The other files
// test the `open` mode.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';

import { takeOver } from '../../../frontend/static/state/device_state.js';
import {
  eventually, expectAttribute, expectCount, expectEqual, expectText, expectValue,
} from '../harness/expect.mjs';
import { noteFigure } from '../harness/figures.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

let operator;

const { scenario, withAnother } = scenarios({
  launch: async () => {
    // The operator of these tests is faster than a person.
    const gavel = await GavelProcess.launch({
      environment: { ACCESS: 'accounts', RATE_LIMIT_BURST: '1000' },
    });
    operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    return gavel;
  },
});

const PHONE = { width: 390, height: 844 };
const SPENT = /was used already, or has expired\..*“Show a code”.*at the desk/;

// The parts of the page, as users find them.
const account = (dashboard) => dashboard.page.locator('#account');
const button = (place, name) => place.getByRole('button', { name, exact: true });
const sections = (dashboard) => dashboard.page.getByRole('navigation', { name: 'Main' })
  .getByRole('link').evaluateAll((links) => links.map(({ dataset }) => dataset.section));
const person = (dashboard, name) => dashboard.page.getByRole('table', { name: 'People' })
  .getByRole('row').filter({ hasText: name });

// Opens a sign-in link and joins.
async function join(dashboard, link, name) {
  await dashboard.go(new URL(link).hash);
  await dashboard.join(name);
}

async function joinAs(dashboard, role, name, limit = null) {
  const [{ number, link }] = await operator.makeCards(1, limit, role);
  await join(dashboard, link, name);
  return `#${number}`;
}

// All places where a script on the page could find the secret of the link.
function placesOf(page) {
  return page.evaluate(() => JSON.stringify([
    location.href, document.referrer, history.state, { ...localStorage }, { ...sessionStorage },
    document.cookie, window.navigation?.entries().map(({ url }) => url),
  ]));
}

// ---- Guests ----------------------------------------------------------------------

const TAP_SECONDS = 1;
const KEY_SECONDS = 0.2;

// Adds up how long a guest takes with a phone: the taps, the keys, and the waiting for the page.
class Stopwatch {
  #page;
  #waitedMs = 0;
  #actedAt = Date.now();
  steps = []; // seconds

  constructor(page) {
    this.#page = page;
  }

  get seconds() {
    return this.#waitedMs / 1_000 + this.steps.reduce((sum, seconds) => sum + seconds, 0);
  }

  // The guest opens an address with one tap.
  async open(url) {
    this.steps.push(TAP_SECONDS);
    this.#actedAt = Date.now();
    await this.#page.goto(url);
  }

  async tap(target) {
    await this.waitFor(target);
    this.steps.push(TAP_SECONDS);
    await target.tap();
  }

  async type(words) {
    this.steps.push(KEY_SECONDS * words.length);
    await this.#page.keyboard.type(words);
    this.#actedAt = Date.now();
  }

  async waitFor(target) {
    await target.waitFor();
    this.#waitedMs += Date.now() - this.#actedAt;
    this.#actedAt = Date.now();
  }
}

scenario('from the code on a card to an accepted bid a guest needs five taps and their name',
  async (dashboard, gavel) => {
    const { page } = dashboard;
    await operator.createAuction({ name: 'Dinner for two', starting_bid: 80 });
    const [{ number, link }] = await operator.makeCards(1, 500);
    const secret = link.split('/').pop();
    await page.goto('about:blank'); // a change after "#" alone would not load the page
    const guest = new Stopwatch(page);
    await guest.open(`${gavel.dashboardUrl}#/in/${secret}`);
    const name = dashboard.joinForm.getByRole('textbox');
    await guest.tap(name); // some phones show no keyboard before
    await guest.type('Ann Archer');
    await eventually(async () => assert.equal(new URL(page.url()).hash, '#/in'));
    assert.ok(!(await placesOf(page)).includes(secret));
    await expectCount(name, 1);
    await guest.tap(button(dashboard.joinForm, 'Join'));
    await guest.tap(dashboard.card('Dinner for two').getByRole('link'));
    await guest.tap(dashboard.bidButtons.first());
    await guest.waitFor(dashboard.standing);
    await expectText(dashboard.standing, 'You lead at $81.');
    noteFigure('from the code on a card to the first bid of a guest', guest.seconds, 's', 15);
    await dashboard.unfold();
    await expectText(dashboard.bids, new RegExp(`^Ann Archer #${number}`));
    await expectText(account(dashboard),
      new RegExp(`^Ann Archer\\s+#${number}\\s+\\$419\\.00 left$`));
    assert.ok(!(await placesOf(page)).includes(secret));
  }, { contextOptions: { viewport: PHONE, hasTouch: true } });

scenario('a link works once, and only the button uses it', async (dashboard) => {
  const [{ link }] = await operator.makeCards(1);
  const { hash } = new URL(link);
  await dashboard.go(hash);
  await expectCount(dashboard.joinForm, 1);
  await dashboard.page.reload();
  await expectText(dashboard.page.getByRole('main'), /To bid, you need a link of your own\./);
  await join(dashboard, link, 'Ann');
  // The guest scans the card again, to return to the auctions.
  await dashboard.go(hash);
  await expectText(dashboard.page.getByRole('main'), /You are signed in as Ann\./);
  await dashboard.page.getByRole('link', { name: 'Continue' }).click();
  await expectCount(dashboard.page.locator('#auctions-title:visible'), 1);
  await withAnother(dashboard, async (other) => {
    await other.go(hash);
    await expectText(other.page.getByRole('main'), SPENT);
    await expectCount(other.joinForm, 0);
    // Without the check the form is shown, and the server refuses it.
    await other.page.route('**/sign_in/check', (route) => route.abort(), { times: 1 });
    await other.go(hash);
    await other.joinForm.getByLabel('Your name').fill('Bob');
    await button(other.joinForm, 'Join').click();
    await expectText(other.page.getByRole('main'), SPENT);
  });
});

scenario('another browser shows her secret bids, and confirms no amount that it does not know',
  async (dashboard) => {
    const lot = (name, rules) => operator.createAuction({ name, starting_bid: 5, ...rules });
    const clock = await lot('Clock', { proxy: true, increments: 1 });
    const box = await lot('Box', { format: 'vickrey' });
    const name = await joinAs(dashboard, 'bidder', 'Ann');
    await dashboard.go(`#/auctions/${clock.id}`);
    await dashboard.typeBid('20', 'Your maximum');
    await expectText(dashboard.standing, 'You lead at $5, your maximum is $20.');
    await dashboard.go(`#/auctions/${box.id}`);
    await dashboard.typeBid('18');
    await expectText(dashboard.standing, 'Your bid of $18 is in, hidden until the end.');
    const { link } = await operator.request('POST', '/api/links', { account: Number(name.slice(1)) });
    await withAnother(dashboard, async (other) => {
      await other.go(new URL(link).hash);
      await button(other.joinForm, 'Join').click();
      await expectText(account(other), /^Ann/);
      await other.go('#/mine');
      await expectText(other.page.getByRole('main'),
        /Clock[\s\S]*Your maximum stands[\s\S]*Your sealed bids[\s\S]*Box/);
      await other.go(`#/auctions/${box.id}`);
      await expectText(other.standing, 'Your bid is in, hidden until the end.');
      await other.typeBid('12');
      await expectText(other.bidStatus, /^Your higher bid stands/);
      await expectText(other.standing, 'Your bid is in, hidden until the end.');
      await other.go(`#/auctions/${clock.id}`);
      await other.typeBid('15', 'Your maximum');
      await expectText(other.bidStatus, /^Your higher maximum stands/);
      await expectText(other.standing, /^You lead at \$5\. Your maximum stands/);
      await other.inspect('a maximum from another browser');
      await other.typeBid('24', 'Your maximum');
      await expectText(other.bidStatus, /\$24/);
    });
    await dashboard.go(`#/auctions/${clock.id}`);
    await expectText(dashboard.standing, /^You lead at \$5\. Your maximum stands/);
  });

scenario('a second device joins by a code, with the name, the watch list and the maximums',
  async (dashboard) => {
    const { page } = dashboard;
    const bike = await operator.createAuction({
      name: 'Bike', starting_bid: 5, proxy: true, increments: 1,
    });
    const kite = await operator.createAuction({ name: 'Kite', starting_bid: 5 });
    const name = await joinAs(dashboard, 'bidder', 'Dora');
    await dashboard.go(`#/auctions/${bike.id}`);
    await dashboard.typeBid('12.5', 'Your maximum');
    await expectText(dashboard.sale, /your maximum is \$12\.50/);
    // More marks than fit, of which the oldest is for an open lot.
    await page.evaluate((first) => {
      const ids = [first, ...Array.from({ length: 300 }, (_, i) => String(9_000 + i))];
      localStorage.setItem('gavel.watched', JSON.stringify({ log: null, ids }));
    }, kite.id);
    await page.reload();
    await expectText(dashboard.connection, 'Live');
    await dashboard.go('#/account');
    await button(page, 'Show a code').click();
    await expectText(page.getByRole('main'), /Not all of your watch list/);
    await dashboard.inspect('the code for another device');
    const link = await scan(dashboard, page.locator('.device-code svg'));
    await withAnother(dashboard, async (other) => {
      await other.go(new URL(link).hash);
      await button(other.joinForm, 'Join').click();
      await expectText(account(other), new RegExp(`^Dora\\s+${name}`));
      await expectText(other.card('Kite'), /Watching/);
      assert.doesNotMatch(await placesOf(other.page), /device=/);
      await other.go(`#/auctions/${bike.id}`);
      await expectText(other.sale, /your maximum is \$12\.50/);

      const taken = [];
      const watchList = { has: () => false, toggle: (id) => taken.push(id) };
      for (const state of ['1~<b>', '2~3b_-5-1', '4~5b_1e9-1', `${'6~'.repeat(600)}6`, '', '7']) {
        takeOver(state, { watchList });
      }
      assert.deepEqual(taken, ['7']);
    });
  }, { contextOptions: { viewport: PHONE, deviceScaleFactor: 2 } });

scenario('strangers see numbers and a way to sign in, accounts see names', async (dashboard) => {
  const { id } = await operator.createAuction({ name: 'Lisbon', starting_bid: 5 });
  const ann = await operator.invite('Ann', 100);
  await ann.placeBid(id, 20);
  await dashboard.go(`#/auctions/${id}`);
  await expectText(dashboard.leader, `by #${ann.number} · 1 bid`);
  await expectCount(dashboard.bidButtons, 0);
  await expectEqual(() => sections(dashboard), ['auctions', 'history']);
  await dashboard.sale.getByRole('link', { name: 'Sign in to bid' }).click();
  await expectText(dashboard.page.getByRole('main'), /Scan the code on your sign-in slip\./);

  await joinAs(dashboard, 'bidder', 'Ben');
  const name = `Ann #${ann.number}`;
  await dashboard.go(`#/auctions/${id}`);
  await expectText(dashboard.leader, `by ${name} · 1 bid`);
  await expectText(dashboard.bids.first(), new RegExp(`^${name}`));
});

scenario('markup in a name is shown as text', async (dashboard) => {
  const { id } = await operator.createAuction({ name: 'Marked', starting_bid: 5 });
  const name = '<img src=x onerror="window.pwned = 1">';
  const guest = await operator.invite(name, 100);
  await guest.placeBid(id, 20);
  await joinAs(dashboard, 'operator', 'Oskar');
  await dashboard.go(`#/auctions/${id}`);
  await expectText(dashboard.leader, `by ${name} #${guest.number} · 1 bid`);
  await dashboard.go('#/operators/people');
  await expectCount(person(dashboard, name), 1);
  assert.equal(await dashboard.page.evaluate(
    () => window.pwned ?? document.querySelectorAll('img[src="x"]').length), 0);
});

scenario('a refused bid has a reason beside its field', async (dashboard) => {
  const { id } = await operator.createAuction({ name: 'Portrait', starting_bid: 5 });
  const number = await joinAs(dashboard, 'bidder', 'Ann', 100);
  await dashboard.go(`#/auctions/${id}`);
  await dashboard.typeBid('100.5');
  await expectText(dashboard.bidStatus,
    'This is above your limit: $100.00 is left. The desk can raise your limit.');
  await expectAttribute(dashboard.sale.getByLabel('Amount'), 'aria-invalid', 'true');
  await dashboard.typeBid('60');
  await expectText(dashboard.standing, 'You lead at $60.');
  await expectText(account(dashboard), /\$40\.00 left$/);
  // What was bid is free again after a higher bid.
  await (await operator.invite('Ben', null)).placeBid(id, 70);
  await expectText(account(dashboard), /\$100\.00 left$/);

  const path = `/api/accounts/${number.slice(1)}`;
  // The page asks for its account now and then, and would hide the form after the suspension.
  await dashboard.page.route('**/bid', async (route) => {
    await operator.request('PATCH', path, { state: 'suspended' });
    await route.continue();
  }, { times: 1 });
  await dashboard.typeBid('80');
  await expectText(dashboard.bidStatus,
    'You are no longer signed in. Choose “Sign in” at the top of the page.');
  await expectText(account(dashboard), 'Sign in');
});

scenario('users can change their names and sign out, here or everywhere', async (dashboard) => {
  const { page } = dashboard;
  const [{ number, link }] = await operator.makeCards(1);
  await join(dashboard, link, 'An');
  await account(dashboard).click();
  await page.getByRole('textbox', { name: 'Your name' }).fill('Ann');
  await button(page, 'Save').click();
  await expectText(account(dashboard), /^Ann\s/);

  const signOut = async (tab, name) => {
    await tab.go('#/account');
    await button(tab.page, name).click();
    await expectText(tab.dialog, /To come back, you need/);
    await button(tab.dialog, 'Sign out').click();
    await expectText(account(tab), 'Sign in');
  };
  const tab = await dashboard.openTab('#/auctions');
  await signOut(tab, 'Sign out');
  await expectText(account(dashboard), 'Sign in'); // in the other tab of this browser

  const newLink = async () => (
    await operator.request('POST', '/api/links', { account: number })).link;
  await join(dashboard, await newLink(), 'Ann');
  await withAnother(dashboard, async (other) => {
    await join(other, await newLink(), 'Ann');
    await signOut(dashboard, 'Sign out everywhere');
    await other.page.reload();
    await expectText(account(other), 'Sign in');
  });
});

scenario('a token is shown once, and works until it is revoked', async (dashboard, gavel) => {
  const { page } = dashboard;
  const number = await joinAs(dashboard, 'bidder', 'Ann');
  const owner = async (token) => {
    const response = await fetch(`${gavel.gatewayUrl}/api/accounts?numbers=${number.slice(1)}`, {
      headers: { Authorization: `Bearer ${token}` },
    });
    return response.ok ? (await response.json()).accounts[0].name : response.status;
  };
  await dashboard.go('#/account');
  await dashboard.unfold();
  await button(page, 'New token').click();
  await expectText(page.locator('.new-token code'), /^gavel_/);
  const token = await page.locator('.new-token code').innerText();
  assert.equal(await owner(token), 'Ann');
  await dashboard.page.reload();
  await dashboard.unfold();
  const revoke = page.getByRole('button', { name: /^Revoke/ });
  await expectCount(revoke, 1);
  assert.ok(!(await page.content()).includes(token));
  await revoke.click();
  await expectCount(revoke, 0);
  assert.equal(await owner(token), 401);
});

// ---- Roles -----------------------------------------------------------------------

scenario('sellers sell and close their own auctions, and cannot bid on them',
  async (dashboard) => {
    const others = await operator.createAuction({ name: 'Of another', starting_bid: 5 });
    const number = await joinAs(dashboard, 'seller', 'Sue');
    await expectEqual(() => sections(dashboard), ['auctions', 'mine', 'sell', 'history']);
    await dashboard.go('#/sell');
    await expectCount(dashboard.createForm, 1);
    await expectCount(dashboard.bulkForm.filter({ visible: true }), 0);
    await dashboard.sell({ name: 'Of Sue', startingBid: '5' });
    await expectText(dashboard.sale.locator('.form-hint'), 'You sell this lot, so you cannot bid.');
    await expectCount(dashboard.bidButtons, 0);
    await expectText(dashboard.sale.locator('.seller-panel'), /Nobody has bid yet/);

    await withAnother(dashboard, async (other) => {
      const ann = await joinAs(other, 'bidder', 'Ann');
      await other.go(`#/auctions/${dashboard.page.url().split('/').pop()}`);
      await other.unfold();
      await expectText(other.rules, new RegExp(`Sold by Sue ${number}, who cannot bid\\.`));
      await expectCount(button(other.sale, 'Close the lot'), 0);
      await other.typeBid('9');
      await expectText(dashboard.sale.locator('.seller-panel'), new RegExp(
        `Ann ${ann} leads\\. If you closed the lot now, it would be sold for \\$9\\.00\\.`));
      await dashboard.close();
      await expectText(other.standing, 'You won: pay $9 at the desk.');
    });
    await dashboard.go('#/mine');
    await expectText(dashboard.page.locator('[data-kind="selling"] .card-name'), 'Of Sue');
    await dashboard.go(`#/auctions/${others.id}`);
    await expectText(dashboard.price, '$5.00');
    await expectCount(button(dashboard.sale, 'Close the lot'), 0);
  });

scenario('each role can open only its own pages', async (dashboard) => {
  const refused = async (...views) => {
    for (const view of views) {
      await dashboard.go(`#/${view}`);
      await expectText(dashboard.page.getByRole('main'), /This account may not open this page/);
    }
  };
  await joinAs(dashboard, 'bidder', 'Ann');
  await expectEqual(() => sections(dashboard), ['auctions', 'mine', 'history']);
  await refused('sell', 'operators', 'operators/people', 'operators/cards', 'operators/poster',
    'operators/audit');
  await withAnother(dashboard, async (other) => {
    await joinAs(other, 'auditor', 'Ada');
    const pages = other.page.getByRole('navigation', { name: 'Operators' }).getByRole('link');
    await expectText(pages, 'Status\nAudit log');
    await other.openPage('The guests’ view');
    await eventually(async () => (
      assert.deepEqual(await sections(other), ['auctions', 'history', 'operators'])));
    await expectCount(other.page.locator('.bid-form:visible'), 0);
  });
});

// ---- Operators -------------------------------------------------------------------

scenario('operators enter and retract bids for guests', async (dashboard) => {
  const ann = await operator.invite('Ann', 100);
  const ben = await operator.invite('Ben', 100);
  await joinAs(dashboard, 'operator', 'Oskar');
  await dashboard.sell({ name: 'Called out', startingBid: '5', options: (form) => (
    form.getByLabel('Operators can retract bids').check()) });
  const { sale } = dashboard;
  const bidFor = async (guest, amount) => {
    await sale.getByLabel('Guest’s number').fill(String(guest));
    await dashboard.typeBid(amount);
  };
  // Operators may enter bids on their own auctions, too, but not their own bids.
  await expectText(sale.locator('.form-hint'), 'You sell this lot, but you can bid for a guest.');
  await sale.getByLabel('Guest’s number').fill(`${ann.number}`);
  await expectText(sale.locator('.form-hint'), `For Ann #${ann.number}.`);
  await bidFor(ann.number, '60');
  await expectText(dashboard.bidStatus, `Accepted. Ann #${ann.number} leads at $60.`);
  await expectText(dashboard.leader, `by Ann #${ann.number} · 1 bid`);
  await bidFor(`#${ben.number}`, '101');
  await expectText(dashboard.bidStatus, `This exceeds the limit of Ben #${ben.number}.`);
  await bidFor('Ben', '70');
  await expectText(dashboard.bidStatus, 'Write the guest’s number, like 42.');
  await bidFor(ben.number, '70');
  await expectText(dashboard.leader, `by Ben #${ben.number} · 2 bids`);

  await button(sale, 'Retract bids').click();
  await expectText(dashboard.dialog, /Everybody sees it\./);
  await expectValue(dashboard.dialog.getByLabel('Bidder'), `#${ben.number}`);
  await button(dashboard.dialog, 'Retract bids').click();
  await expectText(dashboard.price, '$60.00');
  await expectText(dashboard.bids.first(),
    new RegExp(`^Bids of Ben #${ben.number} retracted; Ann #${ann.number} leads`));
  await expectText(dashboard.leader, `by Ann #${ann.number} · 1 bid`);
});

scenario('operators change limits, suspend, delete and give out new links', async (dashboard) => {
  const { page, dialog } = dashboard;
  const search = page.getByRole('searchbox', { name: 'Search', exact: true });
  const guest = await operator.invite('Philippa', 100);
  await joinAs(dashboard, 'operator', 'Oskar');
  await dashboard.go('#/operators/people');
  await search.fill(`#${guest.number}`);
  await expectText(page.getByRole('status').filter({ hasText: 'account' }), '1 account');
  await search.fill('philip');
  const row = person(dashboard, 'Philippa');
  await expectText(row, /Bidder\s+\d+\s+–\s+\$100\.00\s+\$0\.00$/);

  await row.getByRole('button').click();
  await dialog.getByLabel('Limit').fill('much');
  await button(dialog, 'Save').click();
  await expectText(dialog.locator('.field-problem'), /^Write the amount in digits/);
  await dialog.getByLabel('Limit').fill('250');
  await dialog.getByLabel('Role').selectOption('Seller');
  await button(dialog, 'Save').click();
  await expectText(dashboard.statusOf(dialog), 'Saved.');
  await button(dialog, 'Suspend').click();
  await expectCount(button(dialog, 'Activate'), 1);
  await expectText(dashboard.statusOf(dialog), 'Saved.');
  await button(dialog, 'New link').click();
  const link = await dialog.locator('.new-link p').innerText();
  await dashboard.inspect('a person with a new link');
  await button(dialog, 'Close').click();
  await expectText(row, /^Philippa Suspended\s+Seller\s+\d+\s+–\s+\$250\.00/);

  await withAnother(dashboard, (other) => join(other, link, 'Philippa'));
  await operator.request('PATCH', `/api/accounts/${guest.number}`, { name: 'Pippa' });
  await search.fill('pippa'); // the list is read again from time to time
  await person(dashboard, 'Pippa').getByRole('button').click();
  await button(dialog, 'Delete').click();
  await expectText(dialog.last(), /The name is erased/);
  await button(dialog.last(), 'Delete').click();
  await expectCount(dialog, 0);
  await search.fill(`#${guest.number}`);
  await expectText(person(dashboard, `#${guest.number}`), /Deleted/);
});

// Returns the text in a QR code on the page.
async function scan(dashboard, code) {
  const library = createRequire(import.meta.url).resolve('jsqr');
  const picture = `data:image/png;base64,${(await code.screenshot()).toString('base64')}`;
  const reader = await dashboard.page.context().newPage();
  await reader.evaluate(await readFile(library, 'utf8'));
  const text = await reader.evaluate(async (src) => {
    const image = Object.assign(new Image(), { src });
    await image.decode();
    const canvas = Object.assign(document.createElement('canvas'), {
      width: image.width, height: image.height,
    }).getContext('2d');
    canvas.drawImage(image, 0, 0);
    const { data, width, height } = canvas.getImageData(0, 0, image.width, image.height);
    return window.jsQR(data, width, height)?.data ?? null;
  }, picture);
  await reader.close();
  return text;
}

scenario('cards are printed alone, ten on a page, and their codes lead to the links',
  async (dashboard) => {
    const { page } = dashboard;
    await joinAs(dashboard, 'operator', 'Oskar');
    await dashboard.go('#/operators/cards');
    await page.getByLabel('Number of slips').fill('0');
    await button(page, 'Make slips').click();
    await expectText(page.locator('.cards-form .field-problem').first(),
      'Write a number from 1 to 500.');
    await page.getByLabel('Number of slips').fill('12');
    await page.getByLabel('Limit').fill('250');
    await button(page, 'Make slips').click();
    const cards = page.getByRole('list', { name: 'Sign-in slips' }).getByRole('listitem');
    await expectCount(cards, 12);
    await expectText(cards.first(),
      /^#\d+\s+Scan the code, .*\$250\.00\. Scan it by [^\n]+\.\s+http:\S+\/#\/in\/\S+$/);
    const link = await cards.first().locator('.guest-card-link').innerText();

    await page.emulateMedia({ media: 'print' });
    await expectCount(page.locator('header, nav, form').filter({ visible: true }), 0);
    const pages = (await page.pdf({ format: 'A4' })).toString('latin1').match(/\/Type \/Page\b/g);
    assert.equal(pages.length, 2);
    await expectEqual(() => scan(dashboard, cards.first().getByRole('img')), link);
    await page.emulateMedia({ media: 'screen' });
    await withAnother(dashboard, (other) => join(other, link, 'Ann'));
  }, { media: { colorScheme: 'dark' } });

scenario('a poster lets many guests join, until it is revoked', async (dashboard) => {
  const { page } = dashboard;
  await joinAs(dashboard, 'operator', 'Oskar');
  await dashboard.go('#/operators/poster');
  const make = button(page, 'Make a poster');
  await page.getByLabel('Number of guests').fill('10001');
  await make.click();
  await expectText(page.locator('.cards-form .field-problem').first(),
    'Write a number from 1 to 10,000.');
  await page.getByLabel('Number of guests').fill('3');
  await page.getByLabel('Limit', { exact: true }).fill('20');
  await make.click();
  const poster = page.locator('.poster');
  await expectText(poster, /^Scan to bid\s+Write your name, .*\$20\.00\.\s+http:\S+\/#\/in\/\S+$/);
  // The server's address in this test is one that phones cannot reach.
  await expectText(page.locator('.print-panel .note'), /choose an address under Setup/);
  const link = await poster.locator('.guest-card-link').innerText();

  await page.emulateMedia({ media: 'print' });
  const pages = (await page.pdf({ format: 'A4' })).toString('latin1').match(/\/Type \/Page\b/g);
  assert.equal(pages.length, 1);
  await expectEqual(() => scan(dashboard, poster.getByRole('img')), link);
  await page.emulateMedia({ media: 'screen' });

  for (const name of ['Ann', 'Ben']) {
    await withAnother(dashboard, async (other) => {
      await join(other, link, name);
      await expectText(account(other), /\$20\.00 left$/);
    });
  }
  await dashboard.go('#/operators/people');
  await dashboard.go('#/operators/poster');
  const revoke = page.getByRole('button', { name: /^Revoke: Bidder, limit \$20\.00: works once/ });
  await revoke.click();
  await expectCount(revoke, 0);
  await withAnother(dashboard, async (other) => {
    await other.go(new URL(link).hash);
    await expectText(other.page.getByRole('main'), SPENT);
    await expectCount(other.joinForm, 0);
  });
}, { media: { colorScheme: 'dark' } });

scenario('the audit log can be filtered and read page by page', async (dashboard) => {
  const { page } = dashboard;
  const { id } = await operator.createAuction({ name: 'Watched', starting_bid: 5 });
  const ann = await operator.invite('Ann', 10);
  await assert.rejects(ann.request('POST', `/api/auctions/${id}/close`, {}), /403/);
  for (const { number } of await operator.makeCards(60)) {
    await operator.request('PATCH', `/api/accounts/${number}`, { limit: 5 });
  }
  const ada = (await joinAs(dashboard, 'auditor', 'Ada')).slice(1);
  await eventually(async () => { // the log is written with a delay, and in order
    const { rows } = await operator.request('GET', `/api/audit?account=${ada}`);
    assert.ok(rows.some(({ target }) => target === '/api/sign_in'));
  });
  await page.getByRole('link', { name: 'Audit log' }).click();
  const rows = page.getByRole('table', { name: 'Audit log' }).locator('tbody tr');
  await expectText(rows.first(), new RegExp(`Ada #${ada}`));
  await expectCount(rows, 50);
  await button(page, 'Older').click();
  await eventually(async () => assert.ok(await rows.count() > 60));
  await page.getByLabel('Account').fill(`#${ann.number}`);
  await page.getByLabel('Show').selectOption('Refusals');
  await expectCount(rows, 1);
  await expectText(rows, new RegExp(`Ann #${ann.number}\\s+Close lot ${id}\\s+403`));
  await page.reload();
  await expectCount(rows, 1);
});

scenario('every page for accounts fits a phone', async (dashboard) => {
  const { page } = dashboard;
  await joinAs(dashboard, 'operator', 'O'.repeat(60));
  await operator.invite('W'.repeat(200), 1e11);
  for (const view of ['account', 'in', 'operators/people', 'operators/cards', 'operators/poster',
    'operators/audit']) {
    await dashboard.go(`#/${view}`);
    await expectCount(page.locator('main h2:visible'), 1);
    if (view === 'operators/people') await expectCount(person(dashboard, 'WWW'), 1);
    for (const width of [360, 640]) {
      await page.setViewportSize({ width, height: 740 });
      await dashboard.expectToFit(view);
    }
  }
});

// These are last, because a sale changes the pages of the house.
scenario('no bid is sent under fees that were raised unseen', async (dashboard) => {
  const { sale } = await operator.request('POST', '/api/sales',
    { name: 'Fees', currency: 'USD', fees: { premium: [{ percent: 10 }] } });
  const lot = await operator.createAuction({ sale_id: sale.id, name: 'Rug', starting_bid: 10 });
  await operator.request('POST', `/api/sales/${sale.id}/open`, {});
  await joinAs(dashboard, 'bidder', 'Fay');
  await dashboard.go(`#/auctions/${lot.id}`);
  await expectText(dashboard.sale, /with premium/);
  await dashboard.sale.getByRole('button', { name: /^(Other amount|Set a maximum)/ }).click();
  await dashboard.sale.locator('.bid-form [name="amount"]').fill('5000');
  await dashboard.sale.locator('.bid-form .button:not([type])').click();
  await operator.request('PATCH', `/api/sales/${sale.id}`, { fees: { premium: [{ percent: 50 }] } });
  await dashboard.dialog.getByRole('button', { name: /anyway$/ }).click();
  await expectText(dashboard.bidStatus, /^The fees have changed/);
  assert.deepEqual((await operator.request('GET', `/api/auctions/${lot.id}`)).auction.bids, []);
});

scenario('a page learns of fees that rose before the first bid of another', async (dashboard) => {
  const { sale } = await operator.request('POST', '/api/sales',
    { name: 'More fees', currency: 'USD', fees: { premium: [{ percent: 10 }] } });
  const lot = await operator.createAuction({ sale_id: sale.id, name: 'Mat', starting_bid: 10 });
  await operator.request('POST', `/api/sales/${sale.id}/open`, {});
  await joinAs(dashboard, 'bidder', 'Gus');
  await dashboard.go(`#/auctions/${lot.id}`);
  await expectText(dashboard.sale, /with premium/);
  await dashboard.untilIdle();
  await operator.request('PATCH', `/api/sales/${sale.id}`, { fees: { premium: [{ percent: 50 }] } });
  await (await operator.invite('Hal', null)).placeBid(lot.id, 100);
  await expectText(dashboard.sale, /\$1[5-9]\d(\.\d\d)? with premium/);
});

scenario('a visitor who signs in gets her unlisted sales', async (dashboard) => {
  const { sale } = await operator.request('POST', '/api/sales',
    { name: 'Quiet', currency: 'USD', listed: false });
  const [{ number, link }] = await operator.makeCards(1, null, 'bidder');
  await operator.request('PATCH', `/api/sales/${sale.id}/guests`, { guests: [{ account: number }] });
  await dashboard.untilIdle();
  // The page now starts with the stored identity of a visitor, so it sees the sign-in as a change.
  await dashboard.page.reload();
  await dashboard.untilIdle();
  const listed = [];
  await dashboard.page.route(/api\/sales\?/, async (route) => {
    const response = await route.fetch();
    listed.push(...(await response.json()).sales.map(({ name }) => name));
    await route.fulfill({ response });
  });
  await join(dashboard, link, 'Ida');
  await eventually(() => assert.ok(listed.includes('Quiet')));
});
