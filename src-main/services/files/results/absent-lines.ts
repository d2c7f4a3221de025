/** Turns what a task deleted or withheld into lines of the change log. Nothing is deleted before the job has ended. */
import { join } from 'node:path';
import type { AbsentEntry, StagedEntry } from '../../../../shared/domain/task.ts';
import type { LineOf } from '../../../formats/change-log.ts';
import type { Run } from '../../../formats/ledger.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { entryVersion } from '../changes/versions.ts';
import { givenVersions } from './file-facts.ts';
import type { SubmissionHistory } from './submission-records.ts';
import type { TaskChanges } from './task-changes.ts';
import type { GivenFiles } from './given-files.ts';

interface TaskDifference {
  readonly job: { readonly taskCount: number; readonly record: SubmissionHistory };
  readonly run: Run;
  readonly task: { readonly index: number; readonly failed: boolean };
  readonly given: GivenFiles;
  readonly changes: TaskChanges;
  readonly absent: readonly AbsentEntry[];
  readonly entries: readonly StagedEntry[];
  readonly appended: ReadonlySet<StagedEntry>;
  readonly isProject: boolean;
}

export async function absentLines(
  { job: { taskCount, record }, run, task, given, changes, absent, entries, appended, isProject }: TaskDifference,
  store: ContentStore,
): Promise<readonly LineOf<'deleted' | 'withheld'>[]> {
  if (task.failed && record.isProject !== true) return [];
  const withheld = absent.flatMap(({ type, path }) => (type === 'withheld' ? path : []));
  const mentioned = isProject ? withheld : withheld.filter((path) => given.get(path) !== undefined);
  const lines: LineOf<'deleted' | 'withheld'>[] =
    mentioned.length === 0 ? [] : [{ kind: 'withheld', paths: mentioned, isIgnored: isProject }];
  // The worker chooses the list, so only what the task was given counts.
  const inputs = absent.flatMap(({ type, path }) => {
    const entry = type === 'deleted' ? given.get(path) : undefined;
    return entry === undefined ? [] : { given: entry, path: join(run.folder, path) };
  });
  if (inputs.length === 0) return lines;
  const versions = await givenVersions(inputs, { store, submittedAt: record.submittedAt ?? 0 });
  const files = inputs.map(({ given: entry, path }, at) => ({
    path: entry.path,
    given: versions[at] ?? entryVersion(entry),
    isFromHere: record.splits === undefined && given.sourceOf(entry.path) === path,
    isShared: taskCount > 1 && given.isShared(entry.path),
  }));
  // The task may have moved a file onto its own second name, which then looks unchanged.
  const [gone, returned] = [new Set(files.map(({ path }) => path)), new Set(entries.map(({ path }) => path))];
  const aliases = files
    .flatMap(({ path }) => given.aliasesOf(path))
    .filter(({ path }) => !gone.has(path) && !returned.has(path));
  const aliasVersions = await givenVersions(
    aliases.map((entry) => ({ given: entry, path: join(run.folder, entry.path) })),
    { store, submittedAt: record.submittedAt ?? 0 },
  );
  const unchanged = aliases.map(({ path }, at) => ({ path, version: aliasVersions[at] }));
  const results = entries.map((entry) => ({
    path: entry.path,
    ...(!appended.has(entry) && { version: changes.versionOf(entry) }),
  }));
  return [
    ...lines,
    { kind: 'deleted', task: task.index, files, results: [...results, ...unchanged], withheld, hasFailed: task.failed },
  ];
}
