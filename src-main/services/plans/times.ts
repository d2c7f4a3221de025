import type { PlanTime } from '../../../shared/contract/plans.ts';
import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import type { WallTime } from '../../../shared/domain/ids.ts';
import { isTimeZone } from '../../../shared/domain/time-zone.ts';
import { cron, type Said, type Times } from './cron-times.ts';
import { repeatedTimes } from './repeated-times.ts';
import { singleTime } from './single-time.ts';

const examples: Readonly<Record<PlanTime['type'], string>> = {
  every:
    'Say it like “day at 02:00”, “monday at 9:00”, “weekday at 18:30”, “hour”, “15 minutes”, or a cron line: “0 2 * * *”.',
  at: 'Say it like “2026-12-24 18:00”, “tomorrow 7:00”, “friday 18:30” or “in 2 hours”.',
};

/** Reads what was said at `since`. Fails as `bad-input`, with examples. */
export function readTimes({ type, text, timeZone }: PlanTime, since: WallTime): Result<Times> {
  if (!isTimeZone(timeZone))
    return fail('bad-input', `There is no time zone “${timeZone}”.`, 'Name it by a place, such as Europe/Berlin.');
  const said = { words: text.trim().toLowerCase().replace(/\s+/g, ' '), timeZone, since };
  const times = type === 'at' ? once(said) : (repeatedTimes(said) ?? ofCronLine(said));
  return typeof times === 'object'
    ? ok(times)
    : fail('bad-input', `“${text}” cannot be read as a time${times}.`, examples[type]);
}

/** As `readTimes`, for a new plan: fails also when its time is over, or never comes. */
export function timesToCome(when: PlanTime, now: WallTime): Result<Times> {
  const times = readTimes(when, now);
  if (!times.ok || times.value.after(now) !== null) return times;
  return fail('bad-input', `“${when.text}” ${when.type === 'at' ? 'is over' : 'never comes'}.`, examples[when.type]);
}

/** Answers why not, as the end of a sentence. */
function once(said: Said): Times | string {
  const due = singleTime(said);
  return due === null ? '' : { after: (time) => (due > time ? due : null) };
}

/** Answers why not, as the end of a sentence. */
function ofCronLine({ words, timeZone }: Said): Times | string {
  if (!/^(@[a-z]+|[*\d]\S*( \S+){4})$/.test(words)) return '';
  try {
    return cron(words, timeZone);
  } catch (error) {
    return `: ${error instanceof Error ? error.message.replace(/^\w+: |\.$/g, '') : String(error)}`;
  }
}
