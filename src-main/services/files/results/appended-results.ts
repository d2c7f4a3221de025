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

type Rule = 'merged' | 'kept' | null;

const rules = new WeakMap<AppendedFiles, (path: string) => Rule>();

/** Null if the job is not known to append to this path. */
export function appendRuleFor(files: AppendedFiles | undefined, path: string): Rule {
  if (files === undefined) return null;
  const ruleFor = rules.get(files) ?? compileRules(files);
  rules.set(files, ruleFor);
  return ruleFor(path) ?? ruleFor(composed(path));
}

function compileRules(files: AppendedFiles): (path: string) => Rule {
  const merged = new Set(files.merged);
  const kept = new Set(files.kept);
  const names = files.kept.flatMap((path) => (path.startsWith('*/') ? compileGlobMatcher(path.slice(2)) : []));
  const replaced = files.replaced.filter((path) => /[^*/]/.test(path)).map((path) => compileGlobMatcher(path));
  return (path) => {
    if (merged.has(path)) return 'merged';
    const mayBeMeant =
      names.some((matches) => matches(posix.basename(path))) && !replaced.some((matches) => matches(path));
    return kept.has(path) || mayBeMeant ? 'kept' : null;
  };
}

/** Where one task's lines begin in each file. Placement is repeated after a crash, a full disk or a retry. */
export interface AppendJournal {
  offsetOf(path: string): number | undefined;
  /** On disk when it resolves. */
  record(path: string, offset: number, text?: AddedText): Promise<void>;
}

/** The offsets of one job's appends. */
export class AppendOffsets {
  readonly #byTask = new Map<string, number>();
  readonly #latest = new Map<string, string>();
  readonly #texts = new Map<number, AppendedTexts>();

  of(task: number, path: string): number | undefined {
    return this.#byTask.get(`${task} ${path}`);
  }

  /** Empty for the records of releases up to 0.6. */
  textsOf(task: number): AppendedTexts {
    return this.#texts.get(task) ?? [];
  }

  addText(task: number, added: AppendedTexts[number]): void {
    this.#texts.set(task, [...this.textsOf(task).filter(({ path }) => path !== added.path), added]);
  }

  add(task: number, path: string, offset: number): void {
    // The previous task wrote nothing, and must not take these lines for its own.
    const previous = this.#latest.get(path) ?? '';
    if (this.#byTask.get(previous) === offset) this.#byTask.delete(previous);
    this.#byTask.set(`${task} ${path}`, offset);
    this.#latest.set(path, `${task} ${path}`);
  }
}

/** What a task added to the file that it was sent; null if it also changed what was there. */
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

export const withAppendMarks = (
  results: readonly PlacedResult[],
  { appendOffsets }: { readonly appendOffsets: Pick<AppendOffsets, 'of'> },
): readonly PlacedResult[] =>
  results.map((result) =>
    appendOffsets.of(result.task, result.entry.path) === undefined ? result : { ...result, isAppended: true },
  );
