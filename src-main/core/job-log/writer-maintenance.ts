import type { NodeId } from '../../../shared/domain/ids.ts';
import { baseLevel } from '../levels/feature-levels.ts';
import type { Instant } from '../machine/time.ts';
import type { Command } from '../state-machine/command.ts';
import type { LogCopy } from './log-copy.ts';

export type FollowerContact = 'following' | 'connected' | 'unreachable';

/** Expiry is harmless, so only a machine that is still connected gets time to reopen its stream. */
const connectedGraceMs = 3_000;

/**
 * The first entries of a writer whose log is below the base level. They raise it whatever the swarm's level is, so that jobs need
 * neither a majority nor the update of other machines. The sessions that stand in the way expire.
 */
export function commandsToReachBase({ state: { levels, sessions } }: LogCopy): readonly Command[] {
  if (!levels.isBelowBase) return [];
  const outdated = sessions.list().filter(({ node }) => (levels.versionOf(node)?.supports ?? 0) < baseLevel);
  return [
    ...outdated.map(({ id, renewal }): Command => ({ type: 'session-expired', session: id, renewal })),
    { type: 'level-raised', level: baseLevel },
  ];
}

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
      if (contact === 'connected' && now - since < connectedGraceMs) this.#silentSince.set(node, since);
      else commands.push({ type: 'session-expired', session: id, renewal });
    }
    return commands;
  }
}
