import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Lock } from '../../../shared/contract/locks.ts';
import type { Peer, Policy } from '../../../shared/contract/peers.ts';
import type { Job } from '../../../shared/contract/job-views.ts';
import type { Facts, ObservedSwarm, Views, WorkProcess } from './observed-swarm.ts';

export const lockNames = ['printer', 'scanner'];

/** What is compared, what a view says, and what is so. */
type Claim = readonly [subject: string, said: unknown, fact: unknown];

const distinct = (values: readonly (string | undefined)[]) => [...new Set(values.map(String))].sort();
export const tasksOn = ({ processes }: Facts, name: string) =>
  processes.filter(({ machine, task }) => machine === name && task !== '');
export const tasksOf = ({ processes }: Facts, job: number) =>
  processes.filter(({ task }) => task.startsWith(`${job}.`));
const runningIds = (processes: readonly WorkProcess[]) =>
  distinct(processes.flatMap(({ task, isSuspended }) => (isSuspended || task === '' ? [] : task)));

/** The test sets only hours that exclude the present. */
function takesWorkOf(facts: Facts, machine: string, submitter: string): boolean {
  const policy = facts.policies.get(machine);
  if (policy === undefined || policy.paused !== null || policy.slots === 0) return false;
  const { accepts, when } = policy;
  const isListed = accepts.from === 'listed' && accepts.members.includes(facts.ids.get(submitter) ?? '');
  return machine === submitter || (when.hours === '' && (accepts.from === 'everyone' || isListed));
}

function machineKind({ paused, slots, when, accepts }: Policy, tasks: readonly WorkProcess[]): string {
  if (paused !== null) return 'paused';
  if (slots === 0) return 'no-slots';
  const isShared = accepts.from !== 'nobody' || tasks.some(({ isSuspended }) => isSuspended);
  if (when.hours !== '' && isShared) return 'unavailable';
  return tasks.length > 0 ? 'working' : 'idle';
}

function* machineClaims(facts: Facts, viewer: string, peer: Peer): Generator<Claim> {
  const { name, status } = peer;
  const policy = facts.policies.get(name);
  const tasks = tasksOn(facts, name);
  const kind = status.kind === 'unreachable' ? 'asleep' : status.kind;
  yield [`${name} is`, kind, policy === undefined ? 'asleep' : machineKind(policy, tasks)];
  yield [`tasks that a restart of ${name} interrupts`, status.tasks, tasks.length];
  yield [`running on ${name}`, peer.running, tasks.length];
  yield [`${name} takes its work`, peer.available, takesWorkOf(facts, name, viewer)];
  if (policy !== undefined) yield [`${name} allows management`, peer.managed, policy.management];
  for (const other of [...facts.ids.keys()].filter((each) => each !== name))
    yield [
      `“${peer.accepts}” of ${name} includes ${other}`,
      new RegExp(`every member|${other}`).test(peer.accepts),
      takesWorkOf(facts, name, other),
    ];
  for (const { job, index, status: task, submitter } of peer.assigned?.first ?? []) {
    const id = `${job}.${index}`;
    yield [`${id} runs on ${name}`, task?.kind === 'running', runningIds(tasks).includes(id)];
    yield [`${id} is for`, submitter?.name, facts.jobs.get(job)?.submitter];
  }
}

function* jobClaims(facts: Facts, { id, status, counts, advice = [] }: Job, hasCoordinator: boolean): Generator<Claim> {
  const running = tasksOf(facts, id).filter(({ isSuspended }) => !isSuspended);
  const job = `job ${id} (“${status?.text}”)`;
  yield [`${job} is running`, status?.kind === 'running', running.length > 0];
  yield [`running tasks of ${job}`, status?.counts.running, runningIds(running).length];
  yield [`starting tasks of ${job}`, status?.counts.starting, 0];
  const machines = running.map(({ machine }) => facts.ids.get(machine));
  yield [`machines of ${job}`, distinct(status?.runningOn ?? []), distinct(machines)];
  const { submitter = '', on, lock } = facts.jobs.get(id) ?? {};
  if (facts.jobsOnSleepers.has(id)) return;
  yield [`unreachable tasks of ${job}`, status?.counts.unreachable, 0];
  // A job with a lock, or without its submitter, can wait for other reasons than a machine.
  if (counts.waiting === 0 || !facts.policies.has(submitter) || (lock !== undefined && !hasCoordinator)) return;
  const willing = [...facts.policies].filter(
    ([name, { only }]) =>
      (on ?? name) === name &&
      takesWorkOf(facts, name, submitter) &&
      (name === submitter || only.length === 0 || only.includes('sh')),
  );
  const isSuspended = running.length === 0 && tasksOf(facts, id).length > 0;
  yield [`${job} has advice`, advice.length > 0, willing.length === 0 || isSuspended];
  const free = willing.filter(([name, { slots }]) => tasksOn(facts, name).length < slots).map(([name]) => name);
  if (lock === undefined) yield [`machines with room while ${job} waits`, [], free];
}

function* lockClaims(facts: Facts, name: string, lock: Lock | undefined, hasCoordinator: boolean): Generator<Claim> {
  if (!hasCoordinator) return yield [`${name} is`, lock?.status?.kind ?? 'uncertain', 'uncertain'];
  const holders = facts.processes.filter((each) => each.lock === name);
  const isAwake = ({ node }: { node: { name: string } }) => facts.policies.has(node.name);
  yield [`${name} is held`, lock?.status?.kind === 'held', holders.length > 0];
  yield [
    `holders of ${name}`,
    lock?.holders.filter(isAwake).map(({ node, label, job }) => `${job ?? label} on ${node.name}`) ?? [],
    holders.map(({ machine, label, task }) => `${label || Number.parseInt(task)} on ${machine}`),
  ];
  const waiting = facts.lockCommands.filter(
    (command) => command.lock === name && !holders.some(({ label }) => label === command.label),
  );
  yield [
    `commands that wait for ${name}`,
    distinct(lock?.waiters.filter(isAwake).flatMap(({ label, job }) => (job === undefined ? label : [])) ?? []),
    distinct(waiting.map(({ label }) => label)),
  ];
}

function* claims(facts: Facts, viewer: string, { overview, peers = [], jobs = [], locks }: Views): Generator<Claim> {
  const hasCoordinator = Boolean(overview?.coordinator);
  yield ['machines', peers.map(({ name }) => name), [...facts.ids.keys()]];
  yield ['machines online', overview?.members.reachable, facts.policies.size];
  yield ['its own status', overview?.self.status, peers.find(({ self }) => self)?.status];
  yield ['running here', overview?.self.running, tasksOn(facts, viewer).length];
  yield ['running in the swarm', overview?.tasks.byStatus?.running, runningIds(facts.processes).length];
  if (facts.policies.size === facts.ids.size) {
    yield ['there is a coordinator', hasCoordinator, true];
    yield ['jobs', new Set(jobs.map(({ id }) => id)), new Set(facts.jobs.keys())];
  }
  for (const peer of peers) yield* machineClaims(facts, viewer, peer);
  for (const job of jobs) yield* jobClaims(facts, job, hasCoordinator);
  for (const name of lockNames) {
    const lock = locks?.find((each) => each.name === name);
    yield* lockClaims(facts, name, lock, hasCoordinator);
  }
}

/** The table that `skein peer list` prints. */
async function printedClaims(swarm: ObservedSwarm, facts: Facts, viewer: string): Promise<Claim[]> {
  const lines = (await swarm.sh(swarm.machine(viewer), 'skein peer list')).trim().split('\n');
  const [head = [], ...rows] = lines.map((line) => line.split(/\t| {2,}/));
  return [...facts.policies].map(([name, policy]) => {
    const cell = (column: string) => rows.find(([first]) => first?.startsWith(name))?.[head.indexOf(column)];
    const tasks = tasksOn(facts, name);
    const said = [cell('STATE')?.split(' ').at(-1), Number.parseInt(cell('SLOTS') ?? '')];
    return [`the row of ${name}`, said, [machineKind(policy, tasks), tasks.length]];
  });
}

const falseOnes = (viewer: string, all: Iterable<Claim>): string[] =>
  [...all]
    .filter(([, said, fact]) => !isDeepStrictEqual(said, fact))
    .map(([what, said, fact]) => `${viewer}: ${what}: ${JSON.stringify(said)}, in fact ${JSON.stringify(fact)}`);

/** Waits until the views of all members agree with the facts three times in a row. Returns what is still false after a minute. */
export async function falseClaims(swarm: ObservedSwarm, printingMember: string): Promise<string[]> {
  const deadline = performance.now() + 60_000;
  for (let agreed = 0; agreed < 3; await sleep(200)) {
    const facts = await swarm.facts();
    let found = swarm.awake.flatMap(({ name }) => falseOnes(name, claims(facts, name, swarm.views.get(name) ?? {})));
    if (found.length === 0 && agreed === 2)
      found = falseOnes(printingMember, await printedClaims(swarm, facts, printingMember));
    if (found.length > 0 && performance.now() > deadline) return found;
    agreed = found.length === 0 ? agreed + 1 : 0;
  }
  return [];
}
