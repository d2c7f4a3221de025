import { expect, test } from 'vitest';
import type { Summary } from '../../../../../shared/contract/summary.ts';
import { trayStatus, type TrayModel } from '../../../../../src-main/hosts/electron/tray/tray-model.ts';

function toolTip(...jobs: { taskCount: number; percent: number | null }[]): string {
  const own = jobs.map((job) => ({ ...job, from: null, outcome: null }));
  const summary = { swarm: 'Home', running: 0, self: { kind: 'idle', tasks: 0 }, jobs: own } as Summary;
  return trayStatus({ node: { kind: 'running' }, summary } as TrayModel, { hasCounts: true });
}

test('the tray counts tasks, so that a waiting command does not halve the progress of a job at 12 of 60', () => {
  const large = { taskCount: 60, percent: 20 };
  expect(toolTip(large)).toMatch(/^20 % done/);
  expect(toolTip(large, { taskCount: 1, percent: null })).toMatch(/^20 % done/);
  expect(toolTip(large, { taskCount: 1, percent: 0 })).toMatch(/^19 % of 2 jobs done/);
});
