import { parseJson } from '../../../../shared/domain/json.ts';
import { type FollowedFile, type FollowedLine, followedLineSchema } from '../../../formats/followed-files.ts';
import type { LineLog } from '../../../store/line-log.ts';

const spareLines = 1_000;

/** The followed files of one project, in memory and on disk. Methods throw on disk errors. */
export class FollowedLog {
  readonly files = new Map<string, FollowedFile>();
  /** The highest so far. */
  serial = 0;
  /** Undefined until the project's first job has been submitted. */
  emptiedAt: number | undefined;
  readonly #log: LineLog;
  #lineCount = 0;

  private constructor(log: LineLog) {
    this.#log = log;
  }

  static async open(log: LineLog): Promise<FollowedLog> {
    const followed = new FollowedLog(log);
    for await (const { line } of log.lines()) {
      const { data } = followedLineSchema.safeParse(parseJson(line.toString()));
      if (data !== undefined) followed.#apply(data);
    }
    return followed;
  }

  /** The lines hold in memory even if they cannot be written. */
  async add(lines: readonly FollowedLine[], { sync = false } = {}): Promise<void> {
    if (lines.length === 0) return;
    for (const line of lines) this.#apply(line);
    if (this.#lineCount <= 2 * this.files.size + spareLines) {
      await this.#log.append(formatLines(lines), sync);
      return;
    }
    this.#lineCount = this.files.size;
    const { emptiedAt } = this;
    await this.#log.replace(
      `${formatLines([...(emptiedAt === undefined ? [] : [{ emptiedAt }]), ...this.files.values()])}\n`,
    );
  }

  #apply(line: FollowedLine): void {
    this.#lineCount++;
    if ('emptiedAt' in line) this.emptiedAt = line.emptiedAt;
    else if (line.version === undefined && line.serial === undefined) this.files.delete(line.path);
    else this.files.set(line.path, line);
    this.serial = Math.max(this.serial, 'emptiedAt' in line ? line.emptiedAt : (line.serial ?? 0));
  }
}

const formatLines = (lines: readonly FollowedLine[]): string => lines.map((line) => JSON.stringify(line)).join('\n');
