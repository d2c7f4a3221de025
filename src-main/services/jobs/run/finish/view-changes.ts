/** Adds to the scan of a task's folder what only the journal of its view knows, once the submitter has accepted that. */
import { createReadStream, createWriteStream } from 'node:fs';
import { mkdir, unlink } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { FailureError, makeFailure, type Failure } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { JobSpec, StagedEntry } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import {
  isOnlyLinked,
  isOutsideName,
  outsidePrefix,
  type ChangedOriginal,
  type ReportedChanges,
  type Staying,
} from '../../../../formats/view-changes.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import type { FileStatReader } from '../../../../ports/file-stats.ts';
import { succeeds } from '../../../common/succeeds.ts';
import { toEntries, type SelectedEntry } from '../../../files/inputs/folder-walk.ts';
import { compileGlobMatcher } from '../../../files/paths/glob-matcher.ts';
import { isBytecode, topAmong } from '../../../files/paths/relative-paths.ts';
import { normalizePattern } from '../../../files/results/transport/requested-outputs.ts';
import type { ChangeSet } from '../../../files/task-changes/change-set.ts';
import { JournalChanges } from '../../../files/task-changes/journal-changes.ts';
import type { ResultRules } from '../../../files/task-changes/store-results.ts';
import { isRepositoryState } from '../../../files/task-changes/workspace-changes.ts';
import type { ClosedView } from '../prepare/folder/closed-view.ts';
import { temporaryFolder } from '../prepare/view/own-places.ts';

/** A change of a task cannot be made, so none of them is returned. */
export class ChangesRefusedError extends Error {
  readonly failure: Failure;

  constructor(failure: Failure) {
    super(failure.code);
    this.failure = failure;
  }
}

/** What matters to a repository's owner besides git's own state: its hooks and ignore rules, and Mercurial's history. */
const keptInRepository = /(^|\/)(\.git\/(hooks|info)|\.hg\/store)\//;

interface ViewChangesOptions {
  readonly inputs: readonly StagedEntry[];
  readonly alsoReturns: ResultRules['alsoReturns'];
  /** Whether the job's output patterns select a name. */
  readonly isSelected: (name: string) => boolean;
  /** The job has other tasks, which may append to the same files. */
  readonly isList: boolean;
  readonly statReader: FileStatReader;
}

/** The methods are listed in the order of their use. */
export class ViewChanges {
  /** Whether the submitter has a record of the changes, and so expects a result list. */
  isReported = false;
  readonly #view: ClosedView;
  readonly #options: ViewChangesOptions;
  readonly #journal: JournalChanges;
  #staying: ReadonlyMap<string, Staying[number]['kind']> = new Map();
  #refusal: Text | null = null;

  constructor(view: ClosedView, options: ViewChangesOptions) {
    this.#view = view;
    this.#options = options;
    const sent = new Map(options.inputs.map((entry) => [entry.path, entry]));
    this.#journal = new JournalChanges(view.journal.changes, view.details.folder, sent);
  }

  /**
   * Writes the new bytes of each file that was only appended to under its name, where output patterns find them. Dispose of the result once
   * they are stored, since a workspace would show them to later tasks.
   */
  async writeTails(): Promise<AsyncDisposable> {
    await using written = new AsyncDisposableStack();
    for (const [name, { content, start }] of this.#journal.tails) {
      const path = this.#localPathOf(name);
      await mkdir(toFsPath(dirname(path)), { recursive: true });
      written.defer(async () => void (await succeeds(unlink(toFsPath(path)))));
      await pipeline(createReadStream(toFsPath(content), { start }), createWriteStream(toFsPath(path)));
    }
    return written.move();
  }

  /** Whether an output pattern selects a file or folder that the task has renamed or linked without fetching it. No scan finds those. */
  hasUnfetchedOutput(pattern: string): boolean {
    const matches = compileGlobMatcher(normalizePattern(pattern));
    const isOutput = (name: string): boolean => !isOutsideName(name) && matches(name) && this.#options.isSelected(name);
    return this.#journal.originals.some((it) => it.content === 'kept' && namesWithoutContent(it).some(isOutput));
  }

  /** Waits for the submitter if it must judge any change. Throws a `ChangesRefusedError`, or the reason of `signal`. */
  async report(signal: AbortSignal): Promise<void> {
    const changes = this.#changesToReport();
    if (changes === null) return;
    const names = [...changes.created, ...changes.originals].map(({ name }) => name);
    const shown = this.#journal.pathOf(names.find(isOutsideName) ?? names[0] ?? '');
    const staying = await this.#view.receiver.report(changes, signal, shown).catch((error: unknown) => {
      throw error instanceof FailureError && !signal.aborted ? new ChangesRefusedError(error.failure) : error;
    });
    this.#staying = new Map(staying.map(({ name, kind }) => [name, kind]));
    this.isReported = true;
  }

  /** For a task that has failed anyway. After a refusal, it returns only what needs no consent. */
  async reportIfAccepted(signal: AbortSignal): Promise<void> {
    await this.report(signal).catch((error: unknown) => {
      if (!(error instanceof ChangesRefusedError)) throw error;
      this.#refusal = error.failure.message;
    });
  }

  /** Throws a `ChangesRefusedError` if later steps would lack a result, or a change would be made nowhere. */
  checkHandOn(handOn: NonNullable<JobSpec['handOn']>): void {
    const { alsoReturns, isSelected } = this.#options;
    const outside = handOn === 'only' ? this.#changedOutside().filter((name) => !this.#isScratch(name)) : [];
    if (outside.length > 0) {
      const message = msg('results.stepChangesOutside', { names: this.#listOf(outside) });
      throw new ChangesRefusedError(makeFailure('not-authorised', message, msg('results.giveStepFolder')));
    }
    const isHandedOn = (name: string): boolean =>
      !isOutsideName(name) && !this.#stays(name) && (alsoReturns !== 'nothing' || isSelected(name));
    const incomplete = this.#journal.originals.filter((original) => namesWithoutContent(original).some(isHandedOn));
    if (incomplete.length === 0) return;
    const message = msg('results.stepLacksContent', { names: this.#listOf(incomplete.map(({ name }) => name)) });
    throw new ChangesRefusedError(makeFailure('precondition-failed', message, msg('results.addStepInput')));
  }

  /** Throws on disk errors. */
  async addTo(scanned: ChangeSet): Promise<ChangeSet> {
    const { originals, created, onlyAppended, tails, pipes } = this.#journal;
    const unsent = originals.filter(({ isSent }) => !isSent);
    // The scan takes these for new files, and leaves out those that are ignored.
    const editedNames = new Set(
      unsent.flatMap(({ name, to, content }) =>
        content !== 'kept' && to !== null ? to : created.has(name) ? name : [],
      ),
    );
    const movedOut = originals.flatMap(({ isSent, to }) => (isSent && to !== null && isOutsideName(to) ? to : []));
    const newOutside = [...created.keys(), ...movedOut].filter((name) => isOutsideName(name) && !editedNames.has(name));
    const vacated = unsent.flatMap(({ name, to }) => (to === name ? [] : name));

    const travels = (name: string): boolean => !this.#stays(name);
    const isLeftToScan = ({ path }: { readonly path: string }): boolean => travels(path) && !editedNames.has(path);
    const outside = await this.#entriesAt(newOutside.filter(travels));
    // The submitter may have such a file, which the task could not see.
    const isNewInTemporary = (name: string): boolean =>
      created.has(name) && name.startsWith(`${outsidePrefix}${temporaryFolder}/`);
    const isAppend = (name: string): boolean =>
      onlyAppended.has(name) && (this.#options.isList || isNewInTemporary(name));
    const { remarks, unreturnable, hasChangedRepository } = this.#describeStaying();
    return {
      ...scanned,
      hasChangedRepository: hasChangedRepository === true || scanned.hasChangedRepository === true,
      created: [...scanned.created.filter(isLeftToScan), ...outside].map((entry) => this.#withOwnTarget(entry)),
      edited: [
        ...scanned.edited.filter(isLeftToScan),
        ...(await this.#entriesAt([...editedNames].filter(travels))),
      ].map((entry) => this.#withOwnTarget(entry)),
      deleted: [...new Set([...scanned.deleted, ...vacated])].filter(travels),
      staying: scanned.staying.filter(isLeftToScan),
      detailsOf: (file) => ({
        modifiedMs: file.modifiedMs,
        ...scanned.detailsOf?.(file),
        ...(isAppend(file.path) && { isAppended: true }),
        ...(tails.has(file.path) && { isTail: true }),
      }),
      unreturnable: [
        ...scanned.unreturnable,
        ...unreturnable,
        ...pipes.map((name) => msg('files.specialFile', { path: this.#shown(name) })),
      ],
      remarks: [
        ...scanned.remarks,
        ...remarks,
        // They fail only a task that must return everything.
        ...(this.#options.alsoReturns === 'everything' ? [] : unreturnable),
        ...this.#describeUnselected(outside),
        ...(this.#refusal === null ? [] : [this.#refusal]),
      ],
    };
  }

  /** A job that returns only its outputs still needs the submitter for those whose content is there. */
  #changesToReport(): ReportedChanges | null {
    const { alsoReturns, isSelected } = this.#options;
    if (alsoReturns !== 'nothing') return this.#journal.report(() => alsoReturns === 'everything');
    const isOutput = (name: string): boolean => !isOutsideName(name) && isSelected(name);
    const originals = this.#journal.originals.filter((original) => namesWithoutContent(original).some(isOutput));
    return originals.length === 0 ? null : { originals, created: [] };
  }

  /** Leaves out caches. Where the submitter is not asked about those, any tool's folder counts as one. */
  #changedOutside(): readonly string[] {
    const originals = this.#journal.originals.filter((original) => !isOnlyLinked(original));
    const names = new Set([
      ...originals.flatMap(({ name, to }) => [name, to ?? name]),
      ...this.#journal.created.keys(),
    ]);
    const isCache = (name: string): boolean =>
      this.#options.alsoReturns === 'everything' ? this.#stays(name) : this.#journal.isInToolFolder(name);
    return [...names].filter((name) => isOutsideName(name) && !isBytecode(name) && !isCache(name));
  }

  /** Only a single task returns its files at the top of `/tmp`, and whether a batch of a step has just one is chance. */
  #isScratch(name: string): boolean {
    const path = this.#journal.pathOf(name);
    return dirname(path) === temporaryFolder && !this.#view.details.reached.includes(path);
  }

  /** Outside the sandbox, the task's absolute paths begin with the view's folder. */
  #withOwnTarget(entry: SelectedEntry): SelectedEntry {
    const { prefix } = this.#view;
    const leadsIntoView = entry.type === 'link' && prefix !== '' && entry.target.startsWith(`${prefix}/`);
    return leadsIntoView ? { ...entry, target: entry.target.slice(prefix.length) } : entry;
  }

  /** Without an answer of the submitter's, as for a task that has failed, nothing in a tool's folder is returned. */
  #stays(name: string): boolean {
    if (this.isReported) return topAmong(this.#staying, name) !== undefined;
    if (this.#refusal !== null && isOutsideName(name)) return true;
    return this.#journal.isInToolFolder(`${name}/`) && this.#options.alsoReturns === 'everything';
  }

  /** Reading commands refresh git's index, and tools keep their caches among the dependencies, under hidden names. */
  #describeStaying(): Pick<ChangeSet, 'remarks' | 'unreturnable' | 'hasChangedRepository'> {
    const { created } = this.#journal;
    const originals = this.#journal.originals.filter((original) => !isOnlyLinked(original));
    const deleted = new Set(originals.flatMap(({ name, to }) => (to === null && !created.has(name) ? name : [])));
    const written = new Set<string>();
    const lost = new Set<string>();
    let hasChangedRepository = false;
    for (const name of [...originals.map((original) => original.name), ...created.keys()]) {
      const top = topAmong(this.#staying, name);
      if (top === undefined) continue;
      const kind = this.#staying.get(top);
      if (!deleted.has(name)) written.add(top);
      hasChangedRepository ||= kind === 'repository' && isRepositoryState(name);
      if (kind === 'repository' && keptInRepository.test(name)) lost.add(top);
      if (kind === 'dependencies' && !name.startsWith(`${top}/.`) && !isBytecode(name)) lost.add(top);
      if (kind === 'setting' && originals.some((original) => original.name === name)) lost.add(top);
    }
    const describe = (tops: ReadonlySet<string>): Text[] =>
      tops.size === 0 ? [] : [msg('results.changesStayed', { names: this.#listOf([...tops]) })];
    // What a command installs may serve only itself, but a deletion alone is its result.
    return {
      remarks: describe(lost.intersection(written)),
      unreturnable: [
        ...(hasChangedRepository ? [msg('results.gitChangesStay')] : []),
        ...describe(lost.difference(written)),
      ],
      hasChangedRepository,
    };
  }

  /** Output patterns select nothing outside the job's folder. */
  #describeUnselected(created: readonly SelectedEntry[]): readonly Text[] {
    const { alsoReturns } = this.#options;
    if (alsoReturns === 'everything') return [];
    const names = alsoReturns === 'nothing' ? this.#changedOutside() : created.map(({ path }) => path);
    return names.length === 0 ? [] : [msg('results.writtenAbove', { names: this.#listOf(names) })];
  }

  async #entriesAt(names: readonly string[]): Promise<SelectedEntry[]> {
    const paths = names.map((name) => this.#localPathOf(name));
    const stats = await this.#options.statReader.stat(paths);
    const entries: SelectedEntry[] = [];
    for (const [index, name] of names.entries()) {
      const stat = stats[index];
      const path = paths[index] ?? '';
      const found = stat ? await toEntries(dirname(path), [[basename(path), stat]]) : [];
      entries.push(...found.map((entry) => ({ ...entry, path: name })));
    }
    return entries;
  }

  #localPathOf(name: string): string {
    return this.#view.localPathOf(this.#journal.pathOf(name));
  }

  #listOf(names: readonly string[]): Text {
    return formatNameList(names.map((name) => this.#shown(name)));
  }

  #shown(name: string): string {
    return readableName(isOutsideName(name) ? `/${this.#journal.pathOf(name)}` : name);
  }
}

/** The results that the task has made from an original, and whose content this machine has only in part or not at all. */
function namesWithoutContent({ name, to, isSent, content, links = [] }: ChangedOriginal): readonly string[] {
  if (isSent || to === null || content === 'written') return [];
  return to === name && content === 'kept' ? links : [to, ...links];
}
