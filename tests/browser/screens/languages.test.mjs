// All pages with all kinds of lots: in German no English word, nothing serious for axe, and on a
// phone no cut text. The same in a language that is added as files, and has longer texts.

import assert from 'node:assert/strict';
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { faultsOn } from '../harness/axe.mjs';
import { eventually, expectCount } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { textFilesOf, textsOf } from '../harness/texts.mjs';
import { Account } from '../houses/account.mjs';
import { fillCatalogue } from '../houses/catalogue.mjs';
import { FROM_SOURCES, GavelProcess } from '../servers/gavel_process.mjs';

const SHORT_LOT = {
  soft_close: { window_seconds: 120, extension_seconds: 120, max_times: 3 },
  buy_now_price: 90, buy_now_policy: 'until_first_bid', duration_seconds: 100,
};

let operator;
let ann;
let lots; // with all kinds of rules and ends

const { scenario } = scenarios({ launch: () => launchWithLots() });

async function launchWithLots(environment = {}) {
  const gavel = await GavelProcess.launch({
    environment: { ACCESS: 'accounts', ...environment }, movableClock: true,
  });
  operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  const { token } = await operator.request('POST', '/api/tokens', {});
  lots = await makeLots();
  await gavel.advanceClock(SHORT_LOT.soft_close.extension_seconds); // ends the short lot
  await fillCatalogue(gavel.gatewayUrl, { count: 12, language: 'de', token });
  return gavel;
}

async function makeLots() {
  ann = await operator.invite('Ann', 1_000);
  const now = Math.floor(Date.now() / 1_000);
  const kinds = [
    { proxy: true, increments: 1, reserve: 500, duration_seconds: 3_000, retractions: true,
      buy_now_price: 900, buy_now_policy: 'always',
      soft_close: { window_seconds: 120, extension_seconds: 120 } },
    SHORT_LOT,
    { format: 'sealed_first_price' }, { format: 'vickrey' },
    { opens_at: now + 86_400, duration_seconds: 86_400 },
    { format: 'dutch', starting_bid: 90, dutch: { floor: 10, step: 1, interval_seconds: 3_600 } },
    {}, {},
  ];
  const ids = [];
  for (const [i, rules] of kinds.entries()) {
    const { id } = await operator.createAuction({ name: `№ ${i}`, starting_bid: 5, ...rules });
    if (rules.opens_at === undefined && rules.format !== 'dutch') await ann.placeBid(id, 10 + i);
    ids.push(id);
  }
  await operator.request('POST', `/api/auctions/${ids.at(-1)}/close`, {});
  await operator.request('POST', `/api/auctions/${ids.at(-2)}/cancel`, {});
  return ids;
}

// Yields these places, the pages of all lots, and last that of a lot which is about to end. That lot
// is open only during its visit, so that it cannot end during another one.
async function* withLots(places) {
  yield* [...places, ...lots.map((id) => `auctions/${id}`)];
  const { id } = await operator.createAuction({ name: '№ 8', starting_bid: 5, ...SHORT_LOT });
  await ann.placeBid(id, 10);
  yield `auctions/${id}`;
  await operator.request('POST', `/api/auctions/${id}/close`, {});
}

// ---- Words -----------------------------------------------------------------------

const ICU_SYNTAX = /(\{\w+\}|\{\w+, \w+,|(?:=\d|one|other) \{)/g;
// Names of people, products and currencies, and the placeholders of a payment link.
const NOT_TRANSLATED = /\b(Ida|Olga|Ann|Gavel|USD|zzz|UTC)\b|\{\w+\}/g;
const wordsIn = (text) => text.toLowerCase().match(/\p{L}{2,}/gu) ?? [];

// The words of all branches of the messages, without the names of arguments.
function wordsOf(language) {
  return new Set(textFilesOf(language).flatMap(Object.values).flatMap(Object.values)
    .flatMap((message) => wordsIn(message.replace(ICU_SYNTAX, ' '))));
}

// Texts of users and names of services are data; languages are written in themselves.
function textsOnPage() {
  const found = [document.title];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_ELEMENT);
  while (walker.nextNode()) {
    const node = walker.currentNode;
    if (node.closest('.data, [lang]:not(html), script, noscript, code')) continue;
    if (!node.checkVisibility()) continue;
    for (const child of node.childNodes) {
      if (child.nodeType === Node.TEXT_NODE) found.push(child.textContent);
    }
    for (const name of ['aria-label', 'placeholder', 'title', 'alt']) {
      if (node.querySelector('.data') === null) found.push(node.getAttribute(name) ?? '');
    }
  }
  return found.filter((text) => text.trim() !== '');
}

// Returns a function that waits until all requests but the event stream are answered, and the page
// no longer says that it is loading. An answer may lead to the next request.
function untilAnswered(dashboard, loading = textsOf('de').shell.loading) {
  const { page } = dashboard;
  return async () => {
    let quiet = 0;
    await eventually(async () => {
      const isLoading = (await page.locator('body').innerText()).includes(loading);
      quiet = dashboard.unanswered.length === 0 && !isLoading ? quiet + 1 : 0;
      assert.ok(quiet > 3, [page.url(), ...dashboard.unanswered].join(' '));
    });
  };
}

// ---- Pages -----------------------------------------------------------------------

const CLUSTER = { term: 7, leader_id: 1, nodes: [
  { node_id: 1, url: 'raft:1', role: 'leader', term: 7, commit_index: 9, lag: 0, reachable: true },
  { node_id: 2, url: 'raft:2', role: 'candidate', term: 7, commit_index: 9, lag: 3,
    reachable: true, last_election_ms: 1_700_000_000_000 },
  { node_id: 3, url: 'raft:3', role: null, lag: 4, reachable: false },
], health: { state: 'degraded', problems: [{ code: 'service_lost', subject: 'history service' }] },
events: [{ time: 1_700_000_000, kind: 'elected', node_id: 1, term: 7 }] };
const TRANSACTIONS = { transactions: [
  { id: '1', kind: 'close', auction_id: '1', name: '№ 1', state: 'PENDING', votes: { a: 'commit' },
    acknowledged: [], reason: null, refused_by: null, started: 1_700_000_000 },
  { id: '2', kind: 'create', auction_id: null, name: '№ 2', state: 'ABORT', votes: { a: 'abort' },
    acknowledged: [], reason: 'there was nothing to change', refused_by: 'a', started: 1 },
] };

const PAGES = ['auctions', 'auctions?q=zzz', 'mine', 'mine/bids', 'sell', 'history', 'verify',
  'account', 'operators', 'operators/people', 'operators/cards', 'operators/poster',
  'operators/audit', 'operators/house', 'operators/mails', 'operators/status', 'operators/desk',
  'operators/sales/new', 'operators/checkout', 'operators/setup/address', 'operators/setup/mail',
  'operators/setup/cards', 'operators/setup/backup', 'operators/reprint', 'hello', 'in'];

for (const [device, viewport, colorScheme] of [
  ['phone', { width: 390, height: 844 }, 'light'],
  ['desktop', { width: 1440, height: 900 }, 'dark'],
]) {
  scenario(`a German page has no English word and no serious problem (${device}, ${colorScheme})`,
    async (dashboard) => {
      const { page } = dashboard;
      const german = wordsOf('de');
      const english = [...wordsOf('en')].filter((word) => !german.has(word));
      assert.ok(english.length > 300, `only ${english.length} words are English`);
      const problems = [];
      const check = async (place, withAxe = true) => {
        const written = await page.evaluate(textsOnPage);
        assert.ok(written.length > 5, place);
        for (const text of written) {
          const wrong = wordsIn(text.replace(NOT_TRANSLATED, ''))
            .filter((word) => english.includes(word));
          if (wrong.length > 0) problems.push(`${place}: ${wrong.join(' ')} in “${text.trim()}”`);
        }
        const faults = withAxe ? await faultsOn(page) : [];
        problems.push(...faults.map((fault) => `${place}: ${fault}`));
      };

      const answered = untilAnswered(dashboard);

      const [{ link }] = await operator.makeCards(1, 1_000, 'operator');
      await dashboard.go(new URL(link).hash);
      await page.getByRole('textbox', { name: 'Ihr Name' }).fill('Ida');
      await check('a sign-in link');
      await page.getByRole('button', { name: 'Teilnehmen' }).click();
      await expectCount(page.locator('#account:not([hidden])').filter({ hasText: 'Ida' }), 1);
      for await (const place of withLots(PAGES)) {
        await dashboard.go(`#/${place}`);
        await answered();
        await check(place, PAGES.includes(place) || place === `auctions/${lots[0]}`);
      }
      assert.deepEqual(problems, []);
    }, {
      live: false, viewport, media: { colorScheme, reducedMotion: 'reduce' }, timeout: 180_000,
      contextOptions: { locale: 'de-DE' },
      beforeLoad: async (page) => {
        await page.route('**/api/cluster', (route) => route.fulfill({ json: CLUSTER }));
        await page.route('**/api/transactions', (route) => route.fulfill({ json: TRANSACTIONS }));
      },
    });
}

// ---- Phones ----------------------------------------------------------------------

// Returns what is too wide or cut, and fields with small letters: phones zoom in on them.
function faultsOfLayout() {
  const faults = [];
  const { scrollWidth } = document.documentElement;
  if (scrollWidth > innerWidth) faults.push(`the page has ${scrollWidth} px`);
  for (const node of document.querySelectorAll('body *')) {
    if (!node.checkVisibility({ opacityProperty: true }) || node.closest('.visually-hidden, thead')) continue;
    const { fontSize, overflowX } = getComputedStyle(node);
    if (node.matches('input, select, textarea')) {
      if (parseFloat(fontSize) < 16) faults.push(`${node.name} has letters of ${fontSize}`);
      continue;
    }
    // Texts of users can have any length, and some are shortened.
    const hasText = [...node.childNodes].some((child) => (
      child.nodeType === Node.TEXT_NODE && child.data.trim() !== ''));
    if (!hasText || node.closest('.data, #connection')) continue;
    const isCut = overflowX !== 'visible' && node.scrollWidth > node.clientWidth + 1;
    let frame = node.parentElement;
    while (frame !== null && !['auto', 'scroll'].includes(getComputedStyle(frame).overflowX)) {
      frame = frame.parentElement;
    }
    const isOutside = frame === null && node.getBoundingClientRect().right > innerWidth + 1;
    if (isCut || isOutside) faults.push(`“${node.textContent}” is cut`);
  }
  return faults;
}

scenario('on a phone nothing is cut or too wide, also with text of 200 %', async (dashboard) => {
  const { page } = dashboard;
  const answered = untilAnswered(dashboard);
  const [{ link }] = await operator.makeCards(1, 1_000, 'operator');
  await dashboard.go(new URL(link).hash);
  await page.getByRole('textbox', { name: 'Ihr Name' }).fill('Ida');
  await page.getByRole('button', { name: 'Teilnehmen' }).click();
  await expectCount(page.locator('#account:not([hidden])').filter({ hasText: 'Ida' }), 1);
  const problems = [];
  for await (const place of withLots([...PAGES, 'sell/import', 'sell/bids'])) {
    await dashboard.go(`#/${place}`);
    await answered();
    for (const size of ['100%', '200%']) {
      await page.evaluate((text) => { document.documentElement.style.fontSize = text; }, size);
      const faults = await page.evaluate(faultsOfLayout);
      problems.push(...faults.map((fault) => `${place}, ${size}: ${fault}`));
    }
  }
  assert.deepEqual(problems, []);
}, {
  live: false, viewport: { width: 390, height: 844 }, media: { reducedMotion: 'reduce' },
  contextOptions: { locale: 'de-DE' },
});

// ---- An added language -----------------------------------------------------------

// English in Greek letters and a third longer. The browser then writes dates and units in Greek,
// too, so a word in Latin letters has not gone through a translation.
function inPseudoLanguage(message) {
  const greek = (word) => [...word.toLowerCase()]
    .map((letter) => 'αβψδεφγηιξκλμνοπϙρστθωςχυζ'[letter.charCodeAt(0) - 97]).join('');
  const longer = (word) => greek(word + word.slice(0, Math.round(word.length / 3)));
  return message.split(ICU_SYNTAX)
    .map((part, i) => (i % 2 === 1 ? part : part.replace(/[a-z]+/gi, longer))).join('');
}

// el-CY.json has one text. The others come from el.json, except one that only English has.
async function launchWithPseudoLanguage() {
  const folder = await mkdtemp(join(tmpdir(), 'gavel-browser-texts-'));
  await cp(FROM_SOURCES.STATIC_DIR, folder, { recursive: true });
  const [guests, staff] = textFilesOf('en').map((sections) => JSON.parse(JSON.stringify(sections),
    (key, value) => (typeof value === 'string' ? inPseudoLanguage(value) : value)));
  delete guests.shell.description;
  const files = { el: guests, 'staff/el': staff, 'el-CY': { shell: { languageName: 'Κυπριακά' } } };
  for (const [name, sections] of Object.entries(files)) {
    await writeFile(join(folder, `texts/${name}.json`), JSON.stringify(sections));
  }
  // The server reads the files when it starts.
  return launchWithLots({ STATIC_DIR: folder }).finally(() => rm(folder, { recursive: true }));
}

// It is the last scenario, since it replaces `operator` and `lots`.
scenario('a language that is added as files has no untranslated or cut text', async (dashboard) => {
  const { page } = dashboard;
  const answered = untilAnswered(dashboard, inPseudoLanguage(textsOf('en').shell.loading));
  const [{ link }] = await operator.makeCards(1, 1_000, 'operator');
  await dashboard.go(new URL(link).hash);
  await page.getByRole('textbox', { name: inPseudoLanguage('Your name') }).fill('Ida');
  await page.getByRole('button', { name: inPseudoLanguage('Join') }).click();
  await expectCount(page.locator('#account:not([hidden])').filter({ hasText: 'Ida' }), 1);
  await expectCount(page.getByRole('button', { name: 'Κυπριακά', pressed: true }), 1);
  await eventually(async () => assert.match(
    await page.locator('meta[name="description"]').getAttribute('content'), /^See the lots/));
  const { auctions } = await operator.request('GET', '/api/auctions');
  const categories = new Set(auctions.map(({ category }) => category)); // the house's own words
  const problems = [];
  const visit = async (place) => {
    await dashboard.go(`#/${place}`);
    await answered();
    const untranslated = (await page.evaluate(textsOnPage)).filter((text) => !categories.has(text)
      && wordsIn(text.replace(NOT_TRANSLATED, '')).some((word) => /^[a-z]{3,}$/.test(word)));
    problems.push(...[...untranslated, ...await page.evaluate(faultsOfLayout)]
      .map((fault) => `${place}: ${fault}`));
  };
  for await (const place of withLots([...PAGES, 'sell/import', 'sell/bids'])) await visit(place);
  const { sale } = await operator.request('POST', '/api/sales', { name: '№ 1', currency: 'USD' });
  await operator.request('POST', `/api/sales/${sale.id}/items`,
    { name: '№ 2', price: 45, admits: true, seats: 2, available_in_preview: true });
  await visit(`sales/${sale.id}/tickets`);
  await page.locator('.order-view form .button-primary').click();
  await page.locator('.ticket-card').waitFor();
  await visit(`sales/${sale.id}/ticket`);
  const { seats: [{ buyer }] } = await operator.request('GET', `/api/sales/${sale.id}/seats`);
  for (const key of [`door?party=${buyer}`, 'guests', 'guest_sheet']) {
    await visit(`operators/sales/${sale.id}/${key}`);
  }
  assert.deepEqual(problems, []);
}, {
  live: false, viewport: { width: 390, height: 844 }, media: { reducedMotion: 'reduce' },
  contextOptions: { locale: 'el-CY' }, launch: launchWithPseudoLanguage, timeout: 120_000,
});
