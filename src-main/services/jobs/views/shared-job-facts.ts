import type { JobId } from '../../../../shared/domain/ids.ts';
import { jobDependenciesOf } from '../../../core/tasks/job-dependencies.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { PlacementView } from '../../../core/tasks/placement.ts';
import type { Replica } from '../../replica/replica.ts';
import type { JobManager } from '../assign/job-manager.ts';
import type { JobStore } from '../log/job-store.ts';

interface Sources {
  readonly jobs: JobManager;
  readonly replica: Replica;
}

/** Computes once what the views of many jobs have in common. It notices no change, so it must not be kept across an `await`. */
export class SharedJobFacts {
  readonly #peer: Sources;
  readonly #placements = new Map<JobStore | null, PlacementView>();
  #dependencies: ReadonlySet<JobId> | undefined;

  constructor(peer: Sources) {
    this.#peer = peer;
  }

  /** The scheduler's placement view for this job. It is the same for all jobs of one log. */
  placementOf(job: Job): PlacementView {
    const { stores, view } = this.#peer.jobs;
    return this.#placements.getOrInsertComputed(stores.of(job.id), () => ({
      ...view.placement(),
      workers: view.workers(job),
    }));
  }

  /** Whether an unfinished job depends on this one. */
  hasDependents(id: JobId): boolean {
    this.#dependencies ??= new Set(
      [...this.#peer.replica.state().tasks.unfinishedJobs()].flatMap(({ spec }) =>
        jobDependenciesOf(spec).map(({ job }) => job),
      ),
    );
    return this.#dependencies.has(id);
  }
}
