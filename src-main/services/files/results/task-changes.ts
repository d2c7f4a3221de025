/** Makes the steps that deliver one task's results, with their lines for the job's change log, and hands them to the writer. */
import { sep } from 'node:path';
import { FailureError } from '../../../../shared/domain/failure.ts';
import type { StagedEntry, StagedFile } from '../../../../shared/domain/task.ts';
import type { AddedText, ChangeLine, LineOf, Version } from '../../../formats/change-log.ts';
import type { PlacingOptions } from '../../../ports/content-store.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { Found } from '../history/read-paths.ts';
import { entryVersion, isSameVersion } from '../history/versions.ts';
import type { Outcomes } from '../writer/folder-writer.ts';
import type { AppendStep, Content, CreateStep, Origin, RenameStep, ReplaceStep, Step } from '../writer/steps.ts';
import type { JobChangeLog } from './job-change-log.ts';

interface TaskChangesOptions {
  readonly job: JobChangeLog;
  readonly task: number;
  readonly attempt: string;
  /** Whether the job has `--apply`, so that nothing is replaced without a copy. */
  readonly apply: boolean;
  readonly linkedInputs: readonly (readonly [string, string])[];
  /** The results with hashes of their own. */
  readonly hashed: ReadonlyMap<StagedEntry, StagedFile>;
  /** The absolute paths of the files that the results are made from, and whether all tasks have these. */
  readonly sources: () => { readonly paths: readonly string[]; readonly isShared: boolean };
  readonly kept?: PlacingOptions['kept'];
  /** Called before a line that the job's summary may have to mention. */
  readonly onNotable: () => Promise<void>;
}

export const contentOf = (entry: StagedEntry, origin?: Origin): Content =>
  entry.type === 'file' ? { type: 'blob', file: entry, origin } : { type: 'copy' };

/** Delivery frees space in the home, so it must not depend on any: unless `--apply` replaces a file, its steps go ahead unlogged. */
export class TaskChanges {
  readonly #options: TaskChangesOptions;
  #hasSources = false;

  constructor(options: TaskChangesOptions) {
    this.#options = options;
  }

  versionOf(entry: StagedEntry): Version {
    return entryVersion(this.#options.hashed.get(entry) ?? entry);
  }

  /** How another task of the job has written this path, if one has. */
  siblingAt(path: string): 'appended' | 'wrote' | null {
    const { job, task } = this.#options;
    const writer = job.writerOf(this.nameOf(path));
    if (writer?.isAppend === true) return 'appended';
    return writer === undefined || writer.task === task ? null : 'wrote';
  }

  /** Whether any task of the job has written this path. */
  isWritten(path: string): boolean {
    return this.#options.job.writerOf(this.nameOf(path)) !== undefined;
  }

  isWrittenByThisTask(path: string): boolean {
    return this.#options.job.writerOf(this.nameOf(path))?.task === this.#options.task;
  }

  isAsJobLeftIt(path: string, found: Found): boolean {
    return this.#options.job.isAsLeft(this.nameOf(path), found);
  }

  /** Undo follows no link, so a result in a linked folder is logged at its real place. */
  nameOf = (path: string): string => {
    const [link = '', target = ''] = this.#options.linkedInputs.find(([top]) => path.startsWith(top + sep)) ?? [];
    return this.#options.job.log.nameOf(target + path.slice(link.length));
  };

  creating(path: string, to: Version, content: Content = { type: 'copy' }): CreateStep {
    const lines = [...(to.type === 'folder' ? [] : this.#sources()), this.#placed(path, null, to)];
    return { type: 'create', name: this.nameOf(path), to, content, lines, isUndoOptional: true };
  }

  /** See the `note` of a line in `formats/change-log.ts`. */
  replacing(path: string, expected: Found, to: Version, content: Content, note?: 'unseen' | 'rerun'): ReplaceStep {
    const { apply } = this.#options;
    const isRepeatable = note === 'rerun' && !apply;
    const line = { ...this.#placed(path, expected.version, to), note: note === 'rerun' && apply ? undefined : note };
    const isUndoOptional = !apply || isSameVersion(expected.version, to);
    const name = this.nameOf(path);
    return { type: 'replace', name, expected, to, content, lines: [line], isRepeatable, isUndoOptional };
  }

  /** An earlier result makes way. */
  settingAside(path: string, expected: Found, aside: string): RenameStep {
    const newName = this.nameOf(aside);
    const lines = [
      { ...this.#placed(path, expected.version, null), movedTo: newName },
      this.#placed(aside, null, expected.version),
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
      if (before === null) lines.push(...this.#sources());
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

  /** An edit of an input is saved `beside` it. */
  heldBack(
    entry: StagedEntry,
    { path, beside, given, isAppend }: { path: string; beside: string; given: Version; isAppend: boolean },
  ): LineOf<'edited'> {
    const { task } = this.#options;
    const after = this.versionOf(entry);
    return { kind: 'edited', task, path: this.nameOf(path), given, after, beside: this.nameOf(beside), isAppend };
  }

  collided(path: string, isConflict: boolean): LineOf<'collided'> {
    const { task, attempt } = this.#options;
    return { kind: 'collided', task, path: this.nameOf(path), attempt, isConflict };
  }

  /** Throws a FailureError if a step fails, once the others have been taken. */
  async take(steps: readonly Step[]): Promise<Outcomes> {
    const { job, kept, onNotable } = this.#options;
    if (steps.length === 0) return new Map();
    if (steps.some(({ lines }) => lines.some((line) => this.#isNotable(line)))) await succeeds(onNotable());
    // The copy of an edit that is held back lets `apply` do without the file beside the input.
    await job.writer.copies.keepResults(steps.flatMap(heldBackContent));
    const outcomes = await job.take(steps, kept);
    for (const outcome of outcomes.values()) if (outcome.type === 'failed') throw new FailureError(outcome.failure);
    return outcomes;
  }

  /** Returns whether the lines were written. */
  async report(lines: readonly LineOf<'deleted' | 'withheld'>[]): Promise<boolean> {
    const { job, onNotable } = this.#options;
    if (lines.length === 0) return true;
    await job.begin();
    return (await succeeds(onNotable())) && succeeds(job.log.add(lines, { sync: true }));
  }

  #isNotable(line: ChangeLine): boolean {
    if (line.kind === 'placed') return line.note === 'unseen' || (this.#options.apply && line.before !== null);
    // Into an empty file, each task may write a header.
    if (line.kind === 'appended') return line.offset === 0;
    return line.kind === 'edited' || line.kind === 'collided';
  }

  #placed(path: string, before: Version | null, after: Version | null): LineOf<'placed'> {
    return { kind: 'placed', task: this.#options.task, path: this.nameOf(path), before, after };
  }

  #sources(): readonly ChangeLine[] {
    const { job, task, sources } = this.#options;
    if (this.#hasSources || job.hasSharedSources) return [];
    this.#hasSources = true;
    const { paths, isShared } = sources();
    job.hasSharedSources = isShared;
    return paths.length === 0 ? [] : [{ kind: 'sources', ...(!isShared && { task }), paths: paths.map(this.nameOf) }];
  }
}

function heldBackContent(step: Step) {
  if (!('content' in step) || step.content.type !== 'blob' || step.to.type !== 'file') return [];
  return step.lines.some(({ kind }) => kind === 'edited') ? [{ file: step.content.file, version: step.to }] : [];
}
