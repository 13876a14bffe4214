// Chromium prints the papers to PDF files, and pdftotext reads what is on each of their pages.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';

import { openBill } from '../harness/checkout_page.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });
const FORMATS = ['A4', 'Letter'];

// The text of each printed page, in one line.
async function pagesOf({ page }, format) {
  const text = execFileSync('pdftotext', ['-raw', '-', '-'],
    { input: await page.pdf({ format }), encoding: 'utf8' });
  return text.split('\f').slice(0, -1).map((one) => one.replace(/\s+/g, ' ').trim());
}

const matchesIn = (text, pattern) => text.match(pattern) ?? [];

test('papers as PDF', async (t) => {
  const room = await GalaRoom.open(t, browser(), 'en-GB', {}, { timezoneId: 'UTC' });
  const { operator } = room;
  const at = (key) => `#/operators/sales/${room.sale.id}/${key}`;
  const desk = await room.visit('Otto', 'operator', at('cards'));

  await t.test('no slip is split between two pages', async () => {
    await desk.fill({ count: '23', paddle: '101' });
    await desk.press('Make slips');
    await desk.shows('.cards', '101', '123');
    for (const format of FORMATS) {
      const pages = await pagesOf(desk, format);
      const paddles = pages.map((page) => matchesIn(page, /\b1\d\d(?= Scan the code)/g));
      assert.ok(pages.length > 1, format);
      assert.deepEqual(paddles.flat().map(Number), Array.from({ length: 23 }, (_, i) => 101 + i));
      for (const [i, page] of pages.entries()) {
        const counts = [/Hill School · Gala/g, /Scan it by/g, /http:/g]
          .map((part) => matchesIn(page, part).length);
        assert.deepEqual(counts, Array(3).fill(paddles[i].length), page);
        assert.match(page, /^Hill School · Gala /);
      }
    }
  });

  await t.test('each bid sheet is one page, with the buy-now price and no seconds', async () => {
    const end = (Math.ceil(Date.now() / 86_400_000) + 1) * 86_400 + 21.5 * 3_600;
    for (const [name, fields] of [['Quilt', { buy_now_price: 400 }], ['Łódź guide', {}],
      ['Clock', { buy_now_price: 900, description: 'It strikes the hours. '.repeat(40) }]]) {
      await operator.createAuction(
        { sale_id: room.sale.id, name, starting_bid: 50, increments: 5, closes_at: end, ...fields });
    }
    await desk.go(at('labels'));
    await desk.page.reload();
    await desk.part('[name="kind"]').selectOption('sheets');
    await desk.untilIdle();
    await desk.press('Prepare');
    await desk.shows('.sheets', 'Clock');
    for (const format of FORMATS) {
      const pages = await pagesOf(desk, format);
      assert.equal(pages.length, 3, format);
      for (const page of pages) {
        assert.match(page, /^Hill School · Gala .* From €50\.00 Ends [^:]*21:30 Raise by at least €5/);
      }
      assert.match(pages[0], /Lot 1 Quilt .* at once for €400\.00, until the first bid/);
      assert.match(pages[1], /^(?!.*at once).*Lot 2 Łódź guide/);
      assert.match(pages[2], /Lot 3 Clock .* at once for €900\.00/);
    }
  });

  const [ann, bob] = [await operator.invite('Ann Lee'), await operator.invite('Bob Ray')];
  await room.api('PATCH', 'guests',
    { guests: [{ account: ann.number, paddle: '71' }, { account: bob.number, paddle: '72' }] });
  const charge = ({ number }, text) => (
    room.api('POST', `invoices/${number}/lines`, { kind: 'charge', amount: 10, text }));

  await t.test('an invoice is printed without the screen around it', async () => {
    await charge(bob, 'Frame');
    await desk.go(at('checkout'));
    await openBill(desk.page, 72);
    await desk.press('Take €10.00 in cash');
    await desk.page.locator('.letter').waitFor({ state: 'attached' });
    const pages = await pagesOf(desk, 'A4');
    assert.equal(pages.length, 1);
    assert.match(pages[0], /^Hill School .*Bob Ray .*Invoice 1 .*Frame €10\.00 .*Balance €0\.00/);
    assert.doesNotMatch(pages[0], /Checkout|taken from/);
  });

  await t.test('a long invoice loses no line, and the next one begins a new page', async () => {
    const crates = Array.from({ length: 45 }, (_, i) => `Crate ${i + 1}`);
    for (const crate of crates) await charge(ann, crate);
    await desk.part('.page-actions .text-button').click();
    await desk.chooseMore('Print all');
    await desk.page.locator('.letter').nth(1).waitFor({ state: 'attached' });
    for (const format of FORMATS) {
      const pages = await pagesOf(desk, format);
      const anns = pages.slice(0, -1);
      assert.ok(anns.length > 1, format);
      assert.deepEqual(anns.flatMap((page) => matchesIn(page, /Crate \d+(?= €10\.00)/g)), crates);
      for (const page of anns.filter((one) => one.includes('Crate'))) {
        assert.match(page, /Item Amount/);
      }
      assert.equal(matchesIn(anns.join(' '), /Total €450\.00/g).length, 1);
      assert.match(pages.at(-1), /^Hill School (?!.*Crate).*Bob Ray/);
    }
  });

  assert.deepEqual(room.problems, []);
});
