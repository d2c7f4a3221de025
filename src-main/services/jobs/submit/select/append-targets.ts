import { isAbsolute, join, posix } from 'node:path';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { AppendedFiles } from '../../../../formats/job-records.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { isMissing } from '../../../files/paths/existence.ts';
import type { WrittenPaths } from '../parse/written-paths.ts';
import { CommandPathResolver } from './command-path-resolver.ts';
import type { InputOptions } from './input-files.ts';
import { gitIgnoredIn } from './input-warnings.ts';

/** Each task gets the whole file and returns it. Beyond this for all tasks together, they start from an empty one. */
const sentBytesMax = 256 * 1_024 ** 2;

/** Decides for each file that a job appends to whether it is sent, and what happens to its new lines. */
export class AppendTargets {
  readonly #options: InputOptions;
  readonly #paths: CommandPathResolver;
  readonly #isGitIgnored: ReturnType<typeof gitIgnoredIn>;
  readonly #merged = new Set<string>();
  readonly #kept = new Set<string>();
  readonly #empty = new Set<string>();
  readonly #outside = new Set<string>();

  constructor(options: InputOptions) {
    this.#options = options;
    this.#paths = new CommandPathResolver(options, []);
    this.#isGitIgnored = gitIgnoredIn(options.cwd);
  }

  get record(): AppendedFiles | undefined {
    return this.#merged.size + this.#kept.size === 0 ? undefined : { merged: [...this.#merged], kept: [...this.#kept] };
  }

  remarks(isSent: (path: string) => boolean): readonly Text[] {
    const [empty, outside] = [[...this.#empty].filter((path) => !isSent(path)), [...this.#outside]];
    return [
      ...(empty.length === 0 ? [] : [msg('submit.appendsToUnsent', { names: formatNameList(empty) })]),
      ...(outside.length === 0 ? [] : [msg('submit.appendsOutside', { names: formatNameList(outside) })]),
    ];
  }

  /** Takes the files that `taskCount` tasks append to, and returns those to send. With a count of 0, none is sent. */
  async add({ appended, initialised }: WrittenPaths, taskCount: number): Promise<readonly SelectedFile[]> {
    const sent: SelectedFile[] = [];
    for (const path of appended) {
      if (/^(\/dev\/|nul$)/i.test(path)) continue;
      if (isAbsolute(path) || /^(\.\.|~)\//.test(path)) this.#outside.add(path);
      else if (path.includes('*')) {
        if (/[^*]/.test(posix.basename(path))) this.#kept.add(`*/${posix.basename(path)}`);
      } else {
        const found = taskCount === 0 ? null : await this.#paths.find(path, undefined, false);
        const file = found === null || 'reason' in found ? null : found;
        // Each task would write a header of its own.
        const isNew = found === null && !initialised.includes(path) && (await isMissing(join(this.#options.cwd, path)));
        (file !== null || isNew ? this.#merged : this.#kept).add(path);
        if (file === null) continue;
        if (this.#isGitIgnored(path, false) || file.bytes * taskCount > sentBytesMax) this.#empty.add(path);
        else sent.push(file);
      }
    }
    return sent;
  }
}
