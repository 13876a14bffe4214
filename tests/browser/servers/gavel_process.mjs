// Starts the executable with all services in one process, free ports and a new data directory.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { access, mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

import { eventually, SLOWNESS } from '../harness/expect.mjs';
import { Faults } from './faults.mjs';
import { LateProxy } from './late_proxy.mjs';
import { MovableClock, removeSharedMemory } from './movable_clock.mjs';

const LONGEST_LEAP_SECONDS = 6;
const REPOSITORY = fileURLToPath(new URL('../../../', import.meta.url));
export const EXECUTABLE = process.env.GAVEL_BIN ?? join(REPOSITORY, 'build/release/gavel');
export const PORT_VARIABLES = [
  'GATEWAY_PORT', 'AUCTION_SERVICE_PORT', 'BIDDING_SERVICE_PORT', 'HISTORY_SERVICE_PORT',
  'NOTIFIER_SERVICE_PORT', 'ACCOUNTS_SERVICE_PORT', 'FRONTEND_PORT',
];
const READY_WITHIN_MS = 20_000 * SLOWNESS;
const STOPPED_WITHIN_MS = 10_000 * SLOWNESS;
const OUTPUT_KEPT_CHARS = 20_000;

// For tests that import or replace a single module in the page, which the bundle does not have.
export const FROM_SOURCES = { STATIC_DIR: join(REPOSITORY, 'frontend/static') };

export const localUrl = (port) => `http://127.0.0.1:${port}`;

// Processes of the executable, with names. They end with the test, and their data is removed.
export class Processes {
  #children = new Map();
  #killAtExit = () => { for (const child of this.#children.values()) child.kill('SIGKILL'); };
  #faults = new Faults();
  dataDirectory;
  output = '';

  async prepare() {
    await access(EXECUTABLE).catch(() => {
      throw new Error(`no executable at ${EXECUTABLE}; build it or set GAVEL_BIN`);
    });
    this.dataDirectory = await mkdtemp(join(tmpdir(), 'gavel-browser-'));
    process.once('exit', this.#killAtExit);
  }

  spawn(name, env) {
    const child = spawn(EXECUTABLE, [], {
      cwd: REPOSITORY, env, stdio: ['ignore', 'pipe', 'pipe'],
    });
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => {
        this.output = (this.output + chunk).slice(-OUTPUT_KEPT_CHARS);
      });
      createInterface({ input: stream }).on('line', (line) => this.#faults.read(line));
    }
    if (env.FAKETIME_TIMESTAMP_FILE) child.once('exit', () => removeSharedMemory(child.pid));
    this.#children.set(name, child);
  }

  // See Faults.allow().
  allowFault(pattern, reason) {
    this.#faults.allow(pattern, reason);
  }

  // url: of any port of these processes. After the limit all of them end.
  async untilReady(url) {
    try {
      await eventually(async () => {
        const ready = await fetch(new URL('/readyz', url)).then(({ ok }) => ok, () => false);
        if (!ready) throw new Error(`${url} is not ready:\n${this.output}`);
      }, READY_WITHIN_MS);
    } catch (error) {
      await this.dispose();
      throw error;
    }
  }

  isRunning(name) {
    const child = this.#children.get(name);
    return child.exitCode === null && child.signalCode === null;
  }

  // SIGTERM asks it to finish its work, SIGKILL is a crash.
  async endOne(name, signal) {
    if (!this.isRunning(name)) return;
    const child = this.#children.get(name);
    const ended = once(child, 'exit');
    child.kill(signal);
    const tooLong = setTimeout(() => child.kill('SIGKILL'), STOPPED_WITHIN_MS);
    await ended;
    clearTimeout(tooLong);
    if (signal === 'SIGTERM' && child.signalCode === 'SIGKILL') {
      throw new Error(`${name} did not stop within ${STOPPED_WITHIN_MS} ms:\n${this.output}`);
    }
  }

  async dispose() {
    await setImmediate(); // reads the lines that are in the pipes
    this.#faults.stopWatching();
    try {
      await Promise.all([...this.#children.keys()].map((name) => this.endOne(name, 'SIGTERM')));
    } finally {
      process.removeListener('exit', this.#killAtExit);
      await rm(this.dataDirectory, { recursive: true, force: true });
    }
  }
}

export class GavelProcess extends Processes {
  #environment;
  #clock = null;
  proxy = null;

  // environment: variables that are set beside those of every test. With streamDelayMs, pages reach
  // the server through a LateProxy.
  // backup: the path of one that is restored first, with restoreOptions.
  // movableClock: for now() and advanceClock().
  static async launch({
    environment = {}, streamDelayMs = process.env.STREAM_DELAY_MS, backup = null,
    restoreOptions = [], movableClock = false,
  } = {}) {
    const gavel = new GavelProcess();
    await gavel.prepare();
    const ports = await freePorts(PORT_VARIABLES.length);
    gavel.#environment = {
      ...process.env, SETTINGS_FILE: '/dev/null', DATA_DIR: gavel.dataDirectory,
    };
    // Without SERVICE all services run in one process, and without ACCESS in `open` mode.
    for (const name of ['SERVICE', 'ACCESS', 'ADMIN_TOKEN', 'PUBLIC_URL']) {
      delete gavel.#environment[name];
    }
    if (movableClock) gavel.#clock = await MovableClock.create();
    Object.assign(gavel.#environment, gavel.#clock?.environment, environment);
    PORT_VARIABLES.forEach((name, i) => { gavel.#environment[name] = String(ports[i]); });
    if (backup !== null) gavel.command('restore', backup, ...restoreOptions);
    await gavel.start();
    if (streamDelayMs !== undefined) {
      gavel.proxy = await LateProxy.to(gavel.dashboardUrl, Number(streamDelayMs));
    }
    return gavel;
  }

  dispose() {
    this.proxy?.close();
    return super.dispose().finally(() => this.#clock?.dispose());
  }

  // The server's time in Unix seconds.
  now() {
    return this.#clock.now();
  }

  // Also while the server is stopped. An open page learns the new time from its next request.
  // A running server would take a leap of ten seconds for an outage, so it gets shorter ones.
  async advanceClock(seconds) {
    if (!this.isRunning('gavel')) {
      this.#clock.advance(seconds);
      return;
    }
    const target = this.now() + seconds;
    for (let left = seconds; left > 0; left = target - this.now()) {
      this.#clock.advance(Math.min(left, LONGEST_LEAP_SECONDS));
      // The first request wakes the server, which has run its timers when it answers the second.
      await this.untilReady(this.gatewayUrl);
      await this.untilReady(this.dashboardUrl);
    }
  }

  get dashboardUrl() { return this.proxy?.url ?? `${localUrl(this.#environment.FRONTEND_PORT)}/`; }
  get gatewayUrl() { return localUrl(this.#environment.GATEWAY_PORT); }
  get accountsUrl() { return localUrl(this.#environment.ACCOUNTS_SERVICE_PORT); }

  // As `gavel link` prints it.
  makeSignInLink() {
    return this.command('link');
  }

  // Runs a command with the server's settings, and returns what it prints.
  command(...words) {
    return execFileSync(EXECUTABLE, words, { env: this.#environment, encoding: 'utf8' }).trim();
  }

  // Starts a command in a pseudo-terminal, and returns its process.
  inTerminal(...words) {
    const script = 'import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))';
    return spawn('/usr/bin/python3', ['-c', script, EXECUTABLE, ...words], { env: this.#environment });
  }

  // Also after end(): same ports, same data.
  async start() {
    this.spawn('gavel', this.#environment);
    await this.untilReady(this.dashboardUrl);
  }

  end(signal) {
    return this.endOne('gavel', signal);
  }

  // A second gateway with a frontend of its own beside these services. They end with this.
  async startSecondGateway() {
    const [gateway, frontend] = await freePorts(2);
    const environment = {
      ...this.#environment,
      BIND_ADDRESS: '127.0.0.1',
      GATEWAY_PORT: String(gateway),
      FRONTEND_PORT: String(frontend),
      GATEWAY_URL: localUrl(gateway),
    };
    for (const service of ['AUCTION', 'BIDDING', 'HISTORY', 'ACCOUNTS']) {
      environment[`${service}_SERVICE_URL`] = localUrl(this.#environment[`${service}_SERVICE_PORT`]);
    }
    for (const SERVICE of ['gateway', 'frontend']) this.spawn(SERVICE, { ...environment, SERVICE });
    await this.untilReady(localUrl(frontend));
    return `${localUrl(frontend)}/`;
  }

  // Plain HTTP, as another client would do it.

  async createAuction(fields) {
    return (await this.#ask('/api/auctions', fields)).auction;
  }

  async placeBid(auctionId, bidder, amount) {
    return (await this.#ask(`/api/auctions/${auctionId}/bid`, { bidder, amount })).auction;
  }

  // Returns the answer, with a result for each.
  placeBids(auctionId, bids) {
    return this.#ask(`/api/auctions/${auctionId}/bids/bulk`, { bids });
  }

  async closeAuction(auctionId) {
    return (await this.#ask(`/api/auctions/${auctionId}/close`, {})).auction;
  }

  async auction(id) { return (await this.#ask(`/api/auctions/${id}`)).auction; }
  async auctions() { return (await this.#ask('/api/auctions')).auctions; }
  async history() { return (await this.#ask('/api/history')).events; }
  status() { return this.#ask('/api/status'); }

  async #ask(path, body) {
    const method = body === undefined ? 'GET' : 'POST';
    return (await send(method, this.gatewayUrl + path, body)).json();
  }
}

// Throws an error for a refusal.
export async function send(method, url, body, headers = {}) {
  const response = await fetch(url, {
    method,
    headers: { 'Content-Type': 'application/json', Prefer: 'handling=strict', ...headers },
    body: JSON.stringify(body),
  });
  if (response.ok) return response;
  throw new Error(`${method} ${url}: ${response.status} ${await response.text()}`);
}

// Below the ports that the kernel gives to connections, since one of those could take a port before the
// server does, and above 10080, the highest port that fetch() and browsers refuse. Test files that
// run at the same time begin at different numbers.
const PORTS = { first: 10_100, count: 20_000 };
const PORTS_OF_A_FILE = 50;
let lastTried = process.pid * PORTS_OF_A_FILE;

export async function freePorts(count) {
  const free = [];
  while (free.length < count) {
    lastTried += 1;
    const port = PORTS.first + (lastTried % PORTS.count);
    if (await isFree(port)) free.push(port);
  }
  return free;
}

async function isFree(port) {
  const server = createServer();
  try {
    await once(server.listen(port, '127.0.0.1'), 'listening');
  } catch {
    return false;
  }
  server.close();
  await once(server, 'close');
  return true;
}
