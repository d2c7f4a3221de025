import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server } from 'node:net';
import type { NodeProcess } from '../../swarm/node-process.ts';
import { until } from '../../swarm/node-process.ts';
import type { Sshd } from '../files/sshd.ts';
import { within } from '../measure.ts';
import { freePorts } from '../rivals/server-process.ts';

/** A local port that is forwarded to a server on the other machine. */
export interface BenchTunnel {
  readonly port: number;
  readonly stop: () => Promise<void>;
}

const limitMs = 120_000;
const chunk = Buffer.alloc(64 * 1_024, 'x');

/** Starts a TCP server that sends `bytes` bytes to every client. */
export async function startSource(bytes: number): Promise<{ readonly port: number; readonly server: Server }> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    let left = bytes;
    const more = (): void => {
      while (left > 0) {
        const part = left < chunk.length ? chunk.subarray(0, left) : chunk;
        left -= part.length;
        if (!socket.write(part)) return void socket.once('drain', more);
      }
      socket.end();
    };
    more();
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { port: (server.address() as AddressInfo).port, server };
}

/** Downloads `bytes` bytes from `port` and returns the duration in seconds. */
export async function timeDownload(port: number, bytes: number): Promise<number> {
  const from = performance.now();
  const socket = connect(port, '127.0.0.1');
  let got = 0;
  socket.on('data', (part) => (got += part.length));
  await within(limitMs, 'the bytes to come', once(socket, 'end'));
  socket.destroy();
  if (got !== bytes) throw new Error(`${got} of ${bytes} bytes came`);
  return (performance.now() - from) / 1_000;
}

export async function openSkeinTunnel(here: NodeProcess, there: NodeProcess, port: number): Promise<BenchTunnel> {
  const abort = new AbortController();
  const { signal } = abort;
  const offer = await there.api.services.offer({ name: 'bytes', target: { port }, speaks: 'tcp' }, { signal });
  await offer.next();
  const forward = await until('the offer to be known', 15_000, () =>
    here.api.services.forward({ name: 'bytes' }, { signal }),
  );
  const first = await forward.next();
  if (first.done === true || first.value.type !== 'listening') throw new Error('no port was opened');
  return {
    port: first.value.port,
    stop: async () => {
      abort.abort();
      for (const frames of [offer, forward]) await frames.return?.().catch(() => undefined);
    },
  };
}

export async function openSshTunnel({ clientConfig }: Sshd, port: number): Promise<BenchTunnel> {
  const [own = 0] = await freePorts(1);
  const ssh = spawn('ssh', ['-F', clientConfig, '-N', '-L', `127.0.0.1:${own}:127.0.0.1:${port}`, 'rival'], {
    stdio: 'ignore',
  });
  await until('ssh to listen', 15_000, async () => {
    const socket = connect(own, '127.0.0.1');
    await once(socket, 'connect');
    socket.destroy();
    return true;
  });
  return {
    port: own,
    stop: async () => {
      ssh.kill();
      if (ssh.exitCode === null && ssh.signalCode === null) await once(ssh, 'exit');
    },
  };
}
