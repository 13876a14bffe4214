// The page stores receipts, offers receipts and proofs as files, and checks them in the browser
// (docs/api/proofs.md).

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';

import '../harness/texts.mjs';
import { eventually, expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';

const { scenario } = scenarios();

async function check(dashboard, proof, receipt) {
  const { page } = dashboard;
  const file = (text) => (
    { name: 'file', mimeType: 'application/octet-stream', buffer: Buffer.from(text) });
  await dashboard.go('#/verify');
  await page.getByLabel('Proof', { exact: true }).setInputFiles(file(proof));
  await page.getByLabel('Bid receipt file').setInputFiles(file(receipt));
  await eventually(async () => assert.match(
    await page.getByLabel('Bid receipt (optional)').inputValue(), /^index=\d+/));
  await page.getByRole('button', { name: 'Check' }).click();
}

scenario('a downloaded receipt and proof pass the check, and an altered act is shown',
  async (dashboard, gavel) => {
    const { page } = dashboard;
    const { id } = await gavel.createAuction({ name: 'Receipted', starting_bid: 5 });
    await gavel.placeBid(id, 'bob', 6);
    await dashboard.bid(dashboard.card('Receipted'), 'ann', '7.5');
    await expectText(dashboard.standing, 'You lead at $7.50.');
    await gavel.placeBid(id, 'cy', 9);
    await dashboard.go(`#/auctions/${id}`);
    await page.getByText('Proof and bid receipts').click();
    await page.getByRole('link', { name: 'My bid receipts' }).click();
    const row = dashboard.ownBids.filter({ hasText: 'Bid $7.50' });
    await expectText(row, /^Receipted\s+Outbid\s+Bid \$7\.50/);
    // The browser stores the receipt.
    await page.reload();
    const receipt = await dashboard.download(row.getByRole('button', { name: 'Bid receipt' }));
    assert.match(receipt.name, new RegExp(`^receipt-${id}-\\d+\\.txt$`));
    assert.match(receipt.text, /^Gavel-Receipt: index=\d+, time_us=\d+, hash="[0-9a-f]{64}"\n/);
    assert.match(receipt.text, /\nBidder: ann\nBid: Bid \$7\.50\n$/);

    await dashboard.go(`#/auctions/${id}`);
    await gavel.closeAuction(id);
    await expectText(dashboard.sale, /Sold for\s+\$9\.00/);
    await dashboard.go('#/mine/bids');
    await expectText(row, /Lost/);
    const proof = await dashboard.download(row.getByRole('link', { name: 'Proof' }));
    assert.equal(proof.name, `proof-${id}.jsonl`);

    const status = page.locator('#verify-form .form-status');
    const acts = page.getByRole('list', { name: 'Entries' }).getByRole('listitem');
    await check(dashboard, proof.text, receipt.text);
    await expectText(status,
      /^The proof is intact: lot \d+, 5 entries, head \w{64}\. It contains your bid receipt\.$/);
    await expectCount(acts, 5);
    await expectText(acts.nth(2), /^3\s+ann bid \$7\.50\s+[\s\S]*Your bid receipt$/);
    await expectCount(page.getByText('Broken here'), 0);

    await check(dashboard, proof.text.replace('"amount":7.5', '"amount":6.5'), receipt.text);
    await expectText(status, 'Entry 3 was altered: it does not match the receipt.');
    await expectText(acts.nth(1), /^2\s+bob bid \$6\.00(?![\s\S]*Broken)/);
    await expectText(acts.nth(2), /^3\s+ann bid \$6\.50\s+[\s\S]*Broken here$/);
    await expectText(acts.nth(3), /Not checked$/);
    await expectText(page.locator('.broken-line'), /"bidder":"ann","amount":6\.5/);
    await dashboard.inspect('a broken proof');

    await check(dashboard, proof.text, receipt.text.replace(/hash="./, (found) => (
      found.endsWith('0') ? 'hash="1' : 'hash="0')));
    await expectText(status, 'This proof does not contain the bid receipt.');
    await page.getByLabel('Bid receipt file').setInputFiles(
      { name: 'file', mimeType: 'text/plain', buffer: Buffer.from('thanks') });
    await expectText(page.locator('#verify-form .field-problem'),
      'There is no bid receipt in that file.');
  });

scenario('maximum bids have receipts, and a sealed auction has a proof only after its end',
  async (dashboard, gavel) => {
    const { id } = await gavel.createAuction({
      name: 'Hidden', starting_bid: 5, format: 'sealed_first_price',
    });
    await gavel.createAuction({ name: 'Secret', starting_bid: 5, proxy: true, increments: 1 });
    await expectCount(dashboard.card('Secret'), 1);
    await dashboard.bid(dashboard.card('Hidden'), 'dora', '70');
    await expectText(dashboard.standing, 'Your bid of $70 is in, hidden until the end.');
    await dashboard.go('#/auctions');
    await dashboard.bidMaximum(dashboard.card('Secret'), 'dora', '60');
    await expectText(dashboard.standing, 'You lead at $5, your maximum is $60.');
    await dashboard.go('#/mine/bids');
    await expectText(dashboard.ownBids.first(), /^Secret\s+Leading\s+Bid up to \$60\.00/);
    await expectText(dashboard.ownBids.last(), /^Hidden\s+Bid placed\s+Bid \$70\.00/);
    await expectCount(dashboard.ownBids, 2);
    await expectCount(dashboard.ownBids.last().getByRole('link', { name: 'Proof' }), 0);
    await gavel.closeAuction(id);
    await expectText(dashboard.ownBids.last(), /^Hidden\s+Won/);
    await expectCount(dashboard.ownBids.last().getByRole('link', { name: 'Proof' }), 1);
    await expectCount(dashboard.ownBids.getByRole('button', { name: 'Bid receipt' }), 2);
  });

// ---- The check ----------------------------------------------------------------------

const hashOf = (line) => createHash('sha256').update(line).digest('hex');

function proofOf(acts) {
  let before = '0'.repeat(64);
  const lines = acts.map((act, i) => {
    const line = JSON.stringify({ n: i + 1, before, index: i + 5, time_us: i + 1, ...act });
    before = hashOf(line);
    return line;
  });
  const header = JSON.stringify({
    gavel: 'proof', version: 1, log_id: 'log', auction_id: '9', acts: acts.length, head: before,
  });
  const opening = `{"opens":1,"field":"reserve","offer":0,"salt":"${SALT}","value":80.0}`;
  return { lines: [header, ...lines, opening], head: before };
}

const SALT = '00112233445566778899aabbccddeeff';
const commitment = createHash('sha256').update(Buffer.from(SALT, 'hex')).update('80.0')
  .digest('hex');
const ACTS = [
  { act: 'create', auction_id: '9', name: 'Lamp', reserve: { commitment } },
  { act: 'bid', bidder: 'ann', amount: 60 }, { act: 'bid', bidder: 'bo', amount: 70 },
  { act: 'close' },
];

test('the check finds the act that was altered, dropped or moved', async () => {
  const { checkChain } = await import('../../../frontend/static/state/proof_chain.js');
  const { lines, head } = proofOf(ACTS);
  const receiptOf = (at) => ({ index: String(at + 4), hash: hashOf(lines[at]) });
  const check = (changed, receipt) => checkChain(changed.join('\n'), receipt);
  const without = (at) => lines.filter((line, i) => i !== at);
  const replaced = (at, ...others) => [
    ...lines.slice(0, at), ...others, ...lines.slice(at + others.length),
  ];
  assert.deepEqual(await check(lines), { auctionId: '9', acts: 4, head });
  assert.equal((await check(lines, receiptOf(2))).acts, 4);
  await assert.rejects(check(lines, { index: '6', hash: hashOf('other') }),
    /does not contain the bid receipt/);
  const altered = replaced(2, lines[2].replace('"amount":60', '"amount":61'));
  await assert.rejects(check(altered),
    { message: 'Entry 2 was altered, or its fingerprint in entry 3.',
    act: 2 });
  // A receipt shows which of the two was altered.
  await assert.rejects(check(altered, receiptOf(2)),
    /^Error: Entry 2 was altered: it does not match/);
  const says = replaced(3, lines[3].replace(/"before":".{8}/, '"before":"00000000'));
  await assert.rejects(check(says, receiptOf(2)),
    { message: 'Entry 3 was altered: entry 2 matches the receipt.', act: 3 });
  const last = replaced(4, lines[4].replace('close', 'clos'));
  await assert.rejects(check(last), /Entry 4 was altered: it does not match the head/);
  await assert.rejects(check(last, receiptOf(4)),
    /Entry 4 was altered: it does not match the receipt/);
  await assert.rejects(check(without(2)), /Entry 2 was dropped or moved/);
  await assert.rejects(check(without(4)), /The proof ends before entry 4/);
  await assert.rejects(check(replaced(2, lines[3], lines[2])), /Entry 2 was dropped or/);
  await assert.rejects(check(['<html>']), /Line 1 is not a JSON object/);
  await assert.rejects(check(['{}']), /not a proof of version 1/);
  await assert.rejects(check([]), /not a proof of version 1/);
});

test('the check finds any altered byte', async () => {
  const { checkChain } = await import('../../../frontend/static/state/proof_chain.js');
  const text = proofOf(ACTS).lines.join('\n');
  const logId = text.indexOf('"log_id":"') + 10; // the only text that nothing else depends on
  for (let i = 0; i < text.length; i += 1) {
    if (i >= logId && i < logId + 3) continue;
    const other = text[i] === '7' ? '8' : '7';
    await assert.rejects(checkChain(text.slice(0, i) + other + text.slice(i + 1)),
      { name: 'Error' }, `${i}: ${text.slice(i - 20, i + 5)}`);
  }
});

test('a receipt is read from the header or from a file', async () => {
  const { readReceipt, receiptFile } = await import('../../../frontend/static/state/receipts.js');
  const hash = hashOf('x');
  const header = `index=12, time_us=1700000000500000, hash="${hash}"`;
  const receipt = { index: '12', time: 1_700_000_000.5, hash };
  assert.deepEqual(readReceipt(header), receipt);
  assert.deepEqual(readReceipt(receiptFile({ header, auction_id: '9', name: 'A "lamp"\n',
    bidder: 'ann', words: 'Bid $5.00' })), receipt);
  for (const other of ['', 'twelve', hash, header.replace('12', ''), header.slice(0, -3)]) {
    assert.equal(readReceipt(other), null, other);
  }
});

scenario('the page checks a proof without sending it', async (dashboard) => {
  const { page } = dashboard;
  const { lines, head } = proofOf(ACTS);
  const choose = (text) => page.getByLabel('Proof').setInputFiles({
    name: 'proof.jsonl', mimeType: 'application/jsonl', buffer: Buffer.from(text),
  });
  await dashboard.go('#/verify');
  const check = page.getByRole('button', { name: 'Check' });
  const status = page.locator('#verify-form .form-status');
  await choose(lines.join('\n'));
  const sent = [];
  page.on('request', (request) => sent.push(request.url()));
  await check.click();
  await expectText(status, `The proof is intact: lot 9, 4 entries, head ${head}.`);
  await dashboard.inspect('an intact proof');
  await choose(lines.filter((line, i) => i !== 3).join('\n'));
  await check.click();
  await expectText(status, 'Entry 3 was dropped or moved: entry 4 is in its place.');
  assert.deepEqual(sent.filter((url) => !url.includes('/api/')), []);
});
