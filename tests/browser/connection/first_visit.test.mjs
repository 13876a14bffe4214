// What a guest's browser loads, and a page that stays open across an upgrade.
// first_visit_speed.mjs measures the time.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { readableAccent } from '../../../frontend/static/state/house.js';
import { eventually, expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

let operator;
const { scenario, server, browser } = scenarios({
  launch: async () => {
    const gavel = await GavelProcess.launch();
    operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    await gavel.createAuction({ name: 'Vase', starting_bid: 10 });
    return gavel;
  },
});

// Returns the page's own requests, with the bytes that each has taken over the network.
async function visit(page) {
  await page.goto(server().dashboardUrl);
  await expectCount(page.getByRole('article'), 1);
  await expectCount(page.locator('#languages option[lang="de"]'), 1); // the last code has arrived
  return page.evaluate(() => performance.getEntriesByType('resource')
    .map(({ name, transferSize }) => ({ path: new URL(name).pathname, transferSize })));
}

// Without routes, since they switch off the browser's cache.
test('a first visit has at most 20 requests and no staff code, a second one no code', async () => {
  const context = await browser().newContext();
  try {
    const page = await context.newPage();
    const requested = [];
    page.on('request', (request) => requested.push(request.url()));
    const isCode = ({ path }) => path.startsWith('/assets/');
    const first = (await visit(page)).filter(isCode);
    assert.ok(requested.length <= 20, requested.join('\n'));
    assert.ok(first.length > 4 && first.every(({ transferSize }) => transferSize > 0));
    for (const { path } of first.filter((file) => file.path.endsWith('.js'))) {
      const map = await fetch(new URL(`${path}.map`, server().dashboardUrl));
      const sources = path.includes('old_browser') ? [] : (await map.json()).sources;
      assert.deepEqual(sources.filter((one) => /staff|frame|checkout|desk/.test(one)), []);
    }
    assert.ok(!requested.some((url) => url.includes('staff')));

    await page.goto('about:blank');
    const second = (await visit(page)).filter(isCode);
    assert.deepEqual(second.filter(({ transferSize }) => transferSize > 0), []);
    assert.equal(second.length, first.length);
  } finally {
    await context.close();
  }
});

test('the house has its name and colour before any script runs', async () => {
  await operator.request('PUT', '/api/house', { name: 'Hill <School>', accent: '#5a1020' });
  const context = await browser().newContext();
  try {
    const page = await context.newPage();
    await page.route('**/*.js', (route) => route.abort());
    await page.goto(server().dashboardUrl);
    await expectText(page.getByRole('heading', { level: 1 }), 'Hill <School>');
    assert.equal(await page.title(), 'Hill <School>');
    assert.equal(await page.evaluate(() => (
      getComputedStyle(document.body).getPropertyValue('--accent'))), '#5a1020');
  } finally {
    await context.close();
  }
});

test('the server and the page darken the same colours in the same way', async () => {
  const verdicts = new Set();
  for (const accent of ['#757575', '#6a6a6a', '#ee0000', '#008A00', '#0000ff', '#ffee00', '#ffffff']) {
    await operator.request('PUT', '/api/house', { accent });
    await eventually(async () => { // the page goes without the house if that is slow to read
      const page = await (await fetch(server().dashboardUrl)).text();
      assert.equal(/--house:(#\w+)/.exec(page)?.[1], readableAccent(accent), accent);
    });
    verdicts.add(readableAccent(accent) === accent);
  }
  assert.equal(verdicts.size, 2);
});

// The page that the browser gets first names files of an earlier version.
for (const [what, name] of [['code', 'staff-'], ['texts', 'staff_texts-en-'], ['style', 'forms-']]) {
  scenario(`a page from before an upgrade opens a view whose ${what} has a new name`,
    async (dashboard) => {
      await dashboard.go('#/sell');
      await expectCount(dashboard.createForm.filter({ visible: true }), 1);
      await eventually(async () => assert.ok(await dashboard.page.evaluate(() => (
        [...document.styleSheets].some(({ href, cssRules }) => (
          href?.includes('/forms-') && cssRules.length > 0))))));
      const isOld = (await dashboard.page.content()).includes(`${name}0GONE`);
      assert.equal(isOld, what === 'style'); // for a style the page need not be loaded again
      dashboard.problems = dashboard.problems.filter((problem) => !problem.includes('404'));
    }, {
      newContext: true,
      beforeLoad: (page) => page.route(server().dashboardUrl, async (route) => {
        const response = await route.fetch();
        const body = (await response.text()).replace(`assets/${name}`, `assets/${name}0GONE`);
        await route.fulfill({ response, body });
      }, { times: 1 }),
    });
}
