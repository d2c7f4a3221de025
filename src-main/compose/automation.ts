import { runsTasks } from '../../shared/domain/member.ts';
import { join } from 'node:path';
import { runTool } from '../adapters/process/local-tool.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { nodeRef } from '../services/common/name-resolution.ts';
import { fetchDeferredResults } from '../services/files/copies/fetch-deferred-results.ts';
import { BrowserUploads } from '../services/files/inputs/browser-uploads.ts';
import { JobUploads } from '../services/files/inputs/job-uploads.ts';
import { JobHooks } from '../services/jobs/hooks/job-hooks.ts';
import { ledgerTasksOf } from '../services/jobs/submit/record/upstream-steps.ts';
import { InputReadProgress } from '../services/jobs/submit/store/input-read-progress.ts';
import { submitJob } from '../services/jobs/submit/submit-job.ts';
import { jobView } from '../services/jobs/views/jobs-view.ts';
import { awaitedMachines } from '../services/plans/awaited-machines.ts';
import { Plans } from '../services/plans/plans.ts';
import { PlanStore } from '../services/plans/plan-store.ts';
import { withoutRemovedMachines } from '../services/plans/removed-machines.ts';
import type { AutomationParts, FileParts, RunningPeer } from '../services/running-peer.ts';
import { jobUploadsOf } from '../services/swarm/swarm-home.ts';
import type { StackWithJobs } from './job-logs.ts';
import type { MachineContext } from './machine.ts';

export async function openAutomationParts(
  { logger, changes }: MachineContext,
  { self, home, replica, membership, activity }: StackWithJobs,
  files: FileParts,
  peer: () => RunningPeer,
): Promise<AutomationParts & { readonly planStore: PlanStore }> {
  const planStore = await PlanStore.open(home.plans, logger);
  const browserUploads = new BrowserUploads(join(home.sending, 'uploads'), systemClock);
  const jobUploads = new JobUploads({
    browserUploads,
    clock: systemClock,
    logger,
    home: jobUploadsOf(home),
    scheduledFolders: () => planStore.list().map(({ submission }) => submission.cwd),
  });
  const plans = new Plans({
    self,
    replica,
    membership,
    clock: systemClock,
    logger,
    store: planStore,
    taskFiles: files.taskFiles,
    peer,
    submit: (submission, options) =>
      submitJob(peer(), withoutRemovedMachines(submission, membership, options.isDetached), {
        ...options,
        readProgress: new InputReadProgress(systemClock),
      }),
    isDelivering: (id) => files.delivery.isDelivering(id),
    awaitedMachines(job) {
      const { jobs, delivery } = peer();
      const workingMembers = membership.members().flatMap(({ id, role }) => (runsTasks(role) ? id : []));
      const awaited = awaitedMachines({ jobs, delivery, replica, workingMembers }, job);
      return awaited.map((node) => nodeRef(membership, node).name);
    },
    tasksOf: (job) => ledgerTasksOf(peer(), job),
    fetchResults: (id, signal) => fetchDeferredResults(peer(), id, signal),
    changed: () => changes.changed(),
    report: (text) => activity.record('task', text),
  });
  const hooks = new JobHooks({
    replica,
    runTool,
    clock: systemClock,
    logger,
    home: home.hooks,
    isDelivering: (job) => files.delivery.isDelivering(job),
    mayStillGetResults: (job) => files.delivery.jobsWithUndeliveredResults().some((id) => id === job),
    viewOf: (job) => jobView(peer(), job),
    report: (text) => activity.record('task', text),
  });
  return { plans, planStore, hooks, browserUploads, jobUploads };
}
