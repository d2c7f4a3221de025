import { execFile, spawnSync } from 'node:child_process';
import { mkdtempDisposable, readdir, readlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';

const canRun =
  ['bwrap', 'pasta', 'ip', 'perl'].every((tool) => findSystemTool(tool) !== null) &&
  spawnSync('unshare', ['--net', '--mount', 'test', '-w', '/dev/net/tun']).status === 0;

it.skipIf(!canRun)(
  'a sandboxed task reaches other machines by name, and the worker’s localhost only if the owner says so',
  async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'skein-network-'));
    const machine = [process.execPath, join(import.meta.dirname, 'mock-machine.ts'), folder.path];
    const script = 'readlink /proc/self/ns/net; exec "$@"';
    const { stdout } = await promisify(execFile)('unshare', ['--net', '--mount', 'sh', '-c', script, 'sh', ...machine]);
    const [namespace, seen = ''] = stdout.split('\n');
    expect(JSON.parse(seen)).toEqual({
      own: 'task 192.168.9.2 far.test',
      port: 'got ping',
      withNetwork: {
        lacksNetwork: false,
        failsOnLocalhost: expect.stringContaining('A task could not connect'),
        skipsLocalhost: expect.stringContaining('may have skipped something'),
        awaitsOwnServer: expect.stringContaining('waiting for a server of its own'),
        failsOtherwise: '',
      },
      shared: 'task localhost 0.0.0.0 192.168.9.2 far.test display',
      none: 'task',
      closed: ['from-start', ''],
      flaw: expect.stringContaining('there is no /dev/net/tun'),
      withoutNetwork: {
        lacksNetwork: true,
        address: 'from-start',
        name: 'from-start',
        localName: '',
        localhost: expect.stringContaining('may have skipped something'),
      },
      withoutNamespace: [
        expect.stringMatching(/are refused.*nsenter/),
        expect.stringContaining('cannot give tasks a network'),
      ],
      withoutResolver: expect.stringMatching(/name servers cannot be read.*resolv\.conf/),
    });

    const namespaceOf = (pid: string) => readlink(`/proc/${pid}/ns/net`).catch(() => null);
    await expect.poll(async () => Promise.all((await readdir('/proc')).map(namespaceOf))).not.toContain(namespace);
  },
);
