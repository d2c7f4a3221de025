/** Installs a build without a network, and tests it. Everything that runs here is the submitter's code. */
import { copyFile, glob, mkdir, readFile, writeFile } from 'node:fs/promises';
import { basename, delimiter, dirname, join } from 'node:path';
import { packageNameOf, type StoredBuild } from '../../../shared/domain/environment.ts';
import { unwrapResult, failureError, type FailureError } from '../../../shared/domain/failure.ts';
import { msg, msgToStore } from '../../../shared/language/msg.ts';
import type { ContentStore } from '../../ports/content-store.ts';
import type { ExecutableResolver } from '../../ports/executable-lookup.ts';
import type { ProcessExit, ProcessRunner } from '../../ports/process-runner.ts';
import type { ProgramRegistry } from '../programs/program-registry.ts';
import { explicitList, micromambaHome } from './channel.ts';
import { asStagedFile } from './package-cache.ts';
import { micromambaFor, repairEntryPoints } from './windows-micromamba.ts';

type Variables = Readonly<Record<string, string>>;

const installTimeoutMs = 30 * 60_000;
const checkTimeoutMs = 120_000;

export interface Installation {
  readonly programs: ProgramRegistry;
  readonly build: StoredBuild;
  /** The packages as they were requested, and the features that they must have. */
  readonly specs: readonly string[];
  readonly checks: readonly string[];
  readonly prefix: string;
  /** An empty folder for temporary files. */
  readonly scratch: string;
  /** This machine's micromamba; null to use that of the build. */
  readonly micromamba: string | null;
  readonly isConfined: boolean;
  readonly runner: Pick<ProcessRunner, 'start'>;
  /** The variables that every task gets. */
  readonly env: Variables;
  readonly store: ContentStore;
  readonly programPath: ExecutableResolver;
  readonly signal: AbortSignal;
}

/** A process environment in which the programs of `prefix` come first. `variables` are what its packages set. */
export const activated = (env: Variables, prefix: string, variables: Variables): Variables => ({
  ...variables,
  CONDA_PREFIX: prefix,
  // Python, R and npm would otherwise load packages from the owner's home, and install them there for every job.
  PYTHONUSERBASE: join(prefix, '.local'),
  R_LIBS_USER: join(prefix, 'lib', 'R', 'library'),
  NPM_CONFIG_PREFIX: prefix,
  ...env,
  PATH: [variables['PATH'], join(prefix, '.local', 'bin'), env['PATH']].filter(Boolean).join(delimiter),
});

/** Returns the variables that the packages set. Throws a FailureError. The build's blobs must be in the store. */
export async function installEnvironment(installation: Installation): Promise<Variables> {
  const { build, prefix, scratch, store } = installation;
  // The processes may write to `root`, but not to the folder of their output.
  const root = join(scratch, 'r');
  await mkdir(join(root, 'pkgs'), { recursive: true, mode: 0o700 });
  unwrapResult(await store.unpack(build.packages.map(asStagedFile), join(root, 'pkgs')));
  const micromamba = await micromambaFor(await placeMicromamba(installation, root), root);
  // micromamba finds the archives in its cache. It repeats their address in its paths, so that is a short placeholder.
  const list = join(root, 'packages.txt');
  await writeFile(list, explicitList(build.packages.map(({ file, sha256 }) => `file:///p/${file}#${sha256}`)));

  const run = commandRunner(installation, root);
  // The scripts of micromamba and of packages expect the system's own tools.
  const PATH = [installation.env['PATH'] ?? [], process.platform === 'win32' ? [] : ['/usr/bin', '/bin']]
    .flat()
    .join(delimiter);
  const env = { ...installation.env, ...micromambaHome(root), PATH };
  const flags = ['--yes', '--no-rc', '--offline', '--no-pyc', '--no-shortcuts', '--no-allow-softlinks'];
  outputOf(
    'micromamba',
    await run([micromamba, 'create', ...flags, '--prefix', prefix, '--file', list], env, installTimeoutMs),
  );
  if (process.platform === 'win32') await repairEntryPoints(prefix);

  const variables = await activationOf(prefix, await activatingCommand(prefix, micromamba, root), (argv) =>
    run(argv, env),
  );
  await smokeTest(installation, variables['PATH'] ?? '', (argv) =>
    run(argv, activated({ ...installation.env, HOME: root }, prefix, variables)),
  );
  return variables;
}

const listing = process.platform === 'win32' ? ['cmd', '/c', 'chcp 65001 >nul & set'] : ['/usr/bin/env'];

/** A command that activates the environment and lists its variables. */
async function activatingCommand(prefix: string, micromamba: string, root: string): Promise<readonly string[]> {
  if (process.platform !== 'win32') return [micromamba, 'run', '--prefix', prefix, ...listing];
  // Conda's steps on Windows. micromamba's own batch files do not run under Wine, where this is tested.
  const folders = ['', '\\Library\\mingw-w64\\bin', '\\Library\\usr\\bin', '\\Library\\bin', '\\Scripts', '\\bin'];
  const scripts: string[] = [];
  for await (const name of glob('*.bat', { cwd: join(prefix, 'etc', 'conda', 'activate.d') })) scripts.push(name);
  const lines = [
    '@echo off',
    'set "CONDA_PREFIX=%~1"',
    `set "PATH=${folders.map((folder) => `%CONDA_PREFIX%${folder};`).join('')}%PATH%"`,
    ...scripts.toSorted().map((name) => `call "%CONDA_PREFIX%\\etc\\conda\\activate.d\\${name}"`),
    'chcp 65001 >nul',
    'set',
  ];
  const file = join(root, 'activate.bat');
  await writeFile(file, lines.map((line) => `${line}\r\n`).join(''));
  return [file, prefix];
}

/** The variables that activating the environment sets. `PATH` has only the environment's own folders. */
async function activationOf(prefix: string, command: readonly string[], run: Run): Promise<Variables> {
  const before = parseVariables(outputOf('env', await run(listing)));
  const activating = await run(command);
  const after = parseVariables(outputOf('micromamba', activating));
  // If the activation fails, the command still runs.
  if (!after.has('CONDA_PREFIX')) throw failureOf('micromamba', activating);
  const folders = (after.get('PATH') ?? after.get('Path') ?? '')
    .split(delimiter)
    .filter((path) => path.startsWith(prefix));
  return {
    ...Object.fromEntries([...after].filter(([name, value]) => before.get(name) !== value && !ownVariable.test(name))),
    PATH: folders.join(delimiter),
  };
}

/** Set by the shell or by micromamba, not by a package. */
const ownVariable = /^(_|PATH|PWD|OLDPWD|SHLVL|PS1|PROMPT|LC_ALL|(_?CONDA|MAMBA|SKEIN)_.*)$/i;

const parseVariables = (text: string): ReadonlyMap<string, string> =>
  new Map([...text.matchAll(/^(\w+)=(.*)$/gm)].map(([, name = '', value = '']) => [name, value]));

async function placeMicromamba({ build, micromamba, isConfined, store }: Installation, root: string): Promise<string> {
  const folder = join(root, 'installer');
  await mkdir(folder);
  const [sent] = build.installer;
  if (micromamba === null) {
    if (sent === undefined)
      throw failureError('precondition-failed', msg('run.programMissing', { program: 'micromamba' }));
    unwrapResult(await store.unpack(build.installer.map(asStagedFile), folder));
    return join(folder, sent.file);
  }
  if (!isConfined) return micromamba;
  // The sandbox may hide the folder that it is in.
  await copyFile(micromamba, join(folder, basename(micromamba)));
  return join(folder, basename(micromamba));
}

interface Finished {
  readonly exit: ProcessExit;
  readonly stdout: string;
  readonly stderr: string;
}

type Run = (argv: readonly string[]) => Promise<Finished>;
const hasSucceeded = ({ exit }: Finished): boolean => exit.type === 'exited' && exit.exitCode === 0;

function commandRunner({ runner, prefix, scratch, signal }: Installation, root: string) {
  let count = 0;
  return async (argv: readonly string[], env: Variables, timeoutMs = checkTimeoutMs): Promise<Finished> => {
    signal.throwIfAborted();
    const stdoutPath = join(scratch, `${++count}.out`);
    const stderrPath = join(scratch, `${count}.err`);
    const started = unwrapResult(
      await runner.start({
        argv,
        env,
        cwd: root,
        folders: [root, dirname(prefix)],
        timeoutMs,
        outlivesLease: true,
        stdoutPath,
        stderrPath,
        outputBytesMax: 8 * 1_024 ** 2,
      }),
    );
    const kill = (): void => started.kill(0);
    signal.addEventListener('abort', kill);
    const exit = await started.exit.finally(() => signal.removeEventListener('abort', kill));
    const read = (path: string): Promise<string> => readFile(path, 'utf8').catch(() => '');
    return { exit, stdout: await read(stdoutPath), stderr: await read(stderrPath) };
  };
}

function outputOf(program: string, finished: Finished): string {
  if (hasSucceeded(finished)) return finished.stdout;
  throw failureOf(program, finished);
}

function failureOf(program: string, { exit, stderr }: Finished): FailureError {
  if (/No space left|not enough space/i.test(stderr) || exit.dropped.stderr > 0)
    return failureError('precondition-failed', msg('packages.diskFull'));
  const line = stderr.split(/\r?\n/).findLast((each) => /^\S/.test(each) && !each.startsWith('skein: '));
  const how = exit.type === 'exited' ? msgToStore('stored.exitCode', { exitCode: exit.exitCode }) : exit.type;
  return failureError('precondition-failed', msg('run.toolFailed', { program, reason: (line ?? how).slice(0, 200) }));
}

/**
 * Whether a program crashed or could not be loaded: by a signal, by a shell's code for either, or by an NTSTATUS error.
 * Other large codes are the program's own. Windows keeps all 32 bits of them, such as FFmpeg's 0xabafb008.
 */
export function hasCrashed(exit: ProcessExit): boolean {
  if (exit.type !== 'exited') return exit.type === 'signalled';
  return (exit.exitCode >= 126 && exit.exitCode <= 128 + 64) || exit.exitCode >>> 24 === 0xc0;
}

/** Packages can be solved and installed and still not run, so each requested one is started or imported. */
async function smokeTest(
  { specs, checks, prefix, programPath, programs }: Installation,
  folders: string,
  run: Run,
): Promise<void> {
  const find = async (name: string): Promise<string | null> => (await programPath(name, folders)).file;
  const python = await find('python');
  for (const name of specs.map(packageNameOf)) {
    const program = await find(name);
    const started = program === null ? null : await run([program, '--version']);
    // Not every program knows that option.
    if (started !== null && hasCrashed(started.exit)) throw failureOf(name, started);
    const module = name.replaceAll('-', '_');
    const found = await glob(`{Lib,lib/python*}/site-packages/${module}/__init__.py`, { cwd: prefix }).next();
    if (python !== null && found.done !== true)
      outputOf(`import ${module}`, await run([python, '-c', `import ${module}`]));
  }
  for (const use of checks.map(programs.parseUse)) {
    const missing = await programs.missingFeatures(use, async (argv) => {
      const finished = await run(argv);
      return hasSucceeded(finished) ? finished.stdout : null;
    });
    if (missing.length > 0)
      throw failureError(
        'precondition-failed',
        msg('packages.lacksFeatures', { program: use.program, features: missing.join(', ') }),
      );
  }
}
