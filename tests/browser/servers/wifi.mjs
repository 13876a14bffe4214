// A Wi-Fi between two network namespaces: the test's own, with the interface wlan0, and a phone's.

import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { CHROMIUM, launchBrowser } from '../harness/dashboard_page.mjs';
import { eventually } from '../harness/expect.mjs';

const OWN_NETWORK = ['--net', ...process.getuid() === 0 ? [] : ['--user', '--map-root-user']];

// Runs this program again in a network namespace of its own, and ends with its status. Returns true
// in that second run, and false if this machine allows no namespaces.
export function enterOwnNetwork() {
  if (process.env.GAVEL_TEST_HAS_NETWORK) return true;
  const probe = ['ip', 'link', 'add', 'wlan0', 'type', 'veth', 'peer', 'name', 'eth0'];
  if (spawnSync('unshare', [...OWN_NETWORK, ...probe]).status !== 0) return false;
  const { status } = spawnSync('unshare', [...OWN_NETWORK, ...process.argv],
    { stdio: 'inherit', env: { ...process.env, GAVEL_TEST_HAS_NETWORK: '1' } });
  return process.exit(status ?? 1);
}

export class Wifi {
  #phone; // a process that keeps the phone's namespace

  // network: the first three numbers of its addresses. The test has .5, and the phone .9.
  static async create(network) {
    const wifi = new Wifi();
    wifi.#phone = spawn('unshare', ['--net', 'sh', '-c', 'echo; exec cat']);
    await once(wifi.#phone.stdout, 'data');
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    execFileSync('ip', ['link', 'add', 'wlan0', 'type', 'veth', 'peer', 'name', 'eth0', 'netns',
      String(wifi.#phone.pid)]);
    wifi.moveTo(network);
    await eventually(() => wifi.#assertSettled());
    return wifi;
  }

  moveTo(network) {
    const commands = (device, number) => `ip address flush ${device}; ip link set ${device} up; `
      + `ip address add ${network}.${number}/24 dev ${device}`;
    execFileSync('sh', ['-ec', commands('wlan0', 5)]);
    execFileSync('nsenter', [this.#namespace, 'sh', '-ec', commands('eth0', 9)]);
  }

  async launchPhone(folder) {
    const path = join(folder, 'phone');
    await writeFile(path, `#!/bin/sh\nexec nsenter ${this.#namespace} ${CHROMIUM} "$@"\n`,
      { mode: 0o700 });
    return launchBrowser(path);
  }

  close() {
    this.#phone.kill();
  }

  // The kernel confirms each link-local IPv6 address a second or two after the link is up. A browser
  // that already runs would then abort its requests with ERR_NETWORK_CHANGED.
  #assertSettled() {
    for (const [prefix, device] of [[[], 'wlan0'], [[this.#namespace], 'eth0']]) {
      const shown = execFileSync('nsenter', [...prefix, 'ip', 'address', 'show', device],
        { encoding: 'utf8' });
      assert.match(shown, /state UP/);
      assert.doesNotMatch(shown, /tentative/);
    }
  }

  get #namespace() { return `--net=/proc/${this.#phone.pid}/ns/net`; }
}
