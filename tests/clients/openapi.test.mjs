// Linters accept the description of the API, and a client that is generated from it works.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile, rm } from 'node:fs/promises';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';

import { createClient } from '@hey-api/openapi-ts';
import { createConfig, lintFromString } from '@redocly/openapi-core';

import { API_TEXT } from '../browser/harness/api_document.mjs';
import { GavelProcess } from '../browser/servers/gavel_process.mjs';

const HERE = fileURLToPath(new URL('.', import.meta.url));
const GATEWAY = fileURLToPath(new URL('../../services/gateway/', import.meta.url));

// Runs a program of Node.js. The error of a failed one has its output.
async function run(program, args, environment = {}) {
  try {
    await promisify(execFile)(process.execPath, [program, ...args], {
      cwd: HERE, env: { ...process.env, ...environment }, timeout: 120_000,
    });
  } catch (error) {
    throw new Error(`${program}: ${error.stdout}${error.stderr}`, { cause: error });
  }
}

test('the linter of Redocly has nothing to say about the description', async () => {
  const config = await createConfig({
    extends: ['recommended'],
    rules: { 'info-license': 'off' },
  });
  const problems = await lintFromString({ source: API_TEXT, config });
  // Only documents of programs for release 0.1 refer to these two.
  assert.deepEqual(problems.map(({ ruleId, message }) => `${ruleId}: ${message}`),
    ['Refusal', 'BidRefusal'].map((name) => (
      `no-unused-components: Component: "${name}" is never used.`)));
});

test('the documentation has the published version of its viewer', async () => {
  const published = new URL('node_modules/rapidoc/', import.meta.url);
  const viewer = gunzipSync(await readFile(`${GATEWAY}docs/rapidoc-min.js.gz`));
  assert.ok(viewer.equals(await readFile(new URL('dist/rapidoc-min.js', published))));
  for (const licence of ['LICENSE.txt', 'dist/rapidoc-min.js.LICENSE.txt']) {
    assert.equal(await readFile(`${GATEWAY}docs/${licence.split('/').at(-1)}`, 'utf8'),
      await readFile(new URL(licence, published), 'utf8'));
  }
});

test('a generated client creates, bids, lists, streams and closes', async () => {
  await rm(`${HERE}generated`, { recursive: true, force: true });
  const gavel = await GavelProcess.launch();
  try {
    await createClient({
      input: `${gavel.gatewayUrl}/openapi.json`,
      output: { path: `${HERE}generated`, tsConfigPath: `${HERE}tsconfig.json` },
      logs: { level: 'silent', file: false },
    });
    // The package `typescript` is release 6, because openapi-ts fails with release 7.
    await run('node_modules/@typescript/native/bin/tsc', ['--project', '.']);
    await run('generated/build/use_client.js', [], { GAVEL_URL: gavel.gatewayUrl });
  } finally {
    await gavel.dispose();
  }
});
