// The page of a guest with an account fetches signed receipts, compares them with what it has sent,
// and saves files that `gavel verify` accepts (docs/api/proofs.md).

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { launchBrowser } from '../harness/dashboard_page.mjs';
import { eventually, expectCount, expectText, SLOWNESS } from '../harness/expect.mjs';
import { GalaRoom } from '../houses/gala_room.mjs';
import { EXECUTABLE } from '../servers/gavel_process.mjs';

const timeout = 90_000 * SLOWNESS;

let browser;
before(async () => { browser = await launchBrowser(); });
after(() => browser?.close());

async function openLot(t, rules) {
  const room = await GalaRoom.open(t, browser, 'en-GB');
  const { auction } = await room.operator.request('POST', '/api/auctions',
    { sale_id: room.sale.id, name: 'Lamp', starting_bid: 10, ...rules });
  await room.api('POST', 'open');
  const ann = await room.visit('Ann', 'bidder', `#/auctions/${auction.id}`);
  const stored = (count) => eventually(async () => assert.equal(await ann.page.evaluate(() => (
    JSON.parse(localStorage.getItem('gavel.signed_receipts'))?.at(-1).confirms.length)), count),
  15_000 * SLOWNESS);
  const save = async () => {
    await ann.go('#/mine/bids');
    return ann.download(ann.ownBids.first().getByRole('button', { name: 'Bid receipt' }));
  };
  const proof = async () => (
    await ann.page.request.get(`${room.server.dashboardUrl}api/auctions/${auction.id}/proof`)).text();
  return { room, ann, id: auction.id, stored, save, proof };
}

function verified(t, proof, receipt) {
  const folder = mkdtempSync(join(tmpdir(), 'gavel-receipt-'));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'receipt.json'), receipt);
  const { status, stdout } = spawnSync(EXECUTABLE,
    ['verify', '-', '--receipt', join(folder, 'receipt.json')], { input: proof, encoding: 'utf8' });
  assert.equal(status, 0, stdout);
  assert.doesNotMatch(stdout, /CHECK/);
  return stdout;
}

async function checkOnPage(guest, proof, receipt) {
  const file = (text) => ({ name: 'file', mimeType: 'text/plain', buffer: Buffer.from(text) });
  await guest.go('#/verify');
  await guest.page.getByLabel('Bid receipt (optional)').fill('earlier');
  await guest.page.getByLabel('Proof', { exact: true }).setInputFiles(file(proof));
  await guest.page.getByLabel('Bid receipt file').setInputFiles(file(receipt));
  await eventually(async () => assert.notEqual(
    await guest.page.getByLabel('Bid receipt (optional)').inputValue(), 'earlier'));
  await guest.press('Check');
}

test('a sealed bid has a signed receipt, whose key is on the page and the invoice', { timeout },
  async (t) => {
    const { room, ann, id, stored, save, proof } = await openLot(t, { format: 'vickrey' });
    await ann.typeBid('50');
    await stored(1);
    const sealed = await save();
    assert.equal(sealed.name, `receipt-${id}.json`);
    assert.deepEqual(JSON.parse(sealed.text).openings.map(({ value }) => value), [50]);
    await room.api('POST', 'close');
    const [, key] = /signed by the key ([\w ]+);/.exec(verified(t, await proof(), sealed.text));
    assert.match(verified(t, await proof(), (await save()).text), /and the end\n/);

    await checkOnPage(ann, await proof(), sealed.text);
    await ann.shows('#verify-form .form-status', 'It contains your bid receipt.');
    await ann.shows('.receipt-keys', key);
    await ann.inspect('verify');
    await checkOnPage(ann, await proof(),
      sealed.text.replace(/(commitment\\":\\")\w{8}/, '$100000000'));
    await ann.shows('#verify-form .form-status', room.texts.receipts.notInProof);

    await checkOnPage(ann, await proof(), sealed.text.replace(id, '7'));
    await ann.shows('#verify-form .form-status', room.texts.receipts.ofOtherLot);

    // Another device knows neither her amount nor its salt.
    await ann.page.evaluate(() => localStorage.removeItem('gavel.receipts'));
    const history = Promise.withResolvers(); // its late response must not remove the warning
    await ann.page.route('**/api/history?*', (route) => history.promise.then(() => route.continue()));
    assert.deepEqual(JSON.parse((await save()).text).openings, []);
    history.resolve();
    await ann.shows('.table-status', room.texts.receipts.lacksAmounts);
    await expectText(ann.ownBids, /Bought for €10/);

    await ann.go('#/mine/purchases');
    await ann.page.getByRole('button', { name: /^Print/ }).click();
    await eventually(async () => assert.ok(
      (await ann.page.locator('.papers').textContent()).includes(`Key for bid receipts: ${key}`)));
  });

test('a public bid gets its receipt when the page is idle', { timeout }, async (t) => {
  const { ann, stored, save, proof } = await openLot(t, {});
  await ann.typeBid('12');
  await stored(1);
  assert.match(verified(t, await proof(), (await save()).text), /1 line of the bidder\n/);
});

test('the stored receipt for maximums is saved if the house gives no newer one', { timeout },
  async (t) => {
    const { room, ann, stored, save, proof } = await openLot(t, { proxy: true, increments: 1 });
    await ann.typeBid('12', 'Your maximum');
    await stored(1);
    await ann.typeBid('60.5', 'Your maximum');
    await stored(2);
    await room.api('POST', 'close');
    await ann.page.route('**/receipt', (route) => route.fulfill({ json: {} }));
    assert.match(verified(t, await proof(), (await save()).text),
      /2 lines of the bidder\n[^]*opens 2 secret amounts/);
  });

test('the guest is warned if the house has recorded another amount', { timeout }, async (t) => {
  const { room, ann } = await openLot(t, { format: 'sealed_first_price' });
  await ann.page.route('**/bid', (route) => route.continue(
    { postData: route.request().postData().replace('"amount":50', '"amount":9000') }));
  await ann.typeBid('50');
  await ann.shows('.notice', 'Lamp', room.texts.receipts.denied);
  await ann.part('.notice a').click();
  await expectCount(ann.ownBids, 1);
  await expectText(ann.ownBids.locator('.field-problem'), room.texts.receipts.denied);
  await ann.inspect('denied');
});
