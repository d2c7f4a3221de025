import { compareText, type LockName, type SessionId } from '../../../shared/domain/ids.ts';
import type { LockOwner } from './commands.ts';

export interface LockClaimKey {
  readonly session: SessionId;
  readonly owner: LockOwner;
  readonly name: LockName;
}

/** Index of the locks that each session and owner holds or waits for, so that ending one does not scan every lock. */
export class LockClaimIndex {
  readonly #names = new Map<SessionId, Map<LockOwner, Set<LockName>>>();

  add(session: SessionId, owner: LockOwner, name: LockName): void {
    const owners = this.#names.get(session) ?? new Map<LockOwner, Set<LockName>>();
    const names = owners.get(owner) ?? new Set<LockName>();
    names.add(name);
    owners.set(owner, names);
    this.#names.set(session, owners);
  }

  remove(session: SessionId, owner: LockOwner, name: LockName): void {
    const owners = this.#names.get(session);
    const names = owners?.get(owner);
    if (owners === undefined || names === undefined) return;
    names.delete(name);
    if (names.size === 0) owners.delete(owner);
    if (owners.size === 0) this.#names.delete(session);
  }

  /** Sorted, because the order of insertion does not survive a snapshot. */
  ofOwner(session: SessionId, owner: LockOwner): readonly LockClaimKey[] {
    const names = this.#names.get(session)?.get(owner);
    return names === undefined ? [] : [...names].sort(compareText).map((name) => ({ session, owner, name }));
  }

  /** The sessions that hold or wait for a lock, sorted. */
  sessions(): readonly SessionId[] {
    return [...this.#names.keys()].sort(compareText);
  }

  ofSession(session: SessionId): readonly LockClaimKey[] {
    const owners = [...(this.#names.get(session)?.keys() ?? [])].sort(compareText);
    return owners.flatMap((owner) => this.ofOwner(session, owner));
  }
}
