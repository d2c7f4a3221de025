import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { failureError } from '../../shared/domain/failure.ts';
import { NodeSupervisor, type NodeState } from '../../src-main/hosts/electron/node/node-supervisor.ts';
import { startNodeHost } from '../../src-main/hosts/node/node-host.ts';
import { fakeServices } from '../unit/api/fake-services.ts';

const ignore = (): void => undefined;

it('the desktop app connects again to a node that fails to describe its process', async () => {
  const home = await mkdtemp(join(tmpdir(), 'skein-supervisor-'));
  const services = fakeServices({});
  const process = () => Promise.reject(failureError('internal', 'no answer'));
  const host = await startNodeHost({
    home,
    services: { ...services, host: { ...services.host, process } },
    webPort: 0,
    uiFolder: null,
    requestStop: ignore,
    log: { debug: ignore, info: ignore, warn: ignore, error: ignore },
  });
  const first = Promise.withResolvers<NodeState>();
  const commandLine = { run: () => Promise.reject(new Error('no second node must be started')) };
  const supervisor = new NodeSupervisor({ home, flags: [], commandLine, onState: first.resolve });
  const supervising = supervisor.supervise();
  try {
    expect(await first.promise).toEqual({ kind: 'restarting' });
  } finally {
    supervisor.detach();
    await supervising;
    await host.stop();
    await rm(home, { recursive: true });
  }
});
