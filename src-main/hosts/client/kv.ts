import { createORPCClient } from '@orpc/client';
import type { Connection } from '../operations/reconnector.ts';
import { createResumingLink } from '../operations/resuming-link.ts';
import type { Contract, KvChange } from './contract.ts';
import { framesOf, retryIdempotent, type NodeLink } from './node-link.ts';
import { SkeinError } from './skein-error.ts';
import type { Changes, ChangesOptions, HeldLock, Skein } from './skein.ts';

export function createKvMethods(
  api: Contract,
  link: NodeLink,
): Pick<Skein, 'get' | 'put' | 'compareAndSet' | 'delete' | 'watch' | 'changes'> {
  return {
    async get(key, options) {
      const signal = link.signalOf('get', options);
      return (await retryIdempotent(() => api.kv.get({ key }, { signal }))).entry?.value ?? null;
    },
    // Unknown options go to the node, which refuses those that look like a condition.
    async put(key, value, { lock, signal, ...options } = {}) {
      if (lock === undefined) await api.kv.put({ ...options, key, value }, { signal });
      else await writeFenced(api, lock, { ...options, type: 'put', key, value }, signal);
    },
    async compareAndSet(key, expected, value, { signal, ...options } = {}) {
      // `kv.compareAndSet` has the same error code for a lost lock, which must not look like a reason to try again.
      const { succeeded } = await api.kv.transact(
        {
          compares: [
            expected === null ? { type: 'revision', key, revision: 0 } : { type: 'value', key, value: expected },
          ],
          thenOperations: [{ ...options, type: 'put', key, value }],
        },
        { signal },
      );
      return succeeded;
    },
    async delete(key, { lock, signal, ...options } = {}) {
      if (lock === undefined) return (await api.kv.delete({ ...options, key }, { signal })).deleted;
      const answer = await writeFenced(api, lock, { ...options, type: 'delete', key }, signal);
      return answer?.type === 'deleted' && answer.previous > 0;
    },
    watch: (key, options) => watch(link, key, link.withCloseSignal(link.signalOf('watch', options))),
    changes(prefix?: string | ChangesOptions, options: ChangesOptions = {}) {
      if (typeof prefix === 'object') return startChanges(api, link, prefix);
      return startChanges(api, link, prefix === undefined ? options : { ...options, prefix });
    },
  };
}

type Operation = NonNullable<Parameters<Contract['kv']['transact']>[0]['thenOperations']>[number];

async function writeFenced(
  api: Contract,
  lock: Pick<HeldLock, 'name' | 'token'>,
  operation: Operation,
  signal?: AbortSignal,
) {
  const { succeeded, answers } = await api.kv.transact(
    { compares: [{ type: 'lock', name: lock.name, token: lock.token }], thenOperations: [operation] },
    { signal },
  );
  if (!succeeded) throw noLongerHeld(operation.key, lock);
  return answers[0];
}

async function* watch(
  { reconnector }: NodeLink,
  key: string,
  signal: AbortSignal,
): AsyncGenerator<string | null, void, void> {
  const api = createORPCClient<Contract>(createResumingLink(reconnector, true));
  const read = ({ client }: Connection) => client.kv.get({ key }, { signal });
  const progress = { hasBegun: false };
  let lastRevision: number | null = null;
  while (!signal.aborted) {
    try {
      const { entry, provenance } = await reconnector.run(signal, read, progress);
      progress.hasBegun = true;
      const revision = entry?.revision ?? 0;
      if (revision !== lastRevision) yield entry?.value ?? null;
      lastRevision = revision;
      const subscribe = () => api.kv.watch({ key, fromRevision: provenance.slot + 1 }, { signal });
      for await (const change of changesOf(framesOf(subscribe, signal))) {
        lastRevision = change.type === 'put' ? change.entry.revision : 0;
        yield change.type === 'put' ? change.entry.value : null;
      }
    } catch (error) {
      if (signal.aborted) return;
      // If the intervening changes are no longer retained, start over from the current value.
      if (!hasCode(error, 'precondition-failed')) throw error;
    }
  }
}

/** Subscribes at once. The result can be iterated as it is, or awaited first. */
function startChanges(api: Contract, link: NodeLink, { signal: cancelled, ...range }: ChangesOptions): Changes {
  const signal = link.withCloseSignal(cancelled);
  const subscribed = api.kv.watch(range, { signal });
  link.holdWritesUntil(subscribed);
  const reader = changesOf(framesOf(() => subscribed, signal));
  const iterator: AsyncIterableIterator<KvChange> = {
    next: () => reader.next(),
    return() {
      // A generator that has not been started would leave the subscription open.
      subscribed.then((frames) => frames.return?.()).catch(() => undefined);
      return reader.return();
    },
    [Symbol.asyncIterator]: () => iterator,
  };
  const begun = subscribed.then(() => iterator);
  // A program that does not await the result gets the failure when it reads.
  begun.catch(() => undefined);
  return Object.assign(begun, iterator);
}

async function* changesOf(
  frames: AsyncIterable<{ readonly changes: readonly KvChange[] }>,
): AsyncGenerator<KvChange, void, void> {
  for await (const frame of frames) yield* frame.changes;
}

const hasCode = (error: unknown, code: SkeinError['code']): boolean =>
  error instanceof SkeinError && error.code === code;

const noLongerHeld = (key: string, { name, token }: Pick<HeldLock, 'name' | 'token'>): SkeinError =>
  new SkeinError({
    code: 'precondition-failed',
    message: `${key} was not written: the lock ${name} is no longer held with token ${token}`,
    hint: 'Another machine may have written it since. Take the lock again and read it anew.',
  });
