import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { deferredCancellationsFolder } from '../../../../shared/domain/attach.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { DeferredCancellations } from '../../../../src-main/services/jobs/deferred-cancellations.ts';
import { ManualClock, silentLogger } from '../fakes.ts';

it('cancels the jobs that commands have left, at the start and later, and retries only after an outage', async () => {
  const home = await mkdtemp(join(tmpdir(), 'skein-deferred-'));
  onTestFinished(() => rm(home, { recursive: true, force: true }));
  const folder = join(home, deferredCancellationsFolder);
  await mkdir(folder);
  for (const job of ['1', '2', '3']) await writeFile(join(folder, job), 'SIGTERM');
  let hasMajority = false;
  const cancel = vi.fn(async (job: string, _reason: string) => {
    if (job === '2') throw failureError('not-found', 'no such job');
    if (job === '3' && !hasMajority) throw failureError('no-quorum', 'no majority');
  });
  const clock = new ManualClock();
  const cancellations = new DeferredCancellations({ home, clock, logger: silentLogger, cancel });
  onTestFinished(() => cancellations.stop());

  await cancellations.load();
  cancellations.start();
  expect(cancel).toHaveBeenCalledWith('1', 'SIGTERM');
  await expect.poll(() => readdir(folder)).toEqual(['3']);

  hasMajority = true;
  await writeFile(join(folder, '4'), 'SIGHUP');
  await expect.poll(() => clock.advance(5_000).then(() => readdir(folder))).toEqual([]);
  expect(cancel).toHaveBeenCalledWith('4', 'SIGHUP');
});
