/** Puts a folder back as it was before a job. Each step looks at what is there, so repeating it after a crash finishes the work. */
import { compareText } from '../../../../shared/domain/ids.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { forEachConcurrently } from '../../common/concurrency.ts';
import type { PathHistory } from './folder-history.ts';
import { byDepth, concurrentReads, isAt, type FolderEditor, type Current, type Step } from './folder-editor.ts';
import { describeText, isSameVersion, modeOf } from './versions.ts';

export async function undoChanges(editor: FolderEditor, store: ContentStore): Promise<void> {
  const { history } = editor;
  await editor.removeLeftovers();

  const steps: Step[] = [];
  await forEachConcurrently([...history.paths], concurrentReads, async ([name, path]) => {
    const { original, results, movedTo } = path;
    const now = await editor.look(name, [...results, original]);
    if (isAt(now, original) && !hasJobsMode(now, path)) return;
    if (!(await isJobsVersion(editor, now, path, store))) return editor.leave(name, 'changed');
    // A file that was only appended to begins with its original.
    const source = movedTo ?? name;
    steps.push({ from: now, to: original, source, line: { kind: 'undone', path: name, from: now.version } });
  });
  steps.sort((one, other) => compareText(one.from.name, other.from.name));
  await editor.run(steps.filter(({ to }) => to?.type === 'folder'));
  await editor.run(steps.filter(({ to }) => to !== null && to.type !== 'folder'));

  for (const [name, to] of [...history.respellings].reverse()) await editor.respell(to, name);

  const removals = steps.filter(({ to }) => to === null);
  await editor.run(
    await withSources(
      editor,
      removals.filter(({ from }) => from.version?.type !== 'folder'),
    ),
  );
  for (const level of byDepth(
    removals.filter(({ from }) => from.version?.type === 'folder'),
    ({ from }) => from.name,
  )) {
    const areEmpty = await Promise.all(level.map(({ from }) => editor.isEmpty(from.name)));
    await editor.run(level.filter((_, at) => areEmpty[at]));
  }
}

/** Whether the job changed only the permissions, and they are still the job's. */
function hasJobsMode({ version }: Current, { original, results }: PathHistory): boolean {
  const result = results.at(-1) ?? null;
  return isSameVersion(result, original) && modeOf(result) !== modeOf(original) && modeOf(version) === modeOf(result);
}

/** Whether a path is as the job has left it. A file that the job appended to must end with exactly its lines. */
export async function isJobsVersion(
  { log }: FolderEditor,
  now: Current,
  { original, results, appends }: PathHistory,
  store: ContentStore,
): Promise<boolean> {
  if (results.some((version) => isAt(now, version))) return true;
  const [path, base] = [log.pathOf(now.name), results.at(-1) ?? original];
  let [end] = appends.keys();
  if (now.version?.type !== 'file' || end === undefined) return false;
  if (base?.type === 'file' && (base.bytes !== end || (await store.hashOf(path, end)) !== base.hash)) return false;
  for (const [at, { bytes, digest }] of appends) {
    if (at !== end || (await describeText({ path, at, bytes })).digest !== digest) return false;
    end += bytes;
  }
  return end === now.version.bytes;
}

/** Leaves out the results that may be all that is left of a file. */
async function withSources(editor: FolderEditor, removals: readonly Step[]): Promise<readonly Step[]> {
  const { paths, sources } = editor.history;
  const lost = new Map<number, string[]>();
  const movedAside = new Map<string, string>();
  for (const [name, { task, original, results, movedTo }] of paths) {
    const isRemoved = original?.type === 'file' && (movedTo !== undefined || results.includes(null));
    if (!isRemoved || (await editor.has(name, original))) continue;
    if (movedTo !== undefined) movedAside.set(movedTo, name);
    else if (lost.get(task)?.push(name) === undefined) lost.set(task, [name]);
  }
  const gone = new Map<readonly string[], readonly string[]>();
  const safe: Step[] = [];
  for (const step of removals) {
    const { name } = step.from;
    const task = paths.get(name)?.task ?? 0;
    const given = sources.get(task) ?? sources.get(undefined) ?? [];
    if (!gone.has(given)) gone.set(given, await missingAmong(editor, given));
    const causes = [movedAside.get(name) ?? [], lost.get(task) ?? [], gone.get(given) ?? []].find(
      (names) => names.length > 0,
    );
    if (causes === undefined) safe.push(step);
    else editor.leave(name, 'source-gone', [causes].flat().slice(0, 5));
  }
  return safe;
}

async function missingAmong(editor: FolderEditor, names: readonly string[]): Promise<readonly string[]> {
  const missing: string[] = [];
  await forEachConcurrently(names, concurrentReads, async (name) => (await editor.exists(name)) || missing.push(name));
  return missing.sort();
}
