import type { FailedStep } from './record-failure.ts';
import type { ColdStart } from './cold-start.ts';
import type { FaultSignal } from './system-under-test.ts';
import type { FailoverResult } from './failover.ts';
import type { IdleUsage } from './idle-usage.ts';
import type { WorkloadResult } from './workloads.ts';

export const coordinationRowNames = [
  'idle',
  'write-256',
  'write-1',
  'read-256',
  'read-1',
  'lock-16',
  'lock-1',
  'failover-kill',
  'failover-silent',
  'hand-over',
  'cold-start',
  'simulator',
] as const;
export type CoordinationRow = (typeof coordinationRowNames)[number];

/** Results by system, or for Skein alone. Rows that were not run are absent. */
export interface CoordinationResults {
  rows: Partial<Record<CoordinationRow, Record<string, WorkloadResult>>>;
  failover: Partial<Record<FaultSignal, Record<string, FailoverResult>>>;
  idle: Record<string, IdleUsage>;
  coldStart?: ColdStart;
  simulatedHoursPerCoreHour?: number;
  failed: FailedStep[];
}
