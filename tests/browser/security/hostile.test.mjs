// Hostile names, texts and amounts are shown as text or rejected with a message.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import '../harness/texts.mjs';
import { expectCount, expectText } from '../harness/expect.mjs';
import { leanAuction, replayed, scenarios, streamEvent } from '../harness/scenarios.mjs';

const { scenario } = scenarios();

scenario('markup in names, descriptions and bidders is shown as text', async (dashboard) => {
  const name = '<img src=x onerror="alert(1); window.pwned = 1">';
  const description = '<iframe srcdoc="<script>parent.pwned = 1</script>"></iframe>';
  const bidder = '"><script>alert(2); window.pwned = 1</script>';
  await dashboard.create({ name, description, startingBid: '5' });
  await expectText(dashboard.statusOf(dashboard.createForm), `“${name}” is open for bids.`);
  await dashboard.go('#/auctions');
  const card = dashboard.card(name);
  await dashboard.bid(card, bidder, '6');
  await expectText(dashboard.page.locator('.lot-description'), description);
  await expectText(dashboard.leader.locator('.data'), bidder);
  const quoted = `"${bidder.replaceAll('"', '""')}"`;
  await dashboard.bulkBid(name, `${quoted}, 7\n${quoted}, 1`);
  await expectText(dashboard.statusOf(dashboard.bulkForm), '1 of 2 bids accepted.');
  await expectText(dashboard.bulkLines.first(), /<script>[\s\S]*Accepted/);
  await dashboard.go('#/history');
  await expectText(dashboard.historyRows.first(), /<img src=x[\s\S]*"><script>[\s\S]* bid \$7\.00/);
  // The same with data from the snapshot.
  await dashboard.go('#/auctions');
  await dashboard.page.reload();
  await expectText(card.locator('.price'), '$7.00');
  await card.getByRole('link').first().click();
  await expectText(dashboard.bids.first().locator('.data'), bidder);
  await expectText(dashboard.page.locator('.lot-description'), description);
  const intruders = await dashboard.page.evaluate(() => ({
    pwned: window.pwned ?? null,
    elements: document.querySelectorAll(
      'main img[src]:not(.lot-image > img), main iframe, body script, [onerror], .data *, .data[style]').length,
  }));
  assert.deepEqual(intruders, { pwned: null, elements: 0 });
});

scenario('the content security policy forbids other scripts and markup from text',
  async (dashboard) => {
    const policy = dashboard.response.headers()['content-security-policy'] ?? '';
    assert.match(policy, /default-src 'none'/);
    assert.doesNotMatch(policy, /unsafe/);
    const tried = await dashboard.page.evaluate(() => {
      const attempt = (run) => {
        try { run(); return 'done'; } catch (error) { return error.name; }
      };
      return {
        markup: attempt(() => { document.body.innerHTML = '<b>x</b>'; }),
        code: attempt(() => { document.createElement('script').text = 'x'; }),
      };
    });
    assert.deepEqual(tried, { markup: 'TypeError', code: 'TypeError' });
    dashboard.problems.length = 0; // Chromium logs the violations
  });

const ODD_NAMES = {
  quotes: '"It\'s" `5´ «o’clock» &amp; &lt;b&gt;',
  'right-to-left marks': '\u202eevil\u202c \u200fשלום\u200f مرحبا\u2066x',
  emoji: '👩‍👩‍👧‍👦🏳️‍🌈 e\u0301 '.repeat(12).trim(),
  'a line without a break': 'W'.repeat(1_000),
  'line ends and tabs': 'a\n\n\tb\r\nc',
  'no visible sign': '\u200b',
};
scenario('unusual names change neither the width of the page nor the height of a card',
  async (dashboard, gavel) => {
    for (const [kind, name] of Object.entries(ODD_NAMES)) {
      const { id } = await gavel.createAuction({ name, description: name, starting_bid: 5 });
      await gavel.placeBid(id, `${name.slice(0, 60)}.`, 6);
      await gavel.createAuction({ name: `After ${kind}`, starting_bid: 5 });
      const card = dashboard.page.locator(`[data-auction-id="${id}"]`);
      await expectText(card.locator('.price'), '$6.00');
      const next = dashboard.card(`After ${kind}`);
      await expectCount(next, 1);
      await dashboard.expectToFit(kind);
      const heights = await Promise.all([card, next].map((found) => (
        found.evaluate((element) => element.getBoundingClientRect().height))));
      assert.equal(heights[0], heights[1], kind);
      await dashboard.go(`#/auctions/${id}`);
      await expectText(dashboard.price, '$6.00');
      await dashboard.go('#/auctions');
    }
  }, { viewport: { width: 390, height: 800 } });

{
  const long = `Long ${'<b>x</b>😀'.repeat(1_000)}`.slice(0, 10_000);
  const replies = replayed((answer) => (answer > 1 ? '' : streamEvent('a-log-9.1', 'snapshot', {
    auctions: [leanAuction({
      name: long, description: long, highest_bidder: long, current_bid: 2, bid_count: 1,
      status_reason: long,
    }), leanAuction({
      id: '8', name: 'Unheard of', status: long, status_reason: long, current_bid: 1e300,
      closing_time: 1e300, duration_seconds: -5, bid_count: -1,
    })],
    events: [{ auction_id: '9', event_type: long, payload: long, timestamp: 1e300 },
      { auction_id: '9', event_type: 'bid', payload: `${long} bid $2.0`, timestamp: -1 }],
  })));
  scenario('10,000 characters and impossible numbers from the server do not break the page',
    async (dashboard) => {
      await expectCount(dashboard.cards, 2);
      await expectText(dashboard.cards.last().locator('.price'), '$1e+300');
      await expectText(dashboard.cards.first().locator('.card-name'), /^Long <b>x/);
      assert.ok((await dashboard.cards.first().innerText()).length < 2_000);
      await dashboard.expectToFit();
    }, { live: false, ...replies, viewport: { width: 390, height: 800 } });
}

test('amounts are parsed or rejected with a message', async () => {
  const { readAmount } = await import('../../../frontend/static/format/amounts.js');
  for (const [typed, amount] of [
    ['5', 5], ['0.5', 0.5], ['.5', 0.5], ['5.', 5], ['1,250', 1250], ['1,250.5', 1250.5],
    ['$ 1,250.50', 1250.5], [' 12 ', 12], ['1’250', 1250], ['100000000000', 1e11],
    ['12.3400', 12.34], ['12.340000000', 12.34], ['\u200e7\u200f', 7],
    ['1,25', 1.25],
  ]) {
    assert.deepEqual(readAmount(typed), { amount }, typed);
  }
  for (const typed of [
    '', ' ', '$', '.', ',', '-5', '−5', '0', '0.0000', '1e5', '0x10', 'NaN', 'Infinity', '5 000 x',
    '12,34,567x', '1.2.3', '12 50',
    '12€50', '5²', '0.00001', '100000000000.0001', '9'.repeat(400), '½',
  ]) {
    const { amount, problem } = readAmount(typed);
    assert.equal(amount, undefined, typed);
    assert.match(problem, /^[A-Z].*\.$/, typed);
  }
  for (const [typed, message] of [
    ['', 'Write an amount.'],
    ['-30', 'The amount cannot be negative.'],
    ['0', 'The amount must be above zero.'],
    ['12 50', 'Write the amount in digits, like 1250.50.'],
    ['25.12345', 'An amount has four decimals at most.'],
    ['12345678901234567890', 'That is more than $100,000,000,000.00.'],
  ]) {
    assert.equal(readAmount(typed).problem, message, typed);
  }
});
