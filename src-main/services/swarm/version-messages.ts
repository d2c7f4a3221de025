import type { VersionSkew } from '../../../shared/contract/peers.ts';
import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { sentences, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { baseLevel, supportedLevel } from '../../core/levels/feature-levels.ts';
import { membersBelow } from '../../core/node/level-gate.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { levelViewOf } from '../common/feature-level-view.ts';
import { nodeRef } from '../common/name-resolution.ts';
import { version } from '../../../shared/domain/version.ts';
import type { Replica } from '../replica/replica.ts';

/** Explains that this machine's version is too old for the swarm, and what to do about it. */
export const outdatedFailure: Failure = makeFailure(
  'unsupported-version',
  msg('swarm.tooOld', { version }),
  msg('swarm.updateThisMachine'),
);

/** The same for the overview. */
export const outdatedNotice = sentences(outdatedFailure.message, msg('swarm.notParticipating'), outdatedFailure.hint);

/** Describes which machines must be updated before the newest feature level can be used; null if none is held back. */
export function versionsView(peer: {
  readonly membership: MembershipSet;
  readonly replica: Replica;
}): Unrendered<VersionSkew> | null {
  const { levels } = peer.replica.state();
  const { level } = levels;
  if (level >= supportedLevel || peer.replica.status().config === null) return null;
  const outdatedMembers = membersBelow(supportedLevel, levelViewOf(peer));
  const namesOf = (nodes: readonly NodeId[]): string[] => nodes.map((node) => nodeRef(peer.membership, node).name);
  const waitsFor = namesOf(outdatedMembers);
  const tooOld = outdatedMembers.filter((node) => (levels.versionOf(node)?.supports ?? baseLevel) < baseLevel);
  const words =
    waitsFor.length === 0
      ? msg('swarm.aboutToUpgrade')
      : sentences(
          tooOld.length === 0 ? '' : msg('swarm.olderThanBase', { machines: namesOf(tooOld).join(', ') }),
          levels.isBelowBase && tooOld.length > 0
            ? msg('swarm.baseBlocked', { machines: waitsFor.join(', ') })
            : msg('swarm.upgradeBlocked', { machines: waitsFor.join(', ') }),
          msg('feature.updateOrRemove'),
        );
  return { level, supports: supportedLevel, waitsFor, words };
}
