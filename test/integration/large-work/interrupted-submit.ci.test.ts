import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';
import { connect, type SkeinError } from '../../../src-main/hosts/client/main.ts';
import { household } from './household.ts';

const { folder, machine } = household(['ada'], { slots: 1 });

/** Kills the node as soon as the job exists, while its inputs are still being copied. */
async function interrupt(submit: (place: Awaited<ReturnType<typeof folder>>) => Promise<unknown>) {
  const place = await folder();
  await place.sh('for n in $(seq 40); do dd if=/dev/zero of=$n.bin bs=1 count=1 seek=20000000 2>&1; done');
  await machine().api.policy.set({ slots: 0 });
  const known = new Set((await machine().api.tasks.list()).view.jobs.map(({ id }) => id));
  const reported = submit(place);
  let job: number | undefined;
  while (job === undefined) job = (await machine().api.tasks.list()).view.jobs.find(({ id }) => !known.has(id))?.id;
  await machine().kill();
  return { job, reported: await reported };
}

async function expectJobNamed(submit: Parameters<typeof interrupt>[0]) {
  const { job, reported } = await interrupt(submit);
  expect(reported).toContain(`Job ${job} may exist`);
}

it('a restart cancels only the job whose client never got its number', { timeout: 120_000 }, async () => {
  const submit = (cwd: string, glob: string) =>
    machine().api.tasks.submit({ argv: ['cksum', '{}'], cwd, each: { type: 'files', globs: [glob] } });
  const stateOf = async (id: number) => (await machine().api.tasks.show({ selector: String(id) })).view.job.state;
  const other = await folder();
  await other.sh('for n in 1 2; do head -c 20000000 /dev/urandom > $n; done');
  await machine().api.policy.set({ slots: 0 });
  const answered = await submit(other.cwd, '*');
  const { job } = await interrupt(({ cwd }) => submit(cwd, '*.bin').catch(String));
  await machine().start();
  await expect.poll(() => stateOf(job), { timeout: 60_000 }).toBe('cancelled');
  await expect.poll(() => stateOf(answered.job), { timeout: 60_000 }).toBe('succeeded');
});

describe('a submission whose node dies names its job', { timeout: 120_000 }, () => {
  it('on the command line', () =>
    expectJobNamed(({ sh }) => sh(`! skein submit --json --each-file '*.bin' -- cksum {} 2>&1`)));

  it('in the client library', () =>
    expectJobNamed(async ({ cwd }) => {
      const skein = await connect({ home: machine().home });
      onTestFinished(() => skein.close());
      return skein.submit(['cksum', '{}'], { cwd, files: '*.bin' }).catch(({ hint }: SkeinError) => hint);
    }));

  it.skipIf(findSystemTool('python3') === null)('in Python', () => {
    const path = fileURLToPath(new URL('../../../python', import.meta.url));
    const script = 'import skein; skein.Skein().submit(["cksum", "{}"], files="*.bin")';
    return expectJobNamed(({ sh }) => sh(`! PYTHONPATH='${path}' python3 -B -c '${script}' 2>&1`));
  });
});
