import { ConcurrencyLimiter } from '../../common/concurrency.ts';
import type { ChangeLog } from './change-log.ts';
import { FolderHistory } from './folder-history.ts';

/** The history of a log that is still growing. It reads only the new lines, since each of a job's tasks may ask for it many times. */
export class FollowedHistory {
  readonly log: ChangeLog;
  readonly #oneAtATime = new ConcurrencyLimiter(1);
  #history = new FolderHistory();
  #offset = 0;

  constructor(log: ChangeLog) {
    this.log = log;
  }

  /** Has every line that was written before the call. Throws on disk errors. */
  current(): Promise<FolderHistory> {
    return this.#oneAtATime.run(async () => {
      let offset = this.#offset;
      let hasSkipped = false;
      for await (const { line, end } of this.log.readFrom(offset)) {
        this.#history.add(line);
        hasSkipped ||= line.kind === 'skipped';
        offset = end;
      }
      // A line cannot be taken out of a history. Those beyond `offset` are added again, which changes nothing.
      if (hasSkipped) this.#history = await FolderHistory.read(this.log);
      this.#offset = offset;
      return this.#history;
    });
  }
}
