import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import { failureOf } from '../../shared/contract/client.ts';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { NodeProcess, until, sourceProgram } from '../../scripts/swarm/node-process.ts';
import type { Overview } from '../../shared/contract/swarm.ts';
import { english } from '../../shared/language/message.ts';
import { openJournal } from '../../src-main/adapters/disk/segment-journal.ts';
import { supportedLevel } from '../../src-main/core/levels/feature-levels.ts';
import { decodeJournal, encodeDurableRecord, encodeSnapshot } from '../../src-main/wire/journal-records.ts';
import { level39, level40 } from '../released-levels.ts';

const waitMs = 30_000;
let swarm: LocalSwarm | null = null;

afterEach(async () => {
  await swarm?.dispose();
  swarm = null;
});

/** Rewrites the snapshot in a node's journal, to simulate one written by another version of Skein. */
async function rewrite(home: string, change: (state: Record<string, unknown>) => object): Promise<void> {
  const opened = await openJournal(join(home, 'journal'), { freeSpace: () => Promise.resolve(false) });
  if (!opened.ok) throw new Error(english(opened.failure.message));
  const { journal, records } = opened.value;
  const recovered = decodeJournal(records);
  if (!recovered.ok || recovered.value.snapshot === null) throw new Error('there is no snapshot');
  const { snapshot, facts } = recovered.value;
  const state = JSON.stringify(change(JSON.parse(snapshot.state.toString()) as Record<string, unknown>));
  const head = [...encodeSnapshot({ ...snapshot, state }), ...facts.flatMap(encodeDurableRecord)];
  await new Promise<void>((resolve, reject) => {
    journal.replaceHead(head, (failure) =>
      failure === undefined ? resolve() : reject(new Error(english(failure.message))),
    );
  });
  await journal.close();
}

async function recordsOf(home: string): Promise<number> {
  const opened = await openJournal(join(home, 'journal'), { freeSpace: () => Promise.resolve(false) });
  if (!opened.ok) throw new Error(english(opened.failure.message));
  await opened.value.journal.close();
  return opened.value.records.length;
}

const overview = async (node: NodeProcess): Promise<Overview> => (await node.api.swarm.overview()).view;

it('a journal of a lower feature level is opened and upgraded, and one from a newer version is left untouched', async () => {
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada'] });
  const [ada] = swarm.nodes;
  if (ada === undefined) throw new Error('a machine was asked for');
  await ada.api.kv.put({ key: 'k', value: 'kept' });

  await ada.stop();
  await rewrite(ada.home, (state) => ({ ...state, levels: { level: 1, machines: [] } }));
  await ada.start();
  await until('the level to be reached', waitMs, async () => {
    const { view } = await ada.api.peers.list();
    return view.versions === null && view.peers[0]?.supports === supportedLevel ? view : null;
  });
  const { job } = await ada.api.tasks.submit({ argv: ['true'], env: {}, cwd: ada.home, priority: 'high' });
  expect((await ada.api.tasks.show({ selector: String(job) })).view.job.priority).toBe('high');

  await ada.stop();
  const level = supportedLevel + 1;
  await rewrite(ada.home, (state) => ({ ...state, levels: { level, machines: [] } }));
  const records = await recordsOf(ada.home);
  await ada.start();
  const stopped = await until('it to say that it is too old', waitMs, async () => {
    const view = await overview(ada);
    return view.message === '' ? null : view;
  });
  expect(stopped).toMatchObject({ state: 'degraded', self: { role: 'learner' } });
  expect(stopped.message).toContain('is too old for the swarm');
  expect(stopped.message).toContain('Update Skein on this machine');
  await ada.stop();
  expect(await recordsOf(ada.home)).toBe(records);

  await rewrite(ada.home, (state) => ({ ...state, levels: { level: supportedLevel, machines: [] } }));
  await ada.start();
  await swarm.settled();
  expect((await ada.api.kv.get({ key: 'k' })).entry?.value).toBe('kept');
}, 120_000);

/** Runs a job of `from` on the machine `on`. */
async function runJob(from: NodeProcess, on: string): Promise<void> {
  const { job } = await from.api.tasks.submit({ argv: ['true'], env: {}, cwd: from.home, on });
  const state = async () => (await from.api.tasks.show({ selector: String(job) })).view.job.state;
  await expect.poll(state, { timeout: waitMs }).toBe('succeeded');
}

/** The same flags that `LocalSwarm` passes by default. */
const flags = ['--slots', '2'];

/** Founds a swarm on ada, which reports an older level. The part `update` does this with real releases. */
async function foundAt(level: number) {
  const preload = new URL('preload-level.ts', import.meta.url).href;
  const environment = { NODE_OPTIONS: `--import=${preload}`, SUPPORTED_LEVEL: String(level) };
  swarm = await LocalSwarm.found({
    name: 'workshop',
    machines: ['ada', 'bob', 'cyd'],
    build: (name, home) =>
      new NodeProcess({ name, home, flags, ...(name === 'ada' && { program: sourceProgram, environment }) }),
  });
  const [ada, bob, cyd] = swarm.nodes as [NodeProcess, NodeProcess, NodeProcess];
  const versions = async () => (await bob.api.peers.list()).view.versions;
  await expect.poll(versions, { timeout: waitMs }).toMatchObject({ level, waitsFor: ['ada'] });
  return { ada, bob, cyd, versions };
}

it('machines of the last release and of this one work together, and the level rises with the last update', async () => {
  const { ada, bob, cyd, versions } = await foundAt(level40);
  await runJob(bob, 'ada');
  await runJob(ada, 'cyd');
  await ada.api.kv.put({ key: 'from ada', value: '1' });
  expect((await cyd.api.kv.get({ key: 'from ada' })).entry?.value).toBe('1');

  await ada.stop();
  const updated = new NodeProcess({ name: 'ada', home: ada.home, flags });
  onTestFinished(() => updated.stop());
  await updated.start();
  await expect.poll(versions, { timeout: waitMs }).toBeNull();
  await runJob(bob, 'ada');
}, 180_000);

it('beside a running machine below the base level, jobs and values work, and queues wait until it has gone', async () => {
  const { ada, bob, cyd, versions } = await foundAt(level39);
  expect((await versions())?.words).toContain('Skein on ada is older than 0.9');
  await runJob(bob, 'cyd');
  await bob.api.kv.put({ key: 'from bob', value: '1' });
  expect((await ada.api.kv.get({ key: 'from bob' })).entry?.value).toBe('1');

  const put = () => bob.api.queues.put({ queue: 'chores', messages: [{ body: 'dishes' }] });
  const refused = english(failureOf(await put().catch((error: unknown) => error)));
  expect(refused).toMatchObject({ code: 'unsupported-version', message: 'This needs an update of Skein on ada.' });

  await ada.stop();
  await expect.poll(versions, { timeout: 2 * waitMs }).toMatchObject({ level: level40, waitsFor: ['ada'] });
  await put();
  expect((await cyd.api.queues.show({ queue: 'chores' })).messages).toMatchObject([{ body: 'dishes' }]);
}, 180_000);
