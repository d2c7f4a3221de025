import type { JobId } from '../../../shared/domain/ids.ts';
import type { Job, Task } from './job.ts';
import { briefPerSlot, fleetingPerSlot, quickPerSlot } from './seats.ts';

/** From its assignment to its end, with its files and its wait for a slot. */
const briefMs = 1_000;
/** Behind four times as many others it would still be brief, */
const fleetingMs = 200;
/** and there it takes four times as long. */
const stillFleetingMs = (fleetingMs * fleetingPerSlot) / quickPerSlot;

/** A quick task is over before its machine says that it runs. */
function perSlotAfter({ spec }: Job, tookMs: number, wasSeenRunning: boolean, perSlot: number): number {
  if (tookMs > briefMs) return 1;
  if (wasSeenRunning) return briefPerSlot;
  // Of tasks that are to run once all fail that a lost machine had.
  const mostMs = perSlot === fleetingPerSlot ? stillFleetingMs : fleetingMs;
  return tookMs > mostMs || spec.once === true ? quickPerSlot : fleetingPerSlot;
}

/** How long the latest task of each unfinished job took, and how many may therefore be at a machine for each slot. */
export class Pace {
  readonly #perSlot = new Map<JobId, number>();

  noteEnded(job: Job | null, task: Task | null): void {
    const { endedAt = null, assignedAt = null, startedAt = null, outcome = null } = task?.attempts.at(-1) ?? {};
    // One that could not start says nothing of how long the others take.
    if (job === null || endedAt === null || assignedAt === null || outcome?.type === 'broken') return;
    const perSlot = perSlotAfter(job, endedAt - assignedAt, startedAt !== null, this.perSlot(job.id));
    if (job.endedAt === null) this.#perSlot.set(job.id, perSlot);
    else this.#perSlot.delete(job.id);
  }

  /** For a job of which nothing is known yet: one. */
  perSlot(job: JobId): number {
    return this.#perSlot.get(job) ?? 1;
  }

  clear(): void {
    this.#perSlot.clear();
  }
}
