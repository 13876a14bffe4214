// The desk settles one evening that is full of slips, once in each language. With
// PICTURES=folder the test leaves its pages, printed documents and mails there.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { chooseOnLine } from '../harness/checkout_page.mjs';
import { eventually, expectCount, expectEqual, expectText } from '../harness/expect.mjs';
import { chosenLanguages } from '../harness/language_choice.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { textsOf } from '../harness/texts.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess, send } from '../servers/gavel_process.mjs';
import { MailServer } from '../servers/mail_server.mjs';

const PICTURES = process.env.PICTURES;
const HOUSE = { name: 'Hill & Vale', currency: 'EUR', iban: 'DE89370400440532013000' };
const FEES = {
  premium: [{ percent: 10 }], premium_tax_percent: 20,
  commission: [{ percent: 10 }], commission_tax_percent: 20,
};

async function launch() {
  const mails = await MailServer.launch();
  const gavel = await GavelProcess.launch({
    environment: { ACCESS: 'accounts', MAIL_URL: mails.url, RATE_LIMIT_BURST: '1000' },
  }).catch(async (error) => {
    await mails.close();
    throw error;
  });
  return Object.assign(gavel, {
    mails, dispose: () => Promise.all([mails.close(), GavelProcess.prototype.dispose.call(gavel)]),
  });
}

const shown = (locator) => locator.filter({ visible: true });
const plain = (text) => text.replace(/\s+/g, ' ');
const hasAll = (text, parts) => parts.every((part) => plain(text).includes(plain(part)));
const expectWords = (locator, ...parts) => eventually(async () => {
  const text = (await locator.allInnerTexts()).join(' ');
  assert.ok(hasAll(text, parts), `${parts.join(' | ')} in: ${plain(text)}`);
});

// The actions of the person at the desk, and the words of the page in its language.
async function deskOf(dashboard, { mails }, language) {
  const { page, dialog } = dashboard;
  const texts = textsOf(language);
  const fileOf = (name) => join(PICTURES, `${language}-${name}`);
  const press = (name, place = page) => (
    shown(place.getByRole('button', { name, exact: true })).click());
  const fill = async (place, entries) => {
    for (const [name, value] of Object.entries(entries)) {
      const control = shown(place.locator(`[name="${name}"]`));
      if (await control.evaluate((node) => node.matches('select'))) {
        await control.selectOption(value);
      } else await control.fill(String(value));
    }
  };
  const idle = () => expectCount(page.locator('[aria-busy="true"]'), 0);
  const submit = () => dialog.locator('[type="submit"]').click();
  await page.evaluate(() => { window.print = () => {}; });
  return {
    page, dialog, texts, press, fill, submit, fileOf, main: page.getByRole('main'),
    panel: shown(page.locator('.party-panel')), balance: shown(page.locator('.bill-balance')),
    money: new Intl.NumberFormat(language, { style: 'currency', currency: 'EUR' }).format,
    async follow(name) {
      await dashboard.openPage(name);
      await eventually(async () => assert.ok((await page.title()).startsWith(name), name));
    },
    async goUp() {
      await dashboard.openPage(texts.frame.wholeHouse);
      await expectText(shown(page.locator('h2')), texts.staff.title);
    },
    showSidebar: () => dashboard.showSidebar(),
    chooseMore: (name) => dashboard.chooseMore(name),
    download: (name) => dashboard.downloadFromMenu(name),
    async agree(entries = {}) {
      await fill(dialog, entries);
      await submit();
      await expectCount(dialog, 0);
      await idle();
    },
    async enter(kind, lot, bidder, amount) {
      await idle();
      await fill(page, { kind, lot, bidder, amount });
      await press(texts.desk.enter);
    },
    async find(label, party) {
      const search = page.getByRole('textbox', { name: label, exact: true });
      await idle();
      await search.fill(party);
      await search.press('Enter');
    },
    inspect: (name) => dashboard.inspect(name),
    async expectPrinted(name, ...parts) {
      await expectWords(page.locator('.papers'), ...parts);
      await idle();
      await page.emulateMedia({ media: 'print' });
      await expectEqual(() => shown(page.locator('body > *')).evaluateAll((nodes) => (
        nodes.map((node) => node.className))), ['papers']);
      await page.emulateMedia({ media: null });
      if (PICTURES) await page.pdf({ path: fileOf(`${name}.pdf`), format: 'A4' });
    },
    expectMail: (name, ...parts) => eventually(() => {
      const all = mails.texts(`${name}@example.org`);
      assert.ok(all.some((text) => hasAll(text, parts)), `${parts} in: ${all.join('\n')}`);
    }),
  };
}

// Ann consigns the lamp and the rug. She leads the vase and the clock, and Bob the lamp.
async function prepare(gavel, language) {
  const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  const api = (method, path, body) => operator.request(method, `/api/${path}`, body);
  await api('PUT', 'house', { ...HOUSE, language });
  const guests = {};
  for (const [key, name] of Object.entries({ ann: 'Ann Reed', bob: 'Bob O’Hart', cy: 'Cy Moor' })) {
    const email = `${key}@example.org`;
    await send('POST', `${gavel.gatewayUrl}/api/sign_in`, { email },
      { 'Accept-Language': language });
    guests[key] = await Account.join(gavel, await gavel.mails.link(email, 'in', ''), name);
    await api('PATCH', `accounts/${guests[key].number}`, { limit: 1000 });
  }
  const { ann, bob } = guests;
  const { sale } = await api('POST', 'sales', {
    name: 'Gala', currency: 'EUR', fees: FEES, closes_at: Date.now() / 1000 + 3600,
    defaults: { proxy: true, increments: 5 },
  });
  const seller = `#${ann.number}`;
  const lots = {};
  for (const [name, more] of Object.entries({
    Vase: {}, Clock: {}, Lamp: { seller }, Rug: { seller },
    Bike: { buy_now_price: 60, buy_now_policy: 'always' },
  })) {
    lots[name] = await operator.createAuction({
      name, starting_bid: 20, sale_id: sale.id, ...more,
    });
  }
  await api('POST', `sales/${sale.id}/open`, {});
  const { sale: forgotten } = await api('POST', 'sales',
    { name: 'Trial', currency: 'EUR', rehearsal: true });
  await api('POST', `sales/${forgotten.id}/open`, {});
  guests.twin = await operator.invite('Cyril Second', 1000);
  const bidUpTo = (guest, { id }, most) => (
    guest.request('POST', `/api/auctions/${id}/bid`, { max_amount: most }));
  await bidUpTo(ann, lots.Vase, 100);
  await bidUpTo(ann, lots.Clock, 20);
  await bidUpTo(bob, lots.Lamp, 20);
  return { api, sale, lots, bidUpTo, language, ...guests };
}

async function enterResults(desk, { api, lots, bidUpTo, cy, language }) {
  const { texts, dialog, main, money } = desk;
  await desk.follow(texts.desk.title);
  for (const [entry, lot, words] of [
    [['hammer', 2, 'bob', 100], lots.Clock, ['Clock', 'Ann Reed', money(20)]],
    [['bid', 5, 'bob', 60], lots.Bike, ['Bike']],
  ]) {
    await desk.enter(...entry);
    await expectWords(dialog, ...words, texts.correcting.awardEnds);
    await desk.press(texts.shell.cancel, dialog);
    assert.equal((await api('GET', `auctions/${lot.id}`)).auction.status, 'OPEN');
  }
  await desk.enter('hammer', 3, 'bob', 100);
  await expectWords(dialog, 'Lamp', money(20));
  await bidUpTo(cy, lots.Lamp, 30);
  await desk.submit();
  await expectWords(dialog, texts.desk.changedMeanwhile, money(25));
  await desk.inspect('hammer');
  await desk.agree();

  await desk.enter('paper', 1, 'bob', 50);
  await desk.agree();
  await expectWords(main.getByRole('status'), 'Ann Reed', money(55));
  await desk.expectMail('cy', 'Lamp', { en: 'not won', de: 'nicht ersteigert' }[language]);
}

async function checkOutEarly(desk, { api, language }) {
  const { texts, panel, balance, money } = desk;
  const { checkout, invoice } = texts;
  await desk.follow(checkout.title);
  await desk.find(checkout.buyer, 'ann');
  await expectWords(panel, `${checkout.toPay} ${money(61.6)}`, checkout.lacksHouseAddress,
    checkout.stillLeads({ lots: `2. Clock (${money(20)})` }),
    checkout.asConsignor({ state: checkout.gets({ amount: money(88) }) }));
  await desk.inspect('checkout');
  await desk.chooseMore(checkout.issue);
  await expectWords(desk.dialog, checkout.lacksHouseAddress, checkout.lacksTaxNumber);
  await desk.press(texts.shell.cancel);
  await api('PUT', 'house', {
    ...HOUSE, language, address: '1 Mill Lane\nHilltown', tax_number: 'DE 123',
  });
  await desk.press(checkout.take({ amount: money(61.6) }));
  await expectWords(balance, checkout.nothingDue);

  await desk.chooseMore(invoice.address);
  await desk.agree({ address: '2 High Street\nValeton', tax_number: 'DE 456' });
  await expectWords(panel, checkout.addresseeChanged);
  await desk.chooseMore(checkout.replace);
  await desk.agree();
  await expectWords(panel, checkout.issued(
    { documents: `${invoice.creditNote({ number: 2 })}, ${invoice.invoice({ number: 3 })}` }));
  await desk.chooseMore(texts.operators.print);
  await desk.expectPrinted('replaced', invoice.cancels, invoice.replaces, '2 High Street');
  await desk.expectMail('ann', invoice.invoice({ number: 3 }), '2 High Street', 'DE 123', 'DE 456');
}

async function payConsignor(desk) {
  const { texts: { checkout, invoice }, panel, balance, money } = desk;
  const step = async (action, entries, words) => {
    if (action === checkout.undo) await chooseOnLine(desk.page, null, action);
    else await desk.chooseMore(action);
    await desk.agree(entries);
    await expectWords(balance, words);
  };
  await panel.getByRole('link').click();
  await expectWords(balance, `${checkout.toPayOut} ${money(88)}`);
  await step(checkout.addCharge, { amount: 10, tax_percent: 20, text: 'Transport' },
    `${checkout.toPayOut} ${money(76)}`);
  await step(checkout.advance, { amount: 100 }, `${checkout.toPay} ${money(24)}`);
  await desk.press(checkout.take({ amount: money(24) }));
  await expectWords(balance, checkout.nothingDue);
  await step(checkout.undo, {}, `${checkout.toPay} ${money(24)}`);
  await step(checkout.takeBack, { amount: 50 }, `${checkout.toPayOut} ${money(26)}`);
  await desk.press(checkout.payOut({ amount: money(26), method: 'cash' }));
  await expectWords(desk.dialog, checkout.openLots({ lots: '4. Rug' }),
    checkout.unpaidLots({ lots: '3. Lamp' }));
  await desk.agree();
  await desk.expectPrinted('statement', 'S1', 'Transport', invoice.stillOpen, money(-26));
}

async function refund(desk) {
  const { texts: { checkout, invoice }, panel, dialog, balance, money } = desk;
  await desk.follow(checkout.title);
  await desk.find(checkout.buyer, 'bob');
  await expectWords(balance, `${checkout.toPay} ${money(112)}`);
  await desk.chooseMore(checkout.exempt);
  await desk.agree({ exemption: 'Export, Art. 146' });
  await desk.press(checkout.addLine);
  await desk.agree({ kind: 'charge', amount: 5, text: 'Box <b>' });
  await desk.press(checkout.take({ amount: money(115) }));
  await desk.expectPrinted('exempt', invoice.invoice({ number: 4 }), 'Export, Art. 146', 'Box <b>');
  await desk.expectMail('bob', invoice.invoice({ number: 4 }), 'Export, Art. 146', 'Box <b>');

  await desk.chooseMore(checkout.refund);
  await desk.fill(dialog, { amount: 15 });
  await desk.submit();
  await expectWords(dialog, checkout.reducesWanted);
  await desk.inspect('refund');
  await desk.agree({ reduces: 'yes' });
  await expectWords(panel, invoice.settled, checkout.issueFurther);
  await desk.press(checkout.finish);
  await desk.expectPrinted('credit', invoice.creditNote({ number: 5 }), invoice.amends, money(-15));
}

async function closeTheBooks(desk, { api, lots, ann, bob, twin }) {
  const { texts, main, money, page } = desk;
  const { checkout, settlement } = texts;
  await desk.follow(texts.operators.lots);
  await expectWords(main, 'Ann Reed');
  await desk.follow(texts.overview.title);
  await desk.chooseMore(texts.staff.close);
  await expectWords(desk.dialog, 'Clock', 'Ann Reed');
  await desk.agree();
  await api('POST', `auctions/${lots.Clock.id}/corrections`,
    { kind: 'void_result', reason: 'item_problem' });

  // Only Cy owes something, and has no lot. He gives with a second card.
  await desk.follow(checkout.title);
  await desk.find(checkout.buyer, 'second');
  await desk.press(checkout.addLine);
  await desk.agree({ kind: 'donation', amount: 30 });
  await desk.goUp();
  await desk.follow(texts.operators.people);
  await shown(page.locator(`[name="account-${twin.number}"]`)).click();
  await desk.press(texts.operators.merge, desk.dialog);
  await desk.fill(page, { into: 'Moor, Cy' });
  await page.keyboard.press('Enter');
  await desk.press(texts.operators.merge,
    page.getByRole('dialog', { name: texts.operators.mergeQuestion }));
  await expectCount(desk.dialog, 0);
  await desk.follow(texts.overview.title);
  await desk.follow(checkout.title);
  await desk.find(checkout.buyer, 'moor');
  await expectWords(desk.balance, `${checkout.toPay} ${money(30)}`);
  await page.locator('.page-actions .text-button:visible').click();
  await desk.press(texts.charging.review);
  await desk.agree();
  await expectWords(main, texts.charging.mailed({ count: 1 }));
  await desk.expectMail('cy', texts.invoice.invoice({ number: 6 }));
  await desk.find(checkout.buyer, 'moor');
  await desk.press(checkout.take({ amount: money(30) }));
  await expectWords(desk.balance, texts.invoice.settled);

  await desk.follow(checkout.report);
  await expectWords(main, `${texts.report.unpaid} ${money(0).replace(/[.,]00/, '')}`,
    `${texts.report.keeps} ${money(105.5)}`);
  assert.match((await desk.download(texts.report.file)).text.replaceAll(';', ','),
    new RegExp(`\n3,Lamp,Bob.* \\(#${bob.number}\\),Ann.* \\(#${ann.number}\\),100,10,10,`));

  // The bill for a lot outside the sale has nothing of the sale.
  const { auction } = await api('POST', 'auctions',
    { name: 'Jam', starting_bid: 1, currency: 'EUR' });
  await ann.placeBid(auction.id, 7);
  await api('POST', `auctions/${auction.id}/close`, {});
  await desk.follow(checkout.title);
  await desk.showSidebar();
  await desk.fill(page, { sale: '' });
  await expectWords(main, 'Vase', 'Lamp');
  await desk.press(settlement.printAll);
  await expectText(page.locator('.papers tbody th'), /^\d+\. Jam$/);
  await desk.inspect('collection');
  await desk.press(settlement.payAll);
  await expectWords(main, settlement.outsideSales({ debts: settlement.nothingOwed }));
}

const { scenario } = scenarios({ launch });

for (const [language, viewport] of chosenLanguages([
  ['en', { width: 1100, height: 800 }], ['de', { width: 390, height: 760 }],
])) {
  scenario(`an evening with every slip ends without open balances (${language})`, async (
    dashboard, gavel) => {
    const evening = await prepare(gavel, language);
    const desk = await deskOf(dashboard, gavel, language);
    await dashboard.go(new URL(gavel.makeSignInLink()).hash);
    await dashboard.joinForm.getByRole('textbox').fill('Desk');
    await dashboard.joinForm.getByRole('button').click();
    await expectWords(desk.main, 'Gala');
    await desk.follow(desk.texts.overview.title);
    await desk.showSidebar();
    const { checkout, operators } = desk.texts;
    await expectText(desk.page.getByRole('group', { name: operators.toSettle }).getByRole('link'),
      [checkout.title, checkout.consignors, checkout.report].join('\n'));
    for (const step of [enterResults, checkOutEarly, payConsignor, refund, closeTheBooks]) {
      await step(desk, evening);
    }
    if (!PICTURES) return;
    await writeFile(desk.fileOf('mails.txt'), ['ann', 'bob', 'cy'].flatMap((name) => (
      gavel.mails.texts(`${name}@example.org`).slice(1).map((text) => `==== ${name}\n${text}\n`))));
  }, { live: false, timeout: 120_000, contextOptions: { locale: language, viewport } });
}
