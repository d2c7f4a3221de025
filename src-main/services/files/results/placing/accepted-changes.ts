/**
 * Joins a task's result list with the changes that were accepted for it (`formats/view-changes.ts`). An entry outside the job's folder
 * gets the name that the change log has for it, such as `../out/a.txt`. One that was not accepted remains an ordinary name in the folder.
 */
import { basename, dirname, relative, sep } from 'node:path';
import type { ResultEntry, StagedEntry } from '../../../../../shared/domain/task.ts';
import { isAbsent } from '../../../../formats/staged-entries.ts';
import type { AcceptedChanges } from '../../../../formats/view-changes.ts';
import type { PlacedResult } from '../../ledger/runs.ts';

export const nothingAccepted: AcceptedChanges = {
  given: [],
  kept: [],
  keptFrom: [],
  vacated: [],
  appended: [],
  outside: [],
  staying: [],
};

/** Whether a name leads out of the results folder. */
export const leadsOutside = (name: string): boolean => /^\.\.(\/|$)/.test(name);

export class ViewResults {
  /** The originals that the task has changed, apart from the job's inputs. */
  readonly given: readonly StagedEntry[];
  /** The real paths of the entries outside the job's folder, by name. */
  readonly outside = new Map<string, string>();
  /** The originals whose results have only the bytes to append. */
  readonly appended: ReadonlySet<string>;
  /** The real paths of the originals to which the task has only made hard links, by name. */
  readonly linked: ReadonlyMap<string, string>;
  readonly #accepted: AcceptedChanges;
  readonly #names = new Map<string, string>();

  /** `folder` is the real path of the results folder. */
  constructor(accepted: AcceptedChanges, folder: string) {
    this.#accepted = accepted;
    for (const [listed, local] of accepted.outside) {
      const name = relative(folder, local).replaceAll(sep, '/');
      this.#names.set(listed, name);
      this.outside.set(name, local);
    }
    this.given = this.#renamed(accepted.given);
    this.linked = new Map(accepted.linked?.map(([name, local]) => [this.#nameOf(name), local]));
    this.appended = new Set(accepted.appended.map(this.#nameOf));
  }

  /** The entries of the worker's list, and the deletions that it could not know of. */
  withDeletions(listed: readonly ResultEntry[]): readonly ResultEntry[] {
    const { vacated, kept } = this.#accepted;
    if (vacated.length + kept.length + this.#names.size === 0) return listed;
    const taken = new Set([...listed.filter((entry) => !isAbsent(entry)), ...kept].map(({ path }) => path));
    const deleted = new Set([...listed.flatMap(({ type, path }) => (type === 'deleted' ? path : [])), ...vacated]);
    return this.#renamed([
      ...listed.filter(({ type }) => type !== 'deleted'),
      ...[...deleted.difference(taken)].map((path) => ({ type: 'deleted' as const, path })),
    ]);
  }

  /** The results that the worker has no content for, each with the name of the original that has it. */
  keptBeside(listed: readonly StagedEntry[]): ReadonlyMap<StagedEntry, string> {
    const { kept, keptFrom } = this.#accepted;
    const taken = new Set(kept.length === 0 ? [] : listed.map(({ path }) => path));
    const results = new Map<StagedEntry, string>();
    for (const [index, entry] of kept.entries()) {
      const path = this.#nameOf(entry.path);
      if (path !== '' && !taken.has(path)) results.set({ ...entry, path }, this.#nameOf(keptFrom[index] ?? ''));
    }
    return results;
  }

  /** The ledger has a result under a folder that contains it. */
  forLedger(result: PlacedResult, name: string): PlacedResult {
    const local = leadsOutside(name) ? this.outside.get(name) : undefined;
    if (local === undefined) return result;
    return {
      ...result,
      run: { ...result.run, folder: dirname(local) },
      entry: { ...result.entry, path: basename(local) },
    };
  }

  /** With `--into`, the task may have made the results folder itself, which has no name. */
  #renamed<Entry extends ResultEntry>(entries: readonly Entry[]): Entry[] {
    return entries.map((entry) => ({ ...entry, path: this.#nameOf(entry.path) })).filter(({ path }) => path !== '');
  }

  #nameOf = (listed: string): string => this.#names.get(listed) ?? listed;
}
