import { describe, expect, it } from 'vitest';
import type { Job } from '../../../shared/contract/job-views.ts';
import type { InputFile } from '../../../shared/contract/results.ts';
import { formatRoughAge, jobHeadline, needsReason } from '../../../src-renderer/views/tasks/job-summary.ts';
import { readSizeChange } from '../../../src-renderer/views/tasks/space-saved.ts';
import { jobs } from '../fake/demo-jobs.ts';

const node = { id: 'desk', name: 'desk' };
const all = jobs(false, 0, { desk: node, studio: node, render: node, laptop: node, attic: node });
const running = all[0] as Job;

describe('the summary of a job', () => {
  it('has a reason only if the job waits or has failed', () => {
    expect(all.filter(needsReason).map(({ state }) => state)).toEqual(['waiting', 'failed']);
  });

  it('counts for a running job, unless something hinders it', () => {
    expect(jobHeadline({ ...running, endsAt: 300_000 }, 0)).toBe('228 of 480 done, 2 failed, about 5 min left');
    const status = { ...running.status, text: 'the others wait' };
    const unreachable = { ...status, counts: { ...status.counts, unreachable: 1 } };
    for (const hindrance of [{ held: true }, { status: unreachable }, { hint: 'Resume desk.' }])
      expect(jobHeadline({ ...running, status, ...hindrance }, 0)).toBe('the others wait');
  });

  it('gives an age in one unit', () => {
    expect([59_900, 61_000, 7_100_000].map(formatRoughAge)).toEqual(['59 s', '1 min', '1 h']);
  });

  it('compares sizes on all pages, but only of files whose results are still there', async () => {
    const file = (bytes: number, ...results: number[]): InputFile => ({
      name: 'a.jpg',
      bytes,
      task: 0,
      state: 'succeeded',
      status: { kind: 'succeeded' },
      machines: [],
      results: results.map((size) => ({ task: 0, path: 'a', name: 'a', place: '', bytes: size, state: 'there' })),
    });
    const undone = file(900, 90);
    const gone = undone.results.map((result) => ({ ...result, state: 'gone' as const }));
    const files = [file(100, 10), file(500), file(200, 20, 5), { ...undone, results: gone }];
    const change = await readSizeChange(
      ({ from = 0 }) => Promise.resolve({ files: files.slice(from, from + 2) }),
      '1',
      files.length,
    );
    expect(change).toEqual({ before: 300, after: 35 });
  });
});
