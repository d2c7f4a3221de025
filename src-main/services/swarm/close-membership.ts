import type { Result } from '../../../shared/domain/failure.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { SwarmHome } from '../common/home-paths.ts';
import { detachPlans } from '../plans/detach-plans.ts';
import type { DepartureCleanup } from './departure-cleanup.ts';
import type { MachineNameOptions } from './machine-name.ts';
import { archiveMembership } from './membership-archive.ts';

export interface CloseMembershipOptions<Peer> extends Pick<MachineNameOptions, 'chosenName' | 'changes'> {
  readonly home: SwarmHome;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly cleanup: DepartureCleanup;
  openMembership(folder: string): Promise<Result<MembershipSet | null>>;
  /** Saves the files that would otherwise be lost with the membership. `peer` has stopped, and is null if none ran. */
  saveUndelivered(membership: MembershipSet, peer: Peer | null): Promise<void>;
  /** See `PolicyFile.bindTo`. */
  bindPermissions(swarm: string | null, wasMember?: boolean): Promise<void>;
  /** Called when the files of a past membership have been moved aside. */
  onArchived(): Promise<void>;
}

interface EndedMembership<Peer> {
  /** The peer, which has stopped. Null if none ran. */
  readonly peer: Peer | null;
  /** The jobs that had not finished when the peer stopped. Null if none ran. */
  readonly unfinished: readonly number[] | null;
  /** See `archiveMembership`. */
  readonly withKey: boolean;
  readonly pausePlans: boolean;
}

/** Puts away what belonged to this machine's swarm, and deletes the other members' part of it. */
export async function closeMembership<Peer extends { readonly membership: MembershipSet }>(
  options: CloseMembershipOptions<Peer>,
  { peer, unfinished, withKey, pausePlans }: EndedMembership<Peer>,
): Promise<void> {
  const { home, clock, logger, cleanup } = options;
  const membership = peer?.membership ?? (await storedMembership(options));
  const at = membership === null ? (cleanup.begunAt ?? clock.wall()) : clock.wall();
  if (membership !== null) {
    // The name in the swarm that ends is newer.
    await options.chosenName.remove();
    await options.saveUndelivered(membership, peer);
    await cleanup.begin(membership, at);
  }
  await archiveMembership(home, at, { withKey });
  await detachPlans(home.plans, { pause: pausePlans, unfinished, logger });
  await options.bindPermissions(null);
  await options.onArchived();
  await cleanup.finish();
  options.changes.changed();
}

async function storedMembership<Peer>(options: CloseMembershipOptions<Peer>): Promise<MembershipSet | null> {
  const opened = await options.openMembership(options.home.root);
  return opened.ok ? opened.value : null;
}
