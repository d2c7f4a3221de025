import { describe, expect, it, vi } from 'vitest';
import { FailureError, fail } from '../../../../shared/domain/failure.ts';
import { contentHash, jobId } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { AllUpToDateError } from '../../../../src-main/services/jobs/submit/reuse/skip-up-to-date.ts';
import { PlanStore } from '../../../../src-main/services/plans/plan-store.ts';
import { similarScheduleWarnings } from '../../../../src-main/services/plans/duplicate-schedules.ts';
import { plainJob, settled, silentLogger } from '../fakes.ts';
import {
  add,
  arriving,
  clock,
  deferred,
  endJob,
  finish,
  home,
  jobs,
  lastOrdinal,
  nightly,
  plans,
  refuseWith,
  replica,
  runs,
  start,
  stateOf,
  submission,
  submitted,
  unpluggedMountOf,
  until,
  useScheduler,
} from './scheduler-fixture.ts';

useScheduler();

const off = 'This machine was off or asleep when it was due.';
const full = fail('disk-full', 'The disk is full.').failure;

describe('a schedule', () => {
  it('keeps the notices of a job that is no longer known', async () => {
    await plans.now(String((await add()).id));
    stateOf.mockReturnValue({ remarks: ['a.mkv lost a track'] });
    await clock.advance(30_000);
    await plans.stop();
    stateOf.mockReset();
    await start();
    expect(english(plans.list())[0]?.runs[0]?.notices).toEqual(['a.mkv lost a track']);
  });

  it('waits and says why while the ledger cannot be read', async () => {
    await add({ submission: { ...submission, inputs: ['a'] } });
    unpluggedMountOf.mockRejectedValue(new Error('EIO'));
    await until('2026-12-21T01:00Z');
    await expect.poll(() => runs()[0]?.[2]).toMatch(/Could not check whether the disk.*EIO/);
    expect(jobs()).toHaveLength(0);
    unpluggedMountOf.mockReset();
    await expect.poll(() => clock.advance(5_000).then(jobs)).toHaveLength(1);
  });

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
    expect(english(plans.list())[0]?.nextAt).toBe(Date.parse('2026-12-23T01:00Z'));
  });

  it('skips a run while the previous one is running, unless overlap is allowed', async () => {
    await add();
    await add({ overlap: true });
    await until('2026-12-21T01:00Z');
    await expect.poll(() => runs().map(([, state]) => state)).toEqual(['going', 'going']);
    await until('2026-12-22T01:00Z');
    await expect.poll(runs).toEqual([
      ['12-22T01:00', 'left-out', 'Job 1 of the previous run is still running.'],
      ['12-21T01:00', 'going', ''],
      ['12-22T01:00', 'going', ''],
      ['12-21T01:00', 'going', ''],
    ]);
  });

  it('is not added twice, even after a restart, and a similar one causes a warning', async () => {
    const later = { type: 'at', text: 'in 2 hours', timeZone: 'UTC' } as const;
    const unnamed = { ...submission, name: undefined };
    const first = [await add(), await add({ submission: unnamed, when: later })];
    await plans.stop();
    await start();
    await clock.advance(5_000);
    expect([await add(), await add({ submission: unnamed, when: later })]).toEqual(first);
    const moved = await add({ when: { ...nightly, text: 'day at 03:00' } });
    expect(english(similarScheduleWarnings(moved, plans.list()))).toEqual([
      'Plan 900000001 already has this name and was kept. To remove it: skein plan remove 900000001',
      'Plan 900000002 already runs this command and was kept. To remove it: skein plan remove 900000002',
    ]);
  });

  it('is found by its short number too, and its number is not used again after a restart', async () => {
    const { id } = await add();
    expect(await plans.remove('1')).toMatchObject({ id });
    await plans.stop();
    await start();
    expect(await add()).toMatchObject({ id: id + 1 });
  });

  it('waits for the previous run however many runs it has to skip', async () => {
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

  it('runs missed times once when the machine is back, or skips them if configured', async () => {
    await add();
    await add({ missed: 'skip' });
    clock.moveWall(74 * 3_600_000);
    await clock.advance(30_000);
    await expect.poll(runs).toEqual([
      ['12-21T01:00', 'going', off],
      ['12-21T01:00', 'left-out', off],
    ]);
    expect(english(plans.list()).map(({ nextAt }) => nextAt)).toEqual([
      Date.parse('2026-12-24T01:00Z'),
      Date.parse('2026-12-24T01:00Z'),
    ]);
  });

  it.each([
    ['month on the 30th', '2027-03-30', '2027-02-28'],
    ['0 0 */2 * 1', '2027-02-11', '2027-02-15'],
  ])('“%s” of an earlier release keeps its days until its times are changed', async (text, kept, current) => {
    const when = { type: 'every', text, timeZone: 'UTC' } as const;
    const { id } = await add({ when });
    await plans.pause('backup');
    await plans.stop();
    await (await PlanStore.open(home, silentLogger)).change(id, { dayRules: undefined });
    clock.moveWall(Date.parse('2027-02-10T12:00Z') - clock.wall());
    await start();
    const edit = (to: string) =>
      plans.edit(id, { submission, when: { ...when, text: to }, missed: 'run', overlap: false });
    await edit(text);
    expect((await plans.resume('backup')).nextAt).toBe(Date.parse(kept));
    expect(english(plans.timeWarnings(id))).toEqual([expect.stringContaining('keeps the days')]);
    await edit('hour');
    expect((await edit(text)).nextAt).toBe(Date.parse(current));
    expect(plans.timeWarnings(id)).toEqual([]);
  });

  it('for a single time ends after its run', async () => {
    await expect(add({ when: { ...nightly, type: 'at', text: 'today 9:00' } })).rejects.toMatchObject({
      failure: { code: 'bad-input' },
    });
    await add({ when: { ...nightly, type: 'at', text: 'tomorrow 7:00' } });
    await until('2026-12-21T06:00Z');
    await endJob();
    expect(english(plans.list())).toMatchObject([{ state: 'over', nextAt: null, runs: [{ state: 'cancelled' }] }]);
    await expect(plans.resume('1')).rejects.toMatchObject({ failure: { code: 'precondition-failed' } });
    await until('2026-12-29T06:00Z');
    expect(english(plans.list())).toEqual([]);
  });

  it('retries a refused submission and finally reports that it gave up', async () => {
    const laterRun = async (): Promise<string | undefined> => {
      await clock.advance(600_000);
      return english(runs()[0])?.join(' ');
    };
    await add();
    refuseWith(full);
    await until('2026-12-21T01:00Z');
    await expect.poll(runs).toEqual([['12-21T01:00', 'submitting', 'The disk is full. It will be retried.']]);
    refuseWith(null);
    await expect.poll(laterRun, { interval: 1 }).toMatch('going');
    await endJob();
    refuseWith(full);
    await until('2026-12-22T01:00Z');
    await expect.poll(laterRun, { interval: 1 }).toBe('12-22T01:00 refused The disk is full.');
  });

  it('goes on saying why it cannot run while it skips later runs', async () => {
    const { id } = await add();
    refuseWith(full);
    await until('2026-12-21T01:00Z');
    const reason = 'The disk is full. It will be retried.';
    await expect.poll(() => runs()[0]?.[2]).toBe(reason);
    await until('2026-12-22T01:00Z');
    await expect.poll(() => runs()[0]).toEqual(['12-22T01:00', 'left-out', `The previous run still waits: ${reason}`]);
    expect(english(plans.problems())).toEqual([{ id, name: 'backup', reason }]);
    await plans.pause('backup');
    expect(plans.problems()).toEqual([]);
  });

  it('stops saying that it cannot run once it is edited, and keeps the refused run', async () => {
    const { id } = await add();
    refuseWith(full);
    await expect(plans.now('backup')).rejects.toThrow('The disk is full');
    expect(english(plans.find('backup').plan).problem).toBe('The disk is full.');
    const edited = await plans.edit(id, { submission, when: nightly, missed: 'run', overlap: false });
    expect(edited.problem).toBeUndefined();
    expect(edited.runs).toMatchObject([{ state: 'refused', isOutdated: true }]);
    expect(plans.problems()).toEqual([]);
  });

  it('marks the jobs that it starts by itself, but not one that the user asks for', async () => {
    await add();
    await until('2026-12-21T01:00Z');
    await endJob();
    await plans.now('backup');
    expect(jobs().map(({ spec }) => spec.isScheduled === true)).toEqual([false, true]);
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

  it('waits for a quorum and reports that to the caller', async () => {
    await add();
    replica.held = true;
    vi.spyOn(replica, 'status').mockReturnValue({ ...replica.status(), coordinator: null });
    const asked = expect(plans.now('1')).rejects.toMatchObject({ failure: { code: 'unknown-outcome' } });
    const waits = 'It waits until a majority of the machines can accept it.';
    await expect.poll(() => runs()[0]?.slice(1)).toEqual(['submitting', waits]);
    await clock.advance(30_000);
    await asked;
    replica.release();
    await expect.poll(() => runs()[0]?.[1]).toBe('going');
    expect(jobs()).toHaveLength(1);
  });

  it('recovers from a clock that was far ahead', async () => {
    await add();
    await until('2036-01-01T01:00Z');
    await endJob();
    await until('2026-12-22T00:00Z');
    await until('2026-12-22T01:00Z');
    await expect.poll(() => runs()[0]).toEqual(['12-22T01:00', 'going', '']);
  });
});

describe('workflow steps', () => {
  const step = (name: string, after: readonly string[] = [], more: Partial<typeof submission> = {}) => ({
    name,
    after,
    submission: { ...submission, name: undefined, outputs: ['*'], ...more },
  });
  const film = { name: 'film', overlap: false, steps: [step('shrink'), step('sheet', [], { gather: ['shrink'] })] };
  const stepStates = () => english(plans.list()).map(({ runs: [run], step: own }) => run?.state ?? own?.waits);
  const end = async (job: number, exitCode: number): Promise<void> => {
    finish(jobId(job), exitCode);
    await clock.advance(200);
  };

  it('start when their dependencies have succeeded and delivered their results', async () => {
    await plans.addWorkflow(film);
    await expect.poll(stepStates).toEqual(['going', 'It waits until film/shrink (job 1) has succeeded.']);
    arriving.add(1);
    await end(1, 0);
    expect(english(stepStates())).toEqual(['going', 'It waits until the results of film/shrink (job 1) have arrived.']);
    arriving.clear();
    await clock.advance(200);
    await expect.poll(stepStates).toEqual(['succeeded', 'going']);
    expect(submitted[1]).toMatchObject({ name: 'film/sheet', gather: ['1'] });
  });

  it('start without a delay when the results have arrived', async () => {
    await plans.addWorkflow(film);
    await expect.poll(() => stepStates()[0]).toBe('going');
    arriving.add(1);
    await end(1, 0);
    plans.onDelivered(jobId(1));
    await clock.advance(0);
    expect(plans.find('film/sheet').plan.runs).toEqual([]);
    arriving.clear();
    plans.onDelivered(jobId(1));
    await clock.advance(0);
    await expect.poll(stepStates).toEqual(['succeeded', 'going']);
  });

  it('are stored with every change, also one that is made during a write', async () => {
    await plans.addWorkflow(film);
    await expect.poll(() => stepStates()[0]).toBe('going');
    await plans.stop();
    const store = await PlanStore.open(home, silentLogger);
    const rename = (name: string) =>
      Promise.all(store.list().map(({ shown }) => store.change(shown.id, { shown: { name } })));
    const first = rename('first');
    await settled();
    await rename('second');
    const reopened = await PlanStore.open(home, silentLogger);
    expect(reopened.list().map(({ shown }) => shown.name)).toEqual(['second', 'second']);
    await first;
  });

  it('fetch results that stayed on a worker, and wait for them', async () => {
    await plans.addWorkflow({ ...film, steps: [step('shrink'), step('pack', ['shrink'])] });
    await expect.poll(() => stepStates()[0]).toBe('going');
    deferred.set(1, null);
    await end(1, 0);
    await expect.poll(() => arriving.has(1)).toBe(true);
    await clock.advance(1_000);
    expect(submitted).toHaveLength(1);
    arriving.clear();
    await clock.advance(200);
    await expect.poll(stepStates).toEqual(['succeeded', 'going']);
  });

  it('are refused when such results are lost, unless they only report a failure', async () => {
    await plans.addWorkflow({ ...film, steps: [step('a'), step('pack', ['a:ended']), step('tell', ['a:failed'])] });
    await expect.poll(() => stepStates()[0]).toBe('going');
    deferred.set(1, fail('not-found', 'ben no longer has the results.').failure);
    await end(1, 1);
    await expect.poll(stepStates).toEqual(['failed', 'refused', 'going']);
    expect(english(plans.find('film/pack').plan.runs[0]?.reason)).toBe('ben no longer has the results.');
  });

  it('are skipped after a failed dependency, and start when its retry succeeds', async () => {
    await plans.addWorkflow({ ...film, steps: [...film.steps, step('tell', ['shrink:failed'])] });
    await expect.poll(() => stepStates()[0]).toBe('going');
    await end(1, 1);
    await expect.poll(stepStates).toEqual(['failed', 'left-out', 'going']);
    expect(english(plans.find('film/sheet').plan)).toMatchObject({
      runs: [{ reason: 'It follows film/shrink (job 1), which has failed.' }],
      step: { waits: 'It follows film/shrink (job 1), which has failed. It starts when “skein retry 1” succeeds.' },
    });
    replica.apply({ type: 'tasks-retried', job: jobId(1), indices: null, by: 'me' });
    await end(1, 0);
    await expect.poll(stepStates).toEqual(['succeeded', 'going', 'going']);
  });

  it('do not start twice when submitted twice, even after a restart', async () => {
    const { plans: made } = await plans.addWorkflow(film);
    await expect.poll(() => stepStates()[0]).toBe('going');
    await plans.stop();
    await start();
    expect(await plans.addWorkflow(film)).toMatchObject({ going: true, plans: made.map(({ id }) => ({ id })) });
    expect(english(plans.list())).toHaveLength(2);
    expect(await plans.addWorkflow({ ...film, overlap: true })).toMatchObject({ going: false });
    expect(english(plans.list())).toHaveLength(4);
  });

  it('that gather a job are not added twice, unless “last” is another job by now', async () => {
    const job = { submitter: replica.self, spec: { ...plainJob, outputs: ['*'] }, taskCount: 1 };
    const gather = { name: '', overlap: false, steps: [step('', [], { gather: ['last'] })] };
    const going: boolean[] = [];
    for (const digit of ['a', 'b']) {
      replica.apply({ type: 'job-submitted', ...job, manifest: contentHash(digit.repeat(64)) });
      going.push((await plans.addWorkflow(gather)).going, (await plans.addWorkflow(gather)).going);
    }
    expect(going).toEqual([false, true, false, true]);
  });

  it('resolve “last” to a submission that had nothing new to do, until there is another job', async () => {
    const gather = { name: '', overlap: true, steps: [step('', [], { gather: ['last'] })] };
    plans.recordUpToDate(new AllUpToDateError(1, [{ job: 7 }]));
    await plans.addWorkflow(gather);
    await expect.poll(stepStates).toEqual(['going']);
    expect(submitted[0]?.workflow?.upstream).toEqual([{ reused: [{ job: 7 }], isGathered: true }]);
    expect(submitted[0]?.workflow?.startedAt, 'runs are ordered without the clock').toBe(lastOrdinal);
    expect((await plans.addWorkflow(gather)).plans[0]?.step?.after).toEqual([{ job: 1, end: 'succeeded' }]);
  });

  it('get the earlier results of a step that had nothing new to do, even after a restart', async () => {
    const sheet = step('sheet', ['slow'], { gather: ['shrink'] });
    await plans.addWorkflow({ ...film, steps: [step('shrink', [], { newOnly: true }), step('slow'), sheet] });
    await expect.poll(() => stepStates().slice(0, 2)).toEqual(['succeeded', 'going']);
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

  it('follow at once on a step that had nothing new to do', async () => {
    await plans.addWorkflow({ ...film, steps: [step('parts', [], { newOnly: true }), step('join', ['parts'])] });
    await expect.poll(stepStates).toEqual(['succeeded', 'going']);
  });

  it('gather the results of a step whose job has left the log meanwhile', async () => {
    await plans.addWorkflow({
      ...film,
      steps: [step('parts'), step('slow', ['parts']), step('join', ['slow'], { gather: ['parts'] })],
    });
    await expect.poll(() => stepStates()[0]).toBe('going');
    await end(1, 0);
    await expect.poll(() => stepStates()[1]).toBe('going');
    const other = { submitter: replica.self, spec: plainJob, taskCount: 1, manifest: contentHash('f'.repeat(64)) };
    while (replica.state().tasks.job(jobId(1)) !== null) replica.apply({ type: 'job-submitted', ...other });
    await end(2, 0);
    await expect
      .poll(() => submitted[2]?.workflow?.upstream[0])
      .toEqual({ reused: [{ job: 1, run: 'run 1' }], isGathered: true });
  });

  it.each([
    ['that is not there', [step('sheet', ['shrnk']), step('shrink')], 'sheet follows “shrnk”'],
    ['that waits for them', [step('a', ['b']), step('b', ['a'])], 'a and b would wait for each other'],
    ['that brings nothing', [step('a', [], { noOutput: true }), step('b', [], { gather: ['a'] })], 'a has no outputs'],
  ])('cannot depend on a step %s', async (_what, steps, message) => {
    await expect(plans.addWorkflow({ ...film, steps })).rejects.toThrow(message);
  });
});

describe('a restart', () => {
  it('neither loses a schedule nor fires a run twice', async () => {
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

describe('editing a schedule', () => {
  const changed = { ...submission, argv: ['false'] };
  const edited = { submission: changed, missed: 'run', overlap: false } as const;
  const later = { ...nightly, text: 'day at 05:00' };

  it('keeps its number and runs, and runs the new job at the new time after a restart', async () => {
    const { id } = await add();
    await until('2026-12-21T01:00Z');
    await endJob();
    await plans.edit(id, { ...edited, when: later });
    await plans.stop();
    await start();
    await until('2026-12-21T04:00Z');
    await expect.poll(() => submitted.map(({ argv }) => argv)).toEqual([['true'], ['false']]);
    expect(plans.list()).toMatchObject([{ id, command: 'false', runs: { length: 2 } }]);
  });

  it('leaves it paused, and unchanged if the time is wrong', async () => {
    const { id } = await add();
    await plans.pause(String(id));
    await expect(plans.edit(id, { ...edited, when: { ...nightly, text: 'blue moon' } })).rejects.toThrow(FailureError);
    expect(plans.list()).toMatchObject([{ command: 'true', when: nightly }]);
    expect(await plans.edit(id, { ...edited, when: later })).toMatchObject({ state: 'paused', nextAt: null });
  });
});
