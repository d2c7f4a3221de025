import { execFile } from 'node:child_process';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import type { ProcessRequest } from '../../ports/process-runner.ts';
import { temporaryPathIn, type Sandbox, type SandboxFlaw, type SandboxPaths } from '../../ports/sandbox.ts';
import { forgetMounts, freePaths, mountOptions, mountPoints, resolverPath } from './sandbox-mounts.ts';
import { isWithin } from './sandbox-tool-mounts.ts';
import { commandForEnv } from './command-escaping.ts';
import { makeTemporaryFolder, removeTree } from '../../os/own-folders.ts';

/** Long, because tasks are refused after a test that did not finish, and a machine that lends its processor is often busy. */
const selfTestTimeoutMs = 60_000;

/**
 * SIGTERM and a terminal's Ctrl+C go to the whole process tree, but the wrappers must outlive the task so that it can clean up. The outer
 * shell ignores the signal for itself and bubblewrap, and `env` restores it for the task.
 */
const ignoreSigterm = ['/bin/sh', '-c', 'trap "" TERM INT QUIT; exec "$0" "$@"'];
const restoreSigterm = ['/usr/bin/env', '--default-signal=TERM,INT,QUIT'];

/** A sandbox built on unprivileged Linux namespaces, using bubblewrap. */
export const bubblewrap: Sandbox = {
  async flaw() {
    if (process.platform !== 'linux') return absent('Skein has a sandbox on Linux only.');
    forgetMounts();
    const folder = await makeTemporaryFolder('sandbox');
    try {
      const canary = join(folder, 'canary');
      const temporary = await mkdtemp(join(folder, 'own-'));
      await writeFile(canary, '');
      const selfTest = `[ ! -e "$0" ] && [ ! -w /etc ] && : > here && ! grep -qv 'lo:\\||' /proc/net/dev`;
      const request = {
        argv: ['/bin/sh', '-c', selfTest, canary],
        cwd: temporary,
        env: { PATH: process.env['PATH'] ?? '' },
      };
      const paths = { temporary, sharedMemory: temporary, files: [], hidden: folder };
      const { argv, ...outside } = await wrapCommand(request, paths, false);
      return await runSelfTest(argv, outside);
    } finally {
      await removeTree(folder);
    }
  },
  freePaths,
  mountPoints,
  confine: async (request, place, network) => ({
    ...request,
    ...(await wrapCommand(request, place, network)),
    entersFolder: undefined,
  }),
};

type Command = Pick<ProcessRequest, 'argv' | 'cwd' | 'entersFolder' | 'env' | 'folders' | 'mounts' | 'root'>;

async function wrapCommand(command: Command, paths: SandboxPaths, network: boolean): Promise<Command> {
  const { argv, cwd, entersFolder, env, mounts = [], root } = command;
  const { scratchName = '' } = paths;
  const ownPath = process.env['PATH'] ?? '';
  const temporaryPath = temporaryPathIn({ root });
  const start = mounts.find(({ folder }) => isWithin(cwd, folder));
  // `--die-with-parent` would kill the processes that finish the command's work. The sandbox's first process belongs to the
  // command's tree, and takes all others with it when that is killed.
  const options = [
    ...['--unshare-all', '--cap-drop', 'ALL'],
    ...(network ? ['--share-net'] : []),
    ...(await mountOptions(command, paths, { network, resolver: network ? showFile(resolverPath()) : [] })),
    ...['--chdir', entersFolder ?? (start === undefined ? cwd : join(start.path, relative(start.folder, cwd)))],
  ];
  const { carriers, envArguments } = carryVariables({ ...env, TMPDIR: join(temporaryPath, scratchName) });
  return {
    argv: [...ignoreSigterm, 'bwrap', ...options, '--', ...restoreSigterm, ...envArguments, ...commandForEnv(argv)],
    cwd: '/',
    env: { ...carriers, PATH: ownPath },
  };
}

const showFile = (path: string): readonly string[] => ['--ro-bind-try', path, path];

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
  return { carriers, envArguments: ['-S', [...removals, '--', ...assignments, 'PWD=${PWD}'].join(' ')] };
}

const absent = (reason: string): SandboxFlaw => ({ reason, isAbsent: true });

/** Runs the sandbox's self-test. Returns why it failed, or null if it passed. */
const runSelfTest = (
  [program = '', ...args]: readonly string[],
  outside: Pick<ProcessRequest, 'cwd' | 'env'>,
): Promise<SandboxFlaw | null> =>
  new Promise((resolve) => {
    // The wrappers ignore SIGTERM.
    const options = { ...outside, timeout: selfTestTimeoutMs, killSignal: 'SIGKILL' } as const;
    execFile(program, args, options, (error, _stdout, stderr) => {
      const [firstLine = ''] = stderr.split('\n');
      if (error === null) resolve(null);
      else if (typeof error.code !== 'number')
        resolve({ reason: 'Its test did not finish. The machine may be too busy.', isAbsent: false });
      else if (/bwrap: not found|bwrap: No such/.test(stderr))
        resolve(absent('It needs bubblewrap, which is not installed here: sudo apt install bubblewrap'));
      else if (firstLine.startsWith('bwrap: '))
        resolve(absent(`This system does not let bubblewrap work: ${firstLine.slice(7)}`));
      else resolve({ reason: 'A trial program could reach what it should not.', isAbsent: false });
    });
  });
