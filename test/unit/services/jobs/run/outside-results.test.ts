import { mkdtemp, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { english } from '../../../../../shared/language/message.ts';
import { OutsideResults } from '../../../../../src-main/services/jobs/run/finish/outside-results.ts';

it('names a result outside the folder if the submitter is away, and holds deletions back', async () => {
  const folder = await realpath(await mkdtemp(join(tmpdir(), 'skein-outside-')));
  onTestFinished(() => rm(folder, { recursive: true }));
  const path = join(folder, 'all.pdf').replaceAll('\\', '/');
  await writeFile(path, 'pages');
  const results = new OutsideResults({ rpc: { serve: () => undefined }, connected: () => [] } as never);
  const work = { key: { job: 1, index: 0 }, spec: { argv: ['cp', 'a.pdf', path] }, submitter: 'ada' };
  const exit = { type: 'exited', exitCode: 0, homeUse: { isConfined: false, startedAt: 0 } };
  const task = { manifest: { roots: [] }, item: { index: 0 }, exit };

  const found = await results.check(work as never, task as never, new AbortController().signal);
  expect(found.lostResult).toBeUndefined();
  expect(found.leftInTemporary).toMatchObject([{ path: 'all.pdf' }]);
  expect(found.remarks?.map((remark) => english(remark))).toEqual([expect.stringContaining(`wrote ${path}`)]);
});
