/** Checks whether what a task has read, listed and missed in its view is still as it was. An error counts as a change. */
import { basename, dirname, join } from 'node:path';
import { isSystemFile } from '../../../../../shared/domain/system-files.ts';
import type { Observation } from '../../../../formats/ledger.ts';
import { toSelectedFile } from '../../../files/inputs/folder-walk.ts';
import type { DoneTask, ObservationSet, Work } from '../../../files/ledger/done-tasks.ts';
import { pathKey } from '../../../files/ledger/runs.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import { describeEntry, type Found } from '../../../files/view/disk-entries.ts';
import { DiskTree } from '../../../files/view/disk-tree.ts';
import { toViewPath } from '../../../files/view/view-paths.ts';
import { isTemporaryName } from '../../../files/writer/folder-writer.ts';
import { listedEntriesMax } from '../../../../formats/view-requests.ts';
import { filesOfItem, type Tasks } from '../plan/submission-plan.ts';
import type { ResultLookupDependencies } from '../record/recorded-results.ts';
import { outsidePathOf } from '../record/outside-path.ts';
import { ResultIndex, withoutRenameSuffix } from '../record/result-index.ts';

/**
 * - `items-changed`: a listed folder has gained or lost only files of the command's tasks.
 * - `reads-items`: nothing has changed, and one of the files that were read belongs to another task.
 */
type Finding = 'same' | 'changed' | 'items-changed' | 'reads-items';

/** The `pathKey` of files and of the folders above them. */
interface OwnPaths {
  readonly items: Set<string>;
  readonly results: Set<string>;
}

export class ObservedFiles {
  readonly #dependencies: ResultLookupDependencies;
  readonly #plan: Tasks;
  readonly #work: Work;
  readonly #disk = new DiskTree([]);
  /** By the hash of a set. Most tasks share most of theirs. */
  readonly #findings = new Map<string, Promise<ReadonlySet<Finding>>>();
  #plannedItems: ReadonlySet<string> | undefined;
  #ownPaths: Promise<OwnPaths> | undefined;

  constructor(dependencies: ResultLookupDependencies, plan: Tasks, work: Work) {
    this.#dependencies = dependencies;
    this.#plan = plan;
    this.#work = work;
  }

  /**
   * Many programs list a folder only to find something in it, as Python does for its modules. So the files of other tasks may come and
   * go there, unless the task has read one of them. The command's own results never count.
   */
  async areUnchanged({ observed = [] }: DoneTask): Promise<boolean> {
    if (observed === 'unknown') return false;
    const findings = new Set<Finding>();
    for (const set of observed) {
      for (const finding of await this.#findings.getOrInsertComputed(set.hash, () => this.#checkSet(set)))
        findings.add(finding);
      if (findings.has('changed')) return false;
    }
    return !(findings.has('items-changed') && findings.has('reads-items'));
  }

  async #checkSet(set: ObservationSet): Promise<ReadonlySet<Finding>> {
    const observations = await set.read();
    const findings = new Set<Finding>(observations === null ? ['changed'] : []);
    for (const observation of observations ?? []) {
      findings.add(await this.#check(observation).catch(() => 'changed' as const));
      if (findings.has('changed')) break;
    }
    return findings;
  }

  async #check(observation: Observation): Promise<Finding> {
    const { path } = observation;
    const sameIf = (isSame: boolean): Finding => (isSame ? 'same' : 'changed');
    switch (observation.type) {
      case 'ran-in': {
        const { root, workdir } = this.#plan.job.folder;
        return sameIf(path === (await realFolder(join(root, workdir))));
      }
      case 'missed':
        return sameIf(!(await this.#exists(path)) || (await this.#isOwnResult(path)));
      case 'listed':
        return this.#checkListing(path, observation.names);
      case 'read': {
        const found = await entryAt(path);
        if (found === null) return 'changed';
        if (found.entry.version !== observation.version && !(await this.#isAsLeft(found))) return 'changed';
        return this.#itemsOfPlan().has(pathKey(path)) ? 'reads-items' : 'same';
      }
    }
  }

  async #checkListing(folder: string, names: readonly string[]): Promise<Finding> {
    const listing = await this.#disk.namesOf({ path: toViewPath(folder), local: folder }, listedEntriesMax);
    if (listing === null) return 'changed';
    const before = new Set(names);
    const now = new Set(listing === 'gone' ? [] : listing.keys());
    let finding: Finding = 'same';
    for (const name of now.symmetricDifference(before)) {
      const path = join(folder, name);
      if (isSystemFile(name) || isTemporaryName(name) || (await this.#isOwnResult(path))) continue;
      if ((await this.#own()).items.has(pathKey(path))) finding = 'items-changed';
      else if (before.has(name) || (await entryAt(path)) !== null) return 'changed';
    }
    return finding;
  }

  /** As in a view, only the spelling that the folder lists exists. */
  async #exists(path: string): Promise<boolean> {
    if ((await entryAt(path)) === null) return false;
    const local = dirname(path);
    return (await this.#disk.entryIn({ path: toViewPath(local), local }, basename(path))) !== null;
  }

  /** Whether the command itself has last written the file. */
  async #isAsLeft({ local, stamp, entry }: Found): Promise<boolean> {
    if (entry.type !== 'file') return false;
    const file = toSelectedFile(basename(local), local, { ...stamp, type: 'file', mode: entry.mode });
    const results = await ResultIndex.of(this.#dependencies, [file], ({ command }) => command === this.#work.command);
    return results.hasContentOf(file, this.#dependencies.store);
  }

  async #isOwnResult(path: string): Promise<boolean> {
    return (await this.#own()).results.has(pathKey(withoutRenameSuffix(path)));
  }

  #itemsOfPlan(): ReadonlySet<string> {
    return (this.#plannedItems ??= new Set(
      this.#plan.items
        .flatMap((item) => (item.file === null ? [] : filesOfItem(item)))
        .map(({ absolute }) => pathKey(absolute)),
    ));
  }

  #own(): Promise<OwnPaths> {
    return (this.#ownPaths ??= this.#findOwnPaths());
  }

  async #findOwnPaths(): Promise<OwnPaths> {
    const own: OwnPaths = { items: new Set(), results: new Set() };
    const root = await realFolder(this.#plan.job.folder.root);
    const hasItemFiles = this.#itemsOfPlan().size > 0;
    for (const path of this.#itemsOfPlan()) addWithFolders(own.items, path);
    await this.#dependencies.ledger.tasks.forEach(this.#work, ({ run, inputs = [], results }) => {
      if (run.command !== this.#work.command || run.folder !== this.#work.folder) return;
      if (hasItemFiles) for (const { path } of inputs) addWithFolders(own.items, join(root, path));
      if (typeof results !== 'string')
        for (const { path } of results) addWithFolders(own.results, outsidePathOf(run, path) ?? join(run.folder, path));
    });
    return own;
  }
}

const entryAt = (local: string): Promise<Found | null> => describeEntry({ path: toViewPath(local), local }, local);

function addWithFolders(paths: Set<string>, file: string): void {
  for (let path = file; !paths.has(pathKey(path)); path = dirname(path)) paths.add(pathKey(path));
}
