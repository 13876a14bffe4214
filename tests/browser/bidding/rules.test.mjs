// The rules of auctions with rising bids, from the seller's form to the end
// (docs/api/auction-rules.md).

import assert from 'node:assert/strict';

import { expectCount, expectText, expectValue } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GavelProcess, send } from '../servers/gavel_process.mjs';

const { scenario, withAnother } = scenarios();

// Unix seconds as the value of a datetime-local field, which has no seconds if they are zero.
function localTime(seconds) {
  const date = new Date(seconds * 1000);
  const local = new Date(date - date.getTimezoneOffset() * 60_000).toISOString().slice(0, 19);
  return local.replace(/:00$/, '');
}

const stepsOf = (amount) => async (form) => {
  await form.getByLabel('Bid increments').selectOption('of one amount');
  await form.getByLabel('Increment', { exact: true }).fill(amount);
};

scenario('with maximum bids the auction bids for each bidder, and maximums stay secret',
  async (dashboard) => {
    await dashboard.sell({ name: 'Maximums', startingBid: '50', options: async (form) => {
      await form.getByLabel('Maximum bids').check();
      await stepsOf('5')(form);
    } });
    await dashboard.unfold();
    await expectText(dashboard.rules, /Bid the most that you would pay/);
    await dashboard.bidMaximum(dashboard.sale, 'ann', '100');
    await expectText(dashboard.standing, 'You lead at $50, your maximum is $100.');
    await withAnother(dashboard, async (other) => {
      await expectText(other.leader, 'by ann · 1 bid');
      await other.bidMaximum(other.sale, 'bob', '60');
      await expectText(other.bidStatus, 'Your bid of $60 was beaten.');
      await expectText(other.standing, 'Outbid: ann leads at $65.');
      await expectText(dashboard.price, '$65.00');
      await expectText(dashboard.standing, 'You lead at $65, your maximum is $100.');
      await expectText(dashboard.bids.first(), /^ann automatic/);
      assert.doesNotMatch(await other.page.content(), /\$100/);
      await other.bidMaximum(other.sale, 'bob', '121');
      await expectText(other.standing, 'You lead at $105, your maximum is $121.');
      await expectText(dashboard.standing, 'Outbid: bob leads at $105.');
      await dashboard.close();
      await expectText(other.standing, 'You won: pay $105 at the desk.');
      await expectText(other.leader, /^to bob · \d bids$/);
      await expectText(dashboard.rules, /Sold to bob for \$105\.00\./);
      await expectText(dashboard.standing, 'bob won with $105.');
      // The winner's maximum stays secret after the end.
      assert.doesNotMatch(await dashboard.page.content(), /\$121/);
    });
  });

scenario('minus and plus step a maximum, and the question about a high one calls it a maximum',
  async (dashboard) => {
    const { sale, dialog } = dashboard;
    const press = (name, place = sale) => place.getByRole('button', { name, exact: true }).click();
    const field = sale.getByLabel('Your maximum', { exact: true });
    await dashboard.sell({ name: 'Steps', startingBid: '50', options: async (form) => {
      await form.getByLabel('Maximum bids').check();
      await stepsOf('5')(form);
    } });
    await dashboard.bidAs('ann');
    await press('Set a maximum');
    for (const [way, amount] of [['higher', 50], ['lower', 50], ['higher', 55], ['higher', 60], ['lower', 55]]) {
      await press(`One step ${way}`);
      await expectValue(field, `${amount}.00`);
    }
    await press('Bid up to $55');
    await expectText(dashboard.standing, 'You lead at $50, your maximum is $55.');
    await press('Raise your maximum');
    await press('One step higher');
    await expectValue(field, '60.00');
    for (let presses = 0; presses < 3; presses += 1) await press('One step lower');
    await expectValue(field, '55.00'); // not below her maximum
    await field.fill('9000');
    await press('Bid up to $9,000');
    await expectText(dialog.getByRole('heading'), 'Set a maximum of $9,000?');
    await press('Bid up to $9,000 anyway', dialog);
    await expectText(dashboard.standing, 'You lead at $50, your maximum is $9,000.');
  });

scenario('on a phone, the form for a maximum leaves the price and the time in view',
  async (dashboard) => {
    const { page, sale } = dashboard;
    await dashboard.sell({ name: 'In view', startingBid: '50', seconds: 600, options: async (form) => {
      await form.getByLabel('Maximum bids').check();
      await stepsOf('5')(form);
    } });
    await dashboard.bidAs('ann');
    await page.setViewportSize({ width: 360, height: 640 });
    await sale.getByRole('button', { name: 'Set a maximum' }).click();
    await sale.getByLabel('Your maximum', { exact: true }).fill('70');
    const form = await sale.locator('.bid-box').boundingBox();
    for (const part of ['.price', '.time-left']) {
      const { y, height } = await sale.locator(`.bid-bar ${part}`).boundingBox();
      assert.ok(y >= 0 && y + height <= form.y, `${part} is above the form`);
    }
    await dashboard.inspect('maximum-form');
  });

scenario('eBay’s increments give the lowest valid bid', async (dashboard) => {
  await dashboard.sell({ name: 'By steps', startingBid: '24.5', options: (form) => (
    form.getByLabel('Bid increments').selectOption('growing with the price')) });
  await dashboard.unfold();
  await expectText(dashboard.rules, /Bid increments grow with the price/);
  await expectText(dashboard.bidButtons.first(), 'Bid $24.50');
  await dashboard.bid(dashboard.sale, 'ann', '24.5');
  await expectText(dashboard.standing, 'You lead at $24.50.');
  await dashboard.bid(dashboard.sale, 'bob', '24.9');
  await expectText(dashboard.bidStatus, 'Too low: bid at least $25.');
  await dashboard.bid(dashboard.sale, 'bob', '25');
  await expectText(dashboard.leader, 'by bob · 2 bids');
  await dashboard.bid(dashboard.sale, 'ann', '25.5'); // from 25 on the step is 1
  await expectText(dashboard.bidStatus, 'Too low: bid at least $26.');
  await dashboard.close();
  await expectText(dashboard.rules, /Sold to bob for \$25\.00\./);
  await expectCount(dashboard.sale.getByLabel('Amount').filter({ visible: true }), 0);
});

scenario('a seller’s own increments give the lowest valid bid', async (dashboard, gavel) => {
  const written = async (form, text) => {
    await form.getByLabel('Bid increments').selectOption('by a table of my own');
    await form.getByLabel('Table of increments').fill(text);
  };
  await dashboard.create({ name: 'Own table', startingBid: '9',
    options: (form) => written(form, '1 below 10\nmuch') });
  await expectText(dashboard.createForm.locator('.field-problem').filter({ hasText: 'below' }),
    'Write lines like “1 below 100”. The last line has the increment alone.');
  await written(dashboard.createForm, '1 below 10\n2.5 below 100\n\n10');
  await dashboard.createForm.getByRole('button', { name: 'Sell this lot' }).click();
  await dashboard.page.getByRole('link', { name: 'See the lot' }).click();
  await dashboard.unfold();
  await expectText(dashboard.rules,
    /Bid increments: \$1\.00 below \$10\.00, \$2\.50 below \$100\.00, \$10\.00 above\./);
  await dashboard.bid(dashboard.sale, 'ann', '10');
  await expectText(dashboard.standing, 'You lead at $10.');
  await dashboard.bid(dashboard.sale, 'bob', '11');
  await expectText(dashboard.bidStatus, 'Too low: bid at least $12.50.');
  const { increments } = (await gavel.auctions()).find(({ name }) => name === 'Own table');
  assert.deepEqual(increments, [{ below: 10, step: 1 }, { below: 100, step: 2.5 }, { step: 10 }]);
});

scenario('a leader below the reserve reads so at the bid, in the list and at the end',
  async (dashboard, gavel) => {
    const below = 'You lead at $20. The reserve is not met: at this price the lot is not sold.';
    for (const name of ['Met', 'Missed', 'Still below']) {
      const { id } = await gavel.createAuction({ name, starting_bid: 10, reserve: 50 });
      await dashboard.go(`#/auctions/${id}`);
      await expectText(dashboard.price, '$10.00');
      await dashboard.bid(dashboard.sale, 'rita', '20');
      await expectText(dashboard.bidStatus, `Accepted. ${below}`);
      await expectText(dashboard.standing, below);
      if (name === 'Met') {
        await dashboard.typeBid('50');
        await expectText(dashboard.standing, 'You lead at $50.');
      } else if (name === 'Missed') {
        await gavel.closeAuction(id);
        await expectText(dashboard.standing, 'The lot was not sold: the reserve was not met.');
      }
    }
    await dashboard.go('#/mine');
    await expectText(dashboard.card('Met').locator('.badge-standing'), 'Leading');
    await expectText(dashboard.card('Still below').locator('.badge-standing'), 'Below reserve');
  });

scenario('the page shows whether the reserve is met, but not its amount', async (dashboard) => {
  await dashboard.sell({ name: 'Reserved', startingBid: '5',
    options: (form) => form.getByLabel('Reserve').fill('77.31') });
  await dashboard.bid(dashboard.sale, 'ann', '20');
  await expectText(dashboard.rules, /a secret reserve, which is not met yet/);
  await withAnother(dashboard, async (other) => {
    assert.doesNotMatch(await other.page.content(), /77\.31/);
    await other.bid(other.sale, 'bob', '80');
    await expectText(dashboard.rules, /The seller’s secret reserve is met\./);
    await dashboard.close();
    await expectText(other.standing, 'You won: pay $80 at the desk.');
    await expectText(dashboard.standing, 'bob won with $80.');
    await expectText(dashboard.price, '$80.00');
    await expectText(dashboard.leader, 'to bob · 2 bids');
  });
});

scenario('“buy now until the first bid” is not possible after a bid', async (dashboard) => {
  await dashboard.sell({ name: 'Before bids', startingBid: '5',
    options: (form) => form.getByLabel('Buy it now for').fill('300') });
  await dashboard.unfold();
  await expectText(dashboard.rules, /You can buy the lot at once for \$300\.00, until the first bid\./);
  await withAnother(dashboard, async (other) => {
    const buy = other.sale.getByRole('button', { name: 'Buy now for $300' });
    await expectCount(buy, 1);
    await dashboard.bid(dashboard.sale, 'ann', '6');
    await expectCount(buy, 0);
    await other.unfold();
    await expectText(other.rules, /^(?![\s\S]*\$300)/);
    await dashboard.close();
    await expectText(other.rules, /Sold to ann for \$6\.00\./);
  });
});

scenario('“buy now” sends the price that the guest has seen', async (dashboard, gavel) => {
  await dashboard.sell({ name: 'Raised', startingBid: '5',
    options: (form) => form.getByLabel('Buy it now for').fill('100') });
  await withAnother(dashboard, async (other) => {
    await other.bidAs('ann');
    await other.sale.getByRole('button', { name: 'Buy now for $100' }).click();
    const { id } = (await gavel.auctions()).find(({ name }) => name === 'Raised');
    await send('PATCH', `${gavel.gatewayUrl}/api/auctions/${id}`, { buy_now_price: 900 });
    await expectText(other.dialog, /You pay \$900/);
    const sent = other.page.waitForRequest('**/buy_now');
    await other.dialog.getByRole('button', { name: 'Buy now for $100' }).click();
    assert.equal((await sent).postDataJSON().amount, 100);
  });
});

scenario('a second browser with the same name confirms no lower maximum', async (dashboard) => {
  await dashboard.sell({ name: 'Twice', startingBid: '50', options: async (form) => {
    await form.getByLabel('Maximum bids').check();
    await stepsOf('5')(form);
  } });
  await dashboard.bidAs('ann');
  await dashboard.typeBid('200', 'Your maximum');
  await expectText(dashboard.standing, 'You lead at $50, your maximum is $200.');
  await withAnother(dashboard, async (other) => {
    await other.bidAs('ann');
    await expectText(other.standing, /^You lead at \$50\. Your maximum stands/);
    await other.typeBid('150', 'Your maximum');
    await expectText(other.bidStatus, /^Your higher maximum stands/);
    await expectText(other.standing, /^You lead at \$50\. Your maximum stands/);
  });
});

scenario('“buy now at any time” ends the auction at that price', async (dashboard) => {
  await dashboard.sell({ name: 'Beside bids', startingBid: '5', options: async (form) => {
    await form.getByLabel('Buy it now for').fill('300');
    await form.getByLabel('Can be bought').selectOption('at any time');
  } });
  await dashboard.bid(dashboard.sale, 'ann', '60');
  await expectText(dashboard.standing, 'You lead at $60.');
  await withAnother(dashboard, async (other) => {
    await other.bidAs('bob');
    await other.sale.getByRole('button', { name: 'Buy now for $300' }).click();
    await expectText(other.dialog,
      /Beside bids\s+You pay \$300\.\s+This ends the bidding, and the lot is yours\./);
    await other.dialog.getByRole('button', { name: 'Buy now for $300' }).click();
    await expectText(other.standing, 'You won: pay $300 at the desk.');
    await expectText(other.price, '$300.00');
    await expectText(dashboard.rules, /Sold to bob for \$300\.00\./);
    await expectText(dashboard.standing, 'bob won with $300.');
    await expectCount(dashboard.bidButtons, 0);
  });
});

scenario('a late bid extends an auction with a soft close as often as the seller allows',
  async (dashboard, gavel) => {
    await dashboard.sell({ name: 'Softly', startingBid: '5', seconds: 230,
      options: async (form) => {
        await form.getByLabel('Extension in minutes').fill('4');
        await form.getByLabel('Number of extensions').fill('1');
      } });
    const end = async () => (
      (await gavel.auctions()).find(({ name }) => name === 'Softly').closing_time);
    await dashboard.unfold();
    await expectText(dashboard.rules,
      /A bid in the last 4 minutes moves the end to 4 minutes after the bid\. This happens once at most\./);
    const first = await end();
    await dashboard.bid(dashboard.sale, 'ann', '6');
    await expectText(dashboard.sale.locator('.time'), /^Last extension: \d/);
    const second = await end();
    assert.ok(second > first);
    await dashboard.bid(dashboard.sale, 'bob', '7');
    await expectText(dashboard.leader, 'by bob · 2 bids');
    assert.equal(await end(), second);
    await dashboard.close(); // otherwise it would end during a later scenario
    await expectText(dashboard.rules, /Sold to bob/);
  });

scenario('no bid extends an auction past its hard end', async (dashboard, gavel) => {
  const hardEnd = Math.ceil(Date.now() / 1000) + 235;
  await dashboard.sell({ name: 'Not past', startingBid: '5', seconds: 220,
    options: async (form) => {
      await form.getByLabel('Extension in minutes').fill('4');
      await form.getByLabel('Ends', { exact: true }).fill(localTime(hardEnd - 15));
      await form.getByLabel('Latest end').fill(localTime(hardEnd));
    } });
  const end = async () => (
    (await gavel.auctions()).find(({ name }) => name === 'Not past').closing_time);
  await dashboard.unfold();
  await expectText(dashboard.rules,
    /A bid in the last 4 minutes moves the end[\s\S]*The lot ends .+ at the latest\./);
  await expectText(dashboard.rules, /^(?![\s\S]*No bid moves this end)/);
  await dashboard.bid(dashboard.sale, 'ann', '6');
  await expectText(dashboard.sale.locator('.time'), /^Last extension: \d+ seconds?\s/);
  await expectText(dashboard.rules, /Bids are taken until .+\. No bid moves this end any more\./);
  assert.equal(await end(), hardEnd);
  await dashboard.bid(dashboard.sale, 'bob', '7');
  await expectText(dashboard.leader, 'by bob · 2 bids');
  assert.equal(await end(), hardEnd);
  await dashboard.close();
  await expectText(dashboard.rules, /Sold to bob for \$7\.00\./);
  await expectText(dashboard.rules, /^(?![\s\S]*No bid moves this end)/);
});

scenario('amounts have the symbol and the decimals of the auction’s currency',
  async (dashboard) => {
    await dashboard.sell({ name: 'In yen', startingBid: '1000',
      options: (form) => form.getByLabel('Currency').fill('jpy') });
    await expectText(dashboard.price, '¥1,000');
    await expectText(dashboard.bidButtons.first(), 'Bid ¥1,025');
    await dashboard.bid(dashboard.sale, 'ann', '1250.5');
    await expectText(dashboard.bidStatus, 'An amount in JPY has no decimals.');
    await dashboard.bid(dashboard.sale, 'ann', '1,250');
    await expectText(dashboard.standing, 'You lead at ¥1,250.');
    await dashboard.close();
    await expectText(dashboard.rules, /Sold to ann for ¥1,250\./);
  });

scenario('an auction without bids ends unsold', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({
    name: 'Left over', starting_bid: 5, duration_seconds: 3_600, reserve: 7,
  });
  await dashboard.go(`#/auctions/${id}`);
  await expectText(dashboard.leader, 'No bids yet');
  await dashboard.untilIdle();
  await gavel.advanceClock(3_600);
  await expectText(dashboard.leader, 'Nobody bid');
  await expectText(dashboard.rules, /The lot was not sold/);
}, { launch: () => GavelProcess.launch({ movableClock: true }) });

scenario('the form checks the rules and sends them',
  async (dashboard, gavel) => {
    const form = dashboard.createForm;
    await dashboard.create({ name: 'Plain', startingBid: '5' });
    await expectText(dashboard.statusOf(form), '“Plain” is open for bids.');
    await dashboard.create({ name: 'Ruled', startingBid: '5', seconds: 600, options: async () => {
      await form.getByLabel('Maximum bids').check();
      await form.getByLabel('Reserve').fill('many');
    } });
    await expectText(form.locator('.field-problem').filter({ hasText: 'Maximum' }),
      'Maximum bids need increments or a currency.');
    await expectText(form.locator('.field-problem').filter({ hasText: 'digits' }), /^Write the/);
    await form.getByLabel('Bid increments').selectOption('of one amount');
    await form.getByLabel('Increment', { exact: true }).fill('2.5');
    await form.getByLabel('Reserve').fill('80');
    await form.getByLabel('Buy it now for').fill('300');
    await form.getByLabel('Can be bought').selectOption('at any time');
    await form.getByLabel('Extension in minutes').fill('2');
    await form.getByRole('button', { name: 'Sell this lot' }).click();
    await expectText(dashboard.statusOf(form), '“Ruled” is open for bids.');
    const { proxy, increments, reserve_met: met, buy_now_price: price, buy_now_policy: policy,
      soft_close: soft } = (await gavel.auctions()).find(({ name }) => name === 'Ruled');
    assert.deepEqual({ proxy, increments, met, price, policy }, {
      proxy: true, increments: 2.5, met: false, price: 300, policy: 'always',
    });
    assert.deepEqual([soft.window_seconds, soft.extension_seconds], [120, 120]);
    await dashboard.create({ name: 'Falling', startingBid: '5', options: async () => {
      await form.getByLabel('Format').selectOption('Falling price, the first to accept wins');
      await form.getByLabel('Lowest price').fill('2');
      await form.getByLabel('Falls by').fill('1');
      await expectCount(form.locator('.field:visible').filter({ hasText: 'Reserve' }), 0);
    } });
    await expectText(dashboard.statusOf(form), '“Falling” is open for bids.');
    const dutch = (await gavel.auctions()).find(({ name }) => name === 'Falling');
    assert.deepEqual(dutch.dutch, { floor: 2, step: 1, interval_seconds: 60 });
  });
