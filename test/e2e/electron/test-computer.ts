import { execFile } from 'node:child_process';
import { cp, mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { buildDesktop } from '../../../scripts/build/build-desktop.ts';
import { stageHeadless } from '../../../scripts/package/package-headless.ts';
import { StandInApp } from './stand-in-app.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url)).replace(/\/$/, '');
export const onLoopback = ['--listen', '127.0.0.1', '--no-mdns'];

/** Builds the app and lays it out as an installer does, but without an archive. Returns the folder. */
export async function installApp(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'Skein app-'));
  const shell = join(folder, 'resources', 'app');
  const headless = join(folder, 'resources', 'skein');
  for (const path of ['package.json', 'assets/tray', 'assets/icons'])
    await cp(join(root, path), join(shell, path), { recursive: true });
  await stageHeadless(headless);
  // Not built into the checkout, where test files that run side by side would disturb each other.
  await buildDesktop(join(headless, 'lib', 'out'));
  await mkdir(join(shell, 'out'));
  await rename(join(headless, 'lib', 'out', 'main'), join(shell, 'out', 'main'));
  await writeFile(join(folder, 'skein-desktop'), 'not a program');
  return folder;
}

/** A user's account on a computer with the app installed. Its PATH is as bare as that of an app started from the Dock. */
export class Computer {
  readonly folder: string;
  readonly home: string;
  readonly #installation: string;
  readonly #apps: StandInApp[] = [];
  readonly #homes = new Set<string>();

  private constructor(installation: string, folder: string) {
    this.#installation = installation;
    this.folder = folder;
    this.home = join(folder, '.local', 'share', 'skein');
  }

  static async create(installation: string): Promise<Computer> {
    const computer = new Computer(installation, await mkdtemp(join(tmpdir(), 'skein-user-')));
    await mkdir(join(computer.folder, '.local', 'share'), { recursive: true });
    return computer;
  }

  get #environment(): NodeJS.ProcessEnv {
    const { folder } = this;
    return { PATH: '/usr/bin:/bin', SHELL: '/bin/sh', HOME: folder, XDG_DATA_HOME: join(folder, '.local', 'share') };
  }

  async open(platform: NodeJS.Platform, args: readonly string[] = [], idleSeconds = 600): Promise<StandInApp> {
    const env = {
      ...this.#environment,
      STAND_IN_APP: join(this.#installation, 'resources', 'app'),
      STAND_IN_EXECUTABLE: join(this.#installation, 'skein-desktop'),
      STAND_IN_PLATFORM: platform,
      STAND_IN_IDLE_SECONDS: String(idleSeconds),
    };
    const app = new StandInApp([...onLoopback, ...args], env, this.folder);
    this.#apps.push(app);
    await app.started();
    return app;
  }

  /** Runs the bundled CLI on the default home and returns its output. */
  skein(...args: readonly string[]): Promise<string> {
    return this.skeinAt(this.home, ...args);
  }

  /** Runs the bundled CLI on `home`. `dispose` stops the nodes of all homes used here. */
  async skeinAt(home: string, ...args: readonly string[]): Promise<string> {
    this.#homes.add(home);
    const launcher = join(this.#installation, 'resources', 'skein', 'skein');
    const options = { env: this.#environment, cwd: this.folder, timeout: 60_000 };
    const running = promisify(execFile)(launcher, ['--home', home, ...args], options);
    running.child.stdin?.end();
    return (await running).stdout;
  }

  /** Null while no node runs on the home. */
  async nodePid(home = this.home): Promise<number | null> {
    const status = await this.skeinAt(home, 'daemon', 'status', '--json').catch(() => 'null');
    return (JSON.parse(status) as { pid: number } | null)?.pid ?? null;
  }

  async dispose(): Promise<void> {
    await Promise.all(this.#apps.map((app) => app.close()));
    await Promise.allSettled([this.home, ...this.#homes].map((home) => this.skeinAt(home, 'daemon', 'stop')));
    await rm(this.folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 100 });
  }
}
