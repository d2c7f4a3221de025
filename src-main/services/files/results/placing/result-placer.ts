/**
 * Writes the results of an ended task into the user's folder. `delivery-io.ts` calls it once they are in the store. Start with `place`.
 *
 * Two kinds of results are not written at once. `placePostponed` writes them later, if that is needed:
 *
 * - A *held* result waits for `skein apply`; see `hold-ignored-results.ts`.
 * - A *renamed input* needs no writing, because the user's own file is moved when the job has ended; see `folder-changes.ts`.
 */
import { dirname, join } from 'node:path';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import type { ContentHash } from '../../../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { filesOf } from '../../../../formats/staged-entries.ts';
import { KeyedMutex } from '../../../common/concurrency.ts';
import { succeeds } from '../../../common/succeeds.ts';
import type { DeliveryPolicy } from '../../../../formats/delivery-policy.ts';
import type { SubmissionHistory } from '../records/submission-history.ts';
import { leadsOutside } from './accepted-changes.ts';
import { withAppendMarks } from './appended-results.ts';
import { holdIgnoredResults } from './hold-ignored-results.ts';
import { InterruptedAppends } from './interrupted-appends.ts';
import { JobCaches } from './job-caches.ts';
import { placementRemarks } from './placement-remarks.ts';
import type { PlacingContext, ResultPlacerOptions } from './placing-context.ts';
import { Producers } from './producers.ts';
import type { EndedTask, ResultsJob } from './results-job.ts';
import { prepareDelivery, type TaskDelivery } from './task-delivery.ts';
import { readTaskResults } from './task-results.ts';
import { taskSubfolderOf, type PlacedTask } from './task-subfolder.ts';

export interface PlacedResults {
  /** The hashes of the blobs that hold the results. */
  readonly contents: readonly ContentHash[];
  /** Sentences for the user about where the results were placed. */
  readonly remarks: readonly Text[];
  /** The job's results folder if it has got results, and the other folders that have. */
  readonly places: readonly string[];
}

export class ResultPlacer {
  /** Locks on the paths that are being changed, keyed by the lower-case real path. */
  readonly locks = new KeyedMutex();
  readonly interruptedAppends: InterruptedAppends;
  readonly #context: PlacingContext;

  constructor(options: ResultPlacerOptions) {
    const { store, records, ledger, undo, clock } = options;
    this.interruptedAppends = new InterruptedAppends(records, store, this.locks);
    this.#context = {
      ...options,
      locks: this.locks,
      interruptedAppends: this.interruptedAppends,
      producers: new Producers(ledger, records),
      caches: new JobCaches(store, undo, clock),
    };
  }

  /** Repeating it after a crash is harmless. Throws on disk or store errors. */
  async place(job: ResultsJob, task: EndedTask): Promise<PlacedResults> {
    const results = await readTaskResults(this.#context, job, task);
    const delivery = await prepareDelivery(this.#context, results);
    await this.#logRetry(delivery);
    const held = await holdIgnoredResults(this.#context, delivery);
    await this.#writeAllExcept(delivery, held);
    await this.#logDeletionsAndMoves(delivery);
    await this.#postponeRenamedInputs(delivery);
    await this.#noteSupersededLines(delivery);
    await this.#addToLedger(delivery);
    return {
      contents: filesOf(results.entries).map((file) => file.hash),
      remarks: await placementRemarks(delivery),
      places: placesOf(delivery),
    };
  }

  /** Writes held results, or renamed inputs that could not be moved after all. Returns remarks for the user, and throws like `place`. */
  async placePostponed(job: ResultsJob, task: EndedTask, paths: ReadonlySet<string>): Promise<readonly Text[]> {
    const results = await readTaskResults(this.#context, job, task);
    const delivery = await prepareDelivery(this.#context, results);
    const gone = await this.#goneOriginals(delivery, paths);
    const postponed = entriesAt(delivery, paths);
    await this.#addToProject(delivery, postponed);
    await delivery.folder.place(postponed, delivery.subfolder);
    return [
      ...delivery.folder.remarks,
      ...gone.map((name) => msg('results.renamedButGone', { path: readableName(name) })),
    ];
  }

  policyOf(job: ResultsJob): Promise<DeliveryPolicy> {
    return this.#context.caches.policyOf(job);
  }

  /** Returns the subfolder for a task's results; null if they go directly into the job's folder. */
  taskSubfolder(job: Omit<ResultsJob, 'submittedAt'>, task: PlacedTask): Promise<string | null> {
    return taskSubfolderOf(this.#context, job, task);
  }

  /** See `JobCaches.forget`. */
  forget(record: SubmissionHistory): void {
    this.#context.caches.forget(record);
  }

  /** Otherwise an earlier attempt's conflicts would fail the job again, and `skein apply` would carry out its outdated changes. */
  async #logRetry({ job, task, changes }: TaskDelivery): Promise<void> {
    const isRetry = job.record.delivered.ofTask(task.index).some((name) => name !== task.name);
    if (isRetry && job.record.hasChanges === true)
      await changes.report([{ kind: 'retried', task: task.index, attempt: task.name }]);
  }

  /** Leaves out the renamed inputs too, which are afterwards in `folder.postponed`. */
  async #writeAllExcept(delivery: TaskDelivery, held: ReadonlySet<string>): Promise<void> {
    const { entries, subfolder, difference, folder } = delivery;
    const wanted = entries.filter(({ path }) => !held.has(path));
    await this.#addToProject(delivery, wanted);
    const wouldCreateEmptySubfolder = wanted.length === 0 && subfolder !== null;
    if (!wouldCreateEmptySubfolder) await folder.place(wanted, subfolder, difference.movable);
  }

  /** They are carried out from the change log when the job has ended. */
  #logDeletionsAndMoves({ changes, difference, folder }: TaskDelivery): Promise<void> {
    return changes.report(difference.lines(folder));
  }

  /** Renamed inputs can only wait for their moves if those are on record. Otherwise they are written now. */
  async #postponeRenamedInputs(delivery: TaskDelivery): Promise<void> {
    const { job, task, subfolder, folder } = delivery;
    if (folder.postponed.size === 0) return;
    const isRecorded = await succeeds(this.#context.records.recordPostponed(job.manifest, task.name));
    if (!isRecorded) await folder.place(entriesAt(delivery, folder.postponed), subfolder);
  }

  /** The lines that an earlier run of the task has appended are removed when the job is settled, so it must be settled. */
  async #noteSupersededLines({ job, folder }: TaskDelivery): Promise<void> {
    if (job.record.superseded !== undefined && folder.appended.size > 0)
      await succeeds(this.#context.records.recordHasChanges(job.manifest));
  }

  /** The ledger lets later jobs recognise these files as results. Any that it misses now are added when the job has ended. */
  async #addToLedger({ job, entries, ledgerFiles, difference, folder }: TaskDelivery): Promise<void> {
    const { deletesOriginals } = difference;
    const areOnlyCopies = filesOf(entries).map((file) => deletesOriginals || folder.updatedOnlyCopies.has(file));
    const results = ledgerFiles.map((file, index) =>
      areOnlyCopies[index] === true ? { ...file, isOnlyCopy: true } : file,
    );
    const placement = folder.remarks.length === 0 ? 'plain' : 'conflict';
    for (const inFolder of Map.groupBy(withAppendMarks(results, job.record), ({ run }) => run.folder).values())
      await this.#warnIfFails(this.#context.ledger.files.add(inFolder, placement));
  }

  /** Records the links that the results create in a project, so that no later job asks about those that git ignores. */
  async #addToProject({ policy, run, subfolder }: TaskDelivery, entries: readonly StagedEntry[]): Promise<void> {
    if (!policy.followsGit || policy.isApartFromInputs || subfolder !== null) return;
    const inside = entries.filter(({ path }) => !leadsOutside(path));
    await this.#warnIfFails(this.#context.projectLogs.recordArriving(run.folder, inside));
  }

  /** The inputs that the task renamed to `paths`, and that the user has removed since. */
  async #goneOriginals(
    { run, changes, difference }: TaskDelivery,
    paths: ReadonlySet<string>,
  ): Promise<readonly string[]> {
    const names = [...paths].flatMap((path) => difference.originOf(path)?.name ?? []);
    const stats = await this.#context.store.userFiles.inspect(names.map((name) => join(run.folder, name)));
    return names.filter((name, index) => stats[index] === null && !changes.isWritten(join(run.folder, name)));
  }

  /** Delivery frees space in the home, so it must not fail for lack of space there. */
  async #warnIfFails(recording: Promise<unknown>): Promise<void> {
    await recording.catch((error: unknown) =>
      this.#context.logger.warn('could not record delivered results', { reason: String(error) }),
    );
  }
}

const entriesAt = ({ entries }: TaskDelivery, paths: ReadonlySet<string>): readonly StagedEntry[] =>
  entries.filter(({ path }) => paths.has(path));

function placesOf({ job, entries, view }: TaskDelivery): readonly string[] {
  const places = entries.flatMap(({ type, path }) => {
    const outside = leadsOutside(path) ? view.outside.get(path) : undefined;
    if (outside === undefined) return job.record.folder;
    return type === 'folder' ? outside : dirname(outside);
  });
  return [...new Set(places)];
}
