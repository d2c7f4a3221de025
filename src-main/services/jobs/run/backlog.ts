import type { Instant } from '../../../core/machine/time.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';

/** A machine is given tasks ahead only where these would begin within a second. */
const patienceMs = 2_000;
const lookMs = 250;
/** Just after some were given back: they may be short, and their machine free again. */
const lookAgainMs = 25;
/** Below feature level 33, to be given back counts among the attempts that could not start, and must not be what makes a task fail. */
const attemptsMax = 3;

export const queuedTooLong = 'it waited behind tasks that take long, while another machine was free';

export interface BacklogOptions {
  readonly clock: Clock;
  /** Whether the log has yet to hear of its end. */
  readonly isLive: (key: AttemptKey) => boolean;
  /** Answers, task by task, whether another machine is free for it and would get nothing else. */
  readonly roomElsewhere: () => (key: AttemptKey) => boolean;
}

interface Waiting {
  readonly key: AttemptKey;
  readonly since: Instant;
  readonly leave: (reason: string) => void;
}

/** Tasks that wait for a slot here. Where those before them turn out long, they are given back for machines that are free. */
export class Backlog {
  readonly #options: BacklogOptions;
  readonly #waiting = new Set<Waiting>();
  #given: AttemptKey[] = [];
  #givenAt = Number.NEGATIVE_INFINITY;
  #cancelLook: (() => void) | null = null;

  constructor(options: BacklogOptions) {
    this.#options = options;
  }

  /** Answers what to call when it waits no more. */
  add({ key, spec }: AttemptWork, leave: (reason: string) => void, isResilient = false): () => void {
    const waiting: Waiting = { key, since: this.#options.clock.now(), leave };
    // Below feature level 33, a task that is to run once would fail.
    if (isResilient || (spec.once !== true && key.attempt <= attemptsMax)) this.#waiting.add(waiting);
    this.#lookSoon();
    return () => void this.#waiting.delete(waiting);
  }

  stop(): void {
    this.#cancelLook?.();
  }

  #lookSoon(): void {
    if (this.#waiting.size === 0 || this.#cancelLook !== null) return;
    const { clock } = this.#options;
    this.#cancelLook = clock.setTimer(clock.now() - this.#givenAt < lookMs ? lookAgainMs : lookMs, () => {
      this.#cancelLook = null;
      this.#giveBack();
      this.#lookSoon();
    });
  }

  #giveBack(): void {
    const { clock, isLive, roomElsewhere } = this.#options;
    // Until the log has heard of them, the room that they are to get looks free.
    this.#given = this.#given.filter(isLive);
    const [first] = this.#waiting;
    if (first === undefined || clock.now() - first.since < patienceMs || this.#given.length > 0) return;
    const hasRoom = roomElsewhere();
    for (const { key, leave } of [...this.#waiting].reverse()) {
      if (!hasRoom(key)) continue;
      this.#given.push(key);
      this.#givenAt = clock.now();
      leave(queuedTooLong);
    }
  }
}
