import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { phrase } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { baseLevel } from '../levels/feature-levels.ts';
import { quorumOf, type VoterConfig } from '../paxos/voters.ts';
import type { Request } from '../state-machine/command.ts';
import { requiredLevelOf } from '../state-machine/command-table.ts';
import type { SwarmStateView } from '../state-machine/state.ts';

/** Machines listed by name in a refusal; the rest are only counted. */
const namedMax = 5;

/** The swarm's feature level is above what this version supports. `level` is null if it could not even be read. */
export interface OutdatedVersion {
  readonly level: number | null;
  readonly supports: number;
}

export interface LevelView {
  readonly state: Pick<SwarmStateView, 'levels' | 'sessions'>;
  readonly members: ReadonlySet<NodeId>;
}

export interface CoordinatorView extends LevelView {
  readonly config: VoterConfig;
  readonly connected: ReadonlySet<NodeId>;
}

/** The highest level that a machine is known to support; 0 if it has never opened a session. */
const levelSupportedBy = (node: NodeId, { state }: LevelView): number => state.levels.versionOf(node)?.supports ?? 0;

/** Returns the members not known to support a level, sorted: they run an older version or have not reported one yet. */
export function membersBelow(level: number, view: LevelView): readonly NodeId[] {
  return [...view.members].filter((node) => levelSupportedBy(node, view) < level).sort();
}

/**
 * Returns the level to raise the swarm to, or null if it must stay. Above the base level every member counts, online or not, voter or
 * not, because any may return and would then have to stop. Users must remove machines that will never return.
 */
export function levelToRaiseTo(view: CoordinatorView, supports: number): number | null {
  const common = Math.min(supports, ...[...view.members].map((node) => levelSupportedBy(node, view)));
  const level = common < baseLevel && mayRaiseToBase(view) ? Math.min(supports, baseLevel) : common;
  return level >= baseLevel && level > view.state.levels.level ? level : null;
}

/**
 * An absent member does not hold the swarm below the base level: if it returns without the update, it stops and asks for it. A machine
 * that is running is never shut out, so that trying a new version on one machine leaves the others working. A majority of the voters
 * must remain.
 */
function mayRaiseToBase(view: CoordinatorView): boolean {
  const { state, config, connected } = view;
  const isUpdated = (node: NodeId): boolean => levelSupportedBy(node, view) >= baseLevel;
  const running = [...connected, ...state.sessions.list().map(({ node }) => node)];
  return running.every(isUpdated) && config.voters.filter(({ node }) => isUpdated(node)).length >= quorumOf(config);
}

/**
 * Returns a failure if the command needs a higher feature level, because some machine could not read it or would apply
 * it differently; otherwise null.
 */
export function checkCommandLevel({ command }: Pick<Request, 'command'>, view: LevelView): Failure | null {
  const { what, level } = requiredLevelOf(command);
  if (level <= view.state.levels.level) return null;
  const names = membersBelow(level, view).map((node) => view.state.levels.versionOf(node)?.name ?? node);
  if (names.length === 0)
    return makeFailure('unsupported-version', msg('feature.justUpdated'), msg('feature.tryAgain'));

  const more = names.length > namedMax ? phrase` ${msg('node.andMore', { count: names.length - namedMax })}` : '';
  const machines = phrase`${names.slice(0, namedMax).join(', ')}${more}`;
  return makeFailure(
    'unsupported-version',
    msg('feature.needsUpdate', { what, machines }),
    msg('feature.updateOrRemove'),
  );
}

/** The coordinator's check. Below the base level it trusts the sender, whose version knows which of its commands that level allows. */
export const checkAdmission = (request: Request, view: LevelView): Failure | null =>
  requiredLevelOf(request.command).level > baseLevel ? checkCommandLevel(request, view) : null;
