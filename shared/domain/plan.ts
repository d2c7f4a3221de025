import { joined, storedText, type Text } from '../language/message.ts';
import type { DependencyCondition } from './job-dependencies.ts';
import { usageError } from './failure.ts';
import { msg, msgToStore } from '../language/msg.ts';
import { isPlanNumber } from './plan-number.ts';

/** What to do with a run that fell due while the machine was off or asleep: run it late, or skip it. */
export const missedRunPolicies = ['run', 'skip'] as const;
export type MissedRunPolicy = (typeof missedRunPolicies)[number];

export const planStates = ['active', 'paused', 'over'] as const;

/** What a workflow step waits for: another step or a job. */
export interface StepDependency {
  readonly plan?: number | undefined;
  readonly job?: number | undefined;
  readonly end: DependencyCondition;
}

/** The states of one run of a plan. */
export const planRunStates = [
  /** The job has not been accepted yet. */
  'submitting',
  /** The job is waiting or running. */
  'going',
  'succeeded',
  'failed',
  'cancelled',
  /** Its machine was unreachable when the next run was due, so its job was cancelled. */
  'lost',
  /** The run was skipped, for a reason that is not an error. */
  'left-out',
  /** The job could not be submitted, and is not retried. */
  'refused',
  /** The job is no longer in the log. */
  'unknown',
] as const;
export type PlanRunState = (typeof planRunStates)[number];

export const planRunLabels: Readonly<Record<PlanRunState, Text>> = {
  submitting: msg('schedule.runPending'),
  going: msg('schedule.runActive'),
  succeeded: msg('term.succeeded'),
  failed: msg('term.failed'),
  cancelled: msg('term.cancelled'),
  lost: msg('term.lost'),
  'left-out': msg('schedule.runSkippedLabel'),
  refused: msg('schedule.runNotSubmitted'),
  unknown: msg('schedule.runForgotten'),
};

/** Formats a plan's trigger: “every day at 02:00”, “once”, “after shrink”. */
export function describePlanTrigger({
  type,
  text,
}: {
  readonly type: 'every' | 'at' | 'watch' | 'after';
  readonly text: string;
}): Text {
  if (type === 'after') return text === '' ? msg('schedule.immediately') : msg('schedule.after', { text });
  if (type === 'watch') return msg('schedule.watching', { pattern: text });
  if (type === 'at') return msg('term.once');
  // A schedule is stored in English words, whatever language it was typed in. Uncommon ones are translated word by word.
  const rule = text.trim().replace(/^every /i, '');
  return /^(minute|hour|week|month|(week)?day|[a-z]*day at [\d:]+|\d+ (minute|hour|day|week)s)$/.test(rule)
    ? storedText(msgToStore('schedule.every', { text: rule }))
    : msg('schedule.every', { text: joined(rule.split(/(on the|last day|[a-z]+)/i).map(storedText), '') });
}

/** The scheduling flags of `skein submit`, which the window also shows. */
export const planFlags = {
  watch: {
    flag: '--watch <glob>',
    help: 'one task for each new or changed file that matches, from now on; quote the pattern. Files that are already there count as new, unless you add --missed skip',
  },
  every: {
    flag: '--every <time>',
    help: 'run on a schedule, with the current files each time: “day at 02:00”, “monday at 9:00”, “weekday at 18:30”, “hour”, “15 minutes”, or a cron expression',
  },
  at: { flag: '--at <time>', help: 'run once at a later time: “tomorrow 7:00”, “2026-12-24 18:00”, “in 2 hours”' },
  missed: {
    flag: '--missed <what>',
    help: 'if this machine was off or asleep at the scheduled time: “run” once when it returns (default), or “skip”',
  },
  overlap: { flag: '--overlap', help: 'start a scheduled run even if the previous one has not finished' },
} as const;

/** Whether the steps form a workflow: they are named, gather the results of an existing job, or follow a plan. */
export function isWorkflow([first]: readonly {
  readonly name: string;
  readonly submission: Partial<Record<'gather' | 'after', readonly string[] | undefined>>;
}[]): boolean {
  const { gather = [], after = [] } = first?.submission ?? {};
  const followsPlan = after.some((text) => isPlanNumber(text.replace(/:.*/, '')));
  return first !== undefined && (first.name !== '' || gather.length > 0 || followsPlan);
}

/** The schedule of a job that does not run immediately, in the submitter's local time. */
export interface JobSchedule {
  readonly when: { readonly type: 'every' | 'at' | 'watch'; readonly text: string };
  readonly missed: MissedRunPolicy;
  readonly overlap: boolean;
}

/** The values of `planFlags` as the user entered them. */
export interface ScheduleOptions {
  readonly watch?: string;
  readonly every?: string;
  readonly at?: string;
  readonly missed?: string;
  readonly overlap?: boolean;
}

/**
 * Parses the scheduling options, which override `fallback`. Returns null for a job that runs immediately. `dashes` is
 * the prefix of option names in error messages.
 */
export function parseScheduleOptions(
  options: ScheduleOptions,
  dashes: string,
  fallback: JobSchedule | null = null,
): JobSchedule | null {
  const { watch, every, at, missed = fallback?.missed ?? 'run', overlap = fallback?.overlap === true } = options;
  if (every !== undefined && at !== undefined)
    throw usageError(msg('schedule.everyAndAt', { dashes }), msg('schedule.onePlanEach'));
  const known = missedRunPolicies.find((word) => word === missed);
  if (known === undefined)
    throw usageError(
      msg('schedule.invalidMissed', { dashes, missed }),
      msg('messaging.choosePolicy', { choices: missedRunPolicies.join(', ') }),
    );
  if (watch !== undefined && (every ?? at) !== undefined)
    throw usageError(
      msg('input.mutuallyExclusive', {
        names: joined(
          ['watch', every === undefined ? 'at' : 'every'].map((name) => dashes + name),
          ' and ',
        ),
      }),
      msg('schedule.onePlanEach'),
    );
  if (watch !== undefined) return { when: { type: 'watch', text: watch }, missed: known, overlap };
  if (every !== undefined) return { when: { type: 'every', text: every }, missed: known, overlap };
  if (at !== undefined) return { when: { type: 'at', text: at }, missed: known, overlap };
  if (fallback !== null) return { ...fallback, missed: known, overlap };
  if (options.missed === undefined && !overlap) return null;
  throw usageError(msg('schedule.onlyForSchedules', { dashes }), msg('schedule.setSchedule', { dashes }));
}
