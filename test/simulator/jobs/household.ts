import { checkObservations } from '../../../scripts/bench/household/check-observations.ts';
import { alwaysOn, drawSchedule, machineNames, slotsPerMachine } from '../../../scripts/bench/household/schedule.ts';
import { nodeId, slot, wallTime } from '../../../shared/domain/ids.ts';
import { assigners } from '../../../shared/domain/task.ts';
import { applyCommand } from '../../../src-main/core/state-machine/command-table.ts';
import { JobWorld } from './job-world.ts';

/** Runs the hour of `npm run bench -- household` in simulated time, with the same checks. */
export async function simulateHousehold(seed: number, schedule = drawSchedule(seed, 60)) {
  const world = new JobWorld(seed, machineNames, slotsPerMachine);
  const { machines, queue } = world;
  // The real swarm knows from its sessions which machine has been on for longest.
  const command = { type: 'rank-pinned', node: nodeId(alwaysOn), pin: 'home-base', by: alwaysOn } as const;
  applyCommand({ state: world.consensus, slot: slot(1), at: wallTime(0) }, command);
  for (const machine of machines) {
    for (const fault of schedule.faults)
      if (fault.kind === 'router-reboot' || fault.machine === machine.node)
        queue.at(1_000 * fault.from + 100, () =>
          machine[fault.kind === 'sleep' ? 'sleep' : 'dropWifi'](1_000 * (fault.to - fault.from)),
        );
    for (const { at, name, submitter, assign, race, taskSeconds } of schedule.jobs) {
      const change = {
        name,
        argv: ['work', '{file}'],
        env: { SECONDS: taskSeconds.join() },
        policy: 'fastest',
        race,
        assign: assigners.find((way) => way === assign),
      } as const;
      if (submitter === machine.node)
        queue.at(1_000 * at + 50, () => void machine.submit(taskSeconds.length, 0, change));
    }
  }
  await world.pass(1_000 * schedule.seconds);
  while (!world.isSettled && queue.now < 1_000 * (schedule.seconds + 3_600)) await world.pass(10_000);
  const attempts = world.runs.map((run, at) => ({
    run,
    id: String(at),
    task: `${run.spec.name}.${run.key.index}`,
    machine: run.node,
    from: run.from,
    to: run.to,
    workedSeconds: run.seconds,
    finished: run.end === 'succeeded',
  }));
  const listings = machines.map(({ node, jobs }) => {
    const known = jobs?.stores.all.flatMap(({ state }) => state.tasks.jobs()) ?? [];
    return [
      node,
      known.map(({ id, spec: { name }, state, counts: { succeeded } }) => ({ id, name, state, succeeded })),
    ] as const;
  });
  world.end();
  return checkObservations({
    schedule,
    attempts,
    endedAt: queue.now / 1_000,
    listings: Object.fromEntries(listings),
    errors: world.violations,
    results: attempts.flatMap(({ run, id, task }) =>
      world.isAccepted(run) ? { task, attempt: id, intact: true } : [],
    ),
  });
}
