import type { KvWatchFrame } from '../../../shared/contract/kv.ts';
import { FailureError, failureError, makeFailure } from '../../../shared/domain/failure.ts';
import { slot, type Slot } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { keyOf, revisionOf } from '../../core/kv/records.ts';
import { isInKeyRange, type KeyRange } from '../../core/kv/sorted-keys.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import { changeView, type NodeNameLookup } from './kv-view.ts';
import type { Replica } from '../replica/replica.ts';

/** The replica that a watch reads, and the lookup for the machine names in its frames. */
export interface WatchedReplica {
  readonly replica: Replica;
  readonly nameOf: NodeNameLookup;
}

const changesPerFrame = 200;
/** A watcher of a quiet range gets a progress frame after this many changes elsewhere, so that it can resume from there. */
const quietChangesMax = 1_000;
const watchersMax = 256;

/**
 * Streams the changes of key ranges. A watcher has no queue: it keeps its revision and reads on in the replicated
 * history, so neither a slow reader nor a snapshot makes it miss changes.
 */
export class KvWatches {
  #open = 0;

  /**
   * Yields frames until `signal` aborts. Throws `precondition-failed` if the wanted revisions were compacted, or
   * `limit-reached`.
   */
  async *watch(
    watched: WatchedReplica,
    range: KeyRange,
    from: Slot,
    signal: AbortSignal,
  ): AsyncGenerator<KvWatchFrame, void, void> {
    if (this.#open >= watchersMax) {
      throw failureError(
        'limit-reached',
        msg('coordination.tooManyWatches', { max: watchersMax }),
        msg('coordination.closeWatches'),
      );
    }
    this.#open += 1;
    const wake = new ChangeSignal(watched.replica, signal);
    try {
      yield* follow(watched, range, from, signal, wake);
    } finally {
      wake.stop();
      this.#open -= 1;
    }
  }
}

async function* follow(
  { replica, nameOf }: WatchedReplica,
  range: KeyRange,
  from: Slot,
  signal: AbortSignal,
  wake: ChangeSignal,
): AsyncGenerator<KvWatchFrame, void, void> {
  let next = from;
  let quiet = quietChangesMax;
  while (!signal.aborted) {
    wake.reset();
    const changes = retainedChanges(replica, next, changesPerFrame);
    const last = changes.at(-1);
    // If the watch starts at a future revision, all changes before it are skipped.
    const through = last === undefined ? slot(Math.max(next - 1, replica.status().applied)) : revisionOf(last);
    next = slot(Math.max(next, through + 1));
    const wanted = changes.filter((change) => isInKeyRange(range, keyOf(change)));
    quiet += changes.length;
    if (wanted.length > 0 || quiet >= quietChangesMax) {
      quiet = 0;
      yield { through: next - 1, changes: wanted.map((change) => changeView(nameOf, change)) };
    }
    if (changes.length === 0) await wake.whenChanged();
  }
}

/** Throws `precondition-failed` if the revisions were compacted. */
export function retainedChanges(replica: Replica, from: Slot, limit: number) {
  const { kv } = replica.state();
  const changes = kv.changesFrom(from, limit);
  if (changes === null) throw new FailureError(compacted(from, kv.oldestRevision));
  return changes;
}

/** Records that the store has changed, even while nobody is waiting. */
class ChangeSignal {
  readonly #unsubscribe: () => void;
  readonly #signal: AbortSignal;
  readonly #onAbort = (): void => this.#wake();
  #changed = false;
  #resolve: (() => void) | null = null;

  constructor(replica: Replica, signal: AbortSignal) {
    this.#signal = signal;
    this.#unsubscribe = replica.onEvent((event) => {
      if (affectsKv(event)) this.#wake();
    });
    signal.addEventListener('abort', this.#onAbort, { once: true });
  }

  reset(): void {
    this.#changed = false;
  }

  async whenChanged(): Promise<void> {
    if (!this.#changed && !this.#signal.aborted) await new Promise<void>((resolve) => (this.#resolve = resolve));
  }

  stop(): void {
    this.#unsubscribe();
    this.#signal.removeEventListener('abort', this.#onAbort);
  }

  #wake(): void {
    this.#changed = true;
    this.#resolve?.();
  }
}

const affectsKv = (event: NodeEvent): boolean =>
  event.type === 'state-replaced' ||
  (event.type === 'applied' && event.events.some((change) => change.type === 'kv-changed'));

const compacted = (wanted: Slot, oldest: Slot) =>
  makeFailure(
    'precondition-failed',
    msg('coordination.revisionCompacted', { wanted, oldest }),
    msg('coordination.readThenWatch', { oldest }),
  );
