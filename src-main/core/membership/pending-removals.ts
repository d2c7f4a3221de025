import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Instant } from '../machine/time.ts';

/** How long an announcement counts. It must outlast the time that a revocation takes to reach the other members. */
export const removalAnnouncedMs = 5_000;

/**
 * The machines that are about to be removed from the swarm, or to leave it. Every member keeps this list, so that a new
 * coordinator has it too. The remover repeats its announcement, so a removal that is interrupted simply expires.
 */
export class PendingRemovals {
  readonly #announcedAt = new Map<NodeId, Instant>();

  get nodes(): readonly NodeId[] {
    return [...this.#announcedAt.keys()];
  }

  has(node: NodeId): boolean {
    return this.#announcedAt.has(node);
  }

  record(now: Instant, node: NodeId): void {
    this.#announcedAt.set(node, now);
  }

  /** Drops the announcements that have not been repeated, and returns their machines. */
  expire(now: Instant): readonly NodeId[] {
    const expired = [...this.#announcedAt].filter(([, at]) => now - at > removalAnnouncedMs).map(([node]) => node);
    for (const node of expired) this.#announcedAt.delete(node);
    return expired;
  }
}
