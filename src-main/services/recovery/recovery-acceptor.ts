import { fail, ok, type Failure, type Result } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { phrase } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { NodeInput } from '../../core/node/messages.ts';
import type { ReplicaPosition } from '../../core/paxos/journal-replay.ts';
import type { Logger } from '../../ports/logger.ts';
import type { KnownOrder, RecoveryOrderStore } from './recovery-order-store.ts';
import type { Replica } from '../replica/replica.ts';
import { mayPromise } from './survivors.ts';

export interface RecoveryAcceptorOptions {
  readonly self: NodeId;
  readonly orders: RecoveryOrderStore;
  readonly replica: Replica;
  readonly logger: Logger;
  readonly advance: () => ReplicaPosition;
  readonly input: (input: NodeInput) => void;
}

/**
 * Decides whether this machine promises the epoch of a recovery order. It verifies everything itself, whatever others
 * have checked.
 */
export class RecoveryAcceptor {
  readonly #options: RecoveryAcceptorOptions;

  constructor(options: RecoveryAcceptorOptions) {
    this.#options = options;
  }

  /**
   * Records an order, or new signatures on one. Fails while there is a coordinator, and as `RecoveryOrderStore.add`
   * does.
   */
  receive(value: unknown): Result<KnownOrder> {
    const { orders, replica } = this.#options;
    return replica.status().coordinator === null
      ? orders.add(value)
      : fail('precondition-failed', msg('recovery.swarmIsWorking'), msg('recovery.retryInAMinute'));
  }

  /**
   * How much longer this machine must wait before it may promise the order; null if only a second admin can end the
   * wait. Fails if waiting would not help.
   */
  async consider(value: unknown): Promise<Result<number | null>> {
    const taken = this.receive(value);
    return taken.ok ? this.#evaluate(taken.value) : taken;
  }

  /**
   * Promises the epoch of an order that is confirmed or has waited long enough. The promise is on disk before it is
   * reported.
   */
  async promise(value: unknown): Promise<Result<number | null>> {
    const taken = this.receive(value);
    if (!taken.ok) return taken;
    const waitMs = await this.#evaluate(taken.value);
    if (!waitMs.ok) return waitMs;
    if (waitMs.value !== 0) return awaitingConfirmation(waitMs.value);
    const { epoch, opener, admin } = taken.value.order;
    this.#options.logger.warn('promised a new epoch; messages of earlier epochs are now ignored', {
      epoch,
      opener,
      admin,
    });
    this.#options.input({ type: 'promise-epoch', epoch, to: opener });
    return waitMs;
  }

  async #evaluate(known: KnownOrder): Promise<Result<number | null>> {
    const { self, orders, advance } = this.#options;
    // Saved first, so that the order's waiting time counts from now even if this machine stops.
    await orders.save();
    const { order } = known;
    if (order.abandoned.includes(self)) return fail('precondition-failed', msg('recovery.machineIsOnline'));
    const { config, epochPromised, epochPromisedTo } = advance();
    if (!mayPromise({ epoch: config?.epoch ?? 0, epochPromised, epochPromisedTo }, order))
      return fail('precondition-failed', msg('recovery.epochSuperseded', { epoch: order.epoch }));
    return ok(orders.waitOf(known));
  }
}

/** The failure for an order that still waits. */
export function awaitingConfirmation(waitMs: number | null): { ok: false; failure: Failure } {
  const otherwise =
    waitMs === null ? '' : phrase`, ${msg('recovery.orWait', { hours: Math.ceil(waitMs / 3_600_000) })}`;
  return fail('precondition-failed', msg('recovery.needsSecondAdmin', { otherwise }), msg('recovery.runOnOtherAdmin'));
}
