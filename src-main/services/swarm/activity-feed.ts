import { assertNever } from '../../../shared/assert.ts';
import { ownerOf, type JobId, type NodeId } from '../../../shared/domain/ids.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import type { RankPin } from '../../core/ranks/rank-table.ts';
import type { StateEvent } from '../../core/state-machine/events.ts';
import type { Job } from '../../core/tasks/job.ts';
import type { Clock } from '../../ports/clock.ts';
import { divergenceText } from '../consensus/divergence-format.ts';

const entriesMax = 200;

export interface ActivityEntry {
  readonly id: number;
  readonly at: number;
  readonly kind: 'coordinator' | 'member' | 'task' | 'lock' | 'config' | 'refused' | 'policy';
  readonly text: string;
}

interface NewEntry extends Pick<ActivityEntry, 'kind' | 'text'> {
  /** Earlier entries that start with this text are replaced by this one. */
  readonly insteadOf?: string;
}

/** What each rank pin asks of a machine as coordinator. */
const pinDescriptions: Readonly<Record<RankPin, string>> = {
  'home-base': 'prefer it as coordinator',
  never: 'use it as coordinator only as a last resort',
  none: 'rank it automatically',
};

/** Recent events as sentences, newest first. Held in memory only; the log is the durable record. */
export class ActivityFeed {
  readonly #clock: Clock;
  readonly #name: (node: NodeId) => string;
  #job: (id: JobId) => Job | null;
  #entries: ActivityEntry[] = [];
  #nextId = 1;

  constructor(clock: Clock, name: (node: NodeId) => string, job: (id: JobId) => Job | null) {
    this.#clock = clock;
    this.#name = name;
    this.#job = job;
  }

  setJobLookup(job: (id: JobId) => Job | null): void {
    this.#job = job;
  }

  entries(): readonly ActivityEntry[] {
    return this.#entries;
  }

  record(kind: ActivityEntry['kind'], text: string): void {
    this.#add({ kind, text });
  }

  #add({ kind, text, insteadOf }: NewEntry): void {
    const others =
      insteadOf === undefined ? this.#entries : this.#entries.filter((entry) => !entry.text.startsWith(insteadOf));
    const entry = { id: this.#nextId++, at: this.#clock.wall(), kind, text };
    this.#entries = [entry, ...others.slice(0, entriesMax - 1)];
  }

  onEvent(event: NodeEvent): void {
    switch (event.type) {
      case 'applied':
        for (const change of event.events) {
          const entry = this.#describeChange(change);
          if (entry !== null) this.#add(entry);
        }
        return;
      case 'coordinator-changed':
        if (event.coordinator === null) this.record('coordinator', `No coordinator: ${event.reason}`);
        else this.record('coordinator', `${this.#name(event.coordinator)} is the coordinator: ${event.reason}`);
        return;
      case 'config-changed': {
        const names = event.config.voters.map((voter) => this.#name(voter.node)).join(', ');
        this.record('config', `Voters are now ${names}`);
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

  #describeChange(change: StateEvent): NewEntry | null {
    switch (change.type) {
      case 'session-opened':
        return { kind: 'member', text: `${this.#name(change.node)} is online` };
      case 'session-ended':
        return {
          kind: 'member',
          text: change.expired
            ? `${this.#name(change.node)} is offline: its session expired`
            : `${this.#name(change.node)} has closed its session`,
        };
      case 'lock-granted': {
        // Keep only a lock's latest grant: some locks change hands a thousand times a minute, and would push out all
        // other entries.
        const insteadOf = `Lock ${change.name} granted to `;
        const text = `Lock ${change.name} granted to ${this.#nodeOf(change.session)} with token ${change.token}`;
        return { kind: 'lock', text, insteadOf };
      }
      case 'lock-ended':
        return change.cause === 'released' || change.cause === 'attempt-ended'
          ? null
          : { kind: 'lock', text: `Lock ${change.name} (token ${change.token}) ended: ${change.cause}` };
      case 'lock-downgraded':
        return {
          kind: 'lock',
          text: `Lock ${change.name} is now shared: ${this.#nodeOf(change.session)} keeps it for reading (token ${change.token})`,
        };
      case 'lock-delay-ended':
        return { kind: 'lock', text: `Lock ${change.name} is available again: its delay has ended` };
      case 'job-submitted':
        return { kind: 'task', text: `${this.#name(change.submitter)} submitted ${this.#jobName(change.job)}` };
      case 'attempt-ended':
        return this.#describeAttemptEnd(change);
      case 'result-refused':
        return {
          kind: 'refused',
          text: `A late result of ${change.key.job}.${change.key.index} (attempt ${change.key.attempt}) was refused: ${change.reason}`,
        };
      case 'rank-pinned':
        return {
          kind: 'config',
          text: `${change.by} changed the preference for ${this.#name(change.node)}: ${pinDescriptions[change.pin]}`,
        };
      case 'ranks-changed': {
        const moved = change.moves.map(({ node, band }) => `${this.#name(node)} in band ${band}`).join(', ');
        return { kind: 'config', text: `Coordinator preference, from 0 to 4: ${moved}` };
      }
      case 'level-raised':
        return {
          kind: 'config',
          text: `All machines now support feature level ${change.level}: its new features are available`,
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

  /**
   * Reports the end of a job and, before that, its unsuccessful attempts. Successes of single tasks are counted
   * elsewhere.
   */
  #describeAttemptEnd({ key, node, state }: Extract<StateEvent, { type: 'attempt-ended' }>): NewEntry | null {
    const name = this.#jobName(key.job);
    const job = this.#job(key.job);
    if (job !== null && job.endedAt !== null) {
      const { taskCount, counts } = job;
      const done = taskCount === 1 ? '' : `, ${counts.succeeded} of ${taskCount} tasks done`;
      return {
        kind: 'task',
        text: `${name} has ${job.state === 'succeeded' ? 'succeeded' : `ended: ${job.state}`}${done}`,
      };
    }
    if (state === 'succeeded') return null;
    return { kind: 'task', text: `Task ${key.job}.${key.index} of ${name} on ${this.#name(node)}: ${state}` };
  }

  #jobName(id: JobId): string {
    const name = this.#job(id)?.spec.name;
    return name === undefined ? `job ${id}` : `“${name}”`;
  }

  #nodeOf(session: string): string {
    return this.#name(ownerOf(session));
  }
}
