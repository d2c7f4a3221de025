import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Instant } from '../machine/time.ts';
import type { Command } from '../state-machine/command.ts';
import type { LogCopy } from './log-copy.ts';

/** How long a session in a job log outlives its stream below feature level 33, where expiry ends attempts. */
export const leaseMs = 20_000;

/** Otherwise expiry is harmless, and only a machine that is still connected gets some time to reopen its stream. */
const reopenMs = 3_000;

export type Contact = 'following' | 'connected' | 'unreachable';

/** The entries that the writer of a job log adds by itself: it raises the feature level and expires sessions. */
export class WriterDuties {
  readonly #self: NodeId;
  readonly #silentSince = new Map<NodeId, Instant>();

  constructor(self: NodeId) {
    this.#self = self;
  }

  due(copy: LogCopy, now: Instant, swarmLevel: number, contactWith: (node: NodeId) => Contact): readonly Command[] {
    const { levels, sessions } = copy.state;
    const commands: Command[] = [];
    const supports = ({ node }: { readonly node: NodeId }): boolean =>
      (levels.programOf(node)?.supports ?? 0) >= swarmLevel;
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

  #graceMs({ owner, isResilient }: LogCopy, node: NodeId, contact: Contact): number {
    if (!isResilient) return node === owner ? 0 : leaseMs;

    return contact === 'connected' ? reopenMs : 0;
  }
}
