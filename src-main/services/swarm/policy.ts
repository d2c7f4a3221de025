import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import {
  answerSubjects,
  filesPerSecondMin,
  noLimits,
  onlyMax,
  type AcceptLimits,
  type OwnerAnswer,
} from '../../../shared/domain/accept-limits.ts';
import { FailureError } from '../../../shared/domain/failure.ts';
import { nodeId, wallTime, type WallTime } from '../../../shared/domain/ids.ts';
import { anyTime, type LendingTerms } from '../../../shared/domain/lending.ts';
import type { AcceptPolicy } from '../../../shared/domain/member.ts';
import { allowedCommands } from '../../core/state-machine/limit-records.ts';
import { readSmallFile, writeFileAtomically } from '../../swarm/atomic-file.ts';
import { parseJson } from '../common/node-record.ts';
import { isRecord } from '../common/stream-messages.ts';
import { WeekHours } from './week-hours.ts';

const fileBytesMax = 256 * 1_024;
export const slotsMax = 1_024;

/** The word of this machine's owner. It never leaves this machine as a command, only as information. */
export interface OwnerPolicy {
  readonly accepts: AcceptPolicy;
  /** What of that. */
  readonly limits: AcceptLimits;
  readonly slots: number;
  /** When it runs them. */
  readonly when: LendingTerms;
  /** Others may wake it when work waits for it. */
  readonly wakes: boolean;
  /** Prevents idle sleep while the machine works and is on mains. */
  readonly staysAwake: boolean;
  /** No new tasks until then, or until somebody says so where `until` is null. */
  readonly paused: { readonly until: WallTime | null } | null;
  /** Files that work has left here take at most this; null leaves it to the machine. */
  readonly keepBytes: number | null;
  /** Bytes of files that come here in a second, and that go from here; null for as many as there is room for. */
  readonly filesPerSecond: number | null;
  /** Words by which jobs ask for this machine. */
  readonly tags: readonly string[];
}

/** What is in force at that time: a paused machine has no slots for anybody. */
export function inForce(policy: OwnerPolicy, at: WallTime): OwnerPolicy {
  const { paused } = policy;
  if (paused === null) return policy;
  return paused.until !== null && paused.until <= at ? { ...policy, paused: null } : { ...policy, slots: 0 };
}

/** Keeps the owner's policy in `policy.json`. A damaged file means "nobody": the safe side. */
export class PolicyFile {
  readonly #path: string;
  #policy: OwnerPolicy;
  #isDecided: boolean;

  private constructor(path: string, policy: OwnerPolicy, isDecided: boolean) {
    this.#path = path;
    this.#policy = policy;
    this.#isDecided = isDecided;
  }

  /** `slots`: what the starter of this process asks for, above what the file says. Throws a FailureError of the disk. */
  static async open(home: string, slots: number | undefined): Promise<PolicyFile> {
    const path = join(home, 'policy.json');
    const found = await readSmallFile(path, fileBytesMax);
    if (!found.ok) throw new FailureError(found.failure);
    const value = found.value === null ? null : parseJson(found.value.toString('utf8'));
    const kept = policyOf(value);
    const isDecided = kept !== null && isRecord(value) && value['decided'] !== false;
    const policy = kept ?? {
      accepts: { from: 'nobody' },
      limits: noLimits,
      slots: availableParallelism(),
      when: anyTime,
      wakes: false,
      staysAwake: true,
      paused: null,
      keepBytes: null,
      filesPerSecond: null,
      tags: [],
    };
    return new PolicyFile(
      path,
      slots === undefined ? policy : { ...policy, slots: Math.min(slots, slotsMax) },
      isDecided,
    );
  }

  get current(): OwnerPolicy {
    return this.#policy;
  }

  /** Whether somebody has ever said for whom this machine works: “nobody” may be an answer, or none. */
  get isDecided(): boolean {
    return this.#isDecided;
  }

  /** In force from this call on, and on disk when it resolves. Throws a FailureError of the disk. */
  async set(change: Partial<OwnerPolicy>): Promise<OwnerPolicy> {
    const before = this.#policy;
    const next = { ...before, ...change };
    const isDecided = this.#isDecided || change.accepts !== undefined;
    const text = JSON.stringify(isDecided ? next : { ...next, decided: false });
    const written = await writeFileAtomically(this.#path, `${text}\n`);
    if (!written.ok) throw new FailureError(written.failure);
    this.#policy = next;
    this.#isDecided = isDecided;
    return next;
  }
}

function policyOf(value: unknown): OwnerPolicy | null {
  if (!isRecord(value) || !isRecord(value['accepts'])) return null;
  const { slots } = value;
  const { from, members } = value['accepts'];
  const when = termsOf(value['when']);
  const limits = limitsOf(value['limits']);
  if (typeof slots !== 'number' || !Number.isSafeInteger(slots) || slots < 0 || slots > slotsMax) return null;
  if (when === null || limits === null) return null;
  const rest = {
    limits,
    slots,
    when,
    wakes: value['wakes'] === true,
    staysAwake: value['staysAwake'] !== false,
    paused: pauseOf(value['paused']),
    keepBytes: bytesOf(value['keepBytes']),
    filesPerSecond: rateOf(value['filesPerSecond']),
    tags: tagsOf(value['tags']),
  };
  if (from === 'nobody' || from === 'everyone') return { accepts: { from }, ...rest };
  if (from !== 'listed' || !Array.isArray(members) || !members.every((member) => typeof member === 'string'))
    return null;
  return { accepts: { from, members: members.map((member: string) => nodeId(member)) }, ...rest };
}

/** Absent before there were any. */
function termsOf(value: unknown): LendingTerms | null {
  if (value === undefined) return anyTime;
  if (!isRecord(value)) return null;
  const { hours, onMains, nobodyHere } = value;
  if (typeof hours !== 'string' || typeof onMains !== 'boolean' || typeof nobodyHere !== 'boolean') return null;
  return WeekHours.of(hours).ok ? { hours, onMains, nobodyHere } : null;
}

/** Absent before there were any. */
function limitsOf(value: unknown): AcceptLimits | null {
  if (value === undefined) return noLimits;
  if (!isRecord(value)) return null;
  const { only, saved, asks, answers, cores, memoryBytes } = value;
  if (!Array.isArray(only) || !only.every((each) => typeof each === 'string') || only.length > onlyMax) return null;
  if (saved !== undefined && !allowedCommands.is(saved)) return null;
  if (typeof asks !== 'boolean' || !Array.isArray(answers) || !answers.every(isAnswer)) return null;
  if (![cores, memoryBytes].every((part) => part === undefined || (Number.isSafeInteger(part) && Number(part) > 0)))
    return null;
  const part = {
    ...(cores === undefined ? {} : { cores: Number(cores) }),
    ...(memoryBytes === undefined ? {} : { memoryBytes: Number(memoryBytes) }),
  };
  return { only, ...(saved === undefined ? {} : { saved }), asks, answers, ...part };
}

const isAnswer = (value: unknown): value is OwnerAnswer =>
  isRecord(value) &&
  answerSubjects.some((subject) => subject === value['about']) &&
  typeof value['value'] === 'string' &&
  typeof value['yes'] === 'boolean';

const bytesOf = (value: unknown): number | null =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 ? value : null;

/** With nothing at all a transfer would wait for ever. */
function rateOf(value: unknown): number | null {
  const bytes = bytesOf(value);
  return bytes === null ? null : Math.max(filesPerSecondMin, bytes);
}

const tagsOf = (value: unknown): readonly string[] =>
  Array.isArray(value) ? value.filter((tag) => typeof tag === 'string') : [];

function pauseOf(value: unknown): OwnerPolicy['paused'] {
  if (!isRecord(value)) return null;
  const { until } = value;
  return { until: typeof until === 'number' && Number.isFinite(until) ? wallTime(until) : null };
}
