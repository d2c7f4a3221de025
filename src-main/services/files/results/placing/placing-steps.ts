/** Builds the writer's steps for one task's results, each with its lines for the job's change log, and runs them. */
import { sep } from 'node:path';
import { FailureError, failureError } from '../../../../../shared/domain/failure.ts';
import type { StagedEntry, StagedFile } from '../../../../../shared/domain/task.ts';
import type { AddedText, ChangeLine, LineOf, Version } from '../../../../formats/change-log.ts';
import type { PlacingOptions } from '../../../../ports/content-store.ts';
import { succeeds } from '../../../common/succeeds.ts';
import type { PathState } from '../../history/read-paths.ts';
import { entryVersion, isReadOnlyByJob, isSameVersion } from '../../history/versions.ts';
import type { Outcomes } from '../../writer/folder-writer.ts';
import type { AppendStep, Content, CreateStep, Origin, RenameStep, ReplaceStep, Step } from '../../writer/steps.ts';
import type { DeliveryPolicy } from '../../../../formats/delivery-policy.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { JobChangeLog } from './job-change-log.ts';

interface TaskChangesOptions {
  readonly job: JobChangeLog;
  readonly task: number;
  readonly attempt: string;
  readonly policy: Pick<DeliveryPolicy, 'apply' | 'keepsExistingFiles'>;
  readonly linkedInputs: readonly (readonly [string, string])[];
  /** Replaces each small result, which shares a blob with others, by an entry with the hash of its own content. */
  readonly hashed: ReadonlyMap<StagedEntry, StagedFile>;
  /** The absolute paths of the files that the results are made from, and whether all tasks share those files. */
  readonly sources: () => { readonly paths: readonly string[]; readonly isShared: boolean };
  readonly retainedBlobs?: PlacingOptions['retainedBlobs'];
  /** Called before logging a line that the job's summary may have to mention. */
  readonly onNotable: () => Promise<void>;
  /** Called before logging a line for which the job's settlement may fail the task. */
  readonly onUnsettled?: (() => Promise<void>) | undefined;
}

type SavedBeside = Pick<LineOf<'edited'>, 'path' | 'beside' | 'given' | 'reason' | 'isUnseen'> & {
  readonly isAppend?: boolean;
};

export const contentOf = (entry: StagedEntry, origin?: Origin): Content =>
  entry.type === 'file' ? { type: 'blob', file: entry, origin } : { type: 'copy' };

/**
 * Steps go ahead even if the home has no space to log them, because delivery is what frees space there. The exceptions
 * are a file that is replaced, which must be undoable, and the lines by which a job may fail.
 */
export class PlacingSteps {
  readonly #options: TaskChangesOptions;
  #hasLoggedSources = false;

  constructor(options: TaskChangesOptions) {
    this.#options = options;
  }

  versionOf(entry: StagedEntry): Version {
    return entryVersion(this.#options.hashed.get(entry) ?? entry);
  }

  /**
   * Returns `appended` if the job's first write to this path was an append, and `wrote` if it was another task's write.
   */
  siblingAt(path: string): 'appended' | 'wrote' | null {
    const { job, task } = this.#options;
    const written = job.writtenAt(this.nameOf(path));
    if (written?.isAppend === true) return 'appended';
    return written === undefined || written.task === task ? null : 'wrote';
  }

  /** Whether any task of the job has written this path. */
  isWritten(path: string): boolean {
    return this.#options.job.writtenAt(this.nameOf(path)) !== undefined;
  }

  isWrittenByThisTask(path: string): boolean {
    return this.#options.job.writtenAt(this.nameOf(path))?.task === this.#options.task;
  }

  isLastWrittenByThisTask(path: string): boolean {
    return this.#options.job.writtenAt(this.nameOf(path))?.lastTask === this.#options.task;
  }

  /** Whether the job itself has made the folder with this mode read-only, so that the writer may still change it. */
  hasMadeReadOnly(path: string, mode: number): boolean {
    return isReadOnlyByJob(mode, this.#options.job.writtenAt(this.nameOf(path))?.lastVersion);
  }

  isAsJobLeftIt(path: string, found: PathState): boolean {
    return this.#options.job.isAsLeft(this.nameOf(path), found);
  }

  /** The name under which a path is logged. Undo follows no links, so a path in a linked folder is resolved first. */
  nameOf = (path: string): string => {
    const { job, linkedInputs } = this.#options;
    const linked = linkedInputs.find(([link]) => path.startsWith(link + sep));
    if (linked === undefined) return job.log.nameOf(path);
    const [link, target] = linked;
    return job.log.nameOf(target + path.slice(link.length));
  };

  creating(path: string, to: Version, content: Content = { type: 'copy' }): CreateStep {
    const lines = [...(to.type === 'folder' ? [] : this.#sourcesLines()), this.#placedLine(path, null, to)];
    return { type: 'create', name: this.nameOf(path), to, content, lines, isUndoOptional: true };
  }

  /** `note` is explained at the `placed` line in `formats/change-log.ts`. */
  replacing(path: string, expected: PathState, to: Version, content: Content, note?: 'unseen'): ReplaceStep {
    const lines = [{ ...this.#placedLine(path, expected.version, to), note }];
    const isUndoOptional = isSameVersion(expected.version, to);
    return { type: 'replace', name: this.nameOf(path), expected, to, content, lines, isUndoOptional };
  }

  /** Renames the earlier result at `path` to `aside`. */
  settingAside(path: string, expected: PathState, aside: string): RenameStep {
    const newName = this.nameOf(aside);
    const lines = [
      { ...this.#placedLine(path, expected.version, null), movedTo: newName },
      this.#placedLine(aside, null, expected.version),
    ];
    return { type: 'rename', name: this.nameOf(path), newName, expected, metadata: {}, lines, isUndoOptional: true };
  }

  /** `logged` is absent if the append continues one that a crash has interrupted. */
  appending(
    path: string,
    step: Pick<AppendStep, 'part' | 'createMode' | 'metadata'>,
    logged?: { readonly offset: number; readonly text: AddedText; readonly before: Version | null | undefined },
  ): AppendStep {
    const name = this.nameOf(path);
    const lines: ChangeLine[] = [];
    if (logged !== undefined) {
      const { offset, before } = logged;
      const { bytes, digest, head } = logged.text;
      if (before === null) lines.push(...this.#sourcesLines());
      lines.push({
        kind: 'appended',
        task: this.#options.task,
        path: name,
        offset,
        text: { bytes, digest, head },
        before,
      });
    }
    return { ...step, type: 'append', name, lines, isUndoOptional: true };
  }

  /** The line that records that a result belongs at `path` but was saved `beside` it, for `skein apply`. */
  savedBeside(entry: StagedEntry, { path, beside, isAppend = false, ...details }: SavedBeside): LineOf<'edited'> {
    const { task } = this.#options;
    const names = { path: this.nameOf(path), beside: this.nameOf(beside) };
    return { kind: 'edited', task, ...names, ...details, after: this.versionOf(entry), isAppend };
  }

  collided(path: string, isConflict: boolean): LineOf<'collided'> {
    const { task, attempt } = this.#options;
    return { kind: 'collided', task, path: this.nameOf(path), attempt, isConflict };
  }

  /** Runs all steps, and then throws a FailureError if any of them has failed. */
  async runSteps(steps: readonly Step[]): Promise<Outcomes> {
    const outcomes = await this.trySteps(steps);
    throwIfFailed(outcomes);
    return outcomes;
  }

  /** Like `runSteps`, but returns the failures among the outcomes. */
  async trySteps(steps: readonly Step[]): Promise<Outcomes> {
    const { job, retainedBlobs } = this.#options;
    if (steps.length === 0) return new Map();
    if (steps.some(({ lines }) => lines.some((line) => this.#isNotable(line))))
      await this.#log(this.#options.onNotable());
    await this.#announceUnsettled(steps.flatMap(({ lines }) => lines));
    // Keep a copy of each result that is saved beside its path, so that `skein apply` works even if that file is gone.
    await job.writer.copies.keepResults(steps.flatMap(editsSavedBeside));
    return job.runSteps(steps, retainedBlobs);
  }

  /** Logs what the task did that delivery has not carried out. Throws a FailureError if the home has no space for that. */
  async report(lines: readonly ChangeLine[]): Promise<void> {
    const { job, onNotable } = this.#options;
    if (lines.length === 0) return;
    await job.begin();
    await this.#announceUnsettled(lines);
    await this.#log(onNotable());
    await this.#log(job.log.add(lines, { sync: true }));
  }

  /** Throws if the write fails, so that the results are placed again later. */
  async #log(write: Promise<void>): Promise<void> {
    if (!(await succeeds(write))) throw noRoomToLog();
  }

  async #announceUnsettled(lines: readonly ChangeLine[]): Promise<void> {
    const { policy, onUnsettled } = this.#options;
    if (onUnsettled !== undefined && lines.some((line) => mayFailTask(line, policy))) await this.#log(onUnsettled());
  }

  #isNotable(line: ChangeLine): boolean {
    if (line.kind === 'placed') return line.note === 'unseen' || (this.#options.policy.apply && line.before !== null);
    // Each task that starts from an empty file may write a header, which the summary warns about.
    if (line.kind === 'appended') return line.offset === 0;
    return line.kind === 'edited' || line.kind === 'collided';
  }

  #placedLine(path: string, before: Version | null, after: Version | null): LineOf<'placed'> {
    return { kind: 'placed', task: this.#options.task, path: this.nameOf(path), before, after };
  }

  /** The `sources` line, which is logged once per task, or once per job if all tasks share their sources. */
  #sourcesLines(): readonly ChangeLine[] {
    const { job, task, sources } = this.#options;
    if (this.#hasLoggedSources || job.hasSharedSources) return [];
    this.#hasLoggedSources = true;
    const { paths, isShared } = sources();
    job.hasSharedSources = isShared;
    return paths.length === 0 ? [] : [{ kind: 'sources', ...(!isShared && { task }), paths: paths.map(this.nameOf) }];
  }
}

/** See `unfinished-changes.ts` for what becomes of such lines. */
function mayFailTask(line: ChangeLine, { apply, keepsExistingFiles }: TaskChangesOptions['policy']): boolean {
  if (line.kind === 'collided') return line.isConflict;
  if (line.kind === 'edited') return !keepsExistingFiles;
  if (line.kind === 'deleted') return apply;
  // The task that begins a file fails if the others repeat its header.
  if (line.kind === 'appended') return line.offset === 0;
  return line.kind === 'held';
}

export const noRoomToLog = (): Error => failureError('precondition-failed', msg('results.noRoomToLog'));

export function throwIfFailed(outcomes: Outcomes): void {
  for (const outcome of outcomes.values()) if (outcome.type === 'failed') throw new FailureError(outcome.failure);
}

function editsSavedBeside(step: Step) {
  if (!('content' in step) || step.content.type !== 'blob' || step.to.type !== 'file') return [];
  return step.lines.some(({ kind }) => kind === 'edited') ? [{ file: step.content.file, version: step.to }] : [];
}
