// Each screen of the catalogue is readable and accessible on a laptop, on a phone, and on a phone
// with text at 200 %. The staff's screens are inspected in the campaigns, or when SCREEN names them.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import '../harness/texts.mjs';
import { pageAt, PAGES } from '../../../frontend/static/state/pages.js';
import { faultsOfScreen, INSPECTS_FLOWS } from '../harness/inspection.mjs';
import { chosenLanguages } from '../harness/language_choice.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { openSampleHouse } from '../houses/sample_house.mjs';
import { CHOSEN_SCREENS, SCREENS, Viewer } from './catalogue.mjs';

const { browser } = scenarios({ launch: () => ({ dispose() {} }) });

const INSPECTED = CHOSEN_SCREENS.filter(({ role }) => role !== 'operator' || INSPECTS_FLOWS || process.env.SCREEN);

function pageOf(address) {
  const [path, query] = address.split('?');
  return pageAt({ path: path.split('/'), query: new URLSearchParams(query) }, {});
}

for (const locale of chosenLanguages(['en-GB', 'de-DE'])) {
  test(`the screens have no cut text, small control or serious problem (${locale})`, async (t) => {
    const house = await openSampleHouse(t, browser(), locale);
    const viewer = new Viewer(house);
    for (const screen of INSPECTED) {
      await t.test(screen.name, async () => {
        const { page } = await viewer.show(screen);
        await page.locator('main details:not(.menu)').evaluateAll((nodes) => {
          for (const node of nodes) node.open = true;
        });
        const hasOneSize = screen.role === 'projector';
        assert.deepEqual(await faultsOfScreen(page, screen.name, { hasOneSize }), []);
      });
    }
    assert.deepEqual(house.problems, []);

    await t.test('the catalogue has each page, except the samples for developers', async () => {
      const visited = new Set();
      for (const { address } of SCREENS) visited.add(pageOf(await address(house)));
      assert.deepEqual(Object.keys(PAGES).filter((key) => !visited.has(PAGES[key])), ['components']);
    });
  });
}
