import { execFile } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { mkdtemp, readlink, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { readKernelFile } from '../../os/kernel-files.ts';
import { makeTemporaryFolder, removeTree } from '../../os/own-folders.ts';
import type { ProcessRequest } from '../../ports/process-runner.ts';
import {
  temporaryPathIn,
  type Sandbox,
  type SandboxFlaw,
  type SandboxNetwork,
  type SandboxPaths,
} from '../../ports/sandbox.ts';
import { describeNetworkProblem, escapedExitCode, flawOfSelfTest } from './bubblewrap-flaws.ts';
import { commandForEnv } from './command-escaping.ts';
import { forgetMounts, freePaths, mountOptions, mountPoints, prepareMounts, resolverPath } from './sandbox-mounts.ts';
import { isWithin } from './sandbox-tool-mounts.ts';
import { TaskNetworks } from './task-networks.ts';
import { UsablePrograms } from './usable-programs.ts';

/** Long, because tasks are refused after a test that did not finish, and a machine that lends its processor is often busy. */
const selfTestTimeoutMs = 60_000;
const selfTestsMax = 4;

/**
 * SIGTERM and a terminal's Ctrl+C go to the whole process tree, but the wrappers must outlive the task so that it can clean up. The outer
 * shell ignores the signal for itself and bubblewrap, and `env` restores it for the task.
 */
const ignoreSigterm = 'trap "" TERM INT QUIT';
const restoreSigterm = ['/usr/bin/env', '--default-signal=TERM,INT,QUIT'];

/** bubblewrap reports an exit code on this descriptor only if it has started the command. */
const statusDescriptor = '7';
const setUpExitCode = 1;

/** The descriptors from which bubblewrap reads the content of a file. */
const resolverDescriptor = '8';
const lastIdDescriptor = '9';

/**
 * Every new namespace counts its processes from 1, but programs use their id for seeds and unique names. bubblewrap's first process
 * writes this file while it still has the right to, and the later mounts cover it.
 */
const lastIdFile = '/proc/sys/kernel/ns_last_pid';
const setLastId = ['--bind', lastIdFile, '/dev/ns_last_pid', '--file', lastIdDescriptor, '/dev/ns_last_pid'];
/** Linux keeps the ids below this for the system when it starts again from the lowest. */
const processIdMin = 300;

/** The ids of tasks lie below this. Null if the system does not let them be chosen, as in most containers. */
let processIdLimit: number | null = null;

const networks = new TaskNetworks(describeNetworkProblem);
const programs = new UsablePrograms();

/** A sandbox built on unprivileged Linux namespaces, using bubblewrap. */
export const bubblewrap: Sandbox = {
  async flaw() {
    if (process.platform !== 'linux') return { reason: 'Skein has a sandbox on Linux only.', isAbsent: true };
    const limit = Number(readKernelFile('/proc/sys/kernel/pid_max')) || null;
    const flaw = await repeatedSelfTest(limit);
    const cannotChooseIds = flaw?.reason.includes('ns_last_pid') === true;
    processIdLimit = cannotChooseIds ? null : limit;
    return cannotChooseIds ? repeatedSelfTest(null) : flaw;
  },
  prepare: prepareMounts,
  blocks: (program, path) => programs.isBlocked(program, path),
  unusablePrograms: () => programs.unusable,
  freePaths,
  mountPoints,
  lendNetwork: (request) => networks.lend(request),
  confine: async (request, place, network) => ({
    ...request,
    ...(await wrapCommand(request, place, network, processIdLimit)),
    entersFolder: undefined,
  }),
  hasStarted(exitCode, status) {
    if (exitCode !== setUpExitCode || mayHaveExitCode(status)) return true;
    forgetMounts();
    return false;
  },
};

/** In doubt the command counts as started, so that it does not run twice. */
function mayHaveExitCode(status: string): boolean {
  try {
    return readFileSync(status, 'utf8').includes('"exit-code"');
  } catch {
    return true;
  }
}

type Command = Pick<ProcessRequest, 'argv' | 'cwd' | 'entersFolder' | 'env' | 'folders' | 'mounts' | 'root'>;

async function wrapCommand(
  command: Command,
  paths: SandboxPaths,
  network: SandboxNetwork,
  idLimit: number | null,
): Promise<Command> {
  const { argv, cwd, entersFolder, env, mounts = [], root } = command;
  const { scratchName = '', status = '/dev/null' } = paths;
  const { entry = [], resolver = null } = typeof network === 'string' ? {} : network;
  const isClosed = typeof network === 'string' ? network === 'none' : network.isClosed;
  const start = mounts.find(({ folder }) => isWithin(cwd, folder));
  // `--die-with-parent` would kill the processes that finish the command's work. The sandbox's first process belongs to the
  // command's tree, and takes all others with it when that is killed.
  const options = [
    ...['--unshare-all', '--cap-drop', 'ALL', '--json-status-fd', statusDescriptor],
    ...(network === 'shared' || entry.length > 0 ? ['--share-net'] : []),
    ...(idLimit === null ? [] : setLastId),
    ...(await mountOptions(command, paths, { network: !isClosed, resolver: resolverOptions(network) })),
    ...['--chdir', entersFolder ?? (start === undefined ? cwd : join(start.path, relative(start.folder, cwd)))],
  ];
  const contents = new Map<string, string>();
  if (resolver !== null) contents.set(resolverDescriptor, resolver);
  if (idLimit !== null) contents.set(lastIdDescriptor, String(randomInt(processIdMin, idLimit)));
  const { carriers, envArgument } = carryVariables({ ...env, TMPDIR: join(temporaryPathIn({ root }), scratchName) });
  const inside = [...restoreSigterm, envArgument, ...commandForEnv(argv)];
  return {
    argv: [...outerShell(contents, status), ...entry, 'bwrap', ...options, '--', ...inside],
    cwd: '/',
    env: { ...carriers, PATH: process.env['PATH'] ?? '' },
  };
}

function resolverOptions(network: SandboxNetwork): readonly string[] {
  if (network === 'shared') return ['--ro-bind-try', resolverPath(), resolverPath()];
  return network === 'none' || network.resolver === null ? [] : ['--ro-bind-data', resolverDescriptor, resolverPath()];
}

/**
 * Runs the words that follow it, with a descriptor for the `status` file and one for each of the `contents`. No line of those is the end
 * mark of a here-document.
 */
function outerShell(contents: ReadonlyMap<string, string>, status: string): readonly string[] {
  const redirections = [`${statusDescriptor}>"$0"`, ...[...contents.keys()].map((descriptor) => `${descriptor}<<'.'`)];
  const documents = [...contents.values()].map((content) => `${content}\n.\n`);
  return ['/bin/sh', '-c', `${ignoreSigterm}; exec "$@" ${redirections.join(' ')}\n${documents.join('')}`, status];
}

/**
 * Takes the job's variables into the sandbox. Under their own names they could influence the commands outside it, and on
 * a command line every user of the machine could read them. So each travels as the value of a numbered variable, which
 * `env -S` expands inside. bubblewrap has set `PWD` by then.
 */
function carryVariables(variables: Readonly<Record<string, string>>) {
  const carriers = Object.fromEntries(
    Object.entries(variables).map(([name, value], index) => [`CARRIED_${index}`, `${name}=${value}`]),
  );
  const removals = Object.keys(carriers).map((carrier) => `-u ${carrier}`);
  const assignments = Object.keys(carriers).map((carrier) => `\${${carrier}}`);
  // The `env` of Ubuntu 26.04 needs the option and its text in one argument.
  return { carriers, envArgument: `-S${[...removals, '--', ...assignments, 'PWD=${PWD}'].join(' ')}` };
}

/** bubblewrap also fails if a file that it should mask has just vanished, which must not count as a system without a sandbox. */
async function repeatedSelfTest(idLimit: number | null): Promise<SandboxFlaw | null> {
  for (let tests = 1; ; tests++) {
    forgetMounts();
    const flaw = await selfTest(idLimit);
    if (flaw?.isAbsent !== true || tests === selfTestsMax) return flaw;
  }
}

/** Returns why a trial program failed in the sandbox, or null if it passed. */
async function selfTest(idLimit: number | null): Promise<SandboxFlaw | null> {
  const folder = await makeTemporaryFolder('sandbox');
  try {
    const canary = join(folder, 'canary');
    const temporary = await mkdtemp(join(folder, 'own-'));
    await writeFile(canary, '');
    const hasEscaped = '[ -e "$0" ] || [ -w /etc ] || [ "$(readlink /proc/self/ns/net)" = "$1" ]';
    const script = `if ${hasEscaped}; then exit ${escapedExitCode}; fi; : > here`;
    const request = {
      argv: ['/bin/sh', '-c', script, canary, await readlink('/proc/self/ns/net').catch(() => '')],
      cwd: temporary,
      env: { PATH: process.env['PATH'] ?? '' },
    };
    const paths = { temporary, sharedMemory: temporary, files: [], hidden: folder, ownUse: 'self-test' } as const;
    const { argv, ...outside } = await wrapCommand(request, paths, 'none', idLimit);
    const [program = '', ...args] = argv;
    // The wrappers ignore SIGTERM.
    const options = { ...outside, timeout: selfTestTimeoutMs, killSignal: 'SIGKILL' } as const;
    return await new Promise((resolve) => {
      execFile(program, args, options, (error, _stdout, stderr) =>
        resolve(error && flawOfSelfTest(typeof error.code === 'number' ? error.code : null, stderr)),
      );
    });
  } finally {
    await removeTree(folder);
  }
}
