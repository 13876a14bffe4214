// Takes the manual's pictures of a sale from the catalogue of screens. `npm run pictures` also takes
// the other pictures, and shrinks all of them with pngquant.

import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';

import { launchBrowser } from '../harness/dashboard_page.mjs';
import { eventually } from '../harness/expect.mjs';
import { LiveRoom } from '../houses/live_room.mjs';
import { openSampleHouse } from '../houses/sample_house.mjs';
import { SCREENS, Viewer } from '../screens/catalogue.mjs';

const LAPTOP = { width: 1_200, height: 780 };
const PHONE = { width: 390, height: 760 };
// The name of each picture's screen.
const PICTURES = {
  bidding: 'a lot: outbid', steps: 'staff: sales', sale: 'staff: overview',
  desk: 'a bid at the desk', payment: 'a bill', door: 'a party at the door',
};

async function save({ page }, name) {
  await eventually(async () => assert.ok(await page.evaluate(() => (
    [...globalThis.document.images]
      .filter((image) => image.getBoundingClientRect().top < globalThis.innerHeight)
      .every((image) => !image.checkVisibility() || image.complete)))));
  const path = fileURLToPath(new URL(`../../../docs/pictures/${name}.png`, import.meta.url));
  await page.screenshot({ path });
}

const browser = await launchBrowser();
const cleanUps = [];
const owner = { after: (cleanUp) => cleanUps.push(cleanUp) };

try {
  const house = await openSampleHouse(owner, browser, 'en-GB');
  const viewer = new Viewer(house, ({ page }) => (
    page.setViewportSize(page.viewportSize().width < PHONE.width ? PHONE : LAPTOP)));
  for (const [picture, name] of Object.entries(PICTURES)) {
    await save(await viewer.show(SCREENS.find((screen) => screen.name === name)), picture);
  }

  // The clerk types a room bid and a warning, but an online bid reaches the server first.
  const { operator, server, lots: { outbid: { name, images } } } = house;
  const room = await LiveRoom.open(owner, browser, Object.assign(server, { operator }), [
    { name, images, starting_bid: 1_200, increments: 50, reserve: 1_300 },
    { name: 'Six dining chairs', units: 6 }, { name: 'A weekend by the sea' },
  ]);
  const clerk = await room.console({ locale: 'en-GB' });
  await clerk.type('n ');
  await clerk.typeAhead(' w', async () => {
    await house.ben.placeBid(room.ids[0], 1_250);
    await clerk.expect('ask', /1,300/);
  });
  await save(clerk, 'console');
} finally {
  for (const cleanUp of cleanUps) await cleanUp();
  await browser.close();
}
