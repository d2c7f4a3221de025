import { describe, expect, it } from 'vitest';
import { fileReportRows } from '../../../../scripts/bench/files/targets.ts';

const sizes = { bigBytes: 1_024 ** 3, smallFiles: 5_000 };

describe('the verdicts on transfers', () => {
  it('compare medians of Skein with those of the rival that the goal names', () => {
    const values = { 'big-input': { Skein: [3, 9, 2], rsync: [4, 6, 5], scp: [1, 1, 1] } };
    expect(fileReportRows({ values }, sizes)).toEqual([
      {
        work: 'input of 1024 MiB',
        values: { Skein: '3.00 s (2.00 to 9.00)', rsync: '5.00 s (4.00 to 6.00)', scp: '1.00 s (1.00 to 1.00)' },
        ratio: '0.6 x',
        aim: 'at most 0.8 x rsync',
        reached: true,
      },
    ]);
  });

  it('compare a repeated transfer with the first one', () => {
    const values = { 'many-files': { Skein: [10] }, 'many-files-again': { Skein: [2] } };
    const [, again] = fileReportRows({ values }, sizes);
    expect(again).toMatchObject({ values: { Skein: '2.00 s' }, ratio: '0.2 x', reached: false });
  });

  it('compare a row without a rival against a fixed limit', () => {
    const values = { 'answers-late': { Skein: [51] } };
    expect(fileReportRows({ values }, sizes)).toMatchObject([
      { values: { Skein: '51 ms' }, ratio: '-', aim: 'at most 50 ms', reached: false },
    ]);
  });

  it('leave a goal undecided when either side was not measured', () => {
    const of = (one: Record<string, number[]>) => fileReportRows({ values: { 'big-result': one } }, sizes);
    expect(of({ Skein: [1] })).toMatchObject([{ ratio: '-', reached: null }]);
    expect(of({ rsync: [1] })).toMatchObject([{ ratio: '-', reached: null }]);
  });
});
