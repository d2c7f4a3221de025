import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Instant } from '../machine/time.ts';
import type { Command } from '../state-machine/command.ts';
import type { LogCopy } from './log-copy.ts';

/** How long a session in a job log outlives its stream below feature level 33, where expiry ends attempts. */
export const leaseMs = 20_000;

/**
 * From feature level 33 on, expiry is harmless, and only a machine that is still connected gets this long to reopen its
 * stream.
 */
const reopenMs = 3_000;

export type FollowerContact = 'following' | 'connected' | 'unreachable';

/** Produces the entries that the writer of a job log adds on its own: raising the feature level and expiring sessions. */
export class WriterMaintenance {
  readonly #self: NodeId;
  readonly #silentSince = new Map<NodeId, Instant>();

  constructor(self: NodeId) {
    this.#self = self;
  }

  dueCommands(
    copy: LogCopy,
    now: Instant,
    swarmLevel: number,
    contactWith: (node: NodeId) => FollowerContact,
  ): readonly Command[] {
    const { levels, sessions } = copy.state;
    const commands: Command[] = [];
    const supports = ({ node }: { readonly node: NodeId }): boolean =>
      (levels.versionOf(node)?.supports ?? 0) >= swarmLevel;
    if (swarmLevel > levels.level && sessions.list().every(supports))
      commands.push({ type: 'level-raised', level: swarmLevel });
    for (const { id, node, renewal } of sessions.list()) {
      const contact = node === this.#self ? 'following' : contactWith(node);
      const since = this.#silentSince.get(node) ?? now;
      this.#silentSince.delete(node);
      if (contact === 'following') continue;
      if (now - since < this.#graceMs(copy, node, contact)) this.#silentSince.set(node, since);
      else commands.push({ type: 'session-expired', session: id, renewal });
    }
    return commands;
  }

  #graceMs({ owner, isResilient }: LogCopy, node: NodeId, contact: FollowerContact): number {
    if (!isResilient) return node === owner ? 0 : leaseMs;

    return contact === 'connected' ? reopenMs : 0;
  }
}
