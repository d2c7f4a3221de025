import { describe, expect, it, vi } from 'vitest';
import { jobsViewSchema } from '../../../../../shared/contract/job-views.ts';
import { contentHash } from '../../../../../shared/domain/ids.ts';
import { english } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { systemClock } from '../../../../../src-main/adapters/system/system-clock.ts';
import { JobListCache } from '../../../../../src-main/services/jobs/views/job-list-cache.ts';
import { jobsView, type JobListDependencies } from '../../../../../src-main/services/jobs/views/job-list.ts';
import { LocalReplica } from '../../fakes.ts';
import { jobsOver } from '../fake-jobs.ts';

const brokenJob = 2;
const none = () => null;
const defect = (): never => {
  throw new TypeError('a bug');
};

/** A peer with three jobs. `stateOf` and `sourceOf` answer for the second one. */
async function peerWith({ stateOf = none, sourceOf = () => undefined }: Record<string, () => unknown>) {
  const replica = new LocalReplica();
  const limits = { lock: null, retries: 0, timeoutMs: null, on: null, policy: 'least-loaded', slots: 1 } as const;
  for (const name of ['first', 'second', 'third']) {
    const spec = { name, argv: ['true'], env: {}, outputs: ['out.txt'], ...limits };
    const manifest = contentHash('a'.repeat(64));
    await replica.propose({ type: 'job-submitted', submitter: replica.self, spec, taskCount: 2, manifest });
  }
  const logError = vi.fn();
  const peer = {
    self: replica.self,
    replica,
    jobs: jobsOver(replica),
    logger: { error: logError },
    membership: { member: () => ({ name: 'me' }), members: () => [] },
    clock: systemClock,
    disk: { waitReason: none },
    transferProgress: { progressOf: none },
    etaEstimator: { endOf: none, format: () => '' },
    progress: { progressOf: none },
    jobInfo: { sourceOf: ({ id }: { id: number }) => (id === brokenJob ? sourceOf() : undefined) },
    delivery: {
      stateOf: (id: number) => (id === brokenJob ? stateOf() : null),
      reasonOf: none,
      awaited: () => [],
      inputRulesOf: () => ({}),
    },
    taskQuestions: { open: () => [], refusalOf: () => undefined },
    absentInputs: { reasonOf: none },
  } as unknown as JobListDependencies;
  return { peer, logError };
}

const error = structuredClone(msg('results.manifestGone'));

describe.each<[string, Parameters<typeof peerWith>[0]]>([
  ['does not fit the API', { stateOf: () => ({ delivered: 0, pending: 1, folder: '/work', remarks: [], error }) }],
  ['cannot be built', { stateOf: defect }],
  ['cannot be compared with the cached one', { sourceOf: defect }],
])('a job whose view %s', (_, faults) => {
  it('is listed with what the log says, among the others, and is reported once', async () => {
    const { peer, logError } = await peerWith(faults);
    const healthy = english(jobsView((await peerWith({})).peer)).jobs;
    const reason = 'Skein could not determine the status of this job';
    for (const rows of [jobsView(peer).jobs, new JobListCache().refresh(peer)])
      expect(jobsViewSchema.parse(english({ jobs: rows })).jobs).toMatchObject([
        { name: 'third', reason: healthy[0]?.reason },
        { id: brokenJob, name: 'second', state: 'waiting', reason, delivery: { error: reason } },
        { name: 'first', reason: healthy[2]?.reason },
      ]);
    expect(logError.mock.calls).toEqual([[expect.any(String), { job: brokenJob, error: expect.any(String) }]]);
  });
});
