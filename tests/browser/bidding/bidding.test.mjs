// Bidding on a lot's page: the buttons and the form, their messages, and the user's name.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import {
  eventually, expectAttribute, expectCount, expectText, expectValue,
} from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';

const { scenario } = scenarios();

// Creates a lot and opens its page.
async function open(dashboard, gavel, fields) {
  const { id } = await gavel.createAuction({ starting_bid: 5, ...fields });
  await dashboard.go(`#/auctions/${id}`);
  await expectText(dashboard.page.locator('.lot-title'), fields.name);
  return id;
}

const bidsOf = async (gavel, id) => (await gavel.auction(id)).bids.map(({ amount }) => amount);

scenario('the button names the next amount, and one press bids', async (dashboard, gavel) => {
  const id = await open(dashboard, gavel, { name: 'Globe', starting_bid: 60, increments: 2 });
  await dashboard.bidAs('alice');
  const labels = () => dashboard.bidButtons.evaluateAll(
    (buttons) => buttons.map((button) => button.textContent));
  await gavel.placeBid(id, 'bob', 60);
  await eventually(async () => assert.deepEqual(await labels(), ['Bid $62']));
  await expectText(dashboard.leader, 'by bob · 1 bid');
  // A press just after the change would be ignored. After an accepted one the button is gone.
  await eventually(async () => {
    await dashboard.bidButtons.evaluateAll((buttons) => buttons[0]?.click());
    await expectText(dashboard.standing, 'You lead at $62.', 1_000);
  });
  await expectText(dashboard.leader, 'by alice · 2 bids');
  await expectCount(dashboard.bidButtons, 0);
  await gavel.placeBid(id, 'bob', 70);
  await expectText(dashboard.standing, 'Outbid: bob leads at $70.');
  await eventually(async () => assert.deepEqual(await labels(), ['Bid $72']));
});

test('the next amount is above any price, and follows the increments', async () => {
  const { nextBid } = await import('../../../frontend/static/state/next_bids.js');
  const next = (price, fields = {}) => nextBid(
    { current_bid: price, currency: null, rules: null, ...fields });
  assert.deepEqual([0.5, 7.03, 412.5, 1_000.0001, 99_999_999_999, 100_000_000_000].map((price) => next(price)),
    [0.55, 7.1, 415, 1_025, 100_000_000_000, null]);
  const rules = (least, increments) => ({ rules: { min_next_bid: least, increments } });
  assert.equal(next(4.9, rules(5.15, 'ebay')), 5.15);
  assert.equal(next(9, rules(9, [{ below: 10, step: 1 }, { step: 2.5 }])), 9);
  assert.equal(next(1_000, { currency: 'JPY', ...rules(1_001, null) }), 1_025);
  for (let exponent = -4; exponent < 11; exponent += 0.01) {
    const price = Math.round(10 ** exponent * 10_000) / 10_000;
    const first = next(price);
    assert.ok(first > price, `${first} after ${price}`);
    assert.ok(first <= price * 1.11 + 0.05, `${first} after ${price}`);
    assert.equal(Math.round(first * 10_000) / 10_000, first);
  }
});

scenario('a double click is one bid, and the leader sees no error', async (dashboard, gavel) => {
  const id = await open(dashboard, gavel, { name: 'Pressed twice' });
  await dashboard.bidAs('alice');
  await dashboard.bidButtons.first().dblclick();
  await expectText(dashboard.standing, 'You lead at $5.10.');
  await expectCount(dashboard.sale.locator('[data-outcome="refused"]'), 0);
  await expectCount(dashboard.dialog, 0);
  assert.deepEqual(await bidsOf(gavel, id), [5.1]);
});

scenario('a press just after the amount has changed sends nothing', async (dashboard, gavel) => {
  const id = await open(dashboard, gavel, { name: 'Changing' });
  await dashboard.bidAs('alice');
  const next = dashboard.bidButtons.first();
  await expectText(next, 'Bid $5.10');
  // Presses in the moment in which the button gets another amount.
  await next.evaluate((button) => {
    new MutationObserver((_, observer) => {
      observer.disconnect();
      button.click();
    }).observe(button, { childList: true });
  });
  await gavel.placeBid(id, 'bob', 10);
  await expectText(dashboard.bidStatus,
    'The price has just changed. Press again to bid $10.25.');
  assert.deepEqual(await bidsOf(gavel, id), [10]);
  await eventually(async () => {
    // The button is gone if the bid of an earlier press has arrived meanwhile.
    await dashboard.bidButtons.evaluateAll(([button]) => button?.click());
    assert.deepEqual(await bidsOf(gavel, id), [10, 10.25]);
  });
});

scenario('a click into the field selects its amount, so typing replaces it',
  async (dashboard, gavel) => {
    const id = await open(dashboard, gavel, { name: 'Retyped', starting_bid: 78 });
    await dashboard.bidAs('alice');
    await dashboard.page.getByRole('button', { name: 'Other amount' }).click();
    const field = dashboard.sale.getByLabel('Amount');
    await field.fill('79.00');
    await dashboard.page.locator('.lot-title').click();
    await field.click();
    await dashboard.page.keyboard.type('80');
    await dashboard.page.keyboard.press('Enter');
    await expectText(dashboard.standing, 'You lead at $80.');
    assert.deepEqual(await bidsOf(gavel, id), [80]);
  });

scenario('an amount of ten times the next bid needs a confirmation', async (dashboard, gavel) => {
  const id = await open(dashboard, gavel, { name: 'Mistyped', starting_bid: 78, increments: 2 });
  await dashboard.bidAs('alice');
  await dashboard.page.getByRole('button', { name: 'Other amount' }).click();
  await dashboard.sale.getByLabel('Amount').fill('7809');
  await dashboard.page.keyboard.press('Enter');
  await expectText(dashboard.dialog, /Bid \$7,809\?\s+The lowest valid bid is \$78\./);
  await dashboard.dialog.getByRole('button', { name: 'Cancel' }).click();
  assert.deepEqual(await bidsOf(gavel, id), []);
  await dashboard.typeBid('779');
  await expectText(dashboard.standing, 'You lead at $779.');
});

scenario('the leader is warned before a bid that raises the own price', async (dashboard, gavel) => {
  const id = await open(dashboard, gavel, { name: 'Against oneself' });
  await dashboard.bid(dashboard.sale, 'alice', '6');
  await expectText(dashboard.standing, 'You lead at $6.');
  await dashboard.page.getByRole('button', { name: 'Raise your bid' }).click();
  await dashboard.sale.getByLabel('Amount').fill('7');
  await dashboard.page.keyboard.press('Enter');
  await expectText(dashboard.dialog, /You lead already\. A higher bid raises your own price\./);
  await dashboard.page.keyboard.press('Escape');
  assert.deepEqual(await bidsOf(gavel, id), [6]);
  await dashboard.typeBid('8');
  await expectText(dashboard.standing, 'You lead at $8.');
});

scenario('a lower maximum than before changes nothing, and the page shows the higher one',
  async (dashboard, gavel) => {
    await open(dashboard, gavel, { name: 'Lowered', proxy: true, increments: 1 });
    await dashboard.bidMaximum(dashboard.sale, 'alice', '40');
    await expectText(dashboard.standing, 'You lead at $5, your maximum is $40.');
    await dashboard.typeBid('20', 'Your maximum');
    await expectText(dashboard.bidStatus, 'Your higher maximum of $40 stands.');
    await expectText(dashboard.standing, 'You lead at $5, your maximum is $40.');
    await dashboard.page.reload();
    await expectText(dashboard.standing, 'You lead at $5, your maximum is $40.');
  });

scenario('a lower sealed bid than before changes nothing, and the page shows the higher one',
  async (dashboard, gavel) => {
    await open(dashboard, gavel, { name: 'Sealed lower', format: 'vickrey' });
    await dashboard.bid(dashboard.sale, 'alice', '40');
    await expectText(dashboard.standing, 'Your bid of $40 is in, hidden until the end.');
    await dashboard.typeBid('20');
    await expectText(dashboard.bidStatus, 'Your higher bid of $40 stands.');
    await expectText(dashboard.standing, 'Your bid of $40 is in, hidden until the end.');
  });

scenario('the answer to a low bid names the lowest valid amount', async (dashboard, gavel) => {
  const id = await open(dashboard, gavel, { name: 'Mirror', starting_bid: 20 });
  await dashboard.bid(dashboard.sale, 'alice', '20');
  await expectText(dashboard.bidStatus, 'Too low: bid more than $20.');
  // The message follows the price.
  await gavel.placeBid(id, 'bob', 31);
  await expectText(dashboard.bidStatus, 'Too low: bid more than $31.');
  assert.equal(await dashboard.sale.getByLabel('Amount').inputValue(), '20');
});

scenario('the form shows how it reads an amount, and does not send invalid text',
  async (dashboard, gavel) => {
    const id = await open(dashboard, gavel, { name: 'Vague', starting_bid: 200 });
    await dashboard.bidAs('alice');
    await dashboard.page.getByRole('button', { name: 'Other amount' }).click();
    const field = dashboard.sale.getByLabel('Amount');
    await field.fill('$ 1,250.5');
    await expectCount(dashboard.sale.getByRole('button', { name: 'Bid $1,250.50' }), 1);
    await dashboard.typeBid('plenty');
    await expectText(dashboard.bidStatus, 'Write the amount in digits, like 1250.50.');
    await expectAttribute(field, 'aria-invalid', 'true');
    assert.deepEqual(await bidsOf(gavel, id), []);
  });

scenario('amounts follow the number format of the user’s locale', async (dashboard, gavel) => {
  await open(dashboard, gavel, { name: 'Krug', starting_bid: 1200.5 });
  await expectText(dashboard.price, /^\$1\s200,50$/);
  await expectText(dashboard.bidButtons.first(), /^Bid \$1\s225$/);
  await dashboard.bid(dashboard.sale, 'alice', '1 250,75');
  await expectText(dashboard.price, /^\$1\s250,75$/);
}, { contextOptions: { locale: 'en-ZA' } });

scenario('a bid on a closed lot shows the reason', async (dashboard, gavel) => {
  const id = await open(dashboard, gavel, { name: 'Late', starting_bid: 20 });
  // The lot closes after the page has sent the bid.
  await dashboard.page.route('**/bid', async (route) => {
    await gavel.closeAuction(id);
    await route.continue();
  });
  await dashboard.bid(dashboard.sale, 'alice', '30');
  await expectText(dashboard.bidStatus, 'Bidding is over.');
});

scenario('a bid without an answer is sent again with the same key and counts once',
  async (dashboard, gavel) => {
    const id = await open(dashboard, gavel, { name: 'Interrupted' });
    const keys = [];
    let lost = 1; // answers to drop; the requests arrive
    await dashboard.page.route('**/bid', async (route) => {
      keys.push(await route.request().headerValue('idempotency-key'));
      if (lost === 0) return route.continue();
      lost -= 1;
      await route.fetch();
      return route.abort('connectionreset');
    });
    await dashboard.bid(dashboard.sale, 'alice', '9');
    await expectText(dashboard.bidStatus, 'Accepted. You lead at $9.');
    assert.equal(keys.length, 2);
    assert.ok(keys[0]);
    assert.equal(keys[0], keys[1]);
    assert.deepEqual(await bidsOf(gavel, id), [9]);

    await gavel.placeBid(id, 'bob', 10);
    await expectText(dashboard.standing, 'Outbid: bob leads at $10.');
    lost = 2;
    await dashboard.typeBid('12');
    await eventually(() => assert.equal(keys.length, 5));
    await expectText(dashboard.bidStatus, 'Accepted. You lead at $12.');
    assert.equal(new Set(keys.slice(2)).size, 1);
    assert.deepEqual(await bidsOf(gavel, id), [9, 10, 12]);
  });

scenario('only the first bid asks for a name, with a warning, and Escape sends nothing',
  async (dashboard, gavel) => {
    const id = await open(dashboard, gavel, { name: 'Anonymous' });
    const next = dashboard.bidButtons.first();
    await next.click();
    await expectText(dashboard.dialog, /Names are not protected here: anybody can bid under any name/);
    await dashboard.dialog.getByLabel('Your name').fill('nobody');
    await dashboard.page.keyboard.press('Escape');
    await expectCount(dashboard.dialog, 0);
    assert.deepEqual(await bidsOf(gavel, id), []);
    await next.click();
    await dashboard.dialog.getByRole('button', { name: 'Keep' }).click();
    await expectText(dashboard.dialog.locator('.field-problem'),
      'Write your name.');
    await dashboard.dialog.getByLabel('Your name').fill('zoë');
    await dashboard.page.keyboard.press('Enter');
    await expectText(dashboard.leader, 'by zoë · 1 bid');
    await open(dashboard, gavel, { name: 'Named' });
    await next.click();
    await expectText(dashboard.leader, 'by zoë · 1 bid');
    await dashboard.page.reload();
    await expectText(dashboard.page.locator('#name'), 'zoë');
    await dashboard.page.locator('#name').click();
    await expectText(dashboard.dialog, /^(?![\s\S]*Names are not protected)/);
  });

scenario('updates do not change what the user types', async (dashboard, gavel) => {
  const id = await open(dashboard, gavel, { name: 'Busy clock' });
  await dashboard.page.getByRole('button', { name: 'Other amount' }).click();
  const field = dashboard.sale.getByLabel('Amount');
  await field.fill('9');
  await gavel.placeBid(id, 'fast', 50);
  await expectText(dashboard.leader, 'by fast · 1 bid');
  await expectText(dashboard.sale.locator('.form-hint'), 'Bid more than $50.');
  await dashboard.page.keyboard.type('9');
  await expectValue(field, '99');
});

scenario('an outbid bidder sees a notice on other pages than the lot’s until they lead again',
  async (dashboard, gavel) => {
    const { id } = await gavel.createAuction({ name: 'Contested', starting_bid: 5 });
    await dashboard.bid(dashboard.card('Contested'), 'mira', '10');
    await expectText(dashboard.standing, 'You lead at $10.');
    await dashboard.go('#/auctions');
    await gavel.placeBid(id, 'rob', 12);
    await expectText(dashboard.notices, /Outbid: Contested\s+Now \$12\.00 by rob\./);
    await gavel.placeBid(id, 'mira', 15);
    await expectText(dashboard.notices, '');
    await gavel.placeBid(id, 'rob', 17);
    await dashboard.notices.getByRole('link', { name: 'Contested' }).click();
    await expectText(dashboard.page.getByRole('heading', { level: 2, name: 'Contested' }),
      'Contested');
    await expectText(dashboard.notices, '');
  });

scenario('a bidder who was outbid while away sees a notice', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({ name: 'Left alone', starting_bid: 5 });
  await dashboard.bid(dashboard.card('Left alone'), 'mira', '10');
  await expectText(dashboard.standing, 'You lead at $10.');
  // The page stores standings with a delay.
  await eventually(async () => assert.match(
    await dashboard.page.evaluate(() => localStorage.getItem('gavel.standings')),
    new RegExp(`"${id}","leading"`)));
  await dashboard.page.goto('about:blank');
  await gavel.placeBid(id, 'rob', 12);
  await dashboard.page.goto(gavel.dashboardUrl);
  await expectText(dashboard.notices, /Outbid: Left alone/);
});

scenario('a hidden page shows a browser notification', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({ name: 'Unseen', starting_bid: 5 });
  await dashboard.bid(dashboard.card('Unseen'), 'mira', '10');
  await expectText(dashboard.standing, 'You lead at $10.');
  await dashboard.page.evaluate(() => { window.isHidden = true; });
  await gavel.placeBid(id, 'rob', 12);
  await eventually(async () => assert.deepEqual(
    await dashboard.page.evaluate(() => window.notified),
    [['Outbid: Unseen', 'Now $12.00 by rob.']]));
}, {
  newContext: true,
  // Headless Chromium shows no notifications, so the test records them.
  beforeLoad: (page) => page.addInitScript(() => {
    window.notified = [];
    window.Notification = class extends EventTarget {
      static permission = 'granted';
      constructor(title, { body }) { super(); window.notified.push([title, body]); }
    };
    Object.defineProperty(document, 'hidden', { get: () => window.isHidden === true });
  }),
});
