import { fail, ok, type Failure, type Result } from '../../shared/domain/failure.ts';
import { msg } from '../../shared/language/msg.ts';

/** The limit on a connection's calls that wait. Its other calls have the same limit, counted separately. */
export const openCallsMax = 1_024;

/** What the server that holds a connection adds to its limits. */
interface Connection {
  /** Asked before each call that waits. Returns null to admit it. */
  refuseWaiting(): Failure | null;
  onCallEnded(): void;
}

/** Counts the open calls of one client connection. Calls that wait cannot crowd out the call that would end their wait. */
export class Caller {
  readonly #connection: Connection | undefined;
  readonly #open = { short: 0, waiting: 0 };

  constructor(connection?: Connection) {
    this.#connection = connection;
  }

  get openCalls(): number {
    return this.#open.short + this.#open.waiting;
  }

  /** Returns the function to call once when the call has ended. Fails with `limit-reached`. */
  begin(kind: 'short' | 'waiting'): Result<() => void> {
    if (this.#open[kind] >= openCallsMax)
      return fail('limit-reached', msg('input.tooManyCalls', { max: openCallsMax }), msg('input.closeSubscription'));
    const failure = kind === 'waiting' ? (this.#connection?.refuseWaiting() ?? null) : null;
    if (failure !== null) return { ok: false, failure };
    this.#open[kind] += 1;
    return ok(() => {
      this.#open[kind] -= 1;
      this.#connection?.onCallEnded();
    });
  }
}
