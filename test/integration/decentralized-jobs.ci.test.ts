import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { until, type NodeProcess } from '../../scripts/swarm/node-process.ts';

const waitMs = 90_000;
const words = ['one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine', 'ten', 'eleven', 'twelve'];
let swarm: LocalSwarm;
let ada: NodeProcess;
let others: readonly NodeProcess[];

beforeAll(async () => {
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'ben', 'cleo', 'dora', 'emil'] });
  [ada, ...others] = swarm.nodes as [NodeProcess, ...NodeProcess[]];
}, 120_000);

afterAll(() => swarm?.dispose(), 30_000);

const show = async (node: NodeProcess, job: number) =>
  (await node.api.tasks.show({ selector: String(job), limit: 100 })).view;

/**
 * Submits a job on `ada` and kills that node while another machine runs a task. Resolves once the job has succeeded
 * without its submitter.
 */
async function endWithoutAda(name: string, witness: NodeProcess): Promise<{ job: number; cwd: string }> {
  const cwd = join(swarm.folder, name);
  await mkdir(cwd);
  for (const word of words) await writeFile(join(cwd, `${word}.txt`), word);
  const { job } = await ada.api.tasks.submit({
    argv: ['sh', '-c', 'sleep 2; wc -c < {file} >> {stem}.count'],
    cwd,
    each: { type: 'files', globs: ['*.txt'] },
    outputs: ['{stem}.count'],
    assign: 'decentralized',
  });
  await until('another machine to work', waitMs, async () => {
    const { tasks } = await show(witness, job);
    return tasks.some(({ state, attempts }) => state === 'running' && attempts.at(-1)?.node.name !== 'ada') || null;
  });
  await ada.kill();
  await until('the job to end without its submitter', waitMs, async () =>
    (await show(witness, job)).job.state === 'succeeded' ? true : null,
  );
  expect((await readdir(cwd)).filter((file) => file.endsWith('.count')).length).toBeLessThan(words.length);
  return { job, cwd };
}

async function expectResults(job: number, cwd: string): Promise<void> {
  const { job: shown } = await until('the results to come home', waitMs, async () => {
    const view = await show(ada, job);
    return view.job.delivery?.delivered === words.length ? view : null;
  });
  expect([shown.state, shown.counts.succeeded]).toEqual(['succeeded', words.length]);
  for (const word of words) expect(Number(await readFile(join(cwd, `${word}.count`), 'utf8'))).toBe(word.length);
}

it('a job continues when its submitter is killed, and the results are delivered on its return even though a worker is gone', async () => {
  const [witness, ...workers] = others;
  if (witness === undefined) throw new Error('five machines were asked for');
  const { job, cwd } = await endWithoutAda('words', witness);
  const { tasks } = await show(witness, job);
  const made = (node: NodeProcess): boolean => tasks.some(({ attempts }) => attempts.at(-1)?.node.name === node.name);
  const gone = workers.find(made);
  if (gone === undefined) throw new Error('one machine has done all of it');
  await gone.kill();
  await ada.start();
  await expectResults(job, cwd);
  await gone.start();
}, 300_000);

it('two machines of five are enough', async () => {
  const [ben, ...lost] = others;
  if (ben === undefined) throw new Error('five machines were asked for');
  await Promise.all(lost.map((node) => node.kill()));
  const { job, cwd } = await endWithoutAda('more-words', ben);
  const { sentence, machines } = await ben.api.tasks.explain({ selector: `${job}.0` });
  expect(sentence).not.toContain('coordinator');
  expect(machines[0]?.distance).toBeLessThanOrEqual(1);
  await ada.start();
  await expectResults(job, cwd);
}, 300_000);
