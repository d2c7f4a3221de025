import type { Contract, KvChange } from './contract.ts';
import { resubscribing, retryIdempotent, type NodeLink } from './node-link.ts';
import { SkeinError } from './skein-error.ts';
import type { ChangesOptions, HeldLock, Skein } from './skein.ts';

export function createKvMethods(
  api: Contract,
  link: NodeLink,
): Pick<Skein, 'get' | 'put' | 'compareAndSet' | 'delete' | 'watch' | 'changes'> {
  return {
    get: async (key, options) => (await retryIdempotent(() => api.kv.get({ key }, options))).entry?.value ?? null,
    async put(key, value, { lock, withSession = false, signal } = {}) {
      if (lock === undefined) {
        await api.kv.put({ key, value, withSession }, { signal });
        return;
      }
      const { succeeded } = await api.kv.transact(
        {
          compares: [{ type: 'lock', name: lock.name, token: lock.token }],
          thenOperations: [{ type: 'put', key, value, withSession }],
        },
        { signal },
      );
      if (!succeeded) throw noLongerHeld(key, lock);
    },
    async compareAndSet(key, expected, value, options) {
      try {
        await api.kv.compareAndSet({ key, expected, value }, options);
        return true;
      } catch (error) {
        if (hasCode(error, 'precondition-failed')) return false;
        throw error;
      }
    },
    delete: async (key, options) => (await api.kv.delete({ key }, options)).deleted,
    watch: (key, { signal } = {}) => watch(api, key, link.withCloseSignal(signal)),
    changes: ({ signal, ...range } = {}) => changes(api, range, link.withCloseSignal(signal)),
  };
}

async function* watch(api: Contract, key: string, signal: AbortSignal): AsyncGenerator<string | null, void, void> {
  let lastRevision: number | null = null;
  while (!signal.aborted) {
    try {
      const { entry, provenance } = await retryIdempotent(() => api.kv.get({ key }, { signal }));
      const revision = entry?.revision ?? 0;
      if (revision !== lastRevision) yield entry?.value ?? null;
      lastRevision = revision;
      for await (const change of changes(api, { key, fromRevision: provenance.slot + 1 }, signal)) {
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

async function* changes(
  api: Contract,
  { fromRevision, ...range }: Omit<ChangesOptions, 'signal'>,
  signal: AbortSignal,
): AsyncGenerator<KvChange, void, void> {
  let from = fromRevision;
  const subscribe = () => api.kv.watch({ ...range, ...(from === undefined ? {} : { fromRevision: from }) }, { signal });
  for await (const frame of resubscribing(subscribe, signal)) {
    yield* frame.changes;
    from = frame.through + 1;
  }
}

const hasCode = (error: unknown, code: SkeinError['code']): boolean =>
  error instanceof SkeinError && error.code === code;

const noLongerHeld = (key: string, { name, token }: Pick<HeldLock, 'name' | 'token'>): SkeinError =>
  new SkeinError({
    code: 'precondition-failed',
    message: `${key} was not written: the lock ${name} is no longer held with token ${token}`,
    hint: 'Another machine may have written it since. Take the lock again and read it anew.',
  });
