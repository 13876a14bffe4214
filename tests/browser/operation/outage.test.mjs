// What the operator sees after an outage, and what she can do about it.

import assert from 'node:assert/strict';

import { expectCount, expectText } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const { scenario } = scenarios({ launch: () => GavelProcess.launch({ movableClock: true }) });

scenario('the operator learns of an outage, and closes the lots that should have ended',
  async (dashboard, gavel) => {
    const { page } = dashboard;
    const lots = [];
    for (const seconds of [300, 900, 86_400]) {
      lots.push(await gavel.createAuction(
        { name: `Lot of ${seconds} s`, starting_bid: 10, duration_seconds: seconds }));
    }
    await page.goto('about:blank');
    await gavel.end('SIGKILL');
    await gavel.advanceClock(600);
    await gavel.start();
    await page.goto(gavel.dashboardUrl + new URL(gavel.command('link', '--setup')).hash);
    await dashboard.join('Operator');
    await dashboard.go('#/operators');
    const notice = page.locator('.setup-notice:visible').filter({ hasText: 'Nobody could bid' });
    await expectText(notice, /Nobody could bid from .* until .* given 2 lots more time/);
    await dashboard.inspect('the notice of an outage');

    const close = { name: 'Close the lot that should have ended' };
    await notice.getByRole('button', close).click();
    await page.getByRole('dialog').getByRole('button', close).click();
    await expectText(notice, /given 1 lot more time/);
    const states = await Promise.all(lots.map(async ({ id }) => (await gavel.auction(id)).status));
    assert.deepEqual(states, ['CLOSED', 'OPEN', 'OPEN']);
    await expectCount(notice.getByRole('button'), 1);
    await notice.getByRole('button').click();
    await expectCount(notice, 0);
  });
