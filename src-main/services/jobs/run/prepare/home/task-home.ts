import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join, posix } from 'node:path';
import { ok, type Result } from '../../../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../../../shared/domain/ids.ts';
import { toolSettings, toolVariables, type Owner } from '../../../../../os/installed-tools.ts';
import { makeTemporaryFolder, removeTree } from '../../../../../os/own-folders.ts';
import type {
  HomeUse,
  ProcessExit,
  ProcessRequest,
  ProcessRunner,
  RunningProcess,
} from '../../../../../ports/process-runner.ts';
import { succeeds } from '../../../../common/succeeds.ts';
import { createFolderInside } from '../../../../files/task-folders/paths-inside.ts';
import type { WorkspaceLease, Workspaces } from '../../../../files/workspaces/workspaces.ts';
import type { Variables } from '../../attempt/attempt-context.ts';
import { baseEnvironment } from '../../attempt/task-environment.ts';
import { HomeFolder, homeVariables, initialCaches } from './home-folder.ts';
import { ownersTmp } from '../../attempt/stray-files.ts';
import { startWithTemporaryFolders } from '../../attempt/temporary-folders.ts';

export const accountsFile = '/etc/passwd';

/** A runner that is told which home a process has, unless that is the real one. */
export interface HomeRunner {
  start(request: ProcessRequest, home?: HomeUse): Promise<Result<RunningProcess>>;
}

/** The homes in which a process is running. */
const busyHomes = new Set<string>();

interface TaskHomeOptions {
  readonly workspaces: Pick<Workspaces, 'lease'>;
  readonly submitter: NodeId;
  readonly isConfined: boolean;
  readonly owner: Owner;
}

/**
 * One attempt's use of the home that this machine keeps for another member. It is a workspace, and so is measured, evicted and
 * deleted with the others.
 */
export class TaskHome implements Disposable {
  readonly #options: TaskHomeOptions;
  readonly #lease: WorkspaceLease;
  readonly #directory: string;
  readonly #caches: string;
  readonly #trash: string;
  readonly #accounts: string;
  readonly #created: Promise<void>;

  constructor(options: TaskHomeOptions) {
    this.#options = options;
    this.#lease = options.workspaces.lease({ submitter: options.submitter, id: '~', name: '~', sharingKey: '~' });
    this.#directory = this.#lease.workspace.directory;
    this.#caches = join(this.#directory, 'caches');
    this.#trash = join(this.#directory, 'trash');
    this.#accounts = join(this.#directory, 'passwd');
    this.#created = this.#lease.prepare(() => this.#create());
    // The failure is thrown when the home is needed.
    void succeeds(this.#created);
  }

  /** Changes when the home has been evicted, together with whatever a set-up has installed there. */
  async id(): Promise<string> {
    await this.#created;
    return readFile(join(this.#directory, 'id'), 'utf8');
  }

  /** Returns a runner whose processes have this home, and whose exits list the files that they have left there. */
  wrapRunner(homeRunner: HomeRunner): Pick<ProcessRunner, 'start'> {
    return {
      start: async (request) => {
        await this.#created;
        let number = 1;
        while (busyHomes.has(this.#pathOf(number))) number++;
        const home = new HomeFolder(
          this.#pathOf(number),
          { caches: this.#caches, trash: this.#trash },
          this.#options.owner.platform,
        );
        busyHomes.add(home.path);
        let exit: Promise<ProcessExit> | undefined;
        try {
          const { isConfined } = this.#options;
          // A sandbox shows only one of the homes, so the paths that an earlier task has recorded must lead to that one.
          const shownAt = isConfined ? this.#pathOf(1) : home.path;
          const homeUse = { path: home.path, shownAt, caches: this.#caches, startedAt: await home.open(), isConfined };
          const inHome = this.#inHome(request, homeUse);
          const runner = { start: (adapted: ProcessRequest) => homeRunner.start(adapted, homeUse) };
          const started = await (isConfined ? runner.start(inHome) : startWithOwnTmpdir(runner, inHome));
          if (!started.ok) return started;
          exit = started.value.exit
            .then(async (ended) => {
              const leftInHome = await home.close().catch(() => ['']);
              return { ...ended, homeUse, ...(leftInHome.length > 0 && { leftInHome }) };
            })
            .finally(() => busyHomes.delete(home.path));
          return ok({ ...started.value, exit });
        } finally {
          if (exit === undefined) busyHomes.delete(home.path);
        }
      },
    };
  }

  [Symbol.dispose](): void {
    this.#lease.release();
  }

  #pathOf(number: number): string {
    return join(this.#directory, `home-${number}`);
  }

  #inHome(request: ProcessRequest, { path: folder, shownAt: path }: HomeUse): ProcessRequest {
    const { owner, isConfined } = this.#options;
    const variables = { ...toolVariables(owner, this.#caches), ...homeVariables(path, owner.platform) };
    const accounts = isConfined && existsSync(this.#accounts) ? [{ folder: this.#accounts, path: accountsFile }] : [];
    return {
      ...request,
      env: withDefaults(request.env, variables),
      folders: [...(request.folders ?? [request.cwd]), this.#caches],
      mounts: [...(request.mounts ?? []), { folder, path }, ...accounts],
    };
  }

  /** Runs only while the submitter has no process here, which could put a link in the way. */
  async #create(): Promise<void> {
    const { owner } = this.#options;
    await mkdir(this.#caches, { recursive: true, mode: 0o700 });
    await succeeds(writeFile(join(this.#directory, 'id'), randomUUID(), { flag: 'wx' }));
    await succeeds(removeTree(this.#trash));
    for (const path of initialCaches(owner.platform)) await succeeds(createFolderInside(this.#caches, path));
    if (owner.platform === 'linux') await succeeds(this.#writeAccounts());
    for (const [path, text] of toolSettings(owner)) await succeeds(this.#write(path, text));
  }

  /** Java and others ask the system for the user's home, and ignore `HOME`. A sandbox can give them this answer. */
  async #writeAccounts(): Promise<void> {
    const { username, uid, gid, shell } = userInfo();
    const own = [username, 'x', uid, gid, '', this.#pathOf(1), shell].join(':');
    const others = (await readFile(accountsFile, 'utf8'))
      .split('\n')
      .filter((line) => !line.startsWith(`${username}:`));
    await removeTree(this.#accounts);
    await writeFile(this.#accounts, [own, ...others].join('\n'));
  }

  async #write(path: string, text: string): Promise<void> {
    // GnuPG warns if others may read its folder.
    if (path.includes('/')) await createFolderInside(this.#caches, posix.dirname(path), 0o700);
    await removeTree(join(this.#caches, path));
    await writeFile(join(this.#caches, path), text, { flag: 'wx' });
  }
}

/** Sets those of the `variables` that the job has not set itself. */
function withDefaults(env: Variables, variables: Variables): Variables {
  const isLeftToUs = ([name]: readonly [string, string]): boolean => env[name] === baseEnvironment[name];
  return { ...env, ...Object.fromEntries(Object.entries(variables).filter(isLeftToUs)) };
}

/** Gives a process without a sandbox a temporary folder of its own, so that it is certain what it has left there. */
async function startWithOwnTmpdir(
  runner: Pick<ProcessRunner, 'start'>,
  request: ProcessRequest,
): Promise<Result<RunningProcess>> {
  // Programs put sockets there, whose paths would be too long below the usual folder of macOS.
  const parent = process.platform === 'darwin' ? '/private/tmp' : tmpdir();
  const path = await makeTemporaryFolder('task', parent).catch(() => null);
  // Most tasks need no temporary folder, and so still run if the system's is full.
  if (path === null) return runner.start(request);
  const isWindows = process.platform === 'win32';
  // Git's `sh` makes the TMP of its first process the `/tmp` of all that the user runs, so that folder must outlive the task.
  const env = withDefaults(request.env, { TMPDIR: path, ...(isWindows && { TEMP: path, TMP: ownersTmp() }) });
  const place = isWindows ? '%TEMP%' : '$TMPDIR';
  return startWithTemporaryFolders([{ path, place }], () => runner.start({ ...request, env }));
}
