import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, realpath, writeFile } from 'node:fs/promises';
import { homedir, userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { failureError } from '../../../../shared/domain/failure.ts';
import { readRegistry } from '../../../windows/registry.ts';
import { homeFiles } from '../../home-folder.ts';
import { agentFile, agentLabel, homeOfAgent, withAddedKeys } from '../../launch-agent.ts';
import { nodeEntryPoint } from './node-process.ts';
import { removeFile } from '../../../os/single-files.ts';
import { gpuVariablesOf } from '../../../../shared/domain/gpu-variables.ts';
import { parseJson } from '../../../../shared/domain/json.ts';

type Environment = Readonly<Record<string, string | undefined>>;

const toolTimeoutMs = 60_000;
/** The longest command line that Windows starts; see "Run and RunOnce Registry Keys" in its documentation. */
const runKeyCharsMax = 260;

/** The operating system's mechanism for starting a home's node process at login. */
export interface Autostart {
  /** The file that registers the node; null on Windows, where the registry does. */
  readonly file: string | null;
  isOn(): boolean;
  /** The home that is registered, which may be another one: there is one entry for each user. */
  registeredHome(): string | undefined;
  turnOn(): Promise<void>;
  turnOff(): Promise<void>;
  /** Starts the enabled service now. */
  start(): Promise<void> | void;
  /** A message saying when the system will stop the node; empty if it will not. */
  describeLimitation(): string;
}

export function createAutostart(home: string, env: Environment, flags: readonly string[] = []): Autostart {
  if (process.platform === 'linux') return systemd(home, env, flags);
  if (process.platform === 'darwin') return launchd(home, env, flags);
  if (process.platform === 'win32') return runKey(home, env, flags);
  throw failureError(
    'not-found',
    `starting at login is not supported on ${process.platform}`,
    'Configure your system to run this at login: skein daemon start',
  );
}

/** Null if `registered` is this home, or one that no longer exists. */
export async function ifOtherHome(registered: string | undefined, home: string): Promise<string | null> {
  const [theirs = null, own] = await Promise.all(
    [registered ?? home, home].map((path) => realpath(path).catch(() => null)),
  );
  return theirs === own ? null : theirs;
}

function systemd(home: string, env: Environment, flags: readonly string[]): Autostart {
  const unit = 'skein.service';
  const file = join(env['XDG_CONFIG_HOME'] ?? join(homedir(), '.config'), 'systemd', 'user', unit);
  // After su or sudo, XDG_RUNTIME_DIR is not set, and systemctl needs it to reach the user's service manager.
  const runTool = toolRunner('systemctl', { XDG_RUNTIME_DIR: `/run/user/${process.getuid?.() ?? 0}`, ...env });
  return {
    file,
    isOn: () => runTool('--user', 'is-enabled', unit) === null,
    registeredHome() {
      const quoted = /"--home" ("(?:[^"\\]|\\.)*")/.exec(readIfExists(file))?.[1] ?? '';
      return parseJson(quoted.replaceAll('%%', '%')) as string | undefined;
    },
    async turnOn() {
      const isNew = !existsSync(file);
      await write(file, systemdUnit([...nodeArgv(home), ...flags], env));
      const error = runTool('--user', 'daemon-reload') ?? runTool('--user', 'enable', unit);
      // A unit that is not enabled would look as if the user had disabled it.
      if (error !== null && isNew) await removeFile(file);
      throwIfFailed(error);
    },
    async turnOff() {
      throwIfFailed(runTool('--user', 'disable', unit));
      await removeFile(file);
    },
    start: () => throwIfFailed(runTool('--user', 'restart', unit)),
    describeLimitation: () =>
      needsLinger() ? 'It stops when you log out. To keep it running, as on a server: loginctl enable-linger' : '',
  };
}

/** Whether systemd runs this user's services only while the user is logged in. */
export const needsLinger = (): boolean =>
  process.platform === 'linux' && !existsSync(join('/var/lib/systemd/linger', userInfo().username));

/** See systemd.service(5) and, for quoting, systemd.syntax(7). */
export function systemdUnit(argv: readonly string[], env: Environment = {}): string {
  const quote = (arg: string): string => JSON.stringify(arg).replaceAll('%', '%%');
  return `[Unit]
Description=Skein: shares work with the other machines

[Service]
ExecStart=:${argv.map(quote).join(' ')}
${serviceVariables(env)
  .map((pair) => `Environment=${quote(pair.join('='))}`)
  .join('\n')}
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

function launchd(home: string, env: Environment, flags: readonly string[]): Autostart {
  const domain = `gui/${process.getuid?.() ?? 0}`;
  const file = agentFile();
  const service = `${domain}/${agentLabel}`;
  const runTool = toolRunner('launchctl', env);
  return {
    file,
    isOn: () => existsSync(file),
    registeredHome: () => homeOfAgent(readIfExists(file)),
    turnOn: () => write(file, launchAgent(agentLabel, [...nodeArgv(home), ...flags], env, join(home, homeFiles.log))),
    turnOff: () => removeFile(file),
    async start() {
      // launchd rereads a changed plist only when it is reloaded. The first time there is nothing to unload, so the
      // error is ignored.
      runTool('bootout', service);
      // `bootout` returns before the service is gone, and until then `bootstrap` fails with “Input/output error”.
      const deadline = performance.now() + toolTimeoutMs;
      while (runTool('print', service) === null && performance.now() < deadline) await sleep(100);
      throwIfFailed(runTool('enable', service) ?? runTool('bootstrap', domain, file));
    },
    // A launch agent does not have the terminal's access to the local network, and macOS may deny it without asking.
    describeLimitation: () =>
      'It stops when you log out. If it finds no other machines, allow Skein or “node” in System Settings, Privacy & Security, Local Network.',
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
export function launchAgent(label: string, argv: readonly string[], env: Environment, log: string): string {
  const [node = '', ...args] = argv;
  const string = (text: string): string => `<string>${text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')}</string>`;
  const variables = serviceVariables(env).map(([name, value]) => `<key>${name}</key>${string(value)}`);
  // Attributes the node's local network access to the app that it came with (Apple's TN3179).
  const association = node.includes('.app/Contents/Resources/')
    ? `\n  <key>AssociatedBundleIdentifiers</key><array>${string(desktopAppId)}</array>`
    : '';
  return withAddedKeys(`<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE plist PUBLIC "-//Apple//DTD PLIST 1.0//EN" "http://www.apple.com/DTDs/PropertyList-1.0.dtd">
<plist version="1.0">
<dict>
  <key>Label</key>${string(label)}${association}
  <key>ProgramArguments</key><array>${[node, noRetryAfterFailedStart, ...args].map(string).join('')}</array>
  <key>EnvironmentVariables</key><dict>${variables.join('')}</dict>
  <key>StandardErrorPath</key>${string(log)}
  <key>ProcessType</key><string>Interactive</string>
  <key>RunAtLoad</key><true/>
  <key>KeepAlive</key><dict><key>SuccessfulExit</key><false/></dict>
  <key>ThrottleInterval</key><integer>60</integer>
</dict>
</plist>
`);
}

/** Windows has no supervisor for per-user processes, so a Run registry key invokes `skein daemon start`. */
function runKey(home: string, env: Environment, flags: readonly string[]): Autostart {
  const argv = [process.execPath, process.argv[1] ?? '', '--home', home, 'daemon', 'start', ...flags];
  const line = argv.map((arg) => (/[\s&]/.test(arg) ? `"${arg}"` : arg)).join(' ');
  const key = 'Software\\Microsoft\\Windows\\CurrentVersion\\Run';
  const value = [`HKCU\\${key}`, '/v', 'Skein'];
  const runTool = toolRunner('reg', env);
  return {
    file: null,
    isOn: () => runTool('query', ...value) === null,
    registeredHome: () => / --home "?(.+?)"? daemon start/.exec(readRegistry('user', key, 'Skein') ?? '')?.[1],
    async turnOn() {
      if (line.length > runKeyCharsMax) throwIfFailed(`the command line is too long for Windows: ${line}`);
      throwIfFailed(runTool('add', ...value, '/t', 'REG_SZ', '/d', line, '/f'));
    },
    async turnOff() {
      throwIfFailed(runTool('delete', ...value, '/f'));
    },
    start: () => throwIfFailed(toolRunner(process.execPath, env)(...argv.slice(1))),
    describeLimitation: () =>
      [
        'It stops when you log out.',
        ...Object.entries(gpuVariablesOf(env)).map(
          ([name, value]) => `To keep cards hidden after that: setx ${name} "${value}"`,
        ),
      ].join(' '),
  };
}

/** A service manager passes on none of the shell's variables. */
const serviceVariables = (env: Environment): readonly (readonly [string, string])[] =>
  Object.entries({ ...(env['PATH'] !== undefined && { PATH: env['PATH'] }), ...gpuVariablesOf(env) });

const nodeArgv = (home: string): readonly string[] => [process.execPath, nodeEntryPoint(), '--home', home];

const readIfExists = (file: string): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');

async function write(file: string, text: string): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  // launchd refuses a file that the group may write to.
  await writeFile(file, text, { mode: 0o644 });
}

/** Creates a function that runs a system tool to completion and returns null on success, otherwise the error message. */
const toolRunner =
  (program: string, env: Environment) =>
  (...args: readonly string[]): string | null => {
    const { status, error, stderr } = spawnSync(program, args, {
      encoding: 'utf8',
      env,
      timeout: toolTimeoutMs,
      windowsHide: true,
    });
    return status === 0 ? null : `${program} ${args.join(' ')}: ${error?.message ?? stderr.trim()}`;
  };

function throwIfFailed(error: string | null): void {
  if (error === null) return;
  throw failureError(
    'internal',
    `could not register Skein to start at login: ${error}`,
    'Instead, configure your system to run this at login: skein daemon start',
  );
}
