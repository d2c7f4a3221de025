import { expect, it } from 'vitest';
import { fencingToken, jobId, nodeId, sessionId, wallTime } from '../../../../../../shared/domain/ids.ts';
import { RunTimes } from '../../../../../../src-main/core/tasks/run-times.ts';
import { timeLimitOf } from '../../../../../../src-main/services/jobs/run/execute/time-limit.ts';
import { spec } from '../../../../core/state-machine/harness.ts';

it('the time limit is a multiple of the typical run time once enough tasks have succeeded, capped by the fixed limit', () => {
  const slow = nodeId('slow');
  const other = nodeId('other');
  const times = new RunTimes();
  const limit = (on = slow, timeoutMs: number | null = null): number | null =>
    timeLimitOf({ id: jobId(1), spec: spec({ timeoutUsual: 5, timeoutMs }) }, on, (job) => times.of(job));
  const end = (node = slow, ms = 20_000): void =>
    times.recordSuccess(
      { id: jobId(1), spec: spec({ timeoutUsual: 5 }), taskCount: 9 },
      {
        index: 0,
        outputs: null,
        attempts: [
          {
            number: 1,
            node,
            session: sessionId('s'),
            token: fencingToken(1),
            state: 'succeeded',
            reason: '',
            assignedAt: wallTime(0),
            startedAt: null,
            endedAt: wallTime(ms),
            outcome: null,
          },
        ],
      },
    );
  for (let task = 0; task < 4; task++) end();
  expect(limit()).toBe(null);
  end();
  expect([limit(), limit(other), limit(slow, 60_000)]).toEqual([100_000, 100_000, 60_000]);
  for (let task = 0; task < 64; task++) end(other, 100);
  expect(limit(other)).toBe(10_000);
});
