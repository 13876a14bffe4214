// The time left, by the server's clock, and the end of an auction.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { eventually, expectCount, expectText } from '../harness/expect.mjs';
import { leanAuction, replayed, scenarios, streamEvent } from '../harness/scenarios.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const { scenario } = scenarios();

const WITH_MOVABLE_CLOCKS = {
  launch: () => GavelProcess.launch({ movableClock: true }),
  beforeLoad: (page) => page.clock.install(),
};

// Lets the time pass for the server and for the page, until this moment in Unix seconds.
async function advanceTo(dashboard, gavel, moment) {
  await dashboard.untilIdle();
  await gavel.advanceClock(moment - gavel.now());
  await dashboard.page.clock.setSystemTime(gavel.now() * 1_000);
}

// Shifts the clock of the page.
function clockOff(milliseconds) {
  return (page) => page.addInitScript((off) => {
    const RealDate = Date;
    const now = RealDate.now.bind(RealDate);
    window.Date = class extends RealDate {
      constructor(...given) {
        if (given.length === 0) super(now() + off);
        else super(...given);
      }

      static now() { return now() + off; }
    };
  }, milliseconds);
}

/**
 * @param {import('playwright-core').Locator} shown
 * @param {number} end in Unix seconds
 */
async function expectTimeLeft(shown, end) {
  await eventually(async () => {
    const before = Date.now() / 1000;
    const [, m, s] = /^(\d+)m (\d+)s$/.exec(await shown.innerText());
    const after = Date.now() / 1000;
    const left = Number(m) * 60 + Number(s);
    // Rounded up to a second, drawn within a tenth of one.
    assert.ok(left <= Math.ceil(end - before) + 0.2, `${left} of ${end - before}`);
    assert.ok(left >= end - after - 0.2, `${left} of ${end - after}`);
  });
}

for (const [words, minutes] of [['ahead', 10], ['behind', -10]]) {
  scenario(`a computer whose clock is ten minutes ${words} shows the correct time left`,
    async (dashboard, gavel) => {
      const { id } = await gavel.createAuction({
        name: `Seen ${words}`, starting_bid: 5, duration_seconds: 3_000,
      });
      const end = (await gavel.auction(id)).closing_time;
      const shown = dashboard.card(`Seen ${words}`).locator('.time-left');
      await expectTimeLeft(shown, end);
      await dashboard.go('#/operators');
      await expectText(dashboard.metric('This computer’s clock'),
        new RegExp(`^(10m 00s|9m 59s) ${words}$`));
    }, { newContext: true, beforeLoad: clockOff(minutes * 60_000) });
}

scenario('the time left stays correct when the computer’s clock is set',
  async (dashboard, gavel) => {
    const { closing_time: end } = await gavel.createAuction({
      name: 'Set', starting_bid: 5, duration_seconds: 3_000,
    });
    const shown = dashboard.card('Set').locator('.time-left');
    await expectTimeLeft(shown, end);
    await dashboard.page.evaluate(() => { window.setTo(600_000); });
    await expectTimeLeft(shown, end);
  }, {
    newContext: true,
    beforeLoad: (page) => page.addInitScript(() => {
      const now = Date.now.bind(Date);
      let off = 0;
      window.setTo = (milliseconds) => { off = milliseconds; };
      Date.now = () => now() + off;
    }),
  });

// Creates a lot and opens its page. Returns the box with its time.
async function open(dashboard, gavel, fields) {
  const { id, closing_time: end } = await gavel.createAuction({ starting_bid: 5, ...fields });
  await expectCount(dashboard.card(fields.name), 1);
  await dashboard.go(`#/auctions/${id}`);
  await expectText(dashboard.page.locator('.lot-title'), fields.name);
  return { id, end, time: dashboard.sale.locator('.time') };
}

scenario('an auction without a duration has no end', async (dashboard, gavel) => {
  const { time } = await open(dashboard, gavel, { name: 'Endless vase' });
  await expectText(time, /^Time left\s+No end$/);
  await dashboard.go('#/auctions');
  await expectText(dashboard.card('Endless vase').locator('.time-left'), 'No end');
});

scenario('near the end the time left changes its colour and label and shows tenths',
  async (dashboard, gavel) => {
    const { end, time } = await open(dashboard, gavel, { name: 'Ending', duration_seconds: 3_600 });
    const colours = [];
    for (const [seconds, phase, words] of [
      [539, 'running', /^Time left\s+8m \d\ds$/], [59, 'soon', /^Ending soon\s+\d\ds$/],
      [10, 'soon', /^Ending soon\s+\d\.\ds$/],
    ]) {
      await advanceTo(dashboard, gavel, end - seconds);
      colours.push(await eventually(async () => {
        // One reading, since the last phase is short.
        const shown = await time.evaluate((box) => ({
          words: box.innerText.trim(),
          phase: box.dataset.phase,
          isStale: box.closest('[data-stale="true"]') !== null,
          colour: getComputedStyle(box.querySelector('.time-left')).color,
        }));
        assert.match(shown.words, words);
        assert.equal(shown.phase, phase);
        assert.ok(!shown.isStale, 'after the jump of its clock, the page is grey until it has reconnected');
        return shown.colour;
      }));
    }
    assert.notEqual(colours[0], colours[1]);
    assert.equal(colours[1], colours[2]);
  }, WITH_MOVABLE_CLOCKS);

scenario('an auction whose time is over shows that and accepts no bids',
  async (dashboard, gavel) => {
    const { end, time } = await open(dashboard, gavel,
      { name: 'Shortest sale', duration_seconds: 3_600 });
    await advanceTo(dashboard, gavel, end);
    await expectText(time, /^Ended\s+\d+:\d\d:\d\d [AP]M$/);
    await expectText(dashboard.sale.locator('.price-box'), /Nobody bid$/);
    await expectCount(dashboard.bidButtons, 0);
    await dashboard.go('#/auctions');
    await expectText(dashboard.card('Shortest sale').locator('.time-left'), 'Ended');
    await expectText(dashboard.card('Shortest sale').locator('.card-state'), 'Not sold');
    await dashboard.go('#/history');
    await expectText(dashboard.historyRows.first(), /Shortest sale\s+Time ended without a sale/);
  }, WITH_MOVABLE_CLOCKS);

{
  const passed = replayed(() => streamEvent('a-log-9.1', 'snapshot', {
    auctions: [leanAuction({ name: 'Overdue', closing_time: 1_700_000_000, duration_seconds: 60 })],
    events: [],
  }));
  scenario('only the server ends an auction', async (dashboard) => {
    await expectText(dashboard.card('Overdue').locator('.time-left'), 'Ending…');
    await expectText(dashboard.card('Overdue').locator('.card-state'), 'No bids');
  }, { live: false, ...passed });
}

scenario('a closed auction shows its result and the time', async (dashboard, gavel) => {
  const { id, time } = await open(dashboard, gavel, { name: 'Cello', starting_bid: 500 });
  await gavel.placeBid(id, 'yo', 900);
  await gavel.closeAuction(id);
  await expectText(time, /^Closed\s+\d+:\d\d:\d\d [AP]M$/);
  await expectText(dashboard.sale.locator('.price-box'), /^Sold for\s+\$900\.00\s+to yo · 1 bid$/);
  await dashboard.go('#/auctions');
  await expectText(dashboard.card('Cello').locator('.card-state'), 'Sold');
});

test('the server clock uses all answers and recovers when a clock is set', async () => {
  const { ServerClock } = await import('../../../frontend/static/connection/server_clock.js');
  const clock = new ServerClock();
  assert.equal(clock.measured, false);
  assert.equal(clock.offset, 0);
  const at = Date.now() / 1000;
  // The server is 100.2 s ahead; this answer has whole seconds.
  clock.observe(Math.floor(at + 100.2), 1, at, at);
  assert.ok(clock.measured);
  // Milliseconds, in a request that took half a second.
  clock.observe(at + 100.2, 0.001, at - 0.25, at + 0.25);
  assert.ok(Math.abs(clock.offset - 100.2) <= clock.uncertainty + 0.001);
  assert.ok(clock.uncertainty <= 0.26);
  clock.observe(at + 100.3, 0.001, at + 0.1, at + 0.1);
  assert.ok(Math.abs(clock.offset - 100.2) < 0.01);
  clock.observe(at - 7, 0.001, at, at); // it was set
  assert.ok(Math.abs(clock.offset + 7) < 0.01);
  clock.observe(NaN, 1, at, at);
  assert.ok(Math.abs(clock.offset + 7) < 0.01);
});
