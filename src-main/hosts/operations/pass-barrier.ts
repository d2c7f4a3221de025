import { randomUUID } from 'node:crypto';
import type { BarrierState } from '../../../shared/contract/barrier.ts';
import type { Failure } from '../../../shared/domain/failure.ts';
import { answerMs, Cancellation, unlessAborted } from './cancellation.ts';
import type { Reconnector } from './reconnector.ts';

interface BarrierOptions {
  readonly name: string;
  readonly parties: number;
  /** Like `signal`, this ends the waits before and after the work, but not the work. */
  readonly waitMs?: number | undefined;
  readonly signal: AbortSignal;
  readonly onState?: (state: BarrierState) => void;
}

/** How long a participant whose work has used up the timeout gets to leave, and to learn whether the others have finished. */
const leaveMs = 10_000;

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

  const startedAt = performance.now();
  const leftMs = (leastMs: number): number | undefined =>
    waitMs === undefined ? undefined : Math.max(leastMs, waitMs - (performance.now() - startedAt));
  const inside = new Cancellation(signal);
  inside.abortAfter(waitMs, () => reconnector.access.toError(notArrived(barrier)));
  const leaving = new Cancellation(signal);
  const limitLeaving = (leastMs: number): void =>
    leaving.abortAfter(leftMs(leastMs), () => reconnector.access.toError(notFinished(barrier)));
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
    limitLeaving(leaveMs);
    await attend(true, leaving.signal, ({ place, unfinished }) => {
      if (place === 'finished' && unfinished > 0) limitLeaving(0);
      return place === 'finished' && unfinished === 0;
    });
    return result;
  } catch (error) {
    const isTimeout = !signal.aborted && (error === inside.signal.reason || error === leaving.signal.reason);
    const outage = isTimeout ? await findOutage(reconnector) : null;
    if (outage === null) throw error;
    throw reconnector.access.toError(cutOff(barrier, outage, leaving.signal.aborted));
  } finally {
    inside.end();
    leaving.end();
  }
}

/** A barrier is silent while it waits, so only a question tells absent participants from a node that cannot see them. */
async function findOutage({ access }: Reconnector): Promise<string | null> {
  const probe = new Cancellation(undefined);
  const { signal } = probe;
  probe.abortAfter(answerMs, () => new Error('no answer'));
  try {
    const { client } = await unlessAborted(access.connect(signal), signal);
    const { provenance } = await client.kv.usage(undefined, { signal });
    return provenance.consistency === 'stale' ? 'no majority of the voters is reachable' : null;
  } catch {
    return 'the node does not answer';
  } finally {
    probe.detach();
  }
}

const cutOff = ({ name }: Pick<BarrierOptions, 'name'>, outage: string, hasFinished: boolean): Failure => ({
  code: 'timed-out',
  message: `Timed out at the barrier ${name}: ${outage}.${hasFinished ? ' All had arrived, and this one has finished.' : ''}`,
  hint: 'See: skein status',
});

const notArrived = ({ name, parties }: Pick<BarrierOptions, 'name' | 'parties'>): Failure => ({
  code: 'timed-out',
  message: `Timed out waiting for ${parties} participants at the barrier ${name}.`,
  hint: `See who has arrived: skein kv range barrier/${name}/`,
});

const notFinished = ({ name }: Pick<BarrierOptions, 'name'>): Failure => ({
  code: 'timed-out',
  message: `Timed out waiting for the others to finish at the barrier ${name}. All had arrived, and this one has finished.`,
  hint: `See who is still working: skein kv range barrier/${name}/`,
});
