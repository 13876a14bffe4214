// Finds the places where the type `any` would let a misspelling pass.
import { relative } from 'node:path';
import * as ts from '@typescript/native/ast';
import { TypeFlags } from '@typescript/native/sync';

/**
 * A message for each line that writes `any`, or that calls or reads from a value of this type.
 * @param {ts.SourceFile} source
 * @param {import('@typescript/native/sync').Checker} checker
 */
export function usesOfAny(source, checker) {
  // A node without a position is one that the compiler has added.
  const nodes = nodesIn(source).filter(({ pos }) => pos >= 0);
  const values = nodes.flatMap(valueUsedBy);
  const types = checker.getTypeAtLocation(values);
  const uses = [
    ...nodes.filter((node) => node.kind === ts.SyntaxKind.AnyKeyword || ts.isJSDocAllType(node)),
    ...values.filter((_, i) => (types[i].flags & TypeFlags.Any) !== 0),
  ];
  const lines = new Set(uses.map((node) => node.getStart()).sort((a, b) => a - b)
    .map((start) => source.getLineAndCharacterOfPosition(start).line + 1));
  const path = relative('.', source.fileName);
  return [...lines].map((line) => `${path}(${line}): error: a value of the type 'any'`);
}

/**
 * The node and all below it, including their JSDoc.
 * @param {ts.Node} node
 * @returns {ts.Node[]}
 */
function nodesIn(node) {
  return [node, ...[...node.jsDoc ?? [], ...node.childrenIter()].flatMap(nodesIn)];
}

/**
 * The value that this node calls or reads from, if any.
 * @param {ts.Node} node
 * @returns {ts.Node[]}
 */
function valueUsedBy(node) {
  if (ts.isObjectBindingPattern(node)) return [node];
  const isUse = ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node)
    || ts.isCallExpression(node);
  return isUse && node.expression.kind !== ts.SyntaxKind.ImportKeyword ? [node.expression] : [];
}
