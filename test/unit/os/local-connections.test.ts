import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { onlyOwnUser, type ConnectionRefusal } from '../../../src-main/os/local-connections.ts';

async function startServer() {
  const refusals: ConnectionRefusal[] = [];
  const admit = vi.fn((socket: Socket) => void socket.end('payroll'));
  const server = createServer(
    { allowHalfOpen: true },
    onlyOwnUser(admit, (refusal) => refusals.push(refusal)),
  );
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { port: (server.address() as AddressInfo).port, refusals, admit };
}

/** What a client gets. It becomes `user` before it connects. */
async function read(port: number, user?: number): Promise<string> {
  const client = `${user === undefined ? '' : `process.setuid(${user});`}
    net.connect(${port}, '127.0.0.1').on('error', () => {}).end().pipe(process.stdout)`;
  return (await promisify(execFile)(process.execPath, ['-e', client])).stdout;
}

describe.runIf(process.platform === 'linux')('a local port', () => {
  it('admits its own user, also after the client has ended its half', async () => {
    const { port, refusals } = await startServer();
    expect(await read(port)).toBe('payroll');
    expect(refusals).toEqual([]);
  });

  it.runIf(process.geteuid?.() === 0)('refuses another user, and says so once', async () => {
    const { port, refusals } = await startServer();
    expect(await Promise.all([read(port, 4711), read(port, 4711)])).toEqual(['', '']);
    expect(refusals).toEqual(['other-user']);
  });

  it.runIf(spawnSync('unshare', ['--mount', 'true']).status === 0)(
    'refuses everybody without the table of sockets',
    async () => {
      const server = `const { onlyOwnUser } = await import('${import.meta.resolve('../../../src-main/os/local-connections.ts')}');
      const report = (what) => { console.log(what); process.exit() };
      const server = net.createServer(onlyOwnUser(() => report('admitted'), report));
      server.listen(0, '127.0.0.1', () => net.connect(server.address().port, '127.0.0.1').on('error', () => {}))`;
      const hide = 'mount -t tmpfs tmpfs /proc/$$/net; exec "$0" -e "$1"';
      const { stdout } = await promisify(execFile)('unshare', ['--mount', 'sh', '-ec', hide, process.execPath, server]);
      expect(stdout).toBe('no-table\n');
    },
  );

  it('does not take a closed connection for root’s', async () => {
    const { port, refusals, admit } = await startServer();
    // Synchronous, so that the client is gone before the server accepts its connection.
    execFileSync('bash', ['-c', `echo FLUSHALL > /dev/tcp/127.0.0.1/${port}`]);
    await vi.waitFor(() => expect(refusals).toEqual(['unknown-user']), { timeout: 10_000 });
    expect(admit).not.toHaveBeenCalled();
  });
});
