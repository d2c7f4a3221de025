/**
 * Guesses a job's inputs from its command, so that `skein run python fit.py data.csv` needs no `--input`. It also gives
 * hints for paths that the command names but that are not sent.
 */
import { posix } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import { flagsFor, formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { delimitedParts } from '../../../common/command-words/delimited-parts.ts';
import { expandPattern, expandPlaceholders, type PlaceholderValues } from '../../../common/placeholders.ts';
import type { SelectedEntry, SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { compileGlobMatcher } from '../../../files/paths/glob-matcher.ts';
import {
  candidatePaths,
  expandWords,
  isRedirectTarget,
  tokenizeWithTargets,
  type CommandWord,
} from '../../../common/command-words/command-tokenizer.ts';
import { CommandPathResolver, type WithheldReason } from './command-path-resolver.ts';
import type { InputOptions } from '../select/input-files.ts';
import type { WrittenFiles } from './written-files.ts';
import { tasksPerJobMax } from '../../../../core/machine/limits.ts';

/** The files that are sent because the command names them. */
export interface NamedFiles {
  readonly shared: readonly SelectedFile[];
  /** The paths of the folders that are sent with all their contents. */
  readonly folders: readonly string[];
  /** The files that placeholders name, in task order. */
  readonly perTask: readonly (readonly SelectedFile[])[];
  /** The folders, and the matches of the wildcards, that placeholders name, in task order. */
  readonly perTaskExtras: readonly TaskExtras[];
  /** Hints for those that are not sent. */
  readonly remarks: readonly Text[];
  /** Those of the hints that are about paths which exist here and certainly do not for a task. */
  readonly unreachable: readonly Text[];
}

export interface TaskExtras {
  readonly folders: readonly string[];
  readonly matches: readonly SelectedFile[];
}

export const noNamedFiles: NamedFiles = {
  shared: [],
  folders: [],
  perTask: [],
  perTaskExtras: [],
  remarks: [],
  unreachable: [],
};

interface Job {
  readonly argv: readonly string[];
  readonly outputs: readonly string[];
  /** The placeholder values of each task. */
  readonly tasks: readonly PlaceholderValues[];
  /** The inputs that every task already gets. */
  readonly entries: readonly SelectedEntry[];
  readonly written?: WrittenFiles;
  /** Whether a named file is sent although an output pattern names it too. */
  readonly sendsOwnResults?: boolean;
  /** Whether the folders that the command names, and the matches of its wildcards, are sent. */
  readonly sendsFolders?: boolean;
  /** Whether the tasks fetch what is not sent, so that only an excluded path needs a hint. */
  readonly isOnDemand?: boolean;
}

type Reason = WithheldReason | 'output' | 'glob';

const hints: Readonly<Record<Reason, (names: Text, flags: string) => Text>> = {
  folder: (names, flags) => msg('submit.notSentFolder', { names, flags }),
  output: (names, flags) => msg('submit.notSentOutput', { names, flags }),
  excluded: (names, flags) => msg('submit.notSentExcluded', { names, flags }),
  glob: (names, flags) => msg('submit.notSentPattern', { names, flags }),
  link: (names, flags) => msg('submit.notSentLink', { names, flags }),
  outside: (names, flags) => msg('submit.notSentOutside', { names, flags }),
  absolute: (names) => msg('submit.notSentAbsolute', { names }),
};

/** How many tasks have their files looked up concurrently. */
const tasksAtOnce = 64;

/** Finds the regular files under the current folder that a command names. Throws a FailureError for an unreadable ignore file. */
export async function findNamedFiles(job: Job, options: InputOptions): Promise<NamedFiles> {
  const paths = new CommandPathResolver(options, job.entries);
  const withheld = new Map<string, Reason>();

  const filesOf = async (
    words: readonly CommandWord[],
    task: PlaceholderValues,
    needed?: WrittenFiles['shared'],
  ): Promise<{ readonly files: readonly SelectedFile[]; readonly folders: readonly string[] }> => {
    const namedFolders = new Set<string>();
    const files = new Map<string, SelectedFile>();
    for (const file of needed?.files ?? [])
      if ((await paths.find(file.path, task.file, false)) !== null) files.set(file.path, file);
    const folders = [...(job.written?.shared.folders ?? []), ...(needed?.folders ?? [])];
    for (const word of words) {
      if (word.role === 'written' && job.sendsOwnResults === true) {
        // A result replaces a file of the user's only if its task was given that file.
        const found = await paths.find(word.text, task.file, false);
        if (found !== null && !('reason' in found)) files.set(found.path, found);
      }
      if (isRedirectTarget(word)) continue;
      if (word.role === 'glob' && task.file === undefined && job.sendsFolders !== true) {
        const matches = await paths.expand(word.text);
        if (matches.paths.length > 0 && !matches.isSent) withheld.set(word.text, 'glob');
      }
      const values = candidatePaths(word);
      for (const text of word.role === 'program' ? values : new Set([...values, ...delimitedParts(word.text)])) {
        const found = await paths.find(text, task.file, word.role === 'program');
        if (found === null || files.has(found.path) || folders.some(({ path }) => path === found.path)) continue;
        const isOutput = word.role !== 'program' && isDeclaredOutput(found.path, job.outputs, task);
        if ('reason' in found) {
          const isFolder = found.reason === 'folder';
          // A word in code or in a list is too often the name of a folder by chance.
          if (isFolder && (isOutput || !values.includes(text))) continue;
          if (isFolder && job.sendsFolders === true) namedFolders.add(found.path);
          else withheld.set(found.path, found.reason);
        } else if (!isOutput || job.sendsOwnResults === true) {
          files.set(found.path, found);
        } else if (task.file === undefined) {
          // A per-file task gets no hint, since its output is named after its file and is left from an earlier run.
          withheld.set(found.path, 'output');
        }
      }
    }
    return { files: [...files.values()], folders: [...namedFolders] };
  };
  const filesOfTask = async (
    words: readonly CommandWord[],
    task: PlaceholderValues,
    needed?: WrittenFiles['shared'],
  ) => {
    const { files, folders } = await filesOf(words, task, needed);
    const globs = job.sendsFolders === true ? words.filter(({ role }) => role === 'glob') : [];
    const matched = await filesOf(await expandGlobs(globs, paths), task);
    return { files, extras: { folders: [...folders, ...matched.folders], matches: matched.files } };
  };

  const [first] = job.tasks;
  const varies = ({ text }: CommandWord): boolean => first !== undefined && expandPlaceholders(text, first) !== text;
  const words = tokenizeWithTargets(job.argv);
  const fixed = words.filter((word) => !varies(word));
  const sharedWords = job.sendsFolders === true ? await expandGlobs(fixed, paths) : fixed;
  const { files: shared, folders } = await filesOf(sharedWords, { index: first?.index ?? 0 }, job.written?.shared);
  const sharedPaths = new Set(shared.map(({ path }) => path));
  const varying = words.filter((word) => varies(word) && word.text !== '{file}');
  const perTask: (readonly SelectedFile[])[] = [];
  const perTaskExtras: TaskExtras[] = [];
  const written = job.written?.perTask ?? [];
  const variesByTask = varying.length > 0 || written.some(({ files }) => files.length > 0);
  for (let start = 0; variesByTask && start < job.tasks.length; start += tasksAtOnce) {
    const tasks = job.tasks.slice(start, start + tasksAtOnce);
    const found = await Promise.all(
      tasks.map((task, offset) => filesOfTask(expandWords(varying, task), task, written[start + offset])),
    );
    perTask.push(...found.map(({ files }) => files.filter(({ path }) => !sharedPaths.has(path))));
    perTaskExtras.push(...found.map(({ extras }) => extras));
    // Words that name no file need no I/O, so a long list would otherwise block the event loop.
    await setImmediate();
  }
  if (job.isOnDemand === true) for (const [path, reason] of withheld) if (reason !== 'excluded') withheld.delete(path);
  const unreachable = new Map([...withheld].filter(([, reason]) => reason === 'link'));
  return { shared, folders, perTask, perTaskExtras, remarks: hintsFor(withheld), unreachable: hintsFor(unreachable) };
}

/** Replaces each wildcard by the paths that it matches here, as the shell will. */
async function expandGlobs(words: readonly CommandWord[], paths: CommandPathResolver): Promise<readonly CommandWord[]> {
  const expanded: (readonly CommandWord[])[] = [];
  for (const word of words) {
    const matches = word.role === 'glob' ? (await paths.expand(word.text, tasksPerJobMax)).paths : [];
    expanded.push(matches.length === 0 ? [word] : matches.map((path) => ({ text: `./${path}`, role: 'argument' })));
  }
  return expanded.flat();
}

/**
 * Whether an output pattern is the path, contains it or lies inside it. A pattern that matches everything, such as `*`,
 * declares nothing.
 */
function isDeclaredOutput(path: string, outputs: readonly string[], task: PlaceholderValues): boolean {
  const normalize = (text: string): string => posix.normalize(text).replace(/\/$/, '');
  return outputs.some((output) => {
    if (/^[*./]*$/.test(output)) return false;
    const literal = normalize(expandPlaceholders(output, task));
    if (`${path}/`.startsWith(`${literal}/`) || literal.startsWith(`${path}/`)) return true;
    return /[*?[{]/.test(literal) && compileGlobMatcher(normalize(expandPattern(output, task)))(path);
  });
}

export function sentRemark(files: readonly SelectedFile[]): readonly Text[] {
  const sizes = new Map(files.map(({ path, bytes }) => [path, bytes]));
  const total = byteAmount([...sizes.values()].reduce((sum, bytes) => sum + bytes, 0));
  return sizes.size === 0 ? [] : [msg('submit.sendingNamedFiles', { total, sizes: formatNameList([...sizes.keys()]) })];
}

const hintsFor = (withheld: ReadonlyMap<string, Reason>): readonly Text[] =>
  [...Map.groupBy(withheld, ([, reason]) => reason)].map(([reason, group]) => {
    const names = group.map(([name]) => name).sort();
    return hints[reason](formatNameList(names), flagsFor('--input', names));
  });
