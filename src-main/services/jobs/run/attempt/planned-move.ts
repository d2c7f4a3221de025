import { english, type Text } from '../../../../../shared/language/message.ts';

/** The reason for stopping an attempt that has done nothing wrong and should continue on another machine. */
export class PlannedMove {
  /** The process gets no time to exit, unless it has state to save. */
  readonly isUrgent: boolean;
  readonly #why: Text;

  constructor(why: Text, { isUrgent = false } = {}) {
    this.isUrgent = isUrgent;
    this.#why = why;
  }

  toString(): string {
    return english(this.#why);
  }
}

/** How long a process gets to exit after `signal` has aborted. */
export const graceMsAfter = ({ reason }: AbortSignal, usualMs: number): number =>
  reason instanceof PlannedMove && reason.isUrgent ? 0 : usualMs;
