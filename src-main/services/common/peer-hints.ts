import type { NodeId, SessionId } from '../../../shared/domain/ids.ts';
import type { Absence } from '../../../shared/domain/member.ts';
import type { Unavailability } from '../../../shared/domain/sharing-conditions.ts';
import type { Text } from '../../../shared/language/message.ts';
import type { MachineReport } from '../../formats/machine-report.ts';

/** What a machine reports about its replica of the log. */
export interface ReplicaStatement {
  readonly slot: number;
  readonly sync: { readonly p50Ms: number; readonly p99Ms: number } | null;
  readonly ageMs: number;
}

/** Best-effort information about other machines, for display. It comes from gossip and local observation, not from the log. */
export interface PeerHints {
  replica(node: NodeId): ReplicaStatement | null;
  roundTripMs(node: NodeId): number | null;
  lastSeen(node: NodeId): number | null;
  absenceOf(node: NodeId): Absence | null;
  load(node: NodeId): { readonly running: number } | null;
  reportOf(node: NodeId): MachineReport | null;
  isManaged(node: NodeId): boolean | undefined;
  unavailabilityOf(node: NodeId): Unavailability | null;
  leaseLeftMs(session: SessionId, ttlMs: number): number | null;
  coordinatorSince(): { readonly at: number; readonly reason: Text };
  coordinatorSilentMs(): number;
  dataAgeMs(): number;
}
