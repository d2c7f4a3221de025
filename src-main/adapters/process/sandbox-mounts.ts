/** Decides which files a sandbox has, and writes that as options of bubblewrap. */
import { readdirSync, realpathSync, statSync } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { delimiter, isAbsolute, join, relative } from 'node:path';
import { thisOwner, toolPaths } from '../../os/installed-tools.ts';
import type { FixedEntry } from '../../ports/file-view.ts';
import type { ProcessRequest } from '../../ports/process-runner.ts';
import { temporaryPathIn, type SandboxPaths } from '../../ports/sandbox.ts';
import { freePathsAmong, parentsInScratch } from './sandbox-paths.ts';
import { SandboxToolMounts, isWithin, type Mount } from './sandbox-tool-mounts.ts';

/** The system folders visible in the sandbox. Users' files, other disks and service sockets are left out. */
const systemFolders = ['/usr', '/bin', '/sbin', '/lib', '/lib32', '/lib64', '/libx32', '/opt', '/nix', '/gnu', '/snap'];
const systemParts = ['/var/cache/fontconfig', '/var/lib/ghostscript', '/var/lib/texmf'];
const resolverFile = '/etc/resolv.conf';
/** GPU device nodes, which bubblewrap's minimal `/dev` lacks. */
const gpuDevices = /^(dri|kfd|nvidia.*)$/;

/** The file that `/etc/resolv.conf` is, or leads to. */
export const resolverPath = (): string => realPathOr(resolverFile);

/** Makes the next sandbox look at the system and the tools again. */
export function forgetMounts(): void {
  secrets = null;
  systemEntries = null;
  lastTools = null;
}

export async function freePaths(wanted: readonly string[], reserved: readonly string[]): Promise<readonly string[]> {
  const { mounts, links } = await homeTools();
  const real = [...reserved, resolverFile].map(realPathOr);
  const system = ['/proc', '/sys', '/dev', '/etc', ...systemFolders, ...systemParts];
  return freePathsAmong(wanted, [...system, ...reserved, ...real, ...[...mounts, ...links].map(([path]) => path)]);
}

export async function mountPoints(): Promise<ReadonlyMap<string, FixedEntry>> {
  const tools = await homeTools();
  const own = ['/proc', '/dev', '/sys', '/etc', temporaryPathIn({ root: '/' })];
  const paths = [...own, ...systemParts, resolverPath(), ...tools.mounts.map(([path]) => path)];
  const links = tools.links.map(([path, target]) => [path, { type: 'link', target }] as const);
  return new Map([...(systemEntries ??= findSystemEntries()), ...paths.flatMap(mountPointFor), ...links]);
}

interface NameLookup {
  /** Whether the owner allows the network. */
  readonly network: boolean;
  /** The options that mount a file at `resolverPath`. */
  readonly resolver: readonly string[];
}

/** All options that mount something, in the order that they need. */
export async function mountOptions(
  { cwd, folders = [cwd], mounts = [], root }: Pick<ProcessRequest, 'cwd' | 'folders' | 'mounts' | 'root'>,
  { temporary, sharedMemory, files, hidden }: SandboxPaths,
  { resolver }: NameLookup,
): Promise<readonly string[]> {
  const tools = await homeTools();
  const devices = readdirSync('/dev')
    .filter((name) => gpuDevices.test(name))
    .map((name) => `/dev/${name}`);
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
  return [
    ...(root === undefined ? [] : ['--bind', root, '/']),
    ...['--proc', '/proc', '--dev', '/dev', '--ro-bind', '/etc', '/etc'],
    ...system.flatMap(([path, { type }]) => (type === 'link' ? [] : mountArguments(path, 'shown'))),
    ...systemParts.flatMap((path) => mountArguments(path, 'shown')),
    ...resolver,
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
  ];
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
