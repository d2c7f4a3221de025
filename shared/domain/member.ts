import type { NodeId, SwarmId, WallTime } from './ids.ts';

export const roles = ['observer', 'submitter', 'worker', 'admin'] as const;
export type Role = (typeof roles)[number];

/** Only workers and admins run other members' tasks. */
export const runsTasks = (role: Role | undefined): boolean => role === 'worker' || role === 'admin';

/** The reason for being offline that a machine announces itself. */
export const absences = ['asleep', 'off'] as const;
export type Absence = (typeof absences)[number];

/** A member of the swarm and its role. */
export interface MemberRole {
  readonly id: NodeId;
  readonly role: Role;
}

/** An admin's signed statement that a machine belongs to the swarm. Sets of grants merge by union. */
export interface Grant {
  readonly swarm: SwarmId;
  readonly member: NodeId;
  readonly name: string;
  readonly role: Role;
  readonly issuedAt: WallTime;
  /** Higher serials replace lower ones from any admin for the same member. */
  readonly serial: number;
  readonly admin: NodeId;
  /**
   * References to the signer's own grants, and to the revocations of this machine that the grant supersedes. Absent in
   * grants that early releases have stored.
   */
  readonly knows?: readonly string[];
  /** The machine has asked to join while its admin still listed it, so it had left without the admin's knowledge. */
  readonly rejoins?: true;
}

/**
 * A signed statement that a machine no longer belongs to the swarm. It overrides every grant that does not list it in
 * `knows`.
 */
export interface Revocation {
  readonly swarm: SwarmId;
  readonly member: NodeId;
  readonly reason: string;
  readonly issuedAt: WallTime;
  readonly serial: number;
  readonly admin: NodeId;
  /**
   * References to the signer's own grants, and to the records signed by the removed machine that stay valid; its other
   * records are void. Absent in revocations that early releases have stored, and when a machine leaves by itself.
   */
  readonly knows?: readonly string[];
}

/** An admin's coordinator preference for a machine: coordinate whenever possible, or only if no other machine can. */
export const coordinationPins = ['home-base', 'never-coordinate', 'none'] as const;
export type CoordinationPin = (typeof coordinationPins)[number];

/**
 * Which members' tasks a machine runs. The owner sets it; it is stored on that machine and checked when an attempt
 * starts.
 */
export type AcceptPolicy =
  | { readonly from: 'nobody' }
  | { readonly from: 'everyone' }
  | { readonly from: 'listed'; readonly members: readonly NodeId[] };

export const acceptsNobody = (accepts: AcceptPolicy): boolean =>
  accepts.from === 'nobody' || (accepts.from === 'listed' && accepts.members.length === 0);

/** A user's answer to a pairing request. `admin` admits the machine with that role, whatever it was invited as. */
export type PairingAnswer = boolean | 'admin';
