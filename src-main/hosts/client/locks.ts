import { setTimeout as pause } from 'node:timers/promises';
import type { Contract } from './contract.ts';
import { ConnectionLostError, awaitCleanup, type NodeLink } from './node-link.ts';
import { SkeinError } from './skein-error.ts';
import type { Skein } from './skein.ts';

type HoldInput = Parameters<Contract['locks']['hold']>[0];
type HoldEvents = Awaited<ReturnType<Contract['locks']['hold']>>;

interface AcquiredLock {
  readonly token: number;
  readonly leaseMs: number;
  readonly events: HoldEvents;
  /** Ends the call, which releases the lock. */
  readonly leave: () => void;
}

const retryMs = 100;
/** The interval and timeout of heartbeats to the node, as fractions of the lease. */
const heartbeatInterval = 1 / 20;
const heartbeatTimeout = 1 / 3;

export const createLocks = (api: Contract, link: NodeLink): Pick<Skein, 'lock'> => ({
  async lock(name, work, { signal, ...request } = {}) {
    const acquired = await acquire(api, { ...request, name }, link.withCloseSignal(signal));
    const lost = new AbortController();
    let isOver = false;
    const lose = (reason: string): void => {
      if (!isOver) lost.abort(lostError(name, reason));
    };
    const ended = watchForLoss(acquired.events, lose);
    let isSilent = false;
    const stopHeartbeat = startHeartbeat(api, acquired.leaseMs, () => {
      isSilent = true;
      lose('the node does not answer');
    });
    try {
      const result = await work({ name, token: acquired.token, signal: lost.signal });
      lost.signal.throwIfAborted();
      return result;
    } catch (error) {
      const loss: unknown = lost.signal.reason;
      if (loss instanceof SkeinError && error !== loss) throw new SkeinError(loss, { cause: error });
      throw error;
    } finally {
      isOver = true;
      stopHeartbeat();
      acquired.leave();
      if (!isSilent) await awaitCleanup(ended);
    }
  },
});

/** Waits for the lock, rejoining the wait queue if the node restarts meanwhile. */
async function acquire(api: Contract, request: HoldInput, signal: AbortSignal): Promise<AcquiredLock> {
  const giveUpAt = performance.now() + (request.waitMs ?? Infinity);
  for (;;) {
    signal.throwIfAborted();
    const cancellation = new AbortController();
    const leave = (): void => cancellation.abort(signal.reason);
    signal.addEventListener('abort', leave, { once: true });
    try {
      const waitMs =
        request.waitMs === undefined ? {} : { waitMs: Math.max(0, Math.ceil(giveUpAt - performance.now())) };
      const events = await api.locks.hold({ ...request, ...waitMs }, { signal: cancellation.signal });
      for (let next = await events.next(); next.done !== true; next = await events.next())
        if (next.value.type === 'granted') {
          const { token, leaseMs } = next.value;
          return { token, leaseMs, events, leave: () => cancellation.abort() };
        }
    } catch (error) {
      if (!(error instanceof ConnectionLostError)) throw error;
    } finally {
      signal.removeEventListener('abort', leave);
    }
    await pause(retryMs);
  }
}

/** Calls `lose` when the lock is lost, and resolves when the node has ended the subscription. */
async function watchForLoss(events: HoldEvents, lose: (reason: string) => void): Promise<void> {
  try {
    for await (const event of events) if (event.type === 'lost') lose(event.reason);
    lose('the node stopped');
  } catch {
    lose('the node stopped or is gone'); // Whatever broke the connection, lease renewal can no longer be confirmed.
  }
}

/**
 * Sends heartbeats to detect a hung node, which neither renews the lease nor reports its loss. Returns a function that
 * stops them.
 */
function startHeartbeat(api: Contract, leaseMs: number, onSilence: () => void): () => void {
  let sentAt: number | null = null;
  const onResponse = (): void => {
    sentAt = null;
  };
  const checkTimeout = (): void => {
    if (sentAt !== null && performance.now() - sentAt > leaseMs * heartbeatTimeout) onSilence();
  };
  const timer = setInterval(() => {
    // Defer the check so that a response that arrived while this process was busy is read first.
    if (sentAt !== null) return void setImmediate(checkTimeout);
    sentAt = performance.now();
    api.policy.get().then(onResponse, onResponse);
  }, leaseMs * heartbeatInterval);
  return () => clearInterval(timer);
}

const lostError = (name: string, reason: string): SkeinError =>
  new SkeinError({
    code: 'unknown-outcome',
    message: `the lock ${name} was lost: ${reason}`,
    hint: 'Another program may have held it while this one still worked. Look at what was done before you do it again.',
  });
