import { assertNever } from '../../../shared/assert.ts';
import { ownerOf, type JobId, type NodeId } from '../../../shared/domain/ids.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import type { RankPin } from '../../core/ranks/rank-table.ts';
import type { StateEvent } from '../../core/state-machine/events.ts';
import type { Job } from '../../core/tasks/job.ts';
import type { Clock } from '../../ports/clock.ts';
import { divergenceText } from '../consensus/divergence-words.ts';

const entriesKept = 200;

export interface ActivityEntry {
  readonly id: number;
  readonly at: number;
  readonly kind: 'coordinator' | 'member' | 'task' | 'lock' | 'config' | 'refused' | 'policy';
  readonly text: string;
}

interface Said extends Pick<ActivityEntry, 'kind' | 'text'> {
  /** How earlier news begins that this makes old. */
  readonly insteadOf?: string;
}

/** What an owner asks of a machine as coordinator. */
const pinWords: Readonly<Record<RankPin, string>> = {
  'home-base': 'coordinate whenever you can',
  never: 'coordinate only when nobody else can',
  none: 'coordinate as the evidence says',
};

/** What happened lately, in sentences, newest first. Kept in memory only: the log is the record. */
export class Activity {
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

  /** Jobs are looked up there from now on. */
  lookUp(job: (id: JobId) => Job | null): void {
    this.#job = job;
  }

  entries(): readonly ActivityEntry[] {
    return this.#entries;
  }

  note(kind: ActivityEntry['kind'], text: string): void {
    this.#say({ kind, text });
  }

  #say({ kind, text, insteadOf }: Said): void {
    const others =
      insteadOf === undefined ? this.#entries : this.#entries.filter((entry) => !entry.text.startsWith(insteadOf));
    const entry = { id: this.#nextId++, at: this.#clock.wall(), kind, text };
    this.#entries = [entry, ...others.slice(0, entriesKept - 1)];
  }

  heard(event: NodeEvent): void {
    switch (event.type) {
      case 'applied':
        for (const change of event.events) {
          const said = this.#ofChange(change);
          if (said !== null) this.#say(said);
        }
        return;
      case 'coordinator-changed':
        if (event.coordinator === null) this.note('coordinator', `No coordinator: ${event.reason}`);
        else this.note('coordinator', `${this.#name(event.coordinator)} coordinates: ${event.reason}`);
        return;
      case 'config-changed': {
        const names = event.config.voters.map((voter) => this.#name(voter.node)).join(', ');
        this.note('config', `Voters are now ${names}`);
        return;
      }
      case 'diverged':
        this.note(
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

  #ofChange(change: StateEvent): Said | null {
    switch (change.type) {
      case 'session-opened':
        return { kind: 'member', text: `${this.#name(change.node)} is here` };
      case 'session-ended':
        return {
          kind: 'member',
          text: change.expired
            ? `${this.#name(change.node)} is gone: its session expired`
            : `${this.#name(change.node)} has ended its session`,
        };
      case 'lock-granted': {
        // Some locks change hands a thousand times a minute; the others' news must not be lost for that.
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
          text: `Lock ${change.name} is shared now: ${this.#nodeOf(change.session)} reads on (token ${change.token})`,
        };
      case 'lock-delay-ended':
        return { kind: 'lock', text: `Lock ${change.name} is to be had again: its delay is over` };
      case 'job-submitted':
        return { kind: 'task', text: `${this.#name(change.submitter)} submitted ${this.#jobName(change.job)}` };
      case 'attempt-ended':
        return this.#ofEnd(change);
      case 'result-refused':
        return {
          kind: 'refused',
          text: `A late result of ${change.key.job}.${change.key.index} (attempt ${change.key.attempt}) was refused: ${change.reason}`,
        };
      case 'rank-pinned':
        return { kind: 'config', text: `${change.by} asks of ${this.#name(change.node)}: ${pinWords[change.pin]}` };
      case 'ranks-changed': {
        const moved = change.moves.map(({ node, band }) => `${this.#name(node)} in band ${band}`).join(', ');
        return { kind: 'config', text: `Wanted as coordinator, from 0 to 4: ${moved}` };
      }
      case 'level-raised':
        return {
          kind: 'config',
          text: `Every machine understands level ${change.level} now: what it brought can be used`,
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

  /** The end of a job, and before that what went wrong: successes of single tasks are counted elsewhere. */
  #ofEnd({ key, node, state }: Extract<StateEvent, { type: 'attempt-ended' }>): Said | null {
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
