import { randomUUID } from 'node:crypto';
import type { BarrierState } from '../../../shared/contract/barrier.ts';
import type { Failure } from '../../../shared/domain/failure.ts';
import { Cancellation } from './cancellation.ts';
import type { Reconnector } from './reconnector.ts';

interface BarrierOptions {
  readonly name: string;
  readonly parties: number;
  /** Like `signal`, this ends the waits before and after the work, but not the work. */
  readonly waitMs?: number | undefined;
  readonly signal: AbortSignal;
  readonly onState?: (state: BarrierState) => void;
}

/** Runs `work` once all parties have arrived, and returns its result once all have finished. */
export async function passBarrier<Result>(
  reconnector: Reconnector,
  { waitMs, signal, onState, ...barrier }: BarrierOptions,
  work: () => Result | PromiseLike<Result>,
): Promise<Result> {
  const participant = randomUUID();
  let state: BarrierState | undefined;

  /** Takes part until `isReached`, or until `call` aborts. */
  const attend = (isDone: boolean, call: AbortSignal, isReached: (state: BarrierState) => boolean) =>
    reconnector.run(
      call,
      async ({ client }, progress) => {
        for await (state of await client.locks.barrier({ ...barrier, participant, state, isDone }, { signal: call })) {
          progress.hasBegun = true;
          onState?.(state);
          if (isReached(state)) return state;
        }
        return undefined;
      },
      { hasBegun: isDone },
    );

  const waiting = new Cancellation(signal);
  waiting.abortAfter(waitMs, () => reconnector.access.toError(timeoutFailure(barrier)));
  const inside = new Cancellation(waiting.signal);
  try {
    await new Promise<void>((opened, failed) => {
      attend(false, inside.signal, ({ round }) => {
        if (round !== 0) opened();
        return false;
      }).catch(failed);
    });
    inside.detach();
    const result = await work();
    inside.end();
    await attend(true, waiting.signal, ({ place, unfinished }) => place === 'finished' && unfinished === 0);
    return result;
  } finally {
    inside.end();
    waiting.end();
  }
}

const timeoutFailure = ({ name, parties }: Pick<BarrierOptions, 'name' | 'parties'>): Failure => ({
  code: 'timed-out',
  message: `Timed out waiting for ${parties} participants at the barrier ${name}.`,
  hint: `See who has arrived: skein kv range barrier/${name}/`,
});
