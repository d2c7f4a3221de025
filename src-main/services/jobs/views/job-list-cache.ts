import { isDeepStrictEqual } from 'node:util';
import type { Job as JobView } from '../../../../shared/contract/job-views.ts';
import type { Unrendered } from '../../../../shared/language/message.ts';
import type { Job } from '../../../core/tasks/job.ts';
import { isolated, jobRow, type JobListDependencies } from './job-list.ts';
import { SharedJobFacts } from './shared-job-facts.ts';
import { listedJobs } from '../../common/name-resolution.ts';

/** How many cached views of ended jobs are rebuilt per refresh. */
const refreshBatchSize = 250;
/**
 * The first frame is small so that it is drawn quickly; later frames are as large as the window handles without a
 * pause.
 */
const firstFrameJobs = 100;
const jobsPerFrame = 500;

export interface JobChanges {
  readonly jobs: Unrendered<JobView>[];
  readonly gone: number[];
}

/**
 * Caches the view of every job for all watchers of the list. Ended jobs rarely change and may number thousands, so they
 * are refreshed round-robin. An unchanged view keeps its object identity.
 */
export class JobListCache {
  #peer: JobListDependencies | null = null;
  readonly #views = new Map<number, Unrendered<JobView>>();
  /** The position in the list at which the next batch of ended jobs is rebuilt. */
  #cursor = 0;

  /** The current views, newest first. */
  refresh(peer: JobListDependencies): readonly Unrendered<JobView>[] {
    if (peer !== this.#peer) this.#views.clear();
    this.#peer = peer;
    const jobs = listedJobs(peer.replica.state());
    const from = this.#cursor >= jobs.length ? 0 : this.#cursor;
    this.#cursor = from + refreshBatchSize;
    const shared = new SharedJobFacts(peer);
    const views = jobs.map((job, at) => {
      const cached = this.#views.get(job.id);
      const isInBatch = at >= from && at < this.#cursor;
      const source = isolated(peer, job, () => peer.jobInfo.sourceOf(job));
      const isDue = isInBatch || !isDeepStrictEqual(cached?.source, source);
      if (cached !== undefined && isSettled(cached, job) && !isDue) return cached;
      const view = jobRow(peer, job, shared);
      if (cached !== undefined && isDeepStrictEqual(view, cached)) return cached;
      this.#views.set(job.id, view);
      return view;
    });
    if (this.#views.size > views.length) pruneMissing(this.#views, views);
    return views;
  }
}

/** Removes the entries that are no longer among `views`, and returns their ids. */
function pruneMissing(byId: Map<number, Unrendered<JobView>>, views: readonly Unrendered<JobView>[]): number[] {
  const listed = new Set(views.map(({ id }) => id));
  const gone = [...byId.keys()].filter((id) => !listed.has(id));
  for (const id of gone) byId.delete(id);
  return gone;
}

/** Whether the job had ended when its view was built, and has neither restarted nor received results since. */
const isSettled = (cached: Unrendered<JobView>, { endedAt, refusedResults }: Job): boolean =>
  cached.endedAt !== null &&
  cached.endedAt === endedAt &&
  cached.status?.kind === cached.state &&
  cached.refusedResults === refusedResults &&
  (cached.delivery?.pending ?? 0) === 0 &&
  cached.delivery?.deferred === undefined;

/** Tracks the job views sent to one watcher, so that it only receives changes. */
export class JobChangeTracker {
  readonly #sent = new Map<number, Unrendered<JobView>>();

  /** Yields the changes in batches. Always yields at least one, so that the watcher knows that it is up to date. */
  *changes(views: readonly Unrendered<JobView>[]): Generator<JobChanges> {
    const isFirst = this.#sent.size === 0;
    const changed = views.filter((view) => this.#sent.get(view.id) !== view);
    for (const view of changed) this.#sent.set(view.id, view);
    const gone = this.#sent.size === views.length ? [] : pruneMissing(this.#sent, views);
    let at = isFirst ? firstFrameJobs : jobsPerFrame;
    yield { jobs: changed.slice(0, at), gone };
    for (; at < changed.length; at += jobsPerFrame) yield { jobs: changed.slice(at, at + jobsPerFrame), gone: [] };
  }
}
