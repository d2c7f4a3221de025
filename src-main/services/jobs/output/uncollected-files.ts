/** Tells a user who asked for no files back which files the tasks wrote, and suggests `--output` patterns for them. */
import { posix } from 'node:path';
import { returnsFiles } from '../../../../shared/domain/created-files.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { TaskItem } from '../../../../shared/domain/task.ts';
import { decidingNumber, type Job } from '../../../core/tasks/job.ts';
import { namesInBraces } from '../../common/placeholders.ts';
import { leftoverSampleTasks } from '../../files/task-folders/leftover-files.ts';
import { taskItemAt } from '../../files/manifests/long-list.ts';
import type { ManifestStore } from '../../files/manifests/manifest-store.ts';
import type { Replica } from '../../replica/replica.ts';
import type { OutputReader } from './output-reader.ts';

const patternsMax = 10;

export interface UncollectedFilesDependencies {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly outputReader: OutputReader;
  readonly manifests: ManifestStore;
}

/**
 * For a job that returns no files: the first files that its tasks created or changed, output patterns that would
 * match them, and the first inputs that they deleted.
 */
export async function findUncollectedFiles(
  peer: UncollectedFilesDependencies,
  job: Job,
): Promise<{ files: string[]; patterns: string[]; deleted: string[] }> {
  if (returnsFiles(job.spec) || job.submitter !== peer.self) return { files: [], patterns: [], deleted: [] };
  const { tasks } = peer.replica.state().tasks.tasksPage(job.id, 0, leftoverSampleTasks, 'succeeded');
  const manifest = await peer.manifests.read(job.manifest);
  const isNumbered = namesInBraces(job.spec.argv).includes('index');
  const placeholderValuesOf = (index: number) => {
    const item = manifest === null ? undefined : taskItemAt(manifest, index);
    if (item === undefined) return {};
    return isNumbered ? { ...item, number: item.index } : item;
  };

  const changesByTask = await Promise.all(
    tasks.map(async ({ index, attempts }) => {
      const attempt = decidingNumber({ attempts });
      const { left, deleted } = await peer.outputReader.uncollectedFiles({ job: job.id, index, attempt });
      const files = left.map((path) => ({ path, pattern: suggestOutputPattern(path, placeholderValuesOf(index)) }));
      return { files, deleted };
    }),
  );
  const files = changesByTask.flatMap((changes) => changes.files);
  return {
    files: files.slice(0, patternsMax).map(({ path }) => path),
    patterns: [...new Set(files.map(({ pattern }) => pattern))].slice(0, patternsMax),
    deleted: [...new Set(changesByTask.flatMap(({ deleted }) => deleted))].slice(0, patternsMax),
  };
}

/**
 * Generalises a path to an output pattern: `a.txt.gz` from the task for `a.txt` gives `{file}.gz`, and `frame0007.png`
 * from number 7 gives `frame*.png`. Only whole words are replaced, so the `a` in `data.csv` is not.
 */
export function suggestOutputPattern(
  path: string,
  item: Pick<TaskItem, 'file' | 'line'> & { readonly number?: number },
): string {
  const { file, line, number } = item;
  if (file !== undefined) {
    const { dir, base, name } = posix.parse(file);
    return substitutePlaceholder(path, [
      [file, '{file}'],
      ...(dir === '' ? [] : [[posix.join(dir, name), '{noext}'] as const]),
      [base, '{name}'],
      [name, '{stem}'],
    ]);
  }
  if (line !== undefined) return substitutePlaceholder(path, [[line, '{line}']]);
  return number === undefined ? path : path.replace(/\d+/g, (digits) => (Number(digits) === number ? '*' : digits));
}

/** Finds the first candidate whose text is a whole word in the path, and replaces that word with its placeholder. */
function substitutePlaceholder(
  path: string,
  candidates: readonly (readonly [text: string, placeholder: string])[],
): string {
  for (const [text, placeholder] of candidates)
    for (let at = path.indexOf(text); text !== '' && at >= 0; at = path.indexOf(text, at + 1)) {
      const before = path.slice(0, at);
      const after = path.slice(at + text.length);
      if (!/[\p{L}\p{N}]$/u.test(before) && !/^[\p{L}\p{N}]/u.test(after)) return `${before}${placeholder}${after}`;
    }
  return path;
}
