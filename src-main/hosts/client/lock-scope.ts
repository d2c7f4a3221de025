import { AsyncLocalStorage } from 'node:async_hooks';
import { isFenced, withFences } from '../../../shared/contract/writes.ts';
import { fencesIn } from '../../../shared/domain/fence.ts';

/** One for all clients of the process, since work under a lock may connect anew. */
const enclosing = new AsyncLocalStorage<readonly LockScope[]>();

const activeScopes = (): readonly LockScope[] => enclosing.getStore()?.filter(({ fences }) => fences.length > 0) ?? [];

/** The work under one lock, with all that it starts. Its writes carry the lock. */
export class LockScope {
  fences: readonly string[];
  readonly writes = new Set<Promise<unknown>>();

  constructor(fences: readonly string[]) {
    this.fences = fences;
  }

  run<Result>(work: () => Result): Result {
    return enclosing.run([...activeScopes(), this], work);
  }

  /**
   * Call before an orderly release. Later writes, as from a timer, no longer carry the lock. Resolves when those that
   * nobody has awaited are through, which the release could otherwise overtake.
   */
  async close(): Promise<void> {
    this.fences = [];
    await Promise.allSettled(this.writes);
  }
}

/** Sends a call with the fences of the locks that enclose it, in this process or around it. */
export function sendFenced<Answer>(
  path: readonly string[],
  input: unknown,
  send: (input: unknown) => Promise<Answer>,
): Promise<Answer> {
  const scopes = activeScopes();
  const fenced = withFences(path, input, [...fencesIn(process.env), ...scopes.flatMap(({ fences }) => fences)]);
  const answer = send(fenced);
  if (scopes.length === 0 || !isFenced(path)) return answer;
  for (const { writes } of scopes) writes.add(answer);
  return answer.finally(() => scopes.forEach(({ writes }) => writes.delete(answer)));
}
