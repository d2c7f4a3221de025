/** Finds the lines that a task appended to a file, so that they are added to the user's own exactly once. */
import { posix } from 'node:path';
import type { StagedFile } from '../../../../shared/domain/task.ts';
import type { AddedText } from '../../../formats/change-log.ts';
import type { AppendedFiles } from '../../../formats/job-records.ts';
import type { AppendedTexts } from '../../../formats/ledger.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { PlacedResult } from '../ledger/runs.ts';
import { isSameContent, sameBytes } from '../manifests/compare-files.ts';
import { compileGlobMatcher } from '../paths/glob-matcher.ts';
import { composed } from '../../../os/composed-names.ts';

/**
 * `merged`: the task's new lines are added to the user's file. `kept`: the same if the file was sent to the task; if it
 * was not, the user's file is never replaced. See `AppendedFiles`.
 */
type AppendRule = 'merged' | 'kept' | null;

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
 * Records where one task's lines begin in each file. Placement is repeated after a crash, a full disk or a retry, and
 * must not append the lines twice.
 */
export interface AppendJournal {
  offsetOf(path: string): number | undefined;
  /** The offset is on disk when this resolves. */
  record(path: string, offset: number, text?: AddedText): Promise<void>;
}

/** The offset at which each task of a job has appended to each file, rebuilt from the submission record. */
export class AppendOffsets {
  readonly #offsets = new Map<string, number>();
  readonly #latestKeyByPath = new Map<string, string>();
  readonly #texts = new Map<number, AppendedTexts>();

  of(task: number, path: string): number | undefined {
    return this.#offsets.get(`${task} ${path}`);
  }

  /** Empty for the records of releases up to 0.6. */
  textsOf(task: number): AppendedTexts {
    return this.#texts.get(task) ?? [];
  }

  addText(task: number, added: AppendedTexts[number]): void {
    this.#texts.set(task, [...this.textsOf(task).filter(({ path }) => path !== added.path), added]);
  }

  add(task: number, path: string, offset: number): void {
    // If the previous task recorded the same offset, it never wrote its lines. Forget that offset, or a repeat of its
    // placement could mistake this task's lines for its own.
    const previous = this.#latestKeyByPath.get(path) ?? '';
    if (this.#offsets.get(previous) === offset) this.#offsets.delete(previous);
    this.#offsets.set(`${task} ${path}`, offset);
    this.#latestKeyByPath.set(path, `${task} ${path}`);
  }
}

/** Returns the part that a task appended to the file that it was sent; null if it also changed the existing content. */
export async function addedPart(result: StagedFile, sent: StagedFile, store: ContentStore): Promise<StagedFile | null> {
  const isExtended = result.bytes >= sent.bytes && (await isSameContent({ ...result, bytes: sent.bytes }, sent, store));
  return isExtended ? { ...result, at: result.at + sent.bytes, bytes: result.bytes - sent.bytes } : null;
}

/** How much of `part` an earlier try has already added to the file at `path`, which has `size` bytes. */
export async function appendedBytes(
  part: StagedFile,
  path: string,
  size: number,
  journal: AppendJournal,
  store: ContentStore,
): Promise<number> {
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
