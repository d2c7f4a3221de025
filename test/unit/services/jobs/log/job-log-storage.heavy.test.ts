import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { contentHash, nodeId, slot, wallTime } from '../../../../../shared/domain/ids.ts';
import { openJournal } from '../../../../../src-main/adapters/disk/segment-journal.ts';
import { LogCopy } from '../../../../../src-main/core/job-log/log-copy.ts';
import { supportedLevel } from '../../../../../src-main/core/levels/feature-levels.ts';
import { JobLogStorage } from '../../../../../src-main/services/jobs/log/job-log-storage.ts';
import { plainJob } from '../../fakes.ts';

it('a start replays only the latest jobs and reconnections, however often the node was restarted', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'skein-job-log-'));
  const storage = new JobLogStorage({ open: () => openJournal(folder) });
  onTestFinished(() => storage.close().then(() => rm(folder, { recursive: true })));
  const owner = nodeId('owner');
  const copy = LogCopy.empty(owner, 0);
  copy.state.levels.initialize(supportedLevel);
  const job = {
    submitter: owner,
    spec: plainJob,
    taskCount: 1,
    manifest: contentHash('a'.repeat(64)),
    signature: 'ab'.repeat(64),
  };
  const replayed = async (): Promise<number> => {
    using entries = vi.spyOn(LogCopy.prototype, 'apply');
    using snapshots = vi.spyOn(LogCopy, 'restore');
    expect((await storage.load(owner))?.copy.snapshot()).toEqual(copy.snapshot());
    return entries.mock.calls.length + snapshots.mock.calls.length;
  };
  for (let sequence = 1; sequence <= 300; sequence++) {
    const request = {
      client: 'owner#1',
      sequence,
      answeredBelow: sequence,
      command: { type: 'job-submitted', ...job },
    } as const;
    const entry = { slot: slot(copy.slot + 1), logged: { request, at: wallTime(sequence) } };
    await storage.append(copy, { type: 'entries', entries: [entry] }, false);
    copy.apply(entry);
    if (sequence === 150) await replayed();
  }
  expect(copy.state.tasks.jobs()).toHaveLength(300);
  expect(await replayed()).toBeLessThan(100);
  for (let count = 0; count < 40; count++)
    await storage.append(copy, { type: 'snapshot', snapshot: copy.snapshot(() => false) }, false);
  expect(await replayed()).toBeLessThan(20);
});
