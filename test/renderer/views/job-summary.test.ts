import { describe, expect, it } from 'vitest';
import { elapsedMs, type Job } from '../../../shared/contract/job-views.ts';
import type { InputFile } from '../../../shared/contract/results.ts';
import { translated } from '../../../shared/language/i18n.ts';
import { msg } from '../../../shared/language/msg.ts';
import { describeCause, linesBeside } from '../../../src-renderer/views/tasks/failure-words.ts';
import { filterJobs } from '../../../src-renderer/views/tasks/job-filters.ts';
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

  it('says how far a held job is, and not again that it is held', () => {
    const text = translated(msg('status.jobIsHeld', { held: msg('placement.held', { id: running.id }) }));
    const held = { ...running, held: true, status: { ...running.status, kind: 'held' as const, text } };
    expect(jobHeadline(held, 0)).toBe('228 of 480 done, 2 failed');
    expect(jobHeadline({ ...held, taskCount: 1 }, 0)).toBe('');
  });

  it('counts the time of a retried job from the retry', () => {
    expect(elapsedMs({ submittedAt: 0, retriedAt: 60_000, endedAt: 62_000 }, 90_000)).toBe(2_000);
  });

  it('is found by a machine that the job ran on', () => {
    const elsewhere = { ...running, where: [{ id: 'b', name: 'Berta' }] };
    expect(filterJobs([running, elsewhere], { tab: 'all', search: 'bert', self: 'desk' })).toEqual([elsewhere]);
  });

  it('names a cause once, with all its items and machines', () => {
    const cause = {
      text: 'no such column',
      firstTask: 0,
      taskCount: 70,
      names: ['a', 'b'],
      nameCount: 70,
      machines: [node, { id: 'b', name: 'berta' }],
      exit: { code: 1, outcome: 'exit code 1', isUnreadable: false },
    };
    expect(describeCause(cause, false)).toEqual({
      headline: 'no such column',
      remarks: ['Failed: a, b and 68 more on desk and berta'],
    });
    expect(describeCause({ ...cause, text: 'a: empty', commonText: '…: empty' }, false).headline).toBe(
      '70 tasks failed: empty',
    );
    expect(linesBeside(cause, 'no such column')).toBe('');
    expect(linesBeside(cause, '  line 3\nno such column')).toBe('  line 3\nno such column');
  });

  it('names the machine before the cause of one file, which may end with advice', () => {
    const text = 'the file is damaged; “Allow damaged files” converts it anyway';
    const cause = { text, firstTask: 0, taskCount: 1, names: ['a.mp4'], nameCount: 1, machines: [node] };
    expect(describeCause(cause, true).remarks).toEqual([`On desk: ${text}`]);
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
