import type { ConsensusView } from '../../../shared/contract/consensus.ts';
import type { RecoveryOrderView } from '../../../shared/contract/recovery.ts';
import { setLongTimeout } from '../../../shared/domain/long-timer.ts';
import type { CliContext } from './cli-context.ts';
import { spanWords } from './words.ts';

export interface Opened {
  readonly epoch: number;
  readonly from: number;
  readonly voters: readonly { readonly id: string; readonly name: string }[];
}

/** How the waiting for a forced new quorum ended. */
export type Ending =
  | { readonly type: 'opened'; readonly opened: Opened }
  /** A majority is back, or somebody took it back or objected. */
  | { readonly type: 'over'; readonly why: string }
  | { readonly type: 'timed-out' }
  | { readonly type: 'interrupted' };

const namesOf = (admins: RecoveryOrderView['couldConfirm'], reachable: boolean): string =>
  admins
    .filter((admin) => admin.reachable === reachable)
    .map(({ node }) => node.name)
    .join(' or ');

/** What a new quorum that was asked for lacks, and what to do about it. */
export function lackLines({ couldConfirm, objectedBy, waitMs }: RecoveryOrderView): string[] {
  if (waitMs === 0) return ['It can be carried out now.'];
  const objectors = objectedBy.map(({ name }) => name).join(' and ');
  if (waitMs === null) return [`${objectors} objected: it will not happen. Whoever still wants it asks anew.`];
  const here = namesOf(couldConfirm, true);
  const away = namesOf(couldConfirm, false);
  const second =
    here !== ''
      ? `A second admin must confirm it. Next: run “skein recover” on ${here}, or open the Consensus screen there.`
      : away !== ''
        ? `A second admin must confirm it. ${away} could, and cannot be reached now: wake it if you can.`
        : 'No second admin is left who could confirm it.';
  return [second, `Without one it can be carried out in ${spanWords(waitMs)}: run the same command again then.`];
}

/** Follows an order until its epoch begins, it is over, or the time is; says who could confirm it when that changes. */
export async function waitForEpoch(context: CliContext, order: RecoveryOrderView, timeoutMs: number): Promise<Ending> {
  const { client } = await context.node();
  const leaving = new AbortController();
  const cancelTimeout = setLongTimeout(() => leaving.abort('timed-out'), timeoutMs);
  const unhook = context.world.onInterrupt(() => leaving.abort('interrupted'));
  let [said] = lackLines(order);
  try {
    for await (const { view } of await client.consensus.watch(undefined, { signal: leaving.signal })) {
      const ending = endingOf(view, order);
      if (ending !== null) return ending;
      const [next] = view.recoveries.filter((one) => isSame(one, order)).flatMap(lackLines);
      if (next !== undefined && next !== said) context.note(next);
      said = next;
    }
    return { type: 'over', why: 'The node on this machine has stopped.' };
  } catch (error) {
    if (!leaving.signal.aborted) throw error;
    return { type: leaving.signal.reason === 'timed-out' ? 'timed-out' : 'interrupted' };
  } finally {
    cancelTimeout();
    unhook();
    leaving.abort();
  }
}

function endingOf(
  { coordinator, config, replicas, recoveries }: ConsensusView,
  order: RecoveryOrderView,
): Ending | null {
  if (coordinator !== null && config !== null) {
    if (config.epoch < order.epoch) return { type: 'over', why: 'The swarm works again, without a new quorum.' };
    const voters = replicas.filter(({ voter }) => voter).map(({ node }) => node);
    return { type: 'opened', opened: { epoch: config.epoch, from: config.firstSlot, voters } };
  }
  const present = recoveries.find((one) => isSame(one, order));
  if (present === undefined) return { type: 'over', why: 'It was taken back, or replaced by another one.' };
  const [objector] = present.objectedBy;
  return objector === undefined ? null : { type: 'over', why: `${objector.name} objected.` };
}

const isSame = (one: RecoveryOrderView, other: RecoveryOrderView): boolean =>
  one.by.id === other.by.id && one.epoch === other.epoch;
