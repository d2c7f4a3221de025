/** In each client, a failure or a notice agrees with what happens afterwards. */
import { writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { connect, type Skein } from '../../../src-main/hosts/client/main.ts';
import { clients, prepareClients, type Program } from './clients.ts';
import { eventually } from './operations.ts';

const sessionMs = 8_000;
/** The timeout of the operation `timed_barrier`. */
const barrierMs = 8_000;
const promiseToWait = /keeps waiting|voters\. Waiting for it/;

let swarm: LocalSwarm;
let base: NodeProcess, laptop: NodeProcess;
let other: Skein;
let folder: string;
let launch: Awaited<ReturnType<typeof prepareClients>>;
const programs = new Map<string, Program>();

const start = (client: (typeof clients)[number], operation: string, name = `${client}-${operation}`): Program =>
  programs.set(name, launch(client, operation, name)).get(name)!;

beforeAll(async () => {
  swarm = await LocalSwarm.found({
    name: 'outcomes',
    machines: ['base', 'laptop'],
    build: (name, home) => new NodeProcess({ name, home, flags: ['--session-ttl-ms', String(sessionMs)] }),
  });
  [base, laptop] = swarm.nodes as [NodeProcess, NodeProcess];
  await base.api.peers.pin({ id: (await base.api.swarm.overview()).view.self.id, pin: 'home-base' });
  other = await connect({ home: base.home });
  folder = await mkdtemp(join(tmpdir(), 'skein-outcomes-'));
  launch = await prepareClients(folder, laptop.home);
}, 120_000);

afterAll(async () => {
  for (const program of programs.values()) program.kill('SIGTERM');
  await other.close();
  await swarm.dispose();
  await rm(folder, { recursive: true, force: true });
}, 60_000);

describe.concurrent.each(clients)('a barrier in %s whose work outlasts the timeout', (client) => {
  async function outlast(name: string, partnerWork: () => unknown): Promise<Program> {
    void other.barrier(name, 2, partnerWork).catch(() => null);
    const program = start(client, 'timed_barrier', name);
    await eventually(() => expect(program.lines()).toEqual(['ran']));
    await sleep(barrierMs);
    writeFileSync(join(folder, `${name}.go`), '');
    await eventually(() => expect(program.exit()).not.toBeNull());
    return program;
  }

  it('succeeds if the others have finished', async () => {
    const program = await outlast(`${client}-slow`, () => null);
    expect(program.exit(), program.errors()).toBe(0);
  });

  it('says that the others have not finished, not that they are missing', async () => {
    const work = Promise.withResolvers<void>();
    const program = await outlast(`${client}-slower`, () => work.promise).finally(work.resolve);
    expect(program.exit()).toBe(client === 'cli' ? 8 : 1);
    expect(program.errors()).toContain('Timed out waiting for the others to finish');
  });
});

describe('a program that starts without a majority', () => {
  const failing = ['lock', 'semaphore', 'barrier', 'enqueue'];

  beforeAll(async () => {
    await Promise.all([base.stop(), laptop.stop()]);
    const atBoot = start('cli', 'latch', 'at-boot');
    await eventually(() => expect(atBoot.errors()).toContain('Waiting for it to start'));
    await laptop.start();
    for (const client of clients)
      for (const operation of ['latch', 'watch', 'take', ...failing]) start(client, operation);
    for (const client of clients)
      for (const operation of failing)
        await eventually(() => expect(programs.get(`${client}-${operation}`)?.exit()).not.toBeNull());
    await base.start();
  }, 300_000);

  it.each([...clients.map((client) => `${client}-latch`), 'at-boot'])('%s waits, and then leads', async (name) => {
    const latch = programs.get(name)!;
    await eventually(() => expect(latch.lines(), latch.errors()).toHaveLength(1));
    expect(latch.errors()).toMatch(name.startsWith('typescript') ? /no-majority/ : promiseToWait);
  });

  it.each(clients)('in %s says that it keeps waiting only if it does', (client) => {
    for (const operation of ['watch', 'take', ...failing]) {
      const program = programs.get(`${client}-${operation}`)!;
      if (program.exit() !== null) expect(program.errors(), operation).not.toMatch(promiseToWait);
    }
  });

  it.each(clients)('in %s adds a message once, if it repeats a put that failed', async (client) => {
    const queue = `${client}-enqueue`;
    expect(programs.get(queue)?.errors()).toContain('Nothing was changed');
    const again = start(client, 'enqueue');
    await eventually(() => expect(again.exit()).toBe(0));
    expect((await laptop.api.queues.show({ queue })).queue.ready).toBe(1);
  });
});
