import { byteAmount } from '../../../shared/domain/byte-sizes.ts';
import { failureError } from '../../../shared/domain/failure.ts';
import { joined, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Clock } from '../../ports/clock.ts';
import { pause } from '../common/backoff.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { Copy } from '../files/copies/copy-store.ts';
import { taskOf } from '../../formats/kept-set.ts';
import type { Replicator } from '../files/copies/replicator.ts';
import type { ResultForwarder } from '../files/copies/result-forwarder.ts';
import { handoverStatus, holderStatus, type HandoverDependencies } from './views/handover-status.ts';

const pollMs = 100;
const hurryIntervalMs = 1_000;
const listedSetsMax = 5;

export interface HandoverParts extends HandoverDependencies {
  readonly replicator: Replicator;
  readonly resultForwarder: ResultForwarder;
}

/**
 * Puts first all copies that let this machine be turned off, and waits for them. Returns a sentence for everything that
 * still needs it.
 */
export async function handOverCopies(peer: HandoverParts, clock: Clock, signal: AbortSignal): Promise<Text[]> {
  const stranded = await passOn(peer, clock, signal);
  return [
    ...dependentJobs(peer).map(({ job, words }) => msg('status.aboutJob', { job, words })),
    ...describeOnlyCopies(peer, stranded),
  ];
}

/** Passes on everything that this machine keeps for others. Without `force`, throws `precondition-failed` if something would be lost. */
export async function handOverForGood(
  peer: HandoverParts,
  clock: Clock,
  signal: AbortSignal,
  force: boolean,
): Promise<void> {
  peer.replicator.isLeaving = true;
  try {
    await peer.resultForwarder.stopDeferring(() => true);
    const lost = describeOnlyCopies(peer, await passOn(peer, clock, signal));
    if (signal.aborted) throw failureError('cancelled', msg('files.fetchCancelled'));
    if (lost.length > 0 && !force)
      throw failureError('precondition-failed', joined(lost, '\n'), msg('swarm.leaveLaterOrForce'));
  } catch (error) {
    peer.replicator.isLeaving = false;
    throw error;
  }
}

async function passOn(peer: HandoverParts, clock: Clock, signal: AbortSignal): Promise<readonly Copy[]> {
  const { replicator, resultForwarder } = peer;
  let hurriedAt = -Infinity;
  const hurryWhile = async (isPending: () => boolean): Promise<void> => {
    do {
      if (clock.now() - hurriedAt < hurryIntervalMs || dependentJobs(peer).length === 0) continue;
      hurriedAt = clock.now();
      replicator.hurry();
      peer.copyDelays.endAll();
    } while (isPending() && (await pause(clock, pollMs, signal)));
  };
  const passSets = () => resultForwarder.flush().then(() => replicator.handOver(signal));
  const inputs = hurryWhile(() => dependentJobs(peer).some(({ state }) => state === 'copying'));
  await Promise.all([inputs, passSets()]);
  // Running tasks may have left more in the meantime.
  return passSets();
}

/** The jobs that would wait for this machine. Its own are abandoned if it leaves the swarm. */
function dependentJobs(peer: HandoverParts) {
  return [...peer.replica.state().tasks.records()].flatMap((job) => {
    const status = holderStatus(peer, job) ?? (peer.replicator.isLeaving ? undefined : handoverStatus(peer, job));
    return status === undefined || status.state === 'done' ? [] : { job: job.id, ...status };
  });
}

function describeOnlyCopies({ membership, replicator }: HandoverParts, copies: readonly Copy[]): Text[] {
  const groups = Map.groupBy(copies, ({ set }) => (set.kind === 'message' ? '' : `${set.kind} ${taskOf(set).job}`));
  const sentences = [...groups.values()].map((group) => {
    const size = byteAmount(group.reduce((sum, { claim }) => sum + claim.bytes, 0));
    const set = group[0]?.set;
    if (set === undefined || set.kind === 'message') return msg('status.onlyCopyOfMessages', { size });
    const submitter = set.kind === 'results' ? set.submitter : replicator.rules.jobOf(set)?.submitter;
    const about = { size, job: taskOf(set).job, name: submitter ? nodeRef(membership, submitter).name : '' };
    return set.kind === 'checkpoint'
      ? msg('status.onlyCopyOfCheckpoint', about)
      : msg('status.onlyCopyOfResults', about);
  });
  const more = sentences.splice(listedSetsMax).length;
  return more === 0 ? sentences : [...sentences, msg('node.andMore', { count: more })];
}
