// Pages of other sites cannot write with an operator's session (CSRF). Browsers send a POST of
// text/plain without a preflight request (Fetch Standard, "CORS-safelisted"), and to another port
// of the same host with the operator's cookie.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';

import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

const { server, browser } = scenarios();

async function otherSite() {
  const pages = createServer((request, response) => {
    response.setHeader('Content-Type', 'text/html');
    response.end('<!doctype html><title>Another server</title><body>');
  }).listen(0, '127.0.0.1');
  await once(pages, 'listening');
  return pages;
}

// Each sends a body as text/plain.
const WAYS = {
  'a script': (page, url, body) => page.evaluate(([to, text]) => {
    fetch(to, { method: 'POST', mode: 'no-cors', credentials: 'include', body: text });
  }, [url, body]),
  // The form sends NAME=VALUE: the "=" goes into an unused field.
  'a form': (page, url, body) => Promise.all([page.waitForURL(url), page.evaluate(([to, text]) => {
    const form = document.createElement('form');
    Object.assign(form, { method: 'post', enctype: 'text/plain', action: to });
    const input = document.createElement('input');
    input.name = `${text.slice(0, -1)}${text === '{}' ? '' : ','}"unread":"`;
    input.value = '"}';
    form.append(input);
    document.body.append(form);
    form.submit();
  }, [url, body])]),
};

for (const [way, send] of Object.entries(WAYS)) {
  test(`${way} of another site cannot create, close or cancel auctions`, async () => {
    const gavel = server();
    const { id } = await gavel.createAuction({ name: 'Kept open', starting_bid: 5 });
    const pages = await otherSite();
    const context = await browser().newContext();
    try {
      const signedIn = await context.request.post(`${gavel.dashboardUrl}api/sign_in`, {
        data: { link: gavel.makeSignInLink() },
      });
      assert.equal(signedIn.status(), 201);
      const page = await context.newPage();
      for (const host of ['127.0.0.1', 'localhost']) { // the same site and another one
        const home = `http://${host}:${pages.address().port}/`;
        for (const to of [gavel.gatewayUrl, new URL(gavel.dashboardUrl).origin]) {
          for (const [path, body] of [
            ['/api/auctions', '{"name":"Forged","starting_bid":5}'],
            [`/api/auctions/${id}/close`, '{}'],
            [`/api/auctions/${id}/cancel`, '{}'],
          ]) {
            if (page.url() !== home) await page.goto(home);
            const [answer] = await Promise.all([
              page.waitForResponse(to + path), send(page, to + path, body),
            ]);
            assert.equal(answer.status(), 403, `${to}${path} from ${host}`);
          }
        }
      }
      const auctions = await gavel.auctions();
      assert.deepEqual(auctions.filter(({ name }) => name === 'Forged'), []);
      assert.equal((await gavel.auction(id)).status, 'OPEN');
    } finally {
      await context.close();
      pages.close();
    }
  });
}

test('a page of CORS_ORIGINS reads, follows the stream and, with a token, writes', async () => {
  const pages = await otherSite();
  const home = `http://localhost:${pages.address().port}`;
  const gavel = await GavelProcess.launch({ environment: { CORS_ORIGINS: home } });
  const page = await browser().newPage();
  try {
    const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    const { token } = await operator.request('POST', '/api/tokens', {});
    await page.goto(home);
    for (const to of [gavel.gatewayUrl, new URL(gavel.dashboardUrl).origin]) {
      const seen = await page.evaluate(async ([server, authorization]) => {
        const source = new EventSource(`${server}/api/updates/stream`);
        const next = (type) => new Promise((resolve) => {
          source.addEventListener(type, ({ data }) => resolve(JSON.parse(data)), { once: true });
        });
        await next('snapshot');
        const event = next('auction');
        const create = (headers) => fetch(`${server}/api/auctions`, {
          method: 'POST',
          headers: { 'Content-Type': 'application/json', ...headers },
          body: JSON.stringify({ name: 'From the shop', starting_bid: 5 }),
        });
        const refused = await create({});
        const created = await create({
          Authorization: authorization, 'Idempotency-Key': `${server} 1`, Prefer: 'return=minimal',
        });
        const { id } = (await created.json()).auction;
        const read = await fetch(`${server}/api/auctions/${id}`);
        const unchanged = await fetch(`${server}/api/auctions/${id}`, {
          cache: 'no-store', headers: { 'If-None-Match': read.headers.get('ETag') },
        });
        const closed = await fetch(`${server}/api/auctions/${id}/close`, {
          method: 'POST', headers: { Authorization: authorization },
        });
        const missing = await fetch(`${server}/api/auctions/0`);
        const announced = await event;
        source.close();
        return {
          refused: [refused.status, (await refused.json()).error !== undefined],
          receipt: created.headers.get('Gavel-Receipt') !== null,
          name: (await read.json()).auction.name,
          statuses: [created, read, unchanged, closed, missing].map(({ status }) => status),
          announced: announced.id === id,
        };
      }, [to, `Bearer ${token}`]);
      assert.deepEqual(seen, {
        refused: [403, true],
        receipt: true,
        name: 'From the shop',
        statuses: [201, 200, 304, 200, 404],
        announced: true,
      }, to);
    }
  } finally {
    await page.close();
    await gavel.dispose();
    pages.close();
  }
});
