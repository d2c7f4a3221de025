/** Selects the files that a submission's patterns match, and words the warnings about what is included or skipped. */
import { basename } from 'node:path';
import { countByExtension } from '../../../../../shared/domain/count-by-extension.ts';
import { toFailure, unwrapResult, usageError } from '../../../../../shared/domain/failure.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../../core/machine/limits.ts';
import type { FileStatReader } from '../../../../ports/file-stats.ts';
import type { ExclusionOptions } from '../../../files/inputs/exclusions.ts';
import { selectFiles, type FileSelection } from '../../../files/inputs/file-selection.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { InputPatterns } from '../../../files/inputs/input-patterns.ts';
import { findUnsearchedPaths } from '../../../files/inputs/unsearched-paths.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { inputWarnings } from './input-warnings.ts';

export interface InputOptions extends ExclusionOptions {
  readonly statReader: FileStatReader;
  /** The submission's working directory, as an absolute path. */
  readonly cwd: string;
  /** The absolute paths that mean that directory in a command. Without them, such paths mean the worker's own disk. */
  readonly roots?: readonly string[] | undefined;
  /** The command's absolute paths are meant to be each worker's own, so nothing is said about those that exist here. */
  readonly ignoresAbsolutePaths?: boolean;
  /** Whether patterns may match nothing. */
  readonly allowsNoMatch?: boolean;
}

/** Selects the files of `--input` (shared by all tasks) or of `--each-file`. Throws a FailureError. */
export async function selectInputs(
  patterns: readonly string[],
  use: 'shared' | 'each',
  { statReader, cwd, allowsNoMatch = false, ...exclusions }: InputOptions,
): Promise<FileSelection> {
  if (patterns.length === 0 && use === 'shared') return { entries: [], remarks: [] };
  const inputs = new InputPatterns(cwd, exclusions);
  const isShared = use === 'shared';
  const options = {
    statReader,
    cwd,
    inputs,
    filesMax: tasksPerJobMax,
    includesFolderContents: isShared,
    mayBeEmpty: isShared,
  };
  const { entries, remarks } = unwrapResult(await selectFiles(patterns, { ...options, allowsNoMatch }));
  const request = { cwd, patterns, literal: inputs.literal };
  const excluded = isShared ? [] : [...inputs.excluded].map((path) => pathWithin(cwd, path) ?? path).sort();
  return {
    entries,
    remarks: [
      ...inputWarnings(entries, request),
      ...(excluded.length === 0 ? [] : [msg('submit.excludedFiles', { names: formatNameList(excluded) })]),
      ...remarks,
    ],
  };
}

export type ResultFinder = (files: readonly SelectedFile[]) => Promise<ReadonlySet<SelectedFile>>;

/** Leaves out earlier results, unless the user has named just one. Throws `bad-input` if no file is left. */
export async function selectOriginals(
  files: readonly SelectedFile[],
  [pattern = '']: readonly string[],
  findResults: ResultFinder | undefined,
): Promise<{ readonly originals: readonly SelectedFile[]; readonly remarks: readonly Text[] }> {
  const isNamedFile = files.length === 1 && basename(pattern) === basename(files[0]?.path ?? '');
  const results = isNamedFile ? undefined : await findResults?.(files);
  if (!results?.size) return { originals: files, remarks: [] };
  const remark = msg('verify.earlierResults', { names: formatNameList([...results].map(({ path }) => path)) });
  if (results.size === files.length) throw usageError(remark, msg('verify.nameOneFile'));
  return { originals: files.filter((file) => !results.has(file)), remarks: [remark] };
}

/** Names the files that the patterns pass over. */
export async function skippedFilesRemarks(
  patterns: readonly string[],
  selected: readonly SelectedFile[],
  options: InputOptions,
): Promise<readonly Text[]> {
  const selectedPaths = new Set(selected.map(({ absolute }) => absolute));
  const unsearched = new Set<string>();
  for (const pattern of patterns)
    for (const path of await findUnsearchedPaths(pattern, selectedPaths, options)) unsearched.add(path);
  return [
    ...(unsearched.size === 0 ? [] : [msg('submit.skippedHidden', { names: formatNameList([...unsearched]) })]),
    ...(await otherKindsRemarks(patterns, selectedPaths, options)),
  ];
}

/** Names the files that the patterns would match but for their extension. */
async function otherKindsRemarks(
  patterns: readonly string[],
  selectedPaths: ReadonlySet<string>,
  options: InputOptions,
): Promise<readonly Text[]> {
  const widerPatterns = patterns.flatMap((pattern) => /^(.*\*)\.(\w+|\{[\w,]+\})$/.exec(pattern)?.[1] ?? []);
  if (widerPatterns.length === 0) return [];
  const all = await selectInputs(widerPatterns, 'each', options).catch(toFailure);
  if ('code' in all) return [msg('submit.skippedUnknown', { reason: all.message })];
  const skipped = all.entries.flatMap((entry) =>
    entry.type === 'file' && !selectedPaths.has(entry.absolute) ? entry.path : [],
  );
  return skipped.length === 0 ? [] : [msg('submit.skippedKinds', { names: countByExtension(skipped) })];
}
