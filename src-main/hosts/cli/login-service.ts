import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { homedir, userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { FailureError } from '../../../shared/domain/failure.ts';
import { homeFiles } from '../home-folder.ts';
import { nodeProgram } from './node-process.ts';

type Environment = Readonly<Record<string, string | undefined>>;

const askMsMax = 60_000;
/** Windows starts no longer command lines: “Run and RunOnce Registry Keys” in its documentation. */
const runKeyLettersMax = 260;

/** What has the system start the node process of a home when its person logs in. */
export interface LoginService {
  isOn(): boolean;
  turnOn(): Promise<void>;
  turnOff(): Promise<void>;
  /** Starts now what is turned on. */
  start(): void;
  /** When the system will stop it, for people; empty where it does not. */
  limit(): string;
}

export function loginService(home: string, env: Environment): LoginService {
  if (process.platform === 'linux') return systemd(home, env);
  if (process.platform === 'darwin') return launchd(home, env);
  if (process.platform === 'win32') return runKey(home, env);
  throw new FailureError({
    code: 'not-found',
    message: `Skein does not know how ${process.platform} starts programs at login`,
    hint: 'Have it run this at login: skein daemon start',
  });
}

function systemd(home: string, env: Environment): LoginService {
  const unit = 'skein.service';
  const file = join(env['XDG_CONFIG_HOME'] ?? join(homedir(), '.config'), 'systemd', 'user', unit);
  // Whoever became another user, by su or sudo, is not told of the folder that leads to the manager.
  const ask = asker('systemctl', { XDG_RUNTIME_DIR: `/run/user/${process.getuid?.() ?? 0}`, ...env });
  return {
    isOn: () => ask('--user', 'is-enabled', unit) === null,
    async turnOn() {
      await write(file, systemdUnit(wordsFor(home), env['PATH']));
      insist(ask('--user', 'daemon-reload') ?? ask('--user', 'enable', unit));
    },
    async turnOff() {
      insist(ask('--user', 'disable', unit));
      await rm(file, { force: true });
    },
    start: () => insist(ask('--user', 'restart', unit)),
    limit: () =>
      existsSync(join('/var/lib/systemd/linger', userInfo().username))
        ? ''
        : 'It stops when you log out. To keep it running, as on a server: loginctl enable-linger',
  };
}

/** See systemd.service(5) and, for how words are written, systemd.syntax(7). */
export function systemdUnit(words: readonly string[], path?: string): string {
  const written = (word: string): string => JSON.stringify(word).replaceAll('%', '%%');
  return `[Unit]
Description=Skein: shares work with the other machines

[Service]
ExecStart=:${words.map(written).join(' ')}
${path === undefined ? '' : `Environment=${written(`PATH=${path}`)}`}
# It tells an address that signs a browser in. What it logs goes to standard error.
StandardOutput=null
# After a crash: one that could not start, as on a home in use, would not a moment later.
Restart=on-failure
RestartPreventExitStatus=1 2
RestartSec=10
# It ends its tasks by itself; what they left running on purpose stays.
KillMode=process
# Keep the node running when the kernel kills a task that ran out of memory.
OOMPolicy=continue

[Install]
WantedBy=default.target
`;
}

function launchd(home: string, env: Environment): LoginService {
  const label = 'net.skein.node';
  const domain = `gui/${process.getuid?.() ?? 0}`;
  const file = join(homedir(), 'Library', 'LaunchAgents', `${label}.plist`);
  const ask = asker('launchctl', env);
  return {
    isOn: () => existsSync(file),
    turnOn: () => write(file, launchAgent(label, wordsFor(home), env['PATH'] ?? '', join(home, homeFiles.log))),
    turnOff: () => rm(file, { force: true }),
    start() {
      // A changed file is read only when it is loaded anew; there is none to unload at the first time.
      ask('bootout', `${domain}/${label}`);
      insist(ask('enable', `${domain}/${label}`) ?? ask('bootstrap', domain, file));
    },
    limit: () => 'It stops when you log out.',
  };
}

/**
 * launchd restarts after every failure or only after fatal signals; it has nothing like systemd's RestartPreventExitStatus. This
 * preload turns the exit codes of a failed start into 0. A shell wrapper would become the process that macOS asks permissions for.
 */
const noRetryAfterFailedStart =
  "--import=data:text/javascript,import { isMainThread } from 'node:worker_threads';" +
  "if (isMainThread) process.on('exit', (code) => { if (code === 1 || code === 2) process.exitCode = 0; });";

/** `appId` in electron-builder.yml. */
const desktopAppId = 'net.skein.desktop';

/** See launchd.plist(5). Without a ProcessType the system throttles the node and its tasks. */
export function launchAgent(label: string, argv: readonly string[], path: string, log: string): string {
  const [node = '', ...args] = argv;
  const string = (text: string): string => `<string>${text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')}</string>`;
  // Attributes the node's local network access to the app that it came with (Apple's TN3179).
  const association = node.includes('.app/Contents/Resources/')
    ? `\n  <key>AssociatedBundleIdentifiers</key><array>${string(desktopAppId)}</array>`
    : '';
  return `<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE plist PUBLIC "-//Apple//DTD PLIST 1.0//EN" "http://www.apple.com/DTDs/PropertyList-1.0.dtd">
<plist version="1.0">
<dict>
  <key>Label</key>${string(label)}${association}
  <key>ProgramArguments</key><array>${[node, noRetryAfterFailedStart, ...args].map(string).join('')}</array>
  <key>EnvironmentVariables</key><dict><key>PATH</key>${string(path)}</dict>
  <key>StandardErrorPath</key>${string(log)}
  <key>ProcessType</key><string>Interactive</string>
  <key>RunAtLoad</key><true/>
  <key>KeepAlive</key><dict><key>SuccessfulExit</key><false/></dict>
  <key>ThrottleInterval</key><integer>60</integer>
</dict>
</plist>
`;
}

/** Windows has nothing that looks after a person's program, so the command line starts it, in the background. */
function runKey(home: string, env: Environment): LoginService {
  const words = [process.execPath, process.argv[1] ?? '', '--home', home, 'daemon', 'start'];
  const line = words.map((word) => (/[\s&]/.test(word) ? `"${word}"` : word)).join(' ');
  const value = ['HKCU\\Software\\Microsoft\\Windows\\CurrentVersion\\Run', '/v', 'Skein'];
  const ask = asker('reg', env);
  return {
    isOn: () => ask('query', ...value) === null,
    async turnOn() {
      if (line.length > runKeyLettersMax) insist(`Windows starts no command line as long as this one: ${line}`);
      insist(ask('add', ...value, '/t', 'REG_SZ', '/d', line, '/f'));
    },
    async turnOff() {
      insist(ask('delete', ...value, '/f'));
    },
    start: () => insist(asker(process.execPath, env)(...words.slice(1))),
    limit: () => 'It stops when you log out.',
  };
}

const wordsFor = (home: string): readonly string[] => [process.execPath, nodeProgram(), '--home', home];

async function write(file: string, text: string): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, text);
}

/** Runs a program of the system to its end; null when it did what it was told, else what it complained of. */
const asker =
  (program: string, env: Environment) =>
  (...args: readonly string[]): string | null => {
    const { status, error, stderr } = spawnSync(program, args, {
      encoding: 'utf8',
      env,
      timeout: askMsMax,
      windowsHide: true,
    });
    return status === 0 ? null : `${program} ${args.join(' ')}: ${error?.message ?? stderr.trim()}`;
  };

function insist(complaint: string | null): void {
  if (complaint === null) return;
  throw new FailureError({
    code: 'internal',
    message: `the system did not take it: ${complaint}`,
    hint: 'Without its help, have this run at login: skein daemon start',
  });
}
