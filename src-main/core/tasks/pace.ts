import type { JobId, NodeId, WallTime } from '../../../shared/domain/ids.ts';
import type { Job, Task } from './job.ts';
import { briefPerSlot, fleetingPerSlot, quickPerSlot, type Worker } from './seats.ts';

/** From its assignment to its end, with its files and its wait for a slot. */
const briefMs = 1_000;
/** Behind four times as many others it would still be brief, */
const fleetingMs = 200;
/** and there it takes four times as long. */
const stillFleetingMs = (fleetingMs * fleetingPerSlot) / quickPerSlot;
/** Less than that, or the wait behind all that a machine ends in this time would be taken for a longer task. */
const latelyMs = 500;

/** A quick task is over before its machine says that it runs. */
function perSlotAfter({ spec }: Job, tookMs: number, wasSeenRunning: boolean, perSlot: number): number {
  if (tookMs > briefMs) return 1;
  if (wasSeenRunning) return briefPerSlot;
  // Of tasks that are to run once all fail that a lost machine had.
  const mostMs = perSlot === fleetingPerSlot ? stillFleetingMs : fleetingMs;
  return tookMs > mostMs || spec.once === true ? quickPerSlot : fleetingPerSlot;
}

/** Ends of tasks on one machine, of which the older ones count less. */
interface Lately {
  readonly ends: number;
  readonly at: WallTime;
}

function withEnd(before: Lately | undefined, at: WallTime): Lately {
  const kept = before === undefined ? 0 : before.ends * Math.max(0, 1 - Math.abs(at - before.at) / latelyMs);
  return { ends: kept + 1, at };
}

/** How long the latest task of each unfinished job took, and how many may therefore be at a machine for each slot. */
export class Pace {
  readonly #jobs = new Map<JobId, { readonly perSlot: number; readonly lately: Map<NodeId, Lately> }>();

  noteEnded(job: Job | null, task: Task | null): void {
    const attempt = task?.attempts.at(-1);
    // One that could not start says nothing of how long the others take.
    if (
      job === null ||
      attempt === undefined ||
      attempt.endedAt === null ||
      attempt.outcome?.type === 'broken' ||
      attempt.state === 'rejected'
    )
      return;
    const { node, assignedAt, startedAt, endedAt } = attempt;
    const { perSlot = 1, lately = new Map<NodeId, Lately>() } = this.#jobs.get(job.id) ?? {};
    lately.set(node, withEnd(lately.get(node), endedAt));
    if (job.endedAt !== null) this.#jobs.delete(job.id);
    else
      this.#jobs.set(job.id, { perSlot: perSlotAfter(job, endedAt - assignedAt, startedAt !== null, perSlot), lately });
  }

  /** For a job of which nothing is known yet: one. Of fleeting tasks a machine may have as many as it has lately ended. */
  perSlot(job: JobId, { node, slots }: Pick<Worker, 'node' | 'slots'>): number {
    const { perSlot = 1, lately } = this.#jobs.get(job) ?? {};
    if (perSlot < fleetingPerSlot) return perSlot;
    return Math.max(perSlot, Math.floor((lately?.get(node)?.ends ?? 0) / Math.max(1, slots)));
  }
}
