// Benchmark: a guest's first visit to the demo on a slow phone network, with an empty cache.
//
//   node first_visit_speed.mjs EXECUTABLE...
//
// The executables take turns. Prints the medians of each.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

import { launchBrowser } from '../harness/dashboard_page.mjs';
import { eventually } from '../harness/expect.mjs';
import { freePorts, localUrl, PORT_VARIABLES } from '../servers/gavel_process.mjs';

const ROUNDS = 7;
const NETWORK = { offline: false, latency: 150, downloadThroughput: 200_000, uploadThroughput: 94_000 };
const VISIT_MS = 4_000; // after the first lot, for the code that loads later

async function startDemo(executable) {
  const ports = await freePorts(PORT_VARIABLES.length);
  const env = {
    ...Object.fromEntries(PORT_VARIABLES.map((name, i) => [name, String(ports[i])])),
    SETTINGS_FILE: '/dev/null', DATA_DIR: await mkdtemp(join(tmpdir(), 'gavel-browser-')),
  };
  const child = spawn(executable, [], { env, stdio: 'ignore' });
  const url = localUrl(env.FRONTEND_PORT);
  await eventually(async () => { if (!(await fetch(`${url}/readyz`)).ok) throw new Error(url); });
  execFileSync(executable, ['demo'], { env });
  const stop = async () => {
    child.kill();
    await once(child, 'exit');
    await rm(env.DATA_DIR, { recursive: true });
  };
  return { executable, url, stop, visits: [] };
}

// Pictures do not count.
async function visit(browser, url) {
  const context = await browser.newContext({ viewport: { width: 390, height: 844 } });
  const page = await context.newPage();
  const session = await context.newCDPSession(page);
  await session.send('Network.enable');
  await session.send('Network.emulateNetworkConditions', NETWORK);
  const counted = new Set();
  let bytes = 0;
  session.on('Network.requestWillBeSent', ({ requestId, request }) => {
    if (!request.url.includes('/api/images/')) counted.add(requestId);
  });
  session.on('Network.loadingFinished', ({ requestId, encodedDataLength }) => {
    if (counted.has(requestId)) bytes += encodedDataLength;
  });
  await page.addInitScript(() => {
    window.firstLot = new Promise((resolve) => {
      new MutationObserver(() => {
        if (document.querySelector('.card a')) requestAnimationFrame(() => resolve(performance.now()));
      }).observe(document, { childList: true, subtree: true });
    });
  });
  await page.goto(url, { waitUntil: 'commit' });
  const ms = await page.evaluate(() => window.firstLot);
  await pause(VISIT_MS);
  await context.close();
  return { 'first lot, ms': ms, requests: counted.size, kB: bytes / 1_000 };
}

const browser = await launchBrowser();
const demos = [];
try {
  for (const executable of process.argv.slice(2)) demos.push(await startDemo(executable));
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const demo of demos) demo.visits.push(await visit(browser, demo.url));
  }
} finally {
  await Promise.all([browser.close(), ...demos.map((demo) => demo.stop())]);
}
console.table(Object.fromEntries(demos.map(({ executable, visits }) => [executable,
  Object.fromEntries(Object.keys(visits[0]).map((name) => [name,
    Math.round(visits.map((one) => one[name]).sort((a, b) => a - b)[Math.floor(ROUNDS / 2)])]))])));
