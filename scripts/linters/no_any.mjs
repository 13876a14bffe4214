// Finds the places where the type `any` would let a misspelling pass.
import ts from 'typescript';

/**
 * A message for each line that writes `any`, or that calls or reads from a value of this type.
 * @param {ts.SourceFile} source
 * @param {ts.TypeChecker} checker
 */
export function usesOfAny(source, checker) {
  const isAny = (/** @type {ts.Node} */ node) => (
    (checker.getTypeAtLocation(node).flags & ts.TypeFlags.Any) !== 0);

  /** @param {ts.Node} node */
  function isUse(node) {
    if (ts.isObjectBindingPattern(node)) return isAny(node);
    if (ts.isPropertyAccessExpression(node) || ts.isElementAccessExpression(node)
      || ts.isCallExpression(node)) {
      return node.expression.kind !== ts.SyntaxKind.ImportKeyword && isAny(node.expression);
    }
    return node.kind === ts.SyntaxKind.AnyKeyword || ts.isJSDocAllType(node);
  }

  /** @type {Set<number>} */
  const lines = new Set();
  /** @param {ts.Node} node */
  function visit(node) {
    if (isUse(node)) lines.add(source.getLineAndCharacterOfPosition(node.getStart()).line + 1);
    node.getChildren().forEach(visit); // forEachChild() would skip JSDoc
  }
  visit(source);
  return [...lines].map((line) => `${source.fileName}(${line}): error: a value of the type 'any'`);
}
