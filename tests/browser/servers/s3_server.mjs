// The S3 storage of the system tests (tests/system/harness/s3_server.py), for a browser test.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

const NOT_INSTALLED = 77;

// Resolves with null if SeaweedFS is not installed.
export async function startS3Server() {
  const child = spawn('/usr/bin/python3', ['-m', 'harness.s3_server'],
    { cwd: new URL('../../system', import.meta.url), stdio: ['pipe', 'pipe', 'inherit'] });
  const ended = once(child, 'exit');
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const first = await lines.next();
  if (first.done) {
    assert.equal((await ended)[0], NOT_INSTALLED, 'the S3 server did not start');
    return null;
  }
  return {
    ...JSON.parse(first.value), // endpoint, bucket, certificate and settings
    /** @param {'working' | 'full' | 'slow' | 'silent' | 'gone'} condition */
    async become(condition) {
      child.stdin.write(`${condition}\n`);
      assert.equal((await lines.next()).value, condition);
    },
    async close() {
      child.stdin.end();
      await ended;
    },
  };
}
