import { types } from 'node:util';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import { acquireLock, type Grant } from '../operations/acquire-lock.ts';
import { anySignal, unlessAborted } from '../operations/cancellation.ts';
import { passBarrier } from '../operations/pass-barrier.ts';
import type { NodeLink } from './node-link.ts';
import { SkeinError } from './skein-error.ts';
import type { HeldLock, Skein } from './skein.ts';
import { LockScope } from './lock-scope.ts';

/** The interval and timeout of heartbeats to the node, as fractions of the lease. */
const heartbeatInterval = 1 / 20;
const heartbeatTimeout = 1 / 3;

export const createLocks = (link: NodeLink): Pick<Skein, 'lock' | 'latch' | 'barrier'> => ({
  async lock(name, work, { signal, ...request } = {}) {
    const grant = await acquireLock(link.reconnector, { ...request, name }, { signal: link.withCloseSignal(signal) });
    const outcome = await workUnder(grant, name, work);
    if ('loss' in outcome) throw outcome.loss;
    return outcome.result;
  },
  async latch(name, work, { signal: cancelled, ...request } = {}) {
    const signal = link.withCloseSignal(cancelled);
    for (let isRequeued = false; ; isRequeued = true) {
      const grant = await acquireLock(link.reconnector, { ...request, name }, { signal, isLatch: true, isRequeued });
      const outcome = await workUnder(grant, name, (lock) => work({ ...lock, signal: anySignal(signal, lock.signal) }));
      if (!('loss' in outcome)) return outcome.result;
      link.warn(outcome.loss.message);
    }
  },
  async barrier(name, parties, work, { signal, waitMs, ...unknown } = {}) {
    const misspelt = Object.keys(unknown).find((option) => /time|wait/i.test(option));
    if (misspelt !== undefined)
      throw new SkeinError({
        code: 'bad-input',
        message: `barrier() has no option “${misspelt}”.`,
        hint: 'Did you mean “waitMs”?',
      });
    const options = { ...unknown, name, parties, waitMs, signal: link.withCloseSignal(signal) };
    return passBarrier(link.reconnector, options, () => runToEnd(work));
  },
});

async function runToEnd<Result>(work: () => Result | PromiseLike<Result>): Promise<Result> {
  const result = await work();
  if (types.isGeneratorObject(result)) throw new TypeError('the work is a generator, whose body would run too late');
  return result;
}

/** Runs `work` and releases the lock. */
async function workUnder<Result>(
  grant: Grant,
  name: string,
  work: (lock: HeldLock) => Result | PromiseLike<Result>,
): Promise<{ readonly result: Result } | { readonly loss: SkeinError }> {
  const { client, token, leaseMs } = grant;
  const lost = new AbortController();
  let isOver = false;
  let isSilent = false;
  const lose = (reason: string): void => {
    if (!isOver) lost.abort(lostError(name, reason));
  };
  void grant.lost.then(lose);
  const stopHeartbeat = startHeartbeat(client, leaseMs, () => {
    isSilent = true;
    lose('the node does not answer');
  });
  const scope = new LockScope(grant.fences);
  // The wall clock also counts a sleep.
  const startedAt = Date.now();
  try {
    const result = await runToEnd(() => scope.run(() => work({ name, token, signal: lost.signal }))).finally(
      async () => {
        // If the work has blocked this process, or the machine has slept, news of a loss may still be on its way.
        if (lost.signal.aborted || Date.now() - startedAt <= leaseMs * heartbeatInterval) return;
        if (!(await unlessAborted(isStillHeld(grant, name), lost.signal))) lose('it ended before the work did');
      },
    );
    lost.signal.throwIfAborted();
    return { result };
  } catch (error) {
    const loss: unknown = lost.signal.reason;
    if (!(loss instanceof SkeinError)) throw error;
    return { loss: error === loss ? loss : new SkeinError(loss, { cause: error }) };
  } finally {
    // After a loss the scope stays open, so that the writes of work that is still running are refused.
    if (!lost.signal.aborted) await unlessAborted(scope.close(), lost.signal).catch(() => undefined);
    isOver = true;
    stopHeartbeat();
    const released = grant.release();
    if (!isSilent) await released;
  }
}

const isStillHeld = ({ client, token }: Grant, name: string): Promise<boolean> =>
  client.locks.guard({ name, token, isOver: true }).then(
    ({ isHeld }) => isHeld === true,
    () => false,
  );

/**
 * Sends heartbeats to detect a hung node, which neither renews the lease nor reports its loss. Returns a function that
 * stops them.
 */
function startHeartbeat(client: SkeinClient, leaseMs: number, onSilence: () => void): () => void {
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
    client.policy.get().then(onResponse, onResponse);
  }, leaseMs * heartbeatInterval);
  return () => clearInterval(timer);
}

const lostError = (name: string, reason: string): SkeinError =>
  new SkeinError({
    code: 'unknown-outcome',
    message: `the lock ${name} was lost: ${reason}`,
    hint: 'Another program may have held it while this one still worked. Look at what was done before you do it again.',
  });
