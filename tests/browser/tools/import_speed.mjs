// Benchmark: an operator imports a large catalogue into a sale, as CSV and as a workbook, and
// chooses files above the limits. Then she imports 1,000 guests. The server has accounts and its
// default quotas.
//
//   node import_speed.mjs [ROWS]

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { IMPORT_FILE_BYTES } from '../../../frontend/static/limits.js';
import { DashboardPage, launchBrowser } from '../harness/dashboard_page.mjs';
import { noteFigure } from '../harness/figures.mjs';
import { Account } from '../houses/account.mjs';
import { hugeWorkbook, workbookOf } from '../selling/sheets.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const ROWS = Number(process.argv[2] ?? 10_000);
const COUNT = ROWS.toLocaleString('en');
const FIRST_END = new Date().setUTCHours(24 * 30, 0, 0, 0);

const rows = [
  ['Lot', 'Title', 'Description', 'Category', 'Starting bid', 'Reserve', 'Estimate', 'Ends'],
  ...Array.from({ length: ROWS }, (_, i) => [
    i + 1, `Print no. ${i + 1}`, `Sheet ${i} of the collection. `.repeat(6), `Box ${i % 40}`,
    10.5 + (i % 900), i % 3 === 0 ? 1_000 + i : '', `${1_000 + i}-${2_000 + i}`,
    new Date(FIRST_END + i * 60_000),
  ]),
];
const csv = rows.map((row) => row.map((cell) => (
  cell instanceof Date ? cell.toISOString().slice(0, 16).replace('T', ' ') : cell))).join('\r\n');

const gavel = await GavelProcess.launch({ environment: { ACCESS: 'accounts' } });
const browser = await launchBrowser();
try {
  await measure();
} finally {
  await browser.close();
  await gavel.dispose();
}

async function measure() {
  const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  const [{ link }] = await operator.makeCards(1, null, 'operator');
  const dashboard = await DashboardPage.open(browser, gavel.dashboardUrl + new URL(link).hash);
  const { page } = dashboard;
  const form = page.locator('.import-form:visible');
  page.setDefaultTimeout(300_000);
  await dashboard.join('Otto');
  page.on('response', (response) => {
    if (response.status() === 429) dashboard.problems.push(`refused: ${response.url()}`);
  });

  // Notes the time from the action until the form has these words. Returns its statuses until then.
  async function note(name, goal, action, words) {
    await form.evaluate((node, wanted) => {
      const statuses = new Set();
      window.shown = new Promise((resolve) => {
        const observer = new MutationObserver(() => {
          statuses.add(node.querySelector('.form-status').textContent);
          if (!node.textContent.includes(wanted)) return;
          observer.disconnect();
          requestAnimationFrame(() => setTimeout(resolve, 0, statuses));
        });
        observer.observe(node, { childList: true, characterData: true, subtree: true });
        setTimeout(resolve, 300_000, null);
      });
    }, words);
    const begin = performance.now();
    await action();
    const statuses = await page.evaluate(async () => [...await window.shown]);
    noteFigure(name, performance.now() - begin, 'ms', goal);
    return statuses;
  }

  // Returns an action.
  async function choosing(name, content) {
    const path = join(gavel.dataDirectory, name);
    await writeFile(path, content);
    return () => form.locator('input[accept]').setInputFiles(path);
  }

  for (const [name, content] of [['lots.csv', csv], ['lots.xlsx', workbookOf({ Lots: rows })]]) {
    const { sale } = await operator.request('POST', '/api/sales', { name, currency: 'EUR' });
    await dashboard.go(`#/sell/import?sale=${sale.id}`);
    await page.reload();
    await page.locator('select[name="sale"]:visible', { hasText: name }).waitFor();
    const choose = await choosing(name, content);
    await note(`preview of ${COUNT} rows, ${name}`, 3_000, choose, `New: ${COUNT}`);
    const statuses = await note(`import of ${COUNT} rows, ${name}`, 20_000,
      () => form.locator('.button-primary').click(), ' lots are for sale.');
    assert.equal(statuses.at(-1), `${COUNT} of ${COUNT} lots are for sale.`);
    assert.ok(statuses.some((words) => words.endsWith(`of ${COUNT}…`)), 'it shows its progress');

    for (const [what, file, words] of name.endsWith('.csv') ? [
      ['a file above the limit', Buffer.alloc(IMPORT_FILE_BYTES + 1, 'a'), 'is larger than'],
      ['a workbook of a gigabyte', hugeWorkbook(), 'workbook is too large'],
      ['a million rows', `Title,Price\n${'Lamp,5\n'.repeat(1_000_000)}`, 'lines at once'],
      ['that workbook with a false size', hugeWorkbook(40e6), 'workbook is too large'],
    ] : []) await note(`refusal of ${what}`, 1_000, await choosing('large', file), words);
  }

  const { sale } = await operator.request('POST', '/api/sales', { name: 'Gala', currency: 'EUR' });
  await dashboard.go(`#/operators/sales/${sale.id}/guest_import`);
  await page.reload();
  const guests = Array.from({ length: 1_000 }, (_, i) => (
    `${101 + i},Guest Number${i},guest${i}@example.org,${1 + (i % 120)},${i} Elm Road`));
  await note('preview of 1,000 guests', 3_000,
    await choosing('guests.csv', ['Paddle,Name,Email,Table,Address', ...guests].join('\n')),
    'New: 1,000');
  const statuses = await note('import of 1,000 guests', 15_000,
    () => form.locator('.button-primary').click(), ' guests are saved.');
  assert.equal(statuses.at(-1), '1,000 of 1,000 guests are saved.');
  assert.ok(statuses.includes('500 of 1,000…'), 'it shows its progress');
  assert.deepEqual(dashboard.problems, []);
}
