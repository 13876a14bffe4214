// `npm run vendor` copies the dashboard's libraries from node_modules to frontend/static/vendor.
// They are published as UMD, and get a frame that makes them modules.

import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';

export const VENDOR = new URL('../../frontend/static/vendor/', import.meta.url);
const SCRIPTS = {
  'papaparse.js': 'papaparse/papaparse.min.js',
  'fflate.js': 'fflate/umd/index.js',
  'read-excel-file.js': 'read-excel-file/bundle/read-excel-file.min.js',
};
const LICENSED = ['papaparse', 'fflate', 'read-excel-file'];
// The bundle of read-excel-file has its own copies of these, and only their licences are needed.
// So package.json can name the last saxen that installs with Node.js 18.
const BUNDLED = ['saxen', 'worker-f'];

// With the line ends that git keeps.
async function published(path) {
  const text = await readFile(new URL(`node_modules/${path}`, import.meta.url), 'utf8');
  return text.replaceAll('\r\n', '\n');
}

// Returns the content of each file, by its name.
export async function vendorFiles() {
  const files = { 'LICENSES.txt': '' };
  for (const [name, path] of Object.entries(SCRIPTS)) {
    const script = (await published(path)).replace(/\/\/# sourceMappingURL=.*/, '');
    files[name] = `const module = { exports: {} }, exports = module.exports;\n${script}\n`
      + 'export default module.exports;\n';
  }
  for (const name of [...LICENSED, ...BUNDLED]) {
    const { version } = JSON.parse(await published(`${name}/package.json`));
    const title = BUNDLED.includes(name) ? `${name}, within read-excel-file` : `${name} ${version}`;
    files['LICENSES.txt'] += `${title}\n\n${await published(`${name}/LICENSE`)}\n\n`;
  }
  return files;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await mkdir(VENDOR, { recursive: true });
  for (const [name, text] of Object.entries(await vendorFiles())) {
    await writeFile(new URL(name, VENDOR), text);
  }
}
