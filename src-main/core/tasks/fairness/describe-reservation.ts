import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Job } from '../job.ts';
import { describeMemoryShortage } from '../memory/describe-memory.ts';
import { hasCapacityFor, whyIneligible, type PlacementView } from '../placement.ts';
import { describeShortage, resourcesPerTask } from '../task-resources.ts';
import { capacityFor, withExpectedMemory, type Reservation, type Worker } from '../worker-choosers.ts';

/** The reservation that keeps the job's tasks from the machine's free room, if there is one. */
export const reservationAgainst = (view: PlacementView, job: Job, worker: Worker): Reservation | undefined =>
  view
    .reservations()
    .find(
      (each) =>
        each.worker.node === worker.node &&
        !each.admits(job, withExpectedMemory(worker, view.tasks.takenOn(worker.node))),
    );

/** Says which reservation the job waits for or behind; null if none is the reason. */
export function describeReservation(view: PlacementView, job: Job): Text | null {
  const free = view.workers.filter(
    (worker) => whyIneligible(job, worker) === null && hasCapacityFor(job, worker, view.tasks.takenOn(worker.node)),
  );
  const against = free.flatMap((worker) => reservationAgainst(view, job, worker) ?? []);
  if (against.length < free.length) return null;
  if (against[0] !== undefined)
    return msg('placement.reservedForOther', { machine: against[0].worker.name, job: against[0].job.id });
  const { worker } = view.reservations().find((each) => each.job.id === job.id) ?? {};
  if (worker === undefined || view.tasks.takenOn(worker.node).slots >= worker.slots) return null;
  const shortage =
    describeShortage(capacityFor(worker, job.submitter), view.tasks.takenOn(worker.node), resourcesPerTask(job.spec)) ??
    describeMemoryShortage(job, worker);
  return shortage === null ? null : msg('placement.reservedForIt', { machine: worker.name, shortage });
}
