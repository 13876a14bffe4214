// Finds the syntax, built-in objects and Web APIs that scripts use. TypeScript names the interface
// of a member. In code without types, the member's name decides.
import * as ts from '@typescript/native/ast';
import { ModuleKind, ModuleResolutionKind } from '@typescript/native/sync';

import { programPreferring } from '../declarations.mjs';
import { filesLike, nameOf } from '../program.mjs';
import { browsersLacking, featureAt, featuresBelow } from './support.mjs';

/** @import { Program, Symbol, Type } from '@typescript/native/sync' */

const ROOTS = ['api', 'javascript.builtins', 'javascript.builtins.Intl'];
const ARIA = /^(role$|aria[A-Z])/;
const OPTIONS = {
  allowJs: true,
  target: ts.ScriptTarget.ESNext,
  module: ModuleKind.ESNext,
  moduleResolution: ModuleResolutionKind.Bundler,
  types: [],
};

/** @type {Map<string, string[]>} The features by the last part of their path. */
const MEMBERS = new Map();
for (const path of [...featuresBelow('javascript.builtins'), ...featuresBelow('api')]) {
  const name = path.slice(path.lastIndexOf('.') + 1);
  MEMBERS.set(name, [...MEMBERS.get(name) ?? [], path]);
}

/**
 * @param {string[]} files
 * @param {string[]} all all scripts of the dashboard
 */
export function usesInScripts(files, all) {
  const declarations = filesLike('frontend/types/**/*.d.ts');
  const program = programPreferring(declarations, [...all, ...declarations], OPTIONS);
  const nodesOf = (/** @type {string} */ file) => nodesIn(program.getSourceFile(file));
  // Libraries test for an API before they use it, but cannot do that for syntax.
  const isOwn = (/** @type {string} */ file) => !file.includes('/vendor/');
  const finder = new ApiFinder(program, all.filter(isOwn).flatMap(nodesOf));
  return files.flatMap((file) => nodesOf(file).flatMap((node) => (
    [...syntaxOf(node), ...isOwn(file) ? finder.featuresOf(node) : []].map((feature) => {
      const { line } = node.getSourceFile().getLineAndCharacterOfPosition(node.getStart());
      return { file, line: line + 1, feature };
    }))));
}

/**
 * @param {ts.Node | undefined} node
 * @param {ts.Node[]} found
 */
function nodesIn(node, found = []) {
  node?.forEachChild((child) => {
    if (child.flags & ts.NodeFlags.Reparsed) return; // a type from JSDoc, which no browser runs
    found.push(child);
    nodesIn(child, found);
  });
  return found;
}

/**
 * The syntax that is newer than one of the browsers, and selectors in strings.
 * @param {ts.Node} node
 */
function syntaxOf(node) {
  const pattern = ts.isRegularExpressionLiteral(node) ? node.text : '';
  const text = ts.isStringLiteral(node) || ts.isTemplateLiteralToken(node) ? node.text : '';
  return Object.entries({
    'javascript.classes.static.initialization_blocks': ts.isClassStaticBlockDeclaration(node),
    'javascript.statements.import.import_attributes': ts.isImportAttributes(node),
    'javascript.statements.using':
      ts.isVariableDeclarationList(node) && (node.flags & ts.NodeFlags.Using) !== 0,
    'javascript.regular_expressions.lookbehind_assertion': /\(\?<[=!]/.test(pattern + text),
    'javascript.regular_expressions.modifier': /\(\?[ims-]+:/.test(pattern),
    'javascript.builtins.RegExp.unicodeSets': /\/\w*v\w*$/.test(pattern),
    'css.selectors.has': text.includes(':has('),
  }).filter(([, isUsed]) => isUsed).map(([feature]) => feature);
}

class ApiFinder {
  #program;
  #checker;
  #ownNames;

  /**
   * @param {Program} program
   * @param {ts.Node[]} nodes of the dashboard, whose members can have the name of an API
   */
  constructor(program, nodes) {
    this.#program = program;
    this.#checker = program.getProject().checker;
    this.#ownNames = new Set(nodes.flatMap((node) => (
      ts.isClassElement(node) || ts.isObjectLiteralElement(node) ? nameOf(node) ?? [] : []
    )).filter((name) => !ARIA.test(name)));
  }

  /**
   * @param {ts.Node} node
   * @returns {string[]}
   */
  featuresOf(node) {
    if (!ts.isIdentifier(node)) return [];
    const { parent, text } = node;
    if (ts.isPropertyAccessExpression(parent) && parent.name === node) {
      const call = ts.isCallExpression(parent.parent) && parent.parent.expression === parent
        ? parent.parent : undefined;
      if (call?.questionDotToken) return [];
      return this.#member(parent.expression, text, Boolean(call));
    }
    if (ts.isBindingElement(parent) && ts.isObjectBindingPattern(parent.parent)
      && (parent.propertyName ?? parent.name) === node) {
      return this.#member(parent.parent, text, false);
    }
    if (ts.isObjectLiteralElement(parent) && 'name' in parent && parent.name === node
      && ts.isObjectLiteralExpression(parent.parent)) {
      return this.#option(parent.parent, text);
    }
    const features = globalNamed(text);
    if (features.length === 0) return [];
    const symbol = this.#checker.getSymbolAtLocation(node);
    return symbol === undefined || this.#isBuiltIn(symbol) ? features : [];
  }

  /**
   * A key of an argument: an option of an API, or a property of a new element.
   * @param {ts.ObjectLiteralExpression} object
   * @param {string} name
   */
  #option({ parent: call }, name) {
    if (!ts.isCallExpression(call) && !ts.isNewExpression(call)) return [];
    const callee = ts.isPropertyAccessExpression(call.expression)
      ? call.expression.name : call.expression;
    const isElement = callee.getText() === 'element';
    if (isElement && ARIA.test(name)) return []; // element() sets these as attributes
    if (isElement || call.expression.getText() === 'Object.assign') {
      return this.#member(isElement ? call : call.arguments?.[0] ?? call, name, false);
    }
    return this.featuresOf(callee).flatMap(featuresBelow)
      .filter((path) => path.endsWith(`_${name}_parameter`));
  }

  /**
   * @param {ts.Node} object
   * @param {string} name
   * @param {boolean} isCalled
   */
  #member(object, name, isCalled) {
    // Each question to the checker is a request to another process, so unknown names end here.
    if (!MEMBERS.has(name) && !MEMBERS.has(`${name}_static`)) return [];
    const owner = this.#checker.getTypeAtLocation(object).getNonNullableType().getApparentType();
    const symbol = owner.getProperty(name);
    if (symbol !== undefined && !this.#isBuiltIn(symbol)) return [];
    const exact = this.#interfacesOf(owner).flatMap((face) => {
      if (face === 'globalThis' || face === 'Window') return globalNamed(name);
      return ROOTS.flatMap((root) => [`${root}.${face}.${name}`, `${root}.${face}.${name}_static`]);
    }).find(featureAt);
    if (exact !== undefined) return [exact];
    // A plain word such as `amount` is a field of the server's JSON.
    const isData = !isCalled && !/[a-z][A-Z]/.test(name);
    if (symbol === undefined && (isData || this.#ownNames.has(name))) return [];
    const named = MEMBERS.get(name) ?? [];
    return named.every((path) => browsersLacking(path).length > 0) ? named.slice(0, 1) : [];
  }

  /**
   * MDN's names for a type and its bases.
   * @param {Type} type
   * @returns {string[]}
   */
  #interfacesOf(type) {
    if (type.isUnionType() || type.isIntersectionType()) {
      return type.getTypes().flatMap((one) => this.#interfacesOf(one));
    }
    const prototype = type.getProperty('prototype');
    const symbol = (prototype ? this.#checker.getTypeOfSymbol(prototype) : type).getSymbol();
    if (symbol === undefined || !(this.#isBuiltIn(symbol) || symbol.name === 'globalThis')) return [];
    const name = symbol.name.replace(/^Readonly/, '').replace(/^\w+Iterator$/, 'Iterator');
    const bases = (type.isTypeReference() ? type.getTarget() : type).getBaseTypes() ?? [];
    return [name, ...bases.flatMap((base) => this.#interfacesOf(base))];
  }

  /** @param {Symbol} symbol */
  #isBuiltIn({ declarations }) {
    return declarations.some(({ path }) => (
      this.#program.getSourceFileMetadataByPath(path)?.isDefaultLibrary));
  }
}

/** @param {string} name */
function globalNamed(name) {
  return ['api', 'api.Window', 'javascript.builtins'].map((root) => `${root}.${name}`)
    .filter(featureAt).slice(0, 1);
}
