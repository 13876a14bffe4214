// Checks the pages of an event at the sizes that guests have. With PICTURES=folder, each inspected
// page is saved there.

import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';

import { faultsOn } from './axe.mjs';
import { layoutFaultsOn, setTextSize } from './layout.mjs';

export const PHONE = { width: 360, height: 740 };
export const LAPTOP = { width: 1366, height: 768 };
export const PROJECTOR = { width: 1920, height: 1080 };
const FOLDER = process.env.PICTURES;

export function photograph(name) {
  return fileURLToPath(new URL(`../../../evaluation/catalogue/${name}.webp`, import.meta.url));
}

async function save(page, name, fullPage = true) {
  if (!FOLDER) return;
  await page.evaluate(() => scrollTo(0, 0));
  await page.evaluate(() => Promise.allSettled([...document.images]
    .filter(({ hidden }) => !hidden).map((image) => Object.assign(image, { loading: 'eager' }).decode())));
  await page.screenshot({ path: `${FOLDER}/${name}.png`, fullPage });
}

// On a laptop, on a phone with text at 200 %, and on a phone, at which size the page stays.
export async function inspect({ page }, name) {
  for (const [device, size, text] of [['laptop', LAPTOP, 16], ['large', PHONE, 32],
    ['phone', PHONE, 16]]) {
    await page.setViewportSize(size);
    await setTextSize(page, text);
    await page.evaluate(() => new Promise((resolve) => {
      requestAnimationFrame(() => requestAnimationFrame(resolve));
    }));
    const faults = await layoutFaultsOn(page);
    // A picture of the whole page would reset the size of the text.
    if (FOLDER && text !== 16) await page.setViewportSize({ ...size, height: 2_000 });
    await save(page, `${name}-${device}`, text === 16);
    assert.deepEqual(faults, [], `${name}, ${device}`);
  }
  assert.deepEqual(await faultsOn(page), [], name);
}

export async function inspectScreen({ page }, name) {
  await page.setViewportSize(PROJECTOR);
  await save(page, name, false);
  assert.deepEqual(await layoutFaultsOn(page), [], name);
  assert.deepEqual(await faultsOn(page), [], name);
}

// Returns the number of pages, which must be the same on A4 and Letter.
export async function countPages({ page }, name) {
  const counts = [];
  for (const format of ['A4', 'Letter']) {
    await page.evaluate(() => Promise.allSettled([...document.images].map((one) => one.decode())));
    const pdf = await page.pdf({ format, path: FOLDER && `${FOLDER}/${name}-${format}.pdf` });
    counts.push(pdf.toString('latin1').match(/\/Type \/Page\b/g).length);
  }
  assert.equal(counts[0], counts[1], name);
  return counts[0];
}
