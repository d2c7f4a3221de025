import { expect, it } from 'vitest';
import {
  noLimits,
  parseLocalExecutable,
  whyLimited,
  type AcceptLimits,
} from '../../../../shared/domain/accept-limits.ts';
import { isCommandLauncher } from '../../../../shared/domain/command-launchers.ts';
import { contentHash } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { placementViewOf } from '../../../../src-main/core/state-machine/state.ts';
import { restoreSnapshot, takeSnapshot } from '../../../../src-main/core/state-machine/snapshot.ts';
import { explainJob } from '../../../../src-main/core/tasks/explain-placement.ts';
import { level32 } from '../../../released-levels.ts';
import { capacity, Log, machine, run } from '../state-machine/harness.ts';

/** Returns a log in which ben runs other members' tasks within `limits`. Ada has no slots. */
function limited(limits: AcceptLimits): Log {
  const log = new Log();
  log.open('ada', 0);
  log.open('ben');
  set(log, limits);
  return log;
}
const set = (log: Log, limits: AcceptLimits) =>
  log.do({ type: 'capacity-changed', session: run('ben'), capacity: { ...capacity(4), limits } });
const placed = (log: Log): number[] => log.place().assignments.map(({ job }) => job);
const asks: AcceptLimits = { ...noLimits, asks: true };

it('a machine gets only the executables that its owner allowed, named exactly as the owner named them', () => {
  const log = limited({ ...noLimits, only: ['ffmpeg', 'lame'] });
  log.submit(1, { argv: ['ffmpeg', '-i', 'a.mov'] }, 'ada');
  log.submit(1, { argv: ['./ffmpeg'] }, 'ada');
  log.submit(1, { argv: ['sh', '-c', 'ffmpeg'] }, 'ada');
  log.submit(1, { argv: ['lame'], env: { LD_PRELOAD: './evil.so' } }, 'ada');
  log.submit(1, { argv: ['sh'] }, 'ben');
  expect(placed(log)).toEqual([1, 5]);
  expect(english(explainJob(placementViewOf(log.state), log.job(3)).machines[1]?.verdict)).toBe(
    'runs only ffmpeg and lame for others',
  );
});

it('a machine that requires consent gets nothing until its owner approves, and the job explains the wait', () => {
  const log = limited(asks);
  log.submit(2, {}, 'ada');
  expect(placed(log)).toEqual([]);
  expect(english(explainJob(placementViewOf(log.state), log.job(1)).sentence)).toBe(
    '2 waiting. It waits for approval from the owner of ben.',
  );
  log.open('carla', 1);
  expect(placed(log)).toEqual([1]);
  set(log, { ...asks, answers: [{ about: 'job', value: log.job(1).manifest, yes: true }] });
  expect(placed(log)).toEqual([1, 1]);
});

it('an answer about a job overrides standing answers, among which any refusal wins', () => {
  const log = limited(asks);
  log.submit(1, { argv: ['ffmpeg'] }, 'ada');
  const { manifest } = log.job(1);
  const general = [
    { about: 'machine', value: machine('ada'), yes: true },
    { about: 'program', value: 'ffmpeg', yes: false },
  ] as const;
  set(log, { ...asks, answers: general });
  expect(placed(log)).toEqual([]);
  expect(english(explainJob(placementViewOf(log.state), log.job(1)).machines[1]?.verdict)).toBe('its owner declined');
  set(log, { ...asks, answers: [...general, { about: 'job', value: contentHash('ff'), yes: true }] });
  expect(placed(log)).toEqual([]);
  set(log, { ...asks, answers: [...general, { about: 'job', value: manifest, yes: true }] });
  expect(placed(log)).toEqual([1]);
});

it('an approval after a refusal takes effect, and the limits survive a snapshot', () => {
  const log = limited(noLimits);
  log.submit(1, {}, 'ada');
  const [key] = log.assignAll();
  if (key === undefined) throw new Error('nothing was assigned');
  set(log, asks);
  log.finish('ben', key, { type: 'rejected', reason: 'waits for approval from its owner' });
  set(log, { ...asks, answers: [{ about: 'machine', value: machine('ada'), yes: true }] });
  const restored = restoreSnapshot(takeSnapshot(log.state));
  if (!restored.ok) throw new Error(english(restored.failure.message));
  expect(placed(new Log(restored.value))).toEqual([1]);
});

it('a job whose executable no other machine has waits for consent, and fails if that machine lacks it too', () => {
  const log = limited(asks);
  log.open('carla');
  log.submit(1, { argv: ['ffmpeg'] }, 'ada');
  log.state.levels.initialize(level32);
  const lacking = { type: 'broken', reason: '', retryable: true, exitCode: 127 } as const;
  const [first] = log.assignAll();
  if (first === undefined) throw new Error('nothing was assigned');
  log.finish('carla', first, lacking);
  expect(log.task(1, 0).state).toBe('waiting');
  set(log, { ...asks, answers: [{ about: 'machine', value: machine('ada'), yes: true }] });
  const [second] = log.assignAll();
  if (second === undefined) throw new Error('nothing was assigned');
  log.finish('ben', second, lacking);
  expect(log.task(1, 0).state).toBe('failed');
});

it('other members get no more of a machine than its owner shares, while the owner gets all of it', () => {
  const log = limited({ ...noLimits, cores: 2, memoryBytes: 8 * 1_024 ** 3 });
  log.submit(3, {}, 'ada');
  log.submit(1, { slots: 3 }, 'ada');
  log.submit(1, { memoryBytes: 9 * 1_024 ** 3 }, 'ada');
  expect(placed(log)).toEqual([1, 1]);
  log.submit(3, {}, 'ben');
  expect(placed(log)).toEqual([1, 4, 4, 4]);
  const verdict = (job: number) => explainJob(placementViewOf(log.state), log.job(job)).machines[1]?.verdict;
  expect(english(verdict(2))).toBe('shares only 2 of its cores, a task of this job takes 3');
  const { submitter, spec } = log.job(3);
  expect(english(whyLimited({ ...noLimits, memoryBytes: 8 * 1_024 ** 3 }, { submitter, spec }))).toBe(
    'shares only 8.0 GiB of memory, a task of this job takes 9.0 GiB',
  );
});

it('distinguishes installed executables from job files, and recognises those that launch others', () => {
  for (const own of ['ffmpeg', 'g++', '/opt/ffmpeg 6/ffmpeg', 'C:\\Tools\\ffmpeg.exe'])
    expect(parseLocalExecutable(own).ok).toBe(true);
  for (const other of ['', '.\\ffmpeg.exe', './ffmpeg', '/usr/bin/../x', 'sh -c'])
    expect(parseLocalExecutable(other).ok).toBe(false);
  for (const starter of ['sh', 'python3.12', '/usr/bin/env', 'C:\\Windows\\cmd.exe', 'Blender'])
    expect(isCommandLauncher(starter)).toBe(true);
  expect(isCommandLauncher('ffmpeg')).toBe(false);
});
