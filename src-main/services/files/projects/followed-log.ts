import { parseJson } from '../../../../shared/domain/json.ts';
import { type FollowedFile, type FollowedLine, followedLineSchema } from '../../../formats/followed-files.ts';
import { Compactor } from '../../../store/compaction.ts';
import type { LineLog } from '../../../store/line-log.ts';

const compactionSlackLines = 1_000;

/**
 * The state of `FollowedFiles` for one project: a map in memory, backed by an append-only log in which a later line
 * replaces an earlier one for the same path. Methods throw on disk errors.
 */
export class FollowedLog {
  readonly files = new Map<string, FollowedFile>();
  /** The highest serial in the log. */
  serial = 0;
  /** A workspace that has seen only lower serials than this must be emptied. Undefined in a log that is still new. */
  emptiedAt: number | undefined;
  readonly #log: LineLog;
  readonly #compactor = new Compactor({
    slack: compactionSlackLines,
    liveSize: () => this.files.size,
    rewrite: () => this.#rewrite(),
  });

  private constructor(log: LineLog) {
    this.#log = log;
  }

  static async open(log: LineLog): Promise<FollowedLog> {
    const followed = new FollowedLog(log);
    for await (const { line } of log.lines()) {
      const { data } = followedLineSchema.safeParse(parseJson(line.toString()));
      if (data === undefined) continue;
      followed.#apply(data);
      followed.#compactor.count(1);
    }
    return followed;
  }

  /** Applies the lines in memory first, so that they take effect even if they cannot be written. */
  async add(lines: readonly FollowedLine[], { sync = false } = {}): Promise<void> {
    if (lines.length === 0) return;
    for (const line of lines) this.#apply(line);
    await this.#compactor.write(lines.length, () => this.#log.append(formatLines(lines), sync));
  }

  async #rewrite(): Promise<void> {
    const { emptiedAt } = this;
    const header: FollowedLine[] = emptiedAt === undefined ? [] : [{ emptiedAt }];
    await this.#log.replace(`${formatLines([...header, ...this.files.values()])}\n`);
  }

  #apply(line: FollowedLine): void {
    if ('emptiedAt' in line) {
      this.emptiedAt = line.emptiedAt;
      this.serial = Math.max(this.serial, line.emptiedAt);
      return;
    }
    if (line.version === undefined && line.serial === undefined) this.files.delete(line.path);
    else this.files.set(line.path, line);
    this.serial = Math.max(this.serial, line.serial ?? 0);
  }
}

const formatLines = (lines: readonly FollowedLine[]): string => lines.map((line) => JSON.stringify(line)).join('\n');
