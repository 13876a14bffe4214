// Web Push, with a local push service that decrypts with the library http_ece.

import assert from 'node:assert/strict';
import { createECDH, createPublicKey, randomBytes, verify } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { after, before, test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { decrypt } from 'http_ece';

import { eventually } from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const CONTACT = 'mailto:house@example.org';
const ADMIN_TOKEN = 'the token for the metrics';
const { scenario, server } = scenarios({
  launch: () => GavelProcess.launch({
    environment: { WEBHOOK_ALLOW_PRIVATE: '1', PUSH_CONTACT: CONTACT, ADMIN_TOKEN },
  }),
});
const phones = new Map(); // by path
let service;

class Phone {
  #key = createECDH('prime256v1');
  #auth = randomBytes(16);
  statuses = []; // of the next answers
  headers = {}; // of each answer
  messages = []; // { headers, title, body, path }

  constructor() {
    const path = `/${phones.size}`;
    phones.set(path, this);
    this.subscription = {
      endpoint: `http://127.0.0.1:${service.address().port}${path}`,
      keys: { p256dh: this.#key.generateKeys('base64url'), auth: this.#auth.toString('base64url') },
    };
  }

  receive(headers, body) {
    const text = decrypt(body, {
      version: 'aes128gcm', privateKey: this.#key, authSecret: this.#auth,
    });
    this.messages.push({ headers, ...JSON.parse(text) });
    return this.statuses.shift() ?? 201;
  }

  message(number) {
    return eventually(() => this.messages[number - 1] ?? assert.fail(`no message ${number}`));
  }
}

before(async () => {
  service = createServer(async (request, response) => {
    const chunks = [];
    for await (const chunk of request) chunks.push(chunk);
    const phone = phones.get(request.url);
    response.writeHead(phone.receive(request.headers, Buffer.concat(chunks)), phone.headers).end();
  }).listen(0, '127.0.0.1');
  await once(service, 'listening');
});

after(() => service?.close());

// outbid(name) lets Ann lose the lead of a new lot, and returns the lot's id.
async function house(gavel = server()) {
  const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  const [ann, bob] = [await operator.invite('Ann', 1_000), await operator.invite('Bob', 1_000)];
  const outbid = async (name, bid = (id) => ann.placeBid(id, 2)) => {
    const { id } = await operator.createAuction({ name, starting_bid: 1, currency: 'EUR' });
    await bid(id);
    await bob.placeBid(id, 5);
    return id;
  };
  return { operator, ann, outbid };
}

async function subscribed(account, language = 'en') {
  const phone = new Phone();
  await account.request('PUT', '/api/me/push', { ...phone.subscription, language });
  return phone;
}

// Returns the claims of a token that the key has signed (RFC 8292).
function verifiedClaims(authorization, publicKey) {
  const [, signed, signature, key] = authorization.match(/^vapid t=(.+)\.([^.]+), ?k=(.+)$/);
  assert.equal(key, publicKey);
  const point = Buffer.from(key, 'base64url');
  const [x, y] = [1, 33].map((from) => point.subarray(from, from + 32).toString('base64url'));
  const signer = createPublicKey({ format: 'jwk', key: { kty: 'EC', crv: 'P-256', x, y } });
  assert.ok(verify('sha256', Buffer.from(signed), { key: signer, dsaEncoding: 'ieee-p1363' },
    Buffer.from(signature, 'base64url')));
  return JSON.parse(Buffer.from(signed.split('.')[1], 'base64url'));
}

test('each phone gets a signed, encrypted message in its language, also after a restart',
  async () => {
    const { operator, ann, outbid } = await house();
    const [english, german] = [await subscribed(ann), await subscribed(ann, 'de')];
    const french = await subscribed(ann, 'fr');
    const { public_key: publicKey } = await ann.request('GET', '/api/push');
    const id = await outbid('Lamp <b>');
    const { headers, title, body, path } = await english.message(1);
    assert.match(title, /Outbid: Lamp <b>/);
    assert.match(body, /5\.00/);
    assert.equal(path, `auctions/${id}`);
    assert.equal(headers['content-encoding'], 'aes128gcm');
    assert.ok(Number(headers.ttl) > 0);
    const { aud, exp, sub } = verifiedClaims(headers.authorization, publicKey);
    assert.equal(sub, CONTACT);
    assert.equal((await german.message(1)).headers.authorization, headers.authorization);
    assert.equal(aud, new URL(english.subscription.endpoint).origin);
    assert.ok(exp > Date.now() / 1_000 && exp <= Date.now() / 1_000 + 24 * 3_600);
    assert.match((await german.message(1)).title, /Überboten: Lamp/);
    assert.match((await french.message(1)).title, /Enchère dépassée\s: Lamp/);
    assert.deepEqual((await operator.request('GET', '/api/webhooks')).webhooks, []);
    assert.doesNotMatch(JSON.stringify(await operator.request('GET', '/api/accounts')), /p256dh/);

    await server().end('SIGKILL');
    await server().start();
    const next = await outbid('€'.repeat(60));
    await eventually(() => assert.equal(english.messages.at(-1).path, `auctions/${next}`));
    verifiedClaims(english.messages.at(-1).headers.authorization, publicKey);
  });

test('a failed message is repeated, and a subscription that is gone gets no more', async () => {
  const { ann, outbid } = await house();
  const [gone, kept] = [await subscribed(ann), await subscribed(ann)];
  server().allowFault(/push service .*: status (410|503)/, 'the phones answer with these');
  gone.statuses = [410];
  kept.statuses = [503];
  await outbid('Quilt');
  assert.equal((await kept.message(2)).headers.topic, kept.messages[0].headers.topic);
  await outbid('Vase');
  assert.match((await kept.message(3)).title, /Vase/);
  assert.equal(gone.messages.length, 1);
});

test('each browser has its own attempts, and Retry-After holds back all of its messages',
  async () => {
    const { ann, outbid } = await house();
    const [good, busy] = [await subscribed(ann), await subscribed(ann)];
    const throttled = await subscribed(ann);
    server().allowFault(/push service .*: status (406|429)/, 'the phones answer with these');
    busy.statuses = [406];
    throttled.statuses = [429];
    throttled.headers = { 'Retry-After': '3600' };
    await outbid('Quilt');
    await busy.message(1);
    await outbid('Vase');
    await busy.message(3);
    await outbid('Lamp');
    await busy.message(4);
    await good.message(3);
    const lotsOf = ({ messages }) => messages.map(({ title }) => title.split(': ')[1]);
    assert.deepEqual(lotsOf(good), ['Quilt', 'Vase', 'Lamp']);
    assert.deepEqual(lotsOf(busy).sort(), ['Lamp', 'Quilt', 'Quilt', 'Vase']);
    assert.deepEqual(lotsOf(throttled), ['Quilt']);
  });

test('refusals are logged and counted', async () => {
  const { ann, outbid } = await house();
  const statuses = [400, 401, 403, 413];
  server().allowFault(/push service .*: status (400|401|403|413)/, 'the phones answer with these');
  for (const status of statuses) (await subscribed(ann)).statuses = [status];
  await outbid('Quilt');
  for (const status of statuses) {
    await eventually(() => assert.match(server().output,
      new RegExp(`push service 127.0.0.1 refuses a message to account \\d+: status ${status}`)));
  }
  const metrics = await fetch(`${server().accountsUrl}/metrics`,
    { headers: { Authorization: `Bearer ${ADMIN_TOKEN}` } });
  assert.match(await metrics.text(), /gavel_push_attempts_total\S*"refused"\S* 4\n/);
});

test('a tap goes to a tab of the dashboard, or opens one', async () => {
  const scope = 'https://example.org/gavel/';
  const source = readFileSync(new URL('../../../frontend/static/service_worker.js', import.meta.url));
  const tap = (urls) => runInNewContext(`${source}; openPage('mine')`, {
    URL,
    addEventListener() {},
    registration: { scope },
    clients: {
      matchAll: async () => urls.map((url) => ({ url, postMessage() {}, focus: () => url })),
      openWindow: (url) => `new ${url}`,
    },
  });
  const others = ['https://example.org/', `${scope}docs`, `${scope}#/screen`];
  assert.equal(await tap(others), `new ${scope}#/mine`);
  for (const own of [`${scope}#/mine`, `${scope}lots/1`, `${scope}index.html?a=1`]) {
    assert.equal(await tap([...others, own]), own);
  }
});

scenario('an iPhone gets a hint about the home screen', async (dashboard) => {
  const { page } = dashboard;
  const hint = page.getByText('Add to Home Screen');
  await dashboard.go('#/mine');
  await dashboard.untilFeaturesLoaded();
  assert.equal(await hint.count(), 0);
  await page.addInitScript(() => {
    navigator.standalone = false;
    delete window.Notification;
  });
  await page.reload();
  await hint.waitFor();
  await dashboard.go('#/auctions');
  await hint.waitFor({ state: 'hidden' });
}, { newContext: true, viewport: { width: 390, height: 700 } });

test('signing out everywhere ends the messages', async () => {
  const { operator, outbid } = await house();
  const [{ number, link }] = await operator.makeCards(1);
  const first = await Account.join(server(), link, 'Cy');
  const lost = await subscribed(first);
  await first.request('POST', '/api/sign_out', { everywhere: true });
  const card = await operator.request('POST', '/api/links', { account: number });
  const second = await Account.join(server(), card.link, 'Cy');
  const replacement = await subscribed(second);
  await outbid('Cake', (id) => second.placeBid(id, 2));
  await replacement.message(1);
  assert.deepEqual(lost.messages, []);
});

test('a subscription needs a browser’s keys, and by default a public HTTPS address', async () => {
  const { subscription } = new Phone();
  const { ann } = await house();
  const p256dh = Buffer.alloc(65, 4).toString('base64url'); // not on the curve
  await assert.rejects(ann.request('PUT', '/api/me/push', { ...subscription, keys: undefined }),
    /keys is required/);
  for (const keys of [{}, { ...subscription.keys, p256dh }]) {
    await assert.rejects(ann.request('PUT', '/api/me/push', { ...subscription, keys }), /p256dh/);
  }
  const guarded = await GavelProcess.launch();
  guarded.allowFault(/push service .*private/, 'the endpoint has a private address');
  let connections = 0;
  const count = () => { connections += 1; };
  service.on('connection', count);
  try {
    const { ann: cy, outbid } = await house(guarded);
    await assert.rejects(cy.request('PUT', '/api/me/push', subscription), /https/);
    const endpoint = subscription.endpoint.replace('http:', 'https:');
    await cy.request('PUT', '/api/me/push', { ...subscription, endpoint });
    await outbid('Lamp');
    await eventually(() => assert.match(guarded.output, /push.*private/));
    assert.equal(connections, 0);
  } finally {
    service.off('connection', count);
    await guarded.dispose();
  }
});

// Chromium's own push service is on the Internet, so the test supplies the subscription and hands
// the decrypted message to the service worker.
scenario('the page subscribes, its worker shows a message, and signing out ends it',
  async (dashboard, gavel) => {
    const { page } = dashboard;
    const { operator, outbid } = await house();
    const phone = new Phone();
    await page.addInitScript((subscription) => {
      let permission = 'default';
      Object.defineProperty(Notification, 'permission', { get: () => permission });
      Notification.requestPermission = async () => { permission = 'granted'; };
      PushManager.prototype.getSubscription = async () => window.subscription ?? null;
      PushManager.prototype.subscribe = async () => {
        window.subscription = {
          toJSON: () => subscription, unsubscribe: async () => { delete window.subscription; },
        };
        return window.subscription;
      };
    }, phone.subscription);
    const [{ link }] = await operator.makeCards(1);
    await page.goto('about:blank');
    await page.goto(`${gavel.dashboardUrl.replace(/\/$/, '')}/${new URL(link).hash}`);
    await dashboard.join('Di');
    await dashboard.go('#/mine');
    const stored = page.waitForResponse('**/api/me/push');
    await page.getByRole('button', { name: 'Notify me when I am outbid' }).click();
    assert.equal((await stored).status(), 204);

    const post = (path, body) => page.evaluate(async ([to, json]) => (await fetch(to, {
      method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(json),
    })).status, [path, body]);
    const id = await outbid('Kite', (lot) => post(`api/auctions/${lot}/bid`, { amount: 2 }));
    const { title, body, path } = await phone.message(1);
    const [worker] = page.context().serviceWorkers();
    const shown = await worker.evaluate((data) => new Promise((resolve) => {
      self.registration.showNotification = async (...values) => resolve(values);
      self.dispatchEvent(new self.PushEvent('push', { data }));
    }), JSON.stringify({ title, body, path }));
    assert.deepEqual([shown[0], shown[1].body, shown[1].data], [title, body, `auctions/${id}`]);
    await worker.evaluate((to) => self.openPage(to).catch(() => {}), path); // focus needs a tap
    await page.waitForURL(`**/lots/${id}`);

    const manifest = await page.locator('link[rel=manifest]').evaluate(({ href }) => href);
    assert.equal((await (await fetch(manifest)).json()).display, 'standalone');
    await dashboard.go('#/account');
    await page.getByRole('button', { name: 'Sign out', exact: true }).click();
    await dashboard.dialog.getByRole('button', { name: 'Sign out' }).click();
    await page.waitForFunction(() => window.subscription === undefined);
  }, { newContext: true });
