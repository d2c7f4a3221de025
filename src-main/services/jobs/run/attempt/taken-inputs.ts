/**
 * Without a sandbox, a task can put its inputs anywhere on the worker, as a script does that moves scans to an archive. To the
 * submitter that looks like a deletion, which would leave the only copy on the wrong machine.
 */
import { posix } from 'node:path';
import { unknownPlace, type AbsentEntry, type StagedEntry } from '../../../../../shared/domain/task.ts';
import { filesOf } from '../../../../formats/staged-entries.ts';
import { FileReads } from '../../../../os/file-reads.ts';
import { isInGitFolder, parentsOf } from '../../../files/paths/relative-paths.ts';
import type { Difference } from '../../../files/task-changes/change-set.ts';
import { onlyDeletes } from '../../../programs/deleting-programs.ts';

/** One file is enough to hold the deletions back. A few help the user to see what has happened. */
const filesMax = 3;
/** Each folder costs two system calls in every task. */
const foldersMax = { alone: 20_000, inList: 1_000 };

interface Inputs {
  /** The sizes of the files. Empty ones and git's own are left out, since nobody would miss them. */
  readonly files: ReadonlyMap<string, number>;
  readonly folders: ReadonlySet<string>;
}

/** All tasks of a job have the same list of shared inputs. */
const byList = new WeakMap<readonly StagedEntry[], Inputs>();

function inputsOf(entries: readonly StagedEntry[]): Inputs {
  return byList.getOrInsertComputed(entries, () => {
    const wanted = filesOf(entries).filter(({ path, bytes }) => bytes > 0 && !isInGitFolder(path));
    const files = new Map(wanted.map(({ path, bytes }) => [path, bytes]));
    return { files, folders: parentsOf(files.keys()) };
  });
}

interface WatchedTask {
  readonly argv: readonly string[];
  readonly shared: readonly StagedEntry[];
  readonly own: readonly StagedEntry[];
  readonly taskCount: number;
}

/** Create it just before the process starts, and dispose of it when that has ended, before Skein reads the folder itself. */
export class TakenInputs implements Disposable {
  readonly #argv: readonly string[];
  readonly #inputs: readonly Inputs[];
  /** Null if the folder is not watched. */
  readonly #reads: FileReads | null;

  constructor(root: string, { argv, shared, own, taskCount }: WatchedTask) {
    this.#argv = argv;
    const inputs = [inputsOf(own), inputsOf(shared)];
    this.#inputs = inputs;
    const folderCount = inputs.reduce((sum, { folders }) => sum + folders.size, 0);
    const isAffordable = folderCount <= (taskCount === 1 ? foldersMax.alone : foldersMax.inList);
    this.#reads =
      isAffordable && inputs.some(({ files }) => files.size > 0)
        ? new FileReads(root, {
            folders: new Set(['.', ...inputs.flatMap(({ folders }) => [...folders])]),
            has: (path) => inputs.some(({ files, folders }) => files.has(path) || folders.has(path)),
          })
        : null;
  }

  [Symbol.dispose](): void {
    this.#reads?.[Symbol.dispose]();
  }

  /**
   * Some of the deleted inputs that may now be elsewhere on this machine: those that the task has read without making anything, and
   * those that it has moved away, unless a result looks like them. They make the submitter keep the originals.
   */
  among({ deleted, created, edited }: Pick<Difference, 'deleted' | 'created' | 'edited'>): readonly AbsentEntry[] {
    if (deleted.length === 0) return [];
    const results = [...created, ...edited].flatMap((entry) => (entry.type === 'file' && entry.bytes > 0 ? entry : []));
    const sizes = new Set(results.map(({ bytes }) => bytes));
    const stems = new Set(results.map(({ path }) => stemOf(path)));
    const reads = this.#reads;
    const mayHaveReadAny = reads?.isComplete !== true && !onlyDeletes(this.#argv);

    const isTaken = (path: string): boolean => {
      const bytes = this.#inputs.map(({ files }) => files.get(path)).find((size) => size !== undefined);
      if (bytes === undefined) return false;
      if (results.length === 0 && (mayHaveReadAny || reads?.opened.has(path) === true)) return true;
      const wasMoved = [path, ...parentsOf([path])].some((each) => reads?.movedAway.has(each));
      return wasMoved && !sizes.has(bytes) && !stems.has(stemOf(path));
    };
    const taken = deleted.values().filter(isTaken).take(filesMax);
    return taken.map((path) => ({ type: 'withheld', place: unknownPlace, path }) as const).toArray();
  }
}

/** The name without any of its extensions. */
const stemOf = (path: string): string => posix.basename(path).replace(/(?<=.)\..*/s, '');
