import { appendFileSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { FolderFeed } from '../../../../src-main/services/plans/folder-feed.ts';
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
