import { execFile } from 'node:child_process';
import { cp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { NodeProcess, until, sourceProgram } from '../../scripts/swarm/node-process.ts';
import type { ConsensusView } from '../../shared/contract/consensus.ts';
import { launcher } from '../launcher.ts';

const waitMs = 40_000;
let swarm: LocalSwarm | null = null;

afterEach(async () => {
  await swarm?.dispose();
  swarm = null;
});

const consensus = async (node: NodeProcess): Promise<ConsensusView> => (await node.api.consensus.status()).view;

interface CliResult {
  readonly code: number;
  readonly err: string;
}

/** Runs the CLI against `node`, as a script would. The optional callback receives its stderr as it is written. */
function skein(node: NodeProcess, args: readonly string[], heard?: (text: string) => void): Promise<CliResult> {
  return new Promise((resolve) => {
    const env = { ...process.env, SKEIN_HOME: node.home };
    const child = execFile(process.execPath, [launcher, ...args], { env }, (_error, _out, err) =>
      resolve({ code: child.exitCode ?? -1, err }),
    );
    if (heard !== undefined) child.stderr?.on('data', heard);
  });
}

/** Kills all voters but one, and waits until the remaining nodes report that there is no quorum. */
async function loseMajority(nodes: readonly NodeProcess[]): Promise<{ lost: NodeProcess[]; left: NodeProcess[] }> {
  const [first] = nodes;
  if (first === undefined) throw new Error('machines were asked for');
  await first.api.kv.put({ key: 'k', value: 'before' });
  const voting = new Set((await consensus(first)).replicas.filter(({ voter }) => voter).map(({ node }) => node.name));
  const lost = nodes.filter(({ name }) => voting.has(name)).slice(1);
  for (const node of lost) await node.kill();
  const left = nodes.filter((node) => !lost.includes(node));
  for (const node of left)
    await until(`${node.name} to miss a majority`, waitMs, async () =>
      (await node.api.swarm.overview()).view.state === 'no-quorum' ? true : null,
    );
  return { lost, left };
}

it('two admins force a new quorum with the same command, and neither can alone', async () => {
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'bob', 'cyd', 'dan'] });
  const { lost, left } = await loseMajority(swarm.nodes);
  const [one, other] = left;
  if (one === undefined || other === undefined) throw new Error('two machines are left');
  const command = ['recover', '--yes', '--abandon', ...lost.map(({ name }) => name)];

  const alone = await skein(one, [...command, '--no-wait']);
  expect(alone).toMatchObject({ code: 6 });
  expect(alone.err).toContain(`run “skein recover” on ${other.name}`);
  expect(await Promise.all(left.map(async (node) => (await consensus(node)).config?.epoch))).toEqual([0, 0]);
  expect((await other.api.swarm.overview()).view.message).toContain(`${one.name} asks to continue without`);

  const waiting = Promise.withResolvers<void>();
  const first = skein(one, [...command, '--timeout', '60s'], (text) => {
    if (text.includes('Waiting up to 1 min')) waiting.resolve();
  });
  await waiting.promise;
  const begun = { code: 0, err: expect.stringContaining('The swarm continues in epoch 1') as string };
  expect(await skein(other, command)).toEqual(begun);
  expect(await first).toEqual(begun);
  await other.api.kv.put({ key: 'k', value: 'after' });
  expect((await consensus(one)).recoveries).toEqual([]);

  const [returning] = lost;
  await returning?.start();
  await until('a machine that was given up to take over the new log', waitMs, async () =>
    returning !== undefined && (await returning.api.kv.get({ key: 'k', stale: true })).entry?.value === 'after'
      ? true
      : null,
  );
}, 180_000);

it('one admin can force a quorum alone once every machine has known the order long enough, also across a restart', async () => {
  const environment = { NODE_OPTIONS: `--import=${new URL('preload-short-recovery-wait.ts', import.meta.url).href}` };
  const flags = ['--slots', '2'];
  const build = (name: string, home: string): NodeProcess =>
    new NodeProcess({ name, home, flags, environment, program: sourceProgram });
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'bob', 'cyd'], build });
  const { lost, left } = await loseMajority(swarm.nodes);
  const [last] = left;
  if (last === undefined) throw new Error('one machine is left');
  const abandon = lost.map(({ name }) => name);

  const asked = await last.api.swarm.recover({ abandon });
  expect(asked).toMatchObject({ opened: null, order: { couldConfirm: [] } });
  await last.kill();
  await last.start();
  const known = await until(
    'the order to be there again',
    waitMs,
    async () => (await consensus(last)).recoveries[0] ?? null,
  );
  expect(known.waitMs).toBeLessThan(asked.order.waitMs ?? 0);
  const opened = await until(
    'its time to be over',
    waitMs,
    async () => (await last.api.swarm.recover({ abandon })).opened,
  );
  expect(opened).toMatchObject({ epoch: 1, voters: [{ name: last.name }] });
  expect((await last.api.kv.get({ key: 'k' })).entry?.value).toBe('before');
}, 180_000);

it('a swarm whose disks were all restored from copies recovers with the restored data', async () => {
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'bob', 'cyd'] });
  const [ada, bob] = swarm.nodes;
  if (ada === undefined || bob === undefined) throw new Error('machines were asked for');
  await ada.api.kv.put({ key: 'k', value: 'precious' });
  await Promise.all(swarm.nodes.map((node) => node.kill()));
  for (const { home } of swarm.nodes) {
    const journal = join(home, 'journal');
    await cp(journal, `${journal} copy`, { recursive: true });
    await rm(journal, { recursive: true });
    await rename(`${journal} copy`, journal);
  }
  await Promise.all(swarm.nodes.map((node) => node.start()));
  const names = ['ada', 'bob', 'cyd'];
  await until('ada to know what the others have', waitMs, async () =>
    (await ada.api.swarm.recoverPlan()).renewed?.length === names.length ? true : null,
  );
  for (const node of swarm.nodes) {
    const { quorum, message } = await until(`${node.name} to count no votes`, waitMs, async () => {
      const { view } = await node.api.swarm.overview();
      return view.members.reachable === names.length && view.quorum.reachable === 0 ? view : null;
    });
    expect(quorum.mayFail).toBe(0);
    expect(message).toMatch(/can no longer vote.*skein recover/);
  }
  expect((await skein(ada, ['recover'])).err).toContain('is lost, even if it was confirmed');
  const command = ['recover', '--yes', '--abandon', ...names];
  expect(await skein(ada, [...command, '--no-wait'])).toMatchObject({ code: 6 });
  expect(await skein(bob, command)).toMatchObject({ code: 0 });
  await swarm.settled();
  for (const node of swarm.nodes) expect((await node.api.kv.get({ key: 'k' })).entry?.value).toBe('precious');
}, 120_000);
