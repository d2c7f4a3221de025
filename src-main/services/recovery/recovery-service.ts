import type { RecoveryOrderView } from '../../../shared/contract/recovery.ts';
import { ownerOf, type NodeId } from '../../../shared/domain/ids.ts';
import type { SkeinServices } from '../../api/services.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { aloneAfterMs } from '../../swarm/recovery-rule.ts';
import { nodeRef } from '../common/names.ts';
import type { PeerNetwork } from '../common/peer-network.ts';
import { wordsOf } from '../log/command-words.ts';
import { adminsView, recoveriesView, recoveryView } from './recovery-view.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import type { Recovery } from './recovery.ts';

/** What a person must know before a quorum is forced; one sentence, shown wherever it is asked for. */
const warning =
  'If those machines are still running somewhere, the same job may run twice, and what they agree on is set aside.';

type RecoveryMethods = Pick<SkeinServices['swarm'], 'recoverPlan' | 'recover' | 'recoverObject' | 'recoverReview'>;

export interface RecoveryDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly network: Pick<PeerNetwork, 'peers'>;
  readonly activity: { note(kind: 'config', text: string): void };
  readonly recovery: Recovery;
}

/** A forced new quorum as callers see it. */
export function createRecoveryService(holder: PeerHolder<RecoveryDependencies>): RecoveryMethods {
  return {
    recoverPlan: async () => {
      const peer = requirePeer(holder);
      const { survivors, abandon, renewed, epoch, obstacle } = await peer.recovery.plan();
      return {
        obstacle: obstacle === null ? null : [obstacle.message, obstacle.hint ?? ''].join(' ').trim(),
        warning,
        epoch,
        abandon: abandon.map((node) => nodeRef(peer.membership, node)),
        renewed: renewed.map((node) => nodeRef(peer.membership, node)),
        survivors: survivors.map((survivor) => ({
          node: nodeRef(peer.membership, survivor.node),
          epoch: survivor.epoch,
          config: survivor.config,
          committed: survivor.committed,
          votedThrough: survivor.votedThrough,
        })),
        ...secondWord(peer, abandon),
        orders: recoveriesView(peer),
      };
    },
    recover: async ({ abandon }) => {
      const peer = requirePeer(holder);
      const { config, order } = await peer.recovery.recover(abandon);
      const shown = recoveryView(peer, order);
      if (config === null) return { opened: null, order: shown };
      const names = shown.abandon.map(({ name }) => name).join(', ');
      const without = names === '' ? '' : ` without ${names}`;
      peer.activity.note('config', `A new quorum was forced${without}: epoch ${config.epoch} has begun.`);
      const voters = config.voters.map(({ node }) => nodeRef(peer.membership, node));
      return { opened: { epoch: config.epoch, from: config.firstSlot, voters }, order: shown };
    },
    recoverObject: async () => ({ objected: await requirePeer(holder).recovery.object() }),
    recoverReview: async ({ done }) => {
      const peer = requirePeer(holder);
      const items = peer.recovery.review().map(({ epoch, request: { at, request } }) => ({
        epoch,
        by: nodeRef(peer.membership, ownerOf(request.client)),
        at,
        what: `${request.command.type.replaceAll('-', ' ')}: ${wordsOf(request.command, peer.membership)}`,
      }));
      if (done) peer.recovery.reviewed();
      return { items };
    },
  };
}

/** Whose signature beside this machine's an order would need, or how much time instead. */
function secondWord(
  peer: RecoveryDependencies,
  abandon: readonly NodeId[],
): { otherAdmins: RecoveryOrderView['couldConfirm']; aloneAfterMs: number } {
  const { now, settled } = peer.recovery.admins;
  const others = [...settled].filter((id) => now.has(id) && id !== peer.self && !abandon.includes(id));
  return { otherAdmins: adminsView(peer, others), aloneAfterMs: settled.size > 1 ? aloneAfterMs : 0 };
}
