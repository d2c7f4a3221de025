import { expect, it } from 'vitest';
import { activityFromPs } from '../../../../src-main/adapters/process/process-activity.ts';

it("sums the processor time in the output of macOS's ps, and finds the processes that wait to run", () => {
  const output = '   81 R+     1:02.50\n   82 Ss     0:00.25\n12345 U    120:00.00\n';
  expect(activityFromPs(output)).toEqual({ cpuMs: 7_262_750, writtenBytes: 0, runnable: [81, 12_345] });
});
