/** When `--new-only` runs a task again, the rows that it appended last time give way to its new ones. */
import { readFile, stat } from 'node:fs/promises';
import type { AddedText } from '../../../formats/change-log.ts';
import type { AppendedTexts } from '../../../formats/ledger.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { FolderEditor } from './folder-editor.ts';
import { isJobsVersion } from './undo-changes.ts';
import { digestOfText, newline } from './versions.ts';

/** A larger file is no table that people keep by appending, and would take too much memory. */
const fileBytesMax = 256 * 1_024 ** 2;

/** Removes each of these texts once from the part of its file that the job has not written. Returns the files that had any. */
export async function removeSupersededLines(
  editor: FolderEditor,
  texts: AppendedTexts,
  store: ContentStore,
): Promise<readonly string[]> {
  const changed: string[] = [];
  for (const [name, old] of Map.groupBy(texts, ({ path }) => path)) {
    const history = editor.history.paths.get(name);
    const [start] = history?.appends.keys() ?? [];
    const now = await editor.look(name);
    if (
      history === undefined ||
      start === undefined ||
      now.version?.type !== 'file' ||
      now.version.bytes > fileBytesMax
    )
      continue;
    const path = editor.log.pathOf(name);
    const kept = rangesWithout(await readFile(toFsPath(path)), start, old).map((range) => ({ path, ...range }));
    if (kept.length === 1) continue;
    const { original, task } = history;
    const continues = await isJobsVersion(editor, now, history, store);
    // Undo can no longer get the original by cutting off the end.
    if (
      continues &&
      original?.type === 'file' &&
      history.results.length === 0 &&
      !(await editor.log.keep(path, original))
    )
      continue;
    const to = await editor.log.compose(kept, now.version.mode);
    if (to === null) continue;
    await editor.run([
      { from: now, to, line: { kind: 'placed', task, path: name, before: now.version, after: to, continues } },
    ]);
    if (await editor.has(name, to)) changed.push(name);
  }
  return changed;
}

/** The parts of `file` that remain if each text is cut out where it first begins a line before `end`. */
function rangesWithout(file: Buffer, end: number, texts: readonly AddedText[]): { at: number; bytes: number }[] {
  const byHead = Map.groupBy(texts, ({ head }) => head);
  const ranges: { at: number; bytes: number }[] = [];
  let from = 0;
  for (let at = 0; at < end;) {
    const next = endOfLine(file, at);
    const candidates = byHead.get(digestOfText(file.subarray(at, next))) ?? [];
    const index = candidates.findIndex(
      ({ bytes, digest }) => at + bytes <= end && digestOfText(file.subarray(at, at + bytes)) === digest,
    );
    const [found] = index < 0 ? [] : candidates.splice(index, 1);
    if (found !== undefined) ranges.push({ at: from, bytes: at - from });
    at = found === undefined ? next : (from = at + found.bytes);
  }
  return [...ranges, { at: from, bytes: file.length - from }];
}

/** The digests by which `AddedText.head` would name the lines of a file. Null for a file that is too large. */
export async function digestsOfLines(path: string): Promise<ReadonlySet<string> | null> {
  if ((await stat(toFsPath(path))).size > fileBytesMax) return null;
  const [file, digests] = [await readFile(toFsPath(path)), new Set<string>()];
  for (let at = 0; at < file.length; at = endOfLine(file, at))
    digests.add(digestOfText(file.subarray(at, endOfLine(file, at))));
  return digests;
}

const endOfLine = (file: Buffer, at: number): number => file.indexOf(newline, at) + 1 || file.length;
