import { isDeepStrictEqual } from 'node:util';
import type { Job as JobView } from '../../../../shared/contract/tasks.ts';
import type { Job } from '../../../core/tasks/job.ts';
import { jobView, type JobViewDependencies } from './jobs-view.ts';

/** Of those that are over, so many are looked at again each time. */
const againMax = 250;
/** The first frame is soon there and soon drawn; the others are as long as a page reads without a pause. */
const firstJobs = 100;
const jobsPerFrame = 500;

export interface JobChanges {
  readonly jobs: JobView[];
  readonly gone: number[];
}

/**
 * Every job as people see it, for all that watch the list. Jobs that are over hardly change, and there may be thousands: they are
 * looked at in turns. What has not changed is the same object as before.
 */
export class JobList {
  #peer: JobViewDependencies | null = null;
  readonly #views = new Map<number, JobView>();
  #turn = 0;

  /** Newest first. */
  look(peer: JobViewDependencies): readonly JobView[] {
    if (peer !== this.#peer) this.#views.clear();
    this.#peer = peer;
    const jobs = peer.replica.state().tasks.jobs();
    const from = this.#turn >= jobs.length ? 0 : this.#turn;
    this.#turn = from + againMax;
    const views = jobs.map((job, at) => {
      const known = this.#views.get(job.id);
      if (known !== undefined && isCalm(known, job) && (at < from || at >= this.#turn)) return known;
      const view = jobView(peer, job);
      if (known !== undefined && isDeepStrictEqual(view, known)) return known;
      this.#views.set(job.id, view);
      return view;
    });
    if (this.#views.size > views.length) forgetOthers(this.#views, views);
    return views;
  }
}

/** Answers which were there though they are no longer among `views`. */
function forgetOthers(known: Map<number, JobView>, views: readonly JobView[]): number[] {
  const there = new Set(views.map(({ id }) => id));
  const gone = [...known.keys()].filter((id) => !there.has(id));
  for (const id of gone) known.delete(id);
  return gone;
}

/** It was over when it was last looked at, and nothing has begun or come since. */
const isCalm = (known: JobView, { endedAt, refusedResults }: Job): boolean =>
  known.endedAt !== null &&
  known.endedAt === endedAt &&
  known.refusedResults === refusedResults &&
  (known.delivery?.pending ?? 0) === 0 &&
  known.delivery?.deferred === undefined;

/** What one watcher has been told, so that it hears only of what is new. */
export class ToldJobs {
  readonly #told = new Map<number, JobView>();

  /** In portions; one at least, since whoever watches wants to know that it is up to date. */
  *changes(views: readonly JobView[]): Generator<JobChanges> {
    const isFirst = this.#told.size === 0;
    const changed = views.filter((view) => this.#told.get(view.id) !== view);
    for (const view of changed) this.#told.set(view.id, view);
    const gone = this.#told.size === views.length ? [] : forgetOthers(this.#told, views);
    let at = isFirst ? firstJobs : jobsPerFrame;
    yield { jobs: changed.slice(0, at), gone };
    for (; at < changed.length; at += jobsPerFrame) yield { jobs: changed.slice(at, at + jobsPerFrame), gone: [] };
  }
}
