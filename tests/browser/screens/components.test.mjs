// Compares the page of components with stored pictures, light and dark.
// UPDATE_PICTURES=1 stores them again after a change of the design.

import assert from 'node:assert/strict';
import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import pixelmatch from 'pixelmatch';
import { PNG } from 'pngjs';

import { faultsOn } from '../harness/axe.mjs';
import { expectCount } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';

const STORED = fileURLToPath(new URL('components/', import.meta.url));
// Browsers of other versions draw the edges of letters differently.
const DIFFERENT_PIXELS = 0.002;

const { scenario } = scenarios();

for (const colorScheme of ['light', 'dark']) {
  scenario(`the components look as in the stored picture (${colorScheme})`, async (dashboard) => {
    const { page } = dashboard;
    await expectCount(page.getByRole('heading', { level: 2, name: 'Components' }), 1);
    await page.evaluate(async () => {
      document.activeElement.blur();
      await document.fonts.ready;
      await Promise.all([...document.images].map((image) => image.decode().catch(() => {})));
    });
    assert.deepEqual(await faultsOn(page), []);
    await compare(await page.screenshot({ fullPage: true }), `${colorScheme}.png`);
  }, {
    url: ({ dashboardUrl }) => `${dashboardUrl}#/components`,
    viewport: { width: 1000, height: 800 },
    media: { colorScheme, reducedMotion: 'reduce' },
    beforeLoad: (page) => page.route('**/api/images/*', async (route) => route.fulfill({
      contentType: 'image/svg+xml', body: await readFile(join(STORED, 'picture.svg')),
    })),
  });
}

async function compare(picture, name) {
  const path = join(STORED, name);
  if (process.env.UPDATE_PICTURES === '1') {
    await writeFile(path, picture);
    return;
  }
  const [shown, stored] = [picture, await readFile(path)].map((bytes) => PNG.sync.read(bytes));
  const { width, height } = stored;
  assert.deepEqual([shown.width, shown.height], [width, height],
    `another size than ${path}; UPDATE_PICTURES=1 stores a new picture`);
  const difference = new PNG({ width, height });
  const count = pixelmatch(shown.data, stored.data, difference.data, width, height);
  if (count <= DIFFERENT_PIXELS * width * height) return;
  const folder = await mkdtemp(join(tmpdir(), 'gavel-components-'));
  await writeFile(join(folder, `difference_${name}`), PNG.sync.write(difference));
  await writeFile(join(folder, name), picture);
  assert.fail(`${count} pixels differ from ${path}. ${folder} has the new picture and the `
    + 'difference; UPDATE_PICTURES=1 stores the new one.');
}
