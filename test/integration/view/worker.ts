import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { createViewDriver } from '../../../src-main/compose/view-driver.ts';
import { listMounts } from '../../../src-main/os/mount-points.ts';
import { makeTemporaryFolder, removeTree } from '../../../src-main/os/own-folders.ts';
import type { FileView, ViewDriver, ViewRequest } from '../../../src-main/ports/file-view.ts';
import { FolderSource } from './folder-source.ts';

export interface Ended {
  /** The exit code or the signal. */
  readonly status: number | string;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Task {
  readonly process: ChildProcess;
  readonly ended: Promise<Ended>;
}

/** Starts a process in a session of its own, as the node does. */
export function startProcess([program = '', ...args]: readonly string[], env: FileView['env'] = {}): Task {
  const child = spawn(program, args, {
    detached: true,
    cwd: '/',
    env: { PATH: process.env['PATH'], LC_ALL: 'C', ...env },
  });
  const printed = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const)
    child[name].setEncoding('latin1').on('data', (text: string) => (printed[name] += text));
  const ended = once(child, 'close').then(([code, signal]) => ({ status: (code ?? signal) as number, ...printed }));
  return { process: child, ended };
}

/** The shell changes the folder by itself, since this process must not touch a view. */
export const shellIn = (folder: string, script: string): string[] => [
  'bash',
  '--norc',
  '-c',
  `cd "$0" || exit 125\n${script}`,
  folder,
];

export async function runIn(folder: string, script: string): Promise<string> {
  const { status, stdout, stderr } = await startProcess(shellIn(folder, `set -e\n${script}`)).ended;
  if (status !== 0) throw new Error(`${script}: ${status} ${stderr}`);
  return stdout;
}

/** The folders of one attempt and its submitter. */
export interface Scene {
  readonly folder: string;
  readonly submitter: string;
  readonly backing: string;
  readonly scratch: string;
  readonly source: FolderSource;
}

export interface Attempt extends Scene {
  readonly view: FileView;
  readonly start: (script: string) => Task;
  readonly run: (script: string) => Promise<Ended>;
}

/** A view driver with its mount in a temporary folder. */
export class Worker implements AsyncDisposable {
  readonly folder: string;
  readonly mountPoint: string;
  readonly driver: ViewDriver;
  #scenes = 0;

  static async start(): Promise<Worker> {
    return new Worker(await makeTemporaryFolder('view'));
  }

  constructor(folder: string) {
    this.folder = folder;
    this.mountPoint = join(folder, 'the mount');
    this.driver = createViewDriver(this.mountPoint);
  }

  get mounts(): number {
    return listMounts()?.filter(({ path }) => path === this.mountPoint).length ?? 0;
  }

  /** This process must have only one server. */
  get serverPid(): number {
    const children = readFileSync(`/proc/self/task/${process.pid}/children`, 'latin1').match(/\d+/g) ?? [];
    const [pid, ...others] = children.filter((each) => readFileSync(`/proc/${each}/comm`, 'latin1') === 'skein-view\n');
    if (pid === undefined || others.length > 0) throw new Error('there is not exactly one server');
    return Number(pid);
  }

  newScene(submitter?: string): Scene {
    const folder = join(this.folder, String(++this.#scenes));
    const make = (name: string): string => {
      mkdirSync(join(folder, name), { recursive: true });
      return join(folder, name);
    };
    const served = submitter ?? make('submitter');
    return {
      folder,
      submitter: served,
      backing: make('backing'),
      scratch: make('scratch'),
      source: new FolderSource(served),
    };
  }

  async open(scene: Scene, originals: ViewRequest['originals'] = new Map()): Promise<Attempt> {
    const { source, backing, scratch } = scene;
    const view = unwrapResult(await this.driver.open({ source, backing, scratch, originals }));
    const start = (script: string): Task => startProcess(shellIn(view.path, script), view.env);
    return { ...scene, view, start, run: (script) => start(script).ended };
  }

  /** Opens a view of a folder that `script` has filled. */
  async viewOf(script: string): Promise<Attempt> {
    const scene = this.newScene();
    await runIn(scene.submitter, script);
    return this.open(scene);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.driver.stop();
    if (this.mounts > 0) throw new Error(`${this.mountPoint} is still mounted`);
    await removeTree(this.folder);
  }
}
