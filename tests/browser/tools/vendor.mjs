// `npm run vendor` copies the dashboard's libraries from node_modules to frontend/static/vendor.
// Those that are published as UMD get a frame that makes them modules.

import { mkdir, readFile, writeFile } from 'node:fs/promises';

import { transform } from 'esbuild';

export const VENDOR = new URL('../../../frontend/static/vendor/', import.meta.url);
const SCRIPTS = {
  'papaparse.js': 'papaparse/papaparse.min.js',
  'fflate.js': 'fflate/umd/index.js',
};
const MODULES = {
  'saxen.js': 'saxen/dist/index.js',
  'numfmt.js': 'numfmt/dist/index.js',
  'cbor.js': '@levischuck/tiny-cbor/esm/cbor/cbor.js',
  'cbor_internal.js': '@levischuck/tiny-cbor/esm/cbor/cbor_internal.js',
};
// This script sets a variable. Its classes have static blocks, which Safari 15.4 lacks, so esbuild
// rewrites them. The lock file fixes the version of esbuild, because a test compares the result.
const MESSAGES = { 'messageformat.js': 'intl-messageformat/intl-messageformat.iife.js' };
// The packages that messageformat.js contains.
const CONTAINED = ['fast-memoize', 'icu-messageformat-parser', 'icu-skeleton-parser']
  .map((name) => `@formatjs/${name}`);

// With the line ends that git keeps.
async function published(path) {
  const text = await readFile(new URL(`../node_modules/${path}`, import.meta.url), 'utf8');
  return text.replaceAll('\r\n', '\n');
}

async function scriptOf(path) {
  return (await published(path)).replace(/\/\/# sourceMappingURL=.*/, '');
}

// Returns the content of each file, by its name.
export async function vendorFiles() {
  const files = { 'LICENSES.txt': '' };
  for (const [file, path] of Object.entries({ ...SCRIPTS, ...MODULES })) {
    const script = await scriptOf(path);
    files[file] = file in MODULES ? script
      : `const module = { exports: {} }, exports = module.exports;\n${script}\n`
        + 'export default module.exports;\n';
  }
  for (const [file, path] of Object.entries(MESSAGES)) {
    const { code } = await transform(await scriptOf(path), {
      supported: { 'class-static-blocks': false }, charset: 'utf8',
    });
    files[file] = `${code}\nexport default IntlMessageFormat.IntlMessageFormat;\n`;
  }
  const paths = [...Object.values({ ...SCRIPTS, ...MODULES, ...MESSAGES }), ...CONTAINED];
  for (const name of new Set(paths.map((path) => /^(@[^/]+\/)?[^/]+/.exec(path)[0]))) {
    const { version } = JSON.parse(await published(`${name}/package.json`));
    const licence = await published(`${name}/LICENSE`).catch(() => published(`${name}/LICENSE.md`));
    files['LICENSES.txt'] += `${name} ${version}\n\n${licence}\n\n`;
  }
  return files;
}

if (import.meta.main) {
  await mkdir(VENDOR, { recursive: true });
  for (const [name, text] of Object.entries(await vendorFiles())) {
    await writeFile(new URL(name, VENDOR), text);
  }
}
