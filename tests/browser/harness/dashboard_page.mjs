// Finds the parts of the dashboard by their labels and headings, as users do. `problems` lists
// errors, dialogs, and requests to other hosts.

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { eventually, expectEqual, expectText, WITHIN_MS } from './expect.mjs';
import { faultsOfScreen, INSPECTS_FLOWS } from './inspection.mjs';
import { useStrictHandling } from './strict_handling.mjs';

// Playwright loads faster with require() than with import.
const { chromium } = createRequire(import.meta.url)('playwright-core');

// The headless shell needs half the processor time.
const BROWSERS = ['/usr/bin/chromium-headless-shell', '/usr/bin/chromium'];
const DESKTOP = { width: 1440, height: 900 };
// ctest runs Node.js without its optimizing compilers, which cost a short test more than they save. Chromium
// then does the same. Benchmarks run without that option.
const THRIFTY = process.execArgv.includes('--no-opt')
  ? ['--js-flags=--no-maglev --no-turbofan', '--in-process-gpu'] : [];

export const CHROMIUM = process.env.CHROMIUM_BIN ?? BROWSERS.find(existsSync);

export function launchBrowser(executablePath = CHROMIUM) {
  return chromium.launch({
    executablePath,
    args: ['--no-sandbox', '--disable-gpu', '--disable-background-networking', '--no-first-run', ...THRIFTY],
    // Chromium sets this variable while its other threads call getenv(). Adding a variable can free the
    // array that they read, which crashes the browser as it starts. Replacing a value does not.
    env: { VK_ICD_FILENAMES: '/dev/null', ...process.env },
  });
}

// page.route() returns while the change is still a task in the page's queue. Keys and clicks overtake
// such tasks, and their requests would miss the route. So it also waits for a later task.
function waitForRoutes(page) {
  const route = page.route.bind(page);
  page.route = async (...rule) => {
    await route(...rule);
    // This fails if the page is being replaced, and the next one begins with the route.
    await page.evaluate(() => globalThis.scheduler.postTask(() => {})).catch(() => {});
  };
}

/**
 * Runs in the page. For each new address the page sets `data-view` on its body, even to the same
 * value, or shows that the view cannot be loaded. It draws the view in the next frame. If neither
 * happens in time, the test's next step reports what is missing.
 * @param {{hash: string, withinMs: number}} options
 */
async function changeView({ hash, withinMs }) {
  const before = location.href;
  location.hash = hash;
  const trouble = document.getElementById('view-trouble');
  if (location.href === before || trouble === null) return;
  await new Promise((resolve) => {
    const observer = new MutationObserver(finish);
    const timer = setTimeout(finish, withinMs);
    function finish() {
      observer.disconnect();
      clearTimeout(timer);
      requestAnimationFrame(resolve);
    }
    observer.observe(document.body, { attributeFilter: ['data-view'] });
    observer.observe(trouble, { attributeFilter: ['hidden'] });
  });
}

export class DashboardPage {
  #context;
  #origin;
  #unanswered = new Set();
  #isLeaving = false;
  problems = [];

  // In a browser context of its own. beforeLoad(page) runs before the page is opened.
  static async open(browser, url, { contextOptions = {}, ...options } = {}) {
    const context = await browser.newContext({ viewport: DESKTOP, ...contextOptions });
    const dashboard = await DashboardPage.#in(context);
    await dashboard.#load(url, options);
    return dashboard;
  }

  static async #in(context) {
    const dashboard = new DashboardPage();
    dashboard.#context = context;
    dashboard.page = await context.newPage();
    dashboard.page.setDefaultTimeout(WITHIN_MS);
    waitForRoutes(dashboard.page);
    dashboard.#watch();
    await useStrictHandling(dashboard.page, (problem) => dashboard.problems.push(problem));
    return dashboard;
  }

  // Loads the page as if for a new user. Only the browser's cache remains from earlier tests.
  async reopen(url, options = {}) {
    for (const tab of this.#context.pages()) if (tab !== this.page) await tab.close();
    await this.page.unrouteAll({ behavior: 'ignoreErrors' });
    await this.#context.setOffline(false);
    await this.#context.clearCookies();
    await this.page.mouse.move(0, 0); // cards under the pointer do not move
    await this.page.evaluate(() => {
      localStorage.clear();
      sessionStorage.clear();
      Storage.prototype.setItem = () => {}; // the page stores data when it is closed
    });
    // Otherwise the old page could take the answers that a test has prepared for the new one.
    // With about:blank, Chromium would start a new process for each page.
    this.#isLeaving = true;
    await this.page.goto(new URL('favicon.svg', url).href);
    this.#isLeaving = false;
    this.problems = [];
    this.#unanswered.clear();
    await this.page.setViewportSize(DESKTOP);
    await this.#load(url, options);
  }

  async #load(url, { beforeLoad = async () => {}, viewport = null, media = {} } = {}) {
    this.#origin = new URL(url).origin;
    await this.page.emulateMedia({ colorScheme: null, reducedMotion: null, ...media });
    if (viewport !== null) await this.page.setViewportSize(viewport);
    await beforeLoad(this.page);
    this.response = await this.page.goto(url);
  }

  // Another tab of the same browser. It is closed with this page.
  async openTab(hash) {
    const tab = await DashboardPage.#in(this.#context);
    tab.problems = this.problems;
    await tab.#load(`${this.#origin}/${hash}`);
    return tab;
  }

  #watch() {
    const { page } = this;
    page.on('request', (request) => {
      if (new URL(request.url()).origin !== this.#origin) {
        this.problems.push(`request to another host: ${request.url()}`);
      }
      if (!request.url().includes('/stream')) this.#unanswered.add(request);
    });
    for (const end of ['requestfinished', 'requestfailed']) {
      page.on(end, (request) => this.#unanswered.delete(request));
    }
    page.on('dialog', (dialog) => {
      if (this.#isLeaving) return dialog.accept(); // the last test has left a dialog unsaved
      this.problems.push(`dialog: ${dialog.message()}`);
      return dialog.dismiss();
    });
    page.on('pageerror', (error) => this.problems.push(`uncaught: ${error.stack}`));
    page.on('console', (message) => {
      if (!['error', 'warning'].includes(message.type())) return;
      // Chromium also logs errors of the API, which the page handles. A missing file is a problem.
      const { pathname } = new URL(message.location().url || this.#origin);
      const ofTheApi = message.text().startsWith("EventSource's response has a MIME type")
        || (pathname.includes('/api/') && message.text().startsWith('Failed to load resource'));
      // The page preloads the texts of the browser's language, also if the user has chosen another.
      const isUnused = /\/texts-\S+ was preloaded .* but not used/.test(message.text());
      if (!ofTheApi && !isUnused) this.problems.push(`console: ${message.text()} (${pathname})`);
    });
  }

  get origin() { return this.#origin; }

  // The addresses of the requests that are under way, without streams.
  get unanswered() { return [...this.#unanswered].map((request) => request.url()); }

  // The page loads some of its code after the first view, and offers the languages last.
  async untilFeaturesLoaded() {
    await this.page.locator('#languages option').first().waitFor({ state: 'attached' });
  }

  // Call it before a server ends or its clock advances, since requests that are under way then fail.
  async untilIdle() {
    await this.untilFeaturesLoaded();
    await expectEqual(() => this.unanswered, []);
  }

  async setOffline(offline) {
    if (offline) await this.untilIdle();
    await this.#context.setOffline(offline);
  }

  // Follows a link within the page, and waits until the new view has replaced the previous one.
  // Data that the view requests can arrive later.
  async go(hash) {
    try {
      await this.page.evaluate(changeView, { hash, withinMs: WITHIN_MS });
    } catch (error) {
      // The page reloads itself if the code of the view is gone.
      if (!error.message.includes('Execution context was destroyed')) throw error;
    }
  }

  /**
   * Sends the keys without waiting for the page in between, so that load cannot separate them.
   * @param {string} keys must all differ, since a second press would count as a held key
   */
  async typeAtOnce(keys) {
    await Promise.all([...keys].map((key) => this.page.keyboard.press(key)));
  }

  // On a phone and above the console, the staff's sidebar is behind a button.
  async showSidebar() {
    const toggle = this.page.locator('.frame-toggle:not([hidden])');
    await toggle.waitFor({ state: 'attached' });
    const isClosed = await toggle.getAttribute('aria-expanded') === 'false';
    if (isClosed && await toggle.isVisible()) await toggle.click();
  }

  // Follows a link of the staff's sidebar.
  async openPage(name) {
    await this.showSidebar();
    await this.page.locator('.frame-menu').getByRole('link', { name, exact: true }).click();
  }

  // Opens all folded parts of the view, once it shows one.
  async unfold() {
    await this.page.locator('.fold:visible').first().waitFor();
    await this.page.locator('.fold').evaluateAll((folds) => {
      for (const fold of folds) fold.open = true;
    });
  }

  // Presses a button in the menu of a sale's overview.
  async chooseMore(name) {
    const menu = this.page.locator('.menu:not(.line-menu):visible');
    // A click keeps the element that it has found, which may belong to a page that is leaving.
    await eventually(() => menu.locator('summary').click({ timeout: WITHIN_MS / 5 }));
    await menu.getByRole('button', { name, exact: true }).click();
  }

  get joinForm() { return this.page.locator('.join-form:visible'); }

  // Uses the sign-in link that is open, and waits for the page that follows.
  async join(name) {
    const field = this.joinForm.getByLabel('Your name');
    await this.joinForm.waitFor();
    if (await field.isVisible()) await field.fill(name); // unless the account has one
    await this.joinForm.getByRole('button', { name: 'Join' }).click();
    await expectText(this.page.locator('#account'), new RegExp(`^${name}\\s+#\\d+`));
    await eventually(() => assert.doesNotMatch(new URL(this.page.url()).hash, /^#\/in\b/));
  }

  get connection() { return this.page.locator('#connection'); }
  get stale() { return this.page.locator('#stale'); }
  get notices() { return this.page.getByRole('log', { name: 'Notices' }); }
  get createForm() { return this.page.locator('#create-form'); }
  get importForm() { return this.page.locator('#import-form'); }
  get bulkForm() { return this.page.locator('#bulk-form'); }
  get bulkLines() { return this.bulkForm.getByRole('listitem'); }
  get dialog() { return this.page.getByRole('dialog'); }

  // Rows of the history's table.
  get historyRows() {
    return this.page.getByRole('table', { name: 'History' }).locator('tbody tr');
  }

  // On an auction's page.
  get bids() { return this.page.getByRole('list', { name: 'Bids' }).getByRole('listitem'); }
  get ownBids() {
    return this.page.getByRole('list', { name: 'My bids' }).getByRole('listitem');
  }

  get sale() { return this.page.locator('.sale'); }

  get cluster() { return this.page.getByRole('region', { name: 'Cluster' }); }

  // Read by screen readers.
  get clusterStatus() { return this.cluster.getByRole('status'); }

  nodeRow(name) {
    return this.cluster.getByRole('row')
      .filter({ has: this.page.getByRole('rowheader', { name }) });
  }

  get cards() { return this.page.getByRole('article'); }

  card(name) {
    return this.cards.filter({
      has: this.page.getByRole('heading', { level: 3, name, exact: true }),
    });
  }

  // On the operators' page.
  metric(name) {
    return this.page.locator('.metric-list > div')
      .filter({ has: this.page.getByText(name, { exact: true }) }).locator('dd');
  }

  statusOf(form) {
    return form.getByRole('status');
  }

  // The message beside the field that has the focus and is marked as invalid.
  problemOf(form) {
    return form.locator('[aria-invalid="true"]:focus ~ .field-problem');
  }

  async show(words) {
    await this.page.getByRole('radio', { name: words }).check({ force: true });
  }

  // Sets the user's name.
  async bidAs(name) {
    const button = this.page.locator('#name');
    if (await button.textContent() === name) return;
    await button.click();
    await this.dialog.getByLabel('Your name').fill(name);
    await this.dialog.getByRole('button', { name: 'Keep' }).click();
  }

  // Types an amount on a lot's page. place: that page's `sale`, or a card, whose lot is opened.
  async bid(place, bidder, amount, label = 'Amount') {
    await this.bidAs(bidder);
    const isCard = await place.evaluate((node) => node.matches('article'));
    if (isCard) await place.getByRole('link').first().click();
    await this.typeBid(amount, label);
  }

  // Notices close after some seconds, unless the pointer is on them. From now on each one stays,
  // however long the next steps take.
  async holdNotices() {
    await this.page.locator('#notices').evaluate((root) => {
      new MutationObserver(() => {
        for (const notice of root.children) notice.dispatchEvent(new Event('pointerenter'));
      }).observe(root, { childList: true });
    });
  }

  // Also answers the question that the page asks about an unusual amount.
  async typeBid(amount, label = 'Amount') {
    const field = this.sale.getByLabel(label, { exact: true });
    await this.sale.locator('.bid-box:not([aria-busy="true"])').waitFor({ state: 'attached' });
    await this.sale.locator('.bid-other, .bid-form').filter({ visible: true }).first().waitFor();
    if (!await field.isVisible()) {
      await this.sale.getByRole('button', { name: /^(Other amount|Set a maximum|Raise)/ }).click();
    }
    await field.fill(amount);
    await this.sale.locator('.bid-form .button:not([type])').click();
    const meant = this.dialog.getByRole('button', { name: /anyway$/ });
    if (await meant.isVisible()) await meant.click();
  }

  // Without rules, unless options(form) sets them. seconds: until the end; null for no end.
  async create({ name, description = '', startingBid, seconds = null, options = null }) {
    const form = this.createForm;
    await this.go('#/sell');
    await form.getByLabel('Title').fill(name);
    await form.getByLabel('Description').fill(description);
    await form.getByLabel('Starting bid').fill(startingBid);
    await form.getByLabel('Ends', { exact: true }).fill(
      seconds === null ? '' : await this.localTimeIn(seconds));
    const more = form.getByText('More rules');
    if (!await form.getByLabel('Format').isVisible()) await more.click();
    await form.getByLabel('Format').selectOption('english');
    await form.getByLabel('Maximum bids').uncheck();
    await form.getByLabel('Bid increments').selectOption('any amount above the price');
    if (seconds !== null) await form.getByLabel('Extension in minutes').fill('');
    await options?.(form);
    await form.getByRole('button', { name: 'Sell this lot' }).click();
  }

  // As the value of a datetime-local field, in the page's time zone.
  localTimeIn(seconds) {
    return this.page.evaluate((ms) => {
      const at = new Date(Math.ceil((Date.now() + ms) / 1000) * 1000);
      // Browsers leave out seconds that are 0.
      return new Date(at - at.getTimezoneOffset() * 60_000).toISOString().slice(0, 19)
        .replace(/:00$/, '');
    }, seconds * 1_000);
  }

  // Creates an auction and opens its page.
  async sell(auction) {
    await this.create(auction);
    await this.page.getByRole('link', { name: 'See the lot' }).click();
    await this.page.getByRole('heading', { level: 2, name: auction.name }).waitFor();
  }

  bidMaximum(place, bidder, most) {
    return this.bid(place, bidder, most, 'Your maximum');
  }

  get bidStatus() { return this.sale.locator('.bid-box').getByRole('status'); }
  get rules() { return this.page.locator('.rules'); }
  get price() { return this.sale.locator('.price'); }
  get leader() { return this.sale.locator('.leader'); }
  get standing() { return this.sale.locator('.standing'); }
  // The buttons that bid.
  get bidButtons() { return this.sale.getByRole('button', { name: /^Bid / }); }

  async bulkBid(auctionName, lines) {
    await this.go('#/sell/bids');
    await this.bulkForm.getByLabel('Lot').fill(auctionName);
    await this.bulkForm.getByLabel('Bids', { exact: true }).fill(lines);
    await this.bulkForm.getByRole('button', { name: /^Place/ }).click();
  }

  // Scrolls from the top of the page to its end, one step per frame.
  async scrollThrough(steps) {
    await this.page.evaluate(async (count) => {
      const height = document.documentElement.scrollHeight;
      for (let i = 1; i <= count; i += 1) {
        scrollTo(0, (height * i) / count);
        await new Promise(requestAnimationFrame);
      }
    }, steps);
  }

  // On an auction's page.
  async close() {
    await this.sale.getByRole('button', { name: 'Close the lot' }).click();
    await this.dialog.getByRole('button', { name: 'Close the lot' }).click();
  }

  // For a state that only a test's steps reach; all others are in the catalogue of screens. It checks
  // the layout and accessibility only in the campaigns. options: see faultsOfScreen().
  async inspect(name, options = {}) {
    if (INSPECTS_FLOWS) assert.deepEqual(await faultsOfScreen(this.page, name, options), []);
  }

  // Fails if the user would have to scroll sideways.
  async expectToFit(what = '') {
    const [content, screen] = await this.page.evaluate(() => [
      document.documentElement.scrollWidth, document.documentElement.clientWidth]);
    assert.ok(content <= screen, `${what}: ${content} px on a screen of ${screen} px`);
  }

  // Clicks a button or link, and returns the file: { name, text }.
  async download(button) {
    const [file] = await Promise.all([this.page.waitForEvent('download'), button.click()]);
    return { name: file.suggestedFilename(), text: await readFile(await file.path(), 'utf8') };
  }

  // One of the files in the report's menu.
  async downloadFromMenu(name) {
    await this.page.locator('.page-actions .menu > summary:visible').click();
    return this.download(this.page.getByRole('button', { name, exact: true }));
  }

  async photograph(name) {
    const folder = await mkdtemp(join(tmpdir(), 'gavel-browser-failure-'));
    const path = join(folder, `${name.replace(/\W+/g, '_').slice(0, 80)}.png`);
    await this.page.screenshot({ path });
    return path;
  }

  dispose() {
    return this.#context.close();
  }
}
