import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { failureOf } from '../../shared/contract/client.ts';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { NodeProcess, until, sourceProgram } from '../../scripts/swarm/node-process.ts';
import type { Overview } from '../../shared/contract/swarm.ts';
import { english } from '../../shared/language/message.ts';
import { openJournal } from '../../src-main/adapters/disk/segment-journal.ts';
import { supportedLevel } from '../../src-main/core/levels/feature-levels.ts';
import { decodeJournal, encodeDurableRecord, encodeSnapshot } from '../../src-main/wire/journal-records.ts';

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

/**
 * Runs a job submitted by `from` on the machine `on`, and returns the verdict that `tasks.explain` gives for that
 * machine.
 */
async function verdictOnRun(from: NodeProcess, on: string): Promise<string> {
  const { job } = await from.api.tasks.submit({ argv: ['true'], env: {}, cwd: from.home, on });
  const selector = String(job);
  await until('the job to be done', waitMs, async () =>
    (await from.api.tasks.show({ selector })).view.job.state === 'succeeded' ? true : null,
  );
  const { machines } = await from.api.tasks.explain({ selector });
  return machines.find(({ node }) => node.name === on)?.verdict ?? '';
}

/** The same flags that `LocalSwarm` passes by default. */
const flags = ['--slots', '2'];
const older = {
  program: sourceProgram,
  environment: { NODE_OPTIONS: `--import=${new URL('preload-level-1.ts', import.meta.url).href}` },
};

it('machines of two versions work together, and new features wait until the last machine is updated', async () => {
  swarm = await LocalSwarm.found({
    name: 'workshop',
    machines: ['ada', 'bob', 'cyd'],
    build: (name, home) => new NodeProcess({ name, home, flags, ...(name === 'ada' ? older : {}) }),
  });
  const [ada, bob, cyd] = swarm.nodes;
  if (ada === undefined || bob === undefined || cyd === undefined) throw new Error('three machines were asked for');
  const urgent = { argv: ['true'], env: {}, cwd: bob.home, priority: 'high' as const };

  await until('bob to know who is waited for', waitMs, async () => {
    const { versions } = (await bob.api.peers.list()).view;
    return versions?.waitsFor.join() === 'ada' ? versions : null;
  });
  const refused = failureOf(await bob.api.tasks.submit(urgent).catch((error: unknown) => error));
  expect(refused).toMatchObject({ code: 'unsupported-version' });
  expect(english(refused.message)).toContain('ada');
  await ada.api.kv.put({ key: 'from ada', value: '1' });
  await cyd.api.kv.put({ key: 'from cyd', value: '2' });
  expect((await cyd.api.kv.get({ key: 'from ada' })).entry?.value).toBe('1');
  expect((await ada.api.kv.get({ key: 'from cyd' })).entry?.value).toBe('2');

  expect(await bob.api.mail.send({ to: 'ada', box: 'news', body: 'for later' })).toMatchObject({
    arrived: false,
    reason: 'ada runs a version of Skein without mailboxes.',
  });

  const { self } = (await bob.api.swarm.overview()).view;
  await cyd.api.policy.set({ accepts: { from: 'listed', members: [self.id] } });
  expect(await verdictOnRun(bob, 'cyd')).toContain('no signature of bob');

  await ada.stop();
  const updated = new NodeProcess({ name: 'ada', home: ada.home, flags });
  try {
    await updated.start();
    await until('the level to be reached', waitMs, async () =>
      (await bob.api.peers.list()).view.versions === null ? true : null,
    );
    await until('the message to arrive', waitMs, async () =>
      (await updated.api.mail.show({ box: 'news' })).messages.length === 1 ? true : null,
    );
    const { job } = await bob.api.tasks.submit(urgent);
    await until('the job to reach the updated machine', waitMs, async () => {
      const shown = await updated.api.tasks.show({ selector: String(job) }).catch(() => null);
      return shown?.view.job.priority === 'high' ? true : null;
    });
    expect(await verdictOnRun(bob, 'cyd')).not.toContain('no signature');
    await updated.stop();
    // Starting the older version again by mistake must fail, because the home now uses features that it does not
    // support.
    await expect(ada.start()).rejects.toThrow('It was written by a newer Skein');
    await updated.start();
    await until('the machine to be back', waitMs, async () =>
      (await overview(updated)).state === 'healthy' ? true : null,
    );
  } finally {
    await updated.stop();
  }
}, 180_000);

it('a job log gets no entry that an older follower could not read', async () => {
  const environment = { NODE_OPTIONS: `--import=${new URL('preload-level-34.ts', import.meta.url).href}` };
  swarm = await LocalSwarm.found({
    name: 'workshop',
    machines: ['ada', 'bob'],
    build: (name, home) => new NodeProcess({ name, home, flags, ...(name === 'ada' && { ...older, environment }) }),
  });
  const { api, home } = swarm.nodes[1]!;
  await api.tasks.submit({ argv: ['true'], cwd: home });
  await expect.poll(async () => (await api.tasks.show({ selector: 'last' })).view.job.state).toBe('succeeded');
  const refused = failureOf(await api.tasks.remove({ selector: 'last' }).catch((error: unknown) => error));
  expect(english(refused)).toMatchObject({ code: 'unsupported-version', message: expect.stringContaining('ada') });
});
