// Compiles the calls that the fake of Stripe has received, and the objects that it has made, with
// the types of Stripe's own package.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

import Stripe from 'stripe';

const HERE = fileURLToPath(new URL('.', import.meta.url));

export function checkWithTypesOfStripe(fake, fileName) {
  const lines = new Set(['import Stripe from "stripe";', 'declare const stripe: Stripe;']);
  for (const { name, params, version } of fake.calls) {
    const id = /create|list/.test(name) ? '' : '"id", ';
    lines.add(`stripe.${name.replace('sessions', 'checkout.$&')}(${id}${JSON.stringify(params)});`);
    assert.equal(version, Stripe.API_VERSION, 'the server requests the version that the types describe');
  }
  const made = {
    'Checkout.Session': fake.sessions, Refund: fake.refunds, Dispute: fake.disputes,
    PaymentIntent: fake.payments, Customer: fake.customers,
  };
  for (const [type, objects] of Object.entries(made)) {
    lines.add(`${JSON.stringify(objects)} satisfies Partial<Stripe.${type}>[];`);
  }
  const folder = `${HERE}node_modules/.cache`;
  mkdirSync(folder, { recursive: true });
  writeFileSync(`${folder}/${fileName}.mts`, [...lines].join('\n'));
  const { status, stdout } = spawnSync(process.execPath, [
    'node_modules/@typescript/native/bin/tsc', '--ignoreConfig', '--noEmit', '--strict',
    '--skipLibCheck', '--module', 'nodenext', `${folder}/${fileName}.mts`,
  ], { cwd: HERE, encoding: 'utf8' });
  assert.equal(status, 0, stdout);
}
