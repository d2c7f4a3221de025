/**
 * Generates the type declarations of `skein/client`. The compiler emits those of the client's own files. The contract's
 * types are inferred from schemas, so they are expanded in full and users need none of the schema libraries.
 */
import { mkdir, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { format } from 'prettier';
import ts from 'typescript';
import { TypePrinter } from './type-printer.ts';

const folder = fileURLToPath(new URL('../../src-main/hosts/client/', import.meta.url));
const contractFile = join(folder, 'contract.ts');

/** Writes `main.d.ts` and everything it imports into `into`. Throws if a source does not compile. */
export async function writeClientTypes(into: string): Promise<void> {
  const program = readProgram(join(folder, 'tsconfig.json'));
  const texts = new Map<string, string>();
  for (const queue = [join(folder, 'main.ts')]; queue.length > 0;) {
    const file = queue.pop() ?? '';
    if (texts.has(file)) continue;
    const text = file === contractFile ? contractTypes(program) : declarations(program, file);
    texts.set(file, text);
    queue.push(...ts.preProcessFile(text).importedFiles.map(({ fileName }) => join(folder, fileName)));
  }
  await mkdir(into, { recursive: true });
  for (const [file, text] of texts) {
    const named = text.replaceAll(/(from '\.\/[\w-]+)\.ts'/g, "$1.js'");
    const path = join(into, basename(file).replace(/ts$/, 'd.ts'));
    await writeFile(path, await format(named, { filepath: path, printWidth: 120, singleQuote: true }));
  }
}

function readProgram(configFile: string): ts.Program {
  const host = { ...ts.sys, onUnRecoverableConfigFileDiagnostic: throwDiagnostic };
  const config = ts.getParsedCommandLineOfConfigFile(configFile, { noEmit: false, declaration: true }, host);
  if (config === undefined) throw new Error(`${configFile} cannot be read`);
  return ts.createProgram(config.fileNames, { ...config.options, emitDeclarationOnly: true });
}

function throwDiagnostic(diagnostic: ts.Diagnostic): never {
  const at = diagnostic.file === undefined ? '' : `${diagnostic.file.fileName}: `;
  throw new Error(`${at}${ts.flattenDiagnosticMessageText(diagnostic.messageText, '\n')}`);
}

function declarations(program: ts.Program, file: string): string {
  const source = program.getSourceFile(file);
  let text = '';
  const { diagnostics } = program.emit(source, (_, written) => (text = written), undefined, true);
  for (const diagnostic of diagnostics) throwDiagnostic(diagnostic);
  if (text === '') throw new Error(`${file} has no types: the client may name only what its own folder exports`);
  return text;
}

/** Returns the exports of `contract.ts` as self-contained type declarations. */
function contractTypes(program: ts.Program): string {
  const checker = program.getTypeChecker();
  const source = program.getSourceFile(contractFile);
  const module = source === undefined ? undefined : checker.getSymbolAtLocation(source);
  if (module === undefined) throw new Error(`${contractFile} exports nothing`);
  const exported = checker.getExportsOfModule(module).map((symbol) => {
    const target = (symbol.flags & ts.SymbolFlags.Alias) === 0 ? symbol : checker.getAliasedSymbol(symbol);
    return { name: symbol.name, symbol: target, type: checker.getDeclaredTypeOfSymbol(target) };
  });
  const text = new TypePrinter(checker, new Map(exported.map(({ name, type }) => [type, name])));
  const types = exported.map(
    ({ name, symbol, type }) => `${text.comment(symbol)}export type ${name} = ${text.expand(type)};`,
  );
  // TypeScript 5 without a configuration defaults to a `lib` that lacks async iterables.
  return ['/// <reference lib="es2018.asynciterable" />', ...types].join('\n');
}
