// The first view, a bid in two browsers, and a flood of updates. As a benchmark (MEASURE) they take
// longer, and the page's times are measured.
//   FLOOD_SECONDS  the length of the flood: 3, as a benchmark 60

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { DashboardPage } from '../harness/dashboard_page.mjs';
import { eventually, expectCount, expectText, SLOWNESS } from '../harness/expect.mjs';
import { MEASURE, noteFigure } from '../harness/figures.mjs';
import { manyAuctions, scenarios } from '../harness/scenarios.mjs';
import { longestTask } from './main_thread.mjs';

const { scenario, browser, server } = scenarios();
const LOAD = fileURLToPath(new URL('load.mjs', import.meta.url));
const FLOOD_SECONDS = Number(process.env.FLOOD_SECONDS ?? (MEASURE ? 60 : 3));
const FLOOD_AUCTIONS = 1_000;
const UPDATES_PER_SECOND = 1_000;
const FIRST_VIEWS = 5;
const SETTLE_MS = 500; // until the browser has created the window
const BIDS_SIDE_BY_SIDE = MEASURE ? 15 : 3;
const PICTURE = new URL('../../../evaluation/catalogue/celadon-vase-480.webp', import.meta.url);

const PICTURES = 40;

// Options of a scenario with `count` lots that have a picture each, one of PICTURES.
function withPictures(count) {
  const many = manyAuctions(count, (number) => {
    const hash = String(number % PICTURES).padStart(64, '0');
    return { images: [{ small: hash, large: hash }] };
  });
  return {
    beforeLoad: async (page) => {
      await many.beforeLoad(page);
      await page.route('**/api/images/*', (route) => route.fulfill({
        contentType: 'image/webp', path: fileURLToPath(PICTURE),
      }));
    },
  };
}

function median(numbers) {
  return [...numbers].sort((a, b) => a - b)[Math.floor(numbers.length / 2)];
}

// Counts all received bytes of a page, with headers.
async function countBytes(page) {
  const session = await page.context().newCDPSession(page);
  const bytes = { files: 0, total: 0 };
  await session.send('Network.enable');
  session.on('Network.responseReceived', ({ response }) => {
    bytes.files += 1;
    bytes.total += response.encodedDataLength;
  });
  session.on('Network.dataReceived', ({ encodedDataLength }) => {
    bytes.total += encodedDataLength;
  });
  return bytes;
}

// Returns a function that returns the processor time of the page's main thread since then, in ms.
async function processorTime(page) {
  const session = await page.context().newCDPSession(page);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const worked = async () => {
    const { metrics } = await session.send('Performance.getMetrics');
    return metrics.find(({ name }) => name === 'TaskDuration').value * 1_000;
  };
  const before = await worked();
  return async () => await worked() - before;
}

// Resolves with the time from the start of the navigation to the first lot that can be opened, in
// ms. The page reports it, since polling would delay the page.
async function timeUntilUsable(page) {
  const session = await page.context().newCDPSession(page);
  await session.send('Runtime.enable');
  await session.send('Runtime.addBinding', { name: 'reportUsable' });
  await page.addInitScript(() => {
    const observer = new MutationObserver(() => {
      if (document.querySelector('.card a') === null) return;
      observer.disconnect();
      requestAnimationFrame(() => window.reportUsable(String(performance.now())));
    });
    observer.observe(document, { childList: true, subtree: true });
  });
  return new Promise((resolve) => {
    session.on('Runtime.bindingCalled', ({ payload }) => resolve(Number(payload)));
  });
}

// Opens the page with an empty cache. Resolves when it is usable. run(page) is called before the
// navigation.
async function firstView(run) {
  let begun;
  const dashboard = await DashboardPage.open(browser(), server().dashboardUrl, {
    beforeLoad: async (page) => {
      begun = await run(page);
      await pause(SETTLE_MS);
    },
  });
  try {
    await expectText(dashboard.connection, 'Live');
    return { ...begun, usable: await begun.usable };
  } finally {
    await dashboard.dispose();
  }
}

test('the first view takes less than 120 KB', { timeout: 120_000 * SLOWNESS }, async () => {
  for (let i = 0; i < 20; i += 1) {
    await server().createAuction({
      name: `First view ${i}`, description: 'A lot like any other', starting_bid: 5,
    });
  }
  const { usable: bytes } = await firstView(async (page) => {
    const counted = await countBytes(page);
    // What the page loads later is not part of the first view.
    return { usable: timeUntilUsable(page).then(() => ({ ...counted })) };
  });
  noteFigure(`first view with 20 lots, ${bytes.files} responses`, bytes.total / 1_000, 'KB', 120);
  assert.ok(bytes.total < 120_000, `${bytes.total} bytes`);
  if (!MEASURE) return;
  const times = [];
  const busy = [];
  for (let i = 0; i < FIRST_VIEWS; i += 1) {
    const { usable } = await firstView(async (page) => {
      const worked = await processorTime(page);
      const reported = timeUntilUsable(page);
      return { usable: reported.then(async (ms) => ({ ms, worked: await worked() })) };
    });
    times.push(usable.ms);
    busy.push(usable.worked);
  }
  noteFigure('until the first view is usable, median', median(times), 'ms', 300);
  noteFigure('CPU of the main thread for the first view, median', median(busy), 'ms', 300);
});

scenario('a bid in one browser appears in another',
  async (dashboard, gavel) => {
    const { id } = await gavel.createAuction({ name: 'Side by side', starting_bid: 1 });
    const other = await DashboardPage.open(browser(), gavel.dashboardUrl);
    try {
      await dashboard.bidAs('left');
      await dashboard.go(`#/auctions/${id}`);
      const price = other.card('Side by side').locator('.price');
      await expectText(price, '$1.00');
      await other.page.evaluate(() => {
        window.seenAt = {};
        const node = [...document.querySelectorAll('.card')].find(
          (card) => card.textContent.includes('Side by side')).querySelector('.price');
        new MutationObserver(() => { window.seenAt[node.textContent] ??= Date.now(); })
          .observe(node, { childList: true, characterData: true, subtree: true });
      });
      await dashboard.page.evaluate(() => {
        window.pressedAt = {};
        document.addEventListener('submit', () => {
          window.pressedAt[document.querySelector('.sale [name=amount]').value] = Date.now();
        }, { capture: true });
      });
      const delays = [];
      for (let amount = 3; amount < 3 + 2 * BIDS_SIDE_BY_SIDE; amount += 2) {
        await gavel.placeBid(id, 'right', amount - 1); // the page would ask the leader a question
        await expectText(dashboard.price, `$${amount - 1}.00`);
        await dashboard.bid(dashboard.sale, 'left', String(amount));
        await expectText(price, `$${amount}.00`);
        const pressed = await dashboard.page.evaluate((at) => window.pressedAt[at], String(amount));
        const seen = await other.page.evaluate((shown) => window.seenAt[shown], `$${amount}.00`);
        delays.push(seen - pressed);
      }
      noteFigure('from a bid to its price in another browser, median', median(delays), 'ms', 200);
      noteFigure('from a bid to its price in another browser, worst', Math.max(...delays), 'ms', 200);
      assert.deepEqual(other.problems, []);
    } finally {
      await other.dispose();
    }
  });

if (MEASURE) {
  scenario('scrolling through 5,000 lots with pictures', async (dashboard) => {
    await expectCount(dashboard.card('Lot 5000'), 1);
    const tasks = [];
    for (let round = 0; round < 3; round += 1) {
      tasks.push((await longestTask(browser(), async () => {
        await dashboard.scrollThrough(40); // each frame shows other cards
      })).processorMs);
    }
    noteFigure('CPU of the longest task while 5,000 lots scroll, median', median(tasks), 'ms', 50);
  }, { live: false, ...withPictures(5_000) });
}

scenario('in a flood of updates the page shows every bid, and its number of nodes is '
  + 'constant', async (dashboard, gavel) => {
  const ids = [];
  for (let i = 0; i < FLOOD_AUCTIONS; i += 1) {
    ids.push((await gavel.createAuction({ name: `Flooded ${i}`, starting_bid: 5 })).id);
  }
  const session = await dashboard.page.context().newCDPSession(dashboard.page);
  await session.send('HeapProfiler.enable');
  const used = async () => {
    await session.send('HeapProfiler.collectGarbage');
    const { usedSize } = await session.send('Runtime.getHeapUsage');
    const { nodes } = await session.send('Memory.getDOMCounters');
    return { megabytes: usedSize / 1e6, nodes };
  };
  const flood = async (seconds, price) => {
    const { stdout } = await promisify(execFile)(process.execPath, [
      LOAD, gavel.gatewayUrl, ...[UPDATES_PER_SECOND, seconds, price].map(String), ...ids]);
    return JSON.parse(stdout);
  };
  // The first part fills the page's lists and caches.
  const warm = await flood(Math.max(3, FLOOD_SECONDS / 5), 10);
  const memoryBefore = await used();
  let done;
  const run = async () => { done = await flood(FLOOD_SECONDS, 1_000); };
  const longest = await (MEASURE ? longestTask(browser(), run) : run());
  const memoryAfter = await used();

  // The page shows every bid.
  await dashboard.go('#/operators');
  await eventually(async () => {
    const shown = Number((await dashboard.metric('Bids placed').innerText()).replace(/\D/g, ''));
    const auctions = await gavel.auctions();
    assert.equal(shown, auctions.reduce((sum, { bids: made }) => sum + made.length, 0));
  });
  if (MEASURE) {
    const during = `${FLOOD_SECONDS * UPDATES_PER_SECOND} bids`;
    noteFigure(`duration of ${during}`, done.seconds, 's', Math.ceil(FLOOD_SECONDS * 1.05));
    noteFigure(`longest task during ${during}`, longest.wallMs, 'ms', 100);
    noteFigure(`CPU of the longest task during ${during}`, longest.processorMs, 'ms', 100);
    noteFigure(`growth of the page's heap during ${during}`,
      memoryAfter.megabytes - memoryBefore.megabytes, 'MB', 2);
  }
  assert.equal(warm.refused + done.refused, 0);
  assert.ok(memoryAfter.nodes - memoryBefore.nodes < 500, `${memoryAfter.nodes} nodes`);
}, { timeout: (120 + 2 * FLOOD_SECONDS) * 1_000 });
