// node check_types.mjs FILE...: `tsc --checkJs --strict` for these files, with the declarations of
// the dashboard. tsc itself would also report the errors of the exempt files that they import.
import { fileURLToPath } from 'node:url';
import ts from 'typescript';

import { hostPreferring, prepareDeclarations, staleDeclarations } from './declarations.mjs';
import { usesOfAny } from './no_any.mjs';

const options = {
  allowJs: true,
  checkJs: true,
  strict: true,
  noEmit: true,
  target: ts.ScriptTarget.ES2023,
  module: ts.ModuleKind.ESNext,
  moduleResolution: ts.ModuleResolutionKind.Bundler,
  typeRoots: [fileURLToPath(new URL('node_modules/@types', import.meta.url))],
};
const declarations = await prepareDeclarations();
const files = [...process.argv.slice(2), ...declarations];
const host = hostPreferring(declarations, options);
const program = ts.createProgram(files, options, host);
const sources = files.flatMap((file) => program.getSourceFile(file) ?? []);
const errors = ts.sortAndDeduplicateDiagnostics([
  ...program.getOptionsDiagnostics(),
  ...sources.flatMap((source) => ts.getPreEmitDiagnostics(program, source)),
]);
process.stdout.write(ts.formatDiagnostics(errors, host));

const findings = [
  ...staleDeclarations(declarations, options),
  // An expression with an error has the type `any`, too.
  ...sources.filter((source) => !errors.some(({ file }) => file === source))
    .flatMap((source) => usesOfAny(source, program.getTypeChecker())),
];
for (const finding of findings) console.log(finding);
process.exitCode = errors.length + findings.length > 0 ? 1 : 0;
