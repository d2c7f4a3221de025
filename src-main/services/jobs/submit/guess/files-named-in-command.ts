import { posix } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import { flagsFor, formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { expandPattern, expandPlaceholders, type PlaceholderValues } from '../../../common/placeholders.ts';
import type { SelectedEntry, SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { compileGlobMatcher } from '../../../files/paths/glob-matcher.ts';
import { candidatePaths, expandWords, isTarget, tokenizeCommand, type CommandWord } from './command-tokenizer.ts';
import { CommandPathResolver, type WithheldReason } from './command-path-resolver.ts';
import type { InputOptions } from '../select/input-files.ts';
import type { WrittenFiles } from './written-files.ts';

/** The files that are sent because the command names them. */
export interface NamedFiles {
  readonly shared: readonly SelectedFile[];
  /** The files that placeholders name, in task order. */
  readonly perTask: readonly (readonly SelectedFile[])[];
  /** Remarks on which files are sent, and hints for those that are not. */
  readonly remarks: readonly Text[];
}

export const noNamedFiles: NamedFiles = { shared: [], perTask: [], remarks: [] };

interface Job {
  readonly argv: readonly string[];
  readonly outputs: readonly string[];
  /** The placeholder values of each task. */
  readonly tasks: readonly PlaceholderValues[];
  /** The inputs that every task already gets. */
  readonly entries: readonly SelectedEntry[];
  readonly written?: WrittenFiles;
}

type Reason = WithheldReason | 'output' | 'glob';

const hints: Readonly<Record<Reason, (names: Text, flags: string) => Text>> = {
  secret: (names, flags) => msg('submit.notSentSecret', { names, flags }),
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
  ): Promise<readonly SelectedFile[]> => {
    const files = new Map<string, SelectedFile>();
    for (const file of needed?.files ?? [])
      if ((await paths.find(file.path, task.file, false)) !== null) files.set(file.path, file);
    const folders = [...(job.written?.shared.folders ?? []), ...(needed?.folders ?? [])];
    for (const word of words.filter((each) => !isTarget(each))) {
      if (word.role === 'glob' && task.file === undefined && (await paths.matchesUnsent(word.text)))
        withheld.set(word.text, 'glob');
      for (const text of candidatePaths(word)) {
        const found = await paths.find(text, task.file, word.role === 'program');
        if (found === null || files.has(found.path) || folders.some(({ path }) => path === found.path)) continue;
        const isOutput = word.role !== 'program' && isDeclaredOutput(found.path, job.outputs, task);
        if ('reason' in found) {
          if (!isOutput || found.reason !== 'folder') withheld.set(found.path, found.reason);
        } else if (!isOutput) files.set(found.path, found);
        // An output that is named after the task's own file is the result of an earlier run, and needs no hint.
        else if (task.file === undefined) withheld.set(found.path, 'output');
      }
    }
    return [...files.values()];
  };

  const [first] = job.tasks;
  const varies = ({ text }: CommandWord): boolean => first !== undefined && expandPlaceholders(text, first) !== text;
  const words = tokenizeCommand(job.argv);
  const shared = await filesOf(
    words.filter((word) => !varies(word)),
    { index: first?.index ?? 0 },
    job.written?.shared,
  );
  const isShared = new Set(shared.map(({ path }) => path));
  const varying = words.filter((word) => varies(word) && word.text !== '{file}');
  const perTask: (readonly SelectedFile[])[] = [];
  const written = job.written?.perTask ?? [];
  const differ = varying.length > 0 || written.some(({ files }) => files.length > 0);
  for (let at = 0; differ && at < job.tasks.length; at += tasksAtOnce) {
    const tasks = job.tasks.slice(at, at + tasksAtOnce);
    const found = await Promise.all(
      tasks.map((task, offset) => filesOf(expandWords(varying, task), task, written[at + offset])),
    );
    perTask.push(...found.map((files) => files.filter(({ path }) => !isShared.has(path))));
    // Words that name no file need no I/O, so a long list would otherwise block the event loop.
    await setImmediate();
  }
  return { shared, perTask, remarks: [...sentRemark([...shared, ...perTask.flat()]), ...hintsFor(withheld)] };
}

/**
 * Whether an output pattern is the path, contains it or lies inside it. A pattern that matches everything, such as `*`,
 * declares nothing.
 */
function isDeclaredOutput(path: string, outputs: readonly string[], task: PlaceholderValues): boolean {
  const normal = (text: string): string => posix.normalize(text).replace(/\/$/, '');
  return outputs.some((output) => {
    if (/^[*./]*$/.test(output)) return false;
    const literal = normal(expandPlaceholders(output, task));
    if (`${path}/`.startsWith(`${literal}/`) || literal.startsWith(`${path}/`)) return true;
    return /[*?[{]/.test(literal) && compileGlobMatcher(normal(expandPattern(output, task)))(path);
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
