// Accessibility: axe, keyboard, labels, announcements, zoom, phones, reduced motion, stable layout.

import assert from 'node:assert/strict';

import { ANNOUNCE_MS } from '../../../frontend/static/limits.js';
import { faultsOn } from '../harness/axe.mjs';
import {
  eventually, expectAttribute, expectCount, expectEqual, expectText,
} from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const { scenario } = scenarios();

// Two passes cover both colour schemes and both layouts.
for (const [device, viewport, colorScheme] of [
  ['desktop', { width: 1440, height: 900 }, 'light'],
  ['phone', { width: 390, height: 844 }, 'dark'],
]) {
  scenario(`axe finds no serious problem on any view (${device}, ${colorScheme})`,
    async (dashboard, gavel) => {
      const { page } = dashboard;
      const names = [`Open, ${device}, ${colorScheme}`, `Over, ${device}, ${colorScheme}`];
      const open = await gavel.createAuction({
        name: names[0], starting_bid: 5, duration_seconds: 290, description: 'Short',
      });
      const over = await gavel.createAuction({ name: names[1], starting_bid: 5 });
      await gavel.placeBid(open.id, 'amy', 6);
      await gavel.placeBid(over.id, 'amy', 6);
      await gavel.closeAuction(over.id);
      await dashboard.bidAs('amy');
      const check = async (view, ready) => {
        await ready;
        assert.deepEqual(await faultsOn(page), [], view);
      };
      await check('list', expectText(dashboard.card(names[1]).locator('.badge-standing'), 'Won'));
      await gavel.placeBid(open.id, 'bob', 7);
      await check('outbid, with a notice', expectText(dashboard.notices, /Outbid/));
      await dashboard.bid(dashboard.card(names[0]), 'amy', '1');
      await check('a refused bid', expectText(dashboard.bidStatus, /^Too low/));
      await page.locator('#name').click();
      await check('the question for a name', expectCount(dashboard.dialog, 1));
      await page.keyboard.press('Escape');
      await dashboard.go('#/mine');
      await check('mine', expectText(page.locator('.mine'), /Yours/));
      await dashboard.go(`#/auctions/${over.id}`);
      await dashboard.unfold();
      await check('a lot that is over', expectCount(dashboard.bids, 1));
      await dashboard.sell({ name: `Own, ${device}, ${colorScheme}`, startingBid: '5' });
      await dashboard.sale.getByRole('button', { name: 'Close the lot' }).click();
      await check('the question before closing', expectCount(dashboard.dialog, 1));
      await page.keyboard.press('Escape');
      await dashboard.go('#/sell');
      await dashboard.createForm.getByText('More rules').click();
      await dashboard.createForm.getByRole('button', { name: 'Sell this lot' }).click();
      await check('selling, refused', expectCount(
        dashboard.createForm.locator('[aria-invalid]'), 2));
      await dashboard.go('#/sell/import');
      await check('selling many lots', expectCount(dashboard.importForm, 1));
      await dashboard.go('#/sell/bids');
      await dashboard.bulkForm.getByLabel('Bids', { exact: true }).fill('a, 9\nb');
      await check('many bids', expectCount(dashboard.bulkLines, 2));
      await dashboard.go('#/history');
      await check('history', eventually(async () => {
        assert.ok(await dashboard.historyRows.count() > 4);
      }));
      await dashboard.go('#/operators');
      await check('operators', expectText(dashboard.metric('Connection'), 'Live'));
      await page.evaluate(() => { document.getElementById('stale').hidden = false; });
      await check('stale', Promise.resolve());
      // Otherwise it could end during a later scenario. If it has ended, closing it is refused.
      await Promise.allSettled([gavel.closeAuction(open.id)]);
    }, { viewport, media: { colorScheme, reducedMotion: 'reduce' }, timeout: 120_000 });
}

scenario('a user can bid with the keyboard alone',
  async (dashboard, gavel) => {
    await gavel.createAuction({ name: 'By keyboard', starting_bid: 5 });
    await expectCount(dashboard.card('By keyboard'), 1);
    const { keyboard } = dashboard.page;
    const focused = () => dashboard.page.evaluate(() => {
      const node = document.activeElement;
      return node.getAttribute('aria-label') ?? node.labels?.[0]?.textContent.trim()
        ?? node.textContent.trim();
    });
    const tabTo = async (words) => {
      for (let i = 0; i < 40; i += 1) {
        await keyboard.press('Tab');
        if ((await focused()) === words) return;
      }
      assert.fail(`no way to “${words}” by Tab`);
    };
    await keyboard.press('Tab');
    await expectEqual(focused, 'Skip to content');
    await tabTo('Your name: not entered yet');
    await keyboard.press('Enter');
    await expectCount(dashboard.dialog, 1); // its module is fetched when it is first asked for
    await keyboard.type('keys');
    await keyboard.press('Enter');
    await expectCount(dashboard.dialog, 0);
    // The focus returns to the button.
    await expectEqual(focused, 'Your name: keys');
    await tabTo('By keyboard');
    await keyboard.press('Enter');
    await expectCount(dashboard.sale, 1);
    await expectEqual(focused, 'By keyboard');
    await tabTo('Other amount');
    await keyboard.press('Enter');
    await expectEqual(focused, 'Amount');
    await keyboard.type('7.5');
    await keyboard.press('Enter');
    await expectText(dashboard.leader, 'by keys · 1 bid');
    // The focus is on the next thing to do, not lost with the form.
    await eventually(async () => assert.equal(await focused(), 'Raise your bid'));
  });

scenario('the skip link moves the focus into the open view', async (dashboard) => {
  await dashboard.go('#/sell');
  await expectCount(dashboard.createForm, 1);
  await dashboard.page.locator('#skip').focus();
  await dashboard.page.keyboard.press('Enter');
  await dashboard.page.keyboard.press('Tab');
  await expectEqual(() => dashboard.page.evaluate(() => document.activeElement.textContent),
    'One lot');
  assert.match(dashboard.page.url(), /#\/sell$/);
});

scenario('arrow keys change the filter', async (dashboard, gavel) => {
  for (const category of ['Globes', 'Maps']) {
    await gavel.createAuction({ name: `One of the ${category}`, starting_bid: 5, category });
  }
  await dashboard.page.getByRole('radio', { name: 'All' }).focus();
  await dashboard.page.keyboard.press('ArrowRight');
  await eventually(() => assert.match(dashboard.page.url(), /category=(Globes|Maps)/));
});

scenario('screen readers hear prices of the user’s auctions, and one sentence for many changes',
  async (dashboard, gavel) => {
    const { id } = await gavel.createAuction({ name: 'Spoken', starting_bid: 1 });
    const other = await gavel.createAuction({ name: 'Unspoken', starting_bid: 1 });
    // No other scenario uses this name, since its auctions would be announced, too.
    await dashboard.bid(dashboard.card('Spoken'), 'listener', '2');
    await expectText(dashboard.page.locator('#announcer'), 'Spoken: $2.00 by listener.');
    await dashboard.page.evaluate(() => {
      window.said = [];
      const region = document.getElementById('announcer');
      new MutationObserver(() => window.said.push(region.textContent))
        .observe(region, { childList: true, characterData: true, subtree: true });
    });
    const begin = Date.now();
    for (let amount = 3; amount < 60; amount += 1) {
      await gavel.placeBid(id, 'flood', amount);
      await gavel.placeBid(other.id, 'flood', amount);
    }
    await expectText(dashboard.page.locator('#announcer'), 'Spoken: $59.00 by flood.');
    const said = await dashboard.page.evaluate(() => window.said);
    assert.ok(said.length <= 2 + (Date.now() - begin) / ANNOUNCE_MS, said.join(' | '));
    assert.ok(said.every((words) => words.startsWith('Spoken: ')), said.join(' | '));
    await expectAttribute(dashboard.page.locator('#announcer'), 'role', 'status');
  });

// It has its own server, because a lot of an earlier scenario moves the cards when it ends.
scenario('price changes do not move the layout', async (dashboard, gavel) => {
  const ids = [];
  for (let i = 0; i < 6; i += 1) {
    ids.push((await gavel.createAuction({ name: `Still ${i}`, starting_bid: 1 })).id);
  }
  await dashboard.bidAs('amy');
  await gavel.placeBid(ids[0], 'amy', 2);
  await expectText(dashboard.card('Still 0').locator('.badge-standing'), 'Leading');
  await dashboard.page.evaluate(() => {
    window.shifted = new Set();
    new PerformanceObserver((list) => {
      for (const { sources } of list.getEntries()) {
        for (const { node, previousRect, currentRect } of sources) {
          if (previousRect.right === currentRect.right) continue; // right-aligned text has grown
          const found = node?.nodeType === Node.TEXT_NODE ? node.parentElement : node;
          if (found) window.shifted.add(found.outerHTML);
        }
      }
    }).observe({ type: 'layout-shift' });
  });
  const places = () => dashboard.cards.evaluateAll((cards) => cards.map((card) => {
    const { x, y, width, height } = card.getBoundingClientRect();
    return [x, y, width, height];
  }));
  const before = await places();
  for (const amount of [9.99, 1_000, 123_456.7891, 99_999_999_999]) {
    for (const id of ids) await gavel.placeBid(id, `bidder of ${amount}`, amount);
  }
  await expectText(dashboard.card('Still 5').locator('.price'), '$99,999,999,999.00');
  assert.deepEqual(await places(), before);
  assert.deepEqual(await dashboard.page.evaluate(() => [...window.shifted]), []);
}, { launch: () => GavelProcess.launch() });

scenario('every view fits a phone, a zoom of 200 % and a wide screen', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({
    name: `Unbroken${'x'.repeat(400)}`, description: 'y'.repeat(900), starting_bid: 1e11,
  });
  for (const view of ['auctions', 'mine', `auctions/${id}`, 'sell', 'history', 'operators']) {
    await dashboard.go(`#/${view}`);
    await expectCount(dashboard.page.locator('h2:visible').first(), 1);
    // A zoom of 200 % halves the size of the screen.
    for (const [width, height] of [[360, 740], [640, 400], [2560, 1300]]) {
      await dashboard.page.setViewportSize({ width, height });
      await dashboard.expectToFit(view);
      // On phones the page of a lot has the next bid in place of the navigation.
      const links = await dashboard.page.locator('nav[aria-label="Main"] a').evaluateAll((all) => (
        all.filter((link) => link.checkVisibility()).flatMap((link) => {
          const box = link.getBoundingClientRect();
          return [box.width, box.height];
        })));
      assert.ok(Math.min(...links) >= 24, `${view}: a link of ${Math.min(...links)} px`);
    }
  }
});

scenario('with reduced motion no animation runs', async (dashboard, gavel) => {
  const { id } = await gavel.createAuction({ name: 'Calm', starting_bid: 1 });
  await gavel.placeBid(id, 'a', 2);
  await expectText(dashboard.card('Calm').locator('.price'), '$2.00');
  const longest = await dashboard.page.evaluate(() => Math.max(
    0, ...document.getAnimations().map((animation) => animation.effect.getTiming().duration)));
  assert.ok(longest <= 1, `${longest} ms`);
}, { media: { reducedMotion: 'reduce' } });

scenario('with reduced motion the projector’s controls do not fade', async ({ page }) => {
  await page.evaluate(() => { window.location.hash = '#/screen'; });
  const duration = await page.locator('.screen-controls')
    .evaluate((controls) => getComputedStyle(controls).transitionDuration);
  assert.equal(duration, '0s');
}, { media: { reducedMotion: 'reduce' } });
