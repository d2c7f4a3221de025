import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import { withheldReasons, type WithheldReason } from '../../../../shared/domain/view.ts';
import { attemptName } from '../../../core/delivery/attempt-map.ts';
import { findAttemptByKey, type Job } from '../../../core/tasks/job.ts';
import type { Observation } from '../../../formats/ledger.ts';
import { requests } from '../../../formats/requests.ts';
import type { ReadReport, TaskReads } from '../../../formats/view-requests.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { PeerRpc } from '../../common/peer-rpc.ts';
import type { AttemptObservations, ServedRecords } from '../../files/results/records/served-records.ts';
import { verdictOf, type AbsentReason, type ConsentFacts } from '../../files/view/consent-rules.ts';
import { describeEntry, type Location } from '../../files/view/disk-entries.ts';
import type { JobConsent } from '../../files/view/job-consent.ts';
import type { ServedFiles } from '../../files/view/served-files.ts';
import { parentOf, toViewPath } from '../../files/view/view-paths.ts';
import type { Replica } from '../../replica/replica.ts';
import type { AttemptRules, JobViews } from './job-views.ts';

export interface ReadReceiverOptions {
  readonly replica: Pick<Replica, 'self' | 'state'>;
  readonly rpc: Pick<PeerRpc, 'serve'>;
  readonly logger: Pick<Logger, 'warn'>;
  readonly jobViews: Pick<JobViews, 'rulesOf'>;
  readonly served: Pick<ServedRecords, 'addAttempt' | 'addWithheld' | 'addUnreturned' | 'addDroppedTemporary'>;
  /** A report may arrive after its job has been copied to the ledger. */
  readonly received: (job: JobId) => void;
}

/** On a submitter, stores what workers report about the files that a task has used. */
export class ReadReceiver {
  readonly #options: ReadReceiverOptions;

  constructor(options: ReadReceiverOptions) {
    this.#options = options;
    options.rpc.serve(requests.viewReads, async ({ reports }, { peer }) => {
      const again: number[] = [];
      for (const [index, report] of reports.entries())
        if ((await this.receive(report, peer)) === 'again') again.push(index);
      return { again };
    });
  }

  /** `again` if this machine's log may still learn of the attempt. A report that cannot be stored is dropped. */
  async receive({ key, manifest, reads }: ReadReport, worker: NodeId): Promise<'again' | 'done'> {
    const { replica, jobViews, served, received, logger } = this.#options;
    const { tasks } = replica.state();
    const job = tasks.job(key.job);
    if (job?.submitter !== replica.self || job.manifest !== manifest) return 'done';
    const attempt = findAttemptByKey(tasks.task(key.job, key.index), key);
    if (attempt === undefined) return job.endedAt === null ? 'again' : 'done';
    if (attempt.node !== worker) return 'done';
    try {
      const rules = await jobViews.rulesOf(job, key, worker);
      if (rules === null) return 'done';
      const observed = reads && (await this.#observe(job, reads, rules));
      await served.addAttempt(job.manifest, attemptName(key.index, attempt.number), observed);
      received(job.id);
    } catch (error) {
      logger.warn('could not record which files a task has used', { job: job.id, reason: String(error) });
    }
    return 'done';
  }

  /** Leaves out what the rules hide: no change to it could reach the task. */
  async #observe(job: Job, reads: TaskReads, { consent, worker, served }: AttemptRules): Promise<AttemptObservations> {
    const locate = (path: string): Location[] => {
      const local = consent.disk.localPathOf(path);
      return local === null ? [] : [{ path, local }];
    };
    const whyHidden = (
      location: Location,
      facts: Pick<ConsentFacts, 'access' | 'isFolder'>,
    ): AbsentReason | undefined =>
      (facts.isFolder === true ? [true] : [false, true])
        .map((isFolder) => verdictOf({ ...consent.factsOf(location, isFolder, worker), ...facts }))
        .find((verdict) => verdict.action === 'absent')?.reason;

    const observations: Observation[] = [];
    for (const { path, version } of reads.read)
      for (const { local } of locate(path)) observations.push({ type: 'read', path: local, version });
    for (const location of reads.missed.flatMap(locate)) {
      const reason = whyHidden(location, { access: 'exists' });
      if (reason === undefined) observations.push({ type: 'missed', path: location.local });
      else if (isWorthTelling(reason)) await this.#addIfPresent(job, consent, location, reason);
    }
    // A new file among the user's data is a result, and elsewhere a program's own state.
    for (const location of reads.unreturned?.flatMap(locate) ?? []) {
      const isData = consent.places.dataEntryAround(location.path) !== undefined;
      if (isData || (await describeEntry(location, location.local).catch(() => null)) !== null)
        await this.#options.served.addUnreturned(job.manifest, location.local);
    }
    for (const path of reads.droppedTemporary ?? [])
      await this.#options.served.addDroppedTemporary(job.manifest, `/${path}`);
    if (served !== null) await this.#addWithheld(job, consent, reads, served);

    const denied = new Set(reads.denied);
    const listed = reads.listed
      .flatMap(locate)
      .filter(
        (folder) => !denied.has(folder.path) && whyHidden(folder, { access: 'list', isFolder: true }) === undefined,
      );
    if (observations.length + listed.length > 0) observations.push({ type: 'ran-in', path: consent.scope.folder });
    return { observations, listed };
  }

  /** The source has also hidden entries of listings that were only sent ahead, which the task never saw. */
  async #addWithheld(
    job: Job,
    consent: JobConsent,
    { denied, listed }: TaskReads,
    { withheld }: ServedFiles,
  ): Promise<void> {
    const asked = new Set(denied);
    const folders = new Set(listed);
    for (const [local, reason] of withheld) {
      const path = toViewPath(local);
      if (isWorthTelling(reason) && (asked.has(path) || folders.has(parentOf(path))))
        await this.#addIfPresent(job, consent, { path, local }, reason);
    }
  }

  async #addIfPresent(job: Job, consent: JobConsent, location: Location, reason: WithheldReason): Promise<void> {
    const found = await describeEntry(location, location.local).catch(() => null);
    if (found === null) return;
    // No answer would send a key.
    const answer = reason === 'key' ? undefined : consent.answerAgainst(location, found.entry.type === 'folder');
    await this.#options.served.addWithheld(job.manifest, { path: location.local, reason, answer });
  }
}

const isWorthTelling = (reason: AbsentReason): reason is WithheldReason =>
  withheldReasons.some((each) => each === reason);
