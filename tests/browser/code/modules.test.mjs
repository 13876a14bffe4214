// The structure of the dashboard: imports, texts and styles.

import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { dirname, join, normalize } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { textFilesOf } from '../harness/texts.mjs';

const STATIC = fileURLToPath(new URL('../../../frontend/static/', import.meta.url));
const IMPORTED = /^(?:import\b|export \{)[^;]*?'(\.[^']+)'/gm;
// Each folder imports only itself and those before it.
const LAYERS = ['texts', 'format', 'state', 'connection', 'parts', 'views'];

async function importsOf(file) {
  const text = await readFile(join(STATIC, file), 'utf8');
  return [...text.matchAll(IMPORTED)].map(([, path]) => normalize(join(dirname(file), path)));
}

async function withImports(file, seen = new Set()) {
  if (seen.has(file)) return seen;
  seen.add(file);
  for (const imported of await importsOf(file)) await withImports(imported, seen);
  return seen;
}

test('guests load neither the views nor the texts of the staff', async () => {
  const loaded = await withImports('entries/guests.js');
  assert.ok(loaded.has('views/masthead.js') && loaded.has('views/guest/lots/bid_form.js'));
  assert.ok(!loaded.has('texts/staff_texts.js'));
  assert.deepEqual([...loaded].filter((file) => file.startsWith('views/staff/')), []);
  assert.ok((await withImports('entries/staff.js')).has('texts/staff_texts.js'));
});

test('modules import only from lower layers', async () => {
  const layerOf = (file) => LAYERS.indexOf(file.split('/')[0]);
  for (const [layer, folder] of LAYERS.entries()) {
    const files = (await readdir(join(STATIC, folder), { recursive: true }))
      .filter((file) => file.endsWith('.js')).map((file) => `${folder}/${file}`);
    assert.ok(files.length > 0, folder);
    for (const file of files) {
      for (const imported of await importsOf(file)) {
        assert.ok(layerOf(imported) <= layer, `${file} imports ${imported}`);
      }
    }
  }
});

test('German has all texts', () => {
  const keysOf = (language) => textFilesOf(language).map((sections) => Object.entries(sections)
    .flatMap(
      ([name, all]) => Object.keys(all).filter((key) => all[key]).map((key) => `${name}.${key}`))
    .sort());
  assert.deepEqual(keysOf('de'), keysOf('en'));
});

test('only tokens.css has colours and sizes of type', async () => {
  const folder = join(STATIC, 'styles');
  for (const file of await readdir(folder)) {
    if (file === 'tokens.css') continue;
    // Printed cards are measured in millimetres and points.
    const text = (await readFile(join(folder, file), 'utf8')).split('@media print')[0]
      .replaceAll(/\/\*.*?\*\//gs, '');
    assert.deepEqual(text.match(/#[0-9a-f]{3,8}\b(?=[^{}]*;)|\b(rgb|hsl|oklch)a?\(/gi), null, file);
    assert.deepEqual(text.match(/font-size: (?!var|inherit|max\(var)[^;]*(rem|px)/g), null, file);
  }
});
