import { execFile } from 'node:child_process';
import { lstat, mkdtemp, readdir, realpath, rm, writeFile } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { delimiter, isAbsolute, join } from 'node:path';
import type { ProcessRequest } from '../../ports/process-runner.ts';
import type { Sandbox, SandboxPlace } from '../../ports/sandbox.ts';
import { HomeTools, isWithin, type Mount } from './home-tools.ts';
import { commandForEnv } from './program-names.ts';

const trialMs = 10_000;
/** What a system has for all its users. Their own files, other disks and the sockets of services are not among it. */
const systemFolders = ['/usr', '/bin', '/sbin', '/lib', '/lib32', '/lib64', '/libx32', '/opt', '/nix', '/gnu', '/snap'];
const systemParts = ['/sys', '/var/cache/fontconfig', '/var/lib/ghostscript', '/var/lib/texmf'];
/** Graphics cards, which the plain devices of a sandbox lack. */
const cards = /^(dri|kfd|nvidia.*)$/;

/**
 * Asked to end, a program may tidy up. So whoever stands between it and us must not heed that question, though it goes to all of
 * them: the first shell ignores it for itself and bubblewrap, and `env` has the program hear it again.
 */
const untilItsEnd = ['/bin/sh', '-c', 'trap "" TERM; exec "$0" "$@"'];
const hearing = ['/usr/bin/env', '--default-signal=TERM'];

/** Namespaces of Linux, without root, by bubblewrap. */
export const bubblewrap: Sandbox = {
  async flaw() {
    if (process.platform !== 'linux') return 'Skein has a sandbox on Linux only.';
    secrets = null;
    lastTools = null;
    const folder = await mkdtemp(join(tmpdir(), 'skein-sandbox-'));
    try {
      const [canary, temporary] = [join(folder, 'canary'), await mkdtemp(join(folder, 'own-'))];
      await writeFile(canary, '');
      const trial = `[ ! -e "$0" ] && [ ! -w /etc ] && : > here && ! grep -qv 'lo:\\||' /proc/net/dev`;
      const request = {
        argv: ['/bin/sh', '-c', trial, canary],
        cwd: temporary,
        env: { PATH: process.env['PATH'] ?? '' },
      };
      const { argv, ...outside } = await inside(request, { temporary, files: [], hidden: folder }, false);
      return await complaintOf(argv, outside);
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  },
  confine: async (request, place, network) => ({ ...request, ...(await inside(request, place, network)) }),
};

type Inside = Pick<ProcessRequest, 'argv' | 'cwd' | 'env'>;

async function inside(
  { argv, cwd, env }: Inside,
  { temporary, files, hidden }: SandboxPlace,
  network: boolean,
): Promise<Inside> {
  const tools = await homeTools();
  const ownPath = process.env['PATH'] ?? '';
  const devices = (await readdir('/dev')).filter((name) => cards.test(name)).map((name) => `/dev/${name}`);
  const names = network ? [await realpath('/etc/resolv.conf').catch(() => '/etc/resolv.conf')] : [];
  const options = [
    ...[
      '--unshare-all',
      '--die-with-parent',
      '--cap-drop',
      'ALL',
      '--proc',
      '/proc',
      '--dev',
      '/dev',
      '--ro-bind',
      '/etc',
      '/etc',
    ],
    ...(network ? ['--share-net'] : []),
    ...[...systemFolders, ...systemParts, ...names].flatMap((path) => ['--ro-bind-try', path, path]),
    ...(await secretsOfRoot()).flatMap(({ path, isFolder }) =>
      mounting(path, isFolder ? 'masked-folder' : 'masked-file'),
    ),
    ...devices.flatMap((path) => ['--dev-bind-try', path, path]),
    ...['--bind', temporary, '/tmp'],
    ...tools.mounts.flatMap(([path, mount]) => mounting(path, mount)),
    ...tools.links.flatMap(([path, target]) => ['--symlink', target, path]),
    ...[...new Set([await realpath(hidden), hidden])].flatMap((path) => mounting(path, 'masked-folder')),
    ...[cwd, ...files].flatMap((path) => ['--bind', path, path]),
    ...['--remount-ro', '/', '--chdir', cwd],
    ...Object.entries({ ...tools.env, ...env, HOME: '/tmp', TMPDIR: '/tmp' }).flatMap(([name, value]) => [
      '--setenv',
      name,
      value,
    ]),
  ];
  return {
    argv: [...untilItsEnd, 'bwrap', ...options, '--', ...hearing, ...commandForEnv(argv)],
    // What runs outside must not be found or led by what the job brings: its variables hold inside only.
    cwd: '/',
    env: { PATH: ownPath },
  };
}

function mounting(path: string, mount: Mount): readonly string[] {
  if (mount === 'shown') return ['--ro-bind-try', path, path];
  return mount === 'masked-folder' ? ['--tmpfs', path] : ['--ro-bind', '/dev/null', path];
}

const isOfSystem = (path: string): boolean => ['/etc', ...systemFolders].some((folder) => isWithin(path, folder));

let lastTools: Promise<HomeTools> | null = null;

/** Only the node's own PATH counts: with that of a job, its submitter could choose what the sandbox shows. */
async function homeTools(): Promise<HomeTools> {
  const last = lastTools;
  if (last !== null && (await (await last).isStale()) && lastTools === last) lastTools = null;
  const folders = (process.env['PATH'] ?? '').split(delimiter).filter((path) => isAbsolute(path));
  return (lastTools ??= HomeTools.find({ home: homedir(), folders, isOfSystem }));
}

interface Secret {
  readonly path: string;
  readonly isFolder: boolean;
}

/** Looked for anew with each trial: it takes some milliseconds. */
let secrets: Promise<readonly Secret[]> | null = null;

/** What the system keeps from its users: the sandbox of one who is root has to do so itself. */
const secretsOfRoot = (): Promise<readonly Secret[]> =>
  (secrets ??=
    process.getuid?.() === 0
      ? Promise.all(['/etc', '/opt'].map(secretsIn)).then((found) => found.flat())
      : Promise.resolve([]));

async function secretsIn(folder: string): Promise<readonly Secret[]> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  const found = entries.map(async (entry): Promise<readonly Secret[]> => {
    const path = join(folder, entry.name);
    const isFolder = entry.isDirectory();
    if (!isFolder && !entry.isFile()) return [];
    const { mode } = await lstat(path);
    if ((mode & 0o004) === 0) return [{ path, isFolder }];
    return isFolder ? secretsIn(path) : [];
  });
  return (await Promise.all(found)).flat();
}

/** Why a trial program did not find everything as it should be; null when it did. */
const complaintOf = (
  [program = '', ...args]: readonly string[],
  outside: Pick<ProcessRequest, 'cwd' | 'env'>,
): Promise<string | null> =>
  new Promise((resolve) => {
    execFile(program, args, { ...outside, timeout: trialMs }, (error, _stdout, stderr) => {
      const [said = ''] = stderr.split('\n');
      if (error === null) resolve(null);
      else if (/bwrap: not found|bwrap: No such/.test(stderr))
        resolve('It needs bubblewrap, which is not installed here: sudo apt install bubblewrap');
      else if (said.startsWith('bwrap: ')) resolve(`This system does not let bubblewrap work: ${said.slice(7)}`);
      else resolve('A trial program could reach what it should not.');
    });
  });
