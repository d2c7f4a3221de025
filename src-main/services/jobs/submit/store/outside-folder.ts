/**
 * Finds out whether a command names a folder outside the one that is sent. A file that the command moves there stays on
 * the worker, and looks to the submitter as if it had been deleted. The submission record keeps the folder, so that
 * such a deletion can be told from a real one.
 */
import { homedir } from 'node:os';
import { isAbsolute, parse, resolve } from 'node:path';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { statIfPresent } from '../../../files/paths/existence.ts';
import {
  candidatePaths,
  type CommandWord,
  expandWords,
  homeVariable,
  isRedirectTarget,
  tokenizeWithTargets,
} from '../../../common/command-words/command-tokenizer.ts';
import { takesPatterns } from '../../../common/command-words/task-words.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';
import { pathInRoots } from '../resolve/job-folder.ts';

const windowsPath = /^([A-Za-z]:[\\/]|\\\\\w)/;
/** A switch of a Windows command, such as the `/q` of `del /q`. */
const windowsSwitch = /^\/[A-Za-z?](:\w+)?$/;
/** Only so many tasks are checked. The others are assumed to name the same folders. */
const itemsMax = 100;

/**
 * The first word of the command or its variables that names an outside folder, or a path that does not exist here. Every worker
 * takes a path in `obeyedRoots` to mean the task's copy.
 */
export async function outsideFolderOf(
  { spec, items, job }: SubmissionPlan,
  obeyedRoots: readonly string[],
): Promise<string | undefined> {
  const words = pathWordsOf(spec.argv);
  // The caller's shell may have many variables that have nothing to do with the command.
  const isMeant = (name: string): boolean =>
    name in job.submission.env || spec.argv.some((word) => word.includes(name));
  const values = Object.entries(spec.env).flatMap(([name, text]) =>
    isMeant(name) ? ({ text, role: 'argument' } as const) : [],
  );
  const expanded = items
    .slice(0, itemsMax)
    .flatMap(({ index, line, named }) => expandWords(words, { index, line: line ?? undefined, named }));
  const { root } = job.folder;
  const workdir = resolve(root, job.folder.workdir);
  const inCommand = [...words, ...expanded]
    .flatMap(candidatePaths)
    .filter((text) => pathInRoots(obeyedRoots, text) === null);
  for (const text of new Set([...inCommand, ...values.flatMap(candidatePaths)]))
    if (await isOutsideFolder(text, workdir, root)) return text;
  return undefined;
}

async function isOutsideFolder(text: string, workdir: string, sentFolder: string): Promise<boolean> {
  if (windowsSwitch.test(text)) return false;
  const expanded = text.replace(homeVariable, () => homedir());
  if (!isAbsolute(expanded) && !/(^|[\\/])\.\.([\\/]|$)/.test(expanded)) return windowsPath.test(text);
  const path = resolve(workdir, expanded);
  const isInside = path === sentFolder || pathWithin(sentFolder, path) !== null;
  // On the worker, any other absolute path does not lead to the copy of the folder.
  if (isInside && !isAbsolute(expanded)) return false;
  // A folder that is not here may be on the worker.
  const found = await statIfPresent(path).catch(() => null);
  if (found === null) return true;
  return found.isDirectory() && path !== parse(path).root;
}

function pathWordsOf(argv: readonly string[]): readonly CommandWord[] {
  let program = '';
  return tokenizeWithTargets(argv).filter((word) => {
    if (word.role === 'program') program = word.text;
    return word.role !== 'program' && (isRedirectTarget(word) || !takesPatterns.test(program));
  });
}
