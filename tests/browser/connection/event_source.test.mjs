// EventSource gives up for good after any status but 200. So a server that cannot serve a stream
// now answers with 200 and a time to wait.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { EventSource as PackagedEventSource } from 'eventsource';

import { eventually, SLOWNESS } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const { server, browser } = scenarios({
  launch: () => GavelProcess.launch({ environment: { SSE_MAX_SUBSCRIBERS: '2' } }),
});

const TYPES = ['open', 'error', 'snapshot', 'auction'];

// Each opens a stream, and returns { seen(), close() }: the types of all events so far.
const CLIENTS = [
  async function packaged(url) {
    const seen = [];
    const source = new PackagedEventSource(url);
    for (const type of TYPES) source.addEventListener(type, () => seen.push(type));
    return { seen: () => seen, close: () => source.close() };
  },
  async function ofChromium(url) {
    const page = await browser().newPage();
    await page.goto(new URL('/livez', url).href); // any page of the same origin
    await page.evaluate(([to, types]) => {
      window.seen = [];
      const source = new EventSource(to);
      for (const type of types) source.addEventListener(type, () => window.seen.push(type));
    }, [url, TYPES]);
    return { seen: () => page.evaluate(() => window.seen), close: () => page.close() };
  },
];

test('a browser gets its stream after the limit of subscribers, and after a restart', {
  timeout: 90_000 * SLOWNESS,
}, async () => {
  const gavel = server();
  const url = `${gavel.dashboardUrl}api/updates/stream`;
  const open = () => Promise.all(CLIENTS.map((client) => client(url)));
  const all = (clients, type) => eventually(async () => {
    for (const client of clients) assert.ok((await client.seen()).includes(type), type);
  }, 30_000 * SLOWNESS);

  const first = await open();
  await all(first, 'snapshot');
  const late = await open();
  await all(late, 'error');
  for (const client of late) assert.ok(!(await client.seen()).includes('snapshot'));
  for (const client of first) await client.close();
  await all(late, 'snapshot');

  await gavel.end('SIGTERM');
  await gavel.start();
  await gavel.createAuction({ name: 'After the restart', starting_bid: 5 });
  await all(late, 'auction');
  for (const client of late) await client.close();
});
