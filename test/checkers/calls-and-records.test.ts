import { describe, expect, it } from 'vitest';
import { checkCallEffects } from './call-effects.ts';
import { checkDhtRecords, type RecordPut } from './dht-records.ts';

describe('the checker of calls', () => {
  it.each([
    ['carried out', 0, ['call 1 did not run, but its caller was told so']],
    ['carried out', 1, []],
    ['carried out', 2, ['call 1 ran 2 times']],
    ['not carried out', 0, []],
    ['not carried out', 1, ['call 1 ran, but its caller was told so']],
    ['unknown', 0, []],
    ['unknown', 1, []],
    ['unknown', 2, ['call 1 ran 2 times']],
  ] as const)('judges a call that is reported as %s and ran %i times', (outcome, count, problems) => {
    const runs = Array.from({ length: count }, () => '1');
    expect(checkCallEffects([{ id: '1', outcome, detail: 'so' }], [...runs, '2'])).toEqual(problems);
  });
});

describe('the checker of records', () => {
  const puts: RecordPut[] = [
    { record: 'menu', version: 1, acknowledgedAt: 10, isEverywhere: true },
    { record: 'menu', version: 2, acknowledgedAt: 20, isEverywhere: true },
    { record: 'menu', version: 3, acknowledgedAt: 30, isEverywhere: false },
    { record: 'menu', version: 4, acknowledgedAt: null, isEverywhere: false },
  ];

  it.each([
    ['“not found” before the first acknowledgement', 5, null, false, 0],
    ['“not found” after it', 15, null, false, 1],
    ['a version older than one that all machines got', 25, 1, false, 1],
    ['a stale version during faults', 35, 2, false, 0],
    ['a stale version in a settled swarm', 35, 2, true, 1],
    ['the last acknowledged version', 45, 3, true, 0],
    ['a version whose put failed', 45, 4, true, 0],
    ['a version that was never put', 45, 5, false, 1],
  ])('judges %s', (_what, start, version, isSettled, problems) => {
    expect(checkDhtRecords(puts, [{ record: 'menu', reader: 'ann', start, version, isSettled }])).toHaveLength(
      problems,
    );
  });
});
