/** When `--new-only` runs a task again, this removes the lines that its earlier run appended, so that the file has only the new ones. */
import type { AddedText } from '../../../formats/change-log.ts';
import type { AppendedTexts } from '../../../formats/ledger.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { digestOfText, newline } from '../history/versions.ts';
import { readFile, stat } from '../paths/read-only-fs.ts';
import type { ChangeRun } from './change-run.ts';
import { type LineMaker, stepTo } from './change-steps.ts';
import { isJobsVersion } from './undo-changes.ts';

/** Files are read into memory whole, so larger ones are left alone. Tables that grow by appending are rarely that large. */
const fileBytesMax = 256 * 1_024 ** 2;

/** Removes one occurrence of each text from the part of its file that precedes this job's lines. Returns the files that changed. */
export async function removeSupersededLines(run: ChangeRun, texts: AppendedTexts): Promise<readonly string[]> {
  const changed: string[] = [];
  await run.untilSettled(async () => {
    for (const [name, oldTexts] of Map.groupBy(texts, ({ path }) => path))
      if (await removeFrom(run, name, oldTexts)) changed.push(name);
  });
  return changed;
}

async function removeFrom(run: ChangeRun, name: string, texts: readonly AddedText[]): Promise<boolean> {
  const history = run.history.paths.get(name);
  const [firstAppendOffset] = history?.appends.keys() ?? [];
  if (history === undefined || firstAppendOffset === undefined) return false;
  await run.read([name]);
  const current = run.found(name);
  if (current.version?.type !== 'file' || current.version.bytes > fileBytesMax) return false;
  const path = run.log.pathOf(name);
  const content = await readFile(toFsPath(path));
  const remaining = rangesWithout(content, firstAppendOffset, texts).map((range) => ({ path, ...range }));
  const hasFoundText = remaining.length > 1;
  if (!hasFoundText) return false;

  const { copies } = run.writer;
  const { original, task, results } = history;
  const continues = await isJobsVersion(run, name, history);
  // Undo normally restores the original by cutting off the appended lines. Once earlier lines are removed, it needs a copy.
  const needsOriginal = continues && original?.type === 'file' && results.length === 0;
  if (needsOriginal) {
    const copy = await copies.compose([{ path, at: 0, bytes: original.bytes }], original.mode);
    if (copy === null) return false;
  }

  const shortened = await copies.compose(remaining, current.version.mode);
  if (shortened === null) return false;
  const line: LineMaker = (_, before, after) => ({ kind: 'placed', task, path: name, before, after, continues });
  const taken = await run.takeSteps([stepTo(name, current, shortened, line)]);
  return taken.size > 0;
}

/** The parts of `file` that remain if each text is cut out where it first begins a line before `end`. */
function rangesWithout(file: Buffer, end: number, texts: readonly AddedText[]): { at: number; bytes: number }[] {
  const byHead = Map.groupBy(texts, ({ head }) => head);
  const ranges: { at: number; bytes: number }[] = [];
  let rangeStart = 0;
  let offset = 0;
  while (offset < end) {
    const lineEnd = endOfLine(file, offset);
    const candidates = byHead.get(digestOfText(file.subarray(offset, lineEnd))) ?? [];
    const index = candidates.findIndex(
      ({ bytes, digest }) => offset + bytes <= end && digestOfText(file.subarray(offset, offset + bytes)) === digest,
    );
    const [found] = index < 0 ? [] : candidates.splice(index, 1);
    if (found === undefined) {
      offset = lineEnd;
      continue;
    }
    ranges.push({ at: rangeStart, bytes: offset - rangeStart });
    offset += found.bytes;
    rangeStart = offset;
  }
  return [...ranges, { at: rangeStart, bytes: file.length - rangeStart }];
}

/** The digest of each line of a file, for comparison with `AddedText.head`. Null if the file is too large. */
export async function digestsOfLines(path: string): Promise<ReadonlySet<string> | null> {
  if ((await stat(toFsPath(path))).size > fileBytesMax) return null;
  const file = await readFile(toFsPath(path));
  const digests = new Set<string>();
  for (let offset = 0; offset < file.length; offset = endOfLine(file, offset))
    digests.add(digestOfText(file.subarray(offset, endOfLine(file, offset))));
  return digests;
}

/** The offset after the line that contains `offset`, including its line break. */
function endOfLine(file: Buffer, offset: number): number {
  const lineBreak = file.indexOf(newline, offset);
  return lineBreak < 0 ? file.length : lineBreak + 1;
}
