import type { StandingConsent } from '../../../shared/contract/peers.ts';
import {
  parseLocalExecutable,
  savedJobEntry,
  parseSavedJobEntry,
  type AcceptLimits,
  type OwnerConsent,
} from '../../../shared/domain/accept-limits.ts';
import type { AllowedCommand } from '../../../shared/domain/allowed-commands.ts';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { nodeId } from '../../../shared/domain/ids.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { Replica } from '../replica/replica.ts';

export interface AcceptLimitsChange {
  readonly only?: readonly string[] | undefined;
  /** The allowed commands of the saved jobs in `only`. */
  readonly saved?: readonly AllowedCommand[] | undefined;
  readonly asks?: boolean | undefined;
  /** The owner's standing answers to retain; the others are dropped. */
  readonly answers?: readonly Pick<OwnerConsent, 'about' | 'value'>[] | undefined;
  /** Null means no limit. */
  readonly cores?: number | null | undefined;
  readonly memoryBytes?: number | null | undefined;
}

export interface AcceptTermsDependencies {
  readonly membership: MembershipSet;
  readonly replica: Replica;
}

/** Applies an owner's change to the accept limits; returns null if it changes none of them. Throws a FailureError. */
export function applyAcceptLimitsChange(
  before: AcceptLimits,
  { only, saved, asks, answers, cores, memoryBytes }: AcceptLimitsChange,
): AcceptLimits | null {
  if ([only, saved, asks, answers, cores, memoryBytes].every((value) => value === undefined)) return null;
  const commands = saved ?? before.saved ?? [];
  const isRetained = ({ about, value }: OwnerConsent): boolean =>
    about === 'job' || answers === undefined || answers.some((kept) => kept.about === about && kept.value === value);
  return {
    only: only === undefined ? before.only : normalizeAllowList(only),
    saved: commands.length === 0 ? undefined : commands,
    asks: asks ?? before.asks,
    answers: before.answers.filter(isRetained),
    cores: cores === undefined ? before.cores : (cores ?? undefined),
    memoryBytes: memoryBytes === undefined ? before.memoryBytes : (memoryBytes ?? undefined),
  };
}

/** Converts user input to the stored allow list: executables of this machine, and saved jobs. Throws `bad-input`. */
export const normalizeAllowList = (input: readonly string[]): readonly string[] => [
  ...new Set(
    input.map((each) => {
      const saved = parseSavedJobEntry(each.trim());
      return saved === null ? unwrapResult(parseLocalExecutable(each)) : savedJobEntry(saved);
    }),
  ),
];

/** Returns the owner's permanent answers, for display. */
export const standingAnswers = ({ answers }: AcceptLimits, peer: AcceptTermsDependencies | null): StandingConsent[] =>
  answers.flatMap(({ about, value, yes }) => {
    if (about === 'job') return [];
    const name = about === 'machine' && peer !== null ? nodeRef(peer.membership, nodeId(value)).name : value;
    return [{ about, value, name, yes }];
  });
