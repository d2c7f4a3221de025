/**
 * Answers from the ledger whether files on this machine are results of earlier jobs, so that planning can tell them
 * from the user's own files.
 */
import { join } from 'node:path';
import { hasChangeTime } from '../../../../../shared/domain/file-stamp.ts';
import type { Run } from '../../../../formats/ledger.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { conflictNamesOf } from '../../../files/ledger/placed-files.ts';
import { isUnmodifiedResult, orderOf, targetOf, type PlacedResult } from '../../../files/ledger/runs.ts';
import { isSameFile } from '../../../files/manifests/compare-files.ts';
import type { ResultLookupDependencies } from './recorded-results.ts';

/** The suffix added to a result's name when that name is already taken. */
const renameSuffix = / \(from (?:job \d+|task \d+\.\d+)(?:, \d+)?\)(?=(?:\.[^./\\]*)?$)/;

/** `page.txt` for `page (from job 81).txt`. */
export const withoutRenameSuffix = (path: string): string => path.replace(renameSuffix, '');

const namesOf = ({ absolute }: SelectedFile): string[] => [...new Set([absolute, withoutRenameSuffix(absolute)])];

/**
 * The results that the chosen runs delivered to a set of files. It is loaded once, so that its tests are synchronous.
 */
export class ResultIndex {
  readonly #byPath = new Map<string, readonly PlacedResult[]>();

  static async of(
    { ledger }: Pick<ResultLookupDependencies, 'ledger'>,
    files: readonly SelectedFile[],
    isWanted: (run: Run) => boolean,
  ): Promise<ResultIndex> {
    const index = new ResultIndex();
    const found = await ledger.files.resultsAt(files.flatMap(namesOf));
    for (const file of files) {
      const results = namesOf(file).flatMap((name) => found.get(name) ?? []);
      if (results.length > 0)
        index.#byPath.set(
          file.absolute,
          results.filter(({ run }) => isWanted(run)),
        );
    }
    return index;
  }

  /** Whether a file is an unmodified result of an earlier job. */
  has(file: SelectedFile): boolean {
    return this.#byPath.get(file.absolute)?.some((result) => isUnmodifiedResult(result, file)) === true;
  }

  /** Like `has`, but also notices an edit that has kept the file's size and modification time. It may have to read the file. */
  async hasContentOf(file: SelectedFile, store: ContentStore): Promise<boolean> {
    for (const result of this.#byPath.get(file.absolute) ?? []) {
      if (!isUnmodifiedResult(result, file)) continue;
      if (hasChangeTime(file) && result.changedMs === file.changedMs) return true;
      // A packed result has no hash of its own to compare with.
      if (result.isPacked === true) return true;
      if (await isSameFile(file.absolute, result.entry, store)) return true;
    }
    return false;
  }

  /** Whether a job has delivered a result to the file's path, whatever has become of it. */
  wasWritten(file: SelectedFile): boolean {
    return (this.#byPath.get(file.absolute)?.length ?? 0) > 0;
  }

  /** Whether a job has made the file without having been sent one of that name. */
  wasCreated(file: SelectedFile): boolean {
    return this.#byPath.get(file.absolute)?.some(({ wasInput }) => !wasInput) === true;
  }

  wasAppended(file: SelectedFile): boolean {
    return this.#byPath.get(file.absolute)?.some(({ isAppended }) => isAppended === true) === true;
  }

  /** Like `wasAppended`, but a task's lines in its own item count only until somebody else changes that file. */
  collectsLines(file: SelectedFile): boolean {
    const appends = this.#byPath.get(file.absolute)?.filter(({ isAppended }) => isAppended === true) ?? [];
    return appends.some(({ isItem, changedMs }) => isItem !== true || changedMs === file.changedMs);
  }

  /** Whether a job that wrote to the file's path was also sent a file of that name. */
  wasInput(file: SelectedFile): boolean {
    return this.#byPath.get(file.absolute)?.some(({ wasInput }) => wasInput) === true;
  }

  /** Like `find`, but also a result that may have replaced its task's input without reading it. */
  findMadeAnew(file: SelectedFile): PlacedResult | undefined {
    const results = this.#byPath.get(file.absolute) ?? [];
    return this.find(file) ?? results.find((result) => result.mayBeNew === true && isUnmodifiedResult(result, file));
  }

  /** The newest result that matches a file, unless the file was edited since or jobs only ever updated it in place. */
  find(file: SelectedFile): PlacedResult | undefined {
    const results = this.#byPath.get(file.absolute) ?? [];
    if (results.every(({ wasInput, entry }) => wasInput && entry.path === file.path)) return undefined;
    return results.find((result) => isUnmodifiedResult(result, file));
  }
}

/**
 * Finds the unedited results that were saved under another name, and whose original name a later run has since taken.
 * The name alone does not tell, because the newest result may have been renamed too.
 */
export async function findSuperseded(
  { ledger }: Pick<ResultLookupDependencies, 'ledger'>,
  files: readonly SelectedFile[],
): Promise<ReadonlySet<SelectedFile>> {
  const renamedFiles = files.filter(({ absolute }) => renameSuffix.test(absolute));
  if (renamedFiles.length === 0) return new Set();
  const found = await ledger.files.resultsAt(renamedFiles.flatMap(namesOf));
  const rivalsOf = ({ absolute }: SelectedFile) => found.get(withoutRenameSuffix(absolute)) ?? [];
  const otherPaths = (result: PlacedResult): string[] =>
    conflictNamesOf(result).map((name) => join(result.run.folder, name));
  const renamed = await ledger.files.resultsAt(renamedFiles.flatMap(rivalsOf).flatMap(otherPaths));
  const hasOwnName = (result: PlacedResult): boolean =>
    !otherPaths(result).some((path) => renamed.get(path)?.[0]?.run.id === result.run.id);
  const isSuperseded = (file: SelectedFile): boolean => {
    const result = found
      .get(file.absolute)
      ?.find((candidate) => isUnmodifiedResult(candidate, file) && targetOf(candidate) !== file.absolute);
    return (
      result !== undefined &&
      rivalsOf(file).some((rival) => orderOf(rival.run) > orderOf(result.run) && hasOwnName(rival))
    );
  };
  return new Set(renamedFiles.filter(isSuperseded));
}
