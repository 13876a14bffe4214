// Starts TypeScript 7, whose compiler is a separate process that ends with this one.
// The package `typescript` is release 6, because openapi-ts imports it and fails with release 7.
import { globSync } from 'node:fs';
import { getNameOfDeclaration } from '@typescript/native/ast';
import { API } from '@typescript/native/sync';

/** @import { Declaration, Node } from '@typescript/native/ast' */
/** @import { RawCompilerOptions } from '@typescript/native/proto' */

/**
 * The paths that match a pattern, sorted so that messages have the same order in each run.
 * @param {string} pattern
 */
export function filesLike(pattern) {
  return globSync(pattern).sort();
}

/**
 * The syntax trees of these files, without types.
 * @param {string[]} paths
 */
export function parseFiles(paths) {
  const api = new API();
  return paths.map((path) => api.createSourceFileFromFile(path).sourceFile);
}

/**
 * @param {string[]} files
 * @param {RawCompilerOptions} options
 * @param {(path: string) => boolean} isHidden whether an import must not find this file
 */
export function createProgram(files, options, isHidden = () => false) {
  const api = new API();
  const standard = api.createModuleResolver(options);
  const moduleResolver = api.createModuleResolver(options, {
    resolveModuleName(name, folder, mode, { snapshot }) {
      const { resolvedModule } = standard.resolveModuleName(name, folder, mode, { snapshot });
      return resolvedModule && !isHidden(resolvedModule.resolvedFileName)
        ? resolvedModule : undefined;
    },
  });
  return api.createProgram(files, options, { moduleResolver });
}

/**
 * The name of a member of a class or an object, as it is written.
 * @param {Node} member
 */
export function nameOf(member) {
  return getNameOfDeclaration(/** @type {Declaration} */ (member))?.getText();
}
