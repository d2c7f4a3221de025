import { execFile, execFileSync, spawn, spawnSync, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { Namespace } from '../lan/namespace.ts';
import { until } from '../swarm/node-process.ts';
import { installPackages, mayInstallPackages } from '../tools/system-tools.ts';

const packages = [
  ...['xvfb', 'xfwm4', 'xfce4-panel', 'xfce4-notifyd', 'thunar', 'dbus-x11', 'xdg-utils', 'p7zip-full'],
  ...['locales-all', 'fonts-liberation', 'fonts-noto-core', 'adwaita-icon-theme', 'librsvg2-common'],
  ...['xdotool', 'wmctrl', 'xclip', 'x11-utils', 'socat', 'curl', 'imagemagick', 'iproute2', 'bubblewrap'],
  // Chromium depends on all the other libraries that Electron needs.
  ...['chromium', 'libnotify4'],
];
const hangMs = 60_000;
/** Only an abstract socket is used, which belongs to the network namespace, so all machines can have the same number. */
const display = ':77';

type Variables = Readonly<Record<string, string>>;

export function provideDesktopPackages(): void {
  if (!mayInstallPackages()) throw new Error('the emulated desktops need root on Debian');
  const isInstalled = (name: string): boolean =>
    spawnSync('dpkg-query', ['--show', '--showformat=${db:Status-Status}', name], { encoding: 'utf8' }).stdout ===
    'installed';
  const missing = packages.filter((name) => !isInstalled(name));
  if (missing.length > 0 && !installPackages(missing, 10 * 60_000))
    throw new Error(`these Debian packages could not be installed: ${missing.join(' ')}`);
}

export interface DesktopWindow {
  readonly id: string;
  readonly pid: number;
  readonly title: string;
}

export interface DesktopOptions {
  readonly screen?: string;
  readonly hasTray?: boolean;
  /** For pictures: programs see the home folder as `/home/USER`, in a mount namespace of their own. */
  readonly user?: string;
}

/** An Xfce session on an emulated machine. Its user is not root, since Chromium's sandbox refuses that. */
export class Desktop {
  readonly name: string;
  /** The user's home folder, and the working directory of every command. */
  readonly folder: string;
  readonly #namespace: Namespace;
  readonly #user: string | undefined;
  readonly #forwarders: Server[] = [];

  private constructor(name: string, folder: string, namespace: Namespace, user: string | undefined) {
    this.name = name;
    this.folder = folder;
    this.#namespace = namespace;
    this.#user = user;
  }

  /** `name` becomes the host name. */
  static async logIn(
    name: string,
    namespace: Namespace,
    { screen = '1440x900', hasTray = true, user }: DesktopOptions = {},
  ): Promise<Desktop> {
    const folder = await mkdtemp(join(tmpdir(), `skein-${name}-`));
    const panel = join(folder, '.config/xfce4/xfconf/xfce-perchannel-xml/xfce4-panel.xml');
    await mkdir(dirname(panel), { recursive: true });
    await copyFile(join(import.meta.dirname, 'xfce4-panel.xml'), panel);
    for (const made of ['.run', '.local/share', 'Downloads'])
      await mkdir(join(folder, made), { recursive: true, mode: 0o700 });
    await writeFile(join(folder, '.config/user-dirs.dirs'), 'XDG_DOWNLOAD_DIR="$HOME/Downloads"\n');
    const desktop = new Desktop(name, folder, namespace, user);
    desktop.ownFiles();
    desktop.start([
      'Xvfb',
      display,
      ...`-screen 0 ${screen}x24 -nolisten tcp -nolisten unix -noreset -displayfd 1`.split(' '),
    ]);
    await desktop.run('dbus-daemon', '--session', '--fork', `--address=unix:path=${folder}/.run/bus`);
    await until('the screen', hangMs, () => desktop.run('xdotool', 'getmouselocation'));
    desktop.start(['xfwm4', '--compositor=off']);
    await until('the window manager', hangMs, () => desktop.run('wmctrl', '-m'));
    if (!hasTray) return desktop;
    desktop.start(['xfce4-panel']);
    await until('the tray', hangMs, () => desktop.trayIcons());
    return desktop;
  }

  /** Gives the user the files that a test has put into the home folder. */
  ownFiles(): void {
    execFileSync('chown', ['-R', 'nobody:nogroup', this.folder]);
  }

  /** Starts a program as the user. The child's process id is the program's own. */
  start(argv: readonly string[], variables: Variables = {}): ChildProcessWithoutNullStreams {
    const child = spawn(...this.#asUser(argv, variables), { cwd: this.folder });
    child.stdout.resume();
    child.stderr.resume();
    return child;
  }

  /** Runs a command as the user, and returns its output. Throws if it fails. */
  async run(...argv: readonly string[]): Promise<string> {
    const running = promisify(execFile)(...this.#asUser(argv, {}), { cwd: this.folder, timeout: 2 * hangMs });
    running.child.stdin?.end();
    return (await running).stdout;
  }

  /** The windows that are on the screen or minimised. */
  async windows(): Promise<readonly DesktopWindow[]> {
    // wmctrl fails if there is no window, and if one closes while it reads the list.
    const script = 'wmctrl -lp || ! xprop -root _NET_CLIENT_LIST | grep -q 0x';
    const list = await until('the list of windows', hangMs, () => this.run('sh', '-c', script));
    const rows = list.matchAll(/^(\S+) +\S+ +(\d+) +\S+ (.*)$/gm);
    return [...rows].map(([, id = '', pid, title = '']) => ({ id, pid: Number(pid), title }));
  }

  window(title: RegExp): Promise<DesktopWindow> {
    const find = async () => (await this.windows()).find((window) => title.test(window.title)) ?? null;
    return until(`a window named ${title.source}`, hangMs, find);
  }

  async trayIcons(): Promise<number> {
    const watcher = 'org.kde.StatusNotifierWatcher';
    const get = ['org.freedesktop.DBus.Properties.Get', `string:${watcher}`, 'string:RegisteredStatusNotifierItems'];
    const reply = await this.run('dbus-send', '--print-reply', `--dest=${watcher}`, '/StatusNotifierWatcher', ...get);
    return reply.match(/string "/g)?.length ?? 0;
  }

  /** Returns a function that reads the notifications sent from now on, as `dbus-monitor` prints them. */
  async watchNotifications(): Promise<() => string> {
    let printed = '';
    const { stdout } = this.start(['dbus-monitor', "member='Notify'"]);
    stdout.setEncoding('utf8').on('data', (chunk: string) => (printed += chunk));
    await until('dbus-monitor', hangMs, async () => printed.includes('NameLost') || null);
    return () => printed.replaceAll(/array of bytes \[[^\]]*/g, '');
  }

  async screenshot(file: string): Promise<void> {
    await this.run('import', '-window', 'root', '.run/screen.png');
    await mkdir(dirname(file), { recursive: true });
    await copyFile(join(this.folder, '.run/screen.png'), file);
  }

  /** Takes a loopback address of the emulated machine, and returns one by which this process reaches it. */
  async forward(address: string): Promise<string> {
    const url = new URL(address);
    const target = `TCP:${url.host},nodelay`;
    const server = createServer({ noDelay: true }, (socket) => {
      const relay = this.start(['socat', '-', target]);
      for (const stream of [socket, relay.stdin]) stream.on('error', () => relay.kill());
      relay.stdout.pipe(socket).pipe(relay.stdin);
    });
    this.#forwarders.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    url.port = String((server.address() as AddressInfo).port);
    return url.href;
  }

  /** Kills every process of the machine, and deletes the home folder. */
  async dispose(): Promise<void> {
    for (const server of this.#forwarders) server.close();
    await this.#namespace.destroy();
    await rm(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }

  #asUser(argv: readonly string[], variables: Variables): [string, string[]] {
    const home = this.#user === undefined ? this.folder : `/home/${this.#user}`;
    const environment = {
      HOME: home,
      USER: 'nobody',
      SHELL: '/bin/sh',
      PATH: '/usr/bin:/bin',
      LANG: 'en_GB.UTF-8',
      DISPLAY: display,
      XDG_CURRENT_DESKTOP: 'XFCE',
      XDG_RUNTIME_DIR: `${this.folder}/.run`,
      DBUS_SESSION_BUS_ADDRESS: `unix:path=${this.folder}/.run/bus`,
      TMPDIR: `${this.folder}/.run`,
      NO_AT_BRIDGE: '1',
      ...variables,
    };
    const named = ['unshare', '--uts', 'sh', '-c', 'hostname "$0" && exec "$@"', this.name];
    const bind = 'mount -t tmpfs none /home && mkdir "$0" && mount --bind . "$0" && cd "$0" && exec "$@"';
    const moved = home === this.folder ? [] : ['unshare', '--mount', 'sh', '-c', bind, home];
    const unprivileged = ['setpriv', '--reuid=nobody', '--regid=nogroup', '--clear-groups'];
    const env = ['env', '-i', ...Object.entries(environment).map(([name, value]) => `${name}=${value}`)];
    const [program = '', ...args] = [...this.#namespace.inside, ...named, ...moved, ...unprivileged, ...env, ...argv];
    return [program, args];
  }
}
