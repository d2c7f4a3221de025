/** How a command is started on Windows, where Node itself finds and starts only `.exe` and `.com` files. */
import { closeSync, openSync, readSync } from 'node:fs';
import { join, normalize, resolve } from 'node:path';
import { batchCommandLine, cmdCommandIndex, joinCmdCommand, refuseWindowsCommand } from './cmd-quoting.ts';
import {
  batchExtensions,
  extensionOf,
  findCommand,
  nativeExtensions,
  splitWindowsPath,
  variable,
  type Environment,
} from './find-program.ts';
import { msg } from '../../shared/language/msg.ts';

/** What to pass to `spawn`. */
export interface SpawnArguments {
  readonly file: string;
  readonly args: readonly string[];
  readonly windowsVerbatimArguments: boolean;
}

/** What the interpreters of `#!` lines may be called on Windows, best first. */
const interpreterNames = new Map([
  ['python3', ['py', 'python', 'python3']],
  ['sh', ['sh', 'bash']],
  ['nodejs', ['node']],
]);
const shebangBytesMax = 256;
/** No AutoRun commands, extensions on (the escape for `%` needs them), and no `!NAME!`. */
const cmdSwitches = ['/d', '/e:on', '/v:off'];

/**
 * Resolves a command for `spawn`; on other systems it is returned unchanged. Throws an error with a `code`: ENOENT for
 * a missing executable, or ENOEXEC with the reason.
 */
export function resolveSpawnArguments(argv: readonly string[], cwd: string, env: Environment): SpawnArguments {
  const [program = '', ...args] = argv;
  if (process.platform !== 'win32') return { file: program, args, windowsVerbatimArguments: false };
  const searchesCwd = variable(env, 'NoDefaultCurrentDirectoryInExePath') === undefined;
  const folders = /[\\/:]/.test(program) ? [cwd] : [...(searchesCwd ? [cwd] : []), ...pathFolders(env, cwd)];
  const file = findCommand(program, folders, env);
  if (file === null && program === 'cat') return concatenate(args);
  if (file === null) throw Object.assign(new Error(`there is no program ${program}`), { code: 'ENOENT' });
  try {
    return directLaunch(file, args) ?? interpretedLaunch(file, args, pathFolders(env, cwd), env);
  } catch (cause) {
    throw Object.assign(new Error((cause as Error).message, { cause }), { code: 'ENOEXEC' });
  }
}

/** Windows has no `cat`. Its `type` does the same for files, and writes their names to standard error. */
function concatenate(args: readonly string[]): SpawnArguments {
  const files = args[0] === '--' ? args.slice(1) : args;
  if (files === args && args.some((word) => word.startsWith('-')))
    throw Object.assign(new Error('there is no program cat'), { code: 'ENOENT' });
  return cmdLaunch([systemCmd(), '/c', batchCommandLine('type', files.map(normalize)).replace(/^"type"/, 'type')]);
}

const systemCmd = (): string => join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', 'cmd.exe');

function pathFolders(env: Environment, cwd: string): readonly string[] {
  const folders = splitWindowsPath(variable(env, 'PATH') ?? process.env['PATH'] ?? '');
  return folders.map((folder) => resolve(cwd, folder));
}

/** Returns the spawn arguments for a directly runnable file; null if it needs an interpreter. */
function directLaunch(file: string, args: readonly string[]): SpawnArguments | null {
  const extension = extensionOf(file);
  if (batchExtensions.includes(extension)) return cmdLaunch([systemCmd(), '/c', batchCommandLine(file, args)]);
  if (cmdCommandIndex([file, ...args]) >= 0) return cmdLaunch(joinCmdCommand([file, ...args]));
  return nativeExtensions.includes(extension) ? { file, args, windowsVerbatimArguments: false } : null;
}

/** With `/s`, cmd removes the outer quotes and takes the rest as it is. The caller's switches come later, so they win. */
function cmdLaunch([file = '', ...rest]: readonly string[]): SpawnArguments {
  const args = [...cmdSwitches, '/s', ...rest.slice(0, -1), `"${rest.at(-1) ?? ''}"`];
  return { file, args, windowsVerbatimArguments: true };
}

function interpretedLaunch(
  file: string,
  args: readonly string[],
  folders: readonly string[],
  env: Environment,
): SpawnArguments {
  const line = firstLine(file);
  const isPowerShell = extensionOf(file) === '.ps1';
  if (!isPowerShell && line.startsWith('MZ')) return { file, args, windowsVerbatimArguments: false };
  const [name, ...options] = isPowerShell
    ? ['PowerShell', '-NoProfile', '-ExecutionPolicy', 'Bypass', '-File']
    : shebangCommand(line);
  if (name === undefined) refuseWindowsCommand(msg('run.notExecutableOnWindows'));
  for (const candidate of isPowerShell ? ['pwsh', 'powershell'] : namesOfInterpreter(name)) {
    const interpreter = findCommand(candidate, folders, env);
    const launch = interpreter === null ? null : directLaunch(interpreter, [...options, file, ...args]);
    if (launch !== null) return launch;
  }
  refuseWindowsCommand(msg('run.interpreterMissing', { name }));
}

function namesOfInterpreter(name: string): readonly string[] {
  return interpreterNames.get(name) ?? [name];
}

/** The interpreter of a `#!` line, without its POSIX folder and without `env`, and its options. Empty for other lines. */
export function shebangCommand(line: string): readonly string[] {
  const [path = '', ...options] = /^#!\s*(\S.*?)\s*$/.exec(line)?.[1]?.split(/\s+/) ?? [];
  const name = path.slice(path.lastIndexOf('/') + 1);
  if (name !== 'env') return name === '' ? [] : [name, ...options];
  const at = options.findIndex((word) => !word.startsWith('-') && !word.includes('='));
  return at < 0 ? [] : options.slice(at);
}

/** Empty if the file cannot be read. */
export function firstLine(path: string): string {
  const bytes = Buffer.alloc(shebangBytesMax);
  try {
    const file = openSync(path, 'r');
    try {
      return bytes.toString('utf8', 0, readSync(file, bytes)).split('\n', 1)[0] ?? '';
    } finally {
      closeSync(file);
    }
  } catch {
    return '';
  }
}
