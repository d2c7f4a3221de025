import type { SwarmTimeline } from '../../../shared/contract/job-views.ts';
import type { TaskState } from '../../../shared/domain/task.ts';
import { demoJobs, demoPeers, nodes, type DemoVariant } from './demo-swarm.ts';

const minuteMs = 60_000;

interface Work {
  readonly job: number;
  /** Minutes ago. */
  readonly from: number;
  readonly to: number;
  /** The number of slots that the job uses on each machine. */
  readonly on: Partial<Record<keyof typeof nodes, number>>;
  readonly taskSeconds: number;
  /** The machine that went offline at the end. Its tasks were rerun on another. */
  readonly lostOn?: keyof typeof nodes;
}

const works: readonly Work[] = [
  { job: 209, from: 306, to: 300, on: { render: 12 }, taskSeconds: 11 },
  { job: 210, from: 180, to: 176, on: { desk: 1, studio: 1, laptop: 1 }, taskSeconds: 200 },
  { job: 211, from: 120, to: 95, on: { studio: 4, render: 3 }, taskSeconds: 170 },
  { job: 212, from: 64, to: 23, on: { render: 10, studio: 4, desk: 3 }, taskSeconds: 95 },
  { job: 212, from: 64, to: 41, on: { attic: 2 }, taskSeconds: 260, lostOn: 'attic' },
  { job: 214, from: 22, to: 0, on: { render: 12, studio: 8 }, taskSeconds: 75 },
  { job: 212, from: 12, to: 0, on: { desk: 2 }, taskSeconds: 900 },
];

/** The timeline of the demo jobs. One machine was idle, and one was lost. */
export function demoSwarmTimeline(variant: DemoVariant, now: number, minutes: number): SwarmTimeline {
  const since = now - minutes * minuteMs;
  const machines = demoPeers(variant, now).map(({ id, name }) => ({ id, name }));
  const attempts: SwarmTimeline['attempts'] = {
    job: [],
    task: [],
    number: [],
    machine: [],
    state: [],
    assignedAt: [],
    startedAt: [],
    endedAt: [],
  };
  const known = demoJobs(variant, now);
  const nextTask = new Map<number, number>();
  const add = (
    { job, on }: { job: number; on: string },
    { task, number }: { task: number; number: number },
    state: TaskState,
    [from, to]: readonly [number, number | null],
  ): void => {
    if ((to ?? now) < since) return;
    attempts.job.push(job);
    attempts.task.push(task);
    attempts.number.push(number);
    attempts.machine.push(machines.findIndex(({ name }) => name === on));
    attempts.state.push(state);
    attempts.assignedAt.push(from);
    attempts.startedAt.push(from + 2_000);
    attempts.endedAt.push(to);
  };
  for (const { job, lostOn, ...work } of known.length === 0 ? [] : works)
    for (const [machineKey, slots = 0] of Object.entries(work.on))
      for (let slot = 0; slot < slots; slot++) {
        const on = nodes[machineKey as keyof typeof nodes].name;
        const last = now - work.to * minuteMs;
        for (let from = now - work.from * minuteMs + slot * 700; from < last;) {
          const task = nextTask.get(job) ?? 0;
          nextTask.set(job, task + 1);
          const end = from + work.taskSeconds * (600 + ((task * 37) % 80) * 10);
          const isLost = machineKey === lostOn && end > last;
          const state = isLost ? 'lost' : end > now ? 'running' : task % 83 === 41 ? 'failed' : 'succeeded';
          add({ job, on }, { task, number: 1 }, state, [from, isLost ? last : end > now ? null : end]);
          if (isLost)
            add({ job, on: nodes.desk.name }, { task, number: 2 }, 'succeeded', [last + 20_000, last + 200_000]);
          from = end;
        }
      }
  const jobs = known.filter(({ id }) => attempts.job.includes(id)).map(({ id, name }) => ({ id, name }));
  return { since, isWhole: true, machines, jobs, attempts };
}
