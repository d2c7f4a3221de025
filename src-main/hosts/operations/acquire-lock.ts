import { randomUUID } from 'node:crypto';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import { lockUnconfirmed } from '../../../shared/contract/interrupted-writes.ts';
import type { Failure } from '../../../shared/domain/failure.ts';
import { formatDuration } from '../../../shared/domain/exact-duration.ts';
import { msg } from '../../../shared/language/msg.ts';
import { answerMs, Cancellation } from './cancellation.ts';
import type { Connection, Progress, Reconnector } from './reconnector.ts';

export type LockRequest = Parameters<SkeinClient['locks']['hold']>[0];
type HoldEvents = Awaited<ReturnType<SkeinClient['locks']['hold']>>;

/** The timeout of a request that does not wait for other holders. */
const tryMs = 30_000;

export interface Grant {
  /** The lock lasts no longer than this client's connection. */
  readonly client: SkeinClient;
  readonly token: number;
  readonly leaseMs: number;
  readonly mark: string | undefined;
  /** What the writes under the lock carry. */
  readonly fences: readonly string[];
  /** Resolves with the reason as soon as the lock can no longer be relied on. */
  readonly lost: Promise<string>;
  /** Resolves when the node has released the lock, or has been given enough time. */
  release(): Promise<void>;
}

interface WaitOptions {
  /** Cancels the wait, but does not release the lock. */
  readonly signal: AbortSignal;
  readonly onWaiting?: (position: number) => void;
  /** People start a latch at boot, so it also waits for its node and for a majority, unless it only tries. */
  readonly isLatch?: boolean;
  /** For a latch that has lost the lock. It queues again, even if it did not wait at first. */
  readonly isRequeued?: boolean;
}

/** Waits for a lock. After an outage that has cost the waiter its place, it queues again. */
export function acquireLock(reconnector: Reconnector, asked: LockRequest, options: WaitOptions): Promise<Grant> {
  const request = options.isRequeued === true ? { ...asked, wait: true } : asked;
  return waitWithinTimeout(reconnector, request, options, async ({ client }, { waitMs, call, progress }) => {
    const events = await client.locks.hold({ ...request, waitMs }, { signal: call.signal });
    progress.hasBegun = true;
    for (let next = await events.next(); next.done !== true; next = await events.next()) {
      if (next.value.type === 'waiting') options.onWaiting?.(next.value.position);
      if (next.value.type !== 'granted' || call.signal.aborted) continue;
      const { token, leaseMs, mark, fences = [] } = next.value;
      return { client, token, leaseMs, mark, fences, ...attend(events, call) };
    }
    return undefined;
  });
}

/** Waits for a lock that stays held until it is released by its token. */
export function acquirePersistentLock(reconnector: Reconnector, request: LockRequest, signal: AbortSignal) {
  const { wait, ...fields } = request;
  const requestId = randomUUID();
  // Only the node can tell that the request has left the queue.
  const unanswered = lockUnconfirmed(request.name);
  return waitWithinTimeout(
    reconnector,
    request,
    { signal, unanswered },
    ({ client }, { waitMs = Number.MAX_SAFE_INTEGER, call }) =>
      client.locks.acquire({ ...fields, requestId, waitMs: wait === false ? 0 : waitMs }, { signal: call.signal }),
  );
}

interface Attempt {
  /** What is left of the timeout. */
  readonly waitMs: number | undefined;
  readonly call: Cancellation;
  readonly progress: Progress;
}

async function waitWithinTimeout<Result>(
  reconnector: Reconnector,
  { name, wait, waitMs }: LockRequest,
  { signal, isLatch = false, isRequeued = false, unanswered }: WaitOptions & { readonly unanswered?: Failure },
  request: (node: Connection, attempt: Attempt) => Promise<Result | undefined>,
): Promise<Result> {
  const call = new Cancellation(signal);
  // A node that works reports the timeout first, so this deadline says nothing about the lock's holder.
  call.abortAfter(waitMs === undefined ? (wait === false ? tryMs : undefined) : waitMs + answerMs, () =>
    reconnector.access.toError(unanswered ?? noAnswer(name, waitMs)),
  );
  let startedAt: number | undefined;
  const attempt = (node: Connection, progress: Progress): Promise<Result | undefined> => {
    const now = Math.floor(performance.now());
    startedAt ??= now;
    const leftMs = waitMs && Math.max(1, waitMs - (now - startedAt));
    return request(node, { waitMs: leftMs, call, progress }).catch((error: unknown) => {
      if (reconnector.hasCode(error, 'timed-out'))
        call.abort(leftMs === waitMs ? error : reconnector.access.toError(notGranted(name, waitMs ?? 0)));
      throw error;
    });
  };
  try {
    return await reconnector.run(call.signal, attempt, { hasBegun: isRequeued || (isLatch && wait !== false) });
  } finally {
    call.detach();
  }
}

/** Reads on after a loss, because ending the call would tell the node that the holder has stopped. */
function attend(events: HoldEvents, call: Cancellation): Pick<Grant, 'lost' | 'release'> {
  let lose: (reason: string) => void;
  const lost = new Promise<string>((resolve) => (lose = resolve));
  const read = async (): Promise<void> => {
    for await (const event of events) if (event.type === 'lost') lose(event.reason);
    lose('the node ended the call');
  };
  const ended = read().catch(() => lose('the node stopped or is gone'));
  return {
    lost,
    release() {
      call.end();
      return ended;
    },
  };
}

const noAnswer = (name: string, waitMs: number | undefined): Failure => ({
  code: waitMs === undefined ? 'no-coordinator' : 'timed-out',
  message: `The node did not answer the request for the lock ${name} in time.`,
  hint: 'See: skein status',
});

const notGranted = (name: string, waitMs: number): Failure => ({
  code: 'timed-out',
  message: msg('coordination.lockTimedOut', { name, duration: formatDuration(waitMs) }),
  hint: msg('coordination.seeHolder'),
});
