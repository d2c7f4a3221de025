import { execFile } from 'node:child_process';
import { tmpdir } from 'node:os';
import type { VersionQuery } from '../../ports/executable-version.ts';
import { resolveSpawnArguments } from '../../windows/resolve-command.ts';
import { lowerToolPriority } from './low-priority.ts';
import { skipShims, withoutInstallerDialog } from './mac-tool-shims.ts';

/** The flags tried to get an executable's version. None of them can be mistaken for a file name. */
const versionFlags = ['--version', '-version', '-V'];
/** A program that does not know the argument may never exit. One that does may only be slow to start. */
const timeoutMs = { guessed: 2_000, known: 30_000 };
const outputBytesMax = 64 * 1_024;

export const queryVersion: VersionQuery = async (program, known, isBackground = false) => {
  for (const argument of known === undefined ? versionFlags : [known]) {
    const output = await runWithArgument(program, argument, known !== undefined, isBackground);
    const version = parseVersionOutput(output);
    if (version !== null) return version;
  }
  return null;
};

/** Reads only the first non-empty line; later lines give the versions of libraries and compilers. */
export function parseVersionOutput(output: string): string | null {
  const line = output.split('\n').find((each) => each.trim() !== '') ?? '';
  const found = /(\d+(?:\.\d+)+)/.exec(line) ?? /^(?:\S+ |.*\bversion "?)v?(\d+)\b/i.exec(line);
  return found?.[1] ?? null;
}

const runWithArgument = (program: string, argument: string, isKnown: boolean, isBackground: boolean): Promise<string> =>
  new Promise<string>((resolve) => {
    // Keep Windows from searching the working folder, which other users may be able to write to.
    const env = withoutInstallerDialog({ ...process.env, NoDefaultCurrentDirectoryInExePath: '1' });
    const { file, args, ...quoting } = resolveSpawnArguments([program, argument], tmpdir(), env);
    const executable = skipShims(file, process.env['PATH']);
    if (executable === null) return resolve('');
    const timeout = timeoutMs[isKnown ? 'known' : 'guessed'];
    const options = { cwd: tmpdir(), timeout, maxBuffer: outputBytesMax, windowsHide: true };
    const child = execFile(executable, args, { ...options, ...quoting, env }, (error, stdout, stderr) =>
      // The number in an error may be that of a missing library.
      resolve(isKnown && error !== null ? '' : stdout || stderr),
    );
    if (isBackground) lowerToolPriority(child);
    child.stdin?.end();
  }).catch(() => '');
