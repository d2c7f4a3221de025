import { expect, test } from 'vitest';
import { describePeriod, periodsOf, toPeriod, weekdays } from '../../../src-renderer/views/settings/hour-periods.ts';

test.each([
  [weekdays, '22:00', '07:00', '22:00-07:00'],
  [weekdays, '00:00', '00:00', '00:00-00:00'],
  [['fri', 'mon', 'tue', 'wed', 'thu'], '18:00', '08:00', 'mon-fri 18:00-08:00'],
  [['sat', 'sun'], '00:00', '00:00', 'sat sun'],
  [['mon', 'wed', 'thu', 'fri', 'sun'], '09:00', '09:00', 'mon wed-fri sun 09:00-09:00'],
])('%j from %s to %s is “%s”', (days, from, to, period) => {
  expect(toPeriod(days, from, to)).toBe(period);
});

test('periods that were typed keep their words', () => {
  expect(periodsOf('Sat and Sun 6pm to noon,, fri-mon ')).toEqual(['Sat and Sun 6pm to noon', 'fri-mon']);
  expect(describePeriod('fri-mon 6pm to noon')).toBe('Fri–Mon 6pm to noon');
});
