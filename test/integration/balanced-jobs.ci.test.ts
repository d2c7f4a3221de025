import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { failureOf } from '../../shared/contract/client.ts';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { until, type NodeProcess } from '../../scripts/swarm/node-process.ts';
import { english } from '../../shared/language/message.ts';

const waitMs = 40_000;
let swarm: LocalSwarm;

beforeAll(async () => {
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'ben', 'cleo', 'dora'] });
}, 120_000);

afterAll(() => swarm?.dispose(), 30_000);

const ended = (node: NodeProcess, job: number) =>
  until(`job ${job} to end`, waitMs, async () => {
    const { view } = await node.api.tasks.show({ selector: String(job), limit: 100 });
    const { delivery, endedAt } = view.job;
    return endedAt !== null && (delivery?.pending ?? 0) === 0 ? view : null;
  });

async function submit(node: NodeProcess, name: string, seconds: number): Promise<{ job: number; cwd: string }> {
  const cwd = join(swarm.folder, name);
  await mkdir(cwd);
  for (const word of ['one', 'two', 'three', 'four', 'five', 'six']) await writeFile(join(cwd, `${word}.txt`), word);
  const { job } = await node.api.tasks.submit({
    argv: ['sh', '-c', `sleep ${seconds}; wc -c < {file} > {stem}.count`],
    cwd,
    each: { type: 'files', globs: ['*.txt'] },
    outputs: ['{stem}.count'],
    assign: 'balanced',
  });
  return { job, cwd };
}

it('a job assigned by its submitter runs on all machines and appears in the job list of each', async () => {
  const [ada, ...others] = swarm.nodes;
  if (ada === undefined) throw new Error('four machines were asked for');
  const { job } = await submit(ada, 'words', 0.5);
  const { job: shown, tasks } = await ended(ada, job);
  expect([shown.state, shown.counts.succeeded, shown.delivery?.delivered]).toEqual(['succeeded', 6, 6]);
  expect(new Set(tasks.map(({ attempts }) => attempts[0]?.node.name)).size).toBeGreaterThan(2);
  for (const { api } of others)
    await until('the others to know', waitMs, async () => {
      const [first] = (await api.tasks.list()).view.jobs;
      return first?.id === job && first.assign === 'balanced' && first.state === 'succeeded' ? true : null;
    });
  const locked = { argv: ['true'], cwd: swarm.folder, lock: 'door', assign: 'balanced' as const };
  expect(english(await ada.api.tasks.submit(locked).then(() => null, failureOf))).toMatchObject({
    code: 'bad-input',
    message: 'A job that this machine assigns itself cannot take a lock: that needs the coordinator.',
  });
}, 60_000);

it('without a majority a balanced job runs on the reachable machines, and finishes although its submitter is killed and restarted', async () => {
  const { view } = await swarm.nodes[0]!.api.swarm.overview();
  const votes = ({ name }: NodeProcess): boolean => view.quorum.voters.some(({ node }) => node.name === name);
  const [submitter, ...lost] = swarm.nodes.filter(votes);
  const helper = swarm.nodes.find((node) => !votes(node));
  if (submitter === undefined || helper === undefined) throw new Error('three of four machines vote');
  await Promise.all(lost.map((node) => node.kill()));
  await until('the coordinator to be missed', waitMs, async () =>
    (await submitter.api.swarm.overview()).view.coordinator === null ? true : null,
  );
  const { job, cwd } = await submit(submitter, 'more-words', 2);
  const { sentence } = await submitter.api.tasks.explain({ selector: String(job) });
  expect(sentence).not.toContain('coordinator');
  await until('the other machine to work', waitMs, async () => {
    const { tasks } = (await submitter.api.tasks.show({ selector: String(job) })).view;
    return tasks.some(({ state, attempts }) => state === 'running' && attempts.at(-1)?.node.name === helper.name)
      ? true
      : null;
  });
  await submitter.kill();
  await submitter.start();
  const { job: shown, tasks } = await ended(submitter, job);
  expect([shown.state, shown.counts.succeeded]).toEqual(['succeeded', 6]);
  expect(tasks.some(({ attempts }) => attempts.length === 1 && attempts[0]?.node.name === helper.name)).toBe(true);
  expect((await readFile(join(cwd, 'three.count'), 'utf8')).trim()).toBe('5');
}, 120_000);
