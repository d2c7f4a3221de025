import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { until, type NodeProcess } from '../../scripts/swarm/node-process.ts';

const waitMs = 30_000;
let swarm: LocalSwarm;
beforeAll(async () => {
  swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'ben'] });
}, 60_000);
afterAll(() => swarm.dispose(), 30_000);

async function waitForSucceededCount(node: NodeProcess, job: number): Promise<number> {
  const { view } = await until(`job ${job}`, waitMs, async () => {
    const shown = await node.api.tasks.show({ selector: String(job) });
    return shown.view.job.endedAt !== null && (shown.view.job.delivery?.pending ?? 0) === 0 ? shown : null;
  });
  return view.job.counts.succeeded;
}

it('a job can be rerun or scheduled from its submitter with its original options and the current files', async () => {
  const [ada, ben] = swarm.nodes;
  if (ada === undefined || ben === undefined) throw new Error('two machines were asked for');
  const cwd = join(ada.home, 'notes');
  await mkdir(cwd);
  for (const name of ['one.txt', 'two.txt']) await writeFile(join(cwd, name), name);
  const asked = {
    argv: ['cp', '{file}', '{file}.copy'],
    cwd,
    outputs: ['{file}.copy'],
    retries: 1,
    each: { type: 'files' as const, globs: ['*.txt'] },
  };
  const { job } = await ada.api.tasks.submit(asked);
  expect(await waitForSucceededCount(ada, job)).toBe(2);

  await writeFile(join(cwd, 'three.txt'), 'three');
  const selector = String(job);
  const { submission } = await ada.api.tasks.asked({ selector });
  expect(submission).toMatchObject(asked);
  expect((await ben.api.tasks.asked({ selector })).submission).toBeNull();
  if (submission === null) throw new Error('the submission was kept');
  const again = await ada.api.tasks.submit(submission);
  expect(await waitForSucceededCount(ada, again.job)).toBe(3);

  const when = { type: 'every' as const, text: 'day at 02:00', timeZone: 'Europe/Berlin' };
  const { plan } = await ada.api.plans.add({ submission, when });
  await writeFile(join(cwd, 'four.txt'), 'four');
  const planned = await ada.api.plans.now({ selector: String(plan.id) });
  expect(await waitForSucceededCount(ada, planned.job)).toBe(4);
  expect(await readdir(cwd)).toContain('three.txt.copy');
}, 90_000);

it('newOnly runs only the tasks that have not succeeded before, comparing files by content', async () => {
  const [ada] = swarm.nodes;
  if (ada === undefined) throw new Error('a machine was asked for');
  const cwd = join(ada.home, 'photos');
  await mkdir(cwd);
  const write = (name: string, text: string): Promise<void> => writeFile(join(cwd, name), text);
  for (const name of ['a.png', 'b.png', 'bad.png']) await write(name, name);
  await write('tool', 'one');
  const command = 'case "$0" in bad*) exit 1;; esac; cat "$0" tool > "$0.small"';
  const asked = {
    argv: ['sh', '-c', command, '{file}'],
    cwd,
    inputs: ['tool'],
    outputs: ['{file}.small'],
    newOnly: true,
    each: { type: 'files' as const, globs: ['*.png'] },
  };
  const submit = async (): Promise<number> => {
    const { job, taskCount } = await ada.api.tasks.submit(asked);
    await waitForSucceededCount(ada, job);
    return taskCount;
  };
  expect(await submit()).toBe(3);
  await write('0.png', 'new');
  await write('a.png', 'other');
  await write('b.png', 'b.png');
  // The three tasks are for the new file, the changed file and the file that failed.
  expect((await ada.api.tasks.preview(asked)).taskCount).toBe(3);
  expect(await submit()).toBe(3);
  await rm(join(cwd, 'bad.png'));
  const nothing = 'Nothing is new: all 3 tasks have succeeded before.';
  await expect(ada.api.tasks.submit(asked)).rejects.toThrow(nothing);
  await write('tool', 'two');
  expect(await submit()).toBe(3);
  expect(await ada.api.tasks.submit({ ...asked, newOnly: false })).toMatchObject({ taskCount: 3 });
}, 90_000);
