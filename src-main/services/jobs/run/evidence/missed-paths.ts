/**
 * Finds the files that a command says it could not open, and that its task did not have. Programs such as Pandoc only warn about
 * them, and exit with 0. Whether they exist is for the submitter to say, so most of these paths may be mere pieces of a sentence.
 */
import { existsSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { missedPathCharsMax, missedPathsMax } from '../../../../formats/job-requests.ts';
import { toFsPath } from '../../../../os/fs-path.ts';

/** This much is read of the start of standard error, and of its end. */
const partBytes = 64 * 1_024;
const linesMax = 50;
const lineCharsMax = 1_000;
/** How many words a path may have. */
const wordsMax = 8;

/** A line that merely mentions a file, as in “see README.md”, is no evidence. */
const complaints = [
  /(?:could|can|does|did) ?n[o'’]t|can['’]t|unable|failed|missing|no such|ENOENT/,
  /not (?:found|exist|readable)/,
  /nicht|fehlt|fehlgeschlagen/,
].map(({ source }) => source);
const complaint = new RegExp(String.raw`(?<![\w./-])(?:${complaints.join('|')})(?![\w/-]|\.\w)`, 'i');
const pathStart = /(?<=^|[\s"'`‘“„«»([<=:])[^\s"'`‘“„«»([<]/g;
/** A path must end in an extension, so that an ordinary word is not taken for a file of that name. */
const pathEnd = /\.\d?[a-z][a-z\d]{0,9}(?![\w/-]|\.\w)/gi;

export interface SearchedTask {
  /** The task's folder on this machine. */
  readonly folder: string;
  /** The absolute paths by which the output may name that folder. */
  readonly roots: readonly string[];
  /** The paths of the task's inputs, which it may have deleted. */
  readonly inputs: readonly string[];
}

/** A part of a line that may be a path. */
interface Mention {
  readonly path: string;
  readonly start: number;
  readonly end: number;
}

/** Returns the lines of a file with standard error in which the command complains. */
export async function readComplaints(stderrPath: string): Promise<readonly string[]> {
  await using file = await open(stderrPath);
  const { size } = await file.stat();
  const read = async (from: number, bytes: number): Promise<string> =>
    (await file.read(Buffer.alloc(bytes), 0, bytes, from)).buffer.toString();
  const parts =
    size <= 2 * partBytes ? [await read(0, size)] : [await read(0, partBytes), await read(size - partBytes, partBytes)];
  const lines = parts.flatMap((part) => stripVTControlCharacters(part).split(/[\r\n]+/));
  return [...new Set(lines.filter((line) => line.length <= lineCharsMax && complaint.test(line)))];
}

/** Returns paths relative to the task's folder, at most one level above it. */
export function missedPathsIn(lines: readonly string[], { folder, roots, inputs }: SearchedTask): readonly string[] {
  // Some programs name an input without its folder.
  const given = new Set(inputs.flatMap((path) => [path, posix.basename(path)]));
  const isOwn = ({ path }: Mention): boolean => given.has(path) || existsSync(toFsPath(join(folder, path)));
  const spellings = lines.flatMap((line) => [line, decodePercents(line)]).map((line) => withoutRoots(line, roots));
  const linesWithPaths = [...new Set(spellings)].filter((line) => line.search(pathEnd) >= 0);

  const missed = new Set<string>();
  for (const line of linesWithPaths.slice(0, linesMax)) {
    const mentions = mentionsIn(line);
    const own = mentions.filter(isOwn);
    // `a.jpg` is not meant where the line names the input `Copy of a.jpg`.
    for (const { path, start, end } of mentions)
      if (!own.some((other) => other.start < end && start < other.end)) missed.add(path);
    if (missed.size >= missedPathsMax) break;
  }
  return [...missed].slice(0, missedPathsMax);
}

/** Nothing marks where a name with spaces begins, so each of the words before an extension may be its first. */
function mentionsIn(line: string): readonly Mention[] {
  const starts = [...line.matchAll(pathStart)].map(({ index }) => index);
  return [...line.matchAll(pathEnd)].flatMap(({ index, 0: extension }) => {
    const end = index + extension.length;
    return starts
      .filter((start) => start <= index)
      .slice(-wordsMax)
      .map((start) => ({ path: posix.normalize(line.slice(start, end)), start, end }))
      .filter(({ path }) => path.length <= missedPathCharsMax && !/^\/|^\.\.\/\.\.\/|[:"\0]/.test(path));
  });
}

/** Makes the paths and `file:` addresses that lead into the task's folder relative. */
function withoutRoots(line: string, roots: readonly string[]): string {
  const withSlashes = (text: string): string => text.replaceAll(/\\+/g, '/');
  const prefixes = roots.map((root) => RegExp.escape(`${withSlashes(root)}/`));
  return withSlashes(line).replaceAll(new RegExp(`(?:file:/*)?(?:${prefixes.join('|')})`, 'g'), '"');
}

const decodePercents = (line: string): string =>
  line.replaceAll(/(?:%[\da-f]{2})+/gi, (run) => Buffer.from(run.replaceAll('%', ''), 'hex').toString());
