import { existsSync } from 'node:fs';
import { isFenced } from '../../../shared/contract/writes.ts';
import { FailureError, usageError } from '../../../shared/domain/failure.ts';
import type { Fence } from '../../../shared/domain/fence.ts';
import { fencingToken, lockName, ownerOf, type SessionId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Call, SkeinServices } from '../../api/service-interfaces.ts';
import { lockLost } from '../../core/state-machine/fences.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { readBarrier } from '../replica/read-barrier.ts';
import type { Replica } from '../replica/replica.ts';
import type { SessionManager } from '../replica/session-manager.ts';
import type { ExclusiveLocks } from './exclusive-locks.ts';
import { waitForLockInLog } from './wait-for-lock-in-log.ts';

export interface FenceDependencies {
  readonly membership: Pick<MembershipSet, 'isMember'>;
  readonly replica: Replica;
  readonly sessionManager: Pick<SessionManager, 'held' | 'trustLeftMs'>;
  readonly exclusiveLocks: Pick<ExclusiveLocks, 'caughtUp'>;
}

type Write = (input: { readonly fences?: readonly string[] | undefined }, call: Call) => Promise<unknown>;
type Areas = Record<string, Readonly<Record<string, Write>>>;

/**
 * Refuses each write whose lock has been lost. The others get their fences in `call`, so that a write that goes through the log
 * can have them checked again there.
 */
export function withFencedWrites(services: SkeinServices, holder: PeerHolder<FenceDependencies>): SkeinServices {
  const fenced =
    (write: Write): Write =>
    async ({ fences, ...input }, call) =>
      write(
        input,
        fences === undefined ? call : { ...call, fences: await checkFences(requirePeer(holder), fences, call.signal) },
      );
  const areas = { ...services } as unknown as Areas;
  for (const [area, methods] of Object.entries(areas)) {
    const writes = Object.entries(methods).filter(([name]) => isFenced([area, name]));
    areas[area] = { ...methods, ...Object.fromEntries(writes.map(([name, write]) => [name, fenced(write)])) };
  }
  return areas as unknown as SkeinServices;
}

async function checkFences(peer: FenceDependencies, texts: readonly string[], signal: AbortSignal): Promise<Fence[]> {
  const { replica, sessionManager, membership } = peer;
  // A program may use several swarms, and a lock encloses only the writes to its own.
  const fences = texts.flatMap(parseFence).filter(({ session }) => membership.isMember(ownerOf(session)));
  const isInLog = (fence: Fence): boolean => replica.state().locks.holds(fence);
  const isLeased = ({ session }: Fence): boolean => session === sessionManager.held && sessionManager.trustLeftMs() > 0;
  await peer.exclusiveLocks.caughtUp(signal);
  if (fences.every((fence) => isLeased(fence) && isInLog(fence))) return fences;

  // After a sleep, this machine's copy of the log still shows the lock as held.
  await readBarrier(peer, signal);
  for (const fence of fences) {
    await waitForLockInLog(replica, fence);
    if (!isInLog(fence)) throw new FailureError(lockLost(fence));
  }
  return fences;
}

/** The inverse of `formatFence`. Returns nothing for a fence whose marker is gone. */
function parseFence(text: string): Fence[] {
  const { lock, token = '', session, marker } = Object.fromEntries(new URLSearchParams(text));
  if (lock === undefined || session?.includes('#') !== true || !/^\d{1,15}$/.test(token))
    throw usageError(msg('coordination.badFence', { fence: text.slice(0, 100) }), msg('coordination.passFencesOn'));
  if (marker !== undefined && !existsSync(marker)) return [];
  return [{ name: lockName(lock), token: fencingToken(Number(token)), session: session as SessionId }];
}
