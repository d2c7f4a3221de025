/** The rule for outages in docs/programs.md: each operation, under each fault, in each client. All of them share a fault. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { connect, type Skein } from '../../../src-main/hosts/client/main.ts';
import { clients, prepareClients, type Program } from './clients.ts';
import { eventually, operations, type Running } from './operations.ts';

const sessionMs = 8_000;
/** Longer than a node lets any single call wait. */
const longMs = 33_000;

let swarm: LocalSwarm;
let base: NodeProcess, laptop: NodeProcess;
let own: Skein, other: Skein;
let folder: string;
let launch: Awaited<ReturnType<typeof prepareClients>>;

beforeAll(async () => {
  const flags = ['--session-ttl-ms', String(sessionMs), '--slots', '4'];
  swarm = await LocalSwarm.found({
    name: 'outages',
    machines: ['base', 'laptop'],
    build: (name, home) => new NodeProcess({ name, home, flags }),
  });
  [base, laptop] = swarm.nodes as [NodeProcess, NodeProcess];
  await base.api.peers.pin({ id: (await base.api.swarm.overview()).view.self.id, pin: 'home-base' });
  [own, other] = await Promise.all([connect({ home: laptop.home }), connect({ home: base.home })]);
  folder = await mkdtemp(join(tmpdir(), 'skein-outages-'));
  launch = await prepareClients(folder, laptop.home);
}, 120_000);

afterAll(async () => {
  await Promise.all([own.close(), other.close()]);
  await swarm.dispose();
  await rm(folder, { recursive: true, force: true });
}, 60_000);

/** Runs a step for all programs at once. One that fails is left out from then on, and fails its own test. */
type Each = (step: (running: Running) => unknown) => Promise<void>;

const areTold = (each: Each, notice: RegExp) =>
  each(({ program, ends, finishWork }) => {
    finishWork?.();
    return ends === true || eventually(() => expect(program.errors()).toMatch(notice));
  });

const restart = (how: 'stop' | 'kill') => async (each: Each) => {
  await laptop[how]();
  await Promise.all([areTold(each, /node.(has )?stopped/), each(({ meanwhile }) => meanwhile?.())]);
  await laptop.start();
  await each(({ expectToGoOn }) => expectToGoOn());
};

const interrupt = (signal: NodeJS.Signals) => (each: Each) =>
  each(async ({ program, expectNothingLeft }) => {
    program.kill(signal);
    await eventually(() => expect(program.exit()).not.toBeNull());
    await expectNothingLeft();
  });

const faults: Record<string, (each: Each) => Promise<void>> = {
  'the node restarts': restart('stop'),
  'the node is killed': restart('kill'),
  async 'the node freezes, and then the programs too, until the session has ended'(each) {
    laptop.freeze(true);
    const expired = sleep(1.5 * sessionMs);
    await Promise.all([areTold(each, /node-silent|does not answer/), each(({ meanwhile }) => meanwhile?.())]);
    await each(({ program }) => program.kill('SIGSTOP'));
    await expired;
    laptop.freeze(false);
    await each(({ program }) => program.kill('SIGCONT'));
    await each(({ expectToGoOn }) => expectToGoOn());
  },
  async 'the majority is lost for long'(each) {
    await base.stop();
    await Promise.all([areTold(each, /no.majority/i), sleep(longMs)]);
    await base.start();
    await each(({ meanwhile }) => meanwhile?.());
    await each(({ expectToGoOn }) => expectToGoOn());
  },
  'the program gets Ctrl+C': interrupt('SIGINT'),
  'the program is killed': interrupt('SIGKILL'),
  async 'the machine is removed'(each) {
    await base.api.swarm.revoke({ member: 'laptop', reason: 'sold' });
    await eventually(async () => expect((await own.api.swarm.overview()).view.swarm).toBeNull());
    await each(async ({ program, ends, finishWork, finishRound }) => {
      (finishWork ?? finishRound)?.();
      await eventually(() => expect(program.exit()).toBeGreaterThan(0));
      await eventually(() => expect(program.errors()).toMatch(ends === true ? /lost/ : /removed/));
    });
  },
};

let names = 0;
const cells = Object.keys(operations).flatMap((operation) => clients.map((client) => ({ operation, client })));

describe.each(Object.keys(faults))('when %s', (fault) => {
  const failures = new Map<object, unknown>();
  const programs = new Map<object, Program>();

  async function forCells(chosen: typeof cells, step: (cell: (typeof cells)[number]) => unknown): Promise<void> {
    const left = chosen.filter((cell) => !failures.has(cell));
    await Promise.all(left.map((cell) => (async () => step(cell))().catch((error) => failures.set(cell, error))));
  }

  beforeAll(async () => {
    const running = new Map<object, Running>();
    // A program that follows a job shows no sign of having begun, so those start first.
    for (const operation of Object.keys(operations).reverse())
      await forCells(
        cells.filter((cell) => cell.operation === operation),
        async (cell) => {
          const name = `${cell.client}-${++names}`;
          const start = (what: string, about = name) => programs.set(cell, launch(cell.client, what, about)).get(cell)!;
          running.set(cell, await operations[operation]!({ name, folder, own, other, start }));
        },
      );
    await faults[fault]!((step) => forCells(cells, (cell) => step(running.get(cell)!)));
  }, 600_000);

  afterAll(() => programs.forEach((program) => program.kill('SIGKILL')));

  it.each(cells)('$operation in $client follows the rule', (cell) => {
    expect(failures.get(cell), programs.get(cell)?.errors()).toBeUndefined();
  });
});
