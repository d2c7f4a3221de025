import type { NodeId } from '../../../shared/domain/ids.ts';
import { joined, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Lock } from '../../core/locks/records.ts';
import { quorumOf, findVoter } from '../../core/paxos/voters.ts';
import type { SwarmStateView } from '../../core/state-machine/state.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { PeerNetwork } from '../common/peer-network.ts';
import type { Replica } from '../replica/replica.ts';

const locksNamedMax = 3;

export interface OutageEffectsDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly network: Pick<PeerNetwork, 'peers'>;
  readonly replica: Replica;
}

/** Describes for the user what would stop, and what would change, while `node` is disconnected. */
export function previewDrillEffects(
  peer: OutageEffectsDependencies,
  node: NodeId,
): { readonly stops: Text | null; readonly effects: readonly Text[] } {
  const state = peer.replica.state();
  const session = state.sessions.ofNode(node);
  const tasks = state.tasks.runningOn(node).length;
  const locks = locksHeldBy(state, node, { keeps: false });
  const kept = locksHeldBy(state, node, { keeps: true });
  const ttlMs = session?.ttlMs ?? 0;
  const delayMs = Math.max(0, ...locks.flatMap(({ holders }) => holders.map((holder) => holder.delayMs)));
  const stops = describeQuorumLoss(peer, node);
  // Without a majority, the node's locks cannot pass to others.
  const ifQuorum = (sentence: Text): readonly Text[] => (stops === null ? [sentence] : []);
  const effects = [
    stops === null && peer.replica.status().coordinator === node
      ? [msg('drill.coordinatorFailsOver', { name: nodeRef(peer.membership, node).name })]
      : [],
    tasks === 0
      ? []
      : [msg('drill.runningTasks', { tasks }), msg('drill.tasksContinue', { seconds: seconds(1.5 * ttlMs) })],
    locks.length === 0
      ? []
      : [
          msg('drill.heldLocks', { locks: namesOf(locks) }),
          ...ifQuorum(msg('drill.locksExpire', { seconds: seconds(ttlMs + delayMs) })),
        ],
    kept.length === 0 ? [] : [msg('drill.keptLocks', { locks: namesOf(kept) })],
  ];
  return { stops, effects: effects.flatMap((sentences) => (sentences.length === 0 ? [] : joined(sentences, ' '))) };
}

/** `keeps` selects the locks that outlive the machine's session, or the others. */
export const locksHeldBy = (
  { locks }: Pick<SwarmStateView, 'locks'>,
  node: NodeId,
  { keeps }: { readonly keeps: boolean },
): readonly Lock[] =>
  locks.list().filter(({ holders }) => holders.some((holder) => holder.node === node && holder.keeps === keeps));

const namesOf = (locks: readonly Lock[]): string =>
  locks
    .slice(0, locksNamedMax)
    .map(({ name }) => `“${name}”`)
    .join(', ');

const seconds = (ms: number): number => Math.round(ms / 1_000);

function describeQuorumLoss({ self, network, replica }: OutageEffectsDependencies, node: NodeId): Text | null {
  const { config } = replica.status();
  if (config === null || findVoter(config, node) === undefined) return null;
  const online = new Set([self, ...network.peers().flatMap(({ id, connected }) => (connected ? [id] : []))]);
  const remaining = config.voters.filter((voter) => voter.node !== node && online.has(voter.node)).length;
  if (remaining >= quorumOf(config)) return null;
  return msg('drill.losesMajority', { effect: msg('node.onlyJobsContinue') });
}
