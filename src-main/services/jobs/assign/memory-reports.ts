import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { MemoryReport } from '../../../core/tasks/measurements.ts';
import { decodeMessage } from '../../../formats/request-type.ts';
import { memoryRowsMax, messages } from '../../../formats/requests.ts';
import type { Broadcast } from '../../../ports/broadcast.ts';
import type { Clock } from '../../../ports/clock.ts';

const topic = 'skein/memory/1';
/**
 * A report is sent when it changes, but at most this often, and repeated while it matters. The minimum is well below the
 * memory governor's tick, so that a change is never held back until the next one.
 */
const intervalMs = { least: 250, most: 15_000 };
const staleMs = 3 * intervalMs.most;
/** A change by this share is worth a report. So is any that changes how many tasks fit. */
const significantChange = 0.1;
/** Changes in how many tasks fit only count up to this many tasks. */
const fittingTasksMax = 16;

interface MemoryReportsOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly broadcast: Pick<Broadcast, 'publish' | 'subscribe'>;
}

/**
 * Broadcasts this machine's memory report and keeps the latest one of each member, for placement. Machines only report
 * while some job needs much memory.
 */
export class MemoryReports {
  readonly #options: MemoryReportsOptions;
  readonly #reports = new Map<NodeId, { readonly report: MemoryReport; readonly at: number }>();

  constructor(options: MemoryReportsOptions) {
    this.#options = options;
    options.broadcast.subscribe(topic, (from, bytes) => {
      const sent = from === options.self ? undefined : decodeMessage(messages.memoryReport, bytes);
      if (sent === undefined) return;
      this.#reports.set(from, { report: { ...sent, peaks: new Map(sent.peaks) }, at: options.clock.now() });
    });
  }

  of(node: NodeId): MemoryReport | null {
    const latest = this.#reports.get(node);
    return latest === undefined || this.#options.clock.now() - latest.at > staleMs ? null : latest.report;
  }

  /** Publishes this machine's report if one is due. */
  publishIfDue(report: MemoryReport): void {
    const { self, clock, broadcast } = this.#options;
    const last = this.#reports.get(self);
    if (last !== undefined) {
      const waitMs = hasChanged(last.report, report) ? intervalMs.least : intervalMs.most;
      if (clock.now() - last.at < waitMs) return;
    }
    this.#reports.set(self, { report, at: clock.now() });
    const peaks = [...report.peaks].slice(-memoryRowsMax);
    broadcast.publish(topic, Buffer.from(JSON.stringify({ ...report, peaks })));
  }
}

const differ = (one: number, other: number): boolean => Math.abs(one - other) > significantChange * one;

function hasChanged(last: MemoryReport, next: MemoryReport): boolean {
  if (differ(last.budgetBytes, next.budgetBytes)) return true;
  if (next.gpus?.some(({ usedBytes }, index) => differ(last.gpus?.[index]?.usedBytes ?? -1, usedBytes))) return true;

  const fittingTasks = ({ budgetBytes }: MemoryReport, peak: number): number =>
    Math.min(fittingTasksMax, Math.floor(budgetBytes / peak));
  return [...next.peaks].some(([job, peak]) => {
    const lastPeak = last.peaks.get(job);
    if (lastPeak === undefined || differ(lastPeak, peak)) return true;
    return peak > 0 && fittingTasks(last, lastPeak) !== fittingTasks(next, peak);
  });
}
