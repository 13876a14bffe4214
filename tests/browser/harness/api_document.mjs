// The description of the API, joined from its parts in services/contract/api.

import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const SCRIPT = fileURLToPath(new URL('../../../scripts/api_document.py', import.meta.url));

export const API_TEXT = execFileSync('python3', [SCRIPT], {
  encoding: 'utf8', maxBuffer: Infinity,
});
export const { schemas } = JSON.parse(API_TEXT).components;
