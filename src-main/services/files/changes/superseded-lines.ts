/** When `--new-only` runs a task again, the rows that it appended last time give way to its new ones. */
import type { AddedText } from '../../../formats/change-log.ts';
import type { AppendedTexts } from '../../../formats/ledger.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { digestOfText, newline } from '../history/versions.ts';
import { readFile, stat } from '../paths/read-only-fs.ts';
import type { ChangeRun } from './change-run.ts';
import { type LineMaker, stepTo } from './change-steps.ts';
import { isJobsVersion } from './undo-changes.ts';

/** A larger file is no table that people keep by appending, and would take too much memory. */
const fileBytesMax = 256 * 1_024 ** 2;

/** Removes each of these texts once from the part of its file that the job has not written. Returns the files that had any. */
export async function removeSupersededLines(run: ChangeRun, texts: AppendedTexts): Promise<readonly string[]> {
  const changed: string[] = [];
  await run.untilSettled(async () => {
    for (const [name, old] of Map.groupBy(texts, ({ path }) => path))
      if (await removeFrom(run, name, old)) changed.push(name);
  });
  return changed;
}

async function removeFrom(run: ChangeRun, name: string, texts: readonly AddedText[]): Promise<boolean> {
  const history = run.history.paths.get(name);
  const [start] = history?.appends.keys() ?? [];
  if (history === undefined || start === undefined) return false;
  await run.read([name]);
  const now = run.at(name);
  if (now.version?.type !== 'file' || now.version.bytes > fileBytesMax) return false;
  const path = run.log.pathOf(name);
  const kept = rangesWithout(await readFile(toFsPath(path)), start, texts).map((range) => ({ path, ...range }));
  if (kept.length === 1) return false;
  const { copies } = run.writer;
  const { original, task, results } = history;
  const continues = await isJobsVersion(run, name, history);
  // Undo can no longer get the original by cutting off the end.
  const needsOriginal = continues && original?.type === 'file' && results.length === 0;
  if (needsOriginal && (await copies.compose([{ path, at: 0, bytes: original.bytes }], original.mode)) === null)
    return false;
  const to = await copies.compose(kept, now.version.mode);
  const line: LineMaker = (_, before, after) => ({ kind: 'placed', task, path: name, before, after, continues });
  return to !== null && (await run.take([stepTo(name, now, to, line)])).size > 0;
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
  const file = await readFile(toFsPath(path));
  const digests = new Set<string>();
  for (let at = 0; at < file.length; at = endOfLine(file, at))
    digests.add(digestOfText(file.subarray(at, endOfLine(file, at))));
  return digests;
}

const endOfLine = (file: Buffer, at: number): number => file.indexOf(newline, at) + 1 || file.length;
