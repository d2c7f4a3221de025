/**
 * The submitter's side of its jobs' views: one consent for each job, and one source for each live attempt.
 * These are the file systems in which tasks run, and have nothing to do with the status that `jobs/views` shows to users.
 */
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { findAttemptByKey, isOpen, type Job } from '../../../core/tasks/job.ts';
import type { ViewScope } from '../../../formats/job-records.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { ServedRecords } from '../../files/results/records/served-records.ts';
import type { SubmissionRecords } from '../../files/results/records/submission-records.ts';
import { AttemptSource } from '../../files/view/attempt-source.ts';
import type { JobConsent, WorkerTraits } from '../../files/view/job-consent.ts';
import { OwnChanges, type JobDelivery } from '../../files/view/own-changes.ts';
import type { ServedFiles, ServedListener } from '../../files/view/served-files.ts';
import { SourceServer, type SourceServerOptions } from '../../files/view/source-server.ts';
import { acceptChanges } from './accept-changes.ts';

export interface JobViewsOptions extends Omit<SourceServerOptions, 'sourceOf'> {
  readonly self: NodeId;
  readonly records: Pick<SubmissionRecords, 'read' | 'acceptedOf' | 'recordAccepted'>;
  readonly served: Pick<ServedRecords, 'addFetched' | 'addListing' | 'addLinkTo'>;
  readonly store: ContentStore;
  /** Throws a FailureError. */
  readonly consentOf: (job: Job, view: ViewScope) => Promise<JobConsent>;
  readonly deliveryOf: (job: Job) => Promise<JobDelivery | null>;
}

/** What the attempts of one job share. */
interface ViewedJob {
  readonly view: ViewScope;
  readonly submittedAt: number;
  readonly consent: JobConsent;
  readonly ownChanges: OwnChanges | null;
}

interface LiveSource {
  readonly key: AttemptKey;
  readonly source: AttemptSource;
  readonly ended: AbortController;
}

/** What decides which files an attempt gets. */
export interface AttemptRules {
  readonly consent: JobConsent;
  readonly worker: WorkerTraits;
  /** Null if the attempt has ended, or has asked for nothing. */
  readonly served: ServedFiles | null;
}

const nameOf = ({ job, index, token }: AttemptKey): string => `${job}.${index}.${token}`;

export class JobViews {
  readonly #options: JobViewsOptions;
  readonly #jobs = new Map<JobId, Promise<ViewedJob | null>>();
  readonly #sources = new Map<string, LiveSource>();

  constructor(options: JobViewsOptions) {
    this.#options = options;
    // It registers the handlers of the workers' requests.
    new SourceServer({ ...options, sourceOf: (...attempt) => this.sourceOf(...attempt) });
  }

  /** The same source for all calls about an attempt; null if the job uses no view. Throws a FailureError. */
  async sourceOf(job: Job, key: AttemptKey, worker: NodeId): Promise<AttemptSource | null> {
    const viewed = await this.#viewedJob(job);
    if (viewed === null) return null;
    return this.#sources.getOrInsertComputed(nameOf(key), () => this.#start(job, viewed, key, worker)).source;
  }

  /** Also for an attempt that has ended; null if the job uses no view. Throws a FailureError. */
  async rulesOf(job: Job, key: AttemptKey, worker: NodeId): Promise<AttemptRules | null> {
    const viewed = await this.#viewedJob(job);
    const served = this.#sources.get(nameOf(key))?.source.served ?? null;
    return viewed && { consent: viewed.consent, worker: this.#traitsOf(worker, viewed.view), served };
  }

  /** Call when a log has changed. Withdraws the questions of attempts that have ended, and frees what they and their jobs held. */
  forgetEnded(): void {
    if (this.#jobs.size + this.#sources.size === 0) return;
    const { tasks } = this.#options.replica.state();
    for (const [name, { key, ended }] of this.#sources) {
      const attempt = findAttemptByKey(tasks.task(key.job, key.index), key);
      if (attempt !== undefined && isOpen(attempt)) continue;
      this.#sources.delete(name);
      ended.abort();
    }
    for (const id of this.#jobs.keys())
      if ((tasks.job(id)?.endedAt ?? null) !== null || tasks.job(id) === null) this.#jobs.delete(id);
  }

  stop(): void {
    for (const { ended } of this.#sources.values()) ended.abort();
  }

  #viewedJob(job: Job): Promise<ViewedJob | null> {
    return this.#jobs
      .getOrInsertComputed(job.id, () => this.#open(job))
      .catch((error: unknown) => {
        this.#jobs.delete(job.id);
        throw error;
      });
  }

  async #open(job: Job): Promise<ViewedJob | null> {
    const { records, store, consentOf, deliveryOf } = this.#options;
    const { view, submittedAt = job.submittedAt } = (await records.read(job.manifest)) ?? {};
    if (view === undefined) return null;
    // The holder of a lock builds on what the job's earlier tasks have delivered.
    const delivery = job.spec.lock === null ? await deliveryOf(job) : null;
    const ownChanges = delivery && new OwnChanges(delivery, store);
    return { view, submittedAt, ownChanges, consent: await consentOf(job, view) };
  }

  #start(job: Job, { view, submittedAt, consent, ownChanges }: ViewedJob, key: AttemptKey, node: NodeId): LiveSource {
    const { store, clock } = this.#options;
    const ended = new AbortController();
    const source = new AttemptSource({
      consent,
      ownChanges,
      clock,
      worker: { node, ...this.#traitsOf(node, view) },
      listener: this.#listenerFor(job),
      program: job.spec.argv[0] ?? '',
      asOf: view.isCurrent === true ? clock.wall() : submittedAt,
      userFiles: store.userFiles,
      accept: (judge, changes, signal) => acceptChanges(this.#options, { job, key, source: judge }, changes, signal),
      ended: ended.signal,
    });
    return { key, source, ended };
  }

  #traitsOf(node: NodeId, view: ViewScope): WorkerTraits {
    const { self, replica } = this.#options;
    const attributes = replica.state().inventory.attributesOf(node);
    const isAlike = node === self || (attributes?.os === process.platform && attributes.arch === process.arch);
    return { isSubmitter: node === self, sharesDependencies: isAlike && view.hasOwnDependencies !== true };
  }

  #listenerFor({ id, manifest }: Job): ServedListener {
    const { served, logger } = this.#options;
    const warn = (error: unknown): void =>
      logger.warn('could not record what a task has fetched', { job: id, reason: String(error) });
    return {
      fetched: ({ local, stamp }) => void served.addFetched(manifest, { path: local, bytes: stamp.bytes }).catch(warn),
      sawLink: (target) => void served.addLinkTo(manifest, target).catch(warn),
      listed: (folder, names) => void served.addListing(manifest, folder, names).catch(warn),
    };
  }
}
