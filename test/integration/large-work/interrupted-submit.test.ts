import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findSystemTool } from '../../../scripts/system-tools.ts';
import { connect, type SkeinError } from '../../../src-main/hosts/client/main.ts';
import { household } from './household.ts';

const { folder, machine } = household(['ada'], { slots: 1 });

/** Kills the node as soon as the job exists, while its inputs are still being copied. */
async function expectJobNamed(submit: (place: Awaited<ReturnType<typeof folder>>) => Promise<unknown>) {
  const place = await folder();
  await place.sh('for n in $(seq 40); do dd if=/dev/zero of=$n.bin bs=1 count=1 seek=20000000 2>&1; done');
  await machine().api.policy.set({ slots: 0 });
  const known = new Set((await machine().api.tasks.list()).view.jobs.map(({ id }) => id));
  const reported = submit(place);
  let job: number | undefined;
  while (job === undefined) job = (await machine().api.tasks.list()).view.jobs.find(({ id }) => !known.has(id))?.id;
  await machine().kill();
  expect(await reported).toContain(`Job ${job} may exist`);
}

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
