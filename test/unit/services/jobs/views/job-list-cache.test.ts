import { describe, expect, it } from 'vitest';
import type { Job } from '../../../../../shared/contract/job-views.ts';
import { contentHash, jobId } from '../../../../../shared/domain/ids.ts';
import { english } from '../../../../../shared/language/message.ts';
import { systemClock } from '../../../../../src-main/adapters/system/system-clock.ts';
import { accumulateJobs } from '../../../../../src-renderer/state/accumulate-jobs.ts';
import {
  JobListCache,
  JobChangeTracker,
  type JobChanges,
} from '../../../../../src-main/services/jobs/views/job-list-cache.ts';
import { jobsView, type JobListDependencies } from '../../../../../src-main/services/jobs/views/job-list.ts';
import { jobsOver } from '../fake-jobs.ts';
import { LocalReplica } from '../../fakes.ts';

const jobsInAll = 700;

describe('the job list cached by a window', () => {
  const replica = new LocalReplica();
  const unknown = {
    of: () => null,
    progressOf: () => null,
    endOf: () => null,
    format: () => '',
    stateOf: () => null,
    awaited: () => [],
  };
  // The parts of a peer that the job view needs.
  const peer = {
    replica,
    jobs: jobsOver(replica),
    membership: { member: () => ({ name: 'me' }), members: () => [] },
    clock: systemClock,
    transferProgress: unknown,
    etaEstimator: unknown,
    taskQuestions: { open: () => [], refusalOf: () => undefined },
    progress: unknown,
    jobInfo: { sourceOf: () => undefined },
    delivery: { ...unknown, reasonOf: () => null, inputRulesOf: () => ({}) },
    absentInputs: { reasonOf: () => null },
  } as unknown as JobListDependencies;
  const submit = async (name: string): Promise<void> => {
    const limits = { lock: null, retries: 0, timeoutMs: null, on: null, policy: 'least-loaded', slots: 1 } as const;
    const spec = { name, argv: ['true'], env: {}, outputs: [], ...limits };
    const manifest = contentHash('a'.repeat(64));
    await replica.propose({ type: 'job-submitted', submitter: replica.self, spec, taskCount: 2, manifest });
  };
  const cancel = (job: number) =>
    replica.propose({ type: 'tasks-cancelled', job: jobId(job), indices: null, by: 'me', reason: '' });

  const list = new JobListCache();
  const told = new JobChangeTracker();
  const look = (): JobChanges[] => [...told.changes(list.refresh(peer))];
  const heard: JobChanges[] = [];
  const kept = async (): Promise<readonly Job[]> => {
    const provenance = { consistency: 'quorum', ageMs: 0, slot: 0 } as const;
    let jobs: readonly Job[] = [];
    const frames = (async function* () {
      for (const [sequence, view] of heard.entries()) yield { sequence, provenance, view: english(view) };
    })();
    for await (const { view } of accumulateJobs(frames)) ({ jobs } = view);
    return jobs;
  };

  it('arrives in batches, newest jobs first', async () => {
    for (let count = 1; count <= jobsInAll; count++) await submit(`job ${count}`);
    heard.push(...look());
    expect(heard.map(({ jobs }) => [jobs.length, jobs[0]?.id])).toEqual([
      [100, jobsInAll],
      [500, jobsInAll - 100],
      [100, 100],
    ]);
    expect(await kept()).toEqual(english(jobsView(peer).jobs));
  });

  it('receives only the changed jobs, immediately', async () => {
    await cancel(3);
    await submit('one more');
    const changes = look();
    expect(changes.map(({ jobs }) => jobs.map(({ id, state }) => [id, state]))).toEqual([
      [
        [jobsInAll + 1, 'waiting'],
        [3, 'cancelled'],
      ],
    ]);
    heard.push(...changes);
    expect(await kept()).toEqual(english(jobsView(peer).jobs));
    expect(look()).toEqual([{ jobs: [], gone: [] }]);
  });

  it('drops the jobs that the swarm has pruned', async () => {
    for (let count = jobsInAll + 2; count <= 1_001; count++) await submit(`job ${count}`);
    const changes = look();
    expect(changes.flatMap(({ gone }) => gone)).toEqual([3]);
    heard.push(...changes);
    expect(await kept()).toEqual(english(jobsView(peer).jobs));
  });
});
