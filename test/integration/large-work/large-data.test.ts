import { describe, expect, it } from 'vitest';
import { until } from '../../../scripts/swarm/node-process.ts';
import { household } from './household.ts';

const { folder, machine, tasksOf } = household(['ada', 'bob'], { slots: 1 });
const files = (count: number, bytes: number) =>
  `mkdir in; for n in $(seq ${count}); do head -c ${bytes} /dev/urandom > in/$n; done; cksum in/* > local`;
const each = `--each-file 'in/*' --into out --stdout '{name}'`;
const lastJob = async () => (await machine().api.tasks.show({ selector: 'last' })).view.job;
/** Runs `script` while no machine takes tasks. */
async function beforeAnyTask(script: () => Promise<unknown>) {
  for (const name of ['ada', 'bob']) await machine(name).api.policy.set({ slots: 0 });
  await script();
  for (const name of ['ada', 'bob']) await machine(name).api.policy.set({ slots: 1 });
}

describe('inputs that are read after their job has started', { timeout: 120_000 }, () => {
  it('may be deleted as soon as submit has returned, and outlast a clean-up and a crash', async () => {
    const { sh } = await folder();
    await beforeAnyTask(async () => {
      await sh(`${files(4, 9e6)}; skein submit ${each} -- cksum {}; rm -r in; skein keep --free`);
      await machine().kill();
      await machine().start();
    });
    await sh('skein wait last');
    expect(await sh('cat out/*')).toBe(await sh('cat local'));
  });

  it('fail only their own task if they were changed or deleted without a copy', async () => {
    const { sh } = await folder();
    await beforeAnyTask(() =>
      sh(`${files(4, 1e5)}; skein submit --no-copy ${each} -- cksum {}; echo >> in/1; rm in/2; touch in/3`),
    );
    expect(await sh('skein wait last || echo $?')).toBe('10');
    const [changed, deleted] = await tasksOf('last');
    expect(changed?.reason).toContain('has changed');
    expect(deleted?.reason).toContain('was deleted');
    await sh('skein again last --new-only --wait');
    expect(await tasksOf('last')).toHaveLength(1);
    expect(await sh('cat out/*')).toBe(await sh('cksum in/*'));
  });

  it('fail only the tasks of a deleted subfolder', async () => {
    const { sh } = await folder({ 'in/a/1': '1', 'in/b/2': '2', 'in/c/3': '3' });
    await beforeAnyTask(() => sh(`skein submit --no-copy --each-file 'in/*/*' -- cksum {}; rm -r in/b`));
    expect(await sh('skein wait last || echo $?')).toBe('10');
    expect((await tasksOf('last')).map(({ state }) => state)).toEqual(['succeeded', 'failed', 'succeeded']);
  });

  it('are still split after their metadata has changed', async () => {
    const { sh } = await folder({ 'in/a.txt': '1\n2\n3\n4\n' });
    await beforeAnyTask(() =>
      sh(`skein submit --no-copy --split 2lines ${each} -- cat {}; chmod 600 in/*; touch in/*`),
    );
    await sh('skein wait last; cmp in/a.txt out/a.txt');
    expect(await tasksOf('last')).toHaveLength(2);
  });

  it('make the job wait while their folder is missing, also across a restart', async () => {
    const { sh } = await folder();
    const waiting = () =>
      until(
        'the job to say why it waits',
        60_000,
        async () => (await lastJob()).hint?.includes('Connect the disk') || null,
      );
    await beforeAnyTask(() => sh(`${files(3, 5e6)}; skein submit --no-copy --private ${each} -- cksum {}; mv in away`));
    await waiting();
    await machine().stop();
    await machine().start();
    await waiting();
    await sh('mv away in; skein wait last');
    expect(await sh('cat out/*')).toBe(await sh('cat local'));
  });

  it('are replaced by their edited versions, also in batches', async () => {
    const { sh } = await folder({ 'a.txt': 'a\n', 'b.txt': 'b\n', 'c.txt': 'c\n' });
    await sh(
      `skein submit --only-named --no-copy --wait --batch 2 --each-file '*.txt' --output {} -- perl -pi -e 's/^/new /' {}`,
    );
    expect(await sh('cat *')).toBe('new a\nnew b\nnew c');
  });
});
