import { execFile } from 'node:child_process';
import { tmpdir } from 'node:os';
import { basename } from 'node:path';
import type { ExecutableVersionProbe } from '../../ports/executable-version.ts';
import { resolveSpawnArguments } from '../../windows/resolve-command.ts';

/** The flags tried to get an executable's version. None of them can be mistaken for a file name. */
const versionFlags = ['--version', '-version', '-V'];
/** A program that does not know the argument may never exit. One that does may only be slow to start. */
const timeoutMs = { guessed: 2_000, known: 30_000 };
const outputBytesMax = 64 * 1_024;
/** Results are cached because forms request the version on every keystroke. */
const cacheMs = 60_000;
const cacheEntriesMax = 100;

const cache = new Map<string, { readonly at: number; readonly version: Promise<string | null> }>();

/** `argumentOf` returns the right argument for a program's name, if that is known. */
export const createVersionProbe =
  (argumentOf: (name: string) => string | undefined): ExecutableVersionProbe =>
  (program) => {
    const now = performance.now();
    const cached = cache.get(program);
    if (cached !== undefined && now - cached.at < cacheMs) return cached.version;
    cache.delete(program);
    const [oldest] = cache.keys();
    if (cache.size >= cacheEntriesMax && oldest !== undefined) cache.delete(oldest);
    const version = queryVersion(program, argumentOf(basename(program).replace(/\.(exe|cmd|bat)$/i, '')));
    cache.set(program, { at: now, version });
    return version;
  };

async function queryVersion(program: string, subcommand: string | undefined): Promise<string | null> {
  for (const argument of subcommand === undefined ? versionFlags : [subcommand]) {
    const version = parseVersionOutput(
      await runWithArgument(program, argument, timeoutMs[subcommand ? 'known' : 'guessed']),
    );
    if (version !== null) return version;
  }
  return null;
}

/** Reads only the first non-empty line; later lines give the versions of libraries and compilers. */
export function parseVersionOutput(output: string): string | null {
  const line = output.split('\n').find((each) => each.trim() !== '') ?? '';
  const found = /(\d+(?:\.\d+)+)/.exec(line) ?? /^(?:\S+ |.*\bversion "?)v?(\d+)\b/i.exec(line);
  return found?.[1] ?? null;
}

const runWithArgument = (program: string, argument: string, timeout: number): Promise<string> =>
  new Promise<string>((resolve) => {
    // Keep Windows from searching the working folder, which other users may be able to write to.
    const env = { ...process.env, NoDefaultCurrentDirectoryInExePath: '1' };
    const { file, args, ...quoting } = resolveSpawnArguments([program, argument], tmpdir(), env);
    const options = { cwd: tmpdir(), timeout, maxBuffer: outputBytesMax, windowsHide: true };
    const child = execFile(file, args, { ...options, ...quoting, env }, (_error, stdout, stderr) =>
      resolve(stdout || stderr),
    );
    child.stdin?.end();
  }).catch(() => '');
