import type { VersionSkew } from '../../../shared/contract/peers.ts';
import { fail, type Failure } from '../../../shared/domain/failure.ts';
import { supportedLevel } from '../../core/levels/feature-levels.ts';
import { membersBelow, type OutdatedVersion } from '../../core/node/level-gate.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { levelViewOf } from '../common/feature-level-view.ts';
import { nodeRef } from '../common/name-resolution.ts';
import { version } from '../common/version.ts';
import type { Replica } from '../replica/replica.ts';

/** Explains that this machine's version is too old for the swarm, and what to do about it. */
export function outdatedFailure({ level, supports }: OutdatedVersion): Failure {
  const reached = level === null ? 'a feature level that it cannot read' : `feature level ${level}`;
  return fail(
    'unsupported-version',
    `This machine runs Skein ${version}, which supports feature levels up to ${supports}; the swarm has moved to ${reached}.`,
    'Update Skein on this machine. Its data is kept, and it resumes where it stopped.',
  ).failure;
}

/** Formats `outdatedFailure` as a few sentences for the overview. */
export function outdatedNotice(outdated: OutdatedVersion): string {
  const { message, hint } = outdatedFailure(outdated);
  return `${message} It is not participating now. ${hint ?? ''}`;
}

/** Describes which machines must be updated before the newest feature level can be used; null if none is held back. */
export function versionsView(peer: {
  readonly membership: MembershipSet;
  readonly replica: Replica;
}): VersionSkew | null {
  const { level } = peer.replica.state().levels;
  if (level >= supportedLevel || peer.replica.status().config === null) return null;
  const outdatedMembers = membersBelow(supportedLevel, levelViewOf(peer));
  const waitsFor = outdatedMembers.map((node) => nodeRef(peer.membership, node).name);
  return { level, supports: supportedLevel, waitsFor, words: formatVersionStatus(waitsFor, level) };
}

function formatVersionStatus(waitsFor: readonly string[], level: number): string {
  const used = `The swarm uses feature level ${level} of ${supportedLevel}`;
  if (waitsFor.length === 0) return `${used} and is about to upgrade.`;
  return `${used}: the newest features are unavailable until Skein is updated on ${waitsFor.join(', ')}.`;
}
