import { posix } from 'node:path';
import { returnsFiles } from '../../../../shared/domain/created-files.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { TaskItem } from '../../../../shared/domain/task.ts';
import { decidingNumber, type Job } from '../../../core/tasks/job.ts';
import { wordsInBraces } from '../../common/placeholders.ts';
import { tasksAsked } from '../../files/left-files.ts';
import { itemOf } from '../../files/long-list.ts';
import type { Manifests } from '../../files/manifests.ts';
import type { Replica } from '../../log/replica.ts';
import type { Logs } from './logs.ts';

const patternsMax = 10;

export interface UnaskedFilesDependencies {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly logs: Logs;
  readonly manifests: Manifests;
}

/** What the programs of a job made or changed though it brings nothing back: the first files, and output patterns that would name them. */
export async function unaskedFiles(
  peer: UnaskedFilesDependencies,
  job: Job,
): Promise<{ files: string[]; patterns: string[] }> {
  if (returnsFiles(job.spec) || job.submitter !== peer.self) return { files: [], patterns: [] };
  const { tasks } = peer.replica.state().tasks.tasksPage(job.id, 0, tasksAsked, 'succeeded');
  const manifest = await peer.manifests.read(job.manifest);
  const isNumbered = wordsInBraces(job.spec.argv).includes('index');
  const aboutOf = (item: TaskItem | undefined) => ({ ...item, ...(isNumbered && item ? { number: item.index } : {}) });
  const left = await Promise.all(
    tasks.map(async ({ index, attempts }) => {
      const paths = await peer.logs.leftFiles({ job: job.id, index, attempt: decidingNumber({ attempts }) });
      return paths.map((path) => ({
        path,
        pattern: patternFor(path, aboutOf(manifest === null ? undefined : itemOf(manifest, index))),
      }));
    }),
  );
  const files = left.flat();
  return {
    files: files.slice(0, patternsMax).map(({ path }) => path),
    patterns: [...new Set(files.map(({ pattern }) => pattern))].slice(0, patternsMax),
  };
}

/**
 * `a.txt.gz` of the task about `a.txt` is `{file}.gz`, `frame0007.png` of number 7 is `frame*.png`. Only whole words are taken for
 * what the task is about: the `a` in `data.csv` is none.
 */
export function patternFor(path: string, item: Pick<TaskItem, 'file' | 'line'> & { readonly number?: number }): string {
  const { file, line, number } = item;
  if (file !== undefined) {
    const { dir, base, name } = posix.parse(file);
    return withWord(path, [
      [file, '{file}'],
      ...(dir === '' ? [] : [[posix.join(dir, name), '{noext}'] as const]),
      [base, '{name}'],
      [name, '{stem}'],
    ]);
  }
  if (line !== undefined) return withWord(path, [[line, '{line}']]);
  return number === undefined ? path : path.replace(/\d+/g, (digits) => (Number(digits) === number ? '*' : digits));
}

function withWord(path: string, words: readonly (readonly [string, string])[]): string {
  for (const [text, placeholder] of words)
    for (let at = path.indexOf(text); text !== '' && at >= 0; at = path.indexOf(text, at + 1)) {
      const [before, after] = [path.slice(0, at), path.slice(at + text.length)];
      if (!/[\p{L}\p{N}]$/u.test(before) && !/^[\p{L}\p{N}]/u.test(after)) return `${before}${placeholder}${after}`;
    }
  return path;
}
