import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import { slot, type JobId, type NodeId, type WallTime } from '../../../shared/domain/ids.ts';
import type { MachineFacts } from '../../../shared/domain/machine-facts.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { booksLevel } from '../levels/feature-levels.ts';
import { tasksPerCommandMax } from '../machine/limits.ts';
import type { Instant } from '../machine/time.ts';
import type { Command, LoggedRequest, Request } from '../state-machine/command.ts';
import { mayPropose } from '../state-machine/command-table.ts';
import { createState, placementViewOf, type PlacementHints } from '../state-machine/state.ts';
import type { PlacementView } from '../tasks/placement.ts';
import { place } from '../tasks/placement.ts';
import { Pace } from '../tasks/pace.ts';
import { noShare, plus, type Share } from '../tasks/share.ts';
import { TaskTable } from '../tasks/task-table.ts';
import { belongsInBook, BookCopy, type Page, type Written } from './page.ts';

/** A machine that has been out of reach for so long is given up, and others get its tasks. */
export const silenceMsMax = 20_000;

/** Jobs in books are numbered from here on. The log, which counts from 1, does not get so far. */
export const firstBookJob = 1_000_000_000;
const bookJobsMax = 9_000_000_000;

/** Whether a job stands in a book, and not in the log. */
export const isOfBook = (job: JobId): boolean => job >= firstBookJob;

/** What the author knows of the others besides its book. */
export interface Surroundings {
  /** The feature level of the swarm, which whoever follows a book understands. */
  level(): number;
  /** Whether it can be told something now. */
  isHere(node: NodeId): boolean;
  /** How busy it says it is, 0 to 1; null when nothing was heard. */
  loadOf(node: NodeId): number | null;
  /** What tasks of others take there, as far as is known here. */
  takenBesides(node: NodeId): Share;
  /** What it last said that it can do; null before it has. */
  factsOf(node: NodeId): MachineFacts | null;
}

/** The first page of a new book. `random`, from 0 to 1, says from where on its jobs are numbered: no two books should meet. */
export function firstPage(author: NodeId, random: number): Page {
  const state = createState();
  state.levels.begin(booksLevel);
  const firstJob = firstBookJob + Math.floor(random * bookJobsMax);
  // Whoever knows nothing of it is at slot 0.
  return new BookCopy(author, { ...state, tasks: TaskTable.restore(firstJob, []) }, slot(1)).page();
}

/**
 * What the author of a book decides: who gets which task, and whom it no longer waits for. It answers with what is to be
 * written; nothing of that counts before `BookCopy.follow` has it, once it is on the author's disk.
 */
export class Book {
  readonly #copy: BookCopy;
  /** Machines with tasks or an open session that are out of reach, and since when. */
  readonly #silentSince: Map<NodeId, Instant>;
  readonly #pace = new Pace();
  #roundRobinFrom = 0;

  constructor(copy: BookCopy, silentSince: ReadonlyMap<NodeId, Instant> = new Map()) {
    this.#copy = copy;
    this.#silentSince = new Map(silentSince);
  }

  /** What a machine asks for, as it is to be written; null for what is written already. Fails where it has no place in this book. */
  consider(from: NodeId, role: Role, request: Request, at: WallTime): Result<LoggedRequest | null> {
    const { author, state } = this.#copy;
    const { client, sequence, command } = request;
    if (!mayPropose(from, request, state.locks) || !belongsInBook(author, command))
      return fail('malformed', `${command.type} is not for the book of the machine that was asked`);
    return ok(state.clients.resultOf(client, sequence) === null ? { request, at, role } : null);
  }

  /** What the author adds of its own accord. Asked again once all of it has taken effect. */
  tend(now: Instant, at: WallTime, around: Surroundings): readonly LoggedRequest[] {
    const written = (command: Command): LoggedRequest => ({
      request: { client: `${this.#copy.author}#book`, sequence: 0, answeredBelow: 0, command },
      at,
    });
    const first = [...this.#raise(around.level()), ...this.#overdue(now, around)];
    return (first.length > 0 ? first : this.#placements(at, around)).map(written);
  }

  /** Not while a machine is listed that said it with an older program: it says it anew, or is given up. */
  #raise(level: number): readonly Command[] {
    const { levels, sessions } = this.#copy.state;
    const isUnderstood = sessions.list().every(({ node }) => (levels.programOf(node)?.supports ?? 0) >= level);
    return level > levels.level && isUnderstood ? [{ type: 'level-raised', level }] : [];
  }

  /** Told of every entry once it took effect. */
  noteWritten({ events }: Pick<Written, 'events'>): void {
    noteEnds(this.#pace, this.#copy, events);
  }

  #overdue(now: Instant, { isHere }: Surroundings): readonly Command[] {
    const overdue: Command[] = [];
    const sessions = this.#copy.state.sessions.list();
    const known = new Set(sessions.map(({ node }) => node));
    for (const node of this.#silentSince.keys()) if (!known.has(node) || isHere(node)) this.#silentSince.delete(node);
    for (const { id, node, renewal } of sessions) {
      if (isHere(node)) continue;
      const since = this.#silentSince.get(node) ?? now;
      this.#silentSince.set(node, since);
      if (now - since >= silenceMsMax) overdue.push({ type: 'session-expired', session: id, renewal });
    }
    return overdue;
  }

  #placements(at: WallTime, around: Surroundings): readonly Command[] {
    const view = viewOfBook(this.#copy, around, {
      roundRobinFrom: this.#roundRobinFrom,
      perSlot: (job, worker) => this.#pace.perSlot(job, worker),
      at,
    });
    const here = { ...view, workers: view.workers.filter(({ node }) => around.isHere(node)) };
    const { assignments, roundRobinNext } = place(here, tasksPerCommandMax, 'balanced');
    this.#roundRobinFrom = roundRobinNext;
    return assignments.length === 0 ? [] : [{ type: 'tasks-assigned', assignments }];
  }
}

export function noteEnds(pace: Pace, { state: { tasks } }: Pick<BookCopy, 'state'>, events: Written['events']): void {
  for (const event of events)
    if (event.type === 'attempt-ended')
      pace.noteEnded(tasks.job(event.key.job), tasks.task(event.key.job, event.key.index));
}

/** What placement and its explanations look at. Tasks of others take their part, too: nobody else adds them up here. */
export function viewOfBook(
  { state }: Pick<BookCopy, 'state'>,
  { loadOf, takenBesides, factsOf }: Omit<Surroundings, 'isHere' | 'level'>,
  hints: Partial<Omit<PlacementHints, 'loadOf'>> = {},
): PlacementView {
  const { tasks, sessions } = state;
  const besides = (node: NodeId | undefined): Share => (node === undefined ? noShare : takenBesides(node));
  const view = placementViewOf(state, { ...hints, loadOf });
  return {
    ...view,
    workers: view.workers.map((worker) => ({ ...worker, facts: factsOf(worker.node) })),
    tasks: {
      job: (id) => tasks.job(id),
      waitingJobs: () => tasks.waitingJobs(),
      attemptsUnder: (lock) => tasks.attemptsUnder(lock),
      task: (id, index) => tasks.task(id, index),
      attemptsOfSession: (session) => tasks.attemptsOfSession(session),
      expected: (job) => tasks.expected(job),
      filesOf: (job) => tasks.filesOf(job),
      coresUsedFor: (submitter) => tasks.coresUsedFor(submitter),
      takenInSession: (session) => plus(tasks.takenInSession(session), besides(sessions.get(session)?.node)),
    },
  };
}
