import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { controlPath } from '../../../../../src-main/hosts/cli/connection/control-socket-path.ts';
import { downloadResult } from '../../../../../src-main/hosts/electron/node/download-result.ts';

it.skipIf(process.platform === 'win32').for([
  ['there is no GET /api/result/ticket', 'An older version of Skein is still running'],
  ['this download is too old, or none', 'could not be fetched'],
])('explains the answer “%s” when a result is saved', async ([message, shown]) => {
  const home = await mkdtemp(join(tmpdir(), 'skein-'));
  const node = createServer((_, response) => response.writeHead(404).end(JSON.stringify({ error: { message } })));
  onTestFinished(async () => {
    node.close();
    await rm(home, { recursive: true, force: true });
  });
  await once(node.listen(await controlPath(home)), 'listening');
  await expect(downloadResult(home, 'ticket').next()).rejects.toThrow(shown);
});
