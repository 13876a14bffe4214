// The pages for the organiser of an auction: the projector, the profile of the house, and labels.

import assert from 'node:assert/strict';

import { eventually, expectCount, expectText, SLOWNESS } from '../harness/expect.mjs';
import { PROJECTOR } from '../harness/inspection.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const PUBLIC_URL = 'http://auction.lan:8080';

const { scenario, withAnother } = scenarios({
  launch: () => GavelProcess.launch({ environment: { PUBLIC_URL } }),
});

const screen = (dashboard) => dashboard.page.locator('.screen');
const button = (place, name) => place.getByRole('button', { name, exact: true });

// In `open` mode an operator is somebody who uses the server's link.
async function signIn(dashboard, gavel) {
  await dashboard.go(new URL(gavel.makeSignInLink()).hash);
  await dashboard.join('Olga');
}

scenario('a projector shows eight lots at a time, and the sum', async (dashboard, gavel) => {
  for (let i = 1; i <= 9; i += 1) {
    const { id } = await gavel.createAuction({
      name: `Chair ${i}`, starting_bid: 10, duration_seconds: 3_600 + i,
    });
    await gavel.placeBid(id, 'Mara', 100);
  }
  await dashboard.page.setViewportSize(PROJECTOR);
  await dashboard.go('#/screen');
  await expectText(screen(dashboard), /\$900 raised/);
  const names = () => screen(dashboard).locator('.screen-name:visible').allTextContents();
  const seen = new Set();
  await eventually(async () => {
    const shown = await names();
    assert.ok(shown.length <= 8);
    for (const name of shown) seen.add(name);
    assert.equal(seen.size, 9);
  }, 15_000 * SLOWNESS);
  await expectText(screen(dashboard).locator('.screen-code'), 'Scan to bid');
  // Legible from ten metres on a screen of two metres: at least 40 of its 1,920 pixels high.
  for (const part of ['.screen-name', '.screen-price', '.time-left']) {
    const size = await screen(dashboard).locator(`li ${part}`).first()
      .evaluate((node) => parseFloat(getComputedStyle(node).fontSize));
    assert.ok(size >= 40, `${part} has ${size} px`);
  }
});

scenario('the last minute of a lot has the whole screen, then its result', async (
  dashboard, gavel) => {
  await dashboard.go('#/screen');
  const { id } = await gavel.createAuction({
    name: 'Brass clock', starting_bid: 10, duration_seconds: 60,
  });
  await gavel.placeBid(id, 'Mara', 64);
  const last = screen(dashboard).locator('.screen-last');
  await expectText(last, /Brass clock.*\$64.*Mara/s);
  await gavel.closeAuction(id);
  await expectText(last, /Sold to Mara/);
  await expectCount(screen(dashboard).locator('.screen-last:visible'), 0, 15_000 * SLOWNESS);
});

scenario('a projector and a guest’s session outlast a crash of the server', async (dashboard, gavel) => {
  const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  const { id } = await operator.createAuction({ name: 'Vase', starting_bid: 10, increments: 5 });
  const [{ link }] = await operator.makeCards(1);
  await dashboard.go(new URL(link).hash);
  await dashboard.join('Ann');
  await dashboard.go(`#/auctions/${id}`);
  await expectText(dashboard.price, '$10.00');
  const projector = await dashboard.openTab('#/screen');
  await expectText(screen(projector), /Vase/);
  for (const tab of [dashboard, projector]) await tab.untilIdle();
  await gavel.end('SIGKILL');
  await gavel.start();
  await expectText(dashboard.connection, 'Live');
  await dashboard.bidButtons.first().click();
  await expectText(dashboard.standing, 'You lead at $10.');
  await expectText(screen(projector), /\$10 raised/);
}, { launch: () => GavelProcess.launch({ environment: { ACCESS: 'accounts' } }), live: false });

scenario('an operator describes the house, and every visitor sees it', async (dashboard, gavel) => {
  await signIn(dashboard, gavel);
  await dashboard.go('#/operators/house');
  await dashboard.unfold();
  const form = dashboard.page.locator('.house-form');
  await form.getByLabel('Name').fill('Riverside');
  await form.getByLabel('Currency').fill('eur');
  await form.getByLabel('Colour').fill('#ffee00');
  await form.getByLabel('Payment and collection').fill('Cash or card, at the desk <b>until ten</b>.');
  await expectText(form, /too light to read, so Gavel uses a darker shade/);
  await form.getByLabel('Colour').fill('#7a1f2b');
  await button(form, 'Save').click();
  await expectText(form.getByRole('status').last(), 'Saved.');
  await withAnother(dashboard, async (visitor) => {
    await expectText(visitor.page.locator('#house'), 'Riverside');
    await visitor.page.getByRole('link', { name: 'About the house' }).click();
    await expectText(visitor.page.locator('.house-text:visible'),
      'Cash or card, at the desk <b>until ten</b>.');
    const colour = await visitor.page.locator('#about')
      .evaluate((node) => getComputedStyle(node).getPropertyValue('--accent'));
    assert.equal(colour.trim(), '#7a1f2b');
    await visitor.go('#/sell');
    const currency = visitor.createForm.getByLabel('Currency');
    await eventually(async () => assert.equal(await currency.getAttribute('placeholder'), 'EUR'));
  });
});

scenario('labels and bid sheets lead to their lots', async (dashboard, gavel) => {
  await gavel.createAuction({ name: 'Oak desk', starting_bid: 120 });
  await gavel.createAuction({ name: 'Tea bowls', starting_bid: 40 });
  await dashboard.go('#/operators/labels');
  const form = dashboard.page.locator('.cards-form:visible');
  await form.getByLabel('Lots').fill('forty');
  await button(form, 'Prepare').click();
  await expectText(form, /Write numbers/);
  await form.getByLabel('Lots').fill('');
  await button(form, 'Prepare').click();
  const label = dashboard.page.locator('.lot-label').filter({ hasText: 'Oak desk' });
  const number = await label.locator('strong').textContent();
  assert.match(number, /^\d{1,3}$/);
  await form.getByLabel('Print', { exact: true }).selectOption('Bid sheets');
  await form.getByLabel('Lots').fill(`${number}-${Number(number) + 1}`);
  await button(form, 'Prepare').click();
  await expectCount(dashboard.page.locator('.bid-sheet'), 2);
  await expectText(dashboard.page.locator('.bid-sheet').first(), /Oak desk/);
});
