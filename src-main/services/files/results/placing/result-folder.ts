import { join } from 'node:path';
import { inBatches } from '../../../../../shared/domain/collections.ts';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import type { StagedEntry, StagedFolder } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { fateOf } from '../../../../core/delivery/file-fate.ts';
import { filesOf } from '../../../../formats/staged-entries.ts';
import type { BlobPin } from '../../../../ports/content-store.ts';
import type { KeyedMutex } from '../../../common/concurrency.ts';
import { readPaths } from '../../history/read-paths.ts';
import { areSameFiles } from '../../history/same-files.ts';
import { isSameVersion } from '../../history/versions.ts';
import { shortHash } from '../../ledger/runs.ts';
import { foldName } from '../../manifests/portable-paths.ts';
import { withLinkFallback } from '../../manifests/symlink-fallback.ts';
import { realFolder } from '../../paths/real-path.ts';
import { parentsOf } from '../../paths/relative-paths.ts';
import type { Outcomes } from '../../writer/folder-writer.ts';
import type { Step } from '../../writer/steps.ts';
import { appendRuleOf, examine, type Findings, isSavedSince } from './file-facts.ts';
import { type KeptContents, withKeptContents } from './kept-contents.ts';
import { LinkedAppends } from './linked-appends.ts';
import { resultMode } from './result-modes.ts';
import { type LocatedResult, ResultPaths } from './result-paths.ts';
import { type Placement, type ResultFate, ResultSteps, type StepRules } from './result-steps.ts';
import { noRoomToLog, throwIfFailed } from './placing-steps.ts';

/** Everything that `ResultFolder` needs to know about the task whose results it places. */
export interface ResultSource extends StepRules, KeptContents {
  /** Locks by path, so that no other task or job changes a path between the decision about it and the write. */
  readonly mutex: KeyedMutex;
}

const batchFilesMax = 2_048;
/**
 * If a file changes this often between being examined and being replaced, it stays and the result is saved beside it.
 */
const triesMax = 4;

interface Decision {
  readonly findings: Findings;
  readonly fate: ResultFate;
}

/** A result that is still to be placed. */
interface Pending {
  readonly result: LocatedResult;
  /** If set, this is used instead of asking `fateOf`. */
  readonly fate?: ResultFate | undefined;
}

/**
 * Places one task's results in the user's folder. For each result it finds the path (`result-paths.ts`), examines the
 * file that is there (`file-facts.ts`), decides with `fateOf`, and runs the steps for that fate (`result-steps.ts`).
 */
export class ResultFolder {
  /** Sentences for the user about results that are not where one would expect them. */
  readonly remarks: Text[] = [];
  /** The results whose new lines were added to a file. */
  readonly appended = new Set<StagedEntry>();
  /** The results that were not written, because they are renamed inputs that may be moved when the job has ended. */
  readonly postponed = new Set<string>();
  /** The results that are updates of a file that cannot be made again, such as one of the user's own. */
  readonly updatedOnlyCopies = new Set<StagedEntry>();
  readonly #root: string;
  readonly #linkedAppends = new LinkedAppends();
  readonly #source: ResultSource;

  constructor(root: string, source: ResultSource) {
    this.#root = root;
    this.#source = source;
  }

  /**
   * Writes `results` into the folder, which must exist, or into its `subfolder`. A result named in `movable` is
   * postponed, unless it has to go to another path than its own. Throws a FailureError or a file system error.
   */
  async place(
    results: readonly StagedEntry[],
    subfolder: string | null,
    movable: ReadonlySet<string> = new Set(),
  ): Promise<void> {
    const { entries, remarks } = await withLinkFallback(results, this.#root, {
      needsFolder: true,
      key: shortHash(this.#source.producerName),
    });
    this.remarks.push(...remarks);
    const root = await realFolder(this.#root);
    const paths = await ResultPaths.in(root, this.#source, this.remarks);
    using hold = this.#source.store.hold();
    if (subfolder !== null) {
      await this.#appendShared(entries, paths, hold);
      await paths.enter(subfolder);
    }

    const folders = new Map<string, StagedFolder>();
    const located: LocatedResult[] = [];
    for (const entry of entries) {
      if (this.appended.has(entry)) continue;
      if (entry.type === 'folder') {
        folders.set(await paths.folderFor(entry.path), entry);
        continue;
      }
      const result = await paths.locate(entry);
      if (result === null) {
        await this.#logSkippedLink(entry, paths.ownPathOf(entry));
        continue;
      }
      const isAtOwnPath = result.path === join(root, entry.path) && !result.isHomeSetting && !result.isNameTaken;
      if (isAtOwnPath && movable.has(entry.path)) this.postponed.add(entry.path);
      else located.push(result);
    }

    const steps = new ResultSteps(
      this.#source,
      located.map(({ path }) => path),
      hold,
    );
    await this.#placeFiles(await withKeptContents(located, this.#source, hold), steps);
    await this.#finishFolders(folders, paths);
    await this.#logDivertedFolders(folders, entries, paths);
  }

  /** An empty folder that could not get its name has no files whose lines would say so. */
  async #logDivertedFolders(
    folders: ReadonlyMap<string, StagedFolder>,
    entries: readonly StagedEntry[],
    paths: ResultPaths,
  ): Promise<void> {
    const { changes, hasFailed } = this.#source;
    const diverted = [...folders].filter(([path, entry]) => path !== paths.ownPathOf(entry));
    if (hasFailed || diverted.length === 0) return;
    const filled = parentsOf(entries.map(({ path }) => path));
    const lines = diverted
      .filter(([, entry]) => !filled.has(entry.path))
      .map(([beside, entry]) =>
        changes.savedBeside(entry, { path: paths.ownPathOf(entry), beside, given: null, reason: 'blocked' }),
      );
    await changes.report(lines);
  }

  /** Such a link is created only by `skein apply`. */
  async #logSkippedLink(link: StagedEntry, path: string): Promise<void> {
    const { changes, hasFailed, store } = this.#source;
    if (hasFailed) return;
    const [found] = await readPaths(store.userFiles, [path]);
    const given = found?.version ?? null;
    const reason = isSavedSince(found?.stat, this.#source.submittedAt) ? 'changed' : 'link-outside';
    const isUnseen = given !== null && this.#source.given(link.path) === undefined;
    if (!isSameVersion(given, changes.versionOf(link)))
      await changes.report([changes.savedBeside(link, { path, beside: path, given, reason, isUnseen })]);
  }

  /**
   * Results whose names differ only in letter case may be one file on this disk. The first of each such group is placed
   * in bulk, and the others one by one afterwards.
   */
  async #placeFiles(results: readonly LocatedResult[], steps: ResultSteps): Promise<void> {
    const groups = [...Map.groupBy(results, ({ path }) => foldName(path)).values()];
    const firsts = groups.flatMap((group) => group.slice(0, 1));
    for (const batch of inBatches(firsts, batchFilesMax)) await this.#placeBatch(batch, steps);

    for (const [first, ...others] of groups)
      for (const result of others) {
        const [isSameFile] = await areSameFiles(this.#source.store.userFiles, [[first?.path ?? '', result.path]]);
        await this.#placeBatch([{ ...result, isNameTaken: result.isNameTaken || isSameFile === true }], steps);
      }
  }

  /** Appends to the files that all tasks share. These are in the job's folder even if the task has a subfolder. */
  async #appendShared(entries: readonly StagedEntry[], paths: ResultPaths, hold: BlobPin): Promise<void> {
    const shared: LocatedResult[] = [];
    for (const file of filesOf(entries)) {
      if (appendRuleOf(file, this.#source.appends) === null) continue;
      const result = await paths.locate(file);
      if (result !== null) shared.push(result);
    }
    await this.#placeBatch(shared, new ResultSteps(this.#source, [], hold), ({ action }) => action === 'append');
  }

  /**
   * Examines and places results, and starts over for those whose paths changed in between. Results whose fate is not
   * `isWanted` are skipped.
   */
  #placeBatch(
    results: readonly LocatedResult[],
    steps: ResultSteps,
    isWanted: (fate: ResultFate) => boolean = () => true,
  ): Promise<void> {
    const keys = results.map(({ path }) => path.toLowerCase());
    return this.#source.mutex.runAll(keys, async () => {
      let pending: readonly Pending[] = results.map((result) => ({ result }));
      for (let tries = 1; pending.length > 0; tries++) {
        if (tries > 2 * triesMax) throw keepsChanging(pending);
        const fallback: ResultFate | undefined = tries > triesMax ? { action: 'beside', reason: 'changed' } : undefined;
        const examined = await examine(
          pending.map(({ result }) => result),
          this.#source,
        );
        const decisions = examined.map((findings, index) => ({
          findings,
          fate: pending[index]?.fate ?? fallback ?? this.#fateOf(findings),
        }));
        const appendedTo = decisions.flatMap(({ findings, fate }) => (fate.action === 'append' ? findings.path : []));
        // Recovery may shorten a file, which must then be examined again.
        if (appendedTo.length > 0 && (await this.#source.appends?.recoverAt(appendedTo)) === true) continue;
        pending = await this.#carryOut(
          decisions.filter(({ fate }) => isWanted(fate)),
          steps,
        );
      }
    });
  }

  #fateOf(findings: Findings): ResultFate {
    const isOwnChange = this.#linkedAppends.hasChanged(findings, this.#source);
    const fate = fateOf(isOwnChange ? { ...findings.facts, isStaleEdit: false } : findings.facts);
    const isRepeated = fate.action === 'append' && this.#linkedAppends.isAddedUnderOtherName(findings, this.#source);
    return isRepeated ? { action: 'none' } : fate;
  }

  /** Returns the results that need another try. */
  async #carryOut(decisions: readonly Decision[], steps: ResultSteps): Promise<readonly Pending[]> {
    const placements: (Decision & Placement)[] = [];
    for (const { findings, fate } of decisions)
      placements.push({ findings, fate, ...(await steps.placementOf(findings, fate)) });
    const outcomes = await this.#source.changes.trySteps(placements.flatMap((placement) => placement.steps));
    await this.#endAppends(outcomes);
    throwIfFailed(outcomes);

    const pending: Pending[] = [];
    for (const { findings, fate, steps: resultSteps, remarks } of placements) {
      const types = resultSteps.map((step) => outcomes.get(step)?.type);
      if (types.includes('no-room') && fate.action === 'beside') throw noRoomToLog();
      if (types.includes('no-room')) pending.push({ result: findings, fate: { action: 'beside', reason: 'no-room' } });
      else if (types.some((type) => type !== 'done')) pending.push({ result: findings });
      else {
        this.remarks.push(...remarks);
        if (fate.action === 'append') this.appended.add(findings.entry);
        if (this.#updatesOnlyCopy(findings)) this.updatedOnlyCopies.add(findings.entry);
        if (fate.action !== 'set-aside' && (await this.#hasNewOwner(findings)))
          this.remarks.push(msg('results.ownerChanged', { path: readableName(findings.localName) }));
      }
    }
    return pending;
  }

  #updatesOnlyCopy({ entry, facts, producer }: Findings): boolean {
    const isUpdate = facts.here !== 'nothing' && this.#source.given(entry.path) !== undefined;
    return isUpdate && (producer === undefined || producer.isOnlyCopy);
  }

  /** Records which appends are whole, and which are absent. One that is neither stays open, and is recovered before the next. */
  async #endAppends(outcomes: Outcomes): Promise<void> {
    for (const [step, outcome] of outcomes) {
      const isPartial = outcome.type === 'failed' && outcome.isPartial === true;
      if (step.type === 'append' && !isPartial)
        await this.#source.appends?.end(step.part.path, outcome.type === 'done');
    }
  }

  /** Whether replacing another user's file has made this user its owner. Only root can keep the old owner. */
  async #hasNewOwner({ path, found }: Findings): Promise<boolean> {
    const user = process.getuid?.() ?? 0;
    if (user === 0 || !found.stat || found.stat.owner.uid === user) return false;
    const [current] = await this.#source.store.userFiles.inspect([path]);
    return current?.owner.uid === user;
  }

  /** Folders get their modes and times last, innermost first: a read-only folder accepts no files, and each new file changes its time. */
  async #finishFolders(folders: ReadonlyMap<string, StagedFolder>, paths: ResultPaths): Promise<void> {
    const { created } = paths;
    const { changes, store, renamedFolders, inheritedModes } = this.#source;
    const isNew = (path: string): boolean => created.has(path) || changes.isWrittenByThisTask(path);
    // As with `mkdir -p`, an existing folder is left unchanged, unless it was an input that the task changed.
    const changed = [...folders]
      .filter(([path, entry]) => isNew(path) || this.#source.given(entry.path)?.type === 'folder')
      .sort(([left], [right]) => right.length - left.length);
    const found = await readPaths(
      store.userFiles,
      changed.map(([path]) => path),
    );

    const steps: Step[] = [];
    for (const [index, [path, entry]] of changed.entries()) {
      const current = found[index];
      if (current?.stat?.type !== 'folder') continue;
      const given = this.#source.given(entry.path);
      const replacedMode = given?.type === 'folder' && !created.has(path) ? current.stat.mode : null;
      const rules =
        replacedMode !== null || inheritedModes?.has(entry.path) === true
          ? { umask: 0 }
          : { umask: this.#source.umask, defaultAclBits: await paths.defaultAclBitsFor(path) };
      const renamed = renamedFolders?.get(entry.path);
      const mode = renamed?.type === 'folder' ? renamed.mode : resultMode(entry, { ...rules, replacedMode, given });
      const step = changes.replacing(
        path,
        current,
        { type: 'folder', mode, modifiedMs: entry.modifiedMs },
        { type: 'copy' },
      );
      // A change of only the folder's time is not logged for undo.
      steps.push(mode === current.stat.mode ? { ...step, lines: [] } : step);
    }
    await changes.runSteps(steps);
  }
}

const keepsChanging = ([first]: readonly Pending[]): Error =>
  failureError('precondition-failed', msg('results.keepsChanging', { path: readableName(first?.result.path ?? '') }));
