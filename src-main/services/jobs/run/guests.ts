import type { Rest } from '../../../../shared/domain/lending.ts';
import type { Instant } from '../../../core/machine/time.ts';
import { shareOf, type Share } from '../../../core/tasks/share.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { RunningProcess } from '../../../ports/process-runner.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { notNow } from '../../common/rest-words.ts';
import type { Room } from './room.ts';

/** A program stands still for so long before its task goes on elsewhere: most owners are gone again sooner. */
const patienceMs = 5 * 60_000;
const lookMs = 15_000;

export interface GuestsOptions {
  readonly clock: Clock;
  readonly room: Room;
  readonly rest: () => Rest | null;
  /** Whether another machine has room for it now. */
  readonly mayGoElsewhere: (work: AttemptWork) => boolean;
}

interface Guest {
  readonly work: AttemptWork;
  readonly program: RunningProcess;
  readonly leave: (reason: string) => void;
  /** Since when it stands still. */
  heldAt: Instant | null;
}

/** What stands still keeps its memory. */
const lentBy = ({ spec }: AttemptWork): Share => ({ ...shareOf(spec), memoryBytes: 0 });

/** The programs that run here for others. While their machine rests they stand still, and their slots are free. */
export class Guests {
  readonly #options: GuestsOptions;
  readonly #guests = new Set<Guest>();
  #cancelLook: (() => void) | null = null;

  constructor(options: GuestsOptions) {
    this.#options = options;
  }

  /** Slots of those that stand still. */
  get slotsHeld(): number {
    return [...this.#guests].reduce((sum, { heldAt, work }) => sum + (heldAt === null ? 0 : work.spec.slots), 0);
  }

  /** Answers what to call when the program is over. */
  welcome(work: AttemptWork, program: RunningProcess, leave: (reason: string) => void): () => void {
    const guest: Guest = { work, program, leave, heldAt: null };
    this.#guests.add(guest);
    this.attend();
    return () => {
      if (guest.heldAt !== null) this.#options.room.takeBack(lentBy(work));
      this.#guests.delete(guest);
    };
  }

  /** Whether this machine rests may have changed. */
  attend(): void {
    const { room, clock, rest } = this.#options;
    const isResting = rest() !== null;
    for (const guest of this.#guests) {
      if (isResting === (guest.heldAt !== null)) continue;
      guest.program.hold(isResting);
      guest.heldAt = isResting ? clock.now() : null;
      if (isResting) room.lend(lentBy(guest.work));
      else room.takeBack(lentBy(guest.work));
    }
    if (isResting && this.#guests.size > 0) this.#cancelLook ??= clock.setTimer(lookMs, () => this.#look());
  }

  stop(): void {
    this.#cancelLook?.();
  }

  /** Sends on who has stood still for long, one at a time: the next may find no room any more. */
  #look(): void {
    const { clock, rest, mayGoElsewhere } = this.#options;
    this.#cancelLook = null;
    const reason = rest();
    if (reason === null) return;
    const isDue = ({ heldAt, work }: Guest): boolean =>
      heldAt !== null && clock.now() - heldAt >= patienceMs && mayGoElsewhere(work);
    [...this.#guests].find(isDue)?.leave(notNow(reason, clock.wall()));
    this.attend();
  }
}
