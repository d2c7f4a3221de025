const weekdays = ['sunday', 'monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday'];
const groups = new Map([
  ['day', '*'],
  ['night', '*'],
  ['weekday', '1-5'],
  ['workday', '1-5'],
  ['weekend', '0,6'],
]);

/**
 * Converts a lower-case day name such as "monday", "mondays", "mon", "weekday" or "day" to a cron weekday field; null
 * for anything else.
 */
export function parseCronWeekday(word: string): string | null {
  const group = groups.get(word.replace(/s$/, ''));
  if (group !== undefined) return group;
  const at = weekdays.findIndex((name) => word === name || word === `${name}s` || word === name.slice(0, 3));
  return at < 0 ? null : String(at);
}

export interface TimeOfDay {
  readonly hour: number;
  readonly minute: number;
}

/** Parses "02:00", "9.15", "7", "6 pm" or "noon"; null for anything else. */
export function parseTimeOfDay(text: string): TimeOfDay | null {
  if (text === 'noon') return { hour: 12, minute: 0 };
  if (text === 'midnight') return { hour: 0, minute: 0 };
  const found = /^(\d{1,2})(?:[:.](\d{2}))? ?(am|pm)?$/.exec(text);
  if (found === null) return null;
  const [, hours, minutes = '0', half] = found;
  const count = Number(hours);
  const minute = Number(minutes);
  const hour = half === undefined ? count : (count % 12) + (half === 'pm' ? 12 : 0);
  const isValidHour = half === undefined ? hour < 24 : count >= 1 && count <= 12;
  return isValidHour && minute < 60 ? { hour, minute } : null;
}
