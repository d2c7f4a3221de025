import { expect, it } from 'vitest';
import { readRecordedLog, recordedLogNames, Replay } from './recorded-log.ts';

it.each(recordedLogNames)('%s replays to the states that its releases had', (name) => {
  const log = readRecordedLog(name);
  const replay = new Replay(log);
  for (const [index, step] of log.steps.entries()) {
    if (index === Math.floor(log.steps.length / 2)) replay.restart();
    // A later snapshot of the release holds the state that its entries have led to.
    const before = index === 0 || 'digest' in step ? null : replay.snapshot;
    replay.play(step);
    if ('digest' in step) expect(replay.digest, `step ${index}`).toBe(step.digest);
    else if (before !== null) expect(replay.snapshot, `step ${index}`).toBe(before);
  }
});
