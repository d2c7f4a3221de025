import type { ConsensusView } from '../../../../shared/contract/consensus.ts';
import type { RecoveryOrderView } from '../../../../shared/contract/recovery.ts';
import { setLongTimeout } from '../../../../shared/domain/long-timer.ts';
import type { CliContext } from '../cli-context.ts';
import { formatTimeSpan } from '../terminal/format.ts';

export interface OpenedEpoch {
  readonly epoch: number;
  readonly from: number;
  readonly voters: readonly { readonly id: string; readonly name: string }[];
}

/** The result of waiting for a forced new quorum. */
export type RecoveryWaitResult =
  | { readonly type: 'opened'; readonly opened: OpenedEpoch }
  /** A majority is back, or the order was withdrawn or objected to. */
  | { readonly type: 'over'; readonly why: string }
  | { readonly type: 'timed-out' }
  | { readonly type: 'interrupted' };

const namesOf = (admins: RecoveryOrderView['couldConfirm'], reachable: boolean): string =>
  admins
    .filter((admin) => admin.reachable === reachable)
    .map(({ node }) => node.name)
    .join(' or ');

/** Describes what a pending recovery order still needs and what the user can do about it. */
export function describePendingRecovery({ couldConfirm, objectedBy, waitMs }: RecoveryOrderView): string[] {
  if (waitMs === 0) return ['It can be carried out now.'];
  const objectors = objectedBy.map(({ name }) => name).join(' and ');
  if (waitMs === null)
    return [`${objectors} objected, so the recovery is blocked. A new quorum now needs a new request.`];
  const here = namesOf(couldConfirm, true);
  const away = namesOf(couldConfirm, false);
  const second =
    here !== ''
      ? `A second admin must confirm it. Next: run “skein recover” on ${here}, or open the Consensus screen there.`
      : away !== ''
        ? `A second admin must confirm it. ${away} could, but is offline: turn it on if you can.`
        : 'No second admin is left who could confirm it.';
  return [second, `Without one it can be carried out in ${formatTimeSpan(waitMs)}: run the same command again then.`];
}

/**
 * Watches a recovery order until its epoch starts, the order becomes void or the timeout expires. Reports changes in
 * who can confirm it.
 */
export async function waitForEpoch(
  context: CliContext,
  order: RecoveryOrderView,
  timeoutMs: number,
): Promise<RecoveryWaitResult> {
  const { client } = await context.node();
  const stop = new AbortController();
  const cancelTimeout = setLongTimeout(() => stop.abort('timed-out'), timeoutMs);
  const unhook = context.world.onInterrupt(() => stop.abort('interrupted'));
  let [lastMessage] = describePendingRecovery(order);
  try {
    for await (const { view } of await client.consensus.watch(undefined, { signal: stop.signal })) {
      const result = resultOf(view, order);
      if (result !== null) return result;
      const [next] = view.recoveries.filter((one) => isSameOrder(one, order)).flatMap(describePendingRecovery);
      if (next !== undefined && next !== lastMessage) context.note(next);
      lastMessage = next;
    }
    return { type: 'over', why: 'The node on this machine has stopped.' };
  } catch (error) {
    if (!stop.signal.aborted) throw error;
    return { type: stop.signal.reason === 'timed-out' ? 'timed-out' : 'interrupted' };
  } finally {
    cancelTimeout();
    unhook();
    stop.abort();
  }
}

function resultOf(
  { coordinator, config, replicas, recoveries }: ConsensusView,
  order: RecoveryOrderView,
): RecoveryWaitResult | null {
  if (coordinator !== null && config !== null) {
    if (config.epoch < order.epoch) return { type: 'over', why: 'The swarm works again, without a new quorum.' };
    const voters = replicas.filter(({ voter }) => voter).map(({ node }) => node);
    return { type: 'opened', opened: { epoch: config.epoch, from: config.firstSlot, voters } };
  }
  const present = recoveries.find((one) => isSameOrder(one, order));
  if (present === undefined) return { type: 'over', why: 'The request was withdrawn or replaced by another one.' };
  const [objector] = present.objectedBy;
  return objector === undefined ? null : { type: 'over', why: `${objector.name} objected.` };
}

const isSameOrder = (one: RecoveryOrderView, other: RecoveryOrderView): boolean =>
  one.by.id === other.by.id && one.epoch === other.epoch;
