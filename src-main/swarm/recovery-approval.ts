import type { NodeId } from '../../shared/domain/ids.ts';
import type { SignedOrder } from './recovery-order.ts';

/**
 * How long an order must be visible to everyone, so that other admins can veto it, before it is valid without a second
 * signature.
 */
export const singleAdminDelayMs = 24 * 3_600_000;

/** The admins of a swarm, as one machine knows them. */
export interface AdminSets {
  readonly now: ReadonlySet<NodeId>;
  /**
   * The admins when the swarm last committed anything. Otherwise, without a quorum, one admin could create a second
   * admin or remove all others, and approve alone.
   */
  readonly settled: ReadonlySet<NodeId>;
}

/**
 * Returns how much longer a machine that has known an order for `knownMs` must wait before promising it. 0 if two
 * admins have signed, or the only admin has. Null if an admin has objected, so that only a second signature would help.
 */
export function remainingRecoveryWaitMs(signed: SignedOrder, admins: AdminSets, knownMs: number): number | null {
  const needed = admins.settled.size > 1 ? 2 : 1;
  if (confirmingAdmins(signed, admins).size >= needed) return 0;
  if (signed.record.objections.some(({ by }) => admins.now.has(by))) return null;
  return Math.max(0, singleAdminDelayMs - knownMs);
}

/** The admins whose signatures on an order count. An objection withdraws the objector's own signature. */
export function confirmingAdmins({ order, record }: SignedOrder, { now, settled }: AdminSets): ReadonlySet<NodeId> {
  const against = new Set(record.objections.map(({ by }) => by));
  const signers = [order.admin, ...record.confirmations.map(({ by }) => by)];
  return new Set(signers.filter((by) => now.has(by) && settled.has(by) && !against.has(by)));
}

/**
 * The admins who could still add the missing signature. Empty once an admin has objected. Excludes the machines to be
 * abandoned, because their return would call for a different action.
 */
export function potentialConfirmers(signed: SignedOrder, admins: AdminSets): readonly NodeId[] {
  if (signed.record.objections.some(({ by }) => admins.now.has(by))) return [];
  const out = new Set([...confirmingAdmins(signed, admins), ...signed.order.abandoned]);
  return [...admins.settled].filter((id) => admins.now.has(id) && !out.has(id));
}
