import type { ScheduleTime } from '../../../shared/contract/plans.ts';
import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import type { WallTime } from '../../../shared/domain/ids.ts';
import { isTimeZone } from '../../../shared/domain/time-zone.ts';
import { phrase, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { cron, type DayRules, type TimeExpression, type DueTimes } from './cron-times.ts';
import { parseRecurrence } from './parse-recurrence.ts';
import { parseOneOffTime } from './parse-one-off-time.ts';

const examples: Partial<Record<ScheduleTime['type'], Text>> = {
  every: msg('schedule.recurrenceExamples'),
  at: msg('schedule.timeExamples'),
};

/** Parses a schedule, with relative times counted from `since`. Fails with `bad-input` and examples. */
export function parseSchedule(
  { type, text, timeZone }: ScheduleTime,
  since: WallTime,
  dayRules: DayRules = 'current',
): Result<DueTimes> {
  if (!isTimeZone(timeZone))
    return fail('bad-input', msg('schedule.unknownTimeZone', { timeZone }), msg('schedule.timeZoneExample'));
  const expression = { words: text.trim().toLowerCase().replace(/\s+/g, ' '), timeZone, since, dayRules };
  const times = type === 'at' ? parseOnce(expression) : (parseRecurrence(expression) ?? parseCron(expression));
  return typeof times === 'object'
    ? ok(times)
    : fail('bad-input', msg('schedule.invalidTime', { text, detail: times }), examples[type]);
}

/** Like `parseSchedule`, for a new plan: also fails if the time is in the past or never occurs. */
export function parseFutureSchedule(when: ScheduleTime, now: WallTime): Result<DueTimes> {
  const times = parseSchedule(when, now);
  if (!times.ok || times.value.after(now) !== null) return times;
  return fail(
    'bad-input',
    phrase`“${when.text}” ${when.type === 'at' ? msg('schedule.inThePast') : msg('schedule.neverOccurs')}.`,
    examples[when.type],
  );
}

/** Parses a one-off time. On failure, returns the suffix for the error message. */
function parseOnce(expression: TimeExpression): DueTimes | string {
  const due = parseOneOffTime(expression);
  return due === null ? '' : { after: (time) => (due > time ? due : null) };
}

/** Parses a cron expression. On failure, returns the suffix for the error message. */
function parseCron({ words, timeZone, dayRules }: TimeExpression): DueTimes | string {
  if (!/^(@[a-z]+|[*\d]\S*( \S+){4})$/.test(words)) return '';
  try {
    return cron(words, timeZone, dayRules);
  } catch (error) {
    return `: ${error instanceof Error ? error.message.replace(/^\w+: |\.$/g, '') : String(error)}`;
  }
}
