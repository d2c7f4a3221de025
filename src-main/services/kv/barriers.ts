import type { BarrierState } from '../../../shared/contract/barrier.ts';
import { isOutage, toFailure, failureError } from '../../../shared/domain/failure.ts';
import { kvKey, nodeId, slot, type NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import { revisionOf } from '../../core/kv/records.ts';
import { prefixRange } from '../../core/kv/sorted-keys.ts';
import type { Clock } from '../../ports/clock.ts';
import { pause } from '../common/backoff.ts';
import { nodeRef } from '../common/name-resolution.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { readBarrier } from '../replica/read-barrier.ts';
import { afterChange, barrierKeys, nextWrite, type Participant } from './barrier-rules.ts';
import type { KvDependencies } from './kv-service.ts';
import { changeView } from './kv-view.ts';
import { retainedChanges } from './kv-watch.ts';

const retryMs = 500;
/** A participant that has not returned this long after its machine did has been interrupted meanwhile. */
const returnMs = 20_000;

interface BarrierOptions {
  readonly holder: PeerHolder<KvDependencies>;
  readonly kv: Pick<SkeinServices['kv'], 'transact' | 'watch'>;
  readonly clock: Clock;
  /** Once this has aborted, a call that ends does not mean that its participant has left. */
  readonly stopping: AbortSignal;
}

interface OpenCall extends Participant {
  readonly signal: AbortSignal;
  readonly left: PromiseWithResolvers<void>;
}

/** The node acts for each participant, so that it can also leave for one that was killed. */
export function createBarriers(options: BarrierOptions): SkeinServices['locks']['barrier'] {
  const calls = new Set<OpenCall>();
  return async function* ({ state, isDone, ...self }, { signal }) {
    const participation = new Participation(options, self, state ?? (await currentState(options, self, signal)));
    // A caller that tries again after a timeout must not meet itself.
    const earlier = [...calls].filter(
      (call) => call.name === self.name && (call.signal.aborted || call.participant === self.participant),
    );
    const call = { ...self, signal, left: Promise.withResolvers<void>() };
    calls.add(call);
    try {
      await Promise.all(earlier.map(({ left }) => left.promise));
      // From here on, the caller can resume.
      if (state === undefined) yield participation.state;
      while (await participation.act(isDone, signal)) {
        yield participation.state;
        await participation.nextChange(signal);
      }
    } finally {
      // If that fails, the machine has left the swarm or was away for long, and its keys have ended with its session.
      const left = participation.act(true, options.stopping).catch(() => false);
      void left.then(() => {
        calls.delete(call);
        call.left.resolve();
      });
    }
  };
}

async function currentState({ holder }: BarrierOptions, self: Participant, signal: AbortSignal): Promise<BarrierState> {
  const peer = requirePeer(holder);
  await readBarrier(peer, signal);
  const { kv } = peer.replica.state();
  const keys = barrierKeys(self);
  const arrived = kv.count(prefixRange(keys.inside));
  const openedAt = kv.get(kvKey(keys.open))?.revision ?? 0;
  const [first] = openedAt === 0 ? kv.list(prefixRange(keys.inside), 1) : [];
  if (first?.value && first.value !== String(self.parties))
    throw failureError(
      'precondition-failed',
      msg('coordination.otherParties', { name: self.name, parties: first.value }),
    );
  const state = { through: peer.replica.status().applied, arrived, openedAt, away: [] };
  return kv.get(kvKey(`${keys.inside}${self.participant}`)) === null
    ? { ...state, place: 'outside', round: 0, unfinished: 0 }
    : { ...state, place: 'inside', round: openedAt, unfinished: arrived };
}

class Participation {
  state: BarrierState;
  readonly #options: BarrierOptions;
  readonly #self: Participant;
  #machinesBackAt: number | null = null;

  constructor(options: BarrierOptions, self: Participant, state: BarrierState) {
    this.#options = options;
    this.#self = self;
    this.state = state;
  }

  /** Catches up and writes what is due, however long a majority is missing. Returns false if `signal` aborts first. */
  async act(isLeaving: boolean, signal: AbortSignal): Promise<boolean> {
    const { kv, clock, stopping } = this.#options;
    while (!signal.aborted && !stopping.aborted) {
      try {
        await this.#catchUp(signal);
        const write = nextWrite(this.#self, this.state, isLeaving);
        if (write === null) return true;
        // Not the caller's signal: leaving must not overtake a write that is on its way.
        await kv.transact(write, { signal: stopping });
      } catch (error) {
        const { code } = toFailure(error);
        // `not-found` means that the session has just ended.
        if (!isOutage(code) && code !== 'not-found') throw error;
        await pause(clock, retryMs, signal);
      }
    }
    return false;
  }

  /** Also returns after many changes of other keys, so that the caller's state stays within the retained history. */
  async nextChange(signal: AbortSignal): Promise<void> {
    const { place, away, unfinished } = this.state;
    if (place === 'finished' && unfinished > 0 && unfinished === away.length) return this.#awaitReturn(signal);
    this.#machinesBackAt = null;
    const range = { prefix: barrierKeys(this.#self).all, fromRevision: this.state.through + 1 };
    let frames = 0;
    for await (const { changes } of this.#options.kv.watch(range, { signal }))
      if (changes.length > 0 || ++frames > 1) return;
  }

  async #awaitReturn(signal: AbortSignal): Promise<void> {
    const { holder, clock } = this.#options;
    const { replica, membership } = requirePeer(holder);
    const isAway = (node: NodeId): boolean =>
      membership.isMember(node) && replica.state().sessions.ofNode(node) === null;
    this.#machinesBackAt = this.state.away.map(nodeId).some(isAway) ? null : (this.#machinesBackAt ?? clock.now());
    if (clock.now() - (this.#machinesBackAt ?? Infinity) < returnMs) await pause(clock, retryMs, signal);
    else this.state = { ...this.state, unfinished: 0, away: [] };
  }

  async #catchUp(signal: AbortSignal): Promise<void> {
    const peer = requirePeer(this.#options.holder);
    await readBarrier(peer, signal);
    for (const change of retainedChanges(peer.replica, slot(this.state.through + 1), Infinity)) {
      const view = changeView((node) => nodeRef(peer.membership, node), change);
      this.state = { ...afterChange(this.#self, this.state, view), through: revisionOf(change) };
    }
  }
}
