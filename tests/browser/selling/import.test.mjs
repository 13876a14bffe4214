// Lots from a spreadsheet and its pictures, in a house without accounts. sheets.test.mjs has the
// ways to write a file, and import_sale.test.mjs the imports of an operator.

import assert from 'node:assert/strict';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { IMPORT_FILE_BYTES, IMPORT_LINES } from '../../../frontend/static/limits.js';
import { expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { hugeWorkbook, workbookOf } from './sheets.mjs';

const { scenario } = scenarios();

const CATALOGUE = new URL('../../../evaluation/catalogue/', import.meta.url);
const vase = await readFile(new URL('celadon-vase-480.webp', CATALOGUE));
const picture = (name) => ({ name, mimeType: 'image/webp', buffer: vase });
const sheet = (content, name = 'lots.csv') => (
  { name, mimeType: '', buffer: Buffer.from(content) });

const lines = (dashboard) => dashboard.importForm.locator('tbody tr');
const choose = (dashboard, ...files) => (
  dashboard.importForm.getByLabel('Choose files').setInputFiles(files));

async function press(dashboard, name, status) {
  await dashboard.importForm.getByRole('button', { name, exact: true }).click();
  await expectText(dashboard.statusOf(dashboard.importForm), status);
}

scenario('lots from a spreadsheet have a preview and a result for each line',
  async (dashboard, gavel) => {
    const file = sheet('Title,Category,Starting bid,Ends,Pictures,Shelf\n'
      + 'Blue vase,Glass,"1,250.50",2098-12-30 18:30,vase.webp,A\n'
      + 'Red vase,Glass,80,,"VASE, other.webp",B\n'
      + 'Lost vase,Glass,much,,third.webp,C\n'
      + 'Red vase,Glass,80,,"VASE, other.webp",B\n');
    await dashboard.go('#/sell/import');
    await choose(dashboard, file, picture('Vase.webp'), picture('other.webp'));
    await expectCount(lines(dashboard), 4);
    await expectText(lines(dashboard).nth(0), /^2\s+Blue vase\s+\$1,250\.50\s+Dec 30.*1\s+Ready$/s);
    await expectText(lines(dashboard).nth(2),
      /“much”: Write the amount in digits.*third\.webp is not among the chosen files\.$/s);
    await expectText(dashboard.importForm.locator('.note'), 'Not used: Shelf.');
    await dashboard.inspect('a preview with problems');
    await press(dashboard, 'Sell 3 lots', '3 of 4 lots are for sale.');
    await expectText(lines(dashboard).nth(0), /See the lot$/);
    const made = async () => (await gavel.auctions()).filter(({ name }) => name.endsWith(' vase'));
    assert.deepEqual((await made()).map(({ name, images }) => [name, images.length]).sort(),
      [['Blue vase', 1], ['Red vase', 2], ['Red vase', 2]]);

    // A repeated import creates nothing, also in a browser that does not know these lots.
    await dashboard.page.evaluate(() => localStorage.removeItem('gavel.created'));
    await dashboard.page.reload();
    await choose(dashboard, file);
    await expectText(lines(dashboard).filter({ hasText: 'Unchanged' }).locator('th'),
      'Blue vase\nRed vase\nRed vase');
    await expectCount(dashboard.importForm.getByRole('button', { name: /^(Sell|Update)/ }), 0);
  });

scenario('a folder gives each lot its own picture, also with equal names',
  async (dashboard, gavel) => {
    const folder = join(gavel.dataDirectory, 'hats');
    await cp(new URL('celadon-vase-480.webp', CATALOGUE), join(folder, 'felt/1.webp'));
    await cp(new URL('atlas-library-480.webp', CATALOGUE), join(folder, 'straw/1.webp'));
    await writeFile(join(folder, 'lots.csv'), 'Title,Price,Image\nHat 1,5,felt/1.webp\n'
      + 'Hat 2,5,straw/1.webp\nHat 3,5,felt/1.webp');
    await dashboard.go('#/sell/import');
    await dashboard.importForm.getByLabel('Choose a folder').setInputFiles(folder);
    await press(dashboard, 'Sell 3 lots', '3 of 3 lots are for sale.');
    const all = await gavel.auctions();
    const [felt, straw, again] = [1, 2, 3].map((n) => (
      all.find(({ name }) => name === `Hat ${n}`).images[0].large));
    assert.deepEqual([felt === again, felt === straw], [true, false]);
  });

scenario('the template can be imported, and other files give a message', async (dashboard) => {
  const { importForm: form } = dashboard;
  await dashboard.go('#/sell/import');
  const template = await dashboard.download(
    form.getByRole('button', { name: 'Download a template' }));
  for (const [file, message] of [
    [sheet('PK\x03\x04', 'lots.xlsx'), /^This file cannot be read\. Save it as \.xlsx/],
    [sheet('Lamp,5'), /^The column for Title was not found\./],
    [sheet([0xd0, 0xcf, 0x11, 0xe0], 'lots.xls'), /^This file cannot be read/],
    [sheet('Title,Price\n'), 'There is nothing below the names of the columns.'],
    [sheet(hugeWorkbook(1_000), 'lots.xlsx'), /^This workbook is too large/],
    [sheet(`Title,Price\n${'Lamp,5\n'.repeat(IMPORT_LINES + 1)}`), 'At most 20,000 lines at once.'],
  ]) {
    await choose(dashboard, file);
    await expectText(form.getByRole('alert'), message);
  }
  await form.evaluate((node, size) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([new Uint8Array(size)], 'lots.csv'));
    node.dispatchEvent(new DragEvent('drop', { dataTransfer }));
  }, IMPORT_FILE_BYTES + 1);
  await expectText(form.getByRole('alert'), 'The file is larger than 32 MB.');
  await choose(dashboard, sheet(template.text), picture('clock-1.jpg'), picture('clock-2.jpg'));
  await expectText(lines(dashboard), /^2\s+Brass ship’s clock\s+\$120\.00\s.*2\s+Ready$/s);
});

scenario('one answer says which day is meant in all lines', async (dashboard) => {
  await dashboard.go('#/sell/import');
  await choose(dashboard, sheet('Title;Price;Ends\nA;5;03/04/2098\nB;5;05/06/2098 18:00\n'));
  await expectText(lines(dashboard).first(), /“03\/04\/2098”: Which day is meant\?$/);
  await dashboard.importForm.getByRole('button', { name: /^Apr 3, 2098/ }).click();
  await expectText(lines(dashboard).first(), /Apr 3.*Ready$/s);
  await expectText(lines(dashboard).last(), /Jun 5.*Ready$/s);
});

scenario('the seller assigns columns, and answers a question before any lot is sold',
  async (dashboard) => {
    const { importForm: form } = dashboard;
    const sell = form.getByRole('button', { name: 'Sell 1 lot' });
    await dashboard.go('#/sell/import');
    await choose(dashboard, sheet('Thing,Start price,Opening bid\nSextant,30,45'));
    await expectText(form.getByRole('alert'), /^The column for Title was not found\./);
    await form.getByLabel('Thing').selectOption('Title');
    await expectText(lines(dashboard), /Sextant\s+\$30\.00/);
    await expectCount(sell, 0);
    await form.getByRole('button', { name: 'Opening bid: 45' }).click();
    await expectText(lines(dashboard), /Sextant\s+\$45\.00/);
    await expectText(form.locator('.note'), 'Not used: Start price.');
    await expectCount(sell, 1);
  });

// The scenario also fails for a violation of the content security policy.
scenario('pasted cells are read, and workbooks by libraries that load only then',
  async (dashboard, gavel) => {
    const { page, importForm: form } = dashboard;
    const libraries = () => page.evaluate(() => performance.getEntriesByType('resource')
      .flatMap(({ name }) => /\/assets\/(workbook)-/.exec(name)?.[1] ?? []).sort());
    await page.evaluate(() => performance.setResourceTimingBufferSize(2_000));
    await dashboard.go('#/sell');
    await dashboard.createForm.waitFor();
    assert.deepEqual(await libraries(), []);
    await dashboard.go('#/sell/import');
    await form.getByLabel('Or paste cells').evaluate((node) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData('text/plain', 'Title\tPrice\r\nSledge, red\t€75\r\nScarf\t£8\r\n');
      node.dispatchEvent(new ClipboardEvent('paste', { clipboardData }));
    });
    await press(dashboard, 'Sell 2 lots', '2 of 2 lots are for sale.');
    assert.deepEqual(await libraries(), []);

    const notes = Array.from({ length: 600 }, (_, i) => [`Note ${i} `.repeat(200)]);
    await choose(dashboard, sheet(workbookOf({
      Notes: notes,
      Garden: [['Title', 'Price', 'Ends'], ['Bird bath', 35.5, new Date('2098-05-20T19:15Z')]],
      Kitchen: [['Title', 'Price'], ['Whisk', 2]],
    }), 'lots.xlsx'));
    await expectText(lines(dashboard).first(),
      /Bird bath\s+\$35\.50\s+May 20, 2098.*7:15.*Ready$/s);
    await form.getByLabel('Sheet', { exact: true }).selectOption('Kitchen');
    await press(dashboard, 'Sell 1 lot', '1 of 1 lot is for sale.');
    assert.deepEqual(await libraries(), ['workbook']);
    assert.deepEqual((await gavel.auctions()).filter(({ name }) => /^(S|W|Bird)/.test(name))
      .map(({ name, starting_bid: start, currency = null }) => [name, start, currency]).sort(),
    [['Scarf', 8, 'GBP'], ['Sledge, red', 75, 'EUR'], ['Whisk', 2, null]]);
  });
