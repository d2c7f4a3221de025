import { until, type NodeProcess } from '../../../scripts/swarm/node-process.ts';
import type { Random } from '../../../src-main/core/machine/random.ts';
import { lockNames, tasksOf, tasksOn } from './compare-views.ts';
import type { ObservedSwarm } from './observed-swarm.ts';

/** Each round takes all of these, in a random order. */
const round = (
  'submit submit submit submit finish finish pause drain resume lock lock lock ' +
  'sleep wake wake restart changeRule changeRule changeRule followAdvice followAdvice followAdvice'
).split(' ') as Exclude<keyof RandomActions, 'history' | 'next' | 'pick'>[];

/** The seed fixes the order of the actions and the random numbers. Their targets also depend on where tasks were placed. */
export class RandomActions {
  readonly history: string[] = [];
  readonly #swarm: ObservedSwarm;
  readonly #random: Random;
  #left: typeof round = [];

  constructor(swarm: ObservedSwarm, random: Random) {
    this.#swarm = swarm;
    this.#random = random;
  }

  next(): Promise<void> {
    if (this.#left.length === 0) this.#left = [...round];
    const [action = 'submit'] = this.#left.splice(this.#random.below(this.#left.length), 1);
    return this[action]();
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.below(items.length)] as Item;
  }

  async submit(): Promise<void> {
    const { name: submitter } = this.pick(this.#swarm.awake);
    const on = this.pick([undefined, ...this.#swarm.views.keys()]);
    const lock = this.pick([undefined, undefined, undefined, this.#swarm.asleep.size > 0 ? undefined : lockNames[0]]);
    const tasks = lock === undefined ? this.pick([1, 1, 3]) : 1;
    const job = await this.#swarm.submit({ submitter, on, lock }, tasks);
    this.history.push(`${submitter} submits job ${job}: ${JSON.stringify({ tasks, on, lock })}`);
  }

  async finish(): Promise<void> {
    const { name } = await this.#busyMachine();
    this.history.push(`the processes on ${name} finish`);
    for (const { pid, machine } of (await this.#swarm.facts()).processes) if (machine === name) finish(pid);
  }

  async pause(): Promise<void> {
    await this.#run(await this.#busyMachine(), this.pick(['skein pause', 'skein pause 2h']));
  }

  async drain(): Promise<void> {
    const node = await this.#busyMachine();
    this.history.push(`${node.name} is drained`);
    await node.api.policy.drain();
  }

  resume(): Promise<void> {
    return this.#run(this.pick(this.#swarm.awake), 'skein resume');
  }

  async lock(): Promise<void> {
    const node = this.pick(this.#swarm.awake);
    const lock = this.pick(lockNames);
    this.history.push(`${node.name} requests ${lock}`);
    this.#swarm.requestLock(node, lock);
  }

  async sleep(): Promise<void> {
    if (this.#swarm.awake.length === 1) return;
    const node = await this.#busyMachine();
    const isAnnounced = this.pick([true, false]);
    this.history.push(`${node.name} ${isAnnounced ? 'goes to sleep' : 'freezes'}`);
    if (isAnnounced) await node.api.host.reportSleep({ isAsleep: true });
    node.freeze(true);
    this.#swarm.asleep.add(node);
  }

  async wake([node]: Iterable<NodeProcess> = this.#swarm.asleep): Promise<void> {
    if (node === undefined) return;
    this.history.push(`${node.name} wakes up`);
    node.freeze(false);
    this.#swarm.asleep.delete(node);
    await node.api.host.reportSleep({ isAsleep: false });
  }

  async restart(): Promise<void> {
    const node = await this.#busyMachine();
    const how = this.pick(['stop', 'kill'] as const);
    this.history.push(`${node.name} restarts after a ${how}`);
    await node[how]();
    await node.start();
    await this.#swarm.watch(node);
  }

  changeRule(): Promise<void> {
    const node = this.pick(this.#swarm.awake);
    const other = this.pick([...this.#swarm.views.keys()].filter((name) => name !== node.name));
    const hour = String((new Date().getHours() + 6) % 24).padStart(2, '0');
    const rule = this.pick([
      'nothing',
      'management',
      `commands --from ${other}`,
      'commands --from everyone --only any --when always',
      'commands --from everyone --only ffmpeg',
      `commands --from everyone --when ${hour}:00-${hour}:30`,
      `--slots ${this.pick([0, 1, 3])}`,
    ]);
    return this.#run(node, `skein accept ${rule}`);
  }

  /** Takes the steps that some member advises for a job, exactly as written. Throws unless a task of it then starts. */
  async followAdvice(): Promise<void> {
    const swarm = this.#swarm;
    const before = await swarm.facts();
    // The test cannot make a holder release its lock while it is suspended or asleep.
    const mayStayLocked =
      swarm.awake.length < before.ids.size || before.processes.some(({ isSuspended }) => isSuspended);
    const advised = swarm.awake
      .flatMap(({ name }) => swarm.views.get(name)?.jobs ?? [])
      .filter(({ advice = [], reason }) => advice.length > 0 && !(mayStayLocked && reason.includes('the lock')));
    if (advised.length === 0) return;
    const { id, advice = [], lock, status } = this.pick(advised);
    this.history.push(`the advice for job ${id} is followed:`);
    for (const { command, runOn, machine } of advice)
      await (command === undefined
        ? this.wake([swarm.machine(machine.name)])
        : this.#run(swarm.machine(runOn.name), command));
    const hasStarted = async () => {
      const facts = await swarm.facts();
      const suspendedIn = (some: typeof facts) => tasksOf(some, id).filter(({ isSuspended }) => isSuspended).length;
      if (status?.kind === 'suspended') return suspendedIn(facts) < suspendedIn(before) || null;
      if (tasksOf(facts, id).some(({ pid }) => !before.processes.some((old) => old.pid === pid))) return true;
      // The job may now be waiting for its turn.
      const holders = facts.processes.filter((each) => each.lock === lock);
      for (const { pid } of [...tasksOn(facts, advice[0]?.machine.name ?? ''), ...holders]) finish(pid);
      return null;
    };
    await until(`job ${id} to start`, 60_000, hasStarted, 1_000);
  }

  async #busyMachine(): Promise<NodeProcess> {
    const facts = await this.#swarm.facts();
    const busy = this.#swarm.awake.filter(({ name }) => tasksOn(facts, name).length > 0);
    return this.pick(busy.length > 0 ? busy : this.#swarm.awake);
  }

  async #run(node: NodeProcess, command: string): Promise<void> {
    this.history.push(`${node.name}: ${command}`);
    await this.#swarm.sh(node, command);
  }
}

function finish(pid: number): void {
  try {
    process.kill(pid, 'SIGUSR1');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}
