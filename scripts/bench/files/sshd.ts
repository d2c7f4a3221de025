import { copyFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { findSystemTool } from '../../tools/system-tools.ts';
import { until } from '../../swarm/node-process.ts';
import { freePorts, ServerProcess } from '../rivals/server-process.ts';
import { timeShell } from './time-shell.ts';
import type { BenchHost } from './throttled-links.ts';

/** A private SSH server for the current user, with its own keys and configuration. */
export interface Sshd {
  /** Configuration file to pass to ssh, scp and rsync with `-F`. It names the server `rival`. */
  readonly clientConfig: string;
  /** Command prefix that enters the clients' network namespace. */
  readonly inside: readonly string[];
  /** Time to connect and run a no-op, which every transfer over ssh includes. */
  readonly connectSeconds: number;
  stop(): Promise<void>;
}

const readyWithinMs = 15_000;
const loopback: BenchHost = { address: '127.0.0.1', inside: [] };

/**
 * Starts sshd on the second host for clients on the first, by default on a free loopback port. Neither reads nor
 * changes the machine's own SSH configuration.
 */
export async function startSshd(
  folder: string,
  [client = loopback, { address, inside } = loopback]: readonly BenchHost[],
  serverSettings: readonly string[] = [],
): Promise<Sshd> {
  const at = (name: string): string => join(folder, name);
  await mkdir(at('home'), { recursive: true });
  // When run as root, sshd needs this empty folder, which the system service normally creates.
  if (userInfo().uid === 0) await mkdir('/run/sshd', { recursive: true, mode: 0o755 });
  for (const name of ['host-key', 'user-key'])
    await timeShell('ssh-keygen -q -t ed25519 -N "" -f "$1"', [at(name)], readyWithinMs);
  await copyFile(at('user-key.pub'), at('authorized'));
  const [port = 0] = await freePorts(1);
  await writeFile(
    at('server.conf'),
    [
      `ListenAddress ${address}`,
      `Port ${port}`,
      `HostKey ${at('host-key')}`,
      `AuthorizedKeysFile ${at('authorized')}`,
      'PidFile none',
      `AllowUsers ${userInfo().username}`,
      'AuthenticationMethods publickey',
      'PermitRootLogin prohibit-password',
      'UsePAM no',
      // Strict modes would reject the world-writable temporary folder.
      'StrictModes no',
      'PermitUserRC no',
      // scp uses the SFTP protocol.
      'Subsystem sftp internal-sftp',
      // Use an empty home folder, because shell start-up files may take longer than the transfer.
      `SetEnv HOME=${at('home')}`,
      ...serverSettings,
      '',
    ].join('\n'),
  );
  const hostKey = await readFile(at('host-key.pub'), 'utf8');
  await writeFile(at('known-hosts'), `[${address}]:${port} ${hostKey}`);
  const clientConfig = at('client.conf');
  await writeFile(
    clientConfig,
    [
      'Host rival',
      `HostName ${address}`,
      `Port ${port}`,
      `User ${userInfo().username}`,
      `IdentityFile ${at('user-key')}`,
      'IdentitiesOnly yes',
      'IdentityAgent none',
      `UserKnownHostsFile ${at('known-hosts')}`,
      'GlobalKnownHostsFile /dev/null',
      'StrictHostKeyChecking yes',
      'BatchMode yes',
      '',
    ].join('\n'),
  );
  // sshd re-executes itself for each connection and therefore needs an absolute path.
  const [command = '', ...args] = [...inside, findSystemTool('sshd') ?? 'sshd', '-D', '-e', '-f', at('server.conf')];
  const server = new ServerProcess(command, args, at('log'));
  server.start();
  const connect = (): Promise<number> =>
    timeShell('ssh -F "$1" rival true', [clientConfig], readyWithinMs, client.inside);
  try {
    await until('sshd to answer', readyWithinMs, connect);
    return { clientConfig, inside: client.inside, connectSeconds: await connect(), stop: () => server.stop() };
  } catch (error) {
    await server.stop();
    const log = await readFile(at('log'), 'utf8');
    throw new Error(`${error instanceof Error ? error.message : String(error)}; it said: ${log.slice(-300).trim()}`, {
      cause: error,
    });
  }
}
