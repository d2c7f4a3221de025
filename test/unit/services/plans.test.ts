import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Plan } from '../../../shared/contract/plans.ts';
import { submissionSchema, type Submission } from '../../../shared/contract/tasks.ts';
import { FailureError, fail, valueOf, type Failure } from '../../../shared/domain/failure.ts';
import { contentHash, jobId, sessionId, type JobId } from '../../../shared/domain/ids.ts';
import { NothingNew } from '../../../src-main/services/jobs/submit/done-before.ts';
import { KeptPlans } from '../../../src-main/services/plans/kept-plans.ts';
import { similarScheduleWarnings } from '../../../src-main/services/plans/duplicates.ts';
import { Plans } from '../../../src-main/services/plans/plans.ts';
import { LocalReplica, ManualClock, plainJob, silentLogger } from './fakes.ts';

const submission = submissionSchema.parse({ argv: ['true'], cwd: '/tmp', name: 'backup' });
const nightly = { type: 'every', text: 'day at 02:00', timeZone: 'Europe/Berlin' } as const;

let home: string;
let clock: ManualClock;
let replica: LocalReplica;
let plans: Plans;
let refusal: Failure | null;
let lists = 0;
let submitted: Submission[];
/** Jobs whose results are on their way. */
const arriving = new Set<number>();
/** Jobs whose results stay on a worker until they are fetched, and why that fails. */
const deferred = new Map<number, Failure | null>();

/** What a start of the program does. */
async function start(): Promise<void> {
  plans = new Plans({
    ...{ self: replica.self, replica, clock, logger: silentLogger },
    kept: await KeptPlans.open(home, silentLogger),
    submit: async (asked, { signal, recorded }) => {
      if (refusal !== null) throw new FailureError(refusal);
      if (asked.newOnly === true) throw new NothingNew(2, [{ job: 7, tasks: [0, 2] }]);
      submitted.push(asked);
      const manifest = contentHash(String(++lists).padStart(64, '0'));
      await recorded(manifest);
      const job = { submitter: replica.self, spec: plainJob, taskCount: 1, manifest };
      const answer = valueOf(await replica.propose({ type: 'job-submitted', ...job }, { signal }));
      return answer.type === 'job-accepted' ? answer : expect.unreachable('a job');
    },
    isDelivering: (job) => arriving.has(job),
    fetchResults: async (job) => {
      const failure = deferred.get(job);
      if (failure) throw new FailureError(failure);
      if (deferred.delete(job)) arriving.add(job);
    },
    changed: () => undefined,
    say: () => undefined,
  });
  plans.start();
}

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'skein-plans-'));
  clock = new ManualClock();
  clock.moveWall(Date.parse('2026-12-20T20:00Z') - clock.wall());
  replica = new LocalReplica();
  refusal = null;
  submitted = [];
  deferred.clear();
  await start();
});

afterEach(async () => {
  await plans.stop();
  await rm(home, { recursive: true, force: true, maxRetries: 5 });
});

const add = async (more: Partial<Parameters<Plans['add']>[0]> = {}): Promise<Plan> =>
  (await plans.add({ submission, when: nightly, missed: 'run', overlap: false, ...more })).plan;

/** Lets the clock come to a moment, awake; the rest of the time is skipped. */
async function until(text: string): Promise<void> {
  clock.moveWall(Date.parse(text) - 5_000 - clock.wall());
  await clock.advance(30_000);
}

/** Due, state and reason of each run, the newest first. */
const runs = () =>
  plans
    .list()
    .flatMap((plan) =>
      plan.runs.map(({ dueAt, state, reason }) => [new Date(dueAt).toISOString().slice(5, 16), state, reason]),
    );
const jobs = () => replica.state().tasks.jobs();

/** Once it is noted that there is one. */
async function endJob(): Promise<void> {
  await expect.poll(() => runs().some(([, state]) => state === 'going')).toBe(true);
  const [job = expect.unreachable('a job')] = jobs();
  replica.apply({ type: 'tasks-cancelled', job: job.id, indices: null, by: 'me', reason: '' });
}

/** Runs the one task of a job. */
function finish(job: JobId, exitCode: number): void {
  const session = sessionId('s');
  const capacity = { slots: 4, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'everyone' } } as const;
  replica.apply({ type: 'session-opened', session, node: replica.self, name: 'me', ttlMs: 1_000, capacity });
  const attempt = (replica.state().tasks.task(job, 0)?.attemptCount ?? 0) + 1;
  const task = { job, index: 0, attempt };
  replica.apply({ type: 'tasks-assigned', assignments: [{ ...task, node: replica.self, session, reason: '' }] });
  const token = replica.state().tasks.task(job, 0)?.attempts.at(-1)?.token ?? expect.unreachable('an attempt');
  const result = { ...task, token, outcome: { type: 'exited', exitCode } as const, outputs: null };
  replica.apply({ type: 'attempts-finished', session, results: [result] });
}

const off = 'This machine was off or asleep when it was due.';
const full = fail('disk-full', 'The disk is full.').failure;

describe('a plan', () => {
  it('submits its job each time', async () => {
    await add();
    await until('2026-12-21T00:00Z');
    expect(jobs()).toHaveLength(0);
    await until('2026-12-21T01:00Z');
    await endJob();
    await until('2026-12-22T01:00Z');
    await expect.poll(runs).toEqual([
      ['12-22T01:00', 'going', ''],
      ['12-21T01:00', 'cancelled', ''],
    ]);
    expect(plans.list()[0]?.nextAt).toBe(Date.parse('2026-12-23T01:00Z'));
  });

  it('leaves out a run while the one before goes on, unless they may overlap', async () => {
    await add();
    await add({ overlap: true });
    await until('2026-12-21T01:00Z');
    await expect.poll(() => runs().map(([, state]) => state)).toEqual(['going', 'going']);
    await until('2026-12-22T01:00Z');
    await expect.poll(runs).toEqual([
      ['12-22T01:00', 'left-out', 'Job 1 of the run before is still going.'],
      ['12-21T01:00', 'going', ''],
      ['12-22T01:00', 'going', ''],
      ['12-21T01:00', 'going', ''],
    ]);
  });

  it('is not added twice, also after a restart, and a similar one is pointed out', async () => {
    const later = { type: 'at', text: 'in 2 hours', timeZone: 'UTC' } as const;
    const unnamed = { ...submission, name: undefined };
    const first = [await add(), await add({ submission: unnamed, when: later })];
    await plans.stop();
    await start();
    await clock.advance(5_000);
    expect([await add(), await add({ submission: unnamed, when: later })]).toEqual(first);
    const moved = await add({ when: { ...nightly, text: 'day at 03:00' } });
    expect(similarScheduleWarnings(moved, plans.list())).toEqual([
      'Plan 1 already has this name, and stays. To remove it: skein plan remove 1',
      'Plan 2 already runs this command, and stays. To remove it: skein plan remove 2',
    ]);
  });

  it('waits for the run before however many it has to leave out', async () => {
    await add();
    for (let day = 1; day <= 25; day++) {
      const night = new Date(Date.parse('2026-12-20T01:00Z') + day * 86_400_000).toISOString();
      await until(night);
      await expect.poll(() => runs()[0]?.[0]).toBe(night.slice(5, 16));
      await expect.poll(() => runs()[0]?.[1]).toBe(day === 1 ? 'going' : 'left-out');
    }
    expect(jobs()).toHaveLength(1);
    expect(runs()).toHaveLength(21);
  });

  it('runs once, late, when the machine is back, or not at all', async () => {
    await add();
    await add({ missed: 'skip' });
    clock.moveWall(74 * 3_600_000);
    await clock.advance(30_000);
    await expect.poll(runs).toEqual([
      ['12-21T01:00', 'going', off],
      ['12-21T01:00', 'left-out', off],
    ]);
    expect(plans.list().map(({ nextAt }) => nextAt)).toEqual([
      Date.parse('2026-12-24T01:00Z'),
      Date.parse('2026-12-24T01:00Z'),
    ]);
  });

  it('for one time is over after it', async () => {
    await expect(add({ when: { ...nightly, type: 'at', text: 'today 9:00' } })).rejects.toMatchObject({
      failure: { code: 'bad-input' },
    });
    await add({ when: { ...nightly, type: 'at', text: 'tomorrow 7:00' } });
    await until('2026-12-21T06:00Z');
    await endJob();
    expect(plans.list()).toMatchObject([{ state: 'over', nextAt: null, runs: [{ state: 'cancelled' }] }]);
    await expect(plans.resume('1')).rejects.toMatchObject({ failure: { code: 'precondition-failed' } });
    await until('2026-12-29T06:00Z');
    expect(plans.list()).toEqual([]);
  });

  it('tries again when it is refused, and says at last that it gave up', async () => {
    const laterRun = async (): Promise<string | undefined> => {
      await clock.advance(600_000);
      return runs()[0]?.join(' ');
    };
    await add();
    refusal = full;
    await until('2026-12-21T01:00Z');
    await expect.poll(runs).toEqual([['12-21T01:00', 'submitting', 'The disk is full. It is tried again.']]);
    refusal = null;
    await expect.poll(laterRun, { interval: 1, timeout: 5_000 }).toMatch('going');
    await endJob();
    refusal = full;
    await until('2026-12-22T01:00Z');
    await expect.poll(laterRun, { interval: 1, timeout: 5_000 }).toBe('12-22T01:00 refused The disk is full.');
  });

  it('can be paused, and run now', async () => {
    await add();
    await plans.pause('backup');
    await until('2026-12-21T01:00Z');
    expect(jobs()).toHaveLength(0);
    expect(await plans.now('1')).toEqual({ job: 1 });
    await expect(plans.now('1')).rejects.toMatchObject({ failure: { code: 'precondition-failed' } });
    expect(await plans.resume('1')).toMatchObject({ nextAt: Date.parse('2026-12-22T01:00Z') });
    await plans.remove('1');
    await expect(plans.now('1')).rejects.toMatchObject({ failure: { code: 'not-found' } });
  });

  it('waits for a majority, and says so to whoever asked', async () => {
    await add();
    replica.held = true;
    vi.spyOn(replica, 'status').mockReturnValue({ ...replica.status(), coordinator: null });
    const asked = expect(plans.now('1')).rejects.toMatchObject({ failure: { code: 'no-coordinator' } });
    const waits = 'It waits until a majority of the machines can accept it.';
    await expect.poll(() => runs()[0]?.slice(1)).toEqual(['submitting', waits]);
    await clock.advance(30_000);
    await asked;
    replica.release();
    await expect.poll(() => runs()[0]?.[1]).toBe('going');
    expect(jobs()).toHaveLength(1);
  });

  it('does not wait for a clock that was wrong', async () => {
    await add();
    await until('2036-01-01T01:00Z');
    await endJob();
    await until('2026-12-22T00:00Z');
    await until('2026-12-22T01:00Z');
    await expect.poll(() => runs()[0]).toEqual(['12-22T01:00', 'going', '']);
  });
});

describe('steps', () => {
  const step = (name: string, after: readonly string[] = [], more: Partial<typeof submission> = {}) => ({
    ...{ name, after, submission: { ...submission, name: undefined, outputs: ['*'], ...more } },
  });
  const film = { name: 'film', overlap: false, steps: [step('shrink'), step('sheet', [], { gather: ['shrink'] })] };
  const said = () => plans.list().map(({ runs: [run], step: own }) => run?.state ?? own?.waits);
  const end = async (job: number, exitCode: number): Promise<void> => {
    finish(jobId(job), exitCode);
    await clock.advance(200);
  };

  it('begin when those before them have succeeded and their results are there', async () => {
    await plans.follow(film);
    await expect.poll(said).toEqual(['going', 'It waits until film/shrink (job 1) has succeeded.']);
    arriving.add(1);
    await end(1, 0);
    expect(said()).toEqual(['succeeded', 'It waits until the results of film/shrink (job 1) are there.']);
    arriving.clear();
    await clock.advance(200);
    await expect.poll(said).toEqual(['succeeded', 'going']);
    expect(submitted[1]).toMatchObject({ name: 'film/sheet', gather: ['1'] });
  });

  it('fetch results that stayed on a worker, and wait for them', async () => {
    await plans.follow({ ...film, steps: [step('shrink'), step('pack', ['shrink'])] });
    await expect.poll(() => said()[0]).toBe('going');
    deferred.set(1, null);
    await end(1, 0);
    await expect.poll(() => arriving.has(1)).toBe(true);
    await clock.advance(1_000);
    expect(submitted).toHaveLength(1);
    arriving.clear();
    await clock.advance(200);
    await expect.poll(said).toEqual(['succeeded', 'going']);
  });

  it('are refused when such results are lost, unless they only report a failure', async () => {
    await plans.follow({ ...film, steps: [step('a'), step('pack', ['a:ended']), step('tell', ['a:failed'])] });
    await expect.poll(() => said()[0]).toBe('going');
    deferred.set(1, fail('not-found', 'ben no longer has the results.').failure);
    await end(1, 1);
    await expect.poll(said).toEqual(['failed', 'refused', 'going']);
    expect(plans.find('film/pack').plan.runs[0]?.reason).toBe('ben no longer has the results.');
  });

  it('are left out after one that failed, and begin when that has succeeded after all', async () => {
    await plans.follow({ ...film, steps: [...film.steps, step('tell', ['shrink:failed'])] });
    await expect.poll(() => said()[0]).toBe('going');
    await end(1, 1);
    await expect.poll(said).toEqual(['failed', 'left-out', 'going']);
    expect(plans.find('film/sheet').plan).toMatchObject({
      runs: [{ reason: 'It follows film/shrink (job 1), which has failed.' }],
      step: { waits: 'It follows film/shrink (job 1), which has failed. It begins when “skein retry 1” succeeds.' },
    });
    replica.apply({ type: 'tasks-retried', job: jobId(1), indices: null, by: 'me' });
    await end(1, 0);
    await expect.poll(said).toEqual(['succeeded', 'going', 'going']);
  });

  it('do not begin twice when they are asked for twice, also after a restart', async () => {
    const { plans: made } = await plans.follow(film);
    await expect.poll(() => said()[0]).toBe('going');
    await plans.stop();
    await start();
    expect(await plans.follow(film)).toMatchObject({ going: true, plans: made.map(({ id }) => ({ id })) });
    expect(plans.list()).toHaveLength(2);
    expect(await plans.follow({ ...film, overlap: true })).toMatchObject({ going: false });
    expect(plans.list()).toHaveLength(4);
  });

  it('that gather a job are not added twice, unless “last” is another job by now', async () => {
    const job = { submitter: replica.self, spec: { ...plainJob, outputs: ['*'] }, taskCount: 1 };
    const gather = { name: '', overlap: false, steps: [step('', [], { gather: ['last'] })] };
    const going: boolean[] = [];
    for (const digit of ['a', 'b']) {
      replica.apply({ type: 'job-submitted', ...job, manifest: contentHash(digit.repeat(64)) });
      going.push((await plans.follow(gather)).going, (await plans.follow(gather)).going);
    }
    expect(going).toEqual([false, true, false, true]);
  });

  it('take “last” for a submission that had nothing new to do, until there is another job', async () => {
    const gather = { name: '', overlap: true, steps: [step('', [], { gather: ['last'] })] };
    plans.noteUpToDate(new NothingNew(1, [{ job: 7 }]));
    await plans.follow(gather);
    await expect.poll(said).toEqual(['going']);
    expect(submitted[0]?.workflow?.upstream).toEqual([{ reused: [{ job: 7 }], isGathered: true }]);
    expect((await plans.follow(gather)).plans[0]?.step?.after).toEqual([{ job: 1, end: 'succeeded' }]);
  });

  it('get the earlier results of one that had nothing new to do, also after a restart', async () => {
    const sheet = step('sheet', ['slow'], { gather: ['shrink'] });
    await plans.follow({ ...film, steps: [step('shrink', [], { newOnly: true }), step('slow'), sheet] });
    await expect.poll(() => said().slice(0, 2)).toEqual(['succeeded', 'going']);
    await plans.stop();
    await start();
    await end(1, 0);
    await expect
      .poll(() => submitted[1]?.workflow?.upstream)
      .toEqual([
        { reused: [{ job: 7, tasks: [0, 2] }], isGathered: true },
        { job: 1, isGathered: false },
      ]);
  });

  it.each([
    ['that is not there', [step('sheet', ['shrnk']), step('shrink')], 'sheet follows “shrnk”'],
    ['that waits for them', [step('a', ['b']), step('b', ['a'])], 'a and b would wait for each other'],
    [
      'that brings nothing',
      [step('a', [], { outputs: [] }), step('b', [], { gather: ['a'] })],
      'a brings nothing back',
    ],
  ])('cannot follow one %s', async (_what, steps, message) => {
    await expect(plans.follow({ ...film, steps })).rejects.toThrow(message);
  });
});

describe('a restart', () => {
  it('neither loses a plan nor fires a run twice', async () => {
    await add();
    await until('2026-12-21T01:00Z');
    await expect.poll(runs).toEqual([['12-21T01:00', 'going', '']]);
    await plans.stop();
    await start();
    await clock.advance(60_000);
    await expect.poll(runs).toEqual([['12-21T01:00', 'going', '']]);
    expect(jobs()).toHaveLength(1);
  });

  it.each([
    ['has come to the log meanwhile', true],
    ['was lost on the way', false],
  ])('in the middle of a submission: its job %s', async (_what, hasCome) => {
    await add();
    replica.held = true;
    await until('2026-12-21T01:00Z');
    await expect.poll(runs).toEqual([['12-21T01:00', 'submitting', '']]);
    await plans.stop();
    if (hasCome) replica.release();
    else replica.forget();
    await start();
    await clock.advance(60_000);
    await expect.poll(runs).toMatchObject([['12-21T01:00', 'going', expect.any(String)]]);
    expect(jobs()).toHaveLength(1);
  });
});
