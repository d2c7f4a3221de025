import { assertNever } from '../../../shared/assert.ts';
import type { Overview } from '../../../shared/contract/swarm.ts';
import { ownerOf, type JobId, type NodeId } from '../../../shared/domain/ids.ts';
import { joined, phrase, type Text, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { baseLevel } from '../../core/levels/feature-levels.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import type { RankPin } from '../../core/ranks/rank-table.ts';
import type { StateEvent } from '../../core/state-machine/events.ts';
import type { Job } from '../../core/tasks/job.ts';
import type { Clock } from '../../ports/clock.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { describeDeparture, hasLeftByChoice } from '../common/member-removal.ts';
import { nodeRef } from '../common/name-resolution.ts';
import { divergenceText } from '../consensus/divergence-format.ts';

const entriesMax = 200;

export type ActivityEntry = Unrendered<Overview>['activity'][number];

const vacancyKey = 'vacancy';

/** Moves and lost races are routine. Each kind has one entry per job, which goes once the job has succeeded. */
const routineEnds = ['rejected', 'cancelled', 'late'] as const;
const routineKey = (job: JobId, end: (typeof routineEnds)[number]): string => `job:${job}:${end}`;

interface NewEntry extends Pick<ActivityEntry, 'kind' | 'text' | 'details'> {
  /** For an event that this machine learns of late. */
  readonly agoMs?: number;
  /** An entry replaces the earlier one with the same key. */
  readonly key?: string;
}

/** What each rank pin asks of a machine as coordinator. */
const pinDescriptions: Readonly<Record<RankPin, Text>> = {
  'home-base': msg('swarm.pinPreferred'),
  never: msg('swarm.pinLastResort'),
  none: msg('swarm.pinAutomatic'),
};

/** Recent events as sentences, newest first. Held in memory only; the log is the durable record. */
export class ActivityFeed {
  readonly #clock: Clock;
  readonly #keys = new WeakMap<ActivityEntry, string>();
  readonly #membership: MembershipSet;
  /** The key of the entry that says that a machine has stopped, until it is online again. */
  readonly #stopKeys = new Map<NodeId, string>();
  #departed: ReadonlySet<NodeId>;
  #job: (id: JobId) => Job | null;
  #entries: ActivityEntry[] = [];
  #nextId = 1;

  constructor(clock: Clock, membership: MembershipSet, job: (id: JobId) => Job | null) {
    this.#clock = clock;
    this.#membership = membership;
    this.#departed = new Set(membership.formerMembers().map(({ id }) => id));
    this.#job = job;
  }

  setJobLookup(job: (id: JobId) => Job | null): void {
    this.#job = job;
  }

  entries(): readonly ActivityEntry[] {
    return this.#entries;
  }

  record(kind: ActivityEntry['kind'], text: Text, more?: Pick<NewEntry, 'details' | 'agoMs'>): void {
    this.#add({ kind, text, ...more });
  }

  #add({ key, agoMs = 0, ...content }: NewEntry): void {
    const others = key === undefined ? this.#entries : this.#entries.filter((entry) => this.#keys.get(entry) !== key);
    const entry = { id: this.#nextId++, at: this.#clock.wall() - agoMs, ...content };
    if (key !== undefined) this.#keys.set(entry, key);
    const newer = agoMs === 0 ? 0 : others.filter(({ at }) => at > entry.at).length;
    this.#entries = others.toSpliced(newer, 0, entry).slice(0, entriesMax);
  }

  #remove(keys: readonly string[]): void {
    this.#entries = this.#entries.filter((entry) => !keys.includes(this.#keys.get(entry) ?? ''));
  }

  onMembershipChange(): void {
    const formerMembers = this.#membership.formerMembers();
    for (const former of formerMembers.filter(({ id }) => !this.#departed.has(id))) {
      // A machine closes its session just before it leaves.
      const stopKey = this.#stopKeys.get(former.id);
      if (stopKey !== undefined && hasLeftByChoice(former)) this.#remove([stopKey]);
      this.record('member', describeDeparture(former));
    }
    this.#departed = new Set(formerMembers.map(({ id }) => id));
  }

  onEvent(event: NodeEvent): void {
    switch (event.type) {
      case 'applied':
        for (const change of event.events) {
          const entry = this.#describeChange(change);
          if (entry !== null) this.#add(entry);
          if (change.type === 'attempt-ended' || change.type === 'result-refused')
            this.#dropRoutineEnds(change.key.job);
        }
        return;
      case 'coordinator-changed':
        // Once there is a coordinator, the sentence about its election says who went.
        this.#remove([vacancyKey]);
        if (event.coordinator === null)
          this.#add({
            kind: 'coordinator',
            text: msg('swarm.noCoordinator', { reason: event.reason }),
            key: vacancyKey,
          });
        return;
      case 'config-changed': {
        const names = event.config.voters.map((voter) => this.#name(voter.node)).join(', ');
        this.record('config', msg('swarm.votersChanged', { names }));
        return;
      }
      case 'diverged':
        this.record(
          'refused',
          divergenceText(event.divergence, (node) => this.#name(node)),
        );
        return;
      case 'outdated':
      case 'hours-counted':
      case 'leases-extended':
      case 'state-replaced':
      case 'read-ready':
      case 'read-failed':
      case 'request-answered':
      case 'request-refused':
      case 'role-changed':
      case 'snapshot-taken':
        return;
      default:
        assertNever(event);
    }
  }

  #dropRoutineEnds(job: JobId): void {
    if (this.#job(job)?.state === 'succeeded') this.#remove(routineEnds.map((end) => routineKey(job, end)));
  }

  #describeChange(change: StateEvent): NewEntry | null {
    switch (change.type) {
      case 'session-opened':
        this.#stopKeys.delete(change.node);
        return { kind: 'member', text: msg('swarm.machineOnline', { machine: this.#name(change.node) }) };
      case 'session-ended':
        return this.#describeSessionEnd(change);
      case 'lock-granted': {
        // Keep only each machine's latest grant and release of a lock: some locks change hands a thousand times a minute,
        // and would push out all other entries.
        const text = msg('swarm.lockGranted', { name: change.name, node: this.#nodeOf(change.session) });
        return { kind: 'lock', text, key: `granted:${ownerOf(change.session)}:${change.name}` };
      }
      case 'lock-ended':
        return this.#describeLockEnd(change);
      case 'lock-downgraded':
        return {
          kind: 'lock',
          text: msg('swarm.lockDowngraded', { name: change.name, node: this.#nodeOf(change.session) }),
        };
      case 'lock-delay-ended':
        return { kind: 'lock', text: msg('swarm.lockDelayEnded', { name: change.name }) };
      case 'job-submitted':
        return {
          kind: 'task',
          text: msg('swarm.jobSubmitted', {
            machine: this.#name(change.submitter),
            jobName: this.#jobName(change.job),
          }),
        };
      case 'attempt-ended':
        return this.#describeAttemptEnd(change);
      case 'result-refused':
        return {
          kind: 'refused',
          key: routineKey(change.key.job, 'late'),
          text: msg('swarm.lateResultRefused', { name: this.#jobName(change.key.job), number: change.key.index + 1 }),
        };
      case 'rank-pinned':
        return {
          kind: 'config',
          text: msg('swarm.pinChanged', {
            by: change.by,
            machine: this.#name(change.node),
            pin: pinDescriptions[change.pin],
          }),
        };
      case 'ranks-changed': {
        const moved = joined(
          change.moves.map(({ node, band }) => msg('swarm.machineInBand', { machine: this.#name(node), band })),
          ', ',
        );
        return { kind: 'config', text: msg('swarm.ranksChanged', { moved }) };
      }
      case 'level-raised':
        return {
          kind: 'config',
          text: change.level === baseLevel ? msg('swarm.raisedToBase') : msg('swarm.levelRaised'),
        };
      case 'attempt-assigned':
      case 'job-removed':
      case 'message-taken':
      case 'queue-changed':
      case 'kv-changed':
        return null;
      default:
        return assertNever(change);
    }
  }

  #describeSessionEnd({ node, session, expired }: Extract<StateEvent, { type: 'session-ended' }>): NewEntry | null {
    if (this.#departed.has(node)) return null;
    const machine = this.#name(node);
    if (expired) return { kind: 'member', text: msg('swarm.sessionExpired', { machine }) };
    const key = `stopped:${session}`;
    this.#stopKeys.set(node, key);
    return { kind: 'member', text: msg('swarm.sessionClosed', { machine }), key };
  }

  #describeLockEnd({ name, session, cause }: Extract<StateEvent, { type: 'lock-ended' }>): NewEntry {
    const lock = { name, node: this.#nodeOf(session) };
    if (cause === 'forced') return { kind: 'lock', text: msg('swarm.lockForced', lock) };
    if (cause !== 'session-ended')
      return { kind: 'lock', text: msg('swarm.lockReleased', lock), key: `released:${ownerOf(session)}:${name}` };
    const isGone = this.#departed.has(ownerOf(session));
    return { kind: 'lock', text: msg(isGone ? 'swarm.lockOfFormerMember' : 'swarm.lockEnded', lock) };
  }

  /**
   * Reports the end of a job and, before that, its unsuccessful attempts. Successes of single tasks are counted
   * elsewhere.
   */
  #describeAttemptEnd({ key, node, state }: Extract<StateEvent, { type: 'attempt-ended' }>): NewEntry | null {
    const name = this.#jobName(key.job);
    const job = this.#job(key.job);
    if (job !== null && job.endedAt !== null) {
      const { taskCount, counts } = job;
      const done =
        taskCount === 1 ? '' : phrase`, ${msg('swarm.tasksDone', { succeeded: counts.succeeded, taskCount })}`;
      return {
        kind: 'task',
        key: `job:${job.id}:${job.endedAt}`,
        text: msg('swarm.jobEnded', {
          name,
          outcome: job.state === 'succeeded' ? 'succeeded' : msg('swarm.endedAs', { state: job.state }),
          done,
        }),
      };
    }
    if (state === 'succeeded') return null;
    return {
      kind: 'task',
      ...((state === 'rejected' || state === 'cancelled') && { key: routineKey(key.job, state) }),
      text: msg('swarm.taskEnded', { number: key.index + 1, name, machine: this.#name(node), state }),
    };
  }

  #jobName(id: JobId): Text {
    const name = this.#job(id)?.spec.name;
    return name === undefined ? msg('node.job', { job: id }) : msg('term.quoted', { name });
  }

  #name(node: NodeId): string {
    return nodeRef(this.#membership, node).name;
  }

  #nodeOf(session: string): string {
    return this.#name(ownerOf(session));
  }
}
