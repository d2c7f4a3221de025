/**
 * Handles the files that a command appends to, as with `>> results.csv`. A task that is sent such a file returns it
 * longer, and only the new lines are added to the user's file.
 */
import { isAbsolute, join, posix } from 'node:path';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { AppendedFiles } from '../../../../formats/job-records.ts';
import { replaceBraces } from '../../../common/placeholders.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { isMissing } from '../../../files/paths/existence.ts';
import { compileGlobMatcher } from '../../../files/paths/glob-matcher.ts';
import type { CommandPaths } from './read-command.ts';
import { normalizePath } from '../../../common/command-words/shell-state.ts';
import { CommandPathResolver } from './command-path-resolver.ts';
import type { InputOptions } from '../select/input-files.ts';
import { gitIgnoredIn } from '../select/input-warnings.ts';

/**
 * Each task gets the whole file and returns it. A file is not sent if its size times the number of tasks exceeds this.
 */
const sentBytesMax = 256 * 1_024 ** 2;

/** Decides for each file that a job appends to whether it is sent, and what happens to its new lines. */
export class AppendTargets {
  readonly #options: InputOptions;
  readonly #paths: CommandPathResolver;
  readonly #isWithheld: ReturnType<typeof gitIgnoredIn>;
  readonly #merged = new Set<string>();
  readonly #kept = new Set<string>();
  readonly #withheld = new Set<string>();
  readonly #read = new Set<string>();
  readonly #replaced = new Set<string>();
  readonly #outside = new Set<string>();

  constructor(options: InputOptions, sendsIgnored: boolean) {
    this.#options = options;
    this.#paths = new CommandPathResolver(options, []);
    this.#isWithheld = sendsIgnored ? () => false : gitIgnoredIn(options.cwd);
  }

  /** The rules for the submission record, which delivery follows. Undefined if the command appends to nothing. */
  record(isSent: (path: string) => boolean): AppendedFiles | undefined {
    if (this.#merged.size + this.#kept.size === 0) return undefined;
    const sent = [...this.#kept].filter(isSent);
    const unsent = [...this.#kept].filter((path) => !isSent(path));
    return { merged: [...this.#merged, ...sent], kept: unsent, read: [...this.#read], replaced: [...this.#replaced] };
  }

  remarks(isSent: (path: string) => boolean): readonly Text[] {
    const withheld = [...this.#withheld].filter((path) => !isSent(path));
    const outside = [...this.#outside];
    return [
      ...(withheld.length === 0 ? [] : [msg('submit.appendsToUnsent', { names: formatNameList(withheld) })]),
      ...(outside.length === 0 ? [] : [msg('submit.appendsOutside', { names: formatNameList(outside) })]),
    ];
  }

  /** Takes the files that `taskCount` tasks append to, and returns those to send. With a count of 0, none is sent. */
  async add(
    { appended, initialised, read, replaced }: CommandPaths,
    taskCount: number,
  ): Promise<readonly SelectedFile[]> {
    const sent: SelectedFile[] = [];
    for (const path of appended) {
      if (/^(\/dev\/|nul$)/i.test(path)) continue;
      if (read.includes(path)) this.#read.add(path);
      if (isAbsolute(path) || /^(\.\.|~)\//.test(path)) {
        if (this.#options.ignoresAbsolutePaths !== true || path.startsWith('../')) this.#outside.add(path);
        continue;
      }
      if (path.includes('*')) {
        // Only the shell knows the whole path, so the rule matches by file name.
        if (/[^*]/.test(posix.basename(path))) this.#kept.add(`*/${posix.basename(path)}`);
        for (const other of replaced) this.#replaced.add(replaceBraces(other, () => '*'));
        continue;
      }

      const found = taskCount === 0 ? null : await this.#paths.find(path, undefined, false);
      // A new file is not merged if the command may initialise it, because each task would write a header of its own.
      const isNew = found === null && !initialised.includes(path) && (await isMissing(join(this.#options.cwd, path)));
      if (isNew) this.#merged.add(path);
      else this.#kept.add(path);

      if (found === null || 'reason' in found) continue;
      if (this.#isWithheld(path, false) || found.bytes * taskCount > sentBytesMax) this.#withheld.add(path);
      else sent.push(found);
    }
    return sent;
  }
}

/** Warns of new lines that stay on the worker, because `--output` names only other files. */
export function unreturnedAppends(appended: AppendedFiles | undefined, outputs: readonly string[]): readonly Text[] {
  if (appended === undefined || outputs.length === 0 || outputs.includes('.')) return [];
  const matchers = outputs.map((output) => compileGlobMatcher(normalizePath(replaceBraces(output, () => '*'))));
  const isReturned = (path: string): boolean =>
    matchers.some((matches) => matches(path) || matches(posix.basename(path)));
  const lost = [...appended.merged, ...appended.kept].filter((path) => !path.includes('*') && !isReturned(path));
  return lost.length === 0 ? [] : [msg('submit.appendsUnreturned', { names: formatNameList(lost) })];
}
