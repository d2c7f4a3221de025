import type { Peer } from '../../../../shared/contract/peers.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { Unrendered } from '../../../../shared/language/message.ts';
import type { Job, LiveAttempt } from '../../../core/tasks/job.ts';
import { isAccepted, type Worker } from '../../../core/tasks/placement.ts';
import { labelOf } from '../../common/placeholders.ts';
import { taskItemAt } from '../../files/manifests/long-list.ts';
import type { ManifestStore } from '../../files/manifests/manifest-store.ts';
import type { Replica } from '../../replica/replica.ts';
import type { JobManager } from '../job-manager.ts';
import type { TaskProgress } from '../output/task-progress.ts';

/** Enough to see what a machine is doing; the job's page lists all tasks. */
const listedTasksMax = 4;

interface WorkSources {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly jobs: JobManager;
}

export interface MachineWorkDependencies extends WorkSources {
  readonly manifests: ManifestStore;
  readonly progress: TaskProgress;
}

/** The reachable machines that accept this machine's jobs now. */
export const availableWorkers = ({ self, jobs: { view } }: WorkSources): readonly Worker[] =>
  view.workers().filter((worker) => worker.slots > 0 && view.isConnected(worker.node) && isAccepted(self, worker));

/** The attempts that the log shows as active although their machine is unreachable, so nobody knows whether they are. */
export function unconfirmedAttempts({ replica, jobs: { view } }: WorkSources, job: Job): readonly LiveAttempt[] {
  if (job.endedAt !== null) return [];
  return [...job.where]
    .filter((node) => !view.isConnected(node))
    .flatMap((node) => replica.state().tasks.runningOn(node))
    .filter(({ key }) => key.job === job.id);
}

/** The tasks assigned to a machine, running ones first. */
export async function assignedTasks(
  peer: MachineWorkDependencies,
  node: NodeId,
): Promise<Unrendered<Peer>['assigned']> {
  const { tasks } = peer.replica.state();
  const isReachable = peer.jobs.view.isConnected(node);
  const open = tasks.openOn(node).toSorted((a, b) => Number(b.state === 'running') - Number(a.state === 'running'));
  const first = await Promise.all(
    open.slice(0, listedTasksMax).map(async ({ key, state }) => {
      const job = tasks.job(key.job);
      // A failing disk costs the label, not the list of machines.
      const manifest =
        job === null || job.taskCount === 1 ? null : await peer.manifests.read(job.manifest).catch(() => null);
      const item = manifest === null ? undefined : taskItemAt(manifest, key.index);
      return {
        job: key.job,
        index: key.index,
        name: job?.spec.name ?? '',
        label: item === undefined ? null : labelOf(item),
        state: isReachable ? state : ('unknown' as const),
        keepRunning: job?.spec.keepRunning,
        percent: isReachable ? peer.progress.of(key.job, key.index)?.percent : undefined,
      };
    }),
  );
  return { count: open.length, first };
}
