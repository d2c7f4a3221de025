import { execFile } from 'node:child_process';
import { readdirSync, realpathSync, statSync } from 'node:fs';
import { lstat, mkdtemp, readdir, writeFile } from 'node:fs/promises';
import { delimiter, isAbsolute, join, relative } from 'node:path';
import type { FixedEntry } from '../../ports/file-view.ts';
import type { ProcessRequest } from '../../ports/process-runner.ts';
import { temporaryPathIn, type Sandbox, type SandboxFlaw, type SandboxPaths } from '../../ports/sandbox.ts';
import { SandboxToolMounts, isWithin, type Mount } from './sandbox-tool-mounts.ts';
import { freePathsAmong, parentsInScratch } from './sandbox-paths.ts';
import { commandForEnv } from './command-escaping.ts';
import { thisOwner, toolPaths } from '../../os/installed-tools.ts';
import { makeTemporaryFolder, removeTree } from '../../os/own-folders.ts';

/** Long, because tasks are refused after a test that did not finish, and a machine that lends its processor is often busy. */
const selfTestTimeoutMs = 60_000;
/** The system folders visible in the sandbox. Users' files, other disks and service sockets are left out. */
const systemFolders = ['/usr', '/bin', '/sbin', '/lib', '/lib32', '/lib64', '/libx32', '/opt', '/nix', '/gnu', '/snap'];
const systemParts = ['/var/cache/fontconfig', '/var/lib/ghostscript', '/var/lib/texmf'];
const resolverFile = '/etc/resolv.conf';
/** GPU device nodes, which bubblewrap's minimal `/dev` lacks. */
const gpuDevices = /^(dri|kfd|nvidia.*)$/;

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
    secrets = null;
    systemEntries = null;
    lastTools = null;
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
  async freePaths(wanted, reserved) {
    const { mounts, links } = await homeTools();
    const real = [...reserved, resolverFile].map(realPathOr);
    const system = ['/proc', '/sys', '/dev', '/etc', ...systemFolders, ...systemParts];
    return freePathsAmong(wanted, [...system, ...reserved, ...real, ...[...mounts, ...links].map(([path]) => path)]);
  },
  async mountPoints() {
    const tools = await homeTools();
    const own = ['/proc', '/dev', '/sys', '/etc', temporaryPathIn({ root: '/' })];
    const paths = [...own, ...systemParts, realPathOr(resolverFile), ...tools.mounts.map(([path]) => path)];
    const links = tools.links.map(([path, target]) => [path, { type: 'link', target }] as const);
    return new Map([...(systemEntries ??= findSystemEntries()), ...paths.flatMap(mountPointFor), ...links]);
  },
  confine: async (request, place, network) => ({
    ...request,
    ...(await wrapCommand(request, place, network)),
    entersFolder: undefined,
  }),
};

type Command = Pick<ProcessRequest, 'argv' | 'cwd' | 'entersFolder' | 'env' | 'folders' | 'mounts' | 'root'>;

async function wrapCommand(
  { argv, cwd, entersFolder, env, folders = [cwd], mounts = [], root }: Command,
  { temporary, scratchName = '', sharedMemory, files, hidden }: SandboxPaths,
  network: boolean,
): Promise<Command> {
  const tools = await homeTools();
  const ownPath = process.env['PATH'] ?? '';
  const devices = readdirSync('/dev')
    .filter((name) => gpuDevices.test(name))
    .map((name) => `/dev/${name}`);
  const names = network ? [realPathOr(resolverFile)] : [];
  const overlays = [
    ...(await rootOnlyPaths()).map(({ path, isFolder }) => [path, isFolder ? 'masked-folder' : 'masked-file'] as const),
    ...tools.mounts,
  ];
  const hiddenPaths = [...new Set([realpathSync.native(hidden), hidden])];
  const parents = root === undefined ? parentsInScratch(mounts.map(({ path }) => path)) : [];
  const temporaryPath = temporaryPathIn({ root });
  const system = [...(systemEntries ??= findSystemEntries())];
  // A given root has the links already, unless a mount hides them.
  const links = [
    ...system.flatMap(([path, entry]) => (entry.type === 'link' ? [[path, entry.target] as const] : [])),
    ...tools.links,
  ].filter(([path]) => root === undefined || overlays.some(([folder]) => isWithin(path, folder)));
  const start = mounts.find(({ folder }) => isWithin(cwd, folder));
  // `--die-with-parent` would kill the processes that finish the command's work. The sandbox's first process belongs to the
  // command's tree, and takes all others with it when that is killed.
  const options = [
    ...['--unshare-all', '--cap-drop', 'ALL'],
    ...(root === undefined ? [] : ['--bind', root, '/']),
    ...['--proc', '/proc', '--dev', '/dev', '--ro-bind', '/etc', '/etc'],
    ...(network ? ['--share-net'] : []),
    ...system.flatMap(([path, { type }]) => (type === 'link' ? [] : mountArguments(path, 'shown'))),
    ...[...systemParts, ...names].flatMap((path) => mountArguments(path, 'shown')),
    ...devices.flatMap((path) => ['--dev-bind-try', path, path]),
    ...['--bind', temporary, temporaryPath, '--bind', sharedMemory, '/dev/shm'],
    ...parents.flatMap((path) => mountArguments(path, 'masked-folder')),
    ...overlays.flatMap(([path, mount]) => mountArguments(path, mount)),
    ...links.flatMap(([path, target]) => ['--symlink', target, path]),
    ...overlays.flatMap(([path, mount]) => (mount === 'masked-folder' ? ['--remount-ro', path] : [])),
    ...hiddenPaths.flatMap((path) => mountArguments(path, 'masked-folder')),
    ...[...folders, ...files].flatMap((path) => ['--bind', path, path]),
    ...mounts.flatMap(({ folder, path }) => ['--bind', folder, path]),
    // A write to any of these would succeed, and vanish with the sandbox.
    ...[...hiddenPaths, ...parents, '/dev'].flatMap((path) => ['--remount-ro', path]),
    // Last, because it brings many mounts, and bubblewrap reads the table of all mounts for each one that it makes.
    ...mountArguments('/sys', 'shown'),
    ...(root === undefined ? ['--remount-ro', '/'] : []),
    ...['--chdir', entersFolder ?? (start === undefined ? cwd : join(start.path, relative(start.folder, cwd)))],
  ];
  const { carriers, envArguments } = carryVariables({ ...env, TMPDIR: join(temporaryPath, scratchName) });
  return {
    argv: [...ignoreSigterm, 'bwrap', ...options, '--', ...restoreSigterm, ...envArguments, ...commandForEnv(argv)],
    cwd: '/',
    env: { ...carriers, PATH: ownPath },
  };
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
  return { carriers, envArguments: ['-S', [...removals, '--', ...assignments, 'PWD=${PWD}'].join(' ')] };
}

function mountArguments(path: string, mount: Mount): readonly string[] {
  if (mount === 'shown') return ['--ro-bind-try', path, path];
  return mount === 'masked-folder' ? ['--tmpfs', path] : ['--ro-bind', '/dev/null', path];
}

/** Cached between self-tests. */
let systemEntries: ReadonlyMap<string, FixedEntry> | null = null;

/** Most systems have `/bin` and others as links into `/usr`, and a link costs much less than a mount. */
const findSystemEntries = (): ReadonlyMap<string, FixedEntry> =>
  new Map(
    systemFolders.flatMap((path) => {
      const real = realPathOr(path);
      const isLink = real !== path && real.startsWith('/usr/');
      return isLink ? [[path, { type: 'link', target: relative('/', real) }] as const] : mountPointFor(path);
    }),
  );

function mountPointFor(path: string): readonly (readonly [string, FixedEntry])[] {
  try {
    return [[path, { type: statSync(path).isDirectory() ? 'folder' : 'file' }]];
  } catch {
    return [];
  }
}

/** Synchronous, because it runs for each task, which keeps its slot meanwhile. */
function realPathOr(path: string): string {
  try {
    return realpathSync.native(path);
  } catch {
    return path;
  }
}

const isSystemPath = (path: string): boolean => ['/etc', ...systemFolders].some((folder) => isWithin(path, folder));

let lastTools: Promise<SandboxToolMounts> | null = null;

/** Uses only the node's own PATH. With the job's PATH, the submitter could choose what the sandbox exposes. */
async function homeTools(): Promise<SandboxToolMounts> {
  const last = lastTools;
  if (last !== null && (await (await last).isStale()) && lastTools === last) lastTools = null;
  const folders = (process.env['PATH'] ?? '').split(delimiter).filter((path) => isAbsolute(path));
  const owner = thisOwner();
  lastTools ??= SandboxToolMounts.find({
    home: owner.home,
    folders,
    parts: toolPaths(owner),
    isOfSystem: isSystemPath,
  });
  return lastTools;
}

interface Secret {
  readonly path: string;
  readonly isFolder: boolean;
}

/** Cached between self-tests, because the scan takes a few milliseconds. */
let secrets: Promise<readonly Secret[]> | null = null;

/** The paths that ordinary users cannot read. When the node runs as root, the sandbox must mask them itself. */
const rootOnlyPaths = (): Promise<readonly Secret[]> =>
  (secrets ??=
    process.getuid?.() === 0
      ? Promise.all(['/etc', '/opt'].map(findUnreadablePaths)).then((found) => found.flat())
      : Promise.resolve([]));

async function findUnreadablePaths(folder: string): Promise<readonly Secret[]> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  const found = entries.map(async (entry): Promise<readonly Secret[]> => {
    const path = join(folder, entry.name);
    const isFolder = entry.isDirectory();
    if (!isFolder && !entry.isFile()) return [];
    const { mode } = await lstat(path);
    if ((mode & 0o004) === 0) return [{ path, isFolder }];
    return isFolder ? findUnreadablePaths(path) : [];
  });
  return (await Promise.all(found)).flat();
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
