import { describe, expect, it } from 'vitest';
import { nodeId, slot } from '../../../../shared/domain/ids.ts';
import { instant } from '../../../../src-main/core/machine/time.ts';
import { LivenessTracker } from '../../../../src-main/core/membership/liveness-tracker.ts';

const b = nodeId('b');
const gapMs = 1_000;
const answer = (committed: number, incarnation = 'b1') => ({ committed: slot(committed), incarnation });

function startedTracker(): LivenessTracker {
  const kept = new LivenessTracker(gapMs);
  kept.startTerm(instant(0));
  return kept;
}

describe('the liveness tracker', () => {
  it('measures steady time from the first reply to the latest, if there is no gap', () => {
    const kept = startedTracker();
    for (const at of [100, 900, 1_800]) kept.recordAck(instant(at), b, answer(7));
    expect(kept.steadyMs(instant(2_000), b)).toBe(1_700);
    expect(kept.liveNodes(instant(2_000))).toEqual([{ node: b, committed: 7, incarnation: 'b1', steadyMs: 1_700 }]);
  });

  it('gives no steady time to a machine that replied once and has merely not timed out yet', () => {
    const kept = startedTracker();
    kept.recordAck(instant(100), b, answer(1));
    expect(kept.steadyMs(instant(1_000), b)).toBe(0);
  });

  it('resets after a gap and after a closed connection', () => {
    const kept = startedTracker();
    kept.recordAck(instant(100), b, answer(1));
    kept.recordAck(instant(2_000), b, answer(1));
    expect(kept.steadyMs(instant(2_000), b)).toBe(0);
    kept.recordAck(instant(2_500), b, answer(1));
    kept.markDisconnected(b);
    expect(kept.steadyMs(instant(2_500), b)).toBeNull();
    kept.recordAck(instant(2_600), b, answer(1));
    expect(kept.steadyMs(instant(2_600), b)).toBe(0);
  });

  it('resets when the incarnation changes', () => {
    const kept = startedTracker();
    kept.recordAck(instant(100), b, answer(1));
    kept.recordAck(instant(500), b, answer(1, 'b2'));
    kept.recordAck(instant(600), b, answer(1, 'b2'));
    expect(kept.steadyMs(instant(600), b)).toBe(100);
  });

  it('measures absence from the last reply, or from the start of the term', () => {
    const kept = startedTracker();
    expect(kept.absentMs(instant(5_000), b)).toBe(5_000);
    kept.recordAck(instant(6_000), b, answer(1));
    expect(kept.absentMs(instant(6_500), b)).toBe(0);
    expect(kept.absentMs(instant(9_000), b)).toBe(3_000);
  });

  it('does not list a silent machine as live, and drops its progress once it is forgotten', () => {
    const kept = startedTracker();
    kept.recordAck(instant(100), b, answer(3));
    expect(kept.liveNodes(instant(2_000))).toEqual([]);
    expect([...kept.progress]).toEqual([[b, 3]]);
    kept.markDisconnected(b);
    expect([...kept.progress]).toEqual([]);
  });
});
