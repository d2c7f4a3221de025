import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:http';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  attachPath,
  attachProtocol,
  type AttachChannel,
  type TerminalInput,
} from '../../../../shared/domain/attach.ts';
import { onlyOwnUser } from '../../../os/local-connections.ts';
import type { CliContext } from '../cli-context.ts';
import { controlPath } from '../connection/control-socket-path.ts';
import { shareKeyboard } from '../terminal/keyboard.ts';

const portPollMs = 200;
const refusalReasons = {
  'other-user': 'it came from another user of this machine.',
  'no-table': 'Skein cannot tell whose it is, because this system does not show it /proc/net/tcp.',
  'unknown-user': 'it was closed before Skein could tell that it was yours.',
};

/** Opens a channel to a job's running task. Null if the task cannot be reached. */
export async function attachTo(
  { home }: CliContext,
  job: string,
  channel: AttachChannel,
  signal: AbortSignal,
): Promise<Socket | null> {
  const socketPath = await controlPath(home);
  return new Promise((resolve) => {
    request({
      socketPath,
      signal,
      path: `${attachPath}${job}/${channel}`,
      headers: { connection: 'upgrade', upgrade: attachProtocol },
    })
      .on('upgrade', (_response, socket, head) => {
        socket.unshift(head);
        resolve(socket.on('error', () => socket.destroy()));
      })
      .on('response', (response) => response.resume().on('close', () => resolve(null)))
      .on('error', () => resolve(null))
      .end();
  });
}

/** Connects this terminal to the task's until its output ends. As in ssh, Enter ~ . calls `onEscape`. */
export async function relayTerminal(
  context: CliContext,
  job: string,
  signal: AbortSignal,
  onEscape: () => void,
): Promise<void> {
  const socket = await attachTo(context, job, 'stdio', signal);
  if (socket === null) return;
  const { stdin, stdout, env } = process;
  const send = (input: TerminalInput): boolean => socket.write(`${JSON.stringify(input)}\n`);
  const sendSize = (): boolean =>
    send({ columns: stdout.columns || 80, rows: stdout.rows || 24, name: env['TERM'] ?? 'xterm-256color' });
  sendSize();
  stdout.on('resize', sendSize);
  let recent = '\r';
  const relayKeys = (keys: Buffer): void => {
    recent = (recent + keys.toString('latin1')).slice(-3);
    if (recent === '\r~.') onEscape();
    else if (!send({ base64: keys.toString('base64') })) stdin.pause();
  };
  const unshare = shareKeyboard(context, {
    take() {
      if (stdin.isTTY) stdin.setRawMode(true);
      // Node's raw mode still adds a carriage return to line feeds, which full-screen programs use to move down.
      if (stdin.isTTY && process.platform !== 'win32')
        spawnSync('stty', ['-opost'], { stdio: ['inherit', 'ignore', 'ignore'] });
      stdin.on('data', relayKeys).resume();
    },
    release() {
      stdin.off('data', relayKeys).pause();
      if (stdin.isTTY) stdin.setRawMode(false);
    },
  });
  stdin.on('end', () => send({ base64: btoa('\x04'), isEnd: true }));
  socket.on('drain', () => stdin.listenerCount('data') > 0 && stdin.resume()).pipe(stdout);
  await once(socket, 'close', { signal }).catch(() => socket.destroy());
  unshare();
  stdin.destroy();
}

/** Once the task listens on `port`, forwards that port of this machine to it, or another if it is taken. */
export async function forwardTaskPort(
  context: CliContext,
  job: string,
  port: number,
  signal: AbortSignal,
): Promise<void> {
  while ((await attachTo(context, job, 'port', signal))?.destroy() === undefined)
    await sleep(portPollMs, null, { signal });
  const relay = async (local: Socket): Promise<void> => {
    const remote = await attachTo(context, job, 'port', signal);
    if (remote === null || local.destroyed) return [local, remote].forEach((socket) => socket?.destroy());
    local
      .on('close', () => remote.destroy())
      .pipe(remote.unref())
      .on('close', () => local.end())
      .pipe(local);
  };
  const lineEnd = context.world.stderr.isTTY === true ? '\r\n' : '\n';
  const server = createServer(
    { allowHalfOpen: true, noDelay: true },
    onlyOwnUser(
      (local) => void relay(local.unref().on('error', () => undefined)),
      (refusal) =>
        context.world.stderr.write(`A connection to port ${port} was refused: ${refusalReasons[refusal]}${lineEnd}`),
    ),
  );
  const listen = (wanted: number): Promise<unknown> =>
    once(server.listen({ host: '127.0.0.1', port: wanted, signal }), 'listening');
  await listen(port).catch(() => listen(0));
  context.world.stderr.write(
    `Port ${port} of the command is at http://localhost:${(server.address() as AddressInfo).port}${lineEnd}`,
  );
}
