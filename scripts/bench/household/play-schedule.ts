/** Plays a schedule on a LAN and records what happened. */
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Lan } from '../../lan/lan.ts';
import type { Machine } from '../../lan/machine.ts';
import { parseAttempts } from './attempts.ts';
import { JobFolder } from './job-folder.ts';
import { disagreements, type ListedJob, type Observations } from './check-observations.ts';
import type { Fault, Schedule } from './schedule.ts';

/**
 * After the schedule ends, jobs may finish without faults until no task has run for `stalledMs`, for at most
 * `drainSeconds`.
 */
const drainSeconds = 1_800;
const stalledMs = 60_000;
/** An attempt that lost the race is observed until it stops logging. */
const quietMs = 2_000;

export async function playSchedule(
  lan: Lan,
  schedule: Schedule,
  report: (line: string) => void,
): Promise<Observations> {
  const attemptLog = join(lan.folder, 'attempts.log');
  writeFileSync(attemptLog, '');
  const folders = schedule.jobs.map((job) => new JobFolder(job, machineNamed(lan, job.submitter).folder));
  const names = new Map<string, string>();
  for (const { api, name } of lan.machines) names.set((await api.swarm.overview()).view.self.id, name);

  const startedAt = Date.now();
  const now = (): number => (Date.now() - startedAt) / 1_000;
  const at = (time: number): Promise<void> => sleep(Math.max(0, 1_000 * (time - now())));
  const log = (line: string): void => report(`${now().toFixed(1).padStart(7)} s  ${line}`);
  log(`started at ${new Date(startedAt).toISOString()}`);

  const errors: string[] = [];
  const submit = async (folder: JobFolder): Promise<void> => {
    const { name, submitter, assign, taskSeconds } = folder.job;
    await at(folder.job.at);
    log(`${submitter} submits ${name} (${assign ?? 'default'}): ${taskSeconds.join(', ')} s`);
    const { exitCode, stderr } = await machineNamed(lan, submitter).cli(
      folder.submitArguments(attemptLog),
      1_000 * drainSeconds,
    );
    if (exitCode !== 0) errors.push(`submitting ${name} ended with ${exitCode}: ${stderr.trim()}`);
  };
  // Not awaited: a command that hangs shows up as a missing job.
  for (const folder of folders) void submit(folder);

  const injections = schedule.faults.map(async (fault, index): Promise<Fault> => {
    await at(fault.from);
    log(`${'machine' in fault ? `${fault.machine}: ` : ''}${fault.kind} until ${fault.to} s`);
    const from = now();
    const undo = inject(lan, fault, index);
    await at(fault.to);
    undo();
    return { ...fault, from, to: now() };
  });
  const pollResults = () => folders.flatMap((folder) => folder.pollResults());
  for (; now() < schedule.seconds; await sleep(1_000)) pollResults();
  const faults = await Promise.all(injections);

  log('no more faults; waiting for the remaining jobs');
  const drainStartedAt = Date.now();
  const taskCount = schedule.jobs.flatMap(({ taskSeconds }) => taskSeconds).length;
  const listings: Record<string, ListedJob[]> = {};
  for (; now() < schedule.seconds + drainSeconds; await sleep(1_000)) {
    for (const machine of lan.machines) listings[machine.name] = await listJobs(machine).catch(() => []);
    const isDone =
      new Set(pollResults().map(({ task }) => task)).size >= taskCount &&
      disagreements(listings).length === 0 &&
      Object.values(listings).every((jobs) => jobs.every(({ state }) => state === 'succeeded'));
    if (Date.now() - Math.max(drainStartedAt, statSync(attemptLog).mtimeMs) > (isDone ? quietMs : stalledMs)) break;
  }
  const crashed = lan.machines.filter(({ node }) => node.unexpectedExit !== null);
  return {
    schedule: { ...schedule, faults },
    endedAt: now(),
    attempts: parseAttempts(readFileSync(attemptLog, 'utf8'), startedAt, names),
    results: pollResults(),
    listings,
    errors: [...errors, ...crashed.map(({ name, node }) => `the node of ${name} exited with ${node.unexpectedExit}`)],
  };
}

function machineNamed(lan: Lan, name: string): Machine {
  const machine = lan.machines.find((one) => one.name === name);
  if (machine === undefined) throw new Error(`there is no machine ${name}`);
  return machine;
}

/** Starts a fault and returns the function that ends it. */
function inject(lan: Lan, fault: Fault, index: number): () => void {
  if (fault.kind === 'router-reboot') {
    lan.network.routerOff();
    return () => lan.network.routerOn();
  }
  const machine = machineNamed(lan, fault.machine);
  if (fault.kind === 'sleep') {
    machine.sleep();
    return () => machine.wake();
  }
  machine.host.linkDown(fault.kind);
  // Each machine has its own range of 50 addresses.
  if (fault.kind === 'new-address') machine.host.readdress(50 * (lan.machines.indexOf(machine) + 1) + (index % 50));
  return () => machine.host.linkUp(fault.kind);
}

async function listJobs(machine: Machine): Promise<ListedJob[]> {
  const { view } = await machine.api.tasks.list(undefined, { signal: AbortSignal.timeout(10_000) });
  return view.jobs.map(({ id, name, state, counts }) => ({ id, name, state, succeeded: counts.succeeded }));
}
