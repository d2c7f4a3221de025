import type { StandingAnswer } from '../../../shared/contract/peers.ts';
import {
  acceptLimitsLevel,
  ownProgram,
  savedChoice,
  savedIn,
  type AcceptLimits,
  type OwnerAnswer,
} from '../../../shared/domain/accept-limits.ts';
import {
  allowedCommandsLevel,
  allowedResultsLevel,
  resultsWord,
  type AllowedCommand,
} from '../../../shared/domain/allowed-commands.ts';
import { FailureError, valueOf } from '../../../shared/domain/failure.ts';
import { nodeId } from '../../../shared/domain/ids.ts';
import { tooEarlyFor } from '../../core/node/level-gate.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { levelViewOf } from '../common/level-view.ts';
import { nodeRef } from '../common/names.ts';
import type { Replica } from '../log/replica.ts';

export interface LimitWish {
  readonly only?: readonly string[] | undefined;
  /** Of the saved jobs among those. */
  readonly saved?: readonly AllowedCommand[] | undefined;
  readonly asks?: boolean | undefined;
  /** Those that still hold. */
  readonly answers?: readonly Pick<OwnerAnswer, 'about' | 'value'>[] | undefined;
  /** Null for all of them. */
  readonly cores?: number | null | undefined;
  readonly memoryBytes?: number | null | undefined;
}

export interface AcceptTermsDependencies {
  readonly membership: MembershipSet;
  readonly replica: Replica;
}

/** The limits that an owner asks for; null where nothing is said of them. Throws a FailureError. */
export function limitsAsked(
  before: AcceptLimits,
  { only, saved, asks, answers, cores, memoryBytes }: LimitWish,
  peer: AcceptTermsDependencies | null,
): AcceptLimits | null {
  if ([only, saved, asks, answers, cores, memoryBytes].every((wish) => wish === undefined)) return null;
  const checkLevel = (what: string, level: number): void => {
    const tooEarly = peer === null ? null : tooEarlyFor(what, level, levelViewOf(peer));
    if (tooEarly !== null) throw new FailureError(tooEarly);
  };
  if (asks === true && !before.asks) checkLevel('Asking the owner first', acceptLimitsLevel);
  if (saved !== undefined && saved.length > 0) checkLevel('Choosing saved jobs', allowedCommandsLevel);
  if (saved?.some(({ argv }) => argv.includes(resultsWord)) === true)
    checkLevel('Choosing saved jobs that work on results', allowedResultsLevel);
  const commands = saved ?? before.saved ?? [];
  const stays = ({ about, value }: OwnerAnswer): boolean =>
    about === 'job' || answers === undefined || answers.some((kept) => kept.about === about && kept.value === value);
  return {
    only: only === undefined ? before.only : choicesIn(only),
    // An empty list would be something new to machines of an earlier version.
    saved: commands.length === 0 ? undefined : commands,
    asks: asks ?? before.asks,
    answers: before.answers.filter(stays),
    cores: cores === undefined ? before.cores : (cores ?? undefined),
    memoryBytes: memoryBytes === undefined ? before.memoryBytes : (memoryBytes ?? undefined),
  };
}

/** As they are kept: programs of this machine, and saved jobs. Throws `bad-input`. */
export const choicesIn = (typed: readonly string[]): readonly string[] => [
  ...new Set(
    typed.map((each) => {
      const saved = savedIn(each.trim());
      return saved === null ? valueOf(ownProgram(each)) : savedChoice(saved);
    }),
  ),
];

/** What was answered for good, as people read it. */
export const standingAnswers = ({ answers }: AcceptLimits, peer: AcceptTermsDependencies | null): StandingAnswer[] =>
  answers.flatMap(({ about, value, yes }) => {
    if (about === 'job') return [];
    const name = about === 'machine' && peer !== null ? nodeRef(peer.membership, nodeId(value)).name : value;
    return [{ about, value, name, yes }];
  });
