// Gives TypeScript the declarations in frontend/types. Paths begin at the root of the tree.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { basename, relative } from 'node:path';
import * as ts from '@typescript/native/ast';

import { createProgram, filesLike, nameOf, parseFiles } from './program.mjs';
import { GUEST_TEXTS, sourceTexts, STAFF_TEXTS } from './texts/catalogue.mjs';

/** @import { RawCompilerOptions } from '@typescript/native/proto' */
/** @import { Checker, Symbol } from '@typescript/native/sync' */

const TYPES = 'frontend/types';
const MODULES = 'frontend/static';

/** Generates the types of the API and the texts, and returns the paths of all declarations. */
export async function prepareDeclarations() {
  const paths = filesLike(`${TYPES}/**/*.d.ts`);
  if (paths.length === 0) return paths;
  const { createClient } = await import('@hey-api/openapi-ts');
  await createClient({
    input: JSON.parse(execFileSync('python3', ['scripts/api_document.py'], {
      encoding: 'utf8', maxBuffer: Infinity,
    })),
    output: { path: `${TYPES}/generated`, entryFile: false, tsConfigPath: null },
    plugins: ['@hey-api/typescript'],
    logs: { level: 'silent', file: false },
  });
  writeFileSync(`${TYPES}/generated/texts.ts`,
    `export type Guests = ${typeOfTexts(GUEST_TEXTS)};\nexport type Staff = ${typeOfTexts(
      STAFF_TEXTS)};\n`);
  return paths;
}

/**
 * A message with arguments is a function.
 * @param {string} folder
 */
function typeOfTexts(folder) {
  /** @type {Record<string, string>} */
  const sections = {};
  for (const [path, given] of sourceTexts(folder)) {
    const [section, key] = path.split('.');
    const values = [...given].map(([name, kind]) => (
      `${name}: ${kind === 'count' ? 'number' : 'string | number'}`));
    const type = given.size === 0 ? 'string' : `(values: { ${values.join('; ')} }) => string`;
    sections[section] = `${sections[section] ?? ''}    ${key}: ${type};\n`;
  }
  const members = Object.entries(sections).map(([name, keys]) => `  ${name}: {\n${keys}  };\n`);
  return `{\n${members.join('')}}`;
}

/**
 * The `declare module` blocks, by the name of the file that each describes.
 * @param {string[]} paths
 */
function declaredModules(paths) {
  return new Map(parseFiles(paths)
    .flatMap(({ statements }) => statements.filter(ts.isModuleDeclaration))
    .filter(({ name }) => ts.isStringLiteral(name))
    .map((module) => [basename(module.name.text), module]));
}

/**
 * TypeScript reads a `declare module` block only for an import that it cannot resolve, so the
 * imports of this program do not find the files that have one.
 * @param {string[]} paths of the declarations
 * @param {string[]} files
 * @param {RawCompilerOptions} options
 */
export function programPreferring(paths, files, options) {
  const declared = declaredModules(paths);
  return createProgram(files, options, (file) => (
    file.includes(`${MODULES}/`) && declared.has(basename(file))));
}

/**
 * A message for each declared module, function, class or member that the code does not have.
 * @param {string[]} paths of the declarations
 * @param {RawCompilerOptions} options
 */
export function staleDeclarations(paths, options) {
  const files = filesLike(`${MODULES}/**/*.js`);
  const program = createProgram(files, { ...options, noLib: true, types: [] });
  const { checker } = program.getProject();

  return [...declaredModules(paths)].flatMap(([name, module]) => {
    const error = `${relative('.', module.getSourceFile().fileName)}: error:`;
    const sources = files.filter((file) => basename(file) === name);
    if (sources.length !== 1) return `${error} ${sources.length} modules have the name ${name}`;
    const symbol = checker.getSymbolOfSourceFile(sources[0]);
    const present = (symbol ? checker.getExportsOfModule(symbol) : []).flatMap((exported) => [
      exported.name,
      ...membersOf(exported, checker).map((member) => `${exported.name}.${member}`),
    ]);
    return namesIn(module).filter((declared) => !present.includes(declared))
      .map((declared) => `${error} ${name} has no ${declared}`);
  });
}

/**
 * The names of the members of a class. TypeScript does not treat a constructor function, such as
 * saxen's Parser, as a class, so the function's assignments to `this` count as its members.
 * @param {Symbol} exported
 * @param {Checker} checker
 */
function membersOf(exported, checker) {
  const code = checker.getTypeOfSymbol(exported).getSymbol()?.valueDeclaration?.resolve();
  if (code !== undefined && ts.isFunctionDeclaration(code)) {
    const assignments = code.getText().matchAll(/\bthis(?:\.|\[')(\w+)(?:'\])? = /g);
    return Array.from(assignments, ([, name]) => name);
  }
  return checker.getDeclaredTypeOfSymbol(exported).getProperties().map(({ name }) => name);
}

/**
 * The exported values, and the members of classes as in "Store.listen".
 * @param {ts.ModuleDeclaration} module
 */
function namesIn({ body }) {
  const statements = body !== undefined && ts.isModuleBlock(body) ? [...body.statements] : [];
  if (statements.some(ts.isExportAssignment)) return ['default'];
  return statements.flatMap((statement) => {
    if (ts.isFunctionDeclaration(statement)) return statement.name?.text ?? [];
    if (ts.isVariableStatement(statement)) {
      return statement.declarationList.declarations.map(({ name }) => name.getText());
    }
    if (!ts.isClassDeclaration(statement)) return [];
    return statement.members.map((member) => (
      [statement.name?.text, nameOf(member)].filter(Boolean).join('.')));
  });
}
