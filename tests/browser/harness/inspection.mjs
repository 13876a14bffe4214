// Checks that a screen is readable and accessible at the sizes that people have. With
// PICTURES=folder, each inspected screen is saved there.

import assert from 'node:assert/strict';

import { faultsOn } from './axe.mjs';
import { layoutFaultsOn, setTextSize } from './layout.mjs';

export const PHONE = { width: 360, height: 740 };
export const LAPTOP = { width: 1366, height: 768 };
export const PROJECTOR = { width: 1920, height: 1080 };

const FOLDER = process.env.PICTURES;
const USUAL_TEXT = 16;
const DEVICES = { laptop: [LAPTOP, USUAL_TEXT], phone: [PHONE, USUAL_TEXT], large: [PHONE, 32] };
// The rules of axe-core whose result depends on the size of the screen. The campaigns repeat them.
const RULES_OF_LAYOUT = ['target-size', 'scrollable-region-focusable', 'link-name', 'button-name'];

/** True in the campaigns that inspect the screens in the middle of a test. */
export const INSPECTS_FLOWS = Boolean(process.env.GAVEL_TEST_SCREENS || FOLDER);

const isPhone = ({ width }) => width < 600;

async function resize(page, size, text) {
  await page.setViewportSize(size);
  await setTextSize(page, text);
  await page.evaluate(() => new Promise((resolve) => {
    requestAnimationFrame(() => requestAnimationFrame(resolve));
  }));
}

async function save(page, name, text) {
  if (!FOLDER) return;
  await page.evaluate(() => Promise.allSettled([...document.images].filter(({ hidden }) => !hidden)
    .map((image) => Object.assign(image, { loading: 'eager' }).decode())));
  const language = await page.evaluate(() => document.documentElement.lang);
  await page.screenshot({
    path: `${FOLDER}/${name.replace(/\W+/g, '-')}-${language}.png`,
    // A picture of the whole page would reset the size of the text.
    fullPage: text === USUAL_TEXT && await page.getByRole('dialog').count() === 0,
  });
}

/**
 * Returns a line for each fault of the layout on a laptop, on a phone, and on a phone with text at
 * 200 %, and for each serious finding of axe-core. The page keeps its size.
 * @param {import('playwright-core').Page} page
 * @param {string} name
 * @param {{hasOneSize?: boolean}} options true for a screen that is made for its present size
 */
export async function faultsOfScreen(page, name, { hasOneSize = false } = {}) {
  const ownSize = page.viewportSize();
  const faults = await faultsOn(page);
  const devices = hasOneSize ? { own: [ownSize, USUAL_TEXT] } : DEVICES;
  for (const [device, [size, text]] of Object.entries(devices)) {
    await resize(page, size, text);
    const found = await layoutFaultsOn(page);
    if (INSPECTS_FLOWS && text === USUAL_TEXT && isPhone(size) !== isPhone(ownSize)) {
      found.push(...await faultsOn(page, RULES_OF_LAYOUT));
    }
    faults.push(...found.map((fault) => `${device}: ${fault}`));
    await save(page, `${name}-${device}`, text);
  }
  await resize(page, ownSize, USUAL_TEXT);
  return faults.map((fault) => `${name}: ${fault}`);
}

/**
 * Returns the number of printed pages, which must be the same on A4 and Letter.
 * @param {{page: import('playwright-core').Page}} dashboard
 * @param {string} name
 */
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
