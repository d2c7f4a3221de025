/** Decides which files a sandbox has, and writes that as options of bubblewrap. */
import { existsSync, lstatSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { delimiter, isAbsolute, join, relative } from 'node:path';
import { thisOwner, toolPaths } from '../../os/installed-tools.ts';
import { readKernelFile } from '../../os/kernel-files.ts';
import type { FixedEntry } from '../../ports/file-view.ts';
import type { ProcessRequest } from '../../ports/process-runner.ts';
import { temporaryPathIn, type SandboxPaths } from '../../ports/sandbox.ts';
import { freePathsAmong, parentsInScratch } from './sandbox-paths.ts';
import { Surveyor, type Survey } from './sandbox-survey.ts';
import { SandboxToolMounts, isWithin, type Mount } from './sandbox-tool-mounts.ts';

/** The system folders visible in the sandbox. Users' files, other disks and service sockets are left out. */
const systemFolders = ['/usr', '/bin', '/sbin', '/lib', '/lib32', '/lib64', '/libx32', '/opt', '/nix', '/gnu', '/snap'];
/** These hold only packages, which are public, and they are huge. */
const packageStores = ['/nix', '/gnu', '/snap'];
const systemParts = ['/var/cache/fontconfig', '/var/lib/ghostscript', '/var/lib/texmf'];
const resolverFile = '/etc/resolv.conf';
/** GPU device nodes, which bubblewrap's minimal `/dev` lacks. `dxg` is that of WSL 2. */
const gpuDevices = /^(dri|dxg|kfd|nvidia.*)$/;

/** The file that `/etc/resolv.conf` is, or leads to. */
export const resolverPath = (): string => realPathOr(resolverFile);

/** Makes the next sandbox look at the system and the tools again. */
export function forgetMounts(): void {
  systemEntries = null;
  lastTools = null;
}

const surveyor = new Surveyor();

const survey = (tools: SandboxToolMounts): Promise<Survey> => surveyor.survey(scannedFolders(), tools);

/** A failure shows when a task needs the scan. */
export const prepareMounts = (): void =>
  void homeTools()
    .then(survey)
    .catch(() => undefined);

/** Only a task's sandbox must have current masks. A submission waits for the inspection of its program, which must not take a scan. */
async function surveyFor(ownUse: SandboxPaths['ownUse'], tools: SandboxToolMounts): Promise<Survey> {
  if (ownUse === 'self-test') return { data: [], masks: [] };
  return ownUse === 'inspection' ? surveyor.latest(scannedFolders(), tools) : survey(tools);
}

function scannedFolders(): readonly string[] {
  const mounted = [...(systemEntries ??= findSystemEntries())].filter(([, { type }]) => type !== 'link');
  return ['/etc', ...mounted.map(([path]) => path).filter((path) => !packageStores.includes(path)), ...systemParts];
}

/** The sockets of the services that resolve names such as `printer.local`, if this system asks them. */
function nameSockets(): readonly string[] {
  const [hosts = ''] = /^hosts:[^#\n]*/m.exec(readKernelFile('/etc/nsswitch.conf')) ?? [];
  return [
    ...(hosts.includes('mdns') ? ['/run/avahi-daemon/socket'] : []),
    ...(/\bresolve\b/.test(hosts) ? ['/run/systemd/resolve/io.systemd.Resolve'] : []),
  ].filter((path) => existsSync(path));
}

/** Some builds of nss-mdns look for their socket in `/var/run`. */
const linksTo = (sockets: readonly string[]) =>
  sockets.map((path) => [join('/var', path), relative(join('/var', path, '..'), path)] as const);

export async function freePaths(wanted: readonly string[], reserved: readonly string[]): Promise<readonly string[]> {
  const tools = await homeTools();
  const { mounts, links } = tools;
  const { data } = await survey(tools);
  const sockets = nameSockets();
  const real = [...reserved, resolverFile].map(realPathOr);
  const system = ['/proc', '/sys', '/dev', '/etc', ...systemFolders, ...systemParts, ...data, ...sockets];
  return freePathsAmong(wanted, [
    ...system,
    ...reserved,
    ...real,
    ...[...mounts, ...links, ...linksTo(sockets)].map(([path]) => path),
  ]);
}

export async function mountPoints(): Promise<ReadonlyMap<string, FixedEntry>> {
  const tools = await homeTools();
  const own = ['/proc', '/dev', '/sys', '/etc', temporaryPathIn({ root: '/' })];
  const { data } = await survey(tools);
  const sockets = nameSockets();
  const paths = [...own, ...systemParts, ...data, ...sockets, resolverPath(), ...tools.mounts.map(([path]) => path)];
  const links = [...tools.links, ...linksTo(sockets)].map(
    ([path, target]) => [path, { type: 'link', target }] as const,
  );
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
  { temporary, varTemporary, sharedMemory, files, hidden, ownUse }: SandboxPaths,
  { network, resolver }: NameLookup,
): Promise<readonly string[]> {
  const tools = await homeTools();
  const devices = readdirSync('/dev')
    .filter((name) => gpuDevices.test(name))
    .map((name) => `/dev/${name}`);
  const { data, masks } = await surveyFor(ownUse, tools);
  const hiddenPaths = [...new Set([realpathSync.native(hidden), hidden])];
  const covering = [...hiddenPaths, ...folders, ...mounts.map(({ path }) => path)];
  const masked = masks.filter((path) => !isInAny(path, covering)).flatMap(maskFor);
  const maskedPaths = masked.map(([path]) => path);
  const overlays = [...tools.mounts.filter(([path]) => !isInAny(path, maskedPaths)), ...masked];
  const readOnly = overlays.flatMap(([path, mount]) =>
    mount === 'masked-folder' && !isInAny(path, covering) ? [path] : [],
  );
  const sockets = network ? nameSockets() : [];
  const parents = root === undefined ? parentsInScratch(mounts.map(({ path }) => path)) : [];
  const temporaryPath = temporaryPathIn({ root });
  const system = [...(systemEntries ??= findSystemEntries())];
  // A given root has the links already, unless a mount hides them.
  const links = [
    ...system.flatMap(([path, entry]) => (entry.type === 'link' ? [[path, entry.target] as const] : [])),
    ...tools.links.filter(([path]) => !isInAny(path, maskedPaths)),
    ...linksTo(sockets),
  ].filter(([path]) => root === undefined || overlays.some(([folder]) => isWithin(path, folder)));
  return [
    ...(root === undefined ? [] : ['--bind', root, '/']),
    ...['--proc', '/proc', '--dev', '/dev', '--ro-bind', '/etc', '/etc'],
    ...system.flatMap(([path, { type }]) => (type === 'link' ? [] : mountArguments(path, 'shown'))),
    ...[...systemParts, ...data, ...sockets].flatMap((path) => mountArguments(path, 'shown')),
    ...resolver,
    ...devices.flatMap((path) => ['--dev-bind-try', path, path]),
    ...['--bind', temporary, temporaryPath, '--bind', sharedMemory, '/dev/shm'],
    ...(varTemporary === undefined ? [] : ['--bind', varTemporary, '/var/tmp']),
    ...parents.flatMap((path) => mountArguments(path, 'masked-folder')),
    ...overlays.flatMap(([path, mount]) => mountArguments(path, mount)),
    ...links.flatMap(([path, target]) => ['--symlink', target, path]),
    ...hiddenPaths.flatMap((path) => mountArguments(path, 'masked-folder')),
    ...[...folders, ...files].flatMap((path) => ['--bind', path, path]),
    ...mounts.flatMap(({ folder, path }) => ['--bind', folder, path]),
    // A write to any of these would succeed, and vanish with the sandbox.
    ...[...readOnly, ...hiddenPaths, ...parents, '/dev'].flatMap((path) => ['--remount-ro', path]),
    // Last, because it brings many mounts, and bubblewrap reads the table of all mounts for each one that it makes.
    ...mountArguments('/sys', 'shown'),
    ...(root === undefined ? ['--remount-ro', '/'] : []),
  ];
}

const isInAny = (path: string, folders: readonly string[]): boolean => folders.some((folder) => isWithin(path, folder));

/** Nothing for a path that has vanished since the scan, on which bubblewrap would fail. */
function maskFor(path: string): readonly (readonly [string, Mount])[] {
  try {
    const found = scannedFolders().includes(path) ? statSync(path) : lstatSync(path);
    return found.isSymbolicLink() ? [] : [[path, found.isDirectory() ? 'masked-folder' : 'masked-file']];
  } catch (error) {
    if (['ENOENT', 'ENOTDIR', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) return [];
    throw error;
  }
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
  if (last !== null && (await last).isStale() && lastTools === last) lastTools = null;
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
