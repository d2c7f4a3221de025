import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { callTextProtocol } from '../../../../../shared/contract/rpc-frames.ts';
import { controlPath } from '../../../../../src-main/hosts/cli/connection/control-socket-path.ts';
import { cliHarness } from '../cli-harness.ts';

it('talks to an older node that does not support the text RPC protocol', async () => {
  const cli = await cliHarness({});
  const home = await mkdtemp(join(tmpdir(), 'skein-older-'));
  const path = join(home, 'control.sock');
  const target = await controlPath(cli.home);
  const refused: string[] = [];
  const older = createServer((caller) => {
    caller.once('data', (first: Buffer) => {
      if (first.includes(callTextProtocol)) {
        refused.push(callTextProtocol);
        caller.end('HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\nBad Request');
        return;
      }
      const node = connect({ path: target });
      node.write(first);
      caller.pipe(node).pipe(caller);
    });
  });
  try {
    await new Promise<void>((resolve) => older.listen(path, resolve));
    await writeFile(join(home, 'control.json'), JSON.stringify({ v: 1, path }));
    expect(await cli.skein(['--home', home, 'ps', '-o', 'name'])).toEqual({ code: 0, out: '81\n', err: '' });
    expect(refused).toHaveLength(1);
  } finally {
    older.close();
    await rm(home, { recursive: true, force: true });
    await cli.stop();
  }
});
