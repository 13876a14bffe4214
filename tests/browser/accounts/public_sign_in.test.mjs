// People make their own accounts, and sign in again: with a mailed link, a passkey, and an OpenID
// Connect provider. The mail server and the provider are real.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';

import Provider from 'oidc-provider';

import {
  eventually, expectAttribute, expectCount, expectEqual, expectText, expectValue, SLOWNESS,
} from '../harness/expect.mjs';
import { scenarios } from '../harness/scenarios.mjs';
import { Account } from '../houses/account.mjs';
import { freePorts, GavelProcess } from '../servers/gavel_process.mjs';
import { MailServer } from '../servers/mail_server.mjs';

const CLIENT = { client_id: 'gavel', client_secret: 'a secret of the tests' };

let mails;
let issuer;

const { scenario, browser, server } = scenarios({
  launch: async () => {
    mails = await MailServer.launch();
    const [port] = await freePorts(1);
    issuer = `http://127.0.0.1:${port}`;
    const gavel = await GavelProcess.launch({
      environment: {
        ACCESS: 'accounts', MAIL_URL: mails.url, OIDC_ISSUER: issuer,
        OIDC_CLIENT_ID: CLIENT.client_id, OIDC_CLIENT_SECRET: CLIENT.client_secret,
      },
    });
    const provider = new Provider(issuer, {
      clients: [{ ...CLIENT, redirect_uris: [`${siteOf(gavel)}api/sign_in/provider/callback`] }],
    });
    const listener = provider.listen(port, '127.0.0.1');
    await once(listener, 'listening');
    return Object.assign(gavel, {
      dispose: async () => {
        mails.close();
        listener.closeAllConnections();
        listener.close();
        await GavelProcess.prototype.dispose.call(gavel);
      },
    });
  },
});

// Browsers have passkeys for localhost, and not for addresses.
function siteOf({ dashboardUrl }) {
  return dashboardUrl.replace('127.0.0.1', 'localhost');
}

const SITE = { url: siteOf };
const button = (page, name) => page.getByRole('button', { name, exact: true });

async function signOut({ page, dialog }) {
  await button(page, 'Sign out').click();
  await button(dialog, 'Sign out').click();
  await expectText(page.locator('#account'), /^Sign in/);
}

async function signInByCode(page, email) {
  await page.getByRole('textbox', { name: 'E-mail address' }).fill(email);
  await expectCount(page.getByRole('textbox', { name: 'Your name' }), 0);
  await button(page, 'Send me a code').click();
  await page.getByLabel('Code of eight digits').fill(await mails.code(email));
}

async function saveName(page, name) {
  await page.getByText('Write your name and save it').waitFor();
  await page.getByRole('textbox', { name: 'Your name' }).fill(name);
  await button(page, 'Save').click();
}

// Returns the link with which she has made her account, in another browser.
async function signUp(gavel, name, email, fields = {}) {
  await fetch(`${gavel.gatewayUrl}/api/sign_in`,
    { method: 'POST', body: JSON.stringify({ email, ...fields }) });
  const link = await mails.link(email);
  await Account.join(gavel, link.split('?')[0], name);
  return link;
}

scenario('a used link leads to the form for a code, which asks a known guest for no name',
  async (guest, gavel) => {
    const { page } = guest;
    await guest.go(await signUp(gavel, 'Una', 'una@example.org', { page: '#/mine' }));
    await button(page, 'Join').click();
    await expectText(page.getByRole('main'), /was used already.*we send you a code/);
    await signInByCode(page, 'una@example.org');
    await page.waitForURL(/#\/mine$/);
    await expectText(page.locator('#account'), /^Una/);
    await guest.go('#/account'); // which must not lead on to that page again
    await expectValue(page.getByRole('textbox', { name: 'Your name' }), 'Una');
    assert.equal(new URL(page.url()).hash, '#/account');
  }, SITE);

scenario('a guest who has signed in by code is led to the change of her address',
  async (guest, gavel) => {
    const { page } = guest;
    const address = page.getByRole('textbox', { name: 'E-mail address' });
    await signUp(gavel, 'Vera', 'vera@example.org');
    await guest.go('#/in');
    await signInByCode(page, 'vera@example.org');
    await page.waitForURL(/#\/auctions$/);
    await guest.go('#/account');
    await button(page, 'Send a link to vera@example.org').click();
    await expectCount(address, 0);
    await expectCount(button(page, 'New passkey'), 0);
    await page.getByText('The link is on its way').waitFor();
    await guest.inspect('code-session');
    await expectEqual(() => mails.subjects('vera@example.org').length, 3);
    await guest.go(await mails.link('vera@example.org'));
    await button(page, 'Join').click();

    await expectValue(address, 'vera@example.org');
    await address.fill('vera@example.net');
    await button(page, 'Send me a link').click();
    await page.getByText('To confirm the address').waitFor();
    await guest.go(await mails.link('vera@example.net'));
    await button(page, 'Join').click();
    await expectValue(address, 'vera@example.net');
  }, SITE);

scenario('a stranger signs up from the live page, returns, and bids once approved',
  async (guest, gavel) => {
    const { page } = guest;
    const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
    const { sale } = await operator.request('POST', '/api/sales',
      { name: 'Evening', currency: 'GBP', listed: false, defaults: { live: true, increments: 10 } });
    const { id } = await operator.createAuction(
      { sale_id: sale.id, name: 'Clock', starting_bid: 100 });
    await operator.request('POST', `/api/sales/${sale.id}/open`, {});
    await operator.act(id, 'open');
    await guest.go(`#/sales/${sale.id}/live`);
    await page.getByRole('link', { name: 'Sign in to bid' }).click();
    await page.getByRole('textbox', { name: 'E-mail address' }).fill('liv@example.org');
    await button(page, 'Send me a code').click();
    const link = await mails.link('liv@example.org');
    await page.evaluate(() => localStorage.clear()); // a mail program has a browser of its own
    await guest.go(link);
    await button(page, 'Join').click();
    await saveName(page, 'Liv');
    await expectText(page.locator('.live-admission'), /^The house must approve you/);
    await expectCount(button(page, 'Bid £100'), 0);
    await guest.inspect('live-unapproved');

    await operator.request('PATCH', `/api/sales/${sale.id}/guests`,
      { guests: [{ account: operator.number + 1, limit: 500 }] });
    await button(page, 'Bid £100').waitFor({ timeout: 15_000 * SLOWNESS });
    await expectText(page.locator('.live-admission'), '');
  }, SITE);

scenario('an operator’s link has words for an operator', async (dashboard, gavel) => {
  await dashboard.go(new URL(gavel.makeSignInLink()).hash);
  await expectText(dashboard.page.getByRole('main'),
    /This link makes you an operator.*Your colleagues see it/s);
}, SITE);

scenario('the link in the mail makes an account, too', async (dashboard) => {
  const { page } = dashboard;
  await dashboard.go('#/in');
  const email = page.getByRole('textbox', { name: 'E-mail address' });
  await email.fill('ann');
  await button(page, 'Send me a code').click();
  await expectText(page.locator('.field-problem:visible').filter({ hasText: /./ }),
    'Write an address like ann@example.org.');
  await email.fill('ann@example.org');
  await button(page, 'Send me a code').click();
  await page.getByLabel('Code of eight digits').waitFor();

  await dashboard.go(await mails.link('ann@example.org'));
  await button(page, 'Join').click();
  await page.getByRole('textbox', { name: 'Your name' }).fill('Ann');
  await button(page, 'Save').click();
  await expectText(page.locator('#account'), /^Ann\s+#\d+$/);
  await page.waitForURL(/#\/auctions$/);
  await dashboard.go('#/account');
  await expectValue(page.getByRole('textbox', { name: 'E-mail address' }), 'ann@example.org');
}, SITE);

scenario('a mailed link leads to the page that asked for it', async (dashboard, gavel) => {
  const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  await operator.request('POST', '/api/sign_in', { email: 'kim@example.org', page: '#/mine?a=1' });
  await dashboard.go(await mails.link('kim@example.org'));
  await button(dashboard.page, 'Join').click();
  await dashboard.page.waitForURL(/#\/mine\?a=1$/);
}, SITE);

scenario('a stranger signs up from a lot, returns, and awaits approval', async (guest, gavel) => {
  const { page } = guest;
  const main = page.getByRole('main');
  const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  const { id } = await operator.createAuction({ name: 'Clock', starting_bid: 50 });
  await guest.go(`#/auctions/${id}`);
  await main.getByText('New here? Sign up').waitFor();
  await page.getByRole('link', { name: 'Sign in to bid' }).click();
  await main.getByText('The house must approve it').waitFor();
  assert.doesNotMatch(await main.innerText(), /gavel link/);
  await page.getByRole('textbox', { name: 'E-mail address' }).fill('eve@example.org');
  await button(page, 'Send me a code').click();
  const link = await mails.link('eve@example.org');
  await page.evaluate(() => localStorage.clear()); // a mail program has a browser of its own
  await guest.go(link);
  await button(page, 'Join').click();
  await page.getByRole('textbox', { name: 'Your name' }).fill('Eve');
  await button(page, 'Save').click();
  await expectText(page.locator('.bid-box .form-hint'), /^The house must approve you/);
  await expectEqual(() => new URL(page.url()).pathname, `/lots/${id}`);

  await operator.request('PATCH', `/api/accounts/${operator.number + 1}`, { limit: 500 });
  await page.locator('.bid-main button.guarded').waitFor({ timeout: 15_000 * SLOWNESS });
}, SITE);

scenario('address, code and name lead back to the lot, and place no bid', async (guest, gavel) => {
  const { page } = guest;
  const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  const { id } = await operator.createAuction({ name: 'Jug', starting_bid: 50 });
  await guest.go(`#/auctions/${id}`);
  await page.getByRole('link', { name: 'Sign in to bid' }).click();
  await page.getByRole('textbox', { name: 'E-mail address' }).fill('sam@example.org');
  await button(page, 'Send me a code').click();
  await page.getByLabel('Code of eight digits').waitFor();
  await page.reload(); // as a phone does behind the mail app
  await page.getByLabel('Code of eight digits').fill(await mails.code('sam@example.org'));
  await saveName(page, 'Sam Nair');
  await expectEqual(() => new URL(page.url()).pathname, `/lots/${id}`);
  await expectText(page.locator('#account'), /^Sam Nair/);
  assert.equal((await operator.request('GET', `/api/auctions/${id}`)).auction.highest_bidder, '');
}, SITE);

scenario('a stranger signs up for a ticket, returns, and buys once approved', async (guest, gavel) => {
  const { page } = guest;
  const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  const { sale } = await operator.request('POST', '/api/sales',
    { name: 'Gala', currency: 'GBP', listed: false });
  await operator.request('POST', `/api/sales/${sale.id}/items`,
    { name: 'Seat', price: 75, admits: true, available_in_preview: true });
  await guest.go(`#/sales/${sale.id}/give`);
  await button(page, 'Buy').click();
  await expectText(page.locator('.order-view'), /If you are new here, the house must approve you/);
  await page.getByRole('textbox', { name: 'Your name' }).fill('Fay');
  await page.getByRole('textbox', { name: 'E-mail address' }).fill('fay@example.org');
  await button(page, 'Continue').click();
  await page.getByLabel('Code of eight digits').fill(await mails.code('fay@example.org'));
  await expectText(page.locator('.order-view'), /The house must approve you/);
  await expectCount(button(page, 'Buy 1 ticket for £75'), 0);

  await operator.request('PATCH', `/api/accounts/${operator.number + 1}`, { limit: 500 });
  await button(page, 'Buy 1 ticket for £75').waitFor({ timeout: 15_000 * SLOWNESS });
}, SITE);

scenario('the link in a message about a lot signs in and leads to it', async (dashboard, gavel) => {
  const { page } = dashboard;
  const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  const bob = await operator.invite('Bob', 500);
  await fetch(`${gavel.gatewayUrl}/api/sign_in`, {
    method: 'POST', body: JSON.stringify({ email: 'dora@example.org' }),
  });
  const dora = await Account.join(gavel, await mails.link('dora@example.org'), 'Dora');
  await operator.request('PATCH', `/api/accounts/${dora.number}`, { limit: 500 });
  const { id } = await operator.createAuction({ name: 'Vase', starting_bid: 50 });
  await dora.placeBid(id, 60);
  await bob.placeBid(id, 70);

  const link = await mails.link('dora@example.org', 'in', 'Outbid: Vase');
  await dashboard.go(link);
  await button(page, 'Join').click();
  await expectText(page.locator('#account'), /^Dora/);
  await eventually(() => assert.equal(new URL(page.url()).pathname, `/lots/${id}`));
  await dashboard.go(link); // it was used, but leads to the lot
  await eventually(() => assert.equal(new URL(page.url()).pathname, `/lots/${id}`));

  await dashboard.go(await mails.link('dora@example.org', 'unsubscribe', 'Outbid: Vase'));
  await button(page, 'Unsubscribe').click();
  await expectText(page.getByRole('status').filter({ hasText: 'no more e-mails' }),
    'You get no more e-mails about lots and events.');

  // What she types before her account has been read stays in the field.
  const typed = Promise.withResolvers();
  await page.route('**/api/me', (route) => typed.promise.then(() => route.continue()));
  await dashboard.go('#/account');
  const email = page.getByRole('textbox', { name: 'E-mail address' });
  await email.fill('dora@example.net');
  typed.resolve();
  await expectAttribute(email, 'placeholder', 'dora@example.org');
  assert.equal(await email.inputValue(), 'dora@example.net');
  await expectCount(page.getByRole('checkbox', { name: /^E-mail me/, checked: false }), 1);
}, SITE);

async function usePasskey(dashboard, gavel) {
  const { page } = dashboard;
  const device = await page.context().newCDPSession(page);
  await device.send('WebAuthn.enable');
  await device.send('WebAuthn.addVirtualAuthenticator', {
    options: {
      protocol: 'ctap2', transport: 'internal', hasResidentKey: true, hasUserVerification: true,
      isUserVerified: true,
    },
  });
  const operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  const [{ link, number }] = await operator.makeCards(1);
  await dashboard.go(new URL(link).hash);
  await dashboard.join('Bob');

  await dashboard.go('#/account');
  await button(page, 'New passkey').click();
  await expectCount(page.getByText('Passkey from'), 1);
  await signOut(dashboard);
  await dashboard.go('#/in');
  await button(page, 'Sign in with a passkey').click();
  await expectText(page.locator('#account'), new RegExp(`^Bob\\s+#${number}`));

  await dashboard.go('#/account');
  await page.getByRole('button', { name: /^Revoke: Passkey/ }).click();
  await expectCount(page.getByText('Passkey from'), 0);
  await signOut(dashboard);
  await dashboard.go('#/in');
  await button(page, 'Sign in with a passkey').click();
  await expectText(page.getByRole('status').filter({ hasText: 'passkey' }),
    'This passkey cannot sign in here. Try again, or use another way.');
}

scenario('a passkey signs in to the account that has made it', usePasskey, SITE);

for (const [name, alg] of [['ES256', -7], ['RS256', -257]]) {
  scenario(`a passkey with ${name} works without getPublicKey(), as on iOS 15`,
    async (dashboard, gavel) => {
      await dashboard.page.evaluate((first) => {
        delete AuthenticatorAttestationResponse.prototype.getPublicKey;
        delete AuthenticatorAttestationResponse.prototype.getAuthenticatorData;
        const create = navigator.credentials.create.bind(navigator.credentials);
        navigator.credentials.create = ({ publicKey }) => {
          if (publicKey.pubKeyCredParams[0].alg !== first) publicKey.pubKeyCredParams.reverse();
          return create({ publicKey });
        };
      }, alg);
      await usePasskey(dashboard, gavel);
    }, { ...SITE, contextOptions: {} });
}

// The page of the provider is on another host, which a scenario does not allow.
test('the provider signs the same person in to the same account',
  { timeout: 60_000 * SLOWNESS }, async () => {
    const numbers = [];
    for (let visit = 0; visit < 2; visit += 1) {
      const context = await browser().newContext();
      const page = await context.newPage();
      await page.goto(`${siteOf(server())}#/in`);
      await page.getByRole('link', { name: 'Sign in with 127.0.0.1' }).click();
      await page.locator('input[name=login]').fill('carol');
      await page.locator('input[name=password]').fill('any');
      await page.locator('button[type=submit]').click();
      await page.locator('button[type=submit]').filter({ hasText: 'Continue' }).click();
      await expectText(page.locator('#account'), /#\d+/);
      const { account } = await page.evaluate(async () => (await fetch('api/me')).json());
      numbers.push(account.number);
      await context.close();
    }
    assert.equal(numbers[0], numbers[1]);
  });

// Answers as Sign in with Apple does: a request with a scope must ask for a posted form.
function imitateApple() {
  let asked;
  return createServer((request, response) => {
    const origin = `http://${request.headers.host}`;
    const { pathname, searchParams } = new URL(request.url, origin);
    if (pathname === '/authorize') {
      asked = Object.fromEntries(searchParams);
      response.setHeader('Content-Type', 'text/html');
      response.end(asked.response_mode !== 'form_post' ? 'invalid_request'
        : `<form method="post" action="${asked.redirect_uri}"><input name="code" value="c.0">
           <input name="state" value="${asked.state}"><button>Continue</button></form>`);
    } else if (pathname === '/token') {
      const claims = Buffer.from(JSON.stringify({
        iss: origin, aud: asked.client_id, exp: Date.now() / 1_000 + 600, sub: '001.ann',
        nonce: asked.nonce, email: 'ann@example.org', email_verified: 'true',
      }));
      response.end(JSON.stringify({ id_token: `e30.${claims.toString('base64url')}.x` }));
    } else {
      response.end(JSON.stringify({
        issuer: origin,
        authorization_endpoint: `${origin}/authorize`,
        token_endpoint: `${origin}/token`,
        response_modes_supported: ['query', 'fragment', 'form_post'],
        scopes_supported: ['openid', 'email', 'name'],
        token_endpoint_auth_methods_supported: ['client_secret_post'],
      }));
    }
  }).listen(0, '127.0.0.1');
}

test('a form that the provider posts from its site signs in the browser that began',
  { timeout: 60_000 * SLOWNESS }, async () => {
    const apple = imitateApple();
    await once(apple, 'listening');
    const gavel = await GavelProcess.launch({
      environment: {
        ACCESS: 'accounts', OIDC_ISSUER: `http://127.0.0.1:${apple.address().port}`,
        OIDC_CLIENT_ID: CLIENT.client_id, OIDC_CLIENT_SECRET: CLIENT.client_secret,
      },
    });
    try {
      const [page, other] = [await browser().newPage(), await browser().newPage()];
      await page.goto(`${siteOf(gavel)}api/sign_in/provider`);
      assert.equal(new URL(page.url()).searchParams.get('response_mode'), 'form_post');
      await other.goto(page.url());
      await button(other, 'Continue').click();
      await other.waitForURL(/#\/in/);
      await expectText(other.locator('#account'), /^Sign in/);
      await button(page, 'Continue').click();
      await page.waitForURL(/#\/account/);
      const { account } = await page.evaluate(async () => (await fetch('api/me')).json());
      assert.equal(account.email, 'ann@example.org');
    } finally {
      apple.closeAllConnections();
      apple.close();
      await gavel.dispose();
    }
  });
