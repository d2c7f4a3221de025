import type { Outage } from '../../../shared/contract/outages.ts';
import { ownerOf, type JobId, type LockName, type NodeId } from '../../../shared/domain/ids.ts';
import type { Instant } from '../../core/machine/time.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import type { StateEvent } from '../../core/state-machine/events.ts';
import type { KnownState } from '../../core/state-machine/state.ts';
import type { AttemptKey } from '../../core/tasks/commands.ts';
import type { Clock } from '../../ports/clock.ts';
import type { NodeRef } from '../common/names.ts';
import { progressOf, taskName, verdictOf } from './verdict.ts';

const lookMs = 250;
const stepsMax = 100;
const togetherMs = 2_000;
const tasksNamedMax = 5;
/** After this the account ends, whether the jobs have or not. */
const settlingMsMax = 10 * 60_000;

type Step = Outage['steps'][number];

export interface RecordOptions {
  readonly clock: Clock;
  readonly nameOf: (node: NodeId) => NodeRef;
  readonly state: () => Pick<KnownState, 'tasks'>;
  readonly coordinator: () => NodeId | null;
  readonly isHere: (node: NodeId) => boolean;
  readonly changed: () => void;
}

export interface BegunOutage {
  readonly id: string;
  readonly machine: NodeId;
  readonly by: NodeId;
  readonly seenBy: NodeId;
  readonly forMs: number;
}

interface Moved {
  readonly afterMs: number;
  readonly tasks: string[];
}

/** What one machine sees while another one is unplugged: what the log, the election and the connections tell, with the time of each. */
export class OutageRecord {
  readonly #outage: BegunOutage;
  readonly #options: RecordOptions;
  readonly #beganAt: number;
  readonly #began: Instant;
  readonly #steps: Step[] = [];
  /** That had not ended when it began, or came since. */
  readonly #jobs: Set<JobId>;

  readonly #delayed = new Set<LockName>();
  /** Tasks that others were given just now. */
  readonly #moved = new Map<NodeId, Moved>();
  #coordinator: NodeId | null;
  #isNoticed = false;
  /** The connection was given up: a coordinator that is silent is noticed before that. */
  #isCut = false;
  #backAt: Instant | null = null;
  #end: Outage['result'] = null;
  #cancelLook: (() => void) | null = null;

  constructor(outage: BegunOutage, options: RecordOptions) {
    this.#outage = outage;
    this.#options = options;
    this.#began = options.clock.now();
    this.#beganAt = options.clock.wall();
    this.#coordinator = options.coordinator();
    const jobs = options.state().tasks.jobs();
    this.#jobs = new Set(jobs.filter(({ endedAt }) => endedAt === null).map(({ id }) => id));
    this.#look();
  }

  get id(): string {
    return this.#outage.id;
  }

  get machine(): NodeId {
    return this.#outage.machine;
  }

  stop(): void {
    this.#cancelLook?.();
    this.#cancelLook = null;
  }

  /** Nothing more is added. */
  close(): void {
    this.stop();
    this.#end ??= verdictOf(this.#options.state().tasks, this.#jobs);
  }

  shown(): Outage {
    const { id, machine, by, seenBy, forMs } = this.#outage;
    const { nameOf, state } = this.#options;
    const phase = this.#end !== null ? 'over' : this.#backAt === null ? 'out' : 'back';
    return {
      ...{ id, forMs, beganAt: this.#beganAt, state: phase, steps: [...this.#steps] },
      ...{ machine: nameOf(machine), by: nameOf(by), seenBy: nameOf(seenBy) },
      result: phase === 'back' ? progressOf(state().tasks, this.#jobs) : this.#end,
    };
  }

  heard(event: NodeEvent): void {
    if (this.#end !== null) return;
    if (event.type === 'coordinator-changed') this.#coordinatorChanged(event.coordinator);
    if (event.type === 'applied') for (const change of event.events) this.#changed(change);
  }

  #coordinatorChanged(node: NodeId | null): void {
    const before = this.#coordinator;
    if (node === before) return;
    const { name } = this.#options.nameOf(node ?? this.#outage.machine);
    // Who takes over has noticed, and may be heard of before anything is missed here.
    if (before === this.#outage.machine) this.#notice(node ?? this.#outage.seenBy);
    if (node !== null) this.#say('coordinator', `${name} coordinates now`);
    else if (before !== this.#outage.machine) this.#say('silence', 'Nobody coordinates: locks, queues and values wait');
    this.#coordinator = node;
  }

  #changed(change: StateEvent): void {
    const { machine } = this.#outage;
    const { nameOf } = this.#options;
    if (change.type === 'job-submitted') this.#jobs.add(change.job);
    if (change.type === 'attempt-assigned' && this.#wasOnMachine(change.key))
      this.#move(change.node, this.#nameOfTask(change.key));
    if (change.type === 'result-refused' && ownerOf(change.session) === machine)
      this.#say('refused', `A late result of task ${this.#nameOfTask(change.key)} was refused: a newer attempt counts`);
    if (change.type === 'lock-ended' && ownerOf(change.session) === machine && this.#isMissing) {
      if (change.delayMs > 0) this.#delayed.add(change.name);
      else this.#say('lock', `Lock “${change.name}” is free for others`);
    }
    if (change.type === 'lock-delay-ended' && this.#delayed.delete(change.name))
      this.#say('lock', `Lock “${change.name}” is free for others`);
    if (change.type === 'session-ended' && change.node === machine && change.expired)
      this.#say('given-up', `${nameOf(machine).name} is given up: others get its locks`);
  }

  #wasOnMachine({ job, index }: AttemptKey): boolean {
    const attempts = this.#options.state().tasks.task(job, index)?.attempts ?? [];
    return attempts.some(({ node, state }) => node === this.machine && (state === 'lost' || state === 'unknown'));
  }

  /** Tasks go one by one: those that go to one machine at about the same time are one step. */
  #move(node: NodeId, task: string): void {
    const moved = this.#moved.get(node);
    if (moved === undefined) this.#moved.set(node, { afterMs: this.#afterMs(), tasks: [task] });
    else moved.tasks.push(task);
  }

  #sayMoved(afterMs: number): void {
    for (const [node, { afterMs: at, tasks }] of this.#moved) {
      if (at > afterMs) continue;
      this.#moved.delete(node);
      this.#add('tasks', movedText(tasks, this.#options.nameOf(node).name), at);
    }
  }

  /** A connection says nothing when it breaks this way, so it is looked at: for minutes, and only while somebody tries this. */
  #look(): void {
    const { clock, isHere, nameOf, changed, state } = this.#options;
    const { machine, forMs } = this.#outage;
    const { name } = nameOf(machine);
    const here = isHere(machine);
    this.#sayMoved(this.#afterMs() - togetherMs);
    if (!here) {
      this.#isCut = true;
      this.#notice(this.#outage.seenBy);
    }
    if (here && this.#isCut && this.#backAt === null) {
      this.#backAt = clock.now();
      this.#say('back', `${name} is back`);
    }
    const isSettled = [...this.#jobs].every((id) => state().tasks.job(id)?.endedAt !== null);
    if (this.#backAt !== null && (isSettled || clock.now() - this.#backAt > settlingMsMax))
      this.#end = verdictOf(state().tasks, this.#jobs);
    if (this.#backAt === null && this.#afterMs() > forMs + settlingMsMax)
      this.#end = { good: false, text: `${name} has not come back: see whether it runs, and is in the network.` };
    if (this.#end !== null) return changed();
    this.#cancelLook = clock.setTimer(lookMs, () => this.#look());
  }

  #notice(by: NodeId): void {
    if (this.#isNoticed) return;
    this.#isNoticed = true;
    const { nameOf } = this.#options;
    this.#say('noticed', `${nameOf(by).name} notices that ${nameOf(this.#outage.machine).name} is silent`);
  }

  #say(kind: Step['kind'], text: string): void {
    this.#sayMoved(Number.POSITIVE_INFINITY);
    this.#add(kind, text, this.#afterMs());
  }

  #add(kind: Step['kind'], text: string, afterMs: number): void {
    if (this.#steps.length >= stepsMax) return;
    this.#steps.push({ afterMs, kind, text });
    this.#options.changed();
  }

  get #isMissing(): boolean {
    return this.#isNoticed && this.#backAt === null;
  }

  #nameOfTask({ job, index }: { readonly job: JobId; readonly index: number }): string {
    return taskName(this.#options.state().tasks.job(job) ?? { id: job, taskCount: 0 }, index);
  }

  #afterMs(): number {
    return Math.round(this.#options.clock.now() - this.#began);
  }
}

function movedText(tasks: readonly string[], name: string): string {
  const named = tasks.slice(0, tasksNamedMax).join(', ');
  if (tasks.length === 1) return `Task ${named} goes to ${name}`;
  if (tasks.length <= tasksNamedMax) return `Tasks ${named} go to ${name}`;
  return `Tasks ${named} and ${tasks.length - tasksNamedMax} more go to ${name}`;
}
