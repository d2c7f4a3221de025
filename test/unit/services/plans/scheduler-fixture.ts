import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, vi } from 'vitest';
import type { Plan } from '../../../../shared/contract/plans.ts';
import { submissionSchema, type Submission } from '../../../../shared/contract/submission.ts';
import { FailureError, unwrapResult, type Failure } from '../../../../shared/domain/failure.ts';
import { contentHash, sessionId, type JobId } from '../../../../shared/domain/ids.ts';
import { english, type Text } from '../../../../shared/language/message.ts';
import { AllUpToDateError } from '../../../../src-main/services/jobs/submit/reuse/skip-up-to-date.ts';
import { PlanStore } from '../../../../src-main/services/plans/plan-store.ts';
import { Plans } from '../../../../src-main/services/plans/plans.ts';
import { LocalReplica, ManualClock, plainJob, silentLogger } from '../fakes.ts';

export const submission = submissionSchema.parse({ argv: ['true'], cwd: '/tmp', name: 'backup' });
export const nightly = { type: 'every', text: 'day at 02:00', timeZone: 'Europe/Berlin' } as const;

export let home: string;
export let clock: ManualClock;
export let replica: LocalReplica;
export let plans: Plans;
let refusal: Failure | FailureError | null;
let lists = 0;
export let submitted: Submission[];
/** Jobs whose results are being delivered. */
export const arriving = new Set<number>();
/**
 * Jobs whose results stay on a worker until they are fetched, with the failure that fetching gives (null if it
 * succeeds).
 */
export const deferred = new Map<number, Failure | null>();

/** The jobs that wait for the unreachable machine “ben”. */
export const stranded = new Set<number>();
export const report = vi.fn<(text: Text) => void>();
export const unpluggedMountOf = vi.fn(async () => undefined);
export let lastOrdinal = 0;
const ordinals = { next: async () => ++lastOrdinal };
export const stateOf = vi.fn((): { remarks: string[] } | null => null);

const awaited = (job: JobId) => (arriving.has(job) ? [replica.state().tasks.task(job, 0)] : []);

/** Creates and starts the scheduler, as a node does at start-up. */
export async function start(): Promise<void> {
  plans = new Plans({
    taskFiles: {
      readList: () => expect.unreachable('no step hands on results'),
      release: () => expect.unreachable('nothing is held'),
    },
    peer: () => ({ ledger: { disks: { unpluggedMountOf }, ordinals }, delivery: { stateOf, awaited } }) as never,
    self: replica.self,
    membership: { members: () => [], formerMembers: () => [] },
    replica,
    clock,
    logger: silentLogger,
    store: await PlanStore.open(home, silentLogger),
    submit: async (asked, { signal, onStored, isScheduled }) => {
      if (refusal !== null) throw refusal instanceof FailureError ? refusal : new FailureError(refusal);
      if (asked.newOnly === true) throw new AllUpToDateError(2, [{ job: 7, tasks: [0, 2] }]);
      submitted.push(asked);
      const manifest = contentHash(String(++lists).padStart(64, '0'));
      await onStored(manifest, [{ job: 0, run: `run ${submitted.length}` }]);
      const job = { submitter: replica.self, spec: { ...plainJob, isScheduled }, taskCount: 1, manifest };
      const answer = unwrapResult(await replica.propose({ type: 'job-submitted', ...job }, { signal }));
      return answer.type === 'job-accepted' ? answer : expect.unreachable('a job');
    },
    tasksOf: async ({ id }) => [{ job: id }],
    isDelivering: (job) => arriving.has(job),
    fetchResults: async (job) => {
      const failure = deferred.get(job);
      if (failure) throw new FailureError(failure);
      if (deferred.delete(job)) arriving.add(job);
    },
    changed: () => undefined,
    awaitedMachines: ({ id }) => (stranded.has(id) ? ['ben'] : []),
    report,
  });
  plans.start();
}

/** Makes submissions fail from now on, or succeed again. */
export function refuseWith(failure: typeof refusal): void {
  refusal = failure;
}

/** Gives each test of the calling file a new scheduler, clock and log. */
export function useScheduler(): void {
  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'skein-plans-'));
    clock = new ManualClock();
    clock.moveWall(Date.parse('2026-12-20T20:00Z') - clock.wall());
    replica = new LocalReplica();
    refusal = null;
    submitted = [];
    deferred.clear();
    arriving.clear();
    stranded.clear();
    report.mockReset();
    unpluggedMountOf.mockReset();
    stateOf.mockReset();
    await start();
  });

  afterEach(async () => {
    await plans.stop();
    await rm(home, { recursive: true, force: true, maxRetries: 5 });
  });
}

export const add = async (more: Partial<Parameters<Plans['add']>[0]> = {}): Promise<Plan> =>
  english(await plans.add({ submission, when: nightly, missed: 'run', overlap: false, ...more })).plan;

/**
 * Jumps the wall clock to just before the given time, then runs timers through it, so that the machine is awake at that
 * time.
 */
export async function until(text: string): Promise<void> {
  clock.moveWall(Date.parse(text) - 5_000 - clock.wall());
  await clock.advance(30_000);
}

/** The due time, state and reason of each run, newest first. */
export const runs = () =>
  english(plans.list()).flatMap((plan) =>
    plan.runs.map(({ dueAt, state, reason }) => [new Date(dueAt).toISOString().slice(5, 16), state, reason]),
  );
export const jobs = () => replica.state().tasks.jobs();

/** Waits until a run is recorded as started, then cancels its job. */
export async function endJob(): Promise<void> {
  await expect.poll(() => runs().some(([, state]) => state === 'going')).toBe(true);
  const [job = expect.unreachable('a job')] = jobs();
  replica.apply({ type: 'tasks-cancelled', job: job.id, indices: null, by: 'me', reason: '' });
}

/** Finishes the only task of a job with the given exit code. */
export function finish(job: JobId, exitCode: number): void {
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
