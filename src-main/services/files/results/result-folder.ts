import { join } from 'node:path';
import { inBatches } from '../../../../shared/domain/collections.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { StagedEntry, StagedFolder } from '../../../../shared/domain/task.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { fateOf } from '../../../core/delivery/file-fate.ts';
import { filesOf } from '../../../formats/staged-entries.ts';
import type { KeyedMutex } from '../../common/concurrency.ts';
import { readPaths } from '../history/read-paths.ts';
import { areSameFiles } from '../history/same-files.ts';
import { shortHash } from '../ledger/runs.ts';
import { foldName } from '../manifests/portable-paths.ts';
import { withLinkFallback } from '../manifests/symlink-fallback.ts';
import { realFolder } from '../paths/real-path.ts';
import type { Outcome, Step } from '../writer/steps.ts';
import { appendRuleFor } from './appended-results.ts';
import { examine, type Findings } from './file-facts.ts';
import { resultMode } from './result-modes.ts';
import { type LocatedResult, ResultPaths } from './result-paths.ts';
import { type Placement, type ResultFate, ResultSteps, type StepRules } from './result-steps.ts';

export interface ResultSource extends StepRules {
  /** Locks by path, which keep the steps of other tasks and jobs away between deciding about a path and changing it. */
  readonly mutex: KeyedMutex;
}

const batchFilesMax = 2_048;
/** A file that changes under Skein's hands this often stays, and the result is saved beside it. */
const triesMax = 4;

/** A result that is still to be placed. */
interface Pending {
  readonly result: LocatedResult;
  /** Takes the place of the rules. */
  readonly fate?: ResultFate | undefined;
}

/** Decides with `fateOf` what becomes of one task's results in a user's folder, and has the writer carry that out. */
export class ResultFolder {
  /** Sentences for the user about results that are not where one would expect them. */
  readonly remarks: Text[] = [];
  /** The results whose new lines were added to a file. */
  readonly appended = new Set<StagedEntry>();
  /** The results that were left out, because their inputs may be moved to their paths. */
  readonly postponed = new Set<string>();
  readonly #root: string;
  readonly #source: ResultSource;

  constructor(root: string, source: ResultSource) {
    this.#root = root;
    this.#source = source;
  }

  /**
   * Writes `results` into the existing folder, or into its subfolder `own`. Those among `movable` are postponed if they belong at their
   * own paths. Throws a FailureError or a file system error.
   */
  async place(
    results: readonly StagedEntry[],
    own: string | null,
    movable: ReadonlySet<string> = new Set(),
  ): Promise<void> {
    const { entries, remarks } = await withLinkFallback(results, this.#root, {
      needsFolder: true,
      key: shortHash(this.#source.from),
    });
    this.remarks.push(...remarks);
    const root = await realFolder(this.#root);
    const paths = await ResultPaths.in(root, this.#source, this.remarks);
    if (own !== null) {
      await this.#appendShared(entries, paths);
      await paths.enter(own);
    }
    const folders = new Map<string, StagedFolder>();
    const located: LocatedResult[] = [];
    for (const entry of entries.filter((each) => !this.appended.has(each))) {
      if (entry.type === 'folder') {
        folders.set(await paths.folderFor(entry.path), entry);
        continue;
      }
      const result = await paths.locate(entry);
      if (result === null) continue;
      const isAtOwnPath = result.path === join(root, entry.path) && !result.isHomeSetting && !result.isNameTaken;
      if (isAtOwnPath && movable.has(entry.path)) this.postponed.add(entry.path);
      else located.push(result);
    }
    const steps = new ResultSteps(
      this.#source,
      located.map(({ path }) => path),
    );
    // Where names differ only in letter case, the later results may find the first one in their way.
    const alike = [...Map.groupBy(located, ({ path }) => foldName(path)).values()];
    const firsts = alike.flatMap((group) => group.slice(0, 1));
    for (const batch of inBatches(firsts, batchFilesMax)) await this.#placeBatch(batch, steps);
    for (const [first, ...others] of alike)
      for (const result of others) {
        const [isSameFile] = await areSameFiles(this.#source.store.userFiles, [[first?.path ?? '', result.path]]);
        await this.#placeBatch([{ ...result, isNameTaken: result.isNameTaken || isSameFile === true }], steps);
      }
    await this.#finishFolders(folders, paths);
  }

  /** Files that all tasks append to are never in a task's own folder. */
  async #appendShared(entries: readonly StagedEntry[], paths: ResultPaths): Promise<void> {
    const shared: LocatedResult[] = [];
    for (const file of filesOf(entries)) {
      const result = appendRuleFor(this.#source.appends?.files, file.path) === null ? null : await paths.locate(file);
      if (result !== null) shared.push(result);
    }
    await this.#placeBatch(shared, new ResultSteps(this.#source, []), ({ action }) => action === 'append');
  }

  /** Decides again about the results whose paths were not as expected. Only those with an `isWanted` fate are placed. */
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
        const fallback: ResultFate | undefined =
          tries > triesMax ? { action: 'beside', reason: 'existing' } : undefined;
        const findings = await examine(
          pending.map(({ result }) => result),
          this.#source,
        );
        const decided = findings.map((each, index) => ({
          findings: each,
          fate: pending[index]?.fate ?? fallback ?? fateOf(each.facts),
        }));
        pending = await this.#carryOut(
          decided.filter(({ fate }) => isWanted(fate)),
          steps,
        );
      }
    });
  }

  /** Returns the results that need another try. */
  async #carryOut(
    decided: readonly { readonly findings: Findings; readonly fate: ResultFate }[],
    steps: ResultSteps,
  ): Promise<readonly Pending[]> {
    const placements: ((typeof decided)[number] & Placement)[] = [];
    for (const each of decided) placements.push({ ...each, ...(await steps.placementOf(each.findings, each.fate)) });
    const outcomes = await this.#source.changes.take(placements.flatMap((placement) => placement.steps));
    const pending: Pending[] = [];
    for (const { findings, fate, steps: own, remarks } of placements) {
      const types = own.map((step) => outcomes.get(step)?.type);
      if (types.includes('no-room')) pending.push({ result: findings, fate: { action: 'beside', reason: 'no-room' } });
      else if (types.some((type) => type !== 'done')) pending.push({ result: findings });
      else {
        this.remarks.push(...remarks);
        if (fate.action === 'append') this.appended.add(findings.entry);
        const lacksCopy = own.some((step) => isDoneWithoutCopy(outcomes.get(step)));
        if (lacksCopy)
          this.remarks.push(msg('results.replacedWithoutCopy', { path: readableName(findings.localName) }));
        if (fate.action !== 'set-aside' && (await this.#hasNewOwner(findings)))
          this.remarks.push(msg('results.ownerChanged', { path: readableName(findings.localName) }));
      }
    }
    return pending;
  }

  /** Only root can give a file that it has replaced back to another user. */
  async #hasNewOwner({ path, found }: Findings): Promise<boolean> {
    const user = process.getuid?.() ?? 0;
    if (user === 0 || !found.stat || found.stat.owner.uid === user) return false;
    const [now] = await this.#source.store.userFiles.inspect([path]);
    return now?.owner.uid === user;
  }

  /** Folders get their modes and times last, innermost first: a read-only folder accepts no files, and each new file changes its time. */
  async #finishFolders(folders: ReadonlyMap<string, StagedFolder>, paths: ResultPaths): Promise<void> {
    const { created } = paths;
    const { changes, store, renamedFolders, ownModes } = this.#source;
    const isNew = (path: string): boolean => created.has(path) || changes.isWrittenByThisTask(path);
    // As with `mkdir -p`, an existing folder is left unchanged, unless it was an input that the task changed.
    const changed = [...folders]
      .filter(([path, entry]) => isNew(path) || this.#source.given(entry.path)?.type === 'folder')
      .sort(([one], [other]) => other.length - one.length);
    const found = await readPaths(
      store.userFiles,
      changed.map(([path]) => path),
    );
    const steps: Step[] = [];
    for (const [index, [path, entry]] of changed.entries()) {
      const now = found[index];
      if (now?.stat?.type !== 'folder') continue;
      const given = this.#source.given(entry.path);
      const replaced = given?.type === 'folder' && !created.has(path) ? now.stat.mode : null;
      const rules =
        replaced !== null || ownModes?.has(entry.path) === true
          ? { umask: 0 }
          : { umask: this.#source.umask, defaultRights: await paths.defaultRightsFor(path) };
      const renamed = renamedFolders?.get(entry.path);
      const mode = renamed?.type === 'folder' ? renamed.mode : resultMode(entry, { ...rules, replaced, given });
      const step = changes.replacing(
        path,
        now,
        { type: 'folder', mode, modifiedMs: entry.modifiedMs },
        { type: 'copy' },
      );
      steps.push(mode === now.stat.mode ? { ...step, lines: [] } : step);
    }
    await changes.take(steps);
  }
}

const isDoneWithoutCopy = (outcome: Outcome | undefined): boolean =>
  outcome?.type === 'done' && outcome.lacksCopy === true;

const keepsChanging = ([first]: readonly Pending[]): Error =>
  failureError('precondition-failed', msg('results.keepsChanging', { path: readableName(first?.result.path ?? '') }));
