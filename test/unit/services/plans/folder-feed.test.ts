import { appendFileSync, chmodSync, utimesSync, writeFileSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { Seen } from '../../../../src-main/formats/job-records.ts';
import { FolderFeed } from '../../../../src-main/services/plans/folder-feed.ts';
import { tick } from '../../../folder-model/faulty-disk.ts';
import { LocalReplica, ManualClock } from '../fakes.ts';
import { temporaryStore } from '../temporary-store.ts';

it('reports a file only in its final state if its stalled writer finishes during the scan', async () => {
  const { root, store, select } = await temporaryStore();
  const { absolute } = await select('inbox/a.txt', 'half');
  const clock = new ManualClock();
  const plan = {
    shown: { when: { text: 'inbox/*' }, runs: [] },
    submission: { cwd: root, outputFolder: 'done' },
  } as never;
  const peer = () => ({ store, replica: new LocalReplica() }) as never;
  const feed = new FolderFeed({ peer, clock, update: vi.fn() }, plan, vi.fn());
  onTestFinished(() => feed.close());
  const scan = async () => {
    await clock.advance(4_000);
    return (await feed.next(plan)).batch;
  };
  await scan();
  // A scan reads the clock before and after it lists the folder.
  await clock.advance(4_000);
  const now = clock.now();
  vi.spyOn(clock, 'now')
    .mockReturnValueOnce(now)
    .mockImplementationOnce(() => {
      appendFileSync(absolute, ' more');
      return now;
    });
  expect([(await feed.next(plan)).batch, await scan()]).toEqual([null, null]);
  expect(await scan()).toMatchObject({ seen: { [absolute]: { stamp: expect.stringMatching(/^9\//) } } });
});

it('reports an edit that keeps the size and the time, but no change of permissions', async () => {
  const { root, store, select } = await temporaryStore();
  const { absolute } = await select('inbox/a.txt', '');
  const save = (text: string): void => {
    tick(root);
    writeFileSync(absolute, text);
    utimesSync(absolute, 1_000, 1_000);
  };
  const clock = new ManualClock();
  const plan = {
    shown: { when: { text: 'inbox/*' }, runs: [] },
    submission: { cwd: root, outputFolder: 'done' },
    seen: {} as Seen,
  };
  const peer = () => ({ store, replica: new LocalReplica() }) as never;
  const update = async (_id: number, _shown: unknown, more?: object) => void Object.assign(plan, more);
  const feed = new FolderFeed({ peer, clock, update }, plan as never, vi.fn());
  onTestFinished(() => feed.close());
  let batches = 0;
  /** Scans until the feed has nothing left to wait for. */
  const batchesSoFar = async (): Promise<number> => {
    for (let againMs = 0; againMs < 10_000;) {
      await clock.advance(4_000);
      const next = await feed.next(plan as never);
      if (next.batch !== null) batches++;
      Object.assign(plan.seen, next.batch?.seen);
      ({ againMs } = next);
    }
    return batches;
  };
  save('old');
  expect(await batchesSoFar()).toBe(1);
  tick(root);
  chmodSync(absolute, 0o444);
  expect(await batchesSoFar()).toBe(1);
  chmodSync(absolute, 0o644);
  save('new');
  expect(await batchesSoFar()).toBe(2);
});
