import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { localSockets } from '../../../../src-main/adapters/system/local-sockets.ts';

const closers: (() => void)[] = [];
afterEach(() => {
  for (const close of closers.splice(0)) close();
});

async function startServer(serve: (socket: Socket) => void): Promise<number> {
  const server = createServer({ allowHalfOpen: true }, serve);
  closers.push(() => server.close());
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

test.each([false, true])(
  'reads a local server to EOF and can still write to it afterwards, in bulk: %s',
  async (isBulk) => {
    const bytes = Buffer.from(Array.from({ length: 3_000_000 }, (_, at) => (at * at) % 251));
    let answer = '';
    const answered = Promise.withResolvers<void>();
    const port = await startServer((socket) => {
      socket.on('data', (part) => (answer += String(part))).on('end', answered.resolve);
      socket.end(bytes);
    });
    const line = await localSockets.connect({ port }, 5_000, isBulk);
    const hash = createHash('sha256');
    // Like a forwarding caller, this uses each chunk while the next one is being read.
    let before: Uint8Array = new Uint8Array();
    for await (const part of line.chunks) {
      hash.update(before);
      before = part;
    }
    hash.update(before);
    expect(hash.digest('hex')).toBe(createHash('sha256').update(bytes).digest('hex'));
    await line.write(Buffer.from('thanks'));
    await line.closeWrite();
    await answered.promise;
    expect(answer).toBe('thanks');
  },
);

test.each([false, true])('a connection reset is a failure rather than EOF, in bulk: %s', async (isBulk) => {
  const port = await startServer((socket) => socket.once('data', () => socket.resetAndDestroy()).write('half'));
  const line = await localSockets.connect({ port }, 5_000, isBulk);
  await line.write(Buffer.from('more?'));
  const hear = async (): Promise<void> => {
    for await (const _part of line.chunks);
  };
  await expect(hear()).rejects.toMatchObject({ failure: { code: 'peer-unreachable' } });
});
