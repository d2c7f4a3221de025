/** Deletes the inputs that tasks have deleted, where that cannot cost the only copy. */
import { compareText } from '../../../../shared/domain/ids.ts';
import { fateOf } from '../../../core/delivery/file-fate.ts';
import type { LineOf } from '../../../formats/change-log.ts';
import { forEachConcurrently } from '../../common/concurrency.ts';
import { foldName } from '../manifests/portable-paths.ts';
import { isOpenDatabase } from '../paths/open-databases.ts';
import { parentsOf } from '../workspaces/scan-tree.ts';
import { byDepth, concurrentReads, isAt, isListed, stepTo, type FolderEditor, type Step } from './folder-editor.ts';
import type { PathHistory } from './folder-history.ts';
import { statsAt, describeText } from './versions.ts';

export interface ApplyOptions {
  readonly hasJobSucceeded: boolean;
  /** Whether to redo what the user has undone. */
  readonly redoes: boolean;
  readonly isPreview: boolean;
}

type Deletion = LineOf<'deleted'>;

interface Candidate {
  readonly file: Deletion['files'][number];
  readonly deletion: Deletion;
  /** The task's results that are not here. */
  readonly missing: readonly string[];
  /** The spelling that the task gave the name instead. */
  readonly respelled: string | undefined;
}

export async function applyDeletions(
  editor: FolderEditor,
  { hasJobSucceeded, isPreview }: Pick<ApplyOptions, 'hasJobSucceeded' | 'isPreview'>,
): Promise<void> {
  const candidates = new Map<string, Candidate>();
  const merged = new Map<string, Promise<boolean>>();
  await forEachConcurrently([...editor.history.deletions.values()], concurrentReads, async (deletion) => {
    const missing = [...deletion.withheld, ...(await missingResults(editor, deletion, merged))];
    const names = deletion.results.map(({ path }) => path);
    const spellings = new Map([...names, ...parentsOf(names)].map((name) => [foldName(name), name]));
    // If several tasks deleted a file, the results of each must be here.
    for (const file of deletion.files)
      if (!candidates.get(file.path)?.missing.length)
        candidates.set(file.path, { file, deletion, missing, respelled: spellings.get(foldName(file.path)) });
  });
  const sorted = [...candidates.values()].sort((one, other) => compareText(one.file.path, other.file.path));
  for (const level of byDepth(sorted, ({ file }) => file.path)) {
    const steps: Step[] = [];
    for (const { file, deletion, missing, respelled } of level) {
      const { path: name, given } = file;
      const now = await editor.look(name, [given]);
      const fate = fateOf({
        returned: 'deleted',
        here: isAt(now, null) ? 'nothing' : isAt(now, given) ? 'given' : 'other',
        hasTaskFailed: deletion.hasFailed,
        isFromHere: file.isFromHere && now.found !== undefined,
        isRespelled: respelled !== undefined && !(await areDistinct(editor, name, respelled)),
        lacksResults: missing.length > 0,
        isOpenDatabase: now.version?.type === 'file' && (await isOpenDatabase(editor.log.pathOf(name))),
        isStillNeeded: file.isShared && !hasJobSucceeded,
        isFolderInUse: now.version?.type === 'folder' && !(await editor.isEmpty(name)),
      });
      if (fate.action === 'delete') steps.push(stepTo(now, null, deletion.task));
      else if (fate.action === 'keep')
        editor.leave(
          name,
          fate.reason === 'changed' && editor.history.paths.get(name)?.results.some((version) => isAt(now, version))
            ? 'conflict'
            : fate.reason,
          fate.reason === 'results-missing' ? missing.slice(0, 5) : undefined,
        );
      else if (fate.action === 'rename' && respelled !== undefined) {
        if (!isPreview) await editor.log.add([{ kind: 'respelled', path: name, to: respelled }], true);
        await editor.respell(name, respelled);
      }
    }
    await editor.run(steps);
  }
}

async function missingResults(
  editor: FolderEditor,
  { results }: Deletion,
  merged: Map<string, Promise<boolean>>,
): Promise<readonly string[]> {
  const missing: string[] = [];
  for (const { path, version } of results) {
    const history = editor.history.paths.get(path);
    // Lines that were appended or merged are part of a file that has no known version.
    const isMerged =
      history !== undefined && (version === undefined || (history.isApplied && editor.history.edits.has(path)));
    if (isMerged && !merged.has(path)) merged.set(path, hasJobsLines(editor, path, history));
    if (!(await (isMerged ? merged.get(path) : version !== undefined && editor.has(path, version)))) missing.push(path);
  }
  return missing;
}

/** Others may have appended more since. */
async function hasJobsLines(editor: FolderEditor, name: string, { results, appends }: PathHistory): Promise<boolean> {
  if (appends.size === 0) return editor.has(name, results.at(-1) ?? null);
  for (const [at, { bytes, digest }] of appends)
    if ((await describeText({ path: editor.log.pathOf(name), at, bytes }).catch(() => null))?.digest !== digest)
      return false;
  return true;
}

/** Whether two spellings of a path lead to different entries. File numbers cannot tell on every disk, but the folders' lists can. */
async function areDistinct({ log }: FolderEditor, one: string, other: string): Promise<boolean> {
  const [left, right] = [one.split('/'), other.split('/')];
  const depth = left.findIndex((part, at) => part !== right[at]) + 1;
  const [from = '', to = ''] = [left, right].map((parts) => log.pathOf(parts.slice(0, depth).join('/')));
  return (await statsAt(to)) === null || ((await isListed(from)) && (await isListed(to)));
}
