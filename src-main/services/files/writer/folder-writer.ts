/**
 * The only code that changes a job's folder. Delivery, `apply` and `undo` decide on steps, and the writer carries them out in batches:
 *
 * 1. The old versions are copied for undo, and the steps are logged.
 * 2. The new files are written under temporary names, and synced together.
 * 3. Each path is compared with what its step expects and changed, in one synchronous operation of the file worker.
 *
 * So a crash leaves each path in its old or its new state, and a file that the user saves meanwhile is not touched. Only an append
 * changes a file in place. If a crash interrupts it, `recoverAppend` restores the old state.
 */
import { dirname } from 'node:path';
import { inBatches } from '../../../../shared/domain/collections.ts';
import { makeFailure } from '../../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { ChangeLine } from '../../../formats/change-log.ts';
import type { ContentStore, PlacingOptions } from '../../../ports/content-store.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { ChangeLog } from '../history/change-log.ts';
import { describesStep } from '../history/folder-history.ts';
import { newFileOf, originOf, pendingStep, type PendingStep, withoutOutcome, temporaryFor } from './batch.ts';
import { Copies } from './copies.ts';
import { finalOperation } from './final-operation.ts';
import { findSources, type WantedFile } from './find-sources.ts';
import { putBackParkedFiles, rotateFiles } from './parked-files.ts';
import { type JobsVersion, unlockFolders } from './read-only-folders.ts';
import { stageFiles } from './stage-files.ts';
import type { Outcome, RenameStep, Step } from './steps.ts';
import { isAsWritten } from '../../../../shared/domain/file-stamp.ts';

export { isTemporaryName } from './batch.ts';

/** A batch needs space for all its new files beside the old ones, so it ends at this many steps or bytes. */
export const batchSteps = 2_048;
const batchBytes = 64 * 1_024 ** 2;

export type Outcomes = ReadonlyMap<Step, Outcome>;

/** The caller must hold the locks on the steps' paths, so that no other job writes them meanwhile. */
export class FolderWriter {
  readonly copies: Copies;
  readonly #log: ChangeLog;
  readonly #store: ContentStore;
  readonly #jobsVersion: JobsVersion;

  constructor(log: ChangeLog, store: ContentStore, jobsVersion: JobsVersion = () => undefined) {
    this.#jobsVersion = jobsVersion;
    this.#log = log;
    this.#store = store;
    this.copies = new Copies(log, store);
  }

  /** Takes the steps in order. See `PlacingOptions` for `retainedBlobs`. Throws a FailureError if a changed folder cannot be synced. */
  async run(steps: readonly Step[], retainedBlobs?: PlacingOptions['retainedBlobs']): Promise<Outcomes> {
    await using _ = await unlockFolders(steps, {
      log: this.#log,
      files: this.#store.userFiles,
      jobsVersion: this.#jobsVersion,
    });
    const outcomes = new Map<Step, Outcome>();
    const pendingSteps = steps.map((step) => pendingStep(this.#log, step));
    for (const batch of inBatches(pendingSteps, batchBytes, weightOf)) {
      await this.#findSources(batch);
      await this.#findOrigins(batch);
      await this.copies.keepOldFiles(withoutOutcome(batch));
      const logged = await this.#logSteps(batch);
      await stageFiles(batch, this.#store, retainedBlobs);
      await this.#commit(batch);
      await this.#cleanUpUntaken(batch, logged);
      await this.#syncFolders(batch);
      await this.#discardRestoredCopies(batch);
      for (const { step, outcome = { type: 'changed' } as const } of batch) outcomes.set(step, outcome);
    }
    return outcomes;
  }

  /** Renames files that take each other's names. Each cycle is carried out as a whole, or not at all. */
  rotate(cycles: readonly (readonly RenameStep[])[]): Promise<Outcomes> {
    return rotateFiles(cycles, this.#log, this.#store.userFiles);
  }

  /** The outcomes that `run` would return if the folder did not change and the disks had room. Writes nothing. */
  async preview(steps: readonly Step[]): Promise<Outcomes> {
    const pendingSteps = steps.map((step) => pendingStep(this.#log, step));
    await this.#findSources(pendingSteps, { trustsCopies: true });
    return new Map(pendingSteps.map(({ step, outcome }) => [step, outcome ?? { type: 'done' }]));
  }

  /** Puts back the files that a crash has left parked, and removes the temporary files for these names. */
  async recover(names: readonly string[]): Promise<void> {
    const files = this.#store.userFiles;
    await putBackParkedFiles(this.#log, files);
    await files.perform(names.map((name) => ({ type: 'discard', path: temporaryFor(this.#log, name) })));
  }

  /** The paths of the copies of these versions; undefined where there is none. */
  async pathsOfCopies(wanted: readonly WantedFile[]): Promise<readonly (string | undefined)[]> {
    const sources = await findSources(wanted, { log: this.#log, copies: this.copies, files: this.#store.userFiles });
    return sources.map((source) => source?.path);
  }

  /** Finds the file that each restoring or appending step reads from. Gives up the steps that have none. */
  async #findSources(batch: readonly PendingStep[], { trustsCopies = false } = {}): Promise<void> {
    const restored: (WantedFile & { readonly pending: PendingStep })[] = [];
    for (const pending of batch) {
      const { step } = pending;
      const version = newFileOf(pending);
      if (step.type === 'append' && step.part.bytes > 0) await this.#findBlob(pending, step.part.hash);
      else if (version !== null && 'content' in step && step.content.type === 'copy')
        restored.push({ pending, name: step.name, version, fallback: step.content.fallback });
    }
    const options = { log: this.#log, copies: this.copies, files: this.#store.userFiles, trustsCopies };
    const sources = await findSources(restored, options);
    for (const [index, { pending }] of restored.entries()) {
      const source = sources[index];
      if (source === undefined) pending.outcome = { type: 'expired' };
      else pending.source = source;
    }
  }

  /** Finds the user's files that results were renamed from. Each is checked, since an earlier batch may have put another file there. */
  async #findOrigins(batch: readonly PendingStep[]): Promise<void> {
    const renamed = batch.flatMap((pending) => {
      const origin = originOf(pending);
      return origin === undefined ? [] : { pending, path: this.#log.pathOf(origin.name), version: origin.version };
    });
    const stats = await this.#store.userFiles.inspect(renamed.map(({ path }) => path));
    for (const [index, { pending, path, version }] of renamed.entries())
      if (stats[index] && isAsWritten(stats[index], version)) pending.originPath = path;
  }

  async #findBlob(pending: PendingStep, hash: ContentHash): Promise<void> {
    const path = await this.#store.pathOf(hash);
    if (path !== null) pending.source = { kind: 'copy', path, bytes: 0 };
    else pending.outcome = { type: 'failed', failure: makeFailure('not-found', msg('results.manifestGone')) };
  }

  /** Returns the steps whose lines were written. */
  async #logSteps(batch: readonly PendingStep[]): Promise<readonly PendingStep[]> {
    const steps = withoutOutcome(batch);
    // Delivering new files needs no sync: if a power cut loses such a line, undo merely leaves that file in place.
    const sync = steps.some(({ step, copy }) => copy !== undefined || step.isUndoOptional !== true);
    if (
      await succeeds(
        this.#log.add(
          steps.flatMap(({ step }) => step.lines),
          { sync },
        ),
      )
    )
      return steps;
    steps.forEach(handleLostUndo);
    return [];
  }

  async #commit(batch: readonly PendingStep[]): Promise<void> {
    const steps = withoutOutcome(batch);
    const results = await this.#store.userFiles.perform(steps.map((pending) => finalOperation(pending, this.#log)));
    for (const [index, pending] of steps.entries()) {
      const result = results[index];
      pending.outcome = result?.type === 'done' ? { type: 'done' } : result;
    }
  }

  /** Removes the temporary files and copies of the steps that were not taken, and cancels their log lines. */
  async #cleanUpUntaken(batch: readonly PendingStep[], logged: readonly PendingStep[]): Promise<void> {
    const untaken = batch.filter(isUntaken);
    await this.#store.userFiles.perform(untaken.map(({ temporary }) => ({ type: 'discard', path: temporary })));
    await this.copies.discard(untaken.flatMap(({ copy }) => copy ?? []));
    if (untaken.length > 0) await succeeds(this.#log.add(skippedLines(logged)));
  }

  async #syncFolders(batch: readonly PendingStep[]): Promise<void> {
    const folders = new Set<string>();
    for (const { step, path, outcome } of batch) {
      // A new folder is synced with its first file.
      if (outcome?.type !== 'done' || ('to' in step && step.to.type === 'folder')) continue;
      folders.add(dirname(path));
      if (step.type === 'rename') folders.add(dirname(this.#log.pathOf(step.newName)));
    }
    await this.#store.userFiles.sync({ folders: [...folders] });
  }

  /** Drops the hard links to restored files, since the user's next edits would change them too. A later removal makes a new link. */
  async #discardRestoredCopies(batch: readonly PendingStep[]): Promise<void> {
    const restored = batch.filter(({ outcome }) => outcome?.type === 'done');
    await this.copies.discard(restored.flatMap(({ source }) => (source?.kind === 'original' ? source : [])));
  }
}

/** A step counts with its new file's size, but at least so much that `batchSteps` of them fill a batch. */
const weightOf = (pending: PendingStep): number => Math.max(batchBytes / batchSteps, newFileOf(pending)?.bytes ?? 0);

/** A failed append counts as taken, because it may have created its file, which undo must know of. */
const isUntaken = ({ step, outcome }: PendingStep): boolean =>
  outcome?.type !== 'done' && !(step.type === 'append' && outcome?.type === 'failed');

/** The lines that cancel the log lines of untaken steps. Each says how many later lines about the same path remain valid. */
function skippedLines(logged: readonly PendingStep[]): readonly ChangeLine[] {
  const skipped: ChangeLine[] = [];
  const takenLater = new Map<string, number>();
  for (const pending of logged.toReversed())
    for (const { path } of pending.step.lines.filter(describesStep)) {
      if (isUntaken(pending)) skipped.push({ kind: 'skipped', path, later: takenLater.get(path) });
      else takenLater.set(path, (takenLater.get(path) ?? 0) + 1);
    }
  return skipped;
}

/** Handles a step that could not be undone because its log line is missing: it is given up, unless undo is optional for it. */
function handleLostUndo(pending: PendingStep): void {
  if (pending.step.isUndoOptional !== true) pending.outcome = { type: 'no-room' };
}
