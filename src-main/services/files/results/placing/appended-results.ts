/** Finds the lines that a task appended to a file, so that they are added to the user's own exactly once. */
import { posix } from 'node:path';
import type { StagedFile } from '../../../../../shared/domain/task.ts';
import type { AddedText } from '../../../../formats/change-log.ts';
import type { AppendedFiles, BegunAppend, EndedAppend } from '../../../../formats/job-records.ts';
import type { AppendedTexts } from '../../../../formats/ledger.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { PlacedResult } from '../../ledger/runs.ts';
import { isSameContent, sameBytes } from '../../manifests/compare-files.ts';
import { compileGlobMatcher } from '../../paths/glob-matcher.ts';
import { composed } from '../../../../os/composed-names.ts';

/**
 * `merged`: the task's new lines are added to the user's file. `kept`: the same if the file was sent to the task; if it
 * was not, the user's file is never replaced. See `AppendedFiles`.
 */
export type AppendRule = 'merged' | 'kept' | null;

const compiledRules = new WeakMap<AppendedFiles, (path: string) => AppendRule>();

/** Returns null if the job's command line does not show that it appends to this path. */
export function appendRuleFor(files: AppendedFiles | undefined, path: string): AppendRule {
  if (files === undefined) return null;
  const ruleFor = compiledRules.get(files) ?? compileRules(files);
  compiledRules.set(files, ruleFor);
  return ruleFor(path) ?? ruleFor(composed(path));
}

function compileRules(files: AppendedFiles): (path: string) => AppendRule {
  const merged = new Set(files.merged);
  const kept = new Set(files.kept);
  const namePatterns = files.kept.flatMap((path) => (path.startsWith('*/') ? compileGlobMatcher(path.slice(2)) : []));
  // A pattern of nothing but stars and slashes would exempt every name, so it is ignored.
  const replaced = files.replaced.filter((path) => /[^*/]/.test(path)).map((path) => compileGlobMatcher(path));
  return (path) => {
    if (merged.has(path)) return 'merged';
    const matchesByName =
      namePatterns.some((matches) => matches(posix.basename(path))) && !replaced.some((matches) => matches(path));
    return kept.has(path) || matchesByName ? 'kept' : null;
  };
}

/**
 * Records the start and the end of one attempt's appends. Placement is repeated after a crash, a full disk or a retry, and
 * must not append the lines twice. A `name` is the path of a result.
 */
export interface AppendJournal {
  /** Where the task has last appended to the file, in any attempt. */
  offsetOf(name: string): number | undefined;
  /** Whether this attempt's lines have been appended. */
  isWhole(name: string): boolean;
  /** The start is on disk when this resolves. */
  begin(append: Omit<BegunAppend, 'task' | 'attempt'>, text?: AddedText): Promise<void>;
  /** Does nothing if no append to the file has begun. */
  end(name: string, isWhole: boolean): Promise<void>;
  /** See `InterruptedAppends.recoverAt`. */
  recoverAt(paths: readonly string[]): Promise<boolean>;
}

const keyOf = (task: number, name: string): string => `${task} ${name}`;

/** How far each task of a job has got with its append to each file, rebuilt from the submission record. */
export class AppendOffsets {
  /** `wholeAttempt` is the attempt whose lines are known to have been appended. */
  readonly #appends = new Map<string, { readonly offset: number; readonly wholeAttempt?: string }>();
  readonly #open = new Map<string, BegunAppend>();
  readonly #certain = new Set<string>();
  readonly #latestKeyByName = new Map<string, string>();
  readonly #texts = new Map<number, AppendedTexts>();

  of(task: number, name: string): number | undefined {
    return this.#appends.get(keyOf(task, name))?.offset;
  }

  wholeAttemptOf(task: number, name: string): string | undefined {
    return this.#appends.get(keyOf(task, name))?.wholeAttempt;
  }

  /** See `BegunAppend`. */
  isCertain(task: number, name: string): boolean {
    return this.#certain.has(keyOf(task, name));
  }

  /** The appends that have begun and not ended. */
  open(): Iterable<BegunAppend> {
    return this.#open.values();
  }

  isOpen(task: number, name: string): boolean {
    return this.#open.has(keyOf(task, name));
  }

  /** Empty for the records of releases up to 0.6. */
  textsOf(task: number): AppendedTexts {
    return this.#texts.get(task) ?? [];
  }

  addText(task: number, added: AppendedTexts[number]): void {
    this.#texts.set(task, [...this.textsOf(task).filter(({ path }) => path !== added.path), added]);
  }

  begin(append: BegunAppend): void {
    this.add(append.task, append.name, append.offset);
    this.#open.set(keyOf(append.task, append.name), append);
    if (append.isCertain === true) this.#certain.add(keyOf(append.task, append.name));
  }

  end({ task, name, isWhole }: EndedAppend): void {
    const key = keyOf(task, name);
    const begun = this.#open.get(key);
    this.#open.delete(key);
    if (isWhole && begun !== undefined) this.#appends.set(key, { offset: begun.offset, wholeAttempt: begun.attempt });
    else this.#appends.delete(key);
  }

  /** Releases up to 0.8 recorded only this much. */
  add(task: number, name: string, offset: number): void {
    // If the previous append has the same offset and no recorded end, it never wrote its lines. Forget it, or a repeat of its
    // placement could mistake this task's lines for its own.
    const previousKey = this.#latestKeyByName.get(name) ?? '';
    const previous = this.#appends.get(previousKey);
    if (previous?.offset === offset && previous.wholeAttempt === undefined) {
      this.#appends.delete(previousKey);
      this.#open.delete(previousKey);
    }
    this.#appends.set(keyOf(task, name), { offset });
    this.#latestKeyByName.set(name, keyOf(task, name));
  }
}

/** Returns the part that a task appended to the file that it was sent; null if it also changed the existing content. */
export async function addedPart(result: StagedFile, sent: StagedFile, store: ContentStore): Promise<StagedFile | null> {
  const isExtended = result.bytes >= sent.bytes && (await isSameContent({ ...result, bytes: sent.bytes }, sent, store));
  return isExtended ? { ...result, at: result.at + sent.bytes, bytes: result.bytes - sent.bytes } : null;
}

/** How much of `part` an earlier try or attempt has already added to the file at `path`, which has `size` bytes. */
export async function appendedBytes(
  part: StagedFile,
  path: string,
  size: number,
  journal: AppendJournal,
  store: ContentStore,
): Promise<number> {
  // The user may have edited the file since, so that the lines are no longer at their offset.
  if (size > 0 && journal.isWhole(part.path)) return part.bytes;
  const offset = journal.offsetOf(part.path) ?? size;
  const bytes = Math.min(part.bytes, size - offset);
  const blob = bytes > 0 ? await store.pathOf(part.hash) : null;
  return blob !== null && (await sameBytes({ path, at: offset }, { path: blob, at: part.at }, bytes)) ? bytes : 0;
}

/** Marks the results that were appended to a file, for the ledger. */
export const withAppendMarks = (
  results: readonly PlacedResult[],
  { appendOffsets }: { readonly appendOffsets: Pick<AppendOffsets, 'of'> },
): readonly PlacedResult[] =>
  results.map((result) =>
    appendOffsets.of(result.task, result.entry.path) === undefined ? result : { ...result, isAppended: true },
  );
