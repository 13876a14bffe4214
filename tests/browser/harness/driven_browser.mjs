// Debian's WebKit and Firefox, driven through WebDriver. Playwright can drive only its own builds
// of them. Each browser has a temporary home folder, and reaches no other host than this one.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { homedir, tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';

import { By, WebDriver } from 'selenium-webdriver';
import http from 'selenium-webdriver/http/index.js';

import { freePorts, localUrl } from '../servers/gavel_process.mjs';
import { eventually, WITHIN_MS } from './expect.mjs';

const CACHE = process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache');
const FOLDERS = [...process.env.PATH.split(delimiter), join(CACHE, 'gavel/geckodriver/bin')];
const pathOf = (program) => FOLDERS.map((folder) => join(folder, program)).find(existsSync);

// geckodriver already turns off updates, telemetry and the lists of unsafe sites.
const QUIET_FIREFOX = {
  'browser.region.network.url': '',
  'dom.push.connection.enabled': false,
  'media.gmp-manager.updateEnabled': false,
  'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false,
  'network.dns.disablePrefetch': true,
  'network.proxy.allow_bypass': false,
  'network.proxy.failover_direct': false,
  'network.trr.mode': 5,
  'services.settings.server': 'data:,#remote-settings-dummy/v1',
};

export const ENGINES = {
  WebKit: {
    programs: ['WebKitWebDriver', 'Xvfb'],
    needsDisplay: true,
    optionsOfDriver: async () => [],
    capabilities: () => ({}),
  },
  Firefox: {
    programs: ['geckodriver', 'firefox-esr'],
    needsDisplay: false,
    optionsOfDriver: async () => [`--websocket-port=${(await freePorts(1))[0]}`],
    capabilities: (home) => ({
      'moz:firefoxOptions': {
        binary: pathOf('firefox-esr'),
        args: ['-headless'],
        prefs: {
          ...QUIET_FIREFOX, 'browser.download.folderList': 2, 'browser.download.dir': home,
          'browser.download.alwaysOpenPanel': false,
        },
      },
    }),
  },
};

// The reason to skip the engine's test, or false.
export function lackOf({ programs }) {
  const missing = programs.filter((program) => pathOf(program) === undefined);
  return missing.length > 0 && `it needs ${missing.join(' and ')}`;
}

export class DrivenBrowser {
  #cleanups = [];
  #environment;
  driver;

  // engine: one of ENGINES. The browser ends with the test.
  static async launch(t, engine) {
    const browser = new DrivenBrowser();
    t.after(async () => { for (const clean of browser.#cleanups.reverse()) await clean(); });
    await browser.#start(engine);
    return browser;
  }

  async #start({ programs: [driver], needsDisplay, optionsOfDriver, capabilities }) {
    const home = await mkdtemp(join(tmpdir(), 'gavel-engine-'));
    this.#cleanups.push(() => rm(home, { recursive: true, force: true, maxRetries: 5 }));
    this.#environment = {
      PATH: process.env.PATH, HOME: home, TMPDIR: home, LANG: 'en_US.UTF-8',
      DBUS_SESSION_BUS_ADDRESS: 'disabled:', NO_AT_BRIDGE: '1',
      MOZ_REMOTE_SETTINGS_DEVTOOLS: '1', // otherwise Firefox ignores services.settings.server
      WEBKIT_DISABLE_COMPOSITING_MODE: '1',
    };
    if (needsDisplay) {
      const screen = this.#spawn('Xvfb',
        ['-displayfd', '1', '-nolisten', 'tcp', '-screen', '0', '1280x1200x24'], 'pipe');
      this.#environment.DISPLAY = `:${String((await once(screen.stdout, 'data'))[0]).trim()}`;
    }
    const [port] = await freePorts(1);
    this.#spawn(driver, [`--port=${port}`, '--host=127.0.0.1', ...await optionsOfDriver()]);
    await eventually(() => fetch(`${localUrl(port)}/status`));
    const session = WebDriver.createSession(new http.Executor(new http.HttpClient(localUrl(port))),
      { proxy: await this.#startDeadEnd(), ...capabilities(home) });
    await session.getSession();
    this.driver = session;
    this.#cleanups.push(() => session.quit().catch(() => {})); // the browser may have crashed
  }

  #spawn(program, options, stdout = 'ignore') {
    const child = spawn(pathOf(program), options,
      { env: this.#environment, stdio: ['ignore', stdout, 'inherit'] });
    this.#cleanups.push(() => child.kill() && once(child, 'exit'));
    return child;
  }

  // A proxy for all other hosts, which closes each connection.
  async #startDeadEnd() {
    const server = createServer((socket) => socket.destroy());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    this.#cleanups.push(() => server.close());
    const address = `127.0.0.1:${server.address().port}`;
    return {
      proxyType: 'manual', httpProxy: address, sslProxy: address,
      noProxy: ['127.0.0.1', 'localhost'],
    };
  }

  // Clicks the button or link with these words, as soon as it takes clicks.
  press(words) {
    return eventually(async () => (await this.#findShown(
      By.xpath(`//*[self::a or self::button or self::summary][normalize-space()="${words}"]`)))
      .click());
  }

  async type(name, text) {
    await (await eventually(() => this.#findShown(By.name(name)))).sendKeys(text);
  }

  shows(selector, pattern, withinMs = WITHIN_MS) {
    return eventually(async () => assert.match(await this.driver.executeScript(
      (all) => [...document.querySelectorAll(all)].filter((node) => node.getClientRects().length)
        .map((node) => node.innerText).join('\n'), selector), pattern), withinMs);
  }

  async #findShown(locator) {
    for (const node of await this.driver.findElements(locator)) {
      if (await node.isDisplayed()) return node;
    }
    throw new Error(`the page does not show ${locator}`);
  }
}
