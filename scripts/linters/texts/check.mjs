// node check.mjs: reports invalid messages, translations that do not fit the English texts, and
// keys that the code lacks or does not use. A translation may be incomplete.
import { existsSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as ts from '@typescript/native/ast';

import { filesLike, nameOf, parseFiles } from '../program.mjs';
import {
  argumentsOf, filesIn, GUEST_TEXTS, MAIL_TEXTS, messagesIn, sourceTexts, STAFF_TEXTS,
} from './catalogue.mjs';

const PAGE = 'frontend/static';

/**
 * @param {string} place
 * @param {string} fault
 */
function report(place, fault) {
  console.log(`${place}: error: ${fault}`);
  process.exitCode = 1;
}

/**
 * @param {string} place
 * @param {() => void} check reports its fault as an error
 */
function reporting(place, check) {
  try {
    check();
  } catch (error) {
    report(place, error instanceof Error ? error.message : String(error));
  }
}

const listed = (/** @type {Iterable<string>} */ names) => [...names].sort().join(', ') || 'none';

/** @param {string} folder */
function checkTranslations(folder) {
  const source = sourceTexts(folder);
  for (const name of filesIn(folder)) {
    const path = `${folder}/${name}`;
    if (!/^[a-z]{2,3}([-_][A-Z][a-z]{3})?([-_]([A-Z]{2}|\d{3}))?\.json$/.test(name)) {
      report(path, 'the name must be that of a language, like fr.json or pt-BR.json');
    }
    if (!filesIn(GUEST_TEXTS).includes(name)) report(path, `${GUEST_TEXTS}/${name} is missing`);
    reporting(path, () => {
      const messages = messagesIn(path);
      for (const [key, message] of messages) {
        reporting(`${path}: ${key}`, () => checkMessage(message, source.get(key)));
      }
      if (folder === GUEST_TEXTS && !messages.get('shell.languageName')) {
        throw new Error("shell.languageName is missing; it is the label of the language's button");
      }
    });
  }
}

/**
 * @param {string} message
 * @param {import('./catalogue.mjs').Arguments | undefined} english
 */
function checkMessage(message, english) {
  if (english === undefined) throw new Error('unknown key: en.json does not have it');
  if (message === '') return; // not translated yet
  const given = argumentsOf(message);
  if (listed(given.keys()) !== listed(english.keys())) {
    throw new Error(
      `its arguments are ${listed(given.keys())}, but ${listed(english.keys())} in English`);
  }
  for (const [name, kind] of given) {
    if (kind === 'count' && english.get(name) !== 'count') {
      throw new Error(`${name} is formatted text, so it cannot choose a plural form`);
    }
  }
}

/**
 * @param {string} folder
 * @param {Set<string>} used
 */
function checkUnused(folder, used) {
  for (const key of sourceTexts(folder).keys()) {
    if (!used.has(key)) report(`${folder}/en.json: ${key}`, 'unused key');
  }
}

/**
 * The names of the arguments, if `text` is called with an object that lists them.
 * @param {ts.Node} text
 */
function namesPassedTo(text) {
  const { parent } = text;
  if (!ts.isCallExpression(parent) || parent.expression !== text) return null;
  const [values] = parent.arguments;
  if (values === undefined || !ts.isObjectLiteralExpression(values)) return [];
  return values.properties.map((property) => nameOf(property) ?? '');
}

/** The page finds these by the names of a lot's fields. */
async function keysOfLotFields() {
  /** @type {{fieldsWhere(test: (field: {kind: string}) => boolean): string[], NOTES: string[]}} */
  const { fieldsWhere, NOTES } = await import(pathToFileURL(`${PAGE}/state/lot_fields.js`).href);
  return [
    ...fieldsWhere(({ kind }) => kind !== 'rule').map((name) => `headings.${name}`),
    ...NOTES.flatMap((name) => [`lot.${name}`, `selling.${name}`, `selling.${name}Hint`]),
  ];
}

async function checkPage() {
  const [guests, staff] = [sourceTexts(GUEST_TEXTS), sourceTexts(STAFF_TEXTS)];
  /** @type {Set<string>} */
  const used = new Set();
  /** @type {(place: string, key: string, isStaff: boolean, names: string[] | null) => void} */
  const use = (place, key, isStaff, names) => {
    used.add(key);
    const wanted = guests.get(key) ?? staff.get(key);
    if (wanted === undefined) report(place, `unknown key ${key}`);
    else if (!isStaff && !guests.has(key)) report(place, `${key} needs staff_texts.js`);
    else if (names !== null && listed(names) !== listed(wanted.keys())) {
      report(place, `${key} gets ${listed(names)}, but its arguments are ${listed(wanted.keys())}`);
    }
  };
  const scripts = filesLike(`${PAGE}/**/*.js`)
    .filter((path) => !path.startsWith(`${PAGE}/vendor/`) && path !== `${PAGE}/texts/texts.js`);
  for (const file of parseFiles(scripts)) {
    const [path, code] = [relative('.', file.fileName), file.text];
    const visit = (/** @type {ts.Node} */ node) => {
      const key = ts.isPropertyAccessExpression(node) && /^texts\.(\w+\.\w+)$/.exec(node.getText());
      if (key) {
        const { line } = file.getLineAndCharacterOfPosition(node.getStart());
        use(`${path}:${line + 1}`, key[1], code.includes('/staff_texts.js'), namesPassedTo(node));
      }
      node.forEachChild(visit);
    };
    visit(file);
  }
  for (const path of [`${PAGE}/index.html`, ...filesLike('frontend/*.cpp')]) {
    const keys = /(?:data-(?:text|label|placeholder)="|\{\{|language, ")(\w+\.\w+)/g;
    const code = readFileSync(path, 'utf8');
    for (const [, key] of code.matchAll(keys)) use(path, key, false, []);
    for (const [, key] of code.matchAll(/say\(site, "(\w+\.\w+)"/g)) use(path, key, false, null);
  }
  for (const key of await keysOfLotFields()) use(`${PAGE}/state/lot_fields.js`, key, true, null);
  checkUnused(GUEST_TEXTS, used);
  checkUnused(STAFF_TEXTS, used);
}

// The C++ code names each key in full, as a string.
function checkMails() {
  const texts = sourceTexts(MAIL_TEXTS);
  /** @type {Set<string>} */
  const used = new Set();
  for (const path of filesLike('services/accounts/**/*.cpp')) {
    const code = readFileSync(path, 'utf8');
    if (!/\bsay\(/.test(code)) continue;
    for (const [, key] of code.matchAll(/"([a-z]\w+\.[a-z]\w+)"/g)) {
      used.add(key);
      if (!texts.has(key)) report(path, `unknown key ${key}`);
    }
  }
  checkUnused(MAIL_TEXTS, used);
}

[GUEST_TEXTS, STAFF_TEXTS, MAIL_TEXTS].forEach(checkTranslations);
if (existsSync(`${GUEST_TEXTS}/en.json`)) await checkPage();
checkMails();
