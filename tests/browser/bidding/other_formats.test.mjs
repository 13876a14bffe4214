// Scheduled, sealed and Dutch auctions, from the seller's form to the end, in two browsers
// (docs/api/auction-rules.md).

import assert from 'node:assert/strict';

import { expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const { scenario, withAnother } = scenarios();

scenario('a scheduled auction accepts no bids before it opens', async (dashboard, gavel) => {
  await dashboard.sell({ name: 'Tomorrow', startingBid: '5', options: async (form) => {
    // In the user's time zone.
    const tomorrow = await dashboard.page.evaluate(() => {
      const at = new Date(Date.now() + 86_400_000);
      return new Date(at - at.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
    });
    await form.getByLabel('Opens').fill(tomorrow);
  } });
  await expectText(dashboard.leader, 'Not open yet');
  await expectText(dashboard.rules, /Bidding opens /);
  await expectText(dashboard.sale.locator('.time'), /^Opens in\s+(1d 00h|23h)/);
  await expectCount(dashboard.bidButtons, 0);
  await expectText(dashboard.sale.locator('.form-hint'), /^Opens /);

  const { id } = await gavel.createAuction({
    name: 'Soon', starting_bid: 5, opens_at: gavel.now() + 3_600,
  });
  await dashboard.go(`#/auctions/${id}`);
  await expectText(dashboard.page.locator('.lot-title'), 'Soon');
  await expectText(dashboard.leader, 'Not open yet');
  await dashboard.untilIdle();
  await gavel.advanceClock(3_600);
  await expectText(dashboard.leader, 'No bids yet');
  await dashboard.bid(dashboard.sale, 'ann', '6');
  await expectText(dashboard.standing, 'You lead at $6.');
  await gavel.closeAuction(id);
  await expectText(dashboard.rules, /Sold to ann for \$6\.00\./);
}, { launch: () => GavelProcess.launch({ movableClock: true }) });

// All amounts and bidders differ, so that the test can search the pages for them.
for (const { name, format, explained, high, raised, low, paid } of [
  { name: 'first price', format: 'Sealed bids, the winner pays their bid',
    explained: /The highest bid wins and is paid/,
    high: ['quill', '71.73'], raised: '91.73', low: ['rook', '44.19'], paid: '$91.73' },
  { name: 'Vickrey', format: 'Sealed bids, the winner pays the second highest',
    explained: /the second highest is paid: bid what the lot is worth to you/,
    high: ['swift', '62.37'], raised: '82.37', low: ['tern', '35.48'], paid: '$35.48' },
]) {
  scenario(`sealed bids (${name}) are secret until the end`, async (dashboard) => {
    await dashboard.sell({ name: `Sealed, ${name}`, startingBid: '10',
      options: (form) => form.getByLabel('Format').selectOption(format) });
    await dashboard.unfold();
    await expectText(dashboard.rules, explained);
    await dashboard.bid(dashboard.sale, ...high);
    await expectText(dashboard.standing, `Your bid of $${high[1]} is in, hidden until the end.`);
    await withAnother(dashboard, async (other) => {
      const says = async (page, ...secrets) => {
        const content = await page.page.content();
        return secrets.filter((secret) => content.includes(secret));
      };
      await expectText(other.leader, 'Bids are hidden until the end');
      await expectCount(other.bids, 0);
      await other.bid(other.sale, ...low);
      await expectText(other.standing, `Your bid of $${low[1]} is in, hidden until the end.`);
      await dashboard.bid(dashboard.sale, high[0], raised);
      await expectText(dashboard.standing, `Your bid of $${raised} is in, hidden until the end.`);
      assert.deepEqual(await says(other, ...high, raised), []);
      assert.deepEqual(await says(dashboard, ...low), []);
      await other.unfold();
      await expectCount(other.page.getByRole('link', { name: 'Download the proof' }), 0);

      await dashboard.close();
      for (const page of [dashboard, other]) {
        await expectText(page.price, paid);
        await expectText(page.leader, `to ${high[0]} · 2 bids`);
        await expectText(page.bids.first(), new RegExp(`^${high[0]}\\s[\\s\\S]*\\${paid}$`));
        await expectText(page.bids.last(), new RegExp(`^${low[0]}\\s[\\s\\S]*\\$${low[1]}$`));
        await expectCount(page.page.getByRole('link', { name: 'Download the proof' }), 1);
      }
      await expectText(dashboard.standing, `You won: pay ${paid} at the desk.`);
      await expectText(other.standing, `${high[0]} won with ${paid}.`);
      // In a Vickrey auction the highest bid stays secret after the end.
      if (name === 'Vickrey') assert.deepEqual(await says(other, high[1], raised), []);
    });
  });
}

scenario('in a Dutch auction the price falls, and the first bidder who accepts it wins',
  async (dashboard) => {
    await dashboard.sell({ name: 'Falling', startingBid: '50', options: async (form) => {
      await form.getByLabel('Format').selectOption('Falling price, the first to accept wins');
      await form.getByLabel('Lowest price').fill('20');
      await form.getByLabel('Falls by').fill('15');
      await form.getByLabel('Every … seconds').fill('1');
    } });
    await dashboard.unfold();
    await expectText(dashboard.rules, /The price falls by \$15\.00 every 1 second, to \$20\.00/);
    await withAnother(dashboard, async (other) => {
      await other.bidAs('ann');
      for (const page of [dashboard, other]) {
        await expectText(page.price, '$20.00');
        await expectText(page.sale.locator('.time'), /Lowest price\s+Reached/);
      }
      const buy = other.sale.getByRole('button', { name: 'Buy for $20' });
      await buy.click();
      await expectText(other.dialog.getByRole('heading'), 'Buy for $20?');
      await other.dialog.getByRole('button', { name: 'Cancel' }).click();
      await expectText(dashboard.leader, 'Falls to $20.00 at the lowest');
      await buy.click();
      await other.dialog.getByRole('button', { name: 'Buy for $20' }).click();
      await expectText(other.standing, 'You won: pay $20 at the desk.');
      await expectText(dashboard.leader, 'to ann · 1 bid');
      await expectCount(dashboard.sale.getByRole('button', { name: /^Buy/ }), 0);
    });
  });
