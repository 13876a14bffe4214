// The catalogue of screens in German: no English word, nothing serious for axe in dark colours, and
// on a phone no cut text. The same in a language that is added as files, and has longer texts.

import assert from 'node:assert/strict';
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { faultsOn } from '../harness/axe.mjs';
import { eventually, expectCount } from '../harness/expect.mjs';
import { LAPTOP } from '../harness/inspection.mjs';
import { setTextSize } from '../harness/layout.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { textFilesOf } from '../harness/texts.mjs';
import { openSampleHouse } from '../houses/sample_house.mjs';
import { FROM_SOURCES } from '../servers/gavel_process.mjs';
import { CHOSEN_SCREENS, Viewer } from './catalogue.mjs';

const PHONE = { width: 390, height: 844 };
const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

// ---- Words -----------------------------------------------------------------------

const ICU_SYNTAX = /(\{\w+\}|\{\w+, \w+,|(?:=\d|\bone|\bother) \{)/g;
// Names of products, currencies and settings, addresses, and the placeholders of a payment link.
const NOT_TRANSLATED = /\b(Gavel|Visa|USD|EUR|zzz|UTC|[A-Z]+_[A-Z_]+|http:\S+)\b|\{\w+\}/g;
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

// Returns a line for each text on the page that has a wrong word.
async function wrongWordsOn(page, { ownTexts }, isForPhones, isWrong) {
  const written = await page.evaluate(textsOnPage);
  assert.ok(written.length > (isForPhones ? 5 : 1), written.join());
  const longestFirst = [...ownTexts].sort((a, b) => b.length - a.length);
  return written.flatMap((text) => {
    const rest = longestFirst.reduce((left, own) => left.replaceAll(own, ''), text);
    const wrong = wordsIn(rest.replace(NOT_TRANSLATED, '')).filter(isWrong);
    return wrong.length > 0 ? [`${wrong.join(' ')} in “${text.trim()}”`] : [];
  });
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
      const isTypedIn = !node.matches('[type="checkbox"], [type="radio"]');
      if (isTypedIn && parseFloat(fontSize) < 16) faults.push(`${node.name} has letters of ${fontSize}`);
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

async function faultsOnPhone(page, textSizes) {
  const faults = [];
  await page.setViewportSize(PHONE);
  for (const size of textSizes) {
    await setTextSize(page, size);
    faults.push(...(await page.evaluate(faultsOfLayout)).map((fault) => `${size} px: ${fault}`));
  }
  return faults;
}

// problemsOf(visitor, isForPhones) may change the size of the page.
async function visitAll(t, viewer, problemsOf) {
  for (const screen of CHOSEN_SCREENS) {
    await t.test(screen.name, async () => {
      const visitor = await viewer.show(screen);
      const size = visitor.page.viewportSize();
      const problems = await problemsOf(visitor, screen.role !== 'projector');
      await visitor.page.setViewportSize(size);
      assert.deepEqual(problems, []);
    });
  }
}

test('a German page has no English word, serious problem or cut text', async (t) => {
  const german = wordsOf('de');
  const english = new Set([...wordsOf('en')].filter((word) => !german.has(word)));
  assert.ok(english.size > 300, `only ${english.size} words are English`);
  const house = await openSampleHouse(t, browser(), 'de-DE');
  const viewer = new Viewer(house, async ({ page }) => {
    await page.emulateMedia({ colorScheme: 'dark' });
    await page.route('**/api/cluster', (route) => route.fulfill({ json: CLUSTER }));
    await page.route('**/api/transactions', (route) => route.fulfill({ json: TRANSACTIONS }));
  });
  await visitAll(t, viewer, async ({ page }, isForPhones) => {
    const englishWords = () => wrongWordsOn(page, house, isForPhones, (word) => english.has(word));
    if (isForPhones) await page.setViewportSize(LAPTOP);
    const problems = [...await englishWords(), ...await faultsOn(page)];
    if (!isForPhones) return problems;
    return [...problems, ...await faultsOnPhone(page, [32, 16]), ...await englishWords()];
  });
  assert.deepEqual(house.problems, []);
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
async function openInPseudoLanguage(t) {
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
  return openSampleHouse(t, browser(), 'el-CY', { STATIC_DIR: folder }, { texts: merged(guests, staff) })
    .finally(() => rm(folder, { recursive: true }));
}

function merged(guests, staff) {
  return Object.fromEntries(Object.keys({ ...guests, ...staff })
    .map((section) => [section, { ...guests[section], ...staff[section] }]));
}

test('a language that is added as files has no untranslated or cut text', async (t) => {
  const house = await openInPseudoLanguage(t);
  const viewer = new Viewer(house, async ({ page }) => {
    await expectCount(page.locator('#languages option:checked', { hasText: 'Κυπριακά' }), 1);
    await eventually(async () => assert.match(
      await page.locator('meta[name="description"]').getAttribute('content'), /^See the lots/));
  });
  await visitAll(t, viewer, async ({ page }, isForPhones) => [
    ...isForPhones ? await faultsOnPhone(page, [16]) : [],
    ...await wrongWordsOn(page, house, isForPhones, (word) => /^[a-z]{3,}$/.test(word)),
  ]);
  assert.deepEqual(house.problems, []);
});
