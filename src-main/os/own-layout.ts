/**
 * How to recognise the folders and files that Skein creates, in this release and all earlier ones. A home may be a folder
 * that also has the user's files, even inside `mail` or `content`, so such a name alone proves nothing.
 */
import { closeSync, existsSync, lstatSync, openSync, readdirSync, readSync, statSync, type Stats } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';

export interface Layout {
  readonly name: RegExp;
  /** For a folder: the entries that are Skein's. Absent for a file. */
  readonly entries?: readonly Layout[] | 'all';
  /** Looks at the contents, for a name that a person might choose too. */
  readonly confirm?: ((path: string) => boolean) | undefined;
}

const whole = (name: RegExp, suffix = ''): RegExp => new RegExp(`^(${name.source})${suffix}$`);
const file = (name: RegExp, confirm?: Layout['confirm']): Layout => ({ name: whole(name), confirm });
const folder = (name: RegExp, entries: NonNullable<Layout['entries']>, confirm?: Layout['confirm']): Layout => ({
  name: whole(name),
  entries,
  confirm,
});
/** A file that is replaced atomically, and the temporary file that a crash may leave. */
const record = (name: RegExp, confirm?: Layout['confirm']): Layout[] => [
  file(name, confirm),
  { name: whole(name, String.raw`\.[0-9a-f]{12}\.new`) },
];

export function readHead(path: string): string {
  const descriptor = openSync(path, 'r');
  const head = Buffer.alloc(4_096);
  try {
    return head.toString('latin1', 0, readSync(descriptor, head));
  } finally {
    closeSync(descriptor);
  }
}

const contains = (pattern: RegExp) => (path: string) => pattern.test(readHead(path));

/** What Skein itself puts into an attempt's folder. */
export const attemptEntry =
  /^(work|tmp|var-tmp|skein-view-[0-9a-f]{16}|checkpoint|evidence|progress|sandbox-status|stdin|std(out|err)([.-].+)?|(dropped|left)\.json(\..+)?|\.DS_Store)$/;
/** Marks an attempt's folder in which the task has left other things. */
export const attemptMarker = '.skein-attempt';

/** Its name could be a date or a version. */
function isAttemptFolder(path: string): boolean {
  const names = readdirSync(path);
  if (names.includes(attemptMarker)) return true;
  // Skein 0.1 did not make it private, but always created both files.
  const isPlausible =
    isPrivateIn(join(path, '..', '..'), lstatSync(path)) || (names.includes('stdout') && names.includes('stderr'));
  return isPlausible && names.every((name) => attemptEntry.test(name));
}

/** Stands for every entry of a folder that is Skein's as a whole. */
export const anything: Layout = { name: /^/, entries: 'all' };

const temporary = folder(/skein-[a-z]+-[0-9a-f]{16}/, 'all');
const workspace = folder(/[0-9a-f]{20}-\d+/, 'all');
const journal = [
  file(/journal-\d{8}-\d{8}\.seg(\.new)?/),
  // Not opened: closing a file releases this process's POSIX locks on it.
  file(/lock/, (path) => lstatSync(path).size === 0),
  file(/lock\.holder/),
];
const blob = file(/[0-9a-f]{64}(\.pieces)?/);
export const incomingBlob = file(/([0-9a-f]{24}|[0-9a-f]{64})(\.(part|leaving|own|pieces))*/);

/** The folders in a home that belong to a membership. */
const swarmFolders = {
  journal,
  suspect: [folder(/\d+/, journal)],
  attempts: [
    folder(/[1-9]\d*\.(0|[1-9]\d*)\.[1-9]\d*(\.gone)*/, 'all', isAttemptFolder),
    ...record(/\d+\.\d+\.deleted\.json/),
  ],
  tails: [
    folder(/\d+/, [file(/stdin/), ...record(/(from-\d+|\d+\.\d+)\.json/), folder(/\d+\.\d+\.\d+(\.part)?/, 'all')]),
  ],
  submissions: record(/[0-9a-f]{64}(\.(asked|sources|parts|served))?/),
  'shared-books': [folder(/12D3KooW\w{44}(\.damaged)?/, journal)],
  book: journal,
  'book.damaged': journal,
  mail: journal,
  pieces: [temporary],
  sending: [
    ...record(/parcels\.json/, contains(/^\{"next":/)),
    folder(/uploads/, [folder(/[0-9a-fA-F-]{36}/, 'all')]),
    folder(/for-jobs/, [folder(/[0-9a-fA-F]{8}/, 'all')]),
  ],
  plans: [
    ...record(/\d+\.json/, contains(/^\{("plans":\[\{)?"(shown|submission)":\{/)),
    ...record(/last-number/, contains(/^9\d{8}\n$/)),
  ],
  hooks: record(/[0-9a-f-]{36}/),
  copies: record(/[0-9a-f]{64}\.[0-9a-fA-F-]{36}/),
  held: record(/\d+\.\d+(\.[0-9a-f]{64})?/, contains(/^\{"/)),
  'kept-results': record(/\d+\.\d+\.\d+\.\d+/, contains(/^\{"/)),
};

/** The name that a folder of the home gets if the user has taken its usual one. */
export const alternativeName = (name: string): string => `skein-${name}`;

const inHome = (folders: Readonly<Record<string, readonly Layout[]>>): Layout[] =>
  Object.entries(folders).map(([name, entries]) => folder(new RegExp(`${name}|${alternativeName(name)}`), entries));

const homeFolders = inHome({
  ...swarmFolders,
  content: [folder(/[0-9a-f]{2}/, [blob]), folder(/incoming/, [incomingBlob])],
  workspaces: [workspace],
  // The membership may be all that an archive has.
  left: [folder(/\d+/, [...inHome(swarmFolders), file(/swarm\.json/, contains(/"genesis":/))])],
});

/** Folders whose name identifies them wherever they are. */
const anywhere = [
  temporary,
  folder(/\.skein-(downloads|moved|undelivered)/, 'all'),
  folder(/\.skein-cancel/, [file(/\d+/)]),
  folder(/\.skein-fences/, [file(/\d+-[0-9a-f]{16}/)]),
  folder(/\.skein-copied-mail/, record(/\d+\.json/)),
  folder(/\.skein-followed/, record(/[0-9a-f]{32}/)),
  folder(/\.skein-ledger/, record(/(folder|command|recent|disk)-[0-9a-f]{32}/)),
  folder(/\.skein-undo/, [
    file(/\d+-[0-9a-f]{12}/),
    folder(/\d+-[0-9a-f]{12}\.copies/, 'all'),
    ...record(/\d+-[0-9a-f]{12}\.parked/),
  ]),
  // A transfer that is arriving in the downloads folder, and pieces that are joined in a result folder.
  folder(/\.skein-([0-9a-fA-F-]{36}|job-\d+\.\d+-[0-9a-f]{8})/, 'all'),
  // The desktop app's permanent copy of the node, and the workspaces in the user's cache.
  folder(/skein-runtime(\.new)?/, 'all'),
  folder(/workspaces-[0-9a-f]{12}/, [workspace]),
  // The mount points of views.
  folder(/skein-views-\d+-[0-9a-f]{12}/, [folder(/[0-9a-f]{8}/, [])]),
];

/** Whether a node has run on this folder. A backup may have left out the lock. */
export const isHome = (path: string): boolean =>
  existsSync(join(path, 'state.lock.holder')) || isMachineKey(join(path, 'identity.key'));

/** An Ed25519 private key in libp2p's format. */
export function isMachineKey(path: string): boolean {
  try {
    return statSync(path).isFile() && readHead(path).startsWith('\x08\x01\x12\x40');
  } catch {
    return false;
  }
}

/** Skein creates everything in a home for this user alone. A copy or a file system that loses modes opens the key as well. */
export function isPrivateIn(home: string, { mode }: Stats): boolean {
  const key = statSync(join(home, 'identity.key'), { throwIfNoEntry: false });
  return process.platform === 'win32' || (mode & 0o066 & ~(key?.mode ?? 0)) === 0;
}

const nodeOutput =
  /^(skein:|skein is ready|\{"v":1,"kind":"Ready"|\{"level":\d+,"time":"[^"]+","pid":\d+,"(?!hostname))/m;

/** The files of a running node, and how each begins unless it is empty. The one by which a home is known comes last. */
export const runtimeFiles: ReadonlyMap<string, RegExp> = new Map([
  ['node.log', nodeOutput],
  ['node.lock', /^\d+ \w+\n$/],
  ['control.sock', /^$/],
  ['control.lock', /^$/],
  ['state.lock', /^$/],
  ['state.lock.holder', /^\d+\n$/],
]);

export const layoutOfEntry = ({ entries }: Pick<Layout, 'entries'>, name: string): Layout | undefined =>
  entries === 'all' ? anything : entries?.find((each) => each.name.test(name));

export interface Located {
  readonly path: string;
  readonly layout: Layout;
}

/**
 * The steps from the nearest folder that is recognisably Skein's down to `path`, both included. Null if the names do not
 * lead there.
 */
export function locate(path: string): readonly Located[] | null {
  const names: string[] = [];
  for (let top = resolve(path); dirname(top) !== top; top = dirname(top)) {
    names.unshift(basename(top));
    const named = follow(dirname(top), anywhere, names);
    if (named !== null) return named;
    const inside = follow(dirname(top), homeFolders, names);
    if (inside !== null && isHome(dirname(top))) return inside;
  }
  return null;
}

/** The layout of a folder that is directly in a home. */
export const layoutInHome = (name: string): Layout | undefined =>
  layoutOfEntry({ entries: [...homeFolders, ...anywhere] }, name);

function follow(parent: string, entries: readonly Layout[], names: readonly string[]): Located[] | null {
  const steps: Located[] = [];
  for (const name of names) {
    const layout = layoutOfEntry(steps.at(-1)?.layout ?? { entries }, name);
    if (layout === undefined) return null;
    steps.push({ path: join(steps.at(-1)?.path ?? parent, name), layout });
  }
  return steps;
}
