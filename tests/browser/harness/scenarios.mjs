// Each file of browser tests starts one browser and one server. Each scenario loads the page anew.
// It fails if the page logs an error or sends a request to another host, or if a server has a fault.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import './no_browser.mjs';
import { checkFaults } from '../servers/faults.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';
import { DashboardPage, launchBrowser } from './dashboard_page.mjs';
import { expectText, SLOWNESS } from './expect.mjs';

export const STREAM = '**/api/updates/stream*';
export const POLL = /\/api\/updates\?/;
export const WITHDRAWAL = '**/api/writes/withdraw';

// Returns { scenario, withAnother, server(), browser() }. launch() returns a server: an object with
// dashboardUrl, output and dispose().
export function scenarios({ launch = () => GavelProcess.launch() } = {}) {
  let browser;
  let gavel;
  // Loading a page in a new browser context takes three times as long, so scenarios share two.
  const shared = { user: null, other: null };

  before(async () => {
    // If one of them fails, after() must close the other one, or the test would never end.
    const [launched, started] = await Promise.allSettled([launchBrowser(), launch()]);
    browser = launched.value;
    gavel = started.value;
    for (const { reason } of [launched, started]) if (reason !== undefined) throw reason;
  });

  after(async () => {
    await browser?.close();
    await gavel?.dispose();
  });

  // Opens the page for one test and closes it after a failure. options: see scenario().
  async function withPage(name, url, { live, newContext, ...options }, run) {
    const own = newContext || options.contextOptions !== undefined;
    let dashboard = own ? null : shared[name];
    if (dashboard?.origin === new URL(url).origin) await dashboard.reopen(url, options);
    else {
      await dashboard?.dispose();
      dashboard = await DashboardPage.open(browser, url, options);
    }
    let passed = false;
    try {
      if (live) await expectText(dashboard.connection, 'Live');
      await run(dashboard);
      assert.deepEqual(dashboard.problems, []);
      passed = true;
    } catch (error) {
      for (const problem of dashboard.problems) console.error(`page of the ${name}: ${problem}`);
      console.error(`screenshot of the ${name}: ${await dashboard.photograph(name)}`);
      throw error;
    } finally {
      if (own || !passed) await dashboard.dispose();
      if (!own) shared[name] = passed ? dashboard : null;
    }
  }

  // run(dashboard, server). Options:
  //   live        wait until the page is live (true)
  //   url(server) the address to open (the dashboard's)
  //   launch()    starts another server for this scenario
  //   beforeLoad(page)  can answer requests in place of the server
  //   viewport    the size of the screen, { width, height }
  //   media       colour scheme and reduced motion, for Playwright's emulateMedia()
  //   newContext  use another browser context, for changes of the page's clock or scripts
  //   contextOptions    Playwright's, for another browser context
  function scenario(name, run, {
    launch: launchOther = null, live = true, url = (from) => from.dashboardUrl, timeout = 60_000,
    ...options
  } = {}) {
    test(name, { timeout: timeout * SLOWNESS }, async () => {
      const started = launchOther === null ? gavel : await launchOther();
      try {
        await withPage('user', url(started), {
          live, newContext: launchOther !== null, ...options,
        }, (dashboard) => run(dashboard, started));
        checkFaults();
      } catch (error) {
        console.error(`last output of the server:\n${started.output}`);
        throw error;
      } finally {
        if (launchOther !== null) await started.dispose();
      }
    });
  }

  // Opens the same address for another user, in another browser context.
  function withAnother(dashboard, run) {
    return withPage('other', dashboard.page.url(), { live: true }, run);
  }

  return { scenario, withAnother, server: () => gavel, browser: () => browser };
}

// ---- Replies in place of the server ----------------------------------------------

export function streamEvent(id, type, data) {
  const text = typeof data === 'string' ? data : JSON.stringify(data);
  return `id: ${id}\nevent: ${type}\ndata: ${text}\n\n`;
}

export function leanAuction(fields = {}) {
  return {
    id: '9', name: 'Replayed', description: '', starting_bid: 1, current_bid: 1,
    highest_bidder: '', duration_seconds: 0, status: 'OPEN', status_reason: 'Open for bids',
    closing_time: 0, bid_count: 0, ...fields,
  };
}

export function happened(type, payload, auctionId = '9') {
  return { auction_id: auctionId, event_type: type, payload, timestamp: 1_700_000_000 };
}

// Answers the n-th request for the stream with answer(n), starting at 1. Each stream ends at once,
// and the browser reconnects.
export function replayed(answer) {
  const replay = { answers: 0 };
  replay.beforeLoad = (page) => page.route(STREAM, async (route) => {
    replay.answers += 1;
    const events = await answer(replay.answers);
    const [retryMs, body] = events === '' ? [100, 'event: ping\ndata: {}\n\n'] : [10, events];
    return route.fulfill({
      contentType: 'text/event-stream', body: `retry: ${retryMs}\n\n${body}`,
    });
  });
  return replay;
}

// Options of a scenario with `count` auctions: Lot 1, Lot 2, … fieldsOf(number) adds fields.
export function manyAuctions(count, fieldsOf = () => ({})) {
  const auctions = Array.from({ length: count }, (_, i) => leanAuction({
    id: String(i + 1), name: `Lot ${i + 1}`, current_bid: i + 1, bid_count: 0,
    ...fieldsOf(i + 1),
  }));
  return replayed((answer) => (answer === 1
    ? streamEvent('a-log-9000.0', 'snapshot', { auctions, events: [] }) : ''));
}
