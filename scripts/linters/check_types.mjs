// node check_types.mjs FILE...: `tsc --checkJs --strict` for these files, with the declarations of
// the dashboard. tsc itself would also report the errors of the exempt files that they import.
import { fileURLToPath } from 'node:url';
import {
  formatDiagnostics, ModuleKind, ModuleResolutionKind, ScriptTarget, sortAndDeduplicateDiagnostics,
} from '@typescript/native/sync';

import { prepareDeclarations, programPreferring, staleDeclarations } from './declarations.mjs';
import { usesOfAny } from './no_any.mjs';

const options = {
  allowJs: true,
  checkJs: true,
  strict: true,
  noEmit: true,
  target: ScriptTarget.ES2025,
  module: ModuleKind.ESNext,
  moduleResolution: ModuleResolutionKind.Bundler,
  typeRoots: [fileURLToPath(new URL('node_modules/@types', import.meta.url))],
  types: ['node'],
};
const declarations = await prepareDeclarations();
const files = [...process.argv.slice(2), ...declarations];
const program = programPreferring(declarations, files, options);
const sources = files.flatMap((file) => program.getSourceFile(file) ?? []);
const errors = sortAndDeduplicateDiagnostics([
  ...program.getProgramDiagnostics(),
  ...program.getSyntacticDiagnostics(files),
  ...program.getSemanticDiagnostics(files),
  ...program.getGlobalDiagnostics(),
]);
process.stdout.write(formatDiagnostics(errors, program));

const findings = [
  ...staleDeclarations(declarations, options),
  // An expression with an error has the type `any`, too.
  ...sources.filter((source) => !errors.some(({ fileName }) => fileName === source.fileName))
    .flatMap((source) => usesOfAny(source, program.getProject().checker)),
];
for (const finding of findings) console.log(finding);
process.exitCode = errors.length + findings.length > 0 ? 1 : 0;
