import { existsSync } from 'node:fs';
import { copyFile, readFile, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import { Desktop, type DesktopOptions } from '../../scripts/desktop/desktop.ts';
import { Namespace } from '../../scripts/lan/namespace.ts';
import { InspectedApp } from './inspected-app.ts';
import { RunningApp } from '../../scripts/desktop/running-app.ts';

export const root = join(import.meta.dirname, '../..');
/** The folder that `npm run test:desktop` has packed. */
export const installation = process.env['SKEIN_TEST_APP'] ?? '';
export const packagedExecutable = join(installation, 'skein-desktop');
/** A copy that differs in one fuse: it accepts `--inspect`. */
export const inspectableExecutable = join(installation, 'skein-inspectable');
export const onLoopback = ['--listen', '127.0.0.1', '--no-mdns'];

type Variables = Readonly<Record<string, string>>;

async function provideInspectable(): Promise<void> {
  if (existsSync(inspectableExecutable)) return;
  const { flipFuses, FuseV1Options, FuseVersion } = createRequire(import.meta.resolve('electron-builder'))(
    '@electron/fuses',
  );
  await copyFile(packagedExecutable, inspectableExecutable);
  await flipFuses(inspectableExecutable, {
    version: FuseVersion.V1,
    [FuseV1Options.EnableNodeCliInspectArguments]: true,
  });
}

/** A desktop with the app installed. */
export class Computer {
  readonly desktop: Desktop;
  readonly folder: string;
  /** The default home of Skein. */
  readonly home: string;
  readonly #apps: RunningApp[] = [];

  private constructor(desktop: Desktop) {
    this.desktop = desktop;
    this.folder = desktop.folder;
    this.home = join(desktop.folder, '.local/share/skein');
  }

  /** Without a namespace on a LAN, the computer has only loopback. */
  static async create(name = 'laptop', namespace?: Namespace, options?: DesktopOptions): Promise<Computer> {
    await provideInspectable();
    return new Computer(await Desktop.logIn(name, namespace ?? (await Namespace.create()), options));
  }

  /** Starts the app exactly as it was packed. */
  openPackaged(args: readonly string[] = [], variables: Variables = {}): RunningApp {
    return this.#track(new RunningApp(this.desktop, [packagedExecutable, ...args], variables));
  }

  /** Starts the app with the probe in its main process. */
  open(
    args: readonly string[] = [],
    variables: Variables = {},
    command = [inspectableExecutable],
  ): Promise<InspectedApp> {
    const argv = [...command, '--inspect-brk=0', ...onLoopback, ...args];
    return this.#track(new InspectedApp(this.desktop, argv, variables)).resume();
  }

  /** Starts an instance that passes its request to the one from `open`, and returns its exit code. */
  launchAgain(args: readonly string[] = [], variables: Variables = {}): Promise<number | string> {
    return this.#track(new RunningApp(this.desktop, [inspectableExecutable, ...args], variables)).ended();
  }

  /** Runs the bundled command line, and returns its output. */
  skein(...args: readonly string[]): Promise<string> {
    return this.desktop.run(join(installation, 'resources/skein/skein'), ...args);
  }

  /** Starts a node without the app, as the only member of a swarm. */
  async startSwarm(...flags: readonly string[]): Promise<void> {
    await this.skein('daemon', 'start', ...onLoopback, ...flags);
    await this.skein('init', 'flock');
  }

  /** Starts a second node, named “desk”, and returns its command line. */
  async startDesk(): Promise<Computer['skein']> {
    const desk = (...args: readonly string[]) => this.skein('--home', 'desk', ...args);
    await desk('daemon', 'start', '--name', 'desk', ...onLoopback);
    return desk;
  }

  /** Null while no node runs on the home. */
  async nodePid(home = this.home): Promise<number | null> {
    const status = await this.skein('--home', home, 'daemon', 'status', '--json').catch(() => 'null');
    return (JSON.parse(status) as { pid: number } | null)?.pid ?? null;
  }

  read(path: string): Promise<string> {
    return readFile(join(this.folder, path), 'utf8').catch(() => '');
  }

  /** After a failed test, saves the screen and the logs in `test-results/desktop`. */
  async saveIfFailed({ name, result }: TestContext['task']): Promise<void> {
    if (result?.state !== 'fail') return;
    const stem = join(
      root,
      'test-results/desktop',
      `${name.replaceAll(/\W+/g, '-').slice(0, 60)}-${this.desktop.name}`,
    );
    await this.desktop.screenshot(`${stem}.png`);
    await writeFile(`${stem}.log`, [
      ...this.#apps.map(({ output }) => output),
      await this.read('.local/share/skein/node.log'),
    ]);
  }

  dispose(): Promise<void> {
    return this.desktop.dispose();
  }

  #track<App extends RunningApp>(app: App): App {
    this.#apps.push(app);
    return app;
  }
}
