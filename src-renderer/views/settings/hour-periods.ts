/**
 * The hours of a policy are a list of periods, such as “mon-fri 18:00-08:00, weekends”. The window adds and removes
 * whole periods and never rewrites one, so those that were typed in other words stay as they are.
 */
import { currentLocale, t } from '../../../shared/language/i18n.ts';

export const weekdays = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];

export const periodsOf = (hours: string): string[] =>
  hours
    .split(',')
    .map((period) => period.trim())
    .filter((period) => period !== '');

/** `days` are among `weekdays`, and at least one. Equal times mean 24 hours. */
export function toPeriod(days: readonly string[], from: string, to: string): string {
  const times = `${from}-${to}`;
  if (days.length === weekdays.length) return times;
  const ranges = weekdays
    .map((day) => (days.includes(day) ? day : '|'))
    .join(' ')
    .replaceAll(/(\w+)(?: \w+)+ (\w+)/g, '$1-$2')
    .match(/[\w-]+/g);
  return [...(ranges ?? []), ...(times === '00:00-00:00' ? [] : [times])].join(' ');
}

export function weekdayName(day: string): string {
  // The year 2024 began on a Monday.
  const date = new Date(2024, 0, 1 + weekdays.indexOf(day));
  return date.toLocaleDateString(currentLocale(), { weekday: 'short' });
}

/** A period with the names of its days in the user's language. Other words stay as they were typed. */
export const describePeriod = (period: string): string =>
  period.replaceAll('-', '–').replaceAll(/[a-z]+/g, (word) => {
    if (word === 'weekends') return t('settings.weekends');
    if (word === 'weekdays') return t('settings.weekdays');
    return weekdays.includes(word) ? weekdayName(word) : word;
  });
