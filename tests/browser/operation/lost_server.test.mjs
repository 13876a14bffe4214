// A server is lost in the middle of a sale. A new installation finishes that sale with nothing but
// the recovery sheet, the mail password and Stripe's key.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdir, rm } from 'node:fs/promises';
import { test } from 'node:test';

import { eventually, expectCount, expectText, SLOWNESS } from '../harness/expect.mjs';
import { countPages } from '../harness/inspection.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';
import { startFakeStripe } from '../servers/fake_stripe.mjs';
import { MailServer } from '../servers/mail_server.mjs';
import { startS3Server } from '../servers/s3_server.mjs';

const LONG_MS = 60_000 * SLOWNESS;
// The lamp is open in the last copy, and its end passes while there is no server.
const LAMP_SECONDS = 900;
const GUESTS = ['Ann', 'Ben', 'Cai', 'Dee'];
const PART = '.setup-part';
const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

const emailOf = (name) => `${name.toLowerCase()}@example.org`;

async function openSetupLink(room) {
  const owner = await room.visit('Olga', null, new URL(room.server.command('link', '--setup')).hash);
  await owner.join('Olga');
  return owner;
}

async function testAndSave(owner, fields, result) {
  await owner.fill(fields);
  await owner.type('\n');
  await expectText(owner.part(`${PART} .form-status`), result, LONG_MS);
}

// Returns the settings as they stand on the paper.
async function printSheet(owner) {
  await owner.press('Make the recovery sheet');
  await owner.press('Print');
  await owner.page.emulateMedia({ media: 'print' });
  const text = await owner.page.locator('body').innerText();
  await owner.page.emulateMedia({ media: null });
  assert.match(text, /^Gavel recovery sheet.*gavel restore --off-site/s);
  return Object.fromEntries([...text.matchAll(/^(BACKUP_\w+)\n(.+)$/gm)].map((one) => one.slice(1)));
}

async function saveSheet(owner, sheet, result) {
  await owner.press('I have the sheet');
  await testAndSave(owner, { typed_back: sheet.BACKUP_PASSWORD.slice(-9) }, result);
}

// Answers the command's questions from the sheet, which must have them in the same order.
async function restoreInTerminal(server, sheet) {
  const terminal = server.inTerminal('restore', '--off-site');
  let output = '';
  terminal.stdout.on('data', (chunk) => { output += chunk; });
  try {
    const ended = once(terminal, 'close');
    for (const [name, value] of Object.entries(sheet)) {
      await eventually(() => assert.match(output, new RegExp(`${name}.*$`)));
      terminal.stdin.write(`${value}\n`);
    }
    await eventually(() => assert.notEqual(terminal.exitCode, null, output), LONG_MS);
    assert.equal((await ended)[0], 0, output);
  } finally {
    terminal.kill();
  }
}

test('a new server finishes the sale of a lost one', async (t) => {
  const storage = await startS3Server();
  if (storage === null) {
    t.skip('SeaweedFS is not installed');
    return;
  }
  const [stripe, mails] = [await startFakeStripe(), await MailServer.launch()];
  const room = await GalaRoom.open(t, browser(), 'en-GB',
    { STRIPE_URL: stripe.url, STRIPE_TEST_SALES: '1', SSL_CERT_FILE: storage.certificate },
    { movableClock: true })
    .finally(() => t.after(() => Promise.all([storage, stripe, mails].map((one) => one.close()))));
  const { server, operator } = room;
  const path = `/api/sales/${room.sale.id}`;
  const checkout = `#/operators/sales/${room.sale.id}/checkout`;
  const keys = {
    key_id: storage.settings.BACKUP_ACCESS_KEY_ID,
    secret_key: storage.settings.BACKUP_SECRET_ACCESS_KEY,
  };
  let owner = await openSetupLink(room);
  let sheet, vase, lamp, phone, lostNumbers, mailsBefore;
  const guests = {};

  // Each step needs the previous ones, so the first failure ends the test.
  const step = async (name, work) => {
    let hasPassed = false;
    await t.test(name, () => work().then(() => { hasPassed = true; }));
    assert.ok(hasPassed, server.output);
  };
  const enterMail = () => testAndSave(owner, {
    host: '127.0.0.1', port: new URL(mails.url).port, user: 'house', password: 'of the mailbox',
    from: 'auction@example.org',
  }, /Check that the test mail/);
  const enterStripe = () => testAndSave(owner, { key: stripe.key }, /Stripe accepts the key/);
  const invite = async (name) => {
    guests[name] = await operator.invite(name, null);
    await operator.request('PUT', `/api/accounts/${guests[name].number}/email`,
      { email: emailOf(name) });
  };
  const billOf = (name) => `invoices/${guests[name].number}`;
  const invoiceOf = async (name) => (await room.api('GET', billOf(name))).invoice;
  const buyByCard = async (name, item, fields) => {
    const { url } = await guests[name].request('POST', `${path}/items/${item}/orders`,
      { ...fields, pay_now: true });
    stripe.pay(url);
    await eventually(async () => {
      const { invoice } = await room.api('POST', `${billOf(name)}/checkout/check`, {});
      assert.ok(invoice.payments.some((one) => one.provider_id === stripe.session(url).payment_intent));
    });
  };
  const issuedNumbers = async () => (await room.api('GET', 'invoices')).invoices.flatMap((one) => [
    ...one.documents.map(({ number }) => `invoice ${number}`),
    ...(one.gift_receipts ?? []).map(({ number }) => `receipt ${number}`),
  ]);
  const subjectsOf = (name) => mails.subjects(emailOf(name));
  const newSubjectsOf = (name) => subjectsOf(name).slice(mailsBefore[name]);
  const untilCopied = async () => {
    const since = server.now();
    await operator.request('POST', '/api/setup/backup', {});
    await eventually(async () => {
      const { off_site: copy } = await operator.request('GET', '/api/setup');
      // Until the requested copy ends, the other fields can describe one from the same second.
      assert.ok(!copy.is_running, JSON.stringify(copy));
      assert.ok(copy.last_good_at >= Math.floor(since) && copy.uncopied_seconds === 0,
        JSON.stringify(copy));
    }, LONG_MS);
  };

  await step('the copy is saved only with a sheet and with keys that work', async () => {
    await owner.follow('Keep backups in another place');
    await owner.fill({ endpoint: 'http://127.0.0.1', bucket: 'my bucket' });
    await owner.type('\n');
    await owner.shows(PART, 'no copy away', 'always uses HTTPS', 'bucket’s name', 'Fill in');
    await owner.inspect('off-site-form');
    await owner.fill({
      endpoint: storage.endpoint, region: storage.settings.BACKUP_REGION, bucket: storage.bucket,
      ...keys, secret_key: 'mistyped',
    });
    const first = await printSheet(owner);
    await owner.press('I have the sheet');
    await owner.type('0000-0000\n');
    await owner.shows(PART, 'not the end of the password');
    await testAndSave(owner, { typed_back: first.BACKUP_PASSWORD.slice(-9) }, /refuses these keys/);
    await owner.inspect('off-site-check');
    await owner.press('Back to the storage');
    await owner.fill(keys);
    sheet = await printSheet(owner);
    assert.deepEqual(sheet, { ...storage.settings, BACKUP_PASSWORD: first.BACKUP_PASSWORD });
    assert.match(sheet.BACKUP_PASSWORD, /^([a-z2-9]{4}-){5}[a-z2-9]{4}$/);
    assert.equal(await countPages(owner, 'recovery-sheet'), 1);
    await owner.inspect('off-site-sheet');
    await saveSheet(owner, sheet, /The storage works/);
    assert.ok(!(await owner.page.content()).includes(sheet.BACKUP_PASSWORD));
  });

  let copiedNumbers;
  await step('the first part of the sale is copied', async () => {
    await owner.follow('Mail');
    await enterMail();
    await owner.follow('Card payments');
    await enterStripe();
    await room.api('POST', 'items', { name: 'Dinner', price: 50, stock: 5, admits: true });
    await room.api('POST', 'items', { name: 'Library', levels: [100] });
    const lot = { sale_id: room.sale.id, starting_bid: 10, increments: 10 };
    vase = await operator.createAuction({ ...lot, name: 'Vase' });
    await room.api('POST', 'open', {});
    for (const name of ['Ann', 'Ben', 'Cai']) await invite(name);
    await guests.Ann.placeBid(vase.id, 20);
    await buyByCard('Ann', 2, { amount: 100 });
    await room.api('POST', `${billOf('Ann')}/issue`, {});
    phone = await room.visit('Eve', 'bidder', `#/sales/${room.sale.id}`);
    lamp = await operator.createAuction(
      { ...lot, name: 'Lamp', closes_at: server.now() + LAMP_SECONDS });
    await operator.request('POST', `/api/auctions/${lamp.id}/bid`,
      { bidder: `#${phone.number}`, amount: 20 });
    await untilCopied();
    server.allowFault(/off-site/, 'the storage is full, so that the rest of the sale is lost');
    await storage.become('full');
    copiedNumbers = await issuedNumbers();
    assert.equal(copiedNumbers.length, 2);
  });

  await step('the sale goes on, and the pages say that it is not copied', async () => {
    await guests.Ben.placeBid(vase.id, 210);
    await operator.request('POST', `/api/auctions/${vase.id}/close`, {});
    await room.api('POST', `${billOf('Ben')}/payments`, { amount: 210, method: 'cash' });
    await room.api('POST', `${billOf('Ben')}/issue`, {});
    await buyByCard('Cai', 1, { quantity: 2 });
    await buyByCard('Cai', 2, { amount: 395 });
    await invite('Dee');
    await buyByCard('Dee', 1, { quantity: 1 });
    lostNumbers = (await issuedNumbers()).filter((one) => !copiedNumbers.includes(one));
    assert.match(lostNumbers.join(), /invoice.*receipt/);
    await operator.request('POST', '/api/setup/backup', {});
    await owner.follow('Off-site copy');
    await expectText(owner.part(PART), /oldest change.*storage is full.*last good copy/s, LONG_MS);
    await owner.inspect('off-site-failure');
    await owner.go('#/operators');
    await owner.shows('.setup-notice', 'The off-site copy is failing');
    await owner.go('#/operators/status');
    await expectText(owner.part('.health-problems'), /off-site copy is failing.*would be lost/s,
      LONG_MS);
    await eventually(
      () => assert.match(mails.texts(emailOf('Cai')).join(), /Gift receipt G/), LONG_MS);
  });

  await step('the sheet restores the house into an empty folder', async () => {
    await owner.page.close();
    await server.end('SIGKILL');
    await rm(server.dataDirectory, { recursive: true, maxRetries: 5 });
    await mkdir(server.dataDirectory, { mode: 0o700 });
    await server.advanceClock(LAMP_SECONDS);
    stripe.clockOffset += LAMP_SECONDS;
    await storage.become('working');
    await restoreInTerminal(server, sheet);
    mailsBefore = Object.fromEntries(GUESTS.map((name) => [name, subjectsOf(name).length]));
    await server.start();
    assert.deepEqual(await issuedNumbers(), copiedNumbers);
  });

  await step('a clerk is warned before she issues a document', async () => {
    const clerk = await room.visit('Cleo', 'clerk', `${checkout}?party=${guests.Ann.number}`);
    assert.equal(clerk.number, guests.Dee.number, 'she has the number of a lost account');
    await clerk.shows('.restore-notice', 'restored from a backup', 'Ask an operator');
    await clerk.chooseMore(room.texts.checkout.replace);
    await clerk.shows('dialog', 'may lack the latest bids', 'Ask an operator');
    await clerk.inspect('restore-clerk');
    await clerk.page.close();
  });

  await step('one page leads through the settings and the payments at Stripe', async () => {
    owner = await openSetupLink(room);
    await owner.follow('Finish the restore');
    await owner.shows('.restore', 'The backup is from', 'which guests cannot open',
      'The mail server', 'Stripe’s secret key', 'no key for Stripe');
    await owner.press('Confirm the restore');
    await owner.shows('dialog', 'paid tickets are not sold again');
    await owner.confirm('Cancel');
    await owner.follow('The mail server and its password');
    await enterMail();
    await owner.follow('Continue with the next step');
    await owner.follow('Stripe’s secret key');
    await enterStripe();
    await owner.follow('Continue with the next step');
    await expectText(owner.part('.restore'), /No setting.*found 3 payments.*1 payment still/s, LONG_MS);
    await owner.shows('.found-payments', '1 × Dinner', 'Cai', '2 × Dinner');
    await expectCount(owner.part('main .button-primary'), 1);
    await owner.inspect('restore');
    await invite('Dee');
    await owner.press('Assign');
    await owner.fill({ bidder: 'Dee' });
    await owner.confirm('Assign');
    assert.equal((await room.api('GET', 'items')).items[0].left, 2);
    assert.deepEqual(await issuedNumbers(), copiedNumbers);
  });

  await step('a guest’s open page says why she waits, and no lot ends', async () => {
    await expectText(owner.part('.restore'), /2 lots are waiting.*1 lot is past its end/s, LONG_MS);
    await expectText(phone.part('.restore-banner'), /restore the auction from a backup/, LONG_MS);
    await expectText(phone.card('Lamp'), /Paused/);
    assert.doesNotMatch((await phone.cards.allInnerTexts()).join(), /Ended|Sold|won/i);
    await phone.inspect('guest-list-waits');
    await phone.go(`#/sales/${room.sale.id}/give`);
    await phone.shows('.item-cards', 'Dinner');
    await expectCount(phone.part('.item-levels button'), 0);
    await phone.go(`#/auctions/${lamp.id}`);
    await phone.shows('.sale', 'Paused', 'wait until the organisers reopen');
    await phone.inspect('guest-lot-waits');
    await assert.rejects(guests.Ann.placeBid(lamp.id, 30), /restore_waiting/);
  });

  await step('the desk repeats a lost result and its payment, under a new number', async () => {
    await operator.request('POST', `/api/auctions/${vase.id}/bid`,
      { bidder: `#${guests.Ben.number}`, amount: 210 });
    await operator.request('POST', `/api/auctions/${vase.id}/close`, {});
    await owner.follow('Open the checkout');
    await owner.fill({ party: 'Ben' });
    await owner.type('\n');
    await owner.shows('.party-panel', 'Ben', '€210.00');
    await owner.part('.payment-form .button-primary').click();
    await owner.shows('.party-panel', 'taken from Ben');
    await owner.follow('Finish the restore');
  });

  await step('no guest gets a mail before the confirmation', async () => {
    await owner.shows('.restore', '2001 for invoices', '1 lot is waiting');
    await owner.fill({ extend_minutes: 'soon' });
    await owner.press('Confirm the restore');
    await owner.shows('.restore', 'Write a number from 0');
    await owner.fill({ extend_minutes: '45' });
    await owner.page.getByLabel('All of the desk’s payments are entered').check();
    await owner.press('Confirm the restore');
    await owner.shows('dialog', '1 lot gets 45 more minutes', 'mails are dropped');
    await owner.inspect('restore-question');
    assert.deepEqual(GUESTS.flatMap(newSubjectsOf), []);
    await owner.confirm('Confirm the restore');
    await owner.shows('.restore', 'The restore is confirmed');
  });

  await step('the sale ends with every bill paid, and no number is used twice', async () => {
    await expectCount(phone.part('.restore-banner'), 0);
    await expectText(phone.part('.sale .time-left'), /^4\d/);
    await guests.Ann.placeBid(lamp.id, 30);
    await expectText(phone.standing, /outbid/i);
    await phone.bidButtons.first().click();
    await expectText(phone.bidStatus, /You lead/);
    await guests.Ann.placeBid(lamp.id, 80);
    await room.api('POST', 'close', {});
    stripe.pay((await eventually(() => room.api('POST', `${billOf('Ann')}/checkout`, {}))).url);
    await room.api('POST', `${billOf('Ann')}/checkout/check`, {});
    await room.api('POST', 'invoices/issue', {});
    await eventually(async () => assert.deepEqual(
      (await Promise.all(GUESTS.map(invoiceOf))).map(({ total, balance }) => [total, balance]),
      [[180, 0], [210, 0], [495, 0], [50, 0]]));
    assert.equal((await invoiceOf('Cai')).gift_receipts.length, 1);
    const numbers = [...lostNumbers, ...await issuedNumbers()];
    assert.deepEqual(numbers, [...new Set(numbers)]);
    await eventually(() => assert.match(newSubjectsOf('Ann').join(), /invoice/i), LONG_MS);
    assert.doesNotMatch(mails.texts(emailOf('Ann')).slice(mailsBefore.Ann).join(), /Vase/);
  });

  await step('the new server continues the copy, and new keys keep its password', async () => {
    await untilCopied();
    await owner.go('#/operators/setup/off_site');
    await owner.shows(PART, 'The last good copy');
    await expectCount(owner.part(`.restore-notice, ${PART} .field-problem`), 0);
    await owner.fill(keys);
    await owner.press('Make the recovery sheet');
    await owner.shows(PART, 'Enter the whole BACKUP_PASSWORD');
    await owner.fill({ copy_password: `x${sheet.BACKUP_PASSWORD}` });
    await saveSheet(owner, await printSheet(owner), /a copy with another password/);
    await owner.press('Back to the storage');
    await owner.press('Turn off');
    await owner.confirm('Turn off');
    await expectText(owner.part(PART), /no copy away.*Saved\.\n/s, LONG_MS);
    await owner.fill({
      endpoint: storage.endpoint, region: sheet.BACKUP_REGION, bucket: storage.bucket,
      copy_password: sheet.BACKUP_PASSWORD,
    });
    assert.deepEqual(await printSheet(owner), sheet);
    await saveSheet(owner, sheet, /The storage works/);
  });
  assert.deepEqual(room.problems, []);
});
