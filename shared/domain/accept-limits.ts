import { codeOf } from '../language/message-codes.ts';
import type { Text } from '../language/message.ts';
import { matchesAllowedCommand, isSafeValue, type AllowedCommand, type PlaceholderValue } from './allowed-commands.ts';
import { fail, ok, type Result } from './failure.ts';
import type { ContentHash, NodeId } from './ids.ts';
import { byteAmount } from './byte-sizes.ts';
import { isCommandLauncher } from './command-launchers.ts';
import { msg } from '../language/msg.ts';
import { formatNameList } from './format-name-list.ts';
import { isCommandHidden } from './hidden-command.ts';

/** What an owner's consent can cover: one job, everything a machine submits, or an executable. */
export const consentSubjects = ['job', 'machine', 'program'] as const;
export type ConsentSubject = (typeof consentSubjects)[number];

export interface OwnerConsent {
  readonly about: ConsentSubject;
  /**
   * For a job, the hash of its manifest, which is unique even across swarms. Otherwise a machine id or an executable
   * name.
   */
  readonly value: string;
  readonly yes: boolean;
}

/** A machine's restrictions on the work it accepts from other members. They never apply to the owner's own jobs. */
export interface AcceptLimits {
  /**
   * The allowlist: executables, by the name that a command must use, and saved jobs as written by `savedJobEntry`;
   * empty allows anything.
   */
  readonly only: readonly string[];
  /** The commands of the saved jobs in `only`. */
  readonly saved?: readonly AllowedCommand[] | undefined;
  /** Whether the owner is asked before running work that `answers` does not cover. */
  readonly asks: boolean;
  readonly answers: readonly OwnerConsent[];
  /** The total cores available to other members' tasks; absent for no limit. */
  readonly cores?: number | undefined;
  /** The total memory available to other members' tasks; absent for no limit. */
  readonly memoryBytes?: number | undefined;
}

export const noLimits: AcceptLimits = { only: [], asks: false, answers: [] };

/** The lowest bandwidth limit, in bytes per second; below it transfers would practically never finish. */
export const filesPerSecondMin = 100 * 1_024;
/** The lowest memory limit; no process can run with less. */
export const sharedMemoryMin = 16 * 1_024 ** 2;
export const allowlistEntriesMax = 64;
export const programCharsMax = 200;
export const consentsMax = 256;

export const hasLimits = (limits: AcceptLimits): boolean =>
  restrictsCommands(limits) || limits.cores !== undefined || limits.memoryBytes !== undefined;

/** Whether the machine has an allowlist or asks its owner for consent. */
export const restrictsCommands = ({ only, asks }: AcceptLimits): boolean => only.length > 0 || asks;

const savedPrefix = 'saved:';

/** Builds the allowlist entry for a saved job. */
export const savedJobEntry = (name: string): string => `${savedPrefix}${name}`;

/** Returns the name of the saved job in an allowlist entry; null if the entry is an executable. */
export const parseSavedJobEntry = (choice: string): string | null =>
  choice.startsWith(savedPrefix) ? choice.slice(savedPrefix.length).trim() : null;

/** Formats an allowlist for display: “thumbs” and ffmpeg. */
export function formatAllowlist(only: readonly string[]): string {
  const words = only.map((choice) =>
    parseSavedJobEntry(choice) === null ? choice : `“${parseSavedJobEntry(choice)}”`,
  );
  return [words.slice(0, -1).join(', '), ...words.slice(-1)].filter((part) => part !== '').join(' and ');
}

export interface LimitedWork {
  readonly submitter: NodeId;
  readonly spec: {
    readonly argv: readonly string[];
    readonly encrypted?: object | undefined;
    readonly env: Readonly<Record<string, string>>;
    readonly setup?: string | undefined;
    readonly environment?: object | undefined;
    /** The resources of one task; absent when only the executable is being checked. */
    readonly slots?: number;
    readonly cores?: number | undefined;
    readonly memoryBytes?: number | undefined;
  };
  /** Absent before the job is submitted. */
  readonly manifest?: ContentHash | undefined;
  /** Absent until the worker has received the task. */
  readonly given?: TaskInputSummary | undefined;
}

/** What the submitter supplies to one task besides its command. */
export interface TaskInputSummary {
  readonly values: readonly PlaceholderValue[];
  readonly hasInput: boolean;
  /** Whether the task's files include symbolic links, which could point to the worker's own files. */
  readonly hasLinks: boolean;
  /** A batch repeats arguments, which makes it a different command. */
  readonly isBatch?: boolean;
}

export const awaitsConsent = (reason: Text | null): boolean => codeOf(reason) === 'placement.awaitingApproval';

/** Returns why these limits forbid work that the machine otherwise accepts; null if they allow it. */
export function whyLimited(limits: AcceptLimits, work: LimitedWork): Text | null {
  const { only, asks } = limits;
  const why = only.length === 0 ? null : whyNotAllowlisted(limits, work);
  if (why !== null) return why;
  const tooLarge = whyTooLarge(limits, work);
  if (tooLarge !== null) return tooLarge;
  if (!asks) return null;
  const answer = findConsent(limits, work);
  return answer === true ? null : answer === false ? msg('placement.ownerDeclined') : msg('placement.awaitingApproval');
}

/**
 * A job that the owner has declined stays declined when they stop asking. This is no part of `whyLimited`, whose
 * results the state machine uses and which therefore cannot change.
 */
export const whyDeclined = ({ answers }: AcceptLimits, { manifest }: Pick<LimitedWork, 'manifest'>): Text | null =>
  answers.some(({ about, value, yes }) => about === 'job' && value === manifest && !yes)
    ? msg('placement.ownerDeclined')
    : null;

function whyNotAllowlisted({ only, saved = [] }: AcceptLimits, work: LimitedWork): Text | null {
  const { argv } = work.spec;
  const [program = ''] = argv;
  const isChosen = only.includes(program);
  // Arguments that are hidden here are left to the worker to judge.
  const matches = (command: AllowedCommand): boolean =>
    isCommandHidden(work.spec) ? command.argv[0] === program : matchesAllowedCommand(command, argv);
  const allowed = isChosen ? [] : saved.filter(matches);
  if (!isChosen && allowed.length === 0) {
    const similar = saved.filter((command) => command.argv[0] === program);
    return similar.length === 0
      ? msg('placement.onlyPrograms', { programs: formatAllowlist(only) })
      : msg('placement.onlyAllowedCommand', { program, names: namesOf(similar) });
  }
  if (installs(work)) return msg('placement.onlyPrograms', { programs: formatAllowlist(only) });
  if (!setsNoEnv(work))
    return msg('placement.onlyWithoutVariables', { program, names: formatNameList(Object.keys(work.spec.env)) });
  return isChosen || work.given === undefined ? null : whyInputsNotAllowed(allowed, program, work.given);
}

/** Even an allowed command can be made to do something else through its standard input, links or placeholder values. */
function whyInputsNotAllowed(
  allowed: readonly AllowedCommand[],
  program: string,
  { values, hasInput, hasLinks, isBatch }: TaskInputSummary,
): Text | null {
  const name = namesOf(allowed);
  if (hasInput && !allowed.some(({ input }) => input)) return msg('placement.onlyWithoutStdin', { name });
  if (isBatch === true) return msg('placement.onlyAllowedCommand', { program, names: name });
  if (hasLinks) return msg('placement.onlyWithoutLinks', { name });
  const odd = values.find((value) => !isSafeValue(value, isCommandLauncher(program)));
  if (odd === undefined) return null;
  return msg('placement.onlyPlainNames', { name, text: odd.text.slice(0, quotedCharsMax) });
}

const quotedCharsMax = 100;

const namesOf = (commands: readonly AllowedCommand[]): string =>
  formatAllowlist([...new Set(commands.map(({ name }) => savedJobEntry(name)))]);

/**
 * Whether the submitter may run the executable to get its version. Saved jobs are ignored, because they allow only
 * their exact commands.
 */
export const mayProbeVersion = (limits: AcceptLimits, submitter: NodeId, program: string): boolean =>
  whyLimited({ ...limits, saved: [] }, { submitter, spec: { argv: [program], env: {} } }) === null;

function whyTooLarge({ cores = Infinity, memoryBytes = Infinity }: AcceptLimits, { spec }: LimitedWork): Text | null {
  const { slots = 0, cores: takes = slots, memoryBytes: needs = 0 } = spec;
  if (takes > cores) return msg('placement.sharesFewerCores', { cores, needed: takes });
  if (needs <= memoryBytes) return null;
  return msg('placement.sharesLessMemory', { memory: byteAmount(memoryBytes), needed: byteAmount(needs) });
}

/**
 * Returns the owner's decision, or null if there is none. A decision on the job itself wins; otherwise any refusal
 * wins.
 */
export function findConsent({ answers }: AcceptLimits, work: LimitedWork): boolean | null {
  const own = answers.find(({ about, value }) => about === 'job' && value === work.manifest);
  if (own !== undefined) return own.yes;
  const general = answers.filter((answer) => appliesTo(answer, work));
  return general.length === 0 ? null : general.every(({ yes }) => yes);
}

function appliesTo({ about, value, yes }: OwnerConsent, work: LimitedWork): boolean {
  if (about === 'machine') return value === work.submitter;
  return about === 'program' && value === work.spec.argv[0] && (!yes || (setsNoEnv(work) && !installs(work)));
}

/** A set-up and the scripts of packages can run anything, and put any program behind an allowed name. */
const installs = ({ spec }: LimitedWork): boolean => (spec.setup ?? spec.environment) !== undefined;

/** Environment variables let a job make any executable load other code; `PATH` and `LD_PRELOAD` are only the best known. */
export const setsNoEnv = ({ spec }: Pick<LimitedWork, 'spec'>): boolean => Object.keys(spec.env).length === 0;

/**
 * Validates the name or absolute path of an executable installed on the machine, as opposed to a file sent with a job.
 * Fails with `bad-input`.
 */
export function parseLocalExecutable(typed: string): Result<string> {
  const program = typed.trim();
  const isPath = /^(\/|[A-Za-z]:[\\/])/.test(program);
  const isOwn = isPath ? !/[\\/]\.\.?([\\/]|$)/.test(program) : /^[^\s\\/]+$/.test(program);
  if (isOwn && program.length <= programCharsMax && !/[{}]/.test(program)) return ok(program);
  return fail('bad-input', msg('input.invalidProgram', { text: typed }), msg('input.giveProgramName'));
}
