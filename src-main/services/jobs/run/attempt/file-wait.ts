import { codeOf } from '../../../../../shared/language/message-codes.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import type { RunningProcess } from '../../../../ports/process-runner.ts';
import type { AttemptContext } from './attempt-context.ts';

interface FileWaitOptions extends Pick<AttemptContext, 'setActivity'> {
  readonly onWaiting: (isWaiting: boolean) => void;
}

/** While an attempt waits for its submitter or for an answer there, shows that as its status and stops its time limit. */
export class FileWait {
  /** Null unless it waits. */
  reason: Text | null = null;
  readonly #options: FileWaitOptions;
  #process: Pick<RunningProcess, 'setWaiting'> | null = null;

  constructor(options: FileWaitOptions) {
    this.#options = options;
  }

  set(reason: Text | null): void {
    this.reason = reason;
    this.#options.onWaiting(reason !== null);
    this.#apply();
  }

  /** Call when a process has started. Returns a function to call when it has ended. */
  track(process: Pick<RunningProcess, 'setWaiting'>): () => void {
    this.#process = process;
    if (this.reason !== null) this.#apply();
    return () => {
      this.#process = null;
    };
  }

  #apply(): void {
    const { reason } = this;
    if (this.#process === null) return;
    this.#process.setWaiting(reason !== null);
    if (reason === null) this.#options.setActivity('running');
    else this.#options.setActivity(codeOf(reason) === 'task.awaitingAnswer' ? 'awaiting-answer' : 'awaiting-file');
  }
}
