import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { phrase, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Request } from '../state-machine/command.ts';
import { requiredLevelOf } from '../state-machine/command-table.ts';
import type { SwarmState } from '../state-machine/state.ts';

/** Machines listed by name in a refusal; the rest are only counted. */
const namedMax = 5;

/** The swarm's feature level is above what this version supports. `level` is null if it could not even be read. */
export interface OutdatedVersion {
  readonly level: number | null;
  readonly supports: number;
}

export interface LevelView {
  readonly state: Pick<SwarmState, 'levels'>;
  readonly members: ReadonlySet<NodeId>;
}

/** Returns the members not known to support a level, sorted: they run an older version or have not reported one yet. */
export function membersBelow(level: number, { state, members }: LevelView): readonly NodeId[] {
  return [...members].filter((node) => (state.levels.versionOf(node)?.supports ?? 0) < level).sort();
}

/**
 * Returns the level to raise the swarm to, or null if it must stay. Every member counts, online or not, voter or not,
 * because any may return and would then have to stop. Users must remove machines that will never return.
 */
export function levelToRaiseTo(view: LevelView, supports: number): number | null {
  const supported = [...view.members].map((node) => view.state.levels.versionOf(node)?.supports ?? 0);
  const level = Math.min(supports, ...supported);
  return level > view.state.levels.level ? level : null;
}

/**
 * Returns a failure if the command needs a higher feature level, because some machine could not read it or would apply
 * it differently; otherwise null.
 */
export function checkCommandLevel({ command }: Pick<Request, 'command'>, view: LevelView): Failure | null {
  const { what, level } = requiredLevelOf(command);
  return checkFeatureLevel(what, level, view);
}

/** Like `checkCommandLevel`, for a feature outside the log. `what` is the subject of the error message. */
export function checkFeatureLevel(what: Text, level: number, view: LevelView): Failure | null {
  if (level <= view.state.levels.level) return null;
  return makeFailure(
    'unsupported-version',
    msg('feature.needsUpdate', { what, detail: describeBlockers(level, view) }),
    msg('feature.updateOrRemove'),
  );
}

function describeBlockers(level: number, view: LevelView): Text {
  const { levels } = view.state;
  const names = membersBelow(level, view).map((node) => levels.versionOf(node)?.name ?? node);
  if (names.length === 0) return phrase`; ${msg('feature.justUpdated')}`;
  const more = names.length > namedMax ? phrase` ${msg('node.andMore', { count: names.length - namedMax })}` : '';
  return phrase`, ${msg('feature.outdatedMachines', { names: names.slice(0, namedMax).join(', '), more })}`;
}
