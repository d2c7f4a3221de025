/** Time zones given by a rule, such as `CET-1CEST,M3.5.0,M10.5.0/3` (POSIX.1, section 8.3; RFC 8536, section 3.3). Intl has none. */
export interface PosixZone {
  /** The zone's UTC offset at a time, in milliseconds. */
  readonly offsetAt: (time: number) => number;
  /** The first daylight-saving transition after a time; Infinity if there is none. */
  readonly changeAfter: (time: number) => number;
}

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const name = '(?:[A-Za-z]{3,}|<[A-Za-z\\d+-]{3,}>)';
const span = (hours: string): string => `([+-]?${hours}(?::[0-5]?\\d){0,2})`;
const offset = span('(?:[01]?\\d|2[0-4])');
const change = `,(J?\\d{1,3}|M(?:0?[1-9]|1[0-2])\\.[1-5]\\.[0-6])(?:/${span('\\d{1,3}')})?`;
const rule = new RegExp(`^${name}${offset}(?:(${name})${offset}?(?:${change}${change})?)?$`);

/**
 * Returns null if the text is not a POSIX rule. A rule without dates uses the United States' transitions, as glibc
 * does.
 */
export function parsePosixZone(text: string): PosixZone | null {
  const [, west, summerName, summerWest, start = 'M3.2.0', startAt = '2', end = 'M11.1.0', endAt = '2'] =
    rule.exec(text) ?? [];
  if (west === undefined) return null;
  const standard = 0 - spanMs(west);
  if (summerName === undefined) return { offsetAt: () => standard, changeAfter: () => Infinity };
  const summer = summerWest === undefined ? standard + hourMs : 0 - spanMs(summerWest);
  const changesAround = (time: number): { at: number; offset: number }[] =>
    [-2, -1, 0, 1, 2]
      .map((years) => new Date(time).getUTCFullYear() + years)
      .flatMap((year) => [
        { at: dayOf(start, year) + spanMs(startAt) - standard, offset: summer },
        { at: dayOf(end, year) + spanMs(endAt) - summer, offset: standard },
      ])
      .sort((one, other) => one.at - other.at);
  return {
    offsetAt: (time) => changesAround(time).findLast(({ at }) => at <= time)?.offset ?? standard,
    changeAfter: (time) => changesAround(time).find(({ at }) => at > time)?.at ?? Infinity,
  };
}

function spanMs(text: string): number {
  const [hours = 0, minutes = 0, seconds = 0] = text.split(':').map((part) => Math.abs(Number(part)));
  return (text.startsWith('-') ? -1 : 1) * ((hours * 60 + minutes) * 60 + seconds) * 1_000;
}

/** Midnight UTC of `Jn` (from 1, never counting 29 February), `n` (from 0) or `Mmonth.week.weekday` (week 5 is the last). */
function dayOf(date: string, year: number): number {
  const [first = 0, week = 1, weekday = 0] = date.replace(/^[JM]/, '').split('.').map(Number);
  if (date.startsWith('J')) return first < 60 ? Date.UTC(year, 0, first) : Date.UTC(year, 2, first - 59);
  if (!date.startsWith('M')) return Date.UTC(year, 0, first + 1);
  const month = Date.UTC(year, first - 1, 1);
  const day = month + (((weekday - new Date(month).getUTCDay() + 7) % 7) + 7 * (week - 1)) * dayMs;
  return day < Date.UTC(year, first, 1) ? day : day - 7 * dayMs;
}
