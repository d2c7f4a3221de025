import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { buildNodeBundle } from '../../scripts/build/build-desktop.ts';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { NodeProcess } from '../../scripts/swarm/node-process.ts';
import { controlPath } from '../../src-main/hosts/cli/connection/control-socket-path.ts';

async function post(node: NodeProcess, procedure: string, body: Response): Promise<unknown> {
  const asking = request({
    socketPath: await controlPath(node.home),
    method: 'POST',
    path: `/api/v1/${procedure}`,
    headers: Object.fromEntries(body.headers),
  });
  asking.end(await body.bytes());
  const [answer] = await once(asking, 'response');
  return json(answer);
}

it('the built node has the licences of what it bundles, and accepts calls as JSON and as a form', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'skein-built-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const program = await buildNodeBundle(folder);
  const licences = await readFile(join(folder, 'node', 'licenses.md'), 'utf8');
  for (const text of ['## libp2p ', 'Copyright 2008 Google', 'TERMS AND CONDITIONS FOR USE'])
    expect(licences).toContain(text);
  const swarm = await LocalSwarm.found({
    name: 'workshop',
    machines: ['ada', 'ben'],
    build: (name, home) => new NodeProcess({ name, home, program }),
  });
  onTestFinished(() => swarm.dispose());
  const [ada, ben] = swarm.nodes as [NodeProcess, NodeProcess];

  expect(await post(ada, 'kv/put', Response.json({ key: 'shelf', value: 'oak' }))).toMatchObject({ version: 1 });
  expect((await ada.api.kv.get({ key: 'shelf' })).entry?.value).toBe('oak');
  const form = new FormData();
  form.set('key', 'shelf');
  expect(await post(ben, 'kv/get', new Response(form))).toMatchObject({ entry: { value: 'oak' } });
});
