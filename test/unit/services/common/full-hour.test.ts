import { expect, it } from 'vitest';
import { wallTime } from '../../../../shared/domain/ids.ts';
import { msUntilFullHour } from '../../../../src-main/services/common/full-hour.ts';

it('hourly work is due on the next full hour, and only once if its timer fires early', () => {
  const waits = ['09:40:00', '09:59:59', '10:00:00'].map((time) =>
    msUntilFullHour(wallTime(Date.parse(`2026-01-01T${time}Z`))),
  );
  expect(waits).toEqual([1_200_000, 3_601_000, 3_600_000]);
});
