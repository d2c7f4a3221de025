import type { CheckedSubmission } from '../../../../shared/contract/tasks.ts';
import { valueOf } from '../../../../shared/domain/failure.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import type { FileLooks } from '../../../ports/file-looks.ts';
import { selectFiles, type Selection } from '../../files/file-selection.ts';
import { InputPatterns } from '../../files/input-patterns.ts';
import { pathWithin } from '../../files/selected-paths.ts';
import { inputWarnings } from './input-warnings.ts';
import { nameList } from './name-list.ts';

export interface InputOptions extends Pick<CheckedSubmission, 'exclude' | 'gitignore'> {
  readonly looks: FileLooks;
  /** Absolute. */
  readonly cwd: string;
}

/** Selects the files of `--input` (shared by all tasks) or of `--each-file`. Throws a FailureError. */
export async function selectInputs(
  patterns: readonly string[],
  use: 'shared' | 'each',
  { looks, cwd, ...exclusions }: InputOptions,
): Promise<Selection> {
  if (patterns.length === 0 && use === 'shared') return { entries: [], remarks: [] };
  const inputs = new InputPatterns(cwd, exclusions);
  const isShared = use === 'shared';
  const options = { looks, cwd, inputs, filesMax: tasksPerJobMax, foldersWhole: isShared, mayBeEmpty: isShared };
  const { entries, remarks } = valueOf(await selectFiles(patterns, options));
  const excluded = isShared ? [] : [...inputs.excluded].map((path) => pathWithin(cwd, path) ?? path).sort();
  return {
    entries,
    remarks: [
      ...inputWarnings(entries, { cwd, patterns, literal: inputs.literal }),
      ...(excluded.length === 0 ? [] : [`Left out by --exclude or an ignore file: ${nameList(excluded)}.`]),
      ...remarks,
    ],
  };
}
