// Receivers verify messages with the library of Standard Webhooks.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, before, test } from 'node:test';
import { Webhook } from 'standardwebhooks';

import { eventually } from '../harness/expect.mjs';
import { Account } from '../houses/account.mjs';
import { GavelProcess } from '../servers/gavel_process.mjs';

let gavel;
let operator;
let receiver;
const messages = []; // { headers, body }

before(async () => {
  gavel = await GavelProcess.launch({ environment: { WEBHOOK_ALLOW_PRIVATE: '1' } });
  operator = await Account.join(gavel, gavel.makeSignInLink(), 'Olga');
  receiver = createServer(async (request, response) => {
    let body = '';
    for await (const chunk of request) body += chunk;
    messages.push({ headers: request.headers, body });
    response.writeHead(204).end();
  }).listen(0, '127.0.0.1');
  await once(receiver, 'listening');
});

after(async () => {
  receiver?.close();
  await gavel?.dispose();
});

async function sell(bidder) {
  const { id } = await gavel.createAuction({ name: 'Lamp', starting_bid: 1 });
  await gavel.placeBid(id, bidder, 2);
  await gavel.closeAuction(id);
  return eventually(() => {
    const message = messages.find(({ body }) => JSON.parse(body).data.auction_id === id);
    assert.ok(message);
    return message;
  });
}

test('messages are verified, also while the secret is replaced', async () => {
  const url = `http://127.0.0.1:${receiver.address().port}/hook`;
  const { webhook } = await operator.request('POST', '/api/webhooks', { url, kinds: ['won'] });
  const path = `/api/webhooks/${webhook.id}`;
  const first = await sell('ann');
  const verified = new Webhook(webhook.secret).verify(first.body, first.headers);
  assert.equal(verified.type, 'auction.won');
  assert.equal(verified.data.recipient, 'ann');

  const changed = (await operator.request('POST', `${path}/secret`, {})).webhook;
  assert.notEqual(changed.secret, webhook.secret);
  const second = await sell('bob');
  for (const secret of [webhook.secret, changed.secret]) {
    assert.equal(new Webhook(secret).verify(second.body, second.headers).data.recipient, 'bob');
  }
  assert.throws(() => new Webhook(changed.secret).verify(first.body, first.headers));

  const last = (await operator.request('POST', `${path}/secret`, { overlap_seconds: 0 })).webhook;
  assert.deepEqual(await operator.request('POST', `${path}/test`),
    { delivered: true, result: 'it answered with status 204' });
  const tested = messages.at(-1);
  assert.equal(new Webhook(last.secret).verify(tested.body, tested.headers).type, 'webhook.test');
  assert.throws(() => new Webhook(changed.secret).verify(tested.body, tested.headers));
});
